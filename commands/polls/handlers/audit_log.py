"""Recording changes to a poll in the audit log."""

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
"""Audit kinds that change the deadline or the roll, after which items are synchronised with their parent."""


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
    """Append an audit entry about a poll, refresh its card, and keep its items up to date.

    Args:
        ctx: The context of the command or job.
        poll: The poll or item that changed.
        kind: The kind of audit entry.
        actor: The participant who acted, or None for the system.
        facts: Facts for everyone who can read the entry.
        member_facts: Facts that only members can read.
        reason: The reason that the actor gave.
        change: If given, the card also reports this change.

    Returns:
        The sequence number of the entry.
    """
    seq = audit.log_event(ctx, entry, poll, facts, by=by, members=members, reason=reason)
    if change is not None:
        polls.add_change(ctx.tx, poll.id, seq, change, by or 0)
    outbox.refresh_cards(ctx.tx, CARD, poll.key)
    if (poll.parts or poll.part_of) and entry in _FOLLOWED:
        tx, parent_id = ctx.tx, poll.part_of or poll.id
        parts.forget_results(tx, parent_id)
        tx.at_end((multipart.follow, parent_id), lambda: multipart.follow(tx, parent_id))
    return seq
