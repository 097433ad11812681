"""Killed at any instant of an erasure: it has happened, or it has not; what it promised is kept afterwards."""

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
"""Writes between two deaths."""
DIED, ANSWERED = 9, 10
"""Exit codes."""
ERASE = Request(
    "one",
    account("zoe"),
    where("zoe", MAIN),
    RequestSource.LINE,
    line="/privacy erase sure:yes",
    known=PlatformInfo("zoe"),
)


def contents(path: Path) -> dict[str, list[str]]:
    """All rows of all tables."""
    with closing(sqlite3.connect(path)) as database:
        return {
            name: sorted(map(repr, database.execute(f'SELECT * FROM "{name}"'))) for name in metadata.tables
        }


def deadly(left: int) -> Callable[..., None]:
    """Lets so many writes pass."""

    def before_statement(_connection: object, statement: sa.Executable, *_: object) -> None:
        nonlocal left
        if statement.is_dml and (left := left - 1) < 0:
            os._exit(DIED)

    return before_statement


async def erase(path: Path, writes: int | None) -> None:
    """Dies after so many writes, or when it has answered, before anything is posted. With None it lives to the end."""
    if writes is not None:
        sa.event.listen(sa.Engine, "before_execute", deadly(writes))
    app = build(f"sqlite:///{path}", {}, clock=VirtualClock(START))
    answer = await app.engine.handle(ERASE)
    assert isinstance(answer, Reply)
    assert answer.accepted
    if writes is not None:
        os._exit(ANSWERED)
    await app.close()


@pytest.mark.slow
async def test_killed_while_somebody_is_erased(sqlite_template: Path, tmp_path: Path) -> None:
    """One database is enough: test_crash kills us on both."""
    path = shutil.copyfile(sqlite_template, tmp_path / "convenor.db")
    world = World(f"sqlite:///{path}")
    await world.stage.open()
    ana, zoe = await lived(world)
    await world.stage.close()
    before = contents(path)
    # In a copy first: then no life has to compile the statements.
    await erase(shutil.copyfile(path, tmp_path / "copy.db"), None)

    for writes in count(0, STRIDE):
        life = forked(erase, path, writes)
        life.join()
        if life.exitcode == ANSWERED:
            break
        assert life.exitcode == DIED
        assert contents(path) == before, f"it died after {writes} writes, and has changed something"
    assert writes >= 3 * STRIDE
    assert contents(path) != before

    heard = await world.restarts()
    assert any("From participant 2." in post for post in heard.posts), "the cards are redrawn all the same"
    assert "Wash cups." in (await ana.says("/me")).text
    assert await traces(world, "zoe") == set()
    assert {table for table, _ in await traces(world, *SAID)} == {"roll"}
    assert "fit together" in (await ana.says("/record verify")).text
    assert "Convenor keeps nothing about you" in (await zoe.says("/privacy")).text
    await world.stage.close()
