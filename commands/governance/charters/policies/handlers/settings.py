"""Coordinators set the three texts, and everybody reads them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from bot.blocks import Block, ButtonRow, FieldList, Heading, Paragraph, make_button
from bot.errors import FormRequired, require_change
from bot.framework.context import CommandContext
from bot.framework.signature import get_signature
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import Bold, Text, verbatim
from bot.models.interactions import Form, Reply, RequestSource
from commands.governance.charters.policies.commands import Set, Show
from commands.governance.charters.policies.handlers import interest_statements
from storage import audit
from storage.charters import policies
from storage.charters.policies import OwnTexts
from storage.digests import pinned_card
from storage.groups import groups
from storage.meetings import meetings
from storage.session import UnitOfWork

_PARAMETERS: Final = Set.form.fields
"""In the order of `OwnTexts`."""
_NOTHING: Final = ("-", "–", "—", "none")
_MEETINGS: Final = 20
"""So many cards of coming meetings get the new terms."""


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    texts = policies.of_group(ctx.tx, ctx.group.id)
    edit = (ButtonRow((make_button(Text("Edit"), Set.path, ctx.group.id),)),) if ctx.is_coordinator else ()
    return Reply((Heading(Text("Terms and questions")), _listed(texts), *edit))


def _listed(texts: OwnTexts) -> Block:
    kinds = (get_signature(Set).by_name[name].kind for name in _PARAMETERS)
    rows = tuple(
        (kind.label or kind.description, verbatim(text))
        for kind, text in zip(kinds, texts, strict=True)
        if text
    )
    return (
        FieldList(rows) if rows else Paragraph(Text("This group has no terms, and no questions of its own."))
    )


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    return form.filled(dict(zip(_PARAMETERS, policies.of_group(ctx.tx, ctx.group.id), strict=True)))


def set_texts(ctx: CommandContext[UnitOfWork], command: Set) -> Reply:
    before = policies.of_group(ctx.tx, ctx.group.id)
    emptied = ctx.request.given.keys() & _PARAMETERS if ctx.request.source is RequestSource.FORM else set()
    if command == Set() and not emptied:
        raise FormRequired(Set.path)

    def wanted(name: str, old: str) -> str:
        typed: str = getattr(command, name)
        return "" if typed in _NOTHING or (not typed and name in emptied) else typed or old

    texts = OwnTexts(*map(wanted, _PARAMETERS, before))
    require_change(before, texts)
    reply = _save(ctx, before, texts)
    return Reply((*reply.blocks, ButtonRow(make_undo_buttons(ctx, Set, before=before, after=texts))))


def set_back(ctx: CommandContext[UnitOfWork], step: Mapping[str, Any]) -> Reply:
    now = policies.of_group(ctx.tx, ctx.group.id)
    if now != OwnTexts(*step["after"]):
        raise undo_conflict_error()
    return _save(ctx, now, OwnTexts(*step["before"]))


def _save(ctx: CommandContext[UnitOfWork], before: OwnTexts, texts: OwnTexts) -> Reply:
    tx, group = ctx.tx, ctx.group
    row = groups.get_row(tx, group.id)
    row.terms, row.proposal_question, row.member_question = texts
    changed = {name: new for name, old, new in zip(_PARAMETERS, before, texts, strict=True) if new != old}
    audit.append_entry(tx, group.id, "words.set", ctx.now, by=ctx.membership.number, facts=changed)
    if "terms" in changed:
        pinned_card.refresh(tx, group.id)
        for meeting in meetings.list_upcoming(tx, group.id, _MEETINGS):
            meetings.refresh_card(tx, meeting)
    if changed.get("member"):
        interest_statements.ask_everybody(ctx)
    return Reply((Paragraph(Text("{saved}", saved=Bold(Text("Saved:")))), _listed(texts)))
