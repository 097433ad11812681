"""Linking a subgroup to a parent group once both agree, and managing its mandate."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any

from bot.blocks import Block, Button, ButtonRow, Heading, Paragraph
from bot.contracts.interactions import FieldType, Form, Reply
from bot.domain import audit_chain
from bot.domain.audit_chain import AuditValue
from bot.errors import CommandError, permission_denied_error, require_change
from bot.framework.calls import button_for
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import ShortDay, Text
from bot.parse.due_dates import resolve_due_date
from commands.common.context import Context
from commands.optional.liaisons.commands import ListLiaisonRequests
from commands.optional.subgroups import selectors, views
from commands.optional.subgroups.commands import (
    ANNOUNCE_MANDATE_END_JOB,
    ApplyToParentGroup,
    ApproveSubgroup,
    EndSubgroupLink,
    ExtendMandate,
    ListRelatedGroups,
)
from commands.optional.subgroups.notifications import MANDATE_END_WARNING_PERIOD, notify_coordinators
from commands.optional.subgroups.permissions import require_can_approve_subgroup, require_can_extend_mandate
from storage import audit
from storage.digests import pinned_card
from storage.members import memberships
from storage.optional import subgroups
from storage.optional.audit_kinds import SubgroupAudit
from storage.optional.subgroups import ParentLink, ParentLinkStatus
from storage.session import UnitOfWork

router = CommandRouter(ParentLink)


APPLICATION_COOLDOWN = timedelta(days=30)
"""How long an unrelated group must wait before it applies to the same parent again."""
WEEK = timedelta(days=7)
MAX_SUBGROUPS = 24
"""Subgroups of one group. Together with the parent, they fit into a menu."""
MAX_APPLICATIONS_PER_WEEK = 5
"""Applications that a group can receive in a week before unrelated groups are turned away."""


def customize_application_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Make the parent group a text field, because public groups are not offered in a menu."""
    return form.map_fields(
        lambda field: replace(field, field_type=FieldType.TEXT, max_length=200) if field.name == "parent" else field
    )


@router.command(customize_form=customize_application_form)
def apply_to_parent_group(ctx: Context, command: ApplyToParentGroup) -> Reply:
    """Apply to become a subgroup, optionally with an end date for the mandate.

    The date can be changed until the parent approves. An unrelated group can apply once a month, because
    each application adds an entry to the parent's audit log.

    Raises:
        CommandError: The group already has a parent or has applied to another, the link would form a cycle,
            the date is invalid, or a limit on unrelated groups' applications is reached.
    """
    tx = ctx.tx
    group = ctx.group
    parent = command.parent.group
    current_link = subgroups.find_agreed_or_proposed_parent_link(tx, group.id)
    if (
        current_link is not None
        and current_link.state == ParentLinkStatus.AGREED
        and current_link.parent_id == parent.id
    ):
        text = Text(
            "Your group is already a subgroup of {group}. Only the parent group can change your group’s mandate.",
            group=parent.name,
        )
        raise permission_denied_error(text)
    if current_link is not None and current_link.parent_id != parent.id:
        text = Text(
            "{notice} A group can have only one parent group.",
            notice=views.format_link_status(current_link, ctx.now),
        )
        raise CommandError(text, buttons=views.make_link_buttons(current_link, group.id))
    _require_no_cycle(tx, group.id, parent.id)
    if not command.parent.is_related_or_joined:
        earlier = subgroups.find_link(tx, group.id, parent.id)
        if earlier is not None and (retry_at := earlier.changed_at + APPLICATION_COOLDOWN) > ctx.now:
            raise CommandError(
                Text(
                    "You can send another request to {group} from {day}.",
                    group=parent.name,
                    day=ShortDay(retry_at),
                )
            )
        if subgroups.count_recent_link_proposals(tx, parent.id, ctx.now - WEEK) >= MAX_APPLICATIONS_PER_WEEK:
            text = Text(
                "{group} has reached its weekly limit for requests from groups that are not linked to it."
                " Try again next week, or become a member of that group first.",
                group=parent.name,
            )
            raise CommandError(text)
    until = resolve_due_date(ctx, "until", command.until, parent.timezone) if command.until else None
    link = subgroups.propose_parent_link(tx, group.id, parent.id, until, ctx.now)
    _publish_link_change(ctx, link, SubgroupAudit.PROPOSED)
    coordinates_parent = any(
        coordinator.person_id == ctx.person.id for coordinator in memberships.list_coordinators(tx, parent.id)
    )
    buttons = (
        *(views.make_link_buttons(link, parent.id)[:1] if coordinates_parent else ()),
        *views.make_link_buttons(link, group.id),
    )
    notice = Paragraph(
        Text(
            "A coordinator of the parent group must approve the application. The parent group’s other"
            " subgroups can then see your group’s name and send you liaison requests."
        )
    )
    return Reply((Paragraph(views.format_link_status(link, ctx.now)), notice, ButtonRow(buttons)))


def _require_no_cycle(tx: UnitOfWork, subgroup_id: int, parent_id: int) -> None:
    ancestor_link = subgroups.find_agreed_parent_link(tx, parent_id)
    while ancestor_link is not None:
        if ancestor_link.parent_id == subgroup_id:
            raise CommandError(Text("A group cannot become a subgroup of one of its own subgroups."))
        ancestor_link = subgroups.find_agreed_parent_link(tx, ancestor_link.parent_id)


@router.command(guards={"subgroup": require_can_approve_subgroup})
def approve_subgroup(ctx: Context, command: ApproveSubgroup) -> Reply:
    """Approve a group's application to become a subgroup.

    Raises:
        CommandError: The link is already approved, this group is not the parent, the proposed date changed
            after the caller read it, the parent has too many subgroups, or the link would form a cycle.
    """
    link = command.subgroup
    require_can_approve_subgroup(ctx, link)
    if command.version not in ("", views.make_proposed_end_date_token(link)):
        text = Text("The proposed end date has changed. {notice}", notice=views.format_link_status(link, ctx.now))
        raise CommandError(text, buttons=views.make_link_buttons(link, ctx.group.id))
    _require_can_link(ctx.tx, link)
    link.state = ParentLinkStatus.AGREED
    _publish_link_change(ctx, link, SubgroupAudit.APPROVED)
    return Reply(
        (
            Paragraph(views.format_link_status(link, ctx.now)),
            ButtonRow(views.make_link_buttons(link, ctx.group.id)),
        )
    )


def _require_can_link(tx: UnitOfWork, link: ParentLink) -> None:
    _require_no_cycle(tx, link.group_id, link.parent_id)
    if (
        sum(other.state == ParentLinkStatus.AGREED for other in subgroups.list_subgroup_links(tx, link.parent_id))
        >= MAX_SUBGROUPS
    ):
        raise CommandError(
            Text("A group can have at most {maximum} subgroups. Remove one first.", maximum=MAX_SUBGROUPS)
        )


def undo_link_change(ctx: Context, saved: LinkChange) -> Reply:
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
        _require_can_link(tx, link)
    link.state = saved.state
    link.reason = saved.reason
    link.ends_at = saved.ends_at
    _publish_link_change(ctx, link, SubgroupAudit.UNDONE)
    return Reply.from_text(views.format_link_status(link, ctx.now))


@router.command(guards={"subgroup": require_can_extend_mandate}, undo=undo_link_change)
def extend_mandate(ctx: Context, command: ExtendMandate) -> Reply:
    """Change the end of a subgroup's mandate, with a reason that both groups see, as W3C does for charters."""
    until = resolve_due_date(ctx, "until", command.until, ctx.group.timezone)
    require_change(command.subgroup.ends_at, until, views.format_link_status(command.subgroup, ctx.now))
    link = command.subgroup
    undo_buttons = _make_undo_buttons(ctx, ExtendMandate, link)
    link.ends_at = until
    link.reason = command.reason
    _publish_link_change(ctx, link, SubgroupAudit.EXTENDED)
    return Reply.from_text(views.format_link_status(link, ctx.now), *undo_buttons)


@router.command(undo=undo_link_change)
def end_subgroup_link(ctx: Context, command: EndSubgroupLink) -> Reply:
    """End, decline or withdraw a link, from either side. Open liaison requests are not affected."""
    link = command.other
    undo_buttons = _make_undo_buttons(ctx, EndSubgroupLink, link)
    link.state = ParentLinkStatus.ENDED
    _publish_link_change(ctx, link, SubgroupAudit.REMOVED)
    return Reply.from_text(views.format_link_status(link, ctx.now), *undo_buttons)


@frozen
class LinkChange:
    """A link as it was before a change, which Undo restores."""

    group_id: int
    parent_id: int
    state: ParentLinkStatus
    ends_at: datetime | None
    reason: str
    changed_at: datetime


def _make_undo_buttons(
    ctx: Context, command: type[ExtendMandate | EndSubgroupLink], link: ParentLink
) -> tuple[Button, ...]:
    """Make the button that restores a link as it is now."""
    saved = LinkChange(link.group_id, link.parent_id, link.state, link.ends_at, link.reason, ctx.now)
    return make_undo_buttons(ctx, command, saved)


def _publish_link_change(ctx: Context, link: ParentLink, audit_kind: SubgroupAudit) -> None:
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
    audit.append_entry(
        tx,
        link.get_other_group_id(group_id),
        audit_kind,
        ctx.now,
        actor=None,
        facts={**facts, audit.BY_OTHER_GROUP_FACT_NAME: "yes"},
    )
    notify_coordinators(ctx, link.get_other_group_id(group_id))
    pinned_card.refresh_pinned_card(tx, link.group_id)
    ANNOUNCE_MANDATE_END_JOB.cancel(tx, link)
    if link.state == ParentLinkStatus.AGREED and link.ends_at is not None:
        for due_at in (link.ends_at - MANDATE_END_WARNING_PERIOD, link.ends_at):
            if due_at > ctx.now:
                ANNOUNCE_MANDATE_END_JOB.schedule(tx, link, due_at)


@router.command()
def show_related_groups(ctx: Context, command: ListRelatedGroups) -> Reply:
    """List the group's parent and subgroups, including pending applications."""
    group_id = ctx.group.id
    blocks = list[Block]()
    links = [link for link, _ in selectors.list_visible_links(ctx)]
    for link in links:
        blocks.append(Paragraph(views.format_link_status(link, ctx.now)))
        if ctx.is_coordinator:
            blocks.append(ButtonRow(views.make_link_buttons(link, group_id)))
    if not links:
        blocks.append(Paragraph(Text("This group has no parent group or subgroups.")))
    buttons = [button_for(Text("View liaison requests"), ListLiaisonRequests, group_id)]
    if ctx.is_coordinator:
        buttons += views.make_application_buttons(links, group_id)
    return Reply((Heading(Text("Related groups")), *blocks, ButtonRow(tuple(buttons))))
