"""Personal settings: notification schedule, language and time zone."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.blocks import Button, ButtonRow, FieldList, Heading, Paragraph, StatusLine
from bot.errors import require_change
from bot.framework.context import CommandContext
from bot.framework.member_events import ProfileSeen
from bot.i18n import Bold, LazyText, Text, TimezoneCity, join_and, verbatim
from bot.i18n.catalog import get_native_name, negotiate_language
from bot.models.arguments import join_list
from bot.models.interactions import Form, FormField, Reply, RequestSource
from bot.models.members import heard, is_renamed, resolve_locale
from bot.models.notifications import NotificationFrequency, NotificationSchedule
from bot.parse.preferences import filled
from commands.general.account.commands import WEEKDAYS, Settings, Weekday
from commands.general.account.handlers.delivery_log import render_latest
from storage.account import delivery_log, linking, notifications
from storage.account.notifications import NotificationSettings
from storage.members import memberships, people
from storage.session import UnitOfWork

_DAYS = tuple(Weekday)


def settings(ctx: CommandContext[UnitOfWork], command: Settings) -> Reply:
    """Change the caller's notification schedule, language or time zone, or show them if no value is given.

    Raises:
        NothingChanged: All given values are the current ones.
    """
    if command == Settings():
        return _page(ctx)
    language, timezone = command.language, command.zone
    is_from_form = ctx.request.source is RequestSource.FORM
    if is_from_form:  # The form is prefilled, so an unchanged value is not an explicit choice.
        language = None if language == negotiate_language(ctx.locale.language) else language
        timezone = None if timezone == ctx.locale.zone else timezone
    person_id = ctx.tx.person_of(ctx.account, ctx.person.name, ctx.now)
    saved: list[LazyText] = []
    current = _mailbox(ctx, person_id)
    wanted = (
        _with_rhythm(ctx, command, current)
        if command.messages or command.at or command.quiet or is_from_form
        else current
    )
    person = ctx.person
    require_change(
        (current, person.language, person.zone),
        (
            wanted,
            person.language if language is None else language,
            person.zone if timezone is None else timezone,
        ),
    )
    if wanted is not current:
        notifications.store_mailbox(ctx.tx, wanted)
        saved.append(_frequency_words(_mailbox(ctx, person_id)))
        if command.quiet:
            saved.append(Text("quiet days: {days}", days=_days_words(wanted.rhythm)))
    if language is not None:
        people.get_row(ctx.tx, person_id).language = language
        saved.append(verbatim(get_native_name(negotiate_language(language or ctx.locale.language))))
    if timezone is not None:
        people.get_row(ctx.tx, person_id).zone = timezone
        locale = resolve_locale(
            replace(ctx.person, zone=timezone), ctx.group_or_none, known=ctx.request.known
        )
        saved.append(Text("{city}", city=TimezoneCity(locale.zone)))
    delivery_log.wake(ctx.tx, person_id, ctx.now)
    summary, *others = saved
    for other in others:
        summary = Text("{what}, {other}", what=summary, other=other)
    reply = Reply((StatusLine(Text("Saved:"), Text("{what}.", what=summary)),))
    return replace(reply, reader=replace(ctx.locale, language=language)) if language else reply


def profile_seen(ctx: CommandContext[UnitOfWork], event: ProfileSeen) -> None:
    """Store the name, locale and time zone that the platform reports for a known person."""
    tx, account, platform_info = ctx.tx, event.account, ctx.request.known
    person_id = people.find_person_id(tx, account)
    if person_id is None or (person := people.find_person(tx, person_id)) is None:
        return
    if is_renamed(account, person, platform_info):
        memberships.rename(tx, account, person_id, person.name, platform_info.name)
    locale, timezone = heard(account, person, platform_info)
    if (locale, timezone) != (person.heard_locale, person.heard_zone):
        people.hear(tx, person_id, locale, timezone)
    if timezone != person.heard_zone:
        delivery_log.wake(tx, person_id, ctx.now)


def _with_rhythm(
    ctx: CommandContext[UnitOfWork], command: Settings, box: NotificationSettings
) -> NotificationSettings:
    """Return the settings with the command's schedule.

    A form without quiet days clears them, whereas a typed command keeps whatever it omits.
    """
    days = frozenset(map(_DAYS.index, command.quiet))
    schedule = replace(
        box.rhythm,
        often=command.messages or box.rhythm.often,
        hour=int(command.at) if command.at else box.rhythm.hour,
        quiet=days if days or ctx.request.source is RequestSource.FORM else box.rhythm.quiet,
    )
    return replace(box, rhythm=schedule, chosen=True, invited=True, refused_at=None)


def _mailbox(ctx: CommandContext[UnitOfWork], person_id: int | None) -> NotificationSettings:
    """Return the person's notification settings, or the defaults if none are stored."""
    account = ctx.account  # This raises CommandError for an anonymous visitor.
    settings = None if person_id is None else notifications.find_settings(ctx.tx, person_id)
    return settings or NotificationSettings(
        person_id=person_id or 0,
        name=ctx.person.name,
        reader=ctx.locale,
        account=account,
        rhythm=NotificationSchedule(ctx.locale.zone),
        chosen=False,
        invited=False,
        told_at=None,
        refused_at=None,
        requires_opt_in=ctx.tx.capabilities.get(account).requires_opt_in,
    )


# Rendering


def _page(ctx: CommandContext[UnitOfWork]) -> Reply:
    person_id = ctx.person.id
    accounts = [ctx.account] if person_id is None else linking.list_accounts(ctx.tx, person_id)
    settings = _mailbox(ctx, person_id)
    schedule = settings.rhythm
    rows = (
        (Text("Messages from me"), _frequency_words(settings)),
        (Text("Quiet days"), _days_words(schedule) if schedule.quiet else Text("none", context="days")),
    )
    locale_line = Text(
        "{language_label} {language}. {zone_label} {zone}",
        language_label=Bold(Text("Language:")),
        language=get_native_name(negotiate_language(ctx.locale.language)),
        zone_label=Bold(Text("Time zone:")),
        zone=TimezoneCity(ctx.locale.zone),
    )
    platforms = join_and(*dict.fromkeys(account.platform.capitalize() for account in accounts))
    buttons = [
        Button(Text("Change settings"), Settings.path, (("window", "yes"),)),
        Button(Text("Use another account"), "member link"),
    ]
    if len(accounts) > 1:
        buttons.append(Button(Text("Remove account"), "member unlink"))
    return Reply(
        (
            Heading(Text("Settings")),
            FieldList(rows),
            Paragraph(locale_line),
            FieldList(((Text("Accounts"), Text("{names}", names=platforms)),)),
            ButtonRow(tuple(buttons)),
            *render_latest(ctx),
        )
    )


def _frequency_words(box: NotificationSettings) -> Text:
    schedule = box.rhythm
    hour = f"{schedule.hour}:00"
    match schedule.often:
        case NotificationFrequency.DAILY:
            return Text("once a day, {hour}", hour=hour)
        case NotificationFrequency.WEEKLY:
            return Text("once a week, {hour}", hour=hour)
        case NotificationFrequency.CHANNEL:
            return Text("No e-mails") if box.by_mail else Text("only in the channel")


def _days_words(rhythm: NotificationSchedule) -> Text:
    names = [name for number, (_, name) in enumerate(WEEKDAYS) if number in rhythm.quiet]
    return Text("{days}", days=join_and(*names))


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the caller's current settings."""
    schedule = _mailbox(ctx, ctx.person.id).rhythm
    quiet = join_list(day.value for number, day in enumerate(_DAYS) if number in schedule.quiet)
    current = {"messages": schedule.often.value, "at": str(schedule.hour), "quiet": quiet}
    fields = (
        replace(field, value=field.value or current[field.name], required=field.name != "quiet")
        if field.name in current
        else filled(field, ctx.locale.language, ctx.locale.zone)
        for field in form.fields
    )
    form = replace(form, fields=tuple(fields))
    return form.map_fields(_without_channel) if _mailbox(ctx, ctx.person.id).by_mail else form


def _without_channel(field: FormField) -> FormField:
    """Label the choice "only in the channel" as "No e-mails", because members by email have no channel."""
    choices = (
        replace(choice, label=Text("No e-mails")) if choice.value == NotificationFrequency.CHANNEL else choice
        for choice in field.choices
    )
    return replace(field, choices=tuple(choices))
