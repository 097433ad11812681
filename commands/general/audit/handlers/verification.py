"""Verification of a group's audit log. Results are cached, so that repeated checks share most of the work."""

from __future__ import annotations

import json
from datetime import datetime, timedelta

from bot.framework.context import CommandContext
from bot.frozen import frozen
from bot.models import audit_chain
from commands.general.audit.models import Damage
from storage import audit
from storage.session import UnitOfWork

SHORT = 2000
"""A log of up to this size is verified in full every time, which takes less than a tenth of a second."""
WHOLE_AGAIN = timedelta(hours=1)
"""How often a longer log is verified in full. In between, only new entries are verified."""


@frozen
class _Checked:
    began: datetime
    """When the whole log was last verified."""
    found: audit_chain.ValidChain


_checked: dict[str, _Checked] = {}
"""The last successful verification in this process, by group key."""


def check(ctx: CommandContext[UnitOfWork]) -> audit_chain.ValidChain | Damage:
    """Verify the hash chain, its stored head, and the columns and personal values that belong to each entry.

    Returns:
        The valid chain, or the first damaged entry.
    """
    tx, group = ctx.tx, ctx.group
    cached = _shared(ctx)
    known = cached.found if cached else None
    after = known.count if known else 0
    entries = audit.entries(tx, group.id, after)
    chain = audit_chain.verify(
        ((entry.body, entry.hash if _agrees(entry) else "") for entry in entries), known
    )
    if isinstance(chain, audit_chain.BrokenChain):
        return Damage(chain.seq)
    count, head = audit.get_head(tx, group.id)
    # A truncated log is still a valid chain, but its head differs from the one that the group stores.
    if (chain.count, chain.head) != (count, head):
        return Damage(min(chain.count, count) + 1)
    for seq, field, salt, value, body in audit.openings(tx, group.id, after):
        if json.loads(body).get("personal", {}).get(field) != audit_chain.salted_hash(salt, field, value):
            return Damage(seq, text=True)
    _checked[group.key] = _Checked(cached.began if cached else ctx.now, chain)
    return chain


def _shared(ctx: CommandContext[UnitOfWork]) -> _Checked | None:
    """Return the cached verification of the group's log, if it can be reused."""
    cached = _checked.get(ctx.group.key)
    if (
        cached is None
        or cached.found.count <= SHORT
        or not cached.began <= ctx.now < cached.began + WHOLE_AGAIN
    ):
        return None
    is_unchanged = audit.hash_of(ctx.tx, ctx.group.id, cached.found.count) == cached.found.head
    return cached if is_unchanged else None


def _agrees(entry: audit.AuditEntry) -> bool:
    """Return whether the columns that are used for searching and display agree with the entry's hashed body."""
    try:
        body = json.loads(entry.body)
    except ValueError:
        return False
    columns = {
        "seq": entry.seq,
        "at": audit_chain.format_timestamp(entry.at),
        "by": audit_chain.format_actor(entry.by),
        "kind": entry.kind,
        "subject": entry.subject,
    }
    return isinstance(body, dict) and all(body.get(name, "") == value for name, value in columns.items())
