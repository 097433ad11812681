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
        Handler(commands.List, handlers.list_webhooks),
        Handler(commands.Add, handlers.add),
        Handler(commands.Test, handlers.send_test),
        Handler(commands.Resend, handlers.resend),
        Handler(commands.Remove, handlers.remove),
    ),
    jobs=(
        Job(webhooks.COMPARE, None, jobs.enqueue_decision_events),
        Job(commands.CHECK_JOB, None, jobs.check_webhook),
    ),
    entities=(Lookup(commands.WEBHOOK, lookup.find, lookup.suggest, lambda webhook: str(webhook.number)),),
    messages=(
        MessageType(notifications.ADDED, notifications.added_post),
        MessageType(notifications.EVENT, notifications.event),
        MessageType(notifications.TEST, notifications.test),
    ),
    hooks=(hooks.inbox(notifications.failing, precheck=(webhooks.OF_COORDINATORS,)),),
    audit={
        "webhook.added": Text("Webhook added"),
        "webhook.removed": Text("Webhook removed"),
        handlers.TRIED: Text("Webhook sent by hand"),
    },
)
