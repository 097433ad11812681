"""Personal data: showing and exporting it, and erasing it on request or after the retention period."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import PollEnded
from bot.framework.feature import EntityLookup, Feature, Handler, Job, OutboxMessageType
from bot.i18n import Text
from commands.general.account.privacy import commands, jobs, lookup, notifications, permissions
from commands.general.account.privacy.handlers import erasure, show
from storage.account import retention
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="privacy",
    description=Text("what I store about you, and how to get it and to erase it"),
    commands=(
        Handler(commands.ShowPrivacySummary, show.show_privacy_summary),
        Handler(commands.ExportPersonalData, show.export_personal_data),
        Handler(
            commands.ErasePersonalData,
            erasure.erase_personal_data,
            precondition=permissions.require_can_erase_own_data,
        ),
        Handler(commands.AnonymizeMember, erasure.anonymize_member),
        Handler(commands.KeepPersonalData, erasure.postpone_automatic_erasure),
    ),
    jobs=(
        Job(retention.SWEEP_JOB_KIND, None, jobs.sweep_idle_people, long_running=True),
        Job(commands.WARNING_DELIVERED_JOB, None, jobs.start_notice_period),
        Job(commands.ERASE_IDLE_PERSON_JOB, None, jobs.erase_idle_person, long_running=True),
    ),
    entities=(
        EntityLookup(
            commands.OFFLINE_MEMBER_ENTITY,
            lookup.get_offline_member,
            lambda ctx, text, is_suitable: (),
            lambda member: str(member.name),
        ),
    ),
    messages=(
        OutboxMessageType(notifications.ERASURE_WARNING_MESSAGE, notifications.render_erasure_warning),
        OutboxMessageType(notifications.UNWARNED_PEOPLE_MESSAGE, notifications.render_unwarned_people),
    ),
    hooks=(hooks.inbox(notifications.list_erasure_warnings, precheck=(retention.INBOX_QUERY,)),),
    audit_descriptions={
        erasure.ERASED_AUDIT_KIND: Text("Data erased"),
        erasure.ANONYMIZED_AUDIT_KIND: Text("Erasure by a coordinator"),
    },
    listeners={PollEnded: erasure.on_poll_ended},
)
