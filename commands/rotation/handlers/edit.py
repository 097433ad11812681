"""Editing a rotation while it runs, and skipping its turns."""

from __future__ import annotations

from functools import partial

from bot.contracts.interactions import Reply, RequestSource
from bot.dates.timezones import to_local_date
from bot.errors import CommandError, FormRequired, invalid_argument_error
from bot.framework.feature import passes_guard
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.common.context import Context
from commands.rotation.commands import EditRotation, PauseRotation, SkipTurn, SyncPlatformRole
from commands.rotation.forms import customize_edit_form
from commands.rotation.models import RotationEdit
from commands.rotation.permissions import require_active_rotation
from commands.rotation.replies import confirm_edit, confirm_skip
from commands.rotation.services import editing, platform_role
from storage.rotation.rotations import Rotation

router = CommandRouter(Rotation)


def undo_edit(ctx: Context, saved: RotationEdit) -> Reply:
    """Restore the settings that an edit has replaced."""
    return confirm_edit(ctx, editing.undo_edit(ctx, saved))


@router.command(guards={"rotation": require_active_rotation}, customize_form=customize_edit_form, undo=undo_edit)
def edit_rotation(ctx: Context, command: EditRotation) -> Reply:
    """Change the given settings of a rotation. Without any, ask for them."""
    rotation = command.rotation
    if ctx.request.source is not RequestSource.FORM and command == EditRotation(rotation=rotation):
        raise FormRequired(EditRotation.path, {"rotation": ENTITY_KEY_PREFIX + rotation.key})
    return confirm_edit(ctx, rotation, editing.edit_rotation(ctx, command))


@router.command(
    guards={"rotation": require_active_rotation}, is_implied_target=partial(passes_guard, require_active_rotation)
)
def pause_rotation(ctx: Context, command: PauseRotation) -> Reply:
    """Set a rotation's pause from two dates, for which a form can offer pickers.

    Raises:
        CommandError: The rotation has ended, or the pause is invalid.
    """
    first = to_local_date(command.starts or ctx.now, ctx.locale.timezone)
    last = to_local_date(command.until, ctx.locale.timezone)
    try:
        return edit_rotation(ctx, EditRotation(rotation=command.rotation, pause=f"{first} to {last}"))
    except CommandError as error:  # It names a field of the other command.
        raise invalid_argument_error("until", error.text, offers_edit=True) from error


@router.command(
    guards={"rotation": require_active_rotation}, is_implied_target=partial(passes_guard, require_active_rotation)
)
def skip_turn(ctx: Context, command: SkipTurn) -> Reply:
    """Skip the turn that starts on a day of the caller's calendar, or else the one that includes that day.

    Raises:
        CommandError: The rotation has ended, or has no running or future turn on that day.
    """
    period = editing.get_period_to_skip(ctx, command.rotation, command.date)
    return confirm_skip(ctx, editing.skip_period(ctx, command.rotation, period, command.reason), command.reason)


# The role of a rotation that has ended may still need to be taken back.
@router.command(suggestion_filters={"rotation": partial(passes_guard, require_active_rotation)})
def sync_platform_role(ctx: Context, command: SyncPlatformRole) -> Reply:
    """Retry assigning the group's platform roles, typically after the bot has been given permission."""
    platform_role.sync_platform_roles(ctx, ctx.group.id)
    return Reply.from_text(
        Text(
            "Convenor will try again to assign the {role} role.",
            role=command.rotation.platform_role_name or command.rotation.role,
        )
    )
