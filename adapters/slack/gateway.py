"""Posts and edits messages in Slack.

A long message goes on in its thread. We read no messages, so nobody can look whether one arrived: what is sent again
says that it may be a repeat.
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
"""Slack shall not turn words into links and mentions. In edits it would."""


class SlackGateway:
    def __init__(self, workspaces: Workspaces, pace: RateLimiter) -> None:
        self._workspaces = workspaces
        self._pace = pace
        self._without_charts: set[str] = set()
        """Workspaces that refused one: there, results are lines."""

    def place(self, channel: ChannelRef) -> str:
        """Each workspace has a token of its own."""
        return f"{PLATFORM}:{channel.space}/"

    async def reach(self, place: str) -> None:
        channel = ChannelRef.parse(place)
        with self._translated(channel, f"{channel.space} auth.test"):
            await (await self._workspaces.client(channel.space)).auth_test()

    async def post(self, channel: ChannelRef, view: MessageContent) -> MessageRef:
        if channel.is_role:
            return await self._give(channel, view.bearers)
        try:
            return await self._post(channel, view)
        except Unfit:
            if not self._has_chart(channel, view):
                raise
            return await self._post(channel, view)

    def _has_chart(self, channel: ChannelRef, view: MessageContent) -> bool:
        """Whether a chart may be what Slack refused. From now on there are lines in this workspace."""
        if channel.space in self._without_charts or not any(
            isinstance(each, Breakdown) for each in view.blocks
        ):
            return False
        self._without_charts.add(channel.space)
        return True

    def _pages(self, channel: ChannelRef, view: MessageContent, most: int) -> list[Rendered]:
        return posted(view, most, 0 if channel.space in self._without_charts else limits.CHARTS)

    async def _post(self, channel: ChannelRef, view: MessageContent) -> MessageRef:
        self._must_be_free(str(channel.home))
        with self._translated(channel, f"{channel.space} auth.test"):
            await self._workspaces.learn_site(channel.space)
        answered = PageIds.parse(view.answers.message).first if view.answers and not channel.thread else ""
        pages = self._pages(channel, view, 1 if answered else MAX_PAGES)
        if view.rings:
            pages[0] = ringing(pages[0], view.rings)
        try:
            place, first = await self._send(channel, pages, 0, answered)
        except GatewayError as fault:
            is_closed = fault.permanent and fault.hindrance not in (
                DeliveryFailure.SHUT_OUT,
                DeliveryFailure.UNFIT,
            )
            if not (is_closed and (answered or channel.thread)):
                raise
            await self._wait_briefly(
                str(channel.home)
            )  # The thread is gone or locked, so the channel has it.
            return await self._post(channel.home, replace(view, answers=None))
        # To edit a private message we need the id of its conversation.
        ids = PageIds(place if channel.is_private else "", first, single=bool(answered))
        with partly_posted():
            ids = await self._post_rest(channel, ids, pages, view)
        if view.is_pinned:
            with suppress(*API_ERRORS):  # It is optional, and somebody may pin it by hand.
                client = await self._workspaces.client(channel.space)
                await client.pins_add(channel=channel.channel, timestamp=first)
        return MessageRef(channel, str(ids))

    async def _give(self, role: ChannelRef, bearers: Sequence[AccountRef]) -> MessageRef:
        """A user group has these people now, and nobody else. It cannot be empty: then it stays as it is."""
        if bearers:
            try:
                with self._translated(role, f"{role.space} usergroups.users.update"):
                    client = await self._workspaces.client(role.space)
                    users = ",".join(each.user for each in bearers)
                    await client.usergroups_users_update(
                        usergroup=role.channel.removeprefix(ROLE), users=users
                    )
            except GatewayError as fault:
                if fault.permanent:  # An administrator may allow it.
                    fault.hindrance = DeliveryFailure.SHUT_OUT
                raise
        return MessageRef(role, "")

    async def edit(self, message: MessageRef, view: MessageContent) -> MessageRef:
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
                    raise SearchUnsupportedError  # Some of the others may be there already.
                for page, each in enumerate(ids.rest, 1):
                    shown = pages[page] if page < len(pages) else _emptied(view)
                    await self._update(message.channel, ids, each, shown)
            except SearchUnsupportedError:
                ids = await self._keep_one_message(message.channel, ids, view)
            except GatewayError as fault:
                if not fault.permanent:
                    raise
                ids = await self._keep_one_message(message.channel, ids, view)
            else:
                ids = await self._post_rest(message.channel, ids, pages, view)
        return MessageRef(message.channel, str(ids))

    async def delete(self, message: MessageRef) -> None:
        """It is no error if somebody deleted it before."""
        if message.channel.is_role:
            return
        ids, channel = PageIds.parse(message.message), message.channel
        for each in (*ids.rest, ids.first):
            try:
                with self._translated(channel, f"{channel.space} chat.delete"):
                    client = await self._workspaces.client(channel.space)
                    await client.chat_delete(channel=ids.place or channel.channel, ts=each)
            except GatewayError as fault:
                if not fault.permanent:
                    raise

    async def _post_rest(
        self, channel: ChannelRef, ids: PageIds, pages: Sequence[Rendered], view: MessageContent
    ) -> PageIds:
        """Posts the missing pages in the thread."""
        try:
            for page in range(1 + len(ids.rest), len(pages)):
                await self._wait_briefly(str(channel.home))
                _, message_id = await self._send(channel, pages, page, ids.first)
                ids = replace(ids, rest=(*ids.rest, message_id))
        except GatewayError as fault:
            if not fault.permanent:
                raise
            return await self._keep_one_message(channel, ids, view)
        return ids

    async def _keep_one_message(self, channel: ChannelRef, ids: PageIds, view: MessageContent) -> PageIds:
        """From now on it is one message, cut if it is too long. The other pages are emptied."""
        await self._update(channel, ids, ids.first, self._pages(channel, view, 1)[0])
        for each in ids.rest:
            try:
                await self._update(channel, ids, each, _emptied(view))
            except GatewayError as fault:
                if not fault.permanent:
                    raise
        return replace(ids, rest=(), single=True)

    async def _send(
        self, channel: ChannelRef, pages: Sequence[Rendered], page: int, first: str = ""
    ) -> tuple[str, str]:
        """Posts one page. Returns the ids of the conversation and of the message. `first`: the message whose
        thread it goes to."""
        given: dict[str, Any] = {
            "channel": channel.channel.removeprefix(PRIVATE),
            "text": pages[page].text,
            "blocks": pages[page].blocks,
            "unfurl_links": False,
            "unfurl_media": False,
            **PLAINLY,
        }
        if channel.thread or first:
            given["thread_ts"] = channel.thread or first
        if (channel.thread or first) and not page:
            # Else only who follows the thread would see it. Slack takes this now or never.
            given["reply_broadcast"] = True
        self._pace.taken(str(channel.home))
        with self._translated(channel, str(channel.home)):
            client = await self._workspaces.client(channel.space)
            answer = await client.chat_postMessage(**given)
        return str(answer.get("channel") or ""), str(answer.get("ts") or "")

    async def _update(self, channel: ChannelRef, ids: PageIds, message: str, shown: Rendered) -> None:
        limit = f"{channel.space} chat.update"
        try:
            self._must_be_free(limit)
            with self._translated(channel, limit):
                client = await self._workspaces.client(channel.space)
                await client.chat_update(
                    channel=ids.place or channel.channel,
                    ts=message,
                    text=shown.text,
                    blocks=shown.blocks,
                    **PLAINLY,
                )
        except GatewayError as fault:
            fault.alone = fault.hindrance is None  # Edits are counted apart from new messages.
            raise

    async def find(self, channel: ChannelRef, nonce: str, around: datetime) -> MessageRef | None:
        """We read nobody's messages, so we cannot look."""
        raise SearchUnsupportedError

    async def _wait_briefly(self, what: str) -> None:
        """Waits up to a second for the rate limit."""
        if (wait := self._pace.wait(what)) > PAUSE:
            self._must_be_free(what)
        await asyncio.sleep(wait)

    def _must_be_free(self, what: str) -> None:
        if (wait := self._pace.wait(what)) > 0:
            raise GatewayError("not yet: Slack takes one message a second", retry_after=wait)

    @contextmanager
    def _translated(self, channel: ChannelRef, limit: str) -> Iterator[None]:
        try:
            yield
        except NotInstalledError as missing:
            raise GatewayError("Convenor is not installed in this workspace", permanent=True) from missing
        except UnavailableError as trouble:
            raise GatewayError(str(trouble), away=True) from trouble
        except API_ERRORS as fault:
            if (wait := retry_after(fault)) is not None:
                self._pace.taken(limit, wait)
            raise gateway_error(fault) from fault


def _emptied(view: MessageContent) -> Rendered:
    return render((Paragraph(NOT_NEEDED),), view.reader)
