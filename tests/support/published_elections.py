"""The ballots of a published election with several seats."""

from __future__ import annotations

from tests.support.poll_cases import examples

KUBERNETES = examples("places")


def stored(ballots: str) -> list[tuple[str, int]]:
    """`2*DJ>K` is two rankings `#4=#10>#11`."""
    read = []
    for ballot in ballots.split():
        number, _, tiers = ballot.rpartition("*")
        named = ("=".join(f"#{ord(letter) - 64}" for letter in tier) for tier in tiers.split(">"))
        read.append((">".join(named), int(number or 1)))
    return read
