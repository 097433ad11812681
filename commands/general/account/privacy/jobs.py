"""With CONVENOR_FORGET, people who have been in no group for that long are warned, and erased 30 days later.

Erasing cannot be undone. So the days are counted one by one, and only after the warning has arrived.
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
"""New warnings. On the first day there may be thousands to send."""
_NEARLY_A_DAY: Final = timedelta(hours=20)
"""Each start sweeps, too. That is no new day."""


def sweep_idle_people(ctx: CommandContext[UnitOfWork], subject: str) -> None:
    """Warn people who have been in no group for too long, and count the days until they are erased. It runs daily."""
    tx, at, after = ctx.tx, ctx.now, ctx.registry.forgets_after
    unwarned = 0
    for each in retention.under_way(tx):
        if after is None or each.counted_at > at or not retention.is_idle(tx, each.person_id, at - after):
            retention.drop(tx, each.person_id)  # The setting is gone, the clock was wrong, or they are back.
        elif at - each.counted_at >= _NEARLY_A_DAY:
            unwarned += not each.is_warned
            _count_day(ctx, each)
    if unwarned:
        log.warning(
            "not erased, since no warning has reached them: %d", unwarned, extra={"action": "not_warned"}
        )
    if after is not None:
        for person_id in retention.to_warn(tx, at - after, A_DAY):
            _warn(ctx, person_id)
        _tell_coordinators(ctx)
        retention.plan_sweep(tx, at + DAY)


def _count_day(ctx: CommandContext[UnitOfWork], state: Forgetting) -> None:
    box = notifications.find_settings(ctx.tx, state.person_id)
    has_bounced = box is not None and box.refused_at is not None and box.refused_at >= state.at
    state.days, state.counted_at = state.days + 1, ctx.now
    if state.days < NOTICE:
        return
    if state.is_warned and not has_bounced:
        outbox.schedule_job(ctx.tx, ERASE_JOB, str(state.person_id), ctx.now)
    else:
        _warn(ctx, state.person_id)


def _warn(ctx: CommandContext[UnitOfWork], person_id: int) -> None:
    """On each account, since some may be dead by now. A name on a list has none, and who was only invited was promised
    no more e-mails: for these, the coordinators of their groups are told."""
    tx, is_unknown = ctx.tx, has_no_account(ctx.tx, person_id)
    retention.keep(tx, Forgetting(person_id=person_id, at=ctx.now, counted_at=ctx.now, is_warned=is_unknown))
    for account in () if is_unknown else linking.list_accounts(tx, person_id):
        outbox.post_once(tx, WARNING, str(person_id), str(ChannelRef.private(account)), ctx.now)


def _tell_coordinators(ctx: CommandContext[UnitOfWork]) -> None:
    """Of those whose days begin now, and who cannot be warned."""
    tx = ctx.tx
    new = (each.person_id for each in retention.under_way(tx) if each.at == ctx.now and each.is_warned)
    for group_id in sorted(
        {part.group_id for person_id in new for part in personal_data.parts(tx, person_id)}
    ):
        for seat in memberships.list_coordinators(tx, group_id):
            if (box := notifications.find_settings(tx, seat.person_id)) and box.account:
                subject = f"{seat.person_id} {group_id} {ctx.now.isoformat()}"
                outbox.post_once(tx, UNREACHED, subject, box.address, ctx.now)


def start_notice_period(ctx: CommandContext[UnitOfWork], subject: str) -> None:
    """Start counting a person's notice period, now that the warning has reached them."""
    state = retention.of_person(ctx.tx, int(subject))
    if state is not None and not state.is_kept:
        state.is_warned, state.days, state.counted_at = True, 0, ctx.now


def erase_idle_person(ctx: CommandContext[UnitOfWork], subject: str) -> None:
    """Erase a person whose notice period has ended. It runs in its own transaction, so it checks everything again."""
    tx, person_id, after = ctx.tx, int(subject), ctx.registry.forgets_after
    merging.lock(tx, person_id)
    state, person = retention.of_person(tx, person_id), people.find_person(tx, person_id)
    is_due = state is not None and state.is_warned and state.days >= NOTICE
    if is_due and person and after and retention.is_idle(tx, person_id, ctx.now - after):
        erase_person(replace(ctx, person=person), person_id, is_asked=False)
