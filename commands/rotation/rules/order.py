"""The fair order of turns.

1. The stakeholder group with the fewest turns for its share is next, but no group has two turns in a row
while another can serve.
2. Within that group, the region with the fewest turns is next, and within it the member with the fewest.
Between equals, the one whose last turn was longest ago is chosen.
3. Remaining ties are broken by lot: by a public draw (RFC 3797), or else by the rotation's seed.

Newcomers start level with whoever has served least. Absent members cannot serve. Members who have another
role at the same time serve only if nobody else can.
"""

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

Candidate = TypeVar("Candidate")
Key = TypeVar("Key", bound=Hashable)
Served = tuple[datetime, Participant]
"""The start of a turn, and one of its holders."""
Able = Mapping[int, frozenset[int]]
"""The participants who can serve, by stakeholder group. Groups without any are left out."""
_NEVER = datetime.min.replace(tzinfo=UTC)


class Share(StrEnum):
    """How turns are divided between stakeholder groups."""

    EQUAL = "equal"
    """Every stakeholder group has the same number of turns."""
    MEMBERS = "members"
    """Turns are proportional to each stakeholder group's number of members in the rotation."""


@frozen(kw_only=True)
class Terms:
    """The settings of a rotation that determine its order."""

    share: Share = Share.EQUAL
    holders: int = 1
    seed: str = ""
    """The seed that breaks the ties that a public draw does not."""
    drawn: tuple[int, ...] = ()
    """Participant numbers in the order of a public draw. Empty if there was none."""


class PastTurn(NamedTuple):
    """A turn whose holders are known, and which counts towards their share."""

    starts: datetime
    holders: tuple[Participant, ...]


@frozen(kw_only=True)
class FutureTurn:
    """A turn to be planned, with the constraints on who can take it."""

    starts: datetime
    holders: tuple[Participant, ...] = ()
    barred: frozenset[int] = frozenset()
    """Participants who were asked before, and no longer hold the turn."""
    busy: frozenset[int] = frozenset()
    """Participants who hold an overlapping turn in another rotation."""
    backups: frozenset[int] = frozenset()
    """Participants who are the backup for an overlapping turn in another rotation."""
    settled: bool = False
    """Whether `holders` are kept, so that only vacancies are filled."""
    deputy: int = 0
    """The participant number of the current backup, or 0."""


class Assignment(NamedTuple):
    """The holders and the backup that the order gives a turn."""

    holders: tuple[Participant, ...]
    deputy: int
    """A participant number, or 0 if nobody can be the backup."""


def plan(
    people: Iterable[PoolMember], terms: Terms, before: Sequence[PastTurn], ahead: Sequence[FutureTurn]
) -> tuple[Assignment, ...]:
    """Choose the holders and the backup for each upcoming turn. The result is deterministic.

    Args:
        members: Everyone who takes part in the rotation.
        options: The rotation's settings.
        past: The turns that have been served, earliest first.
        upcoming: The turns to plan, earliest first.

    Returns:
        One assignment for each upcoming turn. It has too few holders if too few members are available.
    """
    order, history, assignments = _Order(people, terms), list(before), list[Assignment]()
    for position, turn in enumerate(ahead, 1):
        later = ahead[position:]
        fixed = [PastTurn(other.starts, other.holders) for other in later if other.settled]
        context = _Around(
            served=[(starts_at, holder) for starts_at, holders in (*history, *fixed) for holder in holders],
            before=_groups(history[-1].holders) if history else frozenset(),
            after=_groups(later[0].holders) if later and later[0].settled else frozenset(),
            busy=[other.busy for other in later],
        )
        assignments.append(order.assign(turn, context))
        if holders := assignments[-1].holders:
            history.append(PastTurn(turn.starts, holders))
    return tuple(assignments)


def _groups(holders: Iterable[Participant]) -> frozenset[int]:
    return frozenset(holder.stakeholder for holder in holders)


@frozen(kw_only=True)
class _Around:
    """What is known about the other turns when one turn is planned."""

    served: list[Served]
    """The holders of all earlier turns, and of the later turns that are already assigned."""
    before: frozenset[int]
    """The stakeholder groups that hold the previous turn."""
    after: frozenset[int]
    """The stakeholder groups that hold the next turn, if it is already assigned."""
    busy: list[frozenset[int]]
    """For each later turn, the participants who have another role then."""


class _Pool:
    """The members of a stakeholder group, or of one region within it."""

    def __init__(self, members: Iterable[PoolMember]) -> None:
        self.joined = {member.number: member.since for member in members}
        self.numbers = frozenset(self.joined)
        self.since = min(self.joined.values())


class _Order:
    """The chooser of holders and backups.

    A rotation may have thousands of members, so each turn is planned with sets of participant numbers.
    """

    def __init__(self, people: Iterable[PoolMember], terms: Terms) -> None:
        self._terms = terms
        self._absent: list[PoolMember] = []
        by_group = defaultdict[int, defaultdict[str, list[PoolMember]]](lambda: defaultdict(list))
        for member in people:
            by_group[member.stakeholder][member.region].append(member)
            if member.away:
                self._absent.append(member)
        self._groups = {group: _Pool(chain(*regions.values())) for group, regions in by_group.items()}
        self._regions = {
            group: {region: _Pool(in_region) for region, in_region in regions.items()}
            for group, regions in by_group.items()
        }
        self._by_lot: dict[_Pool, list[int]] = {}

    def assign(self, turn: FutureTurn, around: _Around) -> Assignment:
        """Fill a turn's vacancies, and choose its backup."""
        holders = list(turn.holders) if turn.settled else []
        while len(holders) < self._terms.holders:
            available = self._able(turn, holders)
            next_holder = self._next(turn.starts, available, turn.busy, around, holders)
            if next_holder is None:
                break
            holders.append(next_holder)
        return Assignment(tuple(holders), self._deputy(turn, around, holders) if holders else 0)

    def _deputy(self, turn: FutureTurn, around: _Around, holders: Sequence[Participant]) -> int:
        """Choose a backup from a stakeholder group other than the holders', if several take part.

        An assigned turn keeps its backup for as long as they can serve.
        """
        available = self._able(turn, holders, without=_groups(holders) if len(self._groups) > 1 else ())
        if turn.settled and any(turn.deputy in numbers for numbers in available.values()):
            return turn.deputy
        backup = self._next(turn.starts, available, turn.busy | turn.backups, around, holders)
        return backup.number if backup else 0

    def _able(self, turn: FutureTurn, beside: Sequence[Participant], without: Collection[int] = ()) -> Able:
        """Return the members who can take the turn, apart from those already chosen."""
        away = {member.number for member in self._absent if member.away_until(turn.starts)}
        candidates = {group: pool.numbers for group, pool in self._groups.items() if group not in without}
        return _without(candidates, turn.barred | away | {holder.number for holder in beside})

    def _next(
        self,
        starts: datetime,
        able: Able,
        busy: frozenset[int],
        around: _Around,
        beside: Sequence[Participant],
    ) -> Participant | None:
        """Return the first available member in the order. Busy members are chosen only as a last resort."""
        able = _without(able, busy) or able
        if not able:
            return None
        served = [*around.served, *((starts, holder) for holder in beside)]
        group = self._group(able, around, _groups(beside), served)
        served_by_group = [(served_at, holder) for served_at, holder in served if holder.stakeholder == group]
        region = self._region(group, able[group], served_by_group)
        return Participant(self._person(group, region, able[group], served_by_group), group, region)

    def _group(self, able: Able, around: _Around, taken: frozenset[int], served: list[Served]) -> int:
        pools = self._groups
        weights = {group: len(pool.numbers) for group, pool in pools.items()}
        load_by_key = levels(
            {group: pool.since for group, pool in pools.items()},
            [(served_at, holder.stakeholder) for served_at, holder in served],
            weights if self._terms.share is Share.MEMBERS else {},
        )
        # Avoid the groups of this turn and its neighbours, and relax that step by step if too few groups are
        # available.
        avoid_options = taken | around.before | around.after, taken | around.before, taken, frozenset[int]()
        candidates: Sequence[int] = next(
            remaining
            for avoided in avoid_options
            if (remaining := [group for group in able if group not in avoided])
        )
        candidates = _least(candidates, lambda group: load_by_key[group][0])
        candidates = _least(candidates, lambda group: _next_chance_lost(able[group], around.busy))
        return _first(
            candidates,
            load_by_key.__getitem__,
            lambda group: self._lot(f"stakeholder {group}", pools[group].numbers),
        )

    def _region(self, group: int, able: frozenset[int], served: list[Served]) -> str:
        pools = self._regions[group]
        candidates = [region for region, pool in pools.items() if not able.isdisjoint(pool.numbers)]
        if len(candidates) == 1:
            return candidates[0]
        since = {region: pool.since for region, pool in pools.items()}
        load_by_key = levels(since, [(served_at, holder.region) for served_at, holder in served])
        return _first(
            candidates,
            load_by_key.__getitem__,
            lambda region: self._lot(f"region {region}", pools[region].numbers),
        )

    def _person(self, group: int, region: str, able: frozenset[int], served: list[Served]) -> int:
        pool = self._regions[group][region]
        if pool not in self._by_lot:
            self._by_lot[pool] = sorted(
                pool.numbers, key=lambda number: self._lot(f"participant {number}", (number,))
            )
        by_lot, have_served = self._by_lot[pool], {holder.number for _, holder in served}
        # Members who have never served have the lowest load, so a large pool needs no count.
        if first := next((number for number in by_lot if number in able and number not in have_served), 0):
            return first
        load_by_key = levels(
            self._groups[group].joined, [(served_at, holder.number) for served_at, holder in served]
        )
        return min((number for number in by_lot if number in able), key=load_by_key.__getitem__)

    def _lot(self, name: str, numbers: Collection[int]) -> tuple[int, bytes]:
        """Return a reproducible tie-break key: the best position of `numbers` in the draw, or a seeded hash."""
        for position, number in enumerate(self._terms.drawn):
            if number in numbers:
                return position, b""
        return len(self._terms.drawn), sha256(f"{self._terms.seed}|{name}".encode()).digest()


def _without(able: Able, numbers: frozenset[int]) -> Able:
    return {group: remaining for group, members in able.items() if (remaining := members - numbers)}


def _next_chance_lost(able: frozenset[int], busy: Sequence[frozenset[int]]) -> int:
    """Count the later turns before the first one at which all of these members are busy.

    The group that becomes busy first serves first. Otherwise the last group of a round could be left with
    two roles at once.
    """
    return next((position for position, busy_then in enumerate(busy) if able <= busy_then), len(busy))


def levels(
    since: Mapping[Key, datetime],
    served: Iterable[tuple[datetime, Key]],
    weights: Mapping[Key, int] | None = None,
) -> dict[Key, tuple[Fraction | int, datetime]]:
    """Compute how much each member, region or stakeholder group has served.

    Each starts at the lowest load that anyone had when it joined, so that newcomers do not have to catch up.

    Args:
        since: When each key joined the rotation.
        served: The start of each turn, paired with each key that held it.
        weights: If given, a turn adds 1/weight to a key's load instead of 1.

    Returns:
        For each key, its load and the start of its latest turn. The lowest pair is next.
    """
    last_served_at: dict[Key, datetime] = {}
    load: dict[Key, Fraction | int] = {}
    # The minimum is cached, because there may be thousands of members. None means stale.
    min_load: Fraction | int | None = 0
    events = [(time, False, key) for key, time in since.items()]
    events += [(time, True, key) for time, key in served if key in since]
    for time, is_turn, key in sorted(events, key=itemgetter(0, 1)):
        if not is_turn:
            load[key] = min_load = min(load.values()) if min_load is None else min_load
            continue
        last_served_at[key] = time
        if key in load:  # Turns from before a member rejoined add no load.
            # Fractions are slow, so they are used only with weights.
            load[key] += Fraction(1, weights[key]) if weights else 1
            min_load = None
    return {key: (load[key], last_served_at.get(key, _NEVER)) for key in since}


def _first(
    candidates: Sequence[Candidate], level: Callable[[Candidate], Any], lot: Callable[[Candidate], Any]
) -> Candidate:
    """Return the candidate with the lowest load. Lots are costly, so they are computed only for ties."""
    return _least(_least(candidates, level), lot)[0]


def _least(candidates: Sequence[Candidate], measure: Callable[[Candidate], Any]) -> Sequence[Candidate]:
    if len(candidates) == 1:
        return candidates
    measured = [measure(candidate) for candidate in candidates]
    best = min(measured)
    return [candidate for candidate, value in zip(candidates, measured, strict=True) if value == best]
