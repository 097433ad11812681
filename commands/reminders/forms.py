"""Adjustments to the generated forms that add and edit a reminder."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.contracts.form_fields import FieldType, FormField, Suggestion
from bot.contracts.interactions import Form, RequestSource
from bot.dates.timezones import get_timezone
from bot.framework.series import SERIES_FIELDS, Reach, add_series_subtitle
from bot.i18n import Text
from bot.parse.schedule import parse_schedule
from bot.rendering.truncation import truncate_text
from commands.common.context import Context
from commands.common.forms import pass_entity
from commands.reminders import views
from commands.reminders.commands import AddReminder, AudienceKeyword, Repeat
from commands.reminders.selectors import occurrences
from commands.reminders.selectors.audiences import list_audiences
from storage.reminders import Reminder

_MAX_MEMBERS_IN_WEB_MENU = 2000


def customize_add_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Fit a message into the subject, and propose tomorrow morning."""

    def customize_field(field: FormField) -> FormField:
        if field.name == "text" and ctx.request.platform_info.permalink and not field.value:
            return replace(field, value=ctx.localize(Text("Follow up on this message")))
        if field.name == "text" and ctx.request.source is RequestSource.SHORTCUT:
            return replace(field, value=truncate_text(field.value, field.max_length))
        if field.name == "when" and not (field.value or field.error):
            due_at = parse_schedule(ctx, "tomorrow", ctx.locale.timezone).due_at
            value = f"{due_at.astimezone(get_timezone(ctx.locale.timezone)):%Y-%m-%d %H:%M}"
            field_type = field.field_type if form.is_full else FieldType.DATETIME
            return replace(field, field_type=field_type, value=value, initial_datetime=due_at)
        return replace(field, field_type=FieldType.SELECT) if field.name == "repeat" else field

    # A page's control has its own schedules, and a typed time may be one.
    if (form.is_full or "when" in arguments) and "repeat" not in arguments:
        form = form.remove_fields("repeat")
    return _customize_audience_field(ctx, form).map_fields(customize_field)


@pass_entity("reminder")
def customize_edit_form(ctx: Context, reminder: Reminder, arguments: Mapping[str, Any], form: Form) -> Form:
    """Show the reminder's current values, and the fields of a series only if it repeats."""
    values = {"text": reminder.text, "when": views.format_time_field(reminder, ctx.locale.timezone)}
    form = _customize_audience_field(ctx, form).require_fields("text").with_initial_values(values)
    if occurrence := occurrences.find_occurrence(ctx, reminder):
        form = form.update_field("text", hint=occurrence.state_reach(Reach.ALL_LATER))
    if reminder.series is not None:
        if form.is_full:
            form = form.update_field("when", choices=(Suggestion(Repeat.NEVER, Text("Does not repeat")),))
        return add_series_subtitle(form, reminder.series, ctx.now, reminder.timezone)
    return form.require_fields("when").remove_fields(*(name for name in SERIES_FIELDS if not arguments.get(name)))


def _customize_audience_field(ctx: Context, form: Form) -> Form:
    """Keep a refused audience in a text field, and say what such a field accepts."""

    def customize_field(field: FormField) -> FormField:
        if field.name == "to" and field.field_type is FieldType.TEXT:
            field = _offer_all_audiences(ctx, field, AudienceKeyword.ME if form.path == AddReminder.path else "")
        if field.name == "to" and form.is_full:  # A page is in no channel.
            whole_group = Suggestion(AudienceKeyword.GROUP, Text("The whole group"))
            choices = (whole_group if choice.value == whole_group.value else choice for choice in field.choices)
            field = replace(field, choices=tuple(choices))
        if field.name != "to" or (field.error is None and field.field_type is not FieldType.TEXT):
            return field
        hint = Text("Enter names, a stakeholder group, the role of a rotation, “group” or “me”.")
        return replace(field, field_type=FieldType.TEXT, value=ctx.request.arguments.get("to", field.value), hint=hint)

    return form.map_fields(customize_field)


def _offer_all_audiences(ctx: Context, field: FormField, default: str) -> FormField:
    """Make a menu on a page, which holds more choices than a chat's. A typed value that it lacks stays text."""
    if not ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages:
        return field
    choices = tuple(list_audiences(ctx, "", _MAX_MEMBERS_IN_WEB_MENU))
    is_offered = not field.value or any(choice.value == field.value for choice in choices)
    if not is_offered or len(choices) >= _MAX_MEMBERS_IN_WEB_MENU:
        return field
    value = field.value or default
    return replace(field, field_type=FieldType.SELECT, choices=choices, value=value, required=bool(value), hint=None)
