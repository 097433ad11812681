"""Everything that this feature registers with the engine."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.audit_kinds import AuditVisibility, OrdinaryAct, PrivilegedAct
from bot.framework.events import ChannelAdded, GroupCreated
from bot.framework.feature import EntityLookup, Feature, OutboxMessageType, handle_job, listen_for
from bot.framework.router import collect_handlers
from bot.i18n import Plural, Text
from commands.community.groups import commands, holidays, notifications, permissions, resources, selectors
from commands.community.groups.handlers import (
    channels,
    create,
    greeting,
    holiday,
    mailing_lists,
    manage,
    modules,
    settings,
    show_and_close,
)
from storage.audit_kinds import GroupAudit
from storage.groups import dead_letters
from storage.groups import modules as stored_modules
from storage.services import outages
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="group",
    description=Text("Groups: creation, channels and settings"),
    resources=resources.RESOURCES,
    commands=collect_handlers(
        manage.router,
        create.router,
        show_and_close.router,
        settings.router,
        channels.router,
        modules.router,
        mailing_lists.router,
        holiday.router,
        greeting.router,
    ),
    entity_lookups=(
        EntityLookup(
            commands.CHANNEL_ENTITY,
            selectors.get_channel,
            selectors.suggest_channels,
            selectors.format_channel_argument,
        ),
    ),
    jobs=(handle_job(holidays.HOLIDAY_REMINDER_JOB, holidays.send_reminder),),
    listeners=(
        listen_for(GroupCreated, greeting.refresh_greeting),
        listen_for(ChannelAdded, greeting.refresh_greeting),
    ),
    message_types=(
        OutboxMessageType(greeting.GREETING_CARD, greeting.render_greeting_card),
        OutboxMessageType(holidays.HOLIDAY_REMINDER_MESSAGE, holidays.render_reminder),
        OutboxMessageType(holidays.HOLIDAYS_CHANGED_MESSAGE, holidays.render_announcement),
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
        hooks.group_page_section_hook(holidays.list_page_sections),
        hooks.make_inbox_hook(
            notifications.list_platform_outage_inbox_items,
            notifications.list_delivery_failure_inbox_items,
            precheck=(dead_letters.FAILED_MESSAGE_INBOX_QUERY, outages.OUTAGE_INBOX_QUERY),
        ),
        hooks.make_inbox_hook(notifications.list_missing_permission_inbox_items),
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
