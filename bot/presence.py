"""What a request tells of its author besides: that they are back, have or lost a role, or have another time zone. It is
kept whatever becomes of the command."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from typing import Generic, Protocol

from bot.addresses import AccountRef
from bot.boundary import Answer, Door, Reply, Request
from bot.feature import Call
from bot.people import Follows
from bot.place_events import PersonSeen, ProfileSeen
from bot.ports import Store, T, Unavailable
from bot.readers import has_changed
from bot.ready import PreparedCommand
from bot.refusals import Refusal


class Asks(Protocol):
    async def look_for(self, account: AccountRef) -> bool:
        """Asks the platform about somebody of whom a request says nothing. Returns whether there was a question."""
        ...


class Presence(Generic[T]):
    def __init__(self, store: Store[T], call: Callable[[T, Request, Mapping[str, str]], Call[T]]) -> None:
        self._store = store
        self._call = call
        self.lookouts: dict[str, Asks] = {}
        """By platform, while it is connected."""

    def enter(self, tx: T, request: Request, given: Mapping[str, str]) -> Call[T]:
        """The call of somebody who acts, in a writing transaction."""
        call = self._call(tx, request, given)
        if not _may_bring_news(call):
            return call
        call.emit(PersonSeen())
        return self._call(tx, request, given)

    async def around(
        self, ready: PreparedCommand[T], answer: Callable[[PreparedCommand[T]], Awaitable[Answer]]
    ) -> Answer:
        """Answers with all that is known of the author. A press in a channel has to be fast: it learns in its own
        transaction (`enter`), and costs more only if it is refused."""
        request, reads = ready.request, ready.spec.command.reads
        if not isinstance(request.who, AccountRef):
            return await answer(ready)
        is_fast = request.door is Door.PRESS and not reads and not request.where.is_private
        if not is_fast:
            await self._ask(request.who, request)
            await self._keep(request.who, ready, acts=False)
        reply = await answer(ready)
        if isinstance(reply, Reply) and not reply.accepted and not reads:
            await self._keep(request.who, ready, acts=True)
            if is_fast and await self._ask(request.who, request):
                return await answer(ready)
        return reply

    async def _ask(self, account: AccountRef, request: Request) -> bool:
        lookout = self.lookouts.get(account.platform)
        return lookout is not None and request.known.sighting is None and await lookout.look_for(account)

    async def _keep(self, account: AccountRef, ready: PreparedCommand[T], *, acts: bool) -> None:
        """In a transaction of its own. Only who `acts` becomes a member by a role."""
        request, known = ready.request, ready.request.known
        if known.sighting is None and not (known.locale or known.zone):
            return

        def news(tx: T) -> tuple[Call[T], bool, bool]:
            call = self._call(tx, request, ready.given)
            is_seen = _may_bring_news(call) if acts else _has_come_or_gone(call)
            return call, is_seen, call.person.id is not None and has_changed(account, call.person, known)

        def write(tx: T) -> None:
            call, is_seen, is_changed = news(tx)
            if is_seen:
                call.emit(PersonSeen())
            if is_changed:
                call.emit(ProfileSeen(account))

        with suppress(Unavailable, Refusal):  # The answer says what is wrong.
            if await self._store.read(lambda tx: any(news(tx)[1:])):
                await self._store.write(write, lane=str(request.where.home))


def _has_come_or_gone(call: Call[T]) -> bool:
    sighting, seat = call.request.known.sighting, call.seat_or_none
    if sighting is None:
        return False
    if call.person.gone:
        return sighting.here is True
    return seat is not None and bool(seat.held_by) and sighting.has(seat.held_by) is False


def _may_bring_news(call: Call[T]) -> bool:
    """Nearly always it does not."""
    group, seat, sighting = call.group_or_none, call.seat_or_none, call.request.known.sighting
    if group is None or not isinstance(call.request.who, AccountRef):
        return False
    if group.follows is Follows.NOTHING:
        return _has_come_or_gone(call)
    if seat is None or sighting is None:
        return seat is None
    return group.follows is Follows.PARTS or sighting.has(seat.held_by) is not True
