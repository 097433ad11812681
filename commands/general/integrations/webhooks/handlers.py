"""Coordinators add and remove receivers, and all members can see them. Of a URL only the host is ever shown."""

from __future__ import annotations

from base64 import b64encode
from collections.abc import Iterable, Sequence
from contextlib import suppress
from hashlib import sha256
from typing import Final
from urllib.parse import urlsplit

from bot.blocks import Block, Button, ButtonRow, Heading, Paragraph, Quote, make_button
from bot.errors import CommandError, ErrorCode, not_found
from bot.framework.context import CommandContext, MessageContext
from bot.framework.feature import SuggestionFilter
from bot.framework.inbox import InboxItem
from bot.framework.quotas import get_quota_start
from bot.framework.undo import render_ended
from bot.i18n import Code, LazyText, Plural, Text, verbatim
from bot.models.audit_chain import format_timestamp
from bot.models.interactions import MessageContent, Reply, Suggestion
from bot.models.webhooks import SECRET_PREFIX, Networks, may_reach
from bot.parse.urls import is_public_url
from bot.rendering.phrases import with_group_name, with_label
from commands.general.integrations.webhooks import notifications
from commands.general.integrations.webhooks.commands import Add, List, Remove, Resend, Test
from storage import audit
from storage.db import short_ids
from storage.engine import outbox, vault
from storage.groups import groups
from storage.integrations import recipients, webhooks
from storage.integrations.webhooks import Backlog, Webhook
from storage.members import people
from storage.session import UnitOfWork

ADDED: Final = "webhook added"
"""Tells the channels of a new receiver."""
MOST: Final = 5
"""Receivers of one group."""
TRIED, TRIES_A_DAY = "webhook.tried", 30
_PAUSED: Final = Text("This webhook is paused until a coordinator resumes it.")


def add(ctx: CommandContext[UnitOfWork], command: Add) -> Reply:
    tx, group, web = ctx.tx, ctx.group, ctx.web
    if web is None or not web.keeps_secrets:
        text = Text("Webhooks need a web address and a secret key. Ask the person who runs this server.")
        raise CommandError(text)
    host = _host(command.url, web.webhook_networks)
    others = webhooks.of_group(tx, group.id)
    if len(others) >= MOST:
        raise CommandError(Text("This group has {n} webhooks. Remove one first.", n=len(others)))
    if any(web.secret(tx, each.key).partition(" ")[0] == command.url for each in others):
        raise CommandError(Text("Decisions are already sent to this address."))
    number = short_ids.next_number(tx, group.id, "webhook")
    webhook = Webhook(
        key=ctx.generate_key(),
        group_id=group.id,
        number=number,
        host=host,
        since=ctx.now,
        owner_number=ctx.membership.number,
    )
    secret = (
        SECRET_PREFIX
        + b64encode(sha256((ctx.generate_key() + ctx.generate_key()).encode()).digest()).decode()
    )
    tx.add(webhook)
    web.keep_secret(tx, webhook.key, f"{command.url} {secret}")
    audit.append_entry(tx, group.id, "webhook.added", ctx.now, by=ctx.membership.number, facts={"host": host})
    for home in groups.list_channel_addresses(tx, group.id):
        outbox.enqueue_message(tx, ADDED, webhook.key, home, ctx.now)
    added = Paragraph(_hears(webhook))
    once = Paragraph(
        Text("With this secret, the receiver checks signatures. Copy it now: I show it only once.")
    )
    shown = Quote(Text("{line}", line=Code(secret)), copied=True)
    return Reply((added, once, shown, ButtonRow(_buttons(webhook, Test))), instead=(added,))


def _host(url: str, allowed: Networks) -> str:
    """Raises CommandError where it is known already that no webhook can go there. A name is checked when it is called."""
    scheme = host = ""
    with suppress(ValueError):
        parts = urlsplit(url)
        if is_public_url(url) and parts.port != 0:
            scheme, host = parts.scheme, (parts.hostname or "").encode("idna").decode()
    if not host or (scheme != "https" and not allowed):
        raise CommandError(
            Text("Write an address that starts with {secure}.", secure=Code("https://")), ErrorCode.MALFORMED
        )
    with suppress(ValueError):  # It is a name.
        address = "127.0.0.1" if host.rstrip(".") == "localhost" else host
        if not may_reach(address, allowed, is_encrypted=scheme == "https"):
            text = Text("Webhooks cannot go to this address. The person who runs this server can allow it.")
            raise CommandError(text, ErrorCode.NOT_ALLOWED)
    return host


def _hears(webhook: Webhook) -> Text:
    return Text(
        "From now on, decisions are sent to {host}. It hears no single vote.", host=Code(webhook.host)
    )


def added_post(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    webhook = webhooks.by_key(context.tx, context.subject)
    if webhook is None:
        return None
    return MessageContent(
        (Paragraph(_hears(webhook)),), people.get_group(context.tx, webhook.group_id).reader
    )


def remove(ctx: CommandContext[UnitOfWork], command: Remove) -> Reply:
    host = command.webhook.host
    webhooks.remove(ctx.tx, command.webhook)
    vault.forget(ctx.tx, command.webhook.key)
    audit.append_entry(
        ctx.tx, ctx.group.id, "webhook.removed", ctx.now, by=ctx.membership.number, facts={"host": host}
    )
    return Reply(render_ended(Text("Removed:"), verbatim(host)))


def send_test(ctx: CommandContext[UnitOfWork], command: Test) -> Reply:
    webhook, tx = command.webhook, ctx.tx
    _note_try(ctx, webhook)
    webhooks.forget_failed(tx, webhook.address, notifications.TEST)
    outbox.enqueue_message(tx, notifications.TEST, format_timestamp(ctx.now), webhook.address, ctx.now)
    tx.posts.pop()  # The list tells what became of it. The words about channels would not fit.
    return _on_its_way(webhook)


def resend(ctx: CommandContext[UnitOfWork], command: Resend) -> Reply:
    webhook = command.webhook
    if not webhooks.backlog(ctx.tx, webhook.address).waiting:
        raise CommandError(Text("Nothing waits to be sent."))
    _note_try(ctx, webhook)
    webhooks.send_again(ctx.tx, webhook.address, ctx.now)
    notifications.check_later(ctx, webhook)
    return _on_its_way(webhook)


def _note_try(ctx: CommandContext[UnitOfWork], webhook: Webhook) -> None:
    """Raises CommandError after many in a day, also for coordinators: nobody floods a stranger's server by way of us."""
    tx, seat = ctx.tx, ctx.membership
    if recipients.is_paused(tx, ctx.group, webhook.key, ctx.now):
        raise CommandError(_PAUSED, buttons=(_make_details_button(webhook),))
    if tx.done(ctx.group.id, seat, (TRIED,), get_quota_start(ctx), ctx.now)[0] >= TRIES_A_DAY:
        raise CommandError(Text("You have tried {n} times today. Go on tomorrow.", n=TRIES_A_DAY))
    audit.append_entry(tx, ctx.group.id, TRIED, ctx.now, by=seat.number, facts={"host": webhook.host})


def _on_its_way(webhook: Webhook) -> Reply:
    look = make_button(Text("Did it arrive?"), List.path, webhook.group_id)
    return Reply.of(Text("It is on its way to {channel}.", channel=Code(webhook.host)), look)


# Reading


def list_webhooks(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    blocks: list[Block] = [Heading(Text("Webhooks"))]
    every = webhooks.of_group(ctx.tx, ctx.group.id)
    for webhook in every:
        backlog = webhooks.backlog(ctx.tx, webhook.address)
        is_paused = recipients.is_paused(ctx.tx, ctx.group, webhook.key, ctx.now)
        state = _PAUSED if is_paused else _state(backlog)
        blocks.append(Paragraph(with_label(Text("{label}:", label=_name(webhook)), state)))
        if ctx.is_coordinator and is_paused:
            blocks.append(ButtonRow((_make_details_button(webhook), *_buttons(webhook, Remove))))
        elif ctx.is_coordinator:
            blocks.append(ButtonRow(_buttons(webhook, Resend if backlog.waiting else Test, Remove)))
    if not every:
        blocks.append(Paragraph(Text("No other tool hears of this group's decisions.")))
    if ctx.is_coordinator:
        blocks.append(ButtonRow((make_button(Text("Add webhook"), Add.path, ctx.group.id),)))
    return Reply(tuple(blocks))


def _make_details_button(webhook: Webhook) -> Button:
    return make_button(Text("Details"), "recipient list", webhook.group_id)


def _name(webhook: Webhook) -> LazyText:
    return Text("{number}. {label}", number=webhook.number, label=webhook.host)


def _state(backlog: Backlog) -> LazyText:
    if not backlog.waiting:
        return Text("Nothing waits to be sent.")
    waiting = Plural("{n} message has not arrived.", "{n} messages have not arrived.", n=backlog.waiting)
    if backlog.trouble:
        return Text("{waiting} I have stopped trying: {why}.", waiting=waiting, why=Code(backlog.trouble))
    return Text("{waiting} I keep trying.", waiting=waiting)


def _buttons(webhook: Webhook, *commands: type[Test | Resend | Remove]) -> tuple[Button, ...]:
    return tuple(
        make_button(each.title, each.path, webhook.group_id, webhook=webhook.key) for each in commands
    )


def failing(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """For the inbox of coordinators."""
    for mine in groups.list_for_person(ctx.tx, ctx.person.id or 0):
        for webhook in webhooks.of_group(ctx.tx, mine.id) if mine.coordinates else ():
            backlog = webhooks.backlog(ctx.tx, webhook.address)
            if backlog.is_failing and not recipients.is_paused(
                ctx.tx, people.get_group(ctx.tx, mine.id), webhook.key, ctx.now
            ):
                problem = Text("The webhook to {host} keeps failing.", host=webhook.host)
                elsewhere = groups.get_other_group_name(ctx.tx, ctx.group_or_none, mine.id)
                text = with_group_name(elsewhere, with_label(problem, _state(backlog)))
                listed = make_button(Text("Details"), "webhook", mine.id)
                yield InboxItem(text, _buttons(webhook, Resend, Remove), trouble=True, page=listed)


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Webhook:
    host = (urlsplit(typed).hostname or "") if is_public_url(typed) else typed.casefold().rstrip(".")
    every = webhooks.of_group(ctx.tx, ctx.group.id)
    found = [
        each for each in every if (each.key == typed if is_key else host in (each.host, str(each.number)))
    ]
    if len(found) != 1:
        look = make_button(Text("Webhooks"), List.path, ctx.group.id)
        raise not_found(Text("Which webhook do you mean? Write its number."), look)
    return found[0]


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    every = webhooks.of_group(ctx.tx, ctx.group.id)
    return [Suggestion(str(each.number), _name(each)) for each in every if typed.casefold() in each.host]
