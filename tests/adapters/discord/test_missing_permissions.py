"""Tests that messages still appear without optional permissions, and that coordinators learn which are missing."""

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest

from adapters.discord.bot_permissions import OPTIONAL_PERMISSIONS, REQUIRED_PERMISSION_NAMES
from bot.addresses import ChannelRef
from bot.blocks import Paragraph, Tone
from bot.i18n import verbatim_text
from bot.ports.gateways import MessageSearchUnsupportedError
from tests.adapters.discord import fake_permissions, payloads
from tests.adapters.discord.fake_server import REQUIRE_TAG_FLAG
from tests.adapters.discord.test_gateway import CHANNEL, NONCE, NOW, GatewayHarness, harness, make_content
from tests.support.processes.program import ROOT

__all__ = ["harness"]

FORUM = ChannelRef("discord", payloads.GUILD_ID, "400000000000000050")


def add_forum(harness: GatewayHarness, *tag_names: str, flags: int = 0) -> None:
    """Add a forum whose tag ids count from 1. A tag named Staff is moderated."""
    tags = [{"id": str(number), "name": name, "moderated": name == "Staff"} for number, name in enumerate(tag_names, 1)]
    harness.server.channels = [{"id": FORUM.channel, "type": 15, "flags": flags, "available_tags": tags}]


def get_forum_post(harness: GatewayHarness) -> dict[str, Any]:
    _, post = harness.server.channels
    return post


async def test_message_with_a_link_becomes_a_card_without_a_preview(harness: GatewayHarness) -> None:
    await harness.gateway.post(CHANNEL, make_content(Paragraph(verbatim_text("Adopt https://example.org/draft"))))
    created, edited = (request.body for request in harness.server.requests[-2:])
    assert created["flags"] & 1 << 2, "previews are suppressed"
    assert edited["embeds"] == []


async def test_unreadable_history_is_not_mistaken_for_a_lost_message(harness: GatewayHarness) -> None:
    harness.server.bot_permissions &= ~fake_permissions.READ_HISTORY
    await harness.gateway.post(CHANNEL, make_content())
    harness.clock.advance(timedelta(minutes=10))
    with pytest.raises(MessageSearchUnsupportedError):
        await harness.gateway.find(CHANNEL, NONCE, NOW)


async def test_card_is_posted_unpinned_without_pin_permission(harness: GatewayHarness) -> None:
    harness.server.bot_permissions &= ~fake_permissions.PIN_MESSAGES
    await harness.gateway.post(CHANNEL, replace(make_content(), is_pinned=True))
    assert (harness.message_texts, harness.server.pinned) == (["Tea at four."], [])


async def test_forum_post_is_created_and_emptied_without_manage_threads(harness: GatewayHarness) -> None:
    add_forum(harness)
    harness.server.bot_permissions &= ~fake_permissions.MANAGE_THREADS
    posted = await harness.gateway.post(FORUM, replace(make_content(), is_pinned=True))
    assert harness.message_texts == ["Tea at four."]
    assert "flags" not in get_forum_post(harness)
    await harness.gateway.delete(posted)
    assert not harness.server.messages


@pytest.mark.parametrize(("tone", "expected"), [(Tone.OPEN, "Open"), (None, "General")])
async def test_forum_that_requires_a_tag_gets_one(harness: GatewayHarness, tone: Tone | None, expected: str) -> None:
    names = ("Staff", "Passed", "Not passed", "Open", "General")
    add_forum(harness, *names, flags=REQUIRE_TAG_FLAG)
    await harness.gateway.post(FORUM, replace(make_content(), status_tone=tone))
    assert get_forum_post(harness)["applied_tags"] == [str(names.index(expected) + 1)]


def test_guide_explains_every_permission() -> None:
    guide = (ROOT / "docs" / "how-to" / "discord.md").read_text(encoding="utf-8")
    for name in (*REQUIRED_PERMISSION_NAMES.values(), *(item.name for item in OPTIONAL_PERMISSIONS.values())):
        assert f"| {name} |" in guide
