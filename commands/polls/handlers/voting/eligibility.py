"""Who can vote: the members as a new poll would count them now, and substitutes for those who are away."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable, Mapping
from datetime import datetime

from bot.framework.context import CommandContext
from bot.framework.events import MembersChanged, MembershipClaimed
from bot.i18n import LazyText, Plural
from bot.models.audit_chain import AuditValue
from bot.models.members import GroupStatus
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.details import get_roll, list_open_polls, roll_as_json
from commands.polls.handlers.voting import pending_voters
from commands.polls.handlers.voting.departures import members_back
from commands.polls.handlers.voting.quorum import apply_quorum, asked_at
from commands.polls.handlers.voting.role_counts import with_unmet
from commands.polls.rules.poll_rules import ReservedVotes, RollSize, with_substitute, without_member
from storage.account import delivery_log, erased_accounts, linking
from storage.groups import groups
from storage.members import memberships, role_mappings
from storage.objections import objections
from storage.polls import alternates, ballots, parts, polls, representation, secret_ballots, voter_rolls
from storage.polls.alternates import ReplacedMember, StandIn
from storage.polls.office_votes import Roll
from storage.polls.polls import Poll
from storage.polls.states import OffReason
from storage.session import UnitOfWork


def roll_now(tx: UnitOfWork, group_id: int, opens_at: datetime, closes_at: datetime) -> tuple[RollSize, ...]:
    """The roll as it would be made now, in the order of the stakeholder groups, empty ones too. People without one come
    last. A stakeholder group that was closed appears while somebody speaks for it."""
    here = voter_rolls.sizes_now(tx, group_id, opens_at, closes_at)
    return _arrange(
        tx, group_id, (RollSize(*size) for size in here), role_mappings.count_unseen_voters(tx, group_id)
    )


def count_office_roll(tx: UnitOfWork, group_id: int, roll: Roll) -> tuple[RollSize, ...]:
    """Return the size of each stakeholder group on the roll of a vote about an office."""
    present = [voter for voter in roll.voters if not voter.is_gone]
    total = Counter(voter.stakeholder for voter in present)
    available = Counter(voter.stakeholder for voter in present if voter.is_available)
    sizes = (RollSize(name, size, available[name]) for name, size in total.items())
    return _arrange(tx, group_id, sizes, roll.reserved)


def _arrange(
    tx: UnitOfWork, group_id: int, counted: Iterable[RollSize], unmet: Mapping[str, int]
) -> tuple[RollSize, ...]:
    sizes = {size.stakeholder: size for size in counted}
    ordered = [
        sizes.pop(name, RollSize(name, 0, 0))
        for name, is_closed in groups.stakeholder_names(tx, group_id)
        if name in sizes or not is_closed
    ]
    return with_unmet((*ordered, *sizes.values()), unmet)


def add_substitutes(ctx: CommandContext[UnitOfWork], poll: Poll, roll: tuple[RollSize, ...]) -> list[StandIn]:
    """When a poll opens, substitutes take the places of members who are away until it closes. `roll`: its sizes without
    them."""
    if all(size.available == size.seats for size in roll):
        return []
    substitutes = alternates.for_absent_members(ctx.tx, poll.id, ctx.now, poll.closes_at)
    for stand_in in substitutes:
        alternates.take_off(ctx.tx, poll.id, stand_in.for_seat_id, OffReason.AWAY)
        alternates.add_substitute(ctx.tx, poll.id, stand_in)
        delivery_log.wake(ctx.tx, stand_in.person_id, ctx.now)
        roll = with_substitute(roll, stand_in.stakeholder, available=False)
    if substitutes:
        polls.get_row(ctx.tx, poll.id).roll = roll_as_json(roll)
    return substitutes


def members_changed(ctx: CommandContext[UnitOfWork], event: MembersChanged) -> LazyText | None:
    """People who join a new group can vote in the polls that are open. People who are back vote for themselves
    again."""
    members_back(ctx, event.participants)
    if ctx.group.stage is GroupStatus.FORMING or event.by_role:
        _admit(ctx, event)
    returned = return_places(ctx, ctx.group.id)
    for poll in () if event.by_role else list_open_polls(ctx.tx, ctx.group.id):  # They may be away now.
        pending_voters.tell_asker_when_complete(ctx, poll)
    own = sum(each.person_id == ctx.person.id for each in returned)
    if not own:
        return None
    return Plural(
        "You vote for yourself again in {n} poll.", "You vote for yourself again in {n} polls.", n=own
    )


def return_places(ctx: CommandContext[UnitOfWork], group_id: int) -> list[ReplacedMember]:
    """Members who will be back before a poll closes get their places back from their substitutes."""
    returned = [each for each in alternates.replaced_members(ctx.tx, group_id, ctx.now) if each.is_here]
    for each in returned:
        _give_back(ctx, each)
    return returned


def return_own_place(ctx: CommandContext[UnitOfWork], poll: Poll) -> Poll:
    """The caller is away and votes all the same, so they get their place back from their substitute, on all parts at
    once. Returns the poll with that place."""
    whole = poll.key.partition(".")[0]
    for each in alternates.replaced_members(ctx.tx, poll.group_id, ctx.now):
        if (each.poll_key, each.person_id) == (whole, ctx.person.id):
            _give_back(ctx, each)
    return polls.find_in_any_group(ctx.tx, poll.key, ctx.person.id) or poll


def _give_back(ctx: CommandContext[UnitOfWork], replaced: ReplacedMember) -> None:
    """The member takes over the vote and the objections of the substitute, and can change them. A secret vote is
    void."""
    tx = ctx.tx
    poll = polls.find_in_any_group(tx, replaced.poll_key, replaced.substitute_person)
    assert poll is not None, "a poll is never deleted"
    assert poll.place is not None, "the alternate is on the roll"
    member, substitute = replaced.number, poll.place.number
    if poll.place.voted_secretly:
        secret_ballots.remove(tx, poll.id, replaced.substitute_id)
    alternates.move_vote(tx, poll.id, replaced.substitute_id, replaced.seat_id, substitute)
    if poll.parts:
        parts.move_votes(tx, poll.id, replaced.substitute_id, replaced.seat_id, substitute)
        parts.remove_seat(tx, poll.id, replaced.substitute_id)
    objections.move_to_member(tx, poll.id, substitute, member)
    voter_rolls.remove(tx, poll.id, replaced.substitute_id)
    alternates.put_back(tx, poll.id, replaced.seat_id)
    log_poll_event(ctx, poll, "poll.returned", member, {"participant": member, "alternate": substitute})


def seat_given(ctx: CommandContext[UnitOfWork], event: MembershipClaimed) -> None:
    """Who voted as the one and can vote as the other has one vote: the one that they gave."""
    tx = ctx.tx
    for poll in list_open_polls(tx, ctx.group.id):
        old, new = polls.find_voter(tx, poll.id, event.old), polls.find_voter(tx, poll.id, event.new)
        place = voter_rolls.by_number(tx, poll.id, event.old)
        if old is None or new is None or place is None:
            continue
        if old.voted_secretly:
            secret_ballots.move(tx, poll.id, old.seat_id, new.seat_id, ctx.generate_key())
        elif old.choice is not None:
            ballots.remove(tx, poll.id, new.seat_id)  # Somebody may have entered one for them.
            alternates.move_vote(tx, poll.id, old.seat_id, new.seat_id, 0)
        if poll.parts:
            parts.move_aside(tx, poll.id, old.seat_id, new.seat_id, new.number)
            parts.void_aside(tx, poll.id, new.seat_id)
            parts.move_votes(tx, poll.id, old.seat_id, new.seat_id, 0)
            parts.remove_seat(tx, poll.id, old.seat_id)
        objections.move_to_member(tx, poll.id, event.old, event.new)
        voter_rolls.remove(tx, poll.id, old.seat_id)
        roll = without_member(get_roll(poll), place.stakeholder, available=place.available)
        polls.get_row(tx, poll.id).roll = roll_as_json(roll)
        log_poll_event(ctx, poll, "poll.joined", None, {"participant": event.new, "was": event.old})


def _admit(ctx: CommandContext[UnitOfWork], event: MembersChanged) -> None:
    """Until the first poll of a group has closed, who joins can vote on what is open. Later, and in a vote about an
    office, only who comes by a role can, on a place that was kept. But who had their data erased may have voted
    already."""
    tx, group = ctx.tx, ctx.group
    running = [
        poll for poll in list_open_polls(tx, group.id) if event.since is None or event.since <= poll.opens_at
    ]
    new = [
        seat
        for number in (event.participants if running else ())
        if (seat := memberships.find_by_number(tx, group.id, number)) is not None
        and not erased_accounts.among(tx, linking.of_participant(tx, group.id, number))
    ]
    for poll in running:
        time, places, admitted = (poll.opens_at, poll.closes_at), ReservedVotes.parse(poll.marks), []
        now = {size.stakeholder: size for size in get_roll(poll)}
        for seat in new:
            is_counted = event.by_role and places.free[seat.stakeholder] > 0
            if not is_counted and (poll.people or group.stage is not GroupStatus.FORMING):
                continue
            place = voter_rolls.admit(tx, poll.id, group.id, *time, seat.number)
            if place is None:
                continue
            admitted.append(place)
            if is_counted:
                kept = [
                    mark.mark
                    for mark in role_mappings.list_for_group(tx, group.id)
                    if places.free[mark.stakeholder] > 0
                ]
                representation.limit_roles(tx, poll.id, seat.number, kept)
                places.free[seat.stakeholder] -= 1
                continue
            size = now.get(place.stakeholder) or RollSize(place.stakeholder, 0, 0)
            now[place.stakeholder] = RollSize(
                place.stakeholder, size.seats + 1, size.available + place.available
            )
        if not admitted:
            continue
        row = polls.get_row(tx, poll.id)
        row.marks = str(places)
        rules = apply_quorum(tx, poll, *time, asked_at(poll)).to_json()
        row.roll, row.rules = roll_as_json(tuple(now.values())), json.dumps(rules)
        participants: list[AuditValue] = [
            {"participant": place.number, "stakeholder": place.stakeholder} for place in admitted
        ]
        log_poll_event(ctx, poll, "poll.admitted", None, {"participants": participants, "rules": rules})
