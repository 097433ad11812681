"""Every edit of an action item, reminder, rotation or digest can be undone, and optional values can be cleared."""

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.snapshot import cached_setup

EDITS = {
    "/action show A-1": [
        'action edit A-1 "Write" due:monday who:@dan workstream:Other series:yes',
        "action edit A-1 due:none series:yes",
        "action edit A-1 who:none series:yes",
        "action edit A-1 workstream:none",
        "action edit A-1 every:none",
        "action edit A-1 until:none",
        "action edit A-1 each:no",
        'action edit A-1 every:"every monday"',
        "action edit A-1 skip:friday",
        "action assign A-1 @cleo series:yes",
        "action done A-1",
        "action done A-1 everyone:yes",
        "action decline A-1",
        "action cancel A-1 series:yes",
        'action note A-1 "More"',
        'note edit A-1 1 "Other"',
        "note delete A-1 1",
        'note hide A-1 1 "Rude"',
    ],
    "/action show A-2": ["action take A-2", "action edit A-2 due:friday", "action edit A-2 due:daily"],
    "/action show A-3": ["action reopen A-3", "action done A-3 note:none", 'action done A-3 "Other"'],
    "/action list": ['action add "New"', "action import confirmed:yes One | Two"],
    "/reminder list": [
        'reminder add "New" friday',
        'reminder edit N-1 text:"Other" to:group',
        "reminder edit N-1 every:none",
        "reminder edit N-1 until:none",
        "reminder edit N-2 when:monday",
        "reminder snooze N-1 monday",
        "reminder snooze N-2 monday",
        "reminder done N-1",
        "reminder cancel N-1 series:yes",
    ],
    "/rotation show R-1": [
        'rotation edit R-1 every:"every tuesday"',
        "rotation edit R-1 until:none",
        "rotation edit R-1 role:scribe",
        'rotation pause R-1 until:"20 dec"',
        'rotation skip R-1 "14 dec"',
        "rotation edit R-1 pool:none",
        'rotation edit R-1 pool:"@cleo, @ben, @dan"',  # The first turn is offered already, and stays.
        "rotation edit R-1 balanced:yes",
        'rotation assign T-1 @ben reason:"Agreed"',
        "rotation end R-1",
    ],
    "/digest show full:yes": [
        "digest pause 14 dec",
        "digest resume",
        "digest schedule none",
        'digest schedule "every 2 weeks on friday"',
    ],
}
"""The edits, by the command that shows their effect."""
TESTED_ELSEWHERE = {"rotation create", "rotation decline", "rotation optout", "rotation volunteer", "reminder mute"}
SUBSCRIPTIONS = {"digest subscribe", "digest unsubscribe"}
NOT_EDITS = {"action remind", "reminder dismiss", "rotation accept", "rotation swap", "rotation sync"}
"""These send, answer or repeat a request."""


@cached_setup
async def add_items(world: World) -> list[Actor]:
    ana, ben, cleo, _ = actors = await create_group(world)
    await ben.send('/action "Report" @ana @ben @cleo due:"every friday until 1 march" workstream:Plan')
    await cleo.send("/action done A-1")
    for line in (
        '/action note A-1 "Begun"',
        '/action "Print" who:nobody',
        '/action "Book"',
        "/digest pause 21 dec to 3 jan",
        '/action done A-3 "Booked"',
        '/remind "Tea" "every friday until 1 march"',
        '/remind "Call" "in 5 minutes"',
        '/rotation create "chair" "every monday until 22 dec" pool:"@cleo, @dan, @ben"',
    ):
        await ana.send(line)
    await world.advance(minutes=10)
    return actors


async def read_view(actor: Actor, line: str) -> str:
    """Return a command's reply without the traces that Undo deliberately leaves."""
    return (await actor.send(line)).text.partition("Audit log hash")[0]


@pytest.mark.slow
@pytest.mark.parametrize("view", EDITS)
async def test_undo_restores_what_was_shown(world: World, view: str) -> None:
    ana, *_ = await add_items(world)
    before = await read_view(ana, view)
    for line in EDITS[view]:
        assert "Undo" in (await ana.send(f"/{line}")).text, line
        assert await read_view(ana, view) != before, line
        await ana.click("Undo")
        assert await read_view(ana, view) == before, line


async def test_every_writing_command_is_covered(world: World) -> None:
    writing = {
        path
        for path, signature in world.app.engine.signatures.items()
        if path.split()[0] in ("action", "note", "reminder", "rotation", "digest") and not signature.command.read_only
    }
    tested = {" ".join(line.split()[:2]) for lines in EDITS.values() for line in lines}
    assert writing <= tested | TESTED_ELSEWHERE | SUBSCRIPTIONS | NOT_EDITS


@pytest.mark.parametrize(
    ("name", "line"),
    [("dan", "/action done A-1"), ("dan", "/action edit A-1 monday"), ("cleo", "/member leave confirmed:yes")],
)
async def test_undo_neither_overwrites_work_nor_assigns_a_former_member(world: World, name: str, line: str) -> None:
    ana, *_ = await add_items(world)
    await ana.send("/action assign A-1 @dan series:yes")
    await world.get_actor(name).send(line)
    await ana.click("Undo", expect="refusal")
