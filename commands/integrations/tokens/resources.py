"""The query that serves API tokens to pages and to the API."""

from functools import partial

from bot.framework.calls import button_for
from bot.framework.resources import Query, make_action
from bot.i18n import Text
from commands.common.context import Context
from commands.integrations.tokens.commands import SCOPE_LABELS, AddToken, ListTokens, RevokeToken
from commands.integrations.tokens.schemas import Token, TokenList
from commands.integrations.tokens.selectors import list_own_tokens


def list_tokens(ctx: Context, command: ListTokens) -> TokenList:
    """List the caller's API tokens."""
    items = [
        Token(
            name=token.name,
            scope=token.scope,
            scope_label=ctx.localize(SCOPE_LABELS[token.scope]),
            expires_at=token.expires_at,
            last_used_at=token.last_used_at,
            actions=[make_action(button_for(Text("Revoke token"), partial(RevokeToken, token=token)), ctx.localize)],
        )
        for token in list_own_tokens(ctx)
    ]
    return TokenList(items=items, actions=[make_action(button_for(Text("New API token"), AddToken), ctx.localize)])


RESOURCES = (Query("/me/tokens", ListTokens, list_tokens),)
