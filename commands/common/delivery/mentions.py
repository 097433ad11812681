"""Mentions in a group's channel: the route to members whom no private message reaches.

Each person's planner logs what is due as queued for the channel. The group's job runs after them, and combines
those entries into new posts, because an edit alerts nobody.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from datetime import timedelta
from functools import partial
from typing import Final

from bot.addresses import ChannelRef
from bot.blocks import Block, ButtonRow, Paragraph
from bot.domain.delivery_log import DeliveryReason
from bot.domain.members import GroupProfile
from bot.domain.notifications import NotificationFrequency
from bot.framework.calls import button_for
from bot.frozen import frozen
from bot.i18n import Text
from bot.ports.queues import QueuePriority
from commands.common.context import Context
from commands.community.account.commands import UpdatePersonalSettings
from storage.account import delivery_log, notifications, reach
from storage.account.delivery_log import Notification
from storage.account.notifications import NotificationSettings
from storage.account.reach import MentionRoute
from storage.engine import outbox, scheduled_jobs
from storage.engine.scheduled_jobs import JobType, format_id_subject
from storage.groups import group_locks
from storage.members import role_mappings
from storage.session import UnitOfWork

POST_MENTIONS_JOB: Final = JobType[GroupProfile](
    "mention post", "channels", format_subject=format_id_subject, subject_table="group"
)
MAX_MENTIONS: Final = 70
"""The people and roles that one post mentions. More would not fit into Discord's 2,000 characters."""
MAX_ITEMS_PER_POST: Final = 8
"""Each takes up to four of the 40 components that Discord allows."""
MAX_MENTIONS_IN_LINES: Final = 120
"""The mentions in all lines of a post, including repeated ones, which keeps the post short enough to be shown."""
MAX_GAP_BETWEEN_MENTIONS: Final = timedelta(seconds=10)
"""A post waits while another notification about its first item is due within this time."""
MAX_WAIT_FOR_OTHERS: Final = timedelta(minutes=5)
"""How long it waits in all. The planners of thousands of members take minutes, and each post would alert their role."""
_MIN_WAIT: Final = timedelta(seconds=1)
OPT_IN_BUTTON: Final = button_for(
    Text("Notify me privately"), partial(UpdatePersonalSettings, messages=NotificationFrequency.DAILY)
)


def render_opt_in_offer(ctx: Context) -> tuple[Block, ...]:
    """Offer direct messages to a caller whose platform requires consent, unless they have given it."""
    if not notifications.needs_opt_in(ctx.tx, ctx.account):
        return ()
    text = Text("Convenor mentions you in the channel when something needs you. It can send direct messages instead.")
    return Paragraph(text), ButtonRow((OPT_IN_BUTTON,))


@frozen
class Audience:
    """How the people concerned by one item are mentioned in one channel."""

    named: Sequence[MentionRoute]
    role_ids: tuple[str, ...] = ()
    role_holders: Sequence[MentionRoute] = ()


def select_audience(tx: UnitOfWork, routes: Collection[MentionRoute]) -> Audience:
    """Mention people by name or, above `MAX_MENTIONS`, by their roles.

    The routes must share a channel. Those who have none of the roles are named as far as there is room.
    """
    ordered = sorted(routes, key=lambda route: route.person_id)
    if len(ordered) <= MAX_MENTIONS:
        return Audience(ordered)
    channel = ordered[0].channel
    held = {role_id for route in ordered for role_id in route.platform_role_ids}
    held.discard(channel.workspace)  # Discord's @everyone is a role with the id of its server.
    role_ids = tuple(
        mapping.platform_role_id
        for mapping in role_mappings.list_for_group(tx, ordered[0].group_id)
        if mapping.platform_role_id in held
        and mapping.workspace == channel.whole_workspace
        and mapping.is_mentionable
        and not mapping.is_deleted
    )[:MAX_MENTIONS]
    holders = [route for route in ordered if set(route.platform_role_ids).intersection(role_ids)]
    others = [route for route in ordered if set(route.platform_role_ids).isdisjoint(role_ids)]
    room = MAX_MENTIONS - len(role_ids)
    return Audience(others[:room], role_ids, holders)


def get_usable_routes(ctx: Context, recipients: Iterable[NotificationSettings]) -> dict[int, MentionRoute]:
    """Return the routes of the recipients whom one item of the current group would mention, by person id."""
    person_ids = [settings.person_id for settings in recipients if reach.needs_mention(settings, ctx.now)]
    return _remove_left_over(ctx.tx, reach.get_mention_routes(ctx.tx, ctx.group.id, person_ids).values())


def _remove_left_over(tx: UnitOfWork, routes: Iterable[MentionRoute]) -> dict[int, MentionRoute]:
    by_channel: dict[ChannelRef, list[MentionRoute]] = defaultdict(list)
    for route in routes:
        by_channel[route.channel].append(route)
    audiences = (select_audience(tx, in_channel) for in_channel in by_channel.values())
    return {route.person_id: route for audience in audiences for route in (*audience.named, *audience.role_holders)}


def queue_mention(ctx: Context, notification: Notification, route: MentionRoute) -> Notification:
    """Schedule the group's next post, and return the log entry that the caller must save for it."""
    # With the planners' own priority, the job runs after all those that are already due.
    scheduled_jobs.schedule_job(ctx.tx, POST_MENTIONS_JOB.kind, str(route.group_id), ctx.now, QueuePriority.LOW)
    return notification.as_queued(None, route.channel, ctx.now)


def post_mentions(ctx: Context, group: GroupProfile) -> None:
    """Combine a group's queued mentions into as few posts as possible, and drop those for which there is no room."""
    tx = ctx.tx
    group_locks.lock_group(tx, group.id)
    first = delivery_log.find_first_unposted_mention(tx, group.id)
    if first is None:
        return
    assert first.updated_at is not None, "the entry is stored"
    last_due_at = delivery_log.find_last_held_time(tx, first.entity_key, ctx.now + MAX_GAP_BETWEEN_MENTIONS)
    if last_due_at is not None and ctx.now < first.updated_at + MAX_WAIT_FOR_OTHERS:
        # Jobs that wait for the same second become one.
        retry_at = max(last_due_at, ctx.now).replace(microsecond=0) + _MIN_WAIT
        POST_MENTIONS_JOB.schedule(tx, group, retry_at, QueuePriority.LOW)
        return
    entries = delivery_log.list_unposted_mentions(tx, group.id)
    routes = reach.get_mention_routes(tx, group.id, {entry.person_id for entry in entries if entry.person_id})
    by_item: dict[tuple[ChannelRef | None, str], list[Notification]] = defaultdict(list)
    for entry in entries:
        by_item[entry.address, entry.entity_key].append(entry)
    posts: list[list[Notification]] = []
    dropped = []
    for item_entries in by_item.values():
        reached = _remove_left_over(
            tx, (routes[entry.person_id] for entry in item_entries if entry.person_id in routes)
        )
        for entry in item_entries:
            if entry.person_id not in reached:
                reason = DeliveryReason.MENTION_LIMIT if entry.person_id in routes else DeliveryReason.NOT_A_MEMBER
                dropped.append(entry.as_dropped(reason))
        if reached:
            _add_to_posts(posts, [entry for entry in item_entries if entry.person_id in reached])
    delivery_log.record_undelivered(tx, dropped, ctx.now)
    for post in posts:
        subject = ctx.generate_key()
        channel = post[0].address
        assert channel is not None, "the entries are queued"
        outbox.enqueue_message(tx, notifications.MENTION_POST_KIND, subject, channel, ctx.now, QueuePriority.NORMAL)
        delivery_log.set_message_subject(tx, post, subject)


def _add_to_posts(posts: list[list[Notification]], item_entries: list[Notification]) -> None:
    """Add one item's entries to the first post with room, or to a new one. An item that needs roles stays alone."""
    for post in posts:
        combined = post + item_entries
        if (
            post[0].address == item_entries[0].address
            and len(combined) <= MAX_MENTIONS_IN_LINES
            and len({entry.person_id for entry in combined}) <= MAX_MENTIONS
            and len({entry.entity_key for entry in combined}) <= MAX_ITEMS_PER_POST
        ):
            post.extend(item_entries)
            return
    posts.append(item_entries)
