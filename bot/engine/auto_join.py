"""**Join** does what somebody pressed before they were a member, in the same transaction.

It waits in a draft, and **Join** carries its key. Where a coordinator lets people in, it waits for that, too.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from datetime import UTC, datetime
from typing import Final

from bot.addresses import AccountRef, ChannelRef
from bot.blocks import ButtonRow, Footnote, Paragraph, Select, make_button, make_select
from bot.engine import drafts
from bot.engine.execution import execute
from bot.engine.forms import only_lacks_values
from bot.errors import CommandError, MembershipRequiredError
from bot.framework.error_replies import refusal_reply
from bot.framework.feature import CommandContext
from bot.framework.permissions import require_permission
from bot.framework.signature import CHOSEN, GROUP, INEXACT, THEN, WINDOW, get_signature
from bot.i18n import LazyText, Text
from bot.models.interactions import PlatformInfo, Reply, Request, RequestSource
from bot.models.members import Group
from bot.parse.parser import PreparedCommand, prepare_command
from bot.parse.values import KEY_MARK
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


def offer(ctx: CommandContext[T], ready: PreparedCommand[T], refusal: MembershipRequiredError) -> Reply:
    """Asks somebody to join who wants to do what only members can, and keeps that."""
    if JOIN not in ctx.registry.commands or ctx.group_or_none is None:
        return refusal_reply(refusal, ctx.locale)
    why, kept = refusal.text, _draft_of(ctx, ready, refusal)
    if ctx.person.waits:
        if refusal.is_secret or not _wait(ctx, kept):
            return refusal_reply(refusal, ctx.locale)
        text = Text("{why} {waits}", why=why, waits=ready.signature.command.waits)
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


def go_on(ctx: CommandContext[T]) -> Reply | None:
    """Does what somebody pressed who has just joined. None: nothing."""
    key = ctx.request.given.get(THEN, "")
    draft = ctx.tx.draft(key, str(ctx.account), ctx.now) if key else None
    if draft is None:
        return None
    names = drafts.secrets_of(get_signature(ctx.registry.commands[draft.path].command))
    chosen = ctx.request.given.get(CHOSEN)
    given = dict.fromkeys(names, chosen) if chosen else {}
    return _perform(ctx, replace(ctx.request, given=given), draft, key)


def wait(ctx: CommandContext[T]) -> LazyText | None:
    """The same for somebody whom a coordinator has to let in: it is done then. Returns what they read of it."""
    draft = ctx.tx.draft(ctx.request.given.get(THEN, ""), str(ctx.account), ctx.now)
    if draft is None or CHOSEN in ctx.request.given or not _wait(ctx, draft):
        return None
    return ctx.registry.commands[draft.path].command.waits


def _wait(ctx: CommandContext[T], draft: Draft) -> bool:
    """Whether there was room for it."""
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
            _perform(replace(ctx, request=request), request, draft, key)


def _perform(ctx: CommandContext[T], request: Request, draft: Draft, key: str) -> Reply:
    """What a draft asks for, done by the person who asks. What is refused is told."""
    request = drafts.reopened(request, draft, key)
    prepared = prepare_command(request, ctx.registry.commands[draft.path], request.given)
    spec, given, opens = prepared.signature, prepared.arguments, Reply((), opens=key)
    context = ctx.tx.context(ctx.account, request.channel, ctx.group.id)
    there = replace(ctx.within(context), request=request, person=context.person or ctx.person)
    try:
        require_permission(there, spec, given)
        return opens if prepared.missing or prepared.needs_form else execute(there, prepared)
    except CommandError as refusal:
        return opens if only_lacks_values(spec, given, refusal) else refusal_reply(refusal, ctx.locale)
