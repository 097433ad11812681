"""Declarations of the API token commands."""

from typing import Annotated, Final

from bot.contracts.auth import AuthLevel
from bot.framework.commands import (
    Command,
    Confirm,
    ConfirmWhen,
    FormSpec,
    GroupScope,
    Menu,
    MenuItem,
    Permission,
)
from bot.framework.params import ChoiceParam, EntityParam, IntParam, TextParam
from bot.i18n import Text
from storage.integrations.tokens import ApiToken, TokenScope

TOKEN_ENTITY: Final = "token"  # noqa: S105
DEFAULT_LIFETIME_DAYS: Final = 90
SCOPE_LABELS: Final = {TokenScope.READ: Text("Read only"), TokenScope.WRITE: Text("Read/write")}


class ListTokens(Command):
    path = "token list"
    aliases = ("token", "token show", "tokens")
    title = Text("API tokens")
    description = Text("View your API tokens")
    permission = Permission.ANYONE
    scope = GroupScope.NONE
    read_only = True
    example = "/token list"
    entry_points = (MenuItem(Menu.MANAGE, has_own_page=True),)


class AddToken(Command):
    path = "token add"
    title = Text("New API token")
    description = Text("Create an API token so that an application can act on your behalf")
    min_auth = AuthLevel.VERIFIED
    permission = Permission.ANYONE
    scope = GroupScope.NONE
    example = Text('/token add "Website"')
    form = FormSpec(Text("Create token"), ("scope", "days"))

    name: Annotated[
        str,
        TextParam(
            description=Text("the application that will use the token"),
            label=Text("Application name"),
            max_length=40,
        ),
    ]
    scope_: Annotated[
        TokenScope,
        ChoiceParam(
            description=Text("the access level: read or write"),
            label=Text("Access level"),
            hint=Text("The token works in all your groups, but never has coordinator permissions."),
            choices=TokenScope,
            labels=tuple(SCOPE_LABELS.items()),
        ),
    ] = TokenScope.READ
    days: Annotated[
        int,
        IntParam(
            description=Text("the number of days until the token expires"),
            label=Text("Days until expiry"),
            hint=Text("Leave blank for {days} days.", days=DEFAULT_LIFETIME_DAYS),
            min_value=1,
            max_value=365,
        ),
    ] = DEFAULT_LIFETIME_DAYS


class RevokeToken(Command):
    path = "token revoke"
    aliases = ("token remove", "token delete")
    title = Text("Revoke token")
    description = Text("Revoke an API token")
    permission = Permission.ANYONE
    scope = GroupScope.NONE
    example = Text('/token revoke "Website"')
    form = FormSpec(Text("Revoke token"))
    confirm = Confirm(
        Text("Revoke this token? The application will no longer be able to act on your behalf."),
        when=ConfirmWhen.IMPLICIT | ConfirmWhen.BATCH,
    )

    token: Annotated[
        ApiToken,
        EntityParam(TOKEN_ENTITY, description=Text("the name of the token"), label=Text("Token"), bare=True),
    ]
