"""Permission checks for links between groups."""

from __future__ import annotations

from bot.errors import CommandError, permission_denied
from bot.framework.context import CommandContext
from bot.i18n import Text
from commands.general.groups.subgroups import views
from storage.groups.subgroups import ParentLink, ParentLinkStatus
from storage.session import UnitOfWork


def may_agree(ctx: CommandContext[UnitOfWork], link: ParentLink) -> None:
    """Check that the link is not approved yet and that the current group is the parent."""
    if link.state == ParentLinkStatus.AGREED:
        raise CommandError(views.stands(link, ctx.now))
    if link.larger_id != ctx.group.id:
        raise permission_denied(Text("Only {group} can agree to this.", group=link.larger))


def may_extend(ctx: CommandContext[UnitOfWork], link: ParentLink) -> None:
    """Check that the current group is the parent and that the link is approved."""
    if link.larger_id != ctx.group.id:
        raise permission_denied(
            Text("Only {group} can change the mandate. Send it a request.", group=link.larger)
        )
    if link.state != ParentLinkStatus.AGREED:
        raise CommandError(views.stands(link, ctx.now), buttons=views.buttons(link, ctx.group.id))
