"""Reserved votes for role holders whom the platform can count but not list.

When a poll opens, it reserves a vote for each holder who has not used the bot yet. Each one's first
interaction takes one. When none is left, everyone who had the role is on the roll.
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
"""A count that arrives later than this after the opening could include people who took the role for the poll."""


def with_unmet(roll: tuple[RollSize, ...], unmet: Mapping[str, int]) -> tuple[RollSize, ...]:
    """Return the roll with the given number of available voters added to each stakeholder group."""
    missing = (RollSize(name, 0, 0) for name in unmet if all(size.stakeholder != name for size in roll))
    return tuple(
        replace(size, seats=size.seats + extra, available=size.available + extra)
        if (extra := unmet.get(size.stakeholder, 0))
        else size
        for size in (*roll, *missing)
    )


def roles_counted(ctx: CommandContext[UnitOfWork], event: RolesCounted) -> None:
    """Update the open polls with a new count of role holders.

    A poll opens with the latest count, and the count that was requested at its opening corrects it. Later
    counts only change how many votes are awaited, and leave the quorum as it is.
    """
    tx = ctx.tx
    open_polls = list_open_polls(tx, ctx.group.id)
    unseen = role_mappings.count_unseen_voters(tx, ctx.group.id) if open_polls else Counter[str]()
    for poll in open_polls:
        reserved = ReservedVotes.parse(poll.marks)
        free = reserved.free
        if not poll.people and free != unseen and max(event.last_at, ctx.now - RECOUNTED) < poll.opens_at:
            difference = {
                stakeholder: unseen[stakeholder] - free[stakeholder] for stakeholder in free | unseen
            }
            row = polls.get_row(tx, poll.id)
            row.roll = roll_as_json(with_unmet(get_roll(poll), difference))
            row.marks = str(ReservedVotes(unseen))
            rules = apply_quorum(tx, poll, poll.opens_at, poll.closes_at, asked_at(poll)).to_json()
            row.rules = json.dumps(rules)
            log_poll_event(ctx, poll, "poll.admitted", None, {"participants": [], "rules": rules})
        elif free - unseen != reserved.lapsed:
            polls.get_row(tx, poll.id).marks = str(ReservedVotes(free, free - unseen))
            pending_voters.tell_asker_when_complete(ctx, poll)


def stakeholder_chosen(ctx: CommandContext[UnitOfWork], event: StakeholderChosen) -> LazyText | None:
    """Count a member's votes in open polls for the stakeholder group that they have chosen.

    If they were counted in both groups, they use the vote reserved for them in the new one. Return a notice
    about the polls that are unchanged because they opened before the member had the role.
    """
    tx, stakeholder, unchanged = ctx.tx, event.stakeholder, []
    for poll in list_open_polls(tx, ctx.group.id):
        roll_entry = voter_rolls.by_number(tx, poll.id, event.participant)
        if roll_entry is None or voter_rolls.seat_on_roll(tx, poll.id, event.participant) is None:
            continue
        if roll_entry.stakeholder == stakeholder:
            continue
        is_fixed = poll.people or ctx.group.stage is not GroupStatus.FORMING
        if is_fixed and event.role not in representation.roles_in(tx, poll.id, roll_entry.number):
            unchanged.append(
                Text(
                    "{poll} opened before you had this role. There you still represent: {stakeholder}.",
                    poll=poll.short,
                    stakeholder=StakeholderName(roll_entry.stakeholder),
                )
            )
            continue
        representation.move(tx, poll.id, event.participant, stakeholder)
        roll = without_member(get_roll(poll), roll_entry.stakeholder, available=roll_entry.available)
        reserved = ReservedVotes.parse(poll.marks)
        if reserved.free[stakeholder] > role_mappings.count_unseen_voters(tx, poll.group_id).get(
            stakeholder, 0
        ):
            reserved.free[stakeholder] -= 1
            roll = with_unmet(roll, {stakeholder: -1})
        roll = with_member(with_unmet(roll, {stakeholder: 0}), stakeholder, available=roll_entry.available)
        row = polls.get_row(tx, poll.id)
        row.roll, row.marks = roll_as_json(roll), str(reserved)
        facts: dict[str, AuditValue] = {"participant": event.participant, "stakeholder": stakeholder}
        log_poll_event(ctx, poll, "poll.spoke", None, facts)
    return join_lines(*unchanged) if unchanged else None
