"""Personal settings: notification schedule, language and time zone."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.blocks import ButtonRow, FieldList, Heading, Paragraph, StatusLine
from bot.contracts.arguments import join_list
from bot.contracts.interactions import Form, FormField, Reply, RequestSource
from bot.domain.members import get_reported_locale_and_timezone, resolve_locale, should_update_stored_name
from bot.domain.notifications import NotificationFrequency, NotificationSchedule
from bot.errors import require_change
from bot.framework.buttons import make_command_menu
from bot.framework.calls import button_for
from bot.framework.member_events import PersonTimezoneChanged, ProfileReported
from bot.framework.permissions import make_button_filter
from bot.framework.router import CommandRouter
from bot.i18n import Bold, LazyText, Text, TimezoneCity, join_and
from bot.i18n.catalog import get_native_language_name, negotiate_language
from bot.ids import PersonId
from bot.parse.preferences import prefill_locale_field
from bot.rendering.phrases import join_lines
from commands.common.context import Context
from commands.community.account.commands import WEEKDAY_LABELS, UpdatePersonalSettings, Weekday
from commands.community.account.handlers.delivery_log import describe_own_states, render_recent_deliveries
from commands.community.members.commands import LeaveGroup, LinkAccount, UnlinkAccount
from commands.community.privacy.commands import ShowPrivacySummary
from commands.integrations.tokens.commands import ListTokens
from storage.account import delivery_log, linking, notifications
from storage.account.notifications import NotificationSettings
from storage.groups.tables import Person
from storage.members import memberships, people
from storage.rotation import rotations

router = CommandRouter()


_DAYS = tuple(Weekday)


def customize_settings_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the caller's current settings.

    For a member by email, the choice "only in the channel" is labelled "No emails".
    """
    schedule, is_email_only = get_own_schedule(ctx)
    quiet = join_list(day.value for number, day in enumerate(_DAYS) if number in schedule.quiet_weekdays)
    current = {"messages": schedule.frequency.value, "at": str(schedule.hour), "quiet": quiet}
    fields = (
        replace(field, value=field.value or current[field.name], required=field.name != "quiet")
        if field.name in current
        else prefill_locale_field(field, ctx.locale.language, ctx.locale.timezone)
        for field in form.fields
    )
    form = replace(form, fields=tuple(fields))
    return form.map_fields(_relabel_channel_choice) if is_email_only else form


@router.command(customize_form=customize_settings_form)
def update_personal_settings(ctx: Context, command: UpdatePersonalSettings) -> Reply:
    """Change the caller's notification schedule, language or time zone, or show them if no value is given.

    Raises:
        NothingChanged: All given values are the current ones.
    """
    if command == UpdatePersonalSettings():
        return _show_settings(ctx)
    language = command.language
    timezone = command.zone
    is_from_form = ctx.request.source is RequestSource.FORM
    if is_from_form:  # The form is prefilled, so an unchanged value is not an explicit choice.
        language = None if language == negotiate_language(ctx.locale.language) else language
        timezone = None if timezone == ctx.locale.timezone else timezone
    person_id = ctx.tx.get_or_create_person(ctx.account, ctx.person.name, ctx.now)
    saved: list[LazyText] = []
    current = _get_stored_settings(ctx, person_id)
    wanted = (
        _apply_schedule(ctx, command, current)
        if command.messages or command.at or command.quiet or is_from_form
        else current
    )
    # Choosing when to get messages is consent to them, and a reason to try a refused account again.
    is_opting_in = (
        wanted is not current
        and wanted.schedule.frequency.allows_private_messages
        and (notifications.needs_opt_in(ctx.tx, ctx.account) or notifications.has_refused_message(ctx.tx, person_id))
    )
    person = ctx.person
    if is_opting_in:
        notifications.opt_in(ctx.tx, ctx.account)
        notifications.clear_refusals(ctx.tx, person_id)
    else:
        require_change(
            (current, person.language, person.timezone),
            (
                wanted,
                person.language if language is None else language,
                person.timezone if timezone is None else timezone,
            ),
        )
    if wanted is not current:
        notifications.save_settings(ctx.tx, wanted)
        rotations.schedule_replanning_for_person(ctx.tx, person_id, ctx.now)
        stored = _get_stored_settings(ctx, person_id)
        frequency = format_frequency(stored.schedule, is_email_only=stored.is_email_only)
        saved.append(Text("Notifications are set to “{frequency}”.", frequency=frequency))
        if command.quiet:
            saved.append(Text("Quiet days are set to “{days}”.", days=format_quiet_days(wanted.schedule)))
    if language is not None:
        ctx.tx.get_one(Person, person_id).language = language
        name = get_native_language_name(negotiate_language(language or ctx.locale.language))
        saved.append(Text("Your language is now {language}.", language=name))
    if timezone is not None:
        ctx.tx.get_one(Person, person_id).timezone = timezone
        ctx.emit_event(PersonTimezoneChanged(person_id))
        locale = resolve_locale(
            replace(ctx.person, timezone=timezone),
            ctx.group_or_none,
            platform_info=ctx.request.platform_info,
        )
        saved.append(Text("Your time zone is now {city}.", city=TimezoneCity(locale.timezone)))
    delivery_log.schedule_notification_planning(ctx.tx, person_id, ctx.now)
    reply = Reply((StatusLine(Text("Saved:"), join_lines(*saved)),))
    return replace(reply, locale=replace(ctx.locale, language=language)) if language else reply


def sync_platform_profile(ctx: Context, event: ProfileReported) -> None:
    """Store the name, locale and time zone that the platform reports for a known person.

    If the time zone has changed, their notifications are planned again.
    """
    tx = ctx.tx
    account = event.account
    platform_info = ctx.request.platform_info
    person_id = people.find_person_id(tx, account)
    if person_id is None or (person := people.find_person(tx, person_id)) is None:
        return
    if should_update_stored_name(account, person, platform_info):
        memberships.rename_person(tx, account, person_id, person.name, platform_info.name)
    locale, timezone = get_reported_locale_and_timezone(account, person, platform_info)
    if (locale, timezone) != (person.platform_locale, person.platform_timezone):
        people.set_platform_locale(tx, person_id, locale, timezone)
    if timezone != person.platform_timezone:
        ctx.emit_event(PersonTimezoneChanged(person_id))
        delivery_log.schedule_notification_planning(tx, person_id, ctx.now)


def _apply_schedule(
    ctx: Context, command: UpdatePersonalSettings, settings: NotificationSettings
) -> NotificationSettings:
    """Return the settings with the command's schedule.

    A form without quiet days clears them, whereas a typed command keeps whatever it omits.
    """
    days = frozenset(map(_DAYS.index, command.quiet))
    schedule = replace(
        settings.schedule,
        frequency=command.messages or settings.schedule.frequency,
        hour=int(command.at) if command.at else settings.schedule.hour,
        quiet_weekdays=days if days or ctx.request.source is RequestSource.FORM else settings.schedule.quiet_weekdays,
    )
    return replace(settings, schedule=schedule, has_chosen_frequency=True)


def _get_stored_settings(ctx: Context, person_id: PersonId) -> NotificationSettings:
    settings = notifications.find_settings(ctx.tx, person_id)
    assert settings is not None, "a stored person has settings"
    return settings


def get_own_schedule(ctx: Context) -> tuple[NotificationSchedule, bool]:
    """Return when the caller is notified, and whether only by email. A caller who is not stored has the defaults."""
    account = ctx.account  # This raises CommandError for an anonymous visitor.
    if ctx.person.id is None:
        return NotificationSchedule(ctx.locale.timezone), account.is_email_account
    settings = _get_stored_settings(ctx, ctx.person.id)
    return settings.schedule, settings.is_email_only


# Rendering


def _show_settings(ctx: Context) -> Reply:
    person_id = ctx.person.id
    accounts = [ctx.account] if person_id is None else linking.list_accounts(ctx.tx, person_id)
    schedule, is_email_only = get_own_schedule(ctx)
    rows: tuple[tuple[LazyText, LazyText], ...] = (
        (Text("Notifications"), format_frequency(schedule, is_email_only=is_email_only)),
        (
            Text("Quiet days"),
            format_quiet_days(schedule) if schedule.quiet_weekdays else Text("none", context="days"),
        ),
    )
    if states := describe_own_states(ctx):
        rows += ((Text("Delivery"), join_lines(*states)),)
    locale_line = Text(
        "{language_label} {language}. {zone_label} {zone}",
        language_label=Bold(Text("Language:")),
        language=get_native_language_name(negotiate_language(ctx.locale.language)),
        zone_label=Bold(Text("Time zone:")),
        zone=TimezoneCity(ctx.locale.timezone),
    )
    platforms = join_and(*dict.fromkeys(account.platform.capitalize() for account in accounts))
    buttons = [
        button_for(Text("Change settings"), UpdatePersonalSettings, open_form=True),
        button_for(Text("Link another account"), LinkAccount),
    ]
    if len(accounts) > 1:
        buttons.append(button_for(Text("Unlink account"), UnlinkAccount))
    more = [button_for(Text("My data"), ShowPrivacySummary), button_for(Text("API tokens"), ListTokens)]
    if ctx.membership_or_none is not None:
        more += filter(make_button_filter(ctx), [button_for(Text("Leave group"), LeaveGroup, ctx.group.id)])
    return Reply(
        (
            Heading(Text("Settings")),
            FieldList(rows),
            Paragraph(locale_line),
            FieldList(((Text("Linked accounts"), Text("{names}", names=platforms)),)),
            ButtonRow(tuple(buttons)),
            make_command_menu(Text("More"), more),
            *render_recent_deliveries(ctx),
        )
    )


def format_frequency(schedule: NotificationSchedule, *, is_email_only: bool) -> Text:
    """Describe how often a person is notified."""
    hour = f"{schedule.hour}:00"
    match schedule.frequency:
        case NotificationFrequency.IMMEDIATE:
            return Text("immediately, except on quiet days")
        case NotificationFrequency.DAILY:
            return Text("once a day at {hour}", hour=hour)
        case NotificationFrequency.WEEKLY:
            return Text("once a week at {hour}", hour=hour)
        case NotificationFrequency.CHANNEL_ONLY:
            return Text("no emails") if is_email_only else Text("in the channel only")
        case NotificationFrequency.OFF:
            return Text("no emails") if is_email_only else Text("no notifications")


def format_quiet_days(schedule: NotificationSchedule) -> Text:
    """List the days on which a person is not notified."""
    names = [name for number, (_, name) in enumerate(WEEKDAY_LABELS) if number in schedule.quiet_weekdays]
    return Text("{days}", days=join_and(*names))


def _relabel_channel_choice(field: FormField) -> FormField:
    """Label the choice "only in the channel" as "No emails", because members by email have no channel."""
    choices = (
        replace(choice, label=Text("No emails")) if choice.value == NotificationFrequency.CHANNEL_ONLY else choice
        for choice in field.choices
        if choice.value != NotificationFrequency.OFF or choice.value == field.value
    )
    return replace(field, choices=tuple(choices))
