"""Repeatable keys, salts and draws, which replace the system's source of random bytes."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from hashlib import shake_128
from itertools import count
from unittest.mock import patch


@contextmanager
def derive_keys_from(name: str) -> Iterator[None]:
    """Derive all random bytes in the block from a name and from the seed of `make fuzz`, if there is one."""
    numbers = count()
    pid = os.getpid()
    seed = os.environ.get("FUZZ_SEED", "")

    def generate_bytes(size: int) -> bytes:
        # A process that is forked inside the block must not repeat its parent's or its siblings' keys.
        process = 0 if os.getpid() == pid else os.getpid()
        return shake_128(f"{seed}{name} {process} {next(numbers)}".encode()).digest(size)

    with patch("bot.system.urandom", generate_bytes):
        yield
