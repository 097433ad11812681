"""Every task of the guides works as written. tests/support/docs/guide_tasks.py describes their form.

The chat commands are given to the engine. The adapters' own tests show how commands reach it.
"""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from playwright.async_api import expect

from adapters.discord.manifest import LINE_COMMAND, OptionKind
from tests.adapters.discord.native_commands import get_manifest
from tests.support.chat.parsing import parse_line
from tests.support.docs.guide_tasks import (
    GUIDES,
    OVERVIEW_PATH,
    create_guide_group,
    follow_step,
    list_tasks,
    open_guide_group,
)
from tests.support.harness import Actor, World
from tests.support.snapshot import cached_setup
from tests.support.web.browser import Browser
from tests.support.web.site import Site


def convert_discord_command(command: str) -> str:
    """Check a slash command against Discord's picker, and return the equivalent typed line."""
    if typed := command.partition(f"/{LINE_COMMAND} command:")[2]:
        return f"/{typed}"
    name, *parts = re.split(r" ([a-z_]+):", command.removeprefix("/"))
    values = dict(zip(parts[::2], parts[1::2], strict=True))
    spec = get_manifest().specs_by_name[name]
    options = {option.name.default: option for option in spec.options}
    assert {key for key, option in options.items() if option.is_required} <= values.keys() <= options.keys(), command
    for key, value in values.items():
        if options[key].kind is OptionKind.CHOICE:  # Discord shows the labels, and sends their values.
            values[key] = {label.default: choice for choice, label in options[key].choices.items()}[value]
    return " ".join([f"/{spec.signature.path}", *(f'{key}:"{value}"' for key, value in values.items())])


@pytest.fixture
@cached_setup
async def ana(world: World) -> Actor:
    await create_guide_group(world)
    return world.get_actor("Ana")


@pytest.mark.parametrize("platform", ["slack", "discord"])
@pytest.mark.parametrize("guide", GUIDES, ids=lambda guide: guide.stem)
async def test_chat_commands_are_accepted(guide: Path, platform: str, ana: Actor) -> None:
    for task in list_tasks(guide):
        line = task.slack if platform == "slack" else convert_discord_command(task.discord)
        confirmation = " confirmed:yes" if parse_line(line).needs_confirmation else ""
        await ana.send(line + confirmation)


@pytest.mark.parametrize(
    "guide",
    [
        guide if guide.stem in ("polls", "reminders") else pytest.param(guide, marks=pytest.mark.fuzz)
        for guide in GUIDES
    ],
    ids=lambda guide: guide.stem,
)
async def test_browser_steps_succeed(guide: Path, site: Site, browser: Browser) -> None:
    async with open_guide_group(site, browser) as page:
        for task in list_tasks(guide):
            await page.goto(site.url + OVERVIEW_PATH)
            for step in task.steps:
                await follow_step(page, step)
            await expect(page.locator("dialog[open], #failure, #error, .error"), task.slack).to_have_count(0)
            if task.slack.split()[2] not in ("show", "list"):
                await expect(page.locator("#toast"), task.slack).to_be_visible()
