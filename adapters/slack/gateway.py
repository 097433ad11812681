"""Posting, editing and deleting Slack messages for the outbox.

A long message continues in its thread. The app does not read messages, so it cannot check whether one was
delivered. A message that is sent again therefore says that it may be a duplicate.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from datetime import datetime
from typing import Any, Final

from adapters.common.pagination import MAX_PAGES, NOT_NEEDED, partly_posted
from adapters.slack import limits
from adapters.slack.errors import API_ERRORS, Unfit, gateway_error, retry_after
from adapters.slack.markup import PLATFORM
from adapters.slack.page_ids import PageIds
from adapters.slack.pagination import posted, ringing
from adapters.slack.rate_limit import PAUSE, RateLimiter
from adapters.slack.rendering import Rendered, render
from adapters.slack.workspaces import NotInstalledError, Workspaces
from bot.addresses import PRIVATE, ROLE, AccountRef, ChannelRef, MessageRef
from bot.blocks import Breakdown, Paragraph
from bot.errors import DeliveryFailure, GatewayError
from bot.models.interactions import MessageContent
from bot.ports import SearchUnsupportedError, UnavailableError

PLAINLY: Final[dict[str, Any]] = {"parse": "none", "link_names": False}
"""Arguments that stop Slack from turning text into links and mentions, as it would in edits."""


class SlackGateway:
    """The gateway that delivers outbox messages through Slack's Web API."""

    def __init__(self, workspaces: Workspaces, pace: RateLimiter) -> None:
        self._workspaces = workspaces
        self._pace = pace
        self._without_charts: set[str] = set()
        """Workspaces that have rejected a chart. Results are rendered as text there."""

    def place(self, channel: ChannelRef) -> str:
        """Return the address of the channel's workspace. Each has its own token, so each can fail separately."""
        return f"{PLATFORM}:{channel.space}/"

    async def reach(self, place: str) -> None:
        """Check with `auth.test` that a workspace is reachable, and raise `GatewayError` if it is not."""
        channel = ChannelRef.parse(place)
        with self._translated(channel, f"{channel.space} auth.test"):
            await (await self._workspaces.client(channel.space)).auth_test()

    async def post(self, channel: ChannelRef, view: MessageContent) -> MessageRef:
        """Post a message, or set a user group's members if the address is a role.

        If Slack rejects a chart, the message is posted again with text in its place.
        """
        if channel.is_role:
            return await self._give(channel, view.bearers)
        try:
            return await self._post(channel, view)
        except Unfit:
            if not self._has_chart(channel, view):
                raise
            return await self._post(channel, view)

    def _has_chart(self, channel: ChannelRef, view: MessageContent) -> bool:
        """Disable charts in the workspace if one may have caused the rejection, and return whether it did."""
        has_chart = any(isinstance(block, Breakdown) for block in view.blocks)
        if not has_chart or channel.space in self._without_charts:
            return False
        self._without_charts.add(channel.space)
        return True

    def _pages(self, channel: ChannelRef, view: MessageContent, most: int) -> list[Rendered]:
        return posted(view, most, 0 if channel.space in self._without_charts else limits.CHARTS)

    async def _post(self, channel: ChannelRef, view: MessageContent) -> MessageRef:
        self._must_be_free(str(channel.home))
        with self._translated(channel, f"{channel.space} auth.test"):
            await self._workspaces.learn_site(channel.space)
        parent_ts = PageIds.parse(view.answers.message).first if view.answers and not channel.thread else ""
        pages = self._pages(channel, view, 1 if parent_ts else MAX_PAGES)
        if view.rings:
            pages[0] = ringing(pages[0], view.rings)
        try:
            conversation, first_ts = await self._send(channel, pages, 0, parent_ts)
        except GatewayError as error:
            is_closed = error.permanent and error.hindrance not in (
                DeliveryFailure.SHUT_OUT,
                DeliveryFailure.UNFIT,
            )
            if not (is_closed and (parent_ts or channel.thread)):
                raise
            # The thread was deleted or locked, so post in the channel instead.
            await self._wait_briefly(str(channel.home))
            return await self._post(channel.home, replace(view, answers=None))
        # Editing a direct message requires the id of its conversation.
        ids = PageIds(conversation if channel.is_private else "", first_ts, single=bool(parent_ts))
        with partly_posted():
            ids = await self._post_rest(channel, ids, pages, view)
        if view.is_pinned:
            with suppress(*API_ERRORS):  # Pinning is optional, and a user can do it by hand.
                client = await self._workspaces.client(channel.space)
                await client.pins_add(channel=channel.channel, timestamp=first_ts)
        return MessageRef(channel, str(ids))

    async def _give(self, role: ChannelRef, bearers: Sequence[AccountRef]) -> MessageRef:
        """Replace the members of a user group. Slack forbids empty groups, so an empty list changes nothing."""
        if bearers:
            try:
                with self._translated(role, f"{role.space} usergroups.users.update"):
                    client = await self._workspaces.client(role.space)
                    users = ",".join(account.user for account in bearers)
                    await client.usergroups_users_update(
                        usergroup=role.channel.removeprefix(ROLE), users=users
                    )
            except GatewayError as error:
                if error.permanent:  # A workspace administrator can grant the permission.
                    error.hindrance = DeliveryFailure.SHUT_OUT
                raise
        return MessageRef(role, "")

    async def edit(self, message: MessageRef, view: MessageContent) -> MessageRef:
        """Update a posted message and its continuation pages, or a user group's members.

        The returned reference includes any pages that were added.
        """
        if message.channel.is_role:
            return await self._give(message.channel, view.bearers)
        try:
            return await self._edit(message, view)
        except Unfit:
            if not self._has_chart(message.channel, view):
                raise
            return await self._edit(message, view)

    async def _edit(self, message: MessageRef, view: MessageContent) -> MessageRef:
        ids = PageIds.parse(message.message)
        pages = self._pages(message.channel, view, 1 if ids.single else MAX_PAGES)
        await self._update(message.channel, ids, ids.first, pages[0])
        with partly_posted():
            try:
                if view.doubted and len(pages) > 1 + len(ids.rest):
                    raise SearchUnsupportedError  # An earlier attempt may have posted some of the new pages.
                for page, ts in enumerate(ids.rest, 1):
                    rendered = pages[page] if page < len(pages) else _emptied(view)
                    await self._update(message.channel, ids, ts, rendered)
            except SearchUnsupportedError:
                ids = await self._keep_one_message(message.channel, ids, view)
            except GatewayError as error:
                if not error.permanent:
                    raise
                ids = await self._keep_one_message(message.channel, ids, view)
            else:
                ids = await self._post_rest(message.channel, ids, pages, view)
        return MessageRef(message.channel, str(ids))

    async def delete(self, message: MessageRef) -> None:
        """Delete a message and its continuation pages. Permanent errors, such as a missing message, are ignored."""
        if message.channel.is_role:
            return
        ids, channel = PageIds.parse(message.message), message.channel
        for ts in (*ids.rest, ids.first):
            try:
                with self._translated(channel, f"{channel.space} chat.delete"):
                    client = await self._workspaces.client(channel.space)
                    await client.chat_delete(channel=ids.place or channel.channel, ts=ts)
            except GatewayError as error:
                if not error.permanent:
                    raise

    async def _post_rest(
        self, channel: ChannelRef, ids: PageIds, pages: Sequence[Rendered], view: MessageContent
    ) -> PageIds:
        """Post the pages that do not exist yet in the message's thread."""
        try:
            for page in range(1 + len(ids.rest), len(pages)):
                await self._wait_briefly(str(channel.home))
                _, message_id = await self._send(channel, pages, page, ids.first)
                ids = replace(ids, rest=(*ids.rest, message_id))
        except GatewayError as error:
            if not error.permanent:
                raise
            return await self._keep_one_message(channel, ids, view)
        return ids

    async def _keep_one_message(self, channel: ChannelRef, ids: PageIds, view: MessageContent) -> PageIds:
        """Reduce a post permanently to one message, truncated if necessary, and blank its other pages."""
        await self._update(channel, ids, ids.first, self._pages(channel, view, 1)[0])
        for ts in ids.rest:
            try:
                await self._update(channel, ids, ts, _emptied(view))
            except GatewayError as error:
                if not error.permanent:
                    raise
        return replace(ids, rest=(), single=True)

    async def _send(
        self, channel: ChannelRef, pages: Sequence[Rendered], page: int, first: str = ""
    ) -> tuple[str, str]:
        """Post one page, in the thread of `parent_ts` if given. Return its conversation id and timestamp."""
        kwargs: dict[str, Any] = {
            "channel": channel.channel.removeprefix(PRIVATE),
            "text": pages[page].text,
            "blocks": pages[page].blocks,
            "unfurl_links": False,
            "unfurl_media": False,
            **PLAINLY,
        }
        if channel.thread or first:
            kwargs["thread_ts"] = channel.thread or first
            if page == 0:
                # Otherwise only the thread's followers would see it. Slack cannot broadcast it later.
                kwargs["reply_broadcast"] = True
        self._pace.taken(str(channel.home))
        with self._translated(channel, str(channel.home)):
            client = await self._workspaces.client(channel.space)
            response = await client.chat_postMessage(**kwargs)
        return str(response.get("channel") or ""), str(response.get("ts") or "")

    async def _update(self, channel: ChannelRef, ids: PageIds, message: str, shown: Rendered) -> None:
        limit_key = f"{channel.space} chat.update"
        try:
            self._must_be_free(limit_key)
            with self._translated(channel, limit_key):
                client = await self._workspaces.client(channel.space)
                await client.chat_update(
                    channel=ids.place or channel.channel,
                    ts=message,
                    text=shown.text,
                    blocks=shown.blocks,
                    **PLAINLY,
                )
        except GatewayError as error:
            error.alone = error.hindrance is None  # Edits and new messages have separate rate limits.
            raise

    async def find(self, channel: ChannelRef, nonce: str, around: datetime) -> MessageRef | None:
        """Raise `SearchUnsupportedError`, because the app has no scope for reading messages."""
        raise SearchUnsupportedError

    async def _wait_briefly(self, what: str) -> None:
        """Wait up to a second for a rate limit, and raise `GatewayError` if it lasts longer."""
        if (delay := self._pace.wait(what)) > PAUSE:
            self._must_be_free(what)
        await asyncio.sleep(delay)

    def _must_be_free(self, what: str) -> None:
        if (delay := self._pace.wait(what)) > 0:
            raise GatewayError("not yet: Slack takes one message a second", retry_after=delay)

    @contextmanager
    def _translated(self, channel: ChannelRef, limit: str) -> Iterator[None]:
        try:
            yield
        except NotInstalledError as not_installed:
            raise GatewayError(
                "Convenor is not installed in this workspace", permanent=True
            ) from not_installed
        except UnavailableError as unavailable:
            raise GatewayError(str(unavailable), away=True) from unavailable
        except API_ERRORS as error:
            if (delay := retry_after(error)) is not None:
                self._pace.taken(limit, delay)
            raise gateway_error(error) from error


def _emptied(view: MessageContent) -> Rendered:
    return render((Paragraph(NOT_NEEDED),), view.reader)
