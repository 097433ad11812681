"""Resuming the command that a person attempted before they became a member.

The command is saved in a draft, whose key the **Join** button carries, and runs in the same transaction as
the joining. Where new members need approval, it runs when they are approved.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from datetime import UTC, datetime
from typing import Final

from bot.addresses import AccountRef, ChannelRef
from bot.blocks import Button, ButtonRow, Select, SelectOption
from bot.contracts.interactions import PlatformInfo, Reply, Request, RequestSource
from bot.framework import drafts
from bot.framework.commands import Command
from bot.framework.context import CommandContext
from bot.framework.signature import GROUP_PARAM, JOIN_SECRET_ARGUMENT, NEXT_DRAFT_ARGUMENT, get_signature
from bot.i18n import LazyText, Text
from bot.ports.store import Draft, T
from bot.rendering.role_labels import capitalize_first, format_stakeholder

JOIN_COMMAND_PATH: Final = "member join"
_MAX_DEFERRED_DRAFTS: Final = 10
"""The number of commands that are kept for a person who is awaiting approval."""
_EXPIRED: Final = datetime(1970, 1, 1, tzinfo=UTC)
"""The time to save a draft with in order to expire it."""


def render_join_control(tx: T, group_id: int, label: LazyText, **values: str) -> ButtonRow | Select:
    """Render a **Join** button or, if the group has stakeholder groups to choose from, a menu of them.

    Args:
        tx: The transaction.
        group_id: The group to join.
        label: The label of the menu.
        **values: Further arguments for the join command.
    """
    arguments = ((GROUP_PARAM, str(group_id)), *values.items())
    stakeholders = tx.list_joinable_stakeholders(group_id)
    if not stakeholders:
        return ButtonRow((Button(Text("Join"), JOIN_COMMAND_PATH, arguments),))
    options = tuple(
        SelectOption(format_stakeholder(capitalize_first(name)), str(stakeholder_id))
        for stakeholder_id, name in stakeholders
    )
    return Select(label, JOIN_COMMAND_PATH, arguments, "stakeholder", options)


def resume_after_join(ctx: CommandContext[T]) -> Reply | None:
    """Execute the command that the caller attempted before they joined.

    Returns:
        Its reply, or None if there is no such command or its draft has expired.
    """
    key = ctx.request.arguments.get(NEXT_DRAFT_ARGUMENT, "")
    draft = ctx.tx.find_draft(key, ctx.account, ctx.now) if key else None
    if draft is None:
        return None
    secret_params = drafts.list_secret_param_names(get_signature(ctx.registry.commands[draft.path].command))
    secret = ctx.request.arguments.get(JOIN_SECRET_ARGUMENT)
    arguments = dict.fromkeys(secret_params, secret) if secret else {}
    return _resume_draft(ctx, replace(ctx.request, arguments=arguments), draft, key)


def defer_attempted_command(ctx: CommandContext[T]) -> LazyText | None:
    """Keep the command that the caller attempted, so that it runs when a coordinator approves them.

    Returns:
        The notice for the caller, or None if nothing was kept: there is no draft, the command has a secret
            argument, or too many are kept already.
    """
    draft = ctx.tx.find_draft(ctx.request.arguments.get(NEXT_DRAFT_ARGUMENT, ""), ctx.account, ctx.now)
    if draft is None or JOIN_SECRET_ARGUMENT in ctx.request.arguments or not defer_draft_until_approved(ctx, draft):
        return None
    return ctx.registry.commands[draft.path].join_prompt.awaiting_approval_notice


def defer_draft_until_approved(ctx: CommandContext[T], draft: Draft) -> bool:
    """Keep a draft until the caller is approved, and return whether there was room for it."""
    for key in _list_deferred_keys(ctx, ctx.account):
        if ctx.tx.find_draft(key, draft.account, ctx.now) is None:
            ctx.tx.save_draft(key, draft, draft.saved_at or ctx.now)
            return True
    return False


def _list_deferred_keys(ctx: CommandContext[T], account: AccountRef) -> list[str]:
    return [f"join {account} {ctx.group.id} {number}" for number in range(_MAX_DEFERRED_DRAFTS)]


def run_deferred_commands(ctx: CommandContext[T], accounts: Iterable[AccountRef]) -> None:
    """Execute the unexpired commands that a newly approved member attempted from any of their accounts.

    Args:
        ctx: A context with the new member as its person.
        accounts: The member's accounts.
    """
    for account in accounts:
        channel = ChannelRef.for_private_conversation(account)
        request = Request(ctx.request.id, account, channel, RequestSource.FORM, platform_info=PlatformInfo())
        for key in _list_deferred_keys(ctx, account):
            draft = ctx.tx.find_draft(key, account, ctx.now)
            if draft is None:
                break
            ctx.tx.save_draft(key, draft, _EXPIRED)
            _resume_draft(replace(ctx, request=request), request, draft, key)


def is_first_change_in_group(ctx: CommandContext[T], command: type[Command]) -> bool:
    """Return whether a non-member, or a member who was added by others, is making their first change."""
    if command.read_only or ctx.group_or_none is None or not isinstance(ctx.request.actor, AccountRef):
        return False
    return ctx.membership_or_none is None or ctx.membership.added_by_participant_number is not None


def _resume_draft(ctx: CommandContext[T], request: Request, draft: Draft, key: str) -> Reply:
    assert ctx.executor is not None
    return ctx.executor.resume_draft(ctx, request, draft, key)
