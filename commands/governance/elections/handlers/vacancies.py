"""Seats that become vacant before the end of their term.

Each is offered to the runners-up in the voters' order, as at OpenSSF. Coordinators are informed and do not choose.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import timedelta

from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.events import MemberLeft, MembersChanged, MembersRemoved
from bot.framework.inbox import InboxItem
from bot.i18n import Text
from bot.models.interactions import Reply
from commands.governance.elections import views
from commands.governance.elections.commands import EXPIRE_OFFERS_JOB
from commands.governance.elections.handlers import candidacy, results
from commands.polls.api import opening
from storage import audit, elections
from storage.account import delivery_log
from storage.elections import Candidate, CandidateStatus, Election
from storage.engine import outbox
from storage.groups import groups, seat_limits
from storage.members import memberships, offices
from storage.members.memberships import Member
from storage.polls.polls import Poll
from storage.session import UnitOfWork

OFFER_PERIOD = timedelta(days=14)


def _list_leavers(tx: UnitOfWork, election: Election, everybody: Iterable[Candidate]) -> list[Candidate]:
    """List those who have vacated a seat. Somebody who has only left the channel may return, and keeps theirs."""
    held = (
        (each, memberships.find_by_number(tx, election.group_id, each.participant))
        for each in everybody
        if each.has_place
    )
    return [each for each, seat in held if seat is None or seat.mandate_poll_id is None]


def _list_successors(
    ctx: CommandContext[UnitOfWork], election: Election, everybody: Iterable[Candidate], limit: int
) -> list[Candidate]:
    """List the first runners-up who fit the seat limits now. Offers stand, and ties go to the earlier candidate."""
    waiting = (
        each
        for each in everybody
        if each.rank and each.stage in (CandidateStatus.STANDS, CandidateStatus.ASKED)
    )
    chosen: list[tuple[Candidate, Member]] = []
    for candidate in sorted(waiting, key=lambda each: (each.stage != CandidateStatus.ASKED, each.rank)):
        if len(chosen) == limit:
            break
        seat = memberships.find_by_number(ctx.tx, election.group_id, candidate.participant)
        if seat is not None and _is_eligible(ctx, election, seat, [other for _, other in chosen]):
            chosen.append((candidate, seat))
    return [candidate for candidate, _ in chosen]


def _is_eligible(
    ctx: CommandContext[UnitOfWork], election: Election, seat: Member, others: Sequence[Member]
) -> bool:
    """Return whether a runner-up can take a seat, given the `others` who are offered one."""
    has_seat = seat.role is election.gives and offices.has_mandate(seat, ctx.now)
    if not seat.is_present or has_seat or seat.role.rank > election.gives.rank:
        return False
    holders = (*candidacy.holders(ctx.tx, election, but=(seat, *others)), *others)
    if not candidacy.room_of_organisations(election, holders)(seat.affiliation):
        return False
    voting = [(each, each.stakeholder_id) for each in (*others, seat) if each.votes]
    try:
        seat_limits.must_have_room(ctx.tx, election.group_id, results.counted_at(election, ctx.now), voting)
    except CommandError:
        return False
    return True


def update_offers(ctx: CommandContext[UnitOfWork], election: Election) -> None:
    """Offer each vacant seat to a runner-up, and withdraw offers that no longer apply."""
    tx, everybody = ctx.tx, elections.list_candidates(ctx.tx, election.id)
    successors = _list_successors(ctx, election, everybody, len(_list_leavers(tx, election, everybody)))
    for each in everybody:
        if each.stage == CandidateStatus.ASKED and each not in successors:
            row = elections.to_change(tx, each)
            row.stage, row.offered_at = CandidateStatus.STANDS, None
        elif each.stage != CandidateStatus.ASKED and each in successors:
            row = elections.to_change(tx, each)
            row.stage, row.offered_at = CandidateStatus.ASKED, ctx.now
            poll = candidacy.last_poll(tx, election.key)
            audit.log_event(ctx, "election.asked", poll, {"participant": each.participant}, by=None)
            outbox.schedule_job(tx, EXPIRE_OFFERS_JOB, str(election.group_id), ctx.now + OFFER_PERIOD)
            delivery_log.wake_participants(tx, election.group_id, [each.participant], ctx.now)
            delivery_log.wake_coordinators(tx, election.group_id, ctx.now)


def find_offer(ctx: CommandContext[UnitOfWork], poll: Poll) -> Candidate | None:
    """Return the caller's candidacy if they have been offered a vacant seat of this election."""
    if poll.purpose != elections.VOTE or elections.get_by_key(ctx.tx, poll.subject).until <= ctx.now:
        return None
    mine = candidacy.own(ctx, elections.list_candidates_for_poll(ctx.tx, poll))
    return mine if mine is not None and mine.stage == CandidateStatus.ASKED else None


def accept(ctx: CommandContext[UnitOfWork], poll: Poll, mine: Candidate) -> Reply:
    """Give the caller the vacant seat for the rest of its term.

    Raises:
        CommandError: A seat limit has been reached since the offer was made.
    """
    tx, election = ctx.tx, elections.get_by_key(ctx.tx, poll.subject)
    everybody = elections.list_candidates(tx, election.id)
    leavers = _list_leavers(tx, election, everybody)
    if mine not in _list_successors(ctx, election, everybody, len(leavers)):
        text = Text("You cannot take this seat, because a seat limit has been reached since it was offered.")
        raise CommandError(text, buttons=(views.decline_button(poll),))
    leaver = memberships.find_latest_by_number(tx, election.group_id, leavers[0].participant)
    if leaver is not None and leaver.until is not None:
        offices.end_term(ctx, leaver, election.gives)
    elections.to_change(tx, leavers[0]).has_place = False
    if entry := results.give_place(ctx, poll, election, mine, "election.followed"):
        offices.announce(ctx, entry)
    row = elections.to_change(tx, mine)
    row.stage, row.has_place = CandidateStatus.FOLLOWED, True
    ctx.emit(MembersChanged((mine.participant,)))
    return Reply.of(Text("Your role: {role}.", role=views.place(election)))


def decline(ctx: CommandContext[UnitOfWork], poll: Poll, mine: Candidate) -> Reply:
    """Decline a vacant seat, which is then offered to the next runner-up."""
    elections.to_change(ctx.tx, mine).stage = CandidateStatus.DECLINED
    audit.log_event(ctx, "election.declined", poll, {"participant": mine.participant})
    update_offers(ctx, elections.get_by_key(ctx.tx, poll.subject))
    return Reply.of(Text("Thank you. You do not take this place."))


def members_changed(
    ctx: CommandContext[UnitOfWork], event: MemberLeft | MembersChanged | MembersRemoved
) -> None:
    """Update the cards that name these members, and the offers of vacant seats."""
    changed: Sequence[int] = (event.participant,) if isinstance(event, MemberLeft) else event.participants
    for election in elections.current(ctx.tx, ctx.group.id, ctx.now):
        poll = candidacy.last_poll(ctx.tx, election.key)
        if poll.ended_at is not None:
            update_offers(ctx, election)
        elif any(each.participant in changed for each in elections.list_candidates(ctx.tx, election.id)):
            opening.refresh_card(ctx.tx, poll)


def list_inbox_items(ctx: CommandContext[UnitOfWork], election: Election) -> Iterator[InboxItem]:
    """Yield the offer of a vacant seat for its recipient, and a notice of it for coordinators."""
    tx, everybody = ctx.tx, elections.list_candidates(ctx.tx, election.id)
    offered = [each for each in everybody if each.stage == CandidateStatus.ASKED]
    seat = memberships.find_latest(tx, election.group_id, ctx.person.id or 0) if offered else None
    if seat is None or not seat.is_present:
        return
    poll = candidacy.last_poll(tx, election.key)
    elsewhere = groups.get_other_group_name(tx, ctx.group_or_none, election.group_id)
    for leaver, successor in zip(_list_leavers(tx, election, everybody), offered, strict=False):
        deadline = min((successor.offered_at or ctx.now) + OFFER_PERIOD, election.until)
        if successor.participant == seat.number:
            yield views.render_offer(poll, election, deadline, elsewhere)
        elif seat.coordinates:
            later = everybody[everybody.index(successor) + 1 :]
            tied = [
                each.name
                for each in later
                if each.rank == successor.rank and each.stage == CandidateStatus.STANDS
            ]
            yield views.render_vacancy(poll, leaver, successor, tied, elsewhere)
