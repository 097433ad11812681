"""What rotations tell people: what waits for them, who facilitates now, dates, and how turns are shared."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime

from bot.framework.commands import Need
from bot.framework.feature import Call
from bot.framework.summaries import Item, ReportContext, Share
from bot.i18n import Text
from bot.models.calendar_event import CalendarEntry
from bot.models.members import Stage
from bot.rendering.phrases import of_group
from commands.rotation import views
from commands.rotation.rules.confirmation import DAY, Question, day_before, question, without_answer
from storage.account import notifications
from storage.groups import groups
from storage.members import memberships, people
from storage.members.memberships import MemberSeat
from storage.rotation import rotations, turns
from storage.rotation.turns import HolderState, State, Turn
from storage.session import Session


def needs(call: Call[Session]) -> Iterable[Need]:
    """In all the person's groups."""
    if call.person.id is None:
        return
    for turn in turns.around(call.tx, call.person.id, call.at):
        own = memberships.latest(call.tx, turn.group_id, call.person.id)
        need = _need(call, turn, own) if own else None
        if need is not None:
            elsewhere = groups.elsewhere(call.tx, call.group_or_none, turn.group_id)
            yield replace(need, text=of_group(elsewhere, need.text))


def _need(call: Call[Session], turn: Turn, own: MemberSeat) -> Need | None:
    at, place, kind = call.at, turn.place(own.number), question(turn, own.number, call.at)
    if kind is Question.SWAP:
        return views.need_swap(turn, turns.by_id(call.tx, turn.swap_for) if turn.swap_for else None)
    if kind is Question.BACKUP:
        return views.need_backup(turn, without_answer(turn, at))
    if own.coordinates and (not turn.holders or (not turn.deputy and without_answer(turn, at))):
        return views.need_somebody(turn)
    if place is None:
        return None
    shown_until = place.since + DAY
    if place.state in (HolderState.TAKEN, HolderState.OVERRIDDEN):
        return (
            replace(views.need_nothing(turn), expires=shown_until)
            if at < shown_until and turn.holders
            else None
        )
    if not place.has_it:
        return None
    if turn.state == State.RUNNING:
        # After downtime a turn begins late.
        shown_until = max(turn.starts_at, turn.changed_at, place.since) + DAY
        return replace(views.need_begun(turn), expires=shown_until) if at < shown_until else None
    if place.state == HolderState.ASKED:
        return replace(views.need_answer(turn), has_reminder=True)
    is_swapped = turn.former is not None and turn.former.state == HolderState.SWAPPED
    is_shown = (is_swapped and at < shown_until) or at >= day_before(turn.starts_at, 1, turn.zone)
    ready = replace(views.need_ready(turn), at_once=is_swapped, has_reminder=True)
    return ready if is_shown or call.is_planning else None


def now(context: ReportContext[Session]) -> Iterable[Item]:
    """For *This week*: who has each role now."""
    for turn in turns.in_state(context.tx, context.group.id, State.RUNNING):
        if turn.holders:
            yield Item(turn.starts_at, views.until(turn), label=views.role_label(turn.role))


def serving(context: ReportContext[Session]) -> Iterable[Item]:
    """For the pinned card."""
    for turn in turns.in_state(context.tx, context.group.id, State.RUNNING):
        if turn.holders:
            yield Item(turn.starts_at, views.serves(turn))


def coming(context: ReportContext[Session]) -> Iterable[Item]:
    """The next turns; and to coordinators those that nobody has."""
    for turn in turns.ending_after(context.tx, context.group.id, context.at):
        if turn.is_ahead and context.at < turn.starts_at <= context.until:
            if context.person in _holders(context, turn):
                yield Item(turn.starts_at, views.yours(turn))
            elif turn.holders:
                yield Item(turn.starts_at, views.begins(turn))
            elif context.coordinates:
                need = views.need_somebody(turn)
                yield Item(turn.starts_at, need.text, need.buttons, urgent=True)


def _holders(context: ReportContext[Session], turn: Turn) -> list[int]:
    """The people who have it."""
    return notifications.persons_of(context.tx, turn.group_id, [each.participant for each in turn.holders])


def offers(context: ReportContext[Session]) -> Iterable[Item]:
    """To a group that never had a rotation."""
    if not rotations.listed(context.tx, context.group.id):
        create = views.set_up(context.group.id)
        yield Item(context.at, Text("Do you want to rotate the facilitator?"), (create,))


def shares(context: ReportContext[Session]) -> Iterable[Share]:
    """The turns of each stakeholder group that began since."""
    begun = [
        turn
        for turn in turns.ending_after(context.tx, context.group.id, context.since)
        if turn.state in (State.RUNNING, State.OVER) and context.since < turn.starts_at <= context.until
    ]
    stakeholders = (holder.stakeholder for turn in begun for holder in turn.holders)
    yield Share(Text("Had a turn"), Counter(filter(None, stakeholders)))


def dates(tx: Session, group_id: int, since: datetime) -> Iterable[CalendarEntry]:
    """The turns, those that were cancelled or left out too. Closing a group cancels those to come."""
    is_closed = people.group_of(tx, group_id).stage is Stage.CLOSED
    for turn in turns.ending_after(tx, group_id, since):
        closed = is_closed and turn.is_ahead
        yield CalendarEntry(
            uid=turn.key,
            sequence=turn.sequence + closed,
            title=views.in_calendar(turn),
            starts=turn.starts_at,
            ends=turn.ends_at,
            changed=turn.changed_at,
            began=turn.ends_at,
            cancelled=closed or turn.state in (State.CANCELLED, State.SKIPPED),
            people=tuple(holder.name for holder in turn.holders if holder.name),
        )
