"""The queries that serve rotations to pages and to the API."""

from collections.abc import Iterator, Sequence
from functools import partial

from bot.blocks import Button
from bot.dates.series import list_remaining_breaks
from bot.domain.schemas import CursorPage, Filters, PersonRef, make_series_details
from bot.errors import not_found_error
from bot.framework.calls import button_for
from bot.framework.feature import passes_guard
from bot.framework.permissions import list_allowed_actions
from bot.framework.resources import Mutation, Query, list_after_cursor
from bot.framework.series import format_days_argument, format_removal_label
from bot.i18n import Text
from commands.common.context import Context
from commands.rotation import commands, permissions, schemas
from commands.rotation.domain.next_turn import NextTurn
from commands.rotation.domain.plan import RotationState
from commands.rotation.domain.role_input import FACILITATOR_ROLE_NAME
from commands.rotation.domain.schedule import get_last_day
from commands.rotation.domain.standing import get_standing
from commands.rotation.schemas import TurnState
from commands.rotation.selectors import entities, plans
from commands.rotation.views import labels, notices, overview
from commands.rotation.views.standing import STANDING_LABELS, format_standing
from storage.groups.tables import Participant
from storage.members import memberships
from storage.members.references import get_stakeholder_group_refs
from storage.rotation import rotations, turns
from storage.rotation.rotations import Rotation
from storage.rotation.turns import AssigneeStatus, Turn, TurnStatus

STARTED_TURNS_SHOWN = 6
UPCOMING_TURNS_SHOWN = 6

_STATES = {
    TurnStatus.RUNNING: TurnState.CURRENT,
    TurnStatus.ENDED: TurnState.ENDED,
    TurnStatus.SKIPPED: TurnState.SKIPPED,
    TurnStatus.CANCELLED: TurnState.CANCELLED,
}


def list_rotations(ctx: Context, command: commands.ShowRotation) -> schemas.RotationList:
    """List the rotations that have not ended."""
    active = plans.load_active_states(ctx)
    next_turns = plans.find_own_next_turns(ctx, active)
    return schemas.RotationList(
        items=[_to_schema(ctx, state, next_turns.get(state.rotation.key)) for state in active],
        actions=list_allowed_actions(ctx, [labels.make_create_button(ctx.group.id)]),
    )


def get_rotation(ctx: Context, command: commands.ShowRotation) -> schemas.Rotation:
    """Get a rotation by its own id, or by the id of one of its turns."""
    target = command.rotation
    assert target is not None
    state, next_turn = plans.load_state_with_next_turn(ctx, target.rotation if isinstance(target, Turn) else target)
    return _to_schema(ctx, state, next_turn, target if isinstance(target, Turn) else None)


def list_current_turns(ctx: Context, command: commands.ShowRotation) -> schemas.TurnList:
    """List the current turn and the next turn of each rotation, earliest first."""
    first: dict[tuple[int, bool], Turn] = {}
    for turn in turns.list_ending_after(ctx.tx, ctx.group.id, ctx.now):
        if turn.is_unfinished:
            first.setdefault((turn.rotation_id, turn.is_upcoming), turn)
    return schemas.TurnList(items=_convert_turns(ctx, [*first.values()]))


def list_turns(ctx: Context, command: commands.ShowRotation, filters: Filters) -> CursorPage[schemas.Turn]:
    """List the past and planned turns of all rotations, earliest first."""
    visible = [rotation.id for rotation in rotations.list_rotations(ctx.tx, ctx.group.id) if _is_visible(ctx, rotation)]
    rows = turns.list_states_ending_after(ctx.tx, visible, ctx.visible_since)
    rest = list_after_cursor(rows, filters.cursor, lambda row: row[0])  # The cursor's turn may be cancelled by now.
    following = [number for number, state in rest if state != TurnStatus.CANCELLED]
    items = _convert_turns(ctx, turns.list_by_numbers(ctx.tx, ctx.group.id, following[: ctx.page_size + 1]))
    return CursorPage[schemas.Turn].from_items(items, lambda turn: turn.id.removeprefix("T-"), ctx.page_size)


def get_turn(ctx: Context, command: commands.ShowRotation, key: schemas.TurnKey) -> schemas.Turn:
    """Get a turn.

    Raises:
        CommandError: The group has no such turn that the caller may see.
    """
    turn = entities.get_turn(ctx, key.turn, is_key=False)
    if not _is_visible(ctx, turn):
        raise not_found_error(Text("That turn was not found in this group."))
    return _convert_turns(ctx, [turn], plans.load_state(ctx, turn.rotation))[0]


def _is_visible(ctx: Context, entity: Rotation | Turn) -> bool:
    return entities.get_public_visibility_cutoff_time(entity) >= ctx.visible_since


def _to_schema(
    ctx: Context, state: RotationState, next_turn: NextTurn | None, selected: Turn | None = None
) -> schemas.Rotation:
    rotation = state.rotation
    started = [
        turn
        for turn in state.turns
        if not turn.is_upcoming
        and turn.starts_at <= ctx.now
        and turn.state != TurnStatus.CANCELLED
        and _is_visible(ctx, turn)
    ]
    counts = state.turn_counts
    unfinished = [turn for turn in turns.list_for_group(ctx.tx, ctx.group.id) if turn.is_unfinished]
    warning = plans.explain_double_roles(ctx, rotation, unfinished)
    reason = plans.get_override_reason(ctx.tx, selected) if selected and not ctx.sees_only_public_content else ""
    return schemas.Rotation(
        id=rotation.short_id,
        title=ctx.localize(overview.format_title(rotation.role)),
        has_ended=rotation.has_ended,
        series=make_series_details(rotation.series),
        follows_meetings=rotation.follows_meetings,
        has_chosen_order=bool(rotation.chosen_order),
        own_next_turn_at=next_turn.starts_at if next_turn and not next_turn.is_later else None,
        own_next_turn_label=ctx.localize(labels.format_next_turn(next_turn, ctx.group.timezone)) if next_turn else None,
        recurrence_label=ctx.localize(plans.describe_schedule(ctx, rotation)),
        announces_handovers=rotation.announces_handovers,
        sharing=rotation.turn_sharing,
        turns=_convert_turns(
            ctx, [*started[-STARTED_TURNS_SHOWN:], *state.upcoming_turns[:UPCOMING_TURNS_SHOWN]], state
        ),
        selected_turn=_convert_turns(ctx, [selected], state, reason)[0] if selected else None,
        shares=[
            schemas.TurnShare(stakeholder_group=ref, turn_count=counts[ref.id])
            for ref in get_stakeholder_group_refs(ctx).values()
            if ref.id in counts
        ],
        turn_count_without_stakeholder_group=counts.get(None),
        double_role_warning=ctx.localize(warning.text) if warning else None,
        double_role_actions=list_allowed_actions(ctx, warning.buttons) if warning else [],
        actions=list_allowed_actions(ctx, _list_rotation_buttons(ctx, rotation)),
    )


def _list_rotation_buttons(ctx: Context, rotation: Rotation) -> Iterator[Button]:
    group_id = rotation.group_id
    if (is_opted_out := plans.find_opt_out(ctx, rotation)) is not None:
        yield labels.make_opt_out_button(rotation, rejoin=is_opted_out)
    if not rotation.has_ended:
        yield labels.make_edit_button(rotation)
        for days in list_remaining_breaks(rotation.series.breaks, rotation.series.get_day(ctx.now, ctx.group.timezone)):
            remove = partial(commands.EditRotation, rotation=rotation, unskip=format_days_argument(days))
            yield button_for(format_removal_label(days), remove, group_id)
        yield button_for(Text("Pause rotation"), partial(commands.PauseRotation, rotation=rotation), group_id)
        yield labels.make_skip_button(rotation)
        yield labels.make_end_button(rotation)


def _list_turn_buttons(ctx: Context, turn: Turn, state: RotationState | None) -> Iterator[Button]:
    if ctx.membership_or_none is None:
        return
    number = ctx.membership.participant_number
    if state and permissions.can_volunteer(ctx, turn, state):
        yield button_for(Text("Volunteer"), partial(commands.ConfirmTurn, turn=turn), turn.group_id)
    elif not turn.find_volunteer(number) or passes_guard(permissions.require_can_accept, ctx, turn):
        yield from labels.list_own_turn_buttons(turn, number, ctx.now, names_day=False)
    if ctx.is_coordinator and passes_guard(permissions.require_unfinished_turn, ctx, turn):
        yield button_for(Text("Assign turn"), partial(commands.OverrideTurn, turn=turn), turn.group_id)


def _describe_swap_request(ctx: Context, turn: Turn) -> Text | None:
    if ctx.membership_or_none is None or turn.swap_partner_number is None or not turn.is_unfinished:
        return None
    number = ctx.membership.participant_number
    if number not in (turn.swap_requester_number, turn.swap_partner_number):
        return None
    other = turns.get_by_id(ctx.tx, turn.swap_turn_id) if turn.swap_turn_id else None
    if number == turn.swap_partner_number:
        return notices.format_swap_question(turn, other, ctx.group.timezone)
    partner = memberships.find_by_number(ctx.tx, turn.group_id, turn.swap_partner_number)
    return notices.format_pending_swap(partner.name, other, ctx.group.timezone) if partner else None


def _get_state(turn: Turn) -> TurnState:
    is_confirmed = {holder.state for holder in turn.holders} == {AssigneeStatus.CONFIRMED}
    return _STATES.get(turn.state, TurnState.CONFIRMED if is_confirmed else TurnState.PLANNED)


def _convert_turns(
    ctx: Context, rows: Sequence[Turn], state: RotationState | None = None, override_reason: str = ""
) -> list[schemas.Turn]:
    """Convert turns. Volunteering is offered only if their rotation's `state` is given."""
    refs = get_stakeholder_group_refs(ctx) if rows else {}

    def make_ref(participant: Participant, stakeholder_id: int | None = None) -> PersonRef:
        return PersonRef(
            id=participant.number,
            name=ctx.localize_optional(participant.name),
            stakeholder_group=refs.get(stakeholder_id) if stakeholder_id else None,
        )

    def convert(turn: Turn) -> schemas.Turn:
        standing = get_standing(turn, ctx.now, public=ctx.is_outsider)
        return schemas.Turn(
            id=turn.short_id,
            rotation_id=turn.rotation.short_id,
            role_label=ctx.localize(labels.format_role_label(turn.rotation.role)),
            is_facilitation=turn.rotation.role == FACILITATOR_ROLE_NAME,
            state=_get_state(turn),
            standing=standing,
            standing_label=ctx.localize_optional(STANDING_LABELS.get(standing)),
            standing_note=ctx.localize_optional(format_standing(turn, standing)),
            starts_at=turn.starts_at,
            ends_at=turn.ends_at,
            last_day=get_last_day(turn),
            holders=[make_ref(holder.participant, holder.stakeholder_id) for holder in turn.holders],
            backup=make_ref(turn.backup) if turn.backup and not ctx.sees_only_public_content else None,
            explanation=ctx.localize(overview.explain_choice_of_holders(turn, override_reason)),
            swap_request=ctx.localize_optional(_describe_swap_request(ctx, turn)),
            actions=list_allowed_actions(ctx, _list_turn_buttons(ctx, turn, state)),
        )

    return [*map(convert, rows)]


RESOURCES = (
    Query("rotations", commands.ShowRotation, list_rotations),
    Query("rotations/current", commands.ShowRotation, list_current_turns),
    Query("rotations/{rotation}", commands.ShowRotation, get_rotation),
    Query("turns", commands.ShowRotation, list_turns, Filters),
    Query("turns/{turn}", commands.ShowRotation, get_turn, schemas.TurnKey),
    Mutation("rotations/{rotation}/optout", commands.OptOutOfRotation, returns="rotations/{rotation}"),
    Mutation("rotations/{rotation}/volunteer", commands.VolunteerForTurn, returns="rotations/{rotation}"),
    Mutation("turns/{turn}/accept", commands.ConfirmTurn, returns="turns/{turn}"),
    Mutation("turns/{turn}/decline", commands.DeclineTurn, returns="turns/{turn}"),
    Mutation("turns/{turn}/swap", commands.SwapTurn, returns="turns/{turn}"),
)
