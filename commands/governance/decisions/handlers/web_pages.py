"""Decisions on the web: a decision's page, list entries, and the section on the group's page."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import Block, Button, ButtonRow, Heading, ListItem, Paragraph
from bot.framework.buttons import search
from bot.framework.context import CommandContext
from bot.i18n import Code, LazyText, ShortDay, Text, verbatim
from bot.models.interactions import Reply
from commands.governance.decisions.handlers import implementation
from commands.governance.decisions.lookup import get_poll
from commands.polls.api import results
from commands.polls.api.results import PollOutcome
from storage.db.normalize import has_words
from storage.decisions.decisions import Decision
from storage.groups import groups
from storage.polls import closed
from storage.polls.closed import Over
from storage.session import UnitOfWork

NEWEST = 5
"""Number of decisions on the group's page."""
SEARCHED = 1000
"""Maximum number of decisions that a search covers, and likewise of polls without a decision."""


def shown(ctx: CommandContext[UnitOfWork], decision: Decision) -> Reply:
    """Show the page of a decision's poll, headed by the facts of the decision."""
    poll = get_poll(ctx.tx, decision)
    (list_item,) = entries(ctx, [closed.of(ctx.tx, poll.id)])
    return results.page_of(ctx, poll, tuple(_facts(decision)), replace(list_item, kind=Text("Decision")))


def _facts(decision: Decision) -> Iterable[tuple[LazyText, LazyText]]:
    if decision.review_at is not None:
        yield Text("Looked at again"), Text("{day}", day=ShortDay(decision.review_at))
    yield Text("Decided by"), Text("{poll}", poll=Code(decision.poll))


def entry(ctx: CommandContext[UnitOfWork], row: Over, outcome: PollOutcome) -> ListItem:
    """Return the list entry for an ended poll, with its outcome and implementation status."""
    poll = row.poll
    ended_at = _ended(row)
    status = implementation.brief(ctx.tx, row.decision, ctx.now) if row.decision else None
    text = Text("{word} {text}", word=outcome.line.line, text=status) if status else outcome.line.line
    return ListItem(outcome.decision or poll.short, verbatim(poll.question), text, ended_at)


def entries(ctx: CommandContext[UnitOfWork], rows: Iterable[Over]) -> Iterator[ListItem]:
    """Yield a list entry for each ended poll, with the outcome that the caller may see."""
    return (entry(ctx, row, results.get_outcome(ctx.tx, row, public=ctx.is_outside)) for row in rows)


def latest(
    ctx: CommandContext[UnitOfWork], decided: Sequence[Over], most: int, search: str = ""
) -> list[Over]:
    """Merge polls that ended without a decision into `decided`, and return the newest `limit` of them.

    This keeps every poll that was once open discoverable. `search` holds normalised words that an undecided
    poll's id or question must contain.
    """
    after = ctx.begins if len(decided) < most else max(ctx.begins, min(map(_ended, decided)))
    undecided = closed.undecided(ctx.tx, ctx.group.id, ctx.begins, after, SEARCHED if search else most)
    matches = (row for row in undecided if has_words(f"{row.poll.short} {row.poll.question}", search))
    return sorted((*decided, *matches), key=_ended, reverse=True)[:most]


def _ended(row: Over) -> datetime:
    return row.decision.decided_at if row.decision else row.poll.ended_at or row.poll.closes_at


def newest(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """Yield the section of the group's page that lists its most recent decisions and results."""
    rows = latest(ctx, closed.decided(ctx.tx, ctx.group.id, "", NEWEST + 1, since=ctx.begins), NEWEST + 1)
    yield Heading(Text("Decisions") if ctx.is_public else Text("New results"))
    if not rows:
        created_at = groups.get_row(ctx.tx, ctx.group.id).created_at
        yield Paragraph(
            Text("This group has not decided anything yet. It began on {day}.", day=ShortDay(created_at))
        )
        return
    if ctx.is_public:
        yield search("decision list")
    yield from entries(ctx, rows[:NEWEST])
    if len(rows) > NEWEST:
        yield ButtonRow((Button(Text("All decisions"), "decision list"),))
