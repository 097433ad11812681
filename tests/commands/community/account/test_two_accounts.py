"""A person with two linked accounts has one membership and one ballot, whichever account they use."""

import asyncio
from dataclasses import replace

import pytest

from bot.addresses import AccountRef
from tests.support.harness import World, format_response
from tests.support.samples.sample_member_lists import make_civil_user_group
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.linked_accounts import (
    add_linked_account,
    count_stored_ballots,
    request_link_code,
)

pytestmark = pytest.mark.all_modules


async def test_linked_accounts_share_one_membership(world: World) -> None:
    ana, ben, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL})
    await add_linked_account(world, "ben", "ben2")
    other = world.get_actor("ben2")
    assert "private sector" in (await other.send_dm("/member show")).text
    await other.send("/member join civil society")
    assert "civil society" in (await ben.send_dm("/member show")).text
    listed = (await ana.send("/member list")).text.partition("Choose")[0]
    assert listed.count("ben") == 2, "in his stakeholder group, and under Notifications"
    for name in ("@ben", "@ben2"):
        assert "ben" in (await ana.send(f"/member show {name}")).text
        await ana.send(f"/member add {name} government", expect="refusal")
    await other.send("/settings zone:Tokyo")
    assert "Time zone: Tokyo" in (await ben.send("/settings")).text
    await other.send("/member leave")
    assert "You are not a member of any group yet." in (await ben.send_dm("/inbox")).text


async def test_linked_accounts_share_one_ballot(world: World) -> None:
    ana, ben, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL})
    await add_linked_account(world, "ben", "ben2")
    other = world.get_actor("ben2")
    await ana.send('/poll open "Open?"')
    await ana.send('/poll open "Secret?" votes:secret')
    await ana.send('/poll open "Consent?" method:consent')
    for poll in ("P-1", "P-2"):
        await ben.send(f"/poll vote {poll} yes")
        await other.send(f"/poll vote {poll} no")
        assert await count_stored_ballots(world, poll) == 1
    assert "You voted No." in (await ben.send("/poll P-1")).text
    await ben.send('/poll vote P-3 object reason:"No budget"')
    assert "your own objection" in (await other.send("/objection support O-1", expect="refusal")).text
    await other.send("/poll vote P-3 agree")
    assert "Withdrawn by" in (await ana.send("/objection show O-1")).text
    await other.send("/poll vote P-1 none")
    assert "You have not responded" in (await ben.send("/poll vote P-1 none", expect="refusal")).text
    await ben.send('/poll recuse P-1 "Friend" confirmed:yes')
    assert "You have recused yourself from" in (await other.send("/poll vote P-1 yes", expect="refusal")).text


async def test_linked_accounts_share_assignments_roles_and_removal(world: World) -> None:
    ana, ben, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL})
    await add_linked_account(world, "ben", "ben2")
    other = world.get_actor("ben2")
    await ana.send('/action add "Draft" who:"@ben, @ben2" due:"in 5 days"')
    result = await ana.send("/action show A-1")
    assert result.text.startswith("Draft\nAssigned to ben, due")
    await other.send("/action done A-1")
    await ana.send("/member role @ben2 facilitator")
    await ben.send('/poll open "Now?"')
    await ana.send('/member remove @ben2 "Moved on"')
    await ben.send('/poll open "Again?"', expect="refusal")
    await other.send('/poll open "Again?"', expect="refusal")


async def test_user_group_with_linked_accounts_adds_each_person_once(world: World) -> None:
    ana, ben, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE, "cleo": CIVIL})
    await add_linked_account(world, "ben", "ben2")
    await world.get_actor("dan").send_dm("/settings zone:Paris")
    await add_linked_account(world, "dan", "dan2")
    group = make_civil_user_group("ben", "ben2", "dan", "dan2")
    reply = " ".join((await ana.send_with_user_groups("/member add @civil civil society", group)).text.split())
    assert reply == "Added: dan (civil society) · Already members: ben"
    assert "private sector" in (await ben.send_dm("/member show")).text
    assert "civil society" in (await world.get_actor("dan2").send_dm("/member show")).text


async def test_concurrent_votes_from_linked_accounts_leave_one_ballot(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": PRIVATE})
    on_discord = AccountRef("discord", "1", "2")

    async def send(line: str, *, account: AccountRef | None = None) -> str:
        request = ben.make_request(line)
        return format_response(await world.dispatch(replace(request, actor=account or request.actor)))

    joined = await send(f"/account link {await request_link_code(ben)} confirm:yes", account=on_discord)
    assert "are now linked" in " ".join(joined.split())
    await ana.send('/poll open "Open?"')
    await ana.send('/poll open "Secret?" votes:secret')
    for poll in ("P-1", "P-2"):
        replies = await asyncio.gather(send(f"/vote {poll} yes"), send(f"/vote {poll} no", account=on_discord))
        assert all(" No." in reply or " Yes." in reply for reply in replies), replies
        assert await count_stored_ballots(world, poll) == 1
