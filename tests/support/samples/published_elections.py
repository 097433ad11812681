"""The ballots of published elections."""

import re
from collections import Counter

from commands.polls.tally.elections import BallotSet, RankingTiers
from tests.support.samples.poll_cases import PUBLISHED_DATA_DIR, load_examples

KUBERNETES = load_examples("places")


def parse_ballots(ballots: str) -> list[tuple[str, int]]:
    """Convert compact ballots to (stored ranking, count) pairs: `2*DJ>K` becomes `("#4=#10>#11", 2)`."""
    rankings = []
    for ballot in ballots.split():
        number, _, tiers = ballot.rpartition("*")
        numbered = ("=".join(f"#{ord(candidate) - 64}" for candidate in tier) for tier in tiers.split(">"))
        rankings.append((">".join(numbered), int(number or 1)))
    return rankings


def load_debian_election(year: str) -> BallotSet:
    """Read a Debian tally sheet, which has a row such as `V: 3-311-56` for each ballot."""
    sheet = (PUBLISHED_DATA_DIR / f"debian-{year}.txt").read_text(encoding="utf-8")
    names = re.findall(r"(?m)Option \d+-*>: (.+)", sheet)
    return BallotSet(tuple(names), Counter(map(_parse_ranks, re.findall(r"(?m)^V: (\S+)", sheet))))


def _parse_ranks(ranks: str) -> RankingTiers:
    """Parse a row, whose nth character is the rank of the nth option, or a hyphen if that is unranked."""
    return tuple(
        tuple(option for option, given in enumerate(ranks) if given == rank) for rank in sorted(set(ranks) - {"-"})
    )
