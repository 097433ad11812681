"""The version of a poll's text that the caller has read. A vote or signature applies only to that version."""

from __future__ import annotations

from dataclasses import replace

from bot.i18n import LazyText
from bot.i18n.translated import get_language_code
from bot.models.delivery_log import NEW_ITEM_NOTIFICATION_WINDOW
from bot.models.interactions import Form
from commands.context import Context
from commands.polls.views import edits
from storage.members import people
from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind, VoteVisibility


def list_caller_languages(ctx: Context) -> tuple[str, ...]:
    """List the languages in which the caller is shown translations, preferred first."""
    locale = ctx.locale
    return (
        (get_language_code(locale.unsupported_locale), locale.language)
        if locale.unsupported_locale
        else (locale.language,)
    )


def is_current_text(ctx: Context, poll: Poll, digest: str) -> bool:
    """Return whether a button, form or email showed the caller the poll's current text.

    Args:
        ctx: The voter's context.
        poll: The poll or item.
        digest: The digest of the text that was shown. A typed command has "", and applies to the current text.
    """
    return not digest or poll.parsed_text_versions.is_button_current(digest, list_caller_languages(ctx))


def add_text_digest_to_form(form: Form, poll: Poll) -> Form:
    """Attach the poll's current digest to a form, so that an edit before it is submitted is detected."""
    return replace(form, hidden_values=(*form.hidden_values, ("hash", poll.current_text_digest)))


def describe_edits(ctx: Context, poll: Poll, seq: int, *, is_counted: bool) -> list[LazyText]:
    """Describe the edits, from audit entry `seq` on, to the texts that the caller reads.

    `is_counted` says whether their vote still counts.
    """
    card_language = people.get_group(ctx.tx, poll.group_id).language
    return edits.format_edits_since(
        polls.list_changes(ctx.tx, poll.id),
        seq,
        (*list_caller_languages(ctx), card_language),
        vote_counts=is_counted,
    )


def describe_edits_since_vote(ctx: Context, poll: Poll) -> list[LazyText]:
    """Describe the edits that the caller should know about since they voted."""
    voter = poll.voter
    if voter is None:
        return []
    if poll.visibility == VoteVisibility.SECRET:
        # It is not known who voted before an edit, so everyone is told.
        if not poll.has_voted:
            return describe_edits(ctx, poll, 0, is_counted=False) if poll.edited_at else []
        if poll.corrected_at is None or ctx.now - poll.corrected_at > NEW_ITEM_NOTIFICATION_WINDOW:
            return []
        changes = [change for change in polls.list_changes(ctx.tx, poll.id) if change.kind == PollChangeKind.CORRECTED]
        return edits.format_edits_since(changes, 0, (), vote_counts=True)
    return describe_edits(ctx, poll, voter.changed_seq, is_counted=poll.has_voted) if voter.changed_seq else []
