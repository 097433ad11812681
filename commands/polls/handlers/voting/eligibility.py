"""Building the voter roll, and updating it for new members and for the alternates of absent ones."""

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
    """Return the size of each stakeholder group on the roll that a poll would have if it were frozen now.

    Groups are in their configured order, including empty ones, and members without a group come last. A
    closed stakeholder group appears while anyone represents it.
    """
    sizes = voter_rolls.sizes_now(tx, group_id, opens_at, closes_at)
    return _arrange(
        tx, group_id, (RollSize(*size) for size in sizes), role_mappings.count_unseen_voters(tx, group_id)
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
    """Put alternates on the roll of an opening poll for members who are away until it closes.

    `roll` has the sizes before the substitution. The alternates are returned.
    """
    if all(size.available == size.seats for size in roll):
        return []
    available = alternates.for_absent_members(ctx.tx, poll.id, ctx.now, poll.closes_at)
    for alternate in available:
        alternates.take_off(ctx.tx, poll.id, alternate.for_seat_id, OffReason.AWAY)
        alternates.add_substitute(ctx.tx, poll.id, alternate)
        delivery_log.wake(ctx.tx, alternate.person_id, ctx.now)
        roll = with_substitute(roll, alternate.stakeholder, available=False)
    if available:
        polls.get_row(ctx.tx, poll.id).roll = roll_as_json(roll)
    return available


def members_changed(ctx: CommandContext[UnitOfWork], event: MembersChanged) -> LazyText | None:
    """Update the open polls after members joined, returned or changed their absence.

    Return a notice if the caller votes for themselves again.
    """
    members_back(ctx, event.participants)
    if ctx.group.stage is GroupStatus.FORMING or event.by_role:
        _admit(ctx, event)
    returned = return_places(ctx, ctx.group.id)
    # The last awaited voter may now be away.
    for poll in () if event.by_role else list_open_polls(ctx.tx, ctx.group.id):
        pending_voters.tell_asker_when_complete(ctx, poll)
    own_count = sum(member.person_id == ctx.person.id for member in returned)
    if not own_count:
        return None
    return Plural(
        "You vote for yourself again in {n} poll.", "You vote for yourself again in {n} polls.", n=own_count
    )


def return_places(ctx: CommandContext[UnitOfWork], group_id: int) -> list[ReplacedMember]:
    """Give members who will be back before a poll closes their vote back from their alternates, and list them."""
    returned = [member for member in alternates.replaced_members(ctx.tx, group_id, ctx.now) if member.is_here]
    for member in returned:
        _give_back(ctx, member)
    return returned


def return_own_place(ctx: CommandContext[UnitOfWork], poll: Poll) -> Poll:
    """Give the caller their vote back from their alternate, because they take part although they are away.

    Args:
        ctx: The absent member's context.
        poll: The poll or item. The change applies to all items of a multipart poll.

    Returns:
        The poll, reloaded with the caller's roll entry if they have one.
    """
    parent_key = poll.key.partition(".")[0]
    for member in alternates.replaced_members(ctx.tx, poll.group_id, ctx.now):
        if (member.poll_key, member.person_id) == (parent_key, ctx.person.id):
            _give_back(ctx, member)
    return polls.find_in_any_group(ctx.tx, poll.key, ctx.person.id) or poll


def _give_back(ctx: CommandContext[UnitOfWork], replaced: ReplacedMember) -> None:
    """Move an alternate's vote and objections to the member, who can change them. A secret vote is voided."""
    tx = ctx.tx
    poll = polls.find_in_any_group(tx, replaced.poll_key, replaced.substitute_person)
    assert poll is not None, "a poll is never deleted"
    assert poll.place is not None, "the alternate is on the roll"
    member, alternate = replaced.number, poll.place.number
    if poll.place.voted_secretly:
        secret_ballots.remove(tx, poll.id, replaced.substitute_id)
    alternates.move_vote(tx, poll.id, replaced.substitute_id, replaced.seat_id, alternate)
    if poll.parts:
        parts.move_votes(tx, poll.id, replaced.substitute_id, replaced.seat_id, alternate)
        parts.remove_seat(tx, poll.id, replaced.substitute_id)
    objections.move_to_member(tx, poll.id, alternate, member)
    voter_rolls.remove(tx, poll.id, replaced.substitute_id)
    alternates.put_back(tx, poll.id, replaced.seat_id)
    log_poll_event(ctx, poll, "poll.returned", member, {"participant": member, "alternate": alternate})


def seat_given(ctx: CommandContext[UnitOfWork], event: MembershipClaimed) -> None:
    """Merge two roll entries of one person after they claimed a membership, keeping the vote that they cast."""
    tx = ctx.tx
    for poll in list_open_polls(tx, ctx.group.id):
        old, new = polls.find_voter(tx, poll.id, event.old), polls.find_voter(tx, poll.id, event.new)
        roll_entry = voter_rolls.by_number(tx, poll.id, event.old)
        if old is None or new is None or roll_entry is None:
            continue
        if old.voted_secretly:
            secret_ballots.move(tx, poll.id, old.seat_id, new.seat_id, ctx.generate_key())
        elif old.choice is not None:
            # A facilitator may have entered a vote for the new membership.
            ballots.remove(tx, poll.id, new.seat_id)
            alternates.move_vote(tx, poll.id, old.seat_id, new.seat_id, 0)
        if poll.parts:
            parts.move_aside(tx, poll.id, old.seat_id, new.seat_id, new.number)
            parts.void_aside(tx, poll.id, new.seat_id)
            parts.move_votes(tx, poll.id, old.seat_id, new.seat_id, 0)
            parts.remove_seat(tx, poll.id, old.seat_id)
        objections.move_to_member(tx, poll.id, event.old, event.new)
        voter_rolls.remove(tx, poll.id, old.seat_id)
        roll = without_member(get_roll(poll), roll_entry.stakeholder, available=roll_entry.available)
        polls.get_row(tx, poll.id).roll = roll_as_json(roll)
        log_poll_event(ctx, poll, "poll.joined", None, {"participant": event.new, "was": event.old})


def _admit(ctx: CommandContext[UnitOfWork], event: MembersChanged) -> None:
    """Add new members to the rolls of open polls, where that is allowed.

    Until a group's first poll has closed, anyone who joins can vote in the open polls. After that, and in a
    vote about an office, only someone who joins by a role can, using a reserved vote. People whose data was
    erased are never added, because they may have voted already.
    """
    tx, group = ctx.tx, ctx.group
    open_polls = [
        poll for poll in list_open_polls(tx, group.id) if event.since is None or event.since <= poll.opens_at
    ]
    newcomers = [
        membership
        for number in (event.participants if open_polls else ())
        if (membership := memberships.find_by_number(tx, group.id, number)) is not None
        and not erased_accounts.among(tx, linking.of_participant(tx, group.id, number))
    ]
    for poll in open_polls:
        period, reserved, admitted = (poll.opens_at, poll.closes_at), ReservedVotes.parse(poll.marks), []
        sizes = {size.stakeholder: size for size in get_roll(poll)}
        for membership in newcomers:
            has_reserved_vote = event.by_role and reserved.free[membership.stakeholder] > 0
            if not has_reserved_vote and (poll.people or group.stage is not GroupStatus.FORMING):
                continue
            roll_entry = voter_rolls.admit(tx, poll.id, group.id, *period, membership.number)
            if roll_entry is None:
                continue
            admitted.append(roll_entry)
            if has_reserved_vote:
                roles = [
                    mapping.mark
                    for mapping in role_mappings.list_for_group(tx, group.id)
                    if reserved.free[mapping.stakeholder] > 0
                ]
                representation.limit_roles(tx, poll.id, membership.number, roles)
                reserved.free[membership.stakeholder] -= 1
                continue
            size = sizes.get(roll_entry.stakeholder) or RollSize(roll_entry.stakeholder, 0, 0)
            sizes[roll_entry.stakeholder] = RollSize(
                roll_entry.stakeholder, size.seats + 1, size.available + roll_entry.available
            )
        if not admitted:
            continue
        row = polls.get_row(tx, poll.id)
        row.marks = str(reserved)
        rules = apply_quorum(tx, poll, *period, asked_at(poll)).to_json()
        row.roll, row.rules = roll_as_json(tuple(sizes.values())), json.dumps(rules)
        participants: list[AuditValue] = [
            {"participant": roll_entry.number, "stakeholder": roll_entry.stakeholder}
            for roll_entry in admitted
        ]
        log_poll_event(ctx, poll, "poll.admitted", None, {"participants": participants, "rules": rules})
