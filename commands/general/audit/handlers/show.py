"""Handlers that list the entries of the audit log, verify it and export it."""

import json

from bot.blocks import Block, StatusLine
from bot.errors import invalid_argument, not_found
from bot.framework.context import CommandContext
from bot.i18n import Code, LazyText, Text, verbatim
from bot.models import audit_chain, audit_export
from bot.models.interactions import Attachment, Reply
from bot.rendering.phrases import with_badge
from commands.general.audit import views
from commands.general.audit.commands import Show, Verify
from commands.general.audit.handlers.verification import check
from commands.general.audit.models import Damage
from storage import audit
from storage.db.normalize import confusable_skeleton
from storage.session import UnitOfWork

SHOWN = 10
"""The number of entries in one reply."""
MOST_READ = 200
"""The number of entries that are searched for those that a web page may show."""


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """List the newest audit entries, optionally only those about one subject or before a given number."""
    subject = command.what.upper()
    before = command.before or 2**31 - 1
    entries = audit.latest(ctx.tx, ctx.group.id, subject, before, SHOWN + 1)
    if not entries:
        if subject:
            raise not_found(Text("The record has no entries about {what}.", what=command.what))
        raise not_found(Text("The record has no entries before number {before}.", before=before))
    names = audit.names(ctx.tx, ctx.group.id)
    lines = [_line(ctx, entry, names) for entry in entries[:SHOWN]]
    next_before = entries[SHOWN - 1].seq if len(entries) > SHOWN else None
    return Reply(views.entries(ctx.group, lines, subject, next_before))


def _line(ctx: CommandContext[UnitOfWork], entry: audit.AuditEntry, names: dict[int, str]) -> LazyText:
    actor, action = _who_did_what(ctx, entry, names)
    subject = _about(entry.subject, names)
    return views.entry(entry.seq, actor, action, None if subject == actor else subject, entry.at)


def _about(subject: str, names: dict[int, str]) -> LazyText | None:
    """Format an entry's subject: a short id, or a participant's name in place of their number."""
    if not subject.startswith("#"):
        return verbatim(subject) if subject else None
    number = int(subject[1:])
    return views.participant(number, names.get(number, ""))


def _who_did_what(
    ctx: CommandContext[UnitOfWork], entry: audit.AuditEntry, names: dict[int, str]
) -> tuple[LazyText, LazyText]:
    """Return the labels of an entry's actor and action.

    A member whose name looks like the bot's is marked as a person.
    """
    if entry.kind in ctx.registry.unnamed:
        actor: LazyText = Text("somebody")
    elif entry.by is None:
        is_by_other_group = audit.BY_OTHER_GROUP in json.loads(entry.body).get("facts", ())
        actor = Text("Another group") if is_by_other_group else Text("Convenor")
    else:
        name = names.get(entry.by, "")
        actor = views.participant(entry.by, name)
        if confusable_skeleton(name) == "convenor":
            actor = with_badge(actor, Text("a person"))
    return actor, ctx.registry.entries.get(entry.kind, Text("{kind}", kind=Code(entry.kind)))


def verify(ctx: CommandContext[UnitOfWork], command: Verify) -> Reply:
    """Verify the audit log, and look for the hash that the caller has kept, if they give one.

    On a web page, `file` downloads the published log instead.
    """
    if ctx.is_page and command.file:
        return Reply((), file=Attachment("record.json", _published(ctx)))
    tx, result = ctx.tx, check(ctx)
    if not command.fingerprint:
        return Reply(_page(ctx, result) if ctx.is_page else views.verified(result, file=_address(ctx)))
    fingerprint = audit_export.read_fingerprint(command.fingerprint)
    entry = audit.by_hash(tx, ctx.group.id, fingerprint.hash) if fingerprint else None
    if ctx.is_page:
        return Reply(_page(ctx, result, views.found(entry, whole=fingerprint is not None)))
    if fingerprint is None:
        raise invalid_argument("fingerprint", views.NOT_WHOLE)
    if entry is None:
        raise not_found(Text("No entry has this fingerprint. If it is right, somebody changed the record."))
    return Reply(views.verified(result, views.found(entry)))


def _address(ctx: CommandContext[UnitOfWork]) -> str:
    """Return the public URL of the exported log, or "" if the group has no public page."""
    if ctx.web is None or ctx.group.public_from is None:
        return ""
    return f"{ctx.web.url}/{ctx.group.address}/record.json"


def _page(
    ctx: CommandContext[UnitOfWork], result: audit_chain.ValidChain | Damage, found: StatusLine | None = None
) -> tuple[Block, ...]:
    """Render the verification page, with the latest entries that the viewer may see."""
    names, group, hidden = audit.names(ctx.tx, ctx.group.id), ctx.group, _hidden(ctx)
    latest = [
        entry for entry in audit.latest(ctx.tx, group.id, most=MOST_READ) if _has_page(ctx, entry, hidden)
    ]
    entries = [(entry, *_who_did_what(ctx, entry, names)) for entry in latest[:SHOWN]]
    return views.page(result, entries, group, found)


def _published(ctx: CommandContext[UnitOfWork]) -> str:
    """Serialise the log for publication. `convenor verify` checks the result without a database."""
    tx, group, hidden, kinds = ctx.tx, ctx.group, _hidden(ctx), ctx.registry.published
    bodies = (
        (entry.body, entry.kind in kinds and entry.at >= ctx.begins and entry.subject not in hidden)
        for entry in audit.entries(tx, group.id)
    )
    return audit_export.write(group.name, audit.get_head(tx, group.id)[1], bodies)


def _hidden(ctx: CommandContext[UnitOfWork]) -> set[str]:
    """Return the short ids of the entities that the viewer may not know about."""
    return audit.hidden(ctx.tx, ctx.group.id, ctx.begins) if ctx.is_public else set()


def _has_page(ctx: CommandContext[UnitOfWork], entry: audit.AuditEntry, hidden: set[str]) -> bool:
    """Return whether an entry's subject has a web page and the viewer may know about it.

    Outsiders see only the kinds of entry that are exported or anonymous.
    """
    if ctx.is_outside and entry.kind not in ctx.registry.published | ctx.registry.unnamed:
        return False
    letter, dash, _ = entry.subject.partition("-")
    commands = (handler.command for handler in ctx.registry.commands.values())
    return entry.subject not in hidden and any(
        letter + dash in command.list_pages() for command in commands if dash
    )
