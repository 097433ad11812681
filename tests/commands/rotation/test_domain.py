"""The rotation order stays fair when members are absent, join, leave or decline."""

from collections import Counter
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from itertools import pairwise
from random import Random  # noqa: TID251 - the plans are seeded
from zoneinfo import ZoneInfo

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from bot.dates.recurrence import parse_recurrence
from bot.dates.series import DayRange, Series
from bot.ids import ParticipantNumber
from commands.rotation.domain.order.forecast import estimate_turns_before
from commands.rotation.domain.order.inputs import FutureTurn, HolderChanges, OrderOptions, PastTurn
from commands.rotation.domain.order.planner import PlannedAssignment, plan_turns
from commands.rotation.domain.schedule import TurnPeriod, TurnSchedule
from storage.rotation.pools import PoolMember, TurnHolder
from storage.rotation.rotations import TurnSharingRule

DAY, WEEK = timedelta(days=1), timedelta(weeks=1)
START = datetime(2026, 12, 1, 14, 0, tzinfo=UTC)
TURN_COUNT, LONG_TURN_COUNT = 75, 260


def make_member(number: int, stakeholder: int, region: str = "") -> PoolMember:
    return PoolMember(ParticipantNumber(number), f"member {number}", stakeholder, region)


def make_pool(*sizes: int) -> list[PoolMember]:
    """Build a pool with one stakeholder group of each given size, numbered from 1."""
    groups = [group for group, size in enumerate(sizes, 1) for _ in range(size)]
    return [make_member(ParticipantNumber(number), group) for number, group in enumerate(groups, 1)]


def simulate_turns(people: list[PoolMember], policy: OrderOptions, count: int) -> list[PastTurn]:
    """Assign `count` weekly turns, each when it is due."""
    slots: list[PastTurn] = []
    for index in range(count):
        (assigned,) = plan_turns(people, policy, slots, [FutureTurn(starts_at=START + index * WEEK)])
        if assigned.holders:
            slots.append(PastTurn(START + index * WEEK, assigned.holders))
    return slots


def count_by_stakeholder(slots: list[PastTurn]) -> Counter[int | None]:
    return Counter(holder.stakeholder_id for slot in slots for holder in slot.holders)


def count_by_member(slots: list[PastTurn]) -> Counter[int]:
    return Counter(holder.participant_number for slot in slots for holder in slot.holders)


GROUP_SIZES = st.lists(st.integers(1, 5), min_size=1, max_size=5)
SEEDS = st.text("0123456789abcdef", min_size=8, max_size=8)


# Long-term fairness


@settings(max_examples=10)
@given(GROUP_SIZES, SEEDS)
def test_shares_differ_by_at_most_one_turn_when_all_are_available(sizes: list[int], seed: str) -> None:
    people = make_pool(*sizes)
    slots = simulate_turns(people, OrderOptions(tiebreak_seed=seed), TURN_COUNT)
    assert len(slots) == TURN_COUNT
    count: Counter[int | None] = Counter(dict.fromkeys(range(1, len(sizes) + 1), 0))
    for slot in slots:
        count[slot.holders[0].stakeholder_id] += 1
        assert max(count.values()) - min(count.values()) <= 1
    for before, after in pairwise(slots):
        assert len(sizes) == 1 or before.holders[0].stakeholder_id != after.holders[0].stakeholder_id
    turns_by_member = count_by_member(slots)
    for group in range(1, len(sizes) + 1):
        served = [turns_by_member[member.participant_number] for member in people if member.stakeholder_id == group]
        assert max(served) - min(served) <= 1


@settings(max_examples=4)
@given(GROUP_SIZES, SEEDS, st.integers(2, 3))
def test_co_holders_come_from_different_stakeholder_groups(sizes: list[int], seed: str, holders: int) -> None:
    people = make_pool(*sizes)
    slots = simulate_turns(people, OrderOptions(tiebreak_seed=seed, holders_per_turn=holders), 100)
    for slot in slots:
        assert (
            len({holder.participant_number for holder in slot.holders})
            == len(slot.holders)
            == min(holders, len(people))
        )
        groups = {holder.stakeholder_id for holder in slot.holders}
        if len(sizes) >= holders:
            assert len(groups) == holders
    if len(sizes) >= holders:
        counts = count_by_stakeholder(slots).values()
        assert max(counts) - min(counts) <= 1


@settings(max_examples=3)
@given(GROUP_SIZES, SEEDS, st.data())
def test_absences_starve_nobody(sizes: list[int], seed: str, data: st.DataObject) -> None:
    """Only available members are chosen, stakeholder groups alternate, and every wait is bounded."""
    people = make_pool(*sizes)
    spans = st.tuples(st.integers(0, LONG_TURN_COUNT - 1), st.integers(1, 60))
    people = [
        member._replace(
            absences=tuple((START + since * WEEK, START + (since + length) * WEEK) for since, length in away)
        )
        for member in people
        for away in [data.draw(st.lists(spans, max_size=3))]
    ]
    policy = OrderOptions(tiebreak_seed=seed)
    slots: list[PastTurn] = []
    turns_waited: Counter[int] = Counter()
    for index in range(LONG_TURN_COUNT):
        starts_at = START + index * WEEK
        able = {
            member.participant_number for member in people if not any(a <= starts_at < b for a, b in member.absences)
        }
        (assigned,) = plan_turns(people, policy, slots, [FutureTurn(starts_at=starts_at)])
        assert bool(assigned.holders) == bool(able)
        if not assigned.holders:
            continue
        (holder,) = assigned.holders
        assert holder.participant_number in able
        groups = {member.stakeholder_id for member in people if member.participant_number in able}
        if slots and len(groups) > 1:
            assert holder.stakeholder_id != slots[-1].holders[0].stakeholder_id
        slots.append(PastTurn(starts_at, assigned.holders))
        for number in able:
            turns_waited[number] += 1
        turns_waited[holder.participant_number] = 0
        # A member who returns from an absence goes first, but only once.
        assert max(turns_waited.values()) <= 4 * len(sizes) * max(sizes)


@settings(max_examples=10)
@given(GROUP_SIZES, SEEDS, st.data())
def test_order_does_not_depend_on_the_order_of_the_pool(sizes: list[int], seed: str, data: st.DataObject) -> None:
    people = make_pool(*sizes)
    shuffled = data.draw(st.permutations(people))
    assert simulate_turns(people, OrderOptions(tiebreak_seed=seed), 60) == simulate_turns(
        shuffled, OrderOptions(tiebreak_seed=seed), 60
    )


@settings(max_examples=4)
@given(st.lists(st.integers(1, 4), min_size=3, max_size=5), SEEDS, st.data())
def test_rounds_resume_after_swaps_and_declines(sizes: list[int], seed: str, data: st.DataObject) -> None:
    """In the uneventful turns that follow, shares differ by at most one, between and within stakeholder groups."""
    people, policy = make_pool(*sizes), OrderOptions(tiebreak_seed=seed)
    swaps = set(data.draw(st.lists(st.integers(0, TURN_COUNT - 1), max_size=60)))
    declines = set(data.draw(st.lists(st.integers(0, TURN_COUNT - 1), max_size=60)))
    slots: list[PastTurn] = []
    settled: tuple[TurnHolder, ...] = ()
    for index in range(TURN_COUNT):
        starts_at = START + index * WEEK
        first = FutureTurn(starts_at=starts_at, holders=settled, is_assigned=bool(settled))
        current, following = plan_turns(people, policy, slots, [first, FutureTurn(starts_at=starts_at + WEEK)])
        if not settled and index in declines:
            barred = frozenset(member.participant_number for member in current.holders)
            current, following = plan_turns(
                people,
                policy,
                slots,
                [replace(first, excluded_participant_numbers=barred), FutureTurn(starts_at=starts_at + WEEK)],
            )
        holders, settled = current.holders, ()
        if index in swaps and index + 1 < TURN_COUNT and holders and following.holders:
            holders, settled = following.holders, holders
        if holders:
            slots.append(PastTurn(starts_at, holders))
    steady = continue_turns(people, policy, slots, 4 * len(people))[len(slots) :]
    counts = count_by_stakeholder(steady)
    assert max(counts.values()) - min(counts.values()) <= 1
    turns_by_member = count_by_member(steady)
    for group in counts:
        served = [turns_by_member[member.participant_number] for member in people if member.stakeholder_id == group]
        assert max(served) - min(served) <= 1


def continue_turns(people: list[PoolMember], policy: OrderOptions, slots: list[PastTurn], count: int) -> list[PastTurn]:
    """Return the history extended by `count` uneventful weekly turns."""
    slots = list(slots)
    for _ in range(count):
        starts_at = slots[-1].starts_at + WEEK
        (assigned,) = plan_turns(people, policy, slots, [FutureTurn(starts_at=starts_at)])
        slots.append(PastTurn(starts_at, assigned.holders))
    return slots


# Shares


def test_proportional_shares_follow_stakeholder_group_sizes() -> None:
    people = make_pool(5, 4, 2, 1)
    count = count_by_stakeholder(
        simulate_turns(people, OrderOptions(tiebreak_seed="x", sharing_rule=TurnSharingRule.BY_MEMBER_COUNT), 120)
    )
    assert count == {1: 50, 2: 40, 3: 20, 4: 10}


def test_proportional_shares_never_give_a_group_consecutive_turns() -> None:
    slots = simulate_turns(
        make_pool(9, 1, 1), OrderOptions(tiebreak_seed="x", sharing_rule=TurnSharingRule.BY_MEMBER_COUNT), 40
    )
    assert count_by_stakeholder(slots) == {1: 20, 2: 10, 3: 10}


def test_regions_alternate_within_a_stakeholder_group() -> None:
    people = [
        make_member(ParticipantNumber(1), 1, region="Africa"),
        *(make_member(n, 1, region="Europe") for n in (2, 3)),
    ]
    count = count_by_member(simulate_turns(people, OrderOptions(tiebreak_seed="x"), 40))
    assert count == {1: 20, 2: 10, 3: 10}


@settings(max_examples=15)
@given(GROUP_SIZES, SEEDS, st.data())
def test_regions_change_no_turn_until_a_whole_group_has_stated_them(
    sizes: list[int], seed: str, data: st.DataObject
) -> None:
    people = make_pool(*sizes)
    silent = {member.stakeholder_id: member for member in people}.values()
    regions = st.sampled_from(["Africa", "Asia", ""])
    stated = [member if member in silent else member._replace(region=data.draw(regions)) for member in people]
    options = OrderOptions(tiebreak_seed=seed)

    def foresee(pool: list[PoolMember]) -> tuple[list[int], list[int]]:
        holders: list[int] = [slot.holders[0].participant_number for slot in simulate_turns(pool, options, 30)]
        return holders, [estimate_turns_before(pool, options, [], member) for member in pool]

    assert foresee(stated) == foresee(people)


def test_regions_alternate_although_another_stakeholder_group_has_stated_none() -> None:
    people = [make_member(1, 1, "Africa"), make_member(2, 1, "Europe"), make_member(3, 1, "Europe"), make_member(4, 2)]
    assert count_by_member(simulate_turns(people, OrderOptions(), 16)) == {1: 4, 2: 2, 3: 2, 4: 8}


# Newcomers


def test_newcomers_do_not_catch_up_on_past_turns() -> None:
    slots = simulate_turns(make_pool(2, 2), OrderOptions(tiebreak_seed="x"), 40)
    people = [*make_pool(2, 2), make_member(ParticipantNumber(9), 1), make_member(10, 3)]
    later = continue_turns(people, OrderOptions(tiebreak_seed="x"), slots, 30)[40:]
    count = count_by_stakeholder(later)
    assert max(count.values()) - min(count.values()) <= 1, "a new group does not make up for what was before"
    turns_by_member = count_by_member(later)
    assert max(turns_by_member[n] for n in (1, 2, 9)) - min(turns_by_member[n] for n in (1, 2, 9)) <= 1


@pytest.mark.parametrize("sizes", [(1, 1, 1), (3,)])
def test_member_does_not_make_up_for_a_long_absence(sizes: tuple[int, ...]) -> None:
    absent, *others = make_pool(*sizes)
    absent = absent._replace(absences=((START, START + 10 * WEEK),))
    slots = simulate_turns([absent, *others], OrderOptions(), 16)
    assert [index for index, slot in enumerate(slots) if slot.holders[0].participant_number == 1] == [10, 13]


@given(GROUP_SIZES, SEEDS, st.sets(st.integers(0, 11)))
@settings(max_examples=25)
def test_accepting_planned_turns_changes_no_holder(sizes: list[int], seed: str, accepted: set[int]) -> None:
    people = make_pool(*sizes)
    options = OrderOptions(tiebreak_seed=seed)
    turns = [FutureTurn(starts_at=START + index * WEEK) for index in range(12)]
    holders = [assigned.holders for assigned in plan_turns(people, options, [], turns)]
    for index in accepted:
        turns[index] = replace(turns[index], holders=holders[index], is_assigned=True)
    assert [assigned.holders for assigned in plan_turns(people, options, [], turns)] == holders


def test_second_holder_keeps_a_turn_although_the_first_holders_region_is_due_again() -> None:
    people = [member._replace(region=region) for member, region in zip(make_pool(4), "aabb", strict=True)]
    first, _, second, earlier = (member.as_turn_holder for member in people)
    past = [PastTurn(START - WEEK, (earlier,))]
    turn = FutureTurn(starts_at=START, holders=(first, second), shown_holders=(first, second))
    (assigned,) = plan_turns(people, OrderOptions(holders_per_turn=2), past, [turn])
    assert assigned.holders == (first, second)


def test_third_holder_keeps_a_turn_although_the_first_holders_group_is_due_again() -> None:
    people = make_pool(2, 2)
    shown = tuple(member.as_turn_holder for member in people[1:])
    turn = FutureTurn(starts_at=START, holders=shown, shown_holders=shown)
    (assigned,) = plan_turns(people, OrderOptions(holders_per_turn=3), [], [turn])
    assert assigned.holders == shown


def test_third_holder_keeps_a_turn_when_the_first_holder_leaves() -> None:
    first, *colleagues, second, third = make_pool(3, 2)
    shown = tuple(member.as_turn_holder for member in (first, second, third))
    turn = FutureTurn(starts_at=START, holders=shown, shown_holders=shown)
    (assigned,) = plan_turns([*colleagues, second, third], OrderOptions(holders_per_turn=3), [], [turn])
    assert assigned.holders[1:] == shown[1:]


def make_shown_turns(people: list[PoolMember]) -> list[FutureTurn]:
    """Build weekly turns for which the given people are shown, one after the other."""
    shown = [(member.as_turn_holder,) for member in people]
    return [
        FutureTurn(starts_at=START + week * WEEK, holders=holders, shown_holders=holders)
        for week, holders in enumerate(shown)
    ]


@pytest.mark.parametrize("regions", ["aaaa", "abcd"])
@pytest.mark.parametrize("has_accepted", [False, True])
def test_departure_gives_nobody_two_turns_in_a_row(regions: str, *, has_accepted: bool) -> None:
    people = [member._replace(region=region) for member, region in zip(make_pool(4), regions, strict=True)]
    turns = make_shown_turns(people * 2)
    turns[3] = replace(turns[3], is_assigned=has_accepted)
    for seed in "abcdef":
        plan = plan_turns(people[1:], OrderOptions(tiebreak_seed=seed), [], turns)
        assert all(first.holders != second.holders for first, second in pairwise(plan))


@pytest.mark.parametrize("size", [2, 3, 4])
def test_skipped_week_gives_nobody_two_turns_in_a_row(size: int) -> None:
    people = make_pool(size)
    turns = make_shown_turns(people * 3)
    del turns[1]
    plan = plan_turns(people, OrderOptions(), [], turns)
    assert all(first.holders != second.holders for first, second in pairwise(plan))


def make_disturbed_plan(random: Random) -> tuple[list[PoolMember], OrderOptions, list[FutureTurn]]:
    """Build a rotation of any kind, with absences, in which some turns are fixed and anybody is shown."""
    group_count = random.randint(1, 4)
    sizes = random.choices((1, 1, 2, 4), k=group_count) if group_count > 1 else [random.randint(2, 7)]
    people = [
        member._replace(region=random.choice("ab"), absences=((since, since + random.randrange(4) * WEEK),))
        for member in make_pool(*sizes)
        for since in [START + random.randrange(8) * WEEK]
    ]
    random.shuffle(people)
    options = random.choice(
        (
            OrderOptions(),
            OrderOptions(sharing_rule=TurnSharingRule.BY_MEMBER_COUNT),
            OrderOptions(listed_numbers=tuple(member.participant_number for member in people)),
            OrderOptions(listed_groups=tuple(dict.fromkeys(member.stakeholder_id for member in people))),
        )
    )
    options = replace(options, holders_per_turn=random.randint(1, min(3, len(people))))
    turns = []
    for week in range(8):
        holders, others = (
            tuple(member.as_turn_holder for member in random.sample(people, options.holders_per_turn)) for _ in range(2)
        )
        turn = FutureTurn(starts_at=START + week * WEEK, holders=holders, shown_holders=holders, needs_backup=False)
        fixed = replace(turn, is_assigned=True, changes=HolderChanges(random.choice(((), others))))
        turns.append(fixed if random.random() < 0.3 else turn)
    return people, options, turns


@pytest.mark.seeds(1, fuzz=10)
def test_shown_plan_outlasts_time_acceptances_and_other_rotations(seed: int) -> None:
    random = Random(seed)
    for _ in range(1000):
        people, options, turns = make_disturbed_plan(random)
        shown = [assigned.holders for assigned in plan_turns(people, options, [], turns)]
        turns = [
            replace(
                turn,
                holders=holders,
                shown_holders=holders,
                is_assigned=turn.is_assigned or random.random() < 0.3,
                busy_participant_numbers=frozenset({random.choice(people).participant_number}),
            )
            for turn, holders in zip(turns, shown, strict=True)
        ]
        weeks = random.randrange(3)
        past = [PastTurn(turn.starts_at, turn.holders, turn.changes) for turn in turns[:weeks] if turn.holders]
        assert [assigned.holders for assigned in plan_turns(people, options, past, turns[weeks:])] == shown[weeks:]


# Availability


def test_absent_member_is_not_chosen() -> None:
    people = [make_member(ParticipantNumber(1), 1)._replace(absences=((START, START + DAY),)), make_member(2, 1)]
    assert plan_turns(people, OrderOptions(tiebreak_seed="x"), [], [FutureTurn(starts_at=START)]) == (
        PlannedAssignment((TurnHolder(ParticipantNumber(2), 1),), None),
    )


def test_turn_is_unassigned_if_nobody_is_available() -> None:
    people = [make_member(ParticipantNumber(1), 1)._replace(absences=((START, START + DAY),))]
    assert plan_turns(people, OrderOptions(), [], [FutureTurn(starts_at=START)]) == (PlannedAssignment((), None),)


@settings(max_examples=4)
@given(st.lists(st.integers(1, 3), min_size=2, max_size=5), SEEDS, SEEDS)
@example([2, 3], "00000000", "00001000")
def test_undisturbed_rotations_among_stakeholder_groups_avoid_double_roles_and_stay_fair(
    sizes: list[int], first_seed: str, second_seed: str
) -> None:
    """The second rotation is planned around the first, which is fixed several turns ahead."""
    people, ahead = make_pool(*sizes), 6
    first = simulate_turns(people, OrderOptions(tiebreak_seed=first_seed), 40 + ahead)
    second: list[PastTurn] = []
    for index in range(40):
        turns = [
            FutureTurn(
                starts_at=slot.starts_at,
                busy_participant_numbers=frozenset(holder.participant_number for holder in slot.holders),
            )
            for slot in first[index : index + ahead]
        ]
        second.append(
            PastTurn(
                turns[0].starts_at,
                plan_turns(people, OrderOptions(tiebreak_seed=second_seed), second, turns)[0].holders,
            )
        )
        (holder,) = second[index].holders
        if holder == first[index].holders[0]:  # The round among colleagues comes first, if only one is still due.
            served = Counter(turn.holders[0].participant_number for turn in second[:index])
            own_group = {each.participant_number for each in people if each.stakeholder_id == holder.stakeholder_id}
            colleagues = own_group - {holder.participant_number}
            assert colleagues
            assert all(served[colleague] > served[holder.participant_number] for colleague in colleagues)
        counts = count_by_stakeholder(second)
        assert max(counts.values()) - min(counts[group] for group in range(1, len(sizes) + 1)) <= 1


@settings(max_examples=25)
@given(SEEDS, st.integers(0, 2), st.integers(0, 2), st.integers(5, 40), st.integers(1, 8))
def test_shares_stay_fair_over_a_year_with_an_absence_a_departure_and_a_newcomer(
    seed: str, away: int, leaver: int, week: int, weeks: int
) -> None:
    people, slots, since = make_pool(3, 3, 3), list[PastTurn](), START + week * WEEK
    departed = people[3 * leaver].participant_number
    people = [
        member._replace(absences=((since, since + weeks * WEEK),))
        if member.participant_number == people[3 * away + 1].participant_number
        else member
        for member in people
    ]
    for index in range(52):
        starts_at = START + index * WEEK
        if starts_at == since:
            people = [member for member in people if member.participant_number != departed] + [
                make_member(ParticipantNumber(99), 3 - away)
            ]
        (assigned,) = plan_turns(people, OrderOptions(tiebreak_seed=seed), slots, [FutureTurn(starts_at=starts_at)])
        slots.append(PastTurn(starts_at, assigned.holders))
        counts = count_by_stakeholder(slots)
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
def test_last_day_of_a_turn_is_the_day_before_the_next_starts(
    starts: tuple[int, ...], ends: tuple[int, ...], last: tuple[int, int, int]
) -> None:
    paris = ZoneInfo("Europe/Paris")
    begins, over = datetime(*starts, tzinfo=paris), datetime(*ends, tzinfo=paris)  # type: ignore[arg-type, misc]
    assert TurnPeriod(begins, over).get_last_day("Europe/Paris").astimezone(paris).date() == date(*last)


# Breaking ties


def test_seed_breaks_ties() -> None:
    people = make_pool(4)
    by_seed = {
        simulate_turns(people, OrderOptions(tiebreak_seed=str(n)), 1)[0].holders[0].participant_number
        for n in range(40)
    }
    assert by_seed == {1, 2, 3, 4}


# Planning


def test_plan_keeps_settled_turns_and_works_around_them() -> None:
    people = make_pool(1, 1, 1)
    fixed = FutureTurn(starts_at=START + WEEK, holders=(TurnHolder(ParticipantNumber(1), 1),), is_assigned=True)
    planned = plan_turns(
        people,
        OrderOptions(tiebreak_seed="x"),
        [],
        [FutureTurn(starts_at=START), fixed, FutureTurn(starts_at=START + 2 * WEEK)],
    )
    assert planned[1].holders == (TurnHolder(ParticipantNumber(1), 1),)
    assert {planned[0].holders[0].participant_number, planned[2].holders[0].participant_number} == {2, 3}


def test_settled_turn_without_a_holder_is_reassigned() -> None:
    people = make_pool(2, 1)
    (assigned,) = plan_turns(
        people,
        OrderOptions(),
        [],
        [FutureTurn(starts_at=START, excluded_participant_numbers=frozenset({ParticipantNumber(1)}), is_assigned=True)],
    )
    assert [holder.participant_number in (2, 3) for holder in assigned.holders] == [True]


def test_backup_comes_from_another_stakeholder_group_if_possible() -> None:
    for assigned in plan_turns(
        make_pool(3, 1),
        OrderOptions(tiebreak_seed="x"),
        [],
        [FutureTurn(starts_at=START + n * WEEK) for n in range(6)],
    ):
        groups = {1: 1, 2: 1, 3: 1, 4: 2}
        assert assigned.backup_participant_number is not None
        assert groups[assigned.backup_participant_number] != assigned.holders[0].stakeholder_id
    (alone,) = plan_turns(make_pool(3), OrderOptions(), [], [FutureTurn(starts_at=START)])
    assert alone.backup_participant_number in {1, 2, 3} - {alone.holders[0].participant_number}


def test_named_backup_is_kept() -> None:
    people = make_pool(1, 1, 1)
    for backup in (2, 3):
        turn = FutureTurn(
            starts_at=START,
            holders=(TurnHolder(ParticipantNumber(1), 1),),
            is_assigned=True,
            backup_participant_number=ParticipantNumber(backup),
        )
        assert plan_turns(people, OrderOptions(tiebreak_seed="x"), [], [turn])[0].backup_participant_number == backup


def test_backup_has_no_other_role_while_someone_else_is_free() -> None:
    turn = FutureTurn(
        starts_at=START,
        holders=(TurnHolder(ParticipantNumber(1), 1),),
        busy_participant_numbers=frozenset({ParticipantNumber(2)}),
        avoided_backup_numbers=frozenset({ParticipantNumber(3)}),
        is_assigned=True,
    )
    for people, backup in ((make_pool(1, 1, 1, 1), 4), (make_pool(1, 1), 2)):
        assert plan_turns(people, OrderOptions(), [], [turn])[0].backup_participant_number == backup


def test_holder_is_never_their_own_backup() -> None:
    """The backup has taken over the turn, in a pool with a single stakeholder group."""
    turn = FutureTurn(
        starts_at=START,
        holders=(TurnHolder(ParticipantNumber(2), 1),),
        excluded_participant_numbers=frozenset({ParticipantNumber(1)}),
        is_assigned=True,
        backup_participant_number=ParticipantNumber(2),
    )
    assert plan_turns(make_pool(3), OrderOptions(), [], [turn])[0].backup_participant_number == 3


def test_turn_without_a_next_occurrence_lasts_a_day() -> None:
    starts_at = datetime(9999, 6, 1, 9, tzinfo=UTC)
    schedule = TurnSchedule(Series(parse_recurrence("every 12 months"), starts_at.date()), "UTC", ())
    assert schedule.make_period(starts_at).ends_at == starts_at + timedelta(days=1)


def test_group_serves_first_if_its_only_member_is_busy_in_the_next_turn() -> None:
    for busy in (1, 2):
        future = [
            FutureTurn(starts_at=START),
            FutureTurn(starts_at=START + WEEK, busy_participant_numbers=frozenset({ParticipantNumber(busy)})),
        ]
        first, _ = plan_turns(make_pool(1, 1), OrderOptions(tiebreak_seed="seed"), [], future)
        assert first.holders[0].participant_number == busy


@pytest.mark.parametrize(("last_paused_day", "first_day"), [(6, 7), (7, 8), (13, 14), (14, 15), (20, 21)])
def test_turn_starts_on_the_day_after_a_holiday(last_paused_day: int, first_day: int) -> None:
    series = Series(parse_recurrence("every other tuesday 14:00"), START.date())
    holidays = (DayRange(START.date(), date(2026, 12, last_paused_day)),)
    first = next(TurnSchedule(series, "UTC", holidays).iterate_periods(START))
    assert first.starts_at == START.replace(day=first_day)


@pytest.mark.parametrize(("timezone", "weekend"), [("UTC", {5, 6}), ("Africa/Cairo", {4, 5})])
@settings(max_examples=30)
@given(weekday=st.integers(0, 6), length=st.integers(1, 20))
def test_rest_of_a_turn_starts_only_if_it_has_a_working_day(
    timezone: str, weekend: set[int], weekday: int, length: int
) -> None:
    first_day = date(2026, 12, 7 + weekday)
    back = first_day + length * DAY
    rest = [back + days * DAY for days in range(-length % 7)]
    series = Series(parse_recurrence(f"every {first_day:%A} 14:00"), first_day)
    schedule = TurnSchedule(series, timezone, (DayRange(first_day, back - DAY),))

    starts_on = schedule.get_day(next(schedule.iterate_periods(START)).starts_at)

    assert starts_on == (back if {day.weekday() for day in rest} - weekend else back + len(rest) * DAY)


# A chosen order, and hand-overs


@settings(max_examples=30)
@given(GROUP_SIZES.flatmap(lambda sizes: st.permutations(make_pool(*sizes))), st.integers(1, 3))
def test_listed_people_serve_in_their_order(people: list[PoolMember], holders: int) -> None:
    listed = tuple(member.participant_number for member in people)
    slots = simulate_turns(people, OrderOptions(listed_numbers=listed, holders_per_turn=holders), 30)
    served = [holder.participant_number for slot in slots for holder in slot.holders]
    assert served == [listed[index % len(listed)] for index in range(30 * min(holders, len(listed)))]


@settings(max_examples=30)
@given(sizes=GROUP_SIZES, seed=SEEDS, count=st.integers(1, 12), is_listed=st.booleans())
def test_stand_in_is_never_next_and_the_relieved_member_only_in_a_pair(
    sizes: list[int], seed: str, count: int, *, is_listed: bool
) -> None:
    people = make_pool(1, *sizes)
    listed = tuple(member.participant_number for member in people) if is_listed else ()
    options = OrderOptions(tiebreak_seed=seed, listed_numbers=listed)
    *past, given_up, following = simulate_turns(people, options, count + 1)
    number = given_up.holders[0].participant_number
    past.append(PastTurn(given_up.starts_at, following.holders, HolderChanges(given_up.holders, frozenset({number}))))
    (planned,) = plan_turns(people, options, past, [FutureTurn(starts_at=following.starts_at)])
    assert planned.holders != following.holders
    assert planned.holders != given_up.holders or len(people) == 2


@settings(max_examples=40)
@given(size=st.integers(2, 6), count=st.integers(1, 12), distance=st.integers(0, 4), is_listed=st.booleans())
def test_stand_in_serves_again_only_after_everybody_else(
    size: int, count: int, distance: int, *, is_listed: bool
) -> None:
    people = make_pool(*[1] * size)
    options = OrderOptions(listed_numbers=tuple(member.participant_number for member in people) if is_listed else ())
    planned = simulate_turns(people, options, count + size)
    *past, given_up = planned[:count]
    stand_in = planned[count + distance % (size - 1)].holders
    number = given_up.holders[0].participant_number
    past.append(PastTurn(given_up.starts_at, stand_in, HolderChanges(given_up.holders, frozenset({number}))))

    following = [slot.holders for slot in continue_turns(people, options, past, 3 * size)[count:]]

    assert len(set(following[: following.index(stand_in)])) == size - 1


@given(sizes=GROUP_SIZES, seed=SEEDS)
def test_estimated_turn_is_within_a_round_of_the_planned_one(sizes: list[int], seed: str) -> None:
    people = make_pool(*sizes)
    options = OrderOptions(tiebreak_seed=seed)
    planned = [slot.holders[0].participant_number for slot in simulate_turns(people, options, len(sizes) * max(sizes))]
    for member in people:
        estimate = estimate_turns_before(people, options, [], member)
        assert abs(estimate - planned.index(member.participant_number)) < len(sizes)
