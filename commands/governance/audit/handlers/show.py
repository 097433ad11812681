"""Handlers that list the entries of the audit log, verify it and export it."""

import json

from bot.contracts.interactions import Attachment, Reply
from bot.domain import audit_export
from bot.errors import invalid_argument_error, not_found_error
from bot.framework.router import CommandRouter
from bot.i18n import Code, LazyText, Text, verbatim_text
from bot.ids import ParticipantNumber
from bot.rendering.phrases import with_badge
from commands.common.context import Context
from commands.governance.audit import views
from commands.governance.audit.commands import ShowAuditLog, VerifyAuditLog
from commands.governance.audit.handlers import verification
from storage import audit
from storage.db.normalize import make_confusable_skeleton

router = CommandRouter()


PAGE_SIZE = 10
"""The number of entries in one reply."""


@router.command()
def show_audit_log(ctx: Context, command: ShowAuditLog) -> Reply:
    """List the newest audit entries, optionally only those about one subject or before a given number."""
    subject = command.subject.upper()
    before = command.before or 2**31 - 1
    entries = audit.list_latest_entries(ctx.tx, ctx.group.id, subject, before, PAGE_SIZE + 1)
    if not entries:
        if subject:
            raise not_found_error(Text("The audit log has no entries for {subject}.", subject=command.subject))
        raise not_found_error(Text("The audit log has no entries before entry {before}.", before=before))
    names = audit.get_participant_names(ctx.tx, ctx.group.id)
    lines = [_format_line(ctx, entry, names) for entry in entries[:PAGE_SIZE]]
    next_before = entries[PAGE_SIZE - 1].seq if len(entries) > PAGE_SIZE else None
    return Reply(views.render_entries(ctx.group, lines, subject, next_before))


def _format_line(ctx: Context, entry: audit.AuditEntry, names: dict[ParticipantNumber, str]) -> LazyText:
    actor, action = describe_entry(ctx, entry, names)
    subject = format_subject(entry.subject, names)
    return views.format_entry(entry.seq, actor, action, None if subject == actor else subject, entry.created_at)


def format_subject(subject: str, names: dict[ParticipantNumber, str]) -> LazyText | None:
    """Format an entry's subject: a short id, or a participant's name in place of their number."""
    if not subject.startswith("#"):
        return verbatim_text(subject) if subject else None
    number = ParticipantNumber(int(subject[1:]))
    return views.format_participant(number, names.get(number, ""))


def describe_entry(
    ctx: Context, entry: audit.AuditEntry, names: dict[ParticipantNumber, str]
) -> tuple[LazyText, LazyText]:
    """Return the labels of an entry's actor and action.

    A member whose name looks like the bot's is marked as a person.
    """
    if entry.kind in ctx.registry.audit.anonymous_kinds:
        actor: LazyText = Text("someone")
    elif entry.actor_number is None:
        is_by_other_group = audit.BY_OTHER_GROUP_FACT_NAME in json.loads(entry.body).get("facts", ())
        actor = Text("Another group") if is_by_other_group else Text("Convenor")
    else:
        name = names.get(entry.actor_number, "")
        actor = views.format_participant(entry.actor_number, name)
        if make_confusable_skeleton(name) == "convenor":
            actor = with_badge(actor, Text("a person, not the bot"))
    return actor, ctx.registry.audit.descriptions.get(entry.kind, Text("{kind}", kind=Code(entry.kind)))


@router.command()
def verify_audit_log(ctx: Context, command: VerifyAuditLog) -> Reply:
    """Verify the audit log and the tables, and look for the hash that the caller has kept, if they give one.

    On a web page, `file` downloads the published log instead.
    """
    if ctx.is_web_page_request and command.file:
        return Reply((), attachment=Attachment("record.json", _export_log(ctx)))
    checkpoint = audit_export.parse_checkpoint(command.hash)
    if command.hash and checkpoint is None:
        raise invalid_argument_error("hash", views.INCOMPLETE_HASH_ERROR_TEXT)
    check = verification.check_integrity(ctx, verification.MAX_UNCACHED_ENTRIES_FOR_COMMAND)
    if checkpoint is None or not check.report.is_verified:
        return Reply(views.render_verification(check.report, check.reused_from, export_url=_get_export_url(ctx)))
    entry = audit.find_by_hash(ctx.tx, ctx.group.id, checkpoint.hash)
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


def _export_log(ctx: Context) -> str:
    """Serialise the log for publication. `convenor verify` checks the result without a database."""
    tx = ctx.tx
    group = ctx.group
    hidden = get_hidden_short_ids(ctx)
    kinds = ctx.registry.audit.public_kinds
    bodies = (
        (
            entry.body,
            entry.kind in kinds and entry.created_at >= ctx.visible_since and entry.subject not in hidden,
        )
        for entry in audit.iter_entries(tx, group.id)
    )
    return audit_export.format_audit_file(group.name, audit.get_chain_head(tx, group.id)[1], bodies)


def get_hidden_short_ids(ctx: Context) -> set[str]:
    """Return the short ids of the entities that the viewer may not know about."""
    return audit.get_private_short_ids(ctx.tx, ctx.group.id, ctx.visible_since) if ctx.is_public_visitor else set()
