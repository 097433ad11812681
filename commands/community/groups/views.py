"""Rendering of groups, their settings and their channels."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime
from functools import partial

from bot.addresses import ChannelRef
from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    FieldList,
    Heading,
    Paragraph,
    StatusLine,
)
from bot.contracts.interactions import OptionalPermission, PlatformInfo, Reply
from bot.domain.charters import Charter
from bot.domain.members import GroupProfile, GroupStatus, JoinPolicy
from bot.framework.calls import SELECTED, button_for, select_for, undo_buttons_for
from bot.framework.modules import Module
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Plural, ShortDay, Text, TimezoneCity, join_and, verbatim_text
from bot.i18n.catalog import get_native_language_name
from bot.rendering.phrases import format_charter_title, join_lines, with_label
from bot.rendering.role_labels import format_membership
from commands.action_items.commands import ListActionItems
from commands.community.groups.commands import (
    ChannelChangeChoice,
    CloseGroup,
    ListGroups,
    ManageChannels,
    ShowGroup,
    UpdateGroupSettings,
)
from commands.community.groups.domain import can_remove_channel
from commands.community.groups.models import Checklist
from commands.community.members.commands import JoinGroup, ListMembers
from commands.governance.charters.commands import ShowCharter
from commands.governance.decisions.commands import ListDecisions
from commands.polls.commands.viewing import ListPolls
from commands.rotation.commands import ShowRotation
from storage.groups.groups import JoinedGroup

MAX_LISTED_GROUPS = 25
"""The most options that a select menu can have on Discord."""
JOIN_POLICY_LABELS = {
    JoinPolicy.OPEN: Text("anyone in the channel can join"),
    JoinPolicy.APPROVED: Text("joining requires a coordinator’s approval"),
    JoinPolicy.EVERYBODY: Text("anyone can join, including from the web"),
    JoinPolicy.ROLES: Text("only people with a chat role linked to this group can join"),
}


def render_group_created(
    group: GroupProfile, platform_info: PlatformInfo, voter_count: int | None, checklist: Checklist | None
) -> Reply:
    """Render the reply to creating a group.

    `voter_count` is the number of eligible voters if membership follows platform roles, and otherwise None.
    """
    ready = Bold(Text("{group} has been created.", group=group.name))
    timezone = TimezoneCity(group.timezone)
    language = get_native_language_name(group.language)
    buttons = [item.button for item in checklist.items] if checklist else []
    summary: LazyText = Text("{notice} Anyone in this channel can now join.", notice=ready)
    if voter_count is not None:
        summary = Plural("{notice} {n} person can vote.", "{notice} {n} people can vote.", notice=ready, n=voter_count)
    return Reply.from_parts(
        summary,
        Text("Time zone: {zone}. Language: {language}.", zone=timezone, language=language),
        *render_missing_bot_permissions(platform_info),
        _format_checklist(checklist) if checklist else None,
        ButtonRow((*buttons, *undo_buttons_for(CloseGroup, group.id))),
    )


def _format_checklist(checklist: Checklist) -> LazyText:
    lines = [Text("{name} ({note})", name=Bold(Text("Get started")), note=checklist.progress_label)]
    for item in checklist.items:
        task = Text("{label}: {value}", label=Bold(item.title), value=item.description)
        lines.append(Text("✓ {task}", task=task) if item.is_done else Text("○ {task}", task=task))
    return join_lines(*lines)


def render_missing_bot_permissions(platform_info: PlatformInfo) -> tuple[Block, ...]:
    """Render a warning that names the permissions that the bot lacks in the channel, if there are any."""
    if platform_info.missing_post_permission:
        text = Text(
            "Convenor cannot post in this channel yet. Grant it these permissions: {permissions}.",
            permissions=platform_info.missing_post_permission,
        )
        return (Paragraph(text),)
    if platform_info.missing_optional_permissions:
        return (Paragraph(format_missing_permissions(platform_info.missing_optional_permissions)),)
    if not platform_info.can_pin:
        return (
            Paragraph(Text("To pin the group’s overview in this channel, give Convenor permission to pin messages.")),
        )
    return ()


def format_missing_permissions(permissions: Iterable[OptionalPermission]) -> LazyText:
    """Format a request for permissions, with a line for each that says what happens without it."""
    return join_lines(
        Text("Convenor is missing some permissions in this channel. A server administrator can grant them."),
        *(with_label(Text("{label}:", label=permission.name), permission.consequence) for permission in permissions),
    )


# One group


def render_group(
    group: GroupProfile,
    description: str,
    summary_lines: Sequence[LazyText],
    overview: Sequence[Block],
    *,
    can_join: bool,
) -> Reply:
    """Render the overview of a group, for members and non-members.

    `summary_lines` say how the group decides and what is open. They are omitted for a closed group.
    `overview` is what members see in addition, and has its own buttons for the lists.
    """
    blocks: list[Block] = [Heading(verbatim_text(group.name))]
    if description:
        blocks.append(Paragraph(verbatim_text(description)))
    if group.status is GroupStatus.CLOSED:
        blocks.append(StatusLine(Text("Closed."), Text("The group’s records remain available.")))
    else:
        blocks += map(Paragraph, summary_lines)
        if can_join:
            blocks.append(ButtonRow((button_for(Text("Join"), JoinGroup, group.id),)))
    work_buttons = (
        button_for(Text("View polls"), ListPolls, group.id),
        button_for(Text("View action items"), ListActionItems, group.id),
        button_for(Text("Decisions"), ListDecisions, group.id),
        button_for(Text("Facilitator rotation"), ShowRotation, group.id),
    )
    other_buttons = (
        button_for(Text("Members"), ListMembers, group.id),
        button_for(Text("Decision rules"), ShowCharter, group.id),
        button_for(Text("All groups"), ListGroups),
    )
    return Reply((*blocks, *(overview or (ButtonRow(work_buttons),)), ButtonRow(other_buttons)))


def format_decision_method(member_count: int, charter: Charter) -> LazyText:
    """Say how many members the group has, and name its decision rules."""
    return Plural(
        "The group has {n} member and uses the “{rules}” decision rules.",
        "The group has {n} members and uses the “{rules}” decision rules.",
        n=member_count,
        rules=format_charter_title(charter),
    )


# All groups


def render_group_list(own_groups: Sequence[JoinedGroup], public_groups: Sequence[GroupProfile]) -> tuple[Block, ...]:
    """Render the caller's groups and one page of public groups, with a menu to open them."""
    blocks: list[Block] = []
    if own_groups:
        rows = tuple(
            (verbatim_text(group.group_name), _format_own_status(group)) for group in own_groups[:MAX_LISTED_GROUPS]
        )
        blocks += [Heading(Text("Your groups")), FieldList(rows)]
    else:
        blocks.append(Paragraph(Text("You are not a member of any group yet.")))
    if public_groups:
        label = Bold(Text("Public groups:"))
        names = join_and(*(group.name for group in public_groups))
        blocks.append(Paragraph(Text("{label} {groups}", label=label, groups=names)))
    options = [
        *((verbatim_text(group.group_name), str(group.group_id)) for group in own_groups),
        *((verbatim_text(group.name), str(group.id)) for group in public_groups),
    ]
    if options:
        blocks.append(select_for(Text("Choose a group"), ShowGroup, SELECTED, options[:MAX_LISTED_GROUPS]))
    return tuple(blocks)


def _format_own_status(group: JoinedGroup) -> LazyText:
    if group.group_status is GroupStatus.CLOSED:
        return Text("closed", context="group")
    return format_membership(group.stakeholder, group.role, pending=group.is_pending_approval)


# Settings


def render_group_settings(group: GroupProfile, seat_limits: LazyText | None) -> Reply:
    """Render a group's language, time zone, public page and seat limits, with buttons to change them."""
    timezone = Text("{label} {zone}", label=Bold(Text("Time zone:")), zone=TimezoneCity(group.timezone))
    visibility: LazyText = Text("none", context="public page")
    if group.public_from is not None:
        visibility = Text("{address}, public from {day}", address=group.slug, day=ShortDay(group.public_from))
    rows = (
        (
            Text("Language"),
            Text("{language}. {zone}", language=get_native_language_name(group.language), zone=timezone),
        ),
        (Text("Public page"), visibility),
        *(((Text("Seats"), seat_limits),) if seat_limits else ()),
    )
    change_button = button_for(Text("Change settings"), UpdateGroupSettings, group.id, open_form=True)
    is_public = group.public_from is not None
    publish_button = button_for(
        Text("Public page"), partial(UpdateGroupSettings, public=not is_public), group.id, open_form=is_public
    )
    return Reply((Heading(Text("Group settings")), FieldList(rows), ButtonRow((change_button, publish_button))))


def render_saved_settings(rows: Iterable[tuple[LazyText, LazyText]], undo_buttons: Sequence[Button]) -> Reply:
    """Render the label and new value of each setting that was changed."""
    lines = [Text("{label}: {value}", label=label, value=value) for label, value in rows]
    return Reply.from_parts(StatusLine(Text("Saved:"), join_lines(*lines)), ButtonRow(undo_buttons))


# Channels


@frozen
class GroupChannel:
    """A channel of a group, as it is shown in lists and menus."""

    channel_ref: ChannelRef
    name: str
    """The channel's name on its platform when it was added. It may be empty."""
    button_key: str
    """The identifier used in buttons, because an address may be too long for a payload."""

    @property
    def label(self) -> Text:
        """The display name, such as "#wsis (Slack)", or the address of a mailing list."""
        if self.channel_ref.is_mailing_list:
            return verbatim_text(self.channel_ref.channel)
        name = verbatim_text(f"#{self.name}") if self.name else Text("{channel}", channel=self.channel_ref)
        return Text("{channel} ({platform})", channel=name, platform=self.channel_ref.platform.capitalize())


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
        if not is_coordinator or can_remove_channel(group, channel.channel_ref, len(channels))
    ]
    if options := tuple((channel.label, channel.button_key) for channel in removable):
        remove = partial(ManageChannels, change=ChannelChangeChoice.REMOVE, channel=SELECTED)
        blocks.append(select_for(Text("Remove a channel"), remove, group.id, options))
    return Reply.from_parts(blocks)


# Notices


def format_closed_notice(group: GroupProfile) -> Text:
    """Return the sentence which says that a group is closed."""
    closed = Bold(Text("{group} has been closed.", group=group.name))
    return Text("{closed} Its records remain available.", closed=closed)


def format_public_page_notice(public_from: datetime) -> Text:
    """Return the sentence which says from when a group's work is public."""
    return Text(
        "From {day}, anyone on the web will be able to read this group’s decisions, polls and action items.",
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
    return join_lines(*lines)
