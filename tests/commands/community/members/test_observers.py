"""An observer takes part in everything except decisions, and a coordinator's choice of the role sticks."""

from datetime import timedelta

import pytest

from bot.domain.members import Role
from bot.framework.commands import Permission
from commands.polls.selectors.quorum import count_quorum_base
from storage.members import memberships
from storage.members.memberships import Member
from tests.support.harness import Actor, World
from tests.support.snapshot import cached_setup

OPEN_TO_OBSERVERS = {
    "action": "add assign cancel decline done edit import note remind reopen take",
    "agenda": "add edit postpone remove",
    "answer": "remove",
    "audit": "show verify",
    "comment": "delete edit reply",
    "digest": "show subscribe unsubscribe",
    "disclose": "",
    "election": "nominate withdraw",
    "glossary": "add edit remove",
    "library": "",
    "meeting": "apologies cancel confirm date edit rsvp series",
    "member": "accept away back claim decline invitation list profile resign show",
    "minority": "delete",
    "minutes": "add remove write",
    "new": "",
    "note": "delete edit",
    "objection": "respond support",
    "poll": "absent add ask cancel choose close edit extend hide remind remove reopen reschedule series start",
    "reminder": "add cancel dismiss done edit list mute snooze",
    "rotation": "accept decline swap",
    "subgroup": "list",
    "webhook": "list",
}
"""The commands that an observer can use. Each that could touch a decision refuses her in its own guard."""
CLOSED_TO_OBSERVERS = {
    "appeal": "support",
    "charter": "kind propose",
    "decision": "accept appeal challenge minority respond",
    "liaison": "claim decline offer respond withdraw",
    "member": "recall",
    "rotation": "optout volunteer",
}
"""The commands of voters. Those of officers are closed too."""
OPEN_TO_ANYONE = {
    "account": "email link signout unlink",
    "answer": "add",
    "email": "reply",
    "group": "allow create",
    "meeting": "order speak",
    "member": "join leave",
    "objection": "maintain raise resolve withdraw",
    "poll": "recuse vote",
    "privacy": "erase keep",
    "settings": "",
    "token": "add revoke",
    "undo": "",
}
"""The commands that change something and need no membership, so that their handlers decide."""
MADE_BY_COORDINATOR = [
    "ana: /member add @oda role:observer",
    "ana: /member add @oda vote:no",
    "ana: /member import @oda, observer",
    "oda: /join; ana: /member role @oda observer",
    "oda: /join; ana: /member role @oda member vote:no",
    "oda: /join role:observer; ana: /member role @oda observer",
    'oda: /remind me "Dentist" tomorrow; ana: /member role @oda observer',
    "ana: /member add @oda role:facilitator vote:no; oda: /member resign",
    "ana: /member add @oda role:observer; ana: /member role @oda member; ana: Undo",
    "ana: /group settings joining:approved; oda: /join; ana: /member approve @oda role:observer",
    "ana: /group settings joining:approved; oda: /join; ana: /member add @oda role:observer",
]
MADE_BY_HERSELF = [
    'oda: /remind me "Dentist" tomorrow',
    "oda: /join role:observer",
    "ana: /member add @oda; oda: /join role:observer",
    "oda: /join role:observer; ana: /member role @oda member; ana: Undo",
    "ana: /member add @oda role:observer; ana: /member role @oda member; oda: /join role:observer",
]
ONE_OF_EACH_KIND = [MADE_BY_COORDINATOR[0], *MADE_BY_HERSELF[:2]]
TIME_POLL = '/poll "When?" method:availability options:"20 january 9:00 | 21 january 9:00"'


def list_paths(verbs_by_noun: dict[str, str]) -> set[str]:
    return {f"{noun} {verb}".strip() for noun, verbs in verbs_by_noun.items() for verb in verbs.split() or [""]}


@cached_setup
async def create_established_group(world: World) -> None:
    """Create a group with the voters Ana, Ben and Cleo, which has made its first decision."""
    ana, *others = world.get_actors("ana", "ben", "cleo")
    await ana.send("/group create Tea stakeholders:none rules:majority")
    await ana.send("/member add @ben @cleo")
    await ana.send('/poll "First?"')
    for voter in (ana, *others):
        await voter.send("/vote P-1 yes")
    await world.advance(days=8)


async def play(world: World, steps: str) -> None:
    for step in steps.split("; "):
        name, line = step.split(": ", 1)
        actor = world.get_actor(name)
        await (actor.send(line) if line.startswith("/") else actor.click(line))


async def start(world: World, steps: str) -> list[Actor]:
    """Make Oda an observer by some steps, and return Ana and her."""
    await create_established_group(world)
    await play(world, steps)
    if "joining:approved" in steps:
        await play(world, "ana: /group settings joining:open")
    assert (await read_oda(world)).is_observer
    return world.get_actors("ana", "oda")


async def read_oda(world: World) -> Member:
    members = await world.read_db(lambda tx: memberships.list_current(tx, 1))
    return next(member for member in members if member.name == "oda")


async def test_every_command_is_declared_open_or_closed_to_observers(world: World) -> None:
    commands = [handler.command for handler in world.app.engine.registry.commands.values()]

    def find(permission: Permission) -> set[str]:
        return {command.path for command in commands if command.permission is permission}

    reads = {command.path for command in commands if command.read_only}
    assert find(Permission.OBSERVER) == list_paths(OPEN_TO_OBSERVERS)
    assert find(Permission.MEMBER) == list_paths(CLOSED_TO_OBSERVERS)
    assert find(Permission.ANYONE) - reads == list_paths(OPEN_TO_ANYONE)


@pytest.mark.parametrize("steps", ONE_OF_EACH_KIND)
async def test_closed_commands_refuse_every_kind_of_observer(world: World, steps: str) -> None:
    ana, oda = await start(world, steps)
    await ana.send("/group modules on:liaisons")
    await ana.send('/rotation create facilitator "every monday"')
    for path in sorted(list_paths(CLOSED_TO_OBSERVERS)):
        line = f"/{path} T-1" if path == "rotation volunteer" else f"/{path}"  # Alone, it shows the rotation.
        refusal = await oda.send(line, expect="refusal")
        assert "Only voting members" in refusal.text or "Observers do not have permission" in refusal.text, path
    assert (await read_oda(world)).is_observer


@pytest.mark.slow
@pytest.mark.parametrize("steps", ONE_OF_EACH_KIND)
async def test_observer_takes_part_in_what_decides_nothing(world: World, steps: str) -> None:
    ana, oda = await start(world, steps)
    await ana.send(TIME_POLL)
    await oda.send('/poll "Lunch?" Soup, Salad')
    await oda.send('/poll ask "Any news?"')
    await ana.send('/action "Book a room" nobody')
    await ana.send("/group modules on:meetings", expect="any")
    for line in (
        '/action note A-1 "The hall is free."',
        '/remind "Bring tea" tomorrow to:@ben',
        '/meeting schedule "Call" "in 2 days"',
        "/vote P-2 1",
        "/vote P-3 Soup",
        '/answer P-4 "None."',
        "/poll add P-3 Stew",
        "/poll close P-3",
        "/action take A-1",
        '/action "Draft the guide" @oda friday',
        '/comment P-2 "Mornings are best."',
    ):
        await oda.send(line)
    assert (await read_oda(world)).is_observer
    assert "oda (observer)" in (await ana.send("/member list")).text
    assert "is an observer" in (await ana.send("/member show @oda")).text
    assert "You are an observer" in (await oda.send("/member show")).text
    assert "intact" in (await ana.send("/audit verify")).text


@pytest.mark.parametrize("steps", ONE_OF_EACH_KIND)
@pytest.mark.parametrize("setting", ["votes:secret", "quorum:2"])
async def test_secret_or_quorum_closes_a_quick_poll(world: World, steps: str, setting: str) -> None:
    ana, oda = await start(world, steps)
    await ana.send(f'/poll "Picnic?" binding:no {setting}')
    await oda.send("/vote P-2 yes", expect="refusal")
    await oda.send(f'/poll "Drinks?" binding:no {setting}', expect="refusal")
    assert (await read_oda(world)).is_observer


@pytest.mark.parametrize("rules", ["majority votes:organisation", "w3c-vote"])
async def test_observer_takes_no_seat_in_a_non_binding_poll(world: World, rules: str) -> None:
    ana, oda = world.get_actors("ana", "oda")
    await ana.send(f"/group create Tea stakeholders:none rules:{rules}")
    await ana.send("/member add @ben affiliation:Benco")
    await ana.send("/member add @oda role:observer affiliation:Benco")
    await ana.send('/poll "Shall we?" binding:no method:consent')
    await oda.send("/vote P-1 agree", expect="refusal")
    await oda.send('/object P-1 "No."', expect="refusal")

    await oda.send(TIME_POLL)
    await oda.send('/poll "Lunch?" Soup, Salad binding:no')
    await oda.send('/poll ask "Any news?"')
    for line in ("/vote P-2 1", "/vote P-3 Soup", '/answer P-4 "None."'):
        await oda.send(line)


@pytest.mark.parametrize(
    ("roster", "has_vote"),
    [
        ("@oda, , Larch", False),
        ("Name,Organisation | @oda,Larch", False),
        ("Name,Role,Organisation | @oda,,Larch", False),
        ("Name,Role,Organisation | @oda,member,Larch", True),
        ("Name,Voting,Organisation | @oda,yes,Larch", True),
    ],
)
@pytest.mark.parametrize("has_left", [False, True])
async def test_roster_gives_an_observer_a_vote_only_if_it_says_so(
    world: World, roster: str, *, has_vote: bool, has_left: bool
) -> None:
    ana, oda = await start(world, MADE_BY_COORDINATOR[0])
    if has_left:
        await oda.send("/member leave")
    await ana.send(f'/member import "{roster}" send:yes')
    member = await read_oda(world)
    assert (member.has_vote, member.is_vote_withheld, member.affiliation) == (has_vote, not has_vote, "Larch")


async def test_old_button_for_approving_as_an_observer_takes_no_vote_away(world: World) -> None:
    await create_established_group(world)
    await play(world, "ana: /group settings joining:approved; oda: /join; ana: /member approve @oda")
    await world.get_actor("ana").send("/member approve @oda role:observer", expect="refusal")
    assert (await read_oda(world)).is_voter


async def test_adding_an_observer_offers_to_give_her_a_vote(world: World) -> None:
    ana, _ = await start(world, MADE_BY_COORDINATOR[0])
    await ana.send("/member add @oda", expect="refusal")
    await ana.click("Give a vote")
    assert (await read_oda(world)).is_voter


async def test_both_kinds_of_observer_are_listed_with_their_stakeholder_group(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send("/group create Tea votes:organisation")
    await ana.send("/member add @ben government affiliation:Benco")
    await play(world, 'oda: /remind me "Dentist" tomorrow; ana: /member edit @oda stakeholder:government')
    assert (await ana.send("/member list")).text.count("Government") == 1


async def test_observers_poll_gets_no_quorum_later(world: World) -> None:
    _, oda = await start(world, MADE_BY_COORDINATOR[0])
    await oda.send('/poll "Picnic?" binding:no')
    assert "cannot have a quorum" in (await oda.send("/poll edit P-2 quorum:2", expect="refusal")).text


@pytest.mark.parametrize("steps", MADE_BY_COORDINATOR)
async def test_coordinators_choice_sticks(world: World, steps: str) -> None:
    ana, oda = await start(world, steps)
    await ana.send('/poll "Meet monthly?" method:consent')
    for line in ("/vote P-2 agree", '/object P-2 "No."', '/poll "My motion?"', '/consensus "Mine?"'):
        await oda.send(line, expect="refusal")
    for line in ("/join", "/member leave", "/join role:observer", "/member leave", "/join", "/join role:member"):
        await oda.send(line)
    await ana.send("/member approve all:yes")
    assert (await read_oda(world)).is_observer

    await ana.send("/member approve @oda")
    assert (await read_oda(world)).is_voter
    assert "intact" in (await ana.send("/audit verify")).text


@pytest.mark.parametrize("steps", MADE_BY_HERSELF)
async def test_observer_by_her_own_choice_can_become_a_voter(world: World, steps: str) -> None:
    _, oda = await start(world, steps)
    await oda.send("/join")
    assert (await read_oda(world)).is_voter


@pytest.mark.parametrize("line", ['/object P-2 "Too often."', '/poll "My motion?"'])
async def test_whoever_chose_to_observe_is_asked_before_a_decision_makes_her_a_voter(world: World, line: str) -> None:
    _, oda = await start(world, 'oda: /join role:observer; ana: /consensus "Meet monthly?"')
    await oda.send(line, expect="refusal")
    assert (await read_oda(world)).is_observer
    await oda.click("Join")
    assert (await read_oda(world)).is_voter


async def test_changing_a_detail_gives_no_vote(world: World) -> None:
    _, oda = await start(world, "oda: /join role:observer")
    await oda.send("/join affiliation:Larch")
    assert (await read_oda(world)).is_observer


async def test_demoted_proposer_no_longer_manages_her_proposal(world: World) -> None:
    _, oda = await start(world, 'oda: /join; oda: /poll "Adopt it?" method:consent; ana: /member role @oda observer')
    await play(world, 'ben: /object P-2 "Too dear."')
    for line in ("/poll cancel P-2", '/poll edit P-2 "Drop it?"', "/poll close P-2", '/objection respond O-1 "No."'):
        assert "facilitator" in (await oda.send(line, expect="refusal")).text


async def test_observer_cannot_support_an_objection_to_a_decision(world: World) -> None:
    _, oda = await start(world, MADE_BY_COORDINATOR[0])
    await play(world, 'ana: /poll "Adopt it?" method:consent; ben: /object P-2 "Too dear."')
    await oda.send("/objection support O-1 confirmed:yes", expect="refusal")


@pytest.mark.parametrize("steps", ONE_OF_EACH_KIND)
async def test_only_voters_and_officers_read_statements_of_interest(world: World, steps: str) -> None:
    ana, oda = await start(world, steps)
    await play(world, 'ana: /group modules on:disclosures; ben: /disclose "I advise two providers."')
    for line in ("/member show @ben", "/audit show", "/search providers"):
        assert "two providers" not in (await oda.send(line, expect="any")).text
    await ana.send("/member role @oda facilitator vote:no")
    assert "two providers" in (await oda.send("/member show @ben")).text


async def test_staff_answer_a_time_poll(world: World) -> None:
    await create_established_group(world)
    await play(world, f"ana: /member add @oda role:facilitator vote:no; ana: {TIME_POLL}; oda: /vote P-2 1")
    assert not (await read_oda(world)).has_vote


@pytest.mark.parametrize(
    ("line", "role"),
    [
        ("/member add @oda", Role.MEMBER),
        ("/member add @oda role:facilitator", Role.FACILITATOR),
        ("/member add @oda role:observer", Role.OBSERVER),
    ],
)
async def test_adding_an_applicant_admits_her(world: World, line: str, role: Role) -> None:
    await create_established_group(world)
    await play(world, 'ana: /group settings joining:approved; ana: /poll "Adopt it?" method:consent; oda: /join')
    assert "Added: oda" in (await world.get_actor("ana").send(line)).text
    oda = await read_oda(world)
    assert (oda.is_active, oda.role) == (True, role)
    voter_count = await world.read_db(lambda tx: count_quorum_base(tx, 1, world.now, world.now, cap=0))
    assert voter_count == (3 if role is Role.OBSERVER else 4)
    assert "intact" in (await world.get_actor("ana").send("/audit verify")).text


async def test_request_to_join_can_be_approved_without_a_vote(world: World) -> None:
    await create_established_group(world)
    await play(world, "ana: /group settings joining:approved; oda: /join; ana: /inbox")
    assert "as an observer" in (await world.get_actor("ana").click("Approve as observer")).text
    assert (await read_oda(world)).is_vote_withheld


async def test_platform_role_for_observers_gives_no_vote(world: World) -> None:
    await create_established_group(world)
    ana, oda = world.get_actors("ana", "oda")
    await world.get_actor("ben").add_platform_role("@delegates")
    await world.get_actor("pia").add_platform_role("@guests")
    await ana.send("/member add @delegates")
    await ana.send("/member add @guests role:observer")
    await oda.add_platform_role("@guests")
    await oda.send("/inbox")
    assert (await read_oda(world)).is_vote_withheld
    await oda.add_platform_role("@delegates")
    assert (await read_oda(world)).is_voter

    await ana.send("/member role @oda observer")
    await oda.send("/member leave")
    await oda.remove_platform_role("@delegates")
    await oda.add_platform_role("@delegates")
    assert (await read_oda(world)).is_observer
    assert "intact" in (await ana.send("/audit verify")).text


@pytest.mark.slow
@pytest.mark.postgres
async def test_month_of_five_voters_and_ten_observers(world: World) -> None:
    voters = world.get_actors("ana", "ben", "cleo", "dan", "eve")
    observers = world.get_actors("oda", "oli", "ola", "omar", "ona", "ora", "oren", "orla", "oscar", "otto")
    ana = voters[0]
    await ana.send("/group create Tea stakeholders:none rules:majority zone:UTC")
    await ana.send("/group modules on:meetings", expect="any")
    await ana.send("/member add @ben @cleo @dan @eve")
    await ana.send(f"/member add {' '.join(f'@{each.name}' for each in observers[:6])} role:observer")
    for observer in observers[6:8]:  # The last two only ever answer polls.
        await observer.send("/join role:observer")

    for week in range(4):
        time_poll, motion = f"P-{2 * week + 1}", f"P-{2 * week + 2}"
        scribe, helper = observers[3 * week], observers[week + 1]
        early, late = (f"{world.now + timedelta(days=2):%Y-%m-%d} {hour}:00" for hour in (9, 15))
        await observers[week].send(f'/poll "Call {week}?" method:availability options:"{early} | {late}"')
        for person in voters + observers:
            await person.send(f"/vote {time_poll} {1 if person in voters else 2}")
        assert "15:00" in (await observers[week].send(f"/poll close {time_poll}")).get_poll_outcome()

        await ana.send(f'/meeting schedule "Call {week}" "{late}"')
        await helper.send(f'/agenda add M-{week + 1} "Outreach {week}"')
        await world.advance(days=3)
        await scribe.send(
            f'/minutes write M-{week + 1} who:all notes:"We met {week}." actions:"{helper.name} to draft part {week}"'
            " confirmed:yes"
        )
        await helper.send(f"/action done A-{2 * week + 1}")
        await ana.send(f'/action "Book room {week}" nobody')
        await scribe.send(f"/action take A-{2 * week + 2}")

        assert "0 of 5" in (await ana.send(f'/poll "Adopt part {week}?" closes:"in 3 days"')).get_post()
        for voter in voters:
            await voter.send(f"/vote {motion} {'yes' if voter in voters[:3] else 'no'}")
        for observer in observers[:6]:
            await observer.send(f"/vote {motion} no", expect="refusal")
        await helper.send(f'/comment {motion} "I would wait."')
        await world.advance(days=4)
        assert "Passed, 3 to 2" in (await ana.send(f"/poll show {motion}")).text
        assert await world.read_db(lambda tx: count_quorum_base(tx, 1, world.now, world.now, cap=0)) == 5

    assert (await ana.send("/member list")).text.count("(observer)") == 10
    assert "intact" in (await ana.send("/audit verify")).text
