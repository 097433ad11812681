"""The refusals of one address take turns, so that they leave the event loop to votes."""

import asyncio

from starlette.responses import Response

from adapters.web.http.middleware import MAX_WAITING_REFUSALS, RequestLimitMiddleware

BUSY, OTHER = "192.0.2.1", "192.0.2.2"


async def list_first_refusals(addresses: list[str], count: int) -> list[int]:
    """Send a compressed body from each address at once, and return which of them are refused first."""
    middleware = RequestLimitMiddleware(Response(), lambda request: Response())
    refused = asyncio.Queue()

    async def send_request(index: int, address: str) -> None:
        async def send(message) -> None:
            if message.get("status") == 415:
                refused.put_nowait(index)

        scope = {"type": "http", "path": "/do", "headers": [(b"content-encoding", b"gzip")], "client": (address, 1)}
        await middleware(scope, None, send)

    async with asyncio.TaskGroup() as group:
        tasks = [group.create_task(send_request(*each)) for each in enumerate(addresses)]
        first = [await refused.get() for _ in range(count)]
        for task in tasks:
            task.cancel()
    return first


async def test_another_address_passes_those_that_wait_and_all_are_answered() -> None:
    assert await list_first_refusals([BUSY, BUSY, BUSY, OTHER], 4) == [0, 3, 1, 2]


async def test_refusals_beyond_the_limit_do_not_wait() -> None:
    assert await list_first_refusals([BUSY] * (MAX_WAITING_REFUSALS + 1), 1) == [MAX_WAITING_REFUSALS]
