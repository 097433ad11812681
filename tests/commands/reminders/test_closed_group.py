"""Personal reminders outlive their group, and their owner stays in control of them."""

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import create_group


@pytest.mark.parametrize("has_other_group", [False, True])
async def test_owner_can_snooze_list_and_stop_a_reminder_after_the_closing(world: World, has_other_group: bool) -> None:
    ana, ben, *_ = await create_group(world)
    await ben.send_dm('/remind "Water the plants" "every day 12:00"')
    await ana.send("/group close confirmed:yes")
    if has_other_group:
        await ben.send('/group create "Other" zone:UTC', "other")

    assert "Water the plants" in "".join((await world.advance(hours=3)).list_dms("ben"))
    await ben.click("In 1 hour")
    assert "Water the plants" in "".join((await world.advance(hours=1)).list_dms("ben"))

    assert "Water the plants" in (await ben.send_dm("/reminder list")).text
    await ben.click("Stop", expect="prompt")
    await ben.click("This and all later ones")
    assert not (await world.advance(days=3)).list_dms("ben")


async def test_no_reminder_reaches_others_in_a_closed_group(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/remind "Mine" tomorrow')
    await ana.send('/remind "Ours" tomorrow to:group')
    await ana.send("/group close confirmed:yes")
    for actor, line in (
        (ana, "/reminder edit N-1 to:group"),
        (ana, "/reminder edit N-1 to:@ben"),
        (ana, "/reminder snooze N-2 friday"),
        (ana, "/reminder cancel N-2"),
        (ben, "/reminder mute N-2"),
        (ana, '/remind "New" tomorrow'),
    ):
        assert "has been closed" in (await actor.send(line, expect="refusal")).text, line
