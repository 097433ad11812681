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


def offer(call: CommandContext[T], ready: PreparedCommand[T], refusal: MembershipRequiredError) -> Reply:
    """Asks somebody to join who wants to do what only members can, and keeps that."""
    if JOIN not in call.registry.commands or call.group_or_none is None:
        return refusal_reply(refusal, call.reader)
    why, kept = refusal.text, _draft_of(call, ready, refusal)
    if call.person.waits:
        if refusal.is_secret or not _wait(call, kept):
            return refusal_reply(refusal, call.reader)
        text = Text("{why} {waits}", why=why, waits=ready.signature.command.waits)
        return Reply((Paragraph(text),), refusal.why, reader=call.reader)
    values = {}
    if not ready.needs_confirmation:
        values[THEN] = call.key()
        call.tx.keep_draft(values[THEN], kept, kept.at or call.at)
        if refusal.is_secret:
            values |= ((CHOSEN, value) for _, value in drafts.secret_values(ready.signature, ready.arguments))
    block = way_in(call.tx, call.group.id, Text("Choose"), **values)
    text = Text("{why} Whom do you represent?", why=why)
    if isinstance(block, ButtonRow):
        text = Text("{why} Join {group} to go on.", why=why, group=call.group.name)
    return Reply(
        (Paragraph(text), block, *render_participation_policy(call.group)), refusal.why, reader=call.reader
    )


def _draft_of(call: CommandContext[T], ready: PreparedCommand[T], refusal: MembershipRequiredError) -> Draft:
    """All that was chosen or typed, but for a secret."""
    given = dict(refusal.carries) | drafts.draft_values(call.request, ready.signature, ready.arguments)
    for name in drafts.secrets_of(ready.signature) & ready.arguments.keys():
        given[name] = "" if refusal.is_secret else ready.arguments[name]
    given[GROUP] = f"{KEY_MARK}{call.group.id}"
    if not ready.is_exact:
        given[INEXACT] = "yes"
    if ready.wants_form:
        given[WINDOW] = "yes"
    until = max(call.at, refusal.until or call.at)
    return Draft(str(call.account), ready.signature.path, given, until)


def go_on(call: CommandContext[T]) -> Reply | None:
    """Does what somebody pressed who has just joined. None: nothing."""
    key = call.request.given.get(THEN, "")
    draft = call.tx.draft(key, str(call.account), call.at) if key else None
    if draft is None:
        return None
    names = drafts.secrets_of(get_signature(call.registry.commands[draft.path].command))
    chosen = call.request.given.get(CHOSEN)
    given = dict.fromkeys(names, chosen) if chosen else {}
    return _perform(call, replace(call.request, given=given), draft, key)


def wait(call: CommandContext[T]) -> LazyText | None:
    """The same for somebody whom a coordinator has to let in: it is done then. Returns what they read of it."""
    draft = call.tx.draft(call.request.given.get(THEN, ""), str(call.account), call.at)
    if draft is None or CHOSEN in call.request.given or not _wait(call, draft):
        return None
    return call.registry.commands[draft.path].command.waits


def _wait(call: CommandContext[T], draft: Draft) -> bool:
    """Whether there was room for it."""
    for key in _keys(call, call.account):
        if call.tx.draft(key, draft.account, call.at) is None:
            call.tx.keep_draft(key, draft, draft.at or call.at)
            return True
    return False


def _keys(call: CommandContext[T], account: AccountRef) -> list[str]:
    """Of what waits until somebody is let in."""
    return [f"join {account} {call.group.id} {number}" for number in range(_MOST)]


def let_in(call: CommandContext[T], accounts: Iterable[AccountRef]) -> None:
    """Somebody with these accounts was let in: what they pressed before is done now, unless it is too late."""
    for account in accounts:
        where = ChannelRef.private(account)
        request = Request(call.request.id, account, where, RequestSource.FORM, known=PlatformInfo())
        for key in _keys(call, account):
            draft = call.tx.draft(key, str(account), call.at)
            if draft is None:
                break
            call.tx.keep_draft(key, draft, _DONE)
            _perform(replace(call, request=request), request, draft, key)


def _perform(call: CommandContext[T], request: Request, draft: Draft, key: str) -> Reply:
    """What a draft asks for, done by the person who asks. What is refused is told."""
    request = drafts.reopened(request, draft, key)
    prepared = prepare_command(request, call.registry.commands[draft.path], request.given)
    spec, given, opens = prepared.signature, prepared.arguments, Reply((), opens=key)
    context = call.tx.context(call.account, request.where, call.group.id)
    there = replace(call.within(context), request=request, person=context.person or call.person)
    try:
        require_permission(there, spec, given)
        return opens if prepared.missing or prepared.needs_form else execute(there, prepared)
    except CommandError as refusal:
        return opens if only_lacks_values(spec, given, refusal) else refusal_reply(refusal, call.reader)
