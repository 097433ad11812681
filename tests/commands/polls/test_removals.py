"""Removal ends a member's say. Removing an illegitimate member also voids their votes in open polls."""

from __future__ import annotations

from datetime import timedelta

import pytest

from bot.errors import ErrorCode
from bot.models import audit_chain
from tests.support.harness import Actor, World
from tests.support.scenarios.new_groups import formed
from tests.support.scenarios.poll_group import entries, facts, four
from tests.support.snapshot import played_once

OPEN_FOR_HOURS = 'closes:"in 4 hours"'


@played_once
async def with_strangers(world: World) -> tuple[Actor, Actor, Actor, Actor, Actor]:
    """Return Ana, Ben and Cleo of an established group, and Hal and Ivo, who have just joined unapproved."""
    ana, ben, cleo, _ = await four(world)
    await formed(world)
    hal, ivo = world.people("hal", "ivo")
    for stranger in (hal, ivo):
        assert (await stranger.says("/join government")).ok
    return ana, ben, cleo, hal, ivo


async def test_who_is_removed_cannot_vote_change_or_object(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await ben.says('/poll open "Adopt?"')
    await ben.says("/vote P-1 yes")
    await cleo.says('/object P-1 "Expensive."')
    for name in ("ben", "cleo", "dan"):
        assert (await ana.says(f'/member remove @{name} "Moved on."')).ok
    for actor in (ben, cleo, dan):
        for line in ("/vote P-1 no", "/vote P-1 none", '/object P-1 "No."', '/poll recuse P-1 "x" sure:yes'):
            assert (await actor.says(line)).why is ErrorCode.NOT_ALLOWED, line
        assert "Adopt?" not in (await actor.whispers("/inbox")).text
    assert (await cleo.says("/objection withdraw O-1")).why is ErrorCode.NOT_ALLOWED
    # The vote already cast still counts, and the other removed members are not awaited.
    await ana.says("/vote P-1 yes")
    assert (await ana.says('/object O-1 overrule "It is paid."')).ok
    assert "Yes: 2. No: 0" in (await ana.says("/poll close P-1 sure:yes")).text


async def test_who_is_let_in_again_votes_as_before(world: World) -> None:
    ana, ben, *_ = await four(world)
    await formed(world)
    await ana.says('/poll open "Adopt?"')
    await ben.says("/vote P-1 yes")
    await ana.says('/member remove @ben "Oops."')
    await ben.says("/join government")
    assert (await ben.says("/vote P-1 no")).why is ErrorCode.NOT_ALLOWED
    await ana.says("/member confirm @ben")
    assert "Changed: you now vote no." in (await ben.says("/vote P-1 no")).text


async def test_votes_of_who_never_belonged_here_leave_open_polls(world: World) -> None:
    ana, ben, _, hal, ivo = await with_strangers(world)
    await ana.says(f'/poll open "Adopt?" {OPEN_FOR_HOURS}')
    await ana.says('/poll open "In secret?" secret:yes closes:"in 3 days"')
    closes = world.now + timedelta(days=1)
    for actor, choice in ((ana, "yes"), (ben, "yes"), (hal, "no"), (ivo, "no")):
        for poll in ("P-1", "P-2"):
            assert (await actor.says(f"/vote {poll} {choice}")).ok
    assert (await hal.says('/object P-2 "I am many."')).ok
    removed = await ana.says('/member remove @hal, @ivo "Two accounts of one person." never:yes sure:yes')
    assert removed.text == "Removed: hal and ivo. “Two accounts of one person.”"
    assert removed.post() == (
        "ana removed hal and ivo, who never belonged here. Open polls are counted without these votes."
    )
    assert "2 of 4 voted" in removed.posts[0]
    recounted = {fact.get("closes") for fact in await facts(world, "poll.recounted")}
    assert recounted == {audit_chain.format_timestamp(closes), None}, "a short one gets more time"
    assert "Yes: 2. No: 0" in (await world.passes(days=1)).outcome()
    assert "Yes: 2. No: 0" in (await world.passes(days=2)).outcome()


async def test_nothing_tells_what_a_secret_vote_was_that_is_taken_out(world: World) -> None:
    ana, _, _, hal, _ = await with_strangers(world)
    await ana.says('/poll open "Adopt?" secret:yes')
    await hal.says("/vote P-1 no")
    before = await entries(world)
    await ana.says('/member remove @hal, @ivo "Spam." never:yes sure:yes')
    assert (await entries(world))[len(before) :] == ["member.removed", "member.removed", "poll.recounted"]


async def test_what_has_closed_stays_and_the_coordinator_reads_it(world: World) -> None:
    ana, ben, _, hal, ivo = await with_strangers(world)
    await hal.says(f'/poll open "Gold?" {OPEN_FOR_HOURS}')
    for actor in (ana, ben, hal, ivo):
        await actor.says("/vote P-1 yes")
    await world.passes(hours=5)
    await ana.says('/member remove @hal "Spam."')
    removed = await ana.says('/member remove @hal, @ivo "Spam." never:yes sure:yes')
    assert "P-1 closed with these votes: Passed. Yes: 4. No: 0." in removed.text, (
        "also of who was removed before"
    )
    assert "Gold?" in (await ana.presses("Ask again")).text


async def test_what_somebody_posted_is_cancelled_with_them(world: World) -> None:
    ana, _, _, hal, _ = await with_strangers(world)
    await hal.says('/poll open "Gold?"')
    await hal.says('/action "Buy gold" @ana friday')
    await hal.says('/remind "Gold!" "every day 9:00" to:group')
    assert (await ana.says('/member remove @hal "Spam." cancel:yes')).ok
    assert "Cancelled." in (await ana.says("/poll P-1")).text
    assert "Buy gold" not in (await ana.says("/action list")).text
    assert not any("Gold!" in post for post in (await world.passes(days=2)).posts)


@pytest.mark.parametrize("name", ["ben", "eve"])
async def test_votes_of_members_are_not_taken_out(world: World, name: str) -> None:
    """Ben has been a member for 30 days, and Eve was added by a coordinator."""
    ana, *_ = await with_strangers(world)
    await world.passes(days=30)
    await ana.says("/member add @eve government")
    rejected = await ana.says(f'/member remove @{name} "Annoying." never:yes')
    assert rejected.why is ErrorCode.MALFORMED
    assert f"The votes of {name} stay." in rejected.text
    assert (await ana.says(f"/member show @{name}")).ok, "still a member"


async def test_the_window_offers_it_for_strangers_only(world: World) -> None:
    ana, *_ = await with_strangers(world)
    await ana.says("/member add @eve government")
    for name, offered in (("hal", ["cancel", "never"]), ("eve", ["cancel"])):
        form = await ana.opens(f"/member remove @{name}")
        assert [choice.value for choice in form.fields[-1].choices] == offered
