"""A person's own account: inbox, help, undo, notifications and settings. Subfeatures: `privacy`, `security`.

To find out why a reminder or another notification was sent, held or dropped, read:

- `handlers/planner.py`, which decides when each notification is sent and records the reason;
- `bot/models/delivery_log.py`, which has the timing rules and the list of reasons;
- `handlers/delivery_log.py`, which shows people their latest log entries in `/settings`.

`jobs.py` runs the planner, and `notifications.py` renders the message that it queues.
"""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import GroupTimezoneChanged, MembersChanged, PrivateButtonClicked
from bot.framework.feature import EntityLookup, Feature, Handler, Job, OutboxMessageType
from bot.framework.member_events import MemberDeactivated, ProfileReported
from bot.framework.summaries import SummarySection
from bot.i18n import Text
from commands.general.account import commands, jobs, lookup, notifications, summaries
from commands.general.account.handlers import help_pages, inbox, settings, undo
from storage.account import change_notices, delivery_log
from storage.account.notifications import DAILY_MESSAGE_KIND, MESSAGE_REFUSED_JOB_KIND, REFUSED_INBOX_QUERY
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="me",
    description=Text("what waits for you, and your settings"),
    commands=(
        Handler(commands.ShowInbox, inbox.show_inbox),
        Handler(commands.ShowHelp, help_pages.show_help),
        Handler(commands.UndoLastAction, undo.undo_last_action),
        Handler(
            commands.UpdatePersonalSettings,
            settings.update_personal_settings,
            customize_form=settings.customize_settings_form,
        ),
    ),
    jobs=(
        Job(delivery_log.PLANNER_JOB_KIND, commands.NOTIFICATION_SETTINGS_ENTITY, jobs.run_planner),
        Job(
            delivery_log.URGENT_PLANNER_JOB_KIND,
            commands.NOTIFICATION_SETTINGS_ENTITY,
            jobs.run_planner_urgently,
        ),
        Job(delivery_log.WAKE_BATCH_JOB_KIND, None, jobs.wake_planner_batch),
        Job(MESSAGE_REFUSED_JOB_KIND, commands.NOTIFICATION_SETTINGS_ENTITY, jobs.mark_unreachable),
        Job(commands.PRUNE_MENTIONS_JOB, commands.JOB_GROUP_ENTITY, jobs.prune_pinned_card_mentions),
    ),
    entities=(
        EntityLookup(
            commands.NOTIFICATION_SETTINGS_ENTITY,
            lookup.get_locked_notification_settings,
            lookup.suggest_nothing,
            lambda owner: str(owner.person_id),
        ),
        EntityLookup(
            commands.JOB_GROUP_ENTITY,
            lookup.get_job_group,
            lookup.suggest_nothing,
            lambda group: str(group.id),
        ),
    ),
    messages=(OutboxMessageType(DAILY_MESSAGE_KIND, notifications.render_daily_message),),
    listeners={
        PrivateButtonClicked: notifications.on_button_clicked,
        GroupTimezoneChanged: notifications.on_group_timezone_changed,
        MembersChanged: notifications.on_members_changed,
        MemberDeactivated: notifications.on_member_deactivated,
        ProfileReported: settings.sync_platform_profile,
    },
    hooks=(
        hooks.inbox(
            notifications.list_unreachable_warnings,
            notifications.list_change_notice_items,
            precheck=(REFUSED_INBOX_QUERY, change_notices.INBOX_QUERY),
        ),
        hooks.summary_items({SummarySection.UNREACHABLE: summaries.list_mention_lines}),
    ),
)
