"""What receivers hear, and when. An event says what happened. Its data say how the decision stands when it is sent, so
a late try never brings back an older state."""

from __future__ import annotations

import json
from datetime import datetime, timedelta
from hashlib import sha256
from typing import Any, Final

from bot.addresses import ChannelRef
from bot.framework.feature import CommandContext, MessageContext, Registry
from bot.framework.summaries import DecisionSummary
from bot.i18n import LazyText
from bot.models.audit_chain import format_timestamp
from bot.models.interactions import MessageContent, Reply, Request, RequestSource, SystemActor
from bot.models.members import Group, Person
from bot.models.webhooks import WebhookRequest
from bot.rendering.formatter import PlainMarkup, format_text
from bot.system import generate_key
from commands.general.integrations.webhooks.commands import Check, Compare
from storage.account import delivery_log
from storage.engine import outbox
from storage.integrations import recipients, webhooks
from storage.integrations.webhooks import Webhook
from storage.members import people
from storage.session import UnitOfWork

EVENT, TEST = "webhook event", "webhook test"
"""Kinds of messages. The subject of an event has its type, its decision and its moment; that of a test its moment."""
MADE, CHANGED, CARRIED_OUT = "decision.made", "decision.changed", "decision.carried_out"
CHECK_AFTER: Final = timedelta(hours=1)


def compare(ctx: CommandContext[UnitOfWork], command: Compare) -> Reply:
    """Plans an event for each receiver that knows the decision otherwise than it is now."""
    group_id, _, short = command.decision.partition("/")
    tx, group = ctx.tx, people.get_group(ctx.tx, int(group_id))
    people.lock_group(tx, group.id)
    now = _summary(ctx.registry, tx, group, short, ctx.now)
    if now is None:  # Other parts wait for their outcome.
        return Reply(())
    digest = sha256(json.dumps(_state(now, group)).encode()).hexdigest()
    for webhook in webhooks.of_group(tx, group.id):
        before = webhooks.heard(tx, webhook.key, short)
        is_new = before is None and now.entry.at >= webhook.since
        is_public = group.was_public(now.asked_at)
        if before.digest == digest if before else not (is_new or is_public):
            continue
        is_carried_out = now.is_done and not (before and before.is_done)
        kind = MADE if is_new else CARRIED_OUT if is_carried_out else CHANGED
        webhooks.hear(tx, webhook.key, short, digest, is_done=now.is_done)
        outbox.enqueue_message(
            tx, EVENT, f"{kind} {short} {format_timestamp(ctx.now)}", webhook.address, ctx.now
        )
        check_later(ctx, webhook)
    return Reply(())


def _summary(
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
    told = (each.overview.decision(ctx, short) for each in registry.features if each.overview.decision)
    return next(filter(None, told), None)


def _state(decision: DecisionSummary, group: Group) -> dict[str, Any]:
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
    now = _summary(context.registry, context.tx, group, short, context.now)
    assert now is not None, "a decision is never deleted"
    link = f"{web.url if web else ''}/{group.address or f'group-{group.id}'}/{short}"
    updated = f"{now.entry.at:%Y-%m-%dT%H:%M:%SZ}"
    entry = {"id": f"{link}#{updated}", "updated": updated, "link": link if group.address else None}
    return _request(context, webhook, kind, moment, entry | _state(now, group))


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


# When a receiver keeps failing


def check_later(ctx: CommandContext[UnitOfWork], webhook: Webhook) -> None:
    outbox.schedule_job(ctx.tx, Check.path, webhook.key, ctx.now + CHECK_AFTER)


def check(ctx: CommandContext[UnitOfWork], command: Check) -> Reply:
    webhook = webhooks.by_key(ctx.tx, command.webhook)
    if webhook is None:
        return Reply(())
    backlog = webhooks.backlog(ctx.tx, webhook.address)
    if backlog.is_failing:
        delivery_log.wake_coordinators(ctx.tx, webhook.group_id, ctx.now, urgent=True)
    elif backlog.waiting:
        outbox.cancel_jobs(ctx.tx, Check.path, webhook.key)
        check_later(ctx, webhook)
    return Reply(())
