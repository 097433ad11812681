"""How other features ask the group."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import date, datetime, timedelta
from fractions import Fraction
from string import ascii_uppercase
from typing import Final

from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.frozen import frozen
from bot.i18n import Text
from bot.models.charters import PollPolicy
from bot.models.interactions import Reply
from commands.polls.commands import ConsensusCall, Open
from commands.polls.handlers.closing.outcome import get_outcome
from commands.polls.handlers.details import count_eligible
from commands.polls.handlers.opening import consensus_calls, group_rules
from commands.polls.handlers.opening.charter_limits import bounds_of
from commands.polls.handlers.opening.create import must_be_new, open_for, rules_of_calls
from commands.polls.handlers.opening.editing import keep_open_for_edit, leave_time, reword_part
from commands.polls.handlers.opening.quotas import must_have_poll_left, require_daily_quota
from commands.polls.handlers.opening.validation import Draft, draft
from commands.polls.models import CARD, ConsequenceDue, PollReopened
from commands.polls.permissions import may_amend, require_open
from commands.polls.rules.methods import BallotType, VotingMethod
from commands.polls.rules.options import BadOptions, check_options
from commands.polls.rules.poll_rules import PollRules, TallyMethod, load_rules
from commands.polls.rules.scores import LEVELS, parse_scores
from commands.polls.rules.time_slots import is_day, moment, stamp_of
from commands.polls.rules.verdict import ResultReason
from commands.polls.views import card
from storage.charters import charters
from storage.engine import outbox
from storage.members import voter_history
from storage.polls import ballots, personnel, polls
from storage.polls.polls import Poll, PollBase
from storage.polls.states import ChangeKind, PollStatus
from storage.session import UnitOfWork

__all__ = [
    "MOST_RANKED",
    "ConsequenceDue",
    "PollReopened",
    "ask_for_names",
    "call_agreed",
    "call_for",
    "find_time",
    "found_time",
    "group_rules",
    "keep_open_for_edit",
    "leave_time",
    "may_amend",
    "must_have_poll_left",
    "open_binding_poll",
    "open_office_vote",
    "refresh_card",
    "require_daily_quota",
    "require_open",
    "reword_part",
    "shortest",
    "was_undone",
]


MOST_RANKED: Final = 25
"""As many answers as a menu has on Discord."""
MOST_VOTES: Final = 100_000
CAN: Final = LEVELS[VotingMethod.AVAILABILITY].index("yes")


def open_binding_poll(
    ctx: CommandContext[UnitOfWork],
    question: str,
    *,
    purpose: str,
    subject: str,
    text: str = "",
    kind: str = "",
    ranking: Sequence[str] = (),
    lasts: timedelta | None = None,
    needs_half: bool = False,
) -> Poll:
    """Opens a poll with a consequence, in the name of `call.seat`. When it is over, `ConsequenceDue` is told, with the
    poll that has this `purpose` and `subject`. Raises CommandError, before it writes.

    People answer yes or no, or rank the answers of `ranking`.

    Nobody can edit it or close it early. It `lasts` a week, and never less than the rules ask.
    """
    terms = bounds_of(ctx.tx, ctx.group.id, kind, []).terms
    ask = Open(question=question, text=text, kind=kind, secret=False, closes=_find_close(ctx, terms, lasts))
    ready = draft(ctx, _as_ranking(ask, terms, ranking, 1) if ranking else ask, decides=True)
    rules = load_rules(ready.poll.rules)
    if needs_half:
        rules = replace(rules, quorum=max(rules.quorum, Fraction(1, 2)))
    return _open(ctx, ready, rules, purpose=purpose, subject=subject, needs_half=needs_half)


def open_office_vote(
    ctx: CommandContext[UnitOfWork],
    question: str,
    *,
    purpose: str,
    subject: str,
    people: Sequence[int],
    names: Sequence[str] = (),
    seats: int = 1,
    limits: Iterable[tuple[Sequence[int], int]] = (),
    nominations: PollBase | None = None,
    lasts: timedelta | None = None,
    needs_half: bool = False,
) -> Poll:
    """Open an election or a recall, as a binding poll with the roll of `storage.polls.office_votes.make_roll`.

    It is always a vote, so that no single objection blocks it, and secret where the charter allows.

    Args:
        call: The proposer, in the group.
        question: The question. Without `names`, it has `about_people.numbered` in place of each name.
        purpose: What `ConsequenceDue` reports the result for.
        subject: What the feature needs to carry out the result.
        people: The participants whom it is about, in the order of `names`.
        names: The candidates. Voters rank them, or approve them one by one if there is a seat for each. Empty for a
            yes or no question.
        seats: How many are elected.
        limits: Sets of candidates, by index, with the most seats that each set can win.
        nominations: The call for nominations, whose charter applies even if the group has adopted another since.
            Without one, the charter of the record date applies.
        lasts: How long it is open if not a week. The charter's minimum comes first.
        needs_half: Whether half of the roll must vote, whatever the charter says.

    Raises:
        CommandError: The charter does not allow the vote on this roll. Nothing has been written.
    """
    charter = (
        charters.get_for_poll(ctx.tx, nominations.id)
        if nominations
        else charters.find_in_force_at(ctx.tx, ctx.group.id, ctx.now - voter_history.RECORD_PERIOD)
    )
    terms = bounds_of(ctx.tx, ctx.group.id, "", [], charter).terms
    is_ranked, wording = len(names) > seats, "" if names else question
    ask = Open(
        question=personnel.with_names(ctx.tx, ctx.group.id, wording) or question,
        method=VotingMethod.VOTE,
        secret=terms.visibility in ("", "secret")
        and not terms.cap
        and (is_ranked or not terms.group_threshold),
        closes=_find_close(ctx, terms, lasts),
    )
    if is_ranked:
        ask = _as_ranking(ask, terms, _as_answers(names), seats)
    ready = draft(ctx, ask, decides=True, charter=charter, for_office=True)
    written = (f"{'+'.join(str(each + 1) for each in answers)}:{most}" for answers, most in limits)
    rules = replace(load_rules(ready.poll.rules), limits=" ".join(written), unanswered=False)
    poll = ready.poll.model_copy(update={"people": " ".join(map(str, people)), "wording": wording})
    if names and not is_ranked:
        rules = replace(rules, method=VotingMethod.APPROVAL, confirms=True)
        poll = poll.model_copy(update={"method": rules.method.value, "options": tuple(_as_answers(names))})
    return _open(
        ctx, replace(ready, poll=poll), rules, purpose=purpose, subject=subject, needs_half=needs_half
    )


def _find_close(
    ctx: CommandContext[UnitOfWork], terms: PollPolicy, lasts: timedelta | None
) -> datetime | None:
    return None if lasts is None else ctx.now + max(lasts, terms.minimum or lasts)


def _as_ranking(ask: Open, terms: PollPolicy, options: Sequence[str], seats: int) -> Open:
    if len(options) > MOST_RANKED:
        raise CommandError(Text("A ranking has room for {most}.", most=MOST_RANKED))
    is_own = terms.counting == TallyMethod.SCOTTISH_STV or (seats == 1 and terms.counting == TallyMethod.IRV)
    counting = TallyMethod(terms.counting) if is_own else TallyMethod.SCHULZE
    return replace(ask, options=tuple(options), method=VotingMethod.RANKED, rule=counting, seats=seats)


def _open(
    ctx: CommandContext[UnitOfWork],
    ready: Draft,
    rules: PollRules,
    *,
    purpose: str,
    subject: str,
    needs_half: bool,
) -> Poll:
    values = {"purpose": purpose, "subject": subject, "needs_half": needs_half}
    poll = ready.poll.model_copy(update={**values, "rules": json.dumps(rules.to_json())})
    return open_for(ctx, replace(ready, poll=poll))


def shortest(tx: UnitOfWork, group_id: int, like: PollBase | None = None) -> timedelta:
    """How long the group's rules keep a poll open at least: those in force, or those of the poll `like`."""
    charter = charters.get_for_poll(tx, like.id) if like else None
    return bounds_of(tx, group_id, "", [], charter).terms.minimum or timedelta()


def ask_for_names(
    ctx: CommandContext[UnitOfWork], question: str, closes: datetime, *, purpose: str, subject: str
) -> Poll:
    """Opens a call in which people stand, and nobody votes. `ConsequenceDue` is told of its end. Raises CommandError."""
    ready = draft(ctx, Open(question=question, method=VotingMethod.NAMES, closes=closes), decides=True)
    poll = ready.poll.model_copy(update={"purpose": purpose, "subject": subject, "binding": False})
    return open_for(ctx, replace(ready, poll=poll))


def _as_answers(names: Sequence[str]) -> list[str]:
    """People choose their names. Where one could be taken for a number, a ranking or another name, all get a letter."""
    try:
        check_options(names, BallotType.RANKING)
    except BadOptions:
        plain = (re.sub("[|>=]", " ", name).strip() for name in names)
        return [f"{name} ({letter})" for name, letter in zip(plain, ascii_uppercase, strict=False)]
    return [*names]


def refresh_card(tx: UnitOfWork, poll: PollBase) -> None:
    outbox.refresh_cards(tx, CARD, poll.key)


def was_undone(tx: UnitOfWork, poll: PollBase) -> bool:
    """Whether it was taken back before anybody voted."""
    changes = polls.list_changes(tx, poll.id)
    return poll.state == PollStatus.WITHDRAWN and bool(changes) and changes[-1].kind == ChangeKind.UNDONE


def call_for(
    ctx: CommandContext[UnitOfWork], proposal: str, lasts: timedelta, *, purpose: str, subject: str
) -> Reply:
    """Posts a call for consensus with a consequence, which comes as for `open_binding_poll`. It binds only if the
    group's calls do. Returns what the person who asked reads. Raises CommandError."""
    must_have_poll_left(ctx)
    closes = ctx.now + max(lasts, shortest(ctx.tx, ctx.group.id))
    ready = draft(ctx, Open(question=proposal, method=rules_of_calls(ctx).method, closes=closes))
    rules = json.dumps(replace(load_rules(ready.poll.rules), declared=False).to_json())
    poll = ready.poll.model_copy(update={"purpose": purpose, "subject": subject, "rules": rules})
    poll = open_for(ctx, replace(ready, poll=poll))
    return Reply(card.posted(poll, count_eligible(poll)))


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


def find_time(ctx: CommandContext[UnitOfWork], question: str, times: Sequence[date]) -> tuple[str, Reply]:
    """Posts the poll that finds a meeting time among these. Returns its key, and what the person who asked reads.
    Raises CommandError."""
    must_have_poll_left(ctx)
    options = tuple(map(stamp_of, times))
    ready = draft(ctx, Open(question=question, options=options, method=VotingMethod.AVAILABILITY))
    must_be_new(ctx.tx, ready.poll, again=False)
    poll = open_for(ctx, ready)
    return poll.key, Reply(card.posted(poll, count_eligible(poll)))


def found_time(tx: UnitOfWork, poll_key: str) -> FoundTime | None:
    """None for other polls, and where no time suits anybody."""
    poll = polls.find_in_any_group(tx, poll_key)
    if poll is None or poll.method != VotingMethod.AVAILABILITY or not poll.result:
        return None
    counted = get_outcome(tx, poll).result
    if counted is None or counted.verdict.case is not ResultReason.TIME or not counted.verdict.answers:
        return None
    ((pick, _),) = counted.verdict.answers
    votes = ballots.named_votes(tx, poll.id, 0, MOST_VOTES)
    can = (
        each.number for each in votes if parse_scores(VotingMethod.AVAILABILITY, each.choice).get(pick) == CAN
    )
    stamp = poll.options[int(pick[1:]) - 1]
    return FoundTime(moment(stamp), tuple(can), poll.question, poll.opener, is_day(stamp))


def call_agreed(ctx: CommandContext[UnitOfWork], proposal: str, meeting: str, *, again: bool) -> Reply:
    """A call for consensus on what a meeting agreed on, by its short id: who was absent can object. Raises CommandError."""
    return consensus_calls.ask(ctx, ConsensusCall(question=proposal, again=again), agreed_in=meeting)
