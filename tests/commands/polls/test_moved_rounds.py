"""The rounds of a series last as long as was typed, and one can be moved alone. The clock starts on Tuesday 1 Dec."""

import pytest

from storage.polls import polls
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


async def list_rounds(world: World) -> list[str]:
    """List when each poll opens and closes, in UTC."""
    rows = await world.read_db(lambda tx: polls.list_polls(tx, 1, None, 20))
    return [f"{poll.opens_at:%a %d %H:%M} to {poll.closes_at:%a %d %H:%M}" for poll in reversed(rows)]


@pytest.mark.parametrize(
    ("day", "closes", "first"),
    [
        ("wednesday", "in 2 days", "Wed 02 09:00 to Fri 04 09:00"),
        ("monday", "in 2 days", "Mon 07 09:00 to Wed 09 09:00"),
        ("wednesday", "36 hours", "Wed 02 09:00 to Thu 03 21:00"),
        ("wednesday", "friday 17:00", "Wed 02 09:00 to Fri 04 17:00"),
        ("monday", "friday 17:00", "Mon 07 09:00 to Fri 11 17:00"),
        ("monday", "17:00", "Mon 07 09:00 to Mon 07 17:00"),
    ],
)
async def test_deadline_counts_from_the_first_round(world: World, day: str, closes: str, first: str) -> None:
    ana, *_ = await create_group(world)

    await ana.send(f'/poll "All well?" every:"every {day}" closes:"{closes}"')

    assert await list_rounds(world) == [first]


async def test_form_and_question_read_the_deadline_in_the_same_way(world: World) -> None:
    ana, *_ = await create_group(world, timezone="Asia/Tokyo")
    form = await ana.open_form("/poll open method:vote")

    await ana.submit_form(form, question="All well?", every="every thursday 18:00", closes="in 3 days")
    await ana.send('/ask "What is new?" every:"every tuesday 21:00" closes:"in 3 days"')

    assert await list_rounds(world) == ["Thu 03 09:00 to Sun 06 09:00", "Tue 01 12:00 to Fri 04 12:00"]


@pytest.mark.parametrize(
    ("line", "moved"),
    [
        ('"4 dec 9:00"', "Fri 04 09:00 to Sun 06 09:00"),
        ('"9 dec 12:00" closes:"9 dec 18:00"', "Wed 09 12:00 to Wed 09 18:00"),
        ('"13 dec 9:00"', "Sun 13 09:00 to Mon 14 09:00"),
    ],
)
async def test_later_rounds_keep_their_dates_and_length(world: World, line: str, moved: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "All well?" every:monday closes:"in 2 days"')

    assert "Only this one" in (await ana.send(f"/poll reschedule P-1 {line}")).text

    for unrelated in ('/poll series P-1 until:"1 march"', "/group pause 1 feb to 5 feb"):
        await ana.send(unrelated)
    await world.advance(days=4)
    await ana.send("/group pause 8 feb to 9 feb")
    await world.advance(days=8, hours=1)
    assert await list_rounds(world) == [moved, "Mon 14 09:00 to Wed 16 09:00"]


async def test_round_cannot_be_moved_past_the_next_one(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "All well?" every:monday')

    refusal = await ana.send('/poll reschedule P-1 "15 dec"', expect="refusal")

    assert "The round after this one opens Mon 14 Dec" in refusal.text


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("/poll cancel P-1 series:no confirmed:yes", "Mon 14 09:00 to Wed 16 09:00"),
        ("/group pause 9 dec to 10 dec", "Mon 14 09:00 to Wed 16 09:00"),
        ("/poll series P-1 every:friday", "Wed 09 12:00 to Wed 09 18:00"),
    ],
)
async def test_moved_round_gives_way_to_a_skip_but_outlasts_a_new_weekday(
    world: World, line: str, expected: str
) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "All well?" every:monday closes:"in 2 days"')
    await ana.send('/poll reschedule P-1 "9 dec 12:00" closes:"9 dec 18:00"')
    await world.advance(days=7)

    await ana.send(line)

    assert await list_rounds(world) == [expected]


async def test_undo_brings_back_a_moved_round_and_then_its_usual_date(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "All well?" every:monday closes:"in 2 days"')
    await ana.send('/poll reschedule P-1 "9 dec 12:00"')
    await ana.send("/poll series P-1 every:friday")

    await ana.click("Undo")
    assert await list_rounds(world) == ["Wed 09 12:00 to Fri 11 12:00"]
    await ana.send('/poll reschedule P-1 "8 dec 12:00"')
    await ana.click("Undo")
    await world.advance(days=9)

    assert await list_rounds(world) == ["Wed 09 12:00 to Fri 11 12:00", "Mon 14 09:00 to Wed 16 09:00"]


async def test_rounds_after_a_moved_one_follow_a_new_time_zone(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "All well?" every:monday closes:"in 2 days"')
    await ana.send('/poll reschedule P-1 "4 dec 12:00"')

    await ana.send("/group settings zone:America/New_York confirmed:yes")
    await world.advance(days=4)

    assert await list_rounds(world) == ["Fri 04 12:00 to Sun 06 12:00", "Mon 14 14:00 to Wed 16 14:00"]
