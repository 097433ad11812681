"""The query that serves related groups to pages and to the API."""

from bot.framework.permissions import list_allowed_actions
from bot.framework.resources import Query
from bot.i18n import verbatim_text
from commands.common.context import Context
from commands.optional.subgroups import commands, selectors, views
from commands.optional.subgroups.schemas import RelatedGroup, RelatedGroups
from storage.optional.subgroups import ParentLinkStatus


def list_related_groups(ctx: Context, command: commands.ListRelatedGroups) -> RelatedGroups:
    """List the parent group and the subgroups."""
    group_id = ctx.group.id
    links = selectors.list_visible_links(ctx)
    items = [
        RelatedGroup(
            name=ctx.localize(verbatim_text(other.name)),
            address=other.address if other.was_public_at(ctx.now) else None,
            relation="parent" if other.id == link.parent_id else "subgroup",
            is_approved=link.state == ParentLinkStatus.AGREED,
            mandate_ends_at=link.ends_at,
            summary=ctx.localize(views.format_link_status(link, ctx.now)),
            actions=list_allowed_actions(ctx, views.make_link_buttons(link, group_id)),
        )
        for link, other in links
    ]
    buttons = views.make_application_buttons((link for link, _ in links), group_id)
    return RelatedGroups(items=items, actions=list_allowed_actions(ctx, buttons))


RESOURCES = (Query("subgroups", commands.ListRelatedGroups, list_related_groups),)
