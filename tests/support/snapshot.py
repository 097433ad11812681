"""Snapshots of a `World`. Restoring one costs less than running a command.

Snapshots work with the `world` fixture on SQLite, unless the test uses `tmp_path` (see sqlite_pool.py).

Example:
    start = WorldSnapshot(world)
    for line in lines:
        start.restore(world)
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Hashable
from functools import wraps
from typing import Concatenate, ParamSpec, TypeVar, cast

from adapters.console.gateway import RecordingGateway
from adapters.console.users import ConsoleUsers
from bot.i18n import input_words
from bot.system import VirtualClock
from tests.support.harness import Actor, World
from tests.support.sqlite_pool import IN_USE

P = ParamSpec("P")
R = TypeVar("R")
SetUp = Callable[Concatenate[World, P], Awaitable[R]]


class Snapshot:
    """A world's rows, time and visible messages. Platform roles and departures are not included."""

    def __init__(self, world: World) -> None:
        simulation = world.stage
        self._rows, self._now, self._languages = (
            IN_USE[world.url].rows(),
            world.now,
            input_words.get_input_languages(),
        )
        self._messages, self._order = dict(simulation.recorder.messages), simulation.recorder._order
        self._answers = {name: tuple(views) for name, views in simulation._private_answers.items()}
        self._spelt, self._answer = dict(simulation._spelt), simulation.answer
        self._typed_in = dict(world.app.engine.parser.languages._known)

    def restore(self, world: World) -> None:
        """Restore the snapshot into the same world, or into another one with the same features."""
        simulation = world.stage
        IN_USE[world.url].fill(self._rows)
        VirtualClock.__init__(simulation.clock, self._now)  # The clock has no method for moving backwards.
        input_words.read_in(*self._languages)
        world.app.engine.parser.languages._known = dict(self._typed_in)
        simulation.recorder.messages, simulation.recorder._order = dict(self._messages), self._order
        simulation._private_answers = {name: list(views) for name, views in self._answers.items()}
        simulation._spelt, simulation.answer = dict(self._spelt), self._answer


def played_once(set_up: SetUp[P, R]) -> SetUp[P, R]:
    """Decorate a set-up function so that it runs once, and later tests restore a snapshot of its effects.

    The function runs normally if the world has already been used or cannot be captured. Its arguments must
    be hashable.
    """
    cache: dict[Hashable, tuple[Snapshot, object]] = {}

    @wraps(set_up)
    async def wrapper(world: World, /, *args: P.args, **kwargs: P.kwargs) -> R:
        if not is_untouched(world):
            return await set_up(world, *args, **kwargs)
        key = (world.make, world.now, world.stage.looks, args, *kwargs.items())
        if key in cache:
            snapshot, result = cache[key]
            snapshot.restore(world)
            return cast(R, _for_world(world, result))
        result = await set_up(world, *args, **kwargs)
        if _are_plain(world.stage.callers):
            cache[key] = Snapshot(world), _for_world(world, result)
        return result

    return wrapper


def _for_world(world: World, result: object) -> object:
    """Copy a set-up function's result, binding its actors to a world."""
    match result:
        case Actor(name=name):
            return world.person(name)
        case list() | tuple():
            return type(result)(_for_world(world, item) for item in result)
        case dict():
            return {key: _for_world(world, item) for key, item in result.items()}
        case _:
            assert result is None or isinstance(result, str | int), (
                "This value would be shared between tests."
            )
            return result


def is_untouched(world: World) -> bool:
    """Return whether a world uses the pooled SQLite file and is still in its initial state."""
    simulation, pool = world.stage, IN_USE.get(world.url)
    has_defaults = type(simulation.recorder) is RecordingGateway and _are_plain(simulation.callers)
    return (
        has_defaults and pool is not None and not simulation.recorder._order and pool.rows() == pool.as_made
    )


def _are_plain(callers: ConsoleUsers) -> bool:
    return not (callers.locale or callers.zone or callers.gone or callers.roles)
