"""The head of a group: the same over each of its pages, forms and answers. And the page **New**, to which it leads."""

from __future__ import annotations

from collections.abc import Mapping
from urllib.parse import urlencode

from markupsafe import Markup

from adapters.common.html.renderer import Html, Renderer
from adapters.web.views.layout import Navigation
from bot.framework.commands import Menu
from bot.framework.context import CommandContext
from bot.framework.permissions import can_read_pages, to_begin
from bot.framework.signature import GROUP, CommandSignature
from bot.i18n import LazyText, Text, verbatim
from bot.ports import T
from bot.rendering.formatter import sanitize

NEW = "new"
_ORDER = ("decisions", "meetings")
"""These lists stand first."""
_NEW = Markup('<h1>{title}</h1>\n<ul class="menu">{items}</ul>')
_BEGIN = Markup('<li><a href="{to}">{title}</a><small>{about}</small></li>')


def public_head(specs: Mapping[str, CommandSignature], name: str, address: str, terms: str) -> Navigation:
    """For somebody who is not signed in."""
    menu = tuple((f"/{address}/{page}", title) for page, _, title in _lists(specs))
    return Navigation(name, f"/{address}", menu, me=("/in", Text("Sign in")), terms=terms)


def own_head(specs: Mapping[str, CommandSignature], ctx: CommandContext[T]) -> Navigation:
    """For who asks. It names no group that they may not read."""
    group, name = ctx.group_or_none, ctx.person.name
    me: tuple[str, LazyText] = "/inbox", verbatim(name) if name else Text("Inbox")
    if group is None or not can_read_pages(ctx):
        return Navigation(at="/inbox", menu=(), me=me)
    lists = [*_lists(specs), *([(NEW, NEW, Text("New"))] if to_begin(ctx) else [])]
    if group.address:
        menu = tuple((f"/{group.address}/{page}", title) for page, _, title in lists)
        return Navigation(sanitize(group.name), f"/{group.address}", menu, me=me, terms=group.terms)
    menu = tuple((f"/ask/{path.replace(' ', '.')}?{GROUP}={group.id}", title) for _, path, title in lists)
    return Navigation(sanitize(group.name), "/inbox", menu, me=me, terms=group.terms)  # It has no pages.


def _lists(specs: Mapping[str, CommandSignature]) -> list[tuple[str, str, LazyText]]:
    """The page of each, its command, and what it is called."""
    commands = (spec.command for spec in specs.values())
    lists: list[tuple[str, str, LazyText]] = [
        (pages[0], each.path, each.title or each.description)
        for each in commands
        if (pages := each.list_pages()) and each.find_menu_item(Menu.PAGES)
    ]
    return sorted(lists, key=lambda each: _ORDER.index(each[0]) if each[0] in _ORDER else len(_ORDER))


def new_page(ctx: CommandContext[T]) -> tuple[LazyText, Markup]:
    """Its title, and what the person can begin: each leads to its form."""
    group, say = ctx.group, Renderer(reader=ctx.locale).say
    title, items = Text("New in {group}", group=group.name), []
    for path, begin in to_begin(ctx):
        values = begin.values if group.address else (*group.mark, *begin.values)
        to = f"/{group.address}/ask/" if group.address else "/ask/"
        to += path.replace(" ", ".") + (f"?{urlencode(values)}" if values else "")
        items.append(_BEGIN.format(to=to, title=Html(say(begin.title)), about=Html(say(begin.description))))
    return title, _NEW.format(title=Html(say(title)), items=Markup().join(items))
