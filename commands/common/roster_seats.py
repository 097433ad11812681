"""The seats that a group's voters have today. An open poll keeps those of its own roll."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from typing import Final

from bot.domain.organizations import identify_organization
from bot.domain.polls.seats import SeatRule
from bot.domain.schemas import Seats
from bot.frozen import frozen
from bot.i18n import LazyText, Plural, Text, join_and, to_text
from bot.rendering.phrases import join_with_overflow_count
from commands.common.context import Context
from storage.charters import charters
from storage.polls import seats, voter_rolls
from storage.polls.voter_rolls import RollVoter
from storage.session import UnitOfWork

_MAX_ORGANIZATIONS_NAMED: Final = 3


@frozen
class RosterSeats:
    """Some voters, grouped by the seats that they share."""

    cap: int
    """The most votes that one organisation has."""
    delegations: Sequence[Sequence[RollVoter]]
    """The delegates of each organisation. A voter without one is a delegation of her own."""

    @property
    def seat_count(self) -> int:
        """The number of votes that they have between them."""
        return SeatRule(self.cap).count_seats(map(len, self.delegations))

    def split_by_stakeholder(self) -> Mapping[str, RosterSeats]:
        """Return the seats of each stakeholder group that has any, by its name. A seat is in only one."""
        split: dict[str, list[Sequence[RollVoter]]] = {}
        for delegates in self.delegations:
            split.setdefault(seats.choose_stakeholder(delegates), []).append(delegates)
        return {name: RosterSeats(self.cap, delegations) for name, delegations in split.items()}

    def describe(self) -> LazyText:
        """Say who holds the seats, as in "6 organisations and 1 individual"."""
        counts = Counter(bool(identify_organization(first.affiliation)) for first, *_ in self.delegations)
        organizations = Plural("{n} organisation", "{n} organisations", n=counts[True])
        individuals = Plural("{n} individual", "{n} individuals", n=counts[False])
        holders: LazyText = individuals if counts[False] else organizations
        if counts[True] and counts[False]:
            holders = to_text(join_and(organizations, individuals))
        if self.seat_count == len(self.delegations):
            return holders
        return Text("{name} ({note})", name=holders, note=Plural("{n} seat", "{n} seats", n=self.seat_count))

    def format_sentence(self) -> LazyText:
        """Say in a full sentence who holds the seats."""
        return Text("The votes belong to {holders}.", holders=self.describe())

    def to_schema(self, ctx: Context) -> Seats:
        """Return the read model, in the caller's language."""
        return Seats(count=self.seat_count, label=ctx.localize(self.describe()))


def find_roster_seats(tx: UnitOfWork, group_id: int, now: datetime) -> RosterSeats | None:
    """Return the seats of an ordinary poll that opens now, or None if the decision rules give votes to people."""
    cap = charters.get_current(tx, group_id).rules.default_poll_policy.affiliation_cap
    if not cap:
        return None
    return RosterSeats(cap, seats.group_by_organization(voter_rolls.list_prospective_voters(tx, group_id, now, now)))


def format_colleagues(affiliations: Iterable[str]) -> LazyText | None:
    """Suggest one vote for each organisation, given each voter's affiliation. Return None if none are colleagues."""
    names: dict[str, list[str]] = {}
    for affiliation in affiliations:
        names.setdefault(identify_organization(affiliation), []).append(affiliation)
    shared = sorted(first for key, (first, *others) in names.items() if key and others)
    if not shared:
        return None
    return Plural(
        "{names} has several members, who each have a vote. You can give each organisation one vote instead.",
        "{names} have several members, who each have a vote. You can give each organisation one vote instead.",
        n=len(shared),
        names=join_with_overflow_count(shared, _MAX_ORGANIZATIONS_NAMED),
    )
