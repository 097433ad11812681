"""Member sync: applying a platform's changes to people, roles and channels to the groups there."""

from __future__ import annotations
from bot.framework import hooks
from bot.framework.events import MembersChanged
from bot.framework.feature import Feature
from bot.framework.feature import Handler
from bot.framework.feature import Job
from bot.framework.feature import Lookup
from bot.framework.member_events import PersonSeen
from bot.framework.member_events import RoleMappingAdded
from bot.framework.member_events import RoleMappingRemoved
from bot.framework.member_events import StakeholderChosen
from bot.framework.summaries import SummarySection
from bot.i18n import Text
from commands.general.members.sync import commands
from commands.general.members.sync import jobs
from commands.general.members.sync import lookup
from commands.general.members.sync import notifications
from commands.general.members.sync import summaries
from commands.general.members.sync.handlers import changed_ids
from commands.general.members.sync.handlers import presence
from commands.general.members.sync.handlers import role_mappings
from storage.members import role_mappings as mapping_storage
from storage.members import sync_state
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="place",
    description=Text("who comes and goes"),
    commands=(
        Handler(commands.Seen, presence.seen),
        Handler(commands.Open, presence.opened),
        Handler(commands.Moved, presence.moved),
        Handler(commands.Renamed, changed_ids.renamed),
        Handler(commands.Counted, role_mappings.counted),
        Handler(commands.Deleted, presence.deleted),
        Handler(commands.ReplaceRole, role_mappings.replace_role, customize_form=role_mappings.window),
    ),
    jobs=(Job(commands.END_MEMBERSHIP_JOB, commands.GONE, jobs.end_lapsed_membership),),
    entities=(
        Lookup(commands.GONE, lookup.find_gone, lambda ctx, text, is_eligible: ()),
        Lookup(
            commands.ROLE, lookup.find, lambda ctx, text, is_eligible: (), lambda mapping: str(mapping.platform_role_id)
        ),
    ),
    listeners={
        MembersChanged: presence.members_changed,
        PersonSeen: presence.person_seen,
        RoleMappingRemoved: role_mappings.dropped,
        RoleMappingAdded: role_mappings.followed,
        StakeholderChosen: role_mappings.chosen,
    },
    hooks=(
        hooks.inbox(
            notifications.needs,
            precheck=(sync_state.ANYBODY_GONE, sync_state.STANDS_IN, mapping_storage.GONE),
        ),
        hooks.summary_items({SummarySection.COMING: summaries.ended}),
    ),
    audit={
        "place.gone": Text("Channel left, or role lost"),
        "place.back": Text("Member back"),
        "place.followed": Text("Role or user group chosen"),
        "place.dropped": Text("Role or user group dropped"),
        "place.ended": Text("Gone for a month"),
    },
)
