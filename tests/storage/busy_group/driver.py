"""A program that runs the busy group with whichever version of Convenor is on its path.

    driver.py build URL          plays the busy group in an empty database, and writes `sent.json`
    driver.py resume URL         lets the days after the upgrade pass
    driver.py play URL SCRIPT…   plays other scripts of this folder

Every release runs this file, so it may import only names that all of them have.
"""

from __future__ import annotations

import asyncio
import json
import re
import sys
from collections.abc import Sequence
from datetime import UTC, datetime
from pathlib import Path
from unittest.mock import patch

from adapters.console.play import run_script_line
from adapters.console.script import CommandLine, ScriptLine, WaitLine, parse_script
from adapters.console.simulation import DM_CHANNEL, make_console_channel
from bot.addresses import ChannelRef
from bot.app.process import tune_garbage_collector
from bot.blocks import Block, ButtonRow, Select, to_chat_blocks
from bot.framework.payloads import encode_payload
from tests.adapters.email.imap_server import open_reply_mailbox
from tests.support.database.inline_store import SameThreadStore
from tests.support.harness import World
from tests.support.keys import derive_keys_from
from tests.support.web.site import Site, get_email_link, open_site

UPGRADED_AT = datetime(2026, 12, 9, 21, 10, tzinfo=UTC)
"""A few minutes after the scripts end."""
END = datetime(2026, 12, 14, 15, tzinfo=UTC)
"""When the polls have closed, and Monday's digest has reached every time zone."""
ACCEPTING_ADDRESSES = ("kaja@pano.example", "hla@gov.example")


class ChatLog:
    """The buttons and links that a site has shown in chat, including those of messages that were edited later."""

    def __init__(self, site: Site) -> None:
        self.site = site
        self.buttons: dict[str, tuple[str, str]] = {}
        """For each payload, somebody who saw it, and where."""
        self.links: set[str] = set()
        site.world.simulation.recorder.on_change = lambda message: self.add(message.channel, message.content.blocks)

    def add(self, channel: ChannelRef, blocks: Sequence[Block], reader: str = "ana") -> None:
        seen_by = (channel.recipient_account.user, DM_CHANNEL) if channel.is_private else (reader, channel.channel)
        self.links.update(re.findall(rf"{self.site.url}[^\s'\"]*", repr(blocks)))
        for block in to_chat_blocks(blocks):
            buttons = [*block.buttons, *block.overflow_buttons] if isinstance(block, ButtonRow) else []
            if isinstance(block, Select):
                buttons += map(block.make_option_button, block.options)
            for button in buttons:
                if not button.link_target:
                    self.buttons.setdefault(encode_payload(button.path, button.values), seen_by)


def read_script(name: str) -> list[ScriptLine]:
    lines, faults = parse_script(Path(__file__).with_name(name).read_text(encoding="utf-8"))
    assert not faults, faults
    return lines


async def accept_invitations(site: Site) -> None:
    await site.world.advance(minutes=1)
    for email in list(site.mail_server.received):
        if email["To"] in ACCEPTING_ADDRESSES:
            browser = site.make_client()
            await browser.click("Accept invitation", await browser.get(get_email_link(email)))


async def play_without_sending(world: World, lines: Sequence[ScriptLine]) -> None:
    for line in lines:
        if isinstance(line, WaitLine):
            world.simulation.clock.advance(line.duration)
        else:
            assert isinstance(line, CommandLine)
            request = world.get_actor(line.user_name).make_request(line.text, line.channel_name)
            await world.dispatch(request, expect="success")
        await world.app.scheduler.run_due_jobs()


async def build(url: str) -> str:
    """Play the scripts, and return the buttons, links and emails that were sent, as JSON."""
    async with open_reply_mailbox(url) as mailbox:
        site = mailbox.site
        site.world.simulation.checks_limits = False
        chat = ChatLog(site)
        for line in read_script("busy.play"):
            step = await run_script_line(site.world.simulation, line)
            assert step.is_successful, f"{step.input_line}\n{step.text}"
            if isinstance(line, CommandLine):
                channel = make_console_channel(line.user_name, line.channel_name)
                chat.add(channel, getattr(site.world.last_response, "blocks", ()), line.user_name)
            elif "Send invitations" in step.input_line:
                await accept_invitations(site)
        await play_without_sending(site.world, read_script("unsent.play"))
        emails = [email.as_string() for email in site.mail_server.received]
        return json.dumps({"url": site.url, "buttons": chat.buttons, "links": sorted(chat.links), "emails": emails})


async def resume(url: str) -> list[str]:
    """Run from the upgrade until the end, and return the texts of the new messages in chat."""
    async with open_site(url, start=UPGRADED_AT) as site:
        site.world.simulation.checks_limits = False
        return [post.text for post in (await site.world.advance_to(END)).step.posts if not post.is_edited]


async def play_scripts(url: str, names: Sequence[str]) -> None:
    """Play scripts in which every line must succeed."""
    async with open_site(url) as site:
        site.world.simulation.checks_limits = False
        for name in names:
            for line in read_script(name):
                step = await run_script_line(site.world.simulation, line)
                assert step.is_successful, f"{step.input_line}\n{step.text}"


if __name__ == "__main__":
    tune_garbage_collector()
    _, action, database_url, *scripts = sys.argv
    with derive_keys_from(action), patch("bot.app.bootstrap.Store", SameThreadStore):
        if action == "build":
            Path("sent.json").write_text(asyncio.run(build(database_url)), encoding="utf-8")
        elif action == "play":
            asyncio.run(play_scripts(database_url, scripts))
        else:
            asyncio.run(resume(database_url))
