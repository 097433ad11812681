"""An organisation has one ballot, which any of its delegates casts, and everything counts seats."""

import pytest

from bot.errors import ErrorCode
from storage.polls import ballots, polls
from storage.polls.polls import Poll
from tests.support.harness import Actor, World
from tests.support.snapshot import cached_setup


@cached_setup
async def create_forum(world: World, overrides: str = "") -> list[Actor]:
    """Create a group with four seats: Ana's own, Benco (Ada, Ben, Bo), Cleco (Cleo, Cy) and Danco (Dan)."""
    ana, *others = world.get_actors("ana", "ada", "ben", "bo", "cleo", "cy", "dan")
    await ana.send("/group create Forum stakeholders:none rules:w3c-vote")
    if overrides:
        await ana.send(f'/charter propose w3c-vote overrides:"{overrides}"')
    await ana.send("/member add @ada @ben affiliation:Benco")
    await ana.send('/member add @bo affiliation:"BENCO, Inc."')
    await ana.send("/member add @cleo @cy affiliation:Cleco")
    await ana.send("/member add @dan affiliation:Danco")
    return [ana, *others]


async def get_poll(world: World, number: int = 1) -> Poll:
    return await world.read_db(lambda tx: polls.find_by_number(tx, 1, number))


async def get_votes(world: World) -> dict[str, str]:
    poll = await get_poll(world)
    votes = await world.read_db(lambda tx: ballots.list_named_votes(tx, poll.id, 0, 100))
    return {vote.name: vote.choice for vote in votes}


async def count_seats(world: World) -> int:
    return sum(size.eligible_count for size in (await get_poll(world)).roll_sizes)


@pytest.mark.postgres
async def test_a_colleague_replaces_the_vote_and_the_earlier_voter_is_told(world: World) -> None:
    ana, ada, ben, *_ = await create_forum(world)
    await ana.send('/poll "Adopt?" "in 3 days"')

    assert "for Benco. You or a colleague can change it" in (await ada.send("/vote P-1 yes")).text
    replaced = await ben.send_and_confirm("/vote P-1 yes")

    assert "This replaces ada’s vote." in replaced.text
    [notice] = replaced.list_dms("ada") + (await world.advance(minutes=10)).list_dms("ada")
    assert "ben has replaced your vote for Benco" in notice
    assert "Yes" not in notice
    assert await get_votes(world) == {"ben": "yes"}
    assert "intact" in (await ana.send("/audit verify")).text


@pytest.mark.postgres
async def test_delegates_are_not_asked_while_their_seat_has_a_vote(world: World) -> None:
    ana, ada, ben, _, cleo, _, dan = await create_forum(world)
    await ana.send('/poll "Adopt?" "in 3 days"')
    await ada.send("/vote P-1 yes")

    assert "Adopt?" not in (await ben.send("/inbox")).text
    reminded = await ana.send("/poll remind P-1")
    later = await world.advance(days=2)
    assert "Adopt?" in "".join(reminded.list_dms("cy") + later.list_dms("cy"))
    assert "Adopt?" not in "".join(reminded.list_dms("bo") + later.list_dms("bo"))

    await ada.send("/vote P-1 none")
    assert "Adopt?" in (await ben.send("/inbox")).text
    for voter in (ana, ben, cleo, dan):
        await voter.send("/vote P-1 yes")
    assert "Everyone has responded" in (await ana.send("/inbox")).text


async def test_a_secret_vote_replaces_a_colleagues_without_naming_anybody(world: World) -> None:
    ana, ada, ben, bo, cleo, _, dan = await create_forum(world)
    await ana.send('/poll "Adopt?" "in 3 days" votes:secret')
    await ada.send("/vote P-1 yes")

    replaced = await ben.send_and_confirm("/vote P-1 no")

    assert "This replaces a colleague’s vote." in replaced.text
    [notice] = replaced.list_dms("ada") + (await world.advance(minutes=10)).list_dms("ada")
    assert "A colleague has replaced your vote" in notice
    assert "Adopt?" in (await bo.send("/inbox")).text
    assert "replaced" not in (await ana.send("/audit")).text
    for voter in (ana, cleo, dan):
        await voter.send("/vote P-1 yes")
    await world.advance(days=3)
    verdict = (await get_poll(world)).result.verdict
    assert (verdict.voted_count, verdict.in_favor_count, verdict.against_count) == (4, 3, 1)


async def test_an_objection_outlasts_a_colleagues_agreement_until_its_author_agrees(world: World) -> None:
    ana, ada, ben, _, cleo, *_ = await create_forum(world)
    for question in ("Lunch?", "Dinner?"):
        await ana.send(f'/consensus "{question}" "in 1 day"')
    for short_id in ("P-1", "P-2"):
        await ada.send(f'/vote {short_id} object "Too costly"')
        await ben.send_and_confirm(f"/vote {short_id} agree")
        await cleo.send(f"/vote {short_id} agree")
    await ada.send_and_confirm("/vote P-2 agree")

    await world.advance(days=1)

    blocked, passed = (await get_poll(world, 1)).result, (await get_poll(world, 2)).result
    assert (blocked.has_passed, blocked.overall_row.voted_count) == (False, 2)
    assert (passed.has_passed, passed.overall_row.voted_count) == (True, 2)


@pytest.mark.postgres
async def test_a_record_counts_one_attendee_for_each_seat(world: World) -> None:
    ana, ada, *_ = await create_forum(world)
    await ana.send('/decision record "Meet monthly" present:"ada, ben, bo, cleo, cy"')
    await ana.send('/decision record "Use our design" present:"ada, ben, bo"')
    await ada.send("/vote P-1 agree")

    await world.advance(days=8)

    verdict = (await get_poll(world, 1)).result.verdict
    assert (verdict.voted_count, verdict.eligible_count) == (2, 4)
    assert not (await get_poll(world, 2)).result.has_passed


@pytest.mark.postgres
async def test_a_seat_stays_while_a_delegate_remains(world: World) -> None:
    ana, ada, _, _, cleo, cy, _ = await create_forum(world)
    await ana.send('/poll "Adopt?" "in 3 days"')

    await ada.leave_workspace()
    await cleo.send("/poll recuse P-1 confirmed:yes")
    assert await count_seats(world) == 4
    await cy.send("/poll recuse P-1 confirmed:yes")
    assert await count_seats(world) == 3
    await cy.click("Withdraw recusal")
    assert await count_seats(world) == 4


async def test_a_former_delegate_votes_only_for_a_seat_that_would_stay_empty(world: World) -> None:
    ana, ada, ben, _, cleo, cy, dan = await create_forum(world)
    await ana.send('/poll "Adopt?" "in 3 days"')
    await ana.send("/member add @ada @dan affiliation:Rival")
    await ana.send('/member remove @cleo @cy "Moved on" confirmed:yes')

    assert (await ada.send("/vote P-1 no", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert "Adopt?" not in (await ada.send("/inbox")).text
    await ben.send("/vote P-1 yes")
    await dan.send("/vote P-1 yes")
    await cleo.send("/vote P-1 no")
    await cy.send("/vote P-1 yes", expect="refusal")

    assert await get_votes(world) == {"ben": "yes", "cleo": "no", "dan": "yes"}


async def test_delegates_of_a_renamed_organisation_still_replace_each_others_votes(world: World) -> None:
    ana, _, _, _, cleo, cy, _ = await create_forum(world)
    await ana.send('/poll "Adopt?" "in 3 days"')
    await cleo.send("/vote P-1 no")
    await ana.send('/member add @cleo @cy affiliation:"Cleco Group"')

    await cy.send_and_confirm("/vote P-1 yes")

    assert await get_votes(world) == {"cy": "yes"}


async def test_an_entered_vote_never_replaces_a_personal_one(world: World) -> None:
    ana, ada, *_ = await create_forum(world)
    await ana.send("/member import Lia Rao,,,,Benco | Max Oke,,,,Benco")
    await ana.send('/poll "Adopt?" "in 3 days"')
    await ana.send('/vote P-1 no for:"Lia Rao"')
    await ana.send_and_confirm('/vote P-1 no for:"Max Oke"')
    assert await get_votes(world) == {"Max Oke": "no"}

    await ada.send_and_confirm("/vote P-1 yes")
    await ana.send('/vote P-1 no for:"Lia Rao"', expect="refusal")

    assert await get_votes(world) == {"ada": "yes"}


async def test_under_a_cap_of_two_a_third_vote_replaces_the_oldest(world: World) -> None:
    ana, ada, ben, bo, *_ = await create_forum(world, "affiliation_cap=2")
    await ana.send('/poll "Adopt?" "in 3 days"')
    for voter in (ben, ada, bo):
        await voter.send("/vote P-1 yes confirmed:yes")
        await world.advance(minutes=1)

    assert await count_seats(world) == 6
    assert await get_votes(world) == {"ada": "yes", "bo": "yes"}
    await world.advance(days=3)
    verdict = (await get_poll(world)).result.verdict
    assert (verdict.has_no_result, verdict.required_count) == (True, 3)


async def test_a_seat_is_in_one_stakeholder_group(world: World) -> None:
    ana, ben, bo = world.get_actors("ana", "ben", "bo")
    await ana.send('/group create Forum stakeholders:"issuers | consumers" rules:w3c-vote')
    await ana.send("/member add @ada affiliation:Benco")
    await ana.send("/member add @ben consumers affiliation:Benco")
    await ana.send("/member add @bo issuers affiliation:Benco")
    await ana.send('/poll "Adopt?" "in 3 days"')
    await ben.send("/vote P-1 no")
    await bo.send_and_confirm("/vote P-1 yes")

    await world.advance(days=3)

    rows = (await get_poll(world)).result.stakeholder_rows
    assert [(row.stakeholder_name, row.eligible_count, row.voted_count) for row in rows] == [
        ("issuers", 0, 0),
        ("consumers", 1, 1),
        ("", 1, 0),
    ]


async def test_a_draft_gets_seats_when_it_opens_and_a_quick_poll_has_none(world: World) -> None:
    ana, *_ = await create_forum(world)
    await ana.send('/poll "Adopt?" draft:yes')
    await ana.send('/poll "Where?" options:"Geneva | Nairobi"')
    await ana.send("/poll start P-1")

    assert await count_seats(world) == 4
    assert sum(size.eligible_count for size in (await get_poll(world, 2)).roll_sizes) == 7


async def test_only_coordinators_set_an_organisation_and_the_group_is_told(world: World) -> None:
    ana, ada, *_ = await create_forum(world)
    eve = world.get_actor("eve")

    for line in ("/member join affiliation:Cleco", "/member join affiliation:none"):
        assert (await ada.send(line, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await eve.send("/member join role:observer affiliation:Cleco", expect="refusal")
    moved = await ana.send("/member add @ada affiliation:Cleco")

    assert "ana has set ada’s organisation to Cleco." in moved.channel_posts


async def test_nobody_takes_a_vote_without_approval(world: World) -> None:
    ana, ada, *_ = await create_forum(world)
    eve, finn = world.get_actors("eve", "finn")
    await eve.send("/member join affiliation:Eveco")
    await finn.send("/member join role:observer")
    await finn.send("/member join role:member")
    await ada.send("/member leave confirmed:yes")
    await ada.send("/member join")
    await ana.send('/poll "Adopt?" "in 3 days"')
    assert await count_seats(world) == 4

    assert "Organisation: Eveco." in (await ana.send("/member approve")).text
    await ana.send("/member approve @ada")
    assert await count_seats(world) == 4, "she is back with her colleagues"
    approved = await ana.send("/member approve @eve")
    assert "ana has set eve’s organisation to Eveco." in approved.channel_posts
    assert await count_seats(world) == 5


async def test_figures_name_organisations_only_if_every_seat_is_one(world: World) -> None:
    ana, ada, *_ = await create_forum(world)
    mixed = await ana.send('/poll "Adopt?" "in 1 hour"')
    assert "ana has no organisation, and so has a vote of their own." in mixed.text
    assert "Turnout: 0 of 4 votes" in "".join(mixed.posts)

    await ana.send("/member add @ana affiliation:Anaco")
    assert "Turnout: 0 of 4 organisations" in "".join((await ana.send('/poll "Publish?"')).posts)
    await ada.send("/vote P-1 no")
    await world.advance(hours=1)
    assert "Benco (ada)" in (await ana.send("/poll show P-1 votes")).text


async def test_minutes_and_records_count_the_organisations_that_were_present(world: World) -> None:
    ana, ada, ben, _, cleo, *_ = await create_forum(world)
    await ana.send("/member add @ana affiliation:Anaco")
    await ana.send('/meet "Call" "today 10:00"')
    await world.advance(hours=1, minutes=5)
    for member in (ana, ada, ben, cleo):
        await member.send("/meeting rsvp present")
    await ana.send('/decision record "Meet monthly" present:"ana, ada, ben, cleo"')
    await ana.send("/meeting adjourn")
    await ana.send("/member add @ben affiliation:Danco")

    for line in ("/minutes M-1", "/poll show P-1", "/digest"):
        assert "3 of 4 organisations were present (4 people)." in " ".join((await ana.send(line)).text.split())


async def test_a_seat_is_reached_if_any_delegate_is(world: World) -> None:
    ana, *_ = await create_forum(world)
    await ana.send("/member import Lia Rao,,,,Benco | Max Oke,,,,Maxco | Noa Sim,,,,Maxco")
    await ana.send('/poll "Adopt?" "in 3 days"')

    await world.advance(days=3)

    reach = (await get_poll(world)).result.overall_row.reach
    assert (reach.notified_count, reach.unreached_count) == (4, 1)


async def test_a_delegate_who_changes_sides_cannot_replace_a_removed_colleagues_vote(world: World) -> None:
    ana, _, _, _, cleo, cy, _ = await create_forum(world)
    await ana.send('/poll "Adopt?" "in 3 days"')
    await cleo.send("/vote P-1 no")
    await ana.send('/member remove @cleo "Moved on" confirmed:yes')
    await ana.send("/member add @cy affiliation:Danco")

    await cy.send("/vote P-1 yes", expect="refusal")


async def test_a_strangers_vote_waits_for_approval(world: World) -> None:
    ana, *_ = await create_forum(world)
    eve = world.get_actor("eve")
    await ana.send('/poll "Adopt?" "in 3 days"')

    await eve.click("Yes", on="P-1", expect="any")
    await eve.send("/member join", expect="any")
    await eve.send("/vote P-1 yes", expect="any")

    assert (await get_votes(world), await count_seats(world)) == ({}, 4)
    assert "eve" in (await ana.send("/member approve")).text


@pytest.mark.parametrize("others", ["", "Rival"])
async def test_a_recall_counts_the_seats_of_14_days_earlier(world: World, others: str) -> None:
    ana, ben, _ = world.get_actors("ana", "ben", "cleo")
    await ana.send("/group create Forum stakeholders:none rules:w3c-vote")
    await ana.send("/member add @ana @ben affiliation:Benco")
    await ana.send(f"/member add @cleo affiliation:{others or 'Benco'}")
    await world.advance(days=15)
    await ana.send("/member add @ana affiliation:Anaco")

    await ben.send("/member recall @ana by:@ben")

    assert await count_seats(world) == 2, "Benco and Rival of then or, because Benco was alone, the two of today"
    assert (await get_poll(world)).rules.is_secret


async def test_the_proposers_colleague_is_no_seconder(world: World) -> None:
    ana, ada, ben, _, cleo, *_ = await create_forum(world)
    await ana.send('/charter propose majority overrides:"affiliation_cap=1"')
    for question in ("Lunch?", "Dinner?"):
        await ada.send(f'/consensus "{question}" "in 7 days"')
    await ben.send("/vote P-1 agree")
    await cleo.send("/vote P-2 agree")

    await world.advance(days=7)

    assert [(await get_poll(world, number)).result.has_passed for number in (1, 2)] == [False, True]


async def test_the_group_is_told_for_whom_a_member_is_added(world: World) -> None:
    ana, *_ = await create_forum(world)

    added = await ana.send("/member add @eve affiliation:Cleco")

    assert "ana has added eve for Cleco." in added.channel_posts
    assert "still needs approval" in (await ana.send("/group settings joining:everybody")).text


async def test_lists_ask_nobody_whose_vote_is_left_to_colleagues(world: World) -> None:
    ana, ada, ben, _, _, cy, _ = await create_forum(world)
    await ana.send('/poll "Adopt?" "in 3 days"')
    await ada.send("/vote P-1 yes")
    assert "only if no colleague" in (await ana.send('/member remove @cleo "Moved on" confirmed:yes')).text

    assert "not responded" not in (await ben.send("/polls")).text
    assert "not responded" in (await cy.send("/polls")).text
    assert "waiting for ana, cy and dan" in " ".join((await ana.send("/poll show P-1")).text.split())


async def test_a_merged_account_takes_its_vote_to_its_organisations_seat(world: World) -> None:
    ana, ada, eve = world.get_actors("ana", "ada", "eve")
    await ana.send("/group create Forum stakeholders:none")
    await ana.send("/member import Eve,,,,Benco")
    await eve.send("/member join")
    await ana.send("/charter propose w3c-vote")
    await ana.send("/member add @ada affiliation:Benco")
    await ana.send('/poll "Adopt?" "in 3 days"')
    await ada.send("/vote P-1 yes")
    await eve.send("/vote P-1 no")
    assert await count_seats(world) == 3

    await ana.send("/member approve @eve same_person:yes")

    assert (await count_seats(world), list((await get_votes(world)).values())) == (2, ["no"])
