"""Poll rules as other features see them: a mapping of names to strings and integers (`PollRuleValues`).

Other features import this module from `commands.polls.api.opening`.
"""

from __future__ import annotations

from types import MappingProxyType

from bot.i18n import LazyText
from bot.models.charters import PollRuleValues, parse_stored_charter
from commands.polls.handlers.opening.charter_limits import get_poll_policy, list_unsupported_rules
from commands.polls.handlers.voting.quorum import compute_decision_quorum_for_group
from commands.polls.rules import strictness
from commands.polls.rules.methods import SecrecyPolicy, VotingMethod
from commands.polls.rules.poll_rules import PollRules, get_charter_key_for_rule
from commands.polls.rules.quorum import DecisionQuorum
from commands.polls.rules.thresholds import Threshold
from commands.polls.views import labels
from commands.polls.views.decision_rule import (
    describe_decision_rule,
    describe_how_abstentions_count,
    format_quorum_rule,
    format_threshold_phrase,
)
from storage.charters import charters
from storage.polls.polls import Poll
from storage.session import UnitOfWork

__all__ = [
    "DecisionQuorum",
    "can_be_secret",
    "compute_decision_quorum_for_group",
    "explain_rules",
    "format_charter_threshold",
    "format_method",
    "format_quorum_rule",
    "get_poll_policy",
    "get_rule_source",
    "list_loosened_rules",
    "list_unsupported_rules",
    "normalize_rules",
]


def get_rule_source(tx: UnitOfWork, poll: Poll, rule_name: str) -> str:
    """Return the source that a poll's charter gives for a rule.

    Args:
        tx: The unit of work.
        poll: The poll, whose own charter applies.
        rule_name: The name of the rule in the charter.

    Returns:
        A citation such as "RFC 2026 section 6.5.4", or "" if the charter gives none.
    """
    poll_charter = charters.get_poll_charter(tx, poll.id)
    return parse_stored_charter(poll_charter.rules_json).get_setting_citation(
        rule_name, poll_charter.poll_kind
    )


def normalize_rules(rule_values: PollRuleValues) -> PollRuleValues:
    """Return rules in the canonical form in which polls store them, as a read-only mapping."""
    return MappingProxyType(PollRules.from_json(rule_values).to_json())


def list_loosened_rules(rules: PollRuleValues, baseline: PollRuleValues) -> tuple[str, ...]:
    """List the charter keys of the rules that are weaker than in `baseline`."""
    weaker = strictness.list_weaker_rules(PollRules.from_json(rules), PollRules.from_json(baseline))
    return tuple(map(get_charter_key_for_rule, weaker))


def can_be_secret(rule_values: PollRuleValues) -> bool:
    """Return whether a poll under these rules can be held by secret ballot."""
    rules = PollRules.from_json(rule_values)
    return rules.method.traits.secrecy is not SecrecyPolicy.NEVER and not rules.max_votes_per_affiliation


def explain_rules(rule_values: PollRuleValues) -> LazyText:
    """Describe what a poll under these rules needs in order to pass, apart from a quorum."""
    rules = PollRules.from_json(rule_values)
    return labels.join_sentences(*describe_decision_rule(rules), *describe_how_abstentions_count(rules))


def format_method(method: str) -> LazyText:
    """Return the display name of a voting method that a charter names."""
    return labels.METHOD_LABELS[VotingMethod(method)]


def format_charter_threshold(threshold: str) -> LazyText:
    """Put a threshold from a charter into words, such as "a majority"."""
    return format_threshold_phrase(Threshold.parse(threshold))
