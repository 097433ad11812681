"""The limits of reminders: their times, their number, and when they end with their author or their group."""

import pytest
from sqlmodel import select

from bot.errors import ErrorCode
from storage.reminders import Reminder
from tests.commands.reminders.test_reminders import add_three_members
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_kinds, send_batch


async def test_group_reminder_survives_its_author_leaving(world: World) -> None:
    ana, ben, _ = await add_three_members(world)
    await ben.send('/remind "Report" "every day 12:00" to:group')
    await ben.send('/remind "Own" "every day 12:00"')
    await ben.send("/member leave")
    response = await world.advance(days=3)
    assert len([post for post in response.posts if post.startswith("Reminder")]) == 3
    await ana.send("/reminder cancel N-1 series:yes")
    assert await list_audit_kinds(world, "N-1") == ["reminder.added", "reminder.cancelled"]


async def test_closed_group_sends_no_reminders(world: World) -> None:
    ana, *_ = await add_three_members(world)
    await ana.send('/remind "Report" "every day 12:00" to:group')
    await ana.send("/group close reason:Done confirmed:yes")
    assert "Stop" not in (await ana.send("/reminder list")).text
    assert not [post for post in (await world.advance(days=3)).posts if post.startswith("Reminder")]


@pytest.mark.parametrize("recipient", ["group", "@ben"])
async def test_reminder_in_a_closed_group_ends_without_firing(world: World, recipient: str) -> None:
    ana, *_ = await add_three_members(world)
    await ana.send(f'/remind "Report" "every day 12:00" to:{recipient}')
    await ana.send("/group close reason:Done confirmed:yes")
    await world.advance(hours=3)
    reminder = await world.read_db(lambda tx: tx.exec(select(Reminder)).one())
    assert reminder.fired_at is None
    assert reminder.due_at is None


async def test_invalid_times_and_recurrences_are_rejected(world: World) -> None:
    ana, *_ = await add_three_members(world)
    for line, code, text in [
        ('"Tea" yesterday', ErrorCode.MALFORMED, "is in the past"),
        ('"Tea" "in 6 years"', ErrorCode.MALFORMED, "more than 5 years away"),
        ('"Tea" "every second tuesday"', ErrorCode.MALFORMED, "Which do you mean?"),
        ('"Tea" "30 february"', ErrorCode.MALFORMED, "The date “30 february” does not exist"),
        ('asap "Tea"', ErrorCode.MALFORMED, "The date or time was not recognised. Try friday 15:00"),
        ('"Tea" "tomorrow at 7"', ErrorCode.MALFORMED, "Do you mean Wed 2 Dec, 07:00 or Wed 2 Dec, 19:00?"),
        ('"Tea" "every 5 minutes"', ErrorCode.MALFORMED, "A schedule cannot repeat more than once an hour"),
        (
            '"Tea" hourly to:group',
            ErrorCode.MALFORMED,
            "A reminder for other people cannot repeat more than once a day.",
        ),
    ]:
        response = await ana.send(f"/reminder add {line}", expect="refusal")
        assert response.error_code is code, line
        assert text in response.text


async def test_facilitator_can_cancel_but_not_snooze_a_group_reminder(world: World) -> None:
    ana, ben, cleo = await add_three_members(world)
    await send_batch(
        world, [(ana, "/member role @cleo facilitator"), (ben, '/remind "Report" "every day 12:00" to:group')]
    )
    assert (await cleo.send("/reminder snooze N-1 monday", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await cleo.send("/reminder cancel N-1")
    await cleo.click("Undo")


async def test_number_of_reminders_is_limited(world: World) -> None:
    ana, *_ = await add_three_members(world)
    await send_batch(world, [(ana, '/reminder add "Tea" tomorrow')] * 50)
    assert (
        "You have reached the limit of 50 reminders. To cancel one, use"
        in (await ana.send('/reminder add "Tea" tomorrow', expect="refusal")).text
    )


async def test_recurring_reminder_resumes_if_its_author_rejoins_soon(world: World) -> None:
    _, ben, *_ = await create_group(world)
    await ben.send('/remind "Slides" "every day 10:00"')
    await ben.send("/member leave confirmed:yes")
    assert "Slides" not in "".join((await world.advance(days=1)).list_dms("ben"))
    await ben.send("/member join government")
    assert "Slides" in "".join((await world.advance(days=1)).list_dms("ben"))


async def test_recurring_reminder_for_others_survives_its_author_leaving(world: World) -> None:
    _, ben, *_ = await create_group(world)
    await ben.send('/remind "Slides" "every day 10:00" to:@ana')
    await ben.send("/member leave confirmed:yes")
    assert "Slides" in "".join((await world.advance(days=2)).list_dms("ana"))
