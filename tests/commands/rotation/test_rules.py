"""The rotation order stays fair when members are absent, join, leave or decline."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from itertools import pairwise
from typing import Any
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from commands.rotation.rules.confirmation import backup_asked, last_day
from commands.rotation.rules.order import Assignment, FutureTurn, PastTurn, Share, Terms, levels, plan
from storage.rotation.pools import Participant, PoolMember
from storage.rotation.turns import Turn

DAY, WEEK = timedelta(days=1), timedelta(weeks=1)
START = datetime(2026, 12, 1, 14, 0, tzinfo=UTC)
LONG_AGO = START - 100 * DAY
TURNS, LONG = 75, 260


def person(number: int, stakeholder: int, region: str = "", since: datetime = LONG_AGO) -> PoolMember:
    return PoolMember(number, f"member {number}", stakeholder, region, since)


def of_sizes(*sizes: int) -> list[PoolMember]:
    """Build a pool with one stakeholder group of each given size, numbered from 1."""
    groups = [group for group, size in enumerate(sizes, 1) for _ in range(size)]
    return [person(number, group) for number, group in enumerate(groups, 1)]


def held(people: list[PoolMember], terms: Terms, turns: int) -> list[PastTurn]:
    """Assign `count` weekly turns, each when it is due."""
    slots: list[PastTurn] = []
    for index in range(turns):
        (assigned,) = plan(people, terms, slots, [FutureTurn(starts=START + index * WEEK)])
        if assigned.holders:
            slots.append(PastTurn(START + index * WEEK, assigned.holders))
    return slots


def by_group(slots: list[PastTurn]) -> Counter[int]:
    return Counter(holder.stakeholder for slot in slots for holder in slot.holders)


def by_person(slots: list[PastTurn]) -> Counter[int]:
    return Counter(holder.number for slot in slots for holder in slot.holders)


sizes = st.lists(st.integers(1, 5), min_size=1, max_size=5)
seeds = st.text("0123456789abcdef", min_size=8, max_size=8)


# Long-term fairness


@settings(max_examples=10)
@given(sizes, seeds)
def test_shares_differ_by_one_turn_at_most_when_all_are_available(sizes: list[int], seed: str) -> None:
    people = of_sizes(*sizes)
    slots = held(people, Terms(seed=seed), TURNS)
    assert len(slots) == TURNS
    count: Counter[int] = Counter(dict.fromkeys(range(1, len(sizes) + 1), 0))
    for slot in slots:
        count[slot.holders[0].stakeholder] += 1
        assert max(count.values()) - min(count.values()) <= 1
    for before, after in pairwise(slots):
        assert len(sizes) == 1 or before.holders[0].stakeholder != after.holders[0].stakeholder
    turns_by_member = by_person(slots)
    for group in range(1, len(sizes) + 1):
        served = [turns_by_member[member.number] for member in people if member.stakeholder == group]
        assert max(served) - min(served) <= 1


@settings(max_examples=4)
@given(sizes, seeds, st.integers(2, 3))
def test_co_holders_come_from_different_stakeholder_groups(sizes: list[int], seed: str, holders: int) -> None:
    people = of_sizes(*sizes)
    slots = held(people, Terms(seed=seed, holders=holders), 100)
    for slot in slots:
        assert (
            len({holder.number for holder in slot.holders}) == len(slot.holders) == min(holders, len(people))
        )
        groups = {holder.stakeholder for holder in slot.holders}
        if len(sizes) >= holders:
            assert len(groups) == holders
    if len(sizes) >= holders:
        counts = by_group(slots).values()
        assert max(counts) - min(counts) <= 1


@settings(max_examples=3)
@given(sizes, seeds, st.data())
def test_nobody_is_starved_by_absences(sizes: list[int], seed: str, data: st.DataObject) -> None:
    """Only available members are chosen, stakeholder groups alternate, and every wait is bounded."""
    people = of_sizes(*sizes)
    spans = st.tuples(st.integers(0, LONG - 1), st.integers(1, 60))
    people = [
        member._replace(
            away=tuple((START + since * WEEK, START + (since + length) * WEEK) for since, length in away)
        )
        for member in people
        for away in [data.draw(st.lists(spans, max_size=3))]
    ]
    policy = Terms(seed=seed)
    slots: list[PastTurn] = []
    turns_waited: Counter[int] = Counter()
    for index in range(LONG):
        starts_at = START + index * WEEK
        able = {member.number for member in people if not any(a <= starts_at < b for a, b in member.away)}
        (assigned,) = plan(people, policy, slots, [FutureTurn(starts=starts_at)])
        assert bool(assigned.holders) == bool(able)
        if not assigned.holders:
            continue
        (holder,) = assigned.holders
        assert holder.number in able
        groups = {member.stakeholder for member in people if member.number in able}
        if slots and len(groups) > 1:
            assert holder.stakeholder != slots[-1].holders[0].stakeholder
        slots.append(PastTurn(starts_at, assigned.holders))
        for number in able:
            turns_waited[number] += 1
        turns_waited[holder.number] = 0
        # A member who returns from an absence has priority, for at most as many turns as they missed.
        assert max(turns_waited.values()) <= 200 + 4 * len(sizes) * max(sizes)


@settings(max_examples=10)
@given(sizes, seeds, st.data())
def test_the_same_values_give_the_same_rota(sizes: list[int], seed: str, data: st.DataObject) -> None:
    people = of_sizes(*sizes)
    shuffled = data.draw(st.permutations(people))
    assert held(people, Terms(seed=seed), 60) == held(shuffled, Terms(seed=seed), 60)


@settings(max_examples=4)
@given(st.lists(st.integers(1, 4), min_size=3, max_size=5), seeds, st.data())
def test_swaps_and_declines_even_out(sizes: list[int], seed: str, data: st.DataObject) -> None:
    """After enough uneventful turns, shares differ by at most one, between and within stakeholder groups.

    This needs three groups: with two, neither could catch up without serving twice in a row.
    """
    people, policy = of_sizes(*sizes), Terms(seed=seed)
    swaps = set(data.draw(st.lists(st.integers(0, TURNS - 1), max_size=60)))
    declines = set(data.draw(st.lists(st.integers(0, TURNS - 1), max_size=60)))
    slots: list[PastTurn] = []
    settled: tuple[Participant, ...] = ()
    for index in range(TURNS):
        starts_at = START + index * WEEK
        first = FutureTurn(starts=starts_at, holders=settled, settled=bool(settled))
        current, following = plan(people, policy, slots, [first, FutureTurn(starts=starts_at + WEEK)])
        if not settled and index in declines:
            barred = frozenset(member.number for member in current.holders)
            current, following = plan(
                people, policy, slots, [replace(first, barred=barred), FutureTurn(starts=starts_at + WEEK)]
            )
        holders, settled = current.holders, ()
        if index in swaps and index + 1 < TURNS and holders and following.holders:
            holders, settled = following.holders, holders
        if holders:
            slots.append(PastTurn(starts_at, holders))
    steady = held_on(people, policy, slots, 4 * len(people))
    counts = by_group(steady)
    assert max(counts.values()) - min(counts.values()) <= 1
    turns_by_member = by_person(steady)
    for group in counts:
        served = [turns_by_member[member.number] for member in people if member.stakeholder == group]
        assert max(served) - min(served) <= 1


def held_on(people: list[PoolMember], terms: Terms, slots: list[PastTurn], turns: int) -> list[PastTurn]:
    """Return the history extended by `count` uneventful weekly turns."""
    slots = list(slots)
    for _ in range(turns):
        starts_at = slots[-1].starts + WEEK
        (assigned,) = plan(people, terms, slots, [FutureTurn(starts=starts_at)])
        slots.append(PastTurn(starts_at, assigned.holders))
    return slots


# Shares


def test_by_members_a_group_of_one_serves_by_its_size() -> None:
    people = of_sizes(5, 4, 2, 1)
    count = by_group(held(people, Terms(seed="x", share=Share.MEMBERS), 120))
    assert count == {1: 50, 2: 40, 3: 20, 4: 10}


def test_by_members_no_group_serves_twice_running_either() -> None:
    slots = held(of_sizes(9, 1, 1), Terms(seed="x", share=Share.MEMBERS), 40)
    assert by_group(slots) == {1: 20, 2: 10, 3: 10}


def test_inside_a_group_regions_take_turns() -> None:
    people = [person(1, 1, region="Africa"), *(person(n, 1, region="Europe") for n in (2, 3))]
    count = by_person(held(people, Terms(seed="x"), 40))
    assert count == {1: 20, 2: 10, 3: 10}


# Newcomers


def test_who_comes_later_begins_level() -> None:
    slots = held(of_sizes(2, 2), Terms(seed="x"), 40)
    joined_at = slots[-1].starts + DAY
    people = [*of_sizes(2, 2), person(9, 1, since=joined_at), person(10, 3, since=joined_at)]
    later = held_on(people, Terms(seed="x"), slots, 30)[40:]
    count = by_group(later)
    assert max(count.values()) - min(count.values()) <= 1, "a new group does not make up for what was before"
    turns_by_member = by_person(later)
    assert max(turns_by_member[n] for n in (1, 2, 9)) - min(turns_by_member[n] for n in (1, 2, 9)) <= 1


def test_levels_begin_with_the_least_that_was_there() -> None:
    since = {"a": START, "b": START, "c": START + 10 * DAY}
    served = [(START + day * DAY, key) for day, key in enumerate("aab")]
    assert {key: int(load) for key, (load, _) in levels(since, served).items()} == {"a": 2, "b": 1, "c": 1}


# Availability


def test_who_is_away_is_not_chosen() -> None:
    people = [person(1, 1)._replace(away=((START, START + DAY),)), person(2, 1)]
    assert plan(people, Terms(seed="x"), [], [FutureTurn(starts=START)]) == (
        Assignment((Participant(2, 1),), 0),
    )


def test_nobody_can() -> None:
    people = [person(1, 1)._replace(away=((START, START + DAY),))]
    assert plan(people, Terms(), [], [FutureTurn(starts=START)]) == (Assignment((), 0),)


@settings(max_examples=4)
@given(st.lists(st.integers(1, 3), min_size=2, max_size=5), seeds, seeds)
def test_nobody_has_two_roles_at_once_and_both_stay_fair(sizes: list[int], one: str, two: str) -> None:
    """The second rotation is planned around the first, which is fixed several turns ahead."""
    people, ahead = of_sizes(*sizes), 6
    first = held(people, Terms(seed=one), 40 + ahead)
    second: list[PastTurn] = []
    for index in range(40):
        turns = [
            FutureTurn(starts=slot.starts, busy=frozenset(holder.number for holder in slot.holders))
            for slot in first[index : index + ahead]
        ]
        second.append(PastTurn(turns[0].starts, plan(people, Terms(seed=two), second, turns)[0].holders))
        assert first[index].holders[0].number != second[index].holders[0].number
        counts = by_group(second)
        assert max(counts.values()) - min(counts[group] for group in range(1, len(sizes) + 1)) <= 1


@settings(max_examples=25)
@given(seeds, st.integers(0, 2), st.integers(0, 2), st.integers(5, 40), st.integers(1, 8))
def test_a_year_with_an_absence_a_leaver_and_a_newcomer(
    seed: str, away: int, leaver: int, week: int, weeks: int
) -> None:
    people, slots, since = of_sizes(3, 3, 3), list[PastTurn](), START + week * WEEK
    departed = people[3 * leaver].number
    people = [
        member._replace(away=((since, since + weeks * WEEK),))
        if member.number == people[3 * away + 1].number
        else member
        for member in people
    ]
    for index in range(52):
        starts_at = START + index * WEEK
        if starts_at == since:
            people = [member for member in people if member.number != departed] + [
                person(99, 3 - away, since=starts_at)
            ]
        (assigned,) = plan(people, Terms(seed=seed), slots, [FutureTurn(starts=starts_at)])
        slots.append(PastTurn(starts_at, assigned.holders))
        counts = by_group(slots)
        assert max(counts.values()) - min(counts[group] for group in (1, 2, 3)) <= 1


# The days of a turn


@pytest.mark.parametrize(
    ("starts", "ends", "last"),
    [
        ((2026, 12, 7, 9), (2026, 12, 14, 9), (2026, 12, 13)),
        ((2026, 12, 7, 0), (2026, 12, 14, 0), (2026, 12, 13)),
        (
            (2027, 3, 22, 0),
            (2027, 3, 29, 0),
            (2027, 3, 28),
        ),  # The clocks go forward on the turn's last day.
        ((2026, 12, 7, 9), (2026, 12, 8, 9), (2026, 12, 7)),
        ((2026, 12, 7, 9), (2026, 12, 7, 15), (2026, 12, 7)),
    ],
)
def test_the_last_day_of_a_turn(
    starts: tuple[int, ...], ends: tuple[int, ...], last: tuple[int, int, int]
) -> None:
    paris = ZoneInfo("Europe/Paris")
    begins, over = datetime(*starts, tzinfo=paris), datetime(*ends, tzinfo=paris)  # type: ignore[arg-type, misc]
    days: dict[str, Any] = {"starts_at": begins, "ends_at": over, "timezone": "Europe/Paris"}
    assert last_day(Turn.model_construct(**days)).astimezone(paris).date() == date(*last)


@pytest.mark.parametrize(
    ("starts", "asked_on", "backup"),
    [
        ((10, 9), (3, 9), (8, 0)),
        ((7, 9), (1, 9), (4, 0)),  # Saturday moves to the Friday before.
        ((10, 9), (8, 15), (9, 15)),  # A holder who was asked late has a day to respond.
        ((7, 9), (4, 15), (7, 15)),  # The weekend is skipped, so the turn has already begun.
    ],
)
def test_when_the_backup_is_asked(
    starts: tuple[int, int], asked_on: tuple[int, int], backup: tuple[int, int]
) -> None:
    """Each pair is a day and an hour in December 2026."""
    begins, asked_at, expected = (
        datetime(2026, 12, day, hour, tzinfo=UTC) for day, hour in (starts, asked_on, backup)
    )
    assert backup_asked(begins, asked_at, "UTC") == expected


# Breaking ties


def test_the_lot_decides_what_is_equal_and_a_draw_goes_before_it() -> None:
    people = of_sizes(4)
    by_seed = {held(people, Terms(seed=str(n)), 1)[0].holders[0].number for n in range(40)}
    assert by_seed == {1, 2, 3, 4}
    drawn = held(people, Terms(seed="x", drawn=(3, 1, 4, 2)), 8)
    assert [slot.holders[0].number for slot in drawn] == [3, 1, 4, 2, 3, 1, 4, 2]


# Planning


def test_the_plan_leaves_what_is_settled_and_goes_round_it() -> None:
    people = of_sizes(1, 1, 1)
    fixed = FutureTurn(starts=START + WEEK, holders=(Participant(1, 1),), settled=True)
    planned = plan(
        people, Terms(seed="x"), [], [FutureTurn(starts=START), fixed, FutureTurn(starts=START + 2 * WEEK)]
    )
    assert planned[1].holders == (Participant(1, 1),)
    assert {planned[0].holders[0].number, planned[2].holders[0].number} == {2, 3}


def test_a_settled_turn_that_lost_its_holder_gets_another_one() -> None:
    people = of_sizes(2, 1)
    (assigned,) = plan(people, Terms(), [], [FutureTurn(starts=START, barred=frozenset({1}), settled=True)])
    assert [holder.number in (2, 3) for holder in assigned.holders] == [True]


def test_the_deputy_is_of_another_stakeholder_group_if_there_is_one() -> None:
    for assigned in plan(
        of_sizes(3, 1), Terms(seed="x"), [], [FutureTurn(starts=START + n * WEEK) for n in range(6)]
    ):
        groups = {1: 1, 2: 1, 3: 1, 4: 2}
        assert groups[assigned.deputy] != assigned.holders[0].stakeholder
    (alone,) = plan(of_sizes(3), Terms(), [], [FutureTurn(starts=START)])
    assert alone.deputy in {1, 2, 3} - {alone.holders[0].number}


def test_a_deputy_who_was_named_stays() -> None:
    people = of_sizes(1, 1, 1)
    for backup in (2, 3):
        turn = FutureTurn(starts=START, holders=(Participant(1, 1),), settled=True, deputy=backup)
        assert plan(people, Terms(seed="x"), [], [turn])[0].deputy == backup


def test_the_deputy_has_no_other_role_while_somebody_else_is_free() -> None:
    turn = FutureTurn(
        starts=START, holders=(Participant(1, 1),), busy=frozenset({2}), backups=frozenset({3}), settled=True
    )
    for people, backup in ((of_sizes(1, 1, 1, 1), 4), (of_sizes(1, 1), 2)):
        assert plan(people, Terms(), [], [turn])[0].deputy == backup


def test_nobody_is_their_own_deputy() -> None:
    """The backup has taken over the turn, in a pool with a single stakeholder group."""
    turn = FutureTurn(
        starts=START, holders=(Participant(2, 1),), barred=frozenset({1}), settled=True, deputy=2
    )
    assert plan(of_sizes(3), Terms(), [], [turn])[0].deputy == 3
