"""The second half of an election: the vote opens by itself, and those who are elected have their places."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import datetime

from bot.feature import Call, Ending, MembersChanged
from bot.people import Role
from bot.refusals import Refusal
from bot.text import Text
from bot.text.writer import PlainMarkup, write
from commands.election import names, views
from commands.poll.api import asking
from storage import notices, notifications, record
from storage.db.normalize import likeness
from storage.groups import places, seats, terms
from storage.groups.seats import MemberSeat
from storage.groups.terms import Position
from storage.polls import about_people, elections
from storage.polls.elections import Candidate, Election, Stage
from storage.polls.polls import PollBase
from storage.session import Session


def poll_ended(call: Call[Session], event: asking.ConsequenceDue) -> None:
    poll = event.poll
    if poll.purpose not in (elections.CALL, elections.VOTE) or event.ending is Ending.WITHDRAWN:
        return
    election = elections.by_key(call.tx, poll.subject)
    if poll.purpose == elections.CALL:
        _open_vote(call, poll, election)
    elif event.ending is Ending.PASSED:
        _give_places(call, event, election)
    else:
        raise Refusal(Text("Nobody was elected. You can ask again."), buttons=(views.again_button(poll),))


def _open_vote(call: Call[Session], asked: PollBase, election: Election) -> None:
    """Where there is a place for everybody who stands, one question decides on all. Else members rank them."""
    tx = call.tx
    standing = [each for each in elections.candidates(tx, election.id) if each.stands]
    if not standing:
        more = views.again_button(asked, Text("More time"))
        raise Refusal(Text("Nobody stood. Give people more time."), buttons=(more,))
    people = [seat for each in standing if (seat := seats.by_number(tx, election.group_id, each.participant))]
    closes = names.vote_closes(tx, call.group, asked.opens_at, asked.closes_at, call.at)
    ending = names.ending(tx, election, closes)
    limits = [*_crowded(election, people, names.holders(tx, election, but=ending))]
    to_fill = min(election.places, len(people) - sum(len(theirs) - room for theirs, room in limits))
    if not to_fill:
        text = Text("The organisations of all who stood have no place left. You can ask again.")
        raise Refusal(text, buttons=(views.again_button(asked),))
    if is_ranked := len(people) > to_fill:
        limits += places.too_few(tx, election.group_id, _counted_at(election, closes), people, to_fill)
    question = views.question([about_people.numbered(seat.number) for seat in people], election)
    going = ending if election.gives is Role.COORDINATOR else ()
    try:
        about_people.must_have_settled(tx, election.group_id, [seat.number for seat in going], call.at)
        asking.open_binding_poll(
            call,
            asked.question if is_ranked else write(question, call.group.reader, PlainMarkup()),
            purpose=elections.VOTE,
            subject=election.key,
            ranking=[seat.name for seat in people] if is_ranked else (),
            places=to_fill,
            limits=limits,
            lasts=closes - call.at,
            people=[seat.number for seat in people],
        )
    except Refusal as refusal:
        text = Text("The vote could not open. {why} Then ask again.", why=refusal.text)
        raise Refusal(text, buttons=(views.again_button(asked),)) from refusal
    for option, (candidate, seat) in enumerate(zip(standing, people, strict=True), 1):
        elections.change(tx, candidate, option=option, **names.description(seat, election))


def _crowded(
    election: Election, people: Sequence[MemberSeat], staying: Sequence[MemberSeat]
) -> Iterator[tuple[list[int], int]]:
    """For each organisation without room for all its candidates: these, by index, and how many have room. Who is
    `staying` has a place with or without this election."""
    room_of, by_name = names.room_of_organisations(election, staying), defaultdict[str, list[int]](list)
    for index, seat in enumerate(people):
        if seat not in staying:
            by_name[likeness(seat.affiliation)].append(index)
    for name, theirs in by_name.items():
        if (room := room_of(name)) < len(theirs):
            yield theirs, room


def _give_places(call: Call[Session], event: asking.ConsequenceDue, election: Election) -> None:
    """Who was elected and has left before a draw leaves a free place, like anybody who leaves early."""
    tx, poll = call.tx, event.poll
    everybody = elections.candidates(tx, election.id)
    by_option = {each.option - 1: each for each in everybody}
    standing = [each for each in everybody if each.option and each.stands]
    won = [by_option[index] for index in event.winners] if poll.options else standing
    if standing and not won:
        text = Text("No place is left for those who still stand. You can ask again.")
        raise Refusal(text, buttons=(views.again_button(poll),))
    if not any(each.stands for each in won):
        text = Text("All who stood have withdrawn or left. You can ask again.")
        raise Refusal(text, buttons=(views.again_button(poll),))
    if election.until <= call.at:
        raise Refusal(
            Text("The term is over already. Begin a new election."),
            buttons=(views.elect_button(poll.group_id),),
        )
    numbers = [each.participant for each in won]
    going = [seat for seat in names.ending(tx, election, poll.closes_at) if seat.number not in numbers]
    try:
        must_have_room(call, election, numbers)
    except Refusal as refusal:
        raise Refusal(refusal.text, buttons=(views.again_button(poll),)) from refusal
    for rank, equals in enumerate(event.behind, len(won) + 1):
        for index in equals:
            elections.change(tx, by_option[index], rank=rank)
    for rank, each in enumerate(won, 1):
        give_place(call, poll, election, each, "election.won")
        elections.change(tx, each, stage=Stage.ELECTED.value, rank=rank, has_place=True)
    for seat in going:
        _end_term(
            call,
            poll,
            election,
            seat,
            next((each for each in everybody if each.participant == seat.number), None),
        )
    call.emit(MembersChanged((*numbers, *(seat.number for seat in going))))


def _counted_at(election: Election, at: datetime) -> datetime:
    """The moment at which free places are counted. The result ends some terms, so those places count as free."""
    return at + terms.SOON if election.gives is Role.MEMBER else at


def must_have_room(call: Call[Session], election: Election, participants: Sequence[int]) -> None:
    """Raises Refusal if a stakeholder group has too few places for them."""
    held = (seats.by_number(call.tx, election.group_id, number) for number in participants)
    voting = [(seat, seat.stakeholder_id) for seat in held if seat and seat.votes]
    places.must_have_room(call.tx, election.group_id, _counted_at(election, call.at), voting)


def give_place(
    call: Call[Session], poll: PollBase, election: Election, candidate: Candidate, entry: str
) -> None:
    """Who got a higher role meanwhile keeps that."""
    tx, seat = call.tx, seats.by_number(call.tx, election.group_id, candidate.participant)
    if seat is None:
        return
    new = Position(election.gives, election.until, seat.votes or election.gives is Role.MEMBER)
    record.note(call, entry, poll, {"participant": seat.number, **new.facts}, by=None)
    elections.settle_place(tx, seat.group_id, seat.number)
    if seat.role.rank <= election.gives.rank:
        terms.give(tx, seat, new, call.at, is_elected=True)
        seats.change(tx, seat.id, answered_at=call.at)  # Their inbox tells of the role.
        notifications.wake(tx, seat.person_id, call.at)


def _end_term(
    call: Call[Session], poll: PollBase, election: Election, seat: MemberSeat, candidate: Candidate | None
) -> None:
    tx, after = call.tx, Position.after_term(seat)
    terms.give(tx, seat, after, call.at)
    elections.settle_place(tx, seat.group_id, seat.number)
    if candidate is None:
        elections.add_candidate(tx, election, seat.number, call.at, term_ended=True)
    else:
        elections.change(tx, candidate, term_ended=True)
    seq = record.note(call, "election.term-ended", poll, {"participant": seat.number, **after.facts}, by=None)
    notices.tell(call, seq, seat.name, [seat.person_id])
