"""Recurring polls. Each round is scheduled when the previous one opens."""

from __future__ import annotations

from adapters.console.simulation import MAIN
from bot.models.interactions import Form
from storage.db.base import ALWAYS
from storage.polls import closed
from tests.support.harness import World
from tests.support.scenarios.poll_group import entries, four


async def test_a_poll_comes_every_monday_until_somebody_stops_it(world: World) -> None:
    ana, ben, *_ = await four(world)
    response = await ana.says('/poll "Are you well?" every:monday')
    assert "Voting opens Mon 7 Dec, 09:00" in response.text
    assert "It comes again every Monday at 09:00." in response.text
    assert not response.posts
    first = await world.passes(days=7)
    assert any("Closes Mon 14 Dec, 09:00" in post for post in first.posts)
    assert (await ben.says("/vote P-1 yes")).ok
    second = await world.passes(days=7)
    assert any("Last time: Yes 1." in post and "Closes Mon 21 Dec, 09:00" in post for post in second.posts)
    details = await ben.says("/poll show P-2")
    assert "This question comes again Mon 21 Dec, 09:00" in details.text
    assert "Stop repeating" not in details.text
    await ana.says("/poll show P-2")
    assert (await ana.presses("Stop repeating")).ok
    await world.passes(days=14)
    assert await entries(world, "P-4") == []


async def test_it_is_open_as_long_as_somebody_says(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll "Which tea?" "Green, Black" every friday 9:00 closes:"in 2 days"')
    first = await world.passes(days=3)
    assert any("Closes Sun 6 Dec, 09:00" in post for post in first.posts)
    again = await world.passes(days=7)
    assert any("Closes Sun 13 Dec, 09:00" in post for post in again.posts)


async def test_the_first_one_may_be_now(world: World) -> None:
    """The clock starts on a Tuesday at 09:00."""
    ana, *_ = await four(world)
    response = await ana.says('/poll "Are you well?" "every tuesday 9:00"')
    assert "Closes Tue 8 Dec, 09:00" in response.post()
    again = await world.passes(days=7)
    assert any("Closes Tue 15 Dec, 09:00" in post for post in again.posts)
    await ana.says('/poll "Are you fine?" "every tuesday 9:00"')
    assert (await ana.presses("Undo")).ok
    assert "Are you fine? Opens" not in (await ana.says("/poll list")).text


async def test_the_series_ends_when_who_asked_has_left(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says("/member role @ben facilitator")
    await ben.says('/poll "Are you well?" every:monday')
    await ben.says("/member leave sure:yes")
    await world.passes(days=14)
    assert await entries(world, "P-1") == ["poll.scheduled", "poll.opened", "poll.closed"]
    assert await entries(world, "P-2") == []


async def test_what_would_flood_the_channel_is_refused(world: World) -> None:
    ana, *_ = await four(world)
    assert "once a day at most" in (await ana.says('/poll "Are you well?" every:hour')).text
    slots = 'options:"8 dec 9:00 | 9 dec 9:00"'
    response = await ana.says(f'/poll "When?" method:availability {slots} every:monday')
    assert response.text.startswith("These answers are dates")


def standing(world: World, text: str) -> list[str]:
    """List the channel's messages that contain the text, except the pinned card."""
    unpinned = (message for message in world.stage.recorder.messages.values() if not message.view.is_pinned)
    return [
        message.text
        for message in unpinned
        if world.stage.shown(message.channel) == MAIN and text in message.text
    ]


async def test_a_check_in_is_one_card_and_no_proposal(world: World) -> None:
    ana, ben, cleo, _ = await four(world)
    await ana.says('/poll "How is it going?" "Well, Slowly, Badly" every monday closes:"in 3 weeks"')
    await ana.says('/meet "15 dec 8:30" "Call"')
    await world.passes(days=6)
    for voter, choice in ((ana, "Slowly"), (ben, "Well"), (cleo, "Slowly")):
        await voter.says(f"/vote P-1 {choice}")
    await world.passes(days=7)
    (card,) = standing(world, "How is it going?")
    assert "Last time: Slowly 2, Well 1." in card
    assert not [word for word in ("needed", "Advisory") if word in card]
    assert "Closed. Slowly 2, Well 1." in (await ben.says("/poll show P-1")).text
    assert "It decides nothing." in (await ben.says("/poll show P-2")).text
    for line in ("/decision list", "/meeting show M-1", "/digest now"):
        assert "How is it going? Closed" not in (await ana.says(line)).text
    assert "How is it going?" not in (await ana.says("/meeting show M-1")).text
    assert not await world.reads(lambda tx: closed.undecided(tx, 1, ALWAYS, ALWAYS, 10)), "nor on the web"


async def test_a_check_in_is_in_no_minutes_and_a_tie_is_none(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll "Which tea?" "Green, Black" every:"tuesday 9:00"')
    await ana.says("/vote P-1 Green")
    await ben.says("/vote P-1 Black")
    await ana.says('/meet "8 dec 8:30" "Call"')
    await world.passes(days=7)
    await ana.says('/meeting note "We met"')
    await world.passes(hours=2)
    assert "Which tea?" not in (await ana.says("/meeting show M-1")).text
    assert "no tie" in (await ana.says('/poll P-1 draw "lottery"')).text


async def test_a_check_in_stops_after_three_rounds_without_an_answer(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll "Are you well?" "every tuesday 9:00"')
    await ben.says("/vote P-1 yes")
    response = await world.passes(days=29)
    assert await entries(world, "P-5") == ["poll.scheduled", "poll.unanswered"]
    (card,) = standing(world, "Are you well?")
    assert "Closed. Nobody voted." in card
    assert "Check-in stopped after three rounds without an answer: Are you well?" in response.told("ana")[-1]
    await ana.says("/me")
    await ana.presses("Ask again")
    assert isinstance(world.answer, Form)
    again = await ana.fills(world.answer, question="Are you well?")
    assert "It comes again every Tuesday at 09:00." in again.text


async def test_what_binds_is_a_proposal_each_time(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll "Pay the bills?" "every tuesday 9:00" binding:yes')
    await world.passes(days=22)
    assert len(standing(world, "Pay the bills?")) == 7, "four cards and three results"


async def test_an_objection_against_a_check_in_is_on_no_agenda_and_in_no_minutes(world: World) -> None:
    ana, ben, cleo, _ = await four(world)
    await ana.says('/poll "Are you well?" "every tuesday 9:00" method:consent')
    await ana.says('/meet "3 dec 8:30" "Call"')
    assert (await ben.says('/object P-1 "It is too cold"')).ok
    assert "Are you well?" not in (await ana.says("/meeting show M-1")).text
    await world.passes(days=2)
    assert (await cleo.says('/object P-1 "It is too dark"')).ok
    await ana.says('/meeting note "We met"')
    await world.passes(hours=2)
    minutes = (await ana.says("/meeting show M-1")).text
    assert "We met" in minutes
    assert "too dark" not in minutes


async def test_who_edits_or_cancels_one_round_reads_of_the_next(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll "Are you wel?" "every tuesday 9:00"')
    assert "The next round stays as it was." in (await ana.says('/poll edit P-1 question:"Well?"')).text
    await ana.presses("Edit next round")
    assert isinstance(world.answer, Form)
    assert (await ana.fills(world.answer, question="Are you well?")).ok
    await world.passes(days=15)
    assert len(standing(world, "Are you well?")) == 1
    assert "This question comes again Tue 22 Dec" in (await ana.says("/poll cancel P-3 sure:yes")).text
    assert (await ana.presses("Stop repeating")).ok
    await world.passes(days=14)
    assert await entries(world, "P-5") == []
