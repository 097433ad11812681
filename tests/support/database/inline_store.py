"""A store without threads, for tests whose steps run one after another.

Waking another thread for each transaction took two fifths of a typical test's time. Batching, commits and
rollbacks are those of the real store. The threads are still exercised by tests marked `threads` and by
every program that a test starts.
"""

import asyncio
from collections import deque
from collections.abc import Callable
from concurrent.futures import Executor
from functools import partial
from typing import Any, override

from storage.services.store import Store


class _LoopExecutor(Executor):
    def __init__(self) -> None:
        self._calls: deque[Callable[[], object]] = deque()

    @override
    def submit(self, function: Callable[..., object], /, *args: Any, **kwargs: Any) -> Any:
        asyncio.get_running_loop().call_soon(self.shutdown)
        self._calls.append(partial(function, *args, **kwargs))

    @override
    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        while self._calls:
            self._calls.popleft()()


class SameThreadStore(Store):
    """A store that runs transactions in the event loop, after the callbacks that are already ready."""

    @override
    def _make_executor(self, thread_count: int) -> Executor:
        return _LoopExecutor()

    @override
    def close(self) -> None:
        """Run the remaining transactions and close the connections."""
        self._writers.shutdown()
        super().close()
