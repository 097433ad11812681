"""Measure whether the cost of everyday operations grows with the size or age of an installation.

Costs are counted in steps of SQLite's virtual machine, which do not depend on the machine or its load. An
operation must cost the same with many groups and old cards as with few, and in an old group as in a new
one.
"""

from __future__ import annotations

import itertools
import sqlite3
from collections.abc import Awaitable, Callable, Iterator, Mapping
from contextlib import closing, contextmanager
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any, TypeVar

from adapters.console.simulation import account
from adapters.console.users import MAIN, where
from bot.addresses import ChannelRef
from bot.app.bootstrap import build
from bot.models.interactions import Reply, Request, RequestSource, SystemActor
from bot.ports import Clock, Gateway
from storage.digests.pinned_card import FAR, PAGE, refresh_agenda
from storage.engine import outbox
from storage.engine.outbox import OUTBOX
from tests.support import large_installation, long_history
from tests.support.harness import START, Actor, App, World
from tests.support.scenarios.steps import says
from tests.tools.translation_coverage import page

FEW, MANY = 10, 1000
A_YEAR, FIVE_YEARS = 52, 260
FRIDAY = START + timedelta(days=3)
MONDAY, WEDNESDAY = FRIDAY + timedelta(days=3), FRIDAY + timedelta(days=5)
A_MINUTE = timedelta(minutes=1)
Steps = dict[str, int]
R = TypeVar("R")


def _with_counted_keys(url: str, gateways: Mapping[str, Gateway], clock: Clock) -> App:
    """Build the app with sequential keys, because keys determine rotation order, which affects inbox costs."""
    keys = itertools.count(1)
    return build(
        url,
        gateways,
        clock=clock,
        card_rest=timedelta(0),
        has_budgets=False,
        key=lambda: f"growth-{next(keys):015}",
    )


async def measure(folder: Path) -> tuple[Steps, Steps]:
    """Return each operation's steps with few groups, and with many groups and 20,000 old cards."""
    one, few, many = (folder / f"{name}.db" for name in ("one", "few", "many"))
    await make_group(f"sqlite:///{one}")
    for path, groups in ((few, FEW), (many, MANY)):
        _copy(one, path)
        large_installation.copy(f"sqlite:///{path}", groups)
    large_installation.copy(f"sqlite:///{many}", 1, [OUTBOX])
    return await _steps(few), await _steps(many)


async def measure_age(folder: Path) -> tuple[Steps, Steps]:
    """Return each operation's steps in a group that is a week old, and in one that is five years old.

    For pages, the baseline is a group that is a year old, so that its lists are already full.
    """
    young, grown, old = folder / "young.db", folder / "grown.db", folder / "old.db"
    world = World(f"sqlite:///{young}", _with_counted_keys)
    world.stage.looks = False
    await world.stage.open()
    ana, _, cleo, _ = await _found(world)
    await world.passes(days=7)
    before = long_history.keys_in(young)
    await _work_for_a_week(world)
    after = long_history.keys_in(young)
    await world.passes(days=12 * 7)  # Let everything finish, including the turns that were already planned.
    await says(ana, '/poll "Open?"', '/poll "Consent?" method:consent', '/meet "in 2 days"')
    await says(ana, '/action add "Print it" who:@dan due:tomorrow', '/poll "Both?" parts:"One\nTwo"')
    await says(cleo, '/object P-8 "It leaves out the islands"', '/remind "Agenda" tomorrow')
    await world.stage.close()
    for path, weeks in ((grown, A_YEAR), (old, FIVE_YEARS)):
        _copy(young, path)
        long_history.repeat(path, before, after, weeks)
    early, late = await _steps_of_pages(grown, world.now), await _steps_of_pages(old, world.now)
    return early | await _steps_of_a_day(young, world.now), late | await _steps_of_a_day(old, world.now)


async def _steps_of_pages(path: Path, at: datetime) -> Steps:
    with closing(sqlite3.connect(path)) as database, database:
        database.execute("UPDATE \"group\" SET public_from = '2000-01-01 00:00:00.000000'")
    with counted(10) as count:
        world = World(f"sqlite:///{path}")
        await world.stage.open()
        world.stage.clock.move_to(at)
        steps: Steps = {}
        for name, actor in (("a member", account("ana")), ("the public", SystemActor.PUBLIC)):
            for command in ("group show", "decision list", "meeting list", "action list", "poll list"):
                request = Request("", actor, ChannelRef("web", "", "tea"), RequestSource.PAGE, path=command)
                await world.app.engine.handle(request)
                start_count = count()
                response = await world.app.engine.handle(request)
                assert isinstance(response, Reply)
                assert response.accepted, command
                steps[f"{command} for {name}"] = count() - start_count
        await world.stage.close()
    return steps


async def _work_for_a_week(world: World) -> None:
    """Create and complete one of every kind of pending item."""
    actors = ana, ben, cleo, dan = world.people("ana", "ben", "cleo", "dan")
    soon = 'closes:"in 2 days"'
    await says(ana, f'/poll "Tea?" {soon}', f'/poll "Milk?" method:consent {soon}', f'/call "Sugar" {soon}')
    await says(ana, f'/poll "Where?" Lima, Quito {soon}', f'/poll "All?" parts:"Cups\nSpoons" {soon}')
    await says(ana, '/action add "Buy it" who:@ben due:tomorrow', '/meet "in 2 days"')
    await says(dan, '/member declare "I sell tea"')
    await says(cleo, '/object P-2 "I cannot drink it"', '/remind "Agenda" tomorrow', "/away tomorrow")
    await says(ana, '/objection answer O-1 "It is oat milk" stays')
    await says(cleo, "/objection withdraw O-1")
    for voter, city in zip(actors, ("Lima", "Quito") * 2, strict=True):
        await says(
            voter, "/vote P-1 yes", "/vote P-2 agree", "/vote P-3 agree", f"/vote P-4 {city}", "/vote P-5 yes"
        )
    await says(ben, "/action done A-1")
    await says(world.person("eve"), "/join government", "/member leave sure:yes")
    await says(ana, f'/call "Our text" asks:comments {soon}')
    await says(ben, '/comment P-6 "Too long"')
    await says(dan, '/comment P-1 "Nobody answers this"')
    await world.passes(days=3)
    await says(
        ana, '/poll P-4 draw "A lottery"', '/poll P-4 draw "4 8 15"', '/objection answer O-2 "Cut" stays'
    )
    await says(ben, "/objection accept O-2")
    await world.passes(days=4)


async def _steps_of_a_day(path: Path, at: datetime) -> Steps:
    with counted() as count:
        world = World(f"sqlite:///{path}")
        world.stage.looks = False
        await world.stage.open()
        world.stage.clock.move_to(at)
        steps: Steps = {}
        for name, actor_name, first, second in (
            ("inbox", "dan", "/inbox", "/inbox"),
            ("inbox of who objects", "cleo", "/inbox", "/inbox"),
            ("inbox of a facilitator", "ben", "/inbox", "/inbox"),
            ("inbox of a coordinator", "ana", "/inbox", "/inbox"),
            ("vote", "dan", "/vote P-7 yes", "/vote P-7 no"),
            ("vote on parts", "dan", "/vote P-9 yes", "/vote P-9 no"),
        ):
            await says(world.person(actor_name), first)
            start_count = count()
            await says(world.person(actor_name), second)
            steps[name] = count() - start_count
        start_count = count()
        await world.app.store.write(lambda tx: outbox.refresh_cards(tx, PAGE, "1"))
        await world.passes(seconds=10)
        await world.reads(lambda tx: outbox.cards_below(tx, PAGE, "1", str(where("ana", MAIN)), FAR))
        steps["pinned card"] = count() - start_count
        start_count = count()
        await world.app.store.write(lambda tx: refresh_agenda(tx, 1))
        await world.passes(seconds=10)
        steps["card of a meeting"] = count() - start_count
        await world.stage.close()
    return steps


async def _found(world: World) -> tuple[Actor, ...]:
    actors = ana, ben, cleo, dan = world.people("ana", "ben", "cleo", "dan")
    await says(ana, '/group create "Tea"', "/join government", "/group set address:tea public:yes")
    await says(ben, "/join government")
    await says(cleo, "/join private sector")
    await says(dan, "/join civil society")
    await says(ana, "/member role @ben facilitator", '/rota create "facilitator" "every monday"')
    return tuple(actors)


async def make_group(url: str) -> None:
    """Create a group with closed and open polls, action items and an objection, as of a Friday morning."""
    world = World(url, _with_counted_keys)
    await world.stage.open()
    ana, ben, cleo, dan = await _found(world)
    for number in (1, 2):
        await says(ana, f'/poll open "Closed {number}?" closes:"in 2 days"')
        await says(ben, f"/vote P-{number} yes")
        await says(cleo, f"/vote P-{number} yes")
        await says(ana, f'/action add "Do part {number}" who:@ben due:"9 dec"')
    await says(cleo, '/remind "Agenda" "8 dec"')
    await world.passes_until(FRIDAY)
    await says(ana, '/poll open "Open?" closes:"10 dec 12:00"')
    await says(ana, '/poll open "Consent?" method:consent closes:"10 dec 12:00"')
    await says(cleo, '/object P-4 "It leaves out the islands"')
    await says(dan, "/vote P-3 no")
    await world.stage.close()


def _copy(one: Path, other: Path) -> None:
    """Copy a database with the backup API, because recent writes may still be in the write-ahead log."""
    with closing(sqlite3.connect(one)) as source, closing(sqlite3.connect(other)) as target:
        source.backup(target)


async def _steps(path: Path) -> Steps:
    with counted() as count:
        world = World(f"sqlite:///{path}")
        await world.stage.open()
        world.stage.clock.move_to(FRIDAY)
        steps: Steps = {}

        async def record_steps(name: str, warm_up: Awaitable[Any], operation: Awaitable[R]) -> R:
            """Count an operation's steps, after a similar one has done any one-time work."""
            await warm_up
            start_count = count()
            value = await operation
            steps[name] = count() - start_count
            return value

        ana, ben, dan = world.people("ana", "ben", "dan")
        await record_steps("vote", dan.says("/vote P-3 yes"), dan.says("/vote P-3 no"))
        await record_steps("inbox", dan.says("/inbox"), dan.says("/inbox"))
        await record_steps("inbox of a facilitator", ben.says("/inbox"), ben.says("/inbox"))
        await record_steps("inbox of a coordinator", ana.says("/inbox"), ana.says("/inbox"))
        await record_steps("new poll", ana.says('/poll open "One?"'), ana.says('/poll open "Two?"'))
        await record_steps("channel without a group", ana.says("/inbox", "#one"), ana.says("/inbox", "#two"))
        await record_steps("list of groups", ana.says("/group list"), ana.says("/group list"))
        await record_steps("first page", page(world, "/", "en"), page(world, "/", "en"))
        for name, due_at, expected in (
            ("Monday morning", MONDAY, "Your week"),
            ("daily messages", WEDNESDAY, "wait for you"),
        ):
            result = await record_steps(name, world.passes_until(due_at - A_MINUTE), world.passes(minutes=1))
            assert any(expected in text for text in result.posts), result.posts
        await world.stage.close()
    return steps


@contextmanager
def counted(every: int = 1) -> Iterator[Callable[[], int]]:
    """Count the steps of all SQLite connections opened in this context, in units of `interval`.

    Yields:
        A function that returns the count so far.
    """
    steps, connect = 0, sqlite3.connect

    def step() -> int:
        nonlocal steps
        steps += every
        return 0  # Zero tells SQLite to continue.

    def connect_with_counter(*args: Any, **kwargs: Any) -> sqlite3.Connection:
        connection: sqlite3.Connection = connect(*args, **kwargs)
        # Load the schema before counting.
        connection.execute("SELECT count(*) FROM sqlite_master").fetchone()
        connection.set_progress_handler(step, every)
        return connection

    sqlite3.connect = connect_with_counter  # type: ignore[assignment]
    try:
        yield lambda: steps
    finally:
        sqlite3.connect = connect
