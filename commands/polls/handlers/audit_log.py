"""TODO."""

from __future__ import annotations

from collections.abc import Mapping

from bot.framework.context import CommandContext
from bot.models.audit_chain import AuditValue
from commands.polls.handlers.opening import multipart
from commands.polls.models import CARD
from storage import audit
from storage.engine import outbox
from storage.polls import parts, polls
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind
from storage.session import UnitOfWork

_FOLLOWED = frozenset(
    f"poll.{change}"
    for change in (
        "admitted",
        "amended",
        "back",
        "came",
        "extended",
        "gone",
        "joined",
        "put-off",
        "recounted",
        "recused",
        "as-before",
        "renewed",
        "reopened",
        "returned",
        "spoke",
    )
)
"""Entries that tell of another time, or of other people who can vote: parts follow their whole."""


def log_poll_event(
    ctx: CommandContext[UnitOfWork],
    poll: Poll,
    entry: str,
    by: int | None,
    facts: Mapping[str, AuditValue] | None = None,
    *,
    members: Mapping[str, AuditValue] | None = None,
    reason: str = "",
    change: ChangeKind | None = None,
) -> int:
    """Writes an entry of the record, and updates the card. `by` is None for a timer. With `change` the card tells
    everybody of it. `members`: facts for them alone. Returns the number of the entry."""
    seq = audit.log_event(ctx, entry, poll, facts, by=by, members=members, reason=reason)
    if change is not None:
        polls.add_change(ctx.tx, poll.id, seq, change, by or 0)
    outbox.refresh_cards(ctx.tx, CARD, poll.key)
    if (poll.parts or poll.part_of) and entry in _FOLLOWED:
        tx, whole_id = ctx.tx, poll.part_of or poll.id
        parts.forget_results(tx, whole_id)
        tx.at_end((multipart.follow, whole_id), lambda: multipart.follow(tx, whole_id))
    return seq
