"""Linking a subgroup to a parent group once both agree, and managing its mandate."""

from bot.blocks import Block, Button, ButtonRow, Heading, Paragraph
from bot.contracts.interactions import Reply
from bot.errors import CommandError, require_change
from bot.framework.calls import button_for
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons
from bot.i18n import Text
from bot.parse.due_dates import resolve_due_date
from commands.common.context import Context
from commands.optional.liaisons.commands import ListLiaisonRequests
from commands.optional.subgroups import commands, forms, permissions, selectors, services, views
from commands.optional.subgroups.services import LinkChange
from storage.members import memberships
from storage.optional import subgroups
from storage.optional.audit_kinds import SubgroupAudit
from storage.optional.subgroups import ParentLink, ParentLinkStatus

router = CommandRouter(ParentLink)


@router.command(customize_form=forms.customize_application_form)
def apply_to_parent_group(ctx: Context, command: commands.ApplyToParentGroup) -> Reply:
    """Apply to become a subgroup. The end of the mandate can be changed until the parent approves."""
    tx = ctx.tx
    parent = command.parent.group
    permissions.require_can_apply(ctx, command.parent)
    until = resolve_due_date(ctx, "until", command.until, parent.timezone) if command.until else None
    link = subgroups.propose_parent_link(tx, ctx.group.id, parent.id, until, ctx.now)
    services.publish_link_change(ctx, link, SubgroupAudit.PROPOSED)
    coordinators = {coordinator.person_id for coordinator in memberships.list_coordinators(tx, parent.id)}
    return views.render_application(link, can_approve=ctx.person.id in coordinators)


@router.command(guards={"subgroup": permissions.require_can_approve_subgroup})
def approve_subgroup(ctx: Context, command: commands.ApproveSubgroup) -> Reply:
    """Approve a group's application to become a subgroup.

    Raises:
        CommandError: The link is already approved, this group is not the parent, the proposed date changed
            after the caller read it, the parent has too many subgroups, or the link would form a cycle.
    """
    link = command.subgroup
    if command.version not in ("", views.make_proposed_end_date_token(link)):
        text = Text("The proposed end date has changed. {notice}", notice=views.format_link_status(link, ctx.now))
        raise CommandError(text, buttons=views.make_link_buttons(link, ctx.group.id))
    permissions.require_can_link(ctx.tx, link)
    link.state = ParentLinkStatus.AGREED
    services.publish_link_change(ctx, link, SubgroupAudit.APPROVED)
    buttons = views.make_link_buttons(link, ctx.group.id)
    return Reply((Paragraph(views.format_link_status(link, ctx.now)), ButtonRow(buttons)))


def undo_link_change(ctx: Context, saved: LinkChange) -> Reply:
    """Undo the extension or removal of a link."""
    link = services.undo_link_change(ctx, saved)
    return Reply.from_text(views.format_link_status(link, ctx.now))


@router.command(guards={"subgroup": permissions.require_can_extend_mandate}, undo=undo_link_change)
def extend_mandate(ctx: Context, command: commands.ExtendMandate) -> Reply:
    """Change the end of a subgroup's mandate, with a reason that both groups see, as W3C does for charters."""
    until = resolve_due_date(ctx, "until", command.until, ctx.group.timezone)
    require_change(command.subgroup.ends_at, until, views.format_link_status(command.subgroup, ctx.now))
    link = command.subgroup
    undo_buttons = _make_undo_buttons(ctx, commands.ExtendMandate, link)
    link.ends_at = until
    link.reason = command.reason
    services.publish_link_change(ctx, link, SubgroupAudit.EXTENDED)
    return Reply.from_text(views.format_link_status(link, ctx.now, with_reason=False), *undo_buttons)


@router.command(undo=undo_link_change)
def end_subgroup_link(ctx: Context, command: commands.EndSubgroupLink) -> Reply:
    """End, decline or withdraw a link, from either side. Open liaison requests are not affected."""
    link = command.other
    undo_buttons = _make_undo_buttons(ctx, commands.EndSubgroupLink, link)
    link.state = ParentLinkStatus.ENDED
    services.publish_link_change(ctx, link, SubgroupAudit.REMOVED)
    return Reply.from_text(views.format_link_status(link, ctx.now), *undo_buttons)


def _make_undo_buttons(
    ctx: Context, command: type[commands.ExtendMandate | commands.EndSubgroupLink], link: ParentLink
) -> tuple[Button, ...]:
    """Make the button that restores a link as it is now."""
    saved = LinkChange(
        group_id=link.group_id,
        parent_id=link.parent_id,
        state=link.state,
        ends_at=link.ends_at,
        reason=link.reason,
        changed_at=ctx.now,
        previous_change=(link.changed_by_group_id, link.changed_at),
    )
    return make_undo_buttons(ctx, command, saved)


@router.command()
def show_related_groups(ctx: Context, command: commands.ListRelatedGroups) -> Reply:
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
