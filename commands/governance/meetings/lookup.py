"""Finding and suggesting meetings, and looking up who facilitates them."""

from __future__ import annotations

from collections.abc import Sequence

from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter
from bot.i18n import Code, Text
from bot.models.interactions import Suggestion
from bot.parse.tokenizer import parse_id_number
from commands.governance.meetings.views import cards
from storage.db.normalize import filter_matches
from storage.meetings import meetings
from storage.meetings.meetings import Meeting
from storage.rotation import turns
from storage.rotation.turns import Turn
from storage.session import UnitOfWork

SUGGESTED = 25


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Meeting:
    """A meeting of this group. A timer finds those of all groups."""
    if is_key:
        found = meetings.find_anywhere(ctx.tx, typed)
    else:
        found = meetings.by_number(ctx.tx, ctx.group.id, parse_id_number(typed, "m"))
    if found is None or (ctx.group_or_none is not None and found.group_id != ctx.group.id):
        raise not_found(
            Text("I cannot find this meeting here. To see all: {list}", list=Code("/meeting list"))
        )
    return found


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    """What comes first, then what is over."""
    if ctx.group_or_none is None:
        return ()
    ahead = meetings.list_upcoming(ctx.tx, ctx.group.id, SUGGESTED)
    known = (*ahead, *meetings.list_past(ctx.tx, ctx.group.id, SUGGESTED))
    found = filter_matches(known, typed, suits, lambda each: f"{each.short} {each.about}")
    return [Suggestion(each.short, cards.in_menu(each)) for each in found[:SUGGESTED]]


def turn_of(tx: UnitOfWork, meeting: Meeting) -> Turn | None:
    """The turn of who facilitates then."""
    later = turns.ending_after(tx, meeting.group_id, meeting.starts_at)
    now = (turn for turn in later if turn.starts_at <= meeting.starts_at and turn.role == "facilitator")
    return next((turn for turn in now if turn.holders), None)


def facilitators(tx: UnitOfWork, meeting: Meeting) -> list[str]:
    """Whose turn it is then."""
    turn = turn_of(tx, meeting)
    return [holder.name for holder in turn.holders] if turn else []
