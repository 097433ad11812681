"""The notification planner, which decides whether each notification is sent now, held or dropped.

Pending items (`InboxItem`) are the only source of notifications, so nothing has to be cancelled when a vote
is cast. Each run of `plan_notifications` is idempotent, and:

1. turns the pending items that the person has not been told of into notifications;
2. computes a time for each with the rules in `bot.models.delivery_log`;
3. queues a message if any is due, and adds those that may be sent early;
4. stores the rest as held, and schedules a job for the earliest.

Every entry in the delivery log has a `Reason`, which people see in `/settings` (`delivery_log.py`). To
learn why a reminder was held, look for its reason here:

- `_Planner._plan_item` chooses the usual time, from the person's schedule and the deadline.
- `_Planner._apply_delays` holds it during an absence (`AWAY`), or until morning after `DOWNTIME`.
- `_select_for_sending` sends it early with another notification (`SHARED_MESSAGE`).
- `_drop_undeliverable` drops it if the person cannot be reached, such as `OPTED_OUT` or `BLOCKED`.
- `_drop_obsolete` drops it if the item is no longer pending (`NOT_NEEDED`).
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from hashlib import sha256
from typing import Final

from bot.blocks import Paragraph
from bot.framework.context import CommandContext
from bot.framework.email_updates import EmailUpdate
from bot.framework.inbox import InboxItem
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.models import delivery_log as rules
from bot.models.delivery_log import NotificationKind, Reason, SendTime
from bot.models.interactions import Reply
from bot.models.notifications import DAY, NotificationFrequency
from bot.ports import Priority
from bot.rendering.reply_json import serialize_reply
from storage.account import delivery_log, notifications
from storage.account.delivery_log import Notification
from storage.account.notifications import NotificationSettings, NotifiedItem
from storage.engine import outbox
from storage.members import memberships
from storage.session import UnitOfWork

MAX_ITEMS: Final = 20
"""Items in one message. Any others get a further message, because "and 3 more" tells the reader nothing."""
_KEPT_REASONS: Final = (Reason.URGENT, Reason.DOWNTIME)
"""Reasons whose times cannot be derived from the pending items again, so a later run does not postpone them."""

_DELAYS: Final[tuple[Reason, ...]] = (Reason.AWAY, Reason.DOWNTIME)
"""Reasons that explain why a notification was not sent when first due. Their entries always stay in the log."""


@frozen
class _Plan:
    """A planned notification, and whether it can share a message that is sent for another one."""

    notification: Notification
    fingerprint: str
    may_join: bool = True
    """Whether it may be sent early, in a message that goes out anyway."""
    is_optional: bool = False
    """Whether it is only sent in such a message, and never causes one."""


def index_needs(needs: Iterable[InboxItem]) -> dict[str, InboxItem]:
    """Return pending items by their planning key. Further items about the same entity get a suffix."""
    by_key: dict[str, InboxItem] = {}
    for item in needs:
        key = item.thing
        by_key[f"{key} {make_fingerprint(item.text)}" if key in by_key else key] = item
    return by_key


def make_fingerprint(words: LazyText) -> str:
    """Return a short hash of a text, which is used to detect that an item's wording has changed."""
    return sha256(serialize_reply(Reply((Paragraph(words),))).encode()).hexdigest()[:16]


def run(
    ctx: CommandContext[UnitOfWork],
    box: NotificationSettings,
    needs: Mapping[str, InboxItem],
    updates: Sequence[EmailUpdate],
    *,
    urgent: bool,
) -> list[str]:
    """Plan a person's notifications, queue those that are due, and store the others as held.

    Args:
        ctx: The job's context.
        settings: The person's notification settings.
        pending: Their pending items, from `index_pending_items`.
        updates: Recent results, minutes and weekly digests, if they are a member by email.
        urgent: Whether new items should not wait for the daily message.

    Returns:
        The keys of the items that were due, but that no direct message can deliver.
    """
    tx, now = ctx.tx, ctx.now
    obstacle = box.find_obstacle(now)
    held = {entry.thing: entry for entry in delivery_log.list_planned(tx, box.person_id)}
    absences = dict(memberships.absences(tx, box.person_id, now))
    notified_items = notifications.list_notified(tx, box.person_id)
    # Undelivered items are planned again as soon as the person can be reached.
    notified = {item.thing: item for item in notified_items if item.is_delivered or obstacle}
    unannounced = {entry.thing for entry in held.values() if entry.kind is NotificationKind.NEW}
    unannounced |= {
        item.thing for item in notified_items if item.kind == NotificationKind.NEW and not item.is_delivered
    }
    # A job always fires slightly late. Planning from just before its time keeps that time available.
    missed = [
        entry.send_at for entry in held.values() if entry.send_at <= now and entry.reason is not Reason.AWAY
    ]
    after = min(missed) - datetime.resolution if missed else now

    planner = _Planner(box, now, after, notified, held, unannounced, absences, urgent)
    plans = list(planner.plan(needs, updates))
    selected = _select(plans, now)
    if selected:
        sent = _drop(ctx, selected, held, obstacle) if obstacle else _queue(ctx, box, selected, held)
        # Plan again: an item that was just announced may need a reminder, and an overdue one its next notice.
        box = box if obstacle else replace(box, told_at=now)
        planner = replace(planner, box=box, after=now, notified=notified | sent, urgent=False)
        plans = list(planner.plan(needs, updates))
    _hold(ctx, box, [plan.notification for plan in plans if not plan.is_optional], held)
    return [plan.notification.thing for plan in selected] if obstacle else []


@frozen
class _Planner:
    """The pure part of the planner, which computes notifications and their times from pending items."""

    box: NotificationSettings
    now: datetime
    after: datetime
    """The time to plan from. Anything planned up to `now` is due."""
    notified: Mapping[str, NotifiedItem]
    held: Mapping[str, Notification]
    owed: Collection[str]
    """The keys of announcements that were planned and have not arrived. They are sent even if no longer new."""
    absences: Mapping[int, datetime | None]
    """For each of the person's groups: when their absence ends, or None if they are present."""
    urgent: bool

    def plan(self, needs: Mapping[str, InboxItem], updates: Sequence[EmailUpdate]) -> Iterator[_Plan]:
        """Yield a plan for each item and update that the person still has to be told or reminded of."""
        for key, pending_item in needs.items():
            yield from map(self._apply_circumstances, self._plan_need(key, pending_item))
        for update in updates:
            yield from map(self._apply_circumstances, self._plan_update(update))

    def _plan_need(self, key: str, need: InboxItem) -> Iterator[_Plan]:
        """Yield the overdue notice, announcement or reminder that a pending item needs next."""
        settings, previous = self.box, self.notified.get(key)
        fingerprint = need.revision or make_fingerprint(need.text)
        deadline = min(
            (moment for moment in (need.due, need.expires) if moment is not None and moment > self.now),
            default=None,
        )
        is_requested = previous is not None and previous.is_repeat_requested
        is_announced = need.at_once or (settings.by_mail and need.has_card) or key in self.owed
        is_new = is_requested or (is_announced and (previous is None or previous.words != fingerprint))

        def make_plan(
            kind: NotificationKind, time: SendTime, *, can_send_early: bool = True, is_optional: bool = False
        ) -> _Plan:
            notification = Notification(
                person_id=settings.person_id,
                group_id=need.group,
                kind=kind,
                thing=key,
                short_id=need.short_id,
                send_at=time[0],
                deadline=deadline,
                reason=time[1],
            )
            return _Plan(notification, fingerprint, can_send_early, is_optional)

        if need.due is not None and need.due <= self.now and need.expires is None:
            after = max(self.after, need.due)
            if is_new or previous is None or previous.told_at < need.due:
                yield make_plan(
                    NotificationKind.OVERDUE,
                    self._hurry(rules.get_regular_time(settings.rhythm, after), previous),
                )
            else:
                time = rules.get_overdue_repeat_time(settings.rhythm, after, previous.told_at)
                is_next_day = settings.rhythm.day(time[0]) <= settings.rhythm.day(self.now) + DAY
                yield make_plan(
                    NotificationKind.OVERDUE, time, can_send_early=is_next_day and previous.told_at < self.now
                )
            return
        is_optional = settings.by_mail and need.is_minor and not is_requested
        if is_new and not is_optional:
            yield make_plan(NotificationKind.NEW, self._get_announcement_time(need, deadline, previous))
            return
        if need.has_reminder and deadline is not None and not self._was_reminded(previous, deadline):
            time = rules.get_reminder_time(settings.rhythm, self.after, deadline)
            can_send_early = rules.counts_as_reminder(settings.rhythm, self.now, deadline)
            yield make_plan(NotificationKind.REMINDER, time, can_send_early=can_send_early)
        if is_new:
            yield make_plan(NotificationKind.NEW, (self.now + DAY, Reason.SHARED_MESSAGE), is_optional=True)

    def _get_announcement_time(
        self, need: InboxItem, deadline: datetime | None, earlier: NotifiedItem | None
    ) -> SendTime:
        settings = self.box
        if (
            need.date is not None
            and deadline
            and earlier
            and earlier.deadline
            and earlier.deadline > self.now
        ):
            deadline = min(deadline, earlier.deadline)  # Nobody should turn up at a meeting's former time.
        if settings.by_mail:
            regular = rules.get_regular_time(
                settings.update_rhythm if need.has_card else settings.rhythm, self.after
            )
        else:
            regular = rules.get_regular_time(settings.rhythm, self.after, rest_after=settings.told_at)
        send_at, reason = rules.meet_deadline(
            settings.rhythm, self.after, deadline, self._hurry(regular, earlier)
        )
        if earlier is not None and earlier.place is not None and deadline is not None:
            send_at = max(send_at, rules.get_earliest_update_time(earlier.told_at, deadline))
        return send_at, reason

    def _hurry(self, regular: SendTime, earlier: NotifiedItem | None) -> SendTime:
        """Return the earlier of the regular and the urgent time in an urgent run, and otherwise the regular time."""
        if not self.urgent:
            return regular
        # Anybody can trigger repeats and changes without limit. A repeat therefore never causes a second
        # message in a day, and a changed item is expedited at most once a day.
        last_message_at = None
        if earlier is not None:
            last_message_at = self.box.told_at if earlier.is_repeat_requested else earlier.told_at
        urgent = rules.get_urgent_time(self.box.rhythm, self.now, last_message_at)
        return min(regular, urgent, key=lambda time: time[0])

    def _was_reminded(self, earlier: NotifiedItem | None, deadline: datetime) -> bool:
        if earlier is None or earlier.deadline != deadline:
            return False
        return rules.counts_as_reminder(self.box.rhythm, earlier.told_at, deadline)

    def _plan_update(self, update: EmailUpdate) -> Iterator[_Plan]:
        previous, fingerprint = self.notified.get(update.key), make_fingerprint(update.gist)
        if previous is None or previous.words != fingerprint:
            send_at, reason = rules.get_result_time(self.box.update_rhythm, self.after, self.box.told_at)
            if update.is_summary and self.now - update.at <= rules.LATE_AFTER:
                send_at, reason = update.at, Reason.SCHEDULED
            notification = Notification(
                person_id=self.box.person_id,
                group_id=update.group,
                kind=NotificationKind.DIGEST if update.is_summary else NotificationKind.RESULT,
                thing=update.key,
                short_id=update.poll or update.short,
                send_at=send_at,
                reason=reason,
            )
            yield _Plan(notification, fingerprint)

    def _apply_circumstances(self, plan: _Plan) -> _Plan:
        """Adjust a plan for an absence, an earlier urgent request, and downtime that ended at night."""
        notification = plan.notification
        back_at = self._find_return(notification.group_id)
        if back_at is not None:
            if notification.send_at < back_at:
                notification = replace(notification, send_at=back_at, reason=Reason.AWAY)
            return replace(plan, notification=notification, may_join=False)
        time = notification.send_at, notification.reason
        held = self.held.get(notification.thing)
        if held is not None and held.kind is notification.kind and held.reason in _KEPT_REASONS:
            time = min((held.send_at, held.reason), time, key=lambda candidate: candidate[0])
        schedule = self.box.rhythm
        if self.now - time[0] > rules.LATE_AFTER and not rules.is_daytime(schedule, self.now):
            daily_schedule = replace(schedule, often=NotificationFrequency.DAILY, quiet=frozenset())
            morning = daily_schedule.next(self.now), Reason.DOWNTIME
            time = (
                rules.meet_deadline(daily_schedule, self.now, notification.deadline, morning)[0],
                Reason.DOWNTIME,
            )
        return replace(plan, notification=replace(notification, send_at=time[0], reason=time[1]))

    def _find_return(self, group_id: int | None) -> datetime | None:
        """Return when the person's absence from a group ends, or None if they are present.

        An item without a group is held only by an absence from all their groups.
        """
        if group_id is not None:
            return self.absences.get(group_id)
        ends = [end for end in self.absences.values() if end is not None]
        return min(ends) if ends and len(ends) == len(self.absences) else None


def _select(plans: Sequence[_Plan], now: datetime) -> list[_Plan]:
    """Return the plans to send now: all that are due, and those that fit into the same messages early."""
    due = {plan.notification.thing: plan for plan in plans if plan.notification.send_at <= now}
    selected, capacity = dict(due), len(due) + -len(due) % MAX_ITEMS
    for plan in plans:
        if plan.may_join and len(selected) < capacity:
            is_late = plan.notification.reason is Reason.DOWNTIME
            early = replace(
                plan.notification, send_at=now, reason=Reason.DOWNTIME if is_late else Reason.SHARED_MESSAGE
            )
            selected.setdefault(early.thing, replace(plan, notification=early))
    order = dict.fromkeys(plan.notification.thing for plan in plans)
    return [selected[key] for key in order if key in selected]


def _queue(
    ctx: CommandContext[UnitOfWork],
    box: NotificationSettings,
    plans: Sequence[_Plan],
    held: dict[str, Notification],
) -> dict[str, NotifiedItem]:
    """Queue the daily message, and return the items that it tells the person of, by key."""
    tx, now = ctx.tx, ctx.now
    notifications.start_daily_message(tx, box, now)
    items = {}
    for start in range(0, len(plans), MAX_ITEMS):
        message = f"{box.person_id}/{ctx.generate_key()}"
        outbox.enqueue_card(tx, notifications.DAILY, message, box.address, now, Priority.LOW)
        for position, plan in enumerate(plans[start : start + MAX_ITEMS]):
            _save(ctx, plan.notification.as_queued(message, box.address, now), held)
            items[plan.notification.thing] = _remember(ctx, plan, message, position)
    return items


def _drop(
    ctx: CommandContext[UnitOfWork], plans: Sequence[_Plan], held: dict[str, Notification], obstacle: Reason
) -> dict[str, NotifiedItem]:
    """Log the notifications of an unreachable person as dropped, with the obstacle as the reason."""
    for plan in plans:
        _save(ctx, plan.notification.as_dropped(obstacle), held)
    return {plan.notification.thing: _remember(ctx, plan, "", None) for plan in plans}


def _remember(ctx: CommandContext[UnitOfWork], plan: _Plan, message: str, place: int | None) -> NotifiedItem:
    notification = plan.notification
    assert notification.person_id is not None
    item = NotifiedItem(
        thing=notification.thing,
        kind=notification.kind.value,
        message=message,
        place=place,
        words=plan.fingerprint,
        deadline=notification.deadline,
        told_at=ctx.now,
        is_delivered=bool(message),
    )
    notifications.save_notified(ctx.tx, notification.person_id, item)
    return item


def _hold(
    ctx: CommandContext[UnitOfWork],
    box: NotificationSettings,
    later: Sequence[Notification],
    held: dict[str, Notification],
) -> None:
    """Store later notifications as held, drop those no longer pending, and schedule the planner's next run."""
    for notification in later:
        _save(ctx, notification, held)
    for obsolete in held.values():
        _drop_obsolete(ctx, obsolete)
    if later:
        delivery_log.wake(ctx.tx, box.person_id, min(notification.send_at for notification in later))


def _save(ctx: CommandContext[UnitOfWork], notification: Notification, held: dict[str, Notification]) -> None:
    """Write a log entry in place of the held one for the same item, which is removed from `held`."""
    previous = held.pop(notification.thing, None)
    if previous is not None and _is_missed(previous, notification, ctx.now):
        _drop_obsolete(ctx, previous)
    elif previous is not None:
        notification = replace(notification, id=previous.id, updated_at=previous.updated_at)
    if notification != previous:
        delivery_log.save(ctx.tx, notification, ctx.now)


def _is_missed(earlier: Notification, successor: Notification, now: datetime) -> bool:
    """Return whether a held entry stays in the log, to explain why it was not sent when first due."""
    if earlier.reason in _DELAYS:
        return successor.reason is not earlier.reason
    return _has_expired(earlier, now)


def _has_expired(entry: Notification, now: datetime) -> bool:
    return entry.deadline is not None and entry.deadline <= now


def _drop_obsolete(ctx: CommandContext[UnitOfWork], entry: Notification) -> None:
    if entry.reason in _DELAYS:
        reason = entry.reason
    else:  # A running instance would have sent it before the deadline.
        reason = Reason.DOWNTIME if _has_expired(entry, ctx.now) else Reason.NOT_NEEDED
    delivery_log.save(ctx.tx, entry.as_dropped(reason), ctx.now)
