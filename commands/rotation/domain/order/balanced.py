"""The balanced order: stakeholder groups serve in rounds, as do the regions of a group and the members of a region.

Each of the three is chosen by a list of preferences, the most important first. A preference that precedes
`prefer_already_shown` can move a turn that people have seen, so a new one usually belongs after it.

Some members serve only as a last resort, even if they are due. They are left out before the lists apply: by
`planner._choose_next` for every order, and by `choose_within_group` among colleagues.
"""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from functools import cache, partial
from itertools import islice

from bot.ids import ParticipantNumber
from commands.rotation.domain.order.inputs import StakeholderKey, get_groups, get_numbers
from commands.rotation.domain.order.pool import AvailableMembers
from commands.rotation.domain.order.preferences import (
    Choice,
    Preference,
    apply_preferences,
    avoid_double_role,
    avoid_later_stand_in,
    avoid_later_turn,
    avoid_neighboring_groups,
    avoid_twice_running,
    draw_lot,
    list_due,
    prefer_already_shown,
    prefer_due_in_round,
    prefer_longest_wait,
    prefer_soonest_busy,
)
from commands.rotation.domain.order.rounds import compute_turn_loads
from commands.rotation.domain.order.vacancy import Reservation, Vacancy
from storage.rotation.pools import TurnHolder
from storage.rotation.rotations import TurnSharingRule

DUE_GROUP_PREFERENCES: Sequence[Preference[StakeholderKey]] = (
    avoid_neighboring_groups,
    prefer_due_in_round,
    avoid_later_turn,
)
"""The groups that these leave are equally next in line, so a volunteer from any of them can take the seat."""
GROUP_PREFERENCES: Sequence[Preference[StakeholderKey]] = (
    *DUE_GROUP_PREFERENCES,
    prefer_already_shown,
    avoid_double_role,
    prefer_soonest_busy,
    prefer_longest_wait,
    draw_lot,
)
REGION_PREFERENCES: Sequence[Preference[str]] = (
    prefer_due_in_round,
    avoid_twice_running,
    avoid_later_stand_in,
    prefer_already_shown,
    avoid_later_turn,
    prefer_longest_wait,
    draw_lot,
)
MEMBER_PREFERENCES: Sequence[Preference[ParticipantNumber]] = (
    prefer_due_in_round,
    avoid_twice_running,
    avoid_later_stand_in,
    prefer_already_shown,
    avoid_later_turn,
    avoid_double_role,
    prefer_longest_wait,
    draw_lot,
)
"""These see only the members of `_make_shortlist`, which must include everybody whom a preference singles out."""


def choose_holder(vacancy: Vacancy, available: AvailableMembers) -> ParticipantNumber:
    """Choose a stakeholder group, and return the member who serves for it. Somebody must be available."""
    choice = _make_group_choice(vacancy, available, vacancy.served)
    group, *_ = apply_preferences(GROUP_PREFERENCES, list(available), choice)
    return choice.choose_member(group)


def list_due_groups(vacancy: Vacancy, available: AvailableMembers) -> Sequence[StakeholderKey]:
    """List the stakeholder groups that are equally next in line after the earlier turns. Somebody must be available."""
    # The turn's other holders may have begun a new round, in which every group would be due.
    served_earlier = replace(vacancy, seated=()).served
    choice = _make_group_choice(vacancy, available, served_earlier)
    return apply_preferences(DUE_GROUP_PREFERENCES, list(available), choice)


def _make_group_choice(
    vacancy: Vacancy, available: AvailableMembers, served: Sequence[tuple[datetime, TurnHolder]]
) -> Choice[StakeholderKey]:
    """Describe the stakeholder groups. In a round, they serve once each, or once for each of their members."""
    options = vacancy.pool.options
    sizes = {group: len(numbers) for group, numbers in vacancy.pool.groups.items()}
    weights = sizes if options.sharing_rule is TurnSharingRule.BY_MEMBER_COUNT else None
    loads = compute_turn_loads([(starts_at, holder.stakeholder_id) for starts_at, holder in served], weights)
    return Choice(
        vacancy=vacancy,
        loads=loads,
        shown_holders=_sort_group_claims(vacancy, available),
        reservations=_list_group_reservations(vacancy),
        round_length=len(list_due(list(available), loads)),
        get_candidate=lambda holder: holder.stakeholder_id,
        get_members=lambda group: available[group],
        choose_member=cache(partial(choose_within_group, vacancy, available)),
        get_lot=lambda group: options.get_lot(f"stakeholder {group}"),
    )


def _sort_group_claims(vacancy: Vacancy, available: AvailableMembers) -> list[TurnHolder]:
    """Sort the shown holders so that those whom a colleague has replaced come last."""
    seated_groups = get_groups(vacancy.seated)

    def is_replaced(holder: TurnHolder) -> bool:
        group = holder.stakeholder_id
        return group in seated_groups and holder.participant_number not in available.get(group, ())

    return sorted(vacancy.unseated_shown_holders, key=is_replaced)


def _list_group_reservations(vacancy: Vacancy) -> list[Reservation]:
    """List the later seats that count against a group. The present holder's loses this one only by standing in."""
    if vacancy.present_holder is None:
        return vacancy.reservations
    own_group = vacancy.present_holder.stakeholder_id
    return [seat for seat in vacancy.reservations if seat.is_stand_in or seat.holder.stakeholder_id != own_group]


def choose_within_group(vacancy: Vacancy, available: AvailableMembers, group: StakeholderKey) -> ParticipantNumber:
    """Choose one of a stakeholder group's regions, and return the member who serves for it."""
    pool = vacancy.pool
    peers = _avoid_invitees(available[group], vacancy)
    peers = _avoid_next_holder(peers, vacancy)
    choose_member = partial(_choose_within_region, vacancy, peers, group)
    candidates = [region for region, numbers in pool.regions[group].items() if not peers.isdisjoint(numbers)]
    if len(candidates) == 1:
        return choose_member(candidates[0])
    # Members often name their region after they have served, so their present one counts.
    region_by_number = {number: region for region, numbers in pool.regions[group].items() for number in numbers}
    loads = compute_turn_loads(
        (starts_at, region_by_number.get(holder.participant_number, holder.region))
        for starts_at, holder in vacancy.served
        if holder.stakeholder_id == group or not pool.has_groups
    )
    choice = Choice(
        vacancy=vacancy,
        loads=loads,
        shown_holders=vacancy.unseated_shown_holders,
        reservations=vacancy.reservations,
        # Each region that is due needs one round of the groups.
        round_length=len(pool.groups) * len(list_due(candidates, loads)),
        get_candidate=lambda holder: region_by_number.get(holder.participant_number),
        get_members=lambda region: pool.regions[group][region] & peers,
        choose_member=choose_member,
        get_lot=lambda region: pool.options.get_lot(f"region {region}"),
    )
    region, *_ = apply_preferences(REGION_PREFERENCES, candidates, choice)
    return choose_member(region)


def _avoid_invitees(peers: frozenset[ParticipantNumber], vacancy: Vacancy) -> frozenset[ParticipantNumber]:
    """Avoid those who have not accepted their invitation, even if they are due."""
    return peers - vacancy.pool.invitees or peers


def _avoid_next_holder(peers: frozenset[ParticipantNumber], vacancy: Vacancy) -> frozenset[ParticipantNumber]:
    """Avoid whoever already has the next turn, even if they are due. Accepting it never costs a shown turn.

    Where stakeholder groups take turns, `avoid_neighboring_groups` decides instead. In a shared turn nobody gives
    way, because planning again could then fill its seats differently.
    """
    if vacancy.pool.has_groups or vacancy.pool.options.holders_per_turn > 1:
        return peers
    following = get_numbers(seat.holder for seat in vacancy.reservations if seat.distance == 1)
    avoided = following - get_numbers(vacancy.unseated_shown_holders)
    return peers - avoided or peers


def _choose_within_region(
    vacancy: Vacancy, available: frozenset[ParticipantNumber], group: StakeholderKey, region: str
) -> ParticipantNumber:
    pool = vacancy.pool
    members = pool.regions[group][region]
    loads = compute_turn_loads(
        (starts_at, holder.participant_number)
        for starts_at, holder in vacancy.served
        if holder.participant_number in members
    )
    choice = Choice(
        vacancy=vacancy,
        loads=loads,
        shown_holders=vacancy.unseated_shown_holders,
        reservations=vacancy.reservations,
        # Each member needs one round of the regions.
        round_length=len(pool.groups) * len(pool.regions[group]) * len(members),
        get_candidate=lambda holder: holder.participant_number,
        get_members=lambda number: frozenset({number}),
        choose_member=lambda number: number,
        get_lot=pool.get_lot,
    )
    number, *_ = apply_preferences(MEMBER_PREFERENCES, _make_shortlist(choice, members, available), choice)
    return number


def _make_shortlist(
    choice: Choice[ParticipantNumber], members: frozenset[ParticipantNumber], available: frozenset[ParticipantNumber]
) -> list[ParticipantNumber]:
    """List those of a region's available members who could be chosen, so that a large region is planned quickly.

    These are all who have served, are shown, or have a later turn or another role. Only the lot tells the others
    apart, so the first of them stands for all.
    """
    vacancy = choice.vacancy
    claimants = get_numbers([*choice.shown_holders, *(seat.holder for seat in choice.reservations)])
    singled_out = members & {*choice.loads, *claimants, *vacancy.turn.busy_participant_numbers}
    by_lot = vacancy.pool.sort_by_lot(members)
    others = (number for number in by_lot if number in available and number not in singled_out)
    return [*singled_out & available, *islice(others, 1)]
