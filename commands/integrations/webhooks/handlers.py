"""Handlers of the webhook commands. Only the host of a webhook's URL is ever shown."""

from bot.blocks import Block, ButtonRow, Heading, Paragraph
from bot.contracts.interactions import Reply
from bot.framework.calls import button_for
from bot.framework.router import CommandRouter
from bot.framework.undo import render_undoable_change
from bot.i18n import Text, verbatim_text
from bot.rendering.phrases import with_label
from commands.common.context import Context
from commands.integrations.webhooks import selectors, services, views
from commands.integrations.webhooks.commands import AddWebhook, ListWebhooks, RemoveWebhook, ResendEvents, SendTestEvent
from storage.integrations import webhooks

router = CommandRouter()


@router.command()
def add_webhook(ctx: Context, command: AddWebhook) -> Reply:
    """Add a webhook, and show its signing secret once."""
    webhook, secret = services.add_webhook(ctx, command.url)
    return views.render_new_webhook(webhook, secret)


@router.command()
def remove_webhook(ctx: Context, command: RemoveWebhook) -> Reply:
    """Remove a webhook."""
    services.delete_webhook(ctx, command.webhook)
    return Reply(render_undoable_change(Text("Removed:"), verbatim_text(command.webhook.host)))


@router.command()
def send_test_event(ctx: Context, command: SendTestEvent) -> Reply:
    """Test a webhook."""
    services.send_test_event(ctx, command.webhook)
    return views.render_delivery_queued_reply(command.webhook)


@router.command()
def resend_undelivered_events(ctx: Context, command: ResendEvents) -> Reply:
    """Retry a webhook's deliveries."""
    services.resend_undelivered_events(ctx, command.webhook)
    return views.render_delivery_queued_reply(command.webhook)


@router.command()
def show_webhook_list(ctx: Context, command: ListWebhooks) -> Reply:
    """List the group's webhooks with their delivery status, and with buttons for coordinators."""
    blocks: list[Block] = [Heading(Text("Webhooks"))]
    group_webhooks = webhooks.list_webhooks(ctx.tx, ctx.group.id)
    for webhook in group_webhooks:
        status = selectors.get_webhook_status(ctx, webhook)
        blocks.append(Paragraph(with_label(Text("{label}:", label=views.format_webhook_name(webhook)), status.text)))
        if ctx.is_coordinator:
            blocks.append(ButtonRow(status.buttons))
    if not group_webhooks:
        blocks.append(Paragraph(Text("This group has no webhooks.")))
    if ctx.is_coordinator:
        blocks.append(ButtonRow((button_for(Text("Add webhook"), AddWebhook, ctx.group.id),)))
    return Reply(tuple(blocks))
