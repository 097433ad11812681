"""The version of a poll's text that the caller has read. A vote or signature applies only to that version."""

from __future__ import annotations

from dataclasses import replace

from bot.i18n import LazyText
from bot.models.delivery_log import NEWS_PERIOD
from bot.models.interactions import Form
from commands.context import Context
from commands.polls.views import edits
from storage.polls import poll_changes
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind, VoteVisibility


def add_text_digest_to_form(form: Form, poll: Poll) -> Form:
    """Attach the poll's current digest to a form, so that an edit before it is submitted is detected."""
    return replace(form, hidden_values=(*form.hidden_values, ("hash", poll.current_text_digest)))


def describe_edits(ctx: Context, poll: Poll, seq: int, *, is_counted: bool) -> list[LazyText]:
    """Describe the edits from audit entry `seq` on to the caller.

    `is_counted` says whether their vote still counts.
    """
    return edits.format_edits_since(poll_changes.list_changes(ctx.tx, poll.id), seq, vote_counts=is_counted)


def describe_edits_since_vote(ctx: Context, poll: Poll) -> list[LazyText]:
    """Describe the edits that the caller should know about since they voted."""
    voter = poll.voter
    if voter is None:
        return []
    if poll.visibility == VoteVisibility.SECRET:
        # It is not known who voted before an edit, so everyone is told.
        if not poll.has_voted:
            return describe_edits(ctx, poll, 0, is_counted=False) if poll.edited_at else []
        if poll.corrected_at is None or ctx.now - poll.corrected_at > NEWS_PERIOD:
            return []
        changes = [
            change for change in poll_changes.list_changes(ctx.tx, poll.id) if change.kind == PollChangeKind.CORRECTED
        ]
        return edits.format_edits_since(changes, 0, vote_counts=True)
    return describe_edits(ctx, poll, voter.changed_seq, is_counted=poll.has_voted) if voter.changed_seq else []
