"""Finding and suggesting the caller's API tokens."""

from collections.abc import Sequence

from bot.contracts.form_fields import Suggestion
from bot.errors import not_found_error
from bot.framework.calls import button_for
from bot.framework.feature import SuggestionFilter
from bot.i18n import Text, verbatim_text
from bot.normalize import normalize_name
from commands.common.context import Context
from commands.integrations.tokens.commands import ListTokens
from storage.db.normalize import filter_matches
from storage.integrations import tokens
from storage.integrations.tokens import ApiToken


def list_own_tokens(ctx: Context) -> list[ApiToken]:
    """List the caller's API tokens, including expired ones."""
    return [] if ctx.person.id is None else tokens.list_tokens(ctx.tx, ctx.person.id)


def get_token(ctx: Context, text: str, *, is_key: bool) -> ApiToken:
    """Return the caller's token with this name, or with this key if `is_key` is true.

    Raises:
        CommandError: The caller has no such token.
    """
    for token in list_own_tokens(ctx):
        is_match = token.key == text if is_key else normalize_name(token.name) == normalize_name(text)
        if is_match:
            return token
    raise not_found_error(Text("No API token with that name was found."), button_for(Text("API tokens"), ListTokens))


def suggest_tokens(ctx: Context, text: str, is_eligible: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the caller's tokens whose names match the text."""
    matches = filter_matches(list_own_tokens(ctx), text, is_eligible, lambda token: token.name)
    return [Suggestion(token.name, verbatim_text(token.name)) for token in matches]
