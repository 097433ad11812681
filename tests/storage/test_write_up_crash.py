"""A write-up is saved whole or not at all when the process is killed, and a second **Save** doubles nothing."""

import os
import signal
from dataclasses import replace
from datetime import datetime
from itertools import count
from typing import Any

import pytest
import sqlalchemy as sa

from bot.app.bootstrap import build_app
from bot.blocks import ButtonRow
from bot.contracts.interactions import Reply, Request, RequestSource
from bot.system import VirtualClock
from storage.db.database import Database
from tests.storage.forks import fork_process
from tests.storage.migration_fixtures import read_rows
from tests.support.database.verification import assert_verified
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_kinds

pytestmark = [pytest.mark.slow, pytest.mark.postgres]

WRITE_UP = (
    '/minutes write M-1 who:@ana,@ben others:"Mary Oduya" decisions:"Rent the hall\nPrint a leaflet" '
    'actions:"ben to book it\ncleo to pay" notes:"It was cold."'
)
PARTS = ("Mary Oduya", "Rent the hall", "Print a leaflet", "Book it", "Pay", "It was cold.")
WRITES_BETWEEN_KILLS = 5
EXIT_ANSWERED = 10


async def save_until_killed(url: str, now: datetime, save: Request, writes: int) -> None:
    """Click **Save**, and die after `writes` writes, or else after the commit, before anybody is answered."""
    written = count()

    @sa.event.listens_for(sa.Engine, "before_execute")
    def kill_before_write(_connection: object, statement: sa.Executable, *_: object) -> None:
        if statement.is_dml and next(written) == writes:
            os.kill(os.getpid(), signal.SIGKILL)

    app = build_app(url, {}, clock=VirtualClock(now), all_modules=True)
    reply = await app.engine.handle(save)
    assert isinstance(reply, Reply)
    assert reply.is_successful
    os._exit(EXIT_ANSWERED)


def read_all_rows(url: str) -> dict[str, list[dict[str, Any]]]:
    database = Database(url)
    rows = read_rows(database)
    database.engine.dispose()  # A fork must not inherit a connection.
    return rows


async def test_save_is_atomic_when_killed(database_url: str) -> None:
    world = World(database_url)
    await world.simulation.open()
    ana, *_ = await create_group(world)
    await ana.send('/meet "Call" yesterday 15:00 confirmed:yes')
    await ana.send(WRITE_UP)
    assert isinstance(world.last_response, Reply)
    button = next(block for block in world.last_response.blocks if isinstance(block, ButtonRow)).buttons[0]
    save = replace(ana.make_request(""), source=RequestSource.CLICK, path=button.path, arguments=dict(button.values))
    await world.simulation.close()
    before = read_all_rows(database_url)

    for writes in count(0, WRITES_BETWEEN_KILLS):
        process = fork_process(save_until_killed, database_url, world.now, save, writes)
        process.join()
        if process.exitcode == EXIT_ANSWERED:
            break
        assert process.exitcode == -signal.SIGKILL
        assert read_all_rows(database_url) == before, f"it died after {writes} writes, and has changed something"
    assert writes > len(PARTS) * WRITES_BETWEEN_KILLS

    await world.restart()
    minutes, entries = (await ana.send("/minutes M-1")).text, await list_audit_kinds(world)
    assert [minutes.count(part) for part in PARTS] == [1] * len(PARTS)

    await ana.submit_request(save)  # The platform delivers the unanswered click again.
    await ana.submit_request(replace(save, id="second click"), expect="any")

    assert (await ana.send("/minutes M-1")).text == minutes
    assert await list_audit_kinds(world) == entries
    await assert_verified(world)
    await world.simulation.close()
