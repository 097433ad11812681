"""Webhook events, and notices about webhooks for channels and coordinators.

An event's type says what happened. Its data describe the decision at the time of sending, so that a late
retry never delivers an older state.
"""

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
"""The message kind of an event. Its subject is the event type, the decision's short id and a timestamp."""
TEST: Final = "webhook test"
"""The message kind of a test event. Its subject is a timestamp."""
MADE, CHANGED, CARRIED_OUT = "decision.made", "decision.changed", "decision.carried_out"
CHECK_AFTER: Final = timedelta(hours=1)


ADDED: Final = "webhook added"
"""The message kind that announces a new webhook in the group's channels."""


def find_public_summary(
    registry: Registry[UnitOfWork], tx: UnitOfWork, group: Group, short: str, at: datetime
) -> DecisionSummary | None:
    """Return the summary of a decision as the public would see it, or None if there is none yet."""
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
    summaries = (summarize(ctx, short) for summarize in registry.get_hooks(hooks.decision_summary))
    return next(filter(None, summaries), None)


def serialize_decision(decision: DecisionSummary, group: Group) -> dict[str, Any]:
    """Return a decision's fields for an event. `title` and `summary` are the same as in the Atom feed."""

    def format_plain(text: LazyText) -> str:
        return format_text(text, group.reader, PlainMarkup())

    return {
        "title": f"{decision.entry.id} {format_plain(decision.entry.title)}",
        "summary": format_plain(decision.entry.text),
        "decision": decision.entry.id,
        "poll": decision.poll,
        "adopted": decision.adopted,
        "progress": decision.progress,
        "parts": dict(decision.parts),
    }


def event(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the HTTP request for a decision event, or return None if the webhook was removed."""
    webhook, web = _receiver(context), context.registry.web
    if webhook is None:
        return None
    kind, short_id, timestamp = context.subject.split()
    group = people.get_group(context.tx, webhook.group_id)
    summary = find_public_summary(context.registry, context.tx, group, short_id, context.now)
    assert summary is not None, "a decision is never deleted"
    link = f"{web.url if web else ''}/{group.address or f'group-{group.id}'}/{short_id}"
    updated = f"{summary.entry.at:%Y-%m-%dT%H:%M:%SZ}"
    entry = {"id": f"{link}#{updated}", "updated": updated, "link": link if group.address else None}
    return _request(context, webhook, kind, timestamp, entry | serialize_decision(summary, group))


def test(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the HTTP request for a test event, or return None if the webhook was removed."""
    webhook = _receiver(context)
    return None if webhook is None else _request(context, webhook, "webhook.test", context.subject, {})


def _receiver(context: MessageContext[UnitOfWork]) -> Webhook | None:
    return webhooks.by_key(context.tx, ChannelRef.parse(context.address).channel)


def _request(
    context: MessageContext[UnitOfWork], webhook: Webhook, kind: str, moment: str, data: dict[str, Any]
) -> MessageContent:
    """Render an event as a message that carries an HTTP request.

    If the webhook's secret cannot be read, the message has no request. It then becomes a dead letter, and
    the coordinators are notified.
    """
    group, web = people.get_group(context.tx, webhook.group_id), context.registry.web
    url, _, secret = (web.secret(context.tx, webhook.key) if web else "").partition(" ")
    description = _make_inert(
        " ".join(filter(None, (f"{group.name}:", data.get("title", kind), data.get("summary"))))
    )
    text = " ".join(filter(None, (description, data.get("link"))))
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
    """Schedule the job that notifies the coordinators if the webhook keeps failing."""
    outbox.schedule_job(ctx.tx, CHECK_JOB, webhook.key, ctx.now + CHECK_AFTER)


def added_post(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the channel message that announces a new webhook, or return None if it was removed."""
    webhook = webhooks.by_key(context.tx, context.subject)
    if webhook is None:
        return None
    return MessageContent(
        (Paragraph(format_added_notice(webhook)),), people.get_group(context.tx, webhook.group_id).reader
    )


def failing(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield an item for each failing webhook that is not paused, in the groups that the caller coordinates."""
    for group in groups.list_for_person(ctx.tx, ctx.person.id or 0):
        for webhook in webhooks.of_group(ctx.tx, group.id) if group.coordinates else ():
            backlog = webhooks.backlog(ctx.tx, webhook.address)
            if backlog.is_failing and not recipients.is_paused(
                ctx.tx, people.get_group(ctx.tx, group.id), webhook.key, ctx.now
            ):
                problem = Text("The webhook to {host} keeps failing.", host=webhook.host)
                other_group_name = groups.get_other_group_name(ctx.tx, ctx.group_or_none, group.id)
                text = with_group_name(other_group_name, with_label(problem, format_backlog(backlog)))
                details = make_button(Text("Details"), "webhook", group.id)
                yield InboxItem(
                    text, make_webhook_buttons(webhook, Resend, Remove), trouble=True, page=details
                )
