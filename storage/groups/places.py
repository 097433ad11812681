"""How many members a stakeholder group can have: a number, or a share of all who vote."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa

from bot.people import Role
from bot.refusals import Refusal
from bot.text import Plural, Text, Usual, Words, listing
from storage.db.prepared import Statement
from storage.db.query import rows, writes
from storage.db.transaction import Transaction
from storage.groups.seats import MemberSeat
from storage.groups.tables import SEAT, STAKEHOLDER, is_sitting


class Limit(NamedTuple):
    """`places`: "25" or "40%"."""

    stakeholder_id: int
    name: str
    places: str

    @property
    def is_share(self) -> bool:
        return self.places.endswith("%")

    def most(self, members: int) -> int:
        """In a group with so many. A share always has room for one: else nobody could be the first."""
        number = int(self.places.removesuffix("%"))
        return max(1, members * number // 100) if self.is_share else number


@rows(Limit)
def limits(group_id: int) -> Statement:
    limited = STAKEHOLDER.c.group_id == group_id, STAKEHOLDER.c.places != "", ~STAKEHOLDER.c.closed
    query = sa.select(STAKEHOLDER.c.id, STAKEHOLDER.c.name, STAKEHOLDER.c.places)
    return query.where(*limited).order_by(STAKEHOLDER.c.place)


@writes
def set_limit(stakeholder_id: int, most: str) -> Statement:
    """Empty: there is none."""
    return sa.update(STAKEHOLDER).where(STAKEHOLDER.c.id == stakeholder_id).values(places=most)


@rows(tuple)
def _taken(group_id: int, at: datetime) -> Statement:
    """Seat and stakeholder group of all who take a place. Who stays after their term takes none."""
    votes = SEAT.c.votes, ~SEAT.c.pending, SEAT.c.role != sa.literal(Role.OBSERVER.value)
    in_term = SEAT.c.term_until.is_(None) | (SEAT.c.term_until > at)
    query = sa.select(SEAT.c.id, SEAT.c.stakeholder_id)
    return query.where(SEAT.c.group_id == group_id, is_sitting(SEAT), *votes, in_term)


def must_have_room(
    tx: Transaction, group_id: int, at: datetime, coming: Iterable[tuple[MemberSeat | None, int | None]]
) -> None:
    """Raises Refusal if a stakeholder group would get too many members `at` that time. `coming`: of each who shall
    vote, the seat that they have and the id of their stakeholder group."""
    if not (limited := limits(tx, group_id)):
        return
    taken = dict(_taken(tx, group_id, at))
    before = Counter(taken.values())
    taken |= {seat.id if seat else -number: to for number, (seat, to) in enumerate(coming, 1)}
    after = Counter(taken.values())
    for limit in limited:
        wanted, most = after[limit.stakeholder_id], limit.most(len(taken))
        if wanted > max(most, before[limit.stakeholder_id]):
            raise Refusal(
                Plural(
                    "There is {n} place for {stakeholder}, not {wanted}. A coordinator can add places.",
                    "There are {n} places for {stakeholder}, not {wanted}. A coordinator can add places.",
                    n=most,
                    stakeholder=Usual(limit.name),
                    wanted=wanted,
                )
            )


def too_few(
    tx: Transaction, group_id: int, at: datetime, candidates: Sequence[MemberSeat], elected: int
) -> Iterator[tuple[list[int], int]]:
    """For each stakeholder group without room for all its `candidates` who need a place: these, by index, and how many
    have room. So many are `elected` in all."""
    taken = dict(_taken(tx, group_id, at))
    new = {index: seat.stakeholder_id for index, seat in enumerate(candidates) if seat.id not in taken}
    for limit in limits(tx, group_id):
        theirs = [index for index, to in new.items() if to == limit.stakeholder_id]
        most = limit.most(len(taken) + min(elected, len(new)))
        if (room := max(0, most - [*taken.values()].count(limit.stakeholder_id))) < len(theirs):
            yield theirs, room


def free(tx: Transaction, group_id: int, at: datetime) -> tuple[Words, ...]:
    """One sentence about the places that nobody has, or none. A share is only a limit."""
    limited = [limit for limit in limits(tx, group_id) if not limit.is_share]
    taken = Counter(to for _, to in _taken(tx, group_id, at)) if limited else Counter()
    left = {limit.name: n for limit in limited if (n := limit.most(0) - taken[limit.stakeholder_id]) > 0}
    if not left:
        return ()
    if len(left) == 1:
        ((name, number),) = left.items()
        if number == 1:
            return (Text("One place is free: {where}.", where=Usual(name)),)
        where = listing(Usual(name))
    else:
        where = listing(*(Text("{answer} {n}", answer=Usual(name), n=n) for name, n in left.items()))
    text = Plural(
        "{n} place is free: {where}.", "{n} places are free: {where}.", n=sum(left.values()), where=where
    )
    return (text,)
