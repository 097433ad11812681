"""A person with two linked accounts has one membership and one ballot, whichever account they use."""

from __future__ import annotations

import asyncio
from dataclasses import replace

import pytest

from bot.addresses import AccountRef
from tests.support.harness import Actor, World, text_of
from tests.support.sample_member_lists import civil
from tests.support.scenarios.linked_accounts import bind, cast, code_of
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, PRIVATE, seated

pytestmark = pytest.mark.postgres


async def three(world: World) -> tuple[Actor, Actor, Actor, Actor]:
    """Create a group and return Ana (coordinator), Ben, Ben's second account and Cleo."""
    ana, ben, cleo = await seated(world, ana=GOVERNMENT, ben=PRIVATE, cleo=CIVIL)
    await bind(world, "ben", "ben2")
    return ana, ben, world.person("ben2"), cleo


async def test_there_is_one_seat(world: World) -> None:
    ana, ben, other, _ = await three(world)
    assert "private sector" in (await other.whispers("/member show")).text
    assert (await other.says("/member join civil society")).ok
    assert "civil society" in (await ben.whispers("/member show")).text
    listed = (await ana.says("/member list")).text.partition("Choose")[0]
    assert listed.count("ben") == 1
    for name in ("@ben", "@ben2"):
        assert "ben" in (await ana.says(f"/member show {name}")).text
        assert not (await ana.says(f"/member add {name} government")).ok
    assert (await other.says("/settings zone:Tokyo")).ok
    assert "Time zone: Tokyo" in (await ben.says("/settings")).text
    assert (await other.says("/member leave")).ok
    assert "You are in no group yet." in (await ben.whispers("/me")).text


async def test_there_is_one_ballot(world: World) -> None:
    ana, ben, other, _ = await three(world)
    assert (await ana.says('/poll open "Open?"')).ok
    assert (await ana.says('/poll open "Secret?" secret:yes')).ok
    assert (await ana.says('/poll open "Consent?" method:consent')).ok
    for poll in ("P-1", "P-2"):
        assert (await ben.says(f"/poll vote {poll} yes")).ok
        changed = await other.says(f"/poll vote {poll} no")
        assert changed.ok
        assert await cast(world, poll) == 1
    assert "You voted no." in (await ben.says("/poll P-1")).text
    assert (await ben.says('/poll vote P-3 object reason:"No budget"')).ok
    assert "your own objection" in (await other.says("/objection sign O-1")).text
    assert (await other.says("/poll vote P-3 agree")).ok
    assert "Withdrawn." in (await ana.says("/objection show O-1")).text
    assert (await other.says("/poll vote P-1 none")).ok
    assert "You have not voted" in (await ben.says("/poll vote P-1 none")).text
    assert (await ben.says('/poll recuse P-1 "Friend" sure:yes')).ok
    assert "You gave up your vote" in (await other.says("/poll vote P-1 yes")).text


async def test_there_is_one_voice(world: World) -> None:
    ana, ben, other, _ = await three(world)
    assert (await ana.says('/action add "Draft" who:"@ben, @ben2" due:"in 5 days"')).ok
    result = await ana.says("/action show A-1")
    assert result.text.startswith("Draft\nben, due")
    assert (await other.says("/action done A-1")).ok
    assert not (await ben.says("/member alternate @ben2")).ok
    assert (await ana.says("/member role @ben2 facilitator")).ok
    assert (await ben.says('/poll open "Now?"')).ok
    assert not (await other.says("/poll handover P-1 @ben")).ok
    assert (await ana.says('/member remove @ben2 "Moved on"')).ok
    assert not (await ben.says('/poll open "Again?"')).ok
    assert not (await other.says('/poll open "Again?"')).ok


async def test_a_user_group_may_have_either_account_or_both(world: World) -> None:
    ana, ben, _, _ = await three(world)
    assert (await world.person("dan").whispers("/settings zone:Paris")).ok
    await bind(world, "dan", "dan2")
    group = civil("ben", "ben2", "dan", "dan2")
    reply = " ".join((await ana.says_of("/member add @civil civil society", group)).text.split())
    assert reply == "Added: dan (civil society) Already members: ben"
    assert "private sector" in (await ben.whispers("/member show")).text
    assert "civil society" in (await world.person("dan2").whispers("/member show")).text


async def test_votes_that_race_from_two_platforms_are_one(world: World) -> None:
    ana, ben = await seated(world, ana=GOVERNMENT, ben=PRIVATE)
    on_discord = AccountRef("discord", "1", "2")

    async def send(line: str, *, account: AccountRef | None = None) -> str:
        request = ben.request(line)
        return text_of(await world.sends(replace(request, actor=account or request.actor)))

    joined = await send(f"/member link {await code_of(ben)} confirm:yes", account=on_discord)
    assert "are linked" in " ".join(joined.split())
    assert (await ana.says('/poll open "Open?"')).ok
    assert (await ana.says('/poll open "Secret?" secret:yes')).ok
    for poll in ("P-1", "P-2"):
        replies = await asyncio.gather(
            send(f"/vote {poll} yes"), send(f"/vote {poll} no", account=on_discord)
        )
        assert all(" no" in reply or " yes" in reply for reply in replies), replies
        assert await cast(world, poll) == 1
