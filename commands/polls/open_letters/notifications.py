"""TODO."""

from __future__ import annotations

from collections.abc import Iterable

from bot.framework.context import CommandContext
from bot.framework.inbox import InboxItem
from commands.polls.handlers.voting import text_version
from commands.polls.views import open_letter as views
from storage.polls import polls, signatures
from storage.session import UnitOfWork


def list_signature_inbox_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Letters that were edited after this person had signed them."""
    for letter in signatures.to_sign_again(ctx.tx, ctx.person.id) if ctx.person.id is not None else ():
        poll = polls.find_in_any_group(ctx.tx, letter.poll_key)
        assert poll is not None, "a poll is never deleted"
        counts = poll.digests.counts(letter.digest)
        changed = text_version.what_changed(ctx, poll, letter.changed_seq, counts=counts)
        yield views.to_sign_again(poll, letter.organisation, changed, counts=counts)
