"""An erasure is atomic when the process is killed, and its queued messages are still delivered."""

from __future__ import annotations

import os
import shutil
import sqlite3
from collections.abc import Callable
from contextlib import closing
from itertools import count
from pathlib import Path

import pytest
import sqlalchemy as sa

from adapters.console.simulation import MAIN, account, where
from bot.app.bootstrap import build
from bot.models.interactions import PlatformInfo, Reply, Request, RequestSource
from bot.system import VirtualClock
from storage.db.registry import metadata
from tests.storage.forks import forked
from tests.support.harness import START, World
from tests.support.scenarios.personal_data import SAID, lived, traces

STRIDE = 9
DIED, ANSWERED = 9, 10
ERASE = Request(
    "one",
    account("zoe"),
    where("zoe", MAIN),
    RequestSource.LINE,
    line="/privacy erase sure:yes",
    known=PlatformInfo("zoe"),
)


def contents(path: Path) -> dict[str, list[str]]:
    """Return all rows of all tables."""
    with closing(sqlite3.connect(path)) as database:
        return {
            name: sorted(map(repr, database.execute(f'SELECT * FROM "{name}"'))) for name in metadata.tables
        }


def deadly(left: int) -> Callable[..., None]:
    """Return a statement listener that exits the process after allowing `left` writes."""

    def before_statement(_connection: object, statement: sa.Executable, *_: object) -> None:
        nonlocal left
        if statement.is_dml and (left := left - 1) < 0:
            os._exit(DIED)

    return before_statement


async def erase(path: Path, writes: int | None) -> None:
    """Erase a person, and exit after `writes` writes or after the reply, before anything is posted.

    If `writes` is None, shut down normally.
    """
    if writes is not None:
        sa.event.listen(sa.Engine, "before_execute", deadly(writes))
    app = build(f"sqlite:///{path}", {}, clock=VirtualClock(START))
    reply = await app.engine.handle(ERASE)
    assert isinstance(reply, Reply)
    assert reply.accepted
    if writes is not None:
        os._exit(ANSWERED)
    await app.close()


@pytest.mark.slow
async def test_killed_while_somebody_is_erased(sqlite_template: Path, tmp_path: Path) -> None:
    """SQLite is enough here, because test_crash.py covers both databases."""
    path = shutil.copyfile(sqlite_template, tmp_path / "convenor.db")
    world = World(f"sqlite:///{path}")
    await world.stage.open()
    ana, zoe = await lived(world)
    await world.stage.close()
    before = contents(path)
    # Warm up on a copy, so that the forks need not compile the statements.
    await erase(shutil.copyfile(path, tmp_path / "copy.db"), None)

    for writes in count(0, STRIDE):
        process = forked(erase, path, writes)
        process.join()
        if process.exitcode == ANSWERED:
            break
        assert process.exitcode == DIED
        assert contents(path) == before, f"it died after {writes} writes, and has changed something"
    assert writes >= 3 * STRIDE
    assert contents(path) != before

    result = await world.restarts()
    assert any("From participant 2." in post for post in result.posts), "the cards are redrawn all the same"
    assert "Wash cups." in (await ana.says("/me")).text
    assert await traces(world, "zoe") == set()
    assert {table for table, _ in await traces(world, *SAID)} == {"roll_entry"}
    assert "fit together" in (await ana.says("/record verify")).text
    assert "Convenor keeps nothing about you" in (await zoe.says("/privacy")).text
    await world.stage.close()
