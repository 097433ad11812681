"""Reminder views, compared with the expected views."""

from __future__ import annotations

from tests.support.chat.expected_views import assert_matches_view, render_notation
from tests.support.harness import World
from tests.support.scenarios.groups import GOVERNMENT, create_group


async def test_confirmation_and_reminder_match_expected_views(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    await ana.send('/remind "Send the report" "friday 15:00"')
    assert_matches_view("remind-saved", world.last_response, due="Fri 4 Dec, 15:00", text="Send the report")
    await world.advance(days=4)
    assert render_notation(world.get_message("Send the report", "dm:ana")) == [
        "**Reminder:** Send the report",
        "[+Done] [In 1 hour] [Tomorrow]",
    ]


async def test_new_reminder_form_matches_expected_view(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    await ana.send("/remind", expect="prompt")
    assert_matches_view("new-reminder", world.last_response)


async def test_reminder_list_matches_expected_view(world: World) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    await ana.send('/remind "Send the report" "friday 15:00"')
    await ana.send('/remind "Write the agenda" "every monday 9:00"')
    await ana.send("/reminder list")
    assert_matches_view(
        "my-reminders",
        world.last_response,
        text="Send the report",
        due="Fri 4 Dec, 15:00",
        text2="Write the agenda",
    )
