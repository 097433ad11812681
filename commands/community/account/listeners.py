"""Reactions that keep a person's profile, planned notifications and daily message up to date."""

from dataclasses import replace

from bot.blocks import Paragraph, StatusLine
from bot.contracts.interactions import Reply
from bot.dates.timezones import move_local_time
from bot.domain.delivery_log import DeliveryReason
from bot.domain.members import get_reported_locale_and_timezone, should_update_stored_name
from bot.framework.events import (
    GroupHolidayChanged,
    GroupTimezoneChanged,
    MemberDeactivated,
    MembersChanged,
    PrivateButtonClicked,
)
from bot.framework.member_events import PersonTimezoneChanged, ProfileReported
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.i18n import LazyText
from bot.rendering.reply_json import serialize_text
from commands.common.context import Context
from commands.common.delivery import timing
from commands.community.account.notifications import daily_message
from storage.account import delivery_log, notifications, planner_jobs
from storage.members import display_names, memberships, people


def sync_platform_profile(ctx: Context, event: ProfileReported) -> None:
    """Store the name, locale and time zone that the platform reports for a known person.

    If the time zone has changed, their notifications are planned again.
    """
    tx = ctx.tx
    account = event.account
    platform_info = ctx.request.platform_info
    person_id = people.find_person_id(tx, account)
    if person_id is None or (person := people.find_person(tx, person_id)) is None:
        return
    if should_update_stored_name(account, person, platform_info):
        display_names.rename_person(tx, account, person_id, person.name, platform_info.name)
    locale, timezone, is_confirmed = get_reported_locale_and_timezone(account, person, platform_info)
    people.set_platform_locale(tx, person_id, locale, timezone, is_confirmed=is_confirmed)
    if timezone != person.platform_timezone:
        ctx.emit_event(PersonTimezoneChanged(person_id, person.timezone or person.platform_timezone))
        planner_jobs.schedule_notification_planning(tx, person_id, ctx.now)


def keep_skipped_message(ctx: Context, event: PersonTimezoneChanged) -> None:
    """Keep a person's next regular message if its hour has already passed in their new time zone.

    The planner would put it off until the following one, which is a week later for a weekly reader.
    """
    tx = ctx.tx
    person = people.find_person(tx, event.person_id)
    settings = notifications.find_settings(tx, event.person_id)
    if person is None or settings is None or not settings.is_reachable(ctx.now):
        return
    old_timezone = event.old_timezone or person.first_group_locale.timezone
    for entry in delivery_log.list_planned_notifications(tx, event.person_id):
        is_regular = entry.reason in (DeliveryReason.NEXT_MESSAGE, DeliveryReason.BEFORE_DEADLINE)
        if (
            is_regular
            and move_local_time(entry.send_at, old_timezone, settings.schedule.timezone) <= ctx.now < entry.send_at
        ):
            send_at = timing.postpone_to_working_hours(settings.schedule, entry.send_at)
            delivery_log.save_notification(tx, replace(entry, send_at=send_at, reason=DeliveryReason.AT_ONCE), ctx.now)


def replan_changed_members_notifications(ctx: Context, event: MembersChanged) -> None:
    """Schedule notification planning for people who joined, or whose role or absence changed."""
    planner_jobs.schedule_participant_notification_planning(ctx.tx, ctx.group.id, event.participant_numbers, ctx.now)


def replan_group_notifications(ctx: Context, event: GroupTimezoneChanged | GroupHolidayChanged) -> None:
    """Schedule notification planning for all members, since their working hours may have changed."""
    planner_jobs.schedule_member_notification_planning(ctx.tx, ctx.group.id, ctx.now)


def collapse_handled_daily_message_item(ctx: Context, event: PrivateButtonClicked) -> None:
    """Shrink an item of the daily message to one line once the person has dealt with it."""
    tx = ctx.tx
    person_id = ctx.person.id
    if person_id is None:
        return
    arguments = {name: value.removeprefix(ENTITY_KEY_PREFIX) for name, value in ctx.request.arguments.items()}
    keys = {*arguments.values(), f"{ctx.request.path} {arguments.get('group')}"}
    line = event.reply.summary_line or _find_first_line(event.reply)
    items = notifications.list_daily_message_items(tx, person_id)
    for item in items:
        if line is not None and not keys.isdisjoint((item.entity_key, item.entity_key.partition(" ")[0])):
            notifications.set_replacement_text(tx, person_id, item.entity_key, serialize_text(line))
    daily_message.refresh_daily_messages(tx, items)


def _find_first_line(reply: Reply) -> LazyText | None:
    for block in reply.blocks_for_repeated_request or reply.blocks:
        if isinstance(block, Paragraph):
            return block.text
        if isinstance(block, StatusLine):
            return block.full_text
    return None


def refresh_deactivated_members_daily_message(ctx: Context, event: MemberDeactivated) -> None:
    """Remove a group's items from the daily message of a member who has left its channel."""
    tx = ctx.tx
    member = memberships.find_by_number(tx, ctx.group.id, event.participant_number)
    if member is None:
        return
    items = notifications.list_daily_message_items(tx, member.person_id)
    for item in items:
        if item.replacement_text:  # A line does not say which group it is from.
            notifications.set_replacement_text(tx, member.person_id, item.entity_key, "")
    daily_message.refresh_daily_messages(tx, items)
