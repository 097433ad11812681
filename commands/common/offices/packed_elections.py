"""The elections that a coordinator could have packed, and that her recall therefore annuls.

An election has the voters of its own day, whom a coordinator can choose. A recall has those of 14 days earlier.
"""

from collections.abc import Iterable, Iterator
from datetime import datetime

from bot.domain.charters import ELECTION_POLL_KIND, PollPolicy
from bot.domain.members import OFFICE_VOTE_ELIGIBILITY_LEAD_TIME
from bot.domain.organizations import identify_organization
from bot.frozen import frozen
from bot.i18n import LazyText, Text, join_and
from bot.rendering.phrases import join_sentences
from bot.rendering.role_labels import format_office
from storage.charters import charters
from storage.offices import elections
from storage.offices.elections import Election
from storage.polls import binding_polls, office_votes
from storage.polls.office_votes import OfficeRoll
from storage.polls.polls import Poll
from storage.session import UnitOfWork


@frozen
class ExposedElection:
    """An election that is running, or that closed after a recall's record date."""

    election: Election
    poll: Poll
    """Its vote, or its call for nominations if the vote has not opened."""
    has_other_voters: bool
    """Whether its voters differ from the recall's, in which case the recall annuls it."""


def list_exposed_elections(
    tx: UnitOfWork, group_id: int, recall_roll: OfficeRoll, recall_opens_at: datetime, now: datetime
) -> Iterator[ExposedElection]:
    """Yield the elections that a recall puts in question, oldest first. Nominations are judged by today's voters."""
    purposes = (elections.NOMINATION_BINDING_POLL_KIND, elections.ELECTION_BINDING_POLL_KIND)
    record_date = recall_opens_at - OFFICE_VOTE_ELIGIBILITY_LEAD_TIME
    for poll in binding_polls.list_unended_at(tx, group_id, purposes, record_date):
        is_call = poll.purpose == elections.NOMINATION_BINDING_POLL_KIND
        election = elections.get_for_poll(tx, poll)
        if election.annulling_poll_id or (is_call and poll.ended_at):
            continue
        if is_call:
            roll = office_votes.make_election_roll(tx, group_id, poll.opens_at, now)
        else:
            roll = office_votes.get_stored_roll(tx, poll)
        rules = charters.get_charter_at_poll_creation(tx, poll.id).rules
        policy = rules.get_policy(rules.get_kind_or_default(ELECTION_POLL_KIND))
        yield ExposedElection(election, poll, _has_other_voters(roll, recall_roll, policy))


def _has_other_voters(roll: OfficeRoll, recall_roll: OfficeRoll, policy: PollPolicy) -> bool:
    """Compare the people on two rolls, and their organisations and stakeholder groups where the rules count those."""
    earlier = {voter.participant_number: voter for voter in recall_roll.voters}
    pairs = [(voter, earlier.get(voter.participant_number)) for voter in roll.voters]
    counts_groups = policy.group_threshold or policy.group_quorum or policy.houses
    return len(earlier) != len(pairs) or any(
        old is None
        or (policy.affiliation_cap and identify_organization(new.affiliation) != identify_organization(old.affiliation))
        # A recall counts its holder in no stakeholder group.
        or (counts_groups and old.stakeholder not in ("", new.stakeholder))
        for new, old in pairs
    )


def describe_annulments(exposed: Iterable[ExposedElection]) -> LazyText | None:
    """Say on a recall's ballot which elections it annuls, or return None if it concerns none."""
    certain: list[LazyText] = []
    possible: list[LazyText] = []
    for each in exposed:
        office = format_office(each.election.role, each.election.office_title)
        if each.has_other_voters or each.poll.ended_at is None:
            name = Text("{poll} for {role}", poll=each.poll.short_id, role=office)
            (certain if each.has_other_voters else possible).append(name)
    annulled = Text(
        "If this vote passes, it annuls the elections that have other voters than this one: {elections}.",
        elections=join_and(*certain),
    )
    running = Text(
        "If this vote passes, it annuls these running elections only if their voters change meanwhile: {elections}.",
        elections=join_and(*possible),
    )
    return join_sentences(annulled if certain else None, running if possible else None) if certain or possible else None
