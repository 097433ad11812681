"""Replies to the member who closes, cancels or reopens a poll. The message to the group is in `announcement`."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from bot.blocks import Button, ButtonRow, Paragraph, StatusLine
from bot.contracts.interactions import Reply
from bot.errors import CommandError
from bot.framework.buttons import remove_buttons
from bot.framework.calls import button_for, undo_buttons_for, unparsed
from bot.framework.undo_marks import UndoGuard
from bot.i18n import Code, ShortDateTime, Text
from bot.rendering.phrases import ensure_full_stop, join_sentences
from commands.polls.commands.closing import CancelPoll, ChoosePollTime, ReopenPoll
from commands.polls.domain.changes import (
    Cancellation,
    PollCanceled,
    PostingUndone,
    TimeChosen,
)
from commands.polls.domain.outcome import PollOutcome
from commands.polls.domain.time_slots import parse_time_slot_option
from commands.polls.views import labels
from commands.polls.views.confirmations import format_saved_reason
from storage.polls.polls import Poll


def render_poll_closed(poll: Poll, outcome: PollOutcome, *, sees_card: bool) -> Reply:
    """Confirm that a poll has closed. Give its outcome only to a caller who cannot see its card, or must act on it."""
    buttons = list_choose_time_buttons(poll)
    if sees_card and not buttons:
        return Reply.from_text(Text("Poll closed."))
    return Reply.from_parts(replace(outcome.status_line, text=outcome.full_explanation), ButtonRow(buttons))


def list_choose_time_buttons(poll: Poll) -> tuple[Button, ...]:
    """List **Choose a time**, for whoever manages a time poll that closed without one, while one was left."""
    if not poll.awaits_time_choice or parse_time_slot_option(poll.options[-1]) <= (poll.ended_at or poll.closes_at):
        return ()
    return (button_for(Text("Choose a time"), partial(ChoosePollTime, poll=poll), poll.group_id, open_form=True),)


def render_execution_failure(error: CommandError) -> Reply:
    """Say why a result could not be put into effect."""
    return Reply((Paragraph(error.text), ButtonRow(error.buttons)))


def render_time_chosen(chosen: TimeChosen) -> Reply:
    """Confirm the time of a scheduling poll, and name any meeting that was scheduled."""
    time = labels.format_option(chosen.option)
    sentence = Text("Time chosen: {time}.", time=time)
    if chosen.is_change:
        sentence = Text("New time: {time}.", time=time)
    elif chosen.meeting:
        sentence = Text("Meeting scheduled for {time}.", time=time)
    return Reply.from_parts(
        chosen.delivery.confirm(sentence) if chosen.delivery else sentence, list_item=chosen.meeting
    )


def render_poll_reopened(poll: Poll) -> Reply:
    """Confirm that a poll is open again."""
    return Reply.from_parts(StatusLine(Text("Reopened:", context="done"), poll.question))


def render_voting_resumed(poll: Poll) -> Reply:
    """Confirm that a closed poll is open again, and say until when."""
    text = Text("All votes were kept. Voting is open until {closes}.", closes=ShortDateTime(poll.closes_at))
    return Reply.from_text(join_sentences(Text("Poll reopened."), text))


def render_cancellation(cancellation: Cancellation, reason: str) -> Reply:
    """Confirm a cancellation, and warn if the proposer will not hear of it."""
    warnings = cancellation.delivery.render_warnings()
    match cancellation:
        case PollCanceled():
            return _render_poll_canceled(cancellation, reason).followed_by(warnings)
        case PostingUndone(poll=poll):
            status = StatusLine(Text("Undone:"), poll.question)
            return Reply.from_parts(status, warnings, undo_button=labels.make_repeat_poll_button(poll))


def render_asked_again(cancelled: Poll, posted: Reply) -> Reply:
    """Confirm that a new poll has replaced another. **Undo** would only cancel the new one, so it is left out."""
    blocks = remove_buttons(posted.blocks, lambda button: button.path == CancelPoll.path)
    status = StatusLine(Text("Cancelled:"), Text("{id}. The question is asked again.", id=cancelled.short_id))
    return replace(posted, blocks=(status, *blocks))


def _render_poll_canceled(canceled: PollCanceled, reason: str) -> Reply:
    poll = canceled.poll
    repeat = labels.make_repeat_poll_button(poll)
    line = join_sentences(ensure_full_stop(poll.question), format_saved_reason(reason))
    reopen = (
        partial(ReopenPoll, poll=poll, rounds=True) if canceled.has_ended_series else partial(ReopenPoll, poll=poll)
    )
    buttons = [*undo_buttons_for(reopen, poll.group_id, UndoGuard.ITEM), repeat] if canceled.can_reopen else []
    if next_round := canceled.next_round:
        line = join_sentences(
            line, Text("The next round of this poll opens {opens}.", opens=ShortDateTime(next_round.opens_at))
        )
        buttons.append(make_stop_series_button(next_round.group_id, next_round.key))
    return Reply.from_parts(StatusLine(Text("Cancelled:"), line), ButtonRow(buttons), undo_button=repeat)


def render_round_skipped(poll: Poll, reason: str, undo: Sequence[Button]) -> Reply:
    """Confirm that one date of a series is left out. The poll has moved to the next."""
    opens = Text("The next round of this poll opens {opens}.", opens=ShortDateTime(poll.opens_at))
    line = join_sentences(ensure_full_stop(poll.question), format_saved_reason(reason), opens)
    return Reply.from_parts(StatusLine(Text("Cancelled:"), line), ButtonRow(undo))


def format_series_not_opened(poll: Poll) -> Text:
    """Say that a series has ended because one of its rounds could not open."""
    return Text(
        "“{question}” no longer repeats, because its next round could not open. To see why, use {show}",
        question=poll.question,
        show=Code(f"/poll show {poll.short_id}"),
    )


def render_restart_offer(poll: Poll) -> Reply:
    """Offer to restart a series that Convenor has stopped."""
    return Reply.from_parts(ButtonRow([labels.make_repeat_poll_button(poll)]))


def make_stop_series_button(group_id: int, poll_key: str) -> Button:
    """Build the button that cancels the scheduled round, and so ends the series."""
    return button_for(
        Text("Stop repeating"), partial(CancelPoll, poll=unparsed(poll_key), series=True), group_id, confirmed=True
    )
