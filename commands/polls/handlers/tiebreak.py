"""Breaking a tie by a draw that anyone can verify (RFC 3797). The sources are announced before the draw."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.errors import invalid_argument_error
from bot.framework.router import CommandRouter
from bot.i18n import Text, join_and
from bot.models.interactions import Form, Reply
from bot.parse.draw_sources import (
    are_numbers_of_announced_sources,
    parse_sources,
)
from commands.context import Context
from commands.polls.commands import BreakTie
from commands.polls.permissions import get_unbroken_tie
from commands.polls.selectors.details import build_poll_details
from commands.polls.services.closing.tie_breaking import announce_sources, break_tie
from commands.polls.views import confirmations
from storage.polls import polls, ties
from storage.polls.polls import Poll

router = CommandRouter()


def customize_draw_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Make the form ask for the sources' numbers once the sources have been announced."""
    poll: Poll | None = arguments.get("poll")
    tie = ties.find_tie(ctx.tx, poll.id) if poll is not None else None
    if tie is None:
        return form
    if not tie.draw_sources:
        return replace(form, submit_label=Text("Announce draw"))
    hint = Text("{sources}", sources=join_and(*tie.draw_sources))
    return form.map_fields(lambda field: replace(field, label=Text("Published numbers"), hint=hint))


@router.command(guards={"poll": get_unbroken_tie}, customize_form=customize_draw_form)
def announce_sources_or_break_tie(ctx: Context, command: BreakTie) -> Reply:
    """Announce the sources of a draw or, if the caller gives their numbers, break the tie."""
    poll = command.poll
    tie = get_unbroken_tie(ctx, poll)
    sources = parse_sources(command.sources)
    if not sources:
        example = Text("Friday’s EuroMillions draw")
        raise invalid_argument_error(
            "sources",
            Text("Enter at least one public source of random numbers, such as {example}.", example=example),
        )
    if are_numbers_of_announced_sources(sources, tie.draw_sources, f"/poll tiebreak {poll.short_id}"):
        break_tie(ctx, poll, tie, sources, ctx.membership.participant_number)
        decided_poll = polls.get_by_key(ctx.tx, poll.key)
        return Reply(confirmations.render_poll_ended(build_poll_details(ctx.tx, decided_poll, ctx.group)))
    return announce_sources(ctx, poll, tie, sources)
