"""The offer to join that a non-member gets instead of an error. `bot.framework.joining` resumes their command."""

from __future__ import annotations

from bot.blocks import ButtonRow, Paragraph
from bot.contracts.interactions import Reply
from bot.errors import MembershipRequiredError
from bot.framework import drafts
from bot.framework.context import CommandContext
from bot.framework.error_replies import render_command_error
from bot.framework.joining import (
    JOIN_COMMAND_PATH,
    defer_draft_until_approved,
    render_join_control,
)
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.signature import (
    GROUP_PARAM,
    JOIN_SECRET_ARGUMENT,
    NEXT_DRAFT_ARGUMENT,
)
from bot.i18n import Text
from bot.parse.parser import PreparedCommand
from bot.ports.store import Draft, T


def offer_to_join(ctx: CommandContext[T], prepared: PreparedCommand[T], error: MembershipRequiredError) -> Reply:
    """Invite a non-member to join, and save their command so that it runs afterwards.

    A command that needs confirmation is not saved. For a caller who is already awaiting approval, the
    command is deferred until then.

    The error is shown instead if there is no group or join command, or if the command cannot be deferred.
    """
    if JOIN_COMMAND_PATH not in ctx.registry.commands or ctx.group_or_none is None:
        return render_command_error(error, ctx.locale)
    reason = error.text
    draft = _make_draft(ctx, prepared, error)
    if ctx.person.is_awaiting_approval:
        if error.has_secret_argument or not defer_draft_until_approved(ctx, draft):
            return render_command_error(error, ctx.locale)
        text = Text("{reason} {notice}", reason=reason, notice=prepared.handler.join_prompt.awaiting_approval_notice)
        return Reply((Paragraph(text),), error.code, locale=ctx.locale)
    values = {}
    if not prepared.needs_confirmation:
        values[NEXT_DRAFT_ARGUMENT] = ctx.generate_key()
        ctx.tx.save_draft(values[NEXT_DRAFT_ARGUMENT], draft, draft.saved_at or ctx.now)
        if error.has_secret_argument:
            values |= (
                (JOIN_SECRET_ARGUMENT, value)
                for _, value in drafts.list_secret_values(prepared.signature, prepared.raw_arguments)
            )
    join_control = render_join_control(ctx.tx, ctx.group.id, Text("Choose"), **values)
    text = Text("{reason} Which stakeholder group do you represent?", reason=reason)
    if isinstance(join_control, ButtonRow):
        text = Text("{reason} Join {group} to continue.", reason=reason, group=ctx.group.name)
    return Reply(
        (Paragraph(text), join_control),
        error.code,
        locale=ctx.locale,
    )


def _make_draft(ctx: CommandContext[T], prepared: PreparedCommand[T], error: MembershipRequiredError) -> Draft:
    """Make a draft of the command's arguments, without the value of a secret."""
    arguments = dict(error.hidden_values) | drafts.make_draft_values(
        ctx.request, prepared.signature, prepared.raw_arguments
    )
    for name in drafts.list_secret_param_names(prepared.signature) & prepared.raw_arguments.keys():
        arguments[name] = "" if error.has_secret_argument else prepared.raw_arguments[name]
    arguments[GROUP_PARAM] = f"{ENTITY_KEY_PREFIX}{ctx.group.id}"
    arguments |= prepared.draft_flags
    saved_at = max(ctx.now, error.keep_command_until or ctx.now)
    return Draft(ctx.account, prepared.signature.path, arguments, saved_at)
