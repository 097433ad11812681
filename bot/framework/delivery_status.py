"""What became of a new message, in words: it is posted, it waits until some time, or it was refused.

The answer to who posted it, and the inbox of coordinators, both take their words from here.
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
"""How long an answer waits to see whether its messages could be posted."""
_LOOK: Final = 0.05
"""Seconds between two checks."""
_POSTED: Final = Text("Posted:")
"""An answer that says so is corrected, until a message has arrived."""
_ONLY_SAVED: Final = {
    "Objection posted: “{reason}”": Text("Objection saved, but not posted yet: “{reason}”", reason=""),
    "Objection posted, without your name: “{reason}”": Text(
        "Objection saved without your name, but not posted yet: “{reason}”", reason=""
    ),
    "Comment posted: “{reason}”": Text("Comment saved, but not posted yet: “{reason}”", reason=""),
}
"""The same for what is posted by editing a card. It counts all the same, so the rest of the answer stays."""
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
    """The answer with what is posted now in the channels of this person's groups, or to them in private."""

    def readable(tx: T) -> Iterable[tuple[ChannelRef, MessageContent, bool]]:
        for post in dict.fromkeys(posts):
            place = ChannelRef.parse(post.address)
            if place.is_private:
                may_read = place == ChannelRef.private(who)
            else:
                may_read = tx.context(who, place, None).seat is not None
            message = OutboxMessage(0, post.kind, post.subject, post.address, False, "", 0, None, None)
            if may_read and post.at <= at and (view := render_message(tx, registry, message, at)):
                yield place, view, post.is_edit

    try:
        return replace(reply, posts=await store.read(lambda tx: tuple(readable(tx))))
    except UnavailableError:
        return reply  # What it says was stored.


async def with_delivery(
    reply: Reply, posts: Sequence[QueuedMessage], store: Store[T], clock: Clock, patience: timedelta
) -> Reply:
    """The answer, once we know what became of its new messages. Without `patience` they are sent after the answer:
    then it only tells what is known to be in their way."""
    began = clock.now()
    places = {post: ChannelRef.parse(post.address) for post in posts if post.at <= began}
    due = [post for post, place in places.items() if not (place.is_role or place.is_events)]
    in_channels = [post for post in due if not places[post].is_private]

    # An answer that would say "Posted" rather comes late than says less than we will know in a moment.
    edits = {post for post in in_channels if post.is_edit}
    says_posted = bool(edits) or any(map(_says_posted, reply.blocks))
    by, channels_by = began + patience, began + patience * (3 if says_posted else 1)

    def look(tx: T) -> tuple[list[Outage], dict[QueuedMessage, PendingDelivery], bool]:
        away = [each for each in tx.outages() if any(post.address.startswith(each.place) for post in due)]
        unposted = {
            post: each
            for post in in_channels
            if (each := tx.unposted(post)) and (_outage_of(each, away) or not _rests(each, clock.now()))
        }
        private = (tx.unposted(post) for post in due if places[post].is_private)
        is_open = is_tried(unposted.values(), channels_by) or is_tried(private, by)
        return away, unposted, is_open and not away

    def is_tried(messages: Iterable[PendingDelivery | None], end: datetime) -> bool:
        """Whether one of them is tried between now and `end`."""
        return clock.now() < end and any(
            each and not each.trouble and (each.until is None or each.until < end) for each in messages
        )

    try:
        away, unposted, is_open = await store.read(look)
        while is_open:
            await asyncio.sleep(_LOOK)
            away, unposted, is_open = await store.read(look)
    except UnavailableError:
        return reply  # What it says was stored.
    if not patience:
        unposted = {
            post: each
            for post, each in unposted.items()
            if each.trouble or each.held or _outage_of(each, away)
        }
    if edits and edits <= unposted.keys():
        blocks = (
            replace(block, text=_only_saved(block.text)) if isinstance(block, Paragraph) else block
            for block in reply.blocks
        )
        reply = replace(reply, blocks=tuple(blocks))
    everywhere = unposted.keys() == set(in_channels)
    return with_unposted(
        reply, [*unposted.values()], away, clock.now(), store.capabilities, everywhere=everywhere
    )


def _rests(edit: PendingDelivery, at: datetime) -> bool:
    """Its card was edited a moment ago, so the channel takes edits. Nobody should wait for the next one."""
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
    """ "Posted" means posted. `everywhere`: no channel has got anything."""
    troubles = {each.address: trouble for each in unposted if (trouble := each.trouble or each.held)}
    parked = {each.address for each in unposted if each.is_given_up}
    waiting = {each.address: each for each in unposted if each.address not in troubles}
    is_wrong = bool(unposted) and everywhere and any(map(_says_posted, reply.blocks))
    notes = [
        *(
            explain(trouble, ChannelRef.parse(address), capabilities, is_given_up=address in parked)
            for address, trouble in troubles.items()
        ),
        *(_outage_note(outage, at) for outage in {each.platform: each for each in away}.values()),
        *(
            _waiting_note(each, at)
            for each in waiting.values()
            # A few seconds are only worth a word if the answer would have said "Posted".
            if not _outage_of(each, away) and (is_wrong or (each.until or at) - at > timedelta(minutes=1))
        ),
    ]
    if not is_wrong:
        return replace(reply, blocks=(*reply.blocks, *map(Paragraph, notes)))
    word = Text("Not posted:") if parked == troubles.keys() and not waiting else Text("Not posted yet:")
    blocks: list[Block] = []
    for place, block in enumerate(reply.blocks):
        if _says_posted(block):
            rest = reply.blocks[place + 1 :]
            # If it was refused, nobody can vote: the rest of the answer would mislead.
            blocks += (
                replace(block, word=word),
                *map(Paragraph, notes),
                *(rest if waiting else _cancel_buttons(rest)),
            )
            break
        blocks.append(block)
    return replace(reply, blocks=tuple(blocks))


def explain(
    trouble: str, channel: ChannelRef, capabilities: CapabilityRegistry, *, is_given_up: bool
) -> Text:
    """Why a message was refused, and the cure on this platform. `is_given_up`: we do not try again by ourselves."""
    hindrance, reason = split_trouble(trouble)
    platform, declared = platform_name(channel.platform), capabilities.get(channel)
    match hindrance:
        case _ if hindrance in HELD and is_given_up:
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
                reason=reason,
            )
        case DeliveryFailure.UNFIT:
            return Text(
                "{platform} does not take my message in {channel}: “{reason}”. Tell the person who runs me.",
                platform=platform,
                channel=channel,
                reason=reason,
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
            return Text("I cannot post in {channel}: {trouble}.", channel=channel, trouble=reason)


def can_be_posted_again(trouble: str, *, is_given_up: bool) -> bool:
    """Whether **Post again** can help, once the cure is done. In an archived channel we go on trying by ourselves."""
    hindrance, _ = split_trouble(trouble)
    return hindrance not in _IN_VAIN or (hindrance in HELD and is_given_up)


def _outage_of(message: PendingDelivery, away: Iterable[Outage]) -> Outage | None:
    return next((each for each in away if message.address.startswith(each.place)), None)


def _outage_note(outage: Outage, at: datetime) -> Text:
    silent = Text(
        "{platform} does not answer now. I post this there as soon as it does.", platform=outage.platform
    )
    return Text("{said} {sentence}", said=silent, sentence=_next_try(outage.until, at))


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
    """The **Undo** of a question that was just asked."""
    buttons = (button for block in blocks if isinstance(block, ButtonRow) for button in block.buttons)
    undo = [replace(each, label=Text("Cancel poll")) for each in buttons if (UNDO, "yes") in each.values]
    return (ButtonRow(tuple(undo)),) if undo else ()
