"""What people are told about memberships: who waits to be let in, and who added or removed them."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import UTC, datetime

from bot.addresses import AccountRef
from bot.blocks import ButtonStyle, Footnote, Paragraph, StatusLine, make_button
from bot.framework.context import CommandContext, MessageContext
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, Code, LazyText, Plural, Text, join_and
from bot.i18n.catalog import fold_text, list_languages, translate
from bot.models.delivery_log import NEW_WINDOW
from bot.models.interactions import MessageContent
from bot.models.members import GroupStatus, InvitationStatus, Role, resolve_locale
from bot.rendering.phrases import (
    disable_links,
    format_participation_policy,
    join_lines,
    name_or_erased,
    with_group_name,
)
from bot.rendering.role_labels import format_role, with_term
from commands.general.members.commands import Alternate
from commands.general.members.lookup import get_email_address, listed_as
from commands.general.members.permissions import count_join_surge
from commands.general.members.views import accounts as account_views
from commands.general.members.views import admission as admission_views
from commands.general.members.views import invitations as invitation_views
from commands.general.members.views import members as member_views
from commands.general.members.views import pending_invitations as pending_views
from storage import audit
from storage.account import delivery_log, linking, notifications
from storage.engine import outbox
from storage.groups import groups
from storage.groups.groups import JoinedGroup
from storage.members import alternates, interests, memberships, offices, people
from storage.members.memberships import Member
from storage.polls import polls
from storage.polls.polls import Poll
from storage.rotation import turns
from storage.rotation.turns import AssigneeStatus, TurnStatus
from storage.session import UnitOfWork

APPOINTED = "coordinator appointed"
"""Tells the channels what nobody should do in silence. Its subject: the group, the entry, the participant."""
NEVER_BELONGED = "members voided"
"""The same about people whose votes were taken out. Its subject: the group, who did it, and the participants."""
TOLD_FOR = NEW_WINDOW
"""How long somebody is told that they were removed."""


SHOWN = 3
"""People who wait, each with buttons in the inbox. More are counted."""


INVITATION_EMAIL = "invitation"
"""The message to somebody who is invited; its subject is the group and the participant."""


CLAIM_EMAIL = "same person"
"""The message to the invited address; its subject is the group and the participant who joined in a chat."""


USED = "member linked"
"""The message to the account whose code was used; its subject is the account that was linked by it."""


_GUIDE = Text("guide", context="role")


def about_waiting(ctx: CommandContext[UnitOfWork], number: int) -> list[str]:
    """Each coordinator hears that somebody wants to join. Returns their names."""
    coordinators = [
        each for each in memberships.list_coordinators(ctx.tx, ctx.group.id) if each.number != number
    ]
    for coordinator in coordinators:
        delivery_log.wake(ctx.tx, coordinator.person_id, ctx.now)
    return [each.name for each in coordinators]


def post(ctx: CommandContext[UnitOfWork], kind: str, number: int, entry: int) -> None:
    """In all channels of the group: about a participant, with what the entry of the record holds."""
    for home in groups.list_channel_addresses(ctx.tx, ctx.group.id):
        outbox.enqueue_message(ctx.tx, kind, f"{ctx.group.id}/{entry}/{number}", home, ctx.now)


def never_belonged(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    group_id, *numbers = map(int, context.subject.split("/"))
    found = (memberships.find_latest_by_number(context.tx, group_id, number) for number in numbers)
    by, *names = (seat.name for seat in found if seat is not None)
    group = people.get_group(context.tx, group_id)
    text = Text("{by} removed {names}, who never belonged here.", by=by, names=member_views.some(names))
    counted = Text("Open polls are counted without these votes.")
    return MessageContent((StatusLine(text, counted),), group.reader)


def coordinator_appointed(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    group_id, seq, number = map(int, context.subject.split("/"))
    member = memberships.find_latest_by_number(context.tx, group_id, number)
    by = audit.find_personal_value(context.tx, group_id, seq, "administrator")
    if member is None or by is None:
        return None
    group = people.get_group(context.tx, group_id)
    text = Text(
        "{who} coordinates {group} now. {by}, an administrator, decided this.",
        who=Bold(member.name),
        group=group.name,
        by=by,
    )
    return MessageContent((Paragraph(text),), group.reader)


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """People who want to join the groups that the person coordinates, and what others did with the person's own
    membership."""
    tx, person_id = ctx.tx, ctx.person.id
    if person_id is None:
        return
    own = groups.list_for_person(tx, person_id)
    for mine in own:
        if mine.coordinates:
            yield from _list_join_items(ctx, mine)
            yield from _list_unreachable_items(ctx, mine)
    for seat in memberships.changed_by_others(tx, person_id, ctx.now - TOLD_FOR):
        group = people.get_group(tx, seat.group_id)
        if seat.until is not None and any(mine.id == group.id and mine.is_present for mine in own):
            continue  # They are back.
        if seat.until is not None:
            ended = audit.latest_of_kind(tx, group.id, f"#{seat.number}", "member.removed")
            reason = audit.find_personal_value(tx, group.id, ended.seq, "reason") if ended else None
            if seat.pending:
                yield InboxItem(Text("{group} did not let you in.", group=Bold(group.name)), page=None)
                continue
            gone = Text(
                "You are no longer a member of {group}: {reason}", group=Bold(group.name), reason=reason or ""
            )
            yield InboxItem(gone, page=None)
        elif seat.answered_at is not None:
            need = member_views.was_answered(group, seat)
            yield _with_guide(tx, seat, need) if seat.since > ctx.now - TOLD_FOR else need
        else:
            by = memberships.find_by_number(tx, seat.group_id, seat.added_by)
            yield _with_guide(tx, seat, member_views.was_added(group, by.name if by else ""))


def _with_guide(tx: UnitOfWork, seat: Member, need: InboxItem) -> InboxItem:
    guide = guide_for(tx, seat.group_id, seat.number)
    return replace(need, text=Text("{said} {sentence}", said=need.text, sentence=guide)) if guide else need


def _list_join_items(ctx: CommandContext[UnitOfWork], mine: JoinedGroup) -> Iterator[InboxItem]:
    """For the inbox of somebody who coordinates the group. A crowd is one line."""
    here = memberships.waiting(ctx.tx, mine.id)
    strangers = sum(seat.pending for seat in here)
    joined = (
        count_join_surge(ctx.tx, mine.id, mine.stage, ctx.now)
        if strangers and groups.has_chat(ctx.tx, mine.id)
        else 0
    )
    if joined or strangers > SHOWN:
        yield admission_views.crowd(mine, joined) if joined else admission_views.many(mine, strangers)
        here = [seat for seat in here if not seat.pending]
    yield from list_review_items(ctx, here, mine.name)


def list_review_items(
    ctx: CommandContext[UnitOfWork], waiting: Iterable[Member], group: str = ""
) -> Iterator[InboxItem]:
    for seat in waiting:
        listed = listed_as(ctx, seat)
        if seat.asked_role:
            yield member_views.asks(group, seat)
        elif seat.pending or listed is not None:
            yield admission_views.waits(
                group, seat, get_email_address(ctx.tx, ctx.web, seat), listed, _together(ctx, seat)
            )


def _together(ctx: CommandContext[UnitOfWork], seat: Member) -> int:
    """How many people asked today from the connection of somebody who comes by the web."""
    known = linking.list_accounts(ctx.tx, seat.person_id) if ctx.web is not None and seat.pending else ()
    return max((ctx.web.asked_together(each) for each in known if ctx.web), default=0)


def _list_unreachable_items(ctx: CommandContext[UnitOfWork], mine: JoinedGroup) -> Iterator[InboxItem]:
    """For the inbox of somebody who coordinates the group: a single line, however many there are."""
    people = notifications.members_not_reached(ctx.tx, mine.id)
    if not people:
        return
    here = memberships.invited(ctx.tx, mine.id)
    waiting = any(seat.invitation == InvitationStatus.WAITING for seat in here)
    expected = {seat.number for seat in here}
    if len(people) == 1:
        ((number, name),) = people
        yield pending_views.one_unreached(mine.id, number, name, is_invited=number in expected)
    else:
        yield pending_views.unreached(mine.id, len(people), stopped=waiting)


def list_alternate_requests(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """People who were asked to be a substitute, and have not answered."""
    if ctx.person.id is None:
        return
    for request in alternates.asked(ctx.tx, ctx.person.id):
        group = people.get_group(ctx.tx, request.group_id)
        who_asks = f"#{request.participant}"
        accept = make_button(Text("Accept"), Alternate.path, group.id, who=who_asks, change="accept")
        decline = make_button(Text("Decline"), Alternate.path, group.id, who=who_asks, change="decline")
        text = Text(
            "{name} asks you to vote for them in {group} when they cannot.",
            name=Bold(request.name),
            group=group.name,
        )
        yield InboxItem(
            text, (accept, decline), page=make_button(Text("Details"), "member show", group.id, who=who_asks)
        )


def list_conflict_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Polls that a facilitator should hand over to another."""
    if ctx.person.id is None:
        return
    here = ctx.group_or_none.id if ctx.group_or_none else None
    for poll in interests.to_hand_over(ctx.tx, ctx.person.id):
        text = Text(
            "{problem} Hand it over: {question}",
            problem=Bold(Text("You declared an interest in {poll}.", poll=Code(poll.short))),
            question=poll.question,
        )
        hand_over = make_button(Text("Hand over"), "poll handover", poll.group_id, poll=poll.key)
        elsewhere = poll.group if poll.group_id != here else ""
        yield InboxItem(
            with_group_name(elsewhere, text),
            (replace(hand_over, style=ButtonStyle.PRIMARY),),
            key=f"{poll.key} interest",
            page=poll.short,
        )


def _find_first_poll(tx: UnitOfWork, seat: Member) -> Poll | None:
    """The question on which they can vote that closes first."""
    to_vote_on, _ = polls.open_for(tx, seat.person_id)
    return next((poll for poll in to_vote_on if poll.group_id == seat.group_id), None)


def render_invitation(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """The e-mail. Not to those who have come meanwhile, or do not want to."""
    tx, web = context.tx, context.registry.web
    group_id, number = map(int, context.subject.split("/"))
    seat, group = memberships.find_by_number(tx, group_id, number), people.get_group(tx, group_id)
    by = memberships.find_by_number(tx, group_id, seat.added_by) if seat is not None else None
    if seat is None or by is None or not seat.invitation or group.stage is GroupStatus.CLOSED or web is None:
        return None
    address = get_email_address(tx, web, by)
    person = people.find_person(tx, seat.person_id)
    reader = resolve_locale(person, group) if person else group.reader
    is_known = memberships.has_accepted(tx, group_id)
    blocks, push = invitation_views.letter(
        group, seat, by.name, address, _find_first_poll(tx, seat), is_known=is_known
    )
    if group.terms:  # As long as the group may be a trick, nothing in its e-mail is a link of its own.
        blocks += (
            Footnote(
                format_participation_policy(group.terms if is_known else f"“{disable_links(group.terms)}”")
            ),
        )
    return MessageContent(blocks, reader, push=push, sender=by.name, groups=(group_id,) if is_known else ())


def render_claim_email(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    group_id, number = map(int, context.subject.split("/"))
    group = people.get_group(context.tx, group_id)
    seat = memberships.find_by_number(context.tx, group_id, number)
    if seat is None:
        return None
    chat = next(
        (each for each in linking.list_accounts(context.tx, seat.person_id) if not each.is_email),
        None,
    )
    platform = chat.platform.capitalize() if chat else ""
    name = seat.name.removesuffix(f" {number}")
    return MessageContent(
        invitation_views.confirm_chat(group, name, platform, number), group.reader, is_sign_in=True
    )


def account_linked(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    account = AccountRef.parse(context.subject)
    linked = linking.link_of(context.tx, account)
    person_id = people.person_of_address(context.tx, context.address)
    if linked is None or person_id is None or people.find_person_id(context.tx, account) != person_id:
        return None
    person = people.find_person(context.tx, person_id)
    assert person is not None
    return MessageContent(account_views.code_used(account, linked.name), resolve_locale(person))


def render_office_changes(context: MessageContext[UnitOfWork]) -> MessageContent:
    """Render the audit entries that `offices.announce` put in the subject."""
    group_id, total, *numbers = map(int, context.subject.split("/"))
    entries = (entry for seq in numbers for entry in audit.between(context.tx, group_id, seq - 1, seq + 1, 1))
    texts = [_describe(context.tx, group_id, entry) for entry in entries]
    if more := total - len(numbers):
        texts.append(
            Plural(
                "{n} more change of office is in {record}.",
                "{n} more changes of office are in {record}.",
                n=more,
                record=Code("/record show"),
            )
        )
    return MessageContent((Paragraph(join_lines(*texts)),), people.get_group(context.tx, group_id).reader)


def _describe(tx: UnitOfWork, group_id: int, entry: audit.AuditEntry) -> LazyText:
    facts = json.loads(entry.body)["facts"]
    name = Bold(name_or_erased(audit.name_of(tx, group_id, facts["participant"]) or ""))
    actor = name_or_erased(audit.name_of(tx, group_id, entry.by) or "") if entry.by else None
    if "role" not in facts:
        return _describe_membership(entry.kind, name, actor)
    until = datetime.fromisoformat(facts["until"]).replace(tzinfo=UTC) if "until" in facts else None
    role = with_term(format_role(Role(facts["role"])), until)
    if facts.get("votes") == "no":
        role = Text("{role}, without a vote", role=role)
    match entry.kind:
        case offices.APPOINTED | offices.REMOVED if actor is None:
            return Text(
                "{name} is now {role}, because their roles in the chat have changed.", name=name, role=role
            )
        case offices.APPOINTED:
            return Text("{actor} appointed {name} as {role}.", actor=actor or "", name=name, role=role)
        case offices.EXTENDED:
            return Text(
                "{actor} extended the term of {name}: {role}.", actor=actor or "", name=name, role=role
            )
        case offices.REMOVED:
            return Text(
                "{actor} removed {name} from office. New role: {role}.",
                actor=actor or "",
                name=name,
                role=role,
            )
        case offices.RESIGNED:
            return Text("{name} has resigned. New role: {role}.", name=name, role=role)
        case "member.released":
            return Text("The term of {name} has ended. New role: {role}.", name=name, role=role)
        case "member.replaced":
            return Text(
                "By the vote in {poll}, {name} is now {role}.", poll=Code(facts["poll"]), name=name, role=role
            )
        case "election.followed":
            return Text("{name} has filled a vacant seat as {role}.", name=name, role=role)
        case _:
            return Text(
                "{actor} changed the office of {name}: {role}.", actor=actor or "", name=name, role=role
            )


def _describe_membership(kind: str, name: Bold, actor: LazyText | None) -> LazyText:
    if kind == "member.returned":
        return Text("{name} is back in the group and in office.", name=name)
    if kind == "member.removed":
        return Text("{actor} removed {name} from the group and from office.", actor=actor or "", name=name)
    return Text("{name} has left the group and no longer holds an office.", name=name)


def _is_guide(role: str) -> bool:
    """The role stays as it was typed, in any of our languages."""
    return any(
        fold_text(role) == fold_text(translate(_GUIDE.source, each, _GUIDE.context))
        for each in list_languages()
    )


def guide_for(tx: UnitOfWork, group_id: int, newcomer: int) -> LazyText | None:
    """One sentence for the welcome of this participant. None where nobody has the turn, or they are away."""
    names = [
        holder.name
        for turn in turns.in_state(tx, group_id, TurnStatus.RUNNING)
        if _is_guide(turn.role)
        for holder in turn.holders
        if holder.participant != newcomer and holder.state != AssigneeStatus.AWAY
    ]
    return Text("Your guide: {names}. Ask them anything.", names=join_and(*names)) if names else None
