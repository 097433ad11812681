"""The confirmations of an edit, which several commands share. They read what their views need, and offer Undo."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.framework.undo import make_undo_buttons
from commands.common.context import Context
from commands.rotation import views
from commands.rotation.commands import EditRotation
from commands.rotation.models import RotationEdit, SkippedPeriod
from commands.rotation.notifications import render_holder_warnings
from commands.rotation.selectors import describe_schedule, list_pool_names, list_remaining_turns
from storage.rotation.rotations import Rotation


def confirm_edit(ctx: Context, rotation: Rotation, edit: RotationEdit | None = None) -> Reply:
    """Show a rotation's settings and next turns. With an `edit`, offer to undo it."""
    return views.render_rotation_edited(
        rotation,
        describe_schedule(ctx, rotation),
        list_pool_names(ctx, rotation),
        list_remaining_turns(ctx.tx, rotation),
        make_undo_buttons(ctx, EditRotation, edit) if edit else (),
    )


def confirm_skip(ctx: Context, skipped: SkippedPeriod, reason: str) -> Reply:
    """Confirm that a turn is skipped, and name the holders who will not hear of it."""
    reply = views.render_skipped(
        skipped, ctx.group.timezone, reason, make_undo_buttons(ctx, EditRotation, skipped.edit)
    )
    return reply.followed_by(render_holder_warnings(ctx, skipped.holder_numbers))
