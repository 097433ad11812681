"""Buttons that only open something: a form, or a list. On a page they are links, and answers are buttons."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Generic
from urllib.parse import quote, urlencode

from bot.blocks import Button
from bot.engine.dispatcher import Engine
from bot.framework.commands import Menu, NewMenuItem, Scope
from bot.framework.signature import GROUP, CommandSignature
from bot.frozen import frozen
from bot.models.interactions import Reply, Response
from bot.ports import T


@frozen
class LinkButtons(Generic[T]):
    engine: Engine[T]

    def opens(self, button: Button) -> bool:
        """Whether it changes nothing, and answers no question."""
        spec, values = self.engine.specs.get(button.path), dict(button.values)
        if spec is None or spec.command.read_only:
            return spec is not None
        return not values.keys() - {GROUP} and _lacks(spec, values)

    def address(self, button: Button) -> str:
        """Where it leads for somebody who is signed in; empty where it has to be pressed. Things have their keys there,
        which forms do not know."""
        spec, values = self.engine.specs.get(button.path), dict(button.values)
        if spec is None or _lacks(spec, values) is spec.command.read_only:
            return ""
        if not spec.command.read_only and values.keys() - {GROUP} and not _begins(spec, values):
            return ""
        query = f"?{urlencode(values)}" if values else ""
        return f"/ask/{button.path.replace(' ', '.')}{query}"

    def page(self, button: Button, at: str) -> str:
        """The list below `at` that a button shows; empty for other buttons. Things are known there by their short ids,
        and buttons carry keys."""
        spec = self.engine.specs.get(button.path)
        values = {name: value for name, value in button.values if name != GROUP}
        pages = spec.command.list_pages() if spec else []
        if spec is None or not pages or pages[0].endswith("-"):
            return ""
        if any(name not in spec.by_name or spec.by_name[name].is_key for name in values):
            return ""
        query = "&".join(f"{name}={quote(value)}" for name, value in values.items() if value)
        page = pages[0]
        return (at if page == "/" else f"{at}/{page}") + (f"?{query}" if query else "")

    def instead(self, path: str, given: Mapping[str, str], answer: Response) -> str:
        """The page that shows the same as an answer, where the browser should be: that of a thing, of the group, or of
        a list in its head. Empty where there is none."""
        spec = self.engine.specs.get(path)
        if spec is None or not isinstance(answer, Reply) or not answer.accepted or not answer.address:
            return ""
        command, at = spec.command, f"/{answer.address}"
        if answer.entry is not None:
            return f"{at}/{answer.entry.id}"
        if command.scope is Scope.GROUP and (
            command.find_menu_item(Menu.PAGES) or command.list_pages() == ["/"]
        ):
            return self.page(Button(command.description, path, tuple(given.items())), at)
        return ""


def _lacks(spec: CommandSignature, values: Mapping[str, str]) -> bool:
    """Whether a form has to ask for something."""
    return any(param.required and not values.get(param.name) for param in spec.params)


def _begins(spec: CommandSignature, values: Mapping[str, str]) -> bool:
    """Whether these are the values of an entry of **New**."""
    chosen = {name: value for name, value in values.items() if name != GROUP}
    return any(dict(each.values) == chosen for each in spec.command.list_entry_points(NewMenuItem))
