"""Editing a poll's texts and moving its deadline. Each change is limited and recorded in the audit log."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from bot.dates.predicates import is_date, split_date_alternatives
from bot.errors import CommandError, ErrorCode
from bot.framework.calls import button_for, unparsed
from bot.framework.router import CommandRouter
from bot.i18n import Text
from bot.models.interactions import Form, FormField, Reply
from bot.models.polls.methods import VotingMethod
from commands.context import Context
from commands.polls.commands import EditPoll, ExtendPoll
from commands.polls.permissions import require_can_reword
from commands.polls.services import vote_invalidation
from commands.polls.services.editing.rewording import apply_edit
from commands.polls.services.opening.method_options import format_time_option_input
from storage.polls.polls import Poll
from storage.polls.text_versions import ExtraPollTexts

router = CommandRouter()


def customize_edit_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Prefill the edit form with the poll's current texts and, if it has its own, its options."""
    poll: Poll | None = arguments.get("poll")
    if poll is None:
        return form
    can_set_limit = poll.method == VotingMethod.APPROVAL and not vote_invalidation.has_votes_or_signatures(ctx.tx, poll)
    if can_set_limit and all(field.name != "max" for field in form.fields):
        # Without votes, a spelling correction is like any other edit, so its checkbox makes room.
        limit = FormField("max", Text("Maximum number of choices"), value=str(poll.rules.max_choices or ""))
        form = form.map_fields(lambda field: limit if field.name == "spelling" else field)
    if poll.method != VotingMethod.APPROVAL and not form.get_value("max"):
        form = form.remove_fields("max")
    if not poll.options or poll.is_scored:
        form = replace(form, fields=tuple(field for field in form.fields if field.name != "options"))
    options: Iterable[str] = poll.options
    if poll.method == VotingMethod.AVAILABILITY:
        options = (format_time_option_input(slot, ctx.locale.timezone) for slot in poll.options)
    return form.with_initial_values(
        {"question": poll.question, "options": "\n".join(options), **ExtraPollTexts.extract(poll)}
    )


@router.command(guards={"poll": require_can_reword}, customize_form=customize_edit_form)
def edit_poll(ctx: Context, command: EditPoll) -> Reply:
    """Edit a poll's texts or, before anyone has voted, raise its quorum.

    Unless only the spelling changes, existing votes stop counting and voters are asked again.
    """
    poll = command.poll
    if ctx.is_typed_command and is_date(command.question) and not split_date_alternatives(command.question):
        raise _date_as_question_error(poll, command.question)
    return apply_edit(ctx, command, {})


def _date_as_question_error(poll: Poll, raw: str) -> CommandError:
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
