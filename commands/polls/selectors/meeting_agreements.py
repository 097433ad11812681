"""Adopting a meeting's agreement without a determination when nobody opposed it.

docs/decisions/0014-derive-every-outcome-from-one-source.md gives the reason for each condition.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from typing import Final

from bot.domain.members import NEW_MEMBER_PERIOD
from bot.ids import ParticipantNumber
from bot.parse.quorum import DEFAULT_QUORUM
from commands.common.context import Context
from commands.polls.domain.counting.quorum import with_decision_quorum
from commands.polls.domain.events import meeting_attendance_hook
from commands.polls.domain.outbox_kinds import POLL_CARD_KIND
from commands.polls.selectors.charter_limits import get_poll_policy
from commands.polls.selectors.determination import (
    ConsensusEvidence,
    collect_evidence,
    list_outcome_determiners,
)
from commands.polls.selectors.quorum import count_quorum_base
from storage.engine import outbox
from storage.groups import groups
from storage.objections import objections
from storage.polls import ballots, poll_changes, voter_rolls
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind
from storage.session import UnitOfWork

_OUTAGE: Final = timedelta(hours=1)
"""A poll that closes this much too late did so because of downtime, during which nobody could object."""
_HARMLESS_CHANGES: Final = (PollChangeKind.CORRECTED, PollChangeKind.EXTENDED, PollChangeKind.LAST_CALL)


def find_evidence_if_unopposed(ctx: Context, poll: Poll) -> ConsensusEvidence | None:
    """Return the evidence that a meeting's agreement was unopposed, so that it needs no determination.

    Args:
        ctx: The context in which the poll closes.
        poll: The closed poll.

    Returns:
        The evidence, in which attendees count as in favour, or None if a person has to weigh the result.
    """
    tx = ctx.tx
    if not poll.meeting_short_id or not _could_be_opposed(tx, poll, ctx.now):
        return None
    # Even a settled objection calls for a determination.
    if objections.summarize_objections(tx, poll.id).objections:
        return None
    trusted = {membership.participant_number for membership in list_outcome_determiners(tx, poll)}
    counts = collect_evidence(tx, poll)
    backers = _list_backers(ctx, poll, trusted)
    turnout = get_poll_policy(tx, poll).decision_quorum or DEFAULT_QUORUM
    rules = poll.rules
    voter_count = count_quorum_base(tx, poll.group_id, poll.opens_at, poll.closes_at)
    quorum = with_decision_quorum(rules, turnout, voter_count).lowest_decision_quorum
    # Attendance does not count towards these quorums.
    has_quorum = rules.quorum_share or rules.stakeholder_quorum_share or rules.min_stakeholder_groups
    is_cut_short = ctx.now < poll.closes_at and counts.silent_count
    if counts.against_count or is_cut_short or (has_quorum and counts.has_too_few_votes):
        return None
    if not backers - {poll.proposer_number} or len(backers) < max(quorum, rules.min_votes_in_favor):
        return None
    in_favor = max(counts.in_favor_count or 0, len(backers))
    silent = min(counts.silent_count, counts.eligible_count - in_favor)
    return replace(counts, in_favor_count=in_favor, silent_count=silent, has_too_few_votes=False)


def _could_be_opposed(tx: UnitOfWork, poll: Poll, closed_at: datetime) -> bool:
    """Return whether all members could see the agreed wording, and object to it, for the whole period."""
    was_posted = outbox.count_posted_cards(tx, POLL_CARD_KIND, poll.key) >= len(
        groups.list_channel_addresses(tx, poll.group_id)
    )
    is_unchanged = poll.edited_at is None and all(
        change.kind in _HARMLESS_CHANGES for change in poll_changes.list_changes(tx, poll.id)
    )
    was_running = not poll.posting.was_posted_late and closed_at - poll.closes_at < _OUTAGE
    return was_posted and is_unchanged and was_running and not voter_rolls.count_removed_voters(tx, poll.id)


def _list_backers(ctx: Context, poll: Poll, trusted: set[ParticipantNumber]) -> set[ParticipantNumber]:
    """Return the established members who attended the meeting and did not vote, or who voted in favour.

    Attendance counts if the member recorded it, or one of the `trusted`, who could determine the outcome anyway.
    """
    tx = ctx.tx
    list_attendees = ctx.registry.find_hook(meeting_attendance_hook)
    present = list_attendees(tx, poll, trusted) if list_attendees else set()
    votes = ballots.list_self_cast_choices(tx, poll.id)
    favorable = poll.method.traits.choices_in_favor
    agreeing = {number for number, choice in votes if choice in favorable}
    silent = present - {number for number, _ in votes}
    return (agreeing | silent).intersection(
        voter_rolls.list_voters_except_new_members(tx, poll.id, poll.opens_at - NEW_MEMBER_PERIOD)
    )
