"""Opening an election, standing as a candidate and withdrawing."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any

from bot.contracts.interactions import Form, Reply
from bot.dates.timezones import end_of_day
from bot.domain.delivery_log import Speed
from bot.domain.members import TERM_RENEWAL_PERIOD, GroupStatus, Role
from bot.errors import CommandError, invalid_argument_error, require_change
from bot.framework.feature import passes_guard
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import ShortDateTime, Text
from commands.common.context import Context
from commands.common.delivery import forecast
from commands.common.offices import office_guards, office_holders, terms_of_office
from commands.common.offices.elections import (
    get_latest_election_poll,
)
from commands.optional.elections import views
from commands.optional.elections.commands import ElectedRole, OpenElection, WithdrawCandidacy
from commands.optional.elections.domain import compute_vote_deadline, is_short_nomination_period
from commands.optional.elections.permissions import (
    get_election,
    require_eligible_candidate,
    require_nomination_quota,
    require_nominations_open,
    require_room_for_candidate_on_ballot,
)
from commands.optional.elections.selectors import find_own_candidacy
from commands.polls.domain.events import BindingPollExtending
from commands.polls.permissions import require_poll_open
from commands.polls.selectors.charter_limits import get_min_poll_duration
from commands.polls.services.notices import refresh_poll_card
from commands.polls.services.opening.binding_polls import open_nominations
from commands.polls.services.opening.quotas import require_daily_quota
from storage import audit
from storage.account import delivery_log
from storage.audit_kinds import ElectionAudit
from storage.members import memberships
from storage.offices import elections
from storage.offices.elections import Candidate, CandidateStatus, Election
from storage.polls import binding_polls, polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

router = CommandRouter(Poll)


DEFAULT_NOMINATION_DAYS = 14
"""The default length of the nomination period, as at OpenSSF."""
MAX_NOMINATION_PERIOD = timedelta(days=60)
"""An open election freezes offices and blocks another election, so its length is limited."""


def prefill_election_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Fill in the title, role, seats and term of the election that is being repeated, if there is one."""
    if (poll := arguments.get("like")) is None:
        return form
    election = get_election(ctx, poll)
    call = binding_polls.list_for_election(ctx.tx, election.id)[0]
    values = {
        "question": call.question,
        "role": election.role.value,
        "seats": str(election.seat_count),
        "until": f"{election.term_ends_at:%Y-%m-%d}",
        "per_organisation": str(election.affiliation_limit or 0),
    }
    return form.map_fields(
        lambda field: field if field.name in arguments else replace(field, value=values.get(field.name, field.value))
    )


@router.command(guards={"like": get_election}, customize_form=prefill_election_form)
def open_election(ctx: Context, command: OpenElection) -> Reply:
    """Open an election by posting its call for nominations.

    It is refused if the nomination period is too long or, where an established group needs a week, too
    short, if the term would end before the vote, if another election for the role is running, or if the
    caller's daily quota of polls is used up.
    """
    if command.like is not None:
        command = _inherit_settings(ctx, command, get_election(ctx, command.like))
    role = Role(command.role.value)
    term_ends_at = terms_of_office.validate_term_end(command.until, role, ctx.locale.timezone, ctx.now)
    assert term_ends_at is not None, "the end of the term is a required argument"
    election = Election(
        group_id=ctx.group.id,
        role=role,
        seat_count=command.seats,
        term_ends_at=term_ends_at,
        affiliation_limit=command.per_organisation or None,
    )
    closes_at = command.closes or end_of_day(ctx.now, ctx.group.timezone, DEFAULT_NOMINATION_DAYS)
    return _open_nominations(ctx, election, command.question, closes_at)


def _inherit_settings(ctx: Context, command: OpenElection, original: Election) -> OpenElection:
    """Complete a request with the role and the seats of the election that it repeats."""
    if "role" not in ctx.given_params:
        command = replace(command, role=ElectedRole(original.role.value))
    if "seats" not in ctx.given_params:
        command = replace(command, seats=original.seat_count)
    if command.per_organisation is None:
        command = replace(command, per_organisation=original.affiliation_limit)
    return command


def require_valid_extension(ctx: Context, event: BindingPollExtending) -> None:
    """Check that extended nominations keep to the limits that applied when they opened. Other polls are ignored.

    Raises:
        CommandError: They would last too long, or the vote would close after the end of the term.
    """
    call = event.poll
    if call.purpose != elections.NOMINATION_BINDING_POLL_KIND:
        return
    _require_max_nomination_period(event.until - call.opens_at, "until")
    shortest = get_min_poll_duration(ctx.tx, call.group_id, call)
    result_at = compute_vote_deadline(ctx.group, call.opens_at, event.until, shortest)
    if get_election(ctx, call).term_ends_at <= result_at:
        text = Text(
            "Voting would close {closes}, after the term of office has ended. Choose an earlier date.",
            closes=ShortDateTime(result_at),
        )
        raise invalid_argument_error("until", text)


def _require_max_nomination_period(period: timedelta, param_name: str) -> None:
    if period > MAX_NOMINATION_PERIOD:
        text = Text(
            "Nominations can stay open for at most {n} days. Choose an earlier date.",
            n=MAX_NOMINATION_PERIOD.days,
        )
        raise invalid_argument_error(param_name, text)


def _open_nominations(ctx: Context, election: Election, question: str, closes_at: datetime) -> Reply:
    tx = ctx.tx
    group = ctx.group
    require_daily_quota(ctx)
    _require_max_nomination_period(closes_at - ctx.now, "closes")
    result_at = compute_vote_deadline(group, ctx.now, closes_at, get_min_poll_duration(tx, group.id))
    if election.term_ends_at <= result_at:
        text = Text(
            "Voting closes {closes}. The term of office must end after voting closes, so choose a later end date.",
            closes=ShortDateTime(result_at),
        )
        raise invalid_argument_error("until", text)
    outgoing = _list_ending_terms(tx, election, result_at)
    is_established = group.status is not GroupStatus.FORMING
    is_guarded = (
        election.role is Role.COORDINATOR or office_holders.has_electoral_mandate(member, ctx.now)
        for member in outgoing
    )
    is_short = is_short_nomination_period(ctx.now, closes_at)
    if is_established and is_short and any(is_guarded):
        text = Text(
            "This election could replace a serving coordinator or elected member, so nominations must"
            " stay open for at least one week."
        )
        raise invalid_argument_error("closes", text)
    earlier_polls = [
        get_latest_election_poll(tx, other.id)
        for other in elections.list_with_unexpired_terms(tx, group.id, ctx.now)
        if other.role == election.role
    ]
    for latest in earlier_polls:
        if latest.ended_at is None or binding_polls.has_unbroken_tie(tx, latest):
            text = Text("An election for this role is already in progress.")
            raise CommandError(text, buttons=(views.make_details_button(latest),))
    if is_established and is_short and not passes_guard(office_guards.require_can_appoint, ctx, election.role):
        text = Text("This group’s coordinators are elected by its members. Allow at least one week for nominations.")
        raise invalid_argument_error("closes", text)
    poll = open_nominations(ctx, question, closes_at, purpose=elections.NOMINATION_BINDING_POLL_KIND)
    tx.save(election)
    poll.get_motion().election_id = election.id
    for latest in earlier_polls:
        latest.get_motion().failed_at = None  # A failure no longer needs attention.
    for member in outgoing:
        elections.add_candidate(tx, election, member.participant_number, ctx.now).is_term_at_stake = True
    facts = {
        **terms_of_office.Office(election.role, election.term_ends_at).audit_facts,
        "seats": election.seat_count,
    }
    if election.affiliation_limit:
        facts["per_organisation"] = election.affiliation_limit
    audit.log_event(ctx, ElectionAudit.NOMINATIONS_OPENED, poll, facts)
    invited = set(memberships.list_active_person_ids(tx, group.id)) - {ctx.person.id}
    # Nobody is invited to stand for a lower role.
    officers = memberships.list_facilitators(tx, group.id)
    invited -= {member.person_id for member in officers if member.role.rank > election.role.rank}
    delivery_log.schedule_bulk_notification_planning(tx, sorted(invited), ctx.now)
    if len(invited) > forecast.MAX_RECIPIENTS:  # Looking for those who are not reached would hold up other commands.
        planned = forecast.Forecast(ctx.now, len(invited))
    else:
        planned = forecast.make_forecast(ctx, invited, Speed.DAILY, deadline=poll.closes_at, ignores_holiday=True)
    return views.render_election_opened(poll, election, outgoing).followed_by(*planned.render())


def _list_ending_terms(tx: UnitOfWork, election: Election, result_at: datetime) -> list[memberships.Member]:
    """List the holders whose seats are up for election. Holders without an end date keep theirs."""
    holders = (
        member for member in memberships.list_with_term_end(tx, election.group_id) if member.role is election.role
    )
    return [
        member for member in holders if member.term_ends_at and member.term_ends_at <= result_at + TERM_RENEWAL_PERIOD
    ]


def add_candidacy(ctx: Context, poll: Poll, statement: str) -> Reply:
    """Make the caller a candidate, or update their statement if they already are one.

    It is refused if nominations are closed, the caller is not eligible, nothing would change, the ballot is
    full or the daily quota is used up.
    """
    tx = ctx.tx
    require_nominations_open(ctx, poll)
    election = elections.get_for_poll(tx, poll)
    member = memberships.find_member(tx, ctx.membership.id)
    assert member is not None, "the caller is a member of the group"
    require_eligible_candidate(ctx, poll, election, member)
    candidates = elections.list_candidates(tx, election.id)
    existing = find_own_candidacy(ctx, candidates)
    statement = statement or (existing.statement if existing else "")
    organization, term = get_affiliation_and_consecutive_term_count(member, election)
    before = existing and (existing.status, existing.statement, existing.organization, existing.term_number)
    require_change(before, (CandidateStatus.STANDING, statement, organization, term))
    require_room_for_candidate_on_ballot(candidates, existing)
    require_nomination_quota(ctx)
    candidate = existing or elections.add_candidate(tx, election, member.participant_number, ctx.now)
    if candidate.status in (CandidateStatus.NOT_STANDING, CandidateStatus.DECLINED):
        candidate.entered_at = ctx.now
    candidate.status = CandidateStatus.STANDING
    candidate.statement = statement
    candidate.organization = organization
    candidate.term_number = term
    audit.log_event(
        ctx, ElectionAudit.CANDIDATE_ADDED, poll, {"participant": member.participant_number}, statement=statement
    )
    refresh_poll_card(tx, poll)
    return views.render_candidacy_saved(poll, statement)


def get_affiliation_and_consecutive_term_count(member: memberships.Member, election: Election) -> tuple[str, int]:
    """Return a candidate's organisation and which consecutive term they would serve, as shown to voters."""
    return member.affiliation, terms_of_office.get_next_term_number(member, election.role)


@frozen
class Withdrawal:
    """The poll from which a candidate withdrew, and in which Undo reinstates them."""

    poll_key: str


def withdraw_candidate(ctx: Context, named_poll: Poll, candidate: Candidate) -> Reply:
    """Withdraw a candidate. Votes for them pass to each voter's next choice."""
    tx = ctx.tx
    poll = get_latest_election_poll(tx, named_poll.get_motion().get_election_id())
    candidate.status = CandidateStatus.WITHDRAWN
    audit.log_event(ctx, ElectionAudit.CANDIDATE_WITHDRAWN, poll, {"participant": candidate.participant_number})
    refresh_poll_card(tx, poll)
    return views.render_candidacy_withdrawn(
        poll, make_undo_buttons(ctx, WithdrawCandidacy, Withdrawal(poll_key=poll.key))
    )


def undo_withdrawal(ctx: Context, saved: Withdrawal) -> Reply:
    """Reinstate the caller's candidacy, as long as the same poll is open.

    Members who voted in the meantime may have left the candidate out.
    """
    tx = ctx.tx
    poll = polls.get_by_key(tx, saved.poll_key)
    candidates = elections.list_candidates_for_poll(tx, poll)
    candidate = find_own_candidacy(ctx, candidates)
    if candidate is None or candidate.status != CandidateStatus.WITHDRAWN:
        raise undo_conflict_error()
    require_poll_open(poll, ctx.now)
    require_room_for_candidate_on_ballot(candidates, candidate)
    candidate.status = CandidateStatus.STANDING
    audit.log_event(ctx, ElectionAudit.CANDIDATE_ADDED, poll, {"participant": candidate.participant_number})
    refresh_poll_card(tx, poll)
    return Reply.from_text(Text("Your candidacy has been reinstated."))
