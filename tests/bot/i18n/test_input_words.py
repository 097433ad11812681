"""What people type in other languages, and when their tables are read."""

from __future__ import annotations

import re

import pytest
from babel import Locale, localedata, parse_locale
from babel.messages.pofile import read_po

from bot.dates.keywords import get_keywords
from bot.dates.timezone_lookup import chosen_zone
from bot.dates.timezones import USUAL_WEEKEND, WEEKENDS, get_weekend_days
from bot.i18n import catalog, input_words
from bot.parse.command_finder import map_names
from tests.support.input_words import list_known_words
from tests.support.parsing import PARSER, parse

KNOWN_WORDS = list_known_words()
TO_OR_UNTIL = ({"action assign", "action due"}, {"poll handover", "poll extend"})
OTHERS = input_words.known()[1:]


@pytest.mark.parametrize(
    ("typed", "told"),
    [
        ("remind me friday to call the bank", ()),
        ("remind moi vendredi", ("fr",)),
        ("mañana", ("es",)),
        ("até amanhã", ("pt",)),
        ("завтра", ("ru",)),
        ("غدا", ("ar",)),
        ("明天", ("zh",)),
    ],
)
def test_the_words_of_a_line_tell_its_language(typed: str, told: tuple[str, ...]) -> None:
    assert input_words.told_by(typed) == told


def test_no_english_text_is_taken_for_another_language() -> None:
    with (catalog.FOLDER / "fr" / catalog.FILE).open("rb") as file:
        english = [
            text for each in read_po(file) for text in ([each.id] if isinstance(each.id, str) else each.id)
        ]
    taken = {text: told for text in english if (told := input_words.told_by(re.sub(r"\{.*?\}", "", text)))}
    assert not taken


def test_a_table_is_read_when_somebody_types_in_its_language() -> None:
    input_words.vocabulary.cache_clear()
    input_words.read_in("en")
    assert "friday" in get_keywords("en").spellings
    assert "and" in input_words.keyword_set("and")
    assert "et" not in input_words.keyword_set("and")
    assert input_words.vocabulary.cache_info().currsize == 0
    input_words.read_in("fr")
    assert "et" in input_words.keyword_set("and")
    assert input_words.vocabulary.cache_info().currsize == 1


@pytest.mark.parametrize("language", OTHERS)
def test_every_translated_word_is_one_that_the_program_looks_for(language: str) -> None:
    assert input_words.vocabulary(language).typed.keys() - KNOWN_WORDS == set()


@pytest.mark.parametrize("language", OTHERS)
def test_no_translated_name_means_two_commands(language: str) -> None:
    paths = {name: path for path, signature in PARSER.signatures.items() for name in map_names(signature)}
    prefixes = {"", *(name.rpartition(" ")[0] for name in paths)}
    ambiguous = {
        f"{prefix} {word}": meant
        for word, english in input_words.vocabulary(language).english.items()
        for prefix in prefixes
        if len(meant := {paths.get(f"{prefix} {each}".strip()) for each in english} - {None}) > 1
    }
    # "To" a person and "until" a date are one word in many languages. The wrong one is a usage error.
    assert {line: meant for line, meant in ambiguous.items() if meant not in TO_OR_UNTIL} == {}


@pytest.mark.parametrize(
    ("language", "reminder", "action"),
    [
        ("en", "remind me tomorrow to TEXT", "action @ben TEXT by friday"),
        ("fr", "rappelle-moi demain de TEXT", "tâche @ben TEXT pour vendredi"),
        ("fr", "rappelle-moi d’TEXT demain", "action @ben TEXT d’ici vendredi"),
        ("es", "recuérdame mañana que TEXT", "tarea @ben TEXT para el viernes"),
        ("pt", "lembre-me de TEXT amanhã", "tarefa @ben TEXT até sexta"),
        ("ru", "напомни мне завтра что TEXT", "задача @ben TEXT к пятнице"),
        ("ar", "ذكرني غدا أن TEXT", "مهمة @ben TEXT بحلول الجمعة"),
        ("zh", "提醒我 明天 要 TEXT", "任务 @ben TEXT 截止 周五"),
    ],
)
def test_every_language_has_both_sentences(language: str, reminder: str, action: str) -> None:
    for line in (reminder, action):
        prepared = parse(line.replace("TEXT", "abc xyz"), language)
        assert (prepared.arguments["text"], prepared.errors, prepared.needs_form) == ("abc xyz", (), False), (
            line
        )


def test_weekends_are_those_of_the_country() -> None:
    """Babel knows them. Where only Sunday is free, offices are closed on Saturday, too."""
    names = Locale("en").territories
    found = set()
    # All languages of a country have the same weekend. English is the quickest to load.
    english_last = sorted(localedata.locale_identifiers(), key=lambda name: (name.startswith("en_"), name))
    for where in map(Locale.parse, {parse_locale(name)[1]: name for name in english_last}.values()):
        free = {*range(where.weekend_start, where.weekend_end + 1)}
        if where.territory and 4 in free:
            zone = chosen_zone(names[where.territory]) or ""
            assert get_weekend_days(zone) == free, where.territory
            found.add(zone)
    assert found == {*WEEKENDS}
    assert get_weekend_days("Europe/Paris") == USUAL_WEEKEND
