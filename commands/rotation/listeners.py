"""What happens to turns when members leave, go away or change their role."""

from __future__ import annotations

from collections.abc import Iterator

from bot.framework.events import MemberLeft, MembersChanged
from bot.framework.summaries import GroupSeries
from bot.i18n import LazyText, Text
from bot.models.members import GroupProfile
from bot.rendering.phrases import join_lines
from commands.context import Context
from commands.rotation import views
from commands.rotation.notifications import make_cover_forecast
from commands.rotation.rules.roster import make_roster
from commands.rotation.services.planning import replan_turns
from storage.rotation import rotations, turns
from storage.rotation.turns import AssigneeStatus, TurnStatus
from storage.session import UnitOfWork


def replan_turns_for_changed_members(ctx: Context, event: MembersChanged | MemberLeft) -> LazyText | None:
    """Replan at once if a changed member holds an offered turn, and return a sentence about who covers it.

    Any other change is left to `rotations.schedule_replanning_after_change`.
    """
    changed = {event.participant_number} if isinstance(event, MemberLeft) else set(event.participant_numbers)
    unfinished = turns.list_unfinished(ctx.tx, ctx.group.id)
    held = [turn for turn in unfinished if turn.state != TurnStatus.PLANNED and any(map(turn.find_holder, changed))]
    if held:
        replan_turns(ctx, ctx.group.id, make_roster(unfinished))
    is_own = ctx.membership_or_none is not None and ctx.membership.participant_number in changed
    for turn in held:
        holders = (holder for holder in turn.holders if holder.participant_number in changed)
        if turn.is_unfinished and all(holder.state == AssigneeStatus.AWAY for holder in holders):
            takeover = views.format_turn_takeover(turn, ctx.now, is_own=is_own)
            return join_lines(takeover, *make_cover_forecast(ctx, turn).format_lines())
    return None


def list_group_series(tx: UnitOfWork, group: GroupProfile) -> Iterator[GroupSeries]:
    """Yield the rotations that have dates of their own."""
    for rotation in rotations.list_active(tx, group.id):
        if rotation.series:
            label = Text("Rotation {id}", id=rotation.short_id)
            yield GroupSeries(label=label, title=rotation.role, series=rotation.series, timezone=group.timezone)
