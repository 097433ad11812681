"""When one person hears of an item. The planner and the forecast both decide by these rules, which use no database."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from datetime import datetime

from bot.dates.series import Breaks
from bot.domain import delivery_log as rules
from bot.domain.delivery_log import IMMEDIATE_REASONS, DeliveryReason, DeliveryState, SendTimeWithReason, Speed
from bot.domain.notifications import NotificationSchedule, make_default_schedule
from bot.framework.inbox import NotificationPolicy
from bot.frozen import frozen
from bot.ids import PersonId
from storage.account.delivery_log import Notification
from storage.account.notifications import NotificationSettings
from storage.account.reach import MentionRoute


@frozen
class Recipient:
    """What decides when a person hears from one sender in one group."""

    schedule: NotificationSchedule
    absences: Sequence[tuple[datetime, datetime]]
    """The start and end of each, earliest first."""
    list_immediate: Callable[[], Iterable[Notification]]
    """Lists what counts towards the sender's limit. Only an immediate item needs it."""


def get_announcement_time(
    recipient: Recipient, speed: Speed, after: datetime, deadline: datetime | None
) -> SendTimeWithReason:
    """Return when a person hears of a new item or, with the reason `AWAY`, when to plan it again."""
    return apply_delays(recipient, rules.get_send_time(recipient.schedule, speed, after, deadline))


def predict_announcement_time(
    recipient: Recipient, speed: Speed, start: datetime, deadline: datetime | None, last_email_at: datetime | None
) -> tuple[datetime, datetime | None]:
    """Follow the planner's runs, and return the time of sending and the end of any absence that delays it.

    `last_email_at` is None unless the recipient is an invitee.
    """
    away_until: datetime | None = None
    while True:
        after = away_until or start
        remaining = deadline if deadline is not None and deadline > after else None
        send_at, reason = get_announcement_time(recipient, speed, after, remaining)
        if reason is not DeliveryReason.AWAY:
            send_at = apply_daily_limit(recipient.schedule, send_at, last_email_at)
            send_at, reason = apply_delays(recipient, (send_at, DeliveryReason.NEXT_MESSAGE))
        if reason is not DeliveryReason.AWAY:
            return send_at, away_until
        away_until = send_at


def apply_delays(recipient: Recipient, time: SendTimeWithReason) -> SendTimeWithReason:
    """Postpone a time for an absence, or for the sender's limit."""
    schedule = recipient.schedule
    send_at, reason = time
    limited_at = send_at
    if reason in IMMEDIATE_REASONS:
        # Held notifications with the same time will share a message.
        messages = {
            entry.send_at if entry.state is DeliveryState.HELD else entry.message_subject
            for entry in recipient.list_immediate()
            if schedule.get_local_date(entry.send_at) == schedule.get_local_date(send_at)
        }
        if len(messages - {send_at}) >= rules.MAX_IMMEDIATE_MESSAGES:
            limited_at = schedule.get_next_send_time(send_at)
            reason = DeliveryReason.SENDER_LIMIT
    for starts_at, ends_at in recipient.absences:
        if starts_at <= send_at < ends_at or starts_at <= limited_at < ends_at:
            return ends_at, DeliveryReason.AWAY
    return limited_at, reason


def select_by_sender(
    entries: Iterable[Notification], sender_id: PersonId | None, policy: NotificationPolicy
) -> list[Notification]:
    """Select the notifications that share a limit with an item.

    Confidential items have a limit of their own, because their sender could notice whose was used up.
    """
    if sender_id is None and policy.speed is not Speed.AT_ONCE:  # Nobody has caused it.
        return []
    return [
        entry for entry in entries if (entry.sender_id, entry.is_confidential) == (sender_id, policy.is_confidential)
    ]


def apply_daily_limit(schedule: NotificationSchedule, send_at: datetime, last_email_at: datetime | None) -> datetime:
    """Return `send_at`, or the first daily message after the day of an invitee's last email if that is later."""
    while last_email_at is not None and schedule.get_local_date(send_at) <= schedule.get_local_date(last_email_at):
        send_at = schedule.get_next_send_time(send_at)
    return send_at


def get_schedule(
    settings: NotificationSettings, route: MentionRoute | None, holidays: Breaks, policy: NotificationPolicy
) -> NotificationSchedule:
    """Return when a person hears from a group. Mentions follow the group's hour, so that they share a post."""
    schedule = settings.schedule
    if route is not None:
        shared = make_default_schedule(route.timezone)
        schedule = (
            replace(schedule, timezone=shared.timezone, hour=shared.hour) if settings.has_chosen_frequency else shared
        )
    return replace(schedule, holidays=() if policy.ignores_holiday else holidays)
