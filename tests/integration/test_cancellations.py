"""Commands that end, move or replace something name it, give the reason, notify those affected, and can be undone."""

from __future__ import annotations

import pytest

from bot.frozen import frozen
from bot.models.notifications import HOUR
from commands import FEATURES
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import four
from tests.support.snapshot import played_once

WHY = "Plans have changed"
POLL = ('ana: /poll "Adopt the plan?" "in 5 days"', "ben: /vote P-1 yes")
OBJECTION = ('ana: /call "Adopt the plan" "in 5 days"', 'ben: /object P-1 "It costs too much"')
ACTION = ('ana: /action "Write the report" @ben friday',)
MEETING = ('ana: /meet "Monthly call" "every thursday 14:00"', "ben: /meeting come M-1 can")
ROTA = ('ana: /rota create "host" "every monday" pool:"civil society"', "dan: /rota confirm")
REQUEST = ('ana: /action "Host the meeting" who:anybody', "ben: /request take Q-1")
FAMILY = ("dan #team: /group create Team", "dan #team: /group set part_of:Tea", "ana: /family agree Team")
LETTER = (
    "ana: /group set public:yes",
    "+",
    'ana: /call "Keep it open" asks:signatures closes:"in 9 days"',
    'ben: /poll sign P-1 "Harbour Co-op"',
)


@frozen
class Ending:
    """A command that ends something, with its set-up and its expected effects."""

    before: tuple[str, ...]
    line: str
    named: str
    """Text that the reply must contain."""
    shown: str
    """A command that displays the affected entity."""
    concerned: str = ""
    """The member whose inbox must change, if any."""


ENDINGS = {
    "action done": Ending(ACTION, f'ana: /action done A-1 "{WHY}"', "Write the report", "/action A-1", "ben"),
    "action drop": Ending(ACTION, f'ana: /action drop A-1 "{WHY}"', "Write the report", "/action A-1", "ben"),
    "action due": Ending(ACTION, "ana: /action due A-1 monday", "Write the report", "/action A-1", "ben"),
    "request withdraw": Ending(
        REQUEST, f'ana: /request withdraw Q-1 "{WHY}"', "Host the meeting", "/request Q-1", "ben"
    ),
    "request decline": Ending(
        REQUEST, f'ben: /request decline Q-1 "{WHY}"', "Host the meeting", "/request Q-1"
    ),
    "request accept": Ending(
        (*REQUEST, 'ben: /request answer Q-1 "Room 4"'),
        "ana: /request accept Q-1",
        "Host the meeting",
        "/request Q-1",
        "ben",
    ),
    "family end": Ending(FAMILY, "ana: /family end Team", "Team", "/family", "dan"),
    "glossary remove": Ending(
        ('ben: /glossary add PDP "How policy is made"',), "ana: /glossary remove PDP", "PDP", "/glossary"
    ),
    "meeting cancel": Ending(
        MEETING, f'ana: /meeting cancel M-1 "{WHY}"', "Monthly call", "/meeting M-1", "ben"
    ),
    "meeting edit": Ending(
        MEETING, f'ana: /meeting edit 15:00 reason:"{WHY}"', "Monthly call", "/meeting M-1", "ben"
    ),
    "meeting untopic": Ending(
        (*MEETING, 'ben: /meeting topic "The budget"'),
        f'ana: /meeting untopic M-1 "the budget" reason:"{WHY}"',
        "The budget",
        "/meeting M-1",
        "ben",
    ),
    "member leave": Ending(POLL, "ben: /member leave", "Tea", "/member list"),
    "member remove": Ending(POLL, f'ana: /member remove @ben "{WHY}"', "ben", "/member list"),
    "election release": Ending(
        ("ana: /member role @ben member until:tomorrow", "+"),
        "ana: /member release",
        "ben",
        "/member list",
        "ben",
    ),
    "election withdraw": Ending(
        ('ana: /member elect "Who leads?" until:2030-12-31', 'ben: /member stand P-1 "I can"'),
        "ben: /member withdraw P-1",
        "Who leads?",
        "/poll P-1",
    ),
    "objection accept": Ending(OBJECTION, "ben: /objection accept O-1", "It costs too much", "/poll P-1"),
    "objection withdraw": Ending(OBJECTION, "ben: /objection withdraw O-1", "It costs too much", "/poll P-1"),
    "objection rule": Ending(
        (*OBJECTION, "ana: /member role @dan facilitator"),
        f'dan: /objection rule O-1 "{WHY}"',
        "It costs too much",
        "/poll P-1",
        "ben",
    ),
    "objection hide": Ending(
        (*POLL, 'ben: /object P-1 "Buy now" kind:comment'),
        f'ana: /objection hide O-1 "{WHY}"',
        "O-1",
        "/poll P-1",
        "ben",
    ),
    "poll extend": Ending(POLL, f'ana: /poll extend P-1 "2 days" "{WHY}"', "Adopt the plan?", "/poll P-1"),
    "poll sign": Ending(LETTER, "ben: /poll sign P-1 myself", "Harbour Co-op", "/poll P-1"),
    "poll strike": Ending(
        LETTER, f'ana: /poll strike P-1 "Harbour Co-op" "{WHY}"', "Harbour Co-op", "/poll P-1", "ben"
    ),
    "poll withdraw": Ending(
        POLL, f'ana: /poll cancel P-1 "{WHY}"', "Adopt the plan?", "/poll list open", "ben"
    ),
    "reminder cancel": Ending(
        ('ben: /remind friday "Bring cups" to:group',),
        "ana: /reminder cancel N-1",
        "Bring cups",
        "/reminder list",
        "ben",
    ),
    "reminder snooze": Ending(
        ('ana: /remind friday "Bring cups"',),
        "ana: /remind N-1 snooze monday",
        "Bring cups",
        "/reminder list",
    ),
    "rota decline": Ending(ROTA, "dan: /rota decline T-1", "Mon 7 Dec", "/rota next"),
    "rota end": Ending(ROTA, f'ana: /rota end R-1 "{WHY}"', "host", "/rota next", "dan"),
}
FINAL = {"member resign", "poll close", "token revoke", "webhook remove"}
"""Commands without an undo. A resignation frees a seat for others, a closed poll's result has been seen, and a
revoked secret may have leaked.
"""


def test_each_command_that_ends_something_is_here() -> None:
    ending = {
        each.command.path
        for feature in FEATURES
        for each in feature.commands
        if each.command.confirm.ends_entity
    }
    assert ending - ENDINGS.keys() == FINAL


async def played(world: World, *lines: str) -> str:
    """Run lines of the form "name [#channel]: command" and return the last reply. "+" advances three days."""
    text = ""
    for line in lines:
        name, _, command = line.partition(": ")
        name, *channel = name.split()
        result = await (world.passes(days=3) if line == "+" else world.person(name).says(command, *channel))
        assert result.ok, (line, result.text)
        text = result.text
    return text


@played_once
async def a_minute_after(world: World, *lines: str) -> Actor:
    """Create a group of four, run the lines, advance one minute, and return the coordinator."""
    ana, *_ = await four(world)
    await played(world, *lines)
    await world.passes(minutes=1)
    return ana


@pytest.mark.parametrize("path", ENDINGS)
async def test_it_is_named_told_and_undone(world: World, path: str) -> None:
    case = ENDINGS[path]
    ana = await a_minute_after(world, *case.before)
    affected = world.person(case.concerned or "cleo")
    before, inbox = (await ana.says(case.shown)).text, (await affected.says("/inbox")).text
    reply = await played(world, case.line)
    reason = WHY if WHY in case.line else ""
    assert case.named in reply
    assert reason in reply
    assert (await ana.says(case.shown)).text != before
    if case.concerned:
        assert (new_inbox := (await affected.says("/inbox")).text) != inbox
        assert reason in new_inbox
    await world.passes(minutes=10)
    undone = await world.stage.presses(case.line.partition(":")[0], "Undo", "")
    assert undone.text.startswith("Undone"), undone.text
    assert (await ana.says(case.shown)).text == before


async def test_undo_restores_every_edited_detail_of_a_meeting(world: World) -> None:
    ana = await a_minute_after(world, *MEETING)
    before = (await ana.says("/meeting M-1")).text
    await played(world, 'ana: /meeting edit M-1 "every friday 16:00" about:Budget link:"Room 4" lasts:90')
    assert (await ana.says("/meeting M-1")).text != before
    assert (await ana.presses("Undo")).ok
    assert (await ana.says("/meeting M-1")).text == before


@pytest.mark.parametrize(
    ("setup", "line", "show_line"),
    [
        (ACTION, 'ana: /action edit A-1 "Write the summary"', "/action A-1"),
        (LETTER, 'ana: /poll confirm P-1 "Harbour Co-op"', "/poll P-1"),
        (LETTER, 'ben: /poll sign P-1 "Harbour Union"', "/poll P-1"),
    ],
)
async def test_undo_of_an_edit_restores_the_old_value(
    world: World, setup: tuple[str, ...], line: str, show_line: str
) -> None:
    ana = await a_minute_after(world, *setup)
    old = (await ana.says(show_line)).text
    await played(world, line)
    assert (await ana.says(show_line)).text != old
    assert (await world.stage.presses(line.partition(":")[0], "Undo", "")).ok
    assert (await ana.says(show_line)).text == old


async def test_undo_works_once_and_for_an_hour(world: World) -> None:
    ana, *_ = await four(world)
    await played(world, *MEETING, "ana: /meeting edit 15:00")
    await world.passes(minutes=59)
    assert (await ana.says("/undo")).ok
    assert (await ana.presses("Undo")).text == "This was done already."
    await ana.says("/meeting edit 16:00")
    await world.passes(hours=1)
    assert (await ana.presses("Undo")).text == "Too late to undo this. An hour has passed."


async def test_undo_takes_back_nothing_of_others_and_needs_the_right(world: World) -> None:
    ana, _, _, dan = await four(world)
    await played(world, *MEETING, "ana: /member role @dan facilitator", "dan: /meeting edit 15:00")
    await ana.says("/meeting edit 16:00")
    assert (await dan.says("/undo")).text == "Too late to undo this. It has changed since."
    await played(world, *OBJECTION, f'dan: /objection rule O-1 "{WHY}"', "ana: /member role @dan member")
    assert "Only a facilitator" in (await dan.says("/undo")).text


@pytest.mark.parametrize("path", ["meeting edit", "meeting cancel", "poll withdraw"])
async def test_the_card_has_the_reason(world: World, path: str) -> None:
    await four(world)
    case = ENDINGS[path]
    await played(world, *case.before, case.line)
    cards = (message.text for message in world.stage.recorder.messages.values())
    assert any(card.startswith(("M-1", "P-1")) and WHY in card for card in cards)


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        (
            (*ACTION, "ana: /action drop A-1", "ben: /action reopen A-1", "ben: /action done A-1"),
            "has changed",
        ),
        ((*ACTION, "ana: /action due A-1 monday", "ben: /action due A-1 20 dec"), "has changed"),
        (
            (
                *MEETING,
                'ben: /meeting topic "Tea"',
                'ana: /meeting untopic M-1 "Tea"',
                'ben: /meeting topic "Tea"',
            ),
            "on the agenda already",
        ),
        (
            (
                "ana: /member role @dan facilitator",
                "ana: /meet friday 14:00",
                f'ana: /meeting cancel M-1 "{WHY}"',
                "dan: /meet friday 14:00",
            ),
            "planned already",
        ),
    ],
)
async def test_undo_after_others_acted_changes_nothing(
    world: World, lines: tuple[str, ...], expected: str
) -> None:
    ana, *_ = await four(world)
    await played(world, *lines)
    assert expected in (await ana.says("/undo")).text


async def test_a_move_after_an_undo_is_a_new_time(world: World) -> None:
    ana, *_ = await four(world)
    await played(world, *MEETING, "ana: /meeting edit 15:00", "ana: /undo")
    assert "New time:" in "".join((await ana.says("/meeting edit 16:00")).posts)


async def test_who_was_told_hears_that_it_was_undone(world: World) -> None:
    ana, ben, cleo, _ = await four(world)
    await played(
        world,
        *POLL,
        "cleo: /vote P-1 no",
        "ben: /settings messages:daily",
        "cleo: /settings messages:channel",
    )
    await world.passes_until(world.now.replace(day=2, hour=HOUR - 1, minute=40))
    await ana.says(f'/poll cancel P-1 "{WHY}"')
    messages = (await world.passes(minutes=50)).told("ben")
    assert any(f"Poll cancelled: Adopt the plan?\nana: {WHY}" in message for message in messages), messages
    await ana.says("/undo")
    assert "ana took this back. Poll cancelled: Adopt the plan?" in (await ben.says("/inbox")).text
    await world.passes(days=4)
    assert "cancelled" not in (await cleo.says("/inbox")).text


async def test_a_cancelled_part_is_told_as_a_part(world: World) -> None:
    ana, ben, *_ = await four(world)
    await played(world, 'ana: /poll "Adopt?" parts:"Names | Votes"', "ben: /vote P-1 yes")
    await ana.says(f'/poll cancel P-1.2 "{WHY}"')
    assert "Part of a poll cancelled: Votes" in (await ben.says("/inbox")).text
    await ana.presses("Undo")
    assert "cancelled" not in (await ben.says("/inbox")).text


async def test_an_objection_that_comes_back_late_leaves_time_to_answer(world: World) -> None:
    _, ben, *_ = await four(world)
    await played(world, *OBJECTION)
    await world.passes(days=4, hours=23, minutes=30)
    await ben.says("/objection withdraw O-1")
    await world.passes(minutes=29)
    assert (await ben.says("/undo")).ok
    await world.passes(days=1)
    assert (await ben.says("/vote P-1 agree")).ok


async def test_undo_brings_back_no_objection_that_was_given_up_or_missed_the_close(world: World) -> None:
    _, ben, cleo, dan = await four(world)
    await played(world, "ana: /group charter propose ietf", *OBJECTION, 'cleo: /object P-1 "Too soon"')
    await played(world, "ana: /member role @dan facilitator", f'dan: /objection rule O-1 "{WHY}"')
    assert (await ben.says("/vote P-1 live")).ok
    assert "It has changed since." in (await dan.says("/undo")).text
    await world.passes(days=4, hours=23, minutes=50)
    await cleo.says("/objection withdraw O-2")
    await world.passes(minutes=20)
    assert "Too late: this poll closed" in (await cleo.says("/undo")).text


async def test_a_secret_poll_does_not_vanish_after_an_edit_deleted_its_votes(world: World) -> None:
    ana, *_ = await four(world)
    await played(world, "eve: /join government", 'ana: /poll "Hire?" secret:yes', "ben: /vote P-1 no")
    await ana.says('/poll P-1 edit "Publish?"')
    assert "It has changed since." in (await ana.presses("Undo")).text
