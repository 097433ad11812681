"""The PostgreSQL connection is lost during a commit: the reply is truthful, and nothing runs twice."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from bot.errors import ErrorCode
from tests.storage.tcp_proxy import Wire
from tests.support.harness import World
from tests.support.scenarios.poll_group import entries, four

pytestmark = pytest.mark.threads


@pytest.fixture
def proxy(postgres_url: str) -> Iterator[Wire]:
    with TemporaryDirectory(prefix="wire") as folder:  # The path of a socket has to be short.
        yield Wire(postgres_url, Path(folder))


async def test_a_commit_whose_answer_is_lost_is_done_once_and_answered(proxy: Wire) -> None:
    with proxy:
        world = World(proxy.url)
        await world.stage.open()
        try:
            ana, ben, *_ = await four(world)
            await ana.says('/poll open "Adopt?"')
            proxy.cut = True
            result = await ben.presses("Yes", on="P-1")
            assert result.ok, result.text
            assert (await entries(world, "P-1")).count("ballot.cast") == 1
        finally:
            await world.stage.close()


@pytest.mark.logs_errors("store_unavailable")
async def test_who_cannot_be_answered_for_sure_is_told_so_and_can_look(proxy: Wire) -> None:
    with proxy:
        world = World(proxy.url)
        await world.stage.open()
        try:
            ana, ben, *_ = await four(world)
            await ana.says('/poll open "Adopt?"')
            proxy.cut, proxy.mends = True, False
            button = world.stage.pressed("ben", "Yes", "P-1")
            assert button is not None
            reply = await world.sends(button)
            world.stage.answer = reply
            assert "I cannot tell whether this was done" in str(reply)
            proxy.mend()
            shown = await ben.says("/poll show P-1")
            assert shown.why is not ErrorCode.BUSY
            assert "You voted yes" in shown.text
        finally:
            await world.stage.close()
