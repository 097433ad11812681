"""Ties in a count by rounds: the earlier rounds break them first, then a public draw.

Of the earlier rounds, the most recent one in which the tied options differed decides (Scottish Local Government
Elections Order 2007, rules 49 and 51). A draw puts all options in one order (RFC 3797). Of those that tie, the first
drawn is preferred: it is elected, stays in, or has its surplus passed on first. Without a draw every way to break the
tie is tried. Only what all of them agree on is a result.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from commands.polls.tally.elections import DrawOrder
from commands.polls.tally.outcomes import Tally, Tie, TieBreakMethod, TieSubject, TransferRound, Votes

_MOST_WAYS: Final = 24
"""Ways to break ties that are tried. With more, all that are still in count as tied."""


@dataclass(slots=True)
class TieBreaker:
    """Breaks the ties of one count, and remembers them."""

    drawn: DrawOrder = ()
    script: tuple[int, ...] = ()
    """What to take in the first ties that nothing else breaks."""
    ties: list[Tie] = field(default_factory=list)
    unbroken: list[tuple[tuple[int, ...], int]] = field(default_factory=list)
    """The ties that nothing broke, and what was taken."""

    def take(self, round: int, tied: Sequence[int], over: TieSubject, earlier: Sequence[Votes]) -> int:
        """The option to exclude, or to prefer otherwise. `earlier` are the votes of each round before, oldest first."""
        between = left = tuple(sorted(tied))
        if len(between) == 1:
            return between[0]
        wanted = min if over is TieSubject.EXCLUSION else max
        for votes in reversed(earlier):
            best = wanted(votes[option] for option in left)
            left = tuple(option for option in left if votes[option] == best)
        if len(left) == 1:
            taken, by = left[0], TieBreakMethod.EARLIER
        elif self.drawn:
            taken, by = (
                (max if over is TieSubject.EXCLUSION else min)(left, key=self.drawn.index),
                TieBreakMethod.DRAW,
            )
        else:
            at = len(self.unbroken)
            taken, by = self.script[at] if at < len(self.script) else left[0], TieBreakMethod.NOBODY
            self.unbroken.append((left, taken))
        self.ties.append(Tie(round, over, between, taken, by))
        return taken

    def other_ways(self) -> list[tuple[int, ...]]:
        """The scripts that take something else in a tie that this script did not cover."""
        taken = tuple(each for _, each in self.unbroken)
        return [
            (*taken[:at], other)
            for at, (tied, _) in enumerate(self.unbroken)
            if at >= len(self.script)
            for other in tied
            if other != taken[at]
        ]


def with_ties(count: Callable[[TieBreaker], Tally], drawn: DrawOrder) -> Tally:
    """The result of a count by rounds, for each way in which its ties can break."""
    first = TieBreaker(drawn)
    outcome = count(first)
    possible = certain = frozenset(outcome.winners)
    waiting, tried = first.other_ways(), 0
    while waiting and tried < _MOST_WAYS:
        ties, tried = TieBreaker(script=waiting.pop()), tried + 1
        winners = frozenset(count(ties).winners)
        possible, certain = possible | winners, certain & winners
        waiting += ties.other_ways()
    if not waiting and possible == certain:
        alike = (
            replace(tie, by=TieBreakMethod.ALIKE) if tie.by is TieBreakMethod.NOBODY else tie
            for tie in first.ties
        )
        return replace(outcome, ties=tuple(alike))
    # The count stands up to the first tie that nothing broke.
    *broken, open_ = first.ties[: [tie.by for tie in first.ties].index(TieBreakMethod.NOBODY) + 1]
    stages = [stage for stage in outcome.rounds if isinstance(stage, TransferRound)][: open_.round - 1]
    if waiting:
        certain = frozenset(option for stage in stages for option in stage.elected)
        possible = frozenset(stages[-1].votes)
    sure = tuple(option for option in outcome.winners if option in certain)
    tied = tuple(sorted(possible - certain))
    ties_ = (*broken, replace(open_, taken=None))
    return replace(outcome, winners=sure + tied, tied=tied, ties=ties_, rounds=tuple(stages))
