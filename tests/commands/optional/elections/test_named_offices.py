"""Elections for offices with titles, and votes at a meeting."""

import pytest

from bot.domain.members import Role
from storage.polls import polls
from storage.polls.states import PollStatus
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.scenarios.elections import advance_elections, import_electorate
from tests.support.scenarios.new_groups import get_main_group_id
from tests.support.scenarios.offices import cast_ballots, elect_gus, list_holders, list_titles, read_refusal, read_reply

AT_MEETING = 'until:2028-12-31 closes:"in 7 days 12:00" lasts:"30 minutes"'


@pytest.mark.slow
async def test_mpi_forum_elects_four_officers_at_one_meeting(world: World) -> None:
    """2 November 2023: 33 voters. The chair gets 29 votes and two abstentions, and the others get 31."""
    ana, *others = voters = await import_electorate(world, *(f"m{number}" for number in range(32)))
    offices = {"Chair": "coordinator", "Secretary": "", "Treasurer": "", "Editor": ""}
    for number, (title, role) in enumerate(offices.items()):
        await ana.send(f'/election open "Our next {title}" {role} office:{title} {AT_MEETING}')
        await others[number].send(f"/election nominate P-{number + 1}")

    await advance_elections(world, days=7, hours=3, minutes=1)
    await cast_ballots("P-5", "yes", *voters[:29])
    await cast_ballots("P-5", "abstain", *voters[29:31])
    for poll in ("P-6", "P-7", "P-8"):
        await cast_ballots(poll, "yes", *voters[:31])
    await advance_elections(world, minutes=30)

    assert await list_titles(world) == {"m0": "Chair", "m1": "Secretary", "m2": "Treasurer", "m3": "Editor"}
    assert await list_holders(world) == {"ana", "m0"}


async def test_ccnso_council_appoints_a_chair_and_two_vice_chairs(world: World) -> None:
    ana, ben, *_ = await import_electorate(world, "ben", "chi", "dan")
    for line in ("@ben coordinator office:Chair", "@chi facilitator office:Vice-chair", "@dan chair office:Vice-chair"):
        await ana.send(f"/member role {line}")

    assert "ben (Chair), chi (Vice-chair), dan (Vice-chair)" in await read_reply(ben, "/member list")


async def test_each_election_ends_only_its_own_office(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, dan, *_ = steering_group
    await ana.send("/member role @ana coordinator office:Chair until:2027-01-31")
    await ana.send("/member role @ben coordinator office:Secretary until:2027-01-31")
    await ana.send("/member role @eve member office:Editor until:2027-01-31")
    await ana.send("/member role @fay member office:Treasurer")

    called = await ana.send(f'/election open "Chair?" office:chair {AT_MEETING}')
    assert "this election: ana. These coordinators stay: ben (Secretary)." in " ".join(called.text.split())
    assert "1 seat: Chair (coordinator) until Sun 31 Dec 2028." in called.get_post()
    assert "12:00, for 30 minutes." in " ".join(called.get_post().split())
    await ana.send(f'/election open "Secretary?" office:Secretary {AT_MEETING}')
    await ana.send(f'/election open "Treasurer?" office:Treasurer {AT_MEETING}')
    assert "office:" in await read_refusal(ana, f'/election open "Again?" office:CHAIR {AT_MEETING}')
    lower = await read_refusal(ana, '/election open "Quick" member office:Chair until:2028-12-31 closes:"in 1 hour"')
    assert "ana is Chair (coordinator)" in lower
    higher = await read_reply(
        ana, '/election open "Edit?" facilitator office:Editor until:2028-12-31 closes:"in 1 hour"'
    )
    assert "because they have another role: eve" in higher

    assert "you stop being Secretary (coordinator)." in await read_reply(ben, "/election nominate P-2")
    await chi.send("/election nominate P-4")
    await chi.send("/election withdraw P-4")
    await world.get_actor("chi").send("/election nominate P-3")
    assert "only one office" in (await chi.click("Undo", expect="refusal")).text
    assert "only one office" in await read_refusal(ben, "/election nominate P-3")
    await dan.send("/election nominate P-4")
    opened = await advance_elections(world, days=7, hours=3, minutes=1)
    assert "Should ben be elected as Chair (coordinator) until" in "\n".join(opened.channel_posts)
    for poll in ("P-6", "P-7", "P-8"):
        await cast_ballots(poll, "yes", *steering_group)
    await advance_elections(world, minutes=30)

    assert await list_titles(world) == {"ben": "Chair", "chi": "Secretary", "dan": "Treasurer", "eve": "Editor"}
    assert await list_holders(world) == {"ben", "chi"}
    assert await list_holders(world, Role.OBSERVER) == set()
    await assert_verified(world)


async def test_only_coordinator_waits_to_take_a_lower_office(world: World, steering_group: list[Actor]) -> None:
    ana, *_ = steering_group
    await ana.send('/election open "Treasurer?" office:Treasurer until:2028-12-31 closes:"in 1 hour"')
    await ana.send("/election nominate P-2")
    await world.advance(hours=1)
    await cast_ballots("P-3", "yes", *steering_group)

    assert "once the group has another coordinator" in (await world.advance(hours=1)).get_poll_outcome()
    assert await list_holders(world) == {"ana"}
    appointed = await ana.send("/member role @ben coordinator")
    assert "ana is now Treasurer." in "\n".join(appointed.posts + (await world.advance(seconds=0)).posts)
    assert await list_holders(world) == {"ben"}


async def test_own_title_shelters_no_elected_coordinator(world: World, steering_group: list[Actor]) -> None:
    *_, gus = steering_group
    await elect_gus(world, "coordinator")
    await gus.send("/member role @gus coordinator office:Founder")
    await advance_elections(world, days=680)

    for office in ("coordinator", "coordinator office:Chair"):
        receipt = await read_reply(gus, f'/election open "Next?" {office} until:2030-12-31')
        assert "end with this election: gus." in receipt


async def test_chair_cannot_hide_while_the_election_is_called(world: World, steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ana.send("/member role @ana coordinator office:Chair")
    await ana.send("/member role @ben coordinator")
    await ana.send("/member leave confirmed:yes")
    await ben.send(f'/election open "Chair?" office:Chair {AT_MEETING}')

    assert "opened after you left" in " ".join((await ana.click("Undo", expect="refusal")).text.split())


async def test_organizations_elect_at_a_meeting(world: World) -> None:
    ana, ben, chi, dan, eve, fay = await import_electorate(world, "ben A", "chi A", "dan A", "eve B", "fay C")
    await ana.send("/charter propose mpi-forum confirmed:yes")
    await ana.send('/charter kind election threshold:majority quorum:2 duration:"15 minutes" confirmed:yes')
    await ana.send(f'/election open "Editor?" office:Editor {AT_MEETING}')
    for candidate in (ben, eve):
        await candidate.send("/election nominate")

    await advance_elections(world, days=7, hours=3, minutes=1)
    for colleague in (ben, chi, dan):
        await colleague.send('/vote P-2 "ben > eve" confirmed:yes')
    await cast_ballots("P-2", "eve > ben", eve, fay)
    await advance_elections(world, minutes=30)

    assert await list_titles(world) == {"eve": "Editor"}


async def test_vote_at_a_meeting_needs_notice_and_half_of_the_roll(world: World, steering_group: list[Actor]) -> None:
    ana, ben, chi, *_ = steering_group
    line = '/election open "Editor?" office:Editor until:2028-12-31'
    assert "one week ahead" in await read_refusal(ana, f'{line} closes:"in 3 days" lasts:30')
    await ana.send(f'{line} closes:"in 7 days 12:00" lasts:15')
    await world.advance(days=3)
    assert "one week ahead" in await read_refusal(ana, '/poll extend P-2 "in 5 days" reason:Later')
    await ben.send("/election nominate P-2")

    opened = await world.advance(days=4, hours=3, minutes=5)
    assert "Should ben be elected as Editor" in "\n".join(opened.list_dms("dan")), "voters are told in time"
    await cast_ballots("P-3", "yes", ana, ben, chi)
    assert "Elected" not in (await world.advance(minutes=15)).get_poll_outcome()
    assert await list_titles(world) == {}


async def test_vote_at_a_meeting_keeps_to_the_minimum_duration(world: World) -> None:
    ana, *_ = await import_electorate(world, "ben", "chi")
    await ana.send('/charter propose majority overrides:"min_duration=2 days" confirmed:yes')

    assert "at least 2 days" in await read_refusal(ana, f'/election open "Editor?" office:Editor {AT_MEETING}')


@pytest.mark.parametrize(("quorum", "needed"), [("1/2, or 3 after 15 minutes", 4), ("1/2, or 6 after 3 days", 6)])
async def test_vote_at_a_meeting_needs_half_or_the_higher_quorum(world: World, quorum: str, needed: int) -> None:
    ana, *_ = await import_electorate(world, "ben", "chi", "dan", "eve", "fay", "gus")
    await ana.send(f'/charter propose majority overrides:"decision_quorum={quorum}" confirmed:yes')
    await ana.send(f'/election open "Editor?" office:Editor {AT_MEETING}')
    await world.get_actor("ben").send("/election nominate")
    await advance_elections(world, days=7, hours=3, minutes=1)

    (vote,) = await world.read_db(lambda tx: polls.list_polls(tx, get_main_group_id(tx), PollStatus.OPEN, 1))
    assert vote.rules.decision_quorum == needed
