"""Members decide who coordinates. The question names who follows, so there is always somebody, and only a yes changes
anything."""

from __future__ import annotations

from datetime import timedelta

from bot.blocks import Buttons, Paragraph, State, button
from bot.boundary import Reply
from bot.feature import Call, Ending, MembersChanged
from bot.offers import undo
from bot.people import Role
from bot.refusals import Refusal, malformed
from bot.rights import must_join
from bot.text import At, Day, Text, verbatim
from bot.text.writer import PlainMarkup, write
from commands.member.commands import Replace
from commands.member.lookup import seat_of
from commands.poll.api import asking
from storage import notices, notifications, record
from storage.groups import seats, terms
from storage.groups.seats import MemberSeat
from storage.groups.terms import Position
from storage.polls import about_people, consequences, elections, rolls
from storage.session import Session

PURPOSE = about_people.REPLACES_COORDINATOR
"""Its subject: the group, the coordinator, and who follows."""
AGAIN_AFTER = timedelta(days=30)
LARGE = 100
"""In a larger group half of all members never vote. There the usual turnout is enough."""


def replace_coordinator(call: Call[Session], command: Replace) -> Reply:
    return ask(call, seat_of(call, command.who), seat_of(call, command.by))


def ask(call: Call[Session], seat: MemberSeat, follower: MemberSeat) -> Reply:
    """Opens the poll. Raises Refusal."""
    tx, group = call.tx, call.group
    if call.seat_or_none is None:
        raise must_join(call, Replace)
    _must_be_replaceable(call, seat)
    if follower.id == seat.id:
        raise malformed("by", Text("Name somebody else who shall coordinate."))
    if not follower.is_present or follower.expected:
        raise malformed("by", Text("{name} does not take part now. Name somebody else.", name=follower.name))
    subject = f"{group.id}/{seat.number}/{follower.number}"
    _must_not_insist(call, subject)
    asking.must_have_poll_left(call)
    about_people.must_have_settled(tx, group.id, [seat.number], call.at)
    name, other = map(about_people.numbered, (follower.number, seat.number))
    text = Text("Shall {name} coordinate instead of {other}?", name=name, other=other)
    poll = asking.open_binding_poll(
        call,
        write(text, group.reader, PlainMarkup()),
        purpose=PURPOSE,
        subject=subject,
        people=(follower.number, seat.number),
        needs_half=rolls.voters(tx, group.id).total() <= LARGE,
    )
    notifications.wake(tx, seat.person_id, call.at, urgent=True)
    decide = Text(
        "Members decide who coordinates. They vote until {closes}. Nothing changes before.",
        closes=At(poll.closes_at),
    )
    back = undo("poll withdraw", *group.mark, ("poll", poll.key))
    return Reply((State(Text("Posted:"), verbatim(poll.question)), Paragraph(decide), Buttons(back)))


def _must_be_replaceable(call: Call[Session], seat: MemberSeat) -> None:
    if seat.id == call.seat.id:
        raise malformed("who", Text("This is you."))
    if role := terms.coordinating_role(call.tx, seat):
        raise Refusal(
            Text(
                "{name} coordinates by the role {role}. A coordinator has to remove that role from the group first.",
                name=seat.name,
                role=role,
            )
        )
    if seat.role is not Role.COORDINATOR:
        raise malformed("who", Text("{name} is not a coordinator.", name=seat.name))


def _must_not_insist(call: Call[Session], subject: str) -> None:
    """Raises Refusal. Who cancels their question waits, too. Others do not: else a friend could keep it away."""
    for poll in consequences.running(call.tx, call.group.id, PURPOSE):
        show = (button(Text("Show it"), "poll show", call.group.id, poll=poll.key),)
        if poll.subject == subject:
            raise Refusal(Text("This question is open already."), buttons=show)
        if poll.opener == call.seat.number:
            raise Refusal(
                Text("You asked about a coordinator already. Wait until that poll is over."), buttons=show
            )
    last = consequences.last_about(call.tx, PURPOSE, subject)
    if last is None or last.ended_at is None or call.at >= (again := last.ended_at + AGAIN_AFTER):
        return
    if last.state == "closed" or (last.opener == call.seat.number and not asking.was_undone(call.tx, last)):
        raise Refusal(Text("This was asked a short time ago. You can ask again on {day}.", day=Day(again)))


def carry_out(call: Call[Session], event: asking.ConsequenceDue) -> None:
    """Who follows has the rest of the term. A coordinator who follows keeps their own."""
    tx, poll = call.tx, event.poll
    if poll.purpose != PURPOSE or event.ending is not Ending.PASSED:
        return
    group_id, *numbers = map(int, poll.subject.split("/"))
    seat, follower = (seats.by_number(tx, group_id, number) for number in numbers)
    if follower is None or not follower.is_present:
        again = (button(Text("Ask again"), Replace.path, group_id, who=f"#{numbers[0]}", window="yes"),)
        text = Text("The person who was to follow has left. Ask again with another name.")
        raise Refusal(text, buttons=again if seat else ())
    if seat is not None and seat.role is not Role.COORDINATOR:
        seat = None  # They have stepped down meanwhile.
    rest = seat.term_until if seat and seat.term_until and seat.term_until > call.at else None
    changed = [(seat, Position.after_term(seat))] if seat else []
    if follower.role is not Role.COORDINATOR:
        changed.append((follower, Position(Role.COORDINATOR, rest, follower.votes)))
    for each, new in changed:
        elections.settle_place(tx, group_id, each.number)
        terms.give(tx, each, new, call.at, is_elected=True)
        facts = {"participant": each.number, "poll": poll.short, **new.facts}
        seq = record.append(
            tx, group_id, "member.replaced", call.at, by=None, subject=f"#{each.number}", facts=facts
        )
        notices.tell(call, seq, poll.question, [each.person_id])
    call.emit(MembersChanged(tuple(each.number for each, _ in changed)))
