"""The PostgreSQL connection is lost during a commit: the reply is truthful, and nothing runs twice."""

from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from bot.errors import ErrorCode
from tests.storage.tcp_proxy import PostgresProxy
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_kinds

pytestmark = pytest.mark.threads


@pytest.fixture
def proxy(postgres_url: str) -> Iterator[PostgresProxy]:
    with TemporaryDirectory(prefix="wire") as folder:  # The path of a socket has to be short.
        yield PostgresProxy(postgres_url, Path(folder))


async def test_commit_with_a_lost_response_is_applied_once_and_confirmed(proxy: PostgresProxy) -> None:
    with proxy:
        world = World(proxy.url)
        await world.simulation.open()
        try:
            ana, ben, *_ = await create_group(world)
            await ana.send('/poll open "Adopt?"')
            proxy.drop_next_commit = True
            await ben.click("Yes", on="P-1")
            assert (await list_audit_kinds(world, "P-1")).count("ballot.cast") == 1
        finally:
            await world.simulation.close()


@pytest.mark.logs_errors("store_unavailable")
async def test_unknown_commit_outcome_is_reported_to_the_user(proxy: PostgresProxy) -> None:
    with proxy:
        world = World(proxy.url)
        await world.simulation.open()
        try:
            ana, ben, *_ = await create_group(world)
            await ana.send('/poll open "Adopt?"')
            proxy.drop_next_commit, proxy.allows_reconnect = True, False
            button = world.simulation.find_click_request("ben", "Yes", "P-1")
            assert button is not None
            reply = await world.dispatch(button)
            world.simulation.last_response = reply
            assert "Convenor could not confirm whether your change was saved" in str(reply)
            proxy.restore()
            shown = await ben.send("/poll show P-1")
            assert shown.error_code is not ErrorCode.BUSY
            assert "You voted Yes" in shown.text
        finally:
            await world.simulation.close()
