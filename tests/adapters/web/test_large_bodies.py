"""Large request bodies take turns, so that they leave the event loop to votes."""

import asyncio
from collections import Counter

from starlette.responses import Response

from adapters.web.http.middleware import LARGE_BODY_THRESHOLD_BYTES, RequestLimitMiddleware

SENDERS, CHUNKS = 8, 5


async def test_large_bodies_share_one_chunk_in_each_round_and_wait_for_no_slow_sender() -> None:
    bodies, chunks_by_round, rounds = [], Counter(), 0

    async def record_body(scope, receive, send) -> None:
        bodies.append(len((await receive())["body"]))

    async def send_body(number: int, *, stalls: bool = False) -> None:
        sizes = [1] * CHUNKS + [LARGE_BODY_THRESHOLD_BYTES + 1]

        async def receive():
            if len(sizes) <= CHUNKS:
                await (asyncio.Future() if stalls else asyncio.sleep(0))
                chunks_by_round[rounds] += 1
            return {"type": "http.request", "body": b"a" * sizes.pop(), "more_body": bool(sizes)}

        scope = {"type": "http", "path": "/do", "headers": [], "client": (f"192.0.2.{number}", 1)}
        await middleware(scope, receive, None)

    middleware = RequestLimitMiddleware(record_body, lambda request: Response())
    slow = asyncio.create_task(send_body(99, stalls=True))
    quick = asyncio.gather(*map(send_body, range(SENDERS)))
    while not quick.done():
        rounds += 1
        await asyncio.sleep(0)
    slow.cancel()

    assert bodies == [LARGE_BODY_THRESHOLD_BYTES + 1 + CHUNKS] * SENDERS
    assert max(chunks_by_round.values()) == 1
