"""Rendering of invitations: the import preview, the emails, and the banner on the linked page."""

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
"""The number of invalid lines that are described. Any others are counted."""
_WEB_ADDRESS = re.compile(r"://|\bwww\.|\w\w\.[^\W\d_]{2}")


def has_web_address(name: str) -> bool:
    """Return whether a name contains text that email clients would turn into a link."""
    return _WEB_ADDRESS.search(name) is not None


@frozen
class Invited:
    """A person in the import preview. The address is empty if they are not invited by email."""

    name: str
    address: str
    wish: MembershipRequest


# For the coordinator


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
    """Render what an import would do, with buttons to confirm or edit it.

    Args:
        group: The group to import into.
        invited: The people who would be added or invited.
        changed: The existing members who would be updated, with their new details.
        unchanged: The names of members who stay as they are.
        errors: A message for each invalid line.
        draft: The key of the saved command.
        table: What was ignored, if the list was a table.
        as_table: Whether to show every row in a table, for which only a web page has room.
        is_forming: Whether the group is still being set up.
    """
    title = Plural(
        "Invite {n} person to {group}?", "Invite {n} people to {group}?", n=len(invited), group=group.name
    )
    has_addresses = any(row.address for row in invited)
    blocks: list[Block] = [Heading(title if has_addresses else Text("Save this list?"))]
    error_lines = [*faults[:FAULTS]]
    if more := len(faults) - len(error_lines):
        error_lines.append(Plural("{n} more line does not fit.", "{n} more lines do not fit.", n=more))
    if as_table:  # Errors come first.
        blocks += [*map(Paragraph, error_lines), *((_table(invited),) if invited else ())]
    elif invited or error_lines:
        blocks.append(Paragraph(join_lines(*_by_stakeholder(invited), *error_lines)))
    if table and invited and not as_table:
        blocks += Paragraph(Text("The first rows, as I read them:")), _table(invited[:PREVIEW_ROWS])
    if notes := [*_describe_table(table)] if table else []:
        blocks.append(Paragraph(join_lines(*notes)))
    if changed:
        names = some([_described(row) for row in changed])
        blocks.append(Paragraph(Text("{label} {names}", label=Bold(Text("These change:")), names=names)))
    if known:
        blocks.append(Paragraph(Text("{label} {names}", label=Text("Already members:"), names=some(known))))
    send = Button(
        Text("Send invitations") if has_addresses else Text("Save"),
        YES,
        (("draft", draft), ("send", "yes")),
        ButtonStyle.PRIMARY,
    )
    blocks.append(ButtonRow((send, Button(Text("Change list"), EDIT, (("draft", draft),)))))
    voting_note = (
        Text("They can vote on the first question at once.")
        if forming
        else Text("They can vote from the next question on.")
    )
    return Reply((*blocks, Footnote(voting_note)) if invited else tuple(blocks))


def _describe_table(table: TableReading) -> Iterator[LazyText]:
    if table.unused:
        headings = [heading[:MAX_HEADING_LENGTH] for heading in table.unused]
        yield Text("Not used: {columns}", columns=list_with_overflow(headings, MAX_UNUSED))
    if table.left_out:
        people = [Text("{name} ({note})", name=person.who, note=person.inactive) for person in table.left_out]
        yield Text("Left out: {names}", names=some(people))


def _by_stakeholder(invited: Sequence[Invited]) -> list[LazyText]:
    names_by_label: dict[LazyText, list[LazyText]] = {}
    for row in invited:
        stakeholder = row.wish.stakeholder
        label = (
            format_stakeholder(capitalize_first(stakeholder.name))
            if stakeholder
            else Text("No stakeholder group")
        )
        names_by_label.setdefault(label, []).append(_described(row))
    return [
        Text("{label} {names}", label=Bold(Text("{label}:", label=label)), names=some(names))
        for label, names in names_by_label.items()
    ]


def _described(each: Invited) -> LazyText:
    """Describe a person in the preview, with any role other than member in bold."""
    spec, notes = each.wish, list[TextArg]()
    if spec.role is not Role.MEMBER:
        notes.append(Bold(format_role(spec.role)))
    notes += filter(None, (spec.affiliation, spec.region))
    if spec.until is not None:
        notes.append(Text("until {day}", day=term_day(spec.until)))
    if not notes:
        return verbatim(each.name)
    return Text("{name} ({note})", name=each.name, note=join_commas(notes))


def _table(invited: Sequence[Invited]) -> Table:
    """Render the preview as a table. Optional columns appear only if some row has a value."""
    specs = [row.wish for row in invited]
    columns: dict[LazyText, list[LazyText]] = {
        Text("Name"): [verbatim(row.name) for row in invited],
        Text("E-mail address"): [verbatim(row.address) for row in invited],
        Text("Stakeholder group"): [
            format_stakeholder(spec.stakeholder.name if spec.stakeholder else "") for spec in specs
        ],
    }
    if any(spec.role is not Role.MEMBER for spec in specs):
        columns[Text("Role")] = [
            format_role(spec.role)
            if spec.role is Role.MEMBER
            else Text("{role}", role=Bold(format_role(spec.role)))
            for spec in specs
        ]
    if any(spec.affiliation for spec in specs):
        columns[Text("Organisation")] = [verbatim(spec.affiliation) for spec in specs]
    if any(spec.region for spec in specs):
        columns[Text("Region")] = [verbatim(spec.region) for spec in specs]
    if any(spec.until for spec in specs):
        columns[Text("Until")] = [
            Text("{day}", day=term_day(spec.until) if spec.until else "") for spec in specs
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
    """Render who was invited, added or already a member, and when the unsent invitations will follow.

    They follow once `acceptances_needed` people have accepted, or later if the server's daily quota is spent.
    """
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


# For the invited person


def letter(
    group: Group, seat: Member, by: str, address: str, poll: Poll | None, *, is_known: bool
) -> tuple[tuple[Block, ...], LazyText]:
    """Return the blocks and the subject line of an invitation email.

    The first button leads to the poll, or to the group if there is none, and the second declines. Until
    somebody has accepted an invitation (`is_trusted`), the group may be spam. Its founder's text is then
    quoted and kept out of the subject line.
    """
    inviter: LazyText = Text("{who} ({address})", who=by, address=address) if address else verbatim(by)
    invitation = Text("{who} invites you to the group “{group}”.", who=inviter, group=group.name)
    explanation = Text("The group decides by e-mail. {seat}", seat=_speaks(seat))
    decline = make_button(Text("I do not want to join"), "member decline", group.id)
    subject = Text("{who} invites you to {group}", who=by, group=group.name)
    if not is_known:
        subject = Text("You are invited to a group")
    if poll is None:
        open_button = make_button(Text("Open the group"), "group show", group.id)
        return (Paragraph(join_lines(invitation, explanation)), ButtonRow((open_button, decline))), subject
    if seat.invitation != InvitationStatus.REMINDED:
        subject = Text("{invites}: please vote by {day}", invites=subject, day=ShortDay(poll.closes_at))
    else:
        topic = verbatim(poll.question) if is_known else Text("a vote to which you are invited")
        subject = Text("Closes {closes}: {question}", closes=ShortDay(poll.closes_at), question=topic)
    question = Heading(verbatim(poll.question) if is_known else Text("“{question}”", question=poll.question))
    closes = Paragraph(Text("Closes {closes}.", closes=poll.closes_at))
    open_button = make_button(Text("Read and vote"), "poll show", group.id, poll=poll.key)
    # Replying to the email invokes this button.
    vote = make_button(Text("Vote"), VOTE, group.id, poll=poll.key, read=poll.digest)
    return (
        Paragraph(join_lines(invitation, explanation)),
        question,
        closes,
        ButtonRow((open_button, decline, vote)),
    ), subject


def _speaks(seat: Member) -> LazyText:
    represents = (
        Text("You represent: {stakeholder}.", stakeholder=StakeholderName(seat.stakeholder))
        if seat.stakeholder
        else None
    )
    if seat.role is Role.MEMBER:
        return represents or Text("You can vote.")
    role = Text("Your role: {role}.", role=format_role(seat.role))
    return Text("{role} {speaks}", role=role, speaks=represents) if represents else role


def is_that_you(group: Group, name: str) -> tuple[Block, ...]:
    """Render the question whether a person who just joined in a chat is the one who was invited by email."""
    question = Text("{who} Is that you?", who=Bold(Text("{name} is invited by e-mail.", name=name)))
    yes = make_button(Text("Yes, link them"), "member same", group.id)
    return Paragraph(question), ButtonRow((yes, Button(Text("No"), NO)))


def confirm_chat(group: Group, name: str, platform: str, number: int) -> tuple[Block, ...]:
    """Render the email body that asks the invited person to confirm that a chat account is theirs."""
    title = Text("Are you {name} on {platform}?", name=name, platform=platform)
    explanation = Text(
        "{name} joined {group} there, and says that this invitation was for them.",
        name=name,
        group=group.name,
    )
    values = (*group.mark, ("was", str(number)))
    yes = Button(Text("Yes, that is me"), "member same", values, ButtonStyle.PRIMARY)
    return (
        Heading(title),
        Paragraph(explanation),
        Paragraph(Text("That was not you? Delete this e-mail.")),
        ButtonRow((yes,)),
    )


def invited_by(group: Group, seat: Member, by: str) -> tuple[Block, ...]:
    """Render who invited a member and as whom, with buttons to correct that or decline."""
    identity: LazyText = Text("You are {who}.", who=Bold(seat.name))
    if seat.stakeholder:
        identity = Text(
            "You are {who}. You represent: {stakeholder}.",
            who=Bold(seat.name),
            stakeholder=StakeholderName(seat.stakeholder),
        )
    invitation = Text("{who} invites you to {group}.", who=by, group=group.name)
    correct_button = make_button(Text("That is wrong"), "member join", group.id, window="yes")
    decline = make_button(Text("I do not want to join"), "member decline", group.id)
    return Paragraph(Text("{invites} {who}", invites=invitation, who=identity)), ButtonRow(
        (correct_button, decline)
    )
