"""``python -m dsviz exam``, with its files read back."""

import csv
import io
import re
import shlex
import subprocess
import zipfile
from xml.etree import ElementTree as ET

import pytest
from bs4 import BeautifulSoup
from moodle_xml_parser.parser import parse_file

from dsviz.classroom.course.creating import secret_in
from dsviz.classroom.exams import pools as _pools
from dsviz.classroom.exams.exam import Exam, Student, lessons_named
from dsviz.commands.cli import main
from dsviz.practice._html import inline
from dsviz.practice._kinds import kinds, lessons

SECRET = "a long and random course secret"
HOSTILE = "=1+1 <script>alert(1)</script> $x$"


@pytest.fixture
def exam(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "secret").write_text(SECRET)
    return lambda *words: main(["exam", "3", "11", "--title=Quiz", "--secret=secret", *words])


def sections(path):
    return [one.text for one in BeautifulSoup(path.read_text("utf-8"), "html.parser")("section")]


def test_students_get_different_questions_of_the_same_kinds():
    exam = Exam("Final", lessons(), 120, SECRET)
    first, second = (exam.form(Student(id)) for id in "12")
    assert {kind.lesson for kind, _ in first} == set(lessons())
    assert sorted(kind.id for kind, _ in first) == sorted(kind.id for kind, _ in second)
    own = [{one.prompt for kind, one in form if not kind.shared} for form in (first, second)]
    assert len(own[0] & own[1]) <= 2
    assert len(exam.kinds) == 24


def test_a_form_depends_on_the_secret_and_the_title():
    def prompts(title, secret):
        form = Exam(title, ["11-consensus"], 50, secret).form(Student("7"))
        return {one.prompt for kind, one in form if not kind.shared}

    assert prompts("Final", SECRET) == prompts(" Final ", SECRET)
    assert not prompts("Final", SECRET) & prompts("Final", SECRET + "!")
    assert not prompts("Final", SECRET) & prompts("Makeup", SECRET)


def test_everyone_in_several_rosters_gets_one_form(exam, tmp_path):
    (tmp_path / "a.csv").write_text("Name,ID\nAda Ito,1\nBen Roy,2\n")
    (tmp_path / "b.csv").write_text("Name,ID\nBen Roy,2\nCy Lund,3\n")
    assert exam("--roster", "a.csv", "--roster", "b.csv", "--pool", "0") == 0
    with open(tmp_path / "exam/answers.csv", encoding="utf-8-sig", newline="") as file:
        _, *rows = csv.reader(file)
    assert [row[1] for row in rows] == ["Ada Ito", "Ben Roy", "Cy Lund"]


def test_a_roster_in_another_encoding_gives_forms_that_can_be_made_again(exam, tmp_path):
    rows = f"Nachname;Vorname;Matrikelnummer\r\nMüller;Zoë;00417\r\n{HOSTILE};;\r\n{HOSTILE};;\r\n"
    (tmp_path / "roster.csv").write_bytes(rows.encode("utf-16"))
    assert exam("--roster", "roster.csv", "--title", HOSTILE, "--pool", "2") == 0
    out = tmp_path / "exam"
    page = BeautifulSoup((out / "all-forms.html").read_text("utf-8"), "html.parser")
    assert [one.h1.text for one in page("article")] == [f"{HOSTILE}: answer sheet"] * 3
    assert "Zoë Müller" in page.text
    assert not page("script")
    assert "Answer:" not in page.text
    assert len(list((out / "forms").iterdir())) == 3
    with open(out / "answers.csv", encoding="utf-8-sig", newline="") as file:
        _, first, second, _ = csv.reader(file)
    assert second[1] == f"'{HOSTILE}"

    assert exam("--student", "00417", "--title", HOSTILE, "--out", "again") == 0
    [key] = (tmp_path / "again" / "keys").iterdir()
    assert sections(key) == sections(out / "keys" / key.name)
    assert [re.search("Answer: (.+)", one)[1] for one in sections(key)] == first[2:]


@pytest.mark.parametrize("words", [["1-3"], ["01,02;", "03-failover"], ["1–2", "Failover"]])
def test_lessons_can_be_named_in_several_ways(words):
    assert lessons_named(words) == ["01-immutability", "02-checkpointing", "03-failover"]


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (["--forms", "1", "--title", " "], "add --title Midterm"),
        (["--forms", "0"], "--forms must be between 1 and 2,000"),
        (["--forms", "1", "--minutes", "2"], "--minutes must be between"),
        (["--forms", "1", "--pool", "-1"], "--pool must be between"),
        (["--forms", "1", "--out", "."], "is not empty"),
        (["--forms", "1", "--secret", "missing"], "could not be read"),
        (["--roster", "missing.csv"], "missing.csv"),
    ],
)
def test_bad_input_gets_one_sentence_and_writes_nothing(exam, words, message, tmp_path, capsys):
    assert exam(*words) == 2
    assert message in capsys.readouterr().err
    assert [path.name for path in tmp_path.iterdir()] == ["secret"]


def test_the_shortest_exam_needs_a_title_and_is_private(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    subprocess.run(["git", "init", "-q"], check=True)
    words = ["exam", "11", "--forms", "2"]
    assert main(words) == 2
    assert "add --title" in capsys.readouterr().err
    assert main([*words, "--title", "Midterm"]) == 2
    assert "no course.secret" in capsys.readouterr().err
    (tmp_path / "course.secret").write_text(SECRET)
    assert main([*words, "--title", "Midterm"]) == 0
    assert (tmp_path / "exam").stat().st_mode & 0o777 == 0o700
    assert subprocess.check_output(["git", "status", "-suall"]) == b"?? course.secret\n"


def test_the_printed_command_makes_a_form_again(exam, tmp_path, capsys):
    options = ["--title", "Ada's quiz", "--minutes", "15", "--without", "break", "--pool", "0"]
    assert exam("--forms", "2", *options) == 0
    _, *words, _ = shlex.split(capsys.readouterr().out.strip().splitlines()[-1])
    assert main([*words, "2"]) == 0
    [key] = (tmp_path / "dispute/keys").iterdir()
    assert key.read_bytes() == (tmp_path / "exam/keys" / key.name).read_bytes()


@pytest.mark.parametrize("word", ["25", "11-1", "raft"])
def test_an_unknown_lesson_is_named(word, capsys):
    assert main(["exam", word, "--forms", "1", "--secret", "any"]) == 2
    assert f"{word!r} names no lesson" in capsys.readouterr().err


@pytest.fixture(scope="module")
def pools():
    exam = Exam("Final", lessons(), 50, SECRET)
    return [(kind, exam.pool(kind, 2)) for lesson in lessons() for kind in kinds(lesson)]


def test_a_pool_has_no_key_that_text2qti_refuses():
    exam = Exam("Final", lessons(), 50, SECRET)
    [kind] = (one for one in kinds("08-leader-follower-replication") if one.name == "lost_writes")
    assert any(kind.question(seed).key == 0 for seed in range(100))
    assert _pools.canvas("Final", [(kind, exam.pool(kind, 100))])


def text(html):
    return " ".join(BeautifulSoup(html, "html.parser").text.split())


def test_moodles_pools_are_read_back_with_their_keys(pools, tmp_path):
    path = tmp_path / "moodle.xml"
    path.write_bytes(_pools.moodle(f"{HOSTILE} a/b\x00", pools))
    questions = [one for _, pool in pools for one in pool]
    choices = [one for one in questions if one.options]
    for read, one in zip(parse_file(str(path))["multichoice"], choices, strict=True):
        assert text(read.text_pre_parse).startswith(text(one.prompt))
        assert read.single == (one.form == "one")
        scores = [option.score_fraction for option in read.options]
        assert [place for place, score in enumerate(scores) if score > 0] == one.chosen(one.key)
    root = ET.parse(path).getroot()
    keys = root.iterfind("question[@type='numerical']/answer[@fraction='100']/text")
    assert [int(key.text) for key in keys] == [one.key for one in questions if not one.options]
    assert root.findtext("question/category/text").count("<//script> $x$ a//b/01 ") == 1


def test_no_pool_has_a_solution_or_feedback(pools):
    with zipfile.ZipFile(io.BytesIO(_pools.canvas("Quiz", pools))) as archive:
        files = [*map(archive.read, archive.namelist()), _pools.moodle("Quiz", pools)]
    tags = {one.tag for file in files if file for one in ET.fromstring(file).iter()}
    assert not [tag for tag in tags if tag.endswith("feedback")]
    assert any(tag.endswith("questiontext") for tag in tags)


def test_canvass_pools_are_read_back_with_their_keys(pools):
    with zipfile.ZipFile(io.BytesIO(_pools.canvas(HOSTILE, pools))) as archive:
        [name] = (one for one in archive.namelist() if re.search(r"/text2qti_\w+\.xml", one))
        root = ET.fromstring(re.sub(rb' xmlns="[^"]+"', b"", archive.read(name)))
    assert root.find("assessment").get("title") == HOSTILE
    for group, (kind, pool) in zip(root.iterfind(".//section/section"), pools, strict=True):
        assert group.findtext(".//selection_number") == "1"
        assert group.findtext(".//points_per_item") == str(kind.minutes)
        for item, one in zip(group.iterfind("item"), pool, strict=True):
            assert text(item.findtext("presentation/material/mattext")).startswith(text(one.prompt))
            [scoring] = item.iterfind(".//respcondition[setvar]/conditionvar")
            right = [e.text for path in ("varequal", "*/varequal") for e in scoring.iterfind(path)]
            labels = {e.get("ident"): e.findtext(".//mattext") for e in item.iter("response_label")}
            if one.options:
                expected = [text(inline(one.options[place])) for place in one.chosen(one.key)]
                assert [text(labels[ident]) for ident in right] == expected
            else:
                assert [float(number) for number in right] == [one.key]


@pytest.mark.parametrize(("among", "minutes"), [("1-11", 70), ("all", 120)])
def test_a_third_of_the_points_are_for_reasoning_and_none_for_bookkeeping(among, minutes):
    for number in range(100):
        exam = Exam("Exam", lessons_named([among]), minutes, f"{SECRET}{number}")
        shared = [kind for kind in exam.kinds if kind.shared]
        assert 0.27 < sum(kind.minutes for kind in shared) / exam.points < 0.4
        assert len({kind.lesson for kind in shared}) == len(shared)
        assert {kind.lesson for kind in exam.kinds} == set(exam.lessons)
        assert not any(kind.bookkeeping for kind in exam.kinds)


def test_kinds_can_be_listed_and_left_out(exam, tmp_path, capsys):
    assert main(["exam", "11", "--list"]) == 0
    assert "11/election" in capsys.readouterr().out
    assert exam("--forms", "1", "--without", "11/elections") == 2
    assert exam("--forms", "1", "--pool", "1", "--without", "3/fencing, Break,election") == 0
    asked = {line.split()[0] for line in (tmp_path / "exam/kinds.txt").read_text().splitlines()}
    assert asked == {"03/lost_writes", "03/diagnose", "11/commit_index", "11/diagnose"}
    pools = (tmp_path / "exam/moodle.xml").read_text("utf-8")
    assert "How far can the leader commit? (2 marks)" in pools
    assert "digits only" in pools


def test_the_answer_sheet_matches_its_key():
    form, _, sheet, answers = Exam("Quiz", lessons()[2:5], 30, SECRET).pages(Student("1"))
    blank, solved = (BeautifulSoup(one, "html.parser").select(".sheet li") for one in (form, sheet))
    assert [row.span.extract().text for row in solved] == answers
    assert {row.span.extract().text for row in blank} == {""}
    assert blank == solved


MOODLE_ROWS = "Test,Alpha,1001,,a@x.org,-,1760000000\nTest,Beta,1002,,b@x.org,-,1760000000"
ROSTERS = [
    (
        "Studentnummer;Voornaam;Achternaam\ns1001;Test;Alpha\ns1002;Test;Beta",
        "s1001 Test Alpha",
        "",
    ),
    ("DNI;Apellido 1;Apellido 2;Nombre\n001;A;Uno;Test\n002;B;Dos;Test", "001 Test A Uno", ""),
    (f"Nome,Sobrenome,Número de identificação,I,E,T,Último\n{MOODLE_ROWS}", "1001 Test Alpha", ""),
    (f"Etunimi,Sukunimi,Tunniste,L,Osoite,Y,Ladattu\n{MOODLE_ROWS}", "a@x.org Test Alpha", ""),
    ("Tunnus;Etunimi;Sukunimi\ns1001;Test;Alpha\ns1002;Test;Beta", "s1001 Test Alpha", "headings"),
    ("ID;Nombre;Familia\n1;Test;Alpha\n2;Test;Beta", "1 Test", "headings"),
    (
        "ID,Name,Section\n1,Test A,Lecture\n01,Test A,Lab\n2,Test A,Lab",
        "1 Test A",
        "more than once",
    ),
    ("ID;Name\n1;Test\n2;Студент".encode("cp1251"), "1 Test", "CSV UTF-8"),
    ("ID;Name\n1;Test\n2;学生".encode("gbk"), "1 Test", "CSV UTF-8"),
]


@pytest.mark.parametrize(("roster", "first", "doubt"), ROSTERS)
def test_a_roster_is_read_or_the_doubt_is_named(roster, first, doubt, exam, tmp_path, capsys):
    (tmp_path / "roster.csv").write_bytes(roster.encode() if isinstance(roster, str) else roster)
    assert exam("--roster", "roster.csv", "--pool", "0", "--minutes", "5") == 0
    _, one, _ = csv.reader((tmp_path / "exam/answers.csv").read_text("utf-8-sig").splitlines())
    note = capsys.readouterr().out.partition("Check the names")[2]
    assert (" ".join(one[:2]), doubt in note, bool(note)) == (first, True, bool(doubt))


@pytest.mark.parametrize("encoding", ["utf-16", "utf-8-sig", "utf-32"])
def test_a_secret_is_the_same_in_any_unicode_encoding(encoding, tmp_path):
    (tmp_path / "secret").write_bytes(f"{SECRET}\r\n".encode(encoding))
    assert secret_in(tmp_path / "secret") == SECRET
