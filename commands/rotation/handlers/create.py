"""Creating a rotation."""

from __future__ import annotations

from bot.contracts.interactions import Reply, RequestSource
from bot.framework import drafts
from bot.framework.router import CommandRouter
from bot.framework.signature import get_signature
from commands.common.context import Context
from commands.rotation import forms, notifications
from commands.rotation.commands import CreateRotation
from commands.rotation.selectors import plans
from commands.rotation.services import lifecycle
from commands.rotation.views import overview
from storage.groups import groups
from storage.rotation import turns
from storage.rotation.rotations import Rotation

router = CommandRouter(Rotation)

PREVIEW_TURN_COUNT = 4
"""The number of turns that the preview and the confirmation of a new rotation show."""


@router.command(customize_form=forms.customize_rotation_form)
def create_rotation(ctx: Context, command: CreateRotation) -> Reply:
    """Create a rotation and plan its first turns.

    A form that had no preview of the turns is followed by one. A typed command starts the rotation at once.

    Raises:
        CommandError: The schedule, pool or platform role is invalid, the group has too many rotations, or
            the role already rotates and the caller has not confirmed a second one.
    """
    rotation, immediate = lifecycle.make_rotation(ctx, command)
    lifecycle.require_can_add(ctx, rotation, allows_duplicate=command.confirmed)
    if ctx.request.source is RequestSource.FORM and not (command.confirmed or command.seed):
        draft = drafts.save_draft(ctx, get_signature(CreateRotation), {**ctx.request.arguments, "confirmed": "yes"})
        rotation.tiebreak_seed = lifecycle.derive_seed(draft)
        return overview.render_preview(
            rotation.role, plans.plan_first_turns(ctx, rotation, immediate, PREVIEW_TURN_COUNT), draft
        )

    lifecycle.start_rotation(ctx, rotation, immediate, command.pool)
    first_turns = turns.list_for_rotation(ctx.tx, rotation.id)[:PREVIEW_TURN_COUNT]
    has_stakeholders = not rotation.participants and bool(groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id))
    holder_numbers = {number for turn in first_turns for number in turn.holder_numbers}
    warnings = notifications.render_holder_warnings(ctx, holder_numbers)
    return overview.render_rotation_started(rotation, first_turns, warnings, has_stakeholders=has_stakeholders)
