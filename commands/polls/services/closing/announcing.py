"""Queueing result messages and calendar events. An outcome is announced once, and again only if it changes."""

from collections.abc import Sequence
from datetime import datetime, timedelta

from bot.addresses import ChannelRef
from bot.domain.delivery_log import MAX_REMINDER_LEAD_TIME
from commands.common.context import Context
from commands.polls.domain.events import meetings_hook
from commands.polls.domain.outbox_kinds import RESULT_MESSAGE_KIND
from commands.polls.domain.time_slots import parse_time_slot_option
from commands.polls.services.notices import notify_voters
from storage.account import planner_jobs
from storage.engine import outbox
from storage.groups import groups
from storage.members import reachability
from storage.polls import kept_votes, participation, polls
from storage.polls.polls import POLL_CARD_KIND, Poll
from storage.session import UnitOfWork

RESULT_BATCH_PERIOD = timedelta(minutes=5)
"""Results within this period share one message."""
MAX_RESULTS_PER_MESSAGE = 30
"""More results could make a message too long."""


def announce_result(tx: UnitOfWork, poll: Poll, now: datetime) -> None:
    """Queue a closing poll's result for every channel of its group, and schedule planning of emails about it.

    The message is delayed if other polls close soon. They share it if their cards are in the same thread.
    `render_result_message` renders it when it is sent.
    """
    channels = groups.list_channel_addresses(tx, poll.group_id)
    last_deadline = polls.find_latest_deadline(tx, poll.group_id, now + RESULT_BATCH_PERIOD)
    send_at = max(now, last_deadline or now)
    planner_jobs.schedule_email_only_notification_planning(tx, poll.group_id, send_at)
    _notify_proposer_and_roll(tx, poll, now)

    shared_subject = _find_message_to_share(tx, poll, channels, now)
    poll.posting.result_message_subject = shared_subject or poll.key
    if shared_subject is None:
        for channel in channels:
            outbox.enqueue_message(tx, RESULT_MESSAGE_KIND, poll.key, channel, send_at)


def _notify_proposer_and_roll(tx: UnitOfWork, poll: Poll, now: datetime) -> None:
    """Notify the proposer of a result and, if it is a proposal, the voters who have a chat or were removed."""
    removed_ids = kept_votes.list_removed_person_ids(tx, poll) if poll.keeps_removed_voters else []
    planner_jobs.schedule_bulk_notification_planning(tx, removed_ids, now)
    person_ids = set(participation.list_roll_person_ids(tx, poll.id) if poll.is_proposal else ())
    notify_voters(
        tx, poll, person_ids.difference(removed_ids, reachability.list_email_only_person_ids(tx, poll.group_id)), now
    )


def _find_message_to_share(tx: UnitOfWork, poll: Poll, channels: Sequence[ChannelRef], now: datetime) -> str | None:
    """Lock a result message that has room and has not been sent to any channel, and return its subject."""
    for key in polls.list_keys_with_result_post_since(tx, poll.group_id, now - RESULT_BATCH_PERIOD):
        if any(get_card_thread(tx, key, channel) != get_card_thread(tx, poll.key, channel) for channel in channels):
            continue
        has_room = len(polls.list_by_result_message_subject(tx, key)) < MAX_RESULTS_PER_MESSAGE
        if has_room and outbox.lock_untried_messages(tx, RESULT_MESSAGE_KIND, key) == len(channels):
            return key
    return None


def get_card_thread(tx: UnitOfWork, key: str, channel: ChannelRef) -> str:
    """Return the thread or forum post that holds a poll's card, or "" if there is none."""
    card = outbox.find_posted_card(tx, POLL_CARD_KIND, key, channel)
    return card.channel.thread if card else ""


def announce_changed_outcome(ctx: Context, poll: Poll) -> None:
    """Queue a separate result message for an outcome that was determined, changed, set aside or superseded.

    The proposer, the roll and the members without a chat are notified. An earlier message that is still
    pending leaves the poll out, so nothing is announced twice.

    Args:
        poll: The poll whose outcome changed.
    """
    subject = ctx.generate_key()
    poll.posting.result_message_subject = subject
    planner_jobs.schedule_email_only_notification_planning(ctx.tx, poll.group_id, ctx.now)
    _notify_proposer_and_roll(ctx.tx, poll, ctx.now)
    groups.broadcast_message(ctx.tx, poll.group_id, RESULT_MESSAGE_KIND, subject, ctx.now)


def publish_chosen_time(ctx: Context, poll: Poll) -> None:
    """Create or move the event at a closed poll's time, and have every member notified and reminded.

    There is no event if no time in the future was selected, or if a meeting takes its place.
    """
    slot = poll.selected_slot
    meetings = ctx.registry.find_hook(meetings_hook)
    if slot is None or parse_time_slot_option(slot) <= ctx.now or (meetings and meetings.find_booked(ctx.tx, poll)):
        poll.event_starts_at = None
        return
    poll.event_starts_at = parse_time_slot_option(slot)
    mark_event_changed(ctx, poll)
    for due_at in sorted({ctx.now, max(ctx.now, poll.event_starts_at - MAX_REMINDER_LEAD_TIME)}):
        planner_jobs.schedule_member_notification_planning(ctx.tx, poll.group_id, due_at)


def mark_event_changed(ctx: Context, poll: Poll) -> None:
    """Give a poll's event a new revision, which replaces the earlier one in calendars."""
    poll.event_revision += 1
    poll.event_updated_at = ctx.now
