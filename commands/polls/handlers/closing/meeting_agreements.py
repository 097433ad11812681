"""When what a meeting agreed on needs nobody to declare its outcome. docs/decisions/38 says why each condition is
there."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from typing import Final

from bot.models.members import NEW_MEMBER_PERIOD
from bot.parse.quorum import USUAL
from bot.parse.tokenizer import parse_id_number
from commands.polls.handlers.closing.determination import Evidence, declarers, evidence
from commands.polls.handlers.details import get_rules
from commands.polls.handlers.opening.charter_limits import terms_of
from commands.polls.handlers.voting.quorum import needed_in
from commands.polls.models import CARD
from commands.polls.rules.methods import VotingMethod
from storage.engine import outbox
from storage.groups import groups
from storage.meetings import meetings
from storage.objections import objections
from storage.polls import ballots, polls, voter_rolls
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind
from storage.session import UnitOfWork

_OUTAGE: Final = timedelta(hours=1)
"""A poll that closes so much too late did so because we were down. Then nobody could object."""
_HARMLESS: Final = (ChangeKind.CORRECTED, ChangeKind.TRANSLATED, ChangeKind.EXTENDED)


def unopposed(tx: UnitOfWork, poll: Poll, at: datetime) -> Evidence | None:
    """The evidence for a poll that closed `at`, in which those who were in the meeting count as in favour. None: a
    person has to weigh it."""
    if not poll.agreed_in or not _could_be_opposed(tx, poll, at):
        return None
    if objections.summarize_objections(tx, poll.id).objections:  # Also one that was settled.
        return None
    trusted = {seat.number for seat in declarers(tx, poll)}
    counted, backers = evidence(tx, poll), _backers(tx, poll, trusted)
    turnout = terms_of(tx, poll).turnout or USUAL
    needed = needed_in(tx, poll.group_id, turnout, poll.method, poll.opens_at, poll.closes_at).later
    rules = get_rules(poll)
    has_quorum = rules.quorum or rules.group_quorum or rules.groups  # Only votes reach it.
    is_cut_short = at < poll.closes_at and counted.silent
    if counted.against or is_cut_short or (has_quorum and counted.too_few):
        return None
    if not backers - {poll.opener} or len(backers) < max(needed, rules.least):
        # Few calls take attendance. Where silence counts as agreement, the word of who would declare it is enough.
        return counted if counted.assents and poll.opener in trusted else None
    in_favour = max(counted.in_favour or 0, len(backers))
    silent = min(counted.silent, counted.seats - in_favour)
    return replace(counted, in_favour=in_favour, silent=silent, too_few=False)


def _could_be_opposed(tx: UnitOfWork, poll: Poll, at: datetime) -> bool:
    """Whether the words of the meeting stood before all members, without a break."""
    was_posted = outbox.how_many_posted(tx, CARD, poll.key) >= len(
        groups.list_channel_addresses(tx, poll.group_id)
    )
    is_unchanged = poll.edited_at is None and all(
        each.kind in _HARMLESS for each in polls.list_changes(tx, poll.id)
    )
    was_running = not poll.late and at - poll.closes_at < _OUTAGE
    return was_posted and is_unchanged and was_running and not voter_rolls.count_removed(tx, poll.id)


def _backers(tx: UnitOfWork, poll: Poll, trusted: set[int]) -> set[int]:
    """The members who were in the meeting, or agreed later. New members do not count. That somebody was there counts by
    their own word, or by that of the `trusted`, who could declare the outcome anyway."""
    meeting = meetings.by_number(tx, poll.group_id, parse_id_number(poll.agreed_in, "m"))
    assert meeting is not None, "a meeting is never deleted"
    present = {
        each.participant
        for each in meetings.list_attendance(tx, meeting.id)
        if each.here_at is not None and each.said_by in (each.participant, *trusted)
    }
    votes, favour = ballots.own_choices(tx, poll.id), VotingMethod(poll.method).traits.favour
    agree = {number for number, choice in votes if choice in favour}
    silent = present - {number for number, _ in votes}
    return (agree | silent).intersection(
        voter_rolls.established(tx, poll.id, poll.opens_at - NEW_MEMBER_PERIOD)
    )
