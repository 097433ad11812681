"""Member sync: comparing memberships with a platform at startup, once a day and when a poll opens.

This is needed because platform events can be lost, and Discord sends none for these changes.
"""

from __future__ import annotations

import asyncio
import logging
from collections.abc import AsyncIterator, Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta
from typing import Final, Generic, Protocol

from bot.addresses import AccountRef, ChannelRef
from bot.engine.dispatcher import Engine
from bot.models.interactions import PlatformInfo, Reply, Request, RequestSource, SystemActor
from bot.models.member_sync import SyncRequest
from bot.ports import Clock, T, UnavailableError
from bot.system import generate_key

log = logging.getLogger(__name__)

PAUSE: Final = 5.0
"""The pause between checks for due sync requests."""
RETRY: Final = timedelta(hours=1)
"""The delay before a sync that failed or was incomplete is repeated."""
PATIENCE: Final = 10.0
"""How long a user's request waits for each answer from the platform about them."""
_WORKERS: Final = 3
"""A large group takes minutes to sync, and must not delay the others."""
_NOTHING: Final = PlatformInfo()


class MemberSource(Protocol):
    """A platform's directory of members and roles.

    Both methods wait for rate limits. They raise `UnavailableError` if the platform cannot answer,
    including when the bot itself has been removed, which says nothing about the members.
    """

    platform: str
    tells_roles: bool
    """Whether the platform sends an event when someone gains or loses a role."""

    async def roles(self, look: SyncRequest) -> Mapping[str, int | None]:
        """Return how many people have each of the request's roles.

        The count is 0 if `fetch_member_statuses` reports all of them, and None if the role was deleted.
        """

    def people(self, look: SyncRequest) -> AsyncIterator[tuple[ChannelRef, PlatformInfo]]:
        """Yield whether the request's accounts are present, in the channel or in the whole workspace."""


class MemberSync(Generic[T]):
    """The background task that synchronises memberships with one platform."""

    def __init__(self, engine: Engine[T], clock: Clock, place: MemberSource) -> None:
        self._engine = engine
        self._store = engine.store
        self._clock = clock
        self._place = place
        self._knocked: set[AccountRef] = set()
        """Accounts verified since the last sync round. A deactivated user's clicks must not exhaust the rate limit.
        """

    async def run(self, pause: float = PAUSE) -> None:
        """Process due sync requests until cancelled."""

        async def work(*, needs_start: bool) -> None:
            while True:
                try:
                    if needs_start:
                        await self.start()
                        needs_start = False
                    await self.look()
                except UnavailableError:
                    pass  # The database is unavailable, which has been logged already.
                except Exception:  # A bug must not stop the sync permanently.
                    log.exception("a look failed", extra={"action": "look_fault"})
                await asyncio.sleep(pause)

        try:
            await asyncio.gather(*(work(needs_start=not number) for number in range(_WORKERS)))
        finally:
            self._engine.presence.lookouts.pop(self._place.platform, None)

    async def start(self) -> None:
        """Register with the engine, and make every channel due, because events were missed while disconnected.

        Raises:
            UnavailableError: The database is unavailable.
        """
        self._engine.presence.lookouts[self._place.platform] = self
        await self._store.write(lambda tx: tx.look_again(f"{self._place.platform}:", self._clock.now()))

    async def look(self) -> None:
        """Process all due sync requests, and reschedule those that fail.

        Raises:
            UnavailableError: The database is unavailable.
        """
        platform, now = self._place.platform, self._clock.now
        self._knocked.clear()
        while await self._store.read(lambda tx: tx.is_look_due(platform, now())):
            for request in await self._store.write(lambda tx: tx.take_looks(platform, now())):
                if not await self._compare(request):
                    await self._retry(request)

    async def look_for(self, account: AccountRef, seen_in: str | None) -> bool:
        """Ask the platform whether an account has returned or has lost a role, before its request is handled.

        If the platform does not answer in time, the account keeps its status.

        Returns:
            Whether there was anything to ask.

        Raises:
            UnavailableError: The database is unavailable.
        """
        include_deactivated, by_role = account not in self._knocked, not self._place.tells_roles
        requests = await self._store.read(
            lambda tx: tx.looks_for(account, gone=include_deactivated, by_role=by_role)
        )
        requests = [request for request in requests if request.where.space != seen_in]
        for request in requests:
            self._knocked.add(account)
            with suppress(TimeoutError):
                await asyncio.wait_for(self._compare(request), PATIENCE)
        return bool(requests)

    async def _retry(self, look: SyncRequest) -> None:
        await self._store.write(lambda tx: tx.look_again(str(look.where), self._clock.now() + RETRY))

    async def _compare(self, look: SyncRequest) -> bool:
        """Report the platform's roles and members to the engine, and return whether the answer was complete."""
        workspace, counts, is_complete = ChannelRef(look.where.platform, look.where.space, ""), {}, True
        try:
            counts = dict(await self._place.roles(look)) if look.marks else {}
        except Exception as error:  # noqa: BLE001 - members can still be checked
            _log(look, error)
            is_complete = False
        existing = {role: count for role, count in counts.items() if count is not None}
        try:
            if deleted := counts.keys() - existing.keys():
                await self._tell("place deleted", workspace, roles="|".join(sorted(deleted)))
            if look.accounts:
                async for channel, info in self._place.people(replace(look, marks=tuple(existing))):
                    await self._tell("place seen", channel, known=info)
            if existing:  # Counts come last, so that role holders who are members are known and count once.
                counted = "|".join(f"{role}|{count}" for role, count in existing.items())
                await self._tell("place counted", workspace, people=counted)
        except Exception as error:  # noqa: BLE001 - one bad answer must not stop the sync
            _log(look, error)
            return False
        return is_complete

    async def _tell(self, path: str, where: ChannelRef, known: PlatformInfo = _NOTHING, **given: str) -> None:
        request_id = f"{where.platform} look {generate_key()}"
        request = Request(
            request_id, SystemActor.PLACE, where, RequestSource.PLACE, path=path, given=given, known=known
        )
        response = await self._engine.handle(request)
        if isinstance(response, Reply) and not response.accepted:
            raise UnavailableError(f"{path} was not stored")


def _log(look: SyncRequest, fault: Exception) -> None:
    unexpected = None if isinstance(fault, UnavailableError) else fault
    extra = {"action": "look_failed"}
    log.warning("cannot tell who is in %s: %s", look.where, fault, exc_info=unexpected, extra=extra)
