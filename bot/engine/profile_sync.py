"""What a request tells of its author besides: that they are back, have or lost a role, or have another time zone. It is
kept whatever becomes of the command."""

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
    async def look_for(self, account: AccountRef, seen_in: str | None) -> bool:
        """Asks the platform about somebody, but not the server in which they are `seen_in` just now. Returns whether
        there was a question."""
        ...


class ProfileSync(Generic[T]):
    def __init__(
        self, store: Store[T], ctx: Callable[[T, Request, Mapping[str, str]], CommandContext[T]]
    ) -> None:
        self._store = store
        self._call = ctx
        self.lookouts: dict[str, Asks] = {}
        """By platform, while it is connected."""

    async def before(self, ready: PreparedCommand[T]) -> None:
        """For all but a fast press, which learns in its own transaction (`bot.engine.execution.sync_membership`)."""
        if isinstance(account := ready.request.actor, AccountRef):
            await self._ask(account, ready)
            await self._keep(account, ready, acts=False)

    async def after_refusal(self, ready: PreparedCommand[T]) -> bool:
        """The refusal took back what the request told. True: the platform was asked only now, so try again."""
        if not isinstance(account := ready.request.actor, AccountRef) or ready.signature.command.read_only:
            return False
        await self._keep(account, ready, acts=True)
        return ready.is_card_click and await self._ask(account, ready)

    async def _ask(self, account: AccountRef, ready: PreparedCommand[T]) -> bool:
        """A request tells only of its own server, and may be about a group on another one."""
        lookout, request = self.lookouts.get(account.platform), ready.request
        if lookout is None:
            return False
        if request.known.sighting is None:
            return await lookout.look_for(account, None)
        may_be_elsewhere = not ready.is_card_click and (
            request.source is RequestSource.PRESS or GROUP in ready.arguments
        )
        return may_be_elsewhere and await lookout.look_for(account, request.channel.space)

    async def _keep(self, account: AccountRef, ready: PreparedCommand[T], *, acts: bool) -> None:
        """In a transaction of its own. Only who `acts` becomes a member by a role."""
        request, known = ready.request, ready.request.known
        if known.sighting is None and not (known.locale or known.zone):
            return

        def news(tx: T) -> tuple[CommandContext[T], bool, bool]:
            ctx = self._call(tx, request, ready.arguments)
            is_seen = may_change_membership(ctx) if acts else has_status_changed(ctx)
            return ctx, is_seen, ctx.person.id is not None and has_changed(account, ctx.person, known)

        def write(tx: T) -> None:
            ctx, is_seen, is_changed = news(tx)
            if is_seen:
                ctx.emit(PersonSeen())
            if is_changed:
                ctx.emit(ProfileSeen(account))

        with suppress(UnavailableError, CommandError):  # The answer says what is wrong.
            if await self._store.read(lambda tx: any(news(tx)[1:])):
                await self._store.write(write, lane=str(request.channel.home))
