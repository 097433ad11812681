"""Delivery status for users: whether a new message was posted, is delayed or was refused.

The wording is shared by the reply to the command that queued the message and by the coordinators' inbox.
"""

import asyncio
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from math import ceil
from typing import Final

from bot.addresses import ChannelRef, format_platform_name
from bot.blocks import Block, ButtonRow, Paragraph, StatusLine
from bot.contracts.interactions import CapabilityRegistry, Reply
from bot.delivery_failures import RECOVERABLE_DELIVERY_FAILURES, DeliveryFailure, parse_failure_reason
from bot.framework.messages import MAX_CARD_EDIT_INTERVAL
from bot.framework.undo_marks import is_undo_button
from bot.frozen import frozen
from bot.i18n import Code, LazyText, Plural, ShortDateTime, Text, replace_text_args
from bot.ports.clock import Clock
from bot.ports.queues import OutageStatus, PendingDelivery, QueuedMessage
from bot.ports.store import Store, Transaction, UnavailableError

MAX_DELIVERY_WAIT: Final = timedelta(seconds=1.5)
"""How long a reply waits to learn whether its messages were posted."""
_POLL_INTERVAL_SECONDS: Final = 0.05
_SAVED_TEXTS: Final = {
    "Objection posted: “{reason}”": Text("Objection saved but not yet posted: “{reason}”", reason=""),
    "Dispute posted: “{reason}”": Text("Dispute saved but not yet posted: “{reason}”", reason=""),
    "Comment posted: “{reason}”": Text("Comment saved but not yet posted: “{reason}”", reason=""),
}
"""Corrections for what is posted by editing a card. It is valid anyway, so the rest of the reply is kept."""
_PERMANENT_FAILURES: Final = (
    DeliveryFailure.NO_CHANNEL,
    DeliveryFailure.POSTS_ONLY,
    DeliveryFailure.ARCHIVED,
    DeliveryFailure.INVALID_MESSAGE,
)


async def add_delivery_status[T: Transaction](
    reply: Reply, messages: Sequence[QueuedMessage], store: Store[T], clock: Clock, max_wait: timedelta
) -> Reply:
    """Wait briefly for a command's messages to be sent, and add any delay or failure to its reply.

    Args:
        reply: The handler's reply.
        messages: The messages that the command queued.
        store: The database, which is polled for their status.
        max_wait: How long to wait. It is tripled for channels if the reply claims that something was
            posted. With zero, the messages are sent after the reply, which then mentions only known
            obstacles.

    Returns:
        The amended reply, or the original one if the database cannot be read.
    """
    tracker = _DeliveryTracker(messages, clock, max_wait, says_posted=reply.posted_title is not None)
    try:
        status = await store.read(tracker.read_status)
        while status.should_wait:
            await asyncio.sleep(_POLL_INTERVAL_SECONDS)
            status = await store.read(tracker.read_status)
    except UnavailableError:
        return reply  # The command was committed, so its reply is still true.
    pending = status.pending if max_wait else status.obstructed
    if tracker.edits and tracker.edits <= pending.keys():
        blocks = (
            replace(block, text=_reword_as_saved(block.text)) if isinstance(block, Paragraph) else block
            for block in reply.blocks
        )
        reply = replace(reply, blocks=tuple(blocks))
    none_posted = pending.keys() == set(tracker.in_channels)
    return add_undelivered_notes(
        reply, [*pending.values()], status.outages, clock.now(), store.capabilities, none_posted=none_posted
    )


@frozen(kw_only=True)
class _DeliveryStatus:
    """How far a command's messages have got."""

    pending: Mapping[QueuedMessage, PendingDelivery]
    """The messages to channels that have not arrived."""
    outages: Sequence[OutageStatus]
    should_wait: bool

    @property
    def obstructed(self) -> Mapping[QueuedMessage, PendingDelivery]:
        """The pending messages that wait for more than their turn."""
        return {
            message: delivery
            for message, delivery in self.pending.items()
            if delivery.failure_reason or delivery.hold_reason or _find_outage(delivery, self.outages)
        }


class _DeliveryTracker:
    """The messages that a reply waits for: those that are due now, and that people will read."""

    def __init__(
        self, messages: Sequence[QueuedMessage], clock: Clock, max_wait: timedelta, *, says_posted: bool
    ) -> None:
        self._clock = clock
        started_at = clock.now()
        self.in_channels: list[QueuedMessage] = []
        self._private: list[QueuedMessage] = []
        for message in dict.fromkeys(messages):
            channel = message.address
            if message.due_at > started_at or channel.is_platform_role or channel.is_scheduled_events:
                continue
            if channel.is_private:
                self._private.append(message)
            else:
                self.in_channels.append(message)
        self.edits = {message for message in self.in_channels if message.is_edit}
        self._private_deadline = started_at + max_wait
        # A reply that says "Posted" is worth delaying until that is known to be true.
        self._channel_deadline = started_at + max_wait * (3 if says_posted or self.edits else 1)

    def read_status[T: Transaction](self, tx: T) -> _DeliveryStatus:
        """Read which messages are still pending, and whether waiting could change that."""
        outages = [
            outage
            for outage in tx.list_outages()
            if any(outage.affects(message.address) for message in self.in_channels + self._private)
        ]
        pending = {}
        for message in self.in_channels:
            delivery = tx.find_pending_delivery(message)
            if delivery and (_find_outage(delivery, outages) or not _is_throttled(delivery, self._clock.now())):
                pending[message] = delivery
        should_wait = not outages and (
            self._has_attempt_before(pending.values(), self._channel_deadline)
            or self._has_attempt_before(map(tx.find_pending_delivery, self._private), self._private_deadline)
        )
        return _DeliveryStatus(pending=pending, outages=outages, should_wait=should_wait)

    def _has_attempt_before(self, deliveries: Iterable[PendingDelivery | None], deadline: datetime) -> bool:
        return self._clock.now() < deadline and any(
            delivery and not delivery.failure_reason and (delivery.retry_at is None or delivery.retry_at < deadline)
            for delivery in deliveries
        )


def _is_throttled(edit: PendingDelivery, now: datetime) -> bool:
    """Return whether an edit only waits for the interval between edits, which is not worth waiting for."""
    return edit.may_be_throttled and edit.retry_at is not None and now < edit.retry_at <= now + MAX_CARD_EDIT_INTERVAL


def _reword_as_saved(text: LazyText) -> LazyText:
    if not isinstance(text, Text):
        return text
    args = {name: _reword_as_saved(arg) if isinstance(arg, Text) else arg for name, arg in text.args.items()}
    return replace_text_args(_SAVED_TEXTS.get(text.source, text), args)


def add_undelivered_notes(
    reply: Reply,
    pending: Sequence[PendingDelivery],
    outages: Sequence[OutageStatus],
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
        capabilities: The platforms' capabilities, which determine the suggested remedies.
        none_posted: Whether no channel has received anything.
    """
    failures = {
        delivery.address: reason for delivery in pending if (reason := delivery.failure_reason or delivery.hold_reason)
    }
    dead_letters = {delivery.address for delivery in pending if delivery.is_dead_letter}
    waiting = {delivery.address: delivery for delivery in pending if delivery.address not in failures}
    needs_correction = bool(pending) and none_posted and reply.posted_title is not None
    notes = [
        explain_delivery_failure(reason, address, capabilities, is_dead_letter=address in dead_letters)
        for address, reason in failures.items()
    ]
    # A short delay is mentioned only if the reply would have said "Posted".
    notes += _explain_delays(waiting.values(), outages, now, includes_short=needs_correction)
    if not needs_correction or reply.posted_title is None:
        return reply.followed_by(notes)

    label = Text("Not yet posted:")
    rest = reply.blocks[1:]
    if not waiting:
        # Nobody can vote on a refused poll, so the rest of the reply would mislead.
        rest = (_make_cancel_row(rest),)
        if dead_letters == failures.keys():
            label = Text("Not posted:")
    return replace(reply, blocks=()).followed_by(StatusLine(label, reply.posted_title), notes, rest)


def _explain_delays(
    waiting: Iterable[PendingDelivery], outages: Sequence[OutageStatus], now: datetime, *, includes_short: bool
) -> list[Text]:
    """Return a note for each platform that is down, and for each channel that waits for another reason."""
    by_platform = {outage.platform_display_name: outage for outage in outages}
    notes = [_format_outage_note(outage, now) for outage in by_platform.values()]
    for delivery in waiting:
        is_long = delivery.retry_at is not None and delivery.retry_at - now > timedelta(minutes=1)
        if (is_long or includes_short) and not _find_outage(delivery, outages):
            notes.append(_format_delay_note(delivery, now))
    return notes


def explain_delivery_failure(
    failure_reason: str, channel: ChannelRef, capabilities: CapabilityRegistry, *, is_dead_letter: bool
) -> Text:
    """Explain why a message was refused, and how to fix that on its platform.

    Args:
        failure_reason: The stored `GatewayError.failure_reason`.
        channel: The message's destination.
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


def _find_outage(delivery: PendingDelivery, outages: Iterable[OutageStatus]) -> OutageStatus | None:
    return next((outage for outage in outages if outage.affects(delivery.address)), None)


def _format_outage_note(outage: OutageStatus, now: datetime) -> Text:
    problem = Text(
        "{platform} is not responding. The message will be posted as soon as the service is available again.",
        platform=outage.platform_display_name,
    )
    return Text("{notice} {sentence}", notice=problem, sentence=_format_next_attempt(outage.retry_at, now))


def _format_delay_note(delivery: PendingDelivery, now: datetime) -> Text:
    channel = delivery.address
    if delivery.retry_at is None or delivery.retry_at <= now:
        return Text("The message is being sent to {channel}.", channel=channel)
    problem = Text("The message has not yet been delivered to {channel}.", channel=channel)
    return Text("{notice} {sentence}", notice=problem, sentence=_format_next_attempt(delivery.retry_at, now))


def _format_next_attempt(retry_at: datetime, now: datetime) -> LazyText:
    seconds = max(ceil((retry_at - now).total_seconds()), 1)
    if seconds > 90:
        return Text("Next attempt: {time}.", time=ShortDateTime(retry_at))
    return Plural("Retrying in {n} second.", "Retrying in {n} seconds.", n=seconds)


def _make_cancel_row(blocks: Sequence[Block]) -> ButtonRow:
    """Return the **Undo** button of a poll that was just opened, relabelled as **Cancel poll**."""
    buttons = (button for block in blocks if isinstance(block, ButtonRow) for button in block.buttons)
    undo = [replace(button, label=Text("Cancel poll")) for button in buttons if is_undo_button(button)]
    return ButtonRow(undo)
