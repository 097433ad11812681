"""Rendering of groups, their settings and their channels."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

from bot.addresses import ChannelRef
from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    ButtonStyle,
    FieldList,
    Heading,
    Paragraph,
    Select,
    SelectOption,
    StatusLine,
    make_button,
)
from bot.framework.buttons import make_inverse_buttons
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Plural, ShortDay, Text, TimezoneCity, join_and, verbatim
from bot.i18n.catalog import get_native_name
from bot.models.charters import Charter
from bot.models.interactions import PlatformInfo, Reply
from bot.models.members import Group, GroupStatus
from bot.rendering.phrases import join_lines, rules_name, with_badge
from bot.rendering.role_labels import seat_words
from storage.groups.groups import JoinedGroup

MOST_GROUPS = 25
"""The most options that a select menu can have on Discord."""


def created(group: Group, known: PlatformInfo, people: int | None) -> Reply:
    """Render the reply to creating a group.

    `voter_count` is the number of eligible voters if membership follows platform roles, and otherwise None.
    """
    ready, group_payload = Bold(Text("{group} is ready.", group=group.name)), group.mark
    timezone, language = TimezoneCity(group.zone), get_native_name(group.language)
    buttons = (
        Button(Text("Ask a first question"), "poll open", group_payload, ButtonStyle.PRIMARY),
        Button(Text("Add people"), "member add", group_payload),
        *make_inverse_buttons("group close", *group_payload),
    )
    summary: LazyText = Text("{ready} Everybody here can join now.", ready=ready)
    if people is not None:
        summary = Plural(
            "{ready} {n} person can vote.", "{ready} {n} people can vote.", ready=ready, n=people
        )
    return Reply(
        (
            Paragraph(summary),
            Paragraph(Text("Time zone: {zone}. Language: {language}.", zone=timezone, language=language)),
            *not_allowed_here(known),
            ButtonRow(buttons),
        )
    )


def not_allowed_here(known: PlatformInfo) -> tuple[Block, ...]:
    """Render a warning if the bot cannot post or pin messages in the channel."""
    if known.lacks:
        text = Text("I cannot write in this channel yet. Allow me: {permissions}.", permissions=known.lacks)
        return (Paragraph(text),)
    if not known.may_pin:
        return (Paragraph(Text("To pin the card of the group, allow Convenor to pin messages.")),)
    return ()


# One group


def group(shown: Group, about: str, facts: Sequence[LazyText], *, joins: bool) -> Reply:
    """Render the overview of a group, for members and non-members.

    `summary_lines` say how the group decides and what is open. They are omitted for a closed group.
    """
    blocks: list[Block] = [Heading(verbatim(shown.name))]
    if about:
        blocks.append(Paragraph(verbatim(about)))
    if shown.stage is GroupStatus.CLOSED:
        blocks.append(StatusLine(Text("Closed."), Text("Its record can still be read.")))
    else:
        blocks += map(Paragraph, facts)
        if joins:
            blocks.append(ButtonRow((make_button(Text("Join"), "member join", shown.id),)))
    work_buttons = (
        make_button(Text("Show polls"), "poll list", shown.id),
        make_button(Text("Show actions"), "action list", shown.id),
        make_button(Text("Decisions"), "decision list", shown.id),
        make_button(Text("Who facilitates"), "rota next", shown.id),
    )
    other_buttons = (
        make_button(Text("Members"), "member list", shown.id),
        make_button(Text("How we decide"), "group charter", shown.id),
        make_button(Text("Balance"), "report balance", shown.id),
        Button(Text("All groups"), "group list"),
    )
    return Reply((*blocks, ButtonRow(work_buttons), ButtonRow(other_buttons)))


def unchecked(about: str) -> LazyText:
    """Mark a group's name or description as unverified, since any group can call itself "Board of ICANN"."""
    return with_badge(about, Text("name chosen by the group"))


def decides(members: int, rules: Charter) -> LazyText:
    """Return a sentence such as "12 members decide by simple majority"."""
    match rules.preset:
        case "majority":
            return Plural(
                "{n} member decides by simple majority.", "{n} members decide by simple majority.", n=members
            )
        case "consent":
            return Plural("{n} member decides by consent.", "{n} members decide by consent.", n=members)
        case "balanced":
            return Plural(
                "{n} member decides, with a majority in each stakeholder group.",
                "{n} members decide, with a majority in each stakeholder group.",
                n=members,
            )
        case _:
            return Plural(
                "{n} member decides by the rules “{rules}”.",
                "{n} members decide by the rules “{rules}”.",
                n=members,
                rules=rules_name(rules),
            )


# All groups


def groups(mine: Sequence[JoinedGroup], public: Sequence[Group]) -> tuple[Block, ...]:
    """Render the caller's groups and one page of public groups, with a menu to open them."""
    blocks: list[Block] = []
    if mine:
        rows = tuple((verbatim(group.name), _place(group)) for group in mine[:MOST_GROUPS])
        blocks += [Heading(Text("Your groups")), FieldList(rows)]
    else:
        blocks.append(Paragraph(Text("You are in no group yet.")))
    if public:
        label, names = Bold(Text("Public groups here:")), join_and(*(group.name for group in public))
        blocks.append(Paragraph(Text("{label} {groups}", label=label, groups=names)))
    options = [
        SelectOption(verbatim(group.name), str(group.id)) for section in (mine, public) for group in section
    ]
    if options:
        blocks.append(Select(Text("Show a group"), "group show", (), "group", tuple(options[:MOST_GROUPS])))
    return tuple(blocks)


def _place(one: JoinedGroup) -> LazyText:
    if one.stage is GroupStatus.CLOSED:
        return Text("closed", context="group")
    return seat_words(one.stakeholder, one.role, pending=one.pending)


# Settings


def settings(group: Group, places: LazyText | None) -> Reply:
    """Render a group's language, time zone, public page and seat limits, with buttons to change them."""
    timezone = Text("{label} {zone}", label=Bold(Text("Time zone:")), zone=TimezoneCity(group.zone))
    visibility: LazyText = Text("none", context="public page")
    if group.public_from is not None:
        visibility = Text("{address}, from {day}", address=group.address, day=ShortDay(group.public_from))
    rows = (
        (
            Text("Language"),
            Text("{language}. {zone}", language=get_native_name(group.language), zone=timezone),
        ),
        (Text("Public page"), visibility),
        *(((Text("Places"), places),) if places else ()),
    )
    change_button = make_button(Text("Change settings"), "group set", group.id, window="yes")
    toggle_arguments = {"public": "no", "window": "yes"} if group.public_from else {"public": "yes"}
    publish_button = make_button(Text("Public page"), "group set", group.id, **toggle_arguments)
    return Reply(
        (Heading(Text("Settings of the group")), FieldList(rows), ButtonRow((change_button, publish_button)))
    )


def changed(rows: Iterable[tuple[LazyText, LazyText]], undo: Sequence[Button]) -> Reply:
    """Render the label and new value of each setting that was changed."""
    lines = [Text("{label}: {value}", label=label, value=value) for label, value in rows]
    return Reply(
        (StatusLine(Text("Saved:"), join_lines(*lines)), *((ButtonRow(tuple(undo)),) if undo else ()))
    )


# Channels


@frozen
class Channel:
    """A channel of a group, as it is shown in lists and menus."""

    ref: ChannelRef
    name: str
    """The channel's name on its platform when it was added. It may be empty."""
    key: str
    """The identifier used in buttons, because an address may be too long for a payload."""

    @property
    def words(self) -> Text:
        """The display name, such as "#wsis (Slack)", or the address of a mailing list."""
        if self.ref.is_mailing_list:
            return verbatim(self.ref.channel)
        name = verbatim(f"#{self.name}") if self.name else Text("{channel}", channel=self.ref)
        return Text("{channel} ({platform})", channel=name, platform=self.ref.platform.capitalize())


def channels(group: Group, shown: Sequence[Channel], *, adds: bool, mails: bool) -> Reply:
    """Render a group's channels, with controls to add or remove one."""
    blocks: list[Block] = [Heading(Text("Channels"))]
    if shown:
        blocks.append(Paragraph(Text("{channels}", channels=join_and(*(channel.words for channel in shown)))))
        blocks.append(Paragraph(Text("Polls and results appear in each of them.")))
    else:
        blocks.append(
            Paragraph(
                Text("Each member gets their own e-mails. A mailing list can get polls and results, too.")
            )
        )
    buttons = [make_button(Text("Add this channel"), "group home", group.id, change="add")] if adds else []
    if mails:
        buttons.append(
            make_button(Text("Add a mailing list"), "group home", group.id, change="add", window="yes")
        )
    if buttons:
        blocks.append(ButtonRow(tuple(buttons)))
    if options := tuple(SelectOption(channel.words, channel.key) for channel in shown):
        remove_payload = (*group.mark, ("change", "remove"))
        blocks.append(Select(Text("Remove a channel"), "group home", remove_payload, "home", options))
    return Reply(tuple(blocks))


# Notices


def format_closed_notice(group: Group) -> Text:
    """Return the sentence which says that a group is closed."""
    closed = Bold(Text("{group} is closed.", group=group.name))
    return Text("{closed} Its record can still be read.", closed=closed)


def format_public_notice(since: datetime) -> Text:
    """Return the sentence which says from when a group's work is public."""
    return Text(
        "From {day}, everybody on the web can read your decisions, polls and actions.", day=ShortDay(since)
    )
