"""The names, short lines and buttons of rotations and turns, which messages and pages share."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from functools import partial

from bot.blocks import Button
from bot.framework.calls import button_for, by_number, unparsed
from bot.i18n import LazyText, Plural, ShortDateTime, ShortDay, StakeholderName, Text, join_and, to_text, verbatim_text
from bot.ids import ParticipantNumber
from bot.rendering.phrases import join_sentences, join_with_overflow_count, with_label
from bot.rendering.role_labels import capitalize_first
from commands.rotation.commands import (
    ConfirmTurn,
    CreateRotation,
    DeclineTurn,
    EditRotation,
    EndRotation,
    OptOutOfRotation,
    RotationSection,
    ShowRotation,
    SkipTurn,
    SwapTurn,
)
from commands.rotation.domain.confirmation import TurnOfferKind, find_turn_offer_kind
from commands.rotation.domain.next_turn import NextTurn
from commands.rotation.domain.role_input import FACILITATOR_ROLE_NAME
from commands.rotation.domain.schedule import get_last_day
from storage.rotation.rotations import Rotation
from storage.rotation.turns import AssigneeStatus, Turn, TurnAssignment, TurnStatus

_MAX_EXCLUDED_NAMES = 10
ONLY_VOTERS_TAKE_PART = Text("Only voting members can take part in the rotation.")


def format_names(holders: Sequence[TurnAssignment]) -> LazyText:
    """Join the names of a turn's holders, or say that it has none."""
    if not holders:
        return Text("Not yet assigned")
    return Text("{names}", names=join_and(*(holder.participant.name for holder in holders)))


def format_role_label(role: str) -> LazyText:
    """Format a role's name as a label. Only "facilitator" is translated."""
    return Text("Facilitator") if role == FACILITATOR_ROLE_NAME else verbatim_text(role.capitalize())


def format_role(role: str) -> LazyText:
    """Format a role's name for use in a sentence."""
    return Text("facilitator") if role == FACILITATOR_ROLE_NAME else verbatim_text(role)


def format_own_turn(turn: Turn, meeting: str = "") -> LazyText:
    """Tell the viewer when their turn starts or, once it is running, ends. `meeting` is the title of its meeting."""
    role = format_role(turn.rotation.role)
    day = ShortDay(turn.starts_at)
    if turn.state == TurnStatus.RUNNING:
        return Text("You are now {role}, until {day}.", role=role, day=ShortDay(get_last_day(turn)))
    if meeting:
        return Text("You are {role} at {meeting} on {day}.", role=role, meeting=meeting, day=day)
    return Text("Your turn as {role} starts on {day}.", role=role, day=day)


def format_next_turn(turn: NextTurn, timezone: str = "") -> Text:
    """Tell the viewer when they next serve in a rotation. The day is in their own time zone unless one is given."""
    day = ShortDay(turn.starts_at, timezone)
    if turn.is_later:
        return Text("None of the turns up to {day} is planned for you.", day=day)
    if turn.is_estimate:
        return Text("Your next turn is expected around {day}.", day=day)
    return Text("Your next turn is planned for {day}.", day=day)


def format_next_role_and_day(turn: NextTurn) -> Text:
    """Format the role and the first day of the viewer's next turn."""
    if turn.is_later:
        return Text("None planned up to {day}", day=ShortDay(turn.starts_at))
    if turn.is_estimate:
        return Text("{role} around {day}", role=format_role_label(turn.role), day=ShortDay(turn.starts_at))
    return Text("{role} from {day}", role=format_role_label(turn.role), day=ShortDay(turn.starts_at))


def describe_recurrence(rotation: Rotation, timezone: str) -> LazyText:
    """Describe how often a role changes, as part of a sentence. Readers elsewhere are told the group's `timezone`."""
    return Text("with every meeting") if rotation.follows_meetings else rotation.series.recurrence.describe(timezone)


def format_turn(turn: Turn) -> LazyText:
    """Say who has a turn, and until or from when."""
    role = format_role(turn.rotation.role)
    name = format_holders(turn.holders) if turn.holders else Text("No one")
    n = max(len(turn.holders), 1)
    if turn.state == TurnStatus.RUNNING:
        day = ShortDay(get_last_day(turn))
        return Plural(
            "{name} serves as {role} until {day}.",
            "{name} serve as {role} until {day}.",
            n=n,
            name=name,
            role=role,
            day=day,
        )
    day = ShortDay(turn.starts_at)
    return Plural(
        "{name} serves as {role} from {day}.", "{name} serve as {role} from {day}.", n=n, name=name, role=role, day=day
    )


def format_holders(holders: Sequence[TurnAssignment], blank_label: Text | None = None) -> LazyText:
    """Format holders with their stakeholder groups, or say that there are none. `blank_label` stands for no group."""
    groups = (StakeholderName(holder.stakeholder.name) if holder.stakeholder else blank_label for holder in holders)
    names = [
        Text("{value} ({label})", value=holder.participant.name, label=group) if group else format_names((holder,))
        for holder, group in zip(holders, groups, strict=True)
    ]
    return Text("{names}", names=join_and(*names)) if names else Text("Not yet assigned")


def format_group(name: str | None) -> LazyText:
    """Format a stakeholder group's name with a capital. None stands for the members without one."""
    return to_text(StakeholderName(capitalize_first(name))) if name else Text("No stakeholder group")


def format_group_not_due(next_turn: tuple[str, datetime] | None) -> LazyText:
    """Tell a volunteer that their stakeholder group must wait, given its name and its next turn if that is planned."""
    text = Text("Other stakeholder groups come first.")
    if next_turn is None:
        return text
    name, starts_at = next_turn
    return join_sentences(
        text, Text("{group}’s next turn is {day}.", group=format_group(name), day=ShortDay(starts_at))
    )


def format_pinned_card_line(turn: Turn) -> LazyText:
    """Format a running turn: "Facilitator: Ben (government), until Sun 13 Dec"."""
    holders = Text("{name}, until {day}", name=format_holders(turn.holders), day=ShortDay(get_last_day(turn)))
    return with_label(Text("{label}:", label=format_role_label(turn.rotation.role)), holders)


def format_next_facilitator(turn: Turn) -> LazyText:
    """Format who holds the upcoming turn of a facilitator."""
    return Text("Next facilitator: {name}", name=format_holders(turn.holders))


def format_unreachable(names: Sequence[str]) -> LazyText:
    """Say that some members get no turns, because they would not hear of them."""
    return Plural(
        "{names} cannot be reached by chat or email, and so gets no turns.",
        "{names} cannot be reached by chat or email, and so get no turns.",
        n=len(names),
        names=join_with_overflow_count(names, _MAX_EXCLUDED_NAMES),
    )


def format_undeclared(names: Sequence[str]) -> LazyText:
    """Say that some voters get no turns, because they have not said whom they represent."""
    return Plural(
        "{names} gets no turns until they choose a stakeholder group or opt in.",
        "{names} get no turns until they choose a stakeholder group or opt in.",
        n=len(names),
        names=join_with_overflow_count(names, _MAX_EXCLUDED_NAMES),
    )


def format_unlisted(rotation: Rotation, names: Sequence[str]) -> LazyText:
    """Say that some members get no turns, because a rotation's list leaves them out."""
    return Plural(
        "{names} is not on the list of the {role} rotation, and so gets no turns.",
        "{names} are not on the list of the {role} rotation, and so get no turns.",
        n=len(names),
        names=join_with_overflow_count(names, _MAX_EXCLUDED_NAMES),
        role=format_role(rotation.role),
    )


def format_without_vote(names: Sequence[str]) -> LazyText:
    """Say that some members get no turns, because they cannot vote."""
    return Plural(
        "{names} has no vote, and so gets no turns.",
        "{names} have no vote, and so get no turns.",
        n=len(names),
        names=join_with_overflow_count(names, _MAX_EXCLUDED_NAMES),
    )


def format_newcomer_wait(name: str, waits_until: datetime) -> Text:
    """Format the sentence that says from when a newcomer can serve."""
    return Text(
        "{name} has only just joined, and can take turns from {time}.", name=name, time=ShortDateTime(waits_until)
    )


def format_inability(holder: TurnAssignment) -> LazyText:
    """Format why a present or former holder needs cover."""
    name = format_names([holder])
    match holder.state:
        case AssigneeStatus.AWAITING_CONFIRMATION:
            return Text("{name} cannot be reached.", name=name)
        case AssigneeStatus.AWAY if holder.left_at is None:
            return Text("{name} is away.", name=name)
        case _:
            return Text("{name} can no longer serve.", name=name)


def format_turn_autocomplete_label(turn: Turn) -> LazyText:
    """Format a turn's short id, holders and first day for autocomplete."""
    return Text(
        "{turn} {name}, {day}",
        turn=turn.short_id,
        name=format_names(turn.holders),
        day=ShortDay(turn.starts_at),
    )


def format_calendar_title(turn: Turn) -> LazyText:
    """Format a turn's group, role and holders as the title of a calendar event."""
    role = format_role_label(turn.rotation.role)
    names = format_names(turn.holders)
    return Text("{group}: {item}", group=turn.group.name, item=Text("{role}: {name}", role=role, name=names))


def make_answer_buttons(turn: Turn, decline_label: Text) -> tuple[Button, Button]:
    """Return the buttons that accept and decline a turn."""
    return button_for(Text("Accept"), partial(ConfirmTurn, turn=turn), turn.group_id), button_for(
        decline_label, partial(DeclineTurn, turn=turn), turn.group_id
    )


def format_decline_label(turn: Turn) -> Text:
    """Format the label of a button that must say which turn it declines."""
    return (
        Text("Decline turn: {day}", day=ShortDay(turn.starts_at)) if turn.is_upcoming else Text("Decline current turn")
    )


def make_volunteer_button(turn: Turn) -> Button:
    """Build the button that volunteers for a turn. It names the turn, so that an old one cannot take a later turn."""
    label = Text("Volunteer for {day}", day=ShortDay(turn.starts_at)) if turn.is_upcoming else Text("Take over now")
    return button_for(label, partial(ConfirmTurn, turn=turn), turn.group_id)


def make_keep_button(turn: Turn) -> Button:
    """Build the button that takes a turn back from a volunteer."""
    return button_for(Text("Keep my turn"), partial(ConfirmTurn, turn=turn), turn.group_id)


def make_turns_button(rotation: Rotation) -> Button:
    """Build the button that lists a rotation's next turns."""
    return button_for(Text("View turns"), partial(ShowRotation, rotation=rotation), rotation.group_id)


def make_explain_button(group_id: int, label: Text, key: str) -> Button:
    """Return the button that explains the order of turns."""
    return button_for(label, partial(ShowRotation, rotation=unparsed(key), section=RotationSection.ORDER), group_id)


def make_edit_button(rotation: Rotation) -> Button:
    """Build the button that opens the form for editing a rotation."""
    return button_for(Text("Edit rotation"), partial(EditRotation, rotation=rotation), rotation.group_id)


def make_add_button(rotation: Rotation, numbers: Sequence[ParticipantNumber]) -> Button:
    """Build the button that adds one member to a list of people. For any other change, it opens the form."""
    if len(numbers) > 1 or not rotation.participants:
        return make_edit_button(rotation)
    add = partial(OptOutOfRotation, rotation=rotation, rejoin=True, who=by_number(numbers[0]))
    return button_for(Text("Add to rotation"), add, rotation.group_id)


def make_skip_button(rotation: Rotation) -> Button:
    """Build the button that asks for the date of a turn to skip."""
    return button_for(Text("Skip turn"), partial(SkipTurn, rotation=rotation), rotation.group_id)


def make_swap_button(turn: Turn) -> Button:
    """Build the button with which a holder swaps an upcoming turn, or hands over a running one."""
    return button_for(
        Text("Swap turns") if turn.is_upcoming else Text("Hand over turn"), partial(SwapTurn, turn=turn), turn.group_id
    )


def list_own_turn_buttons(turn: Turn, number: ParticipantNumber, now: datetime, *, names_day: bool) -> list[Button]:
    """List the buttons with which a participant can answer for a turn, swap it or hand it over."""
    kind = find_turn_offer_kind(turn, number, now)
    if kind is None:
        return []
    if kind is TurnOfferKind.RECLAIM and turn.find_volunteer(number):
        return [make_keep_button(turn)]
    accept, decline = make_answer_buttons(turn, format_decline_label(turn) if names_day else Text("Decline"))
    if names_day and turn.is_upcoming:
        accept = replace(accept, label=Text("Accept {day}", day=ShortDay(turn.starts_at)))
    holder = turn.find_holder(number)
    if holder is None:
        return [accept] if kind is TurnOfferKind.RECLAIM else [accept, decline]
    if holder.state == AssigneeStatus.STEPPING_DOWN:
        return [accept, make_swap_button(turn)]
    if holder.state == AssigneeStatus.AWAITING_CONFIRMATION and turn.is_upcoming:
        return [accept, decline, make_swap_button(turn)]
    return [decline, make_swap_button(turn)]


def make_end_button(rotation: Rotation) -> Button:
    """Build the button that ends a rotation."""
    return button_for(Text("End rotation"), partial(EndRotation, rotation=rotation), rotation.group_id)


def make_opt_out_button(rotation: Rotation, *, rejoin: bool) -> Button:
    """Build the button with which the viewer opts out of a rotation, or back in."""
    if rejoin:
        return button_for(
            Text("Rejoin rotation"), partial(OptOutOfRotation, rotation=rotation, rejoin=True), rotation.group_id
        )
    return button_for(Text("Opt out of rotation"), partial(OptOutOfRotation, rotation=rotation), rotation.group_id)


def make_create_button(group_id: int) -> Button:
    """Build the button that opens the form for a new rotation."""
    return button_for(Text("Set up rotation"), CreateRotation, group_id)


def format_which_turn(turn: Turn) -> Text:
    """Name the turn of a change notice, whose title is only the role."""
    return Text("This concerns the turn from {day}.", day=ShortDay(turn.starts_at))
