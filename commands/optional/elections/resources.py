"""The query that serves a poll's election to pages and to the API."""

from bot.domain.polls.choices import format_option_key
from bot.errors import not_found_error
from bot.framework.resources import Mutation, Query, make_action
from bot.framework.visibility import is_entity_visible
from bot.i18n import Text
from bot.rendering.role_labels import format_office, format_role
from commands.common.context import Context
from commands.optional.elections import commands, schemas, selectors, summaries, views
from commands.polls.commands.viewing import ShowPoll
from commands.polls.commands.voting import NominateCandidate
from commands.polls.views.elections import format_voting_notice
from storage.members.references import get_person_refs
from storage.offices import elections
from storage.offices.elections import CandidateStatus
from storage.polls import binding_polls
from storage.polls.binding_polls import get_latest_election_poll


def get_election(ctx: Context, command: ShowPoll) -> schemas.Election:
    """Get the seats, candidates and dates of the election to which a poll belongs.

    Raises:
        CommandError: The poll is not part of an election.
    """
    tx = ctx.tx
    poll = command.poll
    if poll.purpose not in (elections.NOMINATION_BINDING_POLL_KIND, elections.ELECTION_BINDING_POLL_KIND):
        raise not_found_error(Text("This poll is not part of an election."))
    election = elections.get_for_poll(tx, poll)
    entries = elections.list_candidates(tx, election.id)
    latest = get_latest_election_poll(tx, election.id)
    candidates = views.list_shown_candidates(entries, is_over=latest.ended_at is not None)
    holders = selectors.list_outgoing_office_holders(tx, election) if poll.ended_at is None else []
    outgoing = [member.participant_number for member in holders]
    people = get_person_refs(ctx, {*outgoing, *(candidate.participant_number for candidate in candidates)})
    is_member = ctx.membership_or_none is not None
    stages = binding_polls.list_for_election(tx, election.id)
    own_nomination = None
    if nomination := selectors.find_own_open_nomination(ctx, poll):
        nominator, reason = selectors.get_nominator_and_reason(tx, nomination)
        own_nomination = schemas.OwnNomination(
            text=ctx.localize(views.format_own_nomination(poll, nominator)), reason=ctx.localize_optional(reason)
        )
    return schemas.Election(
        role=election.role,
        role_label=ctx.localize(format_role(election.role)),
        office=ctx.localize_optional(election.office_title),
        office_label=ctx.localize(format_office(election.role, election.office_title)),
        seats=election.seat_count,
        starts_at=election.starts_at,
        vote_minutes=election.vote_minutes,
        vote_opens_at=election.vote_opens_at,
        annulled_by=recall.short_id if (recall := selectors.find_annulling_recall(tx, election)) else None,
        voting_notice=ctx.localize(format_voting_notice(stages[0], election)),
        own_nomination=own_nomination,
        term_ends_at=election.term_ends_at,
        outgoing=[people[number] for number in outgoing],
        candidates=[
            schemas.Candidate(
                person=people[candidate.participant_number],
                option=format_option_key(candidate.option_number - 1) if candidate.option_number else None,
                organisation=ctx.localize_optional(candidate.organization),
                term_number=candidate.term_number,
                statement=(ctx.localize_optional(candidate.visible_statement)) if is_member else None,
                is_elected=candidate.status == CandidateStatus.ELECTED and not election.annulling_poll_id,
                is_waiting=candidate.is_waiting,
                has_withdrawn=candidate.status == CandidateStatus.WITHDRAWN or not (candidate.role or candidate.rank),
            )
            for candidate in candidates
        ],
        stages=[
            schemas.Stage(
                poll_id=stage.short_id,
                is_vote=stage.purpose == elections.ELECTION_BINDING_POLL_KIND,
                opens_at=stage.opens_at,
                closes_at=stage.ended_at or stage.closes_at,
                has_ended=stage.ended_at is not None,
            )
            for stage in stages
            if is_entity_visible(ctx, "poll", stage)
        ],
        actions=[
            make_action(button, ctx.localize) for button in summaries.list_election_buttons(ctx, poll, entries, latest)
        ],
    )


RESOURCES = (
    Query("polls/{poll}/election", ShowPoll, get_election),
    Mutation("elections", commands.OpenElection, returns="polls/{poll}"),
    Mutation("polls/{poll}/nominations", NominateCandidate, returns="polls/{poll}/election"),
)
