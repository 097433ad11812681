"""The commands about tokens, as people type them."""

from typing import Annotated, Final

from bot.commands import Command, Line, Menu, Record, Right, Scope
from bot.text import Text
from storage.tokens import Token

KIND: Final = "token"


class List(Command):
    path = "token"
    also = ("token list", "token show", "tokens")
    title = Text("Tokens for other tools")
    about = Text("See which tools can act for you")
    menu = Menu.MORE
    right = Right.ANYONE
    scope = Scope.NONE
    reads = True
    example = "/token"


class Add(Command):
    path = "token add"
    title, submit = Text("New token"), Text("Make token")
    about = Text("Let another tool act for you")
    in_person = True
    right = Right.ANYONE
    scope = Scope.NONE
    example = Text('/token add "Web site"')

    name: Annotated[
        str,
        Line(
            about=Text("which tool it is for"),
            label=Text("Which tool is it for?"),
            hint=Text("It can do all that you can, in all your groups."),
            most=40,
        ),
    ]


class Revoke(Command):
    path = "token revoke"
    also = ("token remove", "token delete")
    title, submit = Text("Revoke token"), Text("Revoke token")
    about = Text("Stop a tool from acting for you")
    asks = Text("Revoke this token? The tool can do nothing for you any more.")
    ends = True
    right = Right.ANYONE
    scope = Scope.NONE
    example = Text('/token revoke "Web site"')

    token: Annotated[Token, Record(KIND, about=Text("which token"), label=Text("Token"), bare=True)]
