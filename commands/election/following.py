"""Somebody who was elected leaves early. Coordinators can ask who was next in the vote, as OpenSSF does."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from bot.boundary import Reply
from bot.commands import Need
from bot.feature import Call, MemberLeft, MembersChanged, MembersRemoved
from bot.people import Role
from bot.refusals import Refusal, not_allowed
from bot.text import Text
from commands.election import names, results, views
from commands.election.commands import Follow, Step
from commands.poll.api import asking
from storage import notifications, record
from storage.groups import groups, seats
from storage.polls import elections
from storage.polls.elections import Candidate, Election, Stage
from storage.polls.polls import Poll
from storage.session import Session


def _vacancy(tx: Session, election: Election) -> tuple[Candidate, Candidate] | None:
    """Who left a place, and who is next. Who has only left the channel may come back, and keeps theirs."""
    everybody = elections.candidates(tx, election.id)
    left = (each for each in everybody if each.has_place and not _holds(tx, election, each))
    leaver = next(left, None)
    follower = next(_waiting(tx, election, everybody), None) if leaver else None
    return (leaver, follower) if leaver and follower else None


def _waiting(tx: Session, election: Election, everybody: Iterable[Candidate]) -> Iterator[Candidate]:
    """Who could follow, the next one first. Of equals, that is who stood first."""
    room_of = names.room_of_organisations(election, names.holders(tx, election))
    return (
        each
        for each in sorted(everybody, key=lambda each: (each.stage != Stage.ASKED, each.rank))
        if each.rank and each.stage in (Stage.STANDS, Stage.ASKED) and each.role
        if Role(each.role).rank < election.gives.rank and room_of(each.organisation)
    )


def _holds(tx: Session, election: Election, candidate: Candidate) -> bool:
    if candidate.role:
        return Role(candidate.role).rank >= election.gives.rank
    return seats.by_number(tx, election.group_id, candidate.participant) is not None


def may_follow(call: Call[Session], poll: Poll) -> tuple[Candidate, Candidate]:
    """Raises Refusal."""
    if poll.purpose != elections.VOTE:
        raise Refusal(Text("This poll is no election."))
    election = elections.by_key(call.tx, poll.subject)
    found = _vacancy(call.tx, election) if call.at < election.until else None
    if found is None:
        raise Refusal(Text("No place of this election is free, or nobody is next."))
    return found


def follow(call: Call[Session], command: Follow) -> Reply:
    tx, poll = call.tx, command.poll
    (leaver, follower), election = may_follow(call, poll), elections.by_key(tx, poll.subject)
    about = {"participant": follower.participant}
    if command.step in (Step.ASK, Step.LEAVE):
        if not call.coordinates:
            raise not_allowed(Text("Only a coordinator can do this."))
    elif follower.stage != Stage.ASKED or follower.participant != call.seat.number:
        raise Refusal(Text("Nobody has asked you to follow."))
    match command.step:
        case Step.ASK if follower.stage == Stage.ASKED:
            raise Refusal(Text("{name} was asked already.", name=follower.name))
        case Step.ASK:
            elections.change(tx, follower, stage=Stage.ASKED.value)
            record.note(call, "election.asked", poll, about)
            notifications.wake_participants(tx, poll.group_id, [follower.participant], call.at)
            return Reply.of(Text("{name} is asked. Nothing changes until then.", name=follower.name))
        case Step.LEAVE:
            elections.change(tx, leaver, has_place=False)
            elections.change(tx, follower, stage=Stage.STANDS.value)
            record.note(call, "election.left-free", poll)
            return Reply.of(Text("The place stays free."))
        case Step.DECLINE:
            elections.change(tx, follower, stage=Stage.DECLINED.value)
            record.note(call, "election.declined", poll, about)
            notifications.wake_coordinators(call.tx, call.group.id, call.at)
            return Reply.of(Text("Thank you. You do not take this place."))
        case Step.ACCEPT:
            results.must_have_room(call, election, [follower.participant])
            results.give_place(call, poll, election, follower, "election.followed")
            elections.change(tx, leaver, has_place=False)
            elections.change(tx, follower, stage=Stage.FOLLOWED.value, has_place=True)
            call.emit(MembersChanged((follower.participant,)))
            return Reply.of(Text("Your role: {role}.", role=views.place(election)))


def members_changed(call: Call[Session], event: MemberLeft | MembersChanged | MembersRemoved) -> None:
    """Members came or left. A card may name one who left, and their place may be free."""
    changed: Sequence[int] = (event.participant,) if isinstance(event, MemberLeft) else event.participants
    for election in elections.current(call.tx, call.group.id, call.at):
        if any(each.participant in changed for each in elections.candidates(call.tx, election.id)):
            poll = names.last_poll(call.tx, election.key)
            if poll.ended_at is None:
                asking.refresh_card(call.tx, poll)
            elif _vacancy(call.tx, election):
                notifications.wake_coordinators(call.tx, call.group.id, call.at)


def needs(call: Call[Session]) -> Iterable[Need]:
    """What the elections of all their groups want of somebody."""
    tx, person_id = call.tx, call.person.id or 0
    for election in elections.current_for(tx, person_id, call.at):
        yield from names.needs(call, election)
        if (found := _vacancy(tx, election)) is None:
            continue
        seat, (leaver, follower) = seats.latest(tx, election.group_id, person_id), found
        if seat is None or not seat.is_present:
            continue
        poll = names.last_poll(tx, election.key)
        elsewhere = groups.elsewhere(tx, call.group_or_none, election.group_id)
        if follower.stage == Stage.ASKED and follower.participant == seat.number:
            yield views.asked_to_follow(poll, election, elsewhere)
        elif follower.stage != Stage.ASKED and seat.coordinates:
            waiting = _waiting(tx, election, elections.candidates(tx, election.id))
            equals = [each.name for each in waiting if each.rank == follower.rank]
            yield views.next_in_vote(poll, leaver, follower, equals, elsewhere)
