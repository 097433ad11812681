"""An everyday act gives a newcomer no vote. Taking part in a decision does."""

from dataclasses import replace

import pytest

from adapters.console.users import make_console_account
from bot.domain.members import Role
from bot.errors import ErrorCode
from commands.polls.selectors.quorum import count_quorum_base
from storage.members import memberships
from storage.members.memberships import Member
from storage.polls import voter_rolls
from storage.rotation import turns
from tests.support.harness import World
from tests.support.scenarios.elections import OPEN_ELECTION_LINE, nominate_selves
from tests.support.snapshot import cached_setup


@cached_setup
async def start(world: World, options: str = "") -> None:
    """Create a group with the voters Ana and Ben, in whose lunch poll Zed has voted."""
    ana, ben, zed = world.get_actors("ana", "ben", "zed")
    await ana.send(f"/group create Tea {options}")
    if not options:
        await ana.send("/join government")
    await ben.send("/join" if options else "/join private sector")
    await ana.send('/poll "Lunch?" Pizza, Salad')
    await zed.click("Pizza", on="P-1")
    assert (await read_member(world, "zed")).is_non_voting_member


async def read_member(world: World, name: str) -> Member:
    members = await world.read_db(lambda tx: memberships.list_current(tx, 1))
    return next(member for member in members if member.name == name)


async def count_voters(world: World) -> int:
    return await world.read_db(lambda tx: voter_rolls.count_eligible_voters(tx, 1).total())


@pytest.mark.postgres
async def test_everyday_acts_give_no_vote(world: World) -> None:
    await start(world)
    ana, zed, xia = world.get_actors("ana", "zed", "xia")
    await xia.send('/remind me "Dentist" tomorrow')
    await xia.send('/poll "Drinks?" Tea, Coffee')
    assert "represent" not in (await zed.click("Coffee", on="P-2")).text
    await zed.click("Salad", on="P-1")
    await world.get_actor("cat").send('/action "Order cake"')
    await ana.send('/consensus "Meet monthly?"')
    await zed.send('/object P-3 "Just a thought" kind:concern')
    await zed.click("Object", on="P-3", expect="any")
    assert await count_voters(world) == 2
    assert "cat (observer), xia (observer), zed (observer)" in (await ana.send("/member list")).text
    assert "Your role" not in (await zed.send("/inbox")).text
    await world.advance(days=8)
    assert "Salad. 1 vote" in (await ana.send("/poll show P-1")).text
    assert "1 was notified and silent" in (await ana.send("/poll show P-3")).text
    assert "intact" in (await ana.send("/audit verify")).text


@pytest.mark.parametrize(
    ("name", "line"),
    [
        ("zed", "/vote P-2 agree"),
        ("zed", '/object P-2 "Too often"'),
        ("zed", "/objection support O-1 confirmed:yes"),
        ("zed", '/consensus "Hire Sam?"'),
        ("zed", "/join civil society"),
        ("ana", "/member add @zed"),
        ("ana", "/member approve @zed"),
        ("ana", "/member add @zed government"),
        ("ana", "/member import @zed, government"),
        ("ana", "/member add @zed role:facilitator until:2028-01-01"),
        ("ana", "/member import @zed, government, facilitator"),
        ("ana", "/member move @zed government"),
        ("ana", "/member role @zed member"),
        ("ana", "/member role @zed facilitator"),
    ],
)
async def test_non_voting_member_becomes_a_voter(world: World, name: str, line: str) -> None:
    await start(world)
    ana, ben = world.get_actors("ana", "ben")
    await ana.send('/consensus "Meet monthly?"')
    await ben.send('/object P-2 "Too seldom"')
    await world.get_actor(name).send(line)
    assert await count_voters(world) == 3
    assert "of 3" in (await ana.send("/poll show P-2")).text
    assert "intact" in (await ana.send("/audit verify")).text


async def test_join_gives_the_vote_without_stakeholder_groups(world: World) -> None:
    await start(world, "stakeholders:none")
    await world.get_actor("zed").click("Join")
    assert await count_voters(world) == 3


@pytest.mark.parametrize(
    "line", ["/member role @zed observer", "/member role @zed facilitator vote:no", "/group settings joining:approved"]
)
async def test_no_act_overrules_a_coordinator(world: World, line: str) -> None:
    await start(world)
    ana, zed = world.get_actors("ana", "zed")
    await ana.send(line)
    await ana.send('/consensus "Meet monthly?"')
    await zed.click("Agree", on="P-2", expect="refusal")
    await zed.click("Object", on="P-2", expect="refusal")
    await zed.send('/object P-2 "Too often"', expect="refusal")
    assert await count_voters(world) == 2


@pytest.mark.postgres
async def test_vote_waits_for_approval(world: World) -> None:
    await start(world)
    ana, zed = world.get_actors("ana", "zed")
    await ana.send("/group settings joining:approved")
    await zed.send("/join government")
    assert await count_voters(world) == 2
    assert "zed has asked to become a voting member" in (await ana.send("/inbox")).text
    await ana.send("/member approve @zed")
    assert await count_voters(world) == 3


async def test_secret_ballot_asks_first(world: World) -> None:
    await start(world)
    ana, zed = world.get_actors("ana", "zed")
    await ana.send('/poll "Hire Sam?" votes:secret')
    assert "not counted yet" in (await zed.click("Yes", on="P-2", expect="refusal")).text
    assert await count_voters(world) == 2
    assert "secret vote has been recorded" in (await zed.click("Government")).text


async def test_fixed_roll_stays_fixed(world: World) -> None:
    await start(world)
    ana, ben, zed = world.get_actors("ana", "ben", "zed")
    await world.get_actor("cat").send("/join civil society")
    await ana.send('/poll "Meet monthly?"')
    for voter in (ana, ben, world.get_actor("cat")):
        await voter.send("/vote P-2 yes")
    await world.advance(days=8)
    await ana.send('/poll "Rent the hall?"')
    assert "Join for future polls" in (await zed.click("Yes", on="P-3", expect="refusal")).text
    for late in (zed, world.get_actor("xia")):
        assert "] Join" in (await late.send('/object P-3 "Too dear"', expect="refusal")).text
    assert await count_voters(world) == 3


@pytest.mark.parametrize("line", ["/join civil society", "/rotation join"])
async def test_voter_who_represents_nobody_gets_no_turn_unasked(world: World, line: str) -> None:
    await start(world)
    ana, zed = world.get_actors("ana", "zed")
    await ana.send('/consensus "Meet monthly?"')
    await zed.click("Agree", on="P-2")
    await ana.send('/rotation create facilitator "every monday"')
    for viewer in (ana, zed):
        shown = (await viewer.send("/rotation show")).text
        assert shown.count("zed") == shown.count("zed gets no turns until") == 1
    await zed.send(line)
    assert "· zed" in (await ana.send("/rotation show")).text


async def test_voters_take_turns_where_nobody_represents_anybody(world: World) -> None:
    ana, zed = world.get_actors("ana", "zed")
    await ana.send("/group create Tea")
    await ana.send('/consensus "Meet monthly?"')
    await zed.click("Agree", on="P-1")
    await ana.send('/rotation create facilitator "every monday"')
    assert "· zed" in (await ana.send("/rotation show")).text


async def test_accepted_turn_stays_when_others_choose_stakeholder_groups(world: World) -> None:
    ana, zed = world.get_actors("ana", "zed")
    await ana.send("/group create Tea")
    await zed.send('/consensus "Meet monthly?"')
    await ana.send('/rotation create facilitator "every monday"')
    await ana.send("/rotation leave")
    await zed.send("/rotation accept T-1")
    await ana.send("/join government")
    await ana.send("/member add @ben private sector")
    await world.advance(days=1)
    holders = await world.read_db(lambda tx: turns.list_for_rotation(tx, 1)[0].holder_numbers)
    assert holders == [(await read_member(world, "zed")).participant_number]


async def test_rotation_names_those_without_a_vote(world: World) -> None:
    await start(world)
    ana = world.get_actor("ana")
    await ana.send('/rotation create facilitator "every monday"')
    assert "zed has no vote" in (await ana.send("/rotation show section:order")).text


@pytest.mark.postgres
async def test_opting_out_outlasts_choosing_a_stakeholder_group(world: World) -> None:
    await start(world)
    ana, zed = world.get_actors("ana", "zed")
    await zed.send('/consensus "Meet monthly?"')
    await ana.send('/rotation create facilitator "every monday"')
    await zed.send("/rotation leave")
    await zed.send("/join civil society")
    assert "· zed" not in (await ana.send("/rotation show")).text


@pytest.mark.parametrize(
    ("line", "label"),
    [('/action "Order cake" @cat', "Add and assign"), ('/remind @cat "Cake" tomorrow', "Add and remind")],
)
async def test_whoever_a_coordinator_adds_is_a_voter(world: World, line: str, label: str) -> None:
    ana = world.get_actor("ana")
    await ana.send("/group create Tea")
    await ana.send(line, expect="refusal")
    await ana.click(label)
    assert (await read_member(world, "cat")).is_voter


@pytest.mark.parametrize(
    ("line", "values"),
    [
        ("/action add", {"text": "Order cake"}),
        ("/reminder add", {"text": "Dentist", "when": "tomorrow"}),
        ("/poll open", {"question": "Drinks?", "options": "Tea\nCoffee"}),
        ("/poll ask", {"question": "Any news?"}),
        ("/vote P-1", {"choice": "Salad"}),
    ],
)
async def test_stranger_uses_an_everyday_form_without_joining(world: World, line: str, values: dict[str, str]) -> None:
    await start(world)
    xia = world.get_actor("xia")
    await xia.submit_form(await xia.open_form(line), **values)
    assert (await read_member(world, "xia")).is_non_voting_member

    await world.get_actor("ana").send("/group settings joining:approved")
    assert (await world.get_actor("yan").send(line, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


@pytest.mark.parametrize(("line", "label"), [("/member list", "Give zed a vote"), ("/member show @zed", "Give a vote")])
async def test_one_button_gives_the_vote_and_undo_takes_it_back(world: World, line: str, label: str) -> None:
    await start(world)
    ana, ben = world.get_actors("ana", "ben")
    assert label not in (await ben.send(line)).text
    await ana.send(line)
    await ana.click(label)
    assert (await read_member(world, "zed")).is_voter
    await ana.click("Undo")
    zed = await read_member(world, "zed")
    assert zed.is_non_voting_member
    assert zed.is_new(world.now), "nobody vouches for them any more"


async def test_coordinator_chooses_a_first_stakeholder_group_except_for_staff(world: World) -> None:
    await start(world)
    ana = world.get_actor("ana")
    await ana.send("/member add @cat")
    await ana.send("/member add @sam role:facilitator vote:no")
    for name, is_offered in {"cat": True, "zed": True, "sam": False}.items():
        assert bool((await ana.open_form(f"/member edit @{name}")).find_field("stakeholder")) is is_offered


async def test_role_form_does_not_make_them_staff(world: World) -> None:
    await start(world)
    form = await world.get_actor("ana").open_form("/member role @zed")
    assert {field.name: field.value for field in form.fields}["+vote"] == "vote"


@pytest.mark.parametrize("line", ['/poll "Rent it?"', '/consensus "Rent it?"', '/agreed "Rent it" present:all'])
async def test_card_of_a_lone_voter_counts_the_non_voting_members(world: World, line: str) -> None:
    ana, xia, zed = world.get_actors("ana", "xia", "zed")
    await ana.send("/group create Tea")
    await zed.send('/remind me "Dentist" tomorrow')
    assert "1 observer has no vote" in (await ana.send(line)).get_post()
    assert "2 observers have no vote" in (await xia.send('/remind me "Dentist" tomorrow')).get_post()
    assert "no vote" not in (await zed.send("/join government")).get_post()


@pytest.mark.parametrize("line", ["/member role @zed observer", "/member add @zed role:observer"])
async def test_quorum_ignores_an_observer_who_never_had_a_vote(world: World, line: str) -> None:
    await start(world)
    await world.advance(hours=1)
    await world.get_actor("ana").send(line)
    assert (await read_member(world, "zed")).role is Role.OBSERVER
    assert await world.read_db(lambda tx: count_quorum_base(tx, 1, world.now, world.now, cap=0)) == 2


async def test_declined_request_gives_no_vote(world: World) -> None:
    await start(world)
    ana, zed = world.get_actors("ana", "zed")
    await ana.send("/group settings joining:approved")
    await zed.send('/consensus "Hire Sam?"', expect="refusal")
    await zed.send("/join government")
    await world.advance(hours=1)
    await ana.send("/member approve @zed decline:yes")
    assert await world.read_db(lambda tx: count_quorum_base(tx, 1, world.now, world.now, cap=0)) == 2


async def test_only_the_role_gives_a_vote_where_membership_is_by_role(world: World) -> None:
    ana, ben, zed = world.get_actors("ana", "ben", "zed")
    await ben.add_platform_role("@delegates")
    await ana.send('/group create Tea stakeholders:"@delegates, ngo"')
    await ana.send("/group settings joining:open")
    await zed.send('/remind me "Dentist" tomorrow')
    await ana.send("/group settings joining:roles")
    await ana.send('/consensus "Meet monthly?"')
    for line in ("/vote P-1 agree", '/object P-1 "No"', "/join ngo", "/join ngo role:observer", '/consensus "Hire?"'):
        assert (await zed.send(line, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED

    await zed.add_platform_role("@delegates")
    await zed.send("/vote P-1 agree")
    assert (await read_member(world, "zed")).stakeholder == "delegates"
    await zed.remove_platform_role("@delegates")
    assert not (await read_member(world, "zed")).is_voter
    assert "intact" in (await ana.send("/audit verify")).text


@pytest.mark.parametrize("line", ['/agreed "Hire Sam" present:all', "/charter propose balanced confirmed:yes"])
async def test_other_proposals_ask_them_to_join(world: World, line: str) -> None:
    await start(world)
    zed = world.get_actor("zed")
    assert (await zed.send(line, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert await count_voters(world) == 2


async def test_objection_to_a_poll_that_decides_nothing_gives_no_vote(world: World) -> None:
    await start(world)
    ana, zed = world.get_actors("ana", "zed")
    await ana.send('/poll "Picnic?" method:consent binding:no')
    await zed.submit_form(await zed.open_form("/object P-2"), text="Rain")
    assert await count_voters(world) == 2


@pytest.mark.parametrize("command", ["challenge", "appeal", "minority"])
async def test_they_cannot_contest_a_decision(world: World, command: str) -> None:
    await start(world)
    ana, zed = world.get_actors("ana", "zed")
    await ana.send('/agreed "Meet monthly" present:all')
    await world.advance(days=8)
    assert "Only voting members" in (await zed.send(f'/decision {command} D-1 "Wrong"', expect="refusal")).text


async def test_written_answer_gives_no_vote(world: World) -> None:
    await start(world)
    ana, xia = world.get_actors("ana", "xia")
    await ana.send('/poll ask "Any news?"')
    await xia.submit_form(await xia.open_form("/answer P-2"), text="None")
    assert (await read_member(world, "xia")).is_non_voting_member


async def test_secret_quick_poll_asks_its_author_and_others_to_join(world: World) -> None:
    await start(world)
    ana, xia, zed = world.get_actors("ana", "xia", "zed")
    await xia.send('/poll "Drinks?" Tea, Coffee votes:secret', expect="refusal")
    await xia.click("Government")
    await xia.send("/vote P-2 Tea")
    await zed.send("/vote P-2 Tea", expect="refusal")
    assert await count_voters(world) == 3
    await world.advance(days=8)
    assert "intact" in (await ana.send("/audit verify")).text


@pytest.mark.parametrize(
    ("name", "line"), [("zed", "/member leave"), ("ana", "/member remove @zed reason:Spam confirmed:yes")]
)
async def test_undoing_a_departure_gives_no_vote(world: World, name: str, line: str) -> None:
    await start(world)
    await world.get_actor(name).send(line)
    await world.get_actor(name).click("Undo")
    assert (await read_member(world, "zed")).is_non_voting_member


async def test_election_makes_them_a_voter_and_not_staff(world: World) -> None:
    await start(world)
    ana, ben, zed = world.get_actors("ana", "ben", "zed")
    await ana.send("/group modules on:elections")
    await ana.send(OPEN_ELECTION_LINE.replace("coordinator seats:2", "facilitator"))
    await ben.send("/election nominate @zed")
    await nominate_selves(zed)
    await world.advance(hours=1)
    for voter in (ana, ben):
        await voter.send("/vote P-3 yes")
    await world.advance(hours=1)
    elected = await read_member(world, "zed")
    assert (elected.role, elected.is_voter) == (Role.FACILITATOR, True)


async def test_listed_voter_who_first_answers_a_quick_poll_keeps_both_votes(world: World) -> None:
    await start(world)
    ana, kaja = world.get_actors("ana", "Kaja Petersen")
    await ana.send("/member import Kaja Petersen, government")
    await kaja.click("Salad", on="P-1")
    await ana.send("/inbox")
    await ana.click("Confirm identity")
    assert (await read_member(world, "Kaja Petersen")).is_voter
    assert "You voted Salad" in (await kaja.send("/poll show P-1")).text


async def test_merging_with_a_voters_account_leaves_one_vote(world: World) -> None:
    await start(world)
    ana, xia = world.get_actors("ana", "xia")
    await ana.send('/poll "Hire Sam?"')
    await xia.send("/vote P-2 yes")
    event = world.simulation.users.make_member_status_request("zed")
    people = f"{make_console_account('zed')}|{make_console_account('xia')}"
    await world.dispatch(replace(event, path="workspace renamed", arguments={"people": people}), expect="success")
    assert await count_voters(world) == 3
    await xia.send("/join civil society")
    await xia.send("/vote P-2 no")
    await world.advance(days=8)
    assert "0 in favour and 1 against" in (await ana.send("/poll show P-2")).text
