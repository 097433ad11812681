"""Profile sync: storing what a request reveals about its caller, even if the command fails.

A request can show that the caller has returned, has gained or lost a platform role, or has a new time zone.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Generic, Protocol

from bot.addresses import AccountRef
from bot.engine.execution import has_status_changed, may_change_membership
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.member_events import PersonSeen, ProfileSeen
from bot.framework.signature import GROUP
from bot.models.interactions import Request, RequestSource
from bot.models.members import has_changed
from bot.parse.parser import PreparedCommand
from bot.ports import Store, T, UnavailableError


class Asks(Protocol):
    """A source of one account's current status on a platform, implemented by `MemberSync`."""

    async def look_for(self, account: AccountRef, seen_in: str | None) -> bool:
        """Ask the platform about an account's memberships, and store any change.

        Args:
            account: The account to verify.
            skip_workspace: A workspace for which the request has already reported the status, or None.

        Returns:
            Whether there was anything to ask.
        """


class ProfileSync(Generic[T]):
    """The step around each command that updates the caller's profile and membership status."""

    def __init__(
        self, store: Store[T], ctx: Callable[[T, Request, Mapping[str, str]], CommandContext[T]]
    ) -> None:
        self._store = store
        self._call = ctx
        self.lookouts: dict[str, Asks] = {}
        """The verifier of each connected platform, by platform name."""

    async def before(self, ready: PreparedCommand[T]) -> None:
        """Verify the caller's status, and store any change before their command runs.

        Clicks on a card skip this for speed, and use `bot.engine.execution.sync_membership` in their own
        transaction.
        """
        if isinstance(account := ready.request.actor, AccountRef):
            await self._ask(account, ready)
            await self._keep(account, ready, acts=False)

    async def after_refusal(self, ready: PreparedCommand[T]) -> bool:
        """Store the caller's status again after a refused command has rolled it back.

        Returns:
            Whether the platform has only now been asked about the caller, so that the command should be retried.
        """
        if not isinstance(account := ready.request.actor, AccountRef) or ready.signature.command.read_only:
            return False
        await self._keep(account, ready, acts=True)
        return ready.is_card_click and await self._ask(account, ready)

    async def _ask(self, account: AccountRef, ready: PreparedCommand[T]) -> bool:
        """Ask the platform if needed. A request reports on its own workspace, but its group may be in another."""
        verifier, request = self.lookouts.get(account.platform), ready.request
        if verifier is None:
            return False
        if request.known.sighting is None:
            return await verifier.look_for(account, None)
        may_be_elsewhere = not ready.is_card_click and (
            request.source is RequestSource.PRESS or GROUP in ready.arguments
        )
        return may_be_elsewhere and await verifier.look_for(account, request.channel.space)

    async def _keep(self, account: AccountRef, ready: PreparedCommand[T], *, acts: bool) -> None:
        """Store changes in their own transaction. A platform role confers membership only if `may_join` is set."""
        request, info = ready.request, ready.request.known
        if info.sighting is None and not (info.locale or info.zone):
            return

        def detect_changes(tx: T) -> tuple[CommandContext[T], bool, bool]:
            ctx = self._call(tx, request, ready.arguments)
            has_new_status = may_change_membership(ctx) if acts else has_status_changed(ctx)
            return ctx, has_new_status, ctx.person.id is not None and has_changed(account, ctx.person, info)

        def write(tx: T) -> None:
            ctx, has_new_status, has_new_profile = detect_changes(tx)
            if has_new_status:
                ctx.emit(PersonSeen())
            if has_new_profile:
                ctx.emit(ProfileSeen(account))

        with suppress(UnavailableError, CommandError):  # The reply to the command reports the problem.
            if await self._store.read(lambda tx: any(detect_changes(tx)[1:])):
                await self._store.write(write, lane=str(request.channel.home))
