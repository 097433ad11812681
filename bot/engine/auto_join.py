"""The offer to join that a non-member gets instead of an error. `bot.framework.joining` resumes their command."""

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
    """Invite a non-member to join, and save their command so that it runs afterwards.

    A command that needs confirmation is not saved. For a caller who is already awaiting approval, the
    command is deferred until then.
    """
    if JOIN not in ctx.registry.commands or ctx.group_or_none is None:
        return refusal_reply(refusal, ctx.locale)
    reason, draft = refusal.text, _draft_of(ctx, ready, refusal)
    if ctx.person.waits:
        if refusal.is_secret or not defer_draft(ctx, draft):
            return refusal_reply(refusal, ctx.locale)
        text = Text("{why} {waits}", why=reason, waits=ready.handler.join_prompt.deferral)
        return Reply((Paragraph(text),), refusal.why, reader=ctx.locale)
    values = {}
    if not ready.needs_confirmation:
        values[THEN] = ctx.generate_key()
        ctx.tx.keep_draft(values[THEN], draft, draft.at or ctx.now)
        if refusal.is_secret:
            values |= ((CHOSEN, value) for _, value in drafts.secret_values(ready.signature, ready.arguments))
    join_control = way_in(ctx.tx, ctx.group.id, Text("Choose"), **values)
    text = Text("{why} Whom do you represent?", why=reason)
    if isinstance(join_control, ButtonRow):
        text = Text("{why} Join {group} to go on.", why=reason, group=ctx.group.name)
    return Reply(
        (Paragraph(text), join_control, *render_participation_policy(ctx.group)),
        refusal.why,
        reader=ctx.locale,
    )


def _draft_of(ctx: CommandContext[T], ready: PreparedCommand[T], refusal: MembershipRequiredError) -> Draft:
    """Make a draft of the command's arguments, without the value of a secret."""
    arguments = dict(refusal.carries) | drafts.draft_values(ctx.request, ready.signature, ready.arguments)
    for name in drafts.secrets_of(ready.signature) & ready.arguments.keys():
        arguments[name] = "" if refusal.is_secret else ready.arguments[name]
    arguments[GROUP] = f"{KEY_MARK}{ctx.group.id}"
    if not ready.is_exact:
        arguments[INEXACT] = "yes"
    if ready.wants_form:
        arguments[WINDOW] = "yes"
    saved_at = max(ctx.now, refusal.until or ctx.now)
    return Draft(str(ctx.account), ready.signature.path, arguments, saved_at)
