"""Editing a rotation while it runs, and skipping its turns."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime, time
from itertools import chain
from typing import Any, Final

from bot.blocks import Button
from bot.dates.series import Series, format_day
from bot.dates.timezones import local_to_utc, to_local_date
from bot.errors import CommandError, FormRequired, invalid_argument_error, permission_denied_error, require_change
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.router import CommandRouter
from bot.framework.series import add_series_subtitle
from bot.framework.undo import make_undo_buttons, render_undoable_change, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import ShortDay, StakeholderName, Text, TextArg
from bot.i18n.input_words import make_keyword_set
from bot.models.interactions import FieldType, Form, Reply, RequestSource, Suggestion
from bot.parse.series import MAX_SKIPPED_DAYS, edit_series
from bot.rendering.phrases import join_with_overflow_count
from commands.context import Context
from commands.rotation import views
from commands.rotation.commands import EditRotation, PauseRotation, SkipTurn
from commands.rotation.handlers import platform_role
from commands.rotation.handlers.create import EVERYONE_CHOICE, find_immediate_period, offer_participants, resolve_pool
from commands.rotation.handlers.dates import add_turn, call_off_turn, reschedule_turn
from commands.rotation.handlers.planning import load_rotation_state, replanning
from commands.rotation.handlers.show import describe_schedule, list_remaining_turns
from commands.rotation.notifications import render_holder_warnings
from commands.rotation.permissions import require_active_rotation
from commands.rotation.rules.confirmation import DAY
from commands.rotation.rules.schedule import TurnPeriod, TurnSchedule
from storage import audit
from storage.audit_kinds import RotationAudit, TurnAudit
from storage.groups import groups
from storage.rotation import pools, rotations, turns
from storage.rotation.pools import PoolMember
from storage.rotation.rotations import Rotation, format_numbers
from storage.rotation.turns import TurnStatus

router = CommandRouter(Rotation)


_EDITABLE_COLUMNS: Final = (
    "role",
    "stakeholder_group_ids",
    "participant_numbers",
    "turn_sharing",
    "holders_per_turn",
    "announces_handovers",
    "platform_role_address",
    "platform_role_name",
)
_ROLE_HOLDER_COLUMNS: Final = (
    "platform_role_address",
    "stakeholder_group_ids",
    "participant_numbers",
    "holders_per_turn",
)
"""The settings that decide who can receive a platform role."""
MAX_NAMES_IN_HINT: Final = 10
_NO_ROLE_KEYWORDS: Final = make_keyword_set("none off")

_Settings = dict[str, Any]
"""Editable columns of a rotation by name, as JSON values. The audit log and Undo store them."""


@frozen
class RotationEdit:
    """The settings that an edit has changed, for Undo."""

    rotation_id: int
    previous: _Settings
    new: _Settings
    edited_at: datetime


def customize_edit_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Show a rotation's schedule above the form, and its other settings in a full form."""
    rotation = arguments.get("rotation")
    if rotation is None:
        return form
    form = add_series_subtitle(form, rotation.series, rotation.series.get_day(ctx.now, ctx.group.timezone))
    if not form.is_full:
        return form
    with_choices = offer_participants(ctx, arguments.get("pool", ()), form)
    pool_field = next(field for field in with_choices.fields if field.name == "pool")
    if pool_field.field_type is FieldType.CHECKBOXES:  # A picker of people alone could not say "everyone".
        pool = _list_pool_names(ctx, rotation)
        current = join_with_overflow_count(pool, MAX_NAMES_IN_HINT) if pool else Text("everyone")
        form = with_choices.update_field(
            "pool",
            choices=(Suggestion(EVERYONE_CHOICE, Text("Everyone")), *pool_field.choices),
            hint=Text("At present: {names}. Your selection replaces them.", names=current),
        )
    return form.with_initial_values(
        {
            "role": rotation.role,
            "share": rotation.turn_sharing,
            "holders": str(rotation.holders_per_turn),
            "announce": "yes" if rotation.announces_handovers else "no",
        }
    )


def undo_edit(ctx: Context, saved: RotationEdit) -> Reply:
    """Restore the settings that an edit has replaced.

    Raises:
        CommandError: The rotation has ended, or one of those settings has been edited again.
    """
    rotation = rotations.get_by_id(ctx.tx, saved.rotation_id)
    require_active_rotation(ctx, rotation)
    if not saved.new.items() <= _get_settings(rotation).items():
        raise undo_conflict_error()
    with replanning(ctx):
        _save_settings(ctx, rotation, saved.previous)
        for turn in list_remaining_turns(ctx.tx, rotation):
            if (
                turn.starts_at == saved.edited_at
                and rotation.series.get_day(turn.starts_at, turn.timezone) < rotation.series.first_day
            ):
                call_off_turn(ctx, turn, TurnStatus.CANCELLED)  # `starts:today` has added it.
    return _make_reply(ctx, rotation, ())


@router.command(guards={"rotation": require_active_rotation}, customize_form=customize_edit_form, undo=undo_edit)
def edit_rotation(ctx: Context, command: EditRotation) -> Reply:
    """Change the given settings of a rotation. Past turns still count, and offered ones keep their holders.

    Raises:
        CommandError: The rotation has ended, or the schedule, pool or platform role is invalid.
        FormRequired: No setting was given.
    """
    rotation = command.rotation
    series = edit_series(ctx, rotation.series, command, ctx.group.timezone)
    given = {
        "series": series.serialize() if command.edited_series_fields else None,
        "role": command.role or None,
        "turn_sharing": command.share,
        "holders_per_turn": command.holders,
        "announces_handovers": command.announce,
    }
    settings: _Settings = {name: value for name, value in given.items() if value is not None}
    if command.pool:
        stakeholder_ids, participants = resolve_pool(ctx, command.pool)
        settings["stakeholder_group_ids"] = format_numbers(stakeholder_ids)
        settings["participant_numbers"] = format_numbers(participants)
    if command.platform_role:
        names = () if command.platform_role[0].casefold() in _NO_ROLE_KEYWORDS else command.platform_role
        settings["platform_role_address"], settings["platform_role_name"] = platform_role.resolve_platform_role(
            ctx, names
        )
    if not settings and ctx.request.source is not RequestSource.FORM:
        raise FormRequired(EditRotation.path, {"rotation": ENTITY_KEY_PREFIX + rotation.key})
    has_new_start = series.first_day != rotation.series.first_day
    with replanning(ctx):
        undo = _save_settings(ctx, rotation, settings)
        stored = turns.list_for_rotation(ctx.tx, rotation.id)
        if has_new_start and all(turn.state != TurnStatus.RUNNING for turn in stored):
            schedule = TurnSchedule(series, ctx.group.timezone, ctx.group.holiday)
            if period := find_immediate_period(ctx, schedule):
                add_turn(ctx, rotation, period)
    return _make_reply(ctx, rotation, undo)


@router.command(guards={"rotation": require_active_rotation})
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


def add_to_pool(ctx: Context, rotation: Rotation, members: Sequence[PoolMember]) -> Reply:
    """Add members to a rotation among named people.

    Raises:
        CommandError: The caller is not a coordinator, or the rotation is limited to other stakeholder groups.
    """
    if not ctx.is_coordinator:
        raise permission_denied_error(Text("Only a coordinator can add participants to this rotation."))
    if not rotation.participant_numbers:
        text = Text(
            "{name} belongs to none of this rotation’s stakeholder groups. Edit the rotation to change its"
            " participants.",
            name=members[0].name,
        )
        raise CommandError(text, buttons=(views.make_edit_button(rotation),))
    numbers = (*rotation.named_numbers, *(member.participant_number for member in members))
    with replanning(ctx):
        undo = _save_settings(ctx, rotation, {"participant_numbers": format_numbers(numbers)})
        for member in members:
            pools.set_opt_out(ctx.tx, rotation.id, member.participant_number, is_opted_out=False)
    return _make_reply(ctx, rotation, undo)


@router.command(guards={"rotation": require_active_rotation})
def skip_turn(ctx: Context, command: SkipTurn) -> Reply:
    """Skip the turn that starts on a day of the caller's calendar, or else the one that includes that day.

    Raises:
        CommandError: The rotation has ended, or has no running or future turn on that day.
    """
    rotation = command.rotation
    day = to_local_date(command.date, ctx.locale.timezone)
    day_end = local_to_utc(datetime.combine(day, time.max), ctx.locale.timezone)
    schedule = TurnSchedule(rotation.series, ctx.group.timezone, ctx.group.holiday)
    stored = [TurnPeriod(turn.starts_at, turn.ends_at) for turn in list_remaining_turns(ctx.tx, rotation)]
    # Starting near the day keeps a distant date from costing thousands of occurrences.
    lead_time = (2 * schedule.estimate_turn_days() + 7) * DAY
    later = schedule.iterate_periods(max(ctx.now, day_end - lead_time, *(period.ends_at for period in stored)))
    period = next((period for period in chain(stored, later) if period.ends_at > day_end), None)
    if period is None or period.starts_at > day_end:
        text = Text(
            "There is no turn to skip on {day}. {schedule}",
            day=format_day(day),
            schedule=describe_schedule(ctx, rotation),
        )
        raise invalid_argument_error("date", text, offers_edit=True)
    return skip_period(ctx, rotation, period, command.reason)


def skip_period(ctx: Context, rotation: Rotation, period: TurnPeriod, reason: str) -> Reply:
    """Add the first day of a turn to its rotation's skipped days.

    Raises:
        CommandError: The rotation has too many skipped days.
    """
    series = rotation.series
    timezone = ctx.group.timezone
    day = series.get_day(period.starts_at, timezone)
    kept = {skipped for skipped in series.skipped_days if skipped >= series.get_day(ctx.now, timezone)}
    if len(kept) >= MAX_SKIPPED_DAYS:
        raise CommandError(
            Text("A series can skip at most {maximum} dates. Use a pause instead.", maximum=MAX_SKIPPED_DAYS)
        )
    skipped_turns = [
        turn for turn in list_remaining_turns(ctx.tx, rotation) if series.get_day(turn.starts_at, timezone) == day
    ]
    with replanning(ctx):
        series = replace(series, skipped_days=frozenset({*kept, day}))
        undo = _save_settings(ctx, rotation, {"series": series.serialize()}, reason)
        for turn in skipped_turns:
            audit.log_event(ctx, TurnAudit.SKIPPED, turn, reason=reason)
    text = Text(
        "The turn from {day} to {until} will be skipped.",
        day=ShortDay(period.starts_at),
        until=ShortDay(period.get_last_day(timezone)),
    )
    if len(skipped_turns) > 1:
        text = Text("All turns that start on {day} will be skipped.", day=format_day(day))
    blocks = render_undoable_change(Text("Updated:"), text, reason, undo)
    return Reply.from_parts(*blocks, *render_holder_warnings(ctx, skipped_turns))


def _get_settings(rotation: Rotation) -> _Settings:
    return {"series": rotation.series.serialize(), **{name: getattr(rotation, name) for name in _EDITABLE_COLUMNS}}


def _save_settings(ctx: Context, rotation: Rotation, settings: _Settings, reason: str = "") -> tuple[Button, ...]:
    """Store and log the settings that differ, and return the Undo button."""
    current = _get_settings(rotation)
    require_change(current, current | settings, describe_schedule(ctx, rotation))
    new = {name: value for name, value in settings.items() if value != current[name]}
    edited = current | new
    changes_role_holders = any(name in new for name in _ROLE_HOLDER_COLUMNS)
    if changes_role_holders and edited["platform_role_address"]:
        platform_role.require_can_choose_holders(ctx, edited["platform_role_address"], edited["platform_role_name"])
    # The entry is public, and a role's address names the workspace.
    facts = {name: value for name, value in new.items() if not name.startswith("platform_role")}
    audit.log_event(ctx, RotationAudit.EDITED, rotation, facts, reason=reason)
    skipped_before = rotation.series.skipped_days
    for name, value in new.items():
        setattr(rotation, name, Series.deserialize(value) if name == "series" else value)
    if rotation.series.skipped_days < skipped_before:
        _resume_skipped_turn(ctx, rotation, skipped_before - rotation.series.skipped_days)
    if "platform_role_address" in new:
        platform_role.reserve_platform_role(ctx, rotation)
        platform_role.sync_platform_roles(ctx, rotation.group_id)
    if changes_role_holders and current["platform_role_address"]:
        return ()  # A click names no role, so the check above would refuse it.
    return make_undo_buttons(
        ctx, EditRotation, RotationEdit(rotation.id, {name: current[name] for name in new}, new, ctx.now)
    )


def _resume_skipped_turn(ctx: Context, rotation: Rotation, restored_days: Collection[date]) -> None:
    """Restore the turn that would be running if its day had not been skipped. Replanning restores later ones."""
    current = [
        turn for turn in turns.list_for_rotation(ctx.tx, rotation.id) if turn.starts_at <= ctx.now < turn.ends_at
    ]
    if any(turn.is_unfinished for turn in current):
        return
    for turn in current:
        if turn.state == TurnStatus.SKIPPED and rotation.series.get_day(turn.starts_at, turn.timezone) in restored_days:
            reschedule_turn(ctx, turn, TurnPeriod(turn.starts_at, turn.ends_at))
            return


def _list_pool_names(ctx: Context, rotation: Rotation) -> list[TextArg]:
    """List the people or stakeholder groups to which a rotation is limited."""
    if rotation.participant_numbers:
        return [
            member.name for member in load_rotation_state(ctx.tx, ctx.group, rotation, ctx.now).reachable_pool_members
        ]
    ids = rotation.pool_stakeholder_ids
    return [StakeholderName(group.name) for group in groups.list_stakeholders(ctx.tx, ctx.group.id) if group.id in ids]


def _make_reply(ctx: Context, rotation: Rotation, undo: tuple[Button, ...]) -> Reply:
    pool = _list_pool_names(ctx, rotation)
    remaining = list_remaining_turns(ctx.tx, rotation)
    return Reply(views.render_rotation_edited(rotation, describe_schedule(ctx, rotation), pool, remaining, undo))
