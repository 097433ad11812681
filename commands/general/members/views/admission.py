"""What coordinators see of people who want to join, and what these people read."""

from __future__ import annotations

from collections.abc import Sequence

from bot.blocks import Block, Button, ButtonRow, Heading, Paragraph, make_button
from bot.framework import buttons
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, LazyText, Plural, StakeholderName, Text
from bot.models.interactions import Reply
from bot.models.members import Role
from bot.rendering.phrases import and_more, join_lines, with_group_name
from bot.rendering.role_labels import capitalize_first, format_role
from commands.general.members.views.members import coordinator_names, some
from storage.groups.groups import JoinedGroup
from storage.members.memberships import Member

LISTED = 10
"""People on the list of those who wait, each with buttons."""


def asked_to_let_in(coordinators: Sequence[str], waits: LazyText | None, *, can_read: bool) -> Reply:
    """To the one who waits. `waits`: what they read of the thing that made them join."""
    asked = Plural(
        "{names} is asked to let you in.",
        "{names} are asked to let you in.",
        n=max(len(coordinators), 1),
        names=coordinator_names(coordinators),
    )
    if waits is not None:
        return Reply.of(Text("{asked} {waits}", asked=asked, waits=waits))
    return Reply.of(Text("{asked} Until then you can read.", asked=asked) if can_read else asked)


# To coordinators


def waits(group: str, seat: Member, address: str, listed: Member | None, together: int = 0) -> InboxItem:
    """Somebody wants to join; or has joined, and is called like somebody on the list, where they are `listed`. `group`
    is empty where it is plain. `address`: their e-mail address, if they come by the web. So many asked `together`."""
    give = Button(Text("Give this seat"), "member confirm", (*seat.mark, ("seat", "yes")))
    decline = (*seat.mark, ("decline", "yes"))
    who = _who(group, seat, address)
    if together > 1:
        who = join_lines(who, Text("{n} people asked from one connection today.", n=together))
    keep_out, page = (
        Button(Text("Do not let in"), "member confirm", decline),
        buttons.make_members_button(seat.group_id),
    )
    if listed is None:
        return InboxItem(who, (Button(Text("Let in"), "member confirm", seat.mark), keep_out), page=page)
    text = join_lines(who, _on_list(listed, elsewhere=bool(address and listed.invitation)))
    if not seat.pending:
        return InboxItem(text, (give, Button(Text("Somebody else"), "member confirm", decline)), page=page)
    let_in = Button(Text("Let in as member"), "member confirm", seat.mark)
    return InboxItem(text, (let_in, give, keep_out), page=page)


def _who(group: str, seat: Member, address: str) -> LazyText:
    did = (
        Text("{who} wants to join.", who=seat.name) if seat.pending else Text("{who} joined.", who=seat.name)
    )
    text: LazyText = Text("{did}", did=Bold(did))
    if seat.stakeholder:
        text = Text(
            "{did} {stakeholder}.", did=text, stakeholder=StakeholderName(capitalize_first(seat.stakeholder))
        )
    if address:
        text = Text("{did} E-mail: {address}.", did=text, address=address)
    return with_group_name(group, text)


def _on_list(seat: Member, *, elsewhere: bool) -> LazyText:
    """What that name has on the list. Powers stand out. `elsewhere`: it was invited at another address."""
    role = format_role(seat.role) if seat.role.rank <= Role.MEMBER.rank else Bold(format_role(seat.role))
    if seat.stakeholder and elsewhere:
        return Text(
            "On your list: {who}, {role}, {stakeholder}, with another address.",
            who=seat.name,
            role=role,
            stakeholder=StakeholderName(seat.stakeholder),
        )
    if elsewhere:
        return Text("On your list: {who}, {role}, with another address.", who=seat.name, role=role)
    if seat.stakeholder:
        return Text(
            "On your list: {who}, {role}, {stakeholder}.",
            who=seat.name,
            role=role,
            stakeholder=StakeholderName(seat.stakeholder),
        )
    return Text("On your list: {who}, {role}.", who=seat.name, role=role)


def crowd(mine: JoinedGroup, joined: int) -> InboxItem:
    """More people come today than can join by themselves."""
    label = Bold(
        Plural(
            "{n} person joined {group} today.", "{n} people joined {group} today.", n=joined, group=mine.name
        )
    )
    see = make_button(Text("See them"), "member confirm", mine.id)
    everybody = make_button(Text("Let everybody in"), "member admit", mine.id)
    return InboxItem(
        Text("{joined} Who comes now waits for you.", joined=label),
        (see, everybody),
        page=buttons.make_members_button(mine.id),
    )


def many(mine: JoinedGroup, waiting: int) -> InboxItem:
    label = Bold(Plural("{n} person wants to join.", "{n} people want to join.", n=waiting))
    see = make_button(Text("See them"), "member confirm", mine.id)
    return InboxItem(
        with_group_name(mine.name, Text("{who}", who=label)),
        (see,),
        page=buttons.make_members_button(mine.id),
    )


def listed(waiting: Sequence[InboxItem]) -> Reply:
    """Those who wait, one after the other."""
    blocks: list[Block] = [Heading(Plural("{n} person waits", "{n} people wait", n=len(waiting)))]
    for need in waiting[:LISTED]:
        blocks += (Paragraph(need.text), ButtonRow(need.buttons))
    if more := len(waiting[LISTED:]):
        blocks.append(Paragraph(and_more(more)))
    return Reply(tuple(blocks))


def let_in(seat: Member) -> Reply:
    label, stakeholder = Bold(Text("Let in:", context="done")), seat.stakeholder
    if not stakeholder:
        return Reply.of(Text("{added} {name}", added=label, name=seat.name))
    return Reply.of(
        Text(
            "{added} {name} ({stakeholder})",
            added=label,
            name=seat.name,
            stakeholder=StakeholderName(stakeholder),
        )
    )


def admitted(names: Sequence[str], waiting: int) -> Reply:
    """`waiting`: so many wait on."""
    texts: list[LazyText] = [Text("Who comes to the channel until tomorrow is let in.")]
    if names:
        texts.insert(
            0, Text("{added} {names}", added=Bold(Text("Let in:", context="done")), names=some(names))
        )
    if waiting:
        texts.append(
            Plural(
                "{n} person came by the web or was removed before. Please look at them.",
                "{n} people came by the web or were removed before. Please look at each of them.",
                n=waiting,
            )
        )
    return Reply(tuple(map(Paragraph, texts)))


def not_let_in(name: str) -> Reply:
    return Reply.of(Text("{label} {name}", label=Bold(Text("Not let in:")), name=name))


def somebody_else(name: str) -> Reply:
    return Reply.of(Text("{name} stays a member. The seat on your list waits for somebody else.", name=name))
