"""Recurring polls. Each round is scheduled when the previous one opens."""

import re

import pytest

from adapters.console.simulation import MAIN_CHANNEL
from bot.contracts.interactions import Form
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_kinds


async def test_poll_recurs_weekly_until_stopped(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    response = await ana.send('/poll "Are you well?" every:monday')
    assert "Opens Mon 7 Dec, 09:00" in response.text
    assert "Repeats every Monday at 09:00." in response.text
    assert not response.posts
    first = await world.advance(days=7)
    assert any("by Mon 14 Dec, 09:00" in post for post in first.posts)
    await ben.send("/vote P-1 yes")
    second = await world.advance(days=7)
    assert any("Previous round: Yes 1." in post and "by Mon 21 Dec, 09:00" in post for post in second.posts)
    details = await ben.send("/poll show P-2")
    assert "The next round of this poll opens Mon 21 Dec, 09:00" in details.text
    assert "Stop repeating" not in details.text
    await ana.send("/poll show P-2")
    await ana.click("Stop repeating")
    await world.advance(days=14)
    assert await list_audit_kinds(world, "P-4") == []


async def test_each_round_stays_open_for_the_given_duration(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Which tea?" "Green, Black" every friday 9:00 closes:"in 2 days"')
    first = await world.advance(days=3)
    assert any("by Sun 6 Dec, 09:00" in post for post in first.posts)
    again = await world.advance(days=7)
    assert any("by Sun 13 Dec, 09:00" in post for post in again.posts)


async def test_first_round_can_open_immediately(world: World) -> None:
    """The clock starts on a Tuesday at 09:00."""
    ana, *_ = await create_group(world)
    response = await ana.send('/poll "Are you well?" "every tuesday 9:00"')
    assert "by Tue 8 Dec, 09:00" in response.get_post()
    again = await world.advance(days=7)
    assert any("by Tue 15 Dec, 09:00" in post for post in again.posts)
    await ana.send('/poll "Are you fine?" "every tuesday 9:00"')
    await ana.click("Undo")
    assert not re.search(r"Are you fine\? Opens", (await ana.send("/poll list")).text)


async def test_series_continues_when_the_proposer_leaves(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send("/member role @ben facilitator")
    await ben.send('/poll "Are you well?" every:monday')
    await ben.send("/member leave confirmed:yes")
    await world.advance(days=14)
    assert await list_audit_kinds(world, "P-1") == ["poll.scheduled", "poll.opened", "poll.closed"]
    assert "poll.opened" in await list_audit_kinds(world, "P-2")


async def test_hourly_recurrence_and_recurring_dates_are_rejected(world: World) -> None:
    ana, *_ = await create_group(world)
    assert (
        "A poll cannot repeat more than once a day"
        in (await ana.send('/poll "Are you well?" every:hour', expect="refusal")).text
    )
    slots = 'options:"8 dec 9:00 | 9 dec 9:00"'
    response = await ana.send(f'/poll "When?" method:availability {slots} every:monday', expect="refusal")
    assert response.text.startswith(
        "A poll to choose a meeting time cannot repeat, because its options are fixed dates"
    )


def list_channel_messages(world: World, text: str) -> list[str]:
    """List the channel's messages that contain the text, except the pinned card."""
    unpinned = (message for message in world.simulation.recorder.messages.values() if not message.content.is_pinned)
    return [
        message.text
        for message in unpinned
        if world.simulation.format_channel(message.channel) == MAIN_CHANNEL and text in message.text
    ]


@pytest.mark.all_modules
async def test_check_in_keeps_one_card_and_decides_nothing(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send('/poll "How is it going?" "Well, Slowly, Badly" every monday closes:"in 3 weeks"')
    await ana.send('/meet "15 dec 8:30" "Call"')
    await world.advance(days=6)
    for voter, choice in ((ana, "Slowly"), (ben, "Well"), (cleo, "Slowly")):
        await voter.send(f"/vote P-1 {choice}")
    await world.advance(days=7)
    (card,) = list_channel_messages(world, "How is it going?")
    assert "Previous round: Slowly 2, Well 1." in card
    assert not [word for word in ("needed", "on-binding") if word in card]
    assert "Closed. Slowly 2, Well 1." in (await ben.send("/poll show P-1")).text
    assert "This check-in decides nothing" in (await ben.send("/poll show P-2")).text
    for line in ("/decision list", "/meeting show M-1", "/digest show"):
        assert not re.search(r"How is it going\? Closed", (await ana.send(line)).text)
    assert "How is it going?" not in (await ana.send("/meeting show M-1")).text


@pytest.mark.all_modules
async def test_check_in_is_not_in_minutes(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Which tea?" "Green, Black" every:"tuesday 9:00"')
    await ana.send("/vote P-1 Green")
    await ben.send("/vote P-1 Black")
    await ana.send('/meet "8 dec 8:30" "Call"')
    await world.advance(days=7)
    await ana.send('/minutes add "We met"')
    await world.advance(hours=2)
    assert "Which tea?" not in (await ana.send("/meeting show M-1")).text


async def test_check_in_stops_after_three_rounds_without_votes(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Are you well?" "every tuesday 9:00"')
    await ben.send("/vote P-1 yes")
    response = await world.advance(days=29)
    assert await list_audit_kinds(world, "P-5") == ["poll.scheduled", "poll.series_stopped"]
    (card,) = list_channel_messages(world, "Are you well?")
    assert "Closed. No votes were cast." in card
    assert "Recurring poll stopped after receiving no responses three times in a row" in response.list_dms("ana")[-1]
    await ana.send("/inbox")
    await ana.click("Repeat poll", expect="prompt")
    assert isinstance(world.last_response, Form)
    again = await ana.submit_form(world.last_response, question="Are you well?")
    assert "Repeats every Tuesday at 09:00." in again.text


async def test_binding_recurring_poll_posts_a_card_and_result_each_round(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Pay the bills?" "every tuesday 9:00" binding:yes')
    await world.advance(days=22)
    assert len(list_channel_messages(world, "Pay the bills?")) == 7, "four cards and three results"


@pytest.mark.all_modules
async def test_objection_to_a_check_in_is_not_on_the_agenda_or_in_minutes(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ana.send('/poll "Are you well?" "every tuesday 9:00" method:consent')
    await ana.send('/meet "3 dec 8:30" "Call"')
    await ben.send('/object P-1 "It is too cold"')
    assert "Are you well?" not in (await ana.send("/meeting show M-1")).text
    await world.advance(days=2)
    await cleo.send('/object P-1 "It is too dark"')
    await ana.send('/minutes add "We met"')
    await world.advance(hours=2)
    minutes = (await ana.send("/meeting show M-1")).text
    assert "We met" in minutes
    assert "too dark" not in minutes


async def test_editing_or_canceling_a_round_mentions_the_next_round(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Are you wel?" "every tuesday 9:00"')
    assert "Only this one" in (await ana.send('/poll edit P-1 question:"Well?" confirmed:yes')).text
    await ana.send('/poll edit P-2 "Are you well?"')
    await world.advance(days=15)
    assert len(list_channel_messages(world, "Are you well?")) == 1
    assert "The next round of this poll opens Tue 22 Dec" in (await ana.send("/poll cancel P-3 confirmed:yes")).text
    await ana.click("Stop repeating")
    await world.advance(days=14)
    assert await list_audit_kinds(world, "P-5") == []
