"""Removal ends a member's say. Removing an illegitimate member also voids their votes in open polls."""

from __future__ import annotations

from datetime import timedelta

import pytest

from bot.domain import audit_chain
from bot.errors import ErrorCode
from tests.support.chat.cards import read_turnout
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.new_groups import activate_group
from tests.support.scenarios.poll_group import list_audit_facts, list_audit_kinds
from tests.support.snapshot import cached_setup

OPEN_FOR_HOURS = 'closes:"in 4 hours"'


@cached_setup
async def add_two_newcomers(world: World) -> tuple[Actor, Actor, Actor, Actor, Actor]:
    """Return Ana, Ben and Cleo of an established group, and Hal and Ivo, who have just joined unapproved."""
    ana, ben, cleo, _ = await create_group(world)
    await activate_group(world)
    hal, ivo = world.get_actors("hal", "ivo")
    for stranger in (hal, ivo):
        await stranger.send("/join government")
    return ana, ben, cleo, hal, ivo


async def test_removed_member_cannot_vote_or_object(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await ben.send('/poll open "Adopt?"')
    await ben.send("/vote P-1 yes")
    await cleo.send('/object P-1 "Expensive."')
    for name in ("ben", "cleo", "dan"):
        await ana.send(f'/member remove @{name} "Moved on."')
    assert "Expensive." in "".join((await world.advance(minutes=5)).list_dms("ana")), "the proposer has gone"
    for actor in (ben, cleo, dan):
        for line in ("/vote P-1 no", "/vote P-1 none", '/object P-1 "No."', '/poll recuse P-1 "x" confirmed:yes'):
            assert (await actor.send(line, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED, line
        assert "Adopt?" not in (await actor.send_dm("/inbox")).text
    # The vote already cast still counts, and the other removed members are not awaited.
    await ana.send("/vote P-1 yes")
    await ana.send('/objection respond O-1 "It is paid." unchanged')
    assert "Yes: 2" in (await ana.send("/poll close P-1 confirmed:yes")).text


async def test_readmitted_member_can_change_their_vote(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await activate_group(world)
    await ana.send('/poll open "Adopt?"')
    await ben.send("/vote P-1 yes")
    await ana.send('/member remove @ben "Oops."')
    await ben.send("/join government")
    assert (await ben.send("/vote P-1 no", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await ana.send("/member approve @ben")
    assert "Your vote has been changed to No." in (await ben.send("/vote P-1 no")).text


async def test_votes_of_illegitimate_members_are_removed_from_open_polls(world: World) -> None:
    ana, ben, _, hal, ivo = await add_two_newcomers(world)
    await ana.send(f'/poll open "Adopt?" {OPEN_FOR_HOURS}')
    await ana.send('/poll open "In secret?" votes:secret closes:"in 3 days"')
    closes = world.now + timedelta(days=1)
    for actor, choice in ((ana, "yes"), (ben, "yes"), (hal, "no"), (ivo, "no")):
        for poll in ("P-1", "P-2"):
            await actor.send(f"/vote {poll} {choice}")
    await hal.send('/object P-2 "I am many."')
    removed = await ana.send('/member remove @hal, @ivo "Two accounts of one person." ineligible:yes confirmed:yes')
    assert removed.text == "Removed: hal and ivo. “Two accounts of one person.”"
    assert removed.get_post() == (
        "ana has removed hal and ivo from this group because they were not eligible to join. Their votes"
        " in open polls will not be counted."
    )
    assert read_turnout(removed.posts[0]) == (2, 4)
    recounted = {fact.get("closes") for fact in await list_audit_facts(world, "poll.recounted")}
    assert recounted == {audit_chain.format_timestamp(closes), None}, "a short one gets more time"
    assert "Yes: 2. No: 0" in (await world.advance(days=1)).get_poll_outcome()
    assert "Yes: 2. No: 0" in (await world.advance(days=2)).get_poll_outcome()


async def test_audit_log_does_not_reveal_whether_a_secret_vote_was_removed(world: World) -> None:
    ana, _, _, hal, _ = await add_two_newcomers(world)
    await ana.send('/poll open "Adopt?" votes:secret')
    await hal.send("/vote P-1 no")
    before = await list_audit_kinds(world)
    await ana.send('/member remove @hal, @ivo "Spam." ineligible:yes confirmed:yes')
    assert (await list_audit_kinds(world))[len(before) :] == [
        "member.removed",
        "member.removed",
        "poll.recounted",
    ]


async def test_closed_polls_keep_their_result_and_are_reported_to_the_coordinator(world: World) -> None:
    ana, ben, _, hal, ivo = await add_two_newcomers(world)
    await hal.send(f'/poll open "Gold?" {OPEN_FOR_HOURS}')
    for actor in (ana, ben, hal, ivo):
        await actor.send("/vote P-1 yes")
    await world.advance(hours=5)
    await ana.send('/member remove @hal "Spam."')
    removed = await ana.send('/member remove @hal, @ivo "Spam." ineligible:yes confirmed:yes')
    assert "The result of P-1 included votes from the removed members: Passed. Yes: 4. No: 0." in removed.text, (
        "also of who was removed before"
    )
    assert "Gold?" in (await ana.click("Repeat poll", expect="prompt")).text


async def test_removal_can_cancel_what_the_member_posted(world: World) -> None:
    ana, _, _, hal, _ = await add_two_newcomers(world)
    await hal.send('/poll open "Gold?"')
    await hal.send('/action "Buy gold" @ana friday')
    await hal.send('/remind "Gold!" "every day 9:00" to:group')
    await ana.send('/member remove @hal "Spam." cancel:yes')
    assert "Cancelled." in (await ana.send("/poll P-1")).text
    assert "Buy gold" not in (await ana.send("/action list")).text
    assert not any("Gold!" in post for post in (await world.advance(days=2)).posts)


@pytest.mark.parametrize("name", ["ben", "eve"])
async def test_votes_of_established_or_added_members_cannot_be_removed(world: World, name: str) -> None:
    """Ben has been a member for 30 days, and Eve was added by a coordinator."""
    ana, *_ = await add_two_newcomers(world)
    await world.advance(days=30)
    await ana.send("/member add @eve government")
    rejected = await ana.send(f'/member remove @{name} "Annoying." ineligible:yes', expect="refusal")
    assert rejected.error_code is ErrorCode.MALFORMED
    assert f"{name}’s votes cannot be discarded." in rejected.text
    await ana.send(f"/member show @{name}")  # Still a member.


async def test_removal_form_offers_vote_removal_only_for_newcomers(world: World) -> None:
    ana, *_ = await add_two_newcomers(world)
    await ana.send("/member add @eve government")
    for name, offered in (("hal", ["cancel", "ineligible"]), ("eve", ["cancel"])):
        form = await ana.open_form(f"/member remove @{name}")
        assert [choice.value for choice in form.fields[-1].choices] == offered


async def test_report_of_closed_polls_does_not_show_who_voted_secretly(world: World) -> None:
    ana, ben, cleo, hal, _ = await add_two_newcomers(world)
    others = world.get_actors("jo", "kim")
    for actor in others:
        await ana.send(f"/member add @{actor.name} government")
    await ana.send('/poll open "Gold?" votes:secret closes:"in 2 days"')
    for actor in (ana, ben, cleo, hal, *others):
        await actor.send("/vote P-1 yes")
    await world.advance(days=2, hours=1)
    for name in ("hal", "ivo"):
        removed = await ana.send(f'/member remove @{name} "Spam." ineligible:yes confirmed:yes')
        assert "could vote in the secret ballot P-1" in removed.text
