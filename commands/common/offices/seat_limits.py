"""Seat limits of stakeholder groups, regions and organisations.

`list_shortages` decides whether there is room for people, wherever a limit applies: joining, imports,
elections, vacancies and rotation turns.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from typing import NamedTuple

from bot.errors import CommandError
from bot.i18n import LazyText, Plural, StakeholderName, Text, TextArg, join_and
from storage.db.normalize import make_confusable_skeleton, normalize_name, strip_legal_suffixes
from storage.members.memberships import Member
from storage.offices.seat_limits import (
    SeatHolder,
    SeatLimit,
    SeatLimitKind,
    get_seat_holders,
    list_seat_limits,
)
from storage.session import UnitOfWork


class SeatShortage(NamedTuple):
    """A stakeholder group, region or organisation that has too few free seats for its applicants."""

    kind: SeatLimitKind
    name: str
    max_seats: int
    held_seats: int
    applicant_indexes: list[int]

    @property
    def free_seats(self) -> int:
        """How many of the applicants can have a seat."""
        return max(0, self.max_seats - self.held_seats)

    @property
    def wanted_seats(self) -> int:
        """How many seats it would hold with all of its applicants."""
        return self.held_seats + len(self.applicant_indexes)


def _get_seat_key(limit: SeatLimit, holder: SeatHolder) -> str:
    """Return a key that is equal for people who share a limit's seats, or "" if it does not apply."""
    match limit.kind:
        case SeatLimitKind.STAKEHOLDER_GROUP:
            return limit.name if holder.stakeholder_id == limit.stakeholder_id else ""
        case SeatLimitKind.REGION:
            return limit.name if normalize_name(holder.region) == normalize_name(limit.name) else ""
        case SeatLimitKind.ORGANIZATION:
            return make_confusable_skeleton(strip_legal_suffixes(holder.affiliation))


def _list_shortages_under(
    limit: SeatLimit, holders: Sequence[SeatHolder], applicants: Sequence[SeatHolder], total_seats: int | None
) -> list[SeatShortage]:
    max_seats = limit.count_seats(len(holders) + len(applicants) if total_seats is None else total_seats)
    held = Counter(_get_seat_key(limit, holder) for holder in holders)
    indexes_by_key = defaultdict[str, list[int]](list)
    for index, applicant in enumerate(applicants):
        indexes_by_key[_get_seat_key(limit, applicant)].append(index)
    return [
        SeatShortage(limit.kind, limit.name or applicants[indexes[0]].affiliation, max_seats, held[key], indexes)
        for key, indexes in indexes_by_key.items()
        if key and held[key] + len(indexes) > max_seats
    ]


def list_shortages(
    limits: Iterable[SeatLimit],
    holders: Sequence[SeatHolder],
    applicants: Sequence[SeatHolder],
    total_seats: int | None = None,
) -> list[SeatShortage]:
    """List where seating all the applicants would exceed a limit. There is room if the list is empty.

    Args:
        limits: The limits that apply.
        holders: The people who keep their seats, even if they already exceed the limit.
        applicants: The people who want a seat.
        total_seats: The base of a percentage. It defaults to the number of holders and applicants.
    """
    return [shortage for limit in limits for shortage in _list_shortages_under(limit, holders, applicants, total_seats)]


def require_free_seats(
    tx: UnitOfWork, group_id: int, now: datetime, voters: Iterable[tuple[Member | None, SeatHolder]]
) -> None:
    """Check that adding voters, or moving them to another stakeholder group, exceeds no limit at `now`.

    Raises:
        CommandError: There is no room for them.
    """
    for reason in explain_missing_seats(tx, group_id, now, dict(enumerate(voters))).values():
        raise CommandError(reason)


def explain_missing_seats(
    tx: UnitOfWork, group_id: int, now: datetime, voters: Mapping[int, tuple[Member | None, SeatHolder]]
) -> dict[int, LazyText]:
    """Fill the seats that are free at `now` in order, and return why each remaining voter has none, by their key.

    `voters` has the current membership, if any, and the new details of each person who is to vote. A voter's new
    region or employer is a fact, and is never refused.
    """
    if not (limits := list_seat_limits(tx, group_id)):
        return {}
    holders = get_seat_holders(tx, group_id, now)
    total_seats = len(holders)
    applicants = {}
    for key, (member, wanted) in voters.items():
        if member is None or member.id not in holders:
            applicants[key] = wanted
            total_seats += 1
        elif wanted.stakeholder_id == member.stakeholder_id:
            holders[member.id] = wanted
        else:
            holders[member.id] = wanted._replace(stakeholder_id=None)
            applicants[key] = SeatHolder(wanted.stakeholder_id)
    shortages_by_index = defaultdict[int, list[SeatShortage]](list)
    for shortage in list_shortages(limits, [*holders.values()], [*applicants.values()], total_seats):
        for index in shortage.applicant_indexes:
            shortages_by_index[index].append(shortage)
    filled = Counter[tuple[SeatLimitKind, str]]()
    reasons = {}
    for index, key in enumerate(applicants):
        shortages = shortages_by_index[index]
        if full := [shortage for shortage in shortages if filled[shortage.kind, shortage.name] >= shortage.free_seats]:
            reasons[key] = _format_shortage(full[0])
        else:
            filled.update((shortage.kind, shortage.name) for shortage in shortages)
    return reasons


def _format_shortage(shortage: SeatShortage) -> LazyText:
    return Plural(
        "{stakeholder} is limited to {n} seat, but this change would bring its total to"
        " {requested}. A coordinator can raise the limit.",
        "{stakeholder} is limited to {n} seats, but this change would bring its total to"
        " {requested}. A coordinator can raise the limit.",
        n=shortage.max_seats,
        stakeholder=format_name(shortage),
        requested=shortage.wanted_seats,
    )


def list_candidate_shortages(
    tx: UnitOfWork, group_id: int, now: datetime, candidates: Sequence[Member | None], seats: int
) -> list[SeatShortage]:
    """List the group's limits that leave too few seats at `now` for the candidates for a number of `seats`.

    A candidate who has a seat already, or is given as None, needs none.
    """
    if not (limits := list_seat_limits(tx, group_id)):
        return []
    holders = get_seat_holders(tx, group_id, now)
    new = {
        index: SeatHolder.from_member(member)
        for index, member in enumerate(candidates)
        if member is not None and member.id not in holders
    }
    applicants = [new.get(index, SeatHolder()) for index in range(len(candidates))]
    return list_shortages(limits, [*holders.values()], applicants, len(holders) + min(seats, len(new)))


def list_vacancies(tx: UnitOfWork, group_id: int, now: datetime) -> list[tuple[SeatLimit, int]]:
    """List the stakeholder groups and regions that have vacant seats, with their number. A share creates none."""
    limits = [limit for limit in list_seat_limits(tx, group_id) if limit.name and not limit.is_percentage]
    holders = get_seat_holders(tx, group_id, now).values() if limits else ()
    return [
        (limit, vacant)
        for limit in limits
        if (vacant := limit.count_seats(0) - sum(bool(_get_seat_key(limit, holder)) for holder in holders)) > 0
    ]


def describe_vacancies(tx: UnitOfWork, group_id: int, now: datetime) -> list[LazyText]:
    """Describe the vacant seats. One person can fill a seat of each kind, so each kind has its own sentence."""
    vacancies = list_vacancies(tx, group_id, now)
    by_kind = ([vacancy for vacancy in vacancies if vacancy[0].kind is kind] for kind in SeatLimitKind)
    return [_format_vacancies(of_kind) for of_kind in by_kind if of_kind]


def _format_vacancies(vacancies: Sequence[tuple[SeatLimit, int]]) -> LazyText:
    total = sum(n for _, n in vacancies)
    where = format_name(vacancies[0][0])
    if total == 1:
        return Text("One seat is vacant: {vacancies}.", vacancies=where)
    if len(vacancies) > 1:
        where = join_and(*(Text("{option} {n}", option=format_name(limit), n=n) for limit, n in vacancies))
    return Plural("{n} seat is vacant: {vacancies}.", "{n} seats are vacant: {vacancies}.", n=total, vacancies=where)


def format_name(limited: SeatLimit | SeatShortage) -> TextArg:
    """Format the name of what is limited. The usual stakeholder groups are translated."""
    return StakeholderName(limited.name) if limited.kind is SeatLimitKind.STAKEHOLDER_GROUP else limited.name
