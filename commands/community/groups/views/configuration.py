"""Rendering of a group's settings, modules, channels and holidays."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime
from functools import partial
from typing import Final

from bot.addresses import ChannelRef
from bot.blocks import Block, Button, ButtonRow, FieldList, Heading, Paragraph, StatusLine, Tone
from bot.contracts.interactions import Reply
from bot.contracts.platform_info import OptionalPermission, PlatformInfo
from bot.dates.series import Breaks, describe_breaks
from bot.domain.members import GroupProfile, JoinPolicy, SpeakerOrder
from bot.framework.calls import SELECTED, button_for, select_for, undo_buttons_for
from bot.framework.modules import Module
from bot.framework.series import format_days_argument, format_removal_label
from bot.framework.summaries import GroupSeries
from bot.framework.undo import UNDO_BUTTON
from bot.framework.undo_marks import UndoGuard
from bot.i18n import Bold, LazyText, Plural, ShortDay, Text, TimezoneCity, join_and, verbatim_text
from bot.i18n.languages import get_native_language_name
from bot.rendering.phrases import join_facts, join_lines, join_sentences, with_label
from commands.community.groups import domain
from commands.community.groups.commands import ChannelChangeChoice, ManageChannels, ResumeGroup, UpdateGroupSettings
from commands.community.groups.domain import GroupChannel, HolidayUpdate, SettingsChange

MAX_LISTED_SERIES: Final = 12
JOIN_POLICY_LABELS = {
    JoinPolicy.OPEN: Text("anyone in the channel can join"),
    JoinPolicy.APPROVED: Text("joining requires a coordinator’s approval"),
    JoinPolicy.EVERYBODY: Text("anyone can join, including from the web"),
    JoinPolicy.ROLES: Text("only people with a chat role linked to this group can join"),
}
JOIN_POLICY_LABELS_WITH_SEATS = {
    JoinPolicy.OPEN: Text("anyone in the channel can observe, and a vote needs a coordinator’s approval"),
    JoinPolicy.EVERYBODY: Text("anyone can observe, including from the web, and a vote needs a coordinator’s approval"),
    JoinPolicy.ROLES: Text("people with a chat role linked to this group can join, with a coordinator’s approval"),
}
VOTES_NEED_APPROVAL: Final = Text("Votes belong to organisations, so joining with a vote still needs approval.")
_SETTING_LABELS: Final = {
    "name": Text("Name"),
    "zone": Text("Time zone"),
    "language": Text("Language"),
    "joining": Text("Who can join"),
    "speakers": Text("Speaking order"),
    "about": Text("About"),
    "checklist": Text("Checklist"),
}
_SPEAKER_ORDER_LABELS: Final = {
    SpeakerOrder.FAIR: Text("first-time speakers first"),
    SpeakerOrder.FIRST_COME: Text("first come, first served"),
}


def render_group_settings(group: GroupProfile) -> Reply:
    """Render a group's language, time zone and public page, with buttons to change them."""
    timezone = Text("{label} {zone}", label=Bold(Text("Time zone:")), zone=TimezoneCity(group.timezone))
    rows = (
        (
            Text("Language"),
            Text("{language}. {zone}", language=get_native_language_name(group.language), zone=timezone),
        ),
        (Text("Public page"), _format_public_page(group.slug, group.public_from)),
    )
    change_button = button_for(Text("Change settings"), UpdateGroupSettings, group.id, open_form=True)
    is_public = group.public_from is not None
    publish_button = button_for(
        Text("Public page"), partial(UpdateGroupSettings, public=not is_public), group.id, open_form=is_public
    )
    return Reply((Heading(Text("Group settings")), FieldList(rows), ButtonRow((change_button, publish_button))))


def render_saved_settings(group: GroupProfile, change: SettingsChange) -> Reply:
    """Render the label and new value of each setting that was changed."""
    rows = [(_SETTING_LABELS[name], _format_setting(name, new)) for name, (new, _) in change.values.items()]
    if change.stakeholder_plan is not None:
        names = [stakeholder.name for stakeholder in change.stakeholder_plan.resulting_stakeholders]
        listed = Text("{names}", names=join_and(*names)) if names else Text("none", context="groups")
        rows.append((Text("Stakeholder groups"), listed))
    if change.page is not None:
        rows.append((Text("Public page"), _format_public_page(*change.page)))
    is_private = change.has_only_values and change.values.keys() == {"checklist"}  # Members rely on the others.
    lines = [Text("{label}: {value}", label=label, value=value) for label, value in rows]
    return Reply.from_parts(
        StatusLine(Text("Saved:"), join_facts(lines)),
        (StatusLine(None, effect, Tone.WARNING) for effect in change.effects),
        ButtonRow(
            [UNDO_BUTTON if is_private else button_for(Text("Edit"), UpdateGroupSettings, group.id, open_form=True)]
        ),
    )


def format_timezone_change(entries: Sequence[GroupSeries]) -> list[LazyText]:
    """Name the series that a new time zone has moved, and those that stay behind."""
    texts: list[LazyText] = []
    if moved := [entry.label for entry in entries if entry.series.follows_timezone]:
        texts.append(
            Text(
                "These series now follow the new time zone: {series}. Open polls and one-off dates have not moved.",
                series=join_and(*moved),
            )
        )
    kept = [
        Text("{name} ({zone})", name=entry.label, zone=TimezoneCity(timezone))
        for entry in entries
        if (timezone := entry.series.recurrence.parsed_rule.timezone)
    ]
    if kept:
        texts.append(
            Text(
                "These series keep their own time zone: {series}. To move one, enter its day and time again.",
                series=join_and(*kept),
            )
        )
    return texts


def _format_setting(name: str, value: str) -> LazyText:
    match name:
        case "zone":
            return Text("{city}", city=TimezoneCity(value))
        case "language":
            return verbatim_text(get_native_language_name(value))
        case "joining":
            return JOIN_POLICY_LABELS[JoinPolicy(value)]
        case "speakers":
            return _SPEAKER_ORDER_LABELS[SpeakerOrder(value)]
        case "checklist":
            return Text("shown until it is complete") if value == "yes" else Text("hidden", context="checklist")
        case _:
            return verbatim_text(value) if value else Text("None", context="setting")


def _format_public_page(address: str, public_from: datetime | None) -> Text:
    if public_from is None:
        return Text("none", context="public page")
    return Text("{address}, public from {day}", address=address, day=ShortDay(public_from))


def format_public_page_notice(public_from: datetime) -> Text:
    """Return the sentence which says from when a group's work is public."""
    return Text(
        "From {day}, anyone on the web will be able to read this group’s decisions, polls, action items and meetings.",
        day=ShortDay(public_from),
    )


def format_module_changes(modules: Mapping[str, Module], on: Collection[str], off: Collection[str]) -> LazyText:
    """Say which of the installed modules were switched on, and which off."""
    lines: list[LazyText] = []
    if titles := [Bold(module.title) for name, module in modules.items() if name in on]:
        lines.append(
            Plural(
                "The module {titles} is now switched on.",
                "The modules {titles} are now switched on.",
                n=len(titles),
                titles=join_and(*titles),
            )
        )
    if titles := [Bold(module.title) for name, module in modules.items() if name in off]:
        lines.append(
            Plural(
                "The module {titles} is now switched off. Its records are kept.",
                "The modules {titles} are now switched off. Their records are kept.",
                n=len(titles),
                titles=join_and(*titles),
            )
        )
    return join_sentences(*lines)


# Channels


def render_channel_list(
    group: GroupProfile,
    channels: Sequence[GroupChannel],
    *,
    can_add_channel: bool,
    can_add_mailing_list: bool,
    is_coordinator: bool,
) -> Reply:
    """Render a group's channels, with controls to add or remove one. An administrator may remove the last."""
    blocks: list[Block] = [Heading(Text("Channels"))]
    if channels:
        blocks.append(Paragraph(Text("{channels}", channels=join_and(*(channel.label for channel in channels)))))
        blocks.append(Paragraph(Text("Polls and results are posted in each of these channels.")))
    else:
        blocks.append(
            Paragraph(
                Text("Members receive emails individually. Polls and results can also be sent to a mailing list.")
            )
        )
    buttons = (
        [button_for(Text("Add this channel"), partial(ManageChannels, change=ChannelChangeChoice.ADD), group.id)]
        if can_add_channel
        else []
    )
    if can_add_mailing_list:
        buttons.append(
            button_for(
                Text("Add a mailing list"),
                partial(ManageChannels, change=ChannelChangeChoice.ADD),
                group.id,
                open_form=True,
            )
        )
    blocks.append(ButtonRow(buttons))
    removable = [
        channel
        for channel in channels
        if not is_coordinator or domain.can_remove_channel(group, channel.channel_ref, len(channels))
    ]
    if options := tuple((channel.label, channel.button_key) for channel in removable):
        remove = partial(ManageChannels, change=ChannelChangeChoice.REMOVE, channel=SELECTED)
        blocks.append(select_for(Text("Remove a channel"), remove, group.id, options))
    return Reply.from_parts(blocks)


def render_channel_added(group: GroupProfile, platform_info: PlatformInfo) -> Reply:
    """Confirm that the current channel was added."""
    added = Text(
        "{added} this channel. Polls from {group} will also be posted here.",
        added=Bold(Text("Added:")),
        group=group.name,
    )
    return Reply((Paragraph(added), *render_missing_bot_permissions(platform_info)))


def render_channel_removed(
    group: GroupProfile, channel: GroupChannel, here: ChannelRef, *, is_coordinator: bool
) -> Reply:
    """Confirm that a channel was removed. Only a coordinator who is in that channel can undo it."""
    if not is_coordinator:
        return Reply.from_text(Text("{group} no longer uses {channel}.", group=group.name, channel=channel.label))
    add = partial(ManageChannels, change=ChannelChangeChoice.ADD)
    undo = undo_buttons_for(add, group.id, UndoGuard.SETTING) if channel.channel_ref == here else ()
    return Reply.from_text(Text("{removed} {channel}", removed=Bold(Text("Removed:")), channel=channel.label), *undo)


def render_list_consent_requested(address: str) -> Reply:
    """Confirm that a mailing list was asked for consent."""
    text = Text(
        "A confirmation request has been sent to {address}. A coordinator must open its link.",
        address=address,
    )
    return Reply.from_text(text)


def render_mailing_list_added(group: GroupProfile, address: str) -> Reply:
    """Confirm that a mailing list was added."""
    added = Text(
        "{added} {address}. Polls from {group} will also be sent to this address.",
        added=Bold(Text("Added:")),
        address=address,
        group=group.name,
    )
    return Reply.from_text(added)


def render_missing_bot_permissions(platform_info: PlatformInfo) -> tuple[Block, ...]:
    """Render a warning that names the permissions that the bot lacks in the channel, if there are any."""
    if platform_info.channel.missing_post_permission:
        text: LazyText = Text(
            "Convenor cannot post in this channel yet. Grant it these permissions: {permissions}.",
            permissions=platform_info.channel.missing_post_permission,
        )
    elif platform_info.channel.missing_optional_permissions:
        text = format_missing_permissions(platform_info.channel.missing_optional_permissions)
    elif not platform_info.channel.can_pin:
        text = Text("To pin the group’s overview in this channel, give Convenor permission to pin messages.")
    else:
        return ()
    return (StatusLine(None, text, Tone.WARNING),)


def format_missing_permissions(permissions: Iterable[OptionalPermission]) -> LazyText:
    """Format a request for permissions, with a line for each that says what happens without it."""
    return join_lines(
        Text("Convenor is missing some permissions in this channel. A server administrator can grant them."),
        *(with_label(Text("{label}:", label=permission.name), permission.consequence) for permission in permissions),
    )


# Holidays


def render_holiday_update(group: GroupProfile, update: HolidayUpdate) -> Reply:
    """Confirm a change of holidays, and warn of the dates that it affects."""
    headline, *effects = update.effects
    warnings = (StatusLine(None, effect, Tone.WARNING) for effect in effects)
    buttons = [UNDO_BUTTON, *make_holiday_removal_buttons(group, update.remaining)]
    return Reply.from_parts(headline, warnings, update.delivery, ButtonRow(buttons))


def format_holiday_change(days: Breaks, *, is_added: bool) -> Text:
    """Tell members that some days have become holidays, or no longer are."""
    period = describe_breaks(days)
    if is_added:
        return Text("The group is on holiday {period}. Everything that repeats is paused.", period=period)
    return Text("The group’s holiday {period} has been called off. The usual dates apply again.", period=period)


def format_affected_dates(series: Iterable[LazyText], *, is_added: bool) -> list[LazyText]:
    """Say which dates a change of holidays drops or restores, if any, given a line for each series."""
    lines = list(series)
    if len(lines) > MAX_LISTED_SERIES:
        hidden = len(lines) - MAX_LISTED_SERIES
        lines[MAX_LISTED_SERIES:] = [Plural("{n} more series is affected.", "{n} more series are affected.", n=hidden)]
    heading = Text("These dates are dropped:") if is_added else Text("These dates apply again:")
    return [join_lines(heading, *lines)] if lines else []


def format_holidays(holidays: Breaks) -> Text:
    """Say whether and when the group's series are paused."""
    if not holidays:
        return Text("The group has no holiday pause. Every series follows its own schedule.")
    return Text("Everything that repeats in the group is paused {period}.", period=describe_breaks(holidays))


def make_holiday_removal_buttons(group: GroupProfile, holidays: Breaks) -> list[Button]:
    """Make a button for each holiday that removes it."""
    return [
        button_for(format_removal_label(days), partial(ResumeGroup, days=format_days_argument(days)), group.id)
        for days in holidays
    ]
