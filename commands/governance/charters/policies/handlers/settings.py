"""Handlers that show and set the participation policy."""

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
"""The command's parameter names, in the order of the policy's fields."""
_NOTHING: Final = ("-", "–", "—", "none")
_MEETINGS: Final = 20
"""Number of upcoming meetings whose cards are updated with new terms."""


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """Show the group's terms and standing questions."""
    policy = policies.of_group(ctx.tx, ctx.group.id)
    edit = (ButtonRow((make_button(Text("Edit"), Set.path, ctx.group.id),)),) if ctx.is_coordinator else ()
    return Reply((Heading(Text("Terms and questions")), _listed(policy), *edit))


def _listed(texts: OwnTexts) -> Block:
    params = (get_signature(Set).by_name[name].kind for name in _PARAMETERS)
    rows = tuple(
        (param.label or param.description, verbatim(text))
        for param, text in zip(params, texts, strict=True)
        if text
    )
    return (
        FieldList(rows) if rows else Paragraph(Text("This group has no terms, and no questions of its own."))
    )


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the current policy."""
    return form.filled(dict(zip(_PARAMETERS, policies.of_group(ctx.tx, ctx.group.id), strict=True)))


def set_texts(ctx: CommandContext[UnitOfWork], command: Set) -> Reply:
    """Set, keep or remove the terms and each standing question, and offer to undo the change.

    Raises:
        FormRequired: No text was given.
    """
    before = policies.of_group(ctx.tx, ctx.group.id)
    emptied = ctx.request.given.keys() & _PARAMETERS if ctx.request.source is RequestSource.FORM else set()
    if command == Set() and not emptied:
        raise FormRequired(Set.path)

    def resolve_text(name: str, old: str) -> str:
        raw: str = getattr(command, name)
        return "" if raw in _NOTHING or (not raw and name in emptied) else raw or old

    policy = OwnTexts(*map(resolve_text, _PARAMETERS, before))
    require_change(before, policy)
    reply = _save(ctx, before, policy)
    return Reply((*reply.blocks, ButtonRow(make_undo_buttons(ctx, Set, before=before, after=policy))))


def set_back(ctx: CommandContext[UnitOfWork], step: Mapping[str, Any]) -> Reply:
    """Restore the previous policy, unless it has been changed again since."""
    current = policies.of_group(ctx.tx, ctx.group.id)
    if current != OwnTexts(*step["after"]):
        raise undo_conflict_error()
    return _save(ctx, current, OwnTexts(*step["before"]))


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
