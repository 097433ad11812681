"""Everything that this feature registers with the engine."""

from bot.framework import hooks
from bot.framework.events import (
    GroupHolidayChanged,
    GroupTimezoneChanged,
    MemberDeactivated,
    MembersChanged,
    PrivateButtonClicked,
)
from bot.framework.feature import EntityLookup, Feature, OutboxMessageType, handle_job, listen_for
from bot.framework.member_events import PersonTimezoneChanged, ProfileReported
from bot.framework.router import collect_handlers
from bot.i18n import Text
from commands.common.delivery import mentions
from commands.common.lookups import get_group_of_job
from commands.common.undo_guard import require_undoable
from commands.community.account import jobs, listeners, resources
from commands.community.account.handlers import help_pages, inbox, settings
from commands.community.account.notifications import daily_message, inbox_items, mention_posts
from commands.community.account.selectors import delivery
from storage.account import change_notices, notifications, planner_jobs
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="inbox",
    description=Text("Your inbox and personal settings"),
    resources=resources.RESOURCES,
    commands=collect_handlers(inbox.router, help_pages.router, settings.router),
    jobs=(
        handle_job(planner_jobs.NOTIFICATION_PLANNING_JOB, jobs.run_notification_planning),
        handle_job(planner_jobs.NOTIFICATION_PLANNING_BATCH_JOB, jobs.schedule_notification_planning_for_batch),
        handle_job(notifications.MESSAGE_REFUSED_JOB, jobs.record_refused_message),
        handle_job(mentions.POST_MENTIONS_JOB, mentions.post_mentions),
    ),
    entity_lookups=(
        EntityLookup(
            "notification settings",
            delivery.get_locked_notification_settings,
            format_id=lambda owner: str(owner.person_id),
        ),
        EntityLookup(
            "channels",
            get_group_of_job,
            format_id=lambda group: str(group.id),
        ),
    ),
    message_types=(
        OutboxMessageType(notifications.DAILY_MESSAGE_KIND, daily_message.render_daily_message),
        OutboxMessageType(notifications.MENTION_POST_KIND, mention_posts.render_mention_post),
    ),
    listeners=(
        listen_for(PrivateButtonClicked, listeners.collapse_handled_daily_message_item),
        listen_for(GroupTimezoneChanged, listeners.replan_group_notifications),
        listen_for(GroupHolidayChanged, listeners.replan_group_notifications),
        listen_for(MembersChanged, listeners.replan_changed_members_notifications),
        listen_for(MemberDeactivated, listeners.refresh_deactivated_members_daily_message),
        listen_for(ProfileReported, listeners.sync_platform_profile),
        listen_for(PersonTimezoneChanged, listeners.keep_skipped_message),
    ),
    hooks=(
        hooks.undo_guard_hook(require_undoable),
        hooks.make_inbox_hook(
            inbox_items.list_undeliverable_message_warnings,
            inbox_items.list_change_notice_items,
            precheck=(
                notifications.REFUSED_MESSAGE_INBOX_QUERY,
                change_notices.CHANGE_NOTICE_INBOX_QUERY,
            ),
        ),
    ),
)
