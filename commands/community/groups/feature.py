"""Everything that this feature registers with the engine."""

from bot.framework import hooks
from bot.framework.audit_kinds import AuditVisibility, OrdinaryAct, PrivilegedAct
from bot.framework.events import ChannelAdded, GroupCreated
from bot.framework.feature import EntityLookup, Feature, OutboxMessageType, handle_job, listen_for
from bot.framework.router import collect_handlers
from bot.i18n import Plural, Text
from commands.common.undoing import around_undo_hook
from commands.community.groups import (
    commands,
    jobs,
    listeners,
    notifications,
    permissions,
    resources,
    selectors,
    summaries,
)
from commands.community.groups.handlers import close, create, settings, show
from commands.community.groups.services import holidays, publishing
from storage.audit_kinds import GroupAudit
from storage.engine.outbox import DEFERRED_EMAILS_QUERY
from storage.groups import dead_letters
from storage.groups import modules as stored_modules
from storage.publication import UNREVIEWED_TEXTS_INBOX_QUERY
from storage.services import outages
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="group",
    description=Text("Groups: creation, channels and settings"),
    resources=resources.RESOURCES,
    commands=collect_handlers(create.router, show.router, close.router, settings.router),
    entity_lookups=(
        EntityLookup(
            commands.CHANNEL_ENTITY,
            selectors.get_channel,
            selectors.suggest_channels,
            selectors.format_channel_argument,
        ),
    ),
    jobs=(handle_job(holidays.HOLIDAY_REMINDER_JOB, jobs.send_holiday_reminder),),
    listeners=(
        listen_for(GroupCreated, listeners.refresh_greeting),
        listen_for(ChannelAdded, listeners.refresh_greeting),
    ),
    message_types=(
        OutboxMessageType(notifications.GREETING_CARD, notifications.render_greeting_card),
        OutboxMessageType(notifications.HOLIDAY_REMINDER_MESSAGE, notifications.render_holiday_reminder),
        OutboxMessageType(notifications.HOLIDAYS_CHANGED_MESSAGE, notifications.render_holidays_changed),
        OutboxMessageType(
            notifications.CHANNEL_REMOVED_BY_ADMIN_MESSAGE_KIND, notifications.render_channel_removed_by_admin
        ),
        OutboxMessageType(
            notifications.MAILING_LIST_CONSENT_MESSAGE,
            notifications.render_mailing_list_consent_request,
            is_sent_to_mailing_lists=True,
        ),
        OutboxMessageType(notifications.VISIBILITY_CHANGED_MESSAGE, notifications.render_public_page_change_notice),
        OutboxMessageType(stored_modules.MODULES_CHANGED_MESSAGE_KIND, notifications.render_modules_changed),
        OutboxMessageType(notifications.GROUP_CLOSED_MESSAGE, notifications.render_group_closed),
    ),
    hooks=(
        around_undo_hook(holidays.around_undo),
        hooks.group_page_section_hook(summaries.list_page_sections),
        hooks.make_inbox_hook(
            notifications.list_platform_outage_inbox_items,
            notifications.list_delivery_failure_inbox_items,
            precheck=(
                dead_letters.FAILED_MESSAGE_INBOX_QUERY,
                outages.OUTAGE_INBOX_QUERY,
                outages.EMAIL_OUTAGE_QUERY,
                DEFERRED_EMAILS_QUERY,
            ),
        ),
        hooks.make_inbox_hook(notifications.list_missing_permission_inbox_items),
        hooks.make_inbox_hook(publishing.list_review_inbox_items, precheck=(UNREVIEWED_TEXTS_INBOX_QUERY,)),
        hooks.unlinked_channel_hook(show.list_linking_buttons),
        hooks.permission_grant_hook(permissions.can_remove_channel_as_admin),
    ),
    audit_kinds={
        GroupAudit.CREATED: OrdinaryAct(Text("Group created")),
        GroupAudit.SETTING_CHANGED: OrdinaryAct(Text("Setting changed")),
        GroupAudit.STAKEHOLDER_RENAMED: OrdinaryAct(Text("Stakeholder group renamed")),
        GroupAudit.CHANNELS_CHANGED: PrivilegedAct(
            Text("Channels changed"),
            lambda n: Plural("{n} change of channels", "{n} changes of channels", n=n),
        ),
        GroupAudit.CHANNEL_RELEASED: PrivilegedAct(
            Text("Channel removed by an administrator"),
            lambda n: Plural(
                "{n} channel removed by an administrator", "{n} channels removed by an administrator", n=n
            ),
            visibility=AuditVisibility.ANONYMOUS,
        ),
        GroupAudit.MODULES_CHANGED: PrivilegedAct(
            Text("Modules changed"), lambda n: Plural("{n} change of modules", "{n} changes of modules", n=n)
        ),
        GroupAudit.CLOSED: PrivilegedAct(
            Text("Group closed"), lambda n: Plural("{n} group closed", "{n} groups closed", n=n)
        ),
    },
)
