"""Opening polls on behalf of other features."""

from __future__ import annotations
import json
import re
from collections.abc import Iterable
from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from datetime import datetime
from datetime import timedelta
from fractions import Fraction
from string import ascii_uppercase
from typing import Final
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.frozen import frozen
from bot.i18n import Text
from bot.models.charters import PollPolicy
from bot.models.interactions import Reply
from commands.polls.commands import ConsensusCall
from commands.polls.commands import Open
from commands.polls.handlers.closing.outcome import get_outcome
from commands.polls.handlers.details import count_eligible
from commands.polls.handlers.opening import consensus_calls
from commands.polls.handlers.opening import group_rules
from commands.polls.handlers.opening.charter_limits import bounds_of
from commands.polls.handlers.opening.create import must_be_new
from commands.polls.handlers.opening.create import open_for
from commands.polls.handlers.opening.create import rules_of_calls
from commands.polls.handlers.opening.editing import keep_open_for_edit
from commands.polls.handlers.opening.editing import leave_time
from commands.polls.handlers.opening.editing import reword_part
from commands.polls.handlers.opening.quotas import must_have_poll_left
from commands.polls.handlers.opening.quotas import require_daily_quota
from commands.polls.handlers.opening.validation import Draft
from commands.polls.handlers.opening.validation import draft
from commands.polls.models import CARD
from commands.polls.models import ConsequenceDue
from commands.polls.models import PollReopened
from commands.polls.permissions import may_amend
from commands.polls.permissions import require_open
from commands.polls.rules.methods import BallotType
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.options import BadOptions
from commands.polls.rules.options import check_options
from commands.polls.rules.poll_rules import PollRules
from commands.polls.rules.poll_rules import TallyMethod
from commands.polls.rules.poll_rules import load_rules
from commands.polls.rules.scores import LEVELS
from commands.polls.rules.scores import parse_scores
from commands.polls.rules.time_slots import is_day
from commands.polls.rules.time_slots import moment
from commands.polls.rules.time_slots import stamp_of
from commands.polls.rules.verdict import ResultReason
from commands.polls.views import card
from storage.charters import charters
from storage.engine import outbox
from storage.members import voter_history
from storage.polls import ballots
from storage.polls import personnel
from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.polls import PollBase
from storage.polls.states import ChangeKind
from storage.polls.states import PollStatus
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
"""The maximum number of options in a ranking, which is the size of a Discord menu."""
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
    """Open a poll whose result a feature carries out, with the caller as its proposer.

    `BindingPollEnded` is emitted when it ends. Nobody can edit it or close it early.

    Args:
        ctx: The proposer's context, in the group.
        question: The question, which should say what will be done.
        purpose: Identifies the feature that listens for the result.
        subject: What the feature needs in order to carry out the result.
        text: The background.
        kind: The kind of poll, as the charter names it, or "" for the default rules.
        ranking: The options to rank. Empty for a yes or no question.
        duration: How long it is open, never less than the charter's minimum. None means a week, or the
            charter's usual duration if that is longer.
        needs_half_turnout: Whether half of the roll must vote, whatever the charter says.

    Returns:
        The open poll.

    Raises:
        CommandError: The charter or the roll does not allow the poll. Nothing has been written.
    """
    policy = bounds_of(ctx.tx, ctx.group.id, kind, []).terms
    command = Open(
        question=question, text=text, kind=kind, secret=False, closes=_find_close(ctx, policy, lasts)
    )
    prepared = draft(ctx, _as_ranking(command, policy, ranking, 1) if ranking else command, decides=True)
    rules = load_rules(prepared.poll.rules)
    if needs_half:
        rules = replace(rules, quorum=max(rules.quorum, Fraction(1, 2)))
    return _open(ctx, prepared, rules, purpose=purpose, subject=subject, needs_half=needs_half)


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
    """Open an election or a recall, as a binding poll with the roll of `make_office_roll`.

    It is always a vote, so that no single objection blocks it, and secret where the charter allows.

    Args:
        ctx: The proposer's context, in the group.
        question: The question. Without `names`, it has a `format_placeholder` in place of each name.
        purpose: Identifies the feature that listens for `BindingPollEnded`.
        subject: What the feature needs in order to carry out the result.
        participants: The participants whom it is about, in the order of `names`.
        names: The candidates. Voters rank them, or approve them one by one if there is a seat for each.
            Empty for a yes or no question.
        seats: How many are elected.
        seat_limits: Sets of candidates, by index, with the most seats that each set can win.
        nominations: The call for nominations, whose charter applies even if the group has adopted another
            since. Without one, the charter of the record date applies.
        duration: How long it is open, never less than the charter's minimum. None means at least a week.
        needs_half_turnout: Whether half of the roll must vote, whatever the charter says.

    Returns:
        The open poll.

    Raises:
        CommandError: The charter does not allow the vote on this roll. Nothing has been written.
    """
    charter = (
        charters.get_for_poll(ctx.tx, nominations.id)
        if nominations
        else charters.find_in_force_at(ctx.tx, ctx.group.id, ctx.now - voter_history.RECORD_PERIOD)
    )
    policy = bounds_of(ctx.tx, ctx.group.id, "", [], charter).terms
    is_ranked, audit_question = len(names) > seats, "" if names else question
    command = Open(
        question=personnel.with_names(ctx.tx, ctx.group.id, audit_question) or question,
        method=VotingMethod.VOTE,
        secret=policy.visibility in ("", "secret")
        and not policy.cap
        and (is_ranked or not policy.group_threshold),
        closes=_find_close(ctx, policy, lasts),
    )
    if is_ranked:
        command = _as_ranking(command, policy, _as_answers(names), seats)
    prepared = draft(ctx, command, decides=True, charter=charter, for_office=True)
    limit_texts = (
        f"{'+'.join(str(index + 1) for index in indexes)}:{max_seats}" for indexes, max_seats in limits
    )
    rules = replace(load_rules(prepared.poll.rules), limits=" ".join(limit_texts), unanswered=False)
    poll = prepared.poll.model_copy(
        update={"participant_numbers": " ".join(map(str, people)), "audit_question": audit_question}
    )
    if names and not is_ranked:
        rules = replace(rules, method=VotingMethod.APPROVAL, confirms=True)
        poll = poll.model_copy(update={"method": rules.method.value, "options": tuple(_as_answers(names))})
    return _open(
        ctx, replace(prepared, poll=poll), rules, purpose=purpose, subject=subject, needs_half=needs_half
    )


def _find_close(
    ctx: CommandContext[UnitOfWork], terms: PollPolicy, lasts: timedelta | None
) -> datetime | None:
    return None if lasts is None else ctx.now + max(lasts, terms.minimum or lasts)


def _as_ranking(ask: Open, terms: PollPolicy, options: Sequence[str], seats: int) -> Open:
    if len(options) > MOST_RANKED:
        raise CommandError(Text("A ranking has room for {most}.", most=MOST_RANKED))
    uses_charter_method = terms.counting == TallyMethod.SCOTTISH_STV or (
        seats == 1 and terms.counting == TallyMethod.IRV
    )
    tally_method = TallyMethod(terms.counting) if uses_charter_method else TallyMethod.SCHULZE
    return replace(ask, options=tuple(options), method=VotingMethod.RANKED, rule=tally_method, seats=seats)


def _open(
    ctx: CommandContext[UnitOfWork],
    ready: Draft,
    rules: PollRules,
    *,
    purpose: str,
    subject: str,
    needs_half: bool,
) -> Poll:
    values = {"purpose": purpose, "subject": subject, "needs_half_turnout": needs_half}
    poll = ready.poll.model_copy(update={**values, "rules": json.dumps(rules.to_json())})
    return open_for(ctx, replace(ready, poll=poll))


def shortest(tx: UnitOfWork, group_id: int, like: PollBase | None = None) -> timedelta:
    """Return the minimum time for which the charter keeps a poll open.

    Args:
        tx: The unit of work.
        group_id: The group.
        poll: A poll whose charter applies. None means the charter in force.

    Returns:
        The duration, which is zero if the charter sets no minimum.
    """
    charter = charters.get_for_poll(tx, like.id) if like else None
    return bounds_of(tx, group_id, "", [], charter).terms.minimum or timedelta()


def ask_for_names(
    ctx: CommandContext[UnitOfWork], question: str, closes: datetime, *, purpose: str, subject: str
) -> Poll:
    """Open a call for nominations, in which nobody votes. `BindingPollEnded` is emitted when it ends.

    Args:
        ctx: The proposer's context, in the group.
        question: The title of the call.
        closes_at: When nominations close, timezone-aware.
        purpose: Identifies the feature that listens for the end.
        subject: What the feature needs in order to hold the election.

    Returns:
        The open call.

    Raises:
        CommandError: The deadline is invalid, or the charter does not allow the call.
    """
    prepared = draft(ctx, Open(question=question, method=VotingMethod.NAMES, closes=closes), decides=True)
    poll = prepared.poll.model_copy(update={"purpose": purpose, "subject": subject, "binding": False})
    return open_for(ctx, replace(prepared, poll=poll))


def _as_answers(names: Sequence[str]) -> list[str]:
    """Turn candidates' names into options.

    People choose their own names. If one could be mistaken for a number, a ranking or another name, every
    name gets a letter.
    """
    try:
        check_options(names, BallotType.RANKING)
    except BadOptions:
        plain = (re.sub("[|>=]", " ", name).strip() for name in names)
        return [f"{name} ({letter})" for name, letter in zip(plain, ascii_uppercase, strict=False)]
    return [*names]


def refresh_card(tx: UnitOfWork, poll: PollBase) -> None:
    """Queue an update of a poll's card in every channel that has it.

    Args:
        tx: The unit of work.
        poll: The poll whose card is out of date.
    """
    outbox.refresh_cards(tx, CARD, poll.key)


def was_undone(tx: UnitOfWork, poll: PollBase) -> bool:
    """Return whether a poll was cancelled with Undo, which is possible only before anyone has voted.

    Args:
        tx: The unit of work.
        poll: The poll, in any state.
    """
    changes = polls.list_changes(tx, poll.id)
    return poll.state == PollStatus.WITHDRAWN and bool(changes) and changes[-1].kind == ChangeKind.UNDONE


def call_for(
    ctx: CommandContext[UnitOfWork], proposal: str, lasts: timedelta, *, purpose: str, subject: str
) -> Reply:
    """Open a call for consensus whose result a feature carries out, as with `open_binding_poll`.

    It is binding only if the group's calls for consensus are.

    Args:
        ctx: The proposer's context, in the group.
        proposal: The text to agree on.
        duration: How long it is open, never less than the charter's minimum.
        purpose: Identifies the feature that listens for `BindingPollEnded`.
        subject: What the feature needs in order to carry out the result.

    Returns:
        The confirmation for the proposer.

    Raises:
        CommandError: The proposer's quota is used up, or the charter or the roll does not allow the call.
    """
    must_have_poll_left(ctx)
    closes_at = ctx.now + max(lasts, shortest(ctx.tx, ctx.group.id))
    prepared = draft(ctx, Open(question=proposal, method=rules_of_calls(ctx).method, closes=closes_at))
    rules = json.dumps(replace(load_rules(prepared.poll.rules), declared=False).to_json())
    poll = prepared.poll.model_copy(update={"purpose": purpose, "subject": subject, "rules": rules})
    poll = open_for(ctx, replace(prepared, poll=poll))
    return Reply(card.posted(poll, count_eligible(poll)))


@frozen
class FoundTime:
    """The time that an availability poll selected."""

    at: datetime
    people: tuple[int, ...]
    """The participants who said that they are available then."""
    question: str
    opener: int
    """The participant who opened the poll."""
    is_day: bool
    """Whether the options were whole days, in which case `starts_at` is noon UTC."""


def find_time(ctx: CommandContext[UnitOfWork], question: str, times: Sequence[date]) -> tuple[str, Reply]:
    """Open a poll that finds a time for a meeting.

    Args:
        ctx: The proposer's context, in the group.
        question: The title of the poll.
        times: The options: timezone-aware datetimes, or dates for whole days.

    Returns:
        The poll's key, and the confirmation for the proposer.

    Raises:
        CommandError: The proposer's quota is used up, the times are invalid, or the same poll is already open.
    """
    must_have_poll_left(ctx)
    options = tuple(map(stamp_of, times))
    prepared = draft(ctx, Open(question=question, options=options, method=VotingMethod.AVAILABILITY))
    must_be_new(ctx.tx, prepared.poll, again=False)
    poll = open_for(ctx, prepared)
    return poll.key, Reply(card.posted(poll, count_eligible(poll)))


def found_time(tx: UnitOfWork, poll_key: str) -> FoundTime | None:
    """Return the time that an availability poll selected.

    Args:
        tx: The unit of work.
        poll_key: The key of a poll that has ended.

    Returns:
        The time and who can attend, or None if it is another type of poll, has no result, or no time suits anyone.
    """
    poll = polls.find_in_any_group(tx, poll_key)
    if poll is None or poll.method != VotingMethod.AVAILABILITY or not poll.result:
        return None
    result = get_outcome(tx, poll).result
    if result is None or result.verdict.case is not ResultReason.TIME or not result.verdict.answers:
        return None
    ((pick, _),) = result.verdict.answers
    votes = ballots.named_votes(tx, poll.id, 0, MOST_VOTES)
    available = (
        vote.number for vote in votes if parse_scores(VotingMethod.AVAILABILITY, vote.choice).get(pick) == CAN
    )
    slot = poll.options[int(pick[1:]) - 1]
    return FoundTime(moment(slot), tuple(available), poll.question, poll.opener, is_day(slot))


def call_agreed(ctx: CommandContext[UnitOfWork], proposal: str, meeting: str, *, again: bool) -> Reply:
    """Open a call for consensus on what a meeting agreed, so that absent members can object.

    Args:
        ctx: The proposer's context, in the group.
        proposal: The wording that the meeting agreed on.
        meeting_short_id: The meeting, such as M-1.
        allow_duplicate: Whether to post it even if the same question is already open.

    Returns:
        The confirmation for the proposer.

    Raises:
        CommandError: The call cannot be opened, for example because it is a duplicate or the quota is used up.
    """
    return consensus_calls.ask(ctx, ConsensusCall(question=proposal, again=again), agreed_in=meeting)
