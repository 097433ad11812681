"""The first half of an election: the call for names, and who stands."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from datetime import datetime, timedelta
from typing import Any

from bot.dates.timezones import end_of_day, start_of_day
from bot.errors import CommandError, invalid_argument, require_change
from bot.framework.context import CommandContext
from bot.framework.feature import passes_guard
from bot.framework.inbox import InboxItem
from bot.framework.quotas import DailyQuota, get_quota_start
from bot.framework.quotas import require_quota as must_have_left
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import ShortDateTime, Text
from bot.models.interactions import Reply
from bot.models.members import Group, Role
from bot.models.members import GroupStatus as GroupStage
from bot.models.notifications import DAY
from commands.governance.elections import views
from commands.governance.elections.commands import Again, Elect, Withdraw
from commands.polls.api import opening
from storage import audit, elections
from storage.account import delivery_log
from storage.db.normalize import confusable_skeleton
from storage.elections import Candidate, CandidateStatus, Election
from storage.groups import groups
from storage.members import memberships, offices, terms_of_office
from storage.polls import consequences, polls
from storage.polls.polls import Poll, PollBase
from storage.session import UnitOfWork

USUAL = 14
"""For so many days people can stand, as at OpenSSF."""
WEEK = timedelta(days=7)
"""So long at least where a coordinator's term can end, as at CNCF. And so long when it is asked again."""
MAX_NOMINATION_PERIOD = timedelta(days=60)
"""An open election freezes offices and blocks another election, so its length is limited."""
LEEWAY = timedelta(days=1)
"""The same day of next week is a week, at any hour."""
STOOD = DailyQuota(
    member=20,
    new=10,
    facilitator=20,
    text=lambda n: Text("You did this {n} times today. Try again tomorrow.", n=n),
)
"""Each time stays in the record."""


def elect(ctx: CommandContext[UnitOfWork], command: Elect) -> Reply:
    role = Role(command.role.value)
    until = terms_of_office.wanted_end(command.until, role, ctx.locale.zone, ctx.now)
    assert until is not None, "it is required"
    election = Election(
        key=ctx.generate_key(),
        group_id=ctx.group.id,
        role=role.value,
        places=command.seats,
        until=until,
        per_organisation=command.per_organisation,
    )
    return _begin(
        ctx, election, command.question, command.closes or end_of_day(ctx.now, ctx.group.zone, USUAL)
    )


def may_ask_again(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Raises CommandError unless its election is over, and has filled no place."""
    if poll.purpose not in (elections.CALL, elections.VOTE):
        raise CommandError(Text("This poll is no election."))
    last = last_poll(ctx.tx, poll.subject)
    if last.ended_at is None or consequences.waits_for_draw(ctx.tx, last):
        raise CommandError(Text("This election is not over yet."), buttons=(views.details_button(last),))
    if any(
        each.stage == CandidateStatus.ELECTED for each in elections.list_candidates_for_poll(ctx.tx, poll)
    ):
        raise CommandError(Text("This election has its result."), buttons=(views.details_button(last),))


def again(ctx: CommandContext[UnitOfWork], command: Again) -> Reply:
    """The same places and terms. People stand anew."""
    tx, poll = ctx.tx, command.poll
    may_ask_again(ctx, poll)
    first, last = (
        consequences.last_about(tx, elections.CALL, poll.subject) or poll,
        last_poll(tx, poll.subject),
    )
    earlier = elections.get_by_key(tx, poll.subject)
    election = Election(key=ctx.generate_key(), **earlier.model_dump(exclude={"id", "key"}))
    reply = _begin(ctx, election, first.question, end_of_day(ctx.now, ctx.group.zone, WEEK.days))
    polls.get_row(tx, last.id).failed_at = None  # It is dealt with.
    return reply


def last_poll(tx: UnitOfWork, key: str) -> PollBase:
    """The vote of an election, or its call for names as long as there is no vote."""
    poll = consequences.last_about(tx, elections.VOTE, key) or consequences.last_about(
        tx, elections.CALL, key
    )
    assert poll is not None, "an election begins with its call"
    return poll


def _begin(ctx: CommandContext[UnitOfWork], election: Election, question: str, closes: datetime) -> Reply:
    tx, group = ctx.tx, ctx.group
    opening.require_daily_quota(ctx)
    if closes - ctx.now > MAX_NOMINATION_PERIOD:
        text = Text(
            "Nominations are open for {n} days at most. Choose an earlier day.", n=MAX_NOMINATION_PERIOD.days
        )
        raise invalid_argument("closes", text)
    if election.until <= (result_at := vote_closes(group, ctx.now, closes, opening.shortest(tx, group.id))):
        text = Text("The vote ends {closes}. The term has to end later.", closes=ShortDateTime(result_at))
        raise invalid_argument("until", text)
    at_stake = _list_ending(tx, election, result_at)
    is_established = group.stage is not GroupStage.FORMING
    is_guarded = (
        election.gives is Role.COORDINATOR or offices.has_mandate(seat, ctx.now) for seat in at_stake
    )
    is_short = _is_short(ctx.now, closes)
    if is_established and is_short and any(is_guarded):
        text = Text(
            "This election can end the term of a coordinator or an elected member. Give people a week to stand."
        )
        raise invalid_argument("closes", text)
    for other in elections.current(tx, group.id, ctx.now):
        last = last_poll(tx, other.key)
        if other.role == election.role and (last.ended_at is None or consequences.waits_for_draw(tx, last)):
            text = Text("An election for this role is not over yet.")
            raise CommandError(text, buttons=(views.details_button(last),))
    if is_established and is_short and not passes_guard(offices.require_can_appoint, ctx, election.gives):
        text = Text("Members choose the coordinators of this group. Give people a week to stand.")
        raise invalid_argument("closes", text)
    poll = opening.ask_for_names(ctx, question, closes, purpose=elections.CALL, subject=election.key)
    tx.save(election)
    for seat in at_stake:
        elections.add_candidate(tx, election, seat.number, ctx.now).at_stake = True
    facts = {**terms_of_office.Office(election.gives, election.until).facts, "places": election.places}
    if election.per_organisation:
        facts["per_organisation"] = election.per_organisation
    audit.log_event(ctx, "election.called", poll, facts)
    delivery_log.wake_email_members(tx, group.id, ctx.now)
    return views.posted(poll, election, at_stake)


def _is_short(opens: datetime, closes: datetime) -> bool:
    """Return whether nominations, and therefore the vote, are so short that most members could miss them."""
    return closes < opens + WEEK - LEEWAY


def vote_closes(
    group: Group, asked_at: datetime, named_at: datetime, least: timedelta, opens: datetime | None = None
) -> datetime:
    """Members vote for as many days as people could stand, to the end of the last one. Less than a day is taken to the
    minute. `least`: the shortest vote that the rules allow. `opens`: where that is later than planned."""
    opens = opens or named_at
    if named_at - asked_at < DAY:
        return opens + max(named_at - asked_at, least)
    days = round((start_of_day(named_at, group.zone) - start_of_day(asked_at, group.zone)) / DAY)
    # A timer comes a little after 23:59, and that must not cost a day.
    soonest = (opens + least).replace(second=0, microsecond=0)
    return max(end_of_day(opens, group.zone, days), end_of_day(soonest, group.zone))


def _list_ending(tx: UnitOfWork, election: Election, at: datetime) -> list[memberships.Member]:
    """Whose places are up for an election that ends `at` that time. Who has no date stays."""
    holders = (seat for seat in memberships.with_term(tx, election.group_id) if seat.role is election.gives)
    return [seat for seat in holders if seat.term_until and seat.term_until <= at + terms_of_office.SOON]


def list_at_stake(tx: UnitOfWork, election: Election) -> list[memberships.Member]:
    """List the current holders whose terms end with the result, as fixed when nominations opened."""
    numbers = (each.participant for each in elections.list_candidates(tx, election.id) if each.at_stake)
    held = (memberships.find_by_number(tx, election.group_id, number) for number in numbers)
    return [seat for seat in held if seat is not None and seat.role is election.gives]


def room_of_organisations(election: Election, staying: Iterable[memberships.Member]) -> Callable[[str], int]:
    """How many places an organisation can get, beside those of its people who are `staying`."""
    held = Counter(confusable_skeleton(seat.affiliation) for seat in staying)

    def room(organisation: str) -> int:
        name = confusable_skeleton(organisation)
        is_limited = election.per_organisation and name
        return max(0, election.per_organisation - held[name]) if is_limited else opening.MOST_RANKED

    return room


def holders(
    tx: UnitOfWork, election: Election, but: Iterable[memberships.Member] = ()
) -> list[memberships.Member]:
    """Who has a place that counts for their organisation. Nobody, where there is no limit."""
    everybody = (
        memberships.with_role(tx, election.group_id, election.gives.value)
        if election.per_organisation
        else ()
    )
    left_out = {seat.number for seat in but}
    return [seat for seat in everybody if seat.number not in left_out]


# Who stands


def may_stand(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    if poll.purpose == elections.VOTE:
        raise CommandError(Text("The time for names is over."), buttons=(views.details_button(poll),))
    if poll.purpose != elections.CALL:
        raise CommandError(Text("This poll is no election."))
    opening.require_open(poll, ctx.now)


def own(ctx: CommandContext[UnitOfWork], candidates: Iterable[Candidate]) -> Candidate | None:
    number = ctx.membership_or_none.number if ctx.membership_or_none else 0
    return next((each for each in candidates if each.participant == number), None)


def require_eligible(
    ctx: CommandContext[UnitOfWork], poll: Poll, election: Election, seat: memberships.Member
) -> None:
    """Check that a member can be a candidate.

    Raises:
        CommandError: They have a higher role, their organisation has reached its seat limit, or a short election would
            reverse a vote against them.
    """
    is_own = seat.id == ctx.membership.id
    if seat.role.rank > election.gives.rank:
        if is_own:
            raise CommandError(Text("You have a higher role already, so you cannot stand for this one."))
        raise CommandError(Text("{name} has a higher role already. Name somebody else.", name=seat.name))
    if _is_short(poll.opens_at, poll.closes_at) and offices.is_disqualified(
        ctx, seat.person_id, election.gives
    ):
        text = Text(
            "Only an election with a week of nominations can return {name} to office. Ask a facilitator to open one.",
            name=seat.name,
        )
        raise CommandError(text, buttons=(views.details_button(poll),))
    staying = holders(ctx.tx, election, but=(*list_at_stake(ctx.tx, election), seat))
    if not room_of_organisations(election, staying)(seat.affiliation):
        text = Text(
            "{organisation} has all its places already, so you cannot stand.", organisation=seat.affiliation
        )
        if not is_own:
            text = Text(
                "{name} is not eligible because {organisation} has reached its seat limit.",
                name=seat.name,
                organisation=seat.affiliation,
            )
        raise CommandError(text, buttons=(views.details_button(poll),))


def require_quota(ctx: CommandContext[UnitOfWork]) -> None:
    """Check that the caller has not stood or nominated too often today."""
    kinds = ("election.stood", "election.nominated")
    spent, _ = ctx.tx.done(ctx.group.id, ctx.membership, kinds, get_quota_start(ctx), ctx.now)
    must_have_left(ctx, STOOD, spent=spent)


def stand(ctx: CommandContext[UnitOfWork], poll: Poll, statement: str) -> Reply:
    """Who stands already changes what they said."""
    tx = ctx.tx
    may_stand(ctx, poll)
    election, seat = elections.get_by_key(tx, poll.subject), memberships.find_member(tx, ctx.membership.id)
    assert seat is not None, "they are in the group"
    require_eligible(ctx, poll, election, seat)
    everybody = elections.list_candidates(tx, election.id)
    mine = own(ctx, everybody)
    statement = statement or (mine.statement if mine else "")
    organisation, term = description(seat, election)
    before = mine and (mine.stage, mine.statement, mine.organisation, mine.term)
    require_change(before, (CandidateStatus.STANDS, statement, organisation, term))
    _must_have_room(everybody, mine)
    require_quota(ctx)
    row = (
        elections.to_change(tx, mine) if mine else elections.add_candidate(tx, election, seat.number, ctx.now)
    )
    if row.stage in (CandidateStatus.NONE, CandidateStatus.DECLINED):
        row.at = ctx.now
    row.stage, row.statement, row.organisation, row.term = (
        CandidateStatus.STANDS,
        statement,
        organisation,
        term,
    )
    audit.log_event(ctx, "election.stood", poll, {"participant": seat.number}, statement=statement)
    opening.refresh_card(tx, poll)
    return views.stands(poll, statement)


def description(seat: memberships.Member, election: Election) -> tuple[str, int]:
    """Return a candidate's organisation and which consecutive term they would serve, as shown to voters."""
    return seat.affiliation, terms_of_office.next_term(seat, election.gives)


def _must_have_room(everybody: Iterable[Candidate], mine: Candidate | None) -> None:
    if sum(each.stands for each in everybody if each != mine) >= opening.MOST_RANKED:
        raise CommandError(Text("A ranking has room for {most}.", most=opening.MOST_RANKED))


def may_withdraw(ctx: CommandContext[UnitOfWork], poll: Poll) -> Candidate:
    """Until the vote closes. Raises CommandError."""
    mine = own(ctx, elections.list_candidates_for_poll(ctx.tx, poll))
    if mine is None or (
        mine.stage in (CandidateStatus.NONE, CandidateStatus.WITHDREW, CandidateStatus.DECLINED)
        and not mine.is_nominated
    ):
        raise CommandError(Text("You do not stand in this election."))
    last = last_poll(ctx.tx, poll.subject)
    if mine.is_nominated and last.purpose == elections.VOTE:
        raise CommandError(Text("You do not stand in this election."))
    if last.ended_at is not None or last.closes_at <= ctx.now:
        raise CommandError(Text("This election is over."), buttons=(views.details_button(last),))
    return mine


def withdraw(ctx: CommandContext[UnitOfWork], named: Poll, mine: Candidate) -> Reply:
    """Votes for them pass to the next choice of each voter."""
    tx, poll = ctx.tx, last_poll(ctx.tx, named.subject)
    elections.to_change(tx, mine).stage = CandidateStatus.WITHDREW
    audit.log_event(ctx, "election.withdrew", poll, {"participant": mine.participant})
    opening.refresh_card(tx, poll)
    return views.withdrew(poll, make_undo_buttons(ctx, Withdraw, poll=poll.key))


def stand_again(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """**Undo**, while the same poll is open. Who voted meanwhile may have left them out."""
    tx, poll = ctx.tx, polls.find_in_any_group(ctx.tx, before["poll"])
    assert poll is not None, "a poll is never deleted"
    everybody = elections.list_candidates_for_poll(tx, poll)
    mine = own(ctx, everybody)
    if mine is None or mine.stage != CandidateStatus.WITHDREW:
        raise undo_conflict_error()
    opening.require_open(poll, ctx.now)
    _must_have_room(everybody, mine)
    elections.to_change(tx, mine).stage = CandidateStatus.STANDS
    audit.log_event(ctx, "election.stood", poll, {"participant": mine.participant})
    opening.refresh_card(tx, poll)
    return Reply.of(Text("You stand again."))


def needs(ctx: CommandContext[UnitOfWork], election: Election) -> Iterable[InboxItem]:
    """People without a chat see no card. So their inbox asks them."""
    tx, poll = ctx.tx, last_poll(ctx.tx, election.key)
    if poll.purpose != elections.CALL or poll.ended_at or ctx.tx.capabilities.get(ctx.account).has_channels:
        return
    seat = memberships.find_latest(tx, election.group_id, ctx.person.id or 0)
    if seat is None or not seat.is_present or seat.role.rank > election.gives.rank:
        return
    mine = next(
        (each for each in elections.list_candidates(tx, election.id) if each.participant == seat.number), None
    )
    if mine is None or (mine.stage == CandidateStatus.NONE and not mine.is_nominated):
        yield views.can_stand(poll, groups.get_other_group_name(tx, ctx.group_or_none, election.group_id))
