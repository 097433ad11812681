"""What Undo needs from the rotations, besides their saved rows."""

from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from typing import Final

from bot.addresses import AccountRef
from bot.errors import CommandError
from bot.framework.events import UndoableChangeMade
from bot.i18n import Text
from bot.ids import PersonId
from bot.normalize import normalize_name
from bot.rendering.reply_json import serialize_text
from commands.common.context import Context
from commands.common.undoing import Restoration, restore_change
from commands.rotation.domain.roster import Roster, make_roster
from commands.rotation.selectors import plans
from commands.rotation.services import planning, platform_role
from commands.rotation.views import labels
from storage.account import notifications
from storage.engine import saved_changes
from storage.engine.saved_changes import SavedChange
from storage.members import memberships
from storage.rotation import pools, rotations, turns
from storage.rotation.pools import RotationOptOut
from storage.rotation.rotations import RotatedRole, Rotation, RotationParticipant, RotationStakeholderGroup
from storage.rotation.turns import Turn, TurnAssignment, TurnStatus

_OWN_MODELS: Final = (
    Rotation,
    RotationParticipant,
    RotationStakeholderGroup,
    RotationOptOut,
    RotatedRole,
    Turn,
    TurnAssignment,
)


def replan_within_change(ctx: Context, event: UndoableChangeMade) -> None:
    """Replan now what a holiday, an absence or a meeting would leave to a job, so that Undo restores those turns."""
    if rotations.is_replanning_requested(ctx.tx, ctx.group.id) and rotations.list_active(ctx.tx, ctx.group.id):
        planning.replan_turns(ctx, ctx.group.id, make_roster(turns.list_unfinished(ctx.tx, ctx.group.id)))


def replan_restorably(ctx: Context, before: Roster) -> None:
    """Replan after a change to memberships, and save the turns. Its Undo is a second act, and a plan has no inverse."""
    replan = partial(planning.replan_turns, ctx, ctx.group.id, before)
    key = _make_key(ctx, ctx.request.id)
    is_undoable = isinstance(ctx.request.actor, AccountRef) and not ctx.is_undo
    if not is_undoable or ctx.tx.is_recording_rows() or saved_changes.find_change(ctx.tx, key):
        replan()
    else:
        ctx.tx.save_changes(key, ctx.group.id, ctx.now, replan, bool)


def restore_replanned(ctx: Context) -> None:
    """During an Undo, restore the turns that `replan_restorably` saved.

    Raises:
        CommandError: Somebody has acted on one of them since.
    """
    key = _make_key(ctx, ctx.undone_request_id)
    if ctx.undone_request_id and saved_changes.find_change(ctx.tx, key):
        restore_change(ctx, key)


def _make_key(ctx: Context, request_id: str) -> str:
    return f"turns {ctx.group.id} {request_id}"


@contextmanager
def around_undo(ctx: Context, restoration: Restoration) -> Iterator[None]:
    """Pass the roles back to the restored holders, and replan for whatever else has happened meanwhile.

    Raises:
        CommandError: The role has a new rotation, a holder has opted out, or nobody approved who gets a platform role.
    """
    change = restoration.change
    group_id = ctx.group.id
    if not (change.list_keys("rotation") or change.list_keys("turn")):
        yield
        if change.entries:
            rotations.schedule_replanning(ctx.tx, group_id, ctx.now)
        return
    unfinished = turns.list_unfinished(ctx.tx, group_id)
    restoration.headlines |= {turn.key: serialize_text(labels.format_which_turn(turn)) for turn in unfinished}
    before = make_roster(unfinished)
    yield
    active = rotations.list_active(ctx.tx, group_id)
    for rotation in active:
        _require_restorable(ctx, change, rotation, active)
    _require_willing_holders(ctx, before)
    if rotations.list_rotations(ctx.tx, group_id):
        planning.replan_turns(ctx, group_id, before)
    platform_role.sync_platform_roles(ctx, group_id)
    person_ids = _list_concerned_ids(ctx, before, make_roster(turns.list_unfinished(ctx.tx, group_id)))
    restoration.confine(*_OWN_MODELS, person_ids=person_ids)


def _list_concerned_ids(ctx: Context, *rosters: Roster) -> list[PersonId]:
    """List those whose inbox can have a turn of these rosters, and the facilitators, who chair when nobody has one."""
    duties = (duty for roster in rosters for duty in roster.duties_by_turn_id.values())
    numbers = {number for duty in duties for number in duty.involved_numbers}
    return [
        *notifications.list_person_ids_for_participants(ctx.tx, ctx.group.id, sorted(numbers)),
        *(member.person_id for member in memberships.list_facilitators(ctx.tx, ctx.group.id)),
    ]


def _require_willing_holders(ctx: Context, before: Roster) -> None:
    for turn in turns.list_unfinished(ctx.tx, ctx.group.id):
        duty = before.duties_by_turn_id.get(turn.id)
        if duty is None or turn.state == TurnStatus.PLANNED:
            continue
        for number in {*turn.holder_numbers} - {*duty.holder_numbers}:
            member = pools.find_pool_member(ctx.tx, turn.rotation, ctx.now, number)
            if member and member.is_opted_out:
                raise CommandError(Text("This cannot be undone, because {name} has opted out.", name=member.name))


def _require_restorable(ctx: Context, change: SavedChange, rotation: Rotation, active: list[Rotation]) -> None:
    if change.has_changed(Rotation, "ended_at", id=rotation.id) and any(
        other.id > rotation.id
        and other.created_at >= change.made_at
        and normalize_name(other.role) == normalize_name(rotation.role)
        for other in active
    ):
        raise CommandError(Text("This cannot be undone, because the role has a new rotation."))
    role = rotation.platform_role
    is_role_restored = change.has_changed(Rotation, "platform_role_address", id=rotation.id)
    if role and is_role_restored and _has_holder_outside_pool(ctx, rotation):
        platform_role.require_can_choose_holders(ctx, role)


def _has_holder_outside_pool(ctx: Context, rotation: Rotation) -> bool:
    """Return whether an offered turn, even one that is called off for now, is held by somebody not in the pool."""
    state = plans.load_state(ctx, rotation)
    pool = {number for number, member in state.members_by_number.items() if member.is_in_pool}
    offered = (turn for turn in state.turns if turn.ends_at > ctx.now and turn.state != TurnStatus.PLANNED)
    return any(
        holder.holds_turn and holder.participant_number not in pool for turn in offered for holder in turn.assignments
    )
