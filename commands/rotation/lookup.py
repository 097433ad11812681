"""How rotations and turns are found by what people type."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, datetime

from bot.dates import Purpose
from bot.dates.predicates import is_date
from bot.errors import Refusal, Why, not_found
from bot.framework.feature import Call, Suits
from bot.i18n import Code, Text, listing, verbatim
from bot.models.interactions import Nobody, Suggestion
from bot.parse.schedule import moment_in
from bot.parse.tokenizer import number_of
from bot.parse.values import BadValue
from commands.rotation import views
from commands.rotation.rules.role_input import called, meant
from storage.db.normalize import folded, matching
from storage.members import people
from storage.rotation import rotations, turns
from storage.rotation.rotations import Rota
from storage.rotation.turns import State, Turn
from storage.session import Session

SUGGESTED = 25


def find_rota(call: Call[Session], typed: str, is_key: bool) -> Rota:
    """A rotation of this group, by its id or its role."""
    by_clock = call.request.who is Nobody.CLOCK
    if is_key or by_clock:
        found = rotations.by_key(call.tx, typed)
    elif number := number_of(typed, "r"):
        found = rotations.by_number(call.tx, call.group.id, number)
    else:
        found = _by_role(call, typed)
    if found is None or not (by_clock or found.group_id == call.group.id):
        raise not_found(Text("There is no such rotation in this group."))
    return found


def _by_role(call: Call[Session], typed: str) -> Rota | None:
    """The rotation of this role that runs, else the last one that did. Raises Refusal where several run."""
    named = folded(meant(" ".join(typed.split())))
    matches = [rota for rota in rotations.listed(call.tx, call.group.id) if folded(rota.role) == named]
    running = [rota for rota in matches if not rota.ended]
    if len(running) > 1:
        which = listing(*(Code(rota.short) for rota in running))
        raise Refusal(Text("Which one do you mean, {rotas}?", rotas=which), Why.MALFORMED)
    return next(iter(running or matches[-1:]), None)


def find_turn(call: Call[Session], typed: str, is_key: bool) -> Turn:
    """A turn of this group. A timer finds those of all groups, and locks the group before it reads."""
    by_clock = call.request.who is Nobody.CLOCK
    if is_key or by_clock:
        found = turns.by_key(call.tx, typed)
    else:
        found = turns.by_number(call.tx, call.group.id, number_of(typed, "t"))
    if found is None or not (by_clock or found.group_id == call.group.id):
        raise not_found(Text("There is no such turn in this group."))
    if by_clock:
        people.lock(call.tx, found.group_id)
        return turns.by_id(call.tx, found.id)
    return found


def find_either(call: Call[Session], typed: str, is_key: bool) -> Rota | Turn:
    """T-5 is a turn; all else is a rotation."""
    is_turn = turns.by_key(call.tx, typed) if is_key else typed.strip()[:1] in "tT" and number_of(typed, "t")
    return find_turn(call, typed, is_key) if is_turn else find_rota(call, typed, is_key)


def public_until(thing: Rota | Turn) -> datetime:
    """When it ends. A rotation is shown as it is now, so it has no end."""
    return thing.ends_at if isinstance(thing, Turn) else datetime.max.replace(tzinfo=UTC)


def suggest_rotas(call: Call[Session], typed: str, suits: Suits) -> Sequence[Suggestion]:
    """Those that run first."""
    if call.group_or_none is None:
        return ()
    every = rotations.listed(call.tx, call.group.id)
    matches = matching(every, typed, suits, lambda rota: " ".join((rota.short, *called(rota.role))))
    matches.sort(key=lambda rota: rota.ended)
    return [
        Suggestion(rota.short, Text("{rota} {role}", rota=rota.short, role=verbatim(rota.role)))
        for rota in matches[:SUGGESTED]
    ]


def suggest_turns(call: Call[Session], typed: str, suits: Suits) -> Sequence[Suggestion]:
    """The reader's own first, then the next ones. A day names the turns that it lies in."""
    if call.group_or_none is None:
        return ()
    number = call.seat_or_none.number if call.seat_or_none else 0
    every = turns.ending_after(call.tx, call.group.id, call.at)
    coming = (turn for turn in every if turn.is_ahead or turn.state == State.RUNNING)
    day = _day(call, typed)
    coming = (turn for turn in coming if day is None or turn.starts_at <= day < turn.ends_at)
    matches = matching(coming, "" if day else typed, suits, lambda turn: turn.short)
    matches.sort(key=lambda turn: turn.holder(number) is None)
    return [Suggestion(turn.short, views.suggested(turn)) for turn in matches[:SUGGESTED]]


def _day(call: Call[Session], typed: str) -> datetime | None:
    """Its end. Of `next week`, the first day tells the turn."""
    if not is_date(typed):
        return None
    with suppress(BadValue):
        return moment_in(typed, call.reader, call.at, Purpose.START)
    return None
