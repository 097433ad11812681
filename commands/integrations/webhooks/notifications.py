"""Webhook events, and notices about webhooks for channels and coordinators.

An event's type says what happened. Its data describe the decision at the time of sending, so that a late
retry never delivers an older state.
"""

import json
from collections.abc import Iterable
from datetime import datetime
from hashlib import sha256
from typing import Final

from bot.addresses import ChannelRef
from bot.blocks import Paragraph
from bot.contracts.interactions import MessageContent, Request, RequestSource, SystemActor
from bot.contracts.webhooks import WebhookRequest
from bot.domain.members import GroupProfile, PersonProfile
from bot.domain.schemas import Schema, WebhookEvent, WebhookGroup
from bot.framework import hooks
from bot.framework.calls import button_for
from bot.framework.context import CommandContext, MessageContext
from bot.framework.inbox import InboxItem, make_version
from bot.framework.registry import Registry
from bot.framework.summaries import DecisionSummary
from bot.i18n import Text
from bot.rendering.formatter import format_plain_text
from bot.system import generate_key
from commands.common.context import Context
from commands.common.delivery import policies
from commands.integrations.webhooks import views
from commands.integrations.webhooks.commands import ListWebhooks, RemoveWebhook, ResendEvents
from storage.groups import groups
from storage.integrations import recipients, webhooks
from storage.integrations.webhooks import Webhook
from storage.members import people
from storage.session import UnitOfWork

DECISION_EVENT_MESSAGE: Final = "webhook event"
"""The message kind of an event. Its subject is the event type, the decision's short id and a timestamp."""
TEST_EVENT_MESSAGE: Final = "webhook test"
"""The message kind of a test event. Its subject is a timestamp."""
DECISION_CREATED_EVENT_TYPE: Final = "decision.created"
DECISION_UPDATED_EVENT_TYPE: Final = "decision.updated"
TEST_EVENT_TYPE: Final = "webhook.test"


WEBHOOK_ADDED_MESSAGE: Final = "webhook added"
"""The message kind that announces a new webhook in the group's channels."""


def find_public_decision_summary(
    registry: Registry[UnitOfWork], tx: UnitOfWork, group: GroupProfile, short_id: str, now: datetime
) -> DecisionSummary | None:
    """Return the summary of a decision as the public would see it, or None if there is none yet."""
    request = Request("", SystemActor.PUBLIC, ChannelRef("", "", ""), RequestSource.PAGE)
    ctx = CommandContext(
        tx=tx,
        now=now,
        request=request,
        person=PersonProfile(None, ""),
        locale=group.locale,
        generate_key=generate_key,
        registry=registry,
        group_or_none=group,
    )
    summaries = (summarize(ctx, short_id) for summarize in registry.get_hooks(hooks.decision_summary_hook))
    return next(filter(None, summaries), None)


def describe_decision(decision: DecisionSummary, group: GroupProfile) -> str:
    """Return a decision's id, question and outcome in one line, in the group's language."""
    item = decision.list_item
    return " ".join((item.short_id, *(format_plain_text(text, group.locale) for text in (item.title, item.text))))


def hash_decision_state(decision: DecisionSummary, group: GroupProfile) -> str:
    """Return a digest that changes with a decision's outcome."""
    state = describe_decision(decision, group), decision.is_adopted
    return sha256(json.dumps(state).encode()).hexdigest()


def render_decision_event(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the HTTP request for a decision event, or return None if the webhook was removed."""
    webhook = _find_webhook(context)
    web = context.registry.web
    if webhook is None:
        return None
    kind, short_id, timestamp = context.subject.split()
    group = people.get_group(context.tx, webhook.group_id)
    summary = find_public_decision_summary(context.registry, context.tx, group, short_id, context.now)
    assert summary is not None, "a decision is never deleted"
    url = f"{web.url}/{group.address}/{short_id}" if web else None
    return _render_request(context, webhook, kind, timestamp, describe_decision(summary, group), url, summary.model)


def render_test_event(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the HTTP request for a test event, or return None if the webhook was removed."""
    webhook = _find_webhook(context)
    return (
        None
        if webhook is None
        else _render_request(context, webhook, TEST_EVENT_TYPE, context.subject, TEST_EVENT_TYPE)
    )


def _find_webhook(context: MessageContext[UnitOfWork]) -> Webhook | None:
    return webhooks.find_by_key(context.tx, context.address.channel)


def _render_request(
    context: MessageContext[UnitOfWork],
    webhook: Webhook,
    kind: str,
    timestamp: str,
    description: str,
    page_url: str | None = None,
    data: Schema | None = None,
) -> MessageContent:
    """Render an event as a message that carries an HTTP request.

    If the webhook's secret cannot be read, the message has no request. It then becomes a dead letter, and
    the coordinators are notified.
    """
    group = people.get_group(context.tx, webhook.group_id)
    web = context.registry.web
    url, _, secret = (web.stored.read_secret(context.tx, webhook.key) if web else "").partition(" ")
    event = WebhookEvent(
        type=kind,
        timestamp=datetime.fromisoformat(timestamp),
        text=" ".join(filter(None, (_defuse_chat_markup(f"{group.name}: {description}"), page_url))),
        group=WebhookGroup(id=group.id, address=group.address, name=group.name),
        url=page_url,
        data=data,
    )
    is_paused = recipients.is_paused(context.tx, group, webhook.key, context.now)
    request = WebhookRequest(url, secret, event.model_dump_json(), event.timestamp if data else None, is_paused)
    return MessageContent((), group.locale, webhook=request if secret else None)


def _defuse_chat_markup(text: str) -> str:
    """Alter mention and link markup, so that a chat's incoming webhook shows members' words as plain text."""
    return text.replace("<", "‹").replace(">", "›").replace("@", "@\u200b").replace("](", "]\u200b(")


def render_added_notice(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the channel message that announces a new webhook, or return None if it was removed."""
    webhook = webhooks.find_by_key(context.tx, context.subject)
    if webhook is None:
        return None
    return MessageContent(
        (Paragraph(views.format_added_notice(webhook)),), people.get_group(context.tx, webhook.group_id).locale
    )


def list_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield an item for each failing webhook that is not paused, in the groups that the caller coordinates."""
    for group in groups.list_joined_groups(ctx.tx, ctx.person_id):
        if not group.is_coordinator:
            continue
        for webhook in webhooks.list_webhooks(ctx.tx, group.group_id):
            backlog = webhooks.get_backlog(ctx.tx, webhook.outbox_address)
            if backlog.is_failing and not recipients.is_paused(
                ctx.tx, people.get_group(ctx.tx, group.group_id), webhook.key, ctx.now
            ):
                details = button_for(Text("Details"), ListWebhooks, group.group_id)
                yield InboxItem(
                    Text("Deliveries to the webhook at {host} keep failing", host=webhook.host),
                    views.make_webhook_buttons(webhook, ResendEvents, RemoveWebhook),
                    news=views.format_delivery_backlog(backlog),
                    key=webhook.key,
                    group_id=group.group_id,
                    version=make_version(backlog.undelivered_count, backlog.failure),
                    policy=policies.URGENT_PROBLEM,
                    open_button=details,
                )
