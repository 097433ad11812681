"""What people see of invitations by e-mail: the preview, the letter, and the page behind it."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from bot.blocks import Block, Button, ButtonRow, ButtonStyle, Footnote, Heading, Paragraph, Table, make_button
from bot.framework.buttons import EDIT, NO, VOTE, YES
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Plural, ShortDay, StakeholderName, Text, TextArg, verbatim
from bot.models.interactions import Reply
from bot.models.members import Group, InvitationStatus, Role
from bot.parse.member_lists import ListedPerson
from bot.ports import MAX_INVITATIONS_PER_DAY
from bot.rendering.phrases import join_commas, join_lines, list_with_overflow
from bot.rendering.role_labels import capitalize_first, format_role, format_stakeholder, term_day
from commands.general.members.models import MembershipRequest
from commands.general.members.views.members import some
from storage.members.memberships import Member
from storage.polls.polls import Poll

PREVIEW_ROWS = 3
MAX_UNUSED = 20
MAX_HEADING_LENGTH = 40
FAULTS = 5
"""Faulty lines that are shown. More are counted."""
_WEB_ADDRESS = re.compile(r"://|\bwww\.|\w\w\.[^\W\d_]{2}")


def has_web_address(name: str) -> bool:
    """Mail programs make a link of it."""
    return _WEB_ADDRESS.search(name) is not None


@frozen
class Invited:
    name: str
    address: str
    wish: MembershipRequest


# To the coordinator


@frozen
class TableReading:
    """What a pasted table contains besides the people who are imported."""

    unused: tuple[str, ...]
    """The headings of ignored columns."""
    left_out: tuple[ListedPerson, ...]


def preview(
    group: Group,
    invited: Sequence[Invited],
    changed: Sequence[Invited],
    known: Sequence[str],
    faults: Sequence[LazyText],
    draft: str,
    table: TableReading | None,
    *,
    as_table: bool,
    forming: bool,
) -> Reply:
    """`changed`: members, as they will be. `known`: members who stay as they are. `as_table`: a
    page has room for everything."""
    title = Plural(
        "Invite {n} person to {group}?", "Invite {n} people to {group}?", n=len(invited), group=group.name
    )
    is_sent = any(each.address for each in invited)
    blocks: list[Block] = [Heading(title if is_sent else Text("Save this list?"))]
    told = [*faults[:FAULTS]]
    if more := len(faults) - len(told):
        told.append(Plural("{n} more line does not fit.", "{n} more lines do not fit.", n=more))
    if as_table:  # What is wrong stands first.
        blocks += [*map(Paragraph, told), *((_table(invited),) if invited else ())]
    elif invited or told:
        blocks.append(Paragraph(join_lines(*_by_stakeholder(invited), *told)))
    if table and invited and not as_table:
        blocks += Paragraph(Text("The first rows, as I read them:")), _table(invited[:PREVIEW_ROWS])
    if notes := [*_describe_table(table)] if table else []:
        blocks.append(Paragraph(join_lines(*notes)))
    if changed:
        names = some([_described(each) for each in changed])
        blocks.append(Paragraph(Text("{label} {names}", label=Bold(Text("These change:")), names=names)))
    if known:
        blocks.append(Paragraph(Text("{label} {names}", label=Text("Already members:"), names=some(known))))
    send = Button(
        Text("Send invitations") if is_sent else Text("Save"),
        YES,
        (("draft", draft), ("send", "yes")),
        ButtonStyle.PRIMARY,
    )
    blocks.append(ButtonRow((send, Button(Text("Change list"), EDIT, (("draft", draft),)))))
    when = (
        Text("They can vote on the first question at once.")
        if forming
        else Text("They can vote from the next question on.")
    )
    return Reply((*blocks, Footnote(when)) if invited else tuple(blocks))


def _describe_table(table: TableReading) -> Iterator[LazyText]:
    if table.unused:
        headings = [heading[:MAX_HEADING_LENGTH] for heading in table.unused]
        yield Text("Not used: {columns}", columns=list_with_overflow(headings, MAX_UNUSED))
    if table.left_out:
        people = [Text("{name} ({note})", name=each.who, note=each.inactive) for each in table.left_out]
        yield Text("Left out: {names}", names=some(people))


def _by_stakeholder(invited: Sequence[Invited]) -> list[LazyText]:
    together: dict[LazyText, list[LazyText]] = {}
    for each in invited:
        stakeholder = each.wish.stakeholder
        label = (
            format_stakeholder(capitalize_first(stakeholder.name))
            if stakeholder
            else Text("No stakeholder group")
        )
        together.setdefault(label, []).append(_described(each))
    return [
        Text("{label} {names}", label=Bold(Text("{label}:", label=label)), names=some(names))
        for label, names in together.items()
    ]


def _described(each: Invited) -> LazyText:
    """Powers stand out."""
    wish, notes = each.wish, list[TextArg]()
    if wish.role is not Role.MEMBER:
        notes.append(Bold(format_role(wish.role)))
    notes += filter(None, (wish.affiliation, wish.region))
    if wish.until is not None:
        notes.append(Text("until {day}", day=term_day(wish.until)))
    if not notes:
        return verbatim(each.name)
    return Text("{name} ({note})", name=each.name, note=join_commas(notes))


def _table(invited: Sequence[Invited]) -> Table:
    """Roles, organisations and terms have a column only where the list has some."""
    wishes = [each.wish for each in invited]
    columns: dict[LazyText, list[LazyText]] = {
        Text("Name"): [verbatim(each.name) for each in invited],
        Text("E-mail address"): [verbatim(each.address) for each in invited],
        Text("Stakeholder group"): [
            format_stakeholder(each.stakeholder.name if each.stakeholder else "") for each in wishes
        ],
    }
    if any(each.role is not Role.MEMBER for each in wishes):
        columns[Text("Role")] = [
            format_role(each.role)
            if each.role is Role.MEMBER
            else Text("{role}", role=Bold(format_role(each.role)))
            for each in wishes
        ]
    if any(each.affiliation for each in wishes):
        columns[Text("Organisation")] = [verbatim(each.affiliation) for each in wishes]
    if any(each.region for each in wishes):
        columns[Text("Region")] = [verbatim(each.region) for each in wishes]
    if any(each.until for each in wishes):
        columns[Text("Until")] = [
            Text("{day}", day=term_day(each.until) if each.until else "") for each in wishes
        ]
    return Table(tuple(columns), tuple(zip(*columns.values(), strict=True)), folds=True)


def sent(
    invited: Sequence[str],
    added: Sequence[str],
    known: Sequence[str],
    waiting: int,
    enough: int,
    *,
    is_spent: bool,
) -> Reply:
    """`waiting`: so many are invited later, once `enough` have come. `is_spent`: since the server can send no
    more today."""
    texts = [Text("{label} {names}", label=Bold(Text("Invited:")), names=some(invited))]
    if added:
        texts.append(Text("{added} {names}", added=Bold(Text("Added:")), names=some(added)))
    if known:
        texts.append(Text("{label} {names}", label=Text("Already members:"), names=some(known)))
    paragraphs: list[Block] = [*map(Paragraph, texts)]
    if waiting:
        later = Plural(
            "{n} more invitation follows by itself, once {some} people have answered theirs.",
            "{n} more invitations follow by themselves, once {some} people have answered theirs.",
            some=enough,
            n=waiting,
        )
        if is_spent:
            later = Plural(
                "This server sends no more invitations today. {n} waits, and goes by itself later.",
                "This server sends no more invitations today. {n} wait, and go by themselves later.",
                n=waiting,
            )
        paragraphs.append(Paragraph(later))
        if is_spent:
            limit = Text(
                "On this server, each person can invite up to {n} people a day.", n=MAX_INVITATIONS_PER_DAY
            )
            paragraphs.append(Paragraph(limit))
    return Reply(tuple(paragraphs))


# To the one who is invited


def letter(
    group: Group, seat: Member, by: str, address: str, poll: Poll | None, *, is_known: bool
) -> tuple[tuple[Block, ...], LazyText]:
    """Its first button leads to the question, its second one is the way out. And its subject. Until somebody has
    accepted (`is_known`), the group may be a trick: then all that its founder typed stands inside, quoted."""
    who: LazyText = Text("{who} ({address})", who=by, address=address) if address else verbatim(by)
    invites = Text("{who} invites you to the group “{group}”.", who=who, group=group.name)
    how = Text("The group decides by e-mail. {seat}", seat=_speaks(seat))
    decline = make_button(Text("I do not want to join"), "member decline", group.id)
    subject = Text("{who} invites you to {group}", who=by, group=group.name)
    if not is_known:
        subject = Text("You are invited to a group")
    if poll is None:
        look = make_button(Text("Open the group"), "group show", group.id)
        return (Paragraph(join_lines(invites, how)), ButtonRow((look, decline))), subject
    if seat.invitation != InvitationStatus.REMINDED:
        subject = Text("{invites}: please vote by {day}", invites=subject, day=ShortDay(poll.closes_at))
    else:
        about = verbatim(poll.question) if is_known else Text("a vote to which you are invited")
        subject = Text("Closes {closes}: {question}", closes=ShortDay(poll.closes_at), question=about)
    question = Heading(verbatim(poll.question) if is_known else Text("“{question}”", question=poll.question))
    closes = Paragraph(Text("Closes {closes}.", closes=poll.closes_at))
    look = make_button(Text("Read and vote"), "poll show", group.id, poll=poll.key)
    # Replying to the email invokes this button.
    vote = make_button(Text("Vote"), VOTE, group.id, poll=poll.key, read=poll.digest)
    return (Paragraph(join_lines(invites, how)), question, closes, ButtonRow((look, decline, vote))), subject


def _speaks(seat: Member) -> LazyText:
    speaks = (
        Text("You represent: {stakeholder}.", stakeholder=StakeholderName(seat.stakeholder))
        if seat.stakeholder
        else None
    )
    if seat.role is Role.MEMBER:
        return speaks or Text("You can vote.")
    role = Text("Your role: {role}.", role=format_role(seat.role))
    return Text("{role} {speaks}", role=role, speaks=speaks) if speaks else role


def is_that_you(group: Group, name: str) -> tuple[Block, ...]:
    """To somebody who has just joined in a chat."""
    asked = Text("{who} Is that you?", who=Bold(Text("{name} is invited by e-mail.", name=name)))
    yes = make_button(Text("Yes, link them"), "member same", group.id)
    return Paragraph(asked), ButtonRow((yes, Button(Text("No"), NO)))


def confirm_chat(group: Group, name: str, platform: str, number: int) -> tuple[Block, ...]:
    """To the invited address."""
    title = Text("Are you {name} on {platform}?", name=name, platform=platform)
    why = Text(
        "{name} joined {group} there, and says that this invitation was for them.",
        name=name,
        group=group.name,
    )
    values = (*group.mark, ("was", str(number)))
    yes = Button(Text("Yes, that is me"), "member same", values, ButtonStyle.PRIMARY)
    return (
        Heading(title),
        Paragraph(why),
        Paragraph(Text("That was not you? Delete this e-mail.")),
        ButtonRow((yes,)),
    )


def invited_by(group: Group, seat: Member, by: str) -> tuple[Block, ...]:
    """Above the page to which the letter leads."""
    who: LazyText = Text("You are {who}.", who=Bold(seat.name))
    if seat.stakeholder:
        who = Text(
            "You are {who}. You represent: {stakeholder}.",
            who=Bold(seat.name),
            stakeholder=StakeholderName(seat.stakeholder),
        )
    invites = Text("{who} invites you to {group}.", who=by, group=group.name)
    wrong = make_button(Text("That is wrong"), "member join", group.id, window="yes")
    decline = make_button(Text("I do not want to join"), "member decline", group.id)
    return Paragraph(Text("{invites} {who}", invites=invites, who=who)), ButtonRow((wrong, decline))
