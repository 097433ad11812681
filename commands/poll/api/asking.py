"""How other features ask the group, and what they may know of rules. To them, the rules of a poll are a mapping of
names to strings and whole numbers (`Ruled`)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from types import MappingProxyType
from typing import Final

from bot.boundary import Reply
from bot.charters import Ruled, read_charter
from bot.feature import Call
from bot.frozen import frozen
from bot.text import Words
from commands.poll.asking import calls
from commands.poll.asking.budgets import must_have_poll_left
from commands.poll.asking.charter_limits import lacks, terms_of
from commands.poll.asking.opening import must_be_new, open_for
from commands.poll.asking.validate import draft
from commands.poll.commands import Call as CallForConsensus
from commands.poll.commands import Open
from commands.poll.details import details_of
from commands.poll.results.outcome import outcome_of
from commands.poll.rules import tightening
from commands.poll.rules.methods import Method, Secrecy
from commands.poll.rules.scores import LEVELS, marks_of
from commands.poll.rules.slots import is_day, moment, stamp_of
from commands.poll.rules.terms import Rules
from commands.poll.rules.thresholds import Threshold
from commands.poll.rules.turnout import Needed
from commands.poll.rules.verdict import Case
from commands.poll.views import card, words
from commands.poll.views.rule import abstaining, threshold_words, turnout_words, what_decides
from commands.poll.voting.turnout import needed_in
from storage.polls import ballots, charters, polls
from storage.polls.polls import Poll
from storage.session import Session

__all__ = [
    "Needed",
    "call_agreed",
    "can_be_secret",
    "canonical",
    "explain",
    "find_time",
    "found_time",
    "lacks",
    "loosened",
    "method_text",
    "needed_in",
    "open_binding_poll",
    "source_of",
    "terms_of",
    "threshold_text",
    "turnout_words",
]


MOST_VOTES: Final = 100_000
CAN: Final = LEVELS[Method.AVAILABILITY].index("yes")


def open_binding_poll(
    call: Call[Session], question: str, text: str, kind: str, *, purpose: str, subject: str
) -> str:
    """Opens a binding poll for another feature, as the charter in force has it. When it is over, `PollEnded` tells its
    `purpose` and the key of its `subject`. Returns its short id. Raises Refusal."""
    ready = draft(call, Open(question=question, text=text, kind=kind), decides=True)
    return open_for(call, ready, purpose, subject).short


@frozen
class FoundTime:
    """What came of the search for a meeting time."""

    at: datetime
    people: tuple[int, ...]
    """The participants who can come then."""
    question: str
    opener: int
    is_day: bool
    """Whole days were offered. Then `at` is noon in UTC."""


def find_time(call: Call[Session], question: str, times: Sequence[date]) -> tuple[str, Reply]:
    """Posts the poll that finds a meeting time among these. Returns its key, and what the person who asked reads.
    Raises Refusal."""
    must_have_poll_left(call)
    options = tuple(map(stamp_of, times))
    ready = draft(call, Open(question=question, options=options, method=Method.AVAILABILITY))
    must_be_new(call.tx, ready.poll, again=False)
    poll = open_for(call, ready, "", "")
    return poll.key, Reply(card.posted(details_of(call.tx, poll, call.group)))


def found_time(tx: Session, poll_key: str) -> FoundTime | None:
    """None for other polls, and where no time suits anybody."""
    poll = polls.find_anywhere(tx, poll_key)
    if poll is None or poll.method != Method.AVAILABILITY or not poll.result:
        return None
    counted = outcome_of(tx, poll).result
    if counted is None or counted.verdict.case is not Case.TIME or not counted.verdict.answers:
        return None
    ((pick, _),) = counted.verdict.answers
    votes = ballots.named_votes(tx, poll.id, 0, MOST_VOTES)
    can = (each.number for each in votes if marks_of(Method.AVAILABILITY, each.choice).get(pick) == CAN)
    stamp = poll.options[int(pick[1:]) - 1]
    return FoundTime(moment(stamp), tuple(can), poll.question, poll.opener, is_day(stamp))


def call_agreed(call: Call[Session], proposal: str, meeting: str, *, again: bool) -> Reply:
    """A call for consensus on what a meeting agreed on, by its short id: who was absent can object. Raises Refusal."""
    return calls.ask(call, CallForConsensus(question=proposal, again=again), agreed_in=meeting)


def source_of(tx: Session, poll: Poll, term: str) -> str:
    """Where the charter of the poll has a term from: "RFC 2026 section 6.5.4"; empty where it does not say."""
    poll_charter = charters.of_poll(tx, poll.id)
    return read_charter(poll_charter.rules).source(term, poll_charter.kind)


# Rules, before there is a poll


def canonical(ruled: Ruled) -> Ruled:
    return MappingProxyType(Rules.from_json(ruled).to_json())


def loosened(rules: Ruled, than: Ruled) -> tuple[str, ...]:
    return tightening.loosened(Rules.from_json(rules), Rules.from_json(than))


def can_be_secret(ruled: Ruled) -> bool:
    rules = Rules.from_json(ruled)
    return rules.method.traits.secrecy is not Secrecy.NEVER and not rules.cap


def explain(ruled: Ruled) -> Words:
    """What a poll by these rules needs to pass, besides a quorum."""
    rules = Rules.from_json(ruled)
    return words.sentences(*what_decides(rules), *abstaining(rules))


def method_text(method: str) -> Words:
    """A way of voting, as a charter names it."""
    return words.METHODS[Method(method)]


def threshold_text(threshold: str) -> Words:
    """How much is enough, from what a charter says: "a majority"."""
    return threshold_words(Threshold.parse(threshold))
