"""Ending a rotation."""

from bot.blocks import ButtonRow, StatusLine, Tone
from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from bot.framework.series import Reach
from bot.framework.undo import UNDO_BUTTON
from bot.i18n import Text
from commands.common.context import Context
from commands.common.delivery import estimates
from commands.rotation import permissions
from commands.rotation.commands import EndRotation
from commands.rotation.services import lifecycle
from commands.rotation.views import overview
from storage.rotation.rotations import Rotation

router = CommandRouter(Rotation)


@router.command(
    guards={"rotation": permissions.require_active_rotation},
    restores_rows=True,
    is_implied_target=permissions.is_active_rotation,
    reach=Reach.ALL_LATER,
)
def end_rotation(ctx: Context, command: EndRotation) -> Reply:
    """End a rotation, and name the holders who will not hear of it."""
    rotation = command.rotation
    ending = lifecycle.end_rotation(ctx, rotation, command.reason)
    warning = StatusLine(None, overview.format_reminder_warning(rotation), Tone.WARNING)
    return Reply.from_parts(
        StatusLine(Text("Rotation ended:"), rotation.role),
        warning if ctx.person_id in ending.reminder_author_ids else None,
        estimates.render_warnings(ctx, ending.relieved_person_ids),
        ButtonRow([UNDO_BUTTON]),
    )
