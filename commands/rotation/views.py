"""Rendering of rotations and turns."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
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
    Paragraph,
    Part,
    StatusLine,
    to_blocks,
)
from bot.contracts.interactions import Reply
from bot.dates.series import format_day
from bot.domain.delivery_log import Speed
from bot.domain.invitations import InviteeTopic
from bot.framework.buttons import (
    make_command_menu,
    make_continue_button,
    make_edit_draft_button,
)
from bot.framework.calls import button_for, by_number, undo_buttons_for, unparsed
from bot.framework.inbox import InboxItem
from bot.framework.undo import render_undoable_change
from bot.i18n import (
    Bold,
    Code,
    LazyText,
    Plural,
    ShortDateTime,
    ShortDay,
    StakeholderName,
    Text,
    TextArg,
    join_and,
    verbatim_text,
)
from bot.ids import ParticipantNumber
from bot.rendering.phrases import join_lines, split_lines, with_label
from commands.community.account.commands import ShowHelp
from commands.polls.commands.opening import OpenPoll
from commands.rotation.commands import (
    ConfirmTurn,
    CreateRotation,
    DeclineTurn,
    EditRotation,
    EndRotation,
    OptOutOfRotation,
    OverrideTurn,
    RotationSection,
    ShowRotation,
    SkipTurn,
    SwapTurn,
)
from commands.rotation.domain.confirmation import (
    DAY,
    TurnOfferKind,
    find_turn_offer_kind,
    has_vacancy,
    list_replaceable_holders,
    list_unable_holders,
    needs_cover,
)
from commands.rotation.domain.next_turn import NextTurn
from commands.rotation.domain.plan import RotationState
from commands.rotation.domain.role_input import FACILITATOR_ROLE_NAME
from commands.rotation.domain.schedule import get_last_day
from commands.rotation.models import AcceptedSwap, SkippedPeriod
from storage.groups.tables import Participant
from storage.rotation.pools import PoolMember
from storage.rotation.rotations import Rotation, TurnSharingRule
from storage.rotation.turns import AssigneeStatus, Turn, TurnAssignment, TurnStatus

MAX_TURNS_SHOWN: Final = 4
"""The number of turns that the overview of a rotation names."""
_MAX_AVAILABILITY_NOTES: Final = 5
_CHOSEN_ORDER_HINT = Text(
    "They serve in the order of the list, unless you choose the balanced order with {option}.",
    option=Code("balanced:yes"),
)
_OFFERED_TURNS_STAY = Text("Turns that have been offered or accepted keep their holders.")
_NOBODY = Text("not yet assigned")


# Phrases


def _format_names(holders: Sequence[TurnAssignment]) -> LazyText:
    if not holders:
        return Text("no one")
    return Text("{names}", names=join_and(*(holder.participant.name for holder in holders)))


def _format_successors(rest: Sequence[Turn]) -> TextArg | None:
    """Format the holders of the following turns, one entry for each turn."""
    names = [_format_names(turn.holders) for turn in rest]
    if any(len(turn.holders) > 1 for turn in rest):  # Commas and "and" are taken.
        return reduce(lambda before, item: Text("{before}; {item}", before=before, item=item), names)
    return join_and(*names) if names else None


def format_role_label(role: str) -> LazyText:
    """Format a role's name as a label. Only "facilitator" is translated."""
    return Text("Facilitator") if role == FACILITATOR_ROLE_NAME else verbatim_text(role.capitalize())


def format_own_turn(turn: Turn) -> LazyText:
    """Format the sentence that tells the viewer on which day their turn starts."""
    day = ShortDay(turn.starts_at)
    if turn.rotation.role == FACILITATOR_ROLE_NAME:
        return Text("Your turn as facilitator starts on {day}.", day=day)
    return Text("Your turn as {role} starts on {day}.", role=turn.rotation.role, day=day)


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


def describe_recurrence(rotation: Rotation) -> LazyText:
    """Describe how often a role changes, as part of a sentence."""
    return Text("with every meeting") if rotation.follows_meetings else rotation.series.recurrence.describe()


def _format_request(turn: Turn) -> LazyText:
    """Format the question whether the viewer can take the turn, or the rest of a running one."""
    if turn.state == TurnStatus.RUNNING:
        day = ShortDay(get_last_day(turn))
        if turn.rotation.role == FACILITATOR_ROLE_NAME:
            return Text("Can you serve as facilitator until {day}?", day=day)
        return Text("Can you serve as {role} until {day}?", role=turn.rotation.role, day=day)
    day = ShortDay(turn.starts_at)
    if turn.rotation.role == FACILITATOR_ROLE_NAME:
        return Text("Can you serve as facilitator from {day}?", day=day)
    return Text("Can you serve as {role} from {day}?", role=turn.rotation.role, day=day)


def format_role_and_day(turn: Turn) -> LazyText:
    """Format a turn's role with its first day, or with its last day once it has begun."""
    role = format_role_label(turn.rotation.role)
    if turn.is_upcoming:
        return Text("{role} from {day}", role=role, day=ShortDay(turn.starts_at))
    return Text("{role} until {day}", role=role, day=ShortDay(get_last_day(turn)))


def format_holders_or_vacancy(turn: Turn) -> LazyText:
    """Format the names of a turn's holders, or say that it has none."""
    return Text("{name}", name=_format_names(turn.holders)) if turn.holders else Text("Not yet assigned")


def _format_turn(turn: Turn) -> LazyText:
    """Say who has a turn, and until or from when."""
    role = Text("facilitator") if turn.rotation.role == FACILITATOR_ROLE_NAME else verbatim_text(turn.rotation.role)
    name = _format_names(turn.holders) if turn.holders else Text("No one")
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


def format_holders_with_stakeholders(turn: Turn) -> LazyText:
    """Format a turn's holders with their stakeholder groups, or say that it has none."""
    names = [
        Text("{value} ({label})", value=holder.participant.name, label=StakeholderName(holder.stakeholder.name))
        if holder.stakeholder
        else _format_names((holder,))
        for holder in turn.holders
    ]
    return Text("{names}", names=join_and(*names)) if names else Text("Not yet assigned")


def format_pinned_card_line(turn: Turn) -> LazyText:
    """Format a running turn: "Facilitator: Ben (government), until Sun 13 Dec"."""
    holders = Text("{name}, until {day}", name=format_holders_with_stakeholders(turn), day=ShortDay(get_last_day(turn)))
    return with_label(Text("{label}:", label=format_role_label(turn.rotation.role)), holders)


def format_next_facilitator(turn: Turn) -> LazyText:
    """Format who holds the upcoming turn of a facilitator."""
    return Text("Next facilitator: {name}", name=format_holders_with_stakeholders(turn))


def make_handover_notice(
    turn: Turn,
    group_name: str,
    predecessors: Sequence[TurnAssignment],
    pending: Sequence[LazyText],
    next_turn: Turn | None,
) -> InboxItem:
    """Build the inbox item that tells a new facilitator whom they follow, what is `pending`, and who is next."""
    day = ShortDay(get_last_day(turn))
    lines = list(pending)
    if predecessors:
        lines.insert(0, Text("You take over from {name}.", name=_format_names(predecessors)))
    successor = format_next_facilitator(next_turn) if next_turn else None
    buttons = (button_for(Text("New poll"), OpenPoll, turn.group_id), make_swap_button(turn))
    card: list[Part] = [
        Heading(Text("You facilitate {group} until {day}", group=group_name, day=day)),
        lines,
        ButtonRow((replace(buttons[0], style=ButtonStyle.PRIMARY), buttons[1])),
    ]
    if successor is not None:
        card.append(Footnote(successor))
    headline = Text("You are now the facilitator until {day}.", day=day)
    text = join_lines(Bold(headline), *lines, successor)
    return replace(
        _make_inbox_item(turn, text, *buttons),
        card=to_blocks(card),
        push_notification_text=headline,
        change_fingerprint=f"until {turn.ends_at:%Y-%m-%d}",
    )


def format_handover(turn: Turn) -> LazyText:
    """Format the sentence that tells the channel who facilitates now."""
    return Plural(
        "{name} is now the facilitator, until {day}.",
        "{name} are now the facilitators, until {day}.",
        n=len(turn.holders),
        name=Bold(_format_names(turn.holders)),
        day=ShortDay(get_last_day(turn)),
    )


def format_newcomer_wait(name: str, waits_until: datetime) -> Text:
    """Format the sentence that says from when a newcomer can serve."""
    return Text(
        "{name} has only just joined, and can take turns from {time}.", name=name, time=ShortDateTime(waits_until)
    )


def _format_inability(holder: TurnAssignment) -> LazyText:
    """Format why a present or former holder needs cover."""
    name = _format_names([holder])
    match holder.state:
        case AssigneeStatus.AWAITING_CONFIRMATION:
            return Text("There has been no response from {name}.", name=name)
        case AssigneeStatus.AWAY:
            return Text("{name} is away.", name=name)
        case _:
            return Text("{name} can no longer serve.", name=name)


def _find_holder_to_cover(turn: Turn, now: datetime) -> TurnAssignment | None:
    if not has_vacancy(turn):
        return next(iter(list_replaceable_holders(turn, now)), None)
    former = turn.former_holder
    is_replaced = former is not None and any(holder.changed_at == former.changed_at for holder in turn.holders)
    return None if is_replaced else former


def _format_cover_reason(turn: Turn, now: datetime) -> LazyText:
    holder = _find_holder_to_cover(turn, now)
    return _format_inability(holder) if holder else Text("This turn has a vacancy.")


def format_turn_autocomplete_label(turn: Turn) -> LazyText:
    """Format a turn's short id, holders and first day for autocomplete."""
    return Text(
        "{turn} {name}, {day}",
        turn=turn.short_id,
        name=_format_names(turn.holders),
        day=ShortDay(turn.starts_at),
    )


def format_calendar_title(turn: Turn) -> LazyText:
    """Format a turn's group, role and holders as the title of a calendar event."""
    role = format_role_label(turn.rotation.role)
    names = _format_names(turn.holders)
    return Text("{group}: {item}", group=turn.group.name, item=Text("{role}: {name}", role=role, name=names))


# Buttons


def _make_answer_buttons(turn: Turn, decline_label: Text) -> tuple[Button, Button]:
    return button_for(Text("Accept"), partial(ConfirmTurn, turn=turn), turn.group_id), button_for(
        decline_label, partial(DeclineTurn, turn=turn), turn.group_id
    )


def _make_explain_button(group_id: int, label: Text, key: str) -> Button:
    return button_for(label, partial(ShowRotation, rotation=unparsed(key), section=RotationSection.ORDER), group_id)


def make_edit_button(rotation: Rotation) -> Button:
    """Build the button that opens the form for editing a rotation."""
    return button_for(Text("Edit rotation"), partial(EditRotation, rotation=rotation), rotation.group_id)


def make_skip_button(rotation: Rotation) -> Button:
    """Build the button that asks for the date of a turn to skip."""
    return button_for(Text("Skip turn"), partial(SkipTurn, rotation=rotation), rotation.group_id)


def make_swap_button(turn: Turn) -> Button:
    """Build the button with which a holder swaps an upcoming turn, or hands over a running one."""
    return button_for(
        Text("Swap turns") if turn.is_upcoming else Text("Hand over turn"), partial(SwapTurn, turn=turn), turn.group_id
    )


def list_own_turn_buttons(turn: Turn, number: ParticipantNumber, now: datetime, decline_label: Text) -> list[Button]:
    """List the buttons with which a participant can answer for a turn, swap it or hand it over."""
    kind = find_turn_offer_kind(turn, number, now)
    if kind is None:
        return []
    accept, decline = _make_answer_buttons(turn, decline_label)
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


# Inbox items


def _make_inbox_item(turn: Turn, text: LazyText, *buttons: Button) -> InboxItem:
    return InboxItem(
        text,
        buttons,
        due_at=turn.starts_at,
        expires_at=turn.ends_at,
        invitee_topic=InviteeTopic.TURN,
        public_line=split_lines(text)[0],  # Every member can see who has which turn.
        entity_key_override=turn.key,
        web_link_target=turn.short_id,
    )


def make_turn_confirmation_inbox_item(turn: Turn) -> InboxItem:
    """Build the inbox item that asks a holder to confirm their turn."""
    item = _make_inbox_item(
        turn,
        Text("{text}", text=Bold(_format_request(turn))),
        *_make_answer_buttons(turn, Text("Decline")),
    )
    return replace(item, public_line=_format_request(turn))


def make_backup_takeover_inbox_item(turn: Turn, now: datetime) -> InboxItem:
    """Build the inbox item that asks the backup to take a turn that needs cover."""
    text = Text("{reason} {request}", reason=Bold(_format_cover_reason(turn, now)), request=_format_request(turn))
    item = _make_inbox_item(turn, text, *_make_answer_buttons(turn, Text("No")))
    return replace(
        item,
        speed=Speed.AT_ONCE,
        public_line=_format_request(turn),
        change_fingerprint=f"cover {_identify_cover_need(turn, now)}",
    )


def _identify_cover_need(turn: Turn, now: datetime) -> str:
    """Return a text that differs each time a turn needs cover, even if the reason reads the same."""
    holder = _find_holder_to_cover(turn, now)
    return f"{turn.state} {turn.rescheduled_at} {holder.changed_at if holder else None}"


def _make_notice(turn: Turn, text: LazyText, fingerprint: str) -> InboxItem:
    """Build an item that needs no answer. It is announced again only if its `fingerprint` changes."""
    item = _make_inbox_item(turn, text, _make_explain_button(turn.group_id, Text("Explain turn order"), turn.key))
    speed = Speed.AT_ONCE if turn.starts_at <= turn.changed_at else Speed.DAILY
    return replace(item, speed=speed, change_fingerprint=fingerprint, is_informational=True)


def make_called_off_notice(turn: Turn) -> InboxItem:
    """Build the inbox item that tells the holders that a turn is skipped or cancelled."""
    text = Text(
        "{role} from {day}: this turn has been called off, so you are not needed.",
        role=format_role_label(turn.rotation.role),
        day=ShortDay(turn.starts_at),
    )
    return _make_notice(turn, text, f"called off {turn.rescheduled_at}")


def make_vacancy_notice(turn: Turn, now: datetime, is_notified: Callable[[ParticipantNumber], bool]) -> InboxItem:
    """Build the inbox item that asks a coordinator to choose a holder for a turn.

    `is_notified` says whether the participant with a given number hears of the turn.
    """
    text = Text("No one is available to serve as facilitator from {day}.", day=ShortDay(turn.starts_at))
    if turn.rotation.role != FACILITATOR_ROLE_NAME:
        text = Text(
            "No one is available to serve as {role} from {day}.", role=turn.rotation.role, day=ShortDay(turn.starts_at)
        )
    if turn.state == TurnStatus.RUNNING:
        text = Text("No one is currently serving as facilitator.")
        if turn.rotation.role != FACILITATOR_ROLE_NAME:
            text = Text("No one is currently serving as {role}.", role=turn.rotation.role)
    if turn.holders:
        reason = _format_cover_reason(turn, now)
        holder = _find_holder_to_cover(turn, now)
        if (
            holder
            and holder.state == AssigneeStatus.AWAITING_CONFIRMATION
            and not is_notified(holder.participant_number)
        ):
            reason = Plural(
                "{names} cannot be reached.", "{names} cannot be reached.", n=1, names=_format_names([holder])
            )
        text = Text("{turn} {reason} No one has taken over yet.", turn=_format_turn(turn), reason=reason)
    if turn.backup:
        request = _format_cover_request(turn)
        if not is_notified(turn.backup.number):
            request = Text("The backup, {name}, cannot be reached.", name=turn.backup.name)
        text = Text("{reason} {request}", reason=text, request=request)
    title = Text("{turn}: this turn needs cover.", turn=format_role_and_day(turn))
    assign = button_for(Text("Assign turn"), partial(OverrideTurn, turn=turn), turn.group_id)
    return replace(
        _make_inbox_item(turn, join_lines(Bold(title), text), assign),
        public_line=title,
        speed=Speed.AT_ONCE,
        change_fingerprint=f"vacancy {_identify_cover_need(turn, now)} {bool(turn.backup_number)}",
    )


def make_turn_started_notice(turn: Turn) -> InboxItem:
    """Build the inbox item that tells a holder that their turn has started."""
    day = ShortDay(get_last_day(turn))
    if turn.rotation.role != FACILITATOR_ROLE_NAME:
        explain = _make_explain_button(turn.group_id, Text("Why was I chosen?"), turn.key)
        return _make_inbox_item(
            turn, Text("You are now serving as {role} until {day}.", day=day, role=Bold(turn.rotation.role)), explain
        )
    headline = Bold(Text("You are now the facilitator until {day}.", day=day))
    new_poll = button_for(Text("New poll"), OpenPoll, turn.group_id)
    return _make_inbox_item(
        turn,
        Text("{now} You can create polls during your turn.", now=headline),
        new_poll,
        button_for(Text("View help"), ShowHelp),
    )


def make_turn_reminder(turn: Turn) -> InboxItem:
    """Build the inbox item that reminds a holder of a confirmed turn, the day before or after a swap."""
    day = ShortDay(turn.starts_at)
    end = ShortDay(get_last_day(turn))
    text = Text("Your turn as facilitator runs from {day} to {until}.", day=day, until=end)
    if turn.rotation.role != FACILITATOR_ROLE_NAME:
        text = Text("Your turn as {role} runs from {day} to {until}.", day=day, until=end, role=turn.rotation.role)
    return replace(
        _make_inbox_item(turn, Text("{text}", text=Bold(text)), make_swap_button(turn)), is_informational=True
    )


def make_holder_replaced_notice(turn: Turn) -> InboxItem:
    """Build the inbox item that tells a former holder who has their turn now."""
    text = Text("{turn} This turn is no longer assigned to you.", turn=Bold(_format_turn(turn)))
    return _make_notice(turn, text, "replaced")


def make_swap_request_inbox_item(turn: Turn, other: Turn | None) -> InboxItem:
    """Build the inbox item that asks a member to take `turn`, in exchange for `other` if given."""
    assert turn.swap_requester is not None
    name = turn.swap_requester.name
    headline = Bold(Text("{name} would like to swap turns with you.", name=name))
    handover = Bold(Text("{name} would like to hand their turn over to you.", name=name))
    text = Text("{reason} {request}", reason=handover, request=_format_request(turn))
    if other is not None:
        text = Text("{request} {turns}", request=headline, turns=_format_exchange(turn, other, name))
    item = _make_inbox_item(turn, text, *_make_answer_buttons(turn, Text("No")))
    return replace(item, speed=Speed.AT_ONCE, sender_number=turn.swap_requester_number)


def _format_exchange(turn: Turn, other: Turn, name: str) -> LazyText:
    """Format who would have which turn after a swap."""
    day = ShortDay(turn.starts_at)
    other_day = ShortDay(other.starts_at)
    return Text(
        "After the swap, your turn starts on {day}, and {name} starts on {other}.",
        day=day,
        name=name,
        other=other_day,
    )


# Confirmations


def render_turn_confirmed(turn: Turn, now: datetime, *, is_undo: bool) -> Reply:
    """Render the reply to a confirmation, promising a reminder if the turn is more than a day away."""
    if turn.state == TurnStatus.RUNNING:
        return _render_takeover(turn)
    summary = format_own_turn(turn)
    if is_undo:
        return Reply.from_parts(summary, summary_line=summary)
    is_soon = turn.starts_at - now <= DAY
    text = Text("Thank you.") if is_soon else Text("Thank you. You will be reminded before your turn starts.")
    explain = _make_explain_button(turn.group_id, Text("Why was I chosen?"), turn.key)
    return Reply.from_parts(text, ButtonRow([make_swap_button(turn), explain]), summary_line=summary)


def _render_takeover(turn: Turn) -> Reply:
    notice = make_turn_started_notice(turn)
    return Reply.from_parts(notice.text, ButtonRow(notice.buttons))


def format_swap_requested(name: str, *, is_exchange: bool) -> Text:
    """Say who has been asked to take the viewer's turn."""
    if is_exchange:
        return Text("{name} has been asked to swap. You keep your turn until they accept.", name=name)
    return Text("{name} has been asked to take over. You keep your turn until they accept.", name=name)


def render_swap_accepted(turn: Turn, swap: AcceptedSwap) -> Reply:
    """Render the confirmation of a swap in which the viewer has taken `turn`."""
    if turn.state == TurnStatus.RUNNING:
        return _render_takeover(turn)
    turns = format_own_turn(turn)
    if swap.return_turn is not None:
        turns = _format_exchange(turn, swap.return_turn, swap.requester.name)
    return Reply.from_text(
        Text("{confirmation} {turns}", confirmation=Bold(Text("Rotation turns swapped:")), turns=turns)
    )


def format_turn_takeover(turn: Turn, now: datetime, *, is_own: bool) -> LazyText:
    """Format who takes over from an unavailable holder.

    Args:
        turn: The turn after replanning.
        now: The current time.
        is_own: Whether the viewer is the holder who became unavailable.
    """
    if needs_cover(turn, now) or not turn.holders:
        return _format_cover_request(turn)
    name = turn.holders[-1].participant.name
    if is_own:
        return Text("{name} will take over your turn.", name=name)
    return Text("{name} will take over the turn.", name=name)


def _format_cover_request(turn: Turn) -> LazyText:
    if turn.backup:
        return Text("{name} has been asked to take over this turn.", name=turn.backup.name)
    return _format_who_is_asked(None)


def _format_who_is_asked(successor: Participant | None) -> LazyText:
    if successor is None:
        return Text("A coordinator has been asked to find a replacement.")
    return Text("{name} has been asked instead.", name=successor.name)


def render_turn_declined(turn: Turn, reason: str) -> Reply:
    """Render the reply to a holder who has declined, saying who is asked next and offering Undo."""
    successor = None if has_vacancy(turn) else turn.holders[-1].participant
    text = Text("Thank you for responding. {prompt}", prompt=_format_who_is_asked(successor))
    if turn.state == TurnStatus.RUNNING:
        text = Text("{request} You keep the role until someone accepts.", request=_format_cover_request(turn))
    description = Text("{role} from {day}.", role=format_role_label(turn.rotation.role), day=ShortDay(turn.starts_at))
    undo = undo_buttons_for(partial(ConfirmTurn, turn=turn), turn.group_id)
    return Reply.from_parts(text, render_undoable_change(Text("Rotation turn declined:"), description, reason, undo))


def format_swap_or_backup_declined(turn: Turn) -> LazyText:
    """Format the reply to a declined swap or backup request: who keeps the turn, or who is asked next."""
    if has_vacancy(turn) or list_unable_holders(turn):
        return Text("Thank you for responding. {prompt}", prompt=_format_who_is_asked(turn.backup))
    return Text("Thank you for responding. {name} will keep the turn.", name=_format_names(turn.holders))


def format_override_confirmation(turn: Turn) -> LazyText:
    """Format the confirmation of an override, given the turn after it."""
    return Text("{confirmation} {turns}", confirmation=Bold(Text("Updated:")), turns=_format_turn(turn))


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
    yield ButtonRow(undo_buttons_for(undo, rotation.group_id))
    if continuing is None:
        return
    yield Text("The current turn continues. {turn}", turn=_format_turn(continuing))
    if other is None:
        yield ButtonRow([button_for(Text("Decline"), partial(DeclineTurn, turn=continuing), rotation.group_id)])
    else:
        yield ButtonRow([button_for(Text("Assign turn"), partial(OverrideTurn, turn=continuing), rotation.group_id)])


# Rotations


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
    return Text("Facilitator rotation") if role == FACILITATOR_ROLE_NAME else format_role_label(role)


def render_rotation_started(rotation: Rotation, turns: Sequence[Turn], *, has_stakeholders: bool) -> Reply:
    """Render the confirmation of a new rotation, naming its first holders.

    If nobody can serve yet and `has_stakeholders` is true, it explains that members must first choose a
    stakeholder group.
    """
    label = Bold(Text("Rotation started:"))
    (first, *rest) = turns
    text = Text("{started} {turn}", started=label, turn=_format_turn(first))
    has_several_holders = len({holder.participant_number for turn in turns for holder in turn.holders}) > 1
    if has_several_holders and (successors := _format_successors(rest)):
        text = Text("{text} Next: {next}.", text=text, next=successors)
    if not any(turn.holders for turn in turns):
        text = Text("{started} No one is available to take a turn yet.", started=label)
        if has_stakeholders:
            text = Text("{started} Members must first choose a stakeholder group.", started=text)
    if rotation.has_chosen_order and has_several_holders:
        text = Text("{text} {hint}", text=text, hint=_CHOSEN_ORDER_HINT)
    list_item = ListItem(
        rotation.short_id, verbatim_text(rotation.role), describe_recurrence(rotation), rotation.created_at
    )
    return Reply.from_parts(
        text,
        ButtonRow(undo_buttons_for(partial(EndRotation, rotation=rotation), rotation.group_id)),
        list_item=list_item,
    )


def render_rotation_edited(
    rotation: Rotation, schedule: LazyText, pool: Sequence[TextArg], turns: Sequence[Turn], undo: tuple[Button, ...]
) -> Reply:
    """Render the confirmation of an edit, with the running and upcoming `turns`. An empty `pool` is not named."""
    lines = [schedule]
    if pool:
        lines.append(Text("Participants: {names}.", names=join_and(*pool)))
    if rotation.has_chosen_order and len(pool) > 1:
        lines.append(_CHOSEN_ORDER_HINT)
    if not rotation.announces_handovers:
        lines.append(Text("New facilitators are not announced in the channel."))
    blocks: list[Block] = [StatusLine(Text("Updated:"), format_title(rotation.role)), Paragraph(join_lines(*lines))]
    if turns:
        blocks.append(_render_turn_list(turns[:MAX_TURNS_SHOWN]))
    if any(turn.state != TurnStatus.PLANNED for turn in turns):
        blocks.append(Footnote(_OFFERED_TURNS_STAY, rotation.short_id))
    return Reply.from_parts(blocks, ButtonRow(undo))


def _render_turn_list(turns: Sequence[Turn]) -> FieldList:
    return FieldList((ShortDay(turn.starts_at), _format_holder_details(turn)) for turn in turns)


def render_skipped(skipped: SkippedPeriod, timezone: str, reason: str, undo: tuple[Button, ...]) -> Reply:
    """Render the confirmation of a skipped turn."""
    text = Text(
        "The turn from {day} to {until} will be skipped.",
        day=ShortDay(skipped.period.starts_at),
        until=ShortDay(skipped.period.get_last_day(timezone)),
    )
    if skipped.turn_count > 1:
        text = Text("All turns that start on {day} will be skipped.", day=format_day(skipped.day))
    return Reply(render_undoable_change(Text("Updated:"), text, reason, undo))


def format_reminder_warning(rotation: Rotation) -> Text:
    """Tell somebody who has reminders for a rotation's holders that it has ended."""
    return Text(
        "The rotation “{role}” has ended, so your reminders for it reach no one. Edit or cancel them.",
        role=rotation.role,
    )


def render_no_rotation(group_id: int, *, is_coordinator: bool) -> Reply:
    """Render the notice that the group has no rotation, with a set-up button for coordinators."""
    return Reply.from_text(
        Text("This group has no rotation."), make_create_button(group_id) if is_coordinator else None
    )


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
        names = Bold(_format_names(first.holders))
        text = Text("{name} from {day}.", name=names, day=ShortDay(first.starts_at))
        if first.state == TurnStatus.RUNNING:
            text = Text("{name} until {day}.", name=names, day=ShortDay(get_last_day(first)))
        if shows_cover:
            for holder in list_unable_holders(first):
                text = Text("{reason} {request}", reason=text, request=_format_inability(holder))
        if first.backup:
            text = Text("{text} Backup: {backup}.", text=text, backup=first.backup.name)
        if successors := _format_successors(rest):
            text = Text("{text}\nNext: {next}.", text=text, next=successors)
    lines: list[LazyText] = [text]
    if next_turn:
        lines.append(format_next_turn(next_turn))
    has_gap = any(earlier.ends_at < later.starts_at for earlier, later in pairwise(turns))
    if has_gap or (rotation.follows_meetings and not rotation.has_ended):
        lines.append(schedule)
    buttons = [_make_explain_button(group_id, Text("Explain turn order"), key), *turn_buttons]
    if is_opted_out is not None:
        buttons.append(make_opt_out_button(rotation, rejoin=is_opted_out))
    parts: list[Part] = [Heading(format_title(rotation.role)), lines, ButtonRow(buttons)]
    if is_coordinator and not rotation.has_ended:
        menu = [make_edit_button(rotation)]
        if turns:
            menu.append(button_for(Text("Assign turn"), partial(OverrideTurn, turn=turns[0]), group_id))
            menu.append(make_skip_button(rotation))
        menu.append(make_end_button(rotation))
        parts.append(make_command_menu(Text("Manage this rotation"), menu))
    return to_blocks(parts)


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
            notes.insert(0, format_newcomer_wait(name, member.waits_until))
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
    own_turn: Turn | None,
) -> tuple[Block, ...]:
    """Render the rule behind a rotation's order, the turns served so far and the upcoming turns.

    Args:
        rotation: The rotation.
        upcoming: The upcoming turns to list.
        served_counts: Each stakeholder group's name and number of turns. Empty if there are no groups.
        explanation: The sentences that explain the order.
        schedule: The sentence that says when turns start.
        own_turn: The viewer's next turn, which gets a Swap button.
    """
    blocks: list[Block] = [Heading(Text("Explain turn order"))]
    blocks.append(Paragraph(join_lines(*explanation)))
    if served_counts:
        counts = tuple((Text("{name}", name=StakeholderName(name)), (count,)) for name, count in served_counts)
        blocks.append(Breakdown((Text("turns"),), counts))
    if upcoming:
        blocks.append(_render_turn_list(upcoming))
    if own_turn is not None:
        blocks.append(ButtonRow((make_swap_button(own_turn),)))
    blocks.append(Footnote(schedule, rotation.short_id))
    return tuple(blocks)


def _format_holder_details(turn: Turn) -> LazyText:
    """Format a turn's holders with their stakeholder groups, and whether all have confirmed."""
    if not turn.holders:
        return _NOBODY
    names = join_and(
        *(
            Text(
                "{name} ({stakeholder})",
                name=holder.participant.name,
                stakeholder=StakeholderName(holder.stakeholder.name),
            )
            if holder.stakeholder
            else verbatim_text(holder.participant.name)
            for holder in turn.holders
        )
    )
    if all(holder.state == AssigneeStatus.CONFIRMED for holder in turn.holders):
        return Text("{name}, confirmed", name=names)
    return Text("{name}", name=names)


def explain_choice_of_holders(turn: Turn, reason: str) -> LazyText:
    """Explain how a turn's holders were chosen. `reason` is a coordinator's reason for an override, or ""."""
    if not turn.holders:
        nobody = Text("No one is assigned to this turn.")
        return Text("No one is assigned to this turn. Reason: {reason}", reason=reason) if reason else nobody
    former_holder = turn.former_holder
    names = _format_names(turn.holders)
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
