"""Everything that this feature registers with the engine."""

from bot.framework import hooks
from bot.framework.audit_kinds import OrdinaryAct
from bot.framework.feature import EntityLookup, Feature, OutboxMessageType, handle_job
from bot.framework.modules import Module
from bot.framework.params import EmptyState
from bot.framework.resources import Query, WebhookEventType
from bot.framework.router import collect_handlers
from bot.i18n import Text
from commands.integrations.webhooks import commands, handlers, jobs, notifications, resources, selectors, services
from storage.audit_kinds import WebhookAudit
from storage.integrations import webhooks
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="webhook",
    description=Text("Webhooks that send decisions to other applications"),
    modules=(
        Module(
            name=commands.WEBHOOKS_MODULE,
            title=Text("Webhooks"),
            description=Text("Send decisions to other applications."),
            features=("webhook",),
            starts=(commands.AddWebhook,),
            record_queries=webhooks.RECORD_QUERIES,
        ),
    ),
    commands=collect_handlers(handlers.router),
    resources=(
        Query("webhooks", commands.ListWebhooks, resources.list_webhooks),
        WebhookEventType(notifications.TEST_EVENT_TYPE, "A coordinator sent a test. Its data is null."),
    ),
    jobs=(
        handle_job(webhooks.DECISION_CHANGE_CHECK_JOB, jobs.enqueue_decision_events),
        handle_job(services.CHECK_DELIVERY_JOB, jobs.check_webhook_delivery),
    ),
    entity_lookups=(
        EntityLookup(
            commands.WEBHOOK_ENTITY,
            selectors.get_webhook,
            selectors.suggest_webhooks,
            lambda webhook: str(webhook.number),
            empty_state=EmptyState(Text("This group has no webhooks."), "webhook add"),
        ),
    ),
    message_types=(
        OutboxMessageType(notifications.WEBHOOK_ADDED_MESSAGE, notifications.render_added_notice),
        OutboxMessageType(notifications.DECISION_EVENT_MESSAGE, notifications.render_decision_event),
        OutboxMessageType(notifications.TEST_EVENT_MESSAGE, notifications.render_test_event),
    ),
    hooks=(hooks.make_inbox_hook(notifications.list_inbox_items, precheck=(webhooks.WEBHOOK_INBOX_QUERY,)),),
    audit_kinds={
        WebhookAudit.ADDED: OrdinaryAct(Text("Webhook added")),
        WebhookAudit.REMOVED: OrdinaryAct(Text("Webhook removed")),
        WebhookAudit.TESTED: OrdinaryAct(Text("Event sent to a webhook manually")),
    },
)
