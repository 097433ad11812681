"""What an open consensus poll or record will come to, worked out by the count that will close it."""

from datetime import datetime
from functools import lru_cache
from typing import Final

from commands.polls.domain.consensus import can_be_blocked
from commands.polls.domain.details import OutcomeProjection
from commands.polls.domain.projections import has_projection, project_outcome
from commands.polls.selectors.counts import count_as_things_stand, count_voters_on_roll
from commands.polls.selectors.quorum import count_quorum_exclusions
from commands.polls.selectors.records import list_awaited_confirmers, needs_determination
from storage import audit
from storage.objections import objections
from storage.objections.objections import PollObjections
from storage.polls import ballots, seats
from storage.polls.polls import Poll
from storage.session import UnitOfWork

MAX_ROLL_COUNTED_FOR_NOTICES: Final = 200
"""Each voter's notice has its own transaction, so counting the roll for each takes quadratic time."""


def find_projection(tx: UnitOfWork, poll: Poll, now: datetime) -> OutcomeProjection | None:
    """Return the projection that members see on a card or a page, or None if the poll has none."""
    return _read_projection(tx, poll, now, is_counted=True) if has_projection(poll) else None


def find_projection_for_notice(tx: UnitOfWork, poll: Poll, now: datetime) -> OutcomeProjection | None:
    """Return the projection for a notice, a receipt or a list, without counting a large roll for each of them.

    A consensus poll then promises nothing. A record says that it was agreed, so its notices share one count.
    """
    if not has_projection(poll):
        return None
    is_large = _has_large_roll(tx, poll)
    if is_large and poll.is_record:
        return _get_shared_projection(tx, poll, now)
    return _read_projection(tx, poll, now, is_counted=not is_large)


def _get_shared_projection(tx: UnitOfWork, poll: Poll, now: datetime) -> OutcomeProjection:
    """Count again after every entry in the audit log, and each minute, because who can be reached is not logged."""
    log_hash = audit.find_committed_hash(tx, poll.group_id)
    shared = _get_shared_slot(poll.key, log_hash, now.replace(second=0, microsecond=0)) if log_hash else []
    if not shared:
        shared.append(_read_projection(tx, poll, now, is_counted=True))
    return shared[0]


@lru_cache(maxsize=256)
def _get_shared_slot(poll_key: str, log_hash: str, minute: datetime) -> list[OutcomeProjection]:
    """Return the same list to all transactions that see this state of a poll. The first puts its count there."""
    return []


def _has_large_roll(tx: UnitOfWork, poll: Poll) -> bool:
    if count_voters_on_roll(poll) > MAX_ROLL_COUNTED_FOR_NOTICES:
        return True
    return poll.rules.counts_seats and seats.has_more_delegates(tx, poll.id, MAX_ROLL_COUNTED_FOR_NOTICES)


def _has_proposer_voted(tx: UnitOfWork, poll: Poll) -> bool:
    if poll.rules.counts_seats:
        return bool(count_quorum_exclusions(tx, poll, PollObjections()).proposer_vote_count)
    return any(row.choice for row in ballots.list_participant_votes(tx, poll.id, [poll.proposer_number]))


def _read_projection(tx: UnitOfWork, poll: Poll, now: datetime, *, is_counted: bool) -> OutcomeProjection:
    def read() -> OutcomeProjection:
        summary = objections.summarize_objections(tx, poll.id)
        is_blocked = bool(summary.open_short_ids) and (poll.is_record or can_be_blocked(poll))
        return project_outcome(
            poll,
            count_as_things_stand(tx, poll, summary, now, assumes_resolution=is_blocked) if is_counted else None,
            has_objection=bool(summary.open_short_ids),
            is_blocked=is_blocked,
            has_proposer_voted=lambda: _has_proposer_voted(tx, poll),
            awaited_confirmers=list_awaited_confirmers(tx, poll, assumes_agreement=True),
            needs_determination=needs_determination(tx, poll),
        )

    return tx.read_once((OutcomeProjection, poll.id, is_counted), read)
