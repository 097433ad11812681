"""A personal link is no master key: e-mails get forwarded. The first form that is sent with it signs that browser in.
From then on it opens only what it is about. Opening it changes nothing: scanners open links, and send no forms."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from hashlib import sha256
from typing import Generic

from adapters.common.links.signing import LIFETIMES, LinkClaims, LinkPurpose
from bot.blocks import Block, Button, ListItem
from bot.engine.dispatcher import ENGINE_PATHS
from bot.engine.platform import Services
from bot.errors import CommandError
from bot.framework import drafts
from bot.framework.buttons import NO, PICK
from bot.framework.commands import Permission
from bot.framework.params import EntityParam
from bot.framework.payloads import KEY_MARK
from bot.framework.signature import GROUP, CommandSignature
from bot.models.interactions import Request
from bot.parse.parser import unpack_menu_choice
from bot.ports import ENDING, T


def things_in(buttons: Iterable[Button], specs: Mapping[str, CommandSignature]) -> str:
    """`Pass.description` for a link to the inbox, in an e-mail with these buttons."""
    named = (_things(specs[each.path], dict(each.values)) for each in buttons if each.path in specs)
    return " ".join(sorted(set[str]().union(*named)))


def _things(spec: CommandSignature, given: Mapping[str, str]) -> set[str]:
    """A short hash for each poll, action or other thing that a command names. A part goes with its whole."""
    records = (
        param.name for param in spec.params if isinstance(param.kind, EntityParam) and param.name != GROUP
    )
    keys = (given[name].removeprefix(KEY_MARK).partition(".")[0] for name in records if given.get(name))
    return {_hash(given, key) for key in keys}


def _about(spec: CommandSignature, given: Mapping[str, str]) -> set[str]:
    """Its things. If it names none: this very command, with these parameters."""
    return _things(spec, given) or {_hash(given, f"{spec.path} {sorted(given)}")}


def _hash(given: Mapping[str, str], what: str) -> str:
    return sha256(f"{given.get(GROUP, '').removeprefix(KEY_MARK)} {what}".encode()).hexdigest()[:8]


class LinkScope(Generic[T]):
    def __init__(self, services: Services[T]) -> None:
        self._engine, self._vault, self._clock = services.engine, services.vault, services.clock

    def opened(self, link: LinkClaims, mark: str, made: datetime) -> LinkClaims:
        """The pass of the page that a link opens. One that proves an address has done so once it was used."""
        spec, about = self._engine.specs.get(link.path), link.about
        if spec is not None:
            about = " ".join(sorted((_things if link.mail else _about)(spec, link.given)))
        ends = made + LIFETIMES[LinkPurpose.LINK] + timedelta(days=link.more) + LIFETIMES[LinkPurpose.PAGE]
        return replace(link, by_link=True, opened=mark, about=about, ends=f"{ends:%Y%m%d}")

    async def is_limited(self, page: LinkClaims, session: LinkClaims | None) -> bool:
        """Whether this page opens only what its link is about. It may be sent twice, as the first one."""
        if not page.by_link or (session is not None and session.user == page.user):
            return False
        return page.is_limited or any(
            key != page.key for key in (await self._vault.all(_space(page))).values()
        )

    async def was_used(self, page: LinkClaims) -> bool:
        """Whether a form was sent with the link of this page."""
        return bool(await self._vault.all(_space(page)))

    async def use(self, page: LinkClaims) -> None:
        """A form was sent from this page. We remember that as long as its link lives, or the account."""
        if page.by_link and not await self.was_used(page):
            await self._vault.put(_space(page), str(page.account), page.key)

    async def allows(self, page: LinkClaims, request: Request) -> bool:
        """Whether a request names nothing but what the link of this page is about."""
        if request.path == NO:
            return True
        meant = await self.meant(request)
        return meant is not None and self._is_about(page, meant.path, meant.given)

    async def meant(self, request: Request) -> Request | None:
        """With the command and the values that the engine goes on with: of a menu, or of a draft. None where it
        cannot."""
        try:
            request = unpack_menu_choice(request) if request.path == PICK else request
        except CommandError:
            return None
        if request.path not in ENGINE_PATHS and not request.draft:
            return request
        key, who, now = request.draft or request.given.get("draft", ""), str(request.actor), self._clock.now()
        draft = await self._engine.store.read(lambda tx: tx.draft(key, who, now))
        if draft is None:
            return None
        is_button = request.path in ENGINE_PATHS
        return drafts.reopened(request, draft, key) if is_button else drafts.continued(request, draft)

    def of_inbox(self, page: LinkClaims, blocks: Iterable[Block]) -> tuple[Block, ...]:
        """What waits there and stood in the e-mail."""

        def limited(entry: ListItem) -> ListItem:
            buttons = (each for each in entry.buttons if self._is_about(page, each.path, dict(each.values)))
            return replace(entry, buttons=tuple(buttons), address="", shown_by=None)

        entries = (limited(block) for block in blocks if isinstance(block, ListItem))
        return tuple(entry for entry in entries if entry.buttons)

    def _is_about(self, page: LinkClaims, path: str, given: Mapping[str, str]) -> bool:
        spec = self._engine.specs.get(path)
        if spec is None or spec.command.permission in (Permission.FACILITATOR, Permission.COORDINATOR):
            return False  # What takes a role acts on other people.
        return _about(spec, given) <= set(page.about.split())


def _space(page: LinkClaims) -> str:
    return f"{ENDING}{page.ends} used link {page.opened}"
