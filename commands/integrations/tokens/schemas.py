"""The read models of API tokens."""

from pydantic import AwareDatetime

from bot.domain.schemas import Action, Schema, SinglePage
from storage.integrations.tokens import TokenScope


class Token(Schema):
    """An API token, without its secret."""

    name: str
    scope: TokenScope
    scope_label: str
    expires_at: AwareDatetime
    last_used_at: AwareDatetime | None
    actions: list[Action]


class TokenList(SinglePage[Token]):
    """The caller's API tokens, including expired ones."""

    actions: list[Action]
