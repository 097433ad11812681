"""Backup and restore steps, as an operator performs them."""

from __future__ import annotations

from pathlib import Path

from bot.app.restore import restore
from storage.db.backup import copy
from storage.db.database import Database
from tests.support.harness import Heard, World


def backed_up(world: World, name: str = "copy.db") -> Path:
    """Back up the running application's SQLite database and return the path of the backup."""
    database = Database(world.url)
    assert database.path is not None
    target = database.path.with_name(name)
    copy(database, target, world.now)
    return target


def put_in_place(copy: Path, url: str) -> None:
    """Replace the SQLite database at `url`, and its auxiliary files, with a backup."""
    path = Database(url).path
    assert path is not None
    for file in path.parent.glob(f"{path.name}*"):
        file.unlink()
    copy.rename(path)


async def restored(world: World, copy: Path) -> Heard:
    """Stop the application, restore a backup and start again. Return the messages posted afterwards."""
    await world.stage.close()
    put_in_place(copy, world.url)
    await restore(world.url, None, world.stage.clock)
    await world.stage.open()
    return await world.passes(seconds=0)
