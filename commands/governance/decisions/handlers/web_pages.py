"""Decisions on the web: the page of one, their list, and the newest on the page of the group."""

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
"""Decisions on the page of the group."""
SEARCHED = 1000
"""Decisions among which a search looks, and as many other questions."""


def shown(ctx: CommandContext[UnitOfWork], decision: Decision) -> Reply:
    """The page of its poll, which tells of the decision first."""
    poll = get_poll(ctx.tx, decision)
    (listed,) = entries(ctx, [closed.of(ctx.tx, poll.id)])
    return results.page_of(ctx, poll, tuple(_facts(decision)), replace(listed, kind=Text("Decision")))


def _facts(decision: Decision) -> Iterable[tuple[LazyText, LazyText]]:
    if decision.review_at is not None:
        yield Text("Looked at again"), Text("{day}", day=ShortDay(decision.review_at))
    yield Text("Decided by"), Text("{poll}", poll=Code(decision.poll))


def entry(ctx: CommandContext[UnitOfWork], row: Over, outcome: PollOutcome) -> ListItem:
    """What the group has answered, in the list of its decisions."""
    poll = row.poll
    at = _ended(row)
    how_far = implementation.brief(ctx.tx, row.decision, ctx.now) if row.decision else None
    text = Text("{word} {text}", word=outcome.line.line, text=how_far) if how_far else outcome.line.line
    return ListItem(outcome.decision or poll.short, verbatim(poll.question), text, at)


def entries(ctx: CommandContext[UnitOfWork], rows: Iterable[Over]) -> Iterator[ListItem]:
    return (entry(ctx, row, results.get_outcome(ctx.tx, row, public=ctx.is_outside)) for row in rows)


def latest(
    ctx: CommandContext[UnitOfWork], decided: Sequence[Over], most: int, search: str = ""
) -> list[Over]:
    """The newest of these decisions, and of what ended without one: nothing vanishes that was open once. `search`:
    folded words of the question."""
    after = ctx.begins if len(decided) < most else max(ctx.begins, min(map(_ended, decided)))
    found = closed.undecided(ctx.tx, ctx.group.id, ctx.begins, after, SEARCHED if search else most)
    named = (row for row in found if has_words(f"{row.poll.short} {row.poll.question}", search))
    return sorted((*decided, *named), key=_ended, reverse=True)[:most]


def _ended(row: Over) -> datetime:
    return row.decision.decided_at if row.decision else row.poll.ended_at or row.poll.closes_at


def newest(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    rows = latest(ctx, closed.decided(ctx.tx, ctx.group.id, "", NEWEST + 1, since=ctx.begins), NEWEST + 1)
    yield Heading(Text("Decisions") if ctx.is_public else Text("New results"))
    if not rows:
        began = groups.get_row(ctx.tx, ctx.group.id).created_at
        yield Paragraph(
            Text("This group has not decided anything yet. It began on {day}.", day=ShortDay(began))
        )
        return
    if ctx.is_public:
        yield search("decision list")
    yield from entries(ctx, rows[:NEWEST])
    if len(rows) > NEWEST:
        yield ButtonRow((Button(Text("All decisions"), "decision list"),))
