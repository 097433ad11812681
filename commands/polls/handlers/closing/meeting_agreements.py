"""Adopting a meeting's agreement without a determination when nobody opposed it.

Decision record 38 gives the reason for each condition.
"""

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
"""A poll that closes this much too late did so because of downtime, during which nobody could object."""
_HARMLESS: Final = (ChangeKind.CORRECTED, ChangeKind.TRANSLATED, ChangeKind.EXTENDED)


def unopposed(tx: UnitOfWork, poll: Poll, at: datetime) -> Evidence | None:
    """Return the evidence that a meeting's agreement was unopposed, so that it needs no determination.

    Args:
        tx: The unit of work.
        poll: A closed poll.
        closed_at: When it closed, timezone-aware.

    Returns:
        The evidence, in which attendees count as in favour, or None if a person has to weigh the result.
    """
    if not poll.agreed_in or not _could_be_opposed(tx, poll, at):
        return None
    # Even a settled objection calls for a determination.
    if objections.summarize_objections(tx, poll.id).objections:
        return None
    trusted = {membership.number for membership in declarers(tx, poll)}
    counts, backers = evidence(tx, poll), _backers(tx, poll, trusted)
    turnout = terms_of(tx, poll).turnout or USUAL
    quorum = needed_in(tx, poll.group_id, turnout, poll.method, poll.opens_at, poll.closes_at).later
    rules = get_rules(poll)
    # Attendance does not count towards these quorums.
    has_quorum = rules.quorum or rules.group_quorum or rules.groups
    is_cut_short = at < poll.closes_at and counts.silent
    if counts.against or is_cut_short or (has_quorum and counts.too_few):
        return None
    if not backers - {poll.opener} or len(backers) < max(quorum, rules.least):
        # Few meetings take attendance. Where silence is consent, the word of someone who could determine the
        # outcome is enough.
        return counts if counts.assents and poll.opener in trusted else None
    in_favor = max(counts.in_favour or 0, len(backers))
    silent = min(counts.silent, counts.seats - in_favor)
    return replace(counts, in_favour=in_favor, silent=silent, too_few=False)


def _could_be_opposed(tx: UnitOfWork, poll: Poll, at: datetime) -> bool:
    """Return whether all members could see the agreed wording, and object to it, for the whole period."""
    was_posted = outbox.how_many_posted(tx, CARD, poll.key) >= len(
        groups.list_channel_addresses(tx, poll.group_id)
    )
    is_unchanged = poll.edited_at is None and all(
        change.kind in _HARMLESS for change in polls.list_changes(tx, poll.id)
    )
    was_running = not poll.late and at - poll.closes_at < _OUTAGE
    return was_posted and is_unchanged and was_running and not voter_rolls.count_removed(tx, poll.id)


def _backers(tx: UnitOfWork, poll: Poll, trusted: set[int]) -> set[int]:
    """Return the established members who attended the meeting and did not vote, or who voted in favour.

    Attendance counts if the member recorded it, or one of the `trusted`, who could determine the outcome anyway.
    """
    meeting = meetings.by_number(tx, poll.group_id, parse_id_number(poll.agreed_in, "m"))
    assert meeting is not None, "a meeting is never deleted"
    present = {
        attendee.participant
        for attendee in meetings.list_attendance(tx, meeting.id)
        if attendee.here_at is not None and attendee.said_by in (attendee.participant, *trusted)
    }
    votes, favorable = ballots.own_choices(tx, poll.id), VotingMethod(poll.method).traits.favour
    agreeing = {number for number, choice in votes if choice in favorable}
    silent = present - {number for number, _ in votes}
    return (agreeing | silent).intersection(
        voter_rolls.established(tx, poll.id, poll.opens_at - NEW_MEMBER_PERIOD)
    )
