"""The query that serves webhooks to pages and to the API."""

from bot.framework.calls import button_for
from bot.framework.permissions import list_allowed_actions
from bot.i18n import Text
from commands.common.context import Context
from commands.integrations.webhooks import selectors
from commands.integrations.webhooks.commands import AddWebhook, ListWebhooks
from commands.integrations.webhooks.schemas import Webhook, WebhookList
from storage.integrations import webhooks


def list_webhooks(ctx: Context, command: ListWebhooks) -> WebhookList:
    """List the group's webhooks with the state of their deliveries."""
    items = []
    for row in webhooks.list_webhooks(ctx.tx, ctx.group.id):
        status = selectors.get_webhook_status(ctx, row)
        items.append(
            Webhook(
                id=row.number,
                host=row.host,
                created_at=row.created_at,
                state=status.state,
                undelivered_events=status.undelivered_count,
                summary=ctx.localize(status.text),
                actions=list_allowed_actions(ctx, status.buttons if ctx.is_coordinator else ()),
            )
        )
    add = button_for(Text("Add webhook"), AddWebhook, ctx.group.id)
    return WebhookList(items=items, actions=list_allowed_actions(ctx, [add]))
