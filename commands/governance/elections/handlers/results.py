"""The second half of an election: the vote opens by itself, and those who are elected have their places."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.events import MembersChanged, PollEnding
from bot.i18n import Text
from bot.models.members import Role
from bot.rendering.formatter import PlainMarkup, format_text
from commands.governance.elections import lookup, rules, views
from commands.governance.elections.handlers import candidacy
from commands.governance.elections.rules import counted_at
from commands.polls.api import opening
from storage import audit, elections
from storage.account import change_notices, delivery_log
from storage.db.normalize import confusable_skeleton
from storage.elections import Candidate, CandidateStatus, Election, Limit
from storage.groups import seat_limits
from storage.members import memberships, offices
from storage.members.memberships import Member
from storage.members.terms_of_office import Office
from storage.polls import office_votes, personnel, voter_rolls
from storage.polls.polls import PollBase
from storage.session import UnitOfWork


def poll_ended(ctx: CommandContext[UnitOfWork], event: opening.ConsequenceDue) -> None:
    poll = event.poll
    if poll.purpose not in (elections.CALL, elections.VOTE) or event.ending is PollEnding.WITHDRAWN:
        return
    election = elections.get_by_key(ctx.tx, poll.subject)
    if poll.purpose == elections.CALL:
        _open_vote(ctx, poll, election)
    elif event.ending is PollEnding.PASSED:
        _give_places(ctx, event, election)
    else:
        if event.is_quorate:
            _disqualify_rejected(ctx, election)
        raise CommandError(
            Text("Nobody was elected. You can ask again."), buttons=(views.again_button(poll),)
        )


def _disqualify_rejected(ctx: CommandContext[UnitOfWork], election: Election) -> None:
    """Stop an appointment from renewing a term that the members refused to renew."""
    for each in elections.list_candidates(ctx.tx, election.id) if _is_for_officers(election) else ():
        if (
            each.at_stake
            and each.option
            and (seat := memberships.find_latest_by_number(ctx.tx, election.group_id, each.participant))
        ):
            offices.disqualify(ctx, seat, election.gives, election.until)
            elections.forfeit_vacancies(ctx.tx, election.group_id, each.participant, election.role)


def _is_for_officers(election: Election) -> bool:
    return election.gives.rank > Role.MEMBER.rank


def _open_vote(ctx: CommandContext[UnitOfWork], asked: PollBase, election: Election) -> None:
    """Open the vote: yes or no on a single candidate, approval if there is a seat for each, and otherwise a ranking."""
    tx = ctx.tx
    standing = [each for each in elections.list_candidates(tx, election.id) if each.stands]
    if not standing:
        more = views.again_button(asked, Text("More time"))
        raise CommandError(Text("Nobody stood. Give people more time."), buttons=(more,))
    people = [
        seat
        for each in standing
        if (seat := memberships.find_by_number(tx, election.group_id, each.participant))
    ]
    shortest = opening.shortest(tx, election.group_id, asked)
    closes = rules.vote_closes(ctx.group, asked.opens_at, asked.closes_at, shortest, ctx.now)
    staying = lookup.holders(tx, election, but=lookup.list_at_stake(tx, election))
    by_affiliation = [*_crowded(election, people, staying)]
    to_fill = _count_fillable(election.places, people, by_affiliation)
    by_stakeholder = _list_stakeholder_limits(ctx, election, people, closes, to_fill)
    if not (to_fill := _count_fillable(to_fill, people, by_stakeholder)):
        text = Text("No candidate fits the seat limits. You can ask again.")
        raise CommandError(text, buttons=(views.again_button(asked),))
    is_single = len(people) == 1
    question = views.question([personnel.numbered(people[0].number)], election)
    try:
        opening.open_office_vote(
            ctx,
            format_text(question, ctx.group.reader, PlainMarkup()) if is_single else asked.question,
            purpose=elections.VOTE,
            subject=election.key,
            people=[seat.number for seat in people],
            names=() if is_single else [seat.name for seat in people],
            seats=to_fill,
            limits=(*by_affiliation, *by_stakeholder),
            nominations=asked,
            lasts=closes - ctx.now,
        )
    except CommandError as refusal:
        text = Text("The vote could not open. {why} Then ask again.", why=refusal.text)
        raise CommandError(text, buttons=(views.again_button(asked),)) from refusal
    for option, (candidate, seat) in enumerate(zip(standing, people, strict=True), 1):
        row = elections.to_change(tx, candidate)
        row.option = option
        row.organisation, row.term = candidacy.description(seat, election)


def _count_fillable(wanted: int, people: Sequence[Member], limits: Iterable[tuple[list[int], int]]) -> int:
    return min(wanted, len(people) - sum(len(theirs) - room for theirs, room in limits))


def _list_stakeholder_limits(
    ctx: CommandContext[UnitOfWork],
    election: Election,
    people: Sequence[Member],
    closes: datetime,
    to_fill: int,
) -> list[tuple[list[int], int]]:
    """List the limits of stakeholder groups that the result could exceed.

    A voter who stands for facilitator or coordinator needs no further seat, even if they were just made an observer.
    """

    def list_limits(candidates: Sequence[Member]) -> list[tuple[list[int], int]]:
        return [
            *seat_limits.too_few(ctx.tx, election.group_id, counted_at(election, closes), candidates, to_fill)
        ]

    limits = list_limits(people)
    if not limits or not _is_for_officers(election):
        return limits
    roll = office_votes.make_roll(ctx.tx, election.group_id, ctx.now, closes)
    return list_limits(
        [replace(seat, stakeholder_id=None) if roll.includes(seat.number) else seat for seat in people]
    )


def _crowded(
    election: Election, people: Sequence[Member], staying: Sequence[Member]
) -> Iterator[tuple[list[int], int]]:
    """For each organisation without room for all its candidates: these, by index, and how many have room. Who is
    `staying` has a place with or without this election."""
    room_of, by_name = lookup.room_of_organisations(election, staying), defaultdict[str, list[int]](list)
    for index, seat in enumerate(people):
        if seat not in staying:
            by_name[confusable_skeleton(seat.affiliation)].append(index)
    for name, theirs in by_name.items():
        if (room := room_of(name)) < len(theirs):
            yield theirs, room


def _give_places(ctx: CommandContext[UnitOfWork], event: opening.ConsequenceDue, election: Election) -> None:
    """Who was elected and has left before a draw leaves a free place, like anybody who leaves early."""
    tx, poll = ctx.tx, event.poll
    everybody = elections.list_candidates(tx, election.id)
    by_option = {each.option - 1: each for each in everybody}
    standing = [each for each in everybody if each.option and each.stands]
    won = [by_option[index] for index in event.winners] if poll.options else standing
    if standing and not won:
        text = Text("No place is left for those who still stand. You can ask again.")
        raise CommandError(text, buttons=(views.again_button(poll),))
    if not any(each.stands for each in won):
        text = Text("All who stood have withdrawn or left. You can ask again.")
        raise CommandError(text, buttons=(views.again_button(poll),))
    if election.until <= ctx.now:
        raise CommandError(
            Text("The term is over already. Begin a new election."),
            buttons=(views.elect_button(poll.group_id),),
        )
    going = [each for each in everybody if each.at_stake and each not in won]
    for each in going:  # Before this election has runners-up, so that only earlier ones are affected.
        elections.forfeit_vacancies(tx, election.group_id, each.participant, election.role)
    for rank, equals in enumerate(event.behind, len(won) + 1):
        for index in equals:
            elections.to_change(tx, by_option[index]).rank = rank
    for rank, each in enumerate(won, 1):
        give_place(ctx, poll, election, each, "election.won")
        row = elections.to_change(tx, each)
        row.stage, row.rank, row.has_place = CandidateStatus.ELECTED, rank, True
    for each in going:
        _end_term(ctx, poll, election, each)
    room_of = lookup.room_of_organisations(election, lookup.holders(tx, election))
    for each in (by_option[index] for index in event.passed_over):
        limit = Limit.STAKEHOLDER_GROUP if room_of(each.organisation) else Limit.AFFILIATION
        elections.to_change(tx, each).passed_over = limit.value
    ctx.emit(MembersChanged(tuple(each.participant for each in (*won, *going))))


def give_place(
    ctx: CommandContext[UnitOfWork], poll: PollBase, election: Election, candidate: Candidate, kind: str
) -> int | None:
    """Give a candidate their seat, unless another vote has given them a higher role.

    Returns:
        The number of the audit entry, which is of this `kind`, or None if the candidate has left.
    """
    tx, seat = ctx.tx, memberships.find_by_number(ctx.tx, election.group_id, candidate.participant)
    if seat is None:
        return None
    votes = (
        seat.votes
        or election.gives is Role.MEMBER
        or voter_rolls.by_number(tx, poll.id, seat.number) is not None
    )
    new = Office(election.gives, election.until, votes)
    entry = audit.log_event(ctx, kind, poll, {"participant": seat.number, **new.facts}, by=None)
    if seat.role.rank <= election.gives.rank:
        offices.change_office(ctx, seat, new, poll)
        memberships.get_row(tx, seat.id).answered_at = ctx.now  # Their inbox tells of the role.
        delivery_log.wake(tx, seat.person_id, ctx.now)
    return entry


def _end_term(
    ctx: CommandContext[UnitOfWork], poll: PollBase, election: Election, candidate: Candidate
) -> None:
    tx, seat = ctx.tx, memberships.find_latest_by_number(ctx.tx, election.group_id, candidate.participant)
    assert seat is not None, "a membership is never deleted"
    if _is_for_officers(election):
        offices.disqualify(ctx, seat, election.gives, election.until)
    if offices.end_term(ctx, seat, election.gives):
        elections.to_change(tx, candidate).term_ended = True
        facts = {"participant": seat.number, **Office.after_term(seat).facts}
        seq = audit.log_event(ctx, "election.term-ended", poll, facts, by=None)
        change_notices.add_change_notice(ctx, seq, seat.name, [seat.person_id])
    elections.settle_place(tx, seat.group_id, seat.number)
