"""Each time limit takes effect at its exact instant, even if the scheduler has not run yet."""

from datetime import timedelta

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import FOUR_MEMBERS, create_group
from tests.support.snapshot import WorldSnapshot, cached_setup

SECOND = timedelta(seconds=1)
HOUR = timedelta(hours=1)
DAY = timedelta(days=1)

POLL = ('ana /poll open "Tea?" closes:"in 3 days"',)
OBJECTION = (*POLL, 'ben /object P-1 "Too hot"')
VOTES = tuple(f"{name} /vote P-1 yes" for name in FOUR_MEMBERS)
TIMES = ('ana /poll open "When?" method:availability options:"3 december 9:00 | 9 december 9:00" closes:"in 1 day"',)
ROTATION = ('ana /rotation create "scribe" "every wednesday 9:00" pool:"@ben, @cleo, @dan"',)


@cached_setup
async def play(world: World, steps: tuple[str, ...]) -> None:
    """Create a group, and send lines that each begin with a member's name."""
    await create_group(world)
    for step in steps:
        name, line = step.split(maxsplit=1)
        await world.get_actor(name).send(line)


async def try_around_limit(world: World, step: str, limit: timedelta) -> list[bool]:
    """Return whether a line or a click on Undo is accepted a second before a limit, and at the limit."""
    name, line = step.split(maxsplit=1)
    actor = world.get_actor(name)
    act = actor.click if line == "Undo" else actor.send
    start = WorldSnapshot(world)
    outcomes = []
    for delay in (limit - SECOND, limit):
        start.restore(world)
        world.simulation.clock.advance(delay)
        outcomes.append((await act(line, expect="any")).ok)
    return outcomes


@pytest.mark.parametrize(
    ("history", "step", "limit"),
    [
        (POLL, "ben /vote P-1 yes", 3 * DAY),
        (POLL, 'ben /object P-1 "Too hot"', 3 * DAY),
        (POLL, 'ana /poll edit P-1 question:"Coffee?"', 2 * DAY + SECOND),
        (OBJECTION, "ben /objection withdraw O-1", 3 * DAY),
        ((*POLL, 'ana /poll cancel P-1 reason:"Mistake"'), "ana /poll reopen P-1", HOUR),
        (
            ('ana /poll open "Tea?" closes:"in 1 hour"', 'ana /poll cancel P-1 reason:"Mistake"'),
            "ana /poll reopen P-1",
            HOUR / 2 + SECOND,
        ),
        (
            ('ana /poll open "Tea?" closes:"in 30 minutes"', 'ana /poll extend P-1 until:friday reason:"Too short"'),
            "ana Undo",
            HOUR / 2,
        ),
        (
            ('ana /poll open "Tea?" opens:"in 30 minutes"', "ana /poll reschedule P-1 opens:friday"),
            "ana Undo",
            HOUR / 2,
        ),
        ((*TIMES, "ben /vote P-1 1", "ana /poll close P-1 confirmed:yes"), "ana /poll choose P-1 1", 2 * DAY),
        (('ana /action add "Draft"', "ana /action done A-1"), "ana Undo", HOUR),
        (ROTATION, "ben /rotation accept T-1", 8 * DAY),
        (ROTATION, "ben /rotation swap turn:T-1 who:@cleo", 8 * DAY),
        (ROTATION, "cleo /rotation swap turn:T-2 who:@ben for:T-1", DAY),
        ((*ROTATION, "cleo /rotation swap turn:T-2 who:@ben for:T-1"), "ben /rotation accept T-2", DAY),
    ],
)
async def test_step_is_allowed_until_its_limit(
    world: World, history: tuple[str, ...], step: str, limit: timedelta
) -> None:
    await play(world, history)
    assert await try_around_limit(world, step, limit) == [True, False]


@pytest.mark.parametrize(
    ("history", "step", "limit"),
    [
        (POLL, "ana /poll close P-1", 3 * DAY),
        ((*POLL, *VOTES[1:]), "ana /poll close P-1", DAY),
        ((*POLL, "ana /poll remind P-1"), "ana /poll remind P-1", DAY),
        (("ana /group settings public:yes",), 'ana /call "Tea?" asks:comments', 2 * DAY),
    ],
)
async def test_step_is_allowed_from_its_limit(
    world: World, history: tuple[str, ...], step: str, limit: timedelta
) -> None:
    await play(world, history)
    assert await try_around_limit(world, step, limit) == [False, True]
