"""Tests for keywords in other languages, and for the lazy loading of their vocabularies."""

import re

import pytest
from babel import Locale, localedata, parse_locale
from babel.messages.pofile import read_po

from bot.dates.keywords import get_date_keyword_table
from bot.dates.timezone_lookup import find_timezone_by_place_name
from bot.dates.timezones import DEFAULT_WEEKEND, WEEKENDS_BY_TIMEZONE, get_weekend_days
from bot.i18n import catalog, input_words
from bot.parse.command_finder import map_names_to_implied_arguments
from tests.support.chat.input_words import list_known_words
from tests.support.chat.parsing import PARSER, parse_line

KNOWN_WORDS = list_known_words()
TO_OR_UNTIL = ({"action assign", "action edit"},)
OTHER_LANGUAGES = input_words.list_all_input_languages()[1:]


@pytest.mark.parametrize(
    ("text", "expected"),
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
def test_language_is_detected_from_words(text: str, expected: tuple[str, ...]) -> None:
    assert input_words.detect_languages(text) == expected


def test_no_english_message_is_detected_as_another_language() -> None:
    with (catalog.LOCALES_DIR / "fr" / catalog.PO_FILE).open("rb") as file:
        english = [
            text for message in read_po(file) for text in ([message.id] if isinstance(message.id, str) else message.id)
        ]
    misdetected = {
        text: detected for text in english if (detected := input_words.detect_languages(re.sub(r"\{.*?\}", "", text)))
    }
    assert not misdetected


def test_vocabulary_is_loaded_on_first_use() -> None:
    input_words.load_vocabulary.cache_clear()
    input_words.set_input_languages("en")
    assert "friday" in get_date_keyword_table("en").terms_by_spelling
    assert "and" in input_words.make_keyword_set("and")
    assert "et" not in input_words.make_keyword_set("and")
    assert input_words.load_vocabulary.cache_info().currsize == 0
    input_words.set_input_languages("fr")
    assert "et" in input_words.make_keyword_set("and")
    assert input_words.load_vocabulary.cache_info().currsize == 1


@pytest.mark.parametrize("language", OTHER_LANGUAGES)
def test_every_translated_keyword_is_used(language: str) -> None:
    assert input_words.load_vocabulary(language).words_by_english.keys() - KNOWN_WORDS == set()


@pytest.mark.parametrize("language", OTHER_LANGUAGES)
def test_translated_command_names_are_unambiguous(language: str) -> None:
    paths = {
        name: path
        for path, signature in PARSER.signatures.items()
        for name in map_names_to_implied_arguments(signature)
    }
    prefixes = {"", *(name.rpartition(" ")[0] for name in paths)}
    ambiguous = {
        f"{prefix} {word}": commands
        for word, english in input_words.load_vocabulary(language).english_by_word.items()
        for prefix in prefixes
        if len(commands := {paths.get(f"{prefix} {keyword}".strip()) for keyword in english} - {None}) > 1
    }
    # Many languages have one word for "to" (a person) and "until" (a date). Choosing the wrong command only
    # causes a usage error.
    ambiguous = {line: commands for line, commands in ambiguous.items() if commands not in TO_OR_UNTIL}
    # "New" stands for both "create" and "add". For a rotation or a poll, "create" must be tried first.
    for line, commands in ambiguous.items():
        assert commands in ({"rotation create", "rotation optout"}, {"poll open", "poll add"}), line
        assert input_words.load_vocabulary(language).english_by_word[line.partition(" ")[2]][0] != "add", line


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
def test_reminder_and_action_item_sentences_parse_in_every_language(language: str, reminder: str, action: str) -> None:
    for line in (reminder, action):
        prepared = parse_line(line.replace("TEXT", "abc xyz"), language)
        assert (prepared.raw_arguments["text"], prepared.errors, prepared.needs_form) == (
            "abc xyz",
            (),
            False,
        ), line


@pytest.mark.parametrize(
    ("language", "ask", "answer", "approve"),
    [
        ("ar", "اسأل", "إجابة", "محضر اعتماد"),
        ("es", "preguntar", "responder", "acta aprobar"),
        ("fr", "demander", "répondre", "compte-rendu approuver"),
        ("pt", "perguntar", "responder", "ata aprovar"),
        ("ru", "спросить", "ответить", "протокол утвердить"),
        ("zh", "提问", "回答", "会议纪要 批准"),
    ],
)
def test_questions_and_minutes_have_translated_commands(language: str, ask: str, answer: str, approve: str) -> None:
    lines = (f'{ask} "abc?"', f'{answer} P-1 "abc"', f"{approve} M-1")
    paths = [parse_line(line, language).signature.command.path for line in lines]
    assert paths == ["poll ask", "answer add", "minutes approve"]


def test_weekends_match_locale_data() -> None:
    """Countries where only Sunday is a day off use the default, because offices also close on Saturday."""
    names = Locale("en").territories
    checked = set()
    # All languages of a country have the same weekend. English is the quickest to load.
    english_last = sorted(localedata.locale_identifiers(), key=lambda name: (name.startswith("en_"), name))
    for locale in map(Locale.parse, {parse_locale(name)[1]: name for name in english_last}.values()):
        weekend = {*range(locale.weekend_start, locale.weekend_end + 1)}
        if locale.territory and 4 in weekend:
            timezone = find_timezone_by_place_name(names[locale.territory]) or ""
            assert get_weekend_days(timezone) == weekend, locale.territory
            checked.add(timezone)
    assert checked == {*WEEKENDS_BY_TIMEZONE}
    assert get_weekend_days("Europe/Paris") == DEFAULT_WEEKEND
