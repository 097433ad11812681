"""What a facilitator may adopt after a hum or rough consensus poll that the group's rules do not govern.

Such a poll has none of their quorums or thresholds. So that it is no easier route to a decision, its responses are
counted again under those rules. Silence does not count.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import timedelta

from bot.domain.charters import PollPolicy
from bot.domain.polls.choices import parse_option_key
from bot.domain.polls.methods import ABSTAIN, CAN_LIVE_WITH, YES, VotingMethod
from bot.domain.polls.poll_rules import PollRules, sum_roll_sizes
from bot.domain.polls.results import BallotCount, ObjectionCounts
from commands.polls.domain.counting.quorum import with_decision_quorum
from commands.polls.domain.counting.silence import list_silent_rows
from commands.polls.domain.counting.verdict import count_poll
from commands.polls.domain.options import means_yes
from commands.polls.selectors import quorum
from commands.polls.selectors.charter_limits import get_poll_policy, list_unsupported_rules
from commands.polls.selectors.counts import iter_ballot_counts
from storage.objections import objections
from storage.polls.polls import Poll
from storage.polls.states import VoteVisibility
from storage.session import UnitOfWork


def meets_decision_rules(tx: UnitOfWork, poll: Poll, winning_options: Sequence[str]) -> bool:
    """Return whether a closed poll's responses would adopt its proposal, or the given option, under its charter."""
    policy = get_poll_policy(tx, poll)
    rules = _find_proposal_rules(policy)
    overall = poll.get_result().overall_row
    ended_at = poll.ended_at or poll.closes_at
    is_short = ended_at - poll.opens_at < (policy.min_duration or timedelta())
    lacks_secrecy = policy.visibility == VoteVisibility.SECRET and not poll.rules.is_secret
    if rules is None or lacks_secrecy or (is_short and overall.voted_count < overall.eligible_count):
        return False
    roll = poll.roll_sizes
    if poll.method == VotingMethod.HUM:
        # Volumes cannot show a supermajority, or the view of a stakeholder group.
        is_majority_enough = rules == PollRules(VotingMethod.VOTE, quorum_share=rules.quorum_share)
        if policy.last_call or not (is_majority_enough and _is_loudest(poll, winning_options)):
            return False
        roll = (replace(sum_roll_sizes(roll), stakeholder_name=""),)
        counts = [BallotCount("", YES, overall.voted_count)]
    else:
        # An objection is either unresolved, which is checked below, or was given up.
        in_favor = rules.method.traits.choices_in_favor[0]
        counts = [
            replace(count, choice=in_favor if count.choice == CAN_LIVE_WITH else ABSTAIN)
            for count in iter_ballot_counts(tx, poll, rules)
        ]
    summary = objections.summarize_objections(tx, poll.id)
    if summary.open_short_ids or summary.overruled_short_ids:
        return False
    if policy.decision_quorum:
        rules = with_decision_quorum(rules, policy.decision_quorum, overall.eligible_count)
        rules = quorum.apply_reduced_quorum(tx, poll, rules, quorum.get_question_opened_or_edited_at(poll), ended_at)
    result = count_poll(rules, (), roll, counts, ObjectionCounts(), quorum.count_quorum_exclusions(tx, poll, summary))
    lacks_last_call = policy.last_call and list_silent_rows(result.stakeholder_rows)
    return result.has_passed and result.verdict.in_favor_count > 0 and not lacks_last_call


def _find_proposal_rules(policy: PollPolicy) -> PollRules | None:
    """Return the rules of a policy's first method that counts support for one proposal, if it has one."""
    values = map(policy.to_rule_values, policy.methods)
    for rules in (PollRules.from_json(value) for value in values if not list_unsupported_rules(value)):
        if rules.method.traits.is_decided_by_count and rules.method.traits.choices_in_favor:
            return rules
    return None


def _is_loudest(poll: Poll, winning_options: Sequence[str]) -> bool:
    """Return whether the hum for an option, or for "yes" if none is given, was louder than every other."""
    volumes = dict(poll.get_result().overall_row.totals_by_choice)
    loudest = [key for key, volume in volumes.items() if volume == max(volumes.values())]
    if len(loudest) != 1:
        return False
    option = poll.options[parse_option_key(loudest[0])]
    return option in winning_options if winning_options else means_yes(option)
