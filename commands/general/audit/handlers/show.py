"""`/record show` and `/record verify`."""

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
MOST_READ = 200


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    about = command.what.upper()
    before = command.before or 2**31 - 1
    entries = audit.latest(ctx.tx, ctx.group.id, about, before, SHOWN + 1)
    if not entries:
        if about:
            raise not_found(Text("The record has no entries about {what}.", what=command.what))
        raise not_found(Text("The record has no entries before number {before}.", before=before))
    names = audit.names(ctx.tx, ctx.group.id)
    lines = [_line(ctx, entry, names) for entry in entries[:SHOWN]]
    more = entries[SHOWN - 1].seq if len(entries) > SHOWN else None
    return Reply(views.entries(ctx.group, lines, about, more))


def _line(ctx: CommandContext[UnitOfWork], entry: audit.AuditEntry, names: dict[int, str]) -> LazyText:
    who, words = _who_did_what(ctx, entry, names)
    about = _about(entry.subject, names)
    return views.entry(entry.seq, who, words, None if about == who else about, entry.at)


def _about(subject: str, names: dict[int, str]) -> LazyText | None:
    """A short id, or a member instead of their number."""
    if not subject.startswith("#"):
        return verbatim(subject) if subject else None
    number = int(subject[1:])
    return views.participant(number, names.get(number, ""))


def _who_did_what(
    ctx: CommandContext[UnitOfWork], entry: audit.AuditEntry, names: dict[int, str]
) -> tuple[LazyText, LazyText]:
    if entry.kind in ctx.registry.unnamed:
        who: LazyText = Text("somebody")
    elif entry.by is None:
        is_others = audit.BY_OTHER_GROUP in json.loads(entry.body).get("facts", ())
        who = Text("Another group") if is_others else Text("Convenor")
    else:
        name = names.get(entry.by, "")
        who = views.participant(entry.by, name)
        if confusable_skeleton(name) == "convenor":
            who = with_badge(who, Text("a person"))
    return who, ctx.registry.entries.get(entry.kind, Text("{kind}", kind=Code(entry.kind)))


def verify(ctx: CommandContext[UnitOfWork], command: Verify) -> Reply:
    if ctx.is_page and command.file:
        return Reply((), file=Attachment("record.json", _published(ctx)))
    tx, result = ctx.tx, check(ctx)
    if not command.fingerprint:
        return Reply(_page(ctx, result) if ctx.is_page else views.verified(result, file=_address(ctx)))
    kept = audit_export.read_fingerprint(command.fingerprint)
    same = audit.by_hash(tx, ctx.group.id, kept.hash) if kept else None
    if ctx.is_page:
        return Reply(_page(ctx, result, views.found(same, whole=kept is not None)))
    if kept is None:
        raise invalid_argument("fingerprint", views.NOT_WHOLE)
    if same is None:
        raise not_found(Text("No entry has this fingerprint. If it is right, somebody changed the record."))
    return Reply(views.verified(result, views.found(same)))


def _address(ctx: CommandContext[UnitOfWork]) -> str:
    """Where everybody finds the record as a file. Empty where the group has no page."""
    if ctx.web is None or ctx.group.public_from is None:
        return ""
    return f"{ctx.web.url}/{ctx.group.address}/record.json"


def _page(
    ctx: CommandContext[UnitOfWork], result: audit_chain.ValidChain | Damage, found: StatusLine | None = None
) -> tuple[Block, ...]:
    """On the web, with the latest entries. `found`: what we know of the fingerprint that somebody looks for."""
    names, group, hidden = audit.names(ctx.tx, ctx.group.id), ctx.group, _hidden(ctx)
    latest = [each for each in audit.latest(ctx.tx, group.id, most=MOST_READ) if _has_page(ctx, each, hidden)]
    entries = [(each, *_who_did_what(ctx, each, names)) for each in latest[:SHOWN]]
    return views.page(result, entries, group, found)


def _published(ctx: CommandContext[UnitOfWork]) -> str:
    """The record as others may have it: `convenor verify` checks it without a database."""
    tx, group, hidden, kinds = ctx.tx, ctx.group, _hidden(ctx), ctx.registry.published
    bodies = (
        (each.body, each.kind in kinds and each.at >= ctx.begins and each.subject not in hidden)
        for each in audit.entries(tx, group.id)
    )
    return audit_export.write(group.name, audit.get_head(tx, group.id)[1], bodies)


def _hidden(ctx: CommandContext[UnitOfWork]) -> set[str]:
    """The short ids of which this reader may not know."""
    return audit.hidden(ctx.tx, ctx.group.id, ctx.begins) if ctx.is_public else set()


def _has_page(ctx: CommandContext[UnitOfWork], entry: audit.AuditEntry, hidden: set[str]) -> bool:
    """Whether this reader may know of it. The public reads no more here than in the file, and nameless entries."""
    if ctx.is_outside and entry.kind not in ctx.registry.published | ctx.registry.unnamed:
        return False
    letter, dash, _ = entry.subject.partition("-")
    commands = (handler.command for handler in ctx.registry.commands.values())
    return entry.subject not in hidden and any(
        letter + dash in command.list_pages() for command in commands if dash
    )
