"""The navigation shared by all of a group's pages, and the "New" page that it links to."""

from __future__ import annotations
from collections.abc import Mapping
from urllib.parse import urlencode
from markupsafe import Markup
from adapters.common.html.renderer import Html
from adapters.common.html.renderer import Renderer
from adapters.web.views.layout import Navigation
from bot.framework.commands import Menu
from bot.framework.context import CommandContext
from bot.framework.permissions import can_read_pages
from bot.framework.permissions import to_begin
from bot.framework.signature import GROUP
from bot.framework.signature import CommandSignature
from bot.i18n import LazyText
from bot.i18n import Text
from bot.i18n import verbatim
from bot.ports import T
from bot.rendering.formatter import sanitize

NEW = "new"
_ORDER = ("decisions", "meetings")
"""The lists that come first in the menu."""
_NEW = Markup('<h1>{title}</h1>\n<ul class="menu">{items}</ul>')
_BEGIN = Markup('<li><a href="{to}">{title}</a><small>{about}</small></li>')


def public_head(specs: Mapping[str, CommandSignature], name: str, address: str, terms: str) -> Navigation:
    """Build a group's navigation for a visitor who is not signed in."""
    menu = tuple((f"/{address}/{page}", title) for page, _, title in _lists(specs))
    return Navigation(name, f"/{address}", menu, me=("/in", Text("Sign in")), terms=terms)


def own_head(specs: Mapping[str, CommandSignature], ctx: CommandContext[T]) -> Navigation:
    """Build the navigation for the context's user. It omits a group that they may not read."""
    group, name = ctx.group_or_none, ctx.person.name
    account_link: tuple[str, LazyText] = "/inbox", verbatim(name) if name else Text("Inbox")
    if group is None or not can_read_pages(ctx):
        return Navigation(at="/inbox", menu=(), me=account_link)
    lists = [*_lists(specs), *([(NEW, NEW, Text("New"))] if to_begin(ctx) else [])]
    if group.address:
        menu = tuple((f"/{group.address}/{page}", title) for page, _, title in lists)
        return Navigation(sanitize(group.name), f"/{group.address}", menu, me=account_link, terms=group.terms)
    menu = tuple((f"/ask/{path.replace(' ', '.')}?{GROUP}={group.id}", title) for _, path, title in lists)
    # A group without an address has no home page.
    return Navigation(sanitize(group.name), "/inbox", menu, me=account_link, terms=group.terms)


def _lists(specs: Mapping[str, CommandSignature]) -> list[tuple[str, str, LazyText]]:
    """List the page name, command path and title of each list in the menu."""
    commands = (signature.command for signature in specs.values())
    lists: list[tuple[str, str, LazyText]] = [
        (pages[0], command.path, command.title or command.description)
        for command in commands
        if (pages := command.list_pages()) and command.find_menu_item(Menu.PAGES)
    ]
    return sorted(lists, key=lambda entry: _ORDER.index(entry[0]) if entry[0] in _ORDER else len(_ORDER))


def new_page(ctx: CommandContext[T]) -> tuple[LazyText, Markup]:
    """Return the "New" page's title, and its HTML with a link to each form that the user can start."""
    group, render = ctx.group, Renderer(reader=ctx.locale).say
    title, items = Text("New in {group}", group=group.name), []
    for path, entry in to_begin(ctx):
        values = entry.values if group.address else (*group.mark, *entry.values)
        url = f"/{group.address}/ask/" if group.address else "/ask/"
        url += path.replace(" ", ".") + (f"?{urlencode(values)}" if values else "")
        items.append(
            _BEGIN.format(to=url, title=Html(render(entry.title)), about=Html(render(entry.description)))
        )
    return title, _NEW.format(title=Html(render(title)), items=Markup().join(items))
