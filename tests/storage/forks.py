"""Processes that are there to die. A new interpreter would take longer to load than they live."""

from __future__ import annotations

import asyncio
import multiprocessing
from collections.abc import Callable, Coroutine
from multiprocessing.process import BaseProcess
from typing import Any


def forked(life: Callable[..., Coroutine[Any, Any, None]], *given: object) -> BaseProcess:
    """Starts a copy of this process, which runs `life` in a loop of its own. Close its database before: a connection
    must not be taken along."""
    child = multiprocessing.get_context("fork").Process(target=lambda: asyncio.run(life(*given)), daemon=True)
    child.start()
    return child
