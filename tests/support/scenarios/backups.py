"""Backups and restores, as an operator does them."""

from __future__ import annotations

from pathlib import Path

from bot.app.restore import restore
from storage.db.backup import copy
from storage.db.database import Database
from tests.support.harness import Heard, World


def backed_up(world: World, name: str = "copy.db") -> Path:
    """A copy of the database as it is now, made while Convenor runs."""
    database = Database(world.url)
    assert database.path is not None
    to = database.path.with_name(name)
    copy(database, to, world.now)
    return to


def put_in_place(copy: Path, url: str) -> None:
    path = Database(url).path
    assert path is not None
    for file in path.parent.glob(f"{path.name}*"):
        file.unlink()
    copy.rename(path)


async def restored(world: World, copy: Path) -> Heard:
    """The copy takes the place of the database. Returns what is posted then."""
    await world.stage.close()
    put_in_place(copy, world.url)
    await restore(world.url, None, world.stage.clock)
    await world.stage.open()
    return await world.passes(seconds=0)
