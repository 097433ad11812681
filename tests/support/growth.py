"""What people do each day, in steps of SQLite: with many groups and old cards it must take as many as with few, and in
an old group as many as in a young one. Steps are the same on every machine, however busy it is."""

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
from tests.tools.translation_coverage import page

FEW, MANY = 10, 1000
"""Groups."""
A_YEAR, FIVE_YEARS = 52, 260
"""Weeks."""
FRIDAY = START + timedelta(days=3)
MONDAY, WEDNESDAY = FRIDAY + timedelta(days=3), FRIDAY + timedelta(days=5)
A_MINUTE = timedelta(minutes=1)
Steps = dict[str, int]
Done = TypeVar("Done")


def _with_counted_keys(url: str, gateways: Mapping[str, Gateway], clock: Clock) -> App:
    """The order of a rotation is drawn from the keys, and a turn costs an inbox steps. So keys are counted."""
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
    """The steps of each thing with few groups, and with many that have 20,000 old cards."""
    one, few, many = (folder / f"{name}.db" for name in ("one", "few", "many"))
    await make_group(f"sqlite:///{one}")
    for path, groups in ((few, FEW), (many, MANY)):
        _copy(one, path)
        large_installation.copy(f"sqlite:///{path}", groups)
    large_installation.copy(f"sqlite:///{many}", 1, [OUTBOX])
    return await _steps(few), await _steps(many)


async def measure_age(folder: Path) -> tuple[Steps, Steps]:
    """The steps of inboxes and votes in a group that has worked for a week, and in one that has for five years.
    Pages are first read after a year, when their lists are full."""
    young, grown, old = folder / "young.db", folder / "grown.db", folder / "old.db"
    world = World(f"sqlite:///{young}", _with_counted_keys)
    world.stage.looks = False
    await world.stage.open()
    ana, _, cleo, _ = await _found(world)
    await world.passes(days=7)
    before = long_history.keys_in(young)
    await _work_for_a_week(world)
    after = long_history.keys_in(young)
    await world.passes(days=12 * 7)  # All of it is over, also the turns that were planned then.
    await _say(ana, '/poll "Open?"', '/poll "Consent?" method:consent', '/meet "in 2 days"')
    await _say(ana, '/action add "Print it" who:@dan due:tomorrow', '/poll "Both?" parts:"One\nTwo"')
    await _say(cleo, '/object P-8 "It leaves out the islands"', '/remind "Agenda" tomorrow')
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
        found: Steps = {}
        for name, who in (("a member", account("ana")), ("the public", SystemActor.PUBLIC)):
            for command in ("group show", "decision list", "meeting list", "action list", "poll list"):
                asked = Request("", who, ChannelRef("web", "", "tea"), RequestSource.PAGE, path=command)
                await world.app.engine.handle(asked)
                since = count()
                answer = await world.app.engine.handle(asked)
                assert isinstance(answer, Reply)
                assert answer.accepted, command
                found[f"{command} for {name}"] = count() - since
        await world.stage.close()
    return found


async def _work_for_a_week(world: World) -> None:
    """One of each thing that can wait for somebody, and its end."""
    everybody = ana, ben, cleo, dan = world.people("ana", "ben", "cleo", "dan")
    soon = 'closes:"in 2 days"'
    await _say(ana, f'/poll "Tea?" {soon}', f'/poll "Milk?" method:consent {soon}', f'/call "Sugar" {soon}')
    await _say(ana, f'/poll "Where?" Lima, Quito {soon}', f'/poll "All?" parts:"Cups\nSpoons" {soon}')
    await _say(ana, '/action add "Buy it" who:@ben due:tomorrow', '/meet "in 2 days"')
    await _say(dan, '/member declare "I sell tea"')
    await _say(cleo, '/object P-2 "I cannot drink it"', '/remind "Agenda" tomorrow', "/away tomorrow")
    await _say(ana, '/objection answer O-1 "It is oat milk" stays')
    await _say(cleo, "/objection withdraw O-1")
    for each, city in zip(everybody, ("Lima", "Quito") * 2, strict=True):
        await _say(
            each, "/vote P-1 yes", "/vote P-2 agree", "/vote P-3 agree", f"/vote P-4 {city}", "/vote P-5 yes"
        )
    await _say(ben, "/action done A-1")
    await _say(world.person("eve"), "/join government", "/member leave sure:yes")
    await _say(ana, f'/call "Our text" asks:comments {soon}')
    await _say(ben, '/comment P-6 "Too long"')
    await _say(dan, '/comment P-1 "Nobody answers this"')
    await world.passes(days=3)
    await _say(
        ana, '/poll P-4 draw "A lottery"', '/poll P-4 draw "4 8 15"', '/objection answer O-2 "Cut" stays'
    )
    await _say(ben, "/objection accept O-2")
    await world.passes(days=4)


async def _steps_of_a_day(path: Path, at: datetime) -> Steps:
    with counted() as count:
        world = World(f"sqlite:///{path}")
        world.stage.looks = False
        await world.stage.open()
        world.stage.clock.move_to(at)
        found: Steps = {}
        for name, who, first, second in (
            ("inbox", "dan", "/inbox", "/inbox"),
            ("inbox of who objects", "cleo", "/inbox", "/inbox"),
            ("inbox of a facilitator", "ben", "/inbox", "/inbox"),
            ("inbox of a coordinator", "ana", "/inbox", "/inbox"),
            ("vote", "dan", "/vote P-7 yes", "/vote P-7 no"),
            ("vote on parts", "dan", "/vote P-9 yes", "/vote P-9 no"),
        ):
            await _say(world.person(who), first)
            since = count()
            await _say(world.person(who), second)
            found[name] = count() - since
        since = count()
        await world.app.store.write(lambda tx: outbox.refresh_cards(tx, PAGE, "1"))
        await world.passes(seconds=10)
        await world.reads(lambda tx: outbox.cards_below(tx, PAGE, "1", str(where("ana", MAIN)), FAR))
        found["pinned card"] = count() - since
        since = count()
        await world.app.store.write(lambda tx: refresh_agenda(tx, 1))
        await world.passes(seconds=10)
        found["card of a meeting"] = count() - since
        await world.stage.close()
    return found


async def _found(world: World) -> tuple[Actor, ...]:
    everybody = ana, ben, cleo, dan = world.people("ana", "ben", "cleo", "dan")
    await _say(ana, '/group create "Tea"', "/join government", "/group set address:tea public:yes")
    await _say(ben, "/join government")
    await _say(cleo, "/join private sector")
    await _say(dan, "/join civil society")
    await _say(ana, "/member role @ben facilitator", '/rota create "facilitator" "every monday"')
    return tuple(everybody)


async def make_group(url: str) -> None:
    """A group in the midst of its work, on a Friday morning."""
    world = World(url, _with_counted_keys)
    await world.stage.open()
    ana, ben, cleo, dan = await _found(world)
    for number in (1, 2):
        await _say(ana, f'/poll open "Closed {number}?" closes:"in 2 days"')
        await _say(ben, f"/vote P-{number} yes")
        await _say(cleo, f"/vote P-{number} yes")
        await _say(ana, f'/action add "Do part {number}" who:@ben due:"9 dec"')
    await _say(cleo, '/remind "Agenda" "8 dec"')
    await world.passes_until(FRIDAY)
    await _say(ana, '/poll open "Open?" closes:"10 dec 12:00"')
    await _say(ana, '/poll open "Consent?" method:consent closes:"10 dec 12:00"')
    await _say(cleo, '/object P-4 "It leaves out the islands"')
    await _say(dan, "/vote P-3 no")
    await world.stage.close()


def _copy(one: Path, other: Path) -> None:
    """A copied file alone may lack what was written last: that stands beside it until SQLite moves it there."""
    with closing(sqlite3.connect(one)) as source, closing(sqlite3.connect(other)) as target:
        source.backup(target)


async def _say(actor: Actor, *lines: str) -> None:
    for line in lines:
        heard = await actor.says(line)
        assert heard.ok, (line, heard.text)


async def _steps(path: Path) -> Steps:
    with counted() as count:
        world = World(f"sqlite:///{path}")
        await world.stage.open()
        world.stage.clock.move_to(FRIDAY)
        found: Steps = {}

        async def take(name: str, before: Awaitable[Any], act: Awaitable[Done]) -> Done:
            """`before`: much the same once, so that all is there that is made once."""
            await before
            since = count()
            done = await act
            found[name] = count() - since
            return done

        ana, ben, dan = world.people("ana", "ben", "dan")
        await take("vote", dan.says("/vote P-3 yes"), dan.says("/vote P-3 no"))
        await take("inbox", dan.says("/inbox"), dan.says("/inbox"))
        await take("inbox of a facilitator", ben.says("/inbox"), ben.says("/inbox"))
        await take("inbox of a coordinator", ana.says("/inbox"), ana.says("/inbox"))
        await take("new poll", ana.says('/poll open "One?"'), ana.says('/poll open "Two?"'))
        await take("channel without a group", ana.says("/inbox", "#one"), ana.says("/inbox", "#two"))
        await take("list of groups", ana.says("/group list"), ana.says("/group list"))
        await take("first page", page(world, "/", "en"), page(world, "/", "en"))
        for name, moment, told in (
            ("Monday morning", MONDAY, "Your week"),
            ("daily messages", WEDNESDAY, "wait for you"),
        ):
            heard = await take(name, world.passes_until(moment - A_MINUTE), world.passes(minutes=1))
            assert any(told in text for text in heard.posts), heard.posts
        await world.stage.close()
    return found


@contextmanager
def counted(every: int = 1) -> Iterator[Callable[[], int]]:
    """Counts the steps of all connections that are opened meanwhile, `every` at a time."""
    steps, connect = 0, sqlite3.connect

    def step() -> int:
        nonlocal steps
        steps += every
        return 0  # Go on.

    def connected(*given: Any, **named: Any) -> sqlite3.Connection:
        connection: sqlite3.Connection = connect(*given, **named)
        connection.execute("SELECT count(*) FROM sqlite_master").fetchone()  # Reads what tables there are.
        connection.set_progress_handler(step, every)
        return connection

    sqlite3.connect = connected  # type: ignore[assignment]
    try:
        yield lambda: steps
    finally:
        sqlite3.connect = connect
