"""Replacement of chat syntax on web pages, where users do not type commands.

A command is shown by its title, and a parameter by the label of its field.
"""

from __future__ import annotations
from typing import Generic
from bot.addresses import ChannelRef
from bot.blocks import Button
from bot.engine.dispatcher import Engine
from bot.errors import CommandError
from bot.framework.commands import Menu
from bot.framework.commands import Permission
from bot.framework.commands import Scope
from bot.framework.params import BoolParam
from bot.framework.params import ChoiceParam
from bot.framework.signature import CommandSignature
from bot.framework.signature import Param
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.i18n import Text
from bot.i18n import verbatim
from bot.models.interactions import Request
from bot.models.interactions import RequestSource
from bot.models.interactions import SystemActor
from bot.parse.tokenizer import tokenize
from bot.ports import T


def for_strangers(spec: CommandSignature) -> bool:
    """Return whether someone whom the group does not know yet may run a group command."""
    return spec.command.permission is Permission.ANYONE and spec.command.scope is Scope.GROUP


def joins(spec: CommandSignature) -> bool:
    """Return whether this is the command for joining a group, which public pages link to."""
    return spec.command.find_menu_item(Menu.PAGES) is not None and not spec.command.list_pages()


@frozen
class TypedLines(Generic[T]):
    """A resolver of typed commands and parameters to buttons and labels."""

    engine: Engine[T]
    path: str = ""
    """The command that the page is about, whose parameters are searched first."""

    def read(self, line: str) -> Button | LazyText | None:
        """Return a button for a command, a label for a `name:value` argument, or None for other text.

        The button's values are as a user would type them.
        """
        if line.startswith("/"):
            return self._command(line)
        try:
            token, *others = tokenize(line)
        except ValueError:  # The line is empty or has an unclosed quote.
            return None
        param = self._param(token.name) if token.name and not others else None
        return None if param is None else _named(param, token.value)

    def _command(self, line: str) -> Button | None:
        request = Request("", SystemActor.PUBLIC, ChannelRef("", "", ""), RequestSource.LINE, line=line)
        try:
            parsed = self.engine.parser.parse(request)
        except CommandError:
            return None
        command = parsed.signature.command
        title = (
            command.description if for_strangers(parsed.signature) else command.title or command.description
        )
        return Button(title, command.path, tuple(parsed.arguments.items()))

    def _param(self, name: str) -> Param | None:
        signatures = self.engine.specs
        first = (signatures[self.path],) if self.path in signatures else ()
        return next(
            (param for signature in (*first, *signatures.values()) if (param := signature.find_param(name))),
            None,
        )


def _named(param: Param, value: str) -> LazyText:
    """Format an argument as its form shows it, with the labels of the field and of the choice."""
    label, text = param.kind.label or verbatim(param.name), verbatim(value)
    match param.kind:
        case BoolParam(tick=Text() as tick):
            label = tick
            value = "" if value == "yes" else value
        case ChoiceParam() as kind:
            text = next(
                (choice_label for member, choice_label in kind.labels if member is kind.meant(value)), text
            )
        case _:
            pass
    return Text("{label}: {value}", label=label, value=text) if value else label
