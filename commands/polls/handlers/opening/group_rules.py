"""Poll rules as other features see them: a mapping of names to strings and integers (`Ruled`).

Other features import this module from `commands.polls.api.opening`.
"""

from __future__ import annotations

from types import MappingProxyType

from bot.i18n import LazyText
from bot.models.charters import Ruled, load_charter
from commands.polls.handlers.opening.charter_limits import lacks, terms_of
from commands.polls.handlers.voting.quorum import needed_in
from commands.polls.rules import strictness
from commands.polls.rules.methods import Secrecy, VotingMethod
from commands.polls.rules.poll_rules import PollRules
from commands.polls.rules.quorum import Needed
from commands.polls.rules.thresholds import Threshold
from commands.polls.views import labels
from commands.polls.views.decision_rule import abstaining, threshold_words, turnout_words, what_decides
from storage.charters import charters
from storage.polls.polls import Poll
from storage.session import UnitOfWork

__all__ = [
    "Needed",
    "can_be_secret",
    "canonical",
    "explain",
    "lacks",
    "loosened",
    "method_text",
    "needed_in",
    "source_of",
    "terms_of",
    "threshold_text",
    "turnout_words",
]


def source_of(tx: UnitOfWork, poll: Poll, term: str) -> str:
    """Return the source that a poll's charter gives for a rule.

    Args:
        tx: The unit of work.
        poll: The poll, whose own charter applies.
        rule_name: The name of the rule in the charter.

    Returns:
        A citation such as "RFC 2026 section 6.5.4", or "" if the charter gives none.
    """
    poll_charter = charters.of_poll(tx, poll.id)
    return load_charter(poll_charter.rules).source(term, poll_charter.kind)


def canonical(ruled: Ruled) -> Ruled:
    """Return rules in the canonical form in which polls store them, as a read-only mapping."""
    return MappingProxyType(PollRules.from_json(ruled).to_json())


def loosened(rules: Ruled, than: Ruled) -> tuple[str, ...]:
    """List the names of the rules that are weaker than in `baseline`."""
    return strictness.loosened(PollRules.from_json(rules), PollRules.from_json(than))


def can_be_secret(ruled: Ruled) -> bool:
    """Return whether a poll under these rules can be held by secret ballot."""
    rules = PollRules.from_json(ruled)
    return rules.method.traits.secrecy is not Secrecy.NEVER and not rules.cap


def explain(ruled: Ruled) -> LazyText:
    """Describe what a poll under these rules needs in order to pass, apart from a quorum."""
    rules = PollRules.from_json(ruled)
    return labels.join_sentences(*what_decides(rules), *abstaining(rules))


def method_text(method: str) -> LazyText:
    """Return the display name of a voting method that a charter names."""
    return labels.METHODS[VotingMethod(method)]


def threshold_text(threshold: str) -> LazyText:
    """Put a threshold from a charter into words, such as "a majority"."""
    return threshold_words(Threshold.parse(threshold))
