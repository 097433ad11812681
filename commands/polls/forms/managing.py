"""The forms of the commands that change or end a poll."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any
from urllib.parse import urlencode

from bot.contracts.interactions import FieldType, Form, FormField, Suggestion
from bot.domain.members import Role
from bot.domain.polls.choices import format_option_key
from bot.domain.polls.extra_texts import get_extra_texts
from bot.domain.polls.methods import VotingMethod
from bot.framework.form_limits import MAX_MENU_OPTIONS
from bot.framework.series import add_series_subtitle
from bot.i18n import ShortDateTime, Text, join_and, to_text
from bot.rendering.phrases import join_sentences
from commands.common.context import Context
from commands.polls.domain.details import is_quick_poll
from commands.polls.permissions.editing import require_can_edit_series
from commands.polls.selectors.determination import Neutrality
from commands.polls.selectors.forecasts import make_opening_forecast
from commands.polls.selectors.versions import list_hideable_options
from commands.polls.services import vote_invalidation
from commands.polls.services.opening.drafts import get_default_deadline
from commands.polls.services.opening.time_options import format_time_option_input
from commands.polls.views import labels, versions
from storage.db.base import copy_row
from storage.polls import ties, voter_rolls
from storage.polls.polls import Poll


def customize_edit_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Prefill the edit form with the poll's current texts and, if it has its own, its options."""
    poll: Poll | None = arguments.get("poll")
    if poll is None:
        return form
    form = _add_version(form, arguments.get("version") or poll.version_number)
    form = form.update_field("reason", label=Text("Note to voters"))
    if ctx.web_links:
        query = urlencode({"group": ctx.group.name, "poll": poll.short_id})
        form = form.update_field("text", browser_url=f"{ctx.web_links.url}/ask/poll.edit?{query}")
    can_set_limit = poll.method == VotingMethod.APPROVAL and not vote_invalidation.has_votes_or_signatures(ctx.tx, poll)
    if can_set_limit and all(field.name != "max" for field in form.fields):
        # Without votes, a spelling correction is like any other edit, so its checkbox makes room.
        limit = FormField("max", Text("Maximum number of choices"), value=str(poll.rules.max_choices or ""))
        form = form.map_fields(lambda field: limit if field.name == "spelling" else field)
    if poll.method != VotingMethod.APPROVAL and not form.get_value("max"):
        form = form.remove_fields("max")
    if is_quick_poll(poll) and not form.get_value("quorum"):
        form = form.remove_fields("quorum")
    if not poll.options or poll.is_scored:
        form = replace(form, fields=tuple(field for field in form.fields if field.name != "options"))
    options: Iterable[str] = poll.options
    if poll.method == VotingMethod.AVAILABILITY:
        options = (format_time_option_input(slot, ctx.locale.timezone) for slot in poll.options)
    return form.with_initial_values({"question": poll.question, "options": "\n".join(options), **get_extra_texts(poll)})


def _add_version(form: Form, number: int) -> Form:
    return replace(form, hidden_values=(*form.hidden_values, ("version", str(number))))


def customize_start_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Name the version and the default deadline, and say who will be notified."""
    poll: Poll | None = arguments.get("poll")
    if poll is None:
        return form
    closes_at = get_default_deadline(ctx, poll)
    voter_ids = voter_rolls.list_current_voter_person_ids(ctx.tx, poll.group_id)
    planned = make_opening_forecast(ctx, copy_row(poll, closes_at=closes_at), voter_ids)
    question = Text("Start voting on version {n}?", n=poll.version_number)
    form = form.update_field("closes", hint=Text("Leave this empty to close {time}.", time=ShortDateTime(closes_at)))
    form = replace(form, subtitle=join_sentences(question, *planned.format_lines()))
    return _add_version(form, arguments.get("version") or poll.version_number)


def customize_removal_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Offer the poll's options in a menu."""
    poll: Poll | None = arguments.get("poll")
    if poll is None:
        return form
    choices = tuple(
        Suggestion(format_option_key(index), labels.format_option(label)) for index, label in enumerate(poll.options)
    )
    hint = Text("Anyone who chose this option will be asked to vote again.")
    form = form.update_field("option", field_type=FieldType.SELECT, choices=choices, hint=hint, value="")
    return versions.add_text_digest_to_form(form, poll)


def customize_hiding_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Offer the most recently added of the options that the caller may hide."""
    poll: Poll | None = arguments.get("poll")
    if poll is None:
        return form
    options = list_hideable_options(ctx, poll)[-MAX_MENU_OPTIONS:]
    choices = tuple(Suggestion(option.key, labels.format_option(option.label)) for option in options)
    return form.update_field("option", field_type=FieldType.SELECT, choices=choices, value="")


def customize_series_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Show the poll's current series above the form."""
    poll: Poll | None = arguments.get("poll")
    if poll is None:
        return form
    recurrence = require_can_edit_series(ctx, poll)
    return add_series_subtitle(form, recurrence.series, ctx.now, recurrence.timezone)


def customize_reassign_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Offer only the other facilitators who are neutral in the poll."""
    poll = arguments.get("poll")
    if poll is None:
        return form
    neutrality = Neutrality(ctx.tx, [poll])
    names = {
        member.name
        for member in neutrality.facilitators[poll.group_id]
        if member.id != ctx.membership.id
        and member.role.rank >= Role.FACILITATOR.rank
        and neutrality.find_conflict(poll, member.participant_number) is None
    }
    return form.limit_people("who", names)


def customize_time_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Offer the poll's times in a menu. Its values are the times, because an edit could renumber them."""
    poll: Poll | None = arguments.get("poll")
    if poll is None:
        return form
    if poll.has_event:
        form = replace(form, title=Text("Change time"), submit_label=Text("Change time"))
    choices = tuple(Suggestion(option, labels.format_option(option)) for option in poll.options)
    return form.update_field("time", field_type=FieldType.SELECT, choices=choices)


def customize_draw_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Make the form ask for the sources' numbers once the sources have been announced."""
    poll: Poll | None = arguments.get("poll")
    tie = ties.find_tie(ctx.tx, poll.id) if poll is not None else None
    if tie is None:
        return form
    if not tie.draw_sources:
        return replace(form, submit_label=Text("Announce draw"))
    hint = to_text(join_and(*tie.draw_sources))
    return form.map_fields(lambda field: replace(field, label=Text("Published numbers"), hint=hint))
