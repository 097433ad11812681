"""The queries that serve the audit log to pages and to the API."""

from collections.abc import Sequence
from datetime import timedelta
from typing import Final

from bot.domain import audit_export
from bot.domain.audit_chain import ValidChain
from bot.domain.audit_report import AuditLogDamage
from bot.domain.schemas import PAGE_SIZE, CursorPage
from bot.errors import CommandError
from bot.framework.feature import EntityLookup
from bot.framework.resources import Query
from bot.framework.visibility import is_entity_visible
from commands.common.context import Context
from commands.governance.audit import schemas, selectors, views
from commands.governance.audit.commands import ShowAuditLog, VerifyAuditLog
from commands.governance.audit.schemas import AuditEntry, HashStatus
from storage import audit_queries, audit_tables
from storage.audit_kinds import ActionItemAudit
from storage.services.integrity_checks import CheckPendingError
from storage.session import UnitOfWork

MAX_RESULT_AGE: Final = timedelta(hours=1)
"""A caller who waits gets no older result. Otherwise a daily monitor would always be told about the day before."""
MAX_PUBLIC_ENTRIES: Final = 10
MAX_SCANNED_ENTRIES: Final = 200
"""The number of entries that are searched for those that the public may see."""


def list_entries(ctx: Context, command: ShowAuditLog, filters: schemas.AuditFilters) -> CursorPage[AuditEntry]:
    """List the entries of the audit log, newest first. Only members may."""
    rows = audit_queries.list_latest_entries(
        ctx.tx, ctx.group.id, filters.search.strip().upper(), filters.cursor or 2**31 - 1, PAGE_SIZE + 1
    )
    return CursorPage[AuditEntry].from_items(_to_schemas(ctx, rows), lambda entry: entry.id, PAGE_SIZE)


def get_verification(
    ctx: Context, command: VerifyAuditLog, filters: schemas.VerificationFilters
) -> schemas.Verification:
    """Verify the audit log and the tables, and look for a hash that the caller saved.

    A long log is verified in the background. The result is then that of its last full check and of the newer entries.

    Raises:
        CheckPendingError: The caller waits for a recent result. The store repeats the query after the check.
    """
    check = ctx.tx.integrity_checker.check(ctx.tx, ctx.group.id)
    report, running = check.report, check.running
    is_recent = check.reused_from is not None and ctx.now - check.reused_from < MAX_RESULT_AGE
    if running and filters.wait and not is_recent:
        raise CheckPendingError(running)
    log = report.log if report else None
    chain = log if isinstance(log, ValidChain) else None
    differences = report.list_differences() if report and ctx.membership_or_none else []
    return schemas.Verification(
        has_result=report is not None,
        first_damaged_entry_id=log.entry_number if isinstance(log, AuditLogDamage) else None,
        entry_count=chain.entry_count if chain else None,
        latest_hash=str(audit_export.AuditCheckpoint(chain.head_hash, chain.entry_count)) if chain else None,
        difference_count=report.difference_count if report else 0,
        differences=[ctx.localize(text) for text in differences],
        last_full_check_at=check.reused_from,
        progress=schemas.CheckProgress(checked_entry_count=running.checked_entry_count, entry_count=running.entry_count)
        if running
        else None,
        # In a damaged log, an entry that was altered can still have its old hash stored beside it.
        lookup=_look_up_hash(ctx, filters.hash) if filters.hash and chain else None,
        public_entries=None if ctx.membership_or_none else _list_public_entries(ctx),
    )


def _look_up_hash(ctx: Context, text: str) -> schemas.HashLookup:
    checkpoint = audit_export.parse_checkpoint(text)
    if checkpoint and (entry := audit_queries.find_by_hash(ctx.tx, ctx.group.id, checkpoint.hash)):
        return schemas.HashLookup(status=HashStatus.FOUND, entry_id=entry.seq, created_at=entry.created_at)
    status = HashStatus.NOT_FOUND if checkpoint else HashStatus.INCOMPLETE
    return schemas.HashLookup(status=status, entry_id=None, created_at=None)


def _list_public_entries(ctx: Context) -> list[AuditEntry]:
    """List the latest entries that are exported or anonymous, and that concern an entity with a public page."""
    prefixes = _list_page_prefixes(ctx)
    kinds = ctx.registry.audit.public_acts.keys() | ctx.registry.audit.anonymous_kinds
    undone = audit_queries.get_undone_numbers(ctx.tx, ctx.group.id)
    is_withheld = selectors.make_comment_filter(ctx)
    rows = [
        row
        for row in audit_queries.list_latest_entries(ctx.tx, ctx.group.id, limit=MAX_SCANNED_ENTRIES)
        if row.seq not in undone
        and row.kind in kinds
        and not is_withheld(row.kind, row.subject)
        # A series adds its next action item as its owner's day ends, which would show their time zone.
        and not (row.kind == ActionItemAudit.ADDED and row.actor_number is None)
        and row.subject.startswith(prefixes)
    ]
    hidden = selectors.get_hidden_short_ids(ctx, {row.subject for row in rows})
    return _to_schemas(ctx, [row for row in rows if row.subject not in hidden][:MAX_PUBLIC_ENTRIES])


def _list_page_prefixes(ctx: Context) -> tuple[str, ...]:
    """List the prefixes of the short ids that have a page, such as "P-"."""
    paths = (path for handler in ctx.registry.commands.values() for path in handler.command.list_page_paths())
    return tuple(path for path in paths if path.endswith("-"))


def _find_visible_entity(ctx: Context, lookup: EntityLookup[UnitOfWork], short_id: str) -> object | None:
    try:
        entity: object = lookup.get(ctx, short_id, is_key=False)
    except CommandError:
        return None
    return entity if is_entity_visible(ctx, lookup.kind, entity) else None


def _to_schemas(ctx: Context, rows: Sequence[audit_tables.AuditEntry]) -> list[AuditEntry]:
    names = audit_queries.get_participant_names(ctx.tx, ctx.group.id)
    prefixes = _list_page_prefixes(ctx)
    lookups = {lookup.short_id_prefix: lookup for lookup in ctx.registry.entities.values()}
    short_ids = {row.subject for row in rows if row.subject.startswith(prefixes) and row.subject[0] in lookups}
    entities = {short_id: _find_visible_entity(ctx, lookups[short_id[0]], short_id) for short_id in short_ids}

    def convert(row: audit_tables.AuditEntry) -> AuditEntry:
        actor, action = selectors.describe_entry(ctx, row, names)
        subject = views.format_subject(row.subject, names)
        entity = entities.get(row.subject)
        has_page = entity is not None if row.subject in entities else row.subject.startswith(prefixes)
        return AuditEntry(
            id=row.seq,
            created_at=row.created_at,
            kind=row.kind,
            label=ctx.localize(action),
            actor_label=ctx.localize(actor),
            subject_id=row.subject if has_page else None,
            subject_label=ctx.localize(subject) if subject else None,
            subject_title=ctx.localize_optional(lookups[row.subject[0]].get_title(ctx, entity)) if entity else None,
            is_anonymous=row.kind in ctx.registry.audit.anonymous_kinds,
        )

    return [convert(row) for row in rows]


RESOURCES = (
    Query("audit", ShowAuditLog, list_entries, schemas.AuditFilters),
    Query("audit/verification", VerifyAuditLog, get_verification, schemas.VerificationFilters),
)
