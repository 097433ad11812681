"""The BLT ballot file format, with common extensions.

It is defined in I. D. Hill, B. A. Wichmann and D. R. Woodall, "Algorithm 123" (1987).

    4 2                 four options, two seats
    -2                  option 2 has withdrawn
    3 1 3=4 0           three ballots: 1 first, then 3 and 4 equally; 0 ends a ballot
    (Ana) 1 2 1 0       one ballot, with an identifier
    0                   the end of the ballots
    "Adam"              the names, in order
    "Basil" …
    "Title"
"""

from collections.abc import Iterable, Sequence
from typing import Final

from commands.polls.tally.elections import RankingTiers

_END: Final = "0"
_RESERVED_CHARACTERS: Final = str.maketrans("", "", "()#")
"""These would end an identifier, or begin a comment."""


def format_blt(
    options: Sequence[str],
    seats: int,
    title: str,
    votes: Iterable[tuple[str, int, RankingTiers]],
    withdrawn: frozenset[int] = frozenset(),
) -> str:
    """Format ranked ballots as a BLT file.

    Each of `votes` is a voter's name, a weight and a ranking. A name becomes the ballot's identifier.
    """
    lines = [f"{len(options)} {seats}"]
    if withdrawn:
        lines.append(" ".join(f"-{option + 1}" for option in sorted(withdrawn)))
    for name, weight, tiers in votes:
        identifier = f"({name.translate(_RESERVED_CHARACTERS)}) " if name else ""
        ranks = "".join(f"{'='.join(str(option + 1) for option in tier)} " for tier in tiers)
        lines.append(f"{identifier}{weight} {ranks}{_END}")
    names = ('"{}"'.format(name.replace('"', '""')) for name in (*options, title))
    return "\n".join((*lines, _END, *names, ""))
