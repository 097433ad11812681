"""How many people can vote by a role: the platform counts them, and nobody keeps a list.

A poll keeps these numbers when it opens, and reads them again when it closes.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace

from bot.feature import Call
from bot.place_events import RoleCounted, StakeholderChosen
from bot.record.chain import Canonical
from commands.poll.details import open_polls, roll_as_json, roll_of
from commands.poll.managing import add_entry
from commands.poll.rules.terms import RollSize
from commands.poll.values import CARD
from storage import outbox
from storage.groups import marks, seats
from storage.polls import polls, rolls, speakers
from storage.polls.polls import Poll
from storage.session import Session


def with_unmet(roll: tuple[RollSize, ...], unmet: Mapping[str, int]) -> tuple[RollSize, ...]:
    """The roll with people who can vote by a role, and have not pressed anything yet."""
    return tuple(
        replace(size, seats=size.seats + more, available=size.available + more)
        if (more := unmet.get(size.stakeholder, 0))
        else size
        for size in roll
    )


def at_opening(tx: Session, group_id: int) -> str:
    """For `poll.marks`: by stakeholder group, how many people have its roles. Empty where there are none."""
    people = marks.people(tx, group_id)
    return json.dumps(people, ensure_ascii=False) if people else ""


def role_counted(call: Call[Session], event: RoleCounted) -> None:
    """A poll that opened since the last count begins with the new number."""
    for poll in open_polls(call.tx, call.group.id):
        if not event.more or not poll.marks or poll.opens_at <= event.last_at:
            continue
        more = max(event.more, -_unmet(call.tx, poll, event.stakeholder))
        kept = json.loads(poll.marks)
        kept[event.stakeholder] = kept.get(event.stakeholder, 0) + event.more
        roll = with_unmet(roll_of(poll), {event.stakeholder: more})
        polls.change(call.tx, poll.id, roll=roll_as_json(roll), marks=json.dumps(kept, ensure_ascii=False))
        outbox.refresh_cards(call.tx, CARD, poll.key)


def _unmet(tx: Session, poll: Poll, stakeholder: str) -> int:
    size = next((each.seats for each in roll_of(poll) if each.stakeholder == stakeholder), 0)
    return max(size - rolls.how_many(tx, poll.id, stakeholder), 0)


def has_room(tx: Session, poll: Poll, number: int) -> bool:
    """Whether somebody who has come by a role can have had it when the poll opened: else all who had it are on the
    roll. Platforms do not say since when."""
    seat = seats.by_number(tx, poll.group_id, number)
    return seat is not None and _unmet(tx, poll, seat.stakeholder) > 0


def with_role_members(tx: Session, poll: Poll, roll: Mapping[str, RollSize], stakeholder: str) -> RollSize:
    """How many can vote for a stakeholder group once somebody with its role has come. They were counted already, unless
    the role has grown."""
    size = roll.get(stakeholder) or RollSize(stakeholder, 0, 0)
    more = max(rolls.how_many(tx, poll.id, stakeholder) - size.seats, 0)
    return RollSize(stakeholder, size.seats + more, size.available + more)


def stakeholder_chosen(call: Call[Session], event: StakeholderChosen) -> None:
    """What they voted counts for the other stakeholder group now."""
    for poll in open_polls(call.tx, call.group.id):
        if rolls.by_number(call.tx, poll.id, event.participant) is None:
            continue
        speakers.move(call.tx, poll.id, event.participant, event.stakeholder)
        now = {size.stakeholder: size for size in roll_of(poll)}
        now[event.stakeholder] = with_role_members(call.tx, poll, now, event.stakeholder)
        polls.change(call.tx, poll.id, roll=roll_as_json(tuple(now.values())))
        new: dict[str, Canonical] = {"participant": event.participant, "stakeholder": event.stakeholder}
        add_entry(call, poll, "poll.spoke", None, new)


def how_many_unmet(tx: Session, poll: Poll) -> int:
    """How many can vote and have not pressed anything yet."""
    return sum(_unmet(tx, poll, size.stakeholder) for size in roll_of(poll)) if poll.marks else 0


def at_close(tx: Session, poll: Poll) -> str:
    """For `poll.marks` of a closed poll: the numbers at its opening, and now."""
    if not poll.marks:
        return ""
    now = marks.people(tx, poll.group_id)
    then = json.loads(poll.marks)
    return json.dumps(
        {name: [number, now.get(name, number)] for name, number in then.items()}, ensure_ascii=False
    )
