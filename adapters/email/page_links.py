"""Links from the titles in emails to an entity's public page, or else to a personal one."""

from __future__ import annotations
import re
from collections.abc import Mapping
from collections.abc import Sequence
from dataclasses import field
from html import escape
from html import unescape
from typing import Final
from typing import NamedTuple
from adapters.common.html.markup import EmailMarkup
from adapters.common.links.signing import LinkClaims
from adapters.common.links.signing import LinkSigner
from bot.addresses import WEB_PLATFORM
from bot.addresses import AccountRef
from bot.addresses import ChannelRef
from bot.addresses import MessageRef
from bot.blocks import Block
from bot.engine.dispatcher import Engine
from bot.errors import CommandError
from bot.framework import visibility
from bot.framework.commands import A_YEAR
from bot.framework.context import CommandContext
from bot.framework.email_updates import GROUP_MARK
from bot.framework.signature import GROUP
from bot.framework.signature import get_signature
from bot.frozen import frozen
from bot.models.interactions import Request
from bot.models.interactions import RequestSource
from bot.models.interactions import UserLocale
from bot.ports import T
from bot.rendering.plain_text import render_plain_text

_OWN_PAGE: Final = re.compile(r'<a href="(/[^"]*)">(.*?)</a>', re.DOTALL)


@frozen
class _Linking(EmailMarkup):
    """Markup that appends the URL to each linked title, and collects the link targets."""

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
    """The command and arguments that show an entity, and whether its page is public."""

    path: str
    given: dict[str, str]
    is_public: bool


def find_page(ctx: CommandContext[T], short: str) -> FoundPage | None:
    """Return the page of the entity with this short id, or None if it is missing or has no page."""
    registry = ctx.registry
    if short.isdecimal():  # A number identifies an annual report.
        report = next(
            handler.command for handler in registry.commands.values() if A_YEAR in handler.command.list_pages()
        )
        arguments = {GROUP: str(ctx.group.id), get_signature(report).params[0].name: short}
        return FoundPage(report.path, arguments, is_public=False)
    if (command := registry.shown_by(short)) is None or short[1:2] != "-":
        return None
    kind, _ = registry.letters[short[0].casefold()]
    try:
        entity = registry.entities[kind].find(ctx, short, False)
    except CommandError:
        return None
    arguments = {GROUP: str(ctx.group.id), get_signature(command).params[0].name: entity.key}
    return FoundPage(
        command.path, arguments, visibility.is_public(registry, ctx.group, kind, entity, ctx.now)
    )


async def title_links(
    engine: Engine[T], links: LinkSigner, account: AccountRef, blocks: Sequence[Block]
) -> dict[str, str]:
    """Return an absolute URL for each linked title in the blocks, keyed by its page path.

    Personal links are restricted to their entity. Otherwise a forwarded email would contain many ways into
    the inbox.
    """
    markup = _Linking()
    render_plain_text(blocks, UserLocale(), buttons=False, markup=markup)
    targets = {
        target
        for target in markup.seen
        if target.channel.platform == WEB_PLATFORM and target.channel.channel[:1] == GROUP_MARK
    }

    def make_urls(tx: T) -> dict[str, str]:
        urls = {}
        for target in targets:
            arguments = {GROUP: target.channel.channel[1:]}
            ctx = engine.make_context(
                tx, Request("", account, ChannelRef.private(account), RequestSource.PRESS), arguments
            )
            if page := find_page(ctx, target.message):
                claims = LinkClaims(account.user, page.path, page.given, is_limited=True)
                public_url = f"{links.url}/{ctx.group.address}/{target.message}"
                urls[_path(target)] = public_url if page.is_public else links.link(claims)
        return urls

    return await engine.store.read(make_urls) if targets else {}


def as_text(blocks: Sequence[Block], reader: UserLocale, urls: Mapping[str, str]) -> str:
    """Render blocks as plain text paragraphs, with each title's URL on a line of its own."""
    parts = (
        render_plain_text((block,), reader, buttons=False, markup=_Linking(urls=urls)) for block in blocks
    )
    text = "\n\n".join(filter(None, parts))
    for url in urls.values():
        text = re.sub(rf" ({re.escape(url)})(?!\S)", r"\n\1", text).replace(f"\n{url} ", f"\n{url}\n")
    return text


def in_html(html: str, urls: Mapping[str, str]) -> str:
    """Replace relative links, which do not work in an email, with their absolute URLs.

    Links that are missing from `urls` are reduced to their text.
    """

    def replace_link(match: re.Match[str]) -> str:
        url = urls.get(unescape(match[1]))
        return f'<a href="{escape(url)}">{match[2]}</a>' if url else match[2]

    return _OWN_PAGE.sub(replace_link, html)
