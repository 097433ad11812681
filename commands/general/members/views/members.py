"""What people see of members: joining, adding people, who is here."""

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
"""Names in one sentence; of the others their number."""


# Joining


def welcome(group: Group, stakeholder: str, role: Role, *, mailed: bool) -> Reply:
    """`mailed`: they came by the browser, and see no channel."""
    welcomed = Text("{welcome}", welcome=Bold(Text("Welcome to {group}.", group=group.name)))
    if stakeholder:
        welcomed = Text(
            "{welcome} You represent: {stakeholder}.",
            welcome=welcomed,
            stakeholder=StakeholderName(stakeholder),
        )
    if role is Role.OBSERVER:
        how = Text("You can read, and add comments.")
    elif mailed:
        how = Text("Polls come to you by e-mail. You vote in your browser.")
    else:
        how = Text("Polls come up in this channel. Vote with one tap.")
    buttons = (
        make_button(Text("How we decide"), "group charter", group.id),
        *_change(group, speaks=bool(stakeholder)),
    )
    return Reply((Paragraph(welcomed), Paragraph(how), ButtonRow(buttons)))


def welcome_after(group: Group, done: Reply) -> Reply:
    """To somebody who joined by what they wanted to do. It is `done`, or its window opens."""
    welcomed = Text("Welcome to {group}.", group=group.name)
    leave = ButtonRow((make_button(Text("Leave group"), "member leave", group.id),))
    match done.blocks:
        case (Paragraph(text) | StatusLine(line=text), *others):
            said = Text("{welcome} {done}", welcome=welcomed, done=text)
            at = next((at for at, block in enumerate(others) if isinstance(block, ButtonRow)), len(others))
            blocks = (Paragraph(said), *others[:at], leave, *others[at + 1 :])
            return replace(done, blocks=blocks, why=None, faults=())
        case others:
            return replace(done, blocks=(Paragraph(welcomed), *others))


def _change(group: Group, *, speaks: bool) -> tuple[Button, ...]:
    """`speaks`: the member speaks for a stakeholder group, or could."""
    change = make_button(Text("Change stakeholder"), "member join", group.id, window="yes")
    return (change,) if speaks else ()


def own_buttons(group: Group, *, speaks: bool) -> tuple[Button, ...]:
    """What a member can change of their membership."""
    return (*_change(group, speaks=speaks), make_button(Text("Leave group"), "member leave", group.id))


def speaks(stakeholder: str, role: Role) -> Reply:
    """Somebody changed their own membership."""
    how = Text("Your role: {role}.", role=format_role(role))
    if stakeholder:
        how = Text("You represent: {stakeholder}.", stakeholder=StakeholderName(stakeholder))
    return Reply.of(Text("{changed} {how}", changed=Bold(Text("Changed:")), how=how))


def is_called(name: str, stakeholder: str) -> Reply:
    """Somebody corrected their own name."""
    changed, who = Bold(Text("Changed:")), Bold(name)
    if stakeholder:
        return Reply.of(
            Text(
                "{changed} you are {who}. You represent: {stakeholder}.",
                changed=changed,
                who=who,
                stakeholder=StakeholderName(stakeholder),
            )
        )
    return Reply.of(Text("{changed} you are {who}.", changed=changed, who=who))


def is_mine(group: Group, seat: Member) -> LazyText:
    if seat.pending:
        return Text("You wait to be let in to {group}.", group=group.name)
    if not seat.stakeholder:
        return Text("You are already a member.")
    return Text(
        "You are already a member. You represent: {stakeholder}.",
        stakeholder=StakeholderName(seat.stakeholder),
    )


def is_member(seat: Member) -> LazyText:
    if seat.lost_role:
        return Text("{name} lost their role, and is a member again once they have it back.", name=seat.name)
    if seat.gone_at is not None:
        return Text("{name} left the channel, and is a member again once back there.", name=seat.name)
    if seat.pending:
        return Text("{name} waits to be let in.", name=seat.name)
    return Text("{name} is a member already.", name=seat.name)


def asked(coordinators: Sequence[str]) -> Reply:
    """A member wants another stakeholder group or role."""
    return Reply.of(
        Plural(
            "{names} is asked. Nothing changes until then.",
            "{names} are asked. Nothing changes until then.",
            n=max(len(coordinators), 1),
            names=coordinator_names(coordinators),
        )
    )


def coordinator_names(names: Sequence[str]) -> TextArg:
    return join_and(*names) if names else Text("A coordinator")


def asks(group: str, seat: Member) -> InboxItem:
    """A member wants something else, for those who coordinate the group."""
    wants = Text("{who} wants to vote.", who=seat.name)
    if seat.asked_stakeholder != seat.stakeholder:
        wants = Text(
            "{who} wants to represent: {stakeholder}.",
            who=seat.name,
            stakeholder=StakeholderName(seat.asked_stakeholder),
        )
    agree = Button(Text("Accept"), "member confirm", seat.mark)
    decline = Button(Text("Decline"), "member confirm", (*seat.mark, ("decline", "yes")))
    return InboxItem(
        with_group_name(group, Text("{wants}", wants=Bold(wants))),
        (agree, decline),
        page=buttons.make_members_button(seat.group_id),
    )


def was_added(group: Group, by: str) -> InboxItem:
    """To somebody who has done nothing in the group yet."""
    text = Text("You are a member of {group} now.", group=group.name)
    if by:
        text = Text("{who} added you to {group}.", who=Bold(by), group=group.name)
    show = make_button(Text("Show group"), "group show", group.id)
    return InboxItem(text, (show,), page=show)


# What a coordinator does


def answered(seat: Member) -> Reply:
    """To the coordinator: what the member has now."""
    return Reply.of(_who(seat))


def was_answered(group: Group, seat: Member) -> InboxItem:
    """To the member."""
    how = Text("You can vote in {group}.", group=group.name)
    if seat.role is not Role.MEMBER or seat.term_until:
        own = with_term(format_role(seat.role), seat.term_until)
        how = Text("Your role in {group}: {role}.", group=group.name, role=own)
    elif seat.stakeholder:
        how = Text(
            "In {group} you represent: {stakeholder}.",
            group=group.name,
            stakeholder=StakeholderName(seat.stakeholder),
        )
    show = make_button(Text("Show group"), "group show", group.id)
    return InboxItem(Text("{how}", how=Bold(how)), (show, Button(Text("What to do"), "help")), page=show)


def role(seat: Member, new: Office, *, is_protected: bool) -> Reply:
    """Staff of a group often facilitate without a vote: who appoints somebody learns of it here. `is_protected`: the
    reader cannot take it back."""
    label, name, how = Bold(Text("Changed:")), seat.name, with_term(format_role(new.role), new.until)
    if not new.votes:
        text = Text("{changed} {name}, now {role}, without a vote.", changed=label, name=name, role=how)
        return Reply.of(text)
    text = Text("{changed} {name}, now {role}.", changed=label, name=name, role=how)
    if is_protected:
        return Reply.of(join_lines(text, Text("Only the members can take this role away.")))
    if new.role.rank < Role.FACILITATOR.rank:
        return Reply.of(text)
    staff = (*seat.mark, ("role", new.role.value), ("vote", "no"))
    return Reply.of(text, Button(Text("Without a vote"), "member role", staff))


def own_role(new_role: Role) -> Reply:
    return Reply.of(
        Text("{changed} your role is now {role}.", changed=Bold(Text("Changed:")), role=format_role(new_role))
    )


def in_words(role: Role, *, votes: bool) -> Text:
    return format_role(role) if votes else Text("{role}, without a vote", role=format_role(role))


def removed(leaving: Sequence[Member], reason: str, back: Sequence[Button]) -> Reply:
    """`back`: **Undo**, unless what they did was taken out, too."""
    label, names = Bold(Text("Removed:")), [seat.name for seat in leaving]
    text = Text("{removed} {name}. “{reason}”", removed=label, name=some(names), reason=reason)
    return Reply.of(text, *back)


def confirm_removal(group: Group, leaving: Sequence[Member], reason: str, draft: str) -> Reply:
    """Ask before several people are removed."""
    text = Text(
        "Remove {name} from {group}? Reason: “{reason}”",
        name=some([seat.name for seat in leaving]),
        group=group.name,
        reason=reason,
    )
    label = Plural("Remove {n} person", "Remove {n} people", n=len(leaving))
    remove = Button(label, YES, (("draft", draft), ("sure", "yes")), ButtonStyle.DANGER)
    return Reply.of(text, remove, Button(Text("Cancel"), NO))


def restored(names: Sequence[str]) -> Reply:
    return Reply.of(Text("{name}: a member again.", name=some(names)))


def left(group: Group, back: Sequence[Button]) -> Reply:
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
    """Says who was added, and who was not.

    `known`: they were members already. `left_out`: bots, and people who erased their data. `unsure`: how many people
    the platform could not tell us. `role`: their role, if it is not the usual one. Of a pasted list, `expected` people
    have no account yet, and `skipped` lines are faulty. `changed`: members who have another term, role or
    organisation now. `release`: the way to let go those whose term is over.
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
    """The first few names, and the number of the others."""
    return Text("{names}", names=list_with_overflow(names, NAMED))


def unread_words(unread: UserGroupFailure, name: str, lacks: str) -> LazyText:
    """Why nobody knows who is in a user group, and what to do."""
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


# Who is here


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
    """One page of the members; `everybody` counts them all, and `voters` who can vote.
    `away` says until when, by the id of the seat. `on_web`, each name leads to its member; a chat has a menu."""
    together: dict[LazyText, list[Button]] = {}
    for seat in seats:
        show = make_button(_named(seat, away.get(seat.id)), "member show", group.id, who=f"#{seat.number}")
        together.setdefault(_heads(seat), []).append(show)
    blocks: list[Block] = [Heading(Plural("{n} member", "{n} members", n=everybody))]
    if voters != everybody:
        blocks.append(Paragraph(Plural("{n} person can vote.", "{n} people can vote.", n=voters)))
    invite = make_button(Text("Invite people"), "member import", group.id)
    if on_web:
        own = make_button(Text("My membership"), "member show", group.id)
        blocks.append(ButtonRow((own, invite) if coordinates else (own,)))
        has_stakeholders = any(seat.stakeholder for seat in seats)
        for head, people in together.items():
            is_rest = head == _MEMBERS and has_stakeholders
            blocks += Heading(Text("No stakeholder group") if is_rest else head), ButtonRow(tuple(people))
    else:
        names = {head: _commas([each.label for each in people]) for head, people in together.items()}
        blocks.append(
            Paragraph(names[_MEMBERS]) if [*names] == [_MEMBERS] else FieldList(tuple(names.items()))
        )
        if coordinates:
            blocks.append(ButtonRow((make_button(Text("Add people"), "member add", group.id), invite)))
        options = ((verbatim(seat.name), f"#{seat.number}") for seat in seats)
        blocks.append(make_select(Text("Choose a member"), "member show", group.id, "who", options))
    return Reply((*blocks, ButtonRow(tuple(turns))) if turns else tuple(blocks))


_MEMBERS = Text("Members")


def _heads(seat: Member) -> LazyText:
    if not seat.votes:
        return Text("Staff")
    return format_stakeholder(capitalize_first(seat.stakeholder)) if seat.stakeholder else _MEMBERS


def _named(seat: Member, away_until: datetime | None) -> LazyText:
    """Ana (coordinator)"""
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
    """A member, for another one. `appoints`: an administrator, who can make them coordinator. `can_ask`: only a vote
    takes their role away, and the reader can ask for one."""
    blocks: list[Block] = [Paragraph(_who(seat)), Paragraph(join_lines(_since(seat), *_term(seat)))]
    if about := [verbatim(part) for part in (seat.affiliation, seat.region) if part]:
        blocks.append(Paragraph(_commas(about)))
    if statement:
        blocks.append(FieldList(((Text("Statement of interest"), verbatim(statement)),)))
    change = (Button(Text("Change role"), "member role", seat.mark),) if coordinates else ()
    if can_ask:
        instead = Button(Text("Propose somebody else"), "member replace", (*seat.mark, ("window", "yes")))
        blocks.append(ButtonRow((*change, instead)))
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
    """One's own membership."""
    how = Text("You are a member of {group}.", group=group.name)
    if seat.stakeholder:
        how = Text(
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
            Paragraph(join_lines(how, *_term(seat))),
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
    """When somebody is away; `name` is empty for oneself. `besides` is what follows of it: who takes their turn."""
    if not spans:
        here = Text("{name} is here.", name=name) if name else Text("You are here.")
        return Reply.of(Text("{here} {vote}", here=here, vote=besides[0]) if besides else here, *buttons)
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
