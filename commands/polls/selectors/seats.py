"""What a delegate may do with their organisation's ballot, in a poll that counts seats."""

from collections import defaultdict
from collections.abc import Sequence

from bot.frozen import frozen
from bot.ids import ParticipantNumber
from storage.polls import delegates
from storage.polls.delegates import Delegate
from storage.polls.polls import Poll
from storage.polls.voters import Voter
from storage.session import UnitOfWork


@frozen
class Delegation:
    """An organisation's delegates in one poll, as seen by one of them."""

    poll: Poll
    own: Delegate
    colleagues: Sequence[Delegate]
    remaining: Sequence[Delegate]
    """Those who still represent the organisation, which may include `own`."""

    @property
    def voting_colleagues(self) -> list[Delegate]:
        """The colleagues who hold a ballot that counts, latest last."""
        holders = [colleague for colleague in self.colleagues if colleague.has_voted]
        return sorted(holders, key=lambda holder: holder.cast_at or self.poll.opens_at)

    @property
    def is_seat_taken(self) -> bool:
        """Whether colleagues have cast all the votes that the organisation has."""
        return len(self.voting_colleagues) >= self.poll.rules.max_votes_per_affiliation

    @property
    def can_cast(self) -> bool:
        """Whether the delegate may vote.

        Somebody who was removed or shut out, or has changed organisation, votes only for a seat that would otherwise
        stay empty. Sending her away then gains nothing, and neither can she overturn her former colleagues' vote.
        """
        if self.own in self.remaining:
            return True
        return len(self.remaining) < self.poll.rules.max_votes_per_affiliation and not self.is_seat_taken

    @property
    def is_known_to_be_out(self) -> bool:
        """Whether the delegate may not vote, and saying so in advance gives away no colleague's secret vote."""
        is_filled = len(self.remaining) >= self.poll.rules.max_votes_per_affiliation
        return not self.can_cast and (is_filled or not self.poll.rules.is_secret)

    def list_displaced(self, *, is_entered: bool = False) -> list[Delegate]:
        """List the colleagues whose ballots must make way for this delegate's.

        Outdated ballots go first, then those of former delegates, and then the oldest. Secret ballots have no time,
        so that of the highest-numbered colleague goes. An entered vote displaces other entered votes first.
        """
        holders = [colleague for colleague in self.colleagues if colleague.has_ballot]
        holders.sort(
            key=lambda holder: (
                is_entered and not holder.is_entered,
                holder.has_voted,
                holder in self.remaining,
                holder.cast_at or self.poll.opens_at,
                -holder.number,
            )
        )
        return holders[: max(0, len(holders) + 1 - self.poll.rules.max_votes_per_affiliation)]


def find_delegation(tx: UnitOfWork, poll: Poll, voter: Voter | None) -> Delegation | None:
    """Return a voter's delegation, or None if they cannot vote or the poll counts people."""
    if voter is None or voter.seat is None:
        return None
    seated = delegates.list_delegates(tx, poll, voter.seat)
    own = next(delegate for delegate in seated if delegate.membership_id == voter.membership_id)
    return _make_delegation(poll, own, seated)


def _make_delegation(poll: Poll, own: Delegate, seated: Sequence[Delegate]) -> Delegation:
    colleagues = [delegate for delegate in seated if delegate is not own]
    return Delegation(poll, own, colleagues, delegates.list_remaining(seated))


def list_former_delegates(tx: UnitOfWork, poll: Poll) -> set[ParticipantNumber]:
    """Return those on a roll who can no longer cast their organisation's ballot. See `Delegation.can_cast`."""
    by_seat: dict[int, list[Delegate]] = defaultdict(list)
    for delegate in delegates.list_delegates(tx, poll) if poll.rules.counts_seats else ():
        by_seat[delegate.seat].append(delegate)
    return {
        own.number for seated in by_seat.values() for own in seated if not _make_delegation(poll, own, seated).can_cast
    }


def is_left_to_colleagues(tx: UnitOfWork, poll: Poll, voter: Voter | None) -> bool:
    """Return whether nobody waits for a delegate's vote. A colleague's secret vote is not given away."""
    delegation = None if voter is None or voter.has_voted else find_delegation(tx, poll, voter)
    if delegation is None:
        return False
    return delegation.is_known_to_be_out or (delegation.is_seat_taken and not poll.rules.is_secret)


def is_former_delegate(tx: UnitOfWork, poll: Poll, voter: Voter | None) -> bool:
    """Return whether somebody on a roll gets no ballot, because they no longer represent their organisation."""
    delegation = find_delegation(tx, poll, voter)
    return delegation is not None and delegation.is_known_to_be_out


def list_unaffiliated_names(tx: UnitOfWork, poll: Poll) -> list[str]:
    """List the voters who have a seat without an organisation. A poll that has not opened has no seats yet."""
    if not poll.rules.counts_seats or poll.rules.counts_organizations:
        return []
    return [delegate.name for delegate in delegates.list_delegates(tx, poll) if not delegate.organization]
