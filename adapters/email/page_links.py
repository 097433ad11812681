"""Titles in e-mails are links: to the public page of their thing, or else the reader's own."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import field
from html import escape, unescape
from typing import Final, NamedTuple

from adapters.common.html.markup import EmailMarkup
from adapters.common.links.signing import LinkClaims, LinkSigner
from bot.addresses import WEB_PLATFORM, AccountRef, ChannelRef, MessageRef
from bot.blocks import Block
from bot.engine.dispatcher import Engine
from bot.errors import CommandError
from bot.framework import visibility
from bot.framework.commands import A_YEAR
from bot.framework.context import CommandContext
from bot.framework.email_updates import GROUP_MARK
from bot.framework.signature import GROUP, get_signature
from bot.frozen import frozen
from bot.models.interactions import Request, RequestSource, UserLocale
from bot.ports import T
from bot.rendering.plain_text import render_plain_text

_OWN_PAGE: Final = re.compile(r'<a href="(/[^"]*)">(.*?)</a>', re.DOTALL)


@frozen
class _Linking(EmailMarkup):
    """Writes the address behind each title. `seen` gathers where they lead."""

    urls: Mapping[str, str] = field(default_factory=dict)
    seen: list[MessageRef] = field(default_factory=list)

    def link(self, written: str, to: MessageRef | str) -> str:
        if isinstance(to, str):
            return EmailMarkup.link(self, written, to)
        self.seen.append(to)
        url = self.urls.get(_path(to))
        return f"{written} {url}" if url else written


def _path(to: MessageRef) -> str:
    return "/".join(("", *filter(None, (to.channel.channel, to.message))))


class FoundPage(NamedTuple):
    """The command that shows a thing, and its values."""

    path: str
    given: dict[str, str]
    is_public: bool


def find_page(ctx: CommandContext[T], short: str) -> FoundPage | None:
    """Of the thing with this short id. None where there is no such thing, or it has no page."""
    registry = ctx.registry
    if short.isdecimal():  # The report of a year.
        report = next(
            each.command for each in registry.commands.values() if A_YEAR in each.command.list_pages()
        )
        given = {GROUP: str(ctx.group.id), get_signature(report).params[0].name: short}
        return FoundPage(report.path, given, is_public=False)
    if (command := registry.shown_by(short)) is None or short[1:2] != "-":
        return None
    kind, _ = registry.letters[short[0].casefold()]
    try:
        thing = registry.entities[kind].find(ctx, short, False)
    except CommandError:
        return None
    given = {GROUP: str(ctx.group.id), get_signature(command).params[0].name: thing.key}
    return FoundPage(command.path, given, visibility.is_public(registry, ctx.group, kind, thing, ctx.now))


async def title_links(
    engine: Engine[T], links: LinkSigner, account: AccountRef, blocks: Sequence[Block]
) -> dict[str, str]:
    """The whole address for each title that `bot.framework.email_updates.link_title` made, by the path that
    pages would give it. A personal
    one never opens more than its thing: else a forwarded e-mail would hold many keys to the inbox."""
    markup = _Linking()
    render_plain_text(blocks, UserLocale(), buttons=False, markup=markup)
    titles = {
        to
        for to in markup.seen
        if to.channel.platform == WEB_PLATFORM and to.channel.channel[:1] == GROUP_MARK
    }

    def look(tx: T) -> dict[str, str]:
        urls = {}
        for to in titles:
            given = {GROUP: to.channel.channel[1:]}
            ctx = engine.make_context(
                tx, Request("", account, ChannelRef.private(account), RequestSource.PRESS), given
            )
            if found := find_page(ctx, to.message):
                own = LinkClaims(account.user, found.path, found.given, is_limited=True)
                public = f"{links.url}/{ctx.group.address}/{to.message}"
                urls[_path(to)] = public if found.is_public else links.link(own)
        return urls

    return await engine.store.read(look) if titles else {}


def as_text(blocks: Sequence[Block], reader: UserLocale, urls: Mapping[str, str]) -> str:
    """Each block is a paragraph, and each link has a line of its own."""
    parts = (
        render_plain_text((block,), reader, buttons=False, markup=_Linking(urls=urls)) for block in blocks
    )
    text = "\n\n".join(filter(None, parts))
    for url in urls.values():
        text = re.sub(rf" ({re.escape(url)})(?!\S)", r"\n\1", text).replace(f"\n{url} ", f"\n{url}\n")
    return text


def in_html(html: str, urls: Mapping[str, str]) -> str:
    """Pages link by paths, which lead nowhere from an e-mail. Without a whole address only their words stay."""

    def whole(link: re.Match[str]) -> str:
        url = urls.get(unescape(link[1]))
        return f'<a href="{escape(url)}">{link[2]}</a>' if url else link[2]

    return _OWN_PAGE.sub(whole, html)
