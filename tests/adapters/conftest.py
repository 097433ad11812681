"""Fixtures that the tests of several adapters use."""

from __future__ import annotations

from collections.abc import AsyncIterator

import pytest
from aiohttp import web

from tests.support.program import free_port
from tests.support.site import Site, opened
from tests.support.webhook_receiver import Receiver


@pytest.fixture
async def receiver() -> AsyncIterator[Receiver]:
    made = Receiver(free_port())
    runner = web.ServerRunner(web.Server(made.answer, access_log=None))
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", made.port).start()
    yield made
    await runner.cleanup()


@pytest.fixture
async def allowing(story_url: str) -> AsyncIterator[Site]:
    async with opened(story_url, CONVENOR_WEBHOOK_NETWORKS="127.0.0.1") as site:
        yield site
