"""A French-speaking group sees no English word during its whole life."""

import logging
import re
from collections.abc import Iterable

import pytest

from bot.i18n.catalog import list_languages
from scripts.i18n.list_untranslated import list_untranslated
from scripts.i18n.translation_coverage import (
    LiteralOnlyMarkup,
    PseudoLocale,
    fetch_public_page,
    play_script,
    render_output,
)
from scripts.i18n.update_catalogs import get_message_id, list_translated_forms, read_catalog
from tests.adapters.discord.limit_checks import assert_fits_discord
from tests.adapters.slack.limit_checks import SCENARIO_LANGUAGES, check_slack
from tests.support.harness import World
from tests.support.scenarios.french_month import MONTH, PAGES
from tests.support.web.dom import parse_html

OTHER_LANGUAGES = [language for language in list_languages() if language not in SCENARIO_LANGUAGES]
NON_PROSE = re.compile(r"https?://\S+|\w+\.json")
"""The untranslated parts of a page's text: URLs and file names."""
WORD = re.compile(r"[^\W\d_]+")


def extract_words(texts: Iterable[str]) -> set[str]:
    """Return the case-folded words in texts, without placeholders and the channel's name."""
    return {word.casefold() for text in texts for word in WORD.findall(re.sub(r"\{\w+\}|#main", " ", text))}


@pytest.fixture(scope="module")
def english() -> set[str]:
    """Provide the words that occur in English messages but in no French translation.

    Messages that await translation are excluded, because `make check` reports them.
    """
    messages = [
        message for message in read_catalog("fr") if message.id and not get_message_id(message)[0].startswith("/")
    ]
    french = extract_words(form for message in messages for form in list_translated_forms(message))
    pending = extract_words(text for texts in list_untranslated(("fr",)) for text in texts)
    return extract_words(text for message in messages for text in get_message_id(message)) - french - pending


@pytest.mark.slow
async def test_french_group_sees_no_english_words(
    world: World,
    english: set[str],
    backend: str,
    tmp_path_factory: pytest.TempPathFactory,
    caplog: pytest.LogCaptureFixture,
) -> None:
    assert len(english) > 300
    leaks: dict[str, set[str]] = {}
    pseudo_locale = PseudoLocale(tmp_path_factory.mktemp("french") / "made up") if backend == "sqlite" else None
    async for line, response, views in play_script(world, MONTH):
        texts = [render_output(response, views, LiteralOnlyMarkup())]
        if pseudo_locale:
            texts.append(pseudo_locale.record_output(response, views, line))
            for view in views:
                check_slack(view.blocks, view.locale, OTHER_LANGUAGES)
                assert_fits_discord(view.blocks, view.locale, OTHER_LANGUAGES)
        if english_words := extract_words(texts) & english:
            leaks[line] = english_words
    for path in PAGES:
        page = parse_html(await fetch_public_page(world, path, "fr")).copy_without("style, code, button[lang=en]")
        if english_words := extract_words((NON_PROSE.sub(" ", page.node.text(separator=" ")),)) & english:
            leaks[path] = english_words
    assert leaks == {}
    errors = [record.getMessage() for record in caplog.records if record.levelno >= logging.ERROR]
    assert not errors, "a fault is answered in French, too"
