"""The part of `/settings` that shows when a person's latest notifications were sent, held or dropped, and why.

The planner writes these entries, and `bot.rendering.delivery_log` has the wording of each reason.
"""

from __future__ import annotations

from typing import Final, assert_never

from bot.blocks import Block, Heading, Paragraph
from bot.domain.delivery_log import DeliveryReason, DeliveryState, NotificationKind
from bot.domain.notifications import MemberState
from bot.i18n import Bold, LazyText, ShortDateTime, Text
from bot.rendering.delivery_log import REASON_LABELS
from bot.rendering.phrases import join_lines, with_group_name
from commands.common.context import Context
from commands.common.delivery.labels import format_state
from commands.common.delivery.pending import collect_pending_inbox_items
from storage.account import delivery_log, notifications, reach
from storage.account.delivery_log import Notification
from storage.groups import groups

MAX_ENTRIES_SHOWN: Final = 10
_PENDING_ITEM_KINDS: Final = (NotificationKind.NEW, NotificationKind.REMINDER, NotificationKind.OVERDUE)


def describe_own_states(ctx: Context) -> list[LazyText]:
    """Say how the caller is notified: in one line, or in one for each group if that differs between them."""
    if ctx.person.id is None:
        return []
    states: list[tuple[str, LazyText]] = []
    for group in groups.list_joined_groups(ctx.tx, ctx.person.id):
        for own in reach.get_member_reach(ctx.tx, group.group_id, ctx.now, [ctx.person.id]).values():
            text = format_state(own)
            if own.state is MemberState.INVITED:
                text = Text("Invited. Until you accept, you get only a limited number of emails.")
            elif own.reason is not None:
                text = Text("{name} ({note})", name=text, note=REASON_LABELS[own.reason])
            states.append((group.group_name, text))
    if all(text == states[0][1] for _, text in states):
        return [text for _, text in states[:1]]
    return [with_group_name(name, text) for name, text in states]


def render_recent_deliveries(ctx: Context) -> tuple[Block, ...]:
    """Render the caller's latest delivery log entries with their state and reason, or nothing if there are none."""
    tx = ctx.tx
    person_id = ctx.person.id
    entries = delivery_log.list_latest_for_person(tx, person_id, MAX_ENTRIES_SHOWN) if person_id is not None else []
    if not entries or person_id is None or (settings := notifications.find_settings(tx, person_id)) is None:
        return ()
    pending = collect_pending_inbox_items(
        ctx.registry, tx, ctx.now, settings, reach.get_own_mention_routes(tx, settings, ctx.now)
    )
    own_groups = groups.list_joined_groups(tx, person_id)
    group_names = {group.group_id: group.group_name for group in own_groups if len(own_groups) > 1}
    texts = []
    for entry in entries:
        if entry.state is DeliveryState.HELD and entry.kind in _PENDING_ITEM_KINDS and entry.entity_key not in pending:
            # Voting does not wake the planner, so it has not dropped this yet.
            has_expired = entry.deadline is not None and entry.deadline <= ctx.now
            entry = entry.as_dropped(entry.reason if has_expired else DeliveryReason.NOT_NEEDED)
        text = Text("{title}: {state}", title=Bold(_format_title(entry)), state=_format_state(entry))
        group_name = group_names.get(entry.group_id, "") if entry.group_id else ""
        texts.append(with_group_name(group_name, text))
    return Heading(Text("Your recent notifications")), Paragraph(join_lines(*texts))


def _format_title(entry: Notification) -> LazyText:
    match entry.kind:
        case NotificationKind.DIGEST:
            return Text("Digest")
        case _ if not entry.short_id:
            return Text("Notification")
        case NotificationKind.NEW:
            return Text("Notification about {id}", id=entry.short_id)
        case NotificationKind.REMINDER:
            return Text("Reminder about {id}", id=entry.short_id)
        case NotificationKind.OVERDUE:
            return Text("Overdue notice for {id}", id=entry.short_id)
        case NotificationKind.RESULT:
            return Text("Outcome of {id}", id=entry.short_id)
        case NotificationKind.REQUESTED:
            return Text("Your reminder {id}", id=entry.short_id)
        case _:
            assert_never(entry.kind)


def _format_state(entry: Notification) -> LazyText:
    assert entry.updated_at is not None
    reason = REASON_LABELS[entry.reason]
    updated_at = ShortDateTime(entry.updated_at)
    match entry.state:
        case DeliveryState.HELD:
            return Text("on hold until {time} ({reason})", time=ShortDateTime(entry.send_at), reason=reason)
        case DeliveryState.QUEUED:
            return Text("queued since {time}, awaiting delivery", time=updated_at)
        case DeliveryState.SENT:
            return Text("sent {time} ({reason})", time=updated_at, reason=reason)
        case DeliveryState.FAILED:
            return Text("failed {time} ({reason})", time=updated_at, reason=reason)
        case DeliveryState.DROPPED:
            return Text("not sent ({reason})", reason=reason)
        case _:
            assert_never(entry.state)
