"""Everything that this feature registers with the engine."""

from bot.framework import hooks
from bot.framework.audit_kinds import OrdinaryAct, PrivilegedAct
from bot.framework.feature import EntityLookup, Feature, handle_job
from bot.framework.params import EmptyState
from bot.framework.router import collect_handlers
from bot.framework.summaries import PinnedCardSlot, ReportSlot
from bot.i18n import Plural, Text
from commands.optional.subgroups import handlers, jobs, notifications, resources, selectors, services, summaries
from storage.optional import subgroups
from storage.optional.audit_kinds import SubgroupAudit
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="subgroup",
    description=Text("Parent groups and subgroups"),
    commands=collect_handlers(handlers.router),
    resources=resources.RESOURCES,
    jobs=(handle_job(services.ANNOUNCE_MANDATE_END_JOB, jobs.announce_mandate_end),),
    entity_lookups=(
        EntityLookup(
            "other group",
            selectors.get_other_group,
            selectors.suggest_other_groups,
            lambda other: other.unique_name,
        ),
        EntityLookup(
            "parent link",
            selectors.get_parent_or_subgroup_link,
            selectors.suggest_parent_or_subgroup_links,
            lambda link: link.key,
            empty_state=EmptyState(Text("This group has no parent group or subgroups."), "subgroup apply"),
        ),
    ),
    hooks=(
        hooks.make_inbox_hook(notifications.list_link_inbox_items, precheck=subgroups.PARENT_LINK_INBOX_QUERIES),
        hooks.summary_items_hook(
            {
                PinnedCardSlot.CURRENT_TURNS: summaries.list_parent_group_lines,
                ReportSlot.FIGURES: summaries.list_report_figures,
                ReportSlot.SUBGROUPS: summaries.list_report_lines,
            }
        ),
    ),
    # These entries are never public, because they name a group that may be private.
    audit_kinds={
        SubgroupAudit.PROPOSED: OrdinaryAct(Text("Application to become a subgroup submitted")),
        SubgroupAudit.APPROVED: OrdinaryAct(Text("Subgroup approved")),
        SubgroupAudit.EXTENDED: PrivilegedAct(
            Text("Mandate changed"),
            lambda n: Plural("{n} mandate changed", "{n} mandates changed", n=n),
        ),
        SubgroupAudit.REMOVED: PrivilegedAct(
            Text("Link between subgroup and parent group removed"),
            lambda n: Plural(
                "{n} link with a subgroup or parent group removed",
                "{n} links with subgroups or parent groups removed",
                n=n,
            ),
        ),
        SubgroupAudit.UNDONE: OrdinaryAct(Text("Change to the link between subgroup and parent group undone")),
    },
)
