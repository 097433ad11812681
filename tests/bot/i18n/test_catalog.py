"""Tests for translations, plural forms, writing direction and language lookup."""

import logging
from datetime import UTC, date, datetime, timedelta
from pathlib import Path

import pytest

from bot.addresses import AccountRef
from bot.contracts.interactions import UserLocale
from bot.i18n import (
    Code,
    LazyText,
    Plural,
    ShortDateTime,
    StakeholderName,
    Text,
    TimezoneCity,
    catalog,
    formats,
    join_and,
    languages,
)
from bot.rendering.formatter import PlainMarkup, format_text

INSTANT = datetime(2026, 12, 1, 14, 0, tzinfo=UTC)
ENGLISH = UserLocale("en", "UTC")
FRENCH = UserLocale("fr", "Europe/Paris")
ARABIC = UserLocale("ar", "Africa/Cairo")


def format_plain(message: LazyText, locale: UserLocale = ENGLISH) -> str:
    return format_text(message, locale, PlainMarkup())


@pytest.fixture
def catalogues(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A temporary directory that replaces the project's catalogues."""
    monkeypatch.setattr(catalog, "LOCALES_DIR", tmp_path)
    return tmp_path


def write_catalog(folder: Path, language: str, plural_forms: str, body: str) -> None:
    file = folder / language / catalog.PO_FILE
    file.parent.mkdir(parents=True)
    header = (
        f"Language: {language}\\n",
        f"Plural-Forms: {plural_forms}\\n",
        "Content-Type: text/plain; charset=utf-8\\n",
    )
    file.write_text('msgid ""\nmsgstr ""\n' + "".join(f'"{line}"\n' for line in header) + "\n" + body, "utf-8")


FRENCH_FORMS = "nplurals=2; plural=(n > 1)"
RUSSIAN_FORMS = "nplurals=3; plural=(n%10==1 && n%100!=11 ? 0 : n%10>=2 && n%10<=4 && (n%100<10 || n%100>=20) ? 1 : 2)"
ARABIC_FORMS = "nplurals=6; plural=(n==0 ? 0 : n==1 ? 1 : n==2 ? 2 : n%100>=3 && n%100<=10 ? 3 : n%100>=11 ? 4 : 5)"


def test_left_to_right_text_is_isolated_in_arabic(catalogues: Path) -> None:
    write_catalog(
        catalogues,
        "ar",
        "nplurals=1; plural=0",
        'msgid "{who}: {raw}. Try {code}."\nmsgstr "{raw} :{who}. {code} جرّب."\n',
    )
    text = Text("{who}: {raw}. Try {code}.", who="سلمى", raw="123 نعم", code=Code("/poll show P-1"))
    assert format_plain(text, ARABIC) == "123 نعم :سلمى. \u2068/poll show P-1\u2069 جرّب."
    named = Text("{who}: {raw}. Try {code}.", who=AccountRef("console", "", "ana"), raw="yes", code=Code("1"))
    assert format_plain(named, ARABIC) == "\u2068yes\u2069 :\u2068@ana\u2069. 1 جرّب."
    assert format_plain(Text("{both}", both=join_and(1, 2)), ARABIC) == "1 و2"
    assert format_plain(Text("{left}", left=timedelta(days=2)), ARABIC) == "خلال يومين"


@pytest.mark.parametrize(
    ("language", "forms", "body", "expected"),
    [
        (
            "fr",
            FRENCH_FORMS,
            ["{n} bulletin", "{n} bulletins"],
            {0: "0 bulletin", 1: "1 bulletin", 2: "2 bulletins", -1: "-1 bulletin"},
        ),
        (
            "ru",
            RUSSIAN_FORMS,
            ["{n} бюллетень", "{n} бюллетеня", "{n} бюллетеней"],
            {1: "1 бюллетень", 3: "3 бюллетеня", 5: "5 бюллетеней", 11: "11 бюллетеней", 21: "21 бюллетень"},
        ),
        (
            "ar",
            ARABIC_FORMS,
            ["صفر", "واحدة", "ورقتان", "{n} أوراق", "{n} ورقة", "{n} ورقة اقتراع"],
            {0: "صفر", 1: "واحدة", 2: "ورقتان", 5: "5 أوراق", 11: "11 ورقة", 100: "100 ورقة اقتراع"},
        ),
        ("ja", "nplurals=1; plural=0", ["{n} 票"], {0: "0 票", 1: "1 票", 7: "7 票"}),
    ],
)
def test_plural_form_follows_language_rule(
    catalogues: Path, language: str, forms: str, body: list[str], expected: dict[int, str]
) -> None:
    entries = "".join(f'msgstr[{index}] "{form}"\n' for index, form in enumerate(body))
    write_catalog(catalogues, language, forms, f'msgid "{{n}} ballot"\nmsgid_plural "{{n}} ballots"\n{entries}')
    formatted = {n: format_plain(Plural("{n} ballot", "{n} ballots", n=n), UserLocale(language)) for n in expected}
    assert formatted == expected


def test_english_uses_singular_only_for_one() -> None:
    numbers = (0, 1, 2, -1, 1000)
    formatted = [format_plain(Plural("{n} ballot of {who}", "{n} ballots of {who}", n=n, who="Ana")) for n in numbers]
    assert formatted == [f"{n} of Ana" for n in ("0 ballots", "1 ballot", "2 ballots", "-1 ballots", "1,000 ballots")]


def test_missing_translation_falls_back_to_english(catalogues: Path) -> None:
    write_catalog(
        catalogues,
        "fr",
        FRENCH_FORMS,
        'msgid "Yes"\nmsgstr "Oui"\n\n#, fuzzy\nmsgid "No"\nmsgstr "Nom"\n\nmsgid "Maybe"\nmsgstr ""\n',
    )
    assert [format_plain(Text(word), FRENCH) for word in ("Yes", "No", "Maybe", "Never")] == [
        "Oui",
        "No",
        "Maybe",
        "Never",
    ]
    assert format_plain(Plural("{n} seat", "{n} seats", n=0), FRENCH) == "0 seats"


@pytest.mark.parametrize("wrong", ["{qui} est d’accord", "D’accord", "{who} est d’accord {when}"])
@pytest.mark.logs_errors("bad_translation")
def test_translation_with_wrong_placeholders_is_ignored(
    catalogues: Path, caplog: pytest.LogCaptureFixture, wrong: str
) -> None:
    write_catalog(catalogues, "fr", FRENCH_FORMS, f'msgid "{{who}} agrees"\nmsgstr "{wrong}"\n')
    with caplog.at_level(logging.ERROR):
        assert format_plain(Text("{who} agrees", who="Ana"), FRENCH) == "Ana agrees"
    assert "wrong placeholders in fr" in caplog.text


@pytest.mark.parametrize(
    ("raw", "language"),
    [
        ("fr", "fr"),
        ("FR", "fr"),
        (" fr ", "fr"),
        ("fr-CA", "fr"),
        ("fr_CA.UTF-8", "fr"),
        ("fr-Latn-CA", "fr"),
        ("French", "fr"),
        ("français", "fr"),
        ("Francais", "fr"),
        ("FRANÇAIS", "fr"),
        ("en", "en"),
        ("en-GB", "en"),
        ("English", "en"),
        ("anglais", "en"),
        ("英语", "en"),
        ("英文", "en"),
        ("", None),
        ("tlh", None),
        ("Klingon", None),
        ("fr; drop", None),
        ("../fr", None),
        ("f" * 100_000, None),
    ],
)
def test_language_is_found_by_code_or_name(raw: str, language: str | None) -> None:
    assert languages.find_supported_language(raw) == language


def test_supported_languages_start_with_english() -> None:
    assert catalog.list_languages()[0] == "en"
    assert {"es", "fr"} < {*catalog.list_languages()}


def test_regional_variant_uses_base_language() -> None:
    assert format_plain(Text("{at}", at=INSTANT), UserLocale("fr-CA", "UTC")).startswith("mardi")
    assert format_plain(Text("{at}", at=INSTANT), UserLocale("tlh", "UTC")).startswith("Tuesday")


@pytest.mark.parametrize(
    ("language", "direction"),
    [("en", "ltr"), ("fr", "ltr"), ("ar", "rtl"), ("he-IL", "rtl"), ("fa_AF", "rtl")],
)
def test_text_direction_follows_language(language: str, direction: str) -> None:
    assert languages.get_text_direction(language) == direction


def test_context_selects_translation(catalogues: Path) -> None:
    write_catalog(
        catalogues,
        "fr",
        FRENCH_FORMS,
        'msgctxt "page"\nmsgid "Next"\nmsgstr "Suite"\n\nmsgctxt "week"\nmsgid "Next"\nmsgstr "À suivre"\n',
    )
    both = format_plain(Text("{a}, {b}", a=Text("Next", context="page"), b=Text("Next", context="week")), FRENCH)
    assert both == "Suite, À suivre"


def test_capitalized_and_colon_variants_are_derived(catalogues: Path) -> None:
    body = 'msgid "done"\nmsgstr "terminé"\n\nmsgid "{label}:"\nmsgstr "{label}\xa0:"\n'
    write_catalog(catalogues, "fr", FRENCH_FORMS, body)
    assert [format_plain(Text(text), FRENCH) for text in ("done", "Done", "Done:", "done:")] == [
        "terminé",
        "Terminé",
        "Terminé\xa0:",
        "done:",
    ], "the last one is the name of a parameter"


@pytest.mark.parametrize(
    ("language", "short", "month", "city"),
    [
        ("es", "mar, 8 dic, 12:00", "1 de febrero", "Ciudad de México"),
        ("pt", "ter., 8 de dez., 12:00", "1 de fevereiro", "Cidade do México"),
        ("zh", "12月8日周二, 12:00", "2月1日", "墨西哥城"),
        ("fr", "mar. 8 déc., 12:00", "1er février", "Mexico"),
    ],
)
def test_dates_and_cities_are_localized(catalogues: Path, language: str, short: str, month: str, city: str) -> None:
    write_catalog(catalogues, language, "nplurals=1; plural=0", "")
    instant = datetime(2026, 12, 8, 12, tzinfo=UTC)
    assert format_plain(Text("{at}", at=ShortDateTime(instant)), UserLocale(language, "UTC", instant)) == short
    assert formats.format_month_day(date(2026, 2, 1), language) == month
    assert format_plain(Text("{city}", city=TimezoneCity("America/Mexico_City")), UserLocale(language)) == city


def test_chinese_has_no_space_between_sentences(catalogues: Path) -> None:
    write_catalog(catalogues, "zh", "nplurals=1; plural=0", 'msgid "Saved."\nmsgstr "已保存。"\n')
    assert format_plain(Text("{a} {b}", a=Text("Saved."), b=Text("Saved.")), UserLocale("zh")) == "已保存。已保存。"


def test_standard_stakeholder_names_are_translated() -> None:
    text = Text("{of}, {other}", of=StakeholderName("Société civile"), other=StakeholderName("Les îles"))
    assert format_plain(text) == "Civil society, Les îles"
    assert format_plain(text, FRENCH) == "Société civile, Les îles"


def test_russian_tells_one_from_twenty_one() -> None:
    texts = [Plural("every day at {times}", "every {n} days at {times}", n=n, times="9:00") for n in (1, 21)]
    assert [format_plain(text, UserLocale("ru")) for text in texts] == ["ежедневно, 9:00", "раз в 21 день, 9:00"]
