"""Tie-breaking in a count by rounds, and finding out whether a tie matters.

The most recent round in which the tied options had different totals decides (Scottish Local Government
Elections Order 2007, rules 49 and 51). Failing that, every way of breaking the tie is tried, and only the
options that win in all of them are elected.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from typing import Final

from bot.frozen import frozen
from commands.polls.tally.outcomes import Tally, TransferRound, VotesByOption

_MAX_RECOUNTS: Final = 24
"""The most alternative tie-breaks to try. Beyond this, all continuing options are reported as tied."""


class TieSubject(Enum):
    """What a tie decides: which option is excluded, or whose surplus is transferred first."""

    EXCLUSION = auto()
    SURPLUS = auto()


@frozen
class UnbrokenTie:
    """A tie that no earlier round broke, with the option that was provisionally selected."""

    round_number: int
    tied_options: tuple[int, ...]
    selected_option: int


@dataclass(slots=True)
class TieBreaker:
    """The tie-breaking state of one count."""

    preset_tie_selections: tuple[int, ...] = ()
    """The options to select, in order, in the first ties that nothing else breaks."""
    unbroken_ties: list[UnbrokenTie] = field(default_factory=list)
    uses_earlier_rounds: bool = False

    def break_tie(
        self, round_number: int, tied: Sequence[int], subject: TieSubject, earlier_rounds: Sequence[VotesByOption]
    ) -> int:
        """Select the tied option to exclude or to favour, depending on `subject`.

        `earlier_rounds` holds the votes of each previous round, oldest first.
        """
        remaining = tuple(sorted(tied))
        extreme = min if subject is TieSubject.EXCLUSION else max
        for votes in reversed(earlier_rounds):
            best = extreme(votes[option] for option in remaining)
            remaining = tuple(option for option in remaining if votes[option] == best)
        self.uses_earlier_rounds |= len(remaining) < len(tied)
        if len(remaining) == 1:
            return remaining[0]
        index = len(self.unbroken_ties)
        selected = self.preset_tie_selections[index] if index < len(self.preset_tie_selections) else remaining[0]
        self.unbroken_ties.append(UnbrokenTie(round_number, remaining, selected))
        return selected

    def list_alternative_selections(self) -> list[tuple[int, ...]]:
        """List the sequences of forced choices that break a provisionally resolved tie differently."""
        selections = tuple(tie.selected_option for tie in self.unbroken_ties)
        return [
            (*selections[:index], other)
            for index, tie in enumerate(self.unbroken_ties)
            if index >= len(self.preset_tie_selections)
            for other in tie.tied_options
            if other != tie.selected_option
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
    uses_earlier_rounds = first.uses_earlier_rounds
    tried = 0
    while pending and tried < _MAX_RECOUNTS:
        tie_breaker = TieBreaker(preset_tie_selections=pending.pop())
        tried += 1
        winners = frozenset(count(tie_breaker).elected_and_tied_options)
        possible |= winners
        certain &= winners
        uses_earlier_rounds |= tie_breaker.uses_earlier_rounds
        pending += tie_breaker.list_alternative_selections()
    if not pending and possible == certain:
        return replace(tally, uses_earlier_rounds=uses_earlier_rounds)
    # The rounds are valid only up to the first unbroken tie.
    tie_round = first.unbroken_ties[0].round_number
    rounds = [round_ for round_ in tally.rounds if isinstance(round_, TransferRound)][: tie_round - 1]
    if pending:
        certain = frozenset(option for round_ in rounds for option in round_.elected_options)
        possible = frozenset(rounds[-1].votes_by_option)
    elected = tuple(option for option in tally.elected_and_tied_options if option in certain)
    tied = tuple(sorted(possible - certain))
    return Tally(elected + tied, tuple(rounds), tied, uses_earlier_rounds=uses_earlier_rounds)
