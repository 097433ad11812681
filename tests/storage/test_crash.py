"""Killed at any instant: nothing accepted is lost, no promise is forgotten, nothing is said twice."""

from __future__ import annotations

from hashlib import sha256
from pathlib import Path

import pytest

from tests.storage.crash import LONGEST, SHORTEST, survived

LIVES = 9
ENOUGH = 500
"""Lines of what was accepted: that nothing is lost of a hundred proves little."""


def instants(url: str) -> list[float]:
    """When to kill: other instants in each run, since each database has another name."""
    drawn = sha256(url.encode()).digest()[:LIVES]
    return [SHORTEST + (LONGEST - SHORTEST) * byte / 255 for byte in drawn]


@pytest.mark.slow
async def test_killed_at_any_instant(database_url: str, tmp_path: Path) -> None:
    instances = 1 if database_url.startswith("sqlite") else 2
    tally = await survived(database_url, tmp_path, instants(database_url), instances)
    assert tally.accepted >= ENOUGH, "it hardly worked"
    assert (tally.lost, tally.repeated) == (0, 0)
