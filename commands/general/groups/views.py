"""What people see of groups: one as a whole, lists, settings."""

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
"""A menu on Discord has room for so many."""


def created(group: Group, known: PlatformInfo, people: int | None) -> Reply:
    """`known` says what we may do here. `people`: how many can vote, where that comes with a role."""
    name, mark = Bold(Text("{group} is ready.", group=group.name)), group.mark
    zone, language = TimezoneCity(group.zone), get_native_name(group.language)
    buttons = (
        Button(Text("Ask a first question"), "poll open", mark, ButtonStyle.PRIMARY),
        Button(Text("Add people"), "member add", mark),
        *make_inverse_buttons("group close", *mark),
    )
    who: LazyText = Text("{ready} Everybody here can join now.", ready=name)
    if people is not None:
        who = Plural("{ready} {n} person can vote.", "{ready} {n} people can vote.", ready=name, n=people)
    return Reply(
        (
            Paragraph(who),
            Paragraph(Text("Time zone: {zone}. Language: {language}.", zone=zone, language=language)),
            *not_allowed_here(known),
            ButtonRow(buttons),
        )
    )


def not_allowed_here(known: PlatformInfo) -> tuple[Block, ...]:
    """Where the platform says that nothing can be posted here, or that the group's card cannot be pinned."""
    if known.lacks:
        text = Text("I cannot write in this channel yet. Allow me: {permissions}.", permissions=known.lacks)
        return (Paragraph(text),)
    if not known.may_pin:
        return (Paragraph(Text("To pin the card of the group, allow Convenor to pin messages.")),)
    return ()


# One group


def group(shown: Group, about: str, facts: Sequence[LazyText], *, joins: bool) -> Reply:
    """The group, for members and others. `facts`: how it decides, and what is open. `joins`: the reader can join."""
    blocks: list[Block] = [Heading(verbatim(shown.name))]
    if about:
        blocks.append(Paragraph(verbatim(about)))
    if shown.stage is GroupStatus.CLOSED:
        blocks.append(StatusLine(Text("Closed."), Text("Its record can still be read.")))
    else:
        blocks += map(Paragraph, facts)
        if joins:
            blocks.append(ButtonRow((make_button(Text("Join"), "member join", shown.id),)))
    work = (
        make_button(Text("Show polls"), "poll list", shown.id),
        make_button(Text("Show actions"), "action list", shown.id),
        make_button(Text("Decisions"), "decision list", shown.id),
        make_button(Text("Who facilitates"), "rota next", shown.id),
    )
    more = (
        make_button(Text("Members"), "member list", shown.id),
        make_button(Text("How we decide"), "group charter", shown.id),
        make_button(Text("Balance"), "report balance", shown.id),
        Button(Text("All groups"), "group list"),
    )
    return Reply((*blocks, ButtonRow(work), ButtonRow(more)))


def unchecked(about: str) -> LazyText:
    """What a group says of itself, for the public. Any group can call itself "Board of ICANN"."""
    return with_badge(about, Text("name chosen by the group"))


def decides(members: int, rules: Charter) -> LazyText:
    """12 members decide by simple majority."""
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
    """Somebody's own groups, and one page of the public ones, with a menu to open them."""
    blocks: list[Block] = []
    if mine:
        rows = tuple((verbatim(one.name), _place(one)) for one in mine[:MOST_GROUPS])
        blocks += [Heading(Text("Your groups")), FieldList(rows)]
    else:
        blocks.append(Paragraph(Text("You are in no group yet.")))
    if public:
        label, names = Bold(Text("Public groups here:")), join_and(*(each.name for each in public))
        blocks.append(Paragraph(Text("{label} {groups}", label=label, groups=names)))
    options = [SelectOption(verbatim(each.name), str(each.id)) for some in (mine, public) for each in some]
    if options:
        blocks.append(Select(Text("Show a group"), "group show", (), "group", tuple(options[:MOST_GROUPS])))
    return tuple(blocks)


def _place(one: JoinedGroup) -> LazyText:
    if one.stage is GroupStatus.CLOSED:
        return Text("closed", context="group")
    return seat_words(one.stakeholder, one.role, pending=one.pending)


# Settings


def settings(group: Group, places: LazyText | None) -> Reply:
    zone = Text("{label} {zone}", label=Bold(Text("Time zone:")), zone=TimezoneCity(group.zone))
    public: LazyText = Text("none", context="public page")
    if group.public_from is not None:
        public = Text("{address}, from {day}", address=group.address, day=ShortDay(group.public_from))
    rows = (
        (Text("Language"), Text("{language}. {zone}", language=get_native_name(group.language), zone=zone)),
        (Text("Public page"), public),
        *(((Text("Places"), places),) if places else ()),
    )
    change = make_button(Text("Change settings"), "group set", group.id, window="yes")
    turned = {"public": "no", "window": "yes"} if group.public_from else {"public": "yes"}
    publish = make_button(Text("Public page"), "group set", group.id, **turned)
    return Reply((Heading(Text("Settings of the group")), FieldList(rows), ButtonRow((change, publish))))


def changed(rows: Iterable[tuple[LazyText, LazyText]], undo: Sequence[Button]) -> Reply:
    """What was changed, and what it is now."""
    settings = [Text("{label}: {value}", label=label, value=value) for label, value in rows]
    return Reply(
        (StatusLine(Text("Saved:"), join_lines(*settings)), *((ButtonRow(tuple(undo)),) if undo else ()))
    )


# Channels


@frozen
class Channel:
    """A channel of a group. `name` is what its platform called it when it was added; it may be empty."""

    ref: ChannelRef
    name: str
    key: str
    """What a button says, since an address may be too long for one."""

    @property
    def words(self) -> Text:
        """#wsis (Slack)"""
        if self.ref.is_mailing_list:
            return verbatim(self.ref.channel)
        name = verbatim(f"#{self.name}") if self.name else Text("{channel}", channel=self.ref)
        return Text("{channel} ({platform})", channel=name, platform=self.ref.platform.capitalize())


def channels(group: Group, shown: Sequence[Channel], *, adds: bool, mails: bool) -> Reply:
    """`adds`: the channel where we are could become one of them. `mails`: so could a mailing list."""
    blocks: list[Block] = [Heading(Text("Channels"))]
    if shown:
        blocks.append(Paragraph(Text("{channels}", channels=join_and(*(each.words for each in shown)))))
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
    if options := tuple(SelectOption(each.words, each.key) for each in shown):
        remove = (*group.mark, ("change", "remove"))
        blocks.append(Select(Text("Remove a channel"), "group home", remove, "home", options))
    return Reply(tuple(blocks))


# Notices


def format_closed_notice(group: Group) -> Text:
    closed = Bold(Text("{group} is closed.", group=group.name))
    return Text("{closed} Its record can still be read.", closed=closed)


def format_public_notice(since: datetime) -> Text:
    return Text(
        "From {day}, everybody on the web can read your decisions, polls and actions.", day=ShortDay(since)
    )
