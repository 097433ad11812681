"""How rotations and turns are found by what people type."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, datetime

from bot.dates import DayBoundary
from bot.dates.predicates import is_date
from bot.errors import CommandError, ErrorCode, not_found
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter
from bot.framework.params import PersonRef
from bot.i18n import Code, ShortDay, Text, join_and, verbatim
from bot.models.interactions import Suggestion, SystemActor
from bot.parse.schedule import parse_datetime_argument
from bot.parse.tokenizer import parse_id_number
from bot.parse.values import ConversionError
from commands.rotation import views
from commands.rotation.rules.role_input import called, meant
from storage.db.normalize import filter_matches, normalize_name
from storage.groups import groups
from storage.members import memberships, people
from storage.rotation import pools, rotations, turns
from storage.rotation.pools import PoolMember
from storage.rotation.rotations import Rotation
from storage.rotation.turns import Turn, TurnStatus
from storage.session import UnitOfWork

SUGGESTED = 25


def find_rota(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Rotation:
    """A rotation of this group, by its id or its role."""
    by_clock = ctx.request.actor is SystemActor.CLOCK
    if is_key or by_clock:
        found = rotations.by_key(ctx.tx, typed)
    elif number := parse_id_number(typed, "r"):
        found = rotations.by_number(ctx.tx, ctx.group.id, number)
    else:
        found = _by_role(ctx, typed)
    if found is None or not (by_clock or found.group_id == ctx.group.id):
        raise not_found(Text("There is no such rotation in this group."))
    return found


def _by_role(ctx: CommandContext[UnitOfWork], typed: str) -> Rotation | None:
    """The rotation of this role that runs, else the last one that did. Raises CommandError where several run."""
    named = normalize_name(meant(" ".join(typed.split())))
    matches = [
        rota for rota in rotations.list_rotations(ctx.tx, ctx.group.id) if normalize_name(rota.role) == named
    ]
    running = [rota for rota in matches if not rota.ended]
    if len(running) > 1:
        which = join_and(*(Code(rota.short) for rota in running))
        raise CommandError(Text("Which one do you mean, {rotas}?", rotas=which), ErrorCode.MALFORMED)
    return next(iter(running or matches[-1:]), None)


def find_turn(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Turn:
    """A turn of this group. A timer finds those of all groups, and locks the group before it reads."""
    by_clock = ctx.request.actor is SystemActor.CLOCK
    if is_key or by_clock:
        found = turns.by_key(ctx.tx, typed)
    else:
        found = turns.by_number(ctx.tx, ctx.group.id, parse_id_number(typed, "t"))
    if found is None or not (by_clock or found.group_id == ctx.group.id):
        raise not_found(Text("There is no such turn in this group."))
    if by_clock:
        people.lock_group(ctx.tx, found.group_id)
        return turns.get_by_id(ctx.tx, found.id)
    return found


def find_either(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Rotation | Turn:
    """T-5 is a turn; all else is a rotation."""
    is_turn = (
        turns.by_key(ctx.tx, typed) if is_key else typed.strip()[:1] in "tT" and parse_id_number(typed, "t")
    )
    return find_turn(ctx, typed, is_key) if is_turn else find_rota(ctx, typed, is_key)


def public_until(thing: Rotation | Turn) -> datetime:
    """When it ends. A rotation is shown as it is now, so it has no end."""
    return thing.ends_at if isinstance(thing, Turn) else datetime.max.replace(tzinfo=UTC)


def suggest_rotas(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    """Those that run first."""
    if ctx.group_or_none is None:
        return ()
    every = rotations.list_rotations(ctx.tx, ctx.group.id)
    matches = filter_matches(every, typed, suits, lambda rota: " ".join((rota.short, *called(rota.role))))
    matches.sort(key=lambda rota: rota.ended)
    return [
        Suggestion(rota.short, Text("{rota} {role}", rota=rota.short, role=verbatim(rota.role)))
        for rota in matches[:SUGGESTED]
    ]


def suggest_turns(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    """The reader's own first, then the next ones. A day names the turns that it lies in."""
    if ctx.group_or_none is None:
        return ()
    number = ctx.membership_or_none.number if ctx.membership_or_none else 0
    every = turns.ending_after(ctx.tx, ctx.group.id, ctx.now)
    coming = (turn for turn in every if turn.is_ahead or turn.state == TurnStatus.RUNNING)
    day = _day(ctx, typed)
    coming = (turn for turn in coming if day is None or turn.starts_at <= day < turn.ends_at)
    matches = filter_matches(coming, "" if day else typed, suits, lambda turn: turn.short)
    matches.sort(key=lambda turn: turn.holder(number) is None)
    return [Suggestion(turn.short, views.suggested(turn)) for turn in matches[:SUGGESTED]]


def _day(ctx: CommandContext[UnitOfWork], typed: str) -> datetime | None:
    """Its end. Of `next week`, the first day tells the turn."""
    if not is_date(typed):
        return None
    with suppress(ConversionError):
        return parse_datetime_argument(typed, ctx.locale, ctx.now, DayBoundary.START)
    return None


def member_of(ctx: CommandContext[UnitOfWork], rota_id: int, number: int) -> PoolMember:
    """A member who could have a turn. Raises CommandError for observers, staff, and members without a stakeholder group."""
    member = pools.member(ctx.tx, rotations.get_by_id(ctx.tx, rota_id), ctx.now, number)
    if member is not None:
        return member
    if groups.list_open_stakeholders(ctx.tx, ctx.group.id):
        raise CommandError(Text("Only members with a stakeholder group take turns."))
    raise CommandError(Text("Only members who can vote take turns."))


def find_member(ctx: CommandContext[UnitOfWork], turn: Turn, who: PersonRef) -> PoolMember:
    """The member who was named for this turn. Raises CommandError for people outside the group, and for somebody who has the
    turn already or is away when it begins."""
    seat = memberships.find_member(ctx.tx, who.seat_id) if who.seat_id is not None else None
    if seat is None:
        raise not_found(Text("{name} is not a member of {group}.", name=who.name, group=ctx.group.name))
    member = member_of(ctx, turn.rota_id, seat.number)
    if turn.holder(member.number):
        raise CommandError(Text("{name} has this turn already.", name=member.name))
    if until := member.away_until(max(turn.starts_at, ctx.now)):
        raise CommandError(Text("{name} is away until {day}.", name=member.name, day=ShortDay(until)))
    return member


def is_next(ctx: CommandContext[UnitOfWork], turn: Turn) -> bool:
    """Whether it is the caller's next turn. They mean that one if they name none."""
    ahead = turns.ending_after(ctx.tx, ctx.group.id, ctx.now) if ctx.membership_or_none else ()
    own = (each.id for each in ahead if each.is_ahead and each.holder(ctx.membership.number))
    return next(own, 0) == turn.id
