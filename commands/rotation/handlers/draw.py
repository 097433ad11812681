"""Publicly verifiable drawing of a rotation's order (RFC 3797)."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.errors import CommandError, invalid_argument_error
from bot.framework.router import CommandRouter
from bot.i18n import Text, join_and
from bot.models.audit_chain import AuditValue
from bot.models.interactions import Form, Reply
from bot.models.random_draw import draw_random_order
from bot.parse.draw_sources import (
    are_numbers_of_announced_sources,
    make_source_announcement_example,
    parse_sources,
)
from commands.context import Context
from commands.rotation.commands import DrawTurnOrderByLot
from commands.rotation.handlers.planning import load_rotation_state, replanning
from commands.rotation.notifications import DRAW_ANNOUNCEMENT_MESSAGE, render_current_draw
from commands.rotation.permissions import require_active_rotation
from commands.rotation.rules.draw import apply_affiliation_limit, list_affiliation_shortages, split_lines
from storage import audit
from storage.engine import outbox
from storage.groups import groups
from storage.rotation import turns
from storage.rotation.rotations import Rotation, format_numbers, parse_numbers
from storage.rotation.turns import AssigneeStatus, TurnStatus

router = CommandRouter()


MAX_DRAW_POOL_SIZE = 100
"""The maximum number of members in a draw, whose names are all published."""


def customize_draw_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Make the form ask for the sources' numbers once the sources have been announced."""
    rotation: Rotation | None = arguments.get("rotation")
    if rotation is None:
        return form
    if rotation.draw_values or not rotation.draw_sources:
        return replace(form, submit_label=Text("Announce draw"))
    hint = Text("{sources}", sources=join_and(*split_lines(rotation.draw_sources)))
    return form.remove_fields("per_organisation").map_fields(
        lambda field: replace(field, label=Text("Published numbers"), hint=hint) if field.name == "sources" else field
    )


@router.command(guards={"rotation": require_active_rotation}, customize_form=customize_draw_form)
def draw_rotation_order(ctx: Context, command: DrawTurnOrderByLot) -> Reply:
    """Announce the public sources of a draw, or perform it once their numbers are known.

    The announcement fixes the pool and the affiliation limit, so that neither can be chosen to suit the
    numbers. Both steps are posted in the group's channels.

    Raises:
        CommandError: The rotation has ended, the pool is empty or too large, the numbers do not fit the
            announcement, or the limit is changed afterwards.
    """
    rotation = command.rotation
    tx = ctx.tx
    values = parse_sources(command.sources)
    announced = () if rotation.draw_values else split_lines(rotation.draw_sources)
    if are_numbers_of_announced_sources(
        values, announced, make_source_announcement_example(f"/rotation draw {rotation.short_id}")
    ):
        pool = parse_numbers(rotation.draw_participant_numbers)
        if command.per_organisation not in (0, rotation.affiliation_limit):
            raise invalid_argument_error(
                "per_organisation",
                Text(
                    "The limit per organisation can no longer be changed. It was fixed when the draw was"
                    " announced, before the random numbers were known."
                ),
            )
        drawn = apply_affiliation_limit(
            rotation, [pool[position - 1] for position in draw_random_order(values, len(pool))]
        )
        audit.log_event(ctx, "rotation.drawn", rotation, {"values": list(values), "order": list(drawn)})
        rotation.draw_values = "\n".join(values)
        rotation.drawn_order = format_numbers(drawn)
        with replanning(ctx):
            _release_holders_over_limit(ctx, rotation)
    else:
        state = load_rotation_state(tx, ctx.group, rotation, ctx.now)
        members = [member for member in state.reachable_pool_members if member.waits_until is None]
        pool = tuple(member.participant_number for member in members)
        if not pool:
            raise CommandError(Text("This rotation has no participants yet."))
        if len(pool) > MAX_DRAW_POOL_SIZE:
            raise CommandError(Text("A random draw can include at most {maximum} people.", maximum=MAX_DRAW_POOL_SIZE))
        limit = command.per_organisation
        affiliations = [
            [pool[index] for index in shortage.applicant_indexes]
            for shortage in list_affiliation_shortages(limit, (), members)
        ]
        facts: dict[str, AuditValue] = {"pool": list(pool), "sources": list(values)}
        if limit:
            facts |= {
                "per_organisation": limit,
                "organisations": [[*affiliated] for affiliated in affiliations],
            }
        audit.log_event(ctx, "rotation.draw_announced", rotation, facts)
        # The order of an earlier draw applies until this one is complete.
        with replanning(ctx):
            rotation.draw_participant_numbers = format_numbers(pool)
            rotation.draw_sources = "\n".join(values)
            rotation.draw_values = ""
            rotation.affiliation_limit = limit
            rotation.draw_affiliations = "\n".join(map(format_numbers, affiliations))
    for channel in groups.list_channel_addresses(tx, rotation.group_id):
        outbox.enqueue_message(tx, DRAW_ANNOUNCEMENT_MESSAGE, rotation.key, channel, ctx.now)
    return Reply(render_current_draw(tx, rotation))


def _release_holders_over_limit(ctx: Context, rotation: Rotation) -> None:
    """Bring turns that were offered before the draw within its limit, unless their holders have confirmed."""
    state = load_rotation_state(ctx.tx, ctx.group, rotation, ctx.now)
    for turn in (turn for turn in state.upcoming_turns if turn.state == TurnStatus.ASSIGNED):
        holders = sorted(
            (holder for holder in turn.holders if holder.participant in state.members_by_number),
            key=lambda holder: holder.state != AssigneeStatus.CONFIRMED,
        )
        members = [state.members_by_number[holder.participant] for holder in holders]
        for shortage in list_affiliation_shortages(rotation.affiliation_limit, (), members):
            for index in shortage.applicant_indexes[shortage.free_seats :]:
                if holders[index].state != AssigneeStatus.CONFIRMED:
                    turns.release_assignee(ctx.tx, holders[index], AssigneeStatus.UNAVAILABLE, ctx.now)
