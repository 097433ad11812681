"""Killing the bot at any time loses no accepted request or job, and duplicates no message."""

from __future__ import annotations

from hashlib import sha256
from pathlib import Path

import pytest

from tests.storage.crash import LONGEST, SHORTEST, survived

LIVES = 9
ENOUGH = 500
"""The minimum amount of accepted work for the result to be meaningful."""


def instants(url: str) -> list[float]:
    """Return the delays before each kill. They vary between runs, because the database name does."""
    random_bytes = sha256(url.encode()).digest()[:LIVES]
    return [SHORTEST + (LONGEST - SHORTEST) * byte / 255 for byte in random_bytes]


@pytest.mark.slow
async def test_killed_at_any_instant(database_url: str, tmp_path: Path) -> None:
    instances = 1 if database_url.startswith("sqlite") else 2
    tally = await survived(database_url, tmp_path, instants(database_url), instances)
    assert tally.accepted >= ENOUGH, "it hardly worked"
    assert (tally.lost, tally.repeated) == (0, 0)
