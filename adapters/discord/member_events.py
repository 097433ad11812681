"""Reporting of guild changes to the engine: members, deleted roles, and channels that may be writable again."""

import asyncio
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import cast

import discord

from adapters.discord.errors import DiscordApiError
from adapters.discord.interaction import InteractionInfo
from adapters.discord.markup import PLATFORM
from adapters.discord.member_sync import is_hidden_from_everyone, make_platform_info
from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import Request, RequestSource, Response, SystemActor
from bot.contracts.platform_info import ChannelInfo, PlatformInfo
from bot.delivery_failures import RECOVERABLE_DELIVERY_FAILURES
from bot.engine.dispatcher import Engine
from bot.ports.store import Transaction
from bot.system import generate_key


class DiscordMemberEvents[T: Transaction]:
    """The reporter of changes in guilds. It calls the engine in background tasks."""

    def __init__(self, engine: Engine[T]) -> None:
        self._engine = engine
        self._blocked_channels: set[ChannelRef] = set()
        """Channels in which the last delivery was rejected."""
        self._lock = asyncio.Lock()
        self._tasks: set[asyncio.Task[Response]] = set()

    @contextmanager
    def track_blocked_channel(self, channel: ChannelRef) -> Iterator[None]:
        """Wrap a delivery, and mark the channel as blocked if Discord's error puts the message on hold."""
        try:
            yield
        except DiscordApiError as error:
            if error.failure in RECOVERABLE_DELIVERY_FAILURES:
                self._blocked_channels.add(channel.without_thread)
            raise

    def retry_blocked_channels(self, guild_id: int) -> None:
        """Ask the engine to retry held messages in all blocked channels of a guild."""
        for channel in [blocked for blocked in self._blocked_channels if blocked.workspace == str(guild_id)]:
            self._unblock_channel(channel)

    def report_invitation(self, guild: discord.Guild) -> None:
        """Have a new guild greeted in its system channel, or else in the first one in which the bot may post."""
        member = cast("discord.Member | None", guild.me)  # It is None until the member is cached.
        for channel in sorted(guild.text_channels, key=lambda channel: channel != guild.system_channel):
            if channel.permissions_for(member or guild.default_role).send_messages and not channel.is_news():
                self._submit_request("group greet", ChannelRef(PLATFORM, str(guild.id), str(channel.id)), {})
                return

    def report_role_deleted(self, guild_id: int, role_id: int) -> None:
        """Tell the engine that a role has been deleted."""
        self._submit_request("workspace deleted", ChannelRef(PLATFORM, str(guild_id), ""), {"roles": str(role_id)})

    def report_member(self, guild_id: int, user_id: int, member: discord.Member | None) -> None:
        """Tell the engine which roles a member has, or with None that they have left the guild."""
        info = make_platform_info(AccountRef(PLATFORM, "", str(user_id)), member, has_current_roles=True)
        self._submit_request("workspace seen", ChannelRef(PLATFORM, str(guild_id), ""), {}, info)

    def report_if_hidden(self, channel: discord.abc.GuildChannel) -> None:
        """Tell the engine if a channel whose permissions have changed is hidden from @everyone."""
        if is_hidden_from_everyone(channel):
            address = ChannelRef(PLATFORM, str(channel.guild.id), str(channel.id))
            self._submit_request("workspace seen", address, {}, PlatformInfo(channel=ChannelInfo(is_hidden=True)))

    def retry_channel_if_permitted(self, info: InteractionInfo) -> None:
        """Retry a blocked channel if an interaction from it reports no missing permissions."""
        if (
            info.channel.without_thread in self._blocked_channels
            and not info.platform_info.channel.missing_post_permission
        ):
            self._unblock_channel(info.channel.without_thread)

    def _unblock_channel(self, channel: ChannelRef) -> None:
        self._blocked_channels.discard(channel)
        self._submit_request("workspace open", channel, {})

    def _submit_request(
        self, path: str, channel: ChannelRef, arguments: Mapping[str, str], info: PlatformInfo | None = None
    ) -> None:
        request_id = f"{PLATFORM} place {generate_key()}"
        request = Request(
            request_id,
            SystemActor.PLATFORM,
            channel,
            RequestSource.PLATFORM_EVENT,
            path=path,
            platform_info=info or PlatformInfo(),
            arguments=arguments,
        )
        task = asyncio.create_task(self._handle_in_order(request))
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def _handle_in_order(self, request: Request) -> Response:
        # The engine does not queue a platform's requests, so an older status could overwrite a newer one.
        async with self._lock:
            return await self._engine.handle(request)

    async def close(self) -> None:
        """Wait up to ten seconds for pending reports to finish."""
        if self._tasks:
            await asyncio.wait(self._tasks, timeout=10)
