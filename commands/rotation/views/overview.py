"""A rotation's overview, the confirmations of changes to it, and the explanation of its order."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from functools import partial, reduce
from itertools import pairwise
from typing import Final

from bot.blocks import (
    Block,
    Breakdown,
    Button,
    ButtonRow,
    ButtonStyle,
    FieldList,
    Footnote,
    Heading,
    ListItem,
    Part,
    StatusLine,
    Tone,
    to_blocks,
)
from bot.contracts.interactions import Reply
from bot.dates.series import format_day
from bot.framework.buttons import make_command_menu, make_continue_button, make_edit_draft_button
from bot.framework.calls import button_for, by_number, undo_buttons_for
from bot.i18n import Bold, LazyText, Plural, ShortDay, StakeholderName, Text, TextArg, join_and
from bot.rendering.phrases import join_lines
from commands.rotation.commands import DeclineTurn, EndRotation, OptOutOfRotation, OverrideTurn
from commands.rotation.domain.changes import SkippedPeriod
from commands.rotation.domain.confirmation import list_unable_holders
from commands.rotation.domain.next_turn import NextTurn
from commands.rotation.domain.plan import RotationState
from commands.rotation.domain.role_input import FACILITATOR_ROLE_NAME
from commands.rotation.domain.schedule import get_last_day
from commands.rotation.views import labels
from storage.rotation.pools import PoolMember
from storage.rotation.rotations import Rotation, TurnSharingRule
from storage.rotation.turns import AssigneeStatus, Turn, TurnStatus

MAX_TURNS_SHOWN: Final = 4
"""The number of turns that the overview of a rotation names."""
_MAX_AVAILABILITY_NOTES: Final = 5
_OFFERED_TURNS_STAY = Text("Turns that have been offered or accepted keep their holders.")
_NOBODY = Text("not yet assigned")


def render_rotation(
    rotation: Rotation,
    turns: Sequence[Turn],
    turn_buttons: Sequence[Button],
    schedule: LazyText,
    *,
    next_turn: NextTurn | None,
    is_opted_out: bool | None,
    shows_cover: bool,
    is_coordinator: bool,
) -> tuple[Block, ...]:
    """Render the current and next holders of a rotation, with the viewer's buttons.

    Args:
        rotation: The rotation.
        turns: The running turn, if any, and the next ones.
        next_turn: The viewer's next turn.
        is_opted_out: Whether the viewer has opted out. None if they could not take part anyway.
        turn_buttons: The buttons for the first turn that the viewer holds or is asked to take.
        schedule: The sentence that says when turns start. It is shown if some are left out.
        shows_cover: Whether the viewer may read that a holder is away or has declined.
        is_coordinator: Whether to add the menu for managing the rotation.
    """
    text = Text("This rotation has ended.") if rotation.has_ended else Text("This rotation has no turns left.")
    group_id = rotation.group_id
    key = rotation.key
    if turns:
        first, *rest = turns
        names = Bold(labels.format_names(first.holders))
        text = Text("{name} from {day}.", name=names, day=ShortDay(first.starts_at))
        if first.state == TurnStatus.RUNNING:
            text = Text("{name} until {day}.", name=names, day=ShortDay(get_last_day(first)))
        if shows_cover:
            for holder in list_unable_holders(first):
                text = Text("{reason} {request}", reason=text, request=labels.format_inability(holder))
        if first.backup:
            text = Text("{text} Backup: {backup}.", text=text, backup=first.backup.name)
        if successors := _format_successors(rest):
            text = Text("{text}\nNext: {next}.", text=text, next=successors)
    lines: list[LazyText] = [text]
    if next_turn:
        lines.append(labels.format_next_turn(next_turn))
    has_gap = any(earlier.ends_at < later.starts_at for earlier, later in pairwise(turns))
    if has_gap or (rotation.follows_meetings and not rotation.has_ended):
        lines.append(schedule)
    buttons = [labels.make_explain_button(group_id, Text("Explain turn order"), key), *turn_buttons]
    if is_opted_out is not None:
        buttons.append(labels.make_opt_out_button(rotation, rejoin=is_opted_out))
    parts: list[Part] = [Heading(format_title(rotation.role)), lines, ButtonRow(buttons)]
    if is_coordinator and not rotation.has_ended:
        menu = [labels.make_edit_button(rotation)]
        if turns:
            menu.append(button_for(Text("Assign turn"), partial(OverrideTurn, turn=turns[0]), group_id))
            menu.append(labels.make_skip_button(rotation))
        menu.append(labels.make_end_button(rotation))
        parts.append(make_command_menu(Text("Manage this rotation"), menu))
    return to_blocks(parts)


def _format_successors(rest: Sequence[Turn]) -> TextArg | None:
    """Format the holders of the following turns, one entry for each turn."""
    names = [labels.format_names(turn.holders) for turn in rest]
    if any(len(turn.holders) > 1 for turn in rest):  # Commas and "and" are taken.
        return reduce(lambda before, item: Text("{before}; {item}", before=before, item=item), names)
    return join_and(*names) if names else None


def render_no_rotation(group_id: int, *, is_coordinator: bool) -> Reply:
    """Render the notice that the group has no rotation, with a set-up button for coordinators."""
    return Reply.from_text(
        Text("This group has no rotation."), labels.make_create_button(group_id) if is_coordinator else None
    )


def render_preview(role: str, planned: Sequence[tuple[datetime, Sequence[PoolMember]]], draft: str) -> Reply:
    """Render the starts and holders of a rotation that is not saved yet, with buttons to start or change it."""
    rows = [
        (ShortDay(starts_at), join_and(*(holder.name for holder in holders)) if holders else _NOBODY)
        for starts_at, holders in planned
    ]
    start = make_continue_button(Text("Start rotation"), draft, style=ButtonStyle.PRIMARY)
    return Reply.from_parts(
        Heading(format_title(role)), FieldList(rows), ButtonRow([start, make_edit_draft_button(Text("Change"), draft)])
    )


def format_title(role: str) -> LazyText:
    """Format the title of a role's rotation."""
    return Text("Facilitator rotation") if role == FACILITATOR_ROLE_NAME else labels.format_role_label(role)


def format_next_holders(turns: Sequence[Turn]) -> LazyText:
    """Say who has the first of a rotation's remaining turns, and who follows."""
    turns = turns[:MAX_TURNS_SHOWN]
    if not any(turn.holders for turn in turns):
        return Text("No one is available to take a turn yet.")
    first, *rest = turns
    successors = _format_successors(rest)
    if successors is None or all(turn.holder_numbers == first.holder_numbers for turn in rest):
        return labels.format_turn(first)
    return Plural(
        "{name} is {role} from {day}, then {next}.",
        "{name} serve as {role} from {day}, then {next}.",
        n=max(len(first.holders), 1),
        name=labels.format_names(first.holders) if first.holders else Text("No one"),
        role=Bold(labels.format_role(first.rotation.role)),
        day=ShortDay(first.starts_at),
        next=successors,
    )


def make_turns_button(rotation: Rotation) -> Button:
    """Build the button that lists a rotation's next turns."""
    return labels.make_explain_button(rotation.group_id, Text("View turns"), rotation.key)


def render_rotation_started(
    rotation: Rotation, turns: Sequence[Turn], warnings: Part, *, has_stakeholders: bool
) -> Reply:
    """Render the confirmation of a new rotation. `has_stakeholders` says whether its members need one to serve."""
    if has_stakeholders and not any(turn.holders for turn in turns):
        warnings = StatusLine(None, Text("Members must first choose a stakeholder group."), Tone.WARNING)
    undo = undo_buttons_for(partial(EndRotation, rotation=rotation), rotation.group_id)
    return Reply.from_parts(
        format_next_holders(turns),
        warnings,
        ButtonRow((*undo, make_turns_button(rotation))),
        list_item=make_rotation_list_item(rotation, labels.describe_recurrence(rotation)),
    )


def format_skipped(skipped: SkippedPeriod, timezone: str) -> Text:
    """Format the confirmation of a skipped turn."""
    if skipped.turn_count > 1:
        return Text("All turns that start on {day} will be skipped.", day=format_day(skipped.day))
    return Text(
        "The turn from {day} to {until} will be skipped.",
        day=ShortDay(skipped.period.starts_at),
        until=ShortDay(skipped.period.get_last_day(timezone)),
    )


def format_reminder_warning(rotation: Rotation) -> Text:
    """Tell somebody who has reminders for a rotation's holders that it has ended."""
    return Text(
        "The rotation “{role}” has ended, so your reminders for it reach no one. Edit or cancel them.",
        role=rotation.role,
    )


def make_turn_list_item(turn: Turn) -> ListItem:
    """Build the entry that summarises a turn on a web page."""
    day = Text("until {day}", day=ShortDay(get_last_day(turn)))
    if turn.is_upcoming:
        day = Text("from {day}", day=ShortDay(turn.starts_at))
    text = Text("{name}, {day}", name=_format_holder_details(turn), day=day)
    return ListItem(turn.short_id, format_title(turn.rotation.role), text, turn.starts_at)


def make_rotation_list_item(rotation: Rotation, schedule: LazyText) -> ListItem:
    """Build the entry that summarises a rotation on a web page."""
    return ListItem(rotation.short_id, format_title(rotation.role), schedule, rotation.created_at)


def list_order_rules(state: RotationState, *, is_parallel: bool) -> list[LazyText]:
    """List the rules that decide this rotation's order. `is_parallel` says whether the group has others."""
    rules: list[LazyText] = []
    if state.rotation.has_chosen_order:
        rules.append(Text("The participants take turns in the order in which a coordinator has listed them."))
    else:
        rules += _list_balancing_rules(state)
    if any(turn.changes.relieved_numbers for turn in state.served_turns[-1:]):
        rules.append(Text("Someone who has handed over a turn, or was replaced, does not get the next one."))
    if is_parallel:
        rules.append(Text("Where possible, no one has turns in two rotations at the same time."))
    if any(turn.state == TurnStatus.ASSIGNED for turn in state.turns):
        rules.append(_OFFERED_TURNS_STAY)
    return rules


def _list_balancing_rules(state: RotationState) -> list[LazyText]:
    places = {(member.stakeholder_id, member.region) for member in state.reachable_pool_members}
    stakeholder_ids = {stakeholder_id for stakeholder_id, _ in places}
    rules: list[LazyText] = []
    if len(stakeholder_ids) > 1 and state.rotation.turn_sharing == TurnSharingRule.EQUAL:
        rules.append(
            Text("Each stakeholder group has one turn in each round, and never two in a row if another can serve.")
        )
    elif len(stakeholder_ids) > 1:
        rules.append(
            Text(
                "Stakeholder groups share the turns in proportion to their size, but none has two in a row if another"
                " can serve."
            )
        )
    if len(places) > len(stakeholder_ids):
        rules.append(
            Text(
                "Within a group, regions take turns equally, so members from a region with few participants serve more"
                " often. Members without a region count as one region."
            )
        )
    if any(member.is_invitee for member in state.reachable_pool_members):
        rules.append(
            Text("An invitee who has not accepted serves only if no other member of their stakeholder group can.")
        )
    rules.append(
        Text("Among the members who are due, the one who has waited longest goes next. Ties are broken by lot.")
    )
    return rules


def list_availability_notes(state: RotationState, *, is_coordinator: bool) -> list[LazyText]:
    """List sentences about the members who cannot take some of the upcoming turns.

    Only a coordinator reads that somebody cannot be reached, which may reveal their notification settings.
    """
    rotation = state.rotation
    starts = [turn.starts_at for turn in state.upcoming_turns]
    if not starts:
        return []
    notes: list[LazyText] = []
    for member in state.members_by_number.values():
        name = member.name
        if member.lacks_stakeholder_group and not rotation.stakeholder_groups:
            notes.append(Text("{name} has no stakeholder group, and so gets no turns.", name=name))
        elif not member.is_in_pool:
            continue
        elif member.is_opted_out or not (member.is_reachable or is_coordinator):
            notes.append(format_opt_out_status(name, is_returning=False))
        elif not member.is_reachable:
            notes.append(Text("{name} cannot be reached by chat or email, and so gets no turns.", name=name))
        elif member.waits_until:
            notes.insert(0, labels.format_newcomer_wait(name, member.waits_until))
        elif member.absences and (missed := [start for start in starts if member.find_absence_end(start)]):
            days = join_and(*map(ShortDay, missed[:MAX_TURNS_SHOWN]))
            notes.insert(0, Text("{name} is away on {days}.", name=name, days=days))
    if (omitted := len(notes) - _MAX_AVAILABILITY_NOTES) > 0:
        notes[_MAX_AVAILABILITY_NOTES:] = [
            Plural("{n} more member cannot take every turn.", "{n} more members cannot take every turn.", n=omitted)
        ]
    return notes


def render_order_explanation(
    rotation: Rotation,
    upcoming: Sequence[Turn],
    served_counts: Sequence[tuple[str, int]],
    explanation: Sequence[LazyText],
    schedule: LazyText,
    own_buttons: Sequence[Button],
) -> tuple[Block, ...]:
    """Render the rule behind a rotation's order, the turns served so far and the upcoming turns.

    Args:
        rotation: The rotation.
        upcoming: The upcoming turns to list.
        served_counts: Each stakeholder group's name and number of turns. Empty if there are no groups.
        explanation: The sentences that explain the order.
        schedule: The sentence that says when turns start.
        own_buttons: The buttons with which the viewer answers for a turn.
    """
    counts = tuple((Text("{name}", name=StakeholderName(name)), (count,)) for name, count in served_counts)
    return to_blocks(
        (
            Heading(format_title(rotation.role)),
            join_lines(*explanation),
            Breakdown((Text("turns"),), counts) if counts else None,
            FieldList((ShortDay(turn.starts_at), _format_holder_details(turn)) for turn in upcoming),
            ButtonRow(own_buttons),
            Footnote(schedule, rotation.short_id),
        )
    )


def _format_holder_details(turn: Turn) -> LazyText:
    """Format a turn's holders with their stakeholder groups, and whether all have confirmed."""
    if not turn.holders:
        return _NOBODY
    names = labels.format_holders_with_stakeholders(turn)
    if all(holder.state == AssigneeStatus.CONFIRMED for holder in turn.holders):
        return Text("{name}, confirmed", name=names)
    return names


def explain_choice_of_holders(turn: Turn, reason: str) -> LazyText:
    """Explain how a turn's holders were chosen. `reason` is a coordinator's reason for an override, or ""."""
    if not turn.holders:
        nobody = Text("No one is assigned to this turn.")
        return Text("No one is assigned to this turn. Reason: {reason}", reason=reason) if reason else nobody
    former_holder = turn.former_holder
    names = labels.format_names(turn.holders)
    former_name = former_holder.participant.name if former_holder else ""
    match former_holder and former_holder.state:
        case AssigneeStatus.OVERRIDDEN:
            chosen = Text("A coordinator assigned this turn to {name}.", name=names)
            return (
                Text("A coordinator assigned this turn to {name}. Reason: {reason}", name=names, reason=reason)
                if reason
                else chosen
            )
        case AssigneeStatus.SWAPPED:
            return Text("{name} swapped turns with {former}.", name=names, former=former_name)
        case AssigneeStatus.HANDED_OVER:
            return Text("{former} handed this turn over to {name}.", name=names, former=former_name)
        case AssigneeStatus.TAKEN_OVER:
            return Text("{former} did not respond, so {name} took over as the backup.", name=names, former=former_name)
        case AssigneeStatus.DECLINED | AssigneeStatus.UNAVAILABLE | AssigneeStatus.WITHDRAWN:
            return Text(
                "{former} was unavailable, so the turn passed to {name}, next in the rotation.",
                name=names,
                former=former_name,
            )
        case _:
            return Text("This turn went to {name}, next in the rotation order.", name=names)


def format_opt_out_status(name: str, *, is_returning: bool) -> LazyText:
    """Format the sentence that a member takes turns (if `is_returning`) or takes none."""
    return (
        Text("{name} is taking part in the rotation.", name=name)
        if is_returning
        else Text("{name} is not taking part in the rotation.", name=name)
    )


def render_opt_out(
    rotation: Rotation, other: PoolMember | None, continuing: Turn | None, *, is_returning: bool
) -> Iterator[Part]:
    """Render the confirmation of an opt-out or a return, for the viewer or for the member `other`.

    An opt-out does not end a `continuing` turn, so the button that does is offered.
    """
    if other is None:
        yield Text("You have rejoined the rotation.") if is_returning else Text("You have opted out of the rotation.")
        undo = partial(OptOutOfRotation, rotation=rotation, rejoin=not is_returning)
    else:
        yield format_opt_out_status(other.name, is_returning=is_returning)
        undo = partial(
            OptOutOfRotation, rotation=rotation, rejoin=not is_returning, who=by_number(other.participant_number)
        )
    end_turn = None
    if continuing is not None:
        yield StatusLine(
            None, Text("The current turn continues. {turn}", turn=labels.format_turn(continuing)), Tone.WARNING
        )
        end_turn = button_for(Text("Decline"), partial(DeclineTurn, turn=continuing), rotation.group_id)
        if other is not None:
            end_turn = button_for(Text("Assign turn"), partial(OverrideTurn, turn=continuing), rotation.group_id)
    yield ButtonRow((*undo_buttons_for(undo, rotation.group_id), end_turn))
