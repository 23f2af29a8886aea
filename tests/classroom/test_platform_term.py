"""The commands around the comparison with the platform, whose rules `test_agreement.py` has."""

import errno
import fcntl
import json
import os
import re
import shlex
import shutil
import tarfile
from pathlib import Path

import pytest
from classroom.terms import Remembering, grades, worth
from classroom.test_any_order import killed_at
from classroom.test_decisions import everything_in
from classroom.test_gradebooks import FILE, saved, with_column, worksheet
from classroom.test_late_work import RULE, TERM, attempt
from classroom.test_platforms import NB, SLUG, table
from classroom.test_students import put
from stored_samples import RELEASED

from dsviz.classroom.record.facts import KINDS, encoded, hash_of
from dsviz.classroom.record.store import Store

pytestmark = pytest.mark.guard

NAMES = ("ada", "ben", "cy", "fay")
AGREE = f"The platform and the record agree on {SLUG}."


class Canvas:
    """Each command gets a fresh roster, and `upload` imports what the last one has named."""

    def __init__(self, dsviz):
        self.cells, self._dsviz, self._count = dict.fromkeys(NAMES, ""), dsviz, 0

    def run(self, *words):
        self.status, self.said = self._dsviz(*words)
        return self.status

    def grade(self, *words, **points):
        self._count += 1
        head = [["Student", "ID", "SIS Login ID", "Section", "Essay", SLUG]]
        head.append(["Points Possible", "", "", "", "99", "10"])
        rows = [[n, 100 + i, n, "A", self._count, self.cells[n]] for i, n in enumerate(NAMES)]
        saved("roster.csv", [*head, *rows])
        for name, got in points.items():
            upload = f"{name}_{100 + NAMES.index(name)}_{self._count}_{NB}"
            put(Path(f"in{self._count}"), {upload: worth(got, upload)})
        downloads = [f"in{self._count}"] * bool(points)
        return self.run("grade", *downloads, "--roster", "roster.csv", *words)

    def upload(self):
        for name in re.findall(r"Gradebook to import: (.*)", self.said):
            self.cells |= {row[0]: row[-1] for row in table(name)[2:]}

    def follow(self, advice):
        """Run the first command that the output offers after these words."""
        return self.run(*shlex.split(re.search(f"{advice}.*?python -m dsviz (.*)", self.said)[1]))


@pytest.fixture
def canvas(dsviz):
    return Canvas(dsviz)


def files_to_import():
    return {path.name: table(path)[2:] for path in Path("graded").glob("canvas-A*.csv")}


def test_a_week_ends_in_agreement_and_every_command_lists_the_file_until_then(canvas):
    assert canvas.grade(ada=2, ben=1) == 0
    assert f"not agree yet. Left: 2 grades to import, from canvas-A-{SLUG}.csv." in canvas.said
    for words in (["grade"], ["decide", "ada"], ["settle"], ["grade", "--roster", "roster.csv"]):
        said = canvas._dsviz(*words)[1]
        assert f"No roster has shown these grades yet: graded/canvas-A-{SLUG}.csv." in said
        assert ("Gradebook to import" in said, "and the record" in said) == (False, False)
    canvas.upload()
    canvas.cells["ben"] = "0.9"  # a late deduction
    assert (canvas.grade(), AGREE in canvas.said, files_to_import()) == (0, True, {})
    assert "ben (101) keeps 0.9 instead of 1" in canvas.said
    assert f"{SLUG}: 1 -> 0.9, because it was set on the platform" in canvas.said


def test_the_automatic_zeros_are_settled_together_and_a_zero_for_copying_stays(canvas):
    canvas.grade(cy=1)
    canvas.cells = dict.fromkeys(NAMES, "0")
    canvas.grade()
    assert (canvas.grade(ada=2, cy=2, fay=1), files_to_import()) == (1, {})
    assert "The platform has 0 in the column '03-failover', and the record has 2." in canvas.said
    assert "3 grades to review" in canvas.said
    canvas.follow("To list and close them all")
    assert re.findall(r"  (\w+): platform 0", canvas.said) == ["ada_100", "fay_103"]
    listing = canvas.said
    canvas.grade(ben=1)
    canvas.said = listing
    assert (canvas.follow("To keep the record's"), "may have changed" in canvas.said) == (2, True)
    canvas.run("settle", SLUG, "missing-zero")
    assert canvas.follow("To keep the record's") == 0
    canvas.upload()
    assert canvas.cells == {"ada": "2", "ben": "1", "cy": "0", "fay": "1"}
    assert canvas.follow("To keep the platform's") == 0
    assert (canvas.grade(), AGREE in canvas.said, grades()["cy_102"]) == (0, True, "0")


def test_a_lowered_grade_names_its_cause_and_its_file_replaces_the_outdated_one(canvas):
    canvas.grade(ada=1)
    canvas.upload()
    canvas.grade(ada=2, ben=2)
    canvas.run("decide", "ada")
    [id] = re.findall(r"Attempt (\w+):.*the best", canvas.said)
    canvas.run("decide", "ada", "--void", id)
    assert f"2 -> 1, because attempt {id} is void" in canvas.said
    assert f"{SLUG}-2.csv is outdated, and was deleted. Its other grades are now in" in canvas.said
    assert {name[-6:]: [row[::4] for row in rows] for name, rows in files_to_import().items()} == {
        "-3.csv": [["ada", "1"]],
        "-4.csv": [["ben", "2"]],
    }


@pytest.mark.parametrize("is_appeal", [False, True])
def test_a_roster_without_an_exported_grade_names_the_student_and_both_ways_on(canvas, is_appeal):
    canvas.grade(ada=2, ben=1)
    canvas.upload()
    assert (canvas.grade(), "lacks" in canvas.said) == (0, False)
    canvas.run("decide", "ada", SLUG, "--points", 0)
    canvas.grade()
    assert "lacks 1 grade of" in canvas.said
    assert ("2 -> 0 (overwritten): ada" in canvas.said, "no new" in canvas.said) == (True, False)
    if is_appeal:
        canvas.follow("keep that one instead")
    canvas.upload()
    canvas.grade()
    expected = "2" if is_appeal else "0"
    assert (AGREE in canvas.said, canvas.cells["ada"], grades()["ada_100"]) == (
        True,
        expected,
        expected,
    )


def test_the_overview_keeps_the_platforms_grade_during_a_review(canvas):
    canvas.cells["ada"] = "6"
    canvas.grade(ben=1)
    assert (canvas.grade(ada=2), grades()["ada_100"], grades("open")["ada_100"]) == (1, "6", SLUG)


@pytest.mark.parametrize(
    ("words", "said"),
    [
        (f"decide ada {SLUG} --keep-record", "has no grade from the platform"),
        (f"decide ada {SLUG} --keep-platform", "no roster has shown another grade"),
        (f"decide ada {SLUG} --extend 2026-10-20", "has no due date"),
        (f"settle {SLUG} zeros", "missing-zero"),
        ("settle no-lab", "does not exist"),
        ("settle --accept-loss", "no fact is missing"),
    ],
)
def test_a_mistake_gets_one_message_and_records_nothing(canvas, words, said):
    canvas.grade(ada=1)
    assert (canvas.run(*words.split()), canvas.said.count("\n"), said in canvas.said) == (
        2,
        1,
        True,
    )
    assert not Path("graded/facts/decisions").exists()


def test_the_record_of_0_14_0_opens_with_its_grades_and_lists_the_corrected_ones(dsviz):
    with tarfile.open(RELEASED / "term-98da8dcb.tar.xz") as archive:
        put(Path(), {one.name: archive.extractfile(one).read() for one in archive if one.isfile()})
    before, count = grades(), Remembering.count
    for name, kind in ((name, kind) for kind, name in KINDS.items()):
        stored = {path.stem for path in Path("graded/facts", name).glob("*.json")}
        assert {
            hash_of(encoded(one)) for one in Store(Path("graded")).facts.of_kind(kind).values()
        } == stored
    status, said = dsviz("grade")
    assert (status, Remembering.count) == (1, count)
    assert grades() == before | {"appeal_104": "2", "missing_105": "0"}
    assert f"appeal_104, {SLUG}: 0 -> 2" in said
    assert f"Review missing_105 ({SLUG}): The platform has 0" in said
    [new] = re.findall(r"Gradebook to import: (.*)", said)
    assert [row[::4] for row in table(new)[2:]] == [["appeal", "2"], ["voided", "1"]]
    rows = [row[0] for rows in files_to_import().values() for row in rows]
    assert sorted(rows) == ["appeal", "voided", "waiting"]


# Terms --------------------------------------------------------------------------------------------

SPRING = TERM.replace("2026-10-", "2027-02-")


def test_a_new_term_starts_empty_and_the_old_one_cannot_be_merged(dsviz):
    fall = {f"submitted/ada/{SLUG}/{NB}": worth(2), "course.toml": TERM}
    dsviz("grade", "submitted", files=fall)
    spring = {f"in/ada/{NB}": worth(1), "course.toml": SPRING}
    for words in (("grade", "in"), ("decide", "ada")):
        status, said = dsviz(*words, files=spring)
        assert (status, "dsviz new-term" in said, "--same-term" in said) == (2, True, True)
    assert dsviz("new-term")[0] == 0
    assert (dsviz("grade", "in")[0], grades(), list(Path("submitted").iterdir())) == (
        0,
        {"ada": "1"},
        [],
    )
    [old] = Path("earlier-terms").glob("*/graded")
    assert grades(folder=old) == {"ada": "2"}
    status, said = dsviz("grade", old)
    assert (status, "another term" in said, grades()) == (2, True, {"ada": "1"})


def test_an_earlier_terms_download_is_refused_but_a_retakers_old_file_is_not(dsviz):
    files = {f"{term}/ada/{NB}": worth(2) for term in ("fall", "spring")}
    files |= {f"fall/ben/{NB}": worth(1), f"spring/cy/{NB}": worth(1)}
    dsviz("grade", "fall", files=files)
    for _ in range(2):
        dsviz("new-term")
        status, said = dsviz("grade", "fall")
        assert (status, "during an earlier term" in said) == (2, True)
    assert (dsviz("grade", "spring")[0], grades()) == (0, {"ada": "2", "cy": "1"})
    assert (dsviz("grade", "fall", "--same-term")[0], dsviz("grade", "fall")[0]) == (0, 0)


@pytest.mark.parametrize(("due", "words"), [("2026-12-11", ()), ("2026-12-12", ("--same-term",))])
def test_the_same_term_can_move(dsviz, due, words):
    dsviz("grade", "in", files={f"in/ada/{NB}": worth(2), "course.toml": TERM})
    moved = {"course.toml": TERM.replace("2026-10-12", due).replace("10-19", "12-19")}
    assert dsviz("grade", files=moved)[0] == (2 if words else 0)
    assert (dsviz("grade", *words)[0], dsviz("grade")[0], grades()) == (0, 0, {"ada": "2"})


@pytest.mark.parametrize(
    ("term", "has_id", "is_merged"),
    [(TERM, True, True), (SPRING, True, False), (TERM, False, False)],
)
def test_a_copy_that_shares_no_fact(dsviz, tmp_path, term, has_id, is_merged):
    for name, text in (("ben", term), ("ada", TERM)):
        os.chdir(put(tmp_path / name, {f"in/{name}/{NB}": worth(1), "course.toml": text}))
        dsviz("grade", "in")
    if not has_id:
        shutil.rmtree("../ben/graded/facts/terms")
    assert (dsviz("grade", "../ben/graded")[0], "ben" in grades()) == (2 - 2 * is_merged, is_merged)
    assert (dsviz("grade", "../ben/graded", "--same-term")[0], "ben" in grades()) == (0, True)


# One student's decision ---------------------------------------------------------------------------


@pytest.fixture
def teams(dsviz):
    """Grade Moodle's download, in which both teams are two days late, with these members."""

    def run(*names, toml=TERM + RULE):
        saved("roster.csv", with_column(worksheet(), 4, "Group", *(f"Team {n}" for n in names)))
        files = {f"in/Team {n}_3{n}{FILE}/{NB}": worth(3 - n) for n in (1, 2)}
        return dsviz("grade", "in", "--roster", "roster.csv", files=files | {"course.toml": toml})

    return run


def points():
    return [got for _, got in sorted(grades(by="id").items())]


def test_removing_a_wrong_member_changes_only_their_grade(dsviz, teams):
    teams(1, 1, 1, 2, toml=TERM + RULE.replace("5", "0"))
    assert teams(1, 1, 2, 2, toml=TERM + RULE.replace("5", "0"))[0] == 1
    [id] = re.findall(r"Attempt (\w+): in/Team 1", dsviz("decide", "Emi Sato")[1])
    said = dsviz("decide", "Emi Sato", "--void", id)[1]
    assert points() == ["2", "2", "1", "1"]
    assert (
        dsviz(*shlex.split(re.search("For them: python -m dsviz (.*)", said)[1]), "--void", id)[0]
        == 0
    )
    assert points() == ["", "", "1", "1"]


def test_an_extension_says_first_that_it_changes_the_groups_grade(dsviz, teams):
    teams(1, 1, 2, 2)
    words = ("decide", "Mira Okafor", SLUG, "--extend", "2026-10-14")
    status, said = dsviz(*words)
    assert (status, "Jonas Lind" in said, "from 1 to 2" in said) == (2, True, True)
    assert (dsviz(*words, "--with-others")[0], points()) == (0, ["2", "2", "0", "0"])
    dsviz("decide", "Mira Okafor", SLUG, "--withdraw", "--with-others")
    assert points() == ["1", "1", "0", "0"]


def test_erasing_a_student_with_an_extension_changes_nobody_else(dsviz, teams):
    teams(1, 1, 2, 2, toml=f'{TERM}{RULE}[extensions]\n"6101@example.edu".{SLUG} = 2026-10-14')
    assert dsviz("decide", "Mira Okafor", "--erase")[0] == 0
    for files in ({}, {"course.toml": TERM + RULE}):
        assert (dsviz("grade", files=files)[0], points()) == (0, ["2", "0", "0"])
        assert b"6101@" not in everything_in("graded")


def test_a_merge_names_an_erasure_a_cause_and_brings_an_extension(dsviz, tmp_path):
    work = {name: text for who in NAMES for name, text in attempt(who, "14-10-00-00").items()}
    files = {f"in/{name}": text for name, text in work.items()}
    os.chdir(
        put(
            tmp_path / "fall",
            {"course.toml": TERM + RULE, "r.csv": "\n".join(("Username", *NAMES))},
        )
    )
    dsviz("grade", "--roster", "r.csv")
    os.chdir(shutil.copytree(".", tmp_path / "ta"))
    dsviz(
        "grade",
        "in",
        "--roster",
        "r.csv",
        files=files | {"course.toml": TERM + RULE.replace("5", "1")},
    )
    dsviz("decide", "ada", SLUG, "--extend", "2026-10-14T12:00")
    dsviz("decide", "cy", "--erase")
    os.chdir(tmp_path / "fall")
    said = dsviz("grade", "../ta/graded")[1]
    assert grades() == {"ada": "2", "ben": "1", "fay": "1"}
    assert "This merge erases these students, as the other copy has: cy." in said
    assert f"ben, {SLUG}: 1.8 -> 1, because this course's dates and late rule apply" in said


# Files --------------------------------------------------------------------------------------------


@pytest.mark.parametrize("harm", [Path.unlink, lambda path: path.write_text("{")])
def test_a_lost_decision_is_a_review_until_the_loss_is_accepted(canvas, harm):
    canvas.grade(ada=2)
    canvas.run("decide", "ada", SLUG, "--points", 7)
    harm(next(p for p in Path("graded/facts/decisions").iterdir() if b'"points"' in p.read_bytes()))
    assert (canvas.run("grade"), files_to_import()) == (1, {})
    assert "The platform was last sent 7" in canvas.said
    assert (canvas.run("settle", "--accept-loss"), canvas.run("grade")) == (0, 0)
    assert [row[-1] for rows in files_to_import().values() for row in rows] == ["2"]


@pytest.mark.parametrize("name", ["{} (conflicted copy).json", "{}.json.bak", "copy.json"])
@pytest.mark.parametrize("keeps_the_original", [False, True])
def test_an_intact_fact_counts_once_under_any_name(canvas, name, keeps_the_original):
    canvas.grade(ada=2, ben=1)
    [path] = (p for p in Path("graded/facts/attempts").iterdir() if b"ada_" in p.read_bytes())
    (shutil.copy if keeps_the_original else shutil.move)(
        path, path.with_name(name.format(path.stem))
    )
    assert (canvas.run("grade"), grades()["ada_100"]) == (0, "2")
    canvas.run("decide", "ada", "--erase")
    assert b"ada_100" not in everything_in("graded")


@pytest.mark.filterwarnings("ignore:This process:DeprecationWarning")
def test_an_erased_student_is_in_no_file_that_a_killed_command_has_left(dsviz, tmp_path):
    files = {f"{who}/{who}/{NB}": worth(1) for who in ("zebulon", "ben")}
    os.chdir(put(tmp_path / "before", files))
    dsviz("grade", "zebulon")
    for write in range(4, 99):
        os.chdir(shutil.copytree(tmp_path / "before", tmp_path / f"killed-{write}"))
        if not killed_at(write, lambda: dsviz("grade", "ben")):
            break
        assert dsviz("decide", "zebulon", "--erase")[0] == 0
        assert b"zebulon" not in everything_in("graded")
    assert write > 10


@pytest.mark.parametrize(
    ("kind", "fact"),
    [("migrations", {"origin": "", "new": 1}), ("decisions", {"action": "new"}), ("new", {})],
)
def test_a_later_releases_fact_asks_for_an_upgrade(canvas, kind, fact):
    canvas.grade(ada=1)
    content = json.dumps(fact).encode()
    shutil.copytree("graded", "ta/graded")
    put(Path("ta/graded/facts", kind), {f"{hash_of(content)}.json": content})
    assert (canvas.run("grade", "ta/graded"), "upgrade dsviz" in canvas.said) == (2, True)
    assert canvas.run("grade") == 0


def test_a_file_system_without_locks_is_named(canvas, monkeypatch):
    def refuse(*_):
        raise OSError(errno.ENOLCK, "No locks available")

    monkeypatch.setattr(fcntl, "flock", refuse)
    assert (canvas.grade(ada=1), "graded is on a file system without locks" in canvas.said) == (
        2,
        True,
    )


@pytest.mark.parametrize("row", ["Total,,,,32.50", "Class average,,,,1.5", "Checked by Kim,,,,"])
def test_a_row_below_the_students_is_left_out(dsviz, row):
    roster = f"Student,ID,SIS Login ID,Section,{SLUG}\nPoints Possible,,,,10\nada,7,a,A,\n{row}"
    dsviz("grade", "in", "--roster", "r.csv", files={f"in/ada_7_1_{NB}": worth(1), "r.csv": roster})
    assert grades() == {"ada_7": "1"}


@pytest.mark.parametrize(
    ("status", "expected"),
    [
        ("Submitted for grading - 1 day 12 hours late", "1"),
        ("Submitted for grading - 2 days 1 hour late -  - ", ""),
    ],
)
def test_a_worksheet_without_its_last_columns_has_its_times_and_its_status(dsviz, status, expected):
    rows = [row[:-1] for row in worksheet()[:2]]
    rows[0][-1], rows[1][3] = "Last modified (submission)", status
    saved("r.csv", rows)
    files = {f"in/Mira Okafor_6101{FILE}/{NB}": worth(2), "course.toml": TERM + RULE}
    said = dsviz("grade", "in", "--roster", "r.csv", files=files)[1]
    assert (grades()["Mira Okafor"], "Europe/Berlin" in said) == (expected, not expected)
    assert ("in a zip', after the grades" in said) == bool(expected)
