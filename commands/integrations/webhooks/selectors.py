"""Finding and suggesting a group's webhooks, and reading the state of their deliveries."""

from collections.abc import Sequence
from typing import Literal, NamedTuple
from urllib.parse import urlsplit

from bot.blocks import Button
from bot.contracts.form_fields import Suggestion
from bot.errors import not_found_error
from bot.framework.calls import button_for
from bot.framework.feature import SuggestionFilter
from bot.framework.modules import module_off_error
from bot.i18n import LazyText, Text
from bot.parse.urls import is_http_url
from commands.common.context import Context
from commands.integrations.webhooks import views
from commands.integrations.webhooks.commands import (
    WEBHOOKS_MODULE,
    ListWebhooks,
    RemoveWebhook,
    ResendEvents,
    SendTestEvent,
)
from storage.integrations import recipients, webhooks
from storage.integrations.webhooks import Webhook


def get_webhook(ctx: Context, text: str, *, is_key: bool) -> Webhook:
    """Return the webhook with this host, URL or number, or with this key if `is_key` is true.

    Raises:
        CommandError: No webhook matches, or several do.
    """
    host = (urlsplit(text).hostname or "") if is_http_url(text) else text.casefold().rstrip(".")
    group_webhooks = webhooks.list_webhooks(ctx.tx, ctx.group.id)
    matches = [
        webhook
        for webhook in group_webhooks
        if (webhook.key == text if is_key else host in (webhook.host, str(webhook.number)))
    ]
    if len(matches) != 1:
        list_button = button_for(Text("Webhooks"), ListWebhooks, ctx.group.id)
        raise not_found_error(Text("Which webhook do you mean? Enter its number."), list_button)
    return matches[0]


def suggest_webhooks(ctx: Context, text: str, is_eligible: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the group's webhooks whose host contains the text."""
    group_webhooks = webhooks.list_webhooks(ctx.tx, ctx.group.id)
    return [
        Suggestion(str(webhook.number), views.format_webhook_name(webhook))
        for webhook in group_webhooks
        if text.casefold() in webhook.host
    ]


class WebhookStatus(NamedTuple):
    """The state of a webhook's deliveries, with its description and a coordinator's buttons."""

    state: Literal["active", "failing", "paused"]
    undelivered_count: int
    text: LazyText
    buttons: tuple[Button, ...]


def get_webhook_status(ctx: Context, webhook: Webhook) -> WebhookStatus:
    """Return how a webhook's deliveries are going, and what a coordinator can do about it."""
    backlog = webhooks.get_backlog(ctx.tx, webhook.outbox_address)
    if WEBHOOKS_MODULE not in ctx.group.modules:
        off = module_off_error(ctx, ctx.registry.modules[WEBHOOKS_MODULE])
        buttons = *off.remedies, *views.make_webhook_buttons(webhook, RemoveWebhook)
        return WebhookStatus("paused", backlog.undelivered_count, off.text, buttons)
    if recipients.is_paused(ctx.tx, ctx.group, webhook.key, ctx.now):
        buttons = views.make_recipient_list_button(webhook), *views.make_webhook_buttons(webhook, RemoveWebhook)
        return WebhookStatus("paused", backlog.undelivered_count, views.PAUSED_TEXT, buttons)
    return WebhookStatus(
        "failing" if backlog.is_failing else "active",
        backlog.undelivered_count,
        views.format_delivery_backlog(backlog),
        views.make_webhook_buttons(
            webhook, ResendEvents if backlog.undelivered_count else SendTestEvent, RemoveWebhook
        ),
    )
