"""Reminder views, compared with the expected views."""

from __future__ import annotations

from tests.support.expected_views import as_in_book, written
from tests.support.harness import World
from tests.support.scenarios.poll_group import GOVERNMENT, seated


async def test_what_was_set(world: World) -> None:
    (ana,) = await seated(world, ana=GOVERNMENT)
    await ana.says('/remind "Send the report" "friday 15:00"')
    as_in_book("remind-saved", world.answer, due="Fri 4 Dec, 15:00", text="Send the report")
    await world.passes(days=4)
    assert written(world.card("Send the report", "dm:ana")) == [
        "**Reminder:** Send the report",
        "[Mark as done] [Later]",
    ]


async def test_the_window(world: World) -> None:
    (ana,) = await seated(world, ana=GOVERNMENT)
    await ana.says("/remind")
    as_in_book("new-reminder", world.answer)


async def test_my_reminders(world: World) -> None:
    (ana,) = await seated(world, ana=GOVERNMENT)
    await ana.says('/remind "Send the report" "friday 15:00"')
    await ana.says('/remind "Write the agenda" "every monday 9:00"')
    await ana.says("/reminder list")
    as_in_book(
        "my-reminders",
        world.answer,
        change={". Every Monday, 9:00": ", every Monday at 09:00"},
        text="Send the report",
        due="Fri 4 Dec, 15:00",
        text2="Write the agenda",
    )
