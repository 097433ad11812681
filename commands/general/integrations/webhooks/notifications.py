"""What receivers hear, and when. An event says what happened. Its data say how the decision stands when it is sent, so
a late try never brings back an older state."""

from __future__ import annotations

import json
from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import Any, Final

from bot.addresses import ChannelRef
from bot.blocks import Paragraph, make_button
from bot.framework import hooks
from bot.framework.context import CommandContext, MessageContext
from bot.framework.inbox import InboxItem
from bot.framework.registry import Registry
from bot.framework.summaries import DecisionSummary
from bot.i18n import LazyText, Text
from bot.models.interactions import MessageContent, Request, RequestSource, SystemActor
from bot.models.members import Group, Person
from bot.models.webhooks import WebhookRequest
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.phrases import with_group_name, with_label
from bot.system import generate_key
from commands.general.integrations.webhooks.commands import CHECK_JOB, Remove, Resend
from commands.general.integrations.webhooks.views import (
    format_added_notice,
    format_backlog,
    make_webhook_buttons,
)
from storage.engine import outbox
from storage.groups import groups
from storage.integrations import recipients, webhooks
from storage.integrations.webhooks import Webhook
from storage.members import people
from storage.session import UnitOfWork

EVENT: Final = "webhook event"
TEST: Final = "webhook test"
MADE, CHANGED, CARRIED_OUT = "decision.made", "decision.changed", "decision.carried_out"
CHECK_AFTER: Final = timedelta(hours=1)


ADDED: Final = "webhook added"
"""Tells the channels of a new receiver."""


def find_public_summary(
    registry: Registry[UnitOfWork], tx: UnitOfWork, group: Group, short: str, at: datetime
) -> DecisionSummary | None:
    """It is asked for as by the public."""
    request = Request("", SystemActor.PUBLIC, ChannelRef("", "", ""), RequestSource.PAGE)
    ctx = CommandContext(
        tx=tx,
        now=at,
        request=request,
        person=Person(None, ""),
        locale=group.reader,
        generate_key=generate_key,
        registry=registry,
        group_or_none=group,
    )
    told = (summarize(ctx, short) for summarize in registry.get_hooks(hooks.decision_summary))
    return next(filter(None, told), None)


def serialize_decision(decision: DecisionSummary, group: Group) -> dict[str, Any]:
    """`title` and `summary` are those of its entry in the Atom feed."""

    def say(words: LazyText) -> str:
        return format_text(words, group.reader, PlainMarkup())

    return {
        "title": f"{decision.entry.id} {say(decision.entry.title)}",
        "summary": say(decision.entry.text),
        "decision": decision.entry.id,
        "poll": decision.poll,
        "adopted": decision.adopted,
        "progress": decision.progress,
        "parts": dict(decision.parts),
    }


def event(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    webhook, web = _receiver(context), context.registry.web
    if webhook is None:
        return None
    kind, short, moment = context.subject.split()
    group = people.get_group(context.tx, webhook.group_id)
    now = find_public_summary(context.registry, context.tx, group, short, context.now)
    assert now is not None, "a decision is never deleted"
    link = f"{web.url if web else ''}/{group.address or f'group-{group.id}'}/{short}"
    updated = f"{now.entry.at:%Y-%m-%dT%H:%M:%SZ}"
    entry = {"id": f"{link}#{updated}", "updated": updated, "link": link if group.address else None}
    return _request(context, webhook, kind, moment, entry | serialize_decision(now, group))


def test(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    webhook = _receiver(context)
    return None if webhook is None else _request(context, webhook, "webhook.test", context.subject, {})


def _receiver(context: MessageContext[UnitOfWork]) -> Webhook | None:
    return webhooks.by_key(context.tx, ChannelRef.parse(context.address).channel)


def _request(
    context: MessageContext[UnitOfWork], webhook: Webhook, kind: str, moment: str, data: dict[str, Any]
) -> MessageContent:
    """Without a request where its secret cannot be read: then it is given up, and coordinators hear of that."""
    group, web = people.get_group(context.tx, webhook.group_id), context.registry.web
    url, _, secret = (web.secret(context.tx, webhook.key) if web else "").partition(" ")
    said = _make_inert(
        " ".join(filter(None, (f"{group.name}:", data.get("title", kind), data.get("summary"))))
    )
    text = " ".join(filter(None, (said, data.get("link"))))
    body = json.dumps(
        {"type": kind, "timestamp": moment, "text": text, "data": {"author": group.name, **data}}
    )
    since = datetime.fromisoformat(moment) if data else None
    is_paused = recipients.is_paused(context.tx, group, webhook.key, context.now)
    request = WebhookRequest(url, secret, body, since, is_paused)
    return MessageContent((), group.reader, webhook=request if secret else None)


def _make_inert(text: str) -> str:
    """Keep a chat's incoming webhook from reading mentions or disguised links into members' words."""
    return text.replace("<", "‹").replace(">", "›").replace("@", "@\u200b").replace("](", "]\u200b(")


def check_later(ctx: CommandContext[UnitOfWork], webhook: Webhook) -> None:
    outbox.schedule_job(ctx.tx, CHECK_JOB, webhook.key, ctx.now + CHECK_AFTER)


def added_post(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    webhook = webhooks.by_key(context.tx, context.subject)
    if webhook is None:
        return None
    return MessageContent(
        (Paragraph(format_added_notice(webhook)),), people.get_group(context.tx, webhook.group_id).reader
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
                text = with_group_name(elsewhere, with_label(problem, format_backlog(backlog)))
                listed = make_button(Text("Details"), "webhook", mine.id)
                yield InboxItem(
                    text, make_webhook_buttons(webhook, Resend, Remove), trouble=True, page=listed
                )
