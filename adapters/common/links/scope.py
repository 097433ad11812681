"""Restrictions on what a personal link can do, because emails get forwarded.

The first form submitted through a link signs that browser in. From then on, the link gives access only to
the entities that it was sent for. Opening a link uses it up only in its owner's session, because email scanners
open links too.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from hashlib import sha256
from typing import Generic

from adapters.common.links.claims import LinkClaims, OpenedLink, PageClaims, SessionClaims
from bot.blocks import Block, Button, ListItem
from bot.contracts.interactions import Request
from bot.engine.dispatcher import DRAFT_BUTTON_PATHS
from bot.engine.platform import PlatformServices
from bot.errors import CommandError
from bot.framework import drafts
from bot.framework.buttons import CANCEL_CONFIRMATION_PATH, COMMAND_MENU_PATH
from bot.framework.commands import Permission
from bot.framework.params import EntityParam
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.signature import GROUP_PARAM, CommandSignature
from bot.parse.parser import convert_menu_choice_to_click
from bot.ports.store import T
from bot.ports.vault import EXPIRING_NAMESPACE_PREFIX


def make_link_scope_hashes(buttons: Iterable[Button], signatures: Mapping[str, CommandSignature]) -> tuple[str, ...]:
    """Return the `LinkClaims.scope_hashes` for the link in an email with these buttons."""
    hashes = (
        _hash_entities(signatures[button.path], dict(button.values)) for button in buttons if button.path in signatures
    )
    return tuple(sorted(set[str]().union(*hashes)))


def _hash_entities(signature: CommandSignature, arguments: Mapping[str, str]) -> set[str]:
    """Return a short hash for each entity in the arguments."""
    entity_params = (
        param.name for param in signature.params if isinstance(param.type, EntityParam) and param.name != GROUP_PARAM
    )
    keys = (arguments[name].removeprefix(ENTITY_KEY_PREFIX) for name in entity_params if arguments.get(name))
    return {_hash_target(arguments, key) for key in keys}


def _hash_targets(signature: CommandSignature, arguments: Mapping[str, str]) -> set[str]:
    """Return the hashes of the command's entities, or else one of its path and parameter names."""
    return _hash_entities(signature, arguments) or {_hash_target(arguments, f"{signature.path} {sorted(arguments)}")}


def _hash_target(arguments: Mapping[str, str], target: str) -> str:
    return sha256(f"{arguments.get(GROUP_PARAM, '').removeprefix(ENTITY_KEY_PREFIX)} {target}".encode()).hexdigest()[:8]


class LinkScopeGuard(Generic[T]):
    """A tracker of used links, which restricts each to its scope."""

    def __init__(self, services: PlatformServices[T]) -> None:
        self._engine = services.engine
        self._vault = services.vault
        self._clock = services.clock

    def make_page_claims(self, link: LinkClaims, token_hash: str, issued_at: datetime) -> PageClaims:
        """Return the claims of the page that a link opens.

        A link that confirms an email address has served its purpose after one use, so its scope includes
        only entities and never the command itself.
        """
        signature = self._engine.signatures.get(link.command_path)
        scope = set(link.scope_hashes)
        if signature is not None:
            scope |= (_hash_entities if link.unconfirmed_email else _hash_targets)(signature, link.command_arguments)
        expires_at = issued_at + link.lifetime + timedelta(days=link.extra_lifetime_days) + PageClaims.lifetime
        opened = OpenedLink(
            token_hash, expires_at.date(), tuple(sorted(scope)), link.is_restricted_to_scope, link.is_verified_sign_in
        )
        return PageClaims(
            link.user_key,
            link.group_slug,
            link.token_id,
            opened,
            link.unconfirmed_email,
            link.visitor_name,
            link.group_creation,
        )

    async def is_page_restricted_to_scope(self, page: PageClaims, session: SessionClaims | None) -> bool:
        """Return whether a page is restricted to its link's scope.

        The page that first used the link is not restricted, so its form can be submitted twice. Nor is a
        page in a browser that is signed in as the same user.

        A page that no link opened is never restricted. A link that was issued as restricted is so even on
        first use.
        """
        if page.link is None or (session is not None and session.user_key == page.user_key):
            return False
        return page.link.is_restricted_to_scope or any(
            key != _hash_page(page) for key in (await self._vault.get_all(_make_namespace(page.link))).values()
        )

    async def is_link_used(self, page: PageClaims) -> bool:
        """Return whether the page's link has been used up."""
        return page.link is not None and bool(await self._vault.get_all(_make_namespace(page.link)))

    async def record_link_use(self, page: PageClaims) -> None:
        """Record the first use of the page's link. Do nothing if no link opened the page.

        The record is kept until the link expires or the account is erased.
        """
        if page.link and not await self.is_link_used(page):
            await self._vault.put(_make_namespace(page.link), str(page.account), _hash_page(page))

    async def is_request_in_scope(self, page: PageClaims, request: Request) -> bool:
        """Return whether a request stays within the scope of the page's link.

        Cancelling always does. Unknown and privileged commands never do.
        """
        if request.path == CANCEL_CONFIRMATION_PATH:
            return True
        resolved = await self.resolve_menu_choice_or_draft(request)
        return resolved is not None and self.is_command_in_scope(page, resolved.path, resolved.arguments)

    async def resolve_menu_choice_or_draft(self, request: Request) -> Request | None:
        """Resolve a menu choice or a draft to the command and arguments that the engine will run.

        Any other request is returned unchanged.

        Returns:
            The resolved request, or None if the choice is invalid or the draft is not found.
        """
        try:
            request = convert_menu_choice_to_click(request) if request.path == COMMAND_MENU_PATH else request
        except CommandError:
            return None
        if request.path not in DRAFT_BUTTON_PATHS and not request.draft_key:
            return request
        key = request.draft_key or request.arguments.get("draft", "")
        now = self._clock.now()
        draft = await self._engine.store.read(lambda tx: tx.find_draft(key, request.account_or_none, now))
        if draft is None:
            return None
        is_button = request.path in DRAFT_BUTTON_PATHS
        return (
            drafts.make_request_from_draft(request, draft, key)
            if is_button
            else drafts.merge_draft_into_request(request, draft)
        )

    def filter_inbox_to_scope(self, page: PageClaims, blocks: Iterable[Block]) -> tuple[Block, ...]:
        """Return the inbox items that have buttons within the page's scope, with only those buttons."""

        def restrict(item: ListItem) -> ListItem:
            buttons = (
                button for button in item.buttons if self.is_command_in_scope(page, button.path, dict(button.values))
            )
            return replace(item, buttons=tuple(buttons), group_slug="", title_link_button=None)

        items = (restrict(block) for block in blocks if isinstance(block, ListItem))
        return tuple(item for item in items if item.buttons)

    def is_command_in_scope(self, page: PageClaims, path: str, arguments: Mapping[str, str]) -> bool:
        """Return whether the page's link can still run a command after its first use."""
        signature = self._engine.signatures.get(path)
        if signature is None or _is_privileged(signature, arguments):
            return False
        return page.link is not None and _hash_targets(signature, arguments) <= set(page.link.scope_hashes)


def _is_privileged(signature: CommandSignature, arguments: Mapping[str, str]) -> bool:
    """Return whether a request uses power over other people, such as cancelling a poll or entering their vote."""
    command = signature.command
    is_for_officers = command.permission in (Permission.FACILITATOR, Permission.COORDINATOR)
    return is_for_officers or command.manages_entity or any(map(arguments.get, command.managing_params))


def _hash_page(page: PageClaims) -> str:
    """Hash a page's id. With the id itself, a secret vote could be guessed from the id of its request."""
    return sha256(page.token_id.encode()).hexdigest()


def _make_namespace(link: OpenedLink) -> str:
    return f"{EXPIRING_NAMESPACE_PREFIX}{link.expires_on:%Y%m%d} used link {link.token_hash}"
