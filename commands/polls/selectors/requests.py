"""Which polls ask the caller for a vote, and what a reader is told about each."""

from collections.abc import Sequence
from datetime import datetime
from functools import partial

from bot.domain.delivery_log import NEWS_PERIOD
from commands.common.context import Context
from commands.polls.domain.details import CallToVote, is_in_last_call
from commands.polls.selectors.counts import list_awaited_groups
from commands.polls.selectors.projections import find_projection_for_notice
from commands.polls.selectors.reach import list_last_call_groups
from commands.polls.selectors.records import list_awaited_confirmers
from commands.polls.selectors.seats import is_kept_from_seat, is_left_to_colleagues, is_succeeded
from commands.polls.selectors.versions import find_change_since_vote
from storage.audit_queries import get_participant_name
from storage.members import people
from storage.polls import participation, poll_changes
from storage.polls.polls import Poll
from storage.polls.voters import Voter
from storage.session import UnitOfWork


def is_vote_ignored(ctx: Context, poll: Poll) -> bool:
    """Return whether the caller must hear the same about a poll, whether or not they have voted."""
    if poll.group_id in ctx.mention_group_ids:
        return True
    if not ctx.is_planning_notifications:
        return False
    return poll.rules.is_secret or (is_in_last_call(poll) and not list_last_call_groups(ctx.tx, poll))


def list_awaiting_polls(ctx: Context, on_roll: Sequence[tuple[Poll, Voter]]) -> list[tuple[Poll, Voter]]:
    """List the polls in which the caller has yet to vote or object, or has a vote to check or a record to confirm."""
    objected_ids = participation.list_objected_poll_ids(ctx.tx, ctx.person_id) if on_roll else ()

    def is_awaiting(poll: Poll, voter: Voter) -> bool:
        if poll.id in objected_ids and not (poll.restore or voter.entered_by_number):
            return poll.group_id in ctx.mention_group_ids
        if voter.replied_at:
            return True
        if poll.rules.is_secret and poll.group_id in ctx.mention_group_ids and not is_succeeded(ctx.tx, poll, voter):
            return True  # Leaving out a latecomer's mention would show everybody that their seat has voted.
        is_represented = is_left_to_colleagues(ctx.tx, poll, voter) and not is_vote_ignored(ctx, poll)
        if is_represented or (is_kept_from_seat(ctx.tx, poll, voter) and not voter.entered_by_number):
            return voter.participant_number in list_awaited_confirmers(ctx.tx, poll, assumes_agreement=True)
        if not voter.has_voted or voter.entered_by_number or voter.changed_seq or is_vote_ignored(ctx, poll):
            return True
        if voter.unanswered_indexes:
            return True
        if voter.participant_number in list_awaited_confirmers(ctx.tx, poll, assumes_agreement=True):
            return True  # They responded before their turn as facilitator began.
        # Nothing records who voted secretly before a correction.
        return poll.rules.is_secret and poll.corrected_at is not None and ctx.now - poll.corrected_at <= NEWS_PERIOD

    return [(poll, voter) for poll, voter in on_roll if ctx.now < poll.closes_at and is_awaiting(poll, voter)]


def get_call_to_vote(
    tx: UnitOfWork,
    poll: Poll,
    voter: Voter | None,
    now: datetime,
    *,
    ignores_vote: bool = False,
    batch: Sequence[Poll] = (),
    needs_projection: bool = True,
) -> CallToVote:
    """Collect what a voter is told about an open poll, or the whole channel if `voter` is None.

    A secret vote is always ignored. `batch` has all polls in a list that has this one. Their changes are read together.
    """
    entered_by = voter.entered_by_number if voter and voter.has_voted and not ignores_vote else None
    if ignores_vote or poll.rules.is_secret:
        voter = None
    has_news = voter is None or voter.changed_seq or poll.last_call or poll.corrected_at or poll.posting.reminded_at
    batch = batch or (poll,)
    poll_ids = tuple(listed.id for listed in batch)
    list_changes = partial(poll_changes.list_changes_by_poll, tx, poll_ids)
    # A record's notice names no groups, so its attendance need not be read for each voter.
    list_silent = list_last_call_groups if poll.is_record and ignores_vote else list_unheard_groups
    return CallToVote(
        poll=poll,
        group=people.get_group(tx, poll.group_id),
        proposer_name=get_participant_name(tx, poll.group_id, poll.proposer_number),
        changes=tx.read_once((CallToVote, poll_ids), list_changes)[poll.id] if has_news else (),
        silent_names=list_silent(tx, poll),
        voter=voter,
        text_change=find_change_since_vote(tx, poll, voter),
        entered_by_name=get_participant_name(tx, poll.group_id, entered_by),
        projection=find_projection_for_notice(tx, poll, now) if needs_projection else None,
    )


def list_unheard_groups(tx: UnitOfWork, poll: Poll) -> list[str]:
    """List the stakeholder groups that a last call may name, and that have still not voted."""
    names = list_last_call_groups(tx, poll)
    return [name for name in list_awaited_groups(tx, poll) if name in names] if names else []
