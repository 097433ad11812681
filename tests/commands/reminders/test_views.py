"""Reminder views, compared with the approved views."""

from syrupy.assertion import SnapshotAssertion

from tests.support.chat.notation import format_view, render_notation
from tests.support.harness import World
from tests.support.scenarios.groups import GOVERNMENT, create_group


async def test_confirmation_and_reminder_match_approved_views(world: World, snapshot: SnapshotAssertion) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    await ana.send('/remind "Send the report" "friday 15:00"')
    assert format_view(world.last_response) == snapshot
    await world.advance(days=4)
    assert render_notation(world.get_message("Send the report", "dm:ana")) == [
        "**Reminder:** Send the report",
        "[+Done] [In 1 hour] [Tomorrow]",
    ]


async def test_new_reminder_form_matches_approved_view(world: World, snapshot: SnapshotAssertion) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    await ana.send("/remind", expect="prompt")
    assert format_view(world.last_response) == snapshot


async def test_reminder_list_matches_approved_view(world: World, snapshot: SnapshotAssertion) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    await ana.send('/remind "Send the report" "friday 15:00"')
    await ana.send('/remind "Write the agenda" "every monday 9:00"')
    await ana.send("/reminder list")
    assert format_view(world.last_response) == snapshot
