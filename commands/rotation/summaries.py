"""Rotations in digests, the pinned card, reports, calendars and the group's web page."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from datetime import datetime

from bot.addresses import ChannelRef, MessageRef
from bot.blocks import Block
from bot.framework.context import CommandContext
from bot.framework.summaries import StakeholderShare, SummaryContext, SummaryItem
from bot.i18n import Text
from bot.models.calendar_event import CalendarEvent
from bot.models.members import GroupStatus
from commands.rotation import views
from storage.account import notifications
from storage.members import people
from storage.rotation import rotations, turns
from storage.rotation.turns import Turn, TurnStatus
from storage.session import UnitOfWork


def now(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a labelled line for each running turn that has a holder, for the weekly digest."""
    for turn in turns.in_state(context.tx, context.group.id, TurnStatus.RUNNING):
        if turn.holders:
            yield SummaryItem(turn.starts_at, views.until(turn), label=views.role_label(turn.role))


def serving(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a pinned-card line for each running turn that has a holder."""
    for turn in turns.in_state(context.tx, context.group.id, TurnStatus.RUNNING):
        if turn.holders:
            yield SummaryItem(turn.starts_at, views.serves(turn))


def coming(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a digest line for each turn that starts soon. Only coordinators see turns without a holder."""
    for turn in turns.ending_after(context.tx, context.group.id, context.now):
        if turn.is_ahead and context.now < turn.starts_at <= context.until:
            if context.person in _holders(context, turn):
                yield SummaryItem(turn.starts_at, views.yours(turn))
            elif turn.holders:
                yield SummaryItem(turn.starts_at, views.begins(turn))
            elif context.coordinates:
                vacancy = views.need_somebody(turn)
                yield SummaryItem(turn.starts_at, vacancy.text, vacancy.buttons, urgent=True)


def _holders(context: SummaryContext[UnitOfWork], turn: Turn) -> list[int]:
    return notifications.list_person_ids(
        context.tx, turn.group_id, [holder.participant for holder in turn.holders]
    )


def offers(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the suggestion to set up a rotation, if the group has never had one."""
    if not rotations.list_rotations(context.tx, context.group.id):
        create = views.set_up(context.group.id)
        yield SummaryItem(context.now, Text("Do you want to rotate the facilitator?"), (create,))


def shares(context: SummaryContext[UnitOfWork]) -> Iterable[StakeholderShare]:
    """Yield the number of turns that each stakeholder group started in the period."""
    begun = [
        turn
        for turn in turns.ending_after(context.tx, context.group.id, context.since)
        if turn.state in (TurnStatus.RUNNING, TurnStatus.OVER)
        and context.since < turn.starts_at <= context.until
    ]
    stakeholders = (holder.stakeholder for turn in begun for holder in turn.holders)
    yield StakeholderShare(Text("Had a turn"), Counter(filter(None, stakeholders)))


def dates(tx: UnitOfWork, group_id: int, since: datetime) -> Iterable[CalendarEvent]:
    """Yield a calendar event for each turn that ends after `since`.

    Skipped and cancelled turns, and the upcoming turns of a closed group, are marked as cancelled.
    """
    is_closed = people.get_group(tx, group_id).stage is GroupStatus.CLOSED
    for turn in turns.ending_after(tx, group_id, since):
        is_cancelled_by_closure = is_closed and turn.is_ahead
        yield CalendarEvent(
            uid=turn.key,
            sequence=turn.sequence + is_cancelled_by_closure,
            title=views.in_calendar(turn),
            starts=turn.starts_at,
            ends=turn.ends_at,
            changed=turn.changed_at,
            began=turn.ends_at,
            cancelled=is_cancelled_by_closure or turn.state in (TurnStatus.CANCELLED, TurnStatus.SKIPPED),
            people=tuple(holder.name for holder in turn.holders if holder.name),
        )


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """Render the first two running or upcoming turns of each rotation, for the group's web page."""
    active = rotations.list_active(ctx.tx, ctx.group.id)
    remaining = turns.ending_after(ctx.tx, ctx.group.id, ctx.now) if active else []
    remaining = [turn for turn in remaining if turn.is_ahead or turn.state == TurnStatus.RUNNING]
    shown = [
        turn
        for rotation in active
        for turn in [candidate for candidate in remaining if candidate.rota_id == rotation.id][:2]
    ]
    return views.now_and_next(shown, MessageRef(ChannelRef.for_page(ctx.group.address), "turns"))
