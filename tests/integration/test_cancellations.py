"""Commands that end, move or replace something name it, give the reason, notify those affected, and can be undone."""

import pytest

from bot.domain.notifications import DEFAULT_NOTIFICATION_HOUR
from bot.frozen import frozen
from commands import FEATURES
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.snapshot import cached_setup

REASON = "Plans have changed"
POLL = ('ana: /poll "Adopt the plan?" "in 5 days"', "ben: /vote P-1 yes")
OBJECTION = ('ana: /call "Adopt the plan" "in 5 days"', 'ben: /object P-1 "It costs too much"')
ACTION_ITEM = ('ana: /action "Write the report" @ben friday',)
MEETING = ('ana: /meet "Monthly call" "every thursday 14:00"', "ben: /meeting rsvp M-1 attending")
ROTATION = ('ana: /rotation create "host" "every monday" pool:"civil society"', "dan: /rotation accept")
LIAISON_REQUEST = ('ana: /liaison send "Host the meeting" who:anybody', "ben: /liaison claim Q-1")
SUBGROUP = (
    "dan #team: /group create Team",
    "dan #team: /subgroup apply Tea",
    "ana: /subgroup approve Team",
)


@frozen
class CancellationCase:
    """A command that ends something, with its set-up and its expected effects."""

    setup: tuple[str, ...]
    line: str
    expected_name: str
    """Text that the reply must contain."""
    show_line: str
    """A command that displays the affected entity."""
    notified: str = ""
    """The member whose inbox must change, if any."""


CASES = {
    "action done": CancellationCase(
        ACTION_ITEM, f'ana: /action done A-1 "{REASON}"', "Write the report", "/action A-1", "ben"
    ),
    "action cancel": CancellationCase(
        ACTION_ITEM, f'ana: /action cancel A-1 "{REASON}"', "Write the report", "/action A-1", "ben"
    ),
    "action edit": CancellationCase(
        ACTION_ITEM, "ana: /action edit A-1 monday", "Write the report", "/action A-1", "ben"
    ),
    "liaison withdraw": CancellationCase(
        LIAISON_REQUEST, f'ana: /liaison withdraw Q-1 "{REASON}"', "Host the meeting", "/liaison Q-1", "ben"
    ),
    "liaison decline": CancellationCase(
        LIAISON_REQUEST, f'ben: /liaison decline Q-1 "{REASON}"', "Host the meeting", "/liaison Q-1"
    ),
    "liaison accept": CancellationCase(
        (*LIAISON_REQUEST, 'ben: /liaison respond Q-1 "Room 4"'),
        "ana: /liaison accept Q-1",
        "Host the meeting",
        "/liaison Q-1",
        "ben",
    ),
    "subgroup remove": CancellationCase(SUBGROUP, "ana: /subgroup remove Team", "Team", "/subgroup list", "dan"),
    "glossary remove": CancellationCase(
        ('ben: /glossary add PDP "How policy is made"',), "ana: /glossary remove PDP", "PDP", "/glossary"
    ),
    "meeting cancel": CancellationCase(
        MEETING, f'ana: /meeting cancel M-1 "{REASON}" series:no', "Monthly call", "/meeting M-1", "ben"
    ),
    "meeting edit": CancellationCase(
        MEETING, f'ana: /meeting edit M-1 15:00 reason:"{REASON}" series:no', "Monthly call", "/meeting M-1", "ben"
    ),
    "agenda remove": CancellationCase(
        (*MEETING, 'ben: /agenda add M-1 "The budget"'),
        f'ana: /agenda remove M-1 "the budget" reason:"{REASON}"',
        "The budget",
        "/meeting M-1",
        "ben",
    ),
    "member leave": CancellationCase(POLL, "ben: /member leave", "Tea", "/member list"),
    "member remove": CancellationCase(POLL, f'ana: /member remove @ben "{REASON}"', "ben", "/member list"),
    "election expire": CancellationCase(
        ("ana: /member role @ben member until:tomorrow", "+"),
        "ana: /election expire",
        "ben",
        "/member list",
        "ben",
    ),
    "election withdraw": CancellationCase(
        ('ana: /election open "Who leads?" until:2030-12-31', 'ben: /election nominate P-1 "I can"'),
        "ben: /election withdraw P-1",
        "Who leads?",
        "/poll P-1",
    ),
    "objection resolve": CancellationCase(OBJECTION, "ben: /objection resolve O-1", "It costs too much", "/poll P-1"),
    "objection withdraw": CancellationCase(OBJECTION, "ben: /objection withdraw O-1", "It costs too much", "/poll P-1"),
    "objection overrule": CancellationCase(
        ("ana: /charter propose consent", "ana: /member role @dan facilitator", *OBJECTION),
        f'dan: /objection overrule O-1 "{REASON}"',
        "It costs too much",
        "/poll P-1",
        "ben",
    ),
    "comment hide": CancellationCase(
        (*POLL, 'ben: /object P-1 "Buy now" kind:comment'),
        f'ana: /comment hide O-1 "{REASON}"',
        "comment from ben",
        "/poll P-1",
        "ben",
    ),
    "comment delete": CancellationCase(
        (*POLL, 'ben: /comment P-1 "Buy now"'), "ben: /comment delete O-1", "Buy now", "/poll P-1"
    ),
    "note delete": CancellationCase(
        (*ACTION_ITEM, 'ben: /action note A-1 "Half done"'),
        "ben: /note delete A-1 1",
        "Write the report",
        "/action A-1",
    ),
    "note hide": CancellationCase(
        (*ACTION_ITEM, 'ben: /action note A-1 "Buy now"'),
        f'ana: /note hide A-1 1 "{REASON}"',
        "Write the report",
        "/action A-1",
        "ben",
    ),
    "minority delete": CancellationCase(
        (
            'ana: /poll "Tea?" closes:tomorrow',
            *(f"{name}: /vote P-1 yes" for name in ("ana", "ben", "cleo", "dan")),
            "+",
            'ben: /decision minority D-1 "Too soon"',
        ),
        "ben: /minority delete D-1",
        "Tea?",
        "/decision show D-1",
    ),
    "poll extend": CancellationCase(POLL, f'ana: /poll extend P-1 "2 days" "{REASON}"', "Adopt the plan?", "/poll P-1"),
    "poll cancel": CancellationCase(
        POLL, f'ana: /poll cancel P-1 "{REASON}"', "Adopt the plan?", "/poll list open", "ben"
    ),
    "reminder cancel": CancellationCase(
        ('ben: /remind friday "Bring cups" to:group',),
        "ana: /reminder cancel N-1",
        "Bring cups",
        "/reminder list",
        "ben",
    ),
    "reminder snooze": CancellationCase(
        ('ana: /remind friday "Bring cups"',),
        "ana: /remind N-1 snooze monday",
        "Bring cups",
        "/reminder list",
    ),
    "rotation decline": CancellationCase(ROTATION, "dan: /rotation decline T-1", "Mon 7 Dec", "/rotation show"),
    "rotation end": CancellationCase(ROTATION, f'ana: /rotation end R-1 "{REASON}"', "host", "/rotation show", "dan"),
}
IRREVERSIBLE_COMMANDS = {"answer remove", "member resign", "poll close", "token revoke", "webhook remove"}
"""Commands without an undo. A deleted answer's words are erased, a resignation frees a seat for others, a closed
poll's result has been seen, and a revoked secret may have leaked.
"""


def test_every_ending_command_has_a_case() -> None:
    ending = {
        each.command.path for feature in FEATURES for each in feature.commands if each.command.confirm.ends_entity
    }
    assert ending - CASES.keys() == IRREVERSIBLE_COMMANDS


async def run_lines(world: World, *lines: str) -> str:
    """Run lines of the form "name [#channel]: command" and return the last reply. "+" advances three days."""
    text = ""
    for line in lines:
        name, _, command = line.partition(": ")
        name, *channel = name.split()
        result = await (world.advance(days=3) if line == "+" else world.get_actor(name).send(command, *channel))
        text = result.text
    return text


@cached_setup
async def set_up_group(world: World, *lines: str) -> Actor:
    """Create a group of four, run the lines, advance one minute, and return the coordinator."""
    ana, *_ = await create_group(world)
    await run_lines(world, *lines)
    await world.advance(minutes=1)
    return ana


@pytest.mark.parametrize("path", CASES)
async def test_cancellation_names_its_target_notifies_and_can_be_undone(world: World, path: str) -> None:
    case = CASES[path]
    ana = await set_up_group(world, *case.setup)
    affected = world.get_actor(case.notified or "cleo")
    before, inbox = (await ana.send(case.show_line)).text, (await affected.send("/inbox")).text
    reply = await run_lines(world, case.line)
    reason = REASON if REASON in case.line else ""
    assert case.expected_name in reply
    assert (await ana.send(case.show_line)).text != before
    if case.notified:
        assert (new_inbox := (await affected.send("/inbox")).text) != inbox
        assert reason in new_inbox
    await world.advance(minutes=10)
    undone = await world.get_actor(case.line.partition(":")[0]).click("Undo")
    assert undone.text.startswith("Undone"), undone.text
    assert (await ana.send(case.show_line)).text == before


async def test_undo_restores_every_edited_detail_of_a_meeting(world: World) -> None:
    ana = await set_up_group(world, *MEETING)
    before = (await ana.send("/meeting M-1")).text
    await run_lines(world, 'ana: /meeting edit M-1 "every friday 16:00" about:Budget link:"Room 4" duration:90')
    assert (await ana.send("/meeting M-1")).text != before
    await ana.click("Undo")
    assert (await ana.send("/meeting M-1")).text == before


@pytest.mark.parametrize(
    ("setup", "line", "show_line"),
    [
        (ACTION_ITEM, 'ana: /action edit A-1 "Write the summary"', "/action A-1"),
    ],
)
async def test_undo_of_an_edit_restores_the_old_value(
    world: World, setup: tuple[str, ...], line: str, show_line: str
) -> None:
    ana = await set_up_group(world, *setup)
    old = (await ana.send(show_line)).text
    await run_lines(world, line)
    assert (await ana.send(show_line)).text != old
    await world.get_actor(line.partition(":")[0]).click("Undo")
    assert (await ana.send(show_line)).text == old


async def test_undo_works_once_and_expires_after_an_hour(world: World) -> None:
    ana, *_ = await create_group(world)
    await run_lines(world, *MEETING, "ana: /meeting edit M-1 15:00 series:no")
    await world.advance(minutes=59)
    await ana.send("/undo confirmed:yes")
    assert (await ana.click("Undo", expect="refusal")).text == "This action has already been completed."
    await ana.send("/meeting edit M-1 16:00 series:no")
    await world.advance(hours=1)
    assert (await ana.click("Undo", expect="refusal")).text == "The one-hour limit for undoing this action has passed."


async def test_undo_keeps_later_edits_and_requires_permission(world: World) -> None:
    ana, _, _, dan = await create_group(world, charter="consent")
    await run_lines(world, *MEETING, "ana: /member role @dan facilitator", "dan: /meeting edit M-1 15:00 series:no")
    await ana.send("/meeting edit M-1 16:00 series:no")
    assert (await dan.send("/undo confirmed:yes", expect="refusal")).text == (
        "This cannot be undone, because of a later change by ana: Meeting updated.\n[1] Details"
    )
    await run_lines(world, *OBJECTION, f'dan: /objection overrule O-1 "{REASON}"', "ana: /member role @dan member")
    assert "Only a facilitator" in (await dan.send("/undo confirmed:yes", expect="refusal")).text


@pytest.mark.parametrize("path", ["meeting edit", "meeting cancel", "poll cancel"])
async def test_card_shows_the_reason_for_a_change(world: World, path: str) -> None:
    await create_group(world)
    case = CASES[path]
    await run_lines(world, *case.setup, case.line)
    cards = (message.text for message in world.simulation.recorder.messages.values())
    assert any(card.startswith(("M-1", "P-1")) and REASON in card for card in cards)


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        (
            (*ACTION_ITEM, "ana: /action cancel A-1", "ben: /action reopen A-1", "ben: /action done A-1"),
            "because of a later change by ben",
        ),
        (
            (*ACTION_ITEM, "ana: /action edit A-1 monday", "ben: /action edit A-1 20 dec"),
            "because of a later change by ben",
        ),
        (
            (
                *MEETING,
                'ben: /agenda add M-1 "Tea"',
                'ana: /agenda remove M-1 "Tea"',
                'ben: /agenda add M-1 "Tea"',
            ),
            "because of a later change by ben",
        ),
        (
            (
                "ana: /member role @dan facilitator",
                "ana: /meet friday 14:00",
                f'ana: /meeting cancel M-1 "{REASON}" series:no',
                "dan: /meet friday 14:00",
            ),
            "has already been scheduled",
        ),
    ],
)
async def test_undo_is_rejected_after_a_conflicting_change(world: World, lines: tuple[str, ...], expected: str) -> None:
    ana, *_ = await create_group(world)
    await run_lines(world, *lines)
    assert expected in (await ana.send("/undo confirmed:yes", expect="refusal")).text


async def test_rescheduling_after_an_undo_is_announced(world: World) -> None:
    ana, *_ = await create_group(world)
    await run_lines(world, *MEETING, "ana: /meeting edit M-1 15:00 series:no", "ana: /undo confirmed:yes")
    assert "New time:" in "".join((await ana.send("/meeting edit M-1 16:00 series:no")).posts)


async def test_undo_is_reported_only_to_members_already_notified(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await run_lines(
        world,
        *POLL,
        "cleo: /vote P-1 no",
        "ben: /settings messages:daily",
        "cleo: /settings messages:channel",
    )
    await world.advance_to(world.now.replace(day=2, hour=DEFAULT_NOTIFICATION_HOUR - 1, minute=40))
    await ana.send(f'/poll cancel P-1 "{REASON}"')
    messages = (await world.advance(minutes=50)).list_dms("ben")
    assert any("Poll cancelled" in message and REASON in message for message in messages), messages
    await ana.send("/undo confirmed:yes")
    assert "Adopt the plan?\nPoll cancelled (undone)." in (await ben.send("/inbox")).text
    await world.advance(days=4)
    assert "cancelled" not in (await cleo.send("/inbox")).text


async def test_objection_restored_near_the_deadline_extends_the_poll(world: World) -> None:
    _, ben, *_ = await create_group(world)
    await run_lines(world, *OBJECTION)
    await world.advance(days=4, hours=23, minutes=30)
    await ben.send("/objection withdraw O-1")
    await world.advance(minutes=29)
    await ben.send("/undo confirmed:yes")
    await world.advance(days=1)
    await ben.send("/vote P-1 agree")


async def test_undo_cannot_restore_an_objection_after_a_new_vote_or_the_close(world: World) -> None:
    _, ben, cleo, dan = await create_group(world)
    await run_lines(world, "ana: /charter propose ietf", "ana: /member role @dan facilitator", *OBJECTION)
    await run_lines(world, 'cleo: /object P-1 "Too soon"', f'dan: /objection overrule O-1 "{REASON}"')
    await ben.send("/vote P-1 live")
    assert (
        "Undoing this action would overwrite a change that was made afterwards."
        in (await dan.send("/undo confirmed:yes", expect="refusal")).text
    )
    await world.advance(days=4, hours=23, minutes=50)
    await cleo.send("/objection withdraw O-2")
    await world.advance(minutes=20)
    assert "This poll is no longer open. It closed" in (await cleo.send("/undo confirmed:yes", expect="refusal")).text


async def test_secret_poll_cannot_be_undone_after_an_edit_deleted_its_votes(world: World) -> None:
    ana, *_ = await create_group(world)
    await run_lines(world, "eve: /join government", 'ana: /poll "Hire?" votes:secret', "ben: /vote P-1 no")
    await ana.send('/poll P-1 edit "Publish?" confirmed:yes')
    assert (
        "Undoing this action would overwrite a change that was made afterwards."
        in (await ana.click("Undo", expect="refusal")).text
    )
