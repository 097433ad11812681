"""Who may cast an organisation's vote in an open poll, and whose ballot must make way.

`docs/development/seats.md` explains the rules.
"""

from collections.abc import Collection, Sequence
from datetime import UTC, datetime
from typing import Final, NamedTuple

from bot.domain.organizations import identify_organization
from bot.domain.polls.seats import SeatRule
from bot.frozen import frozen
from bot.ids import MembershipId, ParticipantNumber, PersonId

_NO_TIME: Final = datetime.min.replace(tzinfo=UTC)


class Delegate(NamedTuple):
    """Somebody on a roll, with the ballot that they hold for their organisation."""

    membership_id: MembershipId
    number: ParticipantNumber
    person_id: PersonId
    name: str
    seat: int
    organization: str
    """The one that they had when they came on the roll, or ""."""
    current_organization: str
    takes_part: bool
    """False if they have recused themselves or left."""
    is_member: bool
    """False if they have left, were removed or have lost the chat."""
    is_new: bool
    has_voted: bool
    """Whether they hold a ballot that counts."""
    choice: str | None
    """The choice on their named ballot, even if it is outdated."""
    cast_at: datetime | None
    is_entered: bool
    is_by_facilitator: bool
    is_late: bool
    """Whether they came to the seat after the poll had opened, and brought it no vote."""

    @property
    def has_ballot(self) -> bool:
        """Whether they hold a ballot, even an outdated one."""
        return self.has_voted or self.choice is not None

    @property
    def has_moved(self) -> bool:
        """Whether their organisation has changed since they came on the roll, if only in name."""
        return identify_organization(self.current_organization) != identify_organization(self.organization)


@frozen
class Delegation:
    """An organisation's delegates in one poll."""

    rule: SeatRule
    """It is limited to the votes that this organisation has on the roll."""
    delegates: Sequence[Delegate]
    follows_delegates: bool
    """Whether the seat passes to new delegates. In a recall or a vote on the rules, it does not."""
    seated_organizations: Collection[str] = ()
    """The organisations on the roll, as `identify_organization` names them. They matter only if somebody has moved."""

    def has_other_seat(self, delegate: Delegate) -> bool:
        """Return whether a delegate has gone over to another organisation on the roll."""
        has_moved = bool(delegate.organization) and delegate.has_moved
        return has_moved and identify_organization(delegate.current_organization) in self.seated_organizations

    def list_present(self) -> list[Delegate]:
        """List those who still represent the organisation. If all have the same new one, it was only renamed."""
        is_renamed = len({identify_organization(each.current_organization) for each in self.delegates}) == 1
        return [
            each
            for each in self.delegates
            if each.takes_part
            and each.is_member
            and (is_renamed or not each.has_moved)
            and not self.has_other_seat(each)
        ]

    def list_colleagues(self, delegate: Delegate) -> list[Delegate]:
        """List the other delegates, present and former."""
        return [each for each in self.delegates if each.number != delegate.number]

    def list_voting_colleagues(self, delegate: Delegate) -> list[Delegate]:
        """List the colleagues who hold a ballot that counts, latest last."""
        holders = (colleague for colleague in self.list_colleagues(delegate) if colleague.has_voted)
        return sorted(holders, key=lambda holder: holder.cast_at or _NO_TIME)

    def is_taken_for(self, delegate: Delegate) -> bool:
        """Return whether a delegate's colleagues have cast all the votes that the organisation has."""
        return self.rule.is_filled_by(len(self.list_voting_colleagues(delegate)))

    def can_replace(self, delegate: Delegate) -> bool:
        """Return whether a delegate has been one throughout, so that no swap of delegates changes a cast vote."""
        return not delegate.is_late and delegate in self.list_present()

    def is_succeeded(self, delegate: Delegate) -> bool:
        """Return whether a former delegate has lost her claim even to an empty seat.

        In a recall she never has, or a coordinator could silence a critic whose colleague does not vote.
        """
        present = self.list_present()
        if not self.follows_delegates or delegate in present:
            return False
        return self.has_other_seat(delegate) or self.rule.is_filled_by(len(present))

    def can_cast(self, delegate: Delegate) -> bool:
        """Return whether a delegate may vote. A latecomer or a former delegate can at most fill an empty seat."""
        return self.can_replace(delegate) or not (self.is_succeeded(delegate) or self.is_taken_for(delegate))

    def list_displaced(self, delegate: Delegate, *, is_entered: bool = False) -> list[Delegate]:
        """List the colleagues whose ballots must make way for a delegate's.

        Outdated ballots go first, then those of former delegates, and then the oldest. Secret ballots have no time,
        so that of the highest-numbered colleague goes. An entered vote displaces other entered votes first.
        """
        present = self.list_present()
        holders = [colleague for colleague in self.list_colleagues(delegate) if colleague.has_ballot]
        holders.sort(
            key=lambda holder: (
                is_entered and not holder.is_entered,
                holder.has_voted,
                holder in present,
                holder.cast_at or _NO_TIME,
                -holder.number,
            )
        )
        return holders[: self.rule.count_spare(len(holders) + 1)]
