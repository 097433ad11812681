"""A French-speaking group sees no English word during its whole life."""

from __future__ import annotations

import logging
import re
from collections.abc import Iterable

import pytest

from bot.i18n.catalog import list_languages
from commands.locales.missing import untranslated
from commands.locales.update import read, texts_of, translations_of
from tests.adapters.discord.limit_checks import check_discord
from tests.adapters.slack.limit_checks import STORY_LANGUAGES, check_slack
from tests.support.harness import World
from tests.support.scenarios.french_month import MONTH, PAGES
from tests.tools.translation_coverage import MadeUp, Ours, heard, page, written_out

pytestmark = pytest.mark.postgres

OTHERS = [language for language in list_languages() if language not in STORY_LANGUAGES]
NOT_SAID = re.compile(r"<style.*?</style>|<code.*?</code>|<[^>]*>|https?://\S+|&\w+;", re.DOTALL)
"""The parts of a page that are not translatable text: styles, code, tags, URLs and entities."""
WORD = re.compile(r"[^\W\d_]+")


def words(texts: Iterable[str]) -> set[str]:
    """Return the case-folded words in texts, without placeholders."""
    return {word.casefold() for text in texts for word in WORD.findall(re.sub(r"\{\w+\}", " ", text))}


@pytest.fixture(scope="module")
def english() -> set[str]:
    """Provide the words that occur in English messages but in no French translation.

    Messages that await translation are excluded, because `make check` reports them.
    """
    messages = [message for message in read("fr") if message.id and not texts_of(message)[0].startswith("/")]
    french = words(form for message in messages for form in translations_of(message))
    pending = words(text for texts in untranslated(("fr",)) for text in texts)
    return words(text for message in messages for text in texts_of(message)) - french - pending


@pytest.mark.slow
async def test_nobody_reads_an_english_word_in_a_month(
    world: World,
    english: set[str],
    lane: str,
    tmp_path_factory: pytest.TempPathFactory,
    caplog: pytest.LogCaptureFixture,
) -> None:
    assert len(english) > 300
    leaks: dict[str, set[str]] = {}
    pseudo_locale = MadeUp(tmp_path_factory.mktemp("french") / "made up") if lane == "sqlite" else None
    async for line, response, views in heard(world, MONTH):
        texts = [written_out(response, views, Ours())]
        if pseudo_locale:
            texts.append(pseudo_locale.hear(response, views, line))
            for view in views:
                check_slack(view.blocks, view.reader, OTHERS)
                check_discord(view.blocks, view.reader, OTHERS)
        if english_words := words(texts) & english:
            leaks[line] = english_words
    for path in PAGES:
        if english_words := words((NOT_SAID.sub(" ", await page(world, path, "fr")),)) & english:
            leaks[path] = english_words
    assert leaks == {}
    errors = [record.getMessage() for record in caplog.records if record.levelno >= logging.ERROR]
    assert not errors, "a fault is answered in French, too"
