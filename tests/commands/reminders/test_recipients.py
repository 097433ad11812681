"""Reminders for other members, and reminders that follow their author's time zone."""

import pytest

from commands.reminders.permissions import MAX_UPCOMING_FOR_OTHERS
from tests.support.harness import World, make_app_with_quotas
from tests.support.scenarios.groups import create_group


@pytest.mark.postgres
async def test_recipient_reads_who_asked_and_stops_it_for_themselves(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    await dan.send("/remind @ana and @ben to send slides every day at 10:00")
    (message,) = (await world.advance(hours=1, minutes=2)).list_dms("ben")
    assert "send slides\nReminder from dan." in message
    assert "Set by dan for ana and ben." in (await ben.send("/reminder list")).text
    await cleo.send("/reminder stop N-1", expect="refusal")
    await ben.send('/reminder edit N-1 text:"Resign"', expect="refusal")
    await ben.send("/reminder done N-1")
    await ana.send("/reminder mute N-1")
    await dan.send('/reminder edit N-1 to:"ben and cleo"')
    assert "ana has stopped this reminder." in (await dan.send("/reminder edit N-1 to:government")).text
    tomorrow = await world.advance(days=1)
    assert len(tomorrow.list_dms("ben")) == 1
    assert not tomorrow.list_dms("ana")


@pytest.mark.parametrize(
    ("line", "arrival", "hours"),
    [
        ("/settings zone:America/Los_Angeles", "Wed 2 Dec, 17:00", 32),
        ("/settings zone:Pacific/Auckland", "Wed 2 Dec, 20:00", 35),
        ('/away "18 december"', "Mon 21 Dec, 09:00", 20 * 24),
    ],
)
async def test_reminder_arrives_when_its_author_was_told(world: World, line: str, arrival: str, hours: int) -> None:
    ana, ben, *_ = await create_group(world)
    await ben.send(line)
    assert f"ben will be notified by {arrival}" in (await ana.send('/remind "Slides" "tomorrow 10:00" to:@ben')).text
    assert not (await world.advance(hours=hours, minutes=-1)).list_dms("ben")
    (message,) = (await world.advance(minutes=1)).list_dms("ben")
    assert "Slides" in message


async def test_stakeholder_group_means_its_members_at_the_time(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/remind "Slides" "today 11:00" to:"civil society"')
    await world.get_actor("eve").send("/member join civil society")
    sent = await world.advance(hours=2, minutes=2)
    assert [name for name in ("ben", "dan", "eve") if sent.list_dms(name)] == ["dan", "eve"]


@pytest.mark.parametrize("day", ["wednesday 10:00", "monday 9:00"])
async def test_rotation_means_its_holder_at_the_time(world: World, day: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/rotation create facilitator "every monday 9:00" pool:"@ben, @cleo"')
    await ana.send(f'/remind "Slides" "every {day}" to:facilitator')
    sent = await world.advance(days=16)
    assert ["".join(sent.list_dms(name)).count("Slides") for name in ("ben", "cleo", "dan")] == [1, 1, 0]


async def test_audience_outside_the_group_is_refused_and_kept(world: World) -> None:
    ana, *_ = await create_group(world)
    for audience, reason in (
        ("@ben, @zed", "zed is not a member of Tea"),
        ("Bob from government", "No one called"),
        ("#other", "not recognised as a channel"),
    ):
        assert reason in (await ana.send(f'/remind "Slides" friday to:"{audience}"', expect="refusal")).text
        form = await ana.click("Edit", expect="prompt")
        assert audience in form.text
        assert "Slides" in form.text
    assert "once a day" in (await ana.send('/remind "Slides" hourly to:@ben', expect="refusal")).text


async def test_quota_also_counts_snoozing_and_rescheduling(world: World) -> None:
    ben = (await create_group(world))[1]
    world.app_factory = make_app_with_quotas
    await world.restart()
    for _ in range(3):
        await ben.send('/remind "Slides" "today 11:00" to:@cleo')
    await ben.send("/reminder snooze N-1 12:00")
    await ben.send("/reminder edit N-1 when:13:00")
    assert "daily limit of 5" in (await ben.send('/remind "Again" friday to:@cleo', expect="refusal")).text


async def test_own_series_follows_a_change_of_timezone(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/remind "Stretch" "every day 10:00"')
    assert (await world.advance(hours=1)).list_dms("ana")
    await ana.send("/settings zone:America/Los_Angeles")
    assert not (await world.advance(hours=31, minutes=59)).list_dms("ana")
    assert (await world.advance(minutes=1)).list_dms("ana")


async def test_facilitator_is_exempt_from_the_limit_on_reminders_for_others(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    for number in range(MAX_UPCOMING_FOR_OTHERS):
        await ben.send(f'/remind "Chapter {number}" "in 30 days" to:@cleo')
        await world.advance(days=1)
    line = '/remind "Index" "in 30 days" to:@cleo'
    refused = await ben.send(line, expect="refusal")
    assert f"the limit of {MAX_UPCOMING_FOR_OTHERS} reminders" in refused.text
    await ana.send("/member role @ben facilitator")
    await ben.send(line)
