"""A group of two in December 2026, for tests of when messages arrive."""

import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import UTC, datetime

from tests.support.scenarios.chat_and_email import ChatAndEmailWorld, open_chat_and_email_world
from tests.support.scenarios.groups import GOVERNMENT, create_group


def make_december_time(day: int, hour: int = 0, minute: int = 0) -> datetime:
    """Return a time in December 2026, whose 1st is a Tuesday."""
    return datetime(2026, 12, day, hour, minute, tzinfo=UTC)


@asynccontextmanager
async def open_tea_group(database_url: str) -> AsyncIterator[ChatAndEmailWorld]:
    """Start a group coordinated by Ana, with Ben as a member, on Tuesday 1 December at 10:00 UTC."""
    async with open_chat_and_email_world(database_url, make_december_time(1, 10)) as tea:
        await create_group(tea.world, members={"ana": GOVERNMENT})
        await tea.publish_page("ana", "tea")
        await tea.send("ben", '/member join "civil society"')
        yield tea


async def advance_to(tea: ChatAndEmailWorld, day: int, hour: int = 0) -> None:
    """Advance the clock to a time in December 2026."""
    await tea.world.advance_to(make_december_time(day, hour))


async def read_outcomes(tea: ChatAndEmailWorld, name: str, short_id: str | None = None) -> list[tuple[str, str, str]]:
    """Return the kind, state and reason of a person's entries in the delivery log."""
    return [(entry.kind, entry.state, entry.reason) for entry in await tea.read_log(name, short_id)]


async def read_digest_outcomes(tea: ChatAndEmailWorld, name: str) -> list[tuple[str, str]]:
    """Return the state and reason of a person's digests in the delivery log."""
    return [(state, reason) for kind, state, reason in await read_outcomes(tea, name) if kind == "digest"]


async def pass_poll(tea: ChatAndEmailWorld, question: str) -> None:
    """Open a poll, have Ana and Ben vote yes, and close it."""
    await tea.send("ana", f'/poll open "{question}" closes:"in 2 days"')
    short_id = re.findall(r"P-\d+", tea.list_messages("#main", question)[0].text)[0]
    for name in ("ana", "ben"):
        await tea.send(name, f"/poll vote {short_id} yes")
    await tea.send("ana", f"/poll close {short_id}")
