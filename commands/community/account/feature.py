"""Everything that this feature registers with the engine."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import GroupHolidayChanged, GroupTimezoneChanged, MembersChanged, PrivateButtonClicked
from bot.framework.feature import EntityLookup, Feature, OutboxMessageType, handle_job, listen_for
from bot.framework.member_events import MemberDeactivated, ProfileReported
from bot.framework.router import collect_handlers
from bot.i18n import Text
from commands.common.delivery import mentions
from commands.community.account import jobs, mention_posts, notifications, resources, selectors
from commands.community.account.handlers import help_pages, inbox, new_menu, settings, undo
from storage.account import change_notices, delivery_log
from storage.account import notifications as notification_storage
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="inbox",
    description=Text("Your inbox and personal settings"),
    resources=resources.RESOURCES,
    commands=collect_handlers(inbox.router, new_menu.router, help_pages.router, undo.router, settings.router),
    jobs=(
        handle_job(delivery_log.NOTIFICATION_PLANNING_JOB, jobs.run_notification_planning),
        handle_job(delivery_log.NOTIFICATION_PLANNING_BATCH_JOB, jobs.schedule_notification_planning_for_batch),
        handle_job(notification_storage.MESSAGE_REFUSED_JOB, jobs.record_refused_message),
        handle_job(mentions.POST_MENTIONS_JOB, mentions.post_mentions),
    ),
    entity_lookups=(
        EntityLookup(
            "notification settings",
            selectors.get_locked_notification_settings,
            format_id=lambda owner: str(owner.person_id),
        ),
        EntityLookup(
            "channels",
            selectors.get_group_from_job_subject,
            format_id=lambda group: str(group.id),
        ),
    ),
    message_types=(
        OutboxMessageType(notification_storage.DAILY_MESSAGE_KIND, notifications.render_daily_message),
        OutboxMessageType(notification_storage.MENTION_POST_KIND, mention_posts.render_mention_post),
    ),
    listeners=(
        listen_for(PrivateButtonClicked, notifications.collapse_handled_daily_message_item),
        listen_for(GroupTimezoneChanged, notifications.replan_group_notifications),
        listen_for(GroupHolidayChanged, notifications.replan_group_notifications),
        listen_for(MembersChanged, notifications.replan_changed_members_notifications),
        listen_for(MemberDeactivated, notifications.refresh_deactivated_members_daily_message),
        listen_for(ProfileReported, settings.sync_platform_profile),
    ),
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
