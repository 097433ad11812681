"""Supervision of background tasks, which would otherwise end unnoticed at their first exception."""

import asyncio
import logging
from collections.abc import Awaitable, Callable
from typing import Final

log = logging.getLogger(__name__)

MAX_RESTART_DELAY_SECONDS: Final = 300.0


def start_supervised_task(name: str, work: Callable[[], Awaitable[None]]) -> asyncio.Task[None]:
    """Run `work` in a task until it returns or is cancelled.

    An exception is logged, and `work` is called again: first at once, and then with exponential backoff.
    """

    async def supervise() -> None:
        delay = 0.0
        while True:
            try:
                return await work()
            except Exception:
                log.exception("%s failed, and restarts in %.0f s", name, delay, extra={"action": "task_failed"})
            await asyncio.sleep(delay)
            delay = min(2 * delay + 1, MAX_RESTART_DELAY_SECONDS)

    return asyncio.create_task(supervise(), name=name)
