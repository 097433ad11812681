"""How many people can vote by a role, where the platform counts them and nobody has a list.

When a poll opens it keeps places for those who have not pressed anything yet. Each first press takes one. When none is
left, all who had the role are on the roll.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from datetime import timedelta
from typing import Final

from bot.framework.context import CommandContext
from bot.framework.member_events import RolesCounted, StakeholderChosen
from bot.i18n import LazyText, StakeholderName, Text
from bot.models.audit_chain import AuditValue
from bot.models.members import GroupStatus
from bot.rendering.phrases import join_lines
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.details import get_roll, list_open_polls, roll_as_json
from commands.polls.handlers.voting import pending_voters
from commands.polls.handlers.voting.quorum import apply_quorum, asked_at
from commands.polls.rules.poll_rules import ReservedVotes, RollSize, with_member, without_member
from storage.members import role_mappings
from storage.polls import polls, representation, voter_rolls
from storage.session import UnitOfWork

RECOUNTED: Final = timedelta(minutes=10)
"""A count that comes later than this after the opening could include people who took the role for this poll."""


def with_unmet(roll: tuple[RollSize, ...], unmet: Mapping[str, int]) -> tuple[RollSize, ...]:
    """The roll with so many more who can vote for each stakeholder group."""
    missing = (RollSize(name, 0, 0) for name in unmet if all(size.stakeholder != name for size in roll))
    return tuple(
        replace(size, seats=size.seats + more, available=size.available + more)
        if (more := unmet.get(size.stakeholder, 0))
        else size
        for size in (*roll, *missing)
    )


def roles_counted(ctx: CommandContext[UnitOfWork], event: RolesCounted) -> None:
    """A poll opens with the last count, and the one that was asked for then corrects it. Later counts only say for
    how many nobody waits. The quorum stays."""
    tx = ctx.tx
    running = list_open_polls(tx, ctx.group.id)
    unmet = role_mappings.count_unseen_voters(tx, ctx.group.id) if running else Counter[str]()
    for poll in running:
        places = ReservedVotes.parse(poll.marks)
        kept = places.free
        if not poll.people and kept != unmet and max(event.last_at, ctx.now - RECOUNTED) < poll.opens_at:
            more = {stakeholder: unmet[stakeholder] - kept[stakeholder] for stakeholder in kept | unmet}
            row = polls.get_row(tx, poll.id)
            row.roll = roll_as_json(with_unmet(get_roll(poll), more))
            row.marks = str(ReservedVotes(unmet))
            rules = apply_quorum(tx, poll, poll.opens_at, poll.closes_at, asked_at(poll)).to_json()
            row.rules = json.dumps(rules)
            log_poll_event(ctx, poll, "poll.admitted", None, {"participants": [], "rules": rules})
        elif kept - unmet != places.lapsed:
            polls.get_row(tx, poll.id).marks = str(ReservedVotes(kept, kept - unmet))
            pending_voters.tell_asker_when_complete(ctx, poll)


def stakeholder_chosen(ctx: CommandContext[UnitOfWork], event: StakeholderChosen) -> LazyText | None:
    """What they voted counts for the other stakeholder group now. If they were counted in both, they take the place
    that was kept for them there. Returns in which polls nothing changes, because they took the role later."""
    tx, stakeholder, unchanged = ctx.tx, event.stakeholder, []
    for poll in list_open_polls(tx, ctx.group.id):
        place = voter_rolls.by_number(tx, poll.id, event.participant)
        if place is None or voter_rolls.seat_on_roll(tx, poll.id, event.participant) is None:
            continue
        if place.stakeholder == stakeholder:
            continue
        is_fixed = poll.people or ctx.group.stage is not GroupStatus.FORMING
        if is_fixed and event.role not in representation.roles_in(tx, poll.id, place.number):
            unchanged.append(
                Text(
                    "{poll} opened before you had this role. There you still represent: {stakeholder}.",
                    poll=poll.short,
                    stakeholder=StakeholderName(place.stakeholder),
                )
            )
            continue
        representation.move(tx, poll.id, event.participant, stakeholder)
        roll = without_member(get_roll(poll), place.stakeholder, available=place.available)
        places = ReservedVotes.parse(poll.marks)
        if places.free[stakeholder] > role_mappings.count_unseen_voters(tx, poll.group_id).get(
            stakeholder, 0
        ):
            places.free[stakeholder] -= 1
            roll = with_unmet(roll, {stakeholder: -1})
        roll = with_member(with_unmet(roll, {stakeholder: 0}), stakeholder, available=place.available)
        row = polls.get_row(tx, poll.id)
        row.roll, row.marks = roll_as_json(roll), str(places)
        new: dict[str, AuditValue] = {"participant": event.participant, "stakeholder": stakeholder}
        log_poll_event(ctx, poll, "poll.spoke", None, new)
    return join_lines(*unchanged) if unchanged else None
