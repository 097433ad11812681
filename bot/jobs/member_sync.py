"""Member sync: comparing memberships with a platform once a day and when a poll opens.

This is needed because platform events can be lost, and Discord sends none in HTTP mode. The schedule is in the
database, so a restart or a second instance repeats only the syncs that were left unfinished.
"""

import asyncio
import logging
from collections.abc import AsyncIterator, Callable
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta
from typing import Final, Protocol

from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import Reply, Request, RequestSource, SystemActor
from bot.contracts.member_sync import MemberSyncRequest
from bot.contracts.platform_info import PlatformInfo
from bot.engine.dispatcher import Engine
from bot.ports.clock import Clock
from bot.ports.store import MemberSyncOperations, Store, Transaction, UnavailableError
from bot.system import generate_key

log = logging.getLogger(__name__)

SYNC_CHECK_INTERVAL_SECONDS: Final = 5.0
"""The pause between checks for due sync requests."""
SYNC_RETRY_DELAY: Final = timedelta(hours=1)
"""The delay before a sync that failed or was incomplete is repeated."""
ACCOUNT_STATUS_TIMEOUT_SECONDS: Final = 10.0
"""How long a user's request waits for each answer from the platform about them."""
_WORKER_COUNT: Final = 3
"""A large group takes minutes to sync, and must not delay the others."""
_NO_INFO: Final = PlatformInfo()


class PlatformMemberDirectory(Protocol):
    """A platform's directory of members and roles.

    Both methods wait for rate limits. They raise `UnavailableError` if the platform cannot answer,
    including when the bot itself has been removed, which says nothing about the members.
    """

    platform: str
    has_role_events: bool
    """Whether the platform always sends an event when someone gains or loses a role."""

    async def fetch_role_ids(self, request: MemberSyncRequest) -> set[str]:
        """Return the ids of all roles that exist in the request's workspace."""

    def fetch_member_statuses(self, request: MemberSyncRequest) -> AsyncIterator[tuple[ChannelRef, PlatformInfo]]:
        """Yield the status of the request's accounts and of its roles' holders, in the channel or the workspace."""


class MemberSync[T: Transaction]:
    """The background task that synchronises memberships with one platform."""

    def __init__(self, engine: Engine[T], clock: Clock, source: PlatformMemberDirectory) -> None:
        self._engine = engine
        self._store: Store[MemberSyncOperations] = engine.store
        self._clock = clock
        self._source = source
        self._recently_verified: set[AccountRef] = set()
        """Accounts verified since the last sync round. A deactivated user's clicks must not exhaust the rate limit.
        """

    async def run(
        self,
        interval_seconds: float = SYNC_CHECK_INTERVAL_SECONDS,
        is_active: Callable[[], bool] = lambda: True,
    ) -> None:
        """Register with the engine, and process due sync requests whenever `is_active`, until cancelled.

        Errors do not end the loop: it tries again after `interval_seconds`. On exit it unregisters from the
        engine.
        """

        async def work(*, needs_start: bool) -> None:
            while True:
                try:
                    if needs_start:
                        await self.start()
                        needs_start = False
                    if is_active():
                        await self.process_due_requests()
                    else:  # An instance that does not sync still answers people, and must notice their return.
                        self._recently_verified.clear()
                except UnavailableError:
                    pass  # The database is unavailable, which has been logged already.
                except Exception:  # A bug must not stop the sync permanently.
                    log.exception("member sync failed", extra={"action": "member_sync_error"})
                await asyncio.sleep(interval_seconds)

        try:
            await asyncio.gather(*(work(needs_start=not number) for number in range(_WORKER_COUNT)))
        finally:
            self._engine.profile_sync.verifiers.pop(self._source.platform, None)

    async def start(self) -> None:
        """Register with the engine, and make the syncs due that an earlier process left unfinished.

        Raises:
            UnavailableError: The database is unavailable.
        """
        self._engine.profile_sync.verifiers[self._source.platform] = self
        await self._store.write(lambda tx: tx.request_unfinished_syncs(self._source.platform, self._clock.now()))

    async def process_due_requests(self) -> None:
        """Process all due sync requests, and reschedule those that fail.

        Raises:
            UnavailableError: The database is unavailable.
        """
        platform = self._source.platform
        now = self._clock.now
        self._recently_verified.clear()
        while await self._store.read(lambda tx: tx.is_member_sync_due(platform, now())):
            if requests := await self._store.write(lambda tx: tx.claim_sync_requests(platform, now())):
                results = [await self._sync(request) for request in requests]
                await self._record_result(requests[0].channel, is_complete=all(results))

    async def refresh_account_status(self, account: AccountRef, skip_workspace: str | None) -> bool:
        """Ask the platform whether an account has returned or has lost a role, before its request is handled.

        If the platform does not answer in time, the account keeps its status.

        Returns:
            Whether there was anything to ask.

        Raises:
            UnavailableError: The database is unavailable.
        """
        include_deactivated = account not in self._recently_verified
        by_role = not self._source.has_role_events
        requests = await self._store.read(
            lambda tx: tx.list_sync_requests_for_account(account, deactivated=include_deactivated, by_role=by_role)
        )
        requests = [request for request in requests if request.channel.workspace != skip_workspace]
        for request in requests:
            self._recently_verified.add(account)
            with suppress(TimeoutError):
                await asyncio.wait_for(self._sync(request), ACCOUNT_STATUS_TIMEOUT_SECONDS)
        return bool(requests)

    async def _record_result(self, address: ChannelRef, *, is_complete: bool) -> None:
        if is_complete:
            await self._store.write(lambda tx: tx.finish_channel_sync(address))
        else:
            retry_at = self._clock.now() + SYNC_RETRY_DELAY
            await self._store.write(lambda tx: tx.request_channel_sync(str(address), retry_at))

    async def _sync(self, request: MemberSyncRequest) -> bool:
        """Report the platform's roles and members to the engine, and return whether the answer was complete."""
        workspace = ChannelRef(request.channel.platform, request.channel.workspace, "")
        existing = set[str]()
        is_complete = True
        try:
            if request.role_ids:
                existing = await self._source.fetch_role_ids(request)
            if deleted := set(request.role_ids) - existing:
                await self._report("workspace deleted", workspace, roles="|".join(sorted(deleted)))
        except Exception as error:  # noqa: BLE001 - members can still be checked
            _log_failure(request, error)
            is_complete = False
        request = replace(request, role_ids=tuple(role for role in request.role_ids if role in existing))
        try:
            if request.accounts:
                async for channel, info in self._source.fetch_member_statuses(request):
                    await self._report("workspace seen", channel, info=info)
        except Exception as error:  # noqa: BLE001 - one bad answer must not stop the sync
            _log_failure(request, error)
            return False
        return is_complete

    async def _report(self, path: str, channel: ChannelRef, info: PlatformInfo = _NO_INFO, **arguments: str) -> None:
        request_id = f"{channel.platform} look {generate_key()}"
        request = Request(
            request_id,
            SystemActor.PLATFORM,
            channel,
            RequestSource.PLATFORM_EVENT,
            path=path,
            arguments=arguments,
            platform_info=info,
        )
        response = await self._engine.handle(request)
        if isinstance(response, Reply) and not response.is_successful:
            raise UnavailableError(f"{path} was not stored")


def _log_failure(request: MemberSyncRequest, error: Exception) -> None:
    unexpected = None if isinstance(error, UnavailableError) else error
    extra = {"action": "member_sync_failed"}
    log.warning("cannot list the members of %s: %s", request.channel, error, exc_info=unexpected, extra=extra)
