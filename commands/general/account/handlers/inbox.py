"""The inbox, the help, and Undo."""

from __future__ import annotations

from bot.blocks import Button, ButtonStyle
from bot.framework.context import CommandContext
from bot.framework.permissions import can_use
from bot.framework.signature import get_signature
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.models.members import GroupStatus
from commands.general.account.commands import Me
from commands.general.account.views import inbox
from storage.groups import activity
from storage.session import UnitOfWork


def me(ctx: CommandContext[UnitOfWork], command: Me) -> Reply:
    mine = [] if ctx.person.id is None else activity.of_person(ctx.tx, ctx.person.id, ctx.now)
    group = ctx.group_or_none
    mark = group.mark if group else ()
    if group is not None:  # The one of this channel first.
        mine.sort(key=lambda each: each.id != group.id)
    here = None
    if group is not None and ctx.membership_or_none is None and group.stage is not GroupStatus.CLOSED:
        here = None if ctx.person.waits or ctx.person.gone else Button(Text("Join"), "member join", mark)
    elif not mine and (ctx.request.known.picks_from or not ctx.request.channel.is_private):
        here = Button(Text("Start a group"), "group create", style=ButtonStyle.PRIMARY)
    start = []
    if any(each.is_present for each in mine):
        if group is None or can_use(ctx, get_signature(ctx.registry.commands["poll open"].command)):
            start.append(Button(Text("New poll"), "poll open", mark))
        start.append(Button(Text("Add action"), "action add", mark))
        start.append(Button(Text("Remind me"), "reminder add", mark))
    start.append(Button(Text("Settings"), "settings"))
    if not ctx.tx.capabilities.get(ctx.account).has_commands:
        start.append(Button(Text("My data"), "privacy"))
    if any(each.coordinates for each in mine):
        start.append(Button(Text("Manage group"), "manage", mark))
    page_at = ctx.now if ctx.tx.capabilities.get(ctx.account).has_pages else None
    return inbox.inbox(ctx.registry.waiting(ctx), command.page, mine, here, start, page_at)
