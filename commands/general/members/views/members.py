"""Rendering of memberships: joining, changes, member lists, profiles and absences."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    ButtonStyle,
    FieldList,
    Heading,
    Paragraph,
    StatusLine,
    make_button,
    make_select,
)
from bot.framework import buttons
from bot.framework.buttons import NO, YES
from bot.framework.inbox import InboxItem
from bot.i18n import (
    Bold,
    Code,
    LazyText,
    Plural,
    ShortDay,
    StakeholderName,
    Text,
    TextArg,
    join_and,
    verbatim,
)
from bot.models.interactions import MOST_IN_USER_GROUP, Reply, UserGroupFailure
from bot.models.members import Group, Role
from bot.rendering.phrases import join_lines, list_with_overflow, with_group_name
from bot.rendering.role_labels import (
    capitalize_first,
    format_role,
    format_stakeholder,
    in_a_row,
    term_day,
    with_term,
)
from storage.groups.groups import StakeholderGroup
from storage.members.memberships import Member
from storage.members.terms_of_office import Office

NONE = Text("none", context="member")
NAMED = 20
"""The number of names in one sentence. Any others are counted."""


# Joining


def welcome(group: Group, stakeholder: str, role: Role, *, mailed: bool) -> Reply:
    """Render the welcome for a new member, which says how they take part. Email users have no channel."""
    greeting = Text("{welcome}", welcome=Bold(Text("Welcome to {group}.", group=group.name)))
    if stakeholder:
        greeting = Text(
            "{welcome} You represent: {stakeholder}.",
            welcome=greeting,
            stakeholder=StakeholderName(stakeholder),
        )
    if role is Role.OBSERVER:
        description = Text("You can read, and add comments.")
    elif mailed:
        description = Text("Polls come to you by e-mail. You vote in your browser.")
    else:
        description = Text("Polls come up in this channel. Vote with one tap.")
    buttons = (
        make_button(Text("How we decide"), "group charter", group.id),
        *_change(group, speaks=bool(stakeholder)),
    )
    return Reply((Paragraph(greeting), Paragraph(description), ButtonRow(buttons)))


def welcome_after(group: Group, done: Reply) -> Reply:
    """Add a welcome to the reply of the command that led somebody to join."""
    greeting = Text("Welcome to {group}.", group=group.name)
    leave = ButtonRow((make_button(Text("Leave group"), "member leave", group.id),))
    match done.blocks:
        case (Paragraph(text) | StatusLine(line=text), *others):
            combined = Text("{welcome} {done}", welcome=greeting, done=text)
            index = next(
                (position for position, block in enumerate(others) if isinstance(block, ButtonRow)),
                len(others),
            )
            blocks = (Paragraph(combined), *others[:index], leave, *others[index + 1 :])
            return replace(done, blocks=blocks, why=None, faults=())
        case others:
            return replace(done, blocks=(Paragraph(greeting), *others))


def _change(group: Group, *, speaks: bool) -> tuple[Button, ...]:
    change = make_button(Text("Change stakeholder"), "member join", group.id, window="yes")
    return (change,) if speaks else ()


def own_buttons(group: Group, *, speaks: bool) -> tuple[Button, ...]:
    """Make the buttons with which members change their stakeholder group or leave."""
    return (*_change(group, speaks=speaks), make_button(Text("Leave group"), "member leave", group.id))


def speaks(stakeholder: str, role: Role) -> Reply:
    """Render the reply to a member who changed their own stakeholder group or role."""
    description = Text("Your role: {role}.", role=format_role(role))
    if stakeholder:
        description = Text("You represent: {stakeholder}.", stakeholder=StakeholderName(stakeholder))
    return Reply.of(Text("{changed} {how}", changed=Bold(Text("Changed:")), how=description))


def is_called(name: str, stakeholder: str) -> Reply:
    """Render the reply to a member who changed their own name."""
    changed, bold_name = Bold(Text("Changed:")), Bold(name)
    if stakeholder:
        return Reply.of(
            Text(
                "{changed} you are {who}. You represent: {stakeholder}.",
                changed=changed,
                who=bold_name,
                stakeholder=StakeholderName(stakeholder),
            )
        )
    return Reply.of(Text("{changed} you are {who}.", changed=changed, who=bold_name))


def is_mine(group: Group, seat: Member) -> LazyText:
    """Return the sentence that tells the caller that they are already a member, or await approval."""
    if seat.pending:
        return Text("You wait to be let in to {group}.", group=group.name)
    if not seat.stakeholder:
        return Text("You are already a member.")
    return Text(
        "You are already a member. You represent: {stakeholder}.",
        stakeholder=StakeholderName(seat.stakeholder),
    )


def is_member(seat: Member) -> LazyText:
    """Return the sentence that says that somebody is already a member, awaits approval or is deactivated."""
    if seat.lost_role:
        return Text("{name} lost their role, and is a member again once they have it back.", name=seat.name)
    if seat.gone_at is not None:
        return Text("{name} left the channel, and is a member again once back there.", name=seat.name)
    if seat.pending:
        return Text("{name} waits to be let in.", name=seat.name)
    return Text("{name} is a member already.", name=seat.name)


def asked(coordinators: Sequence[str]) -> Reply:
    """Render the reply that the coordinators were asked to approve another stakeholder group or role."""
    return Reply.of(
        Plural(
            "{names} is asked. Nothing changes until then.",
            "{names} are asked. Nothing changes until then.",
            n=max(len(coordinators), 1),
            names=coordinator_names(coordinators),
        )
    )


def coordinator_names(names: Sequence[str]) -> TextArg:
    """Return the names as a list in a sentence, or "A coordinator" if there are none."""
    return join_and(*names) if names else Text("A coordinator")


def asks(group: str, seat: Member) -> InboxItem:
    """Render the coordinators' inbox item for a member's request to vote or to change stakeholder group."""
    request = Text("{who} wants to vote.", who=seat.name)
    if seat.asked_stakeholder != seat.stakeholder:
        request = Text(
            "{who} wants to represent: {stakeholder}.",
            who=seat.name,
            stakeholder=StakeholderName(seat.asked_stakeholder),
        )
    agree = Button(Text("Accept"), "member confirm", seat.mark)
    decline = Button(Text("Decline"), "member confirm", (*seat.mark, ("decline", "yes")))
    return InboxItem(
        with_group_name(group, Text("{wants}", wants=Bold(request))),
        (agree, decline),
        page=buttons.make_members_button(seat.group_id),
    )


def was_added(group: Group, by: str) -> InboxItem:
    """Render the inbox item that tells a person that they were added to a group."""
    text = Text("You are a member of {group} now.", group=group.name)
    if by:
        text = Text("{who} added you to {group}.", who=Bold(by), group=group.name)
    show = make_button(Text("Show group"), "group show", group.id)
    return InboxItem(text, (show,), page=show)


# Changes by coordinators


def answered(seat: Member) -> Reply:
    """Render a member's stakeholder group for the coordinator who answered their request."""
    return Reply.of(_who(seat))


def was_answered(group: Group, seat: Member) -> InboxItem:
    """Render the inbox item that tells a member their role or stakeholder group after a coordinator's decision."""
    description = Text("You can vote in {group}.", group=group.name)
    if seat.role is not Role.MEMBER or seat.term_until:
        role_label = with_term(format_role(seat.role), seat.term_until)
        description = Text("Your role in {group}: {role}.", group=group.name, role=role_label)
    elif seat.stakeholder:
        description = Text(
            "In {group} you represent: {stakeholder}.",
            group=group.name,
            stakeholder=StakeholderName(seat.stakeholder),
        )
    show = make_button(Text("Show group"), "group show", group.id)
    return InboxItem(
        Text("{how}", how=Bold(description)), (show, Button(Text("What to do"), "help")), page=show
    )


def role(seat: Member, new: Office, *, is_protected: bool) -> Reply:
    """Render the reply that a member's role has changed.

    Staff often facilitate without a vote, so a button offers that. `is_protected` means that only the
    members can take the role away again.
    """
    label, name, description = Bold(Text("Changed:")), seat.name, with_term(format_role(new.role), new.until)
    if not new.votes:
        text = Text(
            "{changed} {name}, now {role}, without a vote.", changed=label, name=name, role=description
        )
        return Reply.of(text)
    text = Text("{changed} {name}, now {role}.", changed=label, name=name, role=description)
    if is_protected:
        return Reply.of(join_lines(text, Text("Only the members can take this role away.")))
    if new.role.rank < Role.FACILITATOR.rank:
        return Reply.of(text)
    payload = (*seat.mark, ("role", new.role.value), ("vote", "no"))
    return Reply.of(text, Button(Text("Without a vote"), "member role", payload))


def own_role(new_role: Role) -> Reply:
    """Render the reply to a member who changed their own role."""
    return Reply.of(
        Text("{changed} your role is now {role}.", changed=Bold(Text("Changed:")), role=format_role(new_role))
    )


def in_words(role: Role, *, votes: bool) -> Text:
    """Return a role's label, with a note if its holder has no vote."""
    return format_role(role) if votes else Text("{role}, without a vote", role=format_role(role))


def removed(leaving: Sequence[Member], reason: str, back: Sequence[Button]) -> Reply:
    """Render who was removed and why. `undo_buttons` is empty if the removal is final."""
    label, names = Bold(Text("Removed:")), [member.name for member in leaving]
    text = Text("{removed} {name}. “{reason}”", removed=label, name=some(names), reason=reason)
    return Reply.of(text, *back)


def confirm_removal(group: Group, leaving: Sequence[Member], reason: str, draft: str) -> Reply:
    """Render the question whether several members should be removed. `draft` is the key of the saved command."""
    text = Text(
        "Remove {name} from {group}? Reason: “{reason}”",
        name=some([member.name for member in leaving]),
        group=group.name,
        reason=reason,
    )
    label = Plural("Remove {n} person", "Remove {n} people", n=len(leaving))
    remove = Button(label, YES, (("draft", draft), ("sure", "yes")), ButtonStyle.DANGER)
    return Reply.of(text, remove, Button(Text("Cancel"), NO))


def restored(names: Sequence[str]) -> Reply:
    """Render the reply that people are members again."""
    return Reply.of(Text("{name}: a member again.", name=some(names)))


def left(group: Group, back: Sequence[Button]) -> Reply:
    """Render the reply to a member who left, with buttons to undo that or to join again."""
    return Reply.of(
        Text("You have left {group}.", group=group.name),
        *back,
        make_button(Text("Join"), "member join", group.id),
    )


def added(
    names: Sequence[str],
    known: Sequence[str],
    *,
    stakeholder: StakeholderGroup | None = None,
    left_out: Sequence[str] = (),
    unsure: int = 0,
    role: LazyText | None = None,
    expected: int = 0,
    skipped: int = 0,
    changed: Sequence[str] = (),
    release: tuple[Block, ...] = (),
) -> Reply:
    """Render who was added, and who was not.

    Args:
        names: The people who were added.
        existing: The people who were already members.
        stakeholder: The stakeholder group that they were added to.
        left_out: Bots, and people who erased their data.
        unread_count: How many people the platform failed to report.
        role_label: Their role, unless they are ordinary members.
        name_only_count: How many people on a pasted list have no account yet.
        skipped_count: How many lines of a pasted list were invalid.
        changed: The members whose term, role, region or affiliation was updated.
        expiry_offer: The offer to end expired terms of office.
    """
    label, texts = Bold(Text("Added:")), list[LazyText]()
    if not names and not changed:
        texts.append(Text("Nobody was added."))
    elif names and stakeholder:
        texts.append(
            Text(
                "{added} {names} ({stakeholder})",
                added=label,
                names=some(names),
                stakeholder=StakeholderName(stakeholder.name),
            )
        )
    elif names:
        texts.append(Text("{added} {names}", added=label, names=some(names)))
    if changed:
        texts.append(Text("{label} {names}", label=Bold(Text("Changed:")), names=some(changed)))
    if names and role:
        texts.append(Text("{label} {role}", label=Text("Role:"), role=role))
    if expected:
        texts.append(
            Plural(
                "{n} person is known by name only. When they join, you say if it is them.",
                "{n} people are known by name only. When they join, you say if it is them.",
                n=expected,
            )
        )
    if known:
        texts.append(Text("{label} {names}", label=Text("Already members:"), names=some(known)))
    if left_out:
        texts.append(Text("{label} {names}", label=Text("Left out:"), names=some(left_out)))
    if skipped:
        texts.append(Plural("{n} faulty line was left out.", "{n} faulty lines were left out.", n=skipped))
    if unsure:
        texts.append(
            Plural(
                "{n} person could not be read. Try again in a minute.",
                "{n} people could not be read. Try again in a minute.",
                n=unsure,
            )
        )
    return Reply((*map(Paragraph, texts), *release))


def some(names: Sequence[TextArg]) -> LazyText:
    """Return the first `MAX_NAMES` names, followed by a count of the others."""
    return Text("{names}", names=list_with_overflow(names, NAMED))


def unread_words(unread: UserGroupFailure, name: str, lacks: str) -> LazyText:
    """Return why the people in a user group could not be read, and what to do about it."""
    match unread:
        case UserGroupFailure.NEVER:
            return Text("I cannot see who is in {user_group}. Name the people instead.", user_group=name)
        case UserGroupFailure.DENIED:
            return Text(
                "I cannot see who is in {user_group}. Ask the people who run Convenor to add {permission}.",
                user_group=name,
                permission=Code(lacks),
            )
        case UserGroupFailure.GONE:
            return Text("There is no user group {user_group}.", user_group=name)
        case UserGroupFailure.DISABLED:
            return Text("The user group {user_group} is disabled.", user_group=name)
        case UserGroupFailure.LARGE:
            return Text(
                "More than {most} people are in {user_group}.", most=MOST_IN_USER_GROUP, user_group=name
            )
        case UserGroupFailure.FAILED:
            return Text("I cannot see who is in {user_group} now. Try again in a minute.", user_group=name)


# Lists and profiles


def listed(
    group: Group,
    seats: Sequence[Member],
    away: Mapping[int, datetime],
    everybody: int,
    turns: Sequence[Button],
    *,
    voters: int,
    coordinates: bool,
    on_web: bool,
) -> Reply:
    """Render one page of members, by stakeholder group.

    `absences` gives the end of each current absence by membership id. The counts cover all pages. On the
    web each name is a link, whereas a chat gets a menu.
    """
    buttons_by_heading: dict[LazyText, list[Button]] = {}
    for member in seats:
        show = make_button(
            _named(member, away.get(member.id)), "member show", group.id, who=f"#{member.number}"
        )
        buttons_by_heading.setdefault(_heads(member), []).append(show)
    blocks: list[Block] = [Heading(Plural("{n} member", "{n} members", n=everybody))]
    if voters != everybody:
        blocks.append(Paragraph(Plural("{n} person can vote.", "{n} people can vote.", n=voters)))
    invite = make_button(Text("Invite people"), "member import", group.id)
    if on_web:
        own_button = make_button(Text("My membership"), "member show", group.id)
        blocks.append(ButtonRow((own_button, invite) if coordinates else (own_button,)))
        has_stakeholders = any(member.stakeholder for member in seats)
        for heading, member_buttons in buttons_by_heading.items():
            is_unassigned = heading == _MEMBERS and has_stakeholders
            blocks += (
                Heading(Text("No stakeholder group") if is_unassigned else heading),
                ButtonRow(tuple(member_buttons)),
            )
    else:
        names = {
            heading: _commas([button.label for button in member_buttons])
            for heading, member_buttons in buttons_by_heading.items()
        }
        blocks.append(
            Paragraph(names[_MEMBERS]) if [*names] == [_MEMBERS] else FieldList(tuple(names.items()))
        )
        if coordinates:
            blocks.append(ButtonRow((make_button(Text("Add people"), "member add", group.id), invite)))
        options = ((verbatim(member.name), f"#{member.number}") for member in seats)
        blocks.append(make_select(Text("Choose a member"), "member show", group.id, "who", options))
    return Reply((*blocks, ButtonRow(tuple(turns))) if turns else tuple(blocks))


_MEMBERS = Text("Members")


def _heads(seat: Member) -> LazyText:
    if not seat.votes:
        return Text("Staff")
    return format_stakeholder(capitalize_first(seat.stakeholder)) if seat.stakeholder else _MEMBERS


def _named(seat: Member, away_until: datetime | None) -> LazyText:
    """Return a member's name with a note on their status or role, such as "Ana (coordinator)"."""
    if seat.invitation:
        note: LazyText = Text("invited", context="member")
    elif seat.expected:
        note = Text("not here yet")
    elif seat.gone_at is not None:
        note = Text("lost the role") if seat.lost_role else Text("left the channel")
    elif seat.pending:
        note = Text("waits to be let in")
    elif away_until is not None:
        note = Text("away until {day}", day=ShortDay(away_until))
    elif seat.role is Role.MEMBER and seat.term_until is None:
        return verbatim(seat.name)
    elif seat.role is Role.MEMBER and seat.term_until:
        note = Text("until {day}", day=term_day(seat.term_until))
    else:
        note = with_term(format_role(seat.role), seat.term_until)
    return Text("{name} ({note})", name=seat.name, note=note)


def _commas(names: Sequence[LazyText]) -> LazyText:
    first, *others = names
    for name in others:
        first = Text("{names}, {name}", names=first, name=name)
    return first


def one(seat: Member, statement: str, *, coordinates: bool, appoints: bool, can_ask: bool) -> Reply:
    """Render a member's profile for somebody else, with the buttons that the viewer may use.

    A workspace administrator can make the member a coordinator. `can_propose_recall` means that only a vote
    can take the member's role away, and that the viewer may ask for one.
    """
    blocks: list[Block] = [Paragraph(_who(seat)), Paragraph(join_lines(_since(seat), *_term(seat)))]
    if details := [verbatim(part) for part in (seat.affiliation, seat.region) if part]:
        blocks.append(Paragraph(_commas(details)))
    if statement:
        blocks.append(FieldList(((Text("Statement of interest"), verbatim(statement)),)))
    change = (Button(Text("Change role"), "member role", seat.mark),) if coordinates else ()
    if can_ask:
        recall_button = Button(
            Text("Propose somebody else"), "member replace", (*seat.mark, ("window", "yes"))
        )
        blocks.append(ButtonRow((*change, recall_button)))
    elif coordinates:
        blocks.append(ButtonRow((*change, Button(Text("Remove"), "member remove", seat.mark))))
    elif appoints and seat.role is not Role.COORDINATOR:
        values = (*seat.mark, ("role", Role.COORDINATOR.value))
        blocks.append(ButtonRow((Button(Text("Make coordinator"), "member role", values),)))
    return Reply(tuple(blocks))


def _who(seat: Member) -> Text:
    if seat.stakeholder:
        return Text(
            "{who} represents: {stakeholder}.",
            who=Bold(seat.name),
            stakeholder=StakeholderName(seat.stakeholder),
        )
    if not seat.votes:
        return Text("{who} does not vote.", who=Bold(seat.name))
    return Text("{who} is a member.", who=Bold(seat.name))


def _term(seat: Member) -> tuple[LazyText, ...]:
    if seat.term_until is None:
        return ()
    until = Text("Last day of the term: {day}.", day=term_day(seat.term_until))
    if seat.terms < 2:
        return (until,)
    return until, Text("{name}: {term}.", name=seat.name, term=in_a_row(seat.terms))


def _since(seat: Member) -> Text:
    if seat.pending:
        return Text("{name} waits to be let in.", name=seat.name)
    since = ShortDay(seat.since)
    match seat.role:
        case Role.COORDINATOR:
            return Text("Coordinator. Member since {day}.", day=since)
        case Role.FACILITATOR:
            return Text("Facilitator. Member since {day}.", day=since)
        case Role.OBSERVER:
            return Text("Observer since {day}.", day=since)
        case _:
            return Text("Member since {day}.", day=since)


def mine(
    group: Group,
    seat: Member,
    statement: str,
    alternate: str,
    away_until: datetime | None,
    *,
    speaks: bool,
    can_resign: bool,
) -> Reply:
    """Render the caller's own membership, with buttons to change it."""
    description = Text("You are a member of {group}.", group=group.name)
    if seat.stakeholder:
        description = Text(
            "You are a member of {group}. You represent: {stakeholder}.",
            group=group.name,
            stakeholder=StakeholderName(seat.stakeholder),
        )
    rows: list[tuple[LazyText, LazyText]] = [
        (Text("Statement of interest"), verbatim(statement) if statement else NONE),
        (Text("Substitute"), verbatim(alternate) if alternate else NONE),
    ]
    if away_until is not None:
        rows.append((Text("Away until"), Text("{day}", day=ShortDay(away_until))))
    buttons = (
        make_button(Text("Declare interest"), "member declare", group.id),
        make_button(Text("Substitute"), "member alternate", group.id),
        *((make_button(Text("Resign"), "member resign", group.id),) if can_resign else ()),
        *own_buttons(group, speaks=speaks),
    )
    return Reply(
        (
            Heading(Text("My membership")),
            Paragraph(join_lines(description, *_term(seat))),
            FieldList(tuple(rows)),
            ButtonRow(buttons),
        )
    )


# Absences


def away(
    spans: Sequence[tuple[datetime, datetime]],
    name: str,
    at: datetime,
    besides: Sequence[LazyText],
    *buttons: Button,
) -> Reply:
    """Render a member's absences. `name` is empty if they are the caller's own.

    `consequences` are sentences from other features, such as who takes over the member's turn.
    """
    if not spans:
        present = Text("{name} is here.", name=name) if name else Text("You are here.")
        return Reply.of(
            Text("{here} {vote}", here=present, vote=besides[0]) if besides else present, *buttons
        )
    texts = [_span(since if since > at else None, until, name) for since, until in spans]
    if besides and len(texts) == 1:
        texts, besides = [Text("{away} {turn}", away=texts[0], turn=besides[0])], besides[1:]
    paragraphs = tuple(map(Paragraph, (*texts, *besides)))
    return Reply((*paragraphs, ButtonRow(buttons)) if buttons else paragraphs)


def _span(since: datetime | None, until: datetime, name: str) -> LazyText:
    if since is None and name:
        return Text("{name} is away until {until}.", name=name, until=ShortDay(until))
    if since is None:
        return Text("You are away until {until}.", until=ShortDay(until))
    if name:
        return Text(
            "{name} is away from {since} until {until}.",
            name=name,
            since=ShortDay(since),
            until=ShortDay(until),
        )
    return Text("You are away from {since} until {until}.", since=ShortDay(since), until=ShortDay(until))
