"""The command `/poll tiebreak`."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from commands.common.context import Context
from commands.polls.commands.managing import BreakTie
from commands.polls.forms.managing import customize_draw_form
from commands.polls.permissions.closing import get_unbroken_tie
from commands.polls.services.closing import tie_breaking
from commands.polls.views import closing
from storage.polls.polls import Poll

router = CommandRouter(Poll)


@router.command(guards={"poll": get_unbroken_tie}, customize_form=customize_draw_form)
def break_tie(ctx: Context, command: BreakTie) -> Reply:
    """Announce the sources of a draw or, if the caller gives their numbers, break the tie."""
    draw = tie_breaking.submit_sources(ctx, command)
    return closing.render_outcome(draw)
