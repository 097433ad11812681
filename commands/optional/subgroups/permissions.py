"""Permission checks for links between groups."""

from __future__ import annotations

from bot.errors import CommandError, permission_denied_error
from bot.i18n import Text
from commands.common.context import Context
from commands.optional.subgroups import views
from storage.optional.subgroups import ParentLink, ParentLinkStatus


def require_can_approve_subgroup(ctx: Context, link: ParentLink) -> None:
    """Check that the link is not approved yet and that the current group is the parent."""
    if link.state == ParentLinkStatus.AGREED:
        raise CommandError(views.format_link_status(link, ctx.now))
    if link.parent_id != ctx.group.id:
        raise permission_denied_error(Text("Only {group} can approve this application.", group=link.parent.name))


def require_can_extend_mandate(ctx: Context, link: ParentLink) -> None:
    """Check that the current group is the parent and that the link is approved."""
    if link.parent_id != ctx.group.id:
        raise permission_denied_error(
            Text(
                "Only {group} can change the mandate. To ask for a change, send that group a liaison request.",
                group=link.parent.name,
            )
        )
    if link.state != ParentLinkStatus.AGREED:
        raise CommandError(views.format_link_status(link, ctx.now), buttons=views.make_link_buttons(link, ctx.group.id))
