"""Posting, editing and deleting Slack messages for the outbox.

A long message continues in its thread. The app does not read messages, so it cannot check whether one was
delivered. A message that is sent again therefore says that it may be a duplicate.
"""

import asyncio
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from datetime import datetime
from typing import Any, Final

from slack_sdk.web.async_client import AsyncWebClient

from adapters.common.errors import suppress_permanent_errors
from adapters.common.pagination import EMPTIED_PAGE_NOTICE, MAX_MESSAGE_PAGES, mark_errors_as_partial_delivery
from adapters.common.role_grants import RoleGrants
from adapters.slack.directory import UNKNOWN_USER_ERROR_CODES, call_with_retry, parse_profile
from adapters.slack.errors import API_EXCEPTION_TYPES, find_retry_after, get_error_code, to_gateway_error
from adapters.slack.markup import PLATFORM
from adapters.slack.member_sync import ENTERPRISE_ID_PREFIX
from adapters.slack.page_ids import PageIds
from adapters.slack.pagination import add_channel_alert, add_user_group_mentions, render_post_pages
from adapters.slack.rate_limit import MESSAGE_INTERVAL_SECONDS, RateLimiter
from adapters.slack.rendering import RenderedMessage, render_message
from adapters.slack.workspaces import NotInstalledError, WorkspaceRegistry
from bot.addresses import PRIVATE_CHANNEL_PREFIX, ROLE_CHANNEL_PREFIX, AccountRef, ChannelRef, MessageRef
from bot.blocks import Paragraph
from bot.contracts.interactions import MessageContent
from bot.delivery_failures import DeliveryFailure
from bot.errors import GatewayError
from bot.parse.command_finder import ROOT_COMMAND
from bot.ports.gateways import MessageSearchUnsupportedError
from bot.ports.store import UnavailableError

NO_AUTO_PARSING_KWARGS: Final[dict[str, Any]] = {"parse": "none", "link_names": False}
"""Arguments that stop Slack from turning text into links and mentions, as it would in edits."""


class SlackGateway:
    """The gateway that delivers outbox messages through Slack's Web API."""

    def __init__(self, workspaces: WorkspaceRegistry, rate_limiter: RateLimiter) -> None:
        self._workspaces = workspaces
        self._rate_limiter = rate_limiter
        self._role_grants = RoleGrants()

    def get_outage_address_prefix(self, channel: ChannelRef) -> str:
        """Return the address of the channel's workspace. Each has its own token, so each can fail separately."""
        return f"{PLATFORM}:{channel.workspace}/"

    async def probe(self, address_prefix: str) -> None:
        """Check with `auth.test` that a workspace is reachable, and raise `GatewayError` if it is not."""
        channel = ChannelRef.parse(address_prefix)
        with self._translate_errors(f"{channel.workspace} auth.test"):
            await (await self._workspaces.get_client(channel.workspace)).auth_test()

    async def post(self, channel: ChannelRef, content: MessageContent) -> MessageRef:
        """Post a message, or add people to a user group if the address is a role.

        Further pages go into the message's thread. A reply to a thread that rejects it goes into the
        channel. The message is pinned if the content asks for that.
        """
        if channel.is_platform_role:
            return await self._update_user_group(channel, content.accounts_to_hold_role, None)
        self._check_rate_limit(str(channel.without_thread))
        with self._translate_errors(f"{channel.workspace} auth.test"):
            await self._workspaces.load_workspace_url(channel.workspace)
        parent_ts = (
            PageIds.parse(content.reply_to.message).first_message_ts if content.reply_to and not channel.thread else ""
        )
        pages = await self._render_pages(channel, content, 1 if parent_ts else MAX_MESSAGE_PAGES)
        if content.notified_role_ids:
            pages[0] = add_user_group_mentions(pages[0], content.notified_role_ids)
        if content.channel_alert:
            pages[0] = add_channel_alert(pages[0], content.channel_alert)
        try:
            conversation, first_ts = await self._post_page(channel, pages, 0, parent_ts)
        except GatewayError as error:
            is_closed = error.permanent and error.failure not in (
                DeliveryFailure.NO_ACCESS,
                DeliveryFailure.INVALID_MESSAGE,
            )
            if not (is_closed and (parent_ts or channel.thread)):
                raise
            # The thread was deleted or locked, so post in the channel instead.
            await self._wait_for_rate_limit(str(channel.without_thread))
            return await self.post(channel.without_thread, replace(content, reply_to=None))
        # Editing a direct message requires the id of its conversation.
        ids = PageIds(conversation if channel.is_private else "", first_ts, is_limited_to_one_page=bool(parent_ts))
        with mark_errors_as_partial_delivery():
            ids = await self._post_remaining_pages(channel, ids, pages, content)
        message = MessageRef(channel, str(ids))
        if content.is_pinned:
            with suppress(GatewayError):  # Pinning is optional, and a user can do it by hand.
                await self.pin(message)
        return message

    async def _render_pages(
        self, channel: ChannelRef, content: MessageContent, max_pages: int
    ) -> list[RenderedMessage]:
        """Render a post with hints that all its readers can follow. Few posts have one, and need the lookup."""
        pages = render_post_pages(content, max_pages)
        if any(f"`/{ROOT_COMMAND} " in str(page.blocks) for page in pages) and await self._has_partners(channel):
            locale = replace(content.locale, has_slash_commands=False)
            return render_post_pages(replace(content, locale=locale), max_pages)
        return pages

    async def _has_partners(self, channel: ChannelRef) -> bool:
        """Return whether Slack confirms that people from another organisation read a conversation."""
        try:
            client = await self._workspaces.get_client(channel.workspace)
            if channel.is_private:
                response = await client.users_info(user=channel.channel.removeprefix(PRIVATE_CHANNEL_PREFIX))
                return parse_profile(response["user"], channel.workspace).is_external
            return bool((await client.conversations_info(channel=channel.channel))["channel"].get("is_ext_shared"))
        except (NotInstalledError, UnavailableError, *API_EXCEPTION_TYPES):
            return False

    async def pin(self, message: MessageRef) -> None:
        """Pin a message to its channel."""
        channel = message.channel
        with self._translate_errors(f"{channel.workspace} pins.add"):
            client = await self._workspaces.get_client(channel.workspace)
            await client.pins_add(channel=channel.channel, timestamp=PageIds.parse(message.message).first_message_ts)

    async def _update_user_group(
        self, role: ChannelRef, accounts: Sequence[AccountRef], previous: MessageRef | None
    ) -> MessageRef:
        """Add the accounts to a user group, and remove the others whom the bot has added.

        Slack forbids empty user groups, so the last members stay until they have a successor.
        """
        group_id = role.channel.removeprefix(ROLE_CHANNEL_PREFIX)
        limit_key = f"{role.workspace} usergroups.users.update"
        wanted = {account.user for account in accounts}
        granted = self._role_grants.get_user_ids(role, previous)
        try:
            with self._translate_errors(limit_key):
                workspace = await self._find_workspace_of_user_group(role.workspace, group_id)
                client = await self._workspaces.get_client(role.workspace, workspace=workspace)
                current = set((await client.usergroups_users_list(usergroup=group_id))["users"])
                added = {user for user in wanted - current if await _can_join_user_groups(client, role.workspace, user)}
            members = ((current - (granted - wanted)) | added) or current
            if members != current:
                with self._role_grants.track_attempt(role, added), self._translate_errors(limit_key):
                    await client.usergroups_users_update(usergroup=group_id, users=",".join(sorted(members)))
        except GatewayError as error:
            # A workspace administrator can change the setting that locks it, or grant the permission.
            if error.permanent and error.failure is not DeliveryFailure.LOCKED:
                error.failure = DeliveryFailure.NO_ACCESS
            raise
        return self._role_grants.finish_assignment(role, (granted | added) & members)

    async def _find_workspace_of_user_group(self, team: str, group_id: str) -> str:
        """Return the `team_id` for calls on a user group, which Slack requires with an organisation's token.

        If no single workspace of an organisation has the user group, this is the organisation's own id.
        """
        if team.startswith(ENTERPRISE_ID_PREFIX):
            client = await self._workspaces.get_client(team)
            async for page in await client.auth_teams_list():
                for workspace in page["teams"]:
                    response = await call_with_retry(client.usergroups_list, team_id=workspace["id"])
                    if any(group["id"] == group_id for group in response["usergroups"]):
                        return str(workspace["id"])
        return team

    async def edit(self, message: MessageRef, content: MessageContent) -> MessageRef:
        """Update a posted message and its continuation pages, or a user group's members.

        The returned reference includes any pages that were added.
        """
        if message.channel.is_platform_role:
            return await self._update_user_group(message.channel, content.accounts_to_hold_role, message)
        ids = PageIds.parse(message.message)
        pages = await self._render_pages(
            message.channel, content, 1 if ids.is_limited_to_one_page else MAX_MESSAGE_PAGES
        )
        await self._update_page(message.channel, ids, ids.first_message_ts, pages[0])
        with mark_errors_as_partial_delivery():
            if content.may_be_duplicate and len(pages) > 1 + len(ids.overflow_message_timestamps):
                # An earlier attempt may have posted some of the new pages.
                return MessageRef(message.channel, str(await self._collapse_pages(message.channel, ids, content)))
            try:
                for page, ts in enumerate(ids.overflow_message_timestamps, 1):
                    rendered = pages[page] if page < len(pages) else _render_blank_page(content)
                    await self._update_page(message.channel, ids, ts, rendered)
            except GatewayError as error:
                if not error.permanent:
                    raise
                ids = await self._collapse_pages(message.channel, ids, content)
            else:
                ids = await self._post_remaining_pages(message.channel, ids, pages, content)
        return MessageRef(message.channel, str(ids))

    async def delete(self, message: MessageRef) -> None:
        """Delete a message and its continuation pages, or remove from a user group those whom the bot added.

        Permanent errors, such as a missing message, are ignored for messages.
        """
        if message.channel.is_platform_role:
            await self._update_user_group(message.channel, (), message)
            return
        ids = PageIds.parse(message.message)
        channel = message.channel
        for ts in (*ids.overflow_message_timestamps, ids.first_message_ts):
            with suppress_permanent_errors(), self._translate_errors(f"{channel.workspace} chat.delete"):
                client = await self._workspaces.get_client(channel.workspace)
                await client.chat_delete(channel=ids.dm_conversation_id or channel.channel, ts=ts)

    async def _post_remaining_pages(
        self, channel: ChannelRef, ids: PageIds, pages: Sequence[RenderedMessage], content: MessageContent
    ) -> PageIds:
        """Post the pages that do not exist yet in the message's thread."""
        try:
            for page in range(1 + len(ids.overflow_message_timestamps), len(pages)):
                await self._wait_for_rate_limit(str(channel.without_thread))
                _, message_id = await self._post_page(channel, pages, page, ids.first_message_ts)
                ids = replace(ids, overflow_message_timestamps=(*ids.overflow_message_timestamps, message_id))
        except GatewayError as error:
            if not error.permanent:
                raise
            return await self._collapse_pages(channel, ids, content)
        return ids

    async def _collapse_pages(self, channel: ChannelRef, ids: PageIds, content: MessageContent) -> PageIds:
        """Reduce a post permanently to one message, truncated if necessary, and blank its other pages."""
        await self._update_page(channel, ids, ids.first_message_ts, (await self._render_pages(channel, content, 1))[0])
        for ts in ids.overflow_message_timestamps:
            with suppress_permanent_errors():
                await self._update_page(channel, ids, ts, _render_blank_page(content))
        return replace(ids, overflow_message_timestamps=(), is_limited_to_one_page=True)

    async def _post_page(
        self, channel: ChannelRef, pages: Sequence[RenderedMessage], page: int, parent_ts: str = ""
    ) -> tuple[str, str]:
        """Post one page, in the thread of `parent_ts` if given. Return its conversation id and timestamp."""
        kwargs: dict[str, Any] = {
            "channel": channel.channel.removeprefix(PRIVATE_CHANNEL_PREFIX),
            "text": pages[page].fallback_text,
            "blocks": pages[page].blocks,
            "unfurl_links": False,
            "unfurl_media": False,
            **NO_AUTO_PARSING_KWARGS,
        }
        if channel.thread or parent_ts:
            kwargs["thread_ts"] = channel.thread or parent_ts
            if page == 0:
                # Otherwise only the thread's followers would see it. Slack cannot broadcast it later.
                kwargs["reply_broadcast"] = True
        self._rate_limiter.block_for_seconds(str(channel.without_thread))
        with self._translate_errors(str(channel.without_thread)):
            client = await self._workspaces.get_client(channel.workspace)
            response = await client.chat_postMessage(**kwargs)
        return str(response.get("channel") or ""), str(response.get("ts") or "")

    async def _update_page(self, channel: ChannelRef, ids: PageIds, ts: str, rendered: RenderedMessage) -> None:
        limit_key = f"{channel.workspace} chat.update"
        try:
            self._check_rate_limit(limit_key)
            with self._translate_errors(limit_key):
                client = await self._workspaces.get_client(channel.workspace)
                await client.chat_update(
                    channel=ids.dm_conversation_id or channel.channel,
                    ts=ts,
                    text=rendered.fallback_text,
                    blocks=rendered.blocks,
                    **NO_AUTO_PARSING_KWARGS,
                )
        except GatewayError as error:
            # Edits and new messages have separate rate limits.
            error.delays_only_this_message = error.failure is None
            raise

    async def find(self, channel: ChannelRef, nonce: str, attempted_at: datetime) -> MessageRef | None:
        """Raise `MessageSearchUnsupportedError`, because the app has no scope for reading messages."""
        raise MessageSearchUnsupportedError

    async def _wait_for_rate_limit(self, key: str) -> None:
        """Wait up to a second for a rate limit, and raise `GatewayError` if it lasts longer."""
        if (delay := self._rate_limiter.get_remaining_delay_seconds(key)) > MESSAGE_INTERVAL_SECONDS:
            self._check_rate_limit(key)
        await asyncio.sleep(delay)

    def _check_rate_limit(self, key: str) -> None:
        if (delay := self._rate_limiter.get_remaining_delay_seconds(key)) > 0:
            raise GatewayError("not yet: Slack takes one message a second", retry_after=delay)

    @contextmanager
    def _translate_errors(self, limit_key: str) -> Iterator[None]:
        try:
            yield
        except NotInstalledError as not_installed:
            raise GatewayError("Convenor is not installed in this workspace", permanent=True) from not_installed
        except UnavailableError as unavailable:
            raise GatewayError(str(unavailable), is_outage=True) from unavailable
        except API_EXCEPTION_TYPES as error:
            if (delay := find_retry_after(error)) is not None:
                self._rate_limiter.block_for_seconds(limit_key, delay)
            raise to_gateway_error(error) from error


def _render_blank_page(content: MessageContent) -> RenderedMessage:
    return render_message((Paragraph(EMPTIED_PAGE_NOTICE),), content.locale)


async def _can_join_user_groups(client: AsyncWebClient, team: str, user: str) -> bool:
    """Return False for a guest or a partner, because of whom Slack would reject the whole update."""
    try:
        response = await client.users_info(user=user)
    except API_EXCEPTION_TYPES as error:
        if get_error_code(error) in UNKNOWN_USER_ERROR_CODES:
            return False
        raise
    return parse_profile(response["user"], team).is_full_member
