"""`/record show` and `/record verify`."""

import json
from typing import Annotated

from bot.blocks import Block, StatusLine
from bot.errors import invalid_argument, not_found
from bot.framework.commands import BoolParam, Command, IntParam, Menu, Permission, TextParam
from bot.framework.feature import CommandContext
from bot.i18n import Code, LazyText, Text, verbatim
from bot.models import audit_chain, audit_export
from bot.models.interactions import Attachment, Reply
from bot.rendering.phrases import with_badge
from commands.general.audit import views
from commands.general.audit.handlers.verification import Damage, check
from storage import audit
from storage.db.normalize import confusable_skeleton
from storage.session import UnitOfWork

SHOWN, MOST_READ = 10, 200
"""Entries in one answer, and how many are looked through for a page."""


class Show(Command):
    path = "record show"
    menu = Menu.MORE
    title = Text("Record")
    about = Text("See what happened in this group")
    right = Permission.SEATED
    reads = True
    example = "/record show P-1"

    what: Annotated[
        str, TextParam(about=Text("a short id such as P-1, or a participant's number"), most=20)
    ] = ""
    before: Annotated[int | None, IntParam(about=Text("only entries before this number"), least=1)] = None


class Verify(Command):
    path = "record verify"
    about = Text("Check that the record fits together")
    right = Permission.SEATED
    reads = True
    long = True
    pages = ("record",)
    title = Text("Record")
    example = "/record verify"

    fingerprint: Annotated[str, TextParam(about=Text("one that you kept, to look for it"), most=300)] = ""
    file: Annotated[bool, BoolParam(about=Text("yes: the record itself"), hidden=True)] = False


def show(call: CommandContext[UnitOfWork], command: Show) -> Reply:
    about = command.what.upper()
    before = command.before or 2**31 - 1
    entries = audit.latest(call.tx, call.group.id, about, before, SHOWN + 1)
    if not entries:
        if about:
            raise not_found(Text("The record has no entries about {what}.", what=command.what))
        raise not_found(Text("The record has no entries before number {before}.", before=before))
    names = audit.names(call.tx, call.group.id)
    lines = [_line(call, entry, names) for entry in entries[:SHOWN]]
    more = entries[SHOWN - 1].seq if len(entries) > SHOWN else None
    return Reply(views.entries(call.group, lines, about, more))


def _line(call: CommandContext[UnitOfWork], entry: audit.AuditEntry, names: dict[int, str]) -> LazyText:
    who, words = _who_did_what(call, entry, names)
    about = _about(entry.subject, names)
    return views.entry(entry.seq, who, words, None if about == who else about, entry.at)


def _about(subject: str, names: dict[int, str]) -> LazyText | None:
    """A short id, or a member instead of their number."""
    if not subject.startswith("#"):
        return verbatim(subject) if subject else None
    number = int(subject[1:])
    return views.participant(number, names.get(number, ""))


def _who_did_what(
    call: CommandContext[UnitOfWork], entry: audit.AuditEntry, names: dict[int, str]
) -> tuple[LazyText, LazyText]:
    if entry.kind in call.registry.unnamed:
        who: LazyText = Text("somebody")
    elif entry.by is None:
        is_others = audit.BY_OTHER_GROUP in json.loads(entry.body).get("facts", ())
        who = Text("Another group") if is_others else Text("Convenor")
    else:
        name = names.get(entry.by, "")
        who = views.participant(entry.by, name)
        if confusable_skeleton(name) == "convenor":
            who = with_badge(who, Text("a person"))
    return who, call.registry.entries.get(entry.kind, Text("{kind}", kind=Code(entry.kind)))


def verify(call: CommandContext[UnitOfWork], command: Verify) -> Reply:
    if call.is_page and command.file:
        return Reply((), file=Attachment("record.json", _published(call)))
    tx, result = call.tx, check(call)
    if not command.fingerprint:
        return Reply(_page(call, result) if call.is_page else views.verified(result, file=_address(call)))
    kept = audit_export.read_fingerprint(command.fingerprint)
    same = audit.by_hash(tx, call.group.id, kept.hash) if kept else None
    if call.is_page:
        return Reply(_page(call, result, views.found(same, whole=kept is not None)))
    if kept is None:
        raise invalid_argument("fingerprint", views.NOT_WHOLE)
    if same is None:
        raise not_found(Text("No entry has this fingerprint. If it is right, somebody changed the record."))
    return Reply(views.verified(result, views.found(same)))


def _address(call: CommandContext[UnitOfWork]) -> str:
    """Where everybody finds the record as a file. Empty where the group has no page."""
    if call.web is None or call.group.public_from is None:
        return ""
    return f"{call.web.url}/{call.group.address}/record.json"


def _page(
    call: CommandContext[UnitOfWork], result: audit_chain.ValidChain | Damage, found: StatusLine | None = None
) -> tuple[Block, ...]:
    """On the web, with the latest entries. `found`: what we know of the fingerprint that somebody looks for."""
    names, group, hidden = audit.names(call.tx, call.group.id), call.group, _hidden(call)
    latest = [
        each for each in audit.latest(call.tx, group.id, most=MOST_READ) if _has_page(call, each, hidden)
    ]
    entries = [(each, *_who_did_what(call, each, names)) for each in latest[:SHOWN]]
    return views.page(result, entries, group, found)


def _published(call: CommandContext[UnitOfWork]) -> str:
    """The record as others may have it: `convenor verify` checks it without a database."""
    tx, group, hidden, kinds = call.tx, call.group, _hidden(call), call.registry.published
    bodies = (
        (each.body, each.kind in kinds and each.at >= call.begins and each.subject not in hidden)
        for each in audit.entries(tx, group.id)
    )
    return audit_export.write(group.name, audit.get_head(tx, group.id)[1], bodies)


def _hidden(call: CommandContext[UnitOfWork]) -> set[str]:
    """The short ids of which this reader may not know."""
    return audit.hidden(call.tx, call.group.id, call.begins) if call.is_public else set()


def _has_page(call: CommandContext[UnitOfWork], entry: audit.AuditEntry, hidden: set[str]) -> bool:
    """Whether this reader may know of it. The public reads no more here than in the file, and nameless entries."""
    if call.is_outside and entry.kind not in call.registry.published | call.registry.unnamed:
        return False
    letter, dash, _ = entry.subject.partition("-")
    commands = (handler.command for handler in call.registry.commands.values())
    return entry.subject not in hidden and any(letter + dash in command.pages for command in commands if dash)
