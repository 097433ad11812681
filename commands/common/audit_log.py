"""Audit entries that several features write."""

from collections.abc import Mapping

from bot.domain.audit_chain import AuditKind, AuditValue
from commands.common.context import Context
from storage import audit


def log_group_event(ctx: Context, kind: AuditKind, facts: Mapping[str, AuditValue]) -> int:
    """Append an entry about the caller's group itself, and return its number."""
    return audit.log_event(ctx, kind, audit.AuditSubject(ctx.group.id, ""), facts)
