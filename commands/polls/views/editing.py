"""Replies to the member who edits a poll's texts or options. What voters are told is in `edit_notices`."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from functools import partial

from bot.blocks import Button, ButtonRow, ButtonStyle, Heading, Part, StatusLine
from bot.contracts.arguments import join_list
from bot.contracts.interactions import Reply
from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import sum_roll_sizes
from bot.errors import CommandError, ErrorCode, invalid_argument_error
from bot.framework.buttons import make_continue_button, make_edit_draft_button
from bot.framework.calls import button_for, unparsed
from bot.framework.undo import render_undoable_change
from bot.i18n import Bold, LazyText, Plural, ShortDateTime, Text, verbatim_text
from bot.rendering.phrases import join_sentences, mark_essential
from commands.polls.commands.editing import EditPoll, ExtendPoll
from commands.polls.domain.changes import (
    AffectedVoters,
    EditConflict,
    EditPreview,
    EditTooLate,
    OptionsAdded,
    OptionsRemoved,
    PollEdited,
)
from commands.polls.domain.counting.quorum import count_quorum
from commands.polls.domain.versions import Wording, supports_keeping_votes
from commands.polls.views import edit_notices, labels
from commands.polls.views.decision_rule import describe_quorum
from commands.polls.views.versions import format_difference
from commands.polls.views.vote_controls import render_vote_controls
from storage.polls.polls import Poll


def render_edit(edited: PollEdited | OptionsAdded | OptionsRemoved, command: EditPoll) -> Reply:
    """Confirm an edit, and say what it means for existing votes."""
    if not isinstance(edited, PollEdited):
        return render_option_change(edited)
    poll = edited.poll
    summary = verbatim_text(poll.question) if command.quorum is None else format_current_quorum(poll)
    if command.max_:
        summary = join_sentences(summary, labels.format_choice_limit(poll))
    return Reply.from_parts(
        StatusLine(Text("Updated:"), summary),
        _render_affected_voters(poll, edited.voters),
        _format_extension(edited.new_closes_at),
        edited.withdrawn_statements,
        _render_next_round(edited.next_round),
    )


def render_edit_preview(preview: EditPreview) -> Reply:
    """Show an edit's difference and its effect on votes, with the buttons that publish it."""
    poll = preview.poll
    key = preview.draft_key
    number = poll.version_number + 1
    parts: list[Part] = [
        Heading(Text("Publish version {n}?", n=number)),
        poll.question,
        format_difference(preview.wording.compare_with(Wording.from_poll(poll))),
    ]
    if preview.wording.options != poll.options and not poll.is_scored:
        old, new = map(edit_notices.format_quoted_options, (poll.options, preview.wording.options))
        parts.append(Text("The options change from {old} to {new}.", old=old, new=new))
    if preview.invalidated_count:
        parts.append(Bold(_format_lost_votes(preview)))
    parts.append(_format_extension(preview.new_closes_at))
    if preview.forecast.times:
        parts.append(
            Text(
                "Those affected will be notified by {time}, and can respond until {closes}.",
                time=ShortDateTime(max(preview.forecast.times.values())),
                closes=ShortDateTime(preview.new_closes_at or poll.closes_at),
            )
        )
    parts += preview.forecast.format_warnings()
    if count := preview.open_objection_count:
        parts.append(Plural("{n} objection stays open.", "{n} objections stay open.", n=count))
    label = Text("Publish version {n}", n=number)
    buttons = [make_continue_button(label, key, (("confirmed", "yes"),), style=ButtonStyle.PRIMARY)]
    if preview.is_correction:
        parts.append(Text("If you publish it as a spelling correction, existing votes still count."))
        buttons.append(make_continue_button(Text("Spelling correction only"), key, (("spelling", "yes"),)))
    buttons.append(make_edit_draft_button(Text("Keep editing"), key))
    return Reply.from_parts(parts, ButtonRow(buttons), error_code=ErrorCode.INCOMPLETE)


def _format_extension(closes_at: datetime | None) -> LazyText | None:
    if closes_at is None:
        return None
    return mark_essential(Text("This edit moves the deadline to {closes}.", closes=ShortDateTime(closes_at)))


def _format_lost_votes(preview: EditPreview) -> LazyText:
    poll = preview.poll
    count = preview.invalidated_count
    if poll.method == VotingMethod.SIGNATURES:
        return Plural("{n} person must sign again.", "{n} people must sign again.", n=count)
    if supports_keeping_votes(poll) and preview.wording.options == poll.options:
        return Plural(
            "{n} vote will not count until it is confirmed.",
            "{n} votes will not count until they are confirmed.",
            n=count,
        )
    return Plural("{n} person must vote again.", "{n} people must vote again.", n=count)


def format_edit_conflict(poll: Poll) -> LazyText:
    """Say that another edit came first."""
    return Text(
        "Your edit was not published, because version {n} appeared while you were editing.", n=poll.version_number
    )


def render_edit_conflict(conflict: EditConflict) -> Reply:
    """Refuse the second of two simultaneous edits, show the first, and offer the refused text for editing."""
    return Reply.from_parts(
        format_edit_conflict(conflict.poll),
        format_difference(conflict.missed_passages),
        Text("Your text has been kept. Add these changes to it, or it will replace them."),
        ButtonRow([make_edit_draft_button(Text("Keep editing"), conflict.draft_key)]),
        error_code=ErrorCode.INCOMPLETE,
    )


def render_edit_too_late(refusal: EditTooLate) -> Reply:
    """Refuse an edit that needs a later deadline, and offer a new poll with its text."""
    buttons = [
        make_edit_draft_button(Text("New poll"), refusal.new_poll_draft_key),
        make_edit_draft_button(Text("Keep editing"), refusal.draft_key),
    ]
    return Reply.from_parts(
        refusal.reason,
        Text("The poll is unchanged. Your text has been kept, so you can propose it in a new poll."),
        ButtonRow(buttons),
        error_code=ErrorCode.INCOMPLETE,
    )


def render_option_change(change: OptionsAdded | OptionsRemoved) -> Reply:
    """Confirm that options were added or removed. Whoever added one can vote for it at once."""
    options = edit_notices.format_quoted_options(change.options)
    match change:
        case OptionsAdded():
            return Reply.from_parts(
                StatusLine(Text("Option added:"), options),
                Text("Existing votes were not affected."),
                render_vote_controls(change.poll) if change.can_caller_vote else None,
                _render_next_round(change.next_round),
            )
        case OptionsRemoved():
            return Reply.from_parts(
                StatusLine(Text("Option removed:"), options),
                _render_affected_voters(change.poll, change.voters),
                _render_next_round(change.next_round),
            )


def render_option_hidden(label: str, reason: str, undo: Sequence[Button]) -> Reply:
    """Confirm that the wording of a removed option is hidden."""
    option = edit_notices.format_quoted_options([label])
    return Reply.from_parts(render_undoable_change(Text("Hidden:"), option, reason, undo))


def format_current_quorum(poll: Poll) -> LazyText:
    """Say how many votes a poll needs."""
    rules = poll.rules
    roll = poll.roll_sizes
    quorum = count_quorum(rules, sum_roll_sizes(roll), rules.decision_quorum)
    sentences = list(describe_quorum(rules, roll, quorum, {}))
    return join_sentences(*sentences) if sentences else Text("No quorum is required.")


def _render_affected_voters(poll: Poll, voters: AffectedVoters | None) -> Part:
    """Say whose votes still count, and by when they hear of the edit."""
    if voters is None:
        return None
    forecast = voters.forecast
    paragraphs = [_format_effect(poll, voters)]
    if forecast.times:
        time = ShortDateTime(max(forecast.times.values()))
        paragraphs.append(mark_essential(Text("Those affected will be notified by {time}.", time=time)))
    paragraphs += forecast.format_warnings()
    if not poll.is_binding and forecast.has_mentions:
        text = Text(
            "This poll is not binding, so members without private messages are notified only if you remind voters."
        )
        paragraphs.append(mark_essential(text))
    return paragraphs


def _format_effect(poll: Poll, voters: AffectedVoters) -> LazyText:
    """Count the votes that an edit has voided or kept."""
    sentences: list[LazyText] = []
    if voters.invalidated_count and poll.method == VotingMethod.SIGNATURES:
        sentences.append(
            Plural(
                "{n} signatory will be asked to sign again.",
                "{n} signatories will be asked to sign again.",
                n=voters.invalidated_count,
            )
        )
    elif voters.invalidated_count:
        sentences.append(
            Plural(
                "{n} voter will be asked to vote again.",
                "{n} voters will be asked to vote again.",
                n=voters.invalidated_count,
            )
        )
    if voters.valid_count:
        sentences.append(
            Plural(
                "{n} person has already responded. Their response still counts, and they will be notified.",
                "{n} people have already responded. Their responses still count, and they will be notified.",
                n=voters.valid_count,
            )
        )
    return join_sentences(*sentences)


def _render_next_round(next_round: Poll | None) -> Part:
    if next_round is None:
        return None
    edit = partial(EditPoll, poll=unparsed(next_round.key))
    return [
        Text("This edit does not affect the next round of this recurring poll."),
        ButtonRow([button_for(Text("Edit next round"), edit, next_round.group_id, open_form=True)]),
    ]


def make_confirm_options_error(options: tuple[str, ...], *, keeps_other_votes: bool) -> CommandError:
    """Return the error that asks the editor to confirm the options that they typed."""
    if keeps_other_votes:
        text = Text("Change the options? Existing votes still count, unless they are for an option that you remove.")
    else:
        text = Text("Change the options? Anyone who has already voted will be asked to vote again.")
    return invalid_argument_error("options", text, (Text("Change options"), join_list(options)))


def make_date_as_question_error(poll: Poll, raw: str) -> CommandError:
    """Return the error for `edit "10 dec 9:00"`, where the user probably meant to extend the poll."""
    extend_button = button_for(
        Text("Extend deadline"), partial(ExtendPoll, poll=poll, until=unparsed(raw)), poll.group_id, open_form=True
    )
    edit_button = button_for(
        Text("Edit question"), partial(EditPoll, poll=poll, question=raw), poll.group_id, open_form=True
    )
    text = Text(
        "“{date}” looks like a date rather than a question. Do you want to extend the poll or edit the question?",
        date=raw,
    )
    return CommandError(text, ErrorCode.INCOMPLETE, buttons=(extend_button, edit_button))
