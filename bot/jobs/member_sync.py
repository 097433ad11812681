"""Asks a platform who is really there: at each start, once a day, and when a poll opens. Events can get lost, and
Discord has none for it."""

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
"""Seconds until we look again whether there is something to ask."""
RETRY: Final = timedelta(hours=1)
"""After this time, what the platform could not tell is asked again."""
PATIENCE: Final = 10.0
"""Seconds that a person waits while the platform is asked about them."""
_WORKERS: Final = 3
"""A large group takes minutes. Others do not wait for it."""
_NOTHING: Final = PlatformInfo()


class MemberSource(Protocol):
    """What a platform says when it is asked. Both methods wait for rate limits. They raise Unavailable where it cannot
    tell, also because we are not there ourselves: that says nothing about people."""

    platform: str
    tells_roles: bool
    """Whether an event tells who gets or loses a role."""

    async def roles(self, look: SyncRequest) -> Mapping[str, int | None]:
        """How many people have each role. 0 where `people` names all of them. None: it was deleted."""
        ...

    def people(self, look: SyncRequest) -> AsyncIterator[tuple[ChannelRef, PlatformInfo]]:
        """Of each account, whether it is in the channel, or in the whole server or workspace."""
        ...


class MemberSync(Generic[T]):
    def __init__(self, engine: Engine[T], clock: Clock, place: MemberSource) -> None:
        self._engine = engine
        self._store = engine.store
        self._clock = clock
        self._place = place
        self._knocked: set[AccountRef] = set()
        """Who is gone and was asked about since the last pause. Their presses must not use up our rate limit."""

    async def run(self, pause: float = PAUSE) -> None:
        """Until it is cancelled."""

        async def work(*, starts: bool) -> None:
            while True:
                try:
                    if starts:
                        await self.start()
                        starts = False
                    await self.look()
                except UnavailableError:
                    pass  # The database is away. The log says so already.
                except Exception:  # Else nobody would ever be asked about again.
                    log.exception("a look failed", extra={"action": "look_fault"})
                await asyncio.sleep(pause)

        try:
            await asyncio.gather(*(work(starts=not number) for number in range(_WORKERS)))
        finally:
            self._engine.presence.lookouts.pop(self._place.platform, None)

    async def start(self) -> None:
        """We heard nothing while we were away, so all is due. Raises UnavailableError if the database is away."""
        self._engine.presence.lookouts[self._place.platform] = self
        await self._store.write(lambda tx: tx.look_again(f"{self._place.platform}:", self._clock.now()))

    async def look(self) -> None:
        """Asks all that is due. Raises UnavailableError if the database is away."""
        platform, now = self._place.platform, self._clock.now
        self._knocked.clear()
        while await self._store.read(lambda tx: tx.is_look_due(platform, now())):
            for look in await self._store.write(lambda tx: tx.take_looks(platform, now())):
                if not await self._compare(look):
                    await self._retry(look)

    async def look_for(self, account: AccountRef, seen_in: str | None) -> bool:
        """Before somebody acts of whom the request says nothing: are they back, or did they lose their role? Returns
        whether there was a question. Without an answer, they are what they were. Raises UnavailableError."""
        gone, by_role = account not in self._knocked, not self._place.tells_roles
        looks = await self._store.read(lambda tx: tx.looks_for(account, gone=gone, by_role=by_role))
        looks = [look for look in looks if look.where.space != seen_in]
        for look in looks:
            self._knocked.add(account)
            with suppress(TimeoutError):
                await asyncio.wait_for(self._compare(look), PATIENCE)
        return bool(looks)

    async def _retry(self, look: SyncRequest) -> None:
        await self._store.write(lambda tx: tx.look_again(str(look.where), self._clock.now() + RETRY))

    async def _compare(self, look: SyncRequest) -> bool:
        """Tells the engine what the platform says. Returns whether it said all."""
        space, counts, is_whole = ChannelRef(look.where.platform, look.where.space, ""), {}, True
        try:
            counts = dict(await self._place.roles(look)) if look.marks else {}
        except Exception as fault:  # noqa: BLE001 - who is there can be asked all the same
            _log(look, fault)
            is_whole = False
        there = {role: count for role, count in counts.items() if count is not None}
        try:
            if deleted := counts.keys() - there.keys():
                await self._tell("place deleted", space, roles="|".join(sorted(deleted)))
            if look.accounts:
                async for where, known in self._place.people(replace(look, marks=tuple(there))):
                    await self._tell("place seen", where, known=known)
            if there:  # At the end: members who have a role are known by now, and count once.
                counted = "|".join(f"{role}|{count}" for role, count in there.items())
                await self._tell("place counted", space, people=counted)
        except Exception as fault:  # noqa: BLE001 - one odd answer must not end all looks
            _log(look, fault)
            return False
        return is_whole

    async def _tell(self, path: str, where: ChannelRef, known: PlatformInfo = _NOTHING, **given: str) -> None:
        id_ = f"{where.platform} look {generate_key()}"
        request = Request(
            id_, SystemActor.PLACE, where, RequestSource.PLACE, path=path, given=given, known=known
        )
        answer = await self._engine.handle(request)
        if isinstance(answer, Reply) and not answer.accepted:
            raise UnavailableError(f"{path} was not stored")


def _log(look: SyncRequest, fault: Exception) -> None:
    unexpected = None if isinstance(fault, UnavailableError) else fault
    more = {"action": "look_failed"}
    log.warning("cannot tell who is in %s: %s", look.where, fault, exc_info=unexpected, extra=more)
