"""Everything that this feature registers with the engine."""

from bot.framework import hooks
from bot.framework.audit_kinds import OrdinaryAct, PrivilegedAct
from bot.framework.events import PollEnded
from bot.framework.feature import EntityLookup, Feature, LinkPermission, OutboxMessageType, handle_job, listen_for
from bot.framework.router import collect_handlers
from bot.i18n import Plural, Text
from commands.community.privacy import commands, domain, handlers, jobs, listeners, notifications, selectors
from storage.audit_kinds import MemberAudit
from storage.services import retention
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="privacy",
    description=Text("Data stored about you, and how to export or erase it"),
    commands=collect_handlers(handlers.router),
    link_permissions={
        commands.PostponeAutomaticErasure: LinkPermission(None, needs_button=True),
    },
    jobs=(
        handle_job(retention.SWEEP_JOB, jobs.warn_idle_people_and_count_down_erasures, long_running=True),
        handle_job(domain.ERASURE_WARNING_DELIVERED_JOB, jobs.start_erasure_notice_period),
        handle_job(domain.ERASE_IDLE_PERSON_JOB, jobs.erase_idle_person, long_running=True),
    ),
    entity_lookups=(
        EntityLookup(
            commands.MEMBER_WITHOUT_ACCOUNT_ENTITY,
            selectors.get_member_without_account,
            selectors.suggest_members_without_account,
            format_id=lambda member: str(member.name),
        ),
    ),
    message_types=(OutboxMessageType(notifications.ERASURE_WARNING_MESSAGE, notifications.render_erasure_warning),),
    hooks=(
        hooks.make_inbox_hook(
            notifications.list_unwarned_erasure_notices, precheck=(retention.WARNED_MEMBERS_INBOX_QUERY,)
        ),
        hooks.make_inbox_hook(notifications.list_erasure_warnings, precheck=(retention.ERASURE_COUNTDOWN_INBOX_QUERY,)),
    ),
    audit_kinds={
        MemberAudit.ERASED: OrdinaryAct(Text("Personal data erased")),
        MemberAudit.ANONYMIZED: PrivilegedAct(
            Text("Personal data erased by a coordinator"),
            lambda n: Plural("{n} person’s data erased", "{n} people’s data erased", n=n),
        ),
    },
    listeners=(listen_for(PollEnded, listeners.erase_voter_data_after_poll),),
)
