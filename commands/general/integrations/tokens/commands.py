"""The commands about tokens, as people type them."""

from typing import Annotated, Final

from bot.framework.commands import (
    ChoiceParam,
    Command,
    EntityParam,
    IntParam,
    Menu,
    Permission,
    Scope,
    TextParam,
)
from bot.i18n import Text
from bot.models.auth import AuthLevel
from storage.integrations.tokens import Token, TokenScope

KIND: Final = "token"
SCOPE_LABELS: Final = {TokenScope.READ: Text("Read only"), TokenScope.WRITE: Text("Read and write")}


class List(Command):
    path = "token"
    aliases = ("token list", "token show", "tokens")
    title = Text("Tokens for other tools")
    description = Text("See which tools can act for you")
    menu = Menu.MORE
    permission = Permission.ANYONE
    scope = Scope.NONE
    read_only = True
    example = "/token"


class Add(Command):
    path = "token add"
    title, submit = Text("New token"), Text("Make token")
    description = Text("Let another tool act for you")
    min_auth = AuthLevel.SESSION
    permission = Permission.ANYONE
    scope = Scope.NONE
    form = ("scope", "days")
    example = Text('/token add "Web site"')

    name: Annotated[
        str,
        TextParam(
            description=Text("which tool it is for"),
            label=Text("Which tool is it for?"),
            max_length=40,
        ),
    ]
    scope_: Annotated[
        TokenScope,
        ChoiceParam(
            description=Text("read, or write"),
            label=Text("What can it do?"),
            hint=Text("It works in all your groups. It never acts as a coordinator."),
            choices=TokenScope,
            labels=tuple(SCOPE_LABELS.items()),
        ),
    ] = TokenScope.READ
    days: Annotated[
        int,
        IntParam(
            description=Text("days until it expires"),
            label=Text("Days until it expires"),
            hint=Text("Leave it empty for 90 days."),
            min_value=1,
            max_value=365,
        ),
    ] = 90


class Revoke(Command):
    path = "token revoke"
    aliases = ("token remove", "token delete")
    title, submit = Text("Revoke token"), Text("Revoke token")
    description = Text("Stop a tool from acting for you")
    asks = Text("Revoke this token? The tool can do nothing for you any more.")
    ends = True
    permission = Permission.ANYONE
    scope = Scope.NONE
    example = Text('/token revoke "Web site"')

    token: Annotated[
        Token, EntityParam(KIND, description=Text("which token"), label=Text("Token"), bare=True)
    ]
