"""The state of an election, and its limit on the seats of one organisation."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from commands.common.offices.seat_limits import SeatShortage, list_shortages
from storage.members import memberships
from storage.offices.elections import Election
from storage.offices.seat_limits import SeatHolder, SeatLimit, SeatLimitKind
from storage.polls import binding_polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def get_latest_election_poll(tx: UnitOfWork, election_id: int) -> Poll:
    """Return an election's vote, or its call for nominations if the vote has not opened."""
    return binding_polls.list_for_election(tx, election_id)[-1]


def list_holders_counted_for_affiliation_limit(
    tx: UnitOfWork, election: Election, excluding: Iterable[memberships.Member] = ()
) -> list[memberships.Member]:
    """List the holders of the elected role who count towards the affiliation limit, if there is one."""
    members = memberships.list_with_role(tx, election.group_id, election.role) if election.affiliation_limit else ()
    excluded = {member.participant_number for member in excluding}
    return [member for member in members if member.participant_number not in excluded]


def list_affiliation_shortages(
    election: Election, holders: Sequence[memberships.Member], candidates: Sequence[memberships.Member]
) -> list[SeatShortage]:
    """List the organisations that have more candidates than an election's own limit leaves room for.

    The `holders` keep their seats whatever the result, and need no other if they are candidates.
    """
    if not election.affiliation_limit:
        return []
    return list_shortages(
        [SeatLimit(SeatLimitKind.ORGANIZATION, election.affiliation_limit)],
        [*map(SeatHolder.from_member, holders)],
        [SeatHolder() if member in holders else SeatHolder.from_member(member) for member in candidates],
    )
