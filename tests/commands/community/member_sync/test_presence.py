"""Member sync: members who leave or return to the group's channel."""

import pytest
from syrupy.assertion import SnapshotAssertion

from bot.contracts.interactions import Form
from tests.support.chat.cards import read_turnout
from tests.support.chat.notation import format_view
from tests.support.harness import World
from tests.support.scenarios.groups import GOVERNMENT, create_group
from tests.support.scenarios.poll_group import list_audit_kinds
from tests.support.wake_ups import list_unplanned_items

MEMBER_NAMES = ("ana", "ben", "cleo", "dan", "eve", "fay", "gil", "hana")
LEAVE = "/member leave confirmed:yes"
LEFT_CHANNEL_MESSAGE = "You are no longer in the channel for Tea."


async def test_leaving_the_group_lowers_the_quorum_and_keeps_the_ballot(world: World) -> None:
    ana, ben, cleo, dan, eve, fay, *_ = await create_group(world, members=dict.fromkeys(MEMBER_NAMES, GOVERNMENT))
    card = (await ana.send('/poll "Adopt?" quorum:2/3')).get_post()
    assert read_turnout(card) == (0, 8)
    assert "at least 6 members" in card
    await eve.click("Yes", on="P-1")
    assert not (await eve.send(LEAVE)).posts, "she has voted"
    card = (await ben.send(LEAVE)).get_post()
    assert read_turnout(card) == (1, 7)
    assert "at least 5 members" in card
    await cleo.send(LEAVE)
    card = (await dan.send(LEAVE)).get_post()
    assert read_turnout(card) == (1, 5)
    assert "at least 4 members" in card
    assert not (await fay.send(LEAVE)).posts, "a poll needs at least two thirds of what it needed at first"
    assert "5 members left during the vote." in (await ana.click("Details", on="P-1")).text


@pytest.mark.postgres
async def test_losing_the_chat_keeps_the_vote_in_open_proposals_and_nothing_else(world: World) -> None:
    ana, ben, cleo, dan, eve, *_ = await create_group(world, members=dict.fromkeys(MEMBER_NAMES, GOVERNMENT))
    await ana.send('/poll "Adopt?" quorum:2/3')
    await ana.send('/poll "Where?" Lima, Oslo')
    for member in (ben, cleo, dan, eve):
        await member.leave_workspace()
    await ana.send('/poll "Publish?"')

    details = (await ana.click("Details", on="P-1")).text
    assert read_turnout(details) == (0, 8)
    assert "They can still vote in P-1 “Adopt?”" in (await ana.send("/inbox")).text
    inbox = (await eve.send_dm("/inbox")).text
    assert [text in inbox for text in (LEFT_CHANNEL_MESSAGE, "Adopt?", "Where?", "Publish?")] == [
        True,
        True,
        False,
        False,
    ]
    await eve.send_dm("/vote P-1 no")
    for line in ("/vote P-2 Lima", "/vote P-3 no", "/poll list", "/join"):
        assert (await eve.send_dm(line, expect="refusal")).text.startswith(LEFT_CHANNEL_MESSAGE)

    await eve.rejoin_workspace()
    await eve.send("/vote P-2 Lima")
    assert (await list_audit_kinds(world, "#5"))[-2:] == ["sync.member_deactivated", "sync.member_reactivated"]
    await world.advance(days=20)
    result = (await ana.send("/poll P-1")).text
    assert "3 voters lost access to the group’s chat during the vote." in result
    assert "removed" not in result


async def test_whoever_lost_the_chat_gives_up_her_votes_only_by_leaving_the_group(world: World) -> None:
    ana, ben, cleo, *_ = await create_group(world, members=dict.fromkeys(MEMBER_NAMES, GOVERNMENT))
    await ana.send('/poll "Adopt?" "in 40 days"')
    for member in (ben, cleo):
        await member.leave_workspace()

    assert read_turnout((await ben.send_dm(LEAVE)).get_post()) == (0, 7)
    await ben.send_dm("/vote P-1 no", expect="refusal")
    await world.advance(days=35)
    assert "cleo" not in (await ana.send("/member list")).text, "her membership has lapsed"
    await cleo.send_dm("/vote P-1 no")


async def test_early_close_ignores_departed_and_absent_members_and_keeps_the_quorum_floor(
    world: World,
) -> None:
    ana, ben, cleo, dan, eve, fay, gil, hana = await create_group(
        world, members=dict.fromkeys(MEMBER_NAMES, GOVERNMENT)
    )
    await hana.send('/away until:"in 30 days"')
    card = (await ana.send('/poll "Adopt?" quorum:all "in 9 days"')).get_post()
    assert read_turnout(card) == (0, 8)
    assert "at least 7 members" in card
    await ana.click("Yes")
    await ben.send(LEAVE)
    await cleo.send(LEAVE)
    await dan.send_dm("/privacy erase", expect="prompt")
    await dan.click("Erase my data")
    await ana.send('/member remove @eve "Left the ministry"')
    await fay.send('/away until:"in 30 days"')
    await gil.send('/away until:"in 2 days"')
    assert "unless everybody has voted" in (await ana.send("/poll close P-1", expect="refusal")).text, (
        "he is back in time"
    )
    card = (await gil.click("Yes", on="P-1")).get_post()
    assert read_turnout(card) == (2, 6)
    assert "at least 5 members" in card
    assert "Close" not in (await ana.click("Details", on="P-1")).text, "her removal does not take eve's vote away"
    await eve.send("/vote P-1 no")
    assert "Close" in (await ana.click("Details", on="P-1")).text
    assert "Everyone has responded." in (await ana.send("/poll remind P-1", expect="refusal")).text
    await ana.send("/poll close P-1 confirmed:yes")


async def test_departures_are_reported_and_memberships_end_after_a_month(
    world: World, snapshot: SnapshotAssertion
) -> None:
    ana, ben, cleo, dan, *_ = await create_group(world, members=dict.fromkeys(MEMBER_NAMES, GOVERNMENT))
    await ana.send('/action add "Minutes" who:@ben due:friday')
    for actor in (ben, cleo, dan):
        await actor.leave_workspace()
    (notification,) = (await world.advance(days=1)).list_dms("ana")
    assert "3 members cannot see the channel\nben, cleo and dan" in notification
    message = world.get_message("cannot read", "dm:ana").blocks
    assert format_view(message[:2]) == snapshot
    await ana.click("Remove from group", expect="prompt")
    assert isinstance(world.last_response, Form)
    await ana.submit_form(world.last_response, reason="They left.")
    assert "Removed: ben, cleo and dan." in (await ana.click("Remove 3 people")).text
    await ana.click("Undo")
    await cleo.rejoin_workspace()
    week = await world.advance(days=35)
    assert "2 memberships have lapsed because the members had no access to the group for a month." in "".join(
        week.list_dms("ana")
    )
    assert "Minutes" in (await ana.send("/action list @ana")).text, "it went back to who added it"
    assert "ben" not in (await ana.send("/member list")).text
    assert "cleo" in (await ana.send("/member list")).text


async def test_facilitators_act_as_coordinators_while_none_is_present(world: World) -> None:
    ana, ben, cleo = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": GOVERNMENT})
    await ana.send("/member role @ben facilitator")
    await ben.send("/group settings name:Coffee", expect="refusal")
    await ana.leave_workspace()
    assert (
        "Tea currently has no coordinator\nYou can act as coordinator in the meantime."
        in (await ben.send_dm("/inbox")).text
    )
    assert "1 member cannot see the channel\nana" in (await ben.send_dm("/inbox")).text
    await ben.send("/group settings name:Coffee")
    await cleo.send("/group settings name:Cake", expect="refusal")
    await ana.rejoin_workspace()
    await ben.send("/group settings name:Cake", expect="refusal")
    assert "has no coordinator" not in (await ben.send_dm("/inbox")).text


async def test_departed_member_cannot_read_the_group_through_its_channel(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT})
    await ana.send('/poll "Adopt?" Green, Black')
    await ben.leave_workspace()
    assert (await ben.send("/poll show P-1", expect="refusal")).text.startswith(LEFT_CHANNEL_MESSAGE)
    await ben.rejoin_workspace()
    assert "Adopt?" in (await ben.send("/poll show P-1")).text


async def test_pending_member_cannot_read_the_group_in_direct_messages(world: World) -> None:
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/group create "Tea" rules:majority stakeholders:none')
    await ana.send("/group settings joining:approved")
    await ana.send('/poll "Adopt?"')
    await ben.send("/join")
    for line in ("/poll list", "/poll show P-1", "/audit show", "/member list"):
        assert (
            await ben.send_dm(line, expect="refusal")
        ).text == "Your membership has not yet been approved by a coordinator."
    inbox = (await ben.send_dm("/inbox")).text
    assert "Your request to join Tea is awaiting approval." in inbox
    assert "poll" not in inbox


async def test_removed_member_keeps_the_locale_of_their_only_group(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT})
    await ana.send("/group settings language:fr zone:Nairobi")
    await ana.send('/member remove @ben "Autre poste"')
    (message,) = (await world.advance(days=1)).list_dms("ben")
    assert "Motif" in message
    assert "Nairobi" in (await ben.send_dm("/settings")).text


async def test_first_poll_closes_in_the_timezone_of_the_new_group(world: World) -> None:
    (ana,) = world.get_actors("ana")
    await ana.send('/group create "Tea" zone:Nairobi ask:"Adopt?"')
    assert "Tue 8 Dec, 18:00" in (await ana.send("/poll show P-1")).text


async def test_record_that_becomes_final_is_no_news_for_somebody_who_lost_the_chat(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/agreed "Rent the hall" present:all')
    await world.advance(days=1)
    await ben.leave_workspace()

    await world.advance(days=8)

    assert "D-1" in (await ana.send("/decision list")).text
    assert not await world.read_db(lambda tx: list_unplanned_items(world.app.engine.registry, tx, world.now))
