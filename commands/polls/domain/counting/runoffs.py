"""Second ballots, which are held when no candidate of a single-choice poll has the required majority.

The rule is that of the UN General Assembly, whose preset says which parts of it were read. The candidates follow
from the published totals alone, so that naming them reveals nothing about a secret ballot.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from bot.domain.polls.choices import parse_option_key
from bot.domain.polls.methods import ABSTAIN
from bot.domain.polls.poll_rules import PollRules
from bot.domain.polls.results import PollResult
from bot.domain.polls.verdict import ResultReason

_FINALIST_COUNT: Final = 2


def can_lead_to_runoff(rules: PollRules, option_count: int) -> bool:
    """Return whether the rules prescribe a further ballot if this one has no winner.

    Without a threshold they do not, because a plurality wins.
    """
    return rules.has_runoff and rules.threshold is not None and not _is_final_ballot(rules, option_count)


def list_runoff_candidates(rules: PollRules, options: Sequence[str], result: PollResult) -> tuple[str, ...]:
    """List the options of the further ballot that the rules prescribe, in their original order.

    Options that tie for second place all stay. The list is empty if the rules prescribe no further ballot,
    or if the totals are withheld.
    """
    has_no_winner = result.verdict.reason in (ResultReason.LEADER_BELOW_THRESHOLD, ResultReason.TIE)
    if not (has_no_winner and can_lead_to_runoff(rules, len(options))):
        return ()
    if result.overall_row.is_withheld or result.is_below_decision_quorum:
        return ()
    totals = {key: votes for key, votes in result.overall_row.totals_by_choice if key != ABSTAIN}
    min_votes = sorted(totals.values(), reverse=True)[_FINALIST_COUNT - 1]
    return tuple(options[parse_option_key(key)] for key, votes in totals.items() if votes >= min_votes)


def _is_final_ballot(rules: PollRules, option_count: int) -> bool:
    return rules.ballot_number > 1 and option_count == _FINALIST_COUNT
