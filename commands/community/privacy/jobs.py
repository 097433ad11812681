"""Data retention: with CONVENOR_FORGET, people long in no group are warned, and erased 30 days later.

Erasure cannot be undone, so the days are counted one by one, and only after the warning has been delivered.
"""

import logging
from dataclasses import replace
from datetime import timedelta
from typing import Final

from bot.addresses import ChannelRef
from bot.dates.units import DAY
from bot.ids import PersonId
from commands.common.context import Context
from commands.community.privacy import domain, notifications, services
from storage.account import linking, planner_jobs
from storage.engine import outbox
from storage.members import people
from storage.services import merging, personal_data, retention
from storage.services.retention import RetentionCountdown

log = logging.getLogger(__name__)

MAX_WARNINGS_PER_DAY: Final = 200
"""The limit on new warnings, because the first sweep may find thousands of people."""
_MIN_DAY_LENGTH: Final = timedelta(hours=20)
"""The shortest time that counts as a day. A sweep also runs at each start, which must not count as one."""


def warn_idle_people_and_count_down_erasures(ctx: Context, subject: str) -> None:
    """Warn people who have been in no group for too long, and count the days until their erasure. It runs daily.

    A countdown is dropped if the person is no longer idle or retention is switched off. One that has run
    out schedules the erasure, or repeats a warning that did not arrive.
    """
    tx = ctx.tx
    now = ctx.now
    retention_period = ctx.registry.retention_period
    unwarned = 0
    for countdown in retention.list_running_countdowns(tx):
        if (
            retention_period is None
            or countdown.last_counted_at > now
            or not retention.is_person_inactive_since(tx, countdown.person_id, now - retention_period)
        ):
            # Retention was switched off, the clock was wrong, or the person is active again.
            retention.delete_countdown(tx, countdown.person_id)
        elif now - countdown.last_counted_at >= _MIN_DAY_LENGTH:
            unwarned += not countdown.is_warned
            _count_day(ctx, countdown)
    if unwarned:
        log.warning(
            "erasures postponed because the warning was not delivered: %d",
            unwarned,
            extra={"action": "erasure_warning_failed"},
        )
    if retention_period is not None:
        for person_id in retention.list_person_ids_to_warn(tx, now - retention_period, MAX_WARNINGS_PER_DAY):
            _send_warning(ctx, person_id)
        _notify_coordinators(ctx)
        retention.schedule_sweep(tx, now + DAY)


def _count_day(ctx: Context, countdown: RetentionCountdown) -> None:
    countdown.elapsed_days += 1
    countdown.last_counted_at = ctx.now
    if countdown.elapsed_days < notifications.ERASURE_NOTICE_DAYS:
        return
    if countdown.is_warned and not retention.has_bounced_since(ctx.tx, countdown.person_id, countdown.started_at):
        domain.ERASE_IDLE_PERSON_JOB.schedule(ctx.tx, str(countdown.person_id), ctx.now)
    else:
        _send_warning(ctx, countdown.person_id)


def _send_warning(ctx: Context, person_id: PersonId) -> None:
    """Start a countdown, and warn the person on all their accounts, since some may no longer be in use.

    An offline member has no account, and an invitee was promised no further emails. For them, the
    coordinators of their groups are notified instead.
    """
    tx = ctx.tx
    is_unreachable = bool(notifications.list_ids_without_account(tx, [person_id]))
    retention.save_countdown(
        tx,
        RetentionCountdown(person_id=person_id, started_at=ctx.now, last_counted_at=ctx.now, is_warned=is_unreachable),
    )
    if is_unreachable:
        return
    for account in linking.list_accounts(tx, person_id):
        outbox.enqueue_unless_pending(
            tx,
            notifications.ERASURE_WARNING_MESSAGE,
            str(person_id),
            ChannelRef.for_private_conversation(account),
            ctx.now,
        )


def _notify_coordinators(ctx: Context) -> None:
    """Notify coordinators of the people whose notice period starts now and who cannot be warned."""
    tx = ctx.tx
    person_ids = (
        countdown.person_id
        for countdown in retention.list_running_countdowns(tx)
        if countdown.started_at == ctx.now and countdown.is_warned
    )
    for group_id in sorted(
        {
            participation.group_id
            for person_id in person_ids
            for participation in personal_data.list_participations(tx, person_id)
        }
    ):
        planner_jobs.schedule_coordinator_notification_planning(tx, group_id, ctx.now)


def start_erasure_notice_period(ctx: Context, subject: str) -> None:
    """Start counting a person's notice period, now that the warning has reached them.

    Nothing happens if there is no countdown, or the person has asked to keep their data.
    """
    countdown = retention.find_countdown(ctx.tx, PersonId(int(subject)))
    if countdown is not None and not countdown.is_keep_requested:
        countdown.is_warned = True
        countdown.elapsed_days = 0
        countdown.last_counted_at = ctx.now


def erase_idle_person(ctx: Context, subject: str) -> None:
    """Erase a person whose notice period has ended. It runs in its own transaction, so it checks everything again."""
    tx = ctx.tx
    person_id = PersonId(int(subject))
    retention_period = ctx.registry.retention_period
    merging.lock_people(tx, person_id)
    countdown = retention.find_countdown(tx, person_id)
    person = people.find_person(tx, person_id)
    is_due = (
        countdown is not None and countdown.is_warned and countdown.elapsed_days >= notifications.ERASURE_NOTICE_DAYS
    )
    if (
        is_due
        and person
        and retention_period
        and retention.is_person_inactive_since(tx, person_id, ctx.now - retention_period)
    ):
        services.erase_person(replace(ctx, person=person), person_id, is_self_requested=False)
