"""Settings of a person: how often and when we write to them, in which language, by which clock."""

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
    if command == Settings():
        return _page(ctx)
    language, zone = command.language, command.zone
    from_window = ctx.request.source is RequestSource.FORM
    if from_window:  # It is filled in: what was left as it is was not chosen.
        language = None if language == negotiate_language(ctx.locale.language) else language
        zone = None if zone == ctx.locale.zone else zone
    person_id = ctx.tx.person_of(ctx.account, ctx.person.name, ctx.now)
    saved: list[LazyText] = []
    box = _mailbox(ctx, person_id)
    wanted = (
        _with_rhythm(ctx, command, box)
        if command.messages or command.at or command.quiet or from_window
        else box
    )
    person = ctx.person
    require_change(
        (box, person.language, person.zone),
        (wanted, person.language if language is None else language, person.zone if zone is None else zone),
    )
    if wanted is not box:
        notifications.store_mailbox(ctx.tx, wanted)
        saved.append(_frequency_words(_mailbox(ctx, person_id)))
        if command.quiet:
            saved.append(Text("quiet days: {days}", days=_days_words(wanted.rhythm)))
    if language is not None:
        people.get_row(ctx.tx, person_id).language = language
        saved.append(verbatim(get_native_name(negotiate_language(language or ctx.locale.language))))
    if zone is not None:
        people.get_row(ctx.tx, person_id).zone = zone
        reads = resolve_locale(replace(ctx.person, zone=zone), ctx.group_or_none, known=ctx.request.known)
        saved.append(Text("{city}", city=TimezoneCity(reads.zone)))
    delivery_log.wake(ctx.tx, person_id, ctx.now)
    what, *others = saved
    for other in others:
        what = Text("{what}, {other}", what=what, other=other)
    reply = Reply((StatusLine(Text("Saved:"), Text("{what}.", what=what)),))
    return replace(reply, reader=replace(ctx.locale, language=language)) if language else reply


def profile_seen(ctx: CommandContext[UnitOfWork], event: ProfileSeen) -> None:
    """Keeps what the platform says of somebody whom we know."""
    tx, account, known = ctx.tx, event.account, ctx.request.known
    person_id = people.find_person_id(tx, account)
    if person_id is None or (person := people.find_person(tx, person_id)) is None:
        return
    if is_renamed(account, person, known):
        memberships.rename(tx, account, person_id, person.name, known.name)
    locale, zone = heard(account, person, known)
    if (locale, zone) != (person.heard_locale, person.heard_zone):
        people.hear(tx, person_id, locale, zone)
    if zone != person.heard_zone:
        delivery_log.wake(tx, person_id, ctx.now)


def _with_rhythm(
    ctx: CommandContext[UnitOfWork], command: Settings, box: NotificationSettings
) -> NotificationSettings:
    """When they get messages. A form also says that no day is quiet; a typed line leaves out what stays."""
    days = frozenset(map(_DAYS.index, command.quiet))
    rhythm = replace(
        box.rhythm,
        often=command.messages or box.rhythm.often,
        hour=int(command.at) if command.at else box.rhythm.hour,
        quiet=days if days or ctx.request.source is RequestSource.FORM else box.rhythm.quiet,
    )
    return replace(box, rhythm=rhythm, chosen=True, invited=True, refused_at=None)


def _mailbox(ctx: CommandContext[UnitOfWork], person_id: int | None) -> NotificationSettings:
    """Theirs, or the usual one for somebody who has chosen nothing yet."""
    account = ctx.account  # Raises Refusal for the public.
    box = None if person_id is None else notifications.find_settings(ctx.tx, person_id)
    return box or NotificationSettings(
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


# What is shown


def _page(ctx: CommandContext[UnitOfWork]) -> Reply:
    person_id = ctx.person.id
    accounts = [ctx.account] if person_id is None else linking.list_accounts(ctx.tx, person_id)
    box = _mailbox(ctx, person_id)
    rhythm = box.rhythm
    lines = (
        (Text("Messages from me"), _frequency_words(box)),
        (Text("Quiet days"), _days_words(rhythm) if rhythm.quiet else Text("none", context="days")),
    )
    own = Text(
        "{language_label} {language}. {zone_label} {zone}",
        language_label=Bold(Text("Language:")),
        language=get_native_name(negotiate_language(ctx.locale.language)),
        zone_label=Bold(Text("Time zone:")),
        zone=TimezoneCity(ctx.locale.zone),
    )
    names = join_and(*dict.fromkeys(account.platform.capitalize() for account in accounts))
    buttons = [
        Button(Text("Change settings"), Settings.path, (("window", "yes"),)),
        Button(Text("Use another account"), "member link"),
    ]
    if len(accounts) > 1:
        buttons.append(Button(Text("Remove account"), "member unlink"))
    return Reply(
        (
            Heading(Text("Settings")),
            FieldList(lines),
            Paragraph(own),
            FieldList(((Text("Accounts"), Text("{names}", names=names)),)),
            ButtonRow(tuple(buttons)),
            *render_latest(ctx),
        )
    )


def _frequency_words(box: NotificationSettings) -> Text:
    rhythm = box.rhythm
    hour = f"{rhythm.hour}:00"
    match rhythm.often:
        case NotificationFrequency.DAILY:
            return Text("once a day, {hour}", hour=hour)
        case NotificationFrequency.WEEKLY:
            return Text("once a week, {hour}", hour=hour)
        case NotificationFrequency.CHANNEL:
            return Text("No e-mails") if box.by_mail else Text("only in the channel")


def _days_words(rhythm: NotificationSchedule) -> Text:
    named = [name for number, (_, name) in enumerate(WEEKDAYS) if number in rhythm.quiet]
    return Text("{days}", days=join_and(*named))


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Filled in with the settings as they are."""
    rhythm = _mailbox(ctx, ctx.person.id).rhythm
    quiet = join_list(day.value for number, day in enumerate(_DAYS) if number in rhythm.quiet)
    now = {"messages": rhythm.often.value, "at": str(rhythm.hour), "quiet": quiet}
    fields = (
        replace(each, value=each.value or now[each.name], required=each.name != "quiet")
        if each.name in now
        else filled(each, ctx.locale.language, ctx.locale.zone)
        for each in form.fields
    )
    form = replace(form, fields=tuple(fields))
    return form.map_fields(_without_channel) if _mailbox(ctx, ctx.person.id).by_mail else form


def _without_channel(field: FormField) -> FormField:
    """No channel names people who have only e-mail."""
    choices = (
        replace(each, label=Text("No e-mails")) if each.value == NotificationFrequency.CHANNEL else each
        for each in field.choices
    )
    return replace(field, choices=tuple(choices))
