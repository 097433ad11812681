"""Removal ends a member's say. The votes that they have cast still count."""

from __future__ import annotations

from bot.errors import ErrorCode
from tests.support.chat.cards import read_turnout
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.new_groups import activate_group
from tests.support.snapshot import cached_setup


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
    assert "Yes: 2" in (await ana.send("/poll close P-1 confirmed:yes")).get_poll_outcome()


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


async def test_spoilt_poll_is_cancelled_and_repeated_without_the_removed_members(world: World) -> None:
    ana, ben, _, hal, ivo = await add_two_newcomers(world)
    await ben.send('/poll open "Adopt?"')
    for actor in (hal, ivo):
        await actor.send("/vote P-1 no")
    await ana.send('/member remove @hal, @ivo "Two accounts of one person." confirmed:yes')
    await ana.send('/poll cancel P-1 "One person voted twice." confirmed:yes')
    form = await ana.open_form("/poll open like:P-1")
    repeated = await ana.submit_form(form, **{field.name: field.value for field in form.fields})
    assert read_turnout(repeated.get_post()) == (0, 4)
    assert (await hal.send("/vote P-2 no", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


async def test_removal_can_cancel_what_the_member_posted(world: World) -> None:
    ana, _, _, hal, _ = await add_two_newcomers(world)
    await hal.send('/poll open "Gold?"')
    await hal.send('/action "Buy gold" @ana friday')
    await hal.send('/remind "Gold!" "every day 9:00" to:group')
    await ana.send('/member remove @hal "Spam." cancel:yes')
    assert "Cancelled." in (await ana.send("/poll P-1")).text
    assert "Buy gold" not in (await ana.send("/action list")).text
    assert not any("Gold!" in post for post in (await world.advance(days=2)).posts)
