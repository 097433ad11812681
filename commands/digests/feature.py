"""Everything that this feature registers with the engine."""

from bot.framework import hooks
from bot.framework.audit_kinds import OrdinaryAct
from bot.framework.events import GroupCreated, GroupHolidayChanged, GroupTimezoneChanged
from bot.framework.feature import EntityLookup, Feature, LinkPermission, OutboxMessageType, handle_job, listen_for
from bot.framework.member_events import PersonTimezoneChanged
from bot.framework.router import collect_handlers
from bot.i18n import Text
from commands.digests import handlers, jobs, listeners, resources, summaries
from commands.digests.commands import UnsubscribeFromDigest
from commands.digests.notifications import issues, personal, pinned_card
from commands.digests.selectors.schedules import get_schedule_and_lock_group
from storage.audit_kinds import DigestAudit
from storage.digests import pinned_card as pinned_card_storage
from storage.digests import schedules, subscriptions
from storage.engine import outbox
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="digest",
    aliases=("summary", "recap"),
    description=Text("Digests of the group’s activity"),
    resources=resources.RESOURCES,
    commands=collect_handlers(handlers.router),
    link_permissions={UnsubscribeFromDigest: LinkPermission(None, needs_button=True, sends_receipt=False)},
    jobs=(handle_job(schedules.SEND_DIGEST_JOB, jobs.send_digest),),
    entity_lookups=(
        EntityLookup(
            "digest",
            get_schedule_and_lock_group,
            format_id=lambda schedule: str(schedule.key),
        ),
    ),
    message_types=(
        OutboxMessageType(issues.WEEKLY_DIGEST_MESSAGE, issues.render_digest_message, is_sent_to_mailing_lists=True),
        OutboxMessageType(issues.DIGEST_MESSAGE, issues.render_digest_message),
        OutboxMessageType(
            pinned_card_storage.PINNED_CARD_KIND,
            pinned_card.render_pinned_card,
            starts_thread=True,
            can_repost=True,
        ),
        OutboxMessageType(outbox.DELETION_MESSAGE_KIND, lambda context: None),
    ),
    listeners=(
        listen_for(GroupHolidayChanged, listeners.reschedule_for_holiday),
        listen_for(GroupCreated, listeners.schedule_default_digests),
        listen_for(GroupTimezoneChanged, listeners.reschedule_digests_for_timezone),
        listen_for(PersonTimezoneChanged, listeners.follow_person_timezone),
    ),
    hooks=(
        hooks.group_series_hook(listeners.list_group_series),
        hooks.make_inbox_hook(personal.list_issue_items, precheck=(subscriptions.ISSUES_INBOX_QUERY,)),
        hooks.make_inbox_hook(personal.list_weekly_items, precheck=(subscriptions.WEEKLY_INBOX_QUERY,)),
        hooks.make_inbox_hook(personal.list_local_items, precheck=(subscriptions.OTHER_TIMEZONE_INBOX_QUERY,)),
        hooks.group_overview_hook(summaries.render_overview),
    ),
    audit_kinds={
        DigestAudit.SCHEDULED: OrdinaryAct(Text("Digest schedule changed")),
    },
)
