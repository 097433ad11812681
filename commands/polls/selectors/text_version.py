"""The version of a poll's text that the caller has read. A vote or signature applies only to that version."""

from __future__ import annotations

from dataclasses import replace

from bot.contracts.interactions import Form
from bot.domain.delivery_log import NEWS_PERIOD
from bot.i18n import LazyText
from commands.common.context import Context
from commands.polls.views import edits
from storage.polls import poll_changes
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind, VoteVisibility
from storage.polls.voters import Voter


def add_text_digest_to_form(form: Form, poll: Poll) -> Form:
    """Attach the poll's current digest to a form, so that an edit before it is submitted is detected."""
    return replace(form, hidden_values=(*form.hidden_values, ("hash", poll.current_text_digest)))


def describe_edits(ctx: Context, poll: Poll, seq: int, *, is_counted: bool) -> list[LazyText]:
    """Describe the edits from audit entry `seq` on to the caller.

    `is_counted` says whether their vote still counts.
    """
    return edits.format_edits_since(poll, poll_changes.list_changes(ctx.tx, poll.id), seq, vote_counts=is_counted)


def describe_edits_since_vote(ctx: Context, poll: Poll, voter: Voter | None) -> list[LazyText]:
    """Describe the edits that the caller should know about since they voted."""
    if voter is None:
        return []
    if poll.visibility == VoteVisibility.SECRET:
        return _describe_edits_to_secret_ballot(ctx, poll, has_voted=voter.has_voted)
    if voter.changed_seq is None:
        return []
    return describe_edits(ctx, poll, voter.changed_seq, is_counted=voter.has_voted)


def _describe_edits_to_secret_ballot(ctx: Context, poll: Poll, *, has_voted: bool) -> list[LazyText]:
    """Describe the edits to everyone, because it is not known who voted before them."""
    if not has_voted and poll.edited_at:
        return describe_edits(ctx, poll, 0, is_counted=False)
    if has_voted and poll.corrected_at and ctx.now - poll.corrected_at <= NEWS_PERIOD:
        changes = poll_changes.list_changes(ctx.tx, poll.id)
        corrections = [change for change in changes if change.kind == PollChangeKind.CORRECTED]
        return edits.format_edits_since(poll, corrections, 0, vote_counts=True)
    return []
