"""Substitutes: an observer agrees to vote for a member who is away or steps aside."""

from __future__ import annotations

from collections.abc import Iterable

from bot.blocks import button
from bot.errors import Refusal, malformed, not_found
from bot.framework.commands import Need
from bot.framework.feature import Call
from bot.i18n import Bold, Text
from bot.models.interactions import Reply
from bot.models.members import Role
from commands.general.members.commands import Alternate, AlternateChange
from commands.general.members.handlers.changes import add_entry
from commands.general.members.lookup import seat_of
from storage.account import delivery_log
from storage.members import alternates, people
from storage.members.memberships import MemberSeat
from storage.session import Session


def alternate(call: Call[Session], command: Alternate) -> Reply:
    other, mine = seat_of(call, command.who), seat_of(call, None)
    if other.id == mine.id:
        raise malformed("who", Text("That is you. Name somebody else."))
    match command.change:
        case AlternateChange.ASK:
            return _ask(call, mine, other)
        case AlternateChange.END:
            return _end(call, mine, other)
        case AlternateChange.ACCEPT | AlternateChange.DECLINE:
            return _answer(call, mine, other, accepted=command.change is AlternateChange.ACCEPT)


def _ask(call: Call[Session], mine: MemberSeat, other: MemberSeat) -> Reply:
    tx = call.tx
    if (asks := alternates.of(tx, other.id)) and asks.alternate_id == mine.id and not asks.accepted_at:
        raise Refusal(Text("{name} has asked you that. Answer first.", name=other.name))
    if mine.role is Role.OBSERVER:
        raise Refusal(Text("You watch, so you have no vote."))
    if (why := _unfit(mine, other)) is not None:
        raise malformed("who", why)
    earlier = alternates.of(tx, mine.id)
    if earlier is not None and not earlier.stale:
        if earlier.accepted_at is None:
            raise Refusal(Text("You asked {name}, who has not answered yet.", name=earlier.alternate_name))
        raise Refusal(Text("{name} is your substitute already.", name=earlier.alternate_name))
    if elsewhere := alternates.standing_in(tx, other.id):
        text = Text(
            "{name} is the substitute of {other} already. Ask somebody else.",
            name=other.name,
            other=elsewhere.name,
        )
        raise malformed("who", text)
    if earlier is not None:
        alternates.end(tx, earlier, call.at)
    alternates.ask(tx, mine.id, other.id, call.at)
    add_entry(call, "member.alternate_asked", mine.number, {"alternate": other.number})
    delivery_log.wake(tx, other.person_id, call.at)
    return Reply.of(Text("{name} is asked to be your substitute.", name=other.name))


def _unfit(holder: MemberSeat, other: MemberSeat) -> Text | None:
    """Why somebody could not vote for the other."""
    name = other.name
    if other.expected or not other.is_present:
        return Text("{name} has not joined yet. Ask somebody else.", name=name)
    if other.stakeholder_id != holder.stakeholder_id:
        return Text("{name} represents another stakeholder group. Ask an observer of your own.", name=name)
    if other.role is not Role.OBSERVER:
        return Text("{name} has a vote of their own. Ask an observer.", name=name)
    return None


def _answer(call: Call[Session], mine: MemberSeat, other: MemberSeat, *, accepted: bool) -> Reply:
    request = alternates.of(call.tx, other.id)
    if request is None or request.alternate_id != mine.id or request.stale:
        raise not_found(Text("{name} has not asked you, or took it back.", name=other.name))
    if request.accepted_at is not None:
        raise Refusal(Text("You are the substitute of {name} already.", name=other.name))
    if not accepted:
        alternates.end(call.tx, request, call.at)
        add_entry(call, "member.alternate_declined", other.number, {"alternate": mine.number})
        return Reply.of(Text("{name} is told.", name=other.name))
    # What was right when they were asked may have changed since.
    if mine.role is not Role.OBSERVER:
        raise Refusal(Text("You have a vote of your own now. Nobody votes twice."))
    if mine.stakeholder_id != other.stakeholder_id:
        raise Refusal(Text("You and {name} represent different stakeholder groups now.", name=other.name))
    if elsewhere := alternates.standing_in(call.tx, mine.id):
        raise Refusal(
            Text("You are the substitute of {name} already, and nobody votes for two.", name=elsewhere.name)
        )
    alternates.accept(call.tx, request, call.at)
    add_entry(call, "member.alternate_accepted", other.number, {"alternate": mine.number})
    return Reply.of(Text("You vote for {name} when they cannot, in the next polls.", name=other.name))


def _end(call: Call[Session], mine: MemberSeat, other: MemberSeat) -> Reply:
    """Either of the two ends it."""
    for holder, instead in ((mine, other), (other, mine)):
        current = alternates.of(call.tx, holder.id)
        if current is None or current.alternate_id != instead.id:
            continue
        alternates.end(call.tx, current, call.at)
        add_entry(call, "member.alternate_ended", holder.number, {"alternate": instead.number})
        if holder is mine:
            return Reply.of(Text("{name} is no longer your substitute.", name=other.name))
        return Reply.of(Text("You are no longer the substitute of {name}.", name=other.name))
    raise not_found(Text("{name} is not your substitute, nor are you theirs.", name=other.name))


def needs(call: Call[Session]) -> Iterable[Need]:
    """People who were asked to be a substitute, and have not answered."""
    if call.person.id is None:
        return
    for request in alternates.asked(call.tx, call.person.id):
        group = people.group_of(call.tx, request.group_id)
        who_asks = f"#{request.participant}"
        accept = button(Text("Accept"), Alternate.path, group.id, who=who_asks, change="accept")
        decline = button(Text("Decline"), Alternate.path, group.id, who=who_asks, change="decline")
        text = Text(
            "{name} asks you to vote for them in {group} when they cannot.",
            name=Bold(request.name),
            group=group.name,
        )
        yield Need(
            text, (accept, decline), page=button(Text("Details"), "member show", group.id, who=who_asks)
        )
