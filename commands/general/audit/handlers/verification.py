"""Verification of a group's audit log. Results are cached, so that repeated checks share most of the work."""

from __future__ import annotations

import json
from datetime import datetime, timedelta

from bot.framework.context import CommandContext
from bot.frozen import frozen
from bot.models import audit_chain
from commands.general.audit.models import AuditLogDamage
from storage import audit
from storage.session import UnitOfWork

MAX_ENTRIES_FOR_UNCACHED_VERIFICATION = 2000
"""A log of up to this size is verified in full every time, which takes less than a tenth of a second."""
FULL_CHECK_INTERVAL = timedelta(hours=1)
"""How often a longer log is verified in full. In between, only new entries are verified."""


@frozen
class _CachedCheck:
    full_check_at: datetime
    """When the whole log was last verified."""
    chain: audit_chain.ValidChain


_cached_checks: dict[str, _CachedCheck] = {}
"""The last successful verification in this process, by group key."""


def check_integrity(ctx: CommandContext[UnitOfWork]) -> audit_chain.ValidChain | AuditLogDamage:
    """Verify the hash chain, its stored head, and the columns and personal values that belong to each entry.

    A long log is verified in full at most once an hour. In between, only its new entries are.

    Returns:
        The valid chain, or the first damaged entry.
    """
    tx, group = ctx.tx, ctx.group
    cached = _find_cached_check(ctx)
    known = cached.chain if cached else None
    after = known.entry_count if known else 0
    entries = audit.iter_entries(tx, group.id, after)
    chain = audit_chain.verify_chain(
        ((entry.body, entry.hash if _has_matching_columns(entry) else "") for entry in entries), known
    )
    if isinstance(chain, audit_chain.BrokenChain):
        return AuditLogDamage(chain.first_broken_seq)
    count, head = audit.get_chain_head(tx, group.id)
    # A truncated log is still a valid chain, but its head differs from the one that the group stores.
    if (chain.entry_count, chain.head_hash) != (count, head):
        return AuditLogDamage(min(chain.entry_count, count) + 1)
    for seq, field, salt, value, body in audit.iter_personal_values(tx, group.id, after):
        if json.loads(body).get("personal", {}).get(field) != audit_chain.hash_personal_value(
            salt, field, value
        ):
            return AuditLogDamage(seq, is_only_personal_value_changed=True)
    _cached_checks[group.key] = _CachedCheck(cached.full_check_at if cached else ctx.now, chain)
    return chain


def _find_cached_check(ctx: CommandContext[UnitOfWork]) -> _CachedCheck | None:
    """Return the cached verification of the group's log, if it can be reused."""
    cached = _cached_checks.get(ctx.group.key)
    if (
        cached is None
        or cached.chain.entry_count <= MAX_ENTRIES_FOR_UNCACHED_VERIFICATION
        or not cached.full_check_at <= ctx.now < cached.full_check_at + FULL_CHECK_INTERVAL
    ):
        return None
    is_unchanged = (
        audit.find_entry_hash(ctx.tx, ctx.group.id, cached.chain.entry_count) == cached.chain.head_hash
    )
    return cached if is_unchanged else None


def _has_matching_columns(entry: audit.AuditEntry) -> bool:
    """Return whether the columns that are used for searching and display agree with the entry's hashed body."""
    try:
        body = json.loads(entry.body)
    except ValueError:
        return False
    columns = {
        "seq": entry.seq,
        "at": audit_chain.format_timestamp(entry.created_at),
        "by": audit_chain.format_actor(entry.actor_number),
        "kind": entry.kind,
        "subject": entry.subject,
    }
    return isinstance(body, dict) and all(body.get(name, "") == value for name, value in columns.items())
