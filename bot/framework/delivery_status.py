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

from bot.addresses import ChannelRef, format_platform_name
from bot.blocks import Block, ButtonRow, Paragraph, StatusLine, render_button_row
from bot.delivery_failures import RECOVERABLE_DELIVERY_FAILURES, DeliveryFailure, parse_failure_reason
from bot.framework.messages import MIN_CARD_EDIT_INTERVAL
from bot.framework.signature import UNDO_FLAG
from bot.i18n import Code, LazyText, Plural, ShortDateTime, Text, replace_text_args
from bot.models.interactions import CapabilityRegistry, Reply
from bot.ports import Clock, Outage, PendingDelivery, QueuedMessage, Store, T, UnavailableError

MAX_DELIVERY_WAIT: Final = timedelta(seconds=1.5)
"""How long a reply waits to learn whether its messages were posted."""
_POLL_INTERVAL_SECONDS: Final = 0.05
_POSTED_LABEL: Final = Text("Posted:")
"""The status label that is corrected as long as no message has arrived."""
_SAVED_TEXTS: Final = {
    "Objection posted: “{reason}”": Text("Objection saved but not yet posted: “{reason}”", reason=""),
    "Objection posted anonymously: “{reason}”": Text(
        "Anonymous objection saved but not yet posted: “{reason}”", reason=""
    ),
    "Comment posted: “{reason}”": Text("Comment saved but not yet posted: “{reason}”", reason=""),
}
"""Corrections for what is posted by editing a card. It is valid anyway, so the rest of the reply is kept."""
_PERMANENT_FAILURES: Final = (
    DeliveryFailure.NO_CHANNEL,
    DeliveryFailure.POSTS_ONLY,
    DeliveryFailure.ARCHIVED,
    DeliveryFailure.INVALID_MESSAGE,
)


async def add_delivery_status(
    reply: Reply, messages: Sequence[QueuedMessage], store: Store[T], clock: Clock, max_wait: timedelta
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
    channels = {message: ChannelRef.parse(message.address) for message in messages if message.due_at <= started_at}
    due = [
        message
        for message, channel in channels.items()
        if not (channel.is_platform_role or channel.is_scheduled_events)
    ]
    in_channels = [message for message in due if not channels[message].is_private]

    # A reply that says "Posted" is worth delaying until that is known to be true.
    edits = {message for message in in_channels if message.is_edit}
    says_posted = bool(edits) or any(map(_says_posted, reply.blocks))
    private_deadline = started_at + max_wait
    channel_deadline = started_at + max_wait * (3 if says_posted else 1)

    def read_status(tx: T) -> tuple[list[Outage], dict[QueuedMessage, PendingDelivery], bool]:
        outages = [
            outage
            for outage in tx.list_outages()
            if any(message.address.startswith(outage.address_prefix) for message in due)
        ]
        pending = {
            message: delivery
            for message in in_channels
            if (delivery := tx.find_pending_delivery(message))
            and (_find_outage(delivery, outages) or not _is_throttled(delivery, clock.now()))
        }
        private = (tx.find_pending_delivery(message) for message in due if channels[message].is_private)
        should_wait = has_attempt_before(pending.values(), channel_deadline) or has_attempt_before(
            private, private_deadline
        )
        return outages, pending, should_wait and not outages

    def has_attempt_before(messages: Iterable[PendingDelivery | None], deadline: datetime) -> bool:
        """Return whether any of the messages will be attempted between now and the deadline."""
        return clock.now() < deadline and any(
            delivery and not delivery.failure_reason and (delivery.retry_at is None or delivery.retry_at < deadline)
            for delivery in messages
        )

    try:
        outages, pending, should_wait = await store.read(read_status)
        while should_wait:
            await asyncio.sleep(_POLL_INTERVAL_SECONDS)
            outages, pending, should_wait = await store.read(read_status)
    except UnavailableError:
        return reply  # The command was committed, so its reply is still true.
    if not max_wait:
        pending = {
            message: delivery
            for message, delivery in pending.items()
            if delivery.failure_reason or delivery.hold_reason or _find_outage(delivery, outages)
        }
    if edits and edits <= pending.keys():
        blocks = (
            replace(block, text=_reword_as_saved(block.text)) if isinstance(block, Paragraph) else block
            for block in reply.blocks
        )
        reply = replace(reply, blocks=tuple(blocks))
    none_posted = pending.keys() == set(in_channels)
    return add_undelivered_notes(
        reply, [*pending.values()], outages, clock.now(), store.capabilities, none_posted=none_posted
    )


def _is_throttled(edit: PendingDelivery, now: datetime) -> bool:
    """Return whether an edit only waits for the interval between edits, which is not worth waiting for."""
    return edit.may_be_throttled and edit.retry_at is not None and now < edit.retry_at <= now + MIN_CARD_EDIT_INTERVAL


def _reword_as_saved(text: LazyText) -> LazyText:
    if not isinstance(text, Text):
        return text
    args = {name: _reword_as_saved(arg) if isinstance(arg, Text) else arg for name, arg in text.args.items()}
    return replace_text_args(_SAVED_TEXTS.get(text.source, text), args)


def add_undelivered_notes(
    reply: Reply,
    pending: Sequence[PendingDelivery],
    outages: Sequence[Outage],
    now: datetime,
    capabilities: CapabilityRegistry,
    *,
    none_posted: bool,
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
        delivery.address: reason for delivery in pending if (reason := delivery.failure_reason or delivery.hold_reason)
    }
    dead_letters = {delivery.address for delivery in pending if delivery.is_dead_letter}
    waiting = {delivery.address: delivery for delivery in pending if delivery.address not in failures}
    needs_correction = bool(pending) and none_posted and any(map(_says_posted, reply.blocks))
    notes = [
        *(
            explain_delivery_failure(
                reason, ChannelRef.parse(address), capabilities, is_dead_letter=address in dead_letters
            )
            for address, reason in failures.items()
        ),
        *(
            _format_outage_note(outage, now)
            for outage in {delivery.platform_display_name: delivery for delivery in outages}.values()
        ),
        *(
            _format_delay_note(delivery, now)
            for delivery in waiting.values()
            # A short delay is mentioned only if the reply would have said "Posted".
            if not _find_outage(delivery, outages)
            and (needs_correction or (delivery.retry_at or now) - now > timedelta(minutes=1))
        ),
    ]
    if not needs_correction:
        return replace(reply, blocks=(*reply.blocks, *map(Paragraph, notes)))
    label = Text("Not posted:") if dead_letters == failures.keys() and not waiting else Text("Not yet posted:")
    blocks: list[Block] = []
    for index, block in enumerate(reply.blocks):
        if _says_posted(block):
            rest = reply.blocks[index + 1 :]
            # Nobody can vote on a refused poll, so the rest of the reply would mislead.
            blocks += (
                replace(block, label=label),
                *map(Paragraph, notes),
                *(rest if waiting else _make_cancel_row(rest)),
            )
            break
        blocks.append(block)
    return replace(reply, blocks=tuple(blocks))


def explain_delivery_failure(
    failure_reason: str, channel: ChannelRef, capabilities: CapabilityRegistry, *, is_dead_letter: bool
) -> Text:
    """Explain why a message was refused, and how to fix that on its platform.

    Args:
        failure_reason: The stored `GatewayError.failure_reason`.
        channel: The message's destination.
        capabilities: The platforms' capabilities.
        is_dead_letter: Whether the message is no longer retried automatically.
    """
    failure, detail = parse_failure_reason(failure_reason)
    platform = format_platform_name(channel.platform)
    declared = capabilities.get(channel)
    match failure:
        case _ if failure in RECOVERABLE_DELIVERY_FAILURES and is_dead_letter:
            return Text(
                "Convenor has been unable to post in {channel} for a month. Please restore its access to"
                " the channel first.",
                channel=channel,
            )
        case DeliveryFailure.NO_ACCESS if declared.invite_bot_command:
            return Text(
                "Convenor has not been added to {channel}. Enter {invite} in that channel, and the"
                " message will be posted automatically.",
                channel=channel,
                invite=Code(declared.invite_bot_command),
            )
        case DeliveryFailure.LOCKED if declared.can_lock_threads:
            return Text(
                "A thread in {channel} is locked. Once it is unlocked, the message will be posted automatically.",
                channel=channel,
            )
        case DeliveryFailure.NO_ACCESS | DeliveryFailure.LOCKED:
            return Text(
                "Convenor does not have permission to post in {channel}. Once permission is granted, the"
                " message will be posted automatically.",
                channel=channel,
            )
        case DeliveryFailure.ARCHIVED:
            return Text(
                "{channel} has been archived. Unarchive it and the message will be posted automatically,"
                " or add another channel.",
                channel=channel,
            )
        case DeliveryFailure.POSTS_ONLY:
            return Text(
                "{channel} is a forum and does not accept ordinary messages. Please add another channel.",
                channel=channel,
            )
        case DeliveryFailure.NO_CHANNEL:
            return Text("{channel} no longer exists. Please add another channel.", channel=channel)
        case DeliveryFailure.BLOCKED:
            return Text(
                "{platform} blocked a message in {channel}: “{reason}”. Change the wording or contact a moderator.",
                platform=platform,
                channel=channel,
                reason=detail,
            )
        case DeliveryFailure.INVALID_MESSAGE:
            return Text(
                "{platform} rejected a message in {channel}: “{reason}”. Please report this to the server"
                " administrator.",
                platform=platform,
                channel=channel,
                reason=detail,
            )
        case DeliveryFailure.RECIPIENT_REFUSED:
            return Text(
                "Messages to {channel} are being rejected. Please check that the address is correct.",
                channel=channel,
            )
        case DeliveryFailure.DELETED:
            return Text("Someone has deleted a Convenor message in {channel}.", channel=channel)
        case _:
            return Text("Convenor cannot post in {channel}: {error}.", channel=channel, error=detail)


def can_be_posted_again(failure_reason: str, *, is_dead_letter: bool) -> bool:
    """Return whether to offer **Post again** for a refused message.

    It is not offered where it cannot help, or while an archived channel is still being retried automatically.
    """
    failure, _ = parse_failure_reason(failure_reason)
    return failure not in _PERMANENT_FAILURES or (failure in RECOVERABLE_DELIVERY_FAILURES and is_dead_letter)


def _find_outage(delivery: PendingDelivery, outages: Iterable[Outage]) -> Outage | None:
    return next((outage for outage in outages if delivery.address.startswith(outage.address_prefix)), None)


def _format_outage_note(outage: Outage, now: datetime) -> Text:
    problem = Text(
        "{platform} is not responding. The message will be posted as soon as the service is available again.",
        platform=outage.platform_display_name,
    )
    return Text("{notice} {sentence}", notice=problem, sentence=_format_next_attempt(outage.retry_at, now))


def _format_delay_note(delivery: PendingDelivery, now: datetime) -> Text:
    channel = ChannelRef.parse(delivery.address)
    if delivery.retry_at is None or delivery.retry_at <= now:
        return Text("The message is being sent to {channel}.", channel=channel)
    problem = Text("The message has not yet been delivered to {channel}.", channel=channel)
    return Text("{notice} {sentence}", notice=problem, sentence=_format_next_attempt(delivery.retry_at, now))


def _format_next_attempt(retry_at: datetime, now: datetime) -> LazyText:
    seconds = max(ceil((retry_at - now).total_seconds()), 1)
    if seconds > 90:
        return Text("Next attempt: {time}.", time=ShortDateTime(retry_at))
    return Plural("Retrying in {n} second.", "Retrying in {n} seconds.", n=seconds)


def _says_posted(block: Block) -> TypeGuard[StatusLine]:
    return isinstance(block, StatusLine) and block.label == _POSTED_LABEL


def _make_cancel_row(blocks: Sequence[Block]) -> tuple[ButtonRow, ...]:
    """Return the **Undo** button of a poll that was just opened, relabelled as **Cancel poll**."""
    buttons = (button for block in blocks if isinstance(block, ButtonRow) for button in block.buttons)
    undo = [replace(button, label=Text("Cancel poll")) for button in buttons if (UNDO_FLAG, "yes") in button.values]
    return render_button_row(undo)
