"""Delivery status for users: whether a new message was posted, is delayed or was refused.

The wording is shared by the reply to the command that queued the message and by the coordinators' inbox.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from math import ceil
from typing import Final, TypeGuard

from bot.addresses import AccountRef, ChannelRef, platform_name
from bot.blocks import Block, ButtonRow, Paragraph, StatusLine
from bot.errors import HELD, DeliveryFailure, split_trouble
from bot.framework.messages import CARD_EDIT_INTERVAL, render_message
from bot.framework.registry import Registry
from bot.framework.signature import UNDO
from bot.i18n import Code, LazyText, Plural, ShortDateTime, Text, changed
from bot.models.interactions import CapabilityRegistry, MessageContent, Reply
from bot.ports import Clock, Outage, OutboxMessage, PendingDelivery, QueuedMessage, Store, T, UnavailableError

PATIENCE: Final = timedelta(seconds=1.5)
"""How long a reply waits to learn whether its messages were posted."""
_LOOK: Final = 0.05
_POSTED: Final = Text("Posted:")
"""The status label that is corrected as long as no message has arrived."""
_ONLY_SAVED: Final = {
    "Objection posted: “{reason}”": Text("Objection saved, but not posted yet: “{reason}”", reason=""),
    "Objection posted, without your name: “{reason}”": Text(
        "Objection saved without your name, but not posted yet: “{reason}”", reason=""
    ),
    "Comment posted: “{reason}”": Text("Comment saved, but not posted yet: “{reason}”", reason=""),
}
"""Corrections for what is posted by editing a card. It is valid anyway, so the rest of the reply is kept."""
_IN_VAIN: Final = (
    DeliveryFailure.NO_CHANNEL,
    DeliveryFailure.POSTS_ONLY,
    DeliveryFailure.ARCHIVED,
    DeliveryFailure.UNFIT,
)


async def with_posts(
    reply: Reply,
    posts: Sequence[QueuedMessage],
    who: AccountRef,
    store: Store[T],
    registry: Registry[T],
    at: datetime,
) -> Reply:
    """Attach the rendered messages that a command has queued to its reply, for callers that see no channel.

    Only messages that are due, and addressed to the caller or to a channel of one of their groups, are included.

    Returns:
        The extended reply, or the original one if the database cannot be read.
    """

    def render_readable(tx: T) -> Iterable[tuple[ChannelRef, MessageContent, bool]]:
        for queued in dict.fromkeys(posts):
            channel = ChannelRef.parse(queued.address)
            if channel.is_private:
                may_read = channel == ChannelRef.private(who)
            else:
                may_read = tx.context(who, channel, None).seat is not None
            outbox_message = OutboxMessage(
                0, queued.kind, queued.subject, queued.address, False, "", 0, None, None
            )
            if may_read and queued.at <= at and (content := render_message(tx, registry, outbox_message, at)):
                yield channel, content, queued.is_edit

    try:
        return replace(reply, posts=await store.read(lambda tx: tuple(render_readable(tx))))
    except UnavailableError:
        return reply  # The command was committed, so its reply is still true.


async def with_delivery(
    reply: Reply, posts: Sequence[QueuedMessage], store: Store[T], clock: Clock, patience: timedelta
) -> Reply:
    """Wait briefly for a command's messages to be sent, and add any delay or failure to its reply.

    Args:
        reply: The handler's reply.
        messages: The messages that the command queued.
        store: The database, which is polled for their status.
        clock: The source of time.
        max_wait: How long to wait. It is tripled for channels if the reply claims that something was
            posted. With zero, the messages are sent after the reply, which then mentions only known
            obstacles.

    Returns:
        The amended reply, or the original one if the database cannot be read.
    """
    started_at = clock.now()
    channels = {message: ChannelRef.parse(message.address) for message in posts if message.at <= started_at}
    due = [message for message, channel in channels.items() if not (channel.is_role or channel.is_events)]
    in_channels = [message for message in due if not channels[message].is_private]

    # A reply that says "Posted" is worth delaying until that is known to be true.
    edits = {message for message in in_channels if message.is_edit}
    says_posted = bool(edits) or any(map(_says_posted, reply.blocks))
    private_deadline = started_at + patience
    channel_deadline = started_at + patience * (3 if says_posted else 1)

    def read_status(tx: T) -> tuple[list[Outage], dict[QueuedMessage, PendingDelivery], bool]:
        outages = [
            outage
            for outage in tx.outages()
            if any(message.address.startswith(outage.place) for message in due)
        ]
        pending = {
            message: delivery
            for message in in_channels
            if (delivery := tx.unposted(message))
            and (_outage_of(delivery, outages) or not _rests(delivery, clock.now()))
        }
        private = (tx.unposted(message) for message in due if channels[message].is_private)
        should_wait = has_attempt_before(pending.values(), channel_deadline) or has_attempt_before(
            private, private_deadline
        )
        return outages, pending, should_wait and not outages

    def has_attempt_before(messages: Iterable[PendingDelivery | None], deadline: datetime) -> bool:
        """Return whether any of the messages will be attempted between now and the deadline."""
        return clock.now() < deadline and any(
            delivery and not delivery.trouble and (delivery.until is None or delivery.until < deadline)
            for delivery in messages
        )

    try:
        outages, pending, should_wait = await store.read(read_status)
        while should_wait:
            await asyncio.sleep(_LOOK)
            outages, pending, should_wait = await store.read(read_status)
    except UnavailableError:
        return reply  # The command was committed, so its reply is still true.
    if not patience:
        pending = {
            message: delivery
            for message, delivery in pending.items()
            if delivery.trouble or delivery.held or _outage_of(delivery, outages)
        }
    if edits and edits <= pending.keys():
        blocks = (
            replace(block, text=_only_saved(block.text)) if isinstance(block, Paragraph) else block
            for block in reply.blocks
        )
        reply = replace(reply, blocks=tuple(blocks))
    none_posted = pending.keys() == set(in_channels)
    return with_unposted(
        reply, [*pending.values()], outages, clock.now(), store.capabilities, everywhere=none_posted
    )


def _rests(edit: PendingDelivery, at: datetime) -> bool:
    """Return whether an edit only waits for the interval between edits, which is not worth waiting for."""
    return edit.may_rest and edit.until is not None and at < edit.until <= at + CARD_EDIT_INTERVAL


def _only_saved(words: LazyText) -> LazyText:
    if not isinstance(words, Text):
        return words
    args = {name: _only_saved(arg) if isinstance(arg, Text) else arg for name, arg in words.args.items()}
    return changed(_ONLY_SAVED.get(words.source, words), args)


def with_unposted(
    reply: Reply,
    unposted: Sequence[PendingDelivery],
    away: Sequence[Outage],
    at: datetime,
    capabilities: CapabilityRegistry,
    *,
    everywhere: bool,
) -> Reply:
    """Add notes about undelivered messages to a reply, and correct its "Posted" if nothing was posted.

    Args:
        reply: The handler's reply.
        pending: The status of each message that has not arrived.
        outages: The outages that affect the command's messages.
        now: The current time.
        capabilities: The platforms' capabilities, which determine the suggested remedies.
        none_posted: Whether no channel has received anything.
    """
    failures = {
        delivery.address: reason for delivery in unposted if (reason := delivery.trouble or delivery.held)
    }
    dead_letters = {delivery.address for delivery in unposted if delivery.is_given_up}
    waiting = {delivery.address: delivery for delivery in unposted if delivery.address not in failures}
    needs_correction = bool(unposted) and everywhere and any(map(_says_posted, reply.blocks))
    notes = [
        *(
            explain(reason, ChannelRef.parse(address), capabilities, is_given_up=address in dead_letters)
            for address, reason in failures.items()
        ),
        *(_outage_note(outage, at) for outage in {delivery.platform: delivery for delivery in away}.values()),
        *(
            _waiting_note(delivery, at)
            for delivery in waiting.values()
            # A short delay is mentioned only if the reply would have said "Posted".
            if not _outage_of(delivery, away)
            and (needs_correction or (delivery.until or at) - at > timedelta(minutes=1))
        ),
    ]
    if not needs_correction:
        return replace(reply, blocks=(*reply.blocks, *map(Paragraph, notes)))
    label = (
        Text("Not posted:") if dead_letters == failures.keys() and not waiting else Text("Not posted yet:")
    )
    blocks: list[Block] = []
    for index, block in enumerate(reply.blocks):
        if _says_posted(block):
            rest = reply.blocks[index + 1 :]
            # Nobody can vote on a refused poll, so the rest of the reply would mislead.
            blocks += (
                replace(block, word=label),
                *map(Paragraph, notes),
                *(rest if waiting else _cancel_buttons(rest)),
            )
            break
        blocks.append(block)
    return replace(reply, blocks=tuple(blocks))


def explain(
    trouble: str, channel: ChannelRef, capabilities: CapabilityRegistry, *, is_given_up: bool
) -> Text:
    """Explain why a message was refused, and how to fix that on its platform.

    Args:
        failure_reason: The stored `GatewayError.failure_reason`.
        channel: The message's destination.
        capabilities: The platforms' capabilities.
        is_dead_letter: Whether the message is no longer retried automatically.
    """
    failure, detail = split_trouble(trouble)
    platform, declared = platform_name(channel.platform), capabilities.get(channel)
    match failure:
        case _ if failure in HELD and is_given_up:
            return Text(
                "I could not post in {channel} for a month. Let me post there first.", channel=channel
            )
        case DeliveryFailure.SHUT_OUT if declared.invite_command:
            return Text(
                "I am not in {channel}. Type {invite} there, and it comes by itself.",
                channel=channel,
                invite=Code(declared.invite_command),
            )
        case DeliveryFailure.LOCKED if declared.has_locked_threads:
            return Text(
                "A post in {channel} is locked. Unlock it, and my message comes by itself.", channel=channel
            )
        case DeliveryFailure.SHUT_OUT | DeliveryFailure.LOCKED:
            return Text(
                "I may not write in {channel}. Allow Convenor to send messages there, and it comes by itself.",
                channel=channel,
            )
        case DeliveryFailure.ARCHIVED:
            return Text(
                "{channel} is archived. Unarchive it, and my message comes by itself. Or add another channel.",
                channel=channel,
            )
        case DeliveryFailure.POSTS_ONLY:
            return Text(
                "{channel} is a forum, which takes no messages. Add another channel.", channel=channel
            )
        case DeliveryFailure.NO_CHANNEL:
            return Text("{channel} no longer exists. Add another channel.", channel=channel)
        case DeliveryFailure.BLOCKED:
            return Text(
                "{platform} blocked my message in {channel}: “{reason}”. Change the words, or ask a moderator.",
                platform=platform,
                channel=channel,
                reason=detail,
            )
        case DeliveryFailure.UNFIT:
            return Text(
                "{platform} does not take my message in {channel}: “{reason}”. Tell the person who runs me.",
                platform=platform,
                channel=channel,
                reason=detail,
            )
        case DeliveryFailure.CLOSED:
            return Text("{channel} refuses my messages. Check that this address is right.", channel=channel)
        case DeliveryFailure.DELETED:
            return Text("Somebody deleted a message of mine in {channel}.", channel=channel)
        case DeliveryFailure.DOUBTFUL:
            return Text(
                "Did my message arrive in {channel}? Look there before you post it again.", channel=channel
            )
        case _:
            return Text("I cannot post in {channel}: {trouble}.", channel=channel, trouble=detail)


def can_be_posted_again(trouble: str, *, is_given_up: bool) -> bool:
    """Return whether to offer **Post again** for a refused message.

    It is not offered where it cannot help, or while an archived channel is still being retried automatically.
    """
    failure, _ = split_trouble(trouble)
    return failure not in _IN_VAIN or (failure in HELD and is_given_up)


def _outage_of(message: PendingDelivery, away: Iterable[Outage]) -> Outage | None:
    return next((outage for outage in away if message.address.startswith(outage.place)), None)


def _outage_note(outage: Outage, at: datetime) -> Text:
    problem = Text(
        "{platform} does not answer now. I post this there as soon as it does.", platform=outage.platform
    )
    return Text("{said} {sentence}", said=problem, sentence=_next_try(outage.until, at))


def _waiting_note(message: PendingDelivery, at: datetime) -> Text:
    channel = ChannelRef.parse(message.address)
    if message.until is None or message.until <= at:
        return Text("It is on its way to {channel}.", channel=channel)
    problem = Text("{channel} did not take it yet.", channel=channel)
    return Text("{said} {sentence}", said=problem, sentence=_next_try(message.until, at))


def _next_try(until: datetime, at: datetime) -> LazyText:
    seconds = max(ceil((until - at).total_seconds()), 1)
    if seconds > 90:
        return Text("Next try: {at}.", at=ShortDateTime(until))
    return Plural("Next try: in {n} second.", "Next try: in {n} seconds.", n=seconds)


def _says_posted(block: Block) -> TypeGuard[StatusLine]:
    return isinstance(block, StatusLine) and block.word == _POSTED


def _cancel_buttons(blocks: Sequence[Block]) -> tuple[ButtonRow, ...]:
    """Return the **Undo** button of a poll that was just opened, relabelled as **Cancel poll**."""
    buttons = (button for block in blocks if isinstance(block, ButtonRow) for button in block.buttons)
    undo = [
        replace(button, label=Text("Cancel poll")) for button in buttons if (UNDO, "yes") in button.values
    ]
    return (ButtonRow(tuple(undo)),) if undo else ()
