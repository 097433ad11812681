"""Restrictions on what a personal link can do, because emails get forwarded.

The first form submitted through a link signs that browser in. From then on, the link gives access only to
the entities that it was sent for. Merely opening a link changes nothing, because email scanners open links
but do not submit forms.
"""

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
    """Return the `LinkClaims.scope` for an inbox link in an email with these buttons."""
    hashes = (_things(specs[button.path], dict(button.values)) for button in buttons if button.path in specs)
    return " ".join(sorted(set[str]().union(*hashes)))


def _things(spec: CommandSignature, given: Mapping[str, str]) -> set[str]:
    """Return a short hash for each entity in the arguments. An item counts as its multipart poll."""
    entity_params = (
        param.name for param in spec.params if isinstance(param.kind, EntityParam) and param.name != GROUP
    )
    keys = (given[name].removeprefix(KEY_MARK).partition(".")[0] for name in entity_params if given.get(name))
    return {_hash(given, key) for key in keys}


def _about(spec: CommandSignature, given: Mapping[str, str]) -> set[str]:
    """Return the hashes of the command's entities, or else one of its path and parameter names."""
    return _things(spec, given) or {_hash(given, f"{spec.path} {sorted(given)}")}


def _hash(given: Mapping[str, str], what: str) -> str:
    return sha256(f"{given.get(GROUP, '').removeprefix(KEY_MARK)} {what}".encode()).hexdigest()[:8]


class LinkScope(Generic[T]):
    """A tracker of used links, which restricts each to its scope."""

    def __init__(self, services: Services[T]) -> None:
        self._engine, self._vault, self._clock = services.engine, services.vault, services.clock

    def opened(self, link: LinkClaims, mark: str, made: datetime) -> LinkClaims:
        """Return the claims of the page that a link opens.

        A link that confirms an email address has served its purpose after one use, so its scope includes
        only entities and never the command itself.
        """
        signature, scope = self._engine.specs.get(link.path), link.about
        if signature is not None:
            scope = " ".join(sorted((_things if link.mail else _about)(signature, link.given)))
        expires_at = (
            made + LIFETIMES[LinkPurpose.LINK] + timedelta(days=link.more) + LIFETIMES[LinkPurpose.PAGE]
        )
        return replace(link, by_link=True, opened=mark, about=scope, ends=f"{expires_at:%Y%m%d}")

    async def is_limited(self, page: LinkClaims, session: LinkClaims | None) -> bool:
        """Return whether a page is restricted to its link's scope.

        The page that first used the link is not restricted, so its form can be submitted twice. Nor is a
        page in a browser that is signed in as the same user.
        """
        if not page.by_link or (session is not None and session.user == page.user):
            return False
        return page.is_limited or any(
            key != page.key for key in (await self._vault.all(_space(page))).values()
        )

    async def was_used(self, page: LinkClaims) -> bool:
        """Return whether a form has been submitted through the page's link."""
        return bool(await self._vault.all(_space(page)))

    async def use(self, page: LinkClaims) -> None:
        """Record that a form was submitted through the page's link.

        The record is kept until the link expires or the account is erased.
        """
        if page.by_link and not await self.was_used(page):
            await self._vault.put(_space(page), str(page.account), page.key)

    async def allows(self, page: LinkClaims, request: Request) -> bool:
        """Return whether a request stays within the scope of the page's link."""
        if request.path == NO:
            return True
        resolved = await self.meant(request)
        return resolved is not None and self._is_about(page, resolved.path, resolved.given)

    async def meant(self, request: Request) -> Request | None:
        """Resolve a menu choice or a draft to the command and arguments that the engine will run.

        Returns:
            The resolved request, or None if the choice is invalid or the draft is not found.
        """
        try:
            request = unpack_menu_choice(request) if request.path == PICK else request
        except CommandError:
            return None
        if request.path not in ENGINE_PATHS and not request.draft:
            return request
        key = request.draft or request.given.get("draft", "")
        actor = str(request.actor)
        now = self._clock.now()
        draft = await self._engine.store.read(lambda tx: tx.draft(key, actor, now))
        if draft is None:
            return None
        is_button = request.path in ENGINE_PATHS
        return drafts.reopened(request, draft, key) if is_button else drafts.continued(request, draft)

    def of_inbox(self, page: LinkClaims, blocks: Iterable[Block]) -> tuple[Block, ...]:
        """Return the inbox items that have buttons within the page's scope, with only those buttons."""

        def restrict(item: ListItem) -> ListItem:
            buttons = (
                button for button in item.buttons if self._is_about(page, button.path, dict(button.values))
            )
            return replace(item, buttons=tuple(buttons), address="", shown_by=None)

        items = (restrict(block) for block in blocks if isinstance(block, ListItem))
        return tuple(item for item in items if item.buttons)

    def _is_about(self, page: LinkClaims, path: str, given: Mapping[str, str]) -> bool:
        signature = self._engine.specs.get(path)
        if signature is None or signature.command.permission in (
            Permission.FACILITATOR,
            Permission.COORDINATOR,
        ):
            return False  # Privileged commands affect other people, so a personal link cannot run them.
        return _about(signature, given) <= set(page.about.split())


def _space(page: LinkClaims) -> str:
    return f"{ENDING}{page.ends} used link {page.opened}"
