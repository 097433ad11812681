"""Members hear when a series' next call changes. The scenarios begin during the call of Thursday 3 December 2026."""

import pytest

from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group

UNDOABLE_CHANGES = [
    ("/meeting cancel M-2 confirmed:yes", "Cancelled"),
    ('/meeting edit M-2 "11 dec" series:no', "Moved to Fri 11 Dec"),
    ('/meeting series M-2 skip:"10 dec"', "The next one is Thu 17 Dec"),
    ('/meeting series M-1 every:"every wednesday 14:00"', "Moved to Wed 9 Dec"),
    ("/meeting cancel M-1 series:yes", "Cancelled"),
    ('/group pause "9 dec to 11 dec"', "The next one is Thu 17 Dec"),
    ('/group pause "9 dec to 3 jan"', "Cancelled"),
]
CHANGES = [*UNDOABLE_CHANGES, ("/group settings zone:Europe/Paris", "Moved to Thu 10 Dec")]


@pytest.fixture
async def ana(world: World) -> Actor:
    ana, *_ = await create_group(world, members={"ana": "government", "ben": "government"})
    await ana.send('/meet "Call" "every thursday 14:00 until 31 december"')
    await world.advance(days=2, hours=5, minutes=5)
    return ana


@pytest.mark.parametrize(("line", "news"), CHANGES)
async def test_others_are_told_once(world: World, ana: Actor, line: str, news: str) -> None:
    await ana.send(line)
    later = await world.advance(days=3)
    (message,) = later.list_dms("ben")
    assert news in message
    assert "It was Thu 10 Dec" in message
    assert news not in "".join(later.list_dms("ana"))


@pytest.mark.parametrize("line", [line for line, _ in UNDOABLE_CHANGES])
async def test_prompt_undo_tells_nobody(world: World, ana: Actor, line: str) -> None:
    await ana.send(line)
    await world.advance(minutes=1)
    await ana.click("Undo")
    assert not (await world.advance(days=3)).list_dms("ben")


@pytest.mark.parametrize("line", [line for line, _ in UNDOABLE_CHANGES])
async def test_late_undo_is_announced(world: World, ana: Actor, line: str) -> None:
    await ana.send(line)
    await world.advance(minutes=5)
    await ana.click("Undo")
    (message,) = (await world.advance(days=3)).list_dms("ben")
    assert "Thu 10 Dec" in message
    assert "Cancelled" not in message


@pytest.mark.parametrize(("minutes", "count"), [(1, 0), (5, 1)])
async def test_zone_that_is_set_back_is_announced_only_if_late(
    world: World, ana: Actor, minutes: int, count: int
) -> None:
    await ana.send("/group settings zone:Europe/Paris")
    await world.advance(minutes=minutes)
    await ana.send("/group settings zone:UTC")
    messages = (await world.advance(days=3)).list_dms("ben")
    assert ["Moved to Thu 10 Dec" in message for message in messages] == [True] * count


async def test_skipping_a_later_date_tells_nobody(world: World, ana: Actor) -> None:
    await ana.send('/meeting series M-1 skip:"17 dec"')
    assert not (await world.advance(days=3)).list_dms("ben")


@pytest.mark.parametrize(("minutes", "former"), [(1, "Thu 10 Dec"), (5, "Sat 12 Dec")])
async def test_second_move_names_the_day_that_members_knew(world: World, ana: Actor, minutes: int, former: str) -> None:
    await ana.send('/meeting edit M-2 "12 dec" series:no')
    await world.advance(minutes=minutes)
    await ana.send('/meeting edit M-2 "11 dec" series:no')
    (message,) = (await world.advance(days=3)).list_dms("ben")
    assert f"It was {former}" in message


@pytest.mark.parametrize(
    ("lines", "has_moved"),
    [
        (['edit M-2 "every thursday 16:00 starting 10 dec"'], True),
        (['series M-1 every:"every wednesday 14:00"'], True),
        (['series M-2 every:"every other thursday 14:00" starts:"17 dec"', 'series M-2 starts:"10 dec"'], True),
        (['edit M-2 "11 dec" series:no'], False),
        (['edit M-2 "11 dec" series:yes'], True),
        (['series M-2 skip:"10 dec"'], False),
        (['edit M-2 "every wednesday 14:00"', 'edit M-2 "11 dec" series:no'], False),
    ],
)
async def test_notice_says_if_the_whole_series_has_moved(
    world: World, ana: Actor, lines: list[str], *, has_moved: bool
) -> None:
    messages = []
    for line in lines:
        await ana.send(f"/meeting {line}")
        messages += (await world.advance(minutes=5)).list_dms("ben")
    assert len(messages) == len(lines)
    assert ("whole series" in messages[-1]) == has_moved


@pytest.mark.parametrize(("minutes", "message_count"), [(1, 0), (5, 1)])
@pytest.mark.parametrize(
    "change",
    ['series M-1 every:"every wednesday 14:00" link:Hotel', "cancel M-1 series:yes"],
)
async def test_undo_during_a_call_restores_the_replies_to_the_next(
    world: World, ana: Actor, change: str, minutes: int, message_count: int
) -> None:
    await world.get_actor("ben").send("/apologies M-2")
    before = await ana.send("/meeting show M-2")
    await ana.send(f"/meeting {change}")
    await world.advance(minutes=minutes)
    await ana.click("Undo")
    assert (await ana.send("/meeting show M-2")).text == before.text
    assert len((await world.advance(days=3)).list_dms("ben")) == message_count


async def test_skipping_a_later_date_keeps_a_moved_call_and_its_replies(world: World, ana: Actor) -> None:
    await ana.send('/meeting edit M-2 "11 dec" series:no')
    await world.get_actor("ben").send("/apologies M-2")
    await ana.send('/meeting series M-1 skip:"24 dec"')
    details = await ana.send("/meeting show M-2")
    assert "Fri 11 Dec" in details.text
    assert "Apologies: ben" in details.text


async def test_undo_during_a_call_does_not_bring_back_a_cancelled_date(ana: Actor) -> None:
    await ana.send("/meeting cancel M-2 confirmed:yes")
    await ana.send('/meeting series M-1 every:"every wednesday 14:00"')
    await ana.click("Undo")
    assert "Thu 17 Dec" in (await ana.send("/meeting show M-3")).text


@pytest.mark.parametrize("meeting", ["M-1", "M-2"])
async def test_end_of_a_series_is_told_even_to_those_who_sent_apologies(world: World, ana: Actor, meeting: str) -> None:
    await ana.send('/meet "Board" "every friday 10:00"')
    await world.get_actor("ben").send("/apologies M-2")
    await ana.send(f"/meeting cancel {meeting} series:yes")
    assert "no longer repeats" in "".join((await world.advance(minutes=5)).list_dms("ben"))


async def test_cancelling_single_meetings_announces_no_end_of_a_series(world: World, ana: Actor) -> None:
    await ana.send('/meet "Board" "4 dec 10:00"')
    for meeting in ("M-2", "M-3", "M-4"):
        await ana.send(f"/meeting cancel {meeting} confirmed:yes")
    (message,) = (await world.advance(minutes=5)).list_dms("ben")
    assert message.count("Cancelled") >= 3
    assert "no longer repeats" not in message


@pytest.mark.parametrize("is_undone", [False, True])
@pytest.mark.parametrize("line", ['cancel M-2 "Holiday" series:no', 'series M-2 skip:"10 dec"'])
async def test_skipping_a_date_during_a_call_brings_back_no_other(
    world: World, ana: Actor, line: str, *, is_undone: bool
) -> None:
    await ana.send(f"/meeting {line}")
    await world.get_actor("ben").send("/apologies M-3")
    await ana.send('/meeting series M-1 skip:"24 dec"')
    if is_undone:
        await ana.click("Undo")
    details = await ana.send("/meeting show M-3")
    assert "Thu 17 Dec" in details.text
    assert "Apologies: ben" in details.text
    cancellation = await ana.send("/meeting cancel M-3 confirmed:yes")
    assert ("Thu 24 Dec" if is_undone else "Thu 31 Dec") in cancellation.text
