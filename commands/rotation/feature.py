"""Everything that this feature registers with the engine."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.audit_kinds import AuditVisibility, OrdinaryAct, PrivilegedAct
from bot.framework.events import MemberLeft, MembersChanged
from bot.framework.feature import EntityLookup, Feature, OutboxMessageType, handle_job, listen_for
from bot.framework.router import collect_handlers
from bot.framework.summaries import SummarySection
from bot.i18n import Plural, Text
from commands.rotation import jobs, listeners, lookup, notifications, queries, summaries
from commands.rotation.handlers import create, edit, end, opt_out, show, turns
from commands.rotation.services import platform_role
from storage.audit_kinds import RotationAudit, TurnAudit
from storage.rotation import rotations
from storage.rotation import turns as stored_turns
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="rotation",
    description=Text("Rotations: take turns as facilitator or in other roles"),
    resources=queries.RESOURCES,
    commands=collect_handlers(create.router, edit.router, show.router, turns.router, opt_out.router, end.router),
    jobs=(
        handle_job(platform_role.CHECK_ROLE_SYNC_JOB, jobs.report_failed_role_sync),
        handle_job(rotations.REPLAN_JOB, jobs.replan_group, long_running=True),
    ),
    entity_lookups=(
        EntityLookup(
            "rotation",
            lookup.get_rotation,
            lookup.suggest_rotations,
            short_id_prefix="R",
            which_entity_question=Text("Which rotation do you mean?"),
        ),
        EntityLookup(
            "turn",
            lookup.get_turn,
            lookup.suggest_turns,
            short_id_prefix="T",
            which_entity_question=Text("Which rotation turn do you mean?"),
            needs_label_if_implied=True,
        ),
        EntityLookup(
            "rotation or turn",
            lookup.get_rotation_or_turn,
            lookup.suggest_rotations,
            get_start_time=lookup.get_public_visibility_cutoff_time,
        ),
    ),
    message_types=(
        OutboxMessageType(notifications.HANDOVER_MESSAGE, notifications.render_handover_message),
        OutboxMessageType(notifications.ASSIGN_PLATFORM_ROLE_MESSAGE, notifications.render_platform_role_update),
    ),
    listeners=(
        listen_for(MemberLeft, listeners.replan_turns_for_changed_members),
        listen_for(MembersChanged, listeners.replan_turns_for_changed_members),
    ),
    hooks=(
        hooks.make_inbox_hook(notifications.list_inbox_items, precheck=(stored_turns.TURN_INBOX_QUERY,)),
        hooks.make_inbox_hook(
            notifications.list_role_sync_failure_inbox_items,
            precheck=(rotations.FAILED_ROLE_SYNC_INBOX_QUERY,),
        ),
        hooks.summary_items_hook(
            {
                SummarySection.UNCONFIRMED_TURNS: summaries.list_unconfirmed_turns,
                SummarySection.KEY_DATES: summaries.list_current_and_next_turns,
                SummarySection.CURRENT_TURNS: summaries.list_pinned_card_items,
                SummarySection.NEXT_TURNS: summaries.list_next_facilitator,
                SummarySection.OVERVIEW_FACTS: summaries.list_overview_facts,
            }
        ),
        hooks.calendar_events_hook(summaries.list_calendar_events),
        hooks.stakeholder_shares_hook(summaries.list_turn_counts_by_stakeholder),
    ),
    audit_kinds={
        RotationAudit.CREATED: PrivilegedAct(
            Text("Rotation started"),
            lambda n: Plural("{n} rotation started", "{n} rotations started", n=n),
            visibility=AuditVisibility.PUBLIC,
        ),
        RotationAudit.EDITED: PrivilegedAct(
            Text("Rotation edited"),
            lambda n: Plural("{n} rotation edited", "{n} rotations edited", n=n),
            visibility=AuditVisibility.PUBLIC,
        ),
        RotationAudit.OPTED_OUT: PrivilegedAct(
            Text("Member opted out of a rotation"),
            lambda n: Plural("{n} member taken out of a rotation", "{n} members taken out of a rotation", n=n),
            only_on_others=True,
            visibility=AuditVisibility.PUBLIC,
        ),
        RotationAudit.OPTED_IN: PrivilegedAct(
            Text("Member rejoined a rotation"),
            lambda n: Plural("{n} member put back in a rotation", "{n} members put back in a rotation", n=n),
            only_on_others=True,
            visibility=AuditVisibility.PUBLIC,
        ),
        RotationAudit.ENDED: PrivilegedAct(
            Text("Rotation ended"),
            lambda n: Plural("{n} rotation ended", "{n} rotations ended", n=n),
            visibility=AuditVisibility.PUBLIC,
        ),
        RotationAudit.RESUMED: PrivilegedAct(
            Text("Rotation resumed"),
            lambda n: Plural("{n} rotation resumed", "{n} rotations resumed", n=n),
            visibility=AuditVisibility.PUBLIC,
        ),
        TurnAudit.ASSIGNED: OrdinaryAct(Text("Rotation turn assigned"), visibility=AuditVisibility.PUBLIC),
        TurnAudit.ACCEPTED: OrdinaryAct(Text("Rotation turn accepted"), visibility=AuditVisibility.PUBLIC),
        TurnAudit.DECLINED: OrdinaryAct(Text("Rotation turn declined"), visibility=AuditVisibility.PUBLIC),
        TurnAudit.SWAP_DECLINED: OrdinaryAct(
            Text("Request to take over a turn declined"), visibility=AuditVisibility.PUBLIC
        ),
        TurnAudit.SWAPPED: OrdinaryAct(Text("Rotation turns swapped"), visibility=AuditVisibility.PUBLIC),
        TurnAudit.TAKEN_OVER: OrdinaryAct(
            Text("Rotation turn taken over by the backup"), visibility=AuditVisibility.PUBLIC
        ),
        TurnAudit.OVERRIDDEN: PrivilegedAct(
            Text("Rotation turn reassigned"),
            lambda n: Plural("{n} rotation turn reassigned", "{n} rotation turns reassigned", n=n),
            visibility=AuditVisibility.PUBLIC,
        ),
        TurnAudit.STARTED: OrdinaryAct(Text("Rotation turn started"), visibility=AuditVisibility.PUBLIC),
        TurnAudit.ENDED: OrdinaryAct(Text("Rotation turn ended"), visibility=AuditVisibility.PUBLIC),
        TurnAudit.SKIPPED: OrdinaryAct(Text("Rotation turn skipped"), visibility=AuditVisibility.PUBLIC),
    },
)
