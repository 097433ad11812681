"""Guards for nominating, withdrawing and repeating an election."""

from __future__ import annotations

from collections.abc import Iterable

from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.quotas import DailyQuota, get_quota_start, require_quota
from bot.i18n import Text
from commands.governance.elections import lookup, views
from commands.governance.elections.lookup import holders, last_poll, list_at_stake, own, room_of_organisations
from commands.governance.elections.rules import is_short_period
from commands.polls.api import opening
from storage import elections
from storage.elections import Candidate, CandidateStatus, Election
from storage.members import memberships, offices
from storage.polls import consequences
from storage.polls.polls import Poll
from storage.session import UnitOfWork

STOOD = DailyQuota(
    member=20,
    new=10,
    facilitator=20,
    text=lambda n: Text("You did this {n} times today. Try again tomorrow.", n=n),
)
"""The daily limit on standing and nominating, since each adds a permanent audit entry."""


def may_ask_again(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Check that the poll belongs to an election that has ended without filling a seat."""
    if poll.purpose not in (elections.CALL, elections.VOTE):
        raise CommandError(Text("This poll is no election."))
    latest = last_poll(ctx.tx, poll.subject)
    if latest.ended_at is None or consequences.waits_for_draw(ctx.tx, latest):
        raise CommandError(Text("This election is not over yet."), buttons=(views.details_button(latest),))
    if any(
        candidate.stage == CandidateStatus.ELECTED
        for candidate in elections.list_candidates_for_poll(ctx.tx, poll)
    ):
        raise CommandError(Text("This election has its result."), buttons=(views.details_button(latest),))


def may_stand(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Check that the poll is an open call for nominations."""
    if poll.purpose == elections.VOTE:
        raise CommandError(Text("The time for names is over."), buttons=(views.details_button(poll),))
    if poll.purpose != elections.CALL:
        raise CommandError(Text("This poll is no election."))
    opening.require_open(poll, ctx.now)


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
    if is_short_period(poll.opens_at, poll.closes_at) and offices.is_disqualified(
        ctx, seat.person_id, election.gives
    ):
        text = Text(
            "Only an election with a week of nominations can return {name} to office. Ask a facilitator to open one.",
            name=seat.name,
        )
        raise CommandError(text, buttons=(views.details_button(poll),))
    continuing = holders(ctx.tx, election, but=(*list_at_stake(ctx.tx, election), seat))
    if not room_of_organisations(election, continuing)(seat.affiliation):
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


def require_nomination_quota(ctx: CommandContext[UnitOfWork]) -> None:
    """Check that the caller has not stood or nominated too often today."""
    kinds = ("election.stood", "election.nominated")
    spent, _ = ctx.tx.done(ctx.group.id, ctx.membership, kinds, get_quota_start(ctx), ctx.now)
    require_quota(ctx, STOOD, spent=spent)


def require_ballot_space(everybody: Iterable[Candidate], mine: Candidate | None) -> None:
    """Check that the ranked ballot has space for the caller besides the other candidates."""
    if sum(candidate.stands for candidate in everybody if candidate != mine) >= opening.MOST_RANKED:
        raise CommandError(Text("A ranking has room for {most}.", most=opening.MOST_RANKED))


def may_withdraw(ctx: CommandContext[UnitOfWork], poll: Poll) -> Candidate:
    """Return the caller's candidacy or nomination, which can be given up until the vote closes.

    Raises:
        CommandError: The caller is neither a candidate nor a pending nominee, or the election is over.
    """
    own_candidate = own(ctx, elections.list_candidates_for_poll(ctx.tx, poll))
    if own_candidate is None or (
        own_candidate.stage in (CandidateStatus.NONE, CandidateStatus.WITHDREW, CandidateStatus.DECLINED)
        and not own_candidate.is_nominated
    ):
        raise CommandError(Text("You do not stand in this election."))
    latest = last_poll(ctx.tx, poll.subject)
    if own_candidate.is_nominated and latest.purpose == elections.VOTE:
        raise CommandError(Text("You do not stand in this election."))
    if latest.ended_at is not None or latest.closes_at <= ctx.now:
        raise CommandError(Text("This election is over."), buttons=(views.details_button(latest),))
    return own_candidate


def require_can_nominate(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Check that nominations are open, or that the caller has been offered a vacant seat."""
    if lookup.find_offer(ctx, poll) is None:
        may_stand(ctx, poll)


def require_can_withdraw(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Check that the caller has a candidacy, a nomination or an offer to give up."""
    if lookup.find_offer(ctx, poll) is None:
        may_withdraw(ctx, poll)
