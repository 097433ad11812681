"""Tie-breaking in a count by rounds, and finding out whether a tie matters.

The most recent round in which the tied options had different totals decides (Scottish Local Government
Elections Order 2007, rules 49 and 51). Failing that, every way of breaking the tie is tried, and only the
options that win in all of them are elected.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from commands.polls.tally.outcomes import Tally, Tie, TieBreakMethod, TieSubject, TransferRound, VotesByOption

_MAX_RECOUNTS: Final = 24
"""The most alternative tie-breaks to try. Beyond this, all continuing options are reported as tied."""


@dataclass(slots=True)
class TieBreaker:
    """The tie-breaking state of one count, which records every tie."""

    preset_tie_selections: tuple[int, ...] = ()
    """The options to select, in order, in the first ties that nothing else breaks."""
    ties: list[Tie] = field(default_factory=list)
    unbroken_ties: list[tuple[tuple[int, ...], int]] = field(default_factory=list)
    """Each tie that nothing broke, with the option that was provisionally selected."""

    def break_tie(
        self, round: int, tied: Sequence[int], subject: TieSubject, earlier_rounds: Sequence[VotesByOption]
    ) -> int:
        """Select the tied option to exclude or to favour, depending on `subject`, and record the tie.

        `earlier_rounds` holds the votes of each previous round, oldest first.
        """
        between = tuple(sorted(tied))
        remaining = between
        if len(between) == 1:
            return between[0]
        extreme = min if subject is TieSubject.EXCLUSION else max
        for votes in reversed(earlier_rounds):
            best = extreme(votes[option] for option in remaining)
            remaining = tuple(option for option in remaining if votes[option] == best)
        if len(remaining) == 1:
            selected = remaining[0]
            method = TieBreakMethod.EARLIER_ROUNDS
        else:
            index = len(self.unbroken_ties)
            selected = self.preset_tie_selections[index] if index < len(self.preset_tie_selections) else remaining[0]
            method = TieBreakMethod.UNBROKEN
            self.unbroken_ties.append((remaining, selected))
        self.ties.append(Tie(round, subject, between, selected, method))
        return selected

    def list_alternative_selections(self) -> list[tuple[int, ...]]:
        """List the sequences of forced choices that break a provisionally resolved tie differently."""
        selections = tuple(selected for _, selected in self.unbroken_ties)
        return [
            (*selections[:index], other)
            for index, (tied, _) in enumerate(self.unbroken_ties)
            if index >= len(self.preset_tie_selections)
            for other in tied
            if other != selections[index]
        ]


def count_with_tie_breaks(count: Callable[[TieBreaker], Tally]) -> Tally:
    """Run a count by rounds, recounting with every alternative if a tie cannot be broken.

    If the alternatives elect different options, the tally stops at the first unbroken tie and reports the
    options that could still win as tied.
    """
    first = TieBreaker()
    tally = count(first)
    possible = frozenset(tally.elected_and_tied_options)
    certain = possible
    pending = first.list_alternative_selections()
    tried = 0
    while pending and tried < _MAX_RECOUNTS:
        tie_breaker = TieBreaker(preset_tie_selections=pending.pop())
        tried += 1
        winners = frozenset(count(tie_breaker).elected_and_tied_options)
        possible |= winners
        certain &= winners
        pending += tie_breaker.list_alternative_selections()
    if not pending and possible == certain:
        resolved = (
            replace(tie, break_method=TieBreakMethod.IMMATERIAL) if tie.break_method is TieBreakMethod.UNBROKEN else tie
            for tie in first.ties
        )
        return replace(tally, ties=tuple(resolved))
    # The rounds are valid only up to the first unbroken tie.
    *broken, unbroken_tie = first.ties[: [tie.break_method for tie in first.ties].index(TieBreakMethod.UNBROKEN) + 1]
    rounds = [round_ for round_ in tally.rounds if isinstance(round_, TransferRound)][: unbroken_tie.round_number - 1]
    if pending:
        certain = frozenset(option for round_ in rounds for option in round_.elected_options)
        possible = frozenset(rounds[-1].votes_by_option)
    elected = tuple(option for option in tally.elected_and_tied_options if option in certain)
    tied = tuple(sorted(possible - certain))
    reported_ties = (*broken, replace(unbroken_tie, selected_option=None))
    return replace(
        tally,
        elected_and_tied_options=elected + tied,
        tied_options=tied,
        ties=reported_ties,
        rounds=tuple(rounds),
    )
