"""Checks of a record. People who check the same one share most of the work."""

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
"""A record with so many entries is checked whole each time. That takes less than a tenth of a second."""
WHOLE_AGAIN = timedelta(hours=1)
"""A longer one is checked whole when the last time is so long ago. In between, only newer entries are."""


@frozen
class _Checked:
    began: datetime
    """When all of it was last checked."""
    found: audit_chain.ValidChain


_checked: dict[str, _Checked] = {}
"""What was found intact since the start, by the key of the group."""


def check(ctx: CommandContext[UnitOfWork]) -> audit_chain.ValidChain | Damage:
    """Whether the entries fit together, and what stands beside them fits to them."""
    tx, group = ctx.tx, ctx.group
    last = _shared(ctx)
    known = last.found if last else None
    after = known.count if known else 0
    entries = audit.entries(tx, group.id, after)
    found = audit_chain.verify(
        ((entry.body, entry.hash if _agrees(entry) else "") for entry in entries), known
    )
    if isinstance(found, audit_chain.BrokenChain):
        return Damage(found.seq)
    count, head = audit.get_head(tx, group.id)
    # Entries cut off at the end leave a valid chain, but not the one whose head the group keeps.
    if (found.count, found.head) != (count, head):
        return Damage(min(found.count, count) + 1)
    for seq, field, salt, value, body in audit.openings(tx, group.id, after):
        if json.loads(body).get("personal", {}).get(field) != audit_chain.salted_hash(salt, field, value):
            return Damage(seq, text=True)
    _checked[group.key] = _Checked(last.began if last else ctx.now, found)
    return found


def _shared(ctx: CommandContext[UnitOfWork]) -> _Checked | None:
    """The last check of this record, if it still counts."""
    last = _checked.get(ctx.group.key)
    if last is None or last.found.count <= SHORT or not last.began <= ctx.now < last.began + WHOLE_AGAIN:
        return None
    same = audit.hash_of(ctx.tx, ctx.group.id, last.found.count) == last.found.head
    return last if same else None


def _agrees(entry: audit.AuditEntry) -> bool:
    """Whether what stands beside an entry, for searching and showing, is what the entry says."""
    try:
        body = json.loads(entry.body)
    except ValueError:
        return False
    beside = {
        "seq": entry.seq,
        "at": audit_chain.format_timestamp(entry.at),
        "by": audit_chain.format_actor(entry.by),
        "kind": entry.kind,
        "subject": entry.subject,
    }
    return isinstance(body, dict) and all(body.get(name, "") == value for name, value in beside.items())
