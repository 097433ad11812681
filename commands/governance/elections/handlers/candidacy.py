"""Opening an election, standing as a candidate and withdrawing."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, timedelta
from typing import Any

from bot.dates.timezones import end_of_day
from bot.errors import CommandError, invalid_argument, require_change
from bot.framework.context import CommandContext
from bot.framework.feature import passes_guard
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import ShortDateTime, Text
from bot.models.interactions import Reply
from bot.models.members import GroupStatus, Role
from commands.governance.elections import views
from commands.governance.elections.commands import Again, Elect, Withdraw
from commands.governance.elections.lookup import last_poll, own
from commands.governance.elections.permissions import (
    may_ask_again,
    may_stand,
    require_ballot_space,
    require_eligible,
    require_nomination_quota,
)
from commands.governance.elections.rules import WEEK, is_short_period, vote_closes
from commands.polls.api import opening
from storage import audit, elections
from storage.account import delivery_log
from storage.elections import Candidate, CandidateStatus, Election
from storage.members import memberships, offices, terms_of_office
from storage.polls import consequences, polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

USUAL = 14
"""The default length of the nomination period, as at OpenSSF."""
MAX_NOMINATION_PERIOD = timedelta(days=60)
"""An open election freezes offices and blocks another election, so its length is limited."""


def elect(ctx: CommandContext[UnitOfWork], command: Elect) -> Reply:
    """Open an election by posting its call for nominations."""
    role = Role(command.role.value)
    term_ends_at = terms_of_office.wanted_end(command.until, role, ctx.locale.zone, ctx.now)
    assert term_ends_at is not None, "it is required"
    election = Election(
        key=ctx.generate_key(),
        group_id=ctx.group.id,
        role=role.value,
        places=command.seats,
        until=term_ends_at,
        per_organisation=command.per_organisation,
    )
    return _begin(
        ctx, election, command.question, command.closes or end_of_day(ctx.now, ctx.group.zone, USUAL)
    )


def again(ctx: CommandContext[UnitOfWork], command: Again) -> Reply:
    """Open a new election for the same seats and term, after one that filled no seat.

    Candidates have to stand again.
    """
    tx, poll = ctx.tx, command.poll
    may_ask_again(ctx, poll)
    first_call, latest = (
        consequences.last_about(tx, elections.CALL, poll.subject) or poll,
        last_poll(tx, poll.subject),
    )
    earlier = elections.get_by_key(tx, poll.subject)
    election = Election(key=ctx.generate_key(), **earlier.model_dump(exclude={"id", "key"}))
    reply = _begin(ctx, election, first_call.question, end_of_day(ctx.now, ctx.group.zone, WEEK.days))
    polls.get_row(tx, latest.id).failed_at = None  # The failure no longer needs attention.
    return reply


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
    outgoing = _list_ending(tx, election, result_at)
    is_established = group.stage is not GroupStatus.FORMING
    is_guarded = (
        election.gives is Role.COORDINATOR or offices.has_mandate(member, ctx.now) for member in outgoing
    )
    is_short = is_short_period(ctx.now, closes)
    if is_established and is_short and any(is_guarded):
        text = Text(
            "This election can end the term of a coordinator or an elected member. Give people a week to stand."
        )
        raise invalid_argument("closes", text)
    for other in elections.current(tx, group.id, ctx.now):
        latest = last_poll(tx, other.key)
        if other.role == election.role and (
            latest.ended_at is None or consequences.waits_for_draw(tx, latest)
        ):
            text = Text("An election for this role is not over yet.")
            raise CommandError(text, buttons=(views.details_button(latest),))
    if is_established and is_short and not passes_guard(offices.require_can_appoint, ctx, election.gives):
        text = Text("Members choose the coordinators of this group. Give people a week to stand.")
        raise invalid_argument("closes", text)
    poll = opening.ask_for_names(ctx, question, closes, purpose=elections.CALL, subject=election.key)
    tx.save(election)
    for member in outgoing:
        elections.add_candidate(tx, election, member.number, ctx.now).at_stake = True
    facts = {**terms_of_office.Office(election.gives, election.until).facts, "places": election.places}
    if election.per_organisation:
        facts["per_organisation"] = election.per_organisation
    audit.log_event(ctx, "election.called", poll, facts)
    delivery_log.wake_email_members(tx, group.id, ctx.now)
    return views.posted(poll, election, outgoing)


def _list_ending(tx: UnitOfWork, election: Election, at: datetime) -> list[memberships.Member]:
    """List the holders whose seats are up for election. Holders without an end date keep theirs."""
    holders = (
        member for member in memberships.with_term(tx, election.group_id) if member.role is election.gives
    )
    return [
        member for member in holders if member.term_until and member.term_until <= at + terms_of_office.SOON
    ]


def stand(ctx: CommandContext[UnitOfWork], poll: Poll, statement: str) -> Reply:
    """Make the caller a candidate, or update their statement if they already are one."""
    tx = ctx.tx
    may_stand(ctx, poll)
    election, member = elections.get_by_key(tx, poll.subject), memberships.find_member(tx, ctx.membership.id)
    assert member is not None, "they are in the group"
    require_eligible(ctx, poll, election, member)
    candidates = elections.list_candidates(tx, election.id)
    existing = own(ctx, candidates)
    statement = statement or (existing.statement if existing else "")
    organization, term = description(member, election)
    before = existing and (existing.stage, existing.statement, existing.organisation, existing.term)
    require_change(before, (CandidateStatus.STANDS, statement, organization, term))
    require_ballot_space(candidates, existing)
    require_nomination_quota(ctx)
    row = (
        elections.to_change(tx, existing)
        if existing
        else elections.add_candidate(tx, election, member.number, ctx.now)
    )
    if row.stage in (CandidateStatus.NONE, CandidateStatus.DECLINED):
        row.at = ctx.now
    row.stage, row.statement, row.organisation, row.term = (
        CandidateStatus.STANDS,
        statement,
        organization,
        term,
    )
    audit.log_event(ctx, "election.stood", poll, {"participant": member.number}, statement=statement)
    opening.refresh_card(tx, poll)
    return views.stands(poll, statement)


def description(seat: memberships.Member, election: Election) -> tuple[str, int]:
    """Return a candidate's organisation and which consecutive term they would serve, as shown to voters."""
    return seat.affiliation, terms_of_office.next_term(seat, election.gives)


def withdraw(ctx: CommandContext[UnitOfWork], named: Poll, mine: Candidate) -> Reply:
    """Withdraw a candidate. Votes for them pass to each voter's next choice."""
    tx, poll = ctx.tx, last_poll(ctx.tx, named.subject)
    elections.to_change(tx, mine).stage = CandidateStatus.WITHDREW
    audit.log_event(ctx, "election.withdrew", poll, {"participant": mine.participant})
    opening.refresh_card(tx, poll)
    return views.withdrew(poll, make_undo_buttons(ctx, Withdraw, poll=poll.key))


def stand_again(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Reinstate the caller's candidacy, as long as the same poll is open.

    Members who voted in the meantime may have left the candidate out.
    """
    tx, poll = ctx.tx, polls.find_in_any_group(ctx.tx, before["poll"])
    assert poll is not None, "a poll is never deleted"
    candidates = elections.list_candidates_for_poll(tx, poll)
    candidate = own(ctx, candidates)
    if candidate is None or candidate.stage != CandidateStatus.WITHDREW:
        raise undo_conflict_error()
    opening.require_open(poll, ctx.now)
    require_ballot_space(candidates, candidate)
    elections.to_change(tx, candidate).stage = CandidateStatus.STANDS
    audit.log_event(ctx, "election.stood", poll, {"participant": candidate.participant})
    opening.refresh_card(tx, poll)
    return Reply.of(Text("You stand again."))
