"""The benchmark's groups, each in an SQLite file that is built once and kept in `build/width`.

To build them and print their paths: `python -m benchmarks.width.seeding`.
"""

import asyncio
import shutil
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import datetime
from hashlib import sha256
from pathlib import Path
from typing import Final
from unittest.mock import patch

from benchmarks.errors import forbid_logged_errors
from benchmarks.group_builder import temporary_folder
from benchmarks.width import group_life, history
from bot.app import bootstrap
from bot.app.process import tune_garbage_collector
from bot.frozen import frozen
from tests.support.database.inline_store import SameThreadStore
from tests.support.harness import START

_ROOT: Final = Path(__file__).parents[2]
CACHE_FOLDER: Final = _ROOT / "build" / "width"


@frozen
class GroupSize:
    """The size of a group, and the length of its history."""

    name: str
    members: int
    fortnights: int


SMALL: Final = GroupSize("small", members=30, fortnights=26)
LARGE: Final = GroupSize("large", members=300, fortnights=260)


def copy_seeded_group(size: GroupSize, target: Path, cache_folder: Path = CACHE_FOLDER) -> datetime:
    """Put a group's database at `target`, and return the time that its clock shows."""
    source = seed_group(size, cache_folder)
    shutil.copyfile(source, target)
    return read_present(source)


def seed_group(size: GroupSize, cache_folder: Path = CACHE_FOLDER) -> Path:
    """Return the cached database of a group, which must not be changed.

    It is built anew, and replaces the older one, if the migrations or the way of seeding have changed.
    """
    sources = [
        *sorted((_ROOT / "storage" / "migrations" / "versions").glob("*.py")),
        *(Path(name) for name in (group_life.__file__, history.__file__, __file__)),
    ]
    digest = sha256(b"".join([repr(size).encode(), *(source.read_bytes() for source in sources)])).hexdigest()
    path = cache_folder / f"{size.name}-{digest[:12]}.db"
    if not path.exists():
        cache_folder.mkdir(parents=True, exist_ok=True)
        for outdated in cache_folder.glob(f"{size.name}-*"):
            outdated.unlink()
        with temporary_folder() as folder, forbid_logged_errors(), patch.object(bootstrap, "Store", SameThreadStore):
            asyncio.run(_build(size, folder / path.name))
            with closing(sqlite3.connect(folder / path.name)) as database:
                database.execute("VACUUM INTO ?", [str(path.with_suffix(".part"))])
        path.with_suffix(".part").rename(path)
    return path


def read_present(path: Path) -> datetime:
    """Return the time at which the seeded application was stopped."""
    with closing(sqlite3.connect(path)) as database:
        return datetime.fromisoformat(database.execute("SELECT seen_at FROM heartbeat").fetchone()[0] + "+00:00")


async def _build(size: GroupSize, path: Path) -> None:
    async with group_life.open_group(path, size.members, START) as life:
        with _skip_direct_messages(path):
            await life.found()
            start = history.read_mark(path, life.now)
            await life.play_fortnight()
            end = history.read_mark(path, life.now)
            await life.rest()
    now = life.now + history.repeat_period(path, start, end, copies=size.fortnights - 1)
    async with group_life.open_group(path, size.members, now) as life:
        await life.open_work()


@contextmanager
def _skip_direct_messages(path: Path) -> Iterator[None]:
    """Drop the planner's jobs. They would take most of the time, and what they store is kept only for a month."""
    with closing(sqlite3.connect(path)) as database:
        database.execute(
            "CREATE TRIGGER skip BEFORE INSERT ON job WHEN NEW.kind LIKE 'notification %'"
            " BEGIN SELECT RAISE(IGNORE); END"
        )
        yield
        database.execute("DROP TRIGGER skip")
        database.execute("UPDATE roll_entry SET notified_at = (SELECT opens_at FROM poll WHERE id = poll_id)")
        database.commit()


if __name__ == "__main__":
    tune_garbage_collector()
    for group_size in (SMALL, LARGE):
        print(seed_group(group_size))
