"""Short-lived processes for crash tests. They are forked because a new interpreter starts too slowly."""

import asyncio
import multiprocessing
from collections.abc import Callable, Coroutine
from multiprocessing.process import BaseProcess
from typing import Any


def fork_process(main: Callable[..., Coroutine[Any, Any, None]], *args: object) -> BaseProcess:
    """Fork a process that runs `main` in its own event loop.

    Close the database first, because a connection must not be inherited.
    """
    child = multiprocessing.get_context("fork").Process(target=lambda: asyncio.run(main(*args)), daemon=True)
    child.start()
    return child
