"""Snapshots of a `World`. Restoring one costs less than running a command.

Snapshots work with the `world` fixture on SQLite, unless the test uses `tmp_path` (see sqlite_pool.py).

Example:
    start = WorldSnapshot(world)
    for line in lines:
        start.restore(world)
"""

from collections.abc import Awaitable, Callable, Hashable, Iterable, Mapping
from contextlib import AbstractContextManager
from datetime import datetime
from functools import wraps
from typing import Concatenate, NamedTuple, cast

from adapters.console.gateway import RecordingGateway
from adapters.console.users import ConsoleUsers
from bot.i18n import input_words
from bot.system import VirtualClock
from tests.support.database.sqlite_pool import ACTIVE_POOLS
from tests.support.harness import Actor, World
from tests.support.keys import derive_keys_from

type WorldSetup[**P, R] = Callable[Concatenate[World, P], Awaitable[R]]


class WorldState(NamedTuple):
    """What tells one state of a world from another."""

    now: datetime
    message_count: int
    rows: Hashable


_STATES_AFTER_SETUPS: set[WorldState] = set()


class WorldSnapshot:
    """A world's rows, time and visible messages. Platform roles and departures are not included."""

    def __init__(self, world: World) -> None:
        simulation = world.simulation
        self._rows, self._now, self._languages = (
            ACTIVE_POOLS[world.url].read_rows(),
            world.now,
            input_words.get_input_languages(),
        )
        self._messages, self._order = dict(simulation.recorder.messages), simulation.recorder._sequence
        self._private_replies = {name: tuple(views) for name, views in simulation._private_replies.items()}
        self._spellings, self._last_response = dict(simulation._display_names), simulation.last_response
        self._user_languages = dict(world.app.engine.parser.language_cache._languages)
        self._edit_allowances = dict(world.app.dispatcher._edits_spent_until)

    def restore(self, world: World) -> None:
        """Restore the snapshot into the same world, or into another one with the same features."""
        simulation = world.simulation
        ACTIVE_POOLS[world.url].replace_rows(self._rows)
        VirtualClock.__init__(simulation.clock, self._now)  # The clock has no method for moving backwards.
        input_words.set_input_languages(*self._languages)
        world.app.engine.parser.language_cache._languages = dict(self._user_languages)
        world.app.dispatcher._edits_spent_until = dict(self._edit_allowances)
        simulation.recorder.messages, simulation.recorder._sequence = dict(self._messages), self._order
        simulation._private_replies = {name: list(views) for name, views in self._private_replies.items()}
        simulation._display_names, simulation.last_response = dict(self._spellings), self._last_response


def cached_setup[**P, R](setup: WorldSetup[P, R]) -> WorldSetup[P, R]:
    """Decorate a set-up function so that it runs once, and later tests restore a snapshot of its effects.

    Cached set-ups can follow one another. The function runs normally if anything else has changed the world,
    or if the world cannot be captured. Its arguments must be hashable, or dictionaries of hashable values.
    """
    cache: dict[Hashable, tuple[WorldSnapshot, object]] = {}

    @wraps(setup)
    async def wrapper(world: World, *args: P.args, **kwargs: P.kwargs) -> R:
        state = find_cached_state(world)
        if state is None:
            return await setup(world, *args, **kwargs)
        key = (world.app_factory, world.simulation.checks_limits, state, make_arguments_key(args, kwargs))
        if key in cache:
            snapshot, result = cache[key]
            snapshot.restore(world)
            return cast(R, _copy_for_world(world, result))
        with derive_setup_keys(setup, state):
            result = await setup(world, *args, **kwargs)
        if _has_default_users(world.simulation.users):
            cache[key] = take_setup_snapshot(world), _copy_for_world(world, result)
        return result

    return cast("WorldSetup[P, R]", wrapper)  # `world` may be a keyword, which is how pytest calls a fixture.


def make_arguments_key(args: tuple[object, ...], kwargs: Mapping[str, object]) -> Hashable:
    """Return a hashable form of a set-up function's arguments."""
    values = (*args, *kwargs.values())
    return *kwargs, *(tuple(value.items()) if isinstance(value, dict) else value for value in values)


def derive_setup_keys(setup: Callable[..., object], state: WorldState) -> AbstractContextManager[None]:
    """Give a set-up keys that do not depend on which test runs first, and differ from those of earlier steps."""
    return derive_keys_from(f"{setup.__qualname__} {state.message_count}")


def take_setup_snapshot(world: World) -> WorldSnapshot:
    """Take a snapshot after a set-up, and allow further set-ups that start from it to be cached."""
    _STATES_AFTER_SETUPS.add(_read_state(world))
    return WorldSnapshot(world)


def _copy_for_world(world: World, result: object) -> object:
    """Copy a set-up function's result, binding its actors to a world."""
    match result:
        case Actor(name=name):
            return world.get_actor(name)
        case list() | tuple():
            return type(result)(_copy_for_world(world, item) for item in result)
        case dict():
            return {key: _copy_for_world(world, item) for key, item in result.items()}
        case _:
            assert result is None or isinstance(result, str | int), "This value would be shared between tests."
            return result


def find_cached_state(world: World) -> WorldState | None:
    """Return a world's state if it uses the pooled SQLite file, and only cached set-ups have changed it."""
    pool = ACTIVE_POOLS.get(world.url)
    if pool is None or type(world.simulation.recorder) is not RecordingGateway:
        return None
    if not _has_default_users(world.simulation.users):
        return None
    state = _read_state(world)
    is_initial = not state.message_count and _freeze_rows(pool.initial_rows) == state.rows
    return state if is_initial or state in _STATES_AFTER_SETUPS else None


def _read_state(world: World) -> WorldState:
    rows = _freeze_rows(ACTIVE_POOLS[world.url].read_rows())
    return WorldState(world.now, world.simulation.recorder._sequence, rows)


def _freeze_rows(tables: Mapping[str, Iterable[Hashable]]) -> Hashable:
    # Starting the application records a heartbeat, which must not stop set-ups from being cached.
    return frozenset((name, tuple(rows)) for name, rows in tables.items() if name != "heartbeat")


def _has_default_users(users: ConsoleUsers) -> bool:
    return not (users.locale or users.timezone or users.deactivated_accounts or users.accounts_by_role)
