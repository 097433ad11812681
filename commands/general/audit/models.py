"""Results of verifying the audit log."""

from __future__ import annotations

from bot.frozen import frozen


@frozen
class AuditLogDamage:
    """The first audit entry that was changed or is missing."""

    entry_number: int
    is_only_personal_value_changed: bool = False
    """Whether the entry itself is intact, and only a personal value that is stored with it was changed."""
