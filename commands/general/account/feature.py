"""Everything that this feature registers with the engine."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import GroupHolidayChanged, GroupTimezoneChanged, MembersChanged, PrivateButtonClicked
from bot.framework.feature import EntityLookup, Feature, Job, OutboxMessageType
from bot.framework.member_events import MemberDeactivated, ProfileReported
from bot.framework.router import collect_handlers
from bot.i18n import Text
from commands.delivery import mentions
from commands.general.account import commands, jobs, lookup, mention_posts, notifications, queries
from commands.general.account.handlers import help_pages, inbox, new_menu, settings, undo
from storage.account import change_notices, delivery_log
from storage.account import notifications as notification_storage
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="inbox",
    description=Text("Your inbox and personal settings"),
    resources=queries.RESOURCES,
    commands=collect_handlers(inbox.router, new_menu.router, help_pages.router, undo.router, settings.router),
    jobs=(
        Job(
            delivery_log.NOTIFICATION_PLANNING_JOB_KIND,
            commands.NOTIFICATION_SETTINGS_ENTITY,
            jobs.run_notification_planning,
            subject_table="person",
        ),
        Job(
            delivery_log.NOTIFICATION_PLANNING_BATCH_JOB_KIND,
            None,
            jobs.schedule_notification_planning_for_batch,
        ),
        Job(notification_storage.MESSAGE_REFUSED_JOB_KIND, None, jobs.record_refused_message),
        Job(
            mentions.POST_MENTIONS_JOB,
            commands.JOB_SUBJECT_GROUP_ENTITY,
            mentions.post_mentions,
            subject_table="group",
        ),
    ),
    entity_lookups=(
        EntityLookup(
            commands.NOTIFICATION_SETTINGS_ENTITY,
            lookup.get_locked_notification_settings,
            format_id=lambda owner: str(owner.person_id),
        ),
        EntityLookup(
            commands.JOB_SUBJECT_GROUP_ENTITY,
            lookup.get_group_from_job_subject,
            format_id=lambda group: str(group.id),
        ),
    ),
    message_types=(
        OutboxMessageType(notification_storage.DAILY_MESSAGE_KIND, notifications.render_daily_message),
        OutboxMessageType(notification_storage.MENTION_POST_KIND, mention_posts.render_mention_post),
    ),
    listeners={
        PrivateButtonClicked: notifications.collapse_handled_daily_message_item,
        GroupTimezoneChanged: notifications.replan_group_notifications,
        GroupHolidayChanged: notifications.replan_group_notifications,
        MembersChanged: notifications.replan_changed_members_notifications,
        MemberDeactivated: notifications.refresh_deactivated_members_daily_message,
        ProfileReported: settings.sync_platform_profile,
    },
    hooks=(
        hooks.make_inbox_hook(
            notifications.list_undeliverable_message_warnings,
            notifications.list_change_notice_items,
            precheck=(
                notification_storage.REFUSED_MESSAGE_INBOX_QUERY,
                change_notices.CHANGE_NOTICE_INBOX_QUERY,
            ),
        ),
    ),
)
