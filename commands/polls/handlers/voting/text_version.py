"""What the caller has read of a poll: a vote or a signature is for that, and for nothing else."""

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
    """Those in which the caller is shown translations, the first one best."""
    reader = ctx.locale
    return (code_of(reader.reads), reader.language) if reader.reads else (reader.language,)


def is_current(ctx: CommandContext[UnitOfWork], poll: Poll, digest: str) -> bool:
    """Whether a button, a window or an e-mail with this digest asked the caller what the poll asks now. A typed line
    has none: it is for the text as it stands."""
    return not digest or poll.digests.is_current(digest, languages(ctx))


def pinned(form: Form, poll: Poll) -> Form:
    """The window answers what it shows, whatever is edited until it is sent."""
    return replace(form, carries=(*form.carries, ("read", poll.digest)))


def what_changed(ctx: CommandContext[UnitOfWork], poll: Poll, seq: int, *, counts: bool) -> list[LazyText]:
    """The edits from the entry `seq` on, as far as the caller has read these texts. `counts`: their vote does."""
    card = people.get_group(ctx.tx, poll.group_id).language
    return edits.since_vote(polls.list_changes(ctx.tx, poll.id), seq, (*languages(ctx), card), counts=counts)


def news_of_vote(ctx: CommandContext[UnitOfWork], poll: Poll) -> list[LazyText]:
    """What the caller has to know of edits since they voted. Empty: nothing."""
    place = poll.place
    if place is None:
        return []
    if poll.visibility == Visibility.SECRET:  # Nobody knows who voted before an edit, so all are told.
        if not poll.voted:
            return what_changed(ctx, poll, 0, counts=False) if poll.edited_at else []
        if poll.corrected_at is None or ctx.now - poll.corrected_at > NEW_WINDOW:
            return []
        changes = [each for each in polls.list_changes(ctx.tx, poll.id) if each.kind == ChangeKind.CORRECTED]
        return edits.since_vote(changes, 0, (), counts=True)
    return what_changed(ctx, poll, place.changed_seq, counts=poll.voted) if place.changed_seq else []
