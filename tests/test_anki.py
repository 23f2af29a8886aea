"""Imports the exported cards with Anki's own code, using the options that Anki proposes."""

import sys
import time
from dataclasses import replace
from html import unescape

import pytest
from anki.collection import Collection, ImportAnkiPackageRequest, ImportCsvRequest
from anki.lang import set_lang

from dsviz.content import lessons
from dsviz.errors import DsvizError
from dsviz.lesson import anki_cards
from dsviz.widgets.kit import anki as export
from dsviz.widgets.kit.practice import cards_of

LESSON = "04-quorum"
RELEASED_TEXT = (
    "#separator:tab\n#html:true\n#notetype:Basic\n#guid column:1\n#deck column:2\n#tags column:3\n"
    "#columns:GUID\tDeck\tTags\tFront\tBack\n"
    "dsviz/04-quorum/I1\tDistributed systems::04 Quorum\tlevel::junior\tOld question\tOld answer\n"
)
FRONT_FIELD = {"en": "Front", "de": "Vorderseite", "es": "Anverso", "ja": "表面"}


@pytest.fixture(params=FRONT_FIELD)
def collection(request, tmp_path):
    set_lang(request.param)
    opened = Collection(str(tmp_path / "collection.anki2"))
    assert opened.models.current()["flds"][0]["name"] == FRONT_FIELD[request.param]
    yield opened
    opened.close()


@pytest.fixture(params=["cards.txt", "cards.apkg"])
def path(request, tmp_path):
    return tmp_path / request.param


def import_file(collection, path):
    if path.suffix == ".apkg":
        return collection.import_anki_package(ImportAnkiPackageRequest(package_path=str(path))).log
    proposed = collection.get_csv_metadata(str(path), None)
    return collection.import_csv(ImportCsvRequest(path=str(path), metadata=proposed)).log


def anki_card(collection, name):
    note_id = collection.db.scalar("select id from notes where guid = ?", f"dsviz/{name}")
    (card,) = collection.get_note(note_id).cards()
    return card


def import_released_text(collection, folder):
    (folder / "old.txt").write_text(RELEASED_TEXT, encoding="utf-8")
    import_file(collection, folder / "old.txt")


def test_every_card_has_its_question_answer_deck_and_tags(collection, path):
    anki_cards(path)
    import_file(collection, path)
    expected = cards_of(lessons())
    assert collection.card_count() == len(expected)
    for one in expected:
        card = anki_card(collection, one.name)
        assert one.card.ask.split()[-1] in unescape(card.question())
        assert unescape(card.note().fields[0].replace("<br>", " ")).split() == one.card.ask.split()
        assert one.card.trap.split()[-1] in unescape(card.answer())
        assert "Common mistake" in card.answer()
        assert "Common mistake" not in card.question()
        assert collection.decks.name(card.did) == f"Distributed systems::{one.title}"
        assert set(card.note().tags) == {f"dsviz::{one.lesson}", f"level::{one.card.level}"}


def test_reimport_updates_text_and_keeps_the_schedule(collection, path, monkeypatch):
    anki_cards(path, LESSON)
    import_file(collection, path)
    first, *others = cards_of([LESSON])
    before = anki_card(collection, first.name)
    collection.sched.set_due_date([before.id], "9")
    note_types = len(collection.models.all())

    question = '"Why" is <b>R</b> < N\t& <img src=x> größer?'
    reworded = replace(first, card=replace(first.card, ask=question))
    monkeypatch.setattr(export, "cards_of", lambda _: [reworded, *others])
    if path.suffix == ".apkg":
        time.sleep(1.1)  # Anki only takes newer notes from a package, and counts in seconds.
    anki_cards(path, LESSON)
    assert not import_file(collection, path).new

    after = anki_card(collection, first.name)
    assert (after.id, after.due) == (before.id, collection.sched.today + 9)
    assert "<" not in after.note().fields[0]
    assert unescape(after.note().fields[0]) == question.replace("\t", " ")
    assert collection.card_count() == 1 + len(others)
    assert len(collection.models.all()) == note_types


def test_text_export_repairs_cards_from_the_released_export(collection, tmp_path):
    import_released_text(collection, tmp_path)
    before = anki_card(collection, "04-quorum/I1")
    anki_cards(tmp_path / "cards.txt", LESSON)
    import_file(collection, tmp_path / "cards.txt")
    after = anki_card(collection, "04-quorum/I1")
    assert after.id == before.id
    assert unescape(after.note().fields[0]) == cards_of([LESSON])[0].card.ask
    assert "Common mistake" in after.answer()


def test_package_does_not_duplicate_cards_from_the_released_export(collection, tmp_path):
    import_released_text(collection, tmp_path)
    anki_cards(tmp_path / "cards.apkg", LESSON)
    assert len(import_file(collection, tmp_path / "cards.apkg").conflicting) == 1
    assert collection.card_count() == len(cards_of([LESSON]))


def test_without_genanki_only_the_package_is_unavailable(tmp_path, monkeypatch):
    monkeypatch.setitem(sys.modules, "genanki", None)
    with pytest.raises(DsvizError, match=r"ends in \.txt"):
        anki_cards(tmp_path / "cards.APKG")
    anki_cards(tmp_path / "cards.txt")
    assert [file.name for file in tmp_path.iterdir()] == ["cards.txt"]


def test_a_package_leaves_no_temporary_file(tmp_path, monkeypatch):
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    anki_cards(tmp_path / "cards.apkg", LESSON)
    assert [file.name for file in tmp_path.iterdir()] == ["cards.apkg"]


def test_unwritable_package_is_explained(tmp_path):
    with pytest.raises(DsvizError, match="cannot be written"):
        anki_cards(tmp_path / "missing" / "cards.apkg")
