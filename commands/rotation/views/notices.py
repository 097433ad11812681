"""Inbox items about a turn, and the replies to those who accept, decline or swap it."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import datetime
from functools import partial

from bot.blocks import Button, ButtonRow, ButtonStyle, Footnote, Heading, Part, to_blocks
from bot.contracts.interactions import Reply
from bot.domain.delivery_log import Speed
from bot.framework.calls import button_for, undo_buttons_for
from bot.framework.inbox import InboxItem, make_version
from bot.framework.undo import render_undoable_change
from bot.i18n import Bold, LazyText, Plural, ShortDay, Text
from bot.ids import ParticipantNumber
from bot.rendering.phrases import join_lines, split_lines
from commands.common.delivery import policies
from commands.community.account.commands import ShowHelp
from commands.polls.commands.opening import OpenPoll
from commands.rotation.commands import ConfirmTurn, OverrideTurn
from commands.rotation.domain import confirmation
from commands.rotation.domain.changes import AcceptedSwap
from commands.rotation.domain.confirmation import DAY
from commands.rotation.domain.role_input import FACILITATOR_ROLE_NAME
from commands.rotation.domain.schedule import get_last_day
from commands.rotation.views import labels
from storage.groups.tables import Participant
from storage.rotation.turns import AssigneeStatus, Turn, TurnAssignment, TurnStatus


def make_turn_confirmation_inbox_item(turn: Turn) -> InboxItem:
    """Build the inbox item that asks a holder to confirm their turn."""
    item = _make_inbox_item(
        turn,
        make_version("offer", turn.starts_at),
        Text("{text}", text=Bold(_format_request(turn))),
        *labels.make_answer_buttons(turn, Text("Decline")),
    )
    return replace(item, policy=policies.TURN_OFFER, public_line=_format_request(turn))


def _make_inbox_item(turn: Turn, version: str, text: LazyText, *buttons: Button) -> InboxItem:
    return InboxItem(
        text,
        buttons,
        key=turn.key,
        group_id=turn.group_id,
        version=version,
        due_at=turn.starts_at,
        expires_at=turn.ends_at,
        policy=policies.TURN_NOTICE,
        public_line=split_lines(text)[0],  # Every member can see who has which turn.
        web_link_target=turn.short_id,
    )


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


def make_backup_takeover_inbox_item(turn: Turn, now: datetime) -> InboxItem:
    """Build the inbox item that asks the backup to take a turn that needs cover."""
    text = Text("{reason} {request}", reason=Bold(_format_cover_reason(turn, now)), request=_format_request(turn))
    item = _make_inbox_item(
        turn, f"cover {_identify_cover_need(turn, now)}", text, *labels.make_answer_buttons(turn, Text("No"))
    )
    return replace(item, policy=policies.COVER_REQUEST, public_line=_format_request(turn))


def _find_holder_to_cover(turn: Turn, now: datetime) -> TurnAssignment | None:
    if not confirmation.has_vacancy(turn):
        return next(iter(confirmation.list_replaceable_holders(turn, now)), None)
    former = turn.former_holder
    is_replaced = former is not None and any(holder.changed_at == former.changed_at for holder in turn.holders)
    return None if is_replaced else former


def _format_cover_reason(turn: Turn, now: datetime) -> LazyText:
    holder = _find_holder_to_cover(turn, now)
    return labels.format_inability(holder) if holder else Text("This turn has a vacancy.")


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
        lines.insert(0, Text("You take over from {name}.", name=labels.format_names(predecessors)))
    successor = labels.format_next_facilitator(next_turn) if next_turn else None
    buttons = (button_for(Text("New poll"), OpenPoll, turn.group_id), labels.make_swap_button(turn))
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
        _make_inbox_item(turn, f"until {turn.ends_at:%Y-%m-%d}", text, *buttons),
        card=to_blocks(card),
        push_notification_text=headline,
    )


def format_handover(turn: Turn) -> LazyText:
    """Format the sentence that tells the channel who facilitates now."""
    return Plural(
        "{name} is now the facilitator, until {day}.",
        "{name} are now the facilitators, until {day}.",
        n=len(turn.holders),
        name=Bold(labels.format_names(turn.holders)),
        day=ShortDay(get_last_day(turn)),
    )


def _identify_cover_need(turn: Turn, now: datetime) -> str:
    """Return a text that differs each time a turn needs cover, even if the reason reads the same."""
    holder = _find_holder_to_cover(turn, now)
    return f"{turn.state} {turn.rescheduled_at} {holder.changed_at if holder else None}"


def _make_notice(turn: Turn, text: LazyText, version: str) -> InboxItem:
    """Build an item that needs no answer."""
    item = _make_inbox_item(
        turn, version, text, labels.make_explain_button(turn.group_id, Text("Explain turn order"), turn.key)
    )
    speed = Speed.AT_ONCE if turn.starts_at <= turn.changed_at else Speed.DAILY
    return item.with_speed(speed)


def make_called_off_notice(turn: Turn) -> InboxItem:
    """Build the inbox item that tells the holders that a turn is skipped or cancelled."""
    text = Text(
        "{role} from {day}: this turn has been called off, so you are not needed.",
        role=labels.format_role_label(turn.rotation.role),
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
                "{names} cannot be reached.", "{names} cannot be reached.", n=1, names=labels.format_names([holder])
            )
        text = Text("{turn} {reason} No one has taken over yet.", turn=labels.format_turn(turn), reason=reason)
    if turn.backup:
        request = _format_cover_request(turn)
        if not is_notified(turn.backup.number):
            request = Text("The backup, {name}, cannot be reached.", name=turn.backup.name)
        text = Text("{reason} {request}", reason=text, request=request)
    title = Text("{turn}: this turn needs cover.", turn=labels.format_role_and_day(turn))
    assign = button_for(Text("Assign turn"), partial(OverrideTurn, turn=turn), turn.group_id)
    version = f"vacancy {_identify_cover_need(turn, now)} {bool(turn.backup_number)}"
    return replace(
        _make_inbox_item(turn, version, join_lines(Bold(title), text), assign),
        public_line=title,
        policy=policies.COVER_REQUEST,
    )


def make_turn_started_notice(turn: Turn) -> InboxItem:
    """Build the inbox item that tells a holder that their turn has started."""
    version = make_version("started", turn.ends_at)
    day = ShortDay(get_last_day(turn))
    if turn.rotation.role != FACILITATOR_ROLE_NAME:
        explain = labels.make_explain_button(turn.group_id, Text("Why was I chosen?"), turn.key)
        return _make_inbox_item(
            turn,
            version,
            Text("You are now serving as {role} until {day}.", day=day, role=Bold(turn.rotation.role)),
            explain,
        )
    headline = Bold(Text("You are now the facilitator until {day}.", day=day))
    new_poll = button_for(Text("New poll"), OpenPoll, turn.group_id)
    return _make_inbox_item(
        turn,
        version,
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
    version = make_version("confirmed", turn.starts_at, turn.ends_at)
    return replace(
        _make_inbox_item(turn, version, Text("{text}", text=Bold(text)), labels.make_swap_button(turn)),
        policy=policies.TURN_REMINDER,
    )


def make_holder_replaced_notice(turn: Turn) -> InboxItem:
    """Build the inbox item that tells a former holder who has their turn now."""
    text = Text("{turn} This turn is no longer assigned to you.", turn=Bold(labels.format_turn(turn)))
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
    version = make_version("swap", turn.swap_requester_number, turn.starts_at, other.starts_at if other else None)
    item = _make_inbox_item(turn, version, text, *labels.make_answer_buttons(turn, Text("No")))
    return replace(item, policy=policies.COVER_REQUEST, sender_number=turn.swap_requester_number)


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


def render_turn_confirmed(turn: Turn, now: datetime, *, is_undo: bool) -> Reply:
    """Render the reply to a confirmation, promising a reminder if the turn is more than a day away."""
    if turn.state == TurnStatus.RUNNING:
        return _render_takeover(turn)
    summary = labels.format_own_turn(turn)
    if is_undo:
        return Reply.from_parts(summary, summary_line=summary)
    is_soon = turn.starts_at - now <= DAY
    text = Text("Thank you.") if is_soon else Text("Thank you. You will be reminded before your turn starts.")
    explain = labels.make_explain_button(turn.group_id, Text("Why was I chosen?"), turn.key)
    return Reply.from_parts(text, ButtonRow([labels.make_swap_button(turn), explain]), summary_line=summary)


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
    turns = labels.format_own_turn(turn)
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
    if confirmation.needs_cover(turn, now) or not turn.holders:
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
    successor = None if confirmation.has_vacancy(turn) else turn.holders[-1].participant
    text = Text("Thank you for responding. {prompt}", prompt=_format_who_is_asked(successor))
    if turn.state == TurnStatus.RUNNING:
        text = Text("{request} You keep the role until someone accepts.", request=_format_cover_request(turn))
    description = Text(
        "{role} from {day}.", role=labels.format_role_label(turn.rotation.role), day=ShortDay(turn.starts_at)
    )
    undo = undo_buttons_for(partial(ConfirmTurn, turn=turn), turn.group_id)
    return Reply.from_parts(text, render_undoable_change(Text("Rotation turn declined:"), description, reason, undo))


def format_swap_or_backup_declined(turn: Turn) -> LazyText:
    """Format the reply to a declined swap or backup request: who keeps the turn, or who is asked next."""
    if confirmation.has_vacancy(turn) or confirmation.list_unable_holders(turn):
        return Text("Thank you for responding. {prompt}", prompt=_format_who_is_asked(turn.backup))
    return Text("Thank you for responding. {name} will keep the turn.", name=labels.format_names(turn.holders))


def format_override_confirmation(turn: Turn) -> LazyText:
    """Format the confirmation of an override, given the turn after it."""
    return Text("{confirmation} {turns}", confirmation=Bold(Text("Updated:")), turns=labels.format_turn(turn))
