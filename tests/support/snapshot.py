"""A world as it was at one moment. Going back there costs less than one command.

    start = Snapshot(world)
    for line in lines:
        start.restore(world)

It works in the `world` of a story on SQLite, unless that story takes `tmp_path` (tests/support/sqlite_pool.py).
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
    """The rows, the time, and all that people see. What the platform says of roles and of who left is not in it."""

    def __init__(self, world: World) -> None:
        stage = world.stage
        self._rows, self._now, self._languages = (
            IN_USE[world.url].rows(),
            world.now,
            input_words.get_input_languages(),
        )
        self._messages, self._order = dict(stage.recorder.messages), stage.recorder._order
        self._answers = {name: tuple(seen) for name, seen in stage._private_answers.items()}
        self._spelt, self._answer = dict(stage._spelt), stage.answer
        self._typed_in = dict(world.app.engine.parser.languages._known)

    def restore(self, world: World) -> None:
        """Into the same world, or into another one with the same features."""
        stage = world.stage
        IN_USE[world.url].fill(self._rows)
        VirtualClock.__init__(stage.clock, self._now)  # It never moves back.
        input_words.read_in(*self._languages)
        world.app.engine.parser.languages._known = dict(self._typed_in)
        stage.recorder.messages, stage.recorder._order = dict(self._messages), self._order
        stage._private_answers = {name: list(seen) for name, seen in self._answers.items()}
        stage._spelt, stage.answer = dict(self._spelt), self._answer


def played_once(set_up: SetUp[P, R]) -> SetUp[P, R]:
    """For how many stories begin. The first one plays it, and the others get its snapshot. Where anything has happened
    before, or no snapshot can be taken, it is played as usual. Its arguments have to be hashable."""
    played: dict[Hashable, tuple[Snapshot, object]] = {}

    @wraps(set_up)
    async def begin(world: World, /, *args: P.args, **kwargs: P.kwargs) -> R:
        if not is_untouched(world):
            return await set_up(world, *args, **kwargs)
        key = (world.make, world.now, world.stage.looks, args, *kwargs.items())
        if key in played:
            snapshot, result = played[key]
            snapshot.restore(world)
            return cast(R, _for_world(world, result))
        result = await set_up(world, *args, **kwargs)
        if _are_plain(world.stage.callers):
            played[key] = Snapshot(world), _for_world(world, result)
        return result

    return begin


def _for_world(world: World, result: object) -> object:
    """A copy of what a set-up returns, with actors of this world."""
    match result:
        case Actor(name=name):
            return world.person(name)
        case list() | tuple():
            return type(result)(_for_world(world, each) for each in result)
        case dict():
            return {key: _for_world(world, each) for key, each in result.items()}
        case _:
            assert result is None or isinstance(result, str | int), "It would be shared by all stories."
            return result


def is_untouched(world: World) -> bool:
    stage, kept = world.stage, IN_USE.get(world.url)
    is_usual = type(stage.recorder) is RecordingGateway and _are_plain(stage.callers)
    return is_usual and kept is not None and not stage.recorder._order and kept.rows() == kept.as_made


def _are_plain(callers: ConsoleUsers) -> bool:
    return not (callers.locale or callers.zone or callers.gone or callers.roles)
