"""What a chat tells people to type, as a page says it: nobody types there. A command is called by its title, and a
parameter by the label of its field."""

from __future__ import annotations

from typing import Generic

from bot.addresses import ChannelRef
from bot.blocks import Button
from bot.engine.dispatcher import Engine
from bot.errors import CommandError
from bot.framework.commands import Menu, Permission, Scope
from bot.framework.params import BoolParam, ChoiceParam
from bot.framework.signature import CommandSignature, Param
from bot.frozen import frozen
from bot.i18n import LazyText, Text, verbatim
from bot.models.interactions import Request, RequestSource, SystemActor
from bot.parse.tokenizer import tokenize
from bot.ports import T


def for_strangers(spec: CommandSignature) -> bool:
    """Whether somebody may do it whom the group does not know yet."""
    return spec.command.permission is Permission.ANYONE and spec.command.scope is Scope.GROUP


def joins(spec: CommandSignature) -> bool:
    """Whether it is how people come into a group: public pages lead to it."""
    return spec.command.find_menu_item(Menu.PAGES) is not None and not spec.command.list_pages()


@frozen
class TypedLines(Generic[T]):
    """`path` is the command that the page is about."""

    engine: Engine[T]
    path: str = ""

    def read(self, line: str) -> Button | LazyText | None:
        """A command as a button, with values as one would type them. None: it is an example of what to write."""
        if line.startswith("/"):
            return self._command(line)
        try:
            word, *others = tokenize(line)
        except ValueError:  # No words, or a quote that does not end.
            return None
        param = self._param(word.name) if word.name and not others else None
        return None if param is None else _named(param, word.value)

    def _command(self, line: str) -> Button | None:
        request = Request("", SystemActor.PUBLIC, ChannelRef("", "", ""), RequestSource.LINE, line=line)
        try:
            ready = self.engine.parser.parse(request)
        except CommandError:
            return None
        command = ready.signature.command
        title = (
            command.description if for_strangers(ready.signature) else command.title or command.description
        )
        return Button(title, command.path, tuple(ready.arguments.items()))

    def _param(self, name: str) -> Param | None:
        specs = self.engine.specs
        first = (specs[self.path],) if self.path in specs else ()
        return next((param for spec in (*first, *specs.values()) if (param := spec.find_param(name))), None)


def _named(param: Param, value: str) -> LazyText:
    """A value as the form shows it: its label, and what was chosen."""
    label, text = param.kind.label or verbatim(param.name), verbatim(value)
    match param.kind:
        case BoolParam(tick=Text() as tick):
            label = tick
            value = "" if value == "yes" else value
        case ChoiceParam() as kind:
            text = next((words for member, words in kind.labels if member is kind.meant(value)), text)
        case _:
            pass
    return Text("{label}: {value}", label=label, value=text) if value else label
