"""Data retention: with CONVENOR_FORGET, people long in no group are warned, and erased 30 days later.

Erasure cannot be undone, so the days are counted one by one, and only after the warning has been delivered.
"""

from __future__ import annotations

import logging
from dataclasses import replace
from datetime import timedelta
from typing import Final

from bot.addresses import ChannelRef
from bot.framework.context import CommandContext
from bot.models.notifications import DAY
from commands.general.account.privacy.commands import ERASE_JOB
from commands.general.account.privacy.handlers.erasure import erase_person
from commands.general.account.privacy.notifications import NOTICE, UNREACHED, WARNING, has_no_account
from storage.account import linking, merging, notifications, personal_data, retention
from storage.account.retention import Forgetting
from storage.engine import outbox
from storage.members import memberships, people
from storage.session import UnitOfWork

log = logging.getLogger(__name__)

A_DAY: Final = 200
"""The limit on new warnings, because the first sweep may find thousands of people."""
_NEARLY_A_DAY: Final = timedelta(hours=20)
"""The shortest time that counts as a day. A sweep also runs at each start, which must not count as one."""


def sweep_idle_people(ctx: CommandContext[UnitOfWork], subject: str) -> None:
    """Warn people who have been in no group for too long, and count the days until their erasure. It runs daily."""
    tx, now, retention_period = ctx.tx, ctx.now, ctx.registry.forgets_after
    unwarned = 0
    for countdown in retention.under_way(tx):
        if (
            retention_period is None
            or countdown.counted_at > now
            or not retention.is_idle(tx, countdown.person_id, now - retention_period)
        ):
            # Retention was switched off, the clock was wrong, or the person is active again.
            retention.drop(tx, countdown.person_id)
        elif now - countdown.counted_at >= _NEARLY_A_DAY:
            unwarned += not countdown.is_warned
            _count_day(ctx, countdown)
    if unwarned:
        log.warning(
            "not erased, since no warning has reached them: %d", unwarned, extra={"action": "not_warned"}
        )
    if retention_period is not None:
        for person_id in retention.to_warn(tx, now - retention_period, A_DAY):
            _warn(ctx, person_id)
        _tell_coordinators(ctx)
        retention.plan_sweep(tx, now + DAY)


def _count_day(ctx: CommandContext[UnitOfWork], state: Forgetting) -> None:
    settings = notifications.find_settings(ctx.tx, state.person_id)
    has_bounced = settings is not None and settings.refused_at is not None and settings.refused_at >= state.at
    state.days, state.counted_at = state.days + 1, ctx.now
    if state.days < NOTICE:
        return
    if state.is_warned and not has_bounced:
        outbox.schedule_job(ctx.tx, ERASE_JOB, str(state.person_id), ctx.now)
    else:
        _warn(ctx, state.person_id)


def _warn(ctx: CommandContext[UnitOfWork], person_id: int) -> None:
    """Start a countdown, and warn the person on all their accounts, since some may no longer be in use.

    An offline member has no account, and an invitee was promised no further emails. For them, the
    coordinators of their groups are notified instead.
    """
    tx, is_unreachable = ctx.tx, has_no_account(ctx.tx, person_id)
    retention.keep(
        tx, Forgetting(person_id=person_id, at=ctx.now, counted_at=ctx.now, is_warned=is_unreachable)
    )
    for account in () if is_unreachable else linking.list_accounts(tx, person_id):
        outbox.post_once(tx, WARNING, str(person_id), str(ChannelRef.private(account)), ctx.now)


def _tell_coordinators(ctx: CommandContext[UnitOfWork]) -> None:
    """Notify coordinators of the people whose notice period starts now and who cannot be warned."""
    tx = ctx.tx
    person_ids = (
        countdown.person_id
        for countdown in retention.under_way(tx)
        if countdown.at == ctx.now and countdown.is_warned
    )
    for group_id in sorted(
        {
            participation.group_id
            for person_id in person_ids
            for participation in personal_data.parts(tx, person_id)
        }
    ):
        for coordinator in memberships.list_coordinators(tx, group_id):
            if (settings := notifications.find_settings(tx, coordinator.person_id)) and settings.account:
                subject = f"{coordinator.person_id} {group_id} {ctx.now.isoformat()}"
                outbox.post_once(tx, UNREACHED, subject, settings.address, ctx.now)


def start_notice_period(ctx: CommandContext[UnitOfWork], subject: str) -> None:
    """Start counting a person's notice period, now that the warning has reached them."""
    countdown = retention.of_person(ctx.tx, int(subject))
    if countdown is not None and not countdown.is_kept:
        countdown.is_warned, countdown.days, countdown.counted_at = True, 0, ctx.now


def erase_idle_person(ctx: CommandContext[UnitOfWork], subject: str) -> None:
    """Erase a person whose notice period has ended. It runs in its own transaction, so it checks everything again."""
    tx, person_id, retention_period = ctx.tx, int(subject), ctx.registry.forgets_after
    merging.lock(tx, person_id)
    countdown, person = retention.of_person(tx, person_id), people.find_person(tx, person_id)
    is_due = countdown is not None and countdown.is_warned and countdown.days >= NOTICE
    if (
        is_due
        and person
        and retention_period
        and retention.is_idle(tx, person_id, ctx.now - retention_period)
    ):
        erase_person(replace(ctx, person=person), person_id, is_asked=False)
