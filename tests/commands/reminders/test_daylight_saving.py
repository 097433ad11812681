"""A year of recurring reminders, across the changes of the clocks."""

import pytest

from tests.commands.reminders.test_reminders import add_three_members
from tests.support.harness import World


@pytest.mark.slow
async def test_weekly_reminders_survive_daylight_saving_in_three_timezones(world: World) -> None:
    ana, ben, cleo = await add_three_members(world)
    await ben.send('/settings zone:"New York"')
    await cleo.send("/settings zone:Sydney")
    for actor in (ana, ben, cleo):
        await actor.send('/remind "Agenda" "every sunday 2:30"')
    await ana.send('/remind "Standup" "every tuesday 9:00" to:group')
    counts: dict[str, int] = {}
    for month in range(12):
        response = await world.advance(days=30)
        for post in response.step.posts:
            is_ours = "Agenda" in post.text or "Standup" in post.text
            counts[post.channel_name] = counts.get(post.channel_name, 0) + (
                is_ours and post.text.startswith("Reminder")
            )
        if month % 2:
            await world.restart()
    # The 360 days after Tuesday 10:00 contain 51 Sundays and 51 Tuesday mornings.
    assert counts == {"dm:ana": 51, "dm:ben": 51, "dm:cleo": 51, "#main": 51}
