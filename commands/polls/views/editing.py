"""Replies to the member who edits a poll's texts or options. What voters are told is in `edits`."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from bot.blocks import Button, ButtonRow, Part, StatusLine
from bot.errors import CommandError, ErrorCode, invalid_argument_error
from bot.framework.calls import button_for, unparsed
from bot.framework.undo import render_undoable_change
from bot.i18n import LazyText, Plural, ShortDateTime, Text, verbatim_text
from bot.models.arguments import join_list
from bot.models.interactions import Reply
from bot.models.polls.methods import VotingMethod
from bot.models.polls.poll_rules import sum_roll_sizes
from bot.rendering.phrases import join_sentences, mark_essential
from commands.polls.changes import AffectedVoters, OptionHidden, OptionsAdded, OptionsRemoved, PollEdited
from commands.polls.commands import EditPoll, ExtendPoll
from commands.polls.rules.quorum import count_quorum
from commands.polls.views import edits, labels
from commands.polls.views.decision_rule import describe_quorum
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
        _render_affected_voters(poll, edited.voters, were_kept=edited.is_correction),
        edited.withdrawn_statements,
        _render_next_round(edited.next_round),
    )


def render_option_change(change: OptionsAdded | OptionsRemoved) -> Reply:
    """Confirm that options were added or removed. Whoever added one can vote for it at once."""
    options = edits.format_quoted_options(change.options)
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
                _render_affected_voters(change.poll, change.voters, were_kept=False),
                _render_next_round(change.next_round),
            )


def render_option_hidden(hidden: OptionHidden, reason: str, undo: Sequence[Button]) -> Reply:
    """Confirm that the wording of a removed option is hidden."""
    option = edits.format_quoted_options([hidden.label])
    return Reply.from_parts(render_undoable_change(Text("Hidden:"), option, reason, undo))


def format_current_quorum(poll: Poll) -> LazyText:
    """Say how many votes a poll needs."""
    rules = poll.rules
    roll = poll.roll_sizes
    quorum = count_quorum(rules, sum_roll_sizes(roll), rules.decision_quorum)
    sentences = list(describe_quorum(rules, roll, quorum, {}))
    return join_sentences(*sentences) if sentences else Text("No quorum is required.")


def _render_affected_voters(poll: Poll, voters: AffectedVoters | None, *, were_kept: bool) -> Part:
    """Say whose votes still count, and by when they hear of the edit."""
    if voters is None:
        return None
    forecast = voters.forecast
    paragraphs = [_format_effect(poll, voters, were_kept=were_kept)]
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


def _format_effect(poll: Poll, voters: AffectedVoters, *, were_kept: bool) -> LazyText:
    """Count the affected votes. Those that count either `were_kept`, or are on a text that the edit restored."""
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
    if voters.valid_count and were_kept:
        sentences.append(
            Plural(
                "{n} person has already responded. Their response still counts, and they will be notified.",
                "{n} people have already responded. Their responses still count, and they will be notified.",
                n=voters.valid_count,
            )
        )
    elif voters.valid_count:
        sentences.append(
            Plural(
                "The poll has returned to an earlier wording, so {n} response to that wording is valid again.",
                "The poll has returned to an earlier wording, so {n} responses to that wording are valid again.",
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
