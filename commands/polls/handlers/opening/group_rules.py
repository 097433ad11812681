"""What other features may know of rules. To them, the rules of a poll are a mapping of names to strings and whole
numbers (`Ruled`)."""

from __future__ import annotations

from types import MappingProxyType

from bot.i18n import Words
from bot.models.charters import Ruled, read_charter
from commands.polls.handlers.opening.charter_limits import lacks, terms_of
from commands.polls.handlers.voting.quorum import needed_in
from commands.polls.rules import strictness
from commands.polls.rules.methods import Method, Secrecy
from commands.polls.rules.poll_rules import Rules
from commands.polls.rules.quorum import Needed
from commands.polls.rules.thresholds import Threshold
from commands.polls.views import labels
from commands.polls.views.decision_rule import abstaining, threshold_words, turnout_words, what_decides
from storage.charters import charters
from storage.polls.polls import Poll
from storage.session import Session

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


def source_of(tx: Session, poll: Poll, term: str) -> str:
    """Where the charter of the poll has a term from: "RFC 2026 section 6.5.4"; empty where it does not say."""
    poll_charter = charters.of_poll(tx, poll.id)
    return read_charter(poll_charter.rules).source(term, poll_charter.kind)


def canonical(ruled: Ruled) -> Ruled:
    return MappingProxyType(Rules.from_json(ruled).to_json())


def loosened(rules: Ruled, than: Ruled) -> tuple[str, ...]:
    return strictness.loosened(Rules.from_json(rules), Rules.from_json(than))


def can_be_secret(ruled: Ruled) -> bool:
    rules = Rules.from_json(ruled)
    return rules.method.traits.secrecy is not Secrecy.NEVER and not rules.cap


def explain(ruled: Ruled) -> Words:
    """What a poll by these rules needs to pass, besides a quorum."""
    rules = Rules.from_json(ruled)
    return labels.sentences(*what_decides(rules), *abstaining(rules))


def method_text(method: str) -> Words:
    """A way of voting, as a charter names it."""
    return labels.METHODS[Method(method)]


def threshold_text(threshold: str) -> Words:
    """How much is enough, from what a charter says: "a majority"."""
    return threshold_words(Threshold.parse(threshold))
