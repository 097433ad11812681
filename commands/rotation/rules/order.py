"""Whose turn it is. The order is fair by construction:

1. The stakeholder group that has had the fewest turns for its share is next, but none has two turns in a row while
   another can.
2. Inside it the region with the fewest, and inside that the person; then the one whose last turn is the longest ago.
3. What is equal in all of that is decided by lot: by the seed of the rotation, or by a draw (RFC 3797).

New people begin level with the one who had served least. People who are away cannot serve. People who have another role
at that time serve only if nobody else can."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Mapping, Sequence
from datetime import UTC, datetime
from enum import StrEnum
from fractions import Fraction
from hashlib import sha256
from itertools import chain
from operator import itemgetter
from typing import Any, NamedTuple, TypeVar

from bot.frozen import frozen
from storage.rotation.pools import Participant, PoolMember

K = TypeVar("K")
Key = TypeVar("Key", bound=Hashable)
Served = tuple[datetime, Participant]
"""When a turn began, and one who had it."""
Able = Mapping[int, frozenset[int]]
"""The numbers of those who can serve, by stakeholder group. Groups without any are left out."""
_NEVER = datetime.min.replace(tzinfo=UTC)


class Share(StrEnum):
    """What a fair share of the turns is."""

    EQUAL = "equal"
    """As many turns for each stakeholder group."""
    MEMBERS = "members"
    """By the number of people whom each stakeholder group has in the rotation."""


@frozen(kw_only=True)
class Terms:
    """The rules of one rotation. `seed` breaks ties, unless there was a draw (`drawn`: participants in its order)."""

    share: Share = Share.EQUAL
    holders: int = 1
    seed: str = ""
    drawn: tuple[int, ...] = ()


class PastTurn(NamedTuple):
    """A turn with those who have it."""

    starts: datetime
    holders: tuple[Participant, ...]


@frozen(kw_only=True)
class FutureTurn:
    """A turn that has not begun. `barred` were asked before and do not have it any more. `busy` have another role then,
    `backups` are the backup for one. A `settled` turn stays with its `holders`; missing ones are added."""

    starts: datetime
    holders: tuple[Participant, ...] = ()
    barred: frozenset[int] = frozenset()
    busy: frozenset[int] = frozenset()
    backups: frozenset[int] = frozenset()
    settled: bool = False
    deputy: int = 0


class Assignment(NamedTuple):
    """Who has the turn; `deputy` is 0 where nobody could be the backup."""

    holders: tuple[Participant, ...]
    deputy: int


def plan(
    people: Iterable[PoolMember], terms: Terms, before: Sequence[PastTurn], ahead: Sequence[FutureTurn]
) -> tuple[Assignment, ...]:
    """Gives every turn ahead to somebody, the first one first. The same values give the same plan. `before` are the
    turns that somebody had, and `ahead` those to come, each in their order."""
    order, slots, assigned = _Order(people, terms), list(before), list[Assignment]()
    for place, turn in enumerate(ahead, 1):
        later = ahead[place:]
        fixed = [PastTurn(each.starts, each.holders) for each in later if each.settled]
        around = _Around(
            served=[(starts, holder) for starts, holders in (*slots, *fixed) for holder in holders],
            before=_groups(slots[-1].holders) if slots else frozenset(),
            after=_groups(later[0].holders) if later and later[0].settled else frozenset(),
            busy=[each.busy for each in later],
        )
        assigned.append(order.assign(turn, around))
        if holders := assigned[-1].holders:
            slots.append(PastTurn(turn.starts, holders))
    return tuple(assigned)


def _groups(holders: Iterable[Participant]) -> frozenset[int]:
    return frozenset(holder.stakeholder for holder in holders)


@frozen(kw_only=True)
class _Around:
    """What is known around a turn: all the others that are settled, the stakeholder groups of those next to it, and who
    has another role at each of the later ones."""

    served: list[Served]
    before: frozenset[int]
    after: frozenset[int]
    busy: list[frozenset[int]]


class _Pool:
    """The people of a stakeholder group, or of one region in it."""

    def __init__(self, members: Iterable[PoolMember]) -> None:
        self.joined = {each.number: each.since for each in members}
        self.numbers = frozenset(self.joined)
        self.since = min(self.joined.values())


class _Order:
    """Those who take part, by stakeholder group. They may be thousands, so a turn only handles sets of numbers."""

    def __init__(self, people: Iterable[PoolMember], terms: Terms) -> None:
        self._terms = terms
        self._absent: list[PoolMember] = []
        members = defaultdict[int, defaultdict[str, list[PoolMember]]](lambda: defaultdict(list))
        for person in people:
            members[person.stakeholder][person.region].append(person)
            if person.away:
                self._absent.append(person)
        self._groups = {group: _Pool(chain(*regions.values())) for group, regions in members.items()}
        self._regions = {
            group: {region: _Pool(theirs) for region, theirs in regions.items()}
            for group, regions in members.items()
        }
        self._by_lot: dict[_Pool, list[int]] = {}

    def assign(self, turn: FutureTurn, around: _Around) -> Assignment:
        holders = list(turn.holders) if turn.settled else []
        while len(holders) < self._terms.holders:
            able = self._able(turn, holders)
            person = self._next(turn.starts, able, turn.busy, around, holders)
            if person is None:
                break
            holders.append(person)
        return Assignment(tuple(holders), self._deputy(turn, around, holders) if holders else 0)

    def _deputy(self, turn: FutureTurn, around: _Around, holders: Sequence[Participant]) -> int:
        """Of another stakeholder group than the holders, if several take part. The backup who was named stays, while
        they can serve."""
        able = self._able(turn, holders, without=_groups(holders) if len(self._groups) > 1 else ())
        if turn.settled and any(turn.deputy in people for people in able.values()):
            return turn.deputy
        person = self._next(turn.starts, able, turn.busy | turn.backups, around, holders)
        return person.number if person else 0

    def _able(self, turn: FutureTurn, beside: Sequence[Participant], without: Collection[int] = ()) -> Able:
        """People who can have the turn besides its holders."""
        away = {each.number for each in self._absent if each.away_until(turn.starts)}
        asked = {group: pool.numbers for group, pool in self._groups.items() if group not in without}
        return _without(asked, turn.barred | away | {holder.number for holder in beside})

    def _next(
        self,
        starts: datetime,
        able: Able,
        busy: frozenset[int],
        around: _Around,
        beside: Sequence[Participant],
    ) -> Participant | None:
        """The first in the order of those who can. Busy people are taken only if nobody else can."""
        able = _without(able, busy) or able
        if not able:
            return None
        served = [*around.served, *((starts, holder) for holder in beside)]
        group = self._group(able, around, _groups(beside), served)
        own = [(at, holder) for at, holder in served if holder.stakeholder == group]
        region = self._region(group, able[group], own)
        return Participant(self._person(group, region, able[group], own), group, region)

    def _group(self, able: Able, around: _Around, taken: frozenset[int], served: list[Served]) -> int:
        pools = self._groups
        weights = {group: len(pool.numbers) for group, pool in pools.items()}
        level = levels(
            {group: pool.since for group, pool in pools.items()},
            [(at, holder.stakeholder) for at, holder in served],
            weights if self._terms.share is Share.MEMBERS else {},
        )
        # From what is asked of the order down to what may have to be given up where few can.
        ways = taken | around.before | around.after, taken | around.before, taken, frozenset[int]()
        free: Sequence[int] = next(
            left for avoided in ways if (left := [group for group in able if group not in avoided])
        )
        free = _least(free, lambda group: level[group][0])
        free = _least(free, lambda group: _next_chance_lost(able[group], around.busy))
        return _first(
            free, level.__getitem__, lambda group: self._lot(f"stakeholder {group}", pools[group].numbers)
        )

    def _region(self, group: int, able: frozenset[int], served: list[Served]) -> str:
        """The region whose turn it is in a stakeholder group."""
        pools = self._regions[group]
        free = [region for region, pool in pools.items() if not able.isdisjoint(pool.numbers)]
        if len(free) == 1:
            return free[0]
        since = {region: pool.since for region, pool in pools.items()}
        level = levels(since, [(at, holder.region) for at, holder in served])
        return _first(
            free, level.__getitem__, lambda region: self._lot(f"region {region}", pools[region].numbers)
        )

    def _person(self, group: int, region: str, able: frozenset[int], served: list[Served]) -> int:
        """The person whose turn it is in a region."""
        pool = self._regions[group][region]
        if pool not in self._by_lot:
            self._by_lot[pool] = sorted(
                pool.numbers, key=lambda each: self._lot(f"participant {each}", (each,))
            )
        by_lot, have_served = self._by_lot[pool], {holder.number for _, holder in served}
        # Who never served is at the lowest level. So a large pool needs no count.
        if first := next((each for each in by_lot if each in able and each not in have_served), 0):
            return first
        level = levels(self._groups[group].joined, [(at, holder.number) for at, holder in served])
        return min((each for each in by_lot if each in able), key=level.__getitem__)

    def _lot(self, name: str, numbers: Collection[int]) -> tuple[int, bytes]:
        """Where chance puts them: as the draw did with the first of them, else by the seed. Anybody can work it out."""
        for place, number in enumerate(self._terms.drawn):
            if number in numbers:
                return place, b""
        return len(self._terms.drawn), sha256(f"{self._terms.seed}|{name}".encode()).digest()


def _without(able: Able, numbers: frozenset[int]) -> Able:
    return {group: left for group, people in able.items() if (left := people - numbers)}


def _next_chance_lost(able: frozenset[int], busy: Sequence[frozenset[int]]) -> int:
    """How many turns from now all of them are busy. The group that is busy first is served first: else the last one of
    a round would be left with two roles."""
    return next((place for place, then in enumerate(busy) if able <= then), len(busy))


def levels(
    since: Mapping[Key, datetime],
    served: Iterable[tuple[datetime, Key]],
    weights: Mapping[Key, int] | None = None,
) -> dict[Key, tuple[Fraction | int, datetime]]:
    """How often each has served for its weight, with what it began with; and when last. `served` are the turns with all
    who served them."""
    last: dict[Key, datetime] = {}
    load: dict[Key, Fraction | int] = {}
    least: Fraction | int | None = 0  # None: it may have changed. There may be thousands of members.
    steps = [(at, False, key) for key, at in since.items()]
    steps += [(at, True, key) for at, key in served if key in since]
    for at, serves, key in sorted(steps, key=itemgetter(0, 1)):
        if not serves:
            load[key] = least = min(load.values()) if least is None else least
            continue
        last[key] = at
        if key in load:  # Else they left, and came back later.
            load[key] += Fraction(1, weights[key]) if weights else 1  # Fractions are slow.
            least = None
    return {key: (load[key], last.get(key, _NEVER)) for key in since}


def _first(candidates: Sequence[K], level: Callable[[K], Any], lot: Callable[[K], Any]) -> K:
    """Lots are drawn only where all else is equal: that costs."""
    return _least(_least(candidates, level), lot)[0]


def _least(candidates: Sequence[K], measure: Callable[[K], Any]) -> Sequence[K]:
    if len(candidates) == 1:
        return candidates
    measured = [measure(each) for each in candidates]
    best = min(measured)
    return [each for each, value in zip(candidates, measured, strict=True) if value == best]
