"""Module."""

from __future__ import annotations

from collections.abc import Sequence
from urllib.parse import urlsplit

from bot.blocks import make_button
from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter
from bot.i18n import Text
from bot.models.interactions import Suggestion
from bot.parse.urls import is_public_url
from commands.general.integrations.webhooks.commands import List
from commands.general.integrations.webhooks.views import format_webhook_name
from storage.integrations import webhooks
from storage.integrations.webhooks import Webhook
from storage.session import UnitOfWork


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Webhook:
    host = (urlsplit(typed).hostname or "") if is_public_url(typed) else typed.casefold().rstrip(".")
    every = webhooks.of_group(ctx.tx, ctx.group.id)
    found = [
        each for each in every if (each.key == typed if is_key else host in (each.host, str(each.number)))
    ]
    if len(found) != 1:
        look = make_button(Text("Webhooks"), List.path, ctx.group.id)
        raise not_found(Text("Which webhook do you mean? Write its number."), look)
    return found[0]


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    every = webhooks.of_group(ctx.tx, ctx.group.id)
    return [
        Suggestion(str(each.number), format_webhook_name(each))
        for each in every
        if typed.casefold() in each.host
    ]
