"""Verification of a group for its members and visitors. Large groups reuse a recent result, to bound the work."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta

from bot.domain.audit_chain import ValidChain
from bot.domain.audit_report import VerificationReport
from bot.frozen import frozen
from commands.common.context import Context
from storage import audit
from storage.services import verification

MAX_UNCACHED_ENTRIES_FOR_PAGES = 2000
"""Up to this size of its log, a group is verified in full for every page, which anybody may request."""
MAX_UNCACHED_ENTRIES_FOR_COMMAND = 20_000
"""The same for `/audit verify`."""
FULL_CHECK_INTERVAL = timedelta(hours=1)
"""How often a larger group is verified in full. In between, only its new entries are verified."""


@frozen
class IntegrityCheck:
    """A verification, and when the tables and the older entries were last included in one."""

    report: VerificationReport
    reused_from: datetime | None = None
    """The time of the full verification on which this one builds, or None if it is a full one."""


_cached_checks: dict[str, tuple[datetime, VerificationReport]] = {}
"""By group key, the time of the last full verification in this process, and the report if it succeeded."""


def check_integrity(ctx: Context, max_uncached_entries: int) -> IntegrityCheck:
    """Verify the group's audit log, and compare its tables with it.

    If the log has more than `max_uncached_entries`, a success from the last hour is reused.
    """
    connection = ctx.tx.connection()
    checked_at, report = _cached_checks.get(ctx.group.key, (ctx.now, None))
    if (
        report is not None
        and isinstance(report.log, ValidChain)
        and report.log.entry_count > max_uncached_entries
        and checked_at <= ctx.now < checked_at + FULL_CHECK_INTERVAL
        and audit.find_entry_hash(ctx.tx, ctx.group.id, report.log.entry_count) == report.log.head_hash
    ):
        log = verification.verify_new_entries(connection, ctx.group.id, report.log)
        check = IntegrityCheck(replace(report, log=log), reused_from=checked_at)
    else:
        check = IntegrityCheck(verification.verify_group(connection, ctx.group.id))
    if check.report.is_verified:
        _cached_checks[ctx.group.key] = (check.reused_from or ctx.now, check.report)
    else:
        _cached_checks.pop(ctx.group.key, None)
    return check
