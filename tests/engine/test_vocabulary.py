"""What people type in other languages, and when their tables are read."""

from __future__ import annotations

import re

import pytest
from babel import Locale, localedata, parse_locale
from babel.messages.pofile import read_po

from bot.moments.chosen_zones import chosen_zone
from bot.moments.words import table
from bot.moments.zones import USUAL_WEEKEND, WEEKENDS, weekend
from bot.text import catalog, vocabulary

OTHERS = vocabulary.known()[1:]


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
    assert vocabulary.told_by(typed) == told


def test_no_english_text_is_taken_for_another_language() -> None:
    with (catalog.FOLDER / "fr" / catalog.FILE).open("rb") as file:
        english = [
            text for each in read_po(file) for text in ([each.id] if isinstance(each.id, str) else each.id)
        ]
    taken = {text: told for text in english if (told := vocabulary.told_by(re.sub(r"\{.*?\}", "", text)))}
    assert not taken


def test_a_table_is_read_when_somebody_types_in_its_language() -> None:
    vocabulary.vocabulary.cache_clear()
    vocabulary.read_in("en")
    assert "friday" in table("en").spellings
    assert "and" in vocabulary.one_of("and")
    assert "et" not in vocabulary.one_of("and")
    assert vocabulary.vocabulary.cache_info().currsize == 0
    vocabulary.read_in("fr")
    assert "et" in vocabulary.one_of("and")
    assert vocabulary.vocabulary.cache_info().currsize == 1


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
            assert weekend(zone) == free, where.territory
            found.add(zone)
    assert found == {*WEEKENDS}
    assert weekend("Europe/Paris") == USUAL_WEEKEND
