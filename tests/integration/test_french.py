"""A month of a French group, from its beginning to its end: nobody reads an English word."""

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
"""What stands in a page, and nobody reads as our words."""
WORD = re.compile(r"[^\W\d_]+")


def words(texts: Iterable[str]) -> set[str]:
    return {word.casefold() for text in texts for word in WORD.findall(re.sub(r"\{\w+\}", " ", text))}


@pytest.fixture(scope="module")
def english() -> set[str]:
    """Words of our English texts that no French one has. Not those of texts that wait for their translation:
    `make check` lists them."""
    messages = [message for message in read("fr") if message.id and not texts_of(message)[0].startswith("/")]
    french = words(form for message in messages for form in translations_of(message))
    waiting = words(text for texts in untranslated(("fr",)) for text in texts)
    return words(text for message in messages for text in texts_of(message)) - french - waiting


@pytest.mark.slow
async def test_nobody_reads_an_english_word_in_a_month(
    world: World,
    english: set[str],
    lane: str,
    tmp_path_factory: pytest.TempPathFactory,
    caplog: pytest.LogCaptureFixture,
) -> None:
    assert len(english) > 300
    found: dict[str, set[str]] = {}
    made_up = MadeUp(tmp_path_factory.mktemp("french") / "made up") if lane == "sqlite" else None
    async for line, answer, views in heard(world, MONTH):
        said = [written_out(answer, views, Ours())]
        if made_up:
            said.append(made_up.hear(answer, views, line))
            for view in views:
                check_slack(view.blocks, view.reader, OTHERS)
                check_discord(view.blocks, view.reader, OTHERS)
        if wrong := words(said) & english:
            found[line] = wrong
    for address in PAGES:
        if wrong := words((NOT_SAID.sub(" ", await page(world, address, "fr")),)) & english:
            found[address] = wrong
    assert found == {}
    faults = [each.getMessage() for each in caplog.records if each.levelno >= logging.ERROR]
    assert not faults, "a fault is answered in French, too"
