"""Backup and restore steps, as an operator performs them."""

import subprocess
from pathlib import Path

import pytest

from bot.app.restore import restore_backup
from storage.db.database import Database
from storage.services.backup import create_backup as copy
from tests.support.database.postgres import DatabasePool
from tests.support.harness import InteractionResult, World


def create_backup(world: World, name: str = "copy.db") -> Path:
    """Back up the running application's SQLite database and return the path of the backup."""
    database = Database(world.url)
    assert database.path is not None
    target = database.path.with_name(name)
    copy(database, target, world.now)
    return target


def dump_and_load(databases: DatabasePool, url: str) -> str:
    """Copy a database into a new one with the options of docs/how-to/databases.md, and return the new URL."""
    (programs,) = databases.admin.execute("SELECT setting FROM pg_config WHERE name = 'BINDIR'").fetchall()[0]
    if not Path(programs, "pg_dump").exists():
        pytest.skip("the server's pg_dump is not on this machine (unset TEST_DATABASE_URL)")
    target = databases.create_database(empty=True)
    source_option, target_option = (f"--dbname={item.replace('+psycopg', '')}" for item in (url, target))
    dump = subprocess.check_output(
        [f"{programs}/pg_dump", "--format=custom", "--no-unlogged-table-data", source_option]
    )
    subprocess.run(
        [f"{programs}/pg_restore", "--no-owner", "--single-transaction", target_option], input=dump, check=True
    )
    return target


def replace_database_file(backup: Path, url: str) -> None:
    """Replace the SQLite database at `url`, and its auxiliary files, with a backup."""
    path = Database(url).path
    assert path is not None
    for file in path.parent.glob(f"{path.name}*"):
        file.unlink()
    backup.rename(path)


async def restore_from_backup(world: World, backup: Path) -> InteractionResult:
    """Stop the application, restore a backup and start again. Return the messages posted afterwards."""
    await world.simulation.close()
    replace_database_file(backup, world.url)
    await restore_backup(world.url, None, world.simulation.clock)
    await world.simulation.open()
    return await world.advance(seconds=0)
