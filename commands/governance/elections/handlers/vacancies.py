"""Seats that become vacant before the end of their term.

Each is offered to the runners-up in the voters' order, as at OpenSSF. Coordinators are informed and do not choose.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.events import MemberLeft, MembersChanged, MembersRemoved
from bot.i18n import Text
from bot.models.interactions import Reply
from commands.governance.elections import lookup, rules, views
from commands.governance.elections.commands import EXPIRE_OFFERS_JOB
from commands.governance.elections.handlers import results
from commands.governance.elections.lookup import list_leavers
from commands.governance.elections.rules import OFFER_PERIOD
from commands.polls.api import opening
from storage import audit, elections
from storage.account import delivery_log
from storage.elections import Candidate, CandidateStatus, Election
from storage.engine import outbox
from storage.groups import seat_limits
from storage.members import memberships, offices
from storage.members.memberships import Member
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def _list_successors(
    ctx: CommandContext[UnitOfWork], election: Election, everybody: Iterable[Candidate], limit: int
) -> list[Candidate]:
    """List the first runners-up who fit the seat limits now. Offers stand, and ties go to the earlier candidate."""
    runners_up = (
        entry
        for entry in everybody
        if entry.rank and entry.stage in (CandidateStatus.STANDS, CandidateStatus.ASKED)
    )
    chosen: list[tuple[Candidate, Member]] = []
    for candidate in sorted(runners_up, key=lambda entry: (entry.stage != CandidateStatus.ASKED, entry.rank)):
        if len(chosen) == limit:
            break
        member = memberships.find_by_number(ctx.tx, election.group_id, candidate.participant)
        if member is not None and _is_eligible(ctx, election, member, [other for _, other in chosen]):
            chosen.append((candidate, member))
    return [candidate for candidate, _ in chosen]


def _is_eligible(
    ctx: CommandContext[UnitOfWork], election: Election, seat: Member, others: Sequence[Member]
) -> bool:
    """Return whether a runner-up can take a seat, given the `others` who are offered one."""
    has_seat = seat.role is election.gives and offices.has_mandate(seat, ctx.now)
    if not seat.is_present or has_seat or seat.role.rank > election.gives.rank:
        return False
    holders = (*lookup.holders(ctx.tx, election, but=(seat, *others)), *others)
    if not lookup.room_of_organisations(election, holders)(seat.affiliation):
        return False
    voting = [(voter, voter.stakeholder_id) for voter in (*others, seat) if voter.votes]
    try:
        seat_limits.must_have_room(ctx.tx, election.group_id, rules.counted_at(election, ctx.now), voting)
    except CommandError:
        return False
    return True


def update_offers(ctx: CommandContext[UnitOfWork], election: Election) -> None:
    """Offer each vacant seat to a runner-up, and withdraw offers that no longer apply."""
    tx, candidates = ctx.tx, elections.list_candidates(ctx.tx, election.id)
    successors = _list_successors(ctx, election, candidates, len(list_leavers(tx, election, candidates)))
    for candidate in candidates:
        if candidate.stage == CandidateStatus.ASKED and candidate not in successors:
            row = elections.to_change(tx, candidate)
            row.stage, row.offered_at = CandidateStatus.STANDS, None
        elif candidate.stage != CandidateStatus.ASKED and candidate in successors:
            row = elections.to_change(tx, candidate)
            row.stage, row.offered_at = CandidateStatus.ASKED, ctx.now
            poll = lookup.last_poll(tx, election.key)
            audit.log_event(ctx, "election.asked", poll, {"participant": candidate.participant}, by=None)
            outbox.schedule_job(tx, EXPIRE_OFFERS_JOB, str(election.group_id), ctx.now + OFFER_PERIOD)
            delivery_log.wake_participants(tx, election.group_id, [candidate.participant], ctx.now)
            delivery_log.wake_coordinators(tx, election.group_id, ctx.now)


def accept(ctx: CommandContext[UnitOfWork], poll: Poll, mine: Candidate) -> Reply:
    """Give the caller the vacant seat for the rest of its term.

    Raises:
        CommandError: A seat limit has been reached since the offer was made.
    """
    tx, election = ctx.tx, elections.get_by_key(ctx.tx, poll.subject)
    candidates = elections.list_candidates(tx, election.id)
    leavers = list_leavers(tx, election, candidates)
    if mine not in _list_successors(ctx, election, candidates, len(leavers)):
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
        poll = lookup.last_poll(ctx.tx, election.key)
        if poll.ended_at is not None:
            update_offers(ctx, election)
        elif any(
            candidate.participant in changed for candidate in elections.list_candidates(ctx.tx, election.id)
        ):
            opening.refresh_card(ctx.tx, poll)
