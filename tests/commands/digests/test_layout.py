"""A crowded digest shows the first five rows of each kind in order, and counts the rest."""

import re
from datetime import UTC, datetime
from itertools import groupby
from operator import itemgetter

import pytest
from syrupy.assertion import SnapshotAssertion

from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group

MEMBERS = {"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": CIVIL, "dan": CIVIL, "eve": PRIVATE}
KINDS = "Decided|Open|Undecided|Short|Unheard|Unanswered|Finished|Noted|Late|Soon|Stale|Own"
NUMBERS = (3, 6, 1, 5, 2, 4)
"""The order in which things are added. Their numbers follow their times, so no order is right by accident."""


async def add_polls(world: World) -> None:
    """Add six polls that pass, six that stay open, and four that lack somebody's vote."""
    polls = [
        *((f"Decided {number}", f"16 dec 1{number}:00", "ana ben cleo") for number in NUMBERS),
        *((f"Open {number}", f"{21 + number} dec 15:00", "ana cleo eve") for number in NUMBERS),
        ("Undecided 1", "15 dec 12:00", "ana"),
        ("Short 1", "28 dec 16:00", "ana cleo"),
        ("Unheard 1", "29 dec 16:00", "ana ben cleo"),
        ("Unanswered 1", "30 dec 16:00", "ben dan eve"),
    ]
    for number, (title, closes, voters) in enumerate(polls, 1):
        await world.get_actor("ben").send(f'/poll open "{title}?" closes:"{closes}"')
        for voter in world.get_actors(*voters.split()):
            await voter.send(f"/vote P-{number} yes")


async def add_tasks(world: World) -> None:
    """Add A-3 to A-26: six tasks each that get done, get a note, become overdue, and are due in the next week."""
    ben = world.get_actor("ben")
    for kind in ("Finished", "Noted"):
        for number in NUMBERS:
            await ben.send(f'/action add "{kind} {number}" who:@ben due:"20 jan"')
    for number in NUMBERS:
        await ben.send(f'/action add "Late {number}" who:@ben due:"17 dec 1{number}:00"')
        await ben.send(f'/action add "Soon {number}" who:@ben due:"{22 + number} dec 12:00"')
    for position in map(NUMBERS.index, sorted(NUMBERS)):
        await world.advance(seconds=1)
        await ben.send(f"/action done A-{3 + position}")
        await ben.send(f'/action note A-{9 + position} "Halfway."')
    await ben.send('/action note A-19 "The printer is closed."')
    await ben.send('/action note A-20 "The draft is ready."')


async def play_crowded_week(world: World) -> dict[str, str]:
    """Return the digests of Monday 21 December by channel. Ana coordinates, and Cleo subscribes."""
    ana, ben, cleo, *_ = await create_group(world, members=MEMBERS)
    await cleo.send("/digest subscribe")
    await ana.send('/digest schedule "every monday 9:00" to:channel')
    await ben.send('/action add "Stale 1" who:@ben due:"2 dec"')
    await ana.send('/action add "Own 1" who:@ana due:"24 dec"')
    await world.advance_to(datetime(2026, 12, 14, 10, tzinfo=UTC))
    await ana.send(f'/rotation create facilitator "every thursday 8:00" pool:"{PRIVATE}"')
    for day in (23, 26):
        await ben.send(f'/meet "{day} dec 10:00"')
    await add_polls(world)
    await add_tasks(world)
    await world.advance_to(datetime(2026, 12, 21, 8, 59, tzinfo=UTC))
    posts = (await world.advance(minutes=1)).step.posts
    return {post.channel_name: post.text for post in posts if post.text.startswith(("Your week in", "Digest for"))}


def outline_digest(text: str) -> str:
    """Reduce a digest to its rows and its counts of omitted rows, as in "Late 1 2 3, +3, Decided 1 2"."""
    rows = re.findall(rf"(?<!“)({KINDS}) (\d)|and (\d+) more", text)
    return ", ".join(
        " ".join([kind, *(number or f"+{count}" for _, number, count in run)]).strip()
        for kind, run in groupby(rows, key=itemgetter(0))
    )


@pytest.mark.slow
@pytest.mark.all_modules
async def test_crowded_digest_keeps_its_order_and_counts_what_it_leaves_out(
    world: World, snapshot: SnapshotAssertion
) -> None:
    digests = await play_crowded_week(world)

    assert outline_digest(digests["dm:ana"]) == (
        "Unanswered 1, Own 1, Short 1, Unheard 1, Undecided 1, Late 1 2, +4, "
        "Decided 1 2 3 4 5, Finished 1 2 3 4 5, +2, "
        "Noted 1 2 3 4 5, +1, "
        "Open 1, Soon 1, Open 2, Soon 2, Open 3, Soon 3, Open 4, Soon 4, Open 5, Soon 5, +2, "
        "Decided 6"  # Her daily message has this result, for which the digest had no room.
    )
    assert outline_digest(digests["dm:cleo"]).startswith("Unanswered 1, Short 1, Unheard 1, Late 1 2 3, +3, Decided")
    assert outline_digest(digests["#main"]).startswith("Late 1 2 3 4 5, +1, Decided 1 2 3 4 5, Finished 1 2 3 4 5, +3")
    counts = {channel: re.findall(r"(\d+) (?:decision|thing|action item)", text) for channel, text in digests.items()}
    assert counts == {"dm:ana": ["6", "2", "1"], "dm:cleo": ["6", "1", "1"], "#main": ["6", "1"]}
    for channel, text in sorted(digests.items()):
        assert text.partition("\nAudit log hash")[0] == snapshot(name=channel)
