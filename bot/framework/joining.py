"""**Join** does what somebody pressed before they were a member, in the same transaction.

It waits in a draft, and **Join** carries its key. Where a coordinator lets people in, it waits for that, too.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from datetime import UTC, datetime
from typing import Final

from bot.addresses import AccountRef, ChannelRef
from bot.blocks import ButtonRow, Footnote, Select, make_button, make_select
from bot.framework import drafts
from bot.framework.commands import Command
from bot.framework.context import CommandContext
from bot.framework.signature import CHOSEN, THEN, get_signature
from bot.i18n import LazyText, Text
from bot.models.interactions import PlatformInfo, Reply, Request, RequestSource
from bot.models.members import Group
from bot.ports import Draft, T
from bot.rendering.phrases import format_participation_policy
from bot.rendering.role_labels import capitalize_first, format_stakeholder

JOIN: Final = "member join"
_MOST: Final = 10
"""So many things wait for somebody until they are let in."""
_DONE: Final = datetime(1970, 1, 1, tzinfo=UTC)
"""When a draft was kept that is not needed any more."""


def way_in(tx: T, group_id: int, label: LazyText, **values: str) -> ButtonRow | Select:
    """A button, or a menu where one speaks for a stakeholder group."""
    offered = tx.stakeholders_to_join(group_id)
    if not offered:
        return ButtonRow((make_button(Text("Join"), JOIN, group_id, **values),))
    options = ((format_stakeholder(capitalize_first(name)), str(number)) for number, name in offered)
    return make_select(label, JOIN, group_id, "stakeholder", options, **values)


def render_participation_policy(group: Group) -> tuple[Footnote, ...]:
    """Stands wherever people join or take part. There is no tick: to take part is enough, as at the IETF."""
    return (Footnote(format_participation_policy(group.terms)),) if group.terms else ()


def go_on(ctx: CommandContext[T]) -> Reply | None:
    """Does what somebody pressed who has just joined. None: nothing."""
    key = ctx.request.given.get(THEN, "")
    draft = ctx.tx.draft(key, str(ctx.account), ctx.now) if key else None
    if draft is None:
        return None
    names = drafts.secrets_of(get_signature(ctx.registry.commands[draft.path].command))
    chosen = ctx.request.given.get(CHOSEN)
    given = dict.fromkeys(names, chosen) if chosen else {}
    return _resume(ctx, replace(ctx.request, given=given), draft, key)


def wait(ctx: CommandContext[T]) -> LazyText | None:
    """The same for somebody whom a coordinator has to let in: it is done then. Returns what they read of it."""
    draft = ctx.tx.draft(ctx.request.given.get(THEN, ""), str(ctx.account), ctx.now)
    if draft is None or CHOSEN in ctx.request.given or not defer_draft(ctx, draft):
        return None
    return ctx.registry.commands[draft.path].join_prompt.deferral


def defer_draft(ctx: CommandContext[T], draft: Draft) -> bool:
    """Keep a draft until the caller is admitted, and return whether there was room for it."""
    for key in _keys(ctx, ctx.account):
        if ctx.tx.draft(key, draft.account, ctx.now) is None:
            ctx.tx.keep_draft(key, draft, draft.at or ctx.now)
            return True
    return False


def _keys(ctx: CommandContext[T], account: AccountRef) -> list[str]:
    """Of what waits until somebody is let in."""
    return [f"join {account} {ctx.group.id} {number}" for number in range(_MOST)]


def let_in(ctx: CommandContext[T], accounts: Iterable[AccountRef]) -> None:
    """Somebody with these accounts was let in: what they pressed before is done now, unless it is too late."""
    for account in accounts:
        where = ChannelRef.private(account)
        request = Request(ctx.request.id, account, where, RequestSource.FORM, known=PlatformInfo())
        for key in _keys(ctx, account):
            draft = ctx.tx.draft(key, str(account), ctx.now)
            if draft is None:
                break
            ctx.tx.keep_draft(key, draft, _DONE)
            _resume(replace(ctx, request=request), request, draft, key)


def is_first_action(ctx: CommandContext[T], command: type[Command]) -> bool:
    """Return whether a non-member, or a member who was added by others, is making their first change."""
    if command.read_only or ctx.group_or_none is None or not isinstance(ctx.request.actor, AccountRef):
        return False
    return ctx.membership_or_none is None or ctx.membership.added_by != 0


def _resume(ctx: CommandContext[T], request: Request, draft: Draft, key: str) -> Reply:
    assert ctx.executor is not None
    return ctx.executor.resume_draft(ctx, request, draft, key)
