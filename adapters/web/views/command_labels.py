"""Replacement of chat syntax on web pages, where users do not type commands.

A command is shown by its title, and a parameter by the label of its field.
"""

from bot.addresses import ChannelRef
from bot.blocks import Button
from bot.contracts.interactions import Request, RequestSource, SystemActor
from bot.engine.dispatcher import Engine
from bot.errors import CommandError
from bot.framework.commands import GroupScope, Menu, Permission
from bot.framework.params import BoolParam, ChoiceParam
from bot.framework.signature import CommandSignature, Param
from bot.frozen import frozen
from bot.i18n import LazyText, Text, verbatim_text
from bot.parse.tokenizer import tokenize_line
from bot.ports.store import Transaction


def is_command_open_to_visitors(signature: CommandSignature) -> bool:
    """Return whether someone whom the group does not know yet may run a group command."""
    return signature.command.permission is Permission.ANYONE and signature.command.scope is GroupScope.GROUP


def is_join_command(signature: CommandSignature) -> bool:
    """Return whether this is the command for joining a group, which public pages link to."""
    return signature.command.find_menu_item(Menu.PAGES) is not None and not signature.command.list_page_paths()


@frozen
class CommandLabelResolver[T: Transaction]:
    """A resolver of typed commands and parameters to buttons and labels."""

    engine: Engine[T]
    current_command_path: str = ""
    """The command that the page is about, whose parameters are searched first."""
    has_buttons: bool = True
    """Whether the reader can run commands. If not, they are only named."""

    def resolve(self, line: str) -> Button | LazyText | None:
        """Return a button for a command, a label for a `name:value` argument, or None for other text.

        The button's values are as a user would type them.
        """
        if line.startswith("/"):
            return self._resolve_command(line)
        try:
            token, *others = tokenize_line(line)
        except ValueError:  # The line is empty or has an unclosed quote.
            return None
        param = self._find_param(token.name) if token.name and not others else None
        return None if param is None else _format_argument(param, token.value)

    def _resolve_command(self, line: str) -> Button | LazyText | None:
        request = Request("", SystemActor.PUBLIC, ChannelRef("", "", ""), RequestSource.LINE, line=line)
        try:
            parsed = self.engine.parser.parse(request)
        except CommandError:
            return None
        command = parsed.signature.command
        title = (
            command.description
            if is_command_open_to_visitors(parsed.signature)
            else command.title or command.description
        )
        return Button(title, command.path, tuple(parsed.raw_arguments.items())) if self.has_buttons else title

    def _find_param(self, name: str) -> Param | None:
        signatures = self.engine.signatures
        first = (signatures[self.current_command_path],) if self.current_command_path in signatures else ()
        return next(
            (param for signature in (*first, *signatures.values()) if (param := signature.find_param(name))),
            None,
        )


def _format_argument(param: Param, value: str) -> LazyText:
    """Format an argument as its form shows it, with the labels of the field and of the choice."""
    label = param.type.label or verbatim_text(param.name)
    text = verbatim_text(value)
    match param.type:
        case BoolParam(checkbox_label=Text() as tick):
            label = tick
            value = "" if value == "yes" else value
        case ChoiceParam() as kind:
            text = next(
                (choice_label for member, choice_label in kind.labels if member is kind.find_choice(value)),
                text,
            )
        case _:
            pass
    return Text("{label}: {value}", label=label, value=text) if value else label
