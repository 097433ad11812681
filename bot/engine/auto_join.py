"""The offer to join that a non-member gets instead of a refusal. `bot.framework.joining` resumes their command."""

from __future__ import annotations

from bot.blocks import ButtonRow, Paragraph
from bot.errors import MembershipRequiredError
from bot.framework import drafts
from bot.framework.context import CommandContext
from bot.framework.error_replies import refusal_reply
from bot.framework.joining import JOIN, defer_draft, render_participation_policy, way_in
from bot.framework.payloads import KEY_MARK
from bot.framework.signature import CHOSEN, GROUP, INEXACT, THEN, WINDOW
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.parse.parser import PreparedCommand
from bot.ports import Draft, T


def offer(ctx: CommandContext[T], ready: PreparedCommand[T], refusal: MembershipRequiredError) -> Reply:
    """Asks somebody to join who wants to do what only members can, and keeps that."""
    if JOIN not in ctx.registry.commands or ctx.group_or_none is None:
        return refusal_reply(refusal, ctx.locale)
    why, kept = refusal.text, _draft_of(ctx, ready, refusal)
    if ctx.person.waits:
        if refusal.is_secret or not defer_draft(ctx, kept):
            return refusal_reply(refusal, ctx.locale)
        text = Text("{why} {waits}", why=why, waits=ready.handler.join_prompt.deferral)
        return Reply((Paragraph(text),), refusal.why, reader=ctx.locale)
    values = {}
    if not ready.needs_confirmation:
        values[THEN] = ctx.generate_key()
        ctx.tx.keep_draft(values[THEN], kept, kept.at or ctx.now)
        if refusal.is_secret:
            values |= ((CHOSEN, value) for _, value in drafts.secret_values(ready.signature, ready.arguments))
    block = way_in(ctx.tx, ctx.group.id, Text("Choose"), **values)
    text = Text("{why} Whom do you represent?", why=why)
    if isinstance(block, ButtonRow):
        text = Text("{why} Join {group} to go on.", why=why, group=ctx.group.name)
    return Reply(
        (Paragraph(text), block, *render_participation_policy(ctx.group)), refusal.why, reader=ctx.locale
    )


def _draft_of(ctx: CommandContext[T], ready: PreparedCommand[T], refusal: MembershipRequiredError) -> Draft:
    """All that was chosen or typed, but for a secret."""
    given = dict(refusal.carries) | drafts.draft_values(ctx.request, ready.signature, ready.arguments)
    for name in drafts.secrets_of(ready.signature) & ready.arguments.keys():
        given[name] = "" if refusal.is_secret else ready.arguments[name]
    given[GROUP] = f"{KEY_MARK}{ctx.group.id}"
    if not ready.is_exact:
        given[INEXACT] = "yes"
    if ready.wants_form:
        given[WINDOW] = "yes"
    until = max(ctx.now, refusal.until or ctx.now)
    return Draft(str(ctx.account), ready.signature.path, given, until)
