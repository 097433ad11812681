"""Finding and suggesting a group's webhooks."""

from __future__ import annotations

from collections.abc import Sequence
from urllib.parse import urlsplit

from bot.contracts.interactions import Suggestion
from bot.errors import not_found_error
from bot.framework.calls import button_for
from bot.framework.feature import SuggestionFilter
from bot.i18n import Text
from bot.parse.urls import is_http_url
from commands.common.context import Context
from commands.integrations.webhooks.commands import ListWebhooks
from commands.integrations.webhooks.views import format_webhook_name
from storage.integrations import webhooks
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
        Suggestion(str(webhook.number), format_webhook_name(webhook))
        for webhook in group_webhooks
        if text.casefold() in webhook.host
    ]
