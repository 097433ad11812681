"""A bot that is killed again and again while it erases somebody: the program behind tests/storage/test_erase_crash.py.

    python -m tests.storage.erase SQLITE_URL

Each life begins to erase Zoe and dies just before one of its writes, a later one each time; the last one dies when
it has answered, before anything was posted. Says on standard output, a line for each life, before which write it
died and what then stood in the database, as a digest.
"""

from __future__ import annotations

import asyncio
import gc
import os
import shutil
import sys
from collections.abc import Callable
from hashlib import sha256
from pathlib import Path
from tempfile import TemporaryDirectory, gettempdir
from typing import Any

from adapters.console.stage import MAIN, account, where
from bot.app.wiring import build
from bot.boundary import Door, PlatformFacts, Reply, Request
from bot.system import VirtualClock
from storage.database import Database
from storage.session import Session
from storage.tables import metadata
from tests.world import START

STRIDE = 9
"""Writes between two deaths."""
DIED, ANSWERED = 9, 10


def contents(url: str) -> str:
    """All rows of all tables, as one digest."""
    found = sha256()
    database = Database(url)
    with database.engine.connect() as connection:
        for table in metadata.sorted_tables:
            rows = connection.exec_driver_sql(f'SELECT * FROM "{table.name}"')
            found.update(f"{table.name} {sorted(map(repr, rows))}\n".encode())
    database.engine.dispose()
    return found.hexdigest()


def deadly(write: Callable[..., Any], left: list[int]) -> Callable[..., Any]:
    """The same, until none is left."""

    def writes(*given: Any, **values: Any) -> Any:
        if left[0] == 0:
            os._exit(DIED)
        left[0] -= 1
        return write(*given, **values)

    return writes


async def erase(url: str, writes: int | None) -> None:
    """With None it lives to the end."""
    app = build(url, {}, clock=VirtualClock(START))
    if writes is not None:
        left = [writes]
        for name in ("write", "write_new", "write_many"):
            setattr(Session, name, deadly(getattr(Session, name), left))
    asked = Request(
        "one",
        account("zoe"),
        where("zoe", MAIN),
        Door.LINE,
        line="/privacy erase sure:yes",
        known=PlatformFacts("zoe"),
    )
    answer = await app.engine.handle(asked)
    assert isinstance(answer, Reply)
    assert answer.accepted
    if writes is not None:
        os._exit(ANSWERED)
    await app.close()


def main(url: str) -> None:
    Database.folder = Path(gettempdir())
    print(0, contents(url), flush=True)
    with TemporaryDirectory() as folder:  # In a copy first: then no life has to compile the statements.
        copy = shutil.copy(url.removeprefix("sqlite:///"), folder)
        asyncio.run(erase(f"sqlite:///{copy}", None))
    gc.freeze()
    writes = 0
    while True:
        child = os.fork()
        if child == 0:
            try:
                asyncio.run(erase(url, writes))
            finally:
                os._exit(1)
        _, status = os.waitpid(child, 0)
        code = os.waitstatus_to_exitcode(status)
        assert code in (DIED, ANSWERED), code
        print(writes, contents(url), flush=True)
        if code == ANSWERED:
            return
        writes += STRIDE


if __name__ == "__main__":
    main(sys.argv[1])
