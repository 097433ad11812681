"""Adding and removing the options of an informal poll, without discarding the votes for its other options."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

from bot.errors import (
    CommandError,
    ErrorCode,
    FieldError,
    invalid_argument_error,
    permission_denied_error,
)
from bot.framework.form_limits import MAX_MENU_OPTIONS
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, render_undoable_change
from bot.frozen import frozen
from bot.i18n import Text
from bot.models.interactions import FieldType, Form, Reply, Suggestion
from bot.models.polls.choices import format_option_key, parse_option_key
from bot.models.polls.edits import PollEdit
from bot.models.polls.methods import ABSTAIN, VotingMethod
from commands import moderation
from commands.context import Context
from commands.polls import permissions
from commands.polls.commands import AddPollOption, HidePollOption, RemovePollOption
from commands.polls.rules.options import InvalidChoiceError, is_reserved_label, list_matching_option_keys, parse_option
from commands.polls.selectors import text_version
from commands.polls.selectors.added_options import AddedOption, list_hideable_options
from commands.polls.services.editing.option_changes import change_options
from commands.polls.services.opening.validation import convert_options_to_stored_form
from commands.polls.views import confirmations, edits, labels
from storage import audit
from storage.polls import poll_changes, polls
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind

router = CommandRouter()

MAX_OPTIONS_PER_VOTER: Final = 3
"""How many options a voter can add to one poll, including those that were removed again."""
MAX_OPTIONS_AFTER_ADDING: Final = 20


@router.command(guards={"poll": permissions.require_can_add_option})
def add_option(ctx: Context, command: AddPollOption) -> Reply:
    """Add an option at the end of a poll's list or, if the options are times, in chronological order."""
    poll = command.poll
    if len(poll.options) >= MAX_OPTIONS_AFTER_ADDING:
        text = Text("No option can be added once a poll has {maximum}.", maximum=MAX_OPTIONS_AFTER_ADDING)
        raise CommandError(text)
    label = _parse_new_option(ctx, poll, command.option)
    if not permissions.can_manage_poll(ctx, poll):
        _require_voter_can_add(ctx, poll, label)
    options = [*poll.options, label]
    if poll.method == VotingMethod.AVAILABILITY:
        options.sort()
    return change_options(ctx, poll, tuple(options))


def _parse_new_option(ctx: Context, poll: Poll, raw: str) -> str:
    """Return an option in stored form, after checking that it takes no vote away from an existing choice."""
    errors: list[FieldError] = []
    stored = convert_options_to_stored_form(ctx, poll.method, (raw,), ctx.now, errors)
    if errors:
        raise invalid_argument_error("option", errors[0].text)
    label = stored[0]
    if matches := list_matching_option_keys(poll.options, label):
        existing = labels.format_choice(poll.options, matches[0])
        text = Text("“{option}” is already an option. Vote for it, or enter a different one.", option=existing)
        raise invalid_argument_error("option", text)
    if is_reserved_label(poll.options, label):
        text = Text("“{input}” already has a meaning in a vote. Please reword the option.", input=raw)
        raise invalid_argument_error("option", text)
    return label


def _require_voter_can_add(ctx: Context, poll: Poll, label: str) -> None:
    voter_number = ctx.membership.participant_number
    added_count = poll_changes.count_changes_by_actor(ctx.tx, poll.id, PollChangeKind.OPTIONS_ADDED, voter_number)
    if added_count >= MAX_OPTIONS_PER_VOTER:
        text = Text(
            "Each voter can add at most {maximum} options. Ask the proposer to add this one.",
            maximum=MAX_OPTIONS_PER_VOTER,
        )
        raise CommandError(text)
    for change in poll_changes.list_changes(ctx.tx, poll.id):
        if change.edit and list_matching_option_keys(change.edit.removed_options, label):
            text = Text("This option was removed from the poll. Ask the proposer to add it again.")
            raise invalid_argument_error("option", text)


def customize_removal_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Offer the poll's options in a menu."""
    poll: Poll | None = arguments.get("poll")
    if poll is None:
        return form
    choices = tuple(
        Suggestion(format_option_key(index), labels.format_option(label)) for index, label in enumerate(poll.options)
    )
    hint = Text("Anyone who chose this option will be asked to vote again.")
    form = form.map_fields(
        lambda field: (
            replace(field, field_type=FieldType.SELECT, choices=choices, hint=hint, value="")
            if field.name == "option"
            else field
        )
    )
    return text_version.add_text_digest_to_form(form, poll)


@router.command(guards={"poll": permissions.require_can_remove_option}, customize_form=customize_removal_form)
def remove_option(ctx: Context, command: RemovePollOption) -> Reply:
    """Remove an option, and ask those who chose it to vote again."""
    poll = command.poll
    if not poll.is_current_text(command.hash):
        raise CommandError(
            Text("The poll has just changed, so no option was removed. Please try again."), ErrorCode.CONFLICT
        )
    try:
        choice = parse_option(poll.options, command.option)
    except InvalidChoiceError as error:
        raise invalid_argument_error("option", confirmations.explain_invalid_choice(poll, error)) from None
    if choice == ABSTAIN:
        raise invalid_argument_error("option", Text("Voters can always abstain. Choose one of the poll’s own options."))
    if len(poll.options) == 2:
        raise CommandError(Text("A poll needs at least two options. Add another before you remove this one."))
    index = parse_option_key(choice)
    return change_options(ctx, poll, (*poll.options[:index], *poll.options[index + 1 :]))


def customize_hiding_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Offer the most recently added of the options that the caller may hide."""
    poll: Poll | None = arguments.get("poll")
    if poll is None:
        return form
    options = list_hideable_options(ctx, poll)[-MAX_MENU_OPTIONS:]
    choices = tuple(Suggestion(option.key, labels.format_option(option.label)) for option in options)
    return form.update_field("option", field_type=FieldType.SELECT, choices=choices, value="")


@frozen
class HiddenOption:
    """The hiding that Undo reverses."""

    poll_key: str
    author_number: int
    seq: int


def undo_hide_option(ctx: Context, saved: HiddenOption) -> Reply:
    """Stop hiding the wording of an option, which stays removed."""
    if saved.author_number != ctx.membership.participant_number and not ctx.membership.can_facilitate:
        raise permission_denied_error(edits.OPTION_NOT_HIDEABLE_ERROR)
    poll = polls.get_by_key(ctx.tx, saved.poll_key)
    moderation.record_unhiding(
        ctx, "poll.option_unhidden", poll, author_number=saved.author_number, hiding_seq=saved.seq
    )
    poll_changes.delete_change(ctx.tx, poll.id, saved.seq)
    return Reply.from_text(Text("The removed option is no longer hidden."))


@router.command(
    guards={"poll": permissions.require_can_hide_option}, customize_form=customize_hiding_form, undo=undo_hide_option
)
def hide_option(ctx: Context, command: HidePollOption) -> Reply:
    """Stop quoting a removed option to those who had chosen it. No ballot or result changes."""
    poll = command.poll
    option = _get_hideable_option(ctx, poll, command.option)
    facts = audit.make_affected_facts(ctx, [option.author_number])
    seq = moderation.record_hiding(
        ctx,
        "poll.option_hidden",
        poll,
        facts,
        author_number=option.author_number,
        title=poll.question,
        reason=command.reason,
    )
    edit = PollEdit(hidden_option=option.label)
    poll_changes.add_change(ctx.tx, poll, seq, PollChangeKind.OPTION_HIDDEN, ctx.membership.participant_number, edit)
    undo = make_undo_buttons(ctx, HidePollOption, HiddenOption(poll.key, option.author_number, seq))
    return Reply(
        render_undoable_change(Text("Hidden:"), edits.format_quoted_options([option.label]), command.reason, undo)
    )


def _get_hideable_option(ctx: Context, poll: Poll, text: str) -> AddedOption:
    for option in list_hideable_options(ctx, poll):
        if text == option.key or list_matching_option_keys([option.label], text):
            return option
    raise invalid_argument_error("option", edits.OPTION_NOT_HIDEABLE_ERROR)
