"""The version of a poll's text that the caller has read. A vote or signature applies only to that version."""

from __future__ import annotations

from dataclasses import replace

from bot.framework.context import CommandContext
from bot.i18n import LazyText
from bot.i18n.translated import code_of
from bot.models.delivery_log import NEW_WINDOW
from bot.models.interactions import Form
from commands.polls.views import edits
from storage.members import people
from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind, Visibility
from storage.session import UnitOfWork


def languages(ctx: CommandContext[UnitOfWork]) -> tuple[str, ...]:
    """List the languages in which the caller is shown translations, preferred first."""
    locale = ctx.locale
    return (code_of(locale.reads), locale.language) if locale.reads else (locale.language,)


def is_current(ctx: CommandContext[UnitOfWork], poll: Poll, digest: str) -> bool:
    """Return whether a button, form or email showed the caller the poll's current text.

    Args:
        ctx: The voter's context.
        poll: The poll or item.
        digest: The digest of the text that was shown. A typed command has "", and applies to the current text.
    """
    return not digest or poll.digests.is_current(digest, languages(ctx))


def pinned(form: Form, poll: Poll) -> Form:
    """Attach the poll's current digest to a form, so that an edit before it is submitted is detected."""
    return replace(form, carries=(*form.carries, ("read", poll.digest)))


def what_changed(ctx: CommandContext[UnitOfWork], poll: Poll, seq: int, *, counts: bool) -> list[LazyText]:
    """Describe the edits, from audit entry `seq` on, to the texts that the caller reads.

    `is_counted` says whether their vote still counts.
    """
    card_language = people.get_group(ctx.tx, poll.group_id).language
    return edits.since_vote(
        polls.list_changes(ctx.tx, poll.id), seq, (*languages(ctx), card_language), counts=counts
    )


def news_of_vote(ctx: CommandContext[UnitOfWork], poll: Poll) -> list[LazyText]:
    """Describe the edits that the caller should know about since they voted."""
    voter = poll.place
    if voter is None:
        return []
    if poll.visibility == Visibility.SECRET:  # It is not known who voted before an edit, so everyone is told.
        if not poll.voted:
            return what_changed(ctx, poll, 0, counts=False) if poll.edited_at else []
        if poll.corrected_at is None or ctx.now - poll.corrected_at > NEW_WINDOW:
            return []
        changes = [
            change for change in polls.list_changes(ctx.tx, poll.id) if change.kind == ChangeKind.CORRECTED
        ]
        return edits.since_vote(changes, 0, (), counts=True)
    return what_changed(ctx, poll, voter.changed_seq, counts=poll.voted) if voter.changed_seq else []
