"""A body of organisations removes delegates, elects its officers, and votes during a holiday, all at once."""

from datetime import UTC, datetime

import pytest
from sqlmodel import select

from storage.account.delivery_log import DeliveryLogEntry
from tests.support.chat.cards import read_turnout
from tests.support.harness import Actor, World
from tests.support.scenarios.elections import advance_elections
from tests.support.scenarios.offices import cast_ballots, list_holders, list_titles, read_refusal, read_reply
from tests.support.snapshot import cached_setup

AT_MEETING = 'closes:"24 Dec 12:00" lasts:"30 minutes" starts:"1 March" until:"30 November 2029"'
NO_BALLOT = "You no longer represent Benco"


@cached_setup
async def create_forum(world: World) -> list[Actor]:
    """Create four seats by 16 December: Anco (Ana, the chair), Benco (Ada, Ben), Cleco (Cy) and Danco (Dan, editor)."""
    ana, *others = world.get_actors("ana", "ada", "ben", "cy", "dan")
    for line in (
        "/group create Forum stakeholders:none rules:w3c-vote",
        "/digest schedule never",
        "/member add @ana affiliation:Anco",
        "/member add @ada @ben affiliation:Benco",
        "/member add @cy affiliation:Cleco",
        "/member add @dan affiliation:Danco",
        '/charter kind "Late change" threshold:unanimous quorum:">1/2 yes or no" duration:"1 hour"',
        '/charter kind Ballot threshold:2/3 quorum:3 duration:"7 days"',
        "/member role @ana coordinator office:Chair",
        "/member role @dan member office:Editor",
    ):
        await ana.send(line)
    await world.advance(days=15)
    return [ana, *others]


@pytest.mark.parametrize("votes", ["", "votes:secret"])
async def test_a_removed_delegate_gets_a_ballot_only_while_no_colleague_remains(world: World, votes: str) -> None:
    ana, ada, ben, *_ = await create_forum(world)
    await ana.send(f'/poll "Adopt?" kind:Ballot {votes}')
    await ana.send("/member remove @ada reason:Left")

    shown = (await ada.send_dm("/poll P-1")).text
    assert NO_BALLOT in shown
    assert "Abstain" not in shown
    assert "Abstain" not in str((await world.advance(days=2)).list_dms("ada"))

    await ana.send("/member remove @ben reason:Left")
    assert "Abstain" in (await ada.send_dm("/poll P-1")).text
    await ada.send_dm("/vote P-1 no")
    await ben.send_dm("/vote P-1 yes", expect="refusal")

    await ana.click("Undo")
    assert "This replaces" in (await ben.send_and_confirm("/vote P-1 yes")).text
    assert NO_BALLOT in (await ada.send_dm("/poll P-1")).text
    assert "intact" in (await ana.send("/audit verify")).text


async def test_a_delegate_who_changes_sides_sees_her_vote_but_no_ballot(world: World) -> None:
    ana, ada, *_ = await create_forum(world)
    await ana.send('/poll "Adopt?" kind:Ballot')
    await ada.send("/vote P-1 no")
    await ana.send('/poll "Publish?" kind:Ballot')

    await ana.send("/member add @ada affiliation:Cleco")

    assert f"{NO_BALLOT}, so its other delegates cast its vote in this poll. You voted No." in await read_reply(
        ada, "/poll P-1"
    )
    assert "Read and vote" not in await read_reply(ada, "/poll P-2")
    await ana.send("/member add @ada affiliation:Benco")
    assert "Read and vote" in await read_reply(ada, "/poll P-2")


async def test_a_removed_delegate_can_still_object_in_her_own_name(world: World) -> None:
    ana, ada, ben, *_ = await create_forum(world)
    await ana.send('/consensus "Lunch?" "in 3 days"')
    await ben.send("/vote P-1 agree")
    await ana.send("/member remove @ada reason:Left")
    assert "[1] Object" in (await ada.send_dm("/poll P-1")).text

    objected = await ada.send_dm('/object P-1 "Too costly"')

    assert "Blocked" in str(objected.posts)
    shown = (await ada.send_dm("/poll P-1")).text
    assert NO_BALLOT in shown
    assert "[1] Object" not in shown


async def test_a_rewording_after_a_removal_keeps_the_seat_of_the_removed(world: World) -> None:
    ana, _, ben, cy, dan = await create_forum(world)
    await ana.send('/poll "Adopt?" kind:Ballot')
    await dan.send("/vote P-1 no")
    await ana.send("/member remove @dan reason:Left")

    await ana.send('/poll edit P-1 "Adopt it?" confirmed:yes')

    assert "Adopt it?" in (await dan.send_dm("/vote P-1 no", expect="refusal")).text
    await dan.click("Confirm: No")
    await ana.send("/vote P-1 yes")
    await ben.send_and_confirm("/vote P-1 yes")
    await cy.send_and_confirm("/vote P-1 no")
    await advance_elections(world, days=8)
    result = await read_reply(ana, "/poll P-1")
    assert "Yes: 2. No: 2." in result
    assert "4 of 4 organisations voted." in result


@pytest.mark.slow
@pytest.mark.postgres
async def test_organisations_elect_officers_at_a_meeting_during_a_holiday(world: World) -> None:
    ana, ada, ben, cy, dan = await create_forum(world)
    await ana.send(f'/election open "Chair?" office:Chair {AT_MEETING}')
    await ana.send(f'/election open "Editor?" office:Editor {AT_MEETING}')
    await ben.send("/election nominate P-1")
    await cy.send("/election nominate P-2")
    await ana.send('/group pause "23 dec to 3 jan"')
    await ada.send("/settings zone:Pacific/Auckland")
    assert "Nobody can change this poll" in await read_refusal(cy, '/poll extend P-1 "5 Jan 12:00"')
    await read_refusal(ana, "/member remove @ben reason:Left")  # A candidate is protected.

    await world.advance_to(datetime(2026, 12, 24, 12, 1, tzinfo=UTC))
    assert "Vote by Fri 25 Dec, 01:30" in await read_reply(ada, "/poll P-3")
    for poll in ("P-3", "P-4"):
        await ada.send(f"/vote {poll} no")
        await ben.send_and_confirm(f"/vote {poll} yes")
        await cy.send(f"/vote {poll} yes")
        await dan.send(f"/vote {poll} yes")
    await world.advance(minutes=30)

    chair = await read_reply(ada, "/poll P-3")
    assert "ben takes office on Mon 1 Mar 2027. ana serves until then." in chair
    assert "3 of 4 organisations voted." in chair
    assert chair.count("1 seat: Chair") == 1
    assert "dan serves until then." in await read_reply(ana, "/poll P-4")
    assert "D-1 Should ben" in (await ana.send("/decision supersede D-2", expect="any")).text
    resigned = await dan.send("/member resign")
    (card,) = (post for post in resigned.channel_posts if "Elected: cy" in post)
    assert "serves until then" not in card

    await advance_elections(world, days=67)
    assert await list_titles(world) == {"ben": "Chair", "cy": "Editor"}
    assert await list_holders(world) == {"ben"}
    assert "intact" in (await ben.send("/audit verify")).text


async def test_the_chair_can_take_back_a_mistyped_call_for_an_hour_unless_somebody_is_a_candidate(world: World) -> None:
    ana, _, ben, *_ = await create_forum(world)
    await ana.send(f'/election open "Chiar?" office:Chair {AT_MEETING}')
    await ana.send("/poll cancel P-1 reason:Typo")

    await ana.send(f'/election open "Chair?" office:Chair {AT_MEETING}')
    await ben.send("/election nominate P-2")
    assert "subject" in await read_refusal(ana, "/poll cancel P-2 reason:Never")
    await ben.send("/election withdraw P-2")
    await world.advance(hours=1)
    assert "subject" in await read_refusal(ana, "/poll cancel P-2 reason:Never")


async def test_a_kind_skips_a_holiday_unless_its_deadline_is_typed(world: World) -> None:
    ana, _, ben, cy, _ = await create_forum(world)
    await ana.send('/group pause "16 dec to 3 jan"')

    assert "Mon 4 Jan 2027" in (await ana.send('/poll "Usual?" kind:"Late change"')).get_post()
    await ana.send('/poll "Typed?" kind:"Late change" closes:"in 1 hour"')
    await ana.send('/poll "Too short?" kind:Ballot closes:"in 1 hour"', expect="refusal")
    await ana.send('/charter kind "Late change" threshold:majority')
    await ana.send("/group resume")
    await cast_ballots("P-2", "yes", ana, ben)
    await cy.send("/vote P-2 no")
    await world.advance(hours=1)

    assert "Passed" not in await read_reply(ana, "/poll P-2"), "it keeps the rules with which it began"
    assert "Vote by Mon 4 Jan 2027" in await read_reply(ana, "/poll P-1")


async def test_a_linked_role_gives_no_seat_until_its_holders_are_approved(world: World) -> None:
    ana, *_ = await create_forum(world)
    for name, role in (("eve", "@delegates"), ("fay", "@delegates"), ("gus", "@gusco"), ("hal", "@gusco")):
        await world.get_actor(name).add_platform_role(role)

    assert "needs approval" in await read_reply(ana, "/member add @delegates")
    await ana.send("/member add @gusco affiliation:Gusco")

    assert read_turnout((await ana.send('/poll "Adopt?"')).get_post())[1] == 5
    await ana.send("/member add @eve @fay affiliation:Eveco")
    await ana.send("/member approve all:yes")
    assert "0 of 6 organisations" in (await ana.send('/poll "Publish?"')).get_post()


@pytest.mark.parametrize("change", ["@cy facilitator", "@cy member office:Secretary", "@dan member office:none"])
async def test_undo_is_announced_and_reported_as_neither_a_dismissal_nor_an_appointment(
    world: World, change: str
) -> None:
    ana, *_ = await create_forum(world)
    await ana.send(f"/member role {change}")

    assert "ana has undone a change." in (await ana.click("Undo")).get_post()
    assert await list_titles(world) == {"ana": "Chair", "dan": "Editor"}
    assert "1 role changed" in await read_reply(ana, "/report december")


@pytest.mark.postgres
async def test_a_finished_report_keeps_its_number_of_members(world: World) -> None:
    ana, ada, ben, *_ = await create_forum(world)
    eve, fay = world.get_actors("eve", "fay")
    await ana.send('/poll "Where?" options:"Geneva | Nairobi" closes:"in 1 hour"')
    await eve.send("/vote P-1 Geneva")
    await fay.send("/join")
    await world.advance_to(datetime(2026, 12, 31, 12, tzinfo=UTC))
    await ada.leave_workspace()
    await world.advance(days=1)
    assert "Members: 5" in await read_reply(ana, "/report 2026")

    await ada.rejoin_workspace()
    await eve.send("/join")
    await ana.send("/member approve @eve")
    await ana.send("/member approve @fay")
    await ben.leave_workspace()

    assert "Members: 5" in await read_reply(ana, "/report 2026")
    assert "Members: 6" in await read_reply(ana, "/report 2027")


@pytest.mark.parametrize("zone", ["UTC", "America/Los_Angeles"])
async def test_a_nominator_hears_of_a_refusal_by_day_and_is_never_in_the_delivery_log(world: World, zone: str) -> None:
    ana, ada, ben, *_ = await create_forum(world)
    await ada.send(f"/settings zone:{zone}")
    await ana.send(f'/election open "Chair?" office:Chair {AT_MEETING}')
    await ada.send("/election nominate P-1 @ben")
    declined = await ben.send("/election withdraw P-1")
    at_once = declined.list_dms("ada") + (await world.advance(minutes=5)).list_dms("ada")
    keys = await list_logged_keys(world)
    await world.app.scheduler.purge_expired()
    later = (await world.advance(days=2)).list_dms("ada")

    assert ("declined" in str(at_once)) is (zone == "UTC")
    assert str(at_once + later).count("Nomination declined") == 1
    assert not [key for key in keys | await list_logged_keys(world) if len(key) == 64]


async def list_logged_keys(world: World) -> set[str]:
    return await world.read_db(lambda tx: set(tx.exec(select(DeliveryLogEntry.entity_key))))
