"""The ballots of a published election with several seats."""

from __future__ import annotations

from tests.support.samples.poll_cases import load_examples

KUBERNETES = load_examples("places")


def parse_ballots(ballots: str) -> list[tuple[str, int]]:
    """Convert compact ballots to (stored ranking, count) pairs: `2*DJ>K` becomes `("#4=#10>#11", 2)`."""
    rankings = []
    for ballot in ballots.split():
        number, _, tiers = ballot.rpartition("*")
        numbered = ("=".join(f"#{ord(candidate) - 64}" for candidate in tier) for tier in tiers.split(">"))
        rankings.append((">".join(numbered), int(number or 1)))
    return rankings
