"""What coordinators see of people who want to join, and what these people read."""

from __future__ import annotations

from collections.abc import Sequence

from bot.blocks import Block, Button, Buttons, Heading, Paragraph, button
from bot.framework import buttons
from bot.framework.commands import Need
from bot.i18n import Bold, Plural, Text, Usual, Words
from bot.models.interactions import Reply
from bot.models.members import Role
from bot.rendering.phrases import and_more, lines, of_group
from bot.rendering.role_labels import capital, role_words
from commands.general.members.views.members import coordinator_names, some
from storage.groups.groups import Membership
from storage.members.memberships import MemberSeat

LISTED = 10
"""People on the list of those who wait, each with buttons."""


def asked_to_let_in(coordinators: Sequence[str], waits: Words | None, *, can_read: bool) -> Reply:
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


def waits(group: str, seat: MemberSeat, address: str, listed: MemberSeat | None, together: int = 0) -> Need:
    """Somebody wants to join; or has joined, and is called like somebody on the list, where they are `listed`. `group`
    is empty where it is plain. `address`: their e-mail address, if they come by the web. So many asked `together`."""
    give = Button(Text("Give this seat"), "member confirm", (*seat.mark, ("seat", "yes")))
    decline = (*seat.mark, ("decline", "yes"))
    who = _who(group, seat, address)
    if together > 1:
        who = lines(who, Text("{n} people asked from one connection today.", n=together))
    keep_out, page = Button(Text("Do not let in"), "member confirm", decline), buttons.members(seat.group_id)
    if listed is None:
        return Need(who, (Button(Text("Let in"), "member confirm", seat.mark), keep_out), page=page)
    text = lines(who, _on_list(listed, elsewhere=bool(address and listed.invitation)))
    if not seat.pending:
        return Need(text, (give, Button(Text("Somebody else"), "member confirm", decline)), page=page)
    let_in = Button(Text("Let in as member"), "member confirm", seat.mark)
    return Need(text, (let_in, give, keep_out), page=page)


def _who(group: str, seat: MemberSeat, address: str) -> Words:
    did = (
        Text("{who} wants to join.", who=seat.name) if seat.pending else Text("{who} joined.", who=seat.name)
    )
    text: Words = Text("{did}", did=Bold(did))
    if seat.stakeholder:
        text = Text("{did} {stakeholder}.", did=text, stakeholder=Usual(capital(seat.stakeholder)))
    if address:
        text = Text("{did} E-mail: {address}.", did=text, address=address)
    return of_group(group, text)


def _on_list(seat: MemberSeat, *, elsewhere: bool) -> Words:
    """What that name has on the list. Powers stand out. `elsewhere`: it was invited at another address."""
    role = role_words(seat.role) if seat.role.rank <= Role.MEMBER.rank else Bold(role_words(seat.role))
    if seat.stakeholder and elsewhere:
        return Text(
            "On your list: {who}, {role}, {stakeholder}, with another address.",
            who=seat.name,
            role=role,
            stakeholder=Usual(seat.stakeholder),
        )
    if elsewhere:
        return Text("On your list: {who}, {role}, with another address.", who=seat.name, role=role)
    if seat.stakeholder:
        return Text(
            "On your list: {who}, {role}, {stakeholder}.",
            who=seat.name,
            role=role,
            stakeholder=Usual(seat.stakeholder),
        )
    return Text("On your list: {who}, {role}.", who=seat.name, role=role)


def crowd(mine: Membership, joined: int) -> Need:
    """More people come today than can join by themselves."""
    label = Bold(
        Plural(
            "{n} person joined {group} today.", "{n} people joined {group} today.", n=joined, group=mine.name
        )
    )
    see = button(Text("See them"), "member confirm", mine.id)
    everybody = button(Text("Let everybody in"), "member admit", mine.id)
    return Need(
        Text("{joined} Who comes now waits for you.", joined=label),
        (see, everybody),
        page=buttons.members(mine.id),
    )


def many(mine: Membership, waiting: int) -> Need:
    label = Bold(Plural("{n} person wants to join.", "{n} people want to join.", n=waiting))
    see = button(Text("See them"), "member confirm", mine.id)
    return Need(of_group(mine.name, Text("{who}", who=label)), (see,), page=buttons.members(mine.id))


def listed(waiting: Sequence[Need]) -> Reply:
    """Those who wait, one after the other."""
    blocks: list[Block] = [Heading(Plural("{n} person waits", "{n} people wait", n=len(waiting)))]
    for need in waiting[:LISTED]:
        blocks += (Paragraph(need.text), Buttons(need.buttons))
    if more := len(waiting[LISTED:]):
        blocks.append(Paragraph(and_more(more)))
    return Reply(tuple(blocks))


def let_in(seat: MemberSeat) -> Reply:
    label, stakeholder = Bold(Text("Let in:", context="done")), seat.stakeholder
    if not stakeholder:
        return Reply.of(Text("{added} {name}", added=label, name=seat.name))
    return Reply.of(
        Text("{added} {name} ({stakeholder})", added=label, name=seat.name, stakeholder=Usual(stakeholder))
    )


def admitted(names: Sequence[str], waiting: int) -> Reply:
    """`waiting`: so many wait on."""
    texts: list[Words] = [Text("Who comes to the channel until tomorrow is let in.")]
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
