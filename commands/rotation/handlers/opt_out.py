"""Opting out of a rotation, and back in."""

from __future__ import annotations

from bot.blocks import Part
from bot.contracts.interactions import Reply
from bot.errors import invalid_argument_error, permission_denied_error
from bot.framework.params import PersonRef
from bot.framework.router import CommandRouter
from bot.i18n import Text
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.common.delivery import forecast
from commands.rotation import views
from commands.rotation.commands import OptOutOfRotation
from commands.rotation.lookup import get_pool_member
from commands.rotation.permissions import (
    require_active_rotation,
)
from commands.rotation.replies import confirm_edit
from commands.rotation.services import editing, participation
from commands.rotation.services.planning import replan_on_exit
from storage.members import memberships
from storage.rotation.rotations import Rotation

router = CommandRouter(Rotation)

MAX_NAMED_MEMBERS = 10
"""The most members that one command can add or opt out. Each opt-out has its own Undo."""


@router.command(guards={"rotation": require_active_rotation})
def opt_out_of_rotation(ctx: Context, command: OptOutOfRotation) -> Reply:
    """Opt members out of a rotation, or back in. Only coordinators can do so for someone else.

    Upcoming turns that were assigned to them pass to their backups. A coordinator can also add members
    to a rotation among named people.
    """
    rotation = command.rotation
    members = [get_pool_member(ctx, rotation, number) for number in _list_named_numbers(ctx, command)]
    added = [member for member in members if command.rejoin and not member.is_in_pool]
    with replan_on_exit(ctx):
        changes = {
            member: participation.set_opt_out(ctx, rotation, member, rejoin=command.rejoin)
            for member in members
            if member not in added
        }
        edit = editing.add_to_pool(ctx, rotation, added) if added else None
    parts: list[Part] = []
    for member, change in changes.items():
        other = None if member.participant_number == ctx.membership.participant_number else member
        parts.extend(views.render_opt_out(rotation, other, change.continuing_turn, is_returning=command.rejoin))
        parts.append(forecast.render_warnings(ctx, change.person_ids))
    if edit:
        parts.append(confirm_edit(ctx, rotation, edit).blocks)
    return Reply.from_parts(parts)


def _list_named_numbers(ctx: Context, command: OptOutOfRotation) -> list[ParticipantNumber]:
    """List the participants whom the command concerns, and check that the caller may act for them."""
    if command.who is None:
        return [ctx.membership.participant_number]
    people = command.who if isinstance(command.who, tuple) else (command.who,)
    numbers = []
    for person in people:
        if not isinstance(person, PersonRef) or len(people) > MAX_NAMED_MEMBERS:
            text = Text("Name up to {maximum} members individually.", maximum=MAX_NAMED_MEMBERS)
            raise invalid_argument_error("who", text)
        if person.membership_id != ctx.membership.id and not ctx.is_coordinator:
            raise permission_denied_error(
                Text("Only a coordinator can opt someone else out of a rotation or add them back.")
            )
        member = memberships.find_member(ctx.tx, person.membership_id) if person.membership_id else None
        if member is None:
            text = Text("{name} is not a member of {group}.", name=person.name, group=ctx.group.name)
            raise invalid_argument_error("who", text, offers_edit=True)
        numbers.append(member.participant_number)
    return list(dict.fromkeys(numbers))
