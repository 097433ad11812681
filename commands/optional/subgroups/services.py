"""Recording and undoing a change to the link between two groups."""

from datetime import datetime
from typing import Final

from bot.domain import audit_chain
from bot.domain.audit_chain import AuditValue
from bot.framework.undo import undo_conflict_error
from bot.frozen import frozen
from commands.common.context import Context
from commands.optional.subgroups import notifications, permissions
from storage import audit
from storage.account import planner_jobs
from storage.account.notifications import list_notified_person_ids
from storage.digests import pinned_card
from storage.engine.scheduled_jobs import JobType
from storage.optional import subgroups
from storage.optional.audit_kinds import SubgroupAudit
from storage.optional.subgroups import ParentLink, ParentLinkStatus

# The kinds of jobs. They are stored in the database, so changing one needs a migration.
ANNOUNCE_MANDATE_END_JOB: Final = JobType[ParentLink]("subgroup mandate_end", "parent link")


def publish_link_change(ctx: Context, link: ParentLink, audit_kind: SubgroupAudit) -> None:
    """Log a changed link in both groups, notify the other group's coordinators, and reschedule its jobs."""
    tx = ctx.tx
    group_id = ctx.group.id
    link.changed_by_group_id = group_id
    link.changed_at = ctx.now
    facts: dict[str, AuditValue] = {"subgroup": link.subgroup.name, "parent": link.parent.name}
    if link.ends_at is not None:
        facts["until"] = audit_chain.format_timestamp(link.ends_at)
    if audit_kind == SubgroupAudit.EXTENDED:
        facts["reason"] = link.reason
    audit.append_entry(tx, group_id, audit_kind, ctx.now, actor=ctx.membership.participant_number, facts=facts)
    other_id = link.get_other_group_id(group_id)
    other_facts = {**facts, audit.BY_OTHER_GROUP_FACT_NAME: "yes"}
    audit.append_entry(tx, other_id, audit_kind, ctx.now, actor=None, facts=other_facts)
    planner_jobs.schedule_coordinator_notification_planning(ctx.tx, other_id, ctx.now)
    pinned_card.refresh_pinned_card(tx, link.group_id)
    ANNOUNCE_MANDATE_END_JOB.cancel(tx, link)
    if link.state == ParentLinkStatus.AGREED and link.ends_at is not None:
        for due_at in (link.ends_at - notifications.MANDATE_END_WARNING_PERIOD, link.ends_at):
            if due_at > ctx.now:
                ANNOUNCE_MANDATE_END_JOB.schedule(tx, link, due_at)


@frozen
class LinkChange:
    """A link as it was before a change, which Undo restores."""

    group_id: int
    parent_id: int
    state: ParentLinkStatus
    ends_at: datetime | None
    reason: str
    changed_at: datetime
    """The time of the change that is undone."""
    previous_change: tuple[int, datetime]
    """Which group had last changed the link before that, and when."""


def undo_link_change(ctx: Context, saved: LinkChange) -> ParentLink:
    """Restore a link to its state before it was extended or ended.

    Raises:
        CommandError: The link has changed since, or an ended link can no longer be established.
    """
    tx = ctx.tx
    link = subgroups.find_link(tx, saved.group_id, saved.parent_id)
    current_link = subgroups.find_agreed_or_proposed_parent_link(tx, saved.group_id)
    if link is None or (link.changed_by_group_id, link.changed_at) != (
        ctx.group.id,
        saved.changed_at,
    ):
        raise undo_conflict_error()
    if link.state == ParentLinkStatus.ENDED:
        if current_link is not None:
            raise undo_conflict_error()
        permissions.require_can_link(tx, link)
    link.state = saved.state
    link.reason = saved.reason
    link.ends_at = saved.ends_at
    publish_link_change(ctx, link, SubgroupAudit.UNDONE)
    other_id = link.get_other_group_id(ctx.group.id)
    if not list_notified_person_ids(tx, other_id, notifications.get_item_key(link, other_id), saved.changed_at):
        link.changed_by_group_id, link.changed_at = saved.previous_change  # The other group has no news to correct.
    return link
