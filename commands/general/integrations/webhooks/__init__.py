"""Outgoing webhooks, which tell other tools when a decision is made, changed or implemented."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.feature import Feature, Handler, Job, Lookup, MessageType
from bot.i18n import Text
from commands.general.integrations.webhooks import commands, handlers, jobs, lookup, notifications
from storage.integrations import webhooks
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="webhook",
    description=Text("other tools that hear of decisions"),
    commands=(
        Handler(commands.ListWebhooks, handlers.list_webhooks),
        Handler(commands.AddWebhook, handlers.add_webhook),
        Handler(commands.SendTestEvent, handlers.send_test_event),
        Handler(commands.ResendEvents, handlers.resend_events),
        Handler(commands.RemoveWebhook, handlers.remove_webhook),
    ),
    jobs=(
        Job(webhooks.COMPARE_JOB, None, jobs.enqueue_decision_events),
        Job(commands.CHECK_JOB, None, jobs.check_webhook),
    ),
    entities=(
        Lookup(
            commands.WEBHOOK_ENTITY,
            lookup.get_webhook,
            lookup.suggest_webhooks,
            lambda webhook: str(webhook.number),
        ),
    ),
    messages=(
        MessageType(notifications.ADDED_MESSAGE, notifications.render_added_notice),
        MessageType(notifications.EVENT_MESSAGE, notifications.render_event),
        MessageType(notifications.TEST_MESSAGE, notifications.render_test_event),
    ),
    hooks=(hooks.inbox(notifications.list_inbox_items, precheck=(webhooks.INBOX_QUERY,)),),
    audit={
        "webhook.added": Text("Webhook added"),
        "webhook.removed": Text("Webhook removed"),
        handlers.MANUAL_SEND_AUDIT_KIND: Text("Webhook sent by hand"),
    },
)
