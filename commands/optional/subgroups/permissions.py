"""Guards and limits for links between groups."""

from datetime import timedelta

from bot.dates.units import WEEK
from bot.errors import CommandError, permission_denied_error
from bot.i18n import ShortDay, Text
from commands.common.context import Context
from commands.optional.subgroups import views
from storage.optional import subgroups
from storage.optional.subgroups import LiaisonTargetGroup, ParentLink, ParentLinkStatus
from storage.session import UnitOfWork

APPLICATION_COOLDOWN = timedelta(days=30)
"""How long an unrelated group must wait before it applies to the same parent again."""
MAX_SUBGROUPS = 24
"""Subgroups of one group. Together with the parent, they fit into a menu."""
MAX_APPLICATIONS_PER_WEEK = 5
"""Applications that a group can receive in a week before unrelated groups are turned away."""


def require_can_apply(ctx: Context, target: LiaisonTargetGroup) -> None:
    """Check that the group can apply to become a subgroup of another.

    An unrelated group can apply once a month, because each application adds an entry to the parent's audit log.

    Raises:
        CommandError: It already has a parent or has applied elsewhere, the link would form a cycle, or a limit on
            unrelated groups is reached.
    """
    tx = ctx.tx
    group = ctx.group
    parent = target.group
    current_link = subgroups.find_agreed_or_proposed_parent_link(tx, group.id)
    if current_link and current_link.state == ParentLinkStatus.AGREED and current_link.parent_id == parent.id:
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
    if not target.is_related_or_joined:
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


def require_can_approve_subgroup(ctx: Context, link: ParentLink) -> None:
    """Check that the current group can approve an application.

    Raises:
        CommandError: The link is already approved, or another group is its parent.
    """
    if link.state == ParentLinkStatus.AGREED:
        raise CommandError(views.format_link_status(link, ctx.now))
    if link.parent_id != ctx.group.id:
        raise permission_denied_error(Text("Only {group} can approve this application.", group=link.parent.name))


def require_can_extend_mandate(ctx: Context, link: ParentLink) -> None:
    """Check that the current group can change a subgroup's mandate.

    Raises:
        CommandError: It is not the parent, or the link is not approved.
    """
    if link.parent_id != ctx.group.id:
        raise permission_denied_error(
            Text(
                "Only {group} can change the mandate. To ask for a change, send that group a liaison request.",
                group=link.parent.name,
            )
        )
    if link.state != ParentLinkStatus.AGREED:
        raise CommandError(views.format_link_status(link, ctx.now), buttons=views.make_link_buttons(link, ctx.group.id))


def require_can_link(tx: UnitOfWork, link: ParentLink) -> None:
    """Check that a subgroup can be linked to its parent.

    Raises:
        CommandError: The link would form a cycle, or the parent already has `MAX_SUBGROUPS`.
    """
    _require_no_cycle(tx, link.group_id, link.parent_id)
    links = subgroups.list_subgroup_links(tx, link.parent_id)
    if sum(other.state == ParentLinkStatus.AGREED for other in links) >= MAX_SUBGROUPS:
        raise CommandError(
            Text("A group can have at most {maximum} subgroups. Remove one first.", maximum=MAX_SUBGROUPS)
        )


def _require_no_cycle(tx: UnitOfWork, subgroup_id: int, parent_id: int) -> None:
    ancestor_link = subgroups.find_agreed_parent_link(tx, parent_id)
    while ancestor_link is not None:
        if ancestor_link.parent_id == subgroup_id:
            raise CommandError(Text("A group cannot become a subgroup of one of its own subgroups."))
        ancestor_link = subgroups.find_agreed_parent_link(tx, ancestor_link.parent_id)
