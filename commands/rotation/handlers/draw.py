"""Draws the order of a rotation in public: first the sources are named, then come their numbers (RFC 3797)."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence

from bot.errors import CommandError, invalid_argument
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.audit_chain import AuditValue
from bot.models.interactions import Reply
from bot.models.random_draw import draw_order
from bot.parse.draw_sources import announcing, are_numbers, read_sources
from commands.rotation.commands import Draw
from commands.rotation.handlers.planning import read_state, update_turns
from commands.rotation.notifications import DRAW_MESSAGE, render_current_draw
from commands.rotation.permissions import must_run
from commands.rotation.rules.draw import apply_affiliation_limit, split_lines
from storage import audit
from storage.db.normalize import confusable_skeleton
from storage.engine import outbox
from storage.groups import groups
from storage.members import memberships
from storage.rotation.rotations import Rotation, joined, numbers
from storage.session import UnitOfWork

MOST_POOL = 100
"""People in one draw: their list is published."""


def draw(ctx: CommandContext[UnitOfWork], command: Draw) -> Reply:
    rota, tx = command.rota, ctx.tx
    must_run(ctx, rota)
    values = read_sources(command.sources)
    announced = () if rota.draw_values else split_lines(rota.draw_sources)
    if are_numbers(values, announced, announcing(f"/rota draw {rota.short}")):
        pool = numbers(rota.draw_pool)
        if command.per_organisation not in (0, rota.draw_limit):
            raise invalid_argument(
                "per_organisation", Text("A limit is announced with the sources, before their numbers.")
            )
        drawn = apply_affiliation_limit(rota, [pool[place - 1] for place in draw_order(values, len(pool))])
        audit.log_event(ctx, "rota.drawn", rota, {"values": list(values), "order": list(drawn)})
        rota.draw_values, rota.drawn = "\n".join(values), joined(drawn)
        update_turns(ctx, rota.id)
    else:
        pool = tuple(member.number for member in read_state(tx, rota, ctx.now).taking_part)
        if not pool:
            raise CommandError(Text("Nobody takes part in this rotation yet."))
        if len(pool) > MOST_POOL:
            raise CommandError(Text("At most {most} people can take part in a draw.", most=MOST_POOL))
        limit, together = command.per_organisation, _too_many(tx, rota, pool, command.per_organisation)
        facts: dict[str, AuditValue] = {"pool": list(pool), "sources": list(values)}
        if limit:
            facts |= {"per_organisation": limit, "organisations": [[*each] for each in together]}
        audit.log_event(ctx, "rota.draw_announced", rota, facts)
        # The order of an earlier draw applies until this one is complete.
        rota.draw_pool, rota.draw_sources, rota.draw_values = joined(pool), "\n".join(values), ""
        rota.draw_limit, rota.draw_together = limit, "\n".join(map(joined, together))
    for home in groups.list_channel_addresses(tx, rota.group_id):
        outbox.enqueue_message(tx, DRAW_MESSAGE, rota.key, home, ctx.now)
    return Reply(render_current_draw(tx, rota))


def _too_many(tx: UnitOfWork, rota: Rotation, pool: Sequence[int], limit: int) -> list[list[int]]:
    """The people of each organisation that has more than the limit in the pool. It is fixed with the announcement."""
    found: defaultdict[str, list[int]] = defaultdict(list)
    for number in pool if limit else ():
        if (seat := memberships.find_by_number(tx, rota.group_id, number)) and seat.affiliation:
            found[confusable_skeleton(seat.affiliation)].append(seat.number)
    return [each for each in found.values() if len(each) > limit]
