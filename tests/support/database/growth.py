"""Measure whether the cost of everyday operations grows with the size or age of an installation.

Costs are counted in steps of SQLite's virtual machine, which do not depend on the machine or its load. An
operation must cost the same with many groups and old cards as with few, and in an old group as in a new
one.
"""

import sqlite3
from collections.abc import Awaitable, Callable, Iterator
from contextlib import closing, contextmanager
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

from adapters.console.simulation import make_console_account
from adapters.console.users import MAIN_CHANNEL, make_console_channel
from adapters.web.pages import GROUP, list_pages
from bot.addresses import ChannelRef
from bot.contracts.interactions import Reply, Request, RequestSource, SystemActor
from bot.engine.queries import run_queries
from scripts.i18n.translation_coverage import fetch_public_page
from storage.db.base import get_table
from storage.digests.pinned_card import (
    PINNED_CARD_KIND,
    REPOST_AFTER_MESSAGE_COUNT,
    refresh_dependent_cards,
)
from storage.engine import outbox
from storage.engine.outbox import OutboxEntry
from tests.support.database import large_installation, long_history
from tests.support.harness import START, Actor, World, make_deterministic_app
from tests.support.scenarios.groups import create_group

FEW_GROUPS, MANY_GROUPS = 10, 1000
ONE_YEAR_WEEKS, FIVE_YEARS_WEEKS = 52, 260
FRIDAY = START + timedelta(days=3)
MONDAY, WEDNESDAY = FRIDAY + timedelta(days=3), FRIDAY + timedelta(days=5)
ONE_MINUTE = timedelta(minutes=1)
StepCounts = dict[str, int]


async def measure_by_size(folder: Path) -> tuple[StepCounts, StepCounts]:
    """Return each operation's steps with few groups, and with many groups and 20,000 old cards."""
    one, few, many = (folder / f"{name}.db" for name in ("one", "few", "many"))
    await fill_with_open_work(f"sqlite:///{one}")
    for path, groups in ((few, FEW_GROUPS), (many, MANY_GROUPS)):
        _copy_database(one, path)
        large_installation.duplicate_rows(f"sqlite:///{path}", groups)
    large_installation.duplicate_rows(f"sqlite:///{many}", 1, [get_table(OutboxEntry)])
    return await _measure_operations(few), await _measure_operations(many)


async def measure_by_age(folder: Path) -> tuple[StepCounts, StepCounts]:
    """Return each operation's steps in a group that is a week old, and in one that is five years old.

    For pages, the baseline is a group that is a year old, so that its lists are already full.
    """
    young, grown, old = folder / "young.db", folder / "grown.db", folder / "old.db"
    now = await build_aged_groups(young, {grown: ONE_YEAR_WEEKS, old: FIVE_YEARS_WEEKS})
    early, late = await _measure_pages(grown, now), await _measure_pages(old, now)
    return early | await _measure_daily_commands(young, now), late | await _measure_daily_commands(old, now)


async def build_aged_groups(young: Path, weeks_by_path: dict[Path, int]) -> datetime:
    """Build a group with one busy week, and copies in which that week has recurred. Return their current time."""
    world = World(f"sqlite:///{young}", make_deterministic_app)
    world.simulation.checks_limits = False
    await world.simulation.open()
    ana, _, cleo, _ = await create_group(world)
    await _publish_and_add_rotation(ana)
    await world.advance(days=7)
    before = long_history.read_primary_keys(young)
    await _simulate_week(world)
    after = long_history.read_primary_keys(young)
    await world.advance(days=12 * 7)  # Let everything finish, including the turns that were already planned.
    await ana.send('/poll "Open?"')
    await ana.send('/poll "Consent?" method:consent')
    await ana.send('/meet "in 2 days"')
    await ana.send('/action add "Print it" who:@dan due:tomorrow')
    await ana.send('/poll "Both?" threshold:2/3')
    await cleo.send('/object P-8 "It leaves out the islands"')
    await cleo.send('/remind "Agenda" tomorrow')
    await world.simulation.close()
    for path, weeks in weeks_by_path.items():
        _copy_database(young, path)
        long_history.copy_into_past_weeks(path, before, after, weeks)
    return world.now


async def _measure_pages(path: Path, now: datetime) -> StepCounts:
    with closing(sqlite3.connect(path)) as database, database:
        database.execute("UPDATE \"group\" SET public_from = '2000-01-01 00:00:00.000000'")
    with count_sqlite_steps(10) as count:
        world = World(f"sqlite:///{path}")
        await world.simulation.open()
        world.simulation.clock.advance_to(now)
        steps: StepCounts = {}
        for name, actor in (("a member", make_console_account("ana")), ("the public", SystemActor.PUBLIC)):
            for command in ("group show", "decision list", "meeting list", "action list", "poll list"):
                request = Request("", actor, ChannelRef("web", "", "tea"), RequestSource.PAGE, path=command)
                await world.app.engine.handle(request)
                start_count = count()
                response = await world.app.engine.handle(request)
                assert isinstance(response, Reply)
                assert response.is_successful, command
                steps[f"{command} for {name}"] = count() - start_count
        await world.simulation.close()
    return steps


async def _simulate_week(world: World) -> None:
    """Create and complete one of every kind of pending item."""
    actors = ana, ben, cleo, dan = world.get_actors("ana", "ben", "cleo", "dan")
    soon = 'closes:"in 2 days"'
    await ana.send(f'/poll "Tea?" {soon}')
    await ana.send(f'/poll "Milk?" method:consent {soon}')
    await ana.send(f'/call "Sugar" {soon}')
    await ana.send(f'/poll "Where?" Lima, Quito {soon} binding:yes')
    await ana.send(f'/poll "All?" threshold:2/3 {soon}')
    await ana.send('/action add "Buy it" who:@ben due:tomorrow')
    await ana.send('/meet "in 2 days"')
    await dan.send('/disclose "I sell tea"')
    await cleo.send('/object P-2 "I cannot drink it"')
    await cleo.send('/remind "Agenda" tomorrow')
    await cleo.send("/away tomorrow")
    await ana.send('/objection respond O-1 "It is oat milk" unchanged')
    await cleo.send("/objection withdraw O-1")
    for voter, city in zip(actors, ("Lima", "Quito") * 2, strict=True):
        await voter.send("/vote P-1 yes")
        await voter.send("/vote P-2 agree")
        await voter.send("/vote P-3 agree")
        await voter.send(f"/vote P-4 {city}")
        await voter.send("/vote P-5 yes")
    await ben.send("/action done A-1")
    await world.get_actor("eve").send("/join government")
    await world.get_actor("eve").send('/comment P-1 "Nobody answers this"')
    await world.get_actor("eve").send("/member leave confirmed:yes")
    await ana.send(f'/call "Our text" asks:comments {soon}')
    await ben.send('/comment P-6 "Too long"')
    await dan.send('/comment P-1 "Nobody replies to this"')
    await world.advance(days=3)
    await ana.send('/objection respond O-3 "Cut" unchanged')
    await ben.send("/objection resolve O-3")
    await world.advance(days=4)


async def _measure_daily_commands(path: Path, now: datetime) -> StepCounts:
    with count_sqlite_steps() as count:
        world = World(f"sqlite:///{path}")
        world.simulation.checks_limits = False
        await world.simulation.open()
        world.simulation.clock.advance_to(now)
        steps: StepCounts = {}
        for name, actor_name, first, second in (
            ("inbox", "dan", "/inbox", "/inbox"),
            ("inbox of who objects", "cleo", "/inbox", "/inbox"),
            ("inbox of a facilitator", "ben", "/inbox", "/inbox"),
            ("inbox of a coordinator", "ana", "/inbox", "/inbox"),
            ("vote", "dan", "/vote P-7 yes", "/vote P-7 no"),
            ("vote with a threshold", "dan", "/vote P-9 yes", "/vote P-9 no"),
        ):
            await world.get_actor(actor_name).send(first)
            start_count = count()
            await world.get_actor(actor_name).send(second)
            steps[name] = count() - start_count
        start_count = count()
        await _read_dashboard(world)
        steps["dashboard"] = count() - start_count
        start_count = count()
        await world.app.store.write(lambda tx: outbox.refresh_cards(tx, PINNED_CARD_KIND, "1"))
        await world.advance(seconds=10)
        await world.read_db(
            lambda tx: outbox.count_cards_posted_after(
                tx,
                PINNED_CARD_KIND,
                "1",
                make_console_channel("ana", MAIN_CHANNEL),
                REPOST_AFTER_MESSAGE_COUNT,
            )
        )
        steps["pinned card"] = count() - start_count
        start_count = count()
        await world.app.store.write(lambda tx: refresh_dependent_cards(tx, 1))
        await world.advance(seconds=10)
        steps["card of a meeting"] = count() - start_count
        await world.simulation.close()
    return steps


async def _read_dashboard(world: World) -> None:
    """Run the queries of the group's overview page as its coordinator."""
    page = next(page for page in list_pages() if page.path == GROUP)
    request = Request("", make_console_account("ana"), ChannelRef.for_page("tea"), RequestSource.PAGE)
    await run_queries(world.app.engine, request, [*page.queries.values(), *page.optional_queries.values()])


async def _publish_and_add_rotation(coordinator: Actor) -> None:
    await coordinator.send("/group settings address:tea public:yes")
    await coordinator.send("/member role @ben facilitator")
    await coordinator.send('/rotation create "facilitator" "every monday"')


async def fill_with_open_work(url: str) -> None:
    """Fill a database with a group's closed and open polls, action items and an objection, as of a Friday morning."""
    world = World(url, make_deterministic_app)
    await world.simulation.open()
    ana, ben, cleo, dan = await create_group(world)
    await _publish_and_add_rotation(ana)
    for number in (1, 2):
        await ana.send(f'/poll open "Closed {number}?" closes:"in 2 days"')
        await ben.send(f"/vote P-{number} yes")
        await cleo.send(f"/vote P-{number} yes")
        await ana.send(f'/action add "Do part {number}" who:@ben due:"9 dec"')
    await cleo.send('/remind "Agenda" "8 dec"')
    await world.advance_to(FRIDAY)
    await ana.send('/poll open "Open?" closes:"10 dec 12:00"')
    await ana.send('/poll open "Consent?" method:consent closes:"10 dec 12:00"')
    await cleo.send('/object P-4 "It leaves out the islands"')
    await dan.send("/vote P-3 no")
    await world.simulation.close()


def _copy_database(source_path: Path, target_path: Path) -> None:
    """Copy a database with the backup API, because recent writes may still be in the write-ahead log."""
    with closing(sqlite3.connect(source_path)) as source, closing(sqlite3.connect(target_path)) as target:
        source.backup(target)


async def _measure_operations(path: Path) -> StepCounts:
    with count_sqlite_steps() as count:
        world = World(f"sqlite:///{path}")
        await world.simulation.open()
        world.simulation.clock.advance_to(FRIDAY)
        steps: StepCounts = {}

        async def record_steps[R](name: str, warm_up: Awaitable[Any], operation: Awaitable[R]) -> R:
            """Count an operation's steps, after a similar one has done any one-time work."""
            await warm_up
            start_count = count()
            value = await operation
            steps[name] = count() - start_count
            return value

        ana, ben, dan = world.get_actors("ana", "ben", "dan")
        await record_steps("vote", dan.send("/vote P-3 yes"), dan.send("/vote P-3 no"))
        await record_steps("inbox", dan.send("/inbox"), dan.send("/inbox"))
        await record_steps("inbox of a facilitator", ben.send("/inbox"), ben.send("/inbox"))
        await record_steps("inbox of a coordinator", ana.send("/inbox"), ana.send("/inbox"))
        await record_steps("dashboard", _read_dashboard(world), _read_dashboard(world))
        await record_steps("new poll", ana.send('/poll open "One?"'), ana.send('/poll open "Two?"'))
        await record_steps("channel without a group", ana.send("/inbox", "#one"), ana.send("/inbox", "#two"))
        await record_steps("list of groups", ana.send("/group list"), ana.send("/group list"))
        await record_steps("first page", fetch_public_page(world, "/", "en"), fetch_public_page(world, "/", "en"))
        for name, due_at, expected in (
            ("Monday morning", MONDAY, "Your week"),
            ("daily messages", WEDNESDAY, "things need you"),
        ):
            result = await record_steps(name, world.advance_to(due_at - ONE_MINUTE), world.advance(minutes=1))
            assert any(expected in text for text in result.posts), result.posts
        await world.simulation.close()
    return steps


@contextmanager
def count_sqlite_steps(interval: int = 1) -> Iterator[Callable[[], int]]:
    """Count the steps of all SQLite connections opened in this context, in units of `interval`.

    Yields:
        A function that returns the count so far.
    """
    steps, connect = 0, sqlite3.connect

    def step() -> int:
        nonlocal steps
        steps += interval
        return 0  # Zero tells SQLite to continue.

    def connect_with_counter(*args: Any, **kwargs: Any) -> sqlite3.Connection:
        connection: sqlite3.Connection = connect(*args, **kwargs)
        # Load the schema before counting.
        connection.execute("SELECT count(*) FROM sqlite_master").fetchone()
        connection.set_progress_handler(step, interval)
        return connection

    sqlite3.connect = connect_with_counter  # type: ignore[assignment]
    try:
        yield lambda: steps
    finally:
        sqlite3.connect = connect
