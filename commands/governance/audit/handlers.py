"""Handlers that list the entries of the audit log, verify it and export it."""

from bot.contracts.interactions import Attachment, Reply
from bot.domain import audit_export
from bot.errors import invalid_argument_error, not_found_error
from bot.framework.router import CommandRouter
from bot.i18n import LazyText, Text
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.governance.audit import selectors, views
from commands.governance.audit.commands import ShowAuditLog, VerifyAuditLog
from storage import audit_queries, audit_tables
from storage.services.integrity_checks import CheckPendingError

router = CommandRouter()


PAGE_SIZE = 10
"""The number of entries in one reply."""


@router.command()
def show_audit_log(ctx: Context, command: ShowAuditLog) -> Reply:
    """List the newest audit entries, optionally only those about one subject or before a given number.

    Raises:
        CommandError: No entry matches.
    """
    subject = command.subject.upper()
    before = command.before or 2**31 - 1
    entries = audit_queries.list_latest_entries(ctx.tx, ctx.group.id, subject, before, PAGE_SIZE + 1)
    if not entries:
        if subject:
            raise not_found_error(Text("The audit log has no entries for {subject}.", subject=command.subject))
        raise not_found_error(Text("The audit log has no entries before entry {before}.", before=before))
    names = audit_queries.get_participant_names(ctx.tx, ctx.group.id)
    lines = [_format_line(ctx, entry, names) for entry in entries[:PAGE_SIZE]]
    next_before = entries[PAGE_SIZE - 1].seq if len(entries) > PAGE_SIZE else None
    return Reply(views.render_entries(ctx.group, lines, subject, next_before))


def _format_line(ctx: Context, entry: audit_tables.AuditEntry, names: dict[ParticipantNumber, str]) -> LazyText:
    actor, action = selectors.describe_entry(ctx, entry, names)
    subject = views.format_subject(entry.subject, names)
    return views.format_entry(entry.seq, actor, action, None if subject == actor else subject, entry.created_at)


@router.command()
def verify_audit_log(ctx: Context, command: VerifyAuditLog) -> Reply:
    """Verify the audit log and the tables, and look for the hash that the caller has kept, if they give one.

    A long check runs in the background, and the reply waits for it.
    On a web page, `file` downloads the published log instead.

    Raises:
        CommandError: The given hash is incomplete, or no entry has it.
        CheckPendingError: A check is running. The store repeats the command after it.
    """
    if ctx.is_web_page_request and command.file:
        return Reply((), attachment=Attachment("record.json", selectors.export_log(ctx)))
    checkpoint = audit_export.parse_checkpoint(command.hash)
    if command.hash and checkpoint is None:
        raise invalid_argument_error("hash", views.INCOMPLETE_HASH_ERROR_TEXT)
    check = ctx.tx.integrity_checker.check(ctx.tx, ctx.group.id)
    if check.running:
        raise CheckPendingError(check.running)
    assert check.report is not None
    if checkpoint is None or not check.report.is_verified:
        return Reply(views.render_verification(check.report, check.reused_from, export_url=_get_export_url(ctx)))
    entry = audit_queries.find_by_hash(ctx.tx, ctx.group.id, checkpoint.hash)
    if entry is None:
        raise not_found_error(
            Text(
                "No audit log entry has this hash. If you copied the hash correctly, the log has been"
                " altered since you saved it."
            )
        )
    return Reply(views.render_verification(check.report, check.reused_from, entry))


def _get_export_url(ctx: Context) -> str:
    """Return the public URL of the exported log, or "" if the group has no public page."""
    if ctx.web_links is None or ctx.group.public_from is None:
        return ""
    return f"{ctx.web_links.url}/{ctx.group.slug}/record.json"
