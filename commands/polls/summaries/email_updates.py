"""Poll results by email, for members who have no chat account and so see no channel."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from bot.blocks import Block, Paragraph, make_button
from bot.framework import visibility
from bot.framework.email_updates import EmailUpdate
from bot.framework.summaries import SummaryContext, SummarySection
from bot.i18n import LazyText, ShortDay, Text, verbatim
from bot.rendering.phrases import end_sentence, join_lines, with_label
from commands.polls.handlers.closing.outcome import get_outcome
from storage import action_items
from storage.action_items import ActionView
from storage.polls import closed
from storage.polls.states import PollStatus
from storage.session import UnitOfWork

FOLLOWING: Final = 3
"""The number of action items that are listed below a result."""


def results(context: SummaryContext[UnitOfWork]) -> Iterator[EmailUpdate]:
    """Yield an email update for each result that was announced in the period.

    A public poll's result is given as the public sees it, because people forward these emails.
    """
    tx, group = context.tx, context.group
    for row in closed.news(tx, group.id, context.since):
        poll = row.poll
        if poll.state != PollStatus.CLOSED or not poll.told_in:
            continue
        is_public = visibility.is_public(context.registry, group, "poll", poll, context.now)
        outcome = get_outcome(tx, row, public=is_public)
        blocks: tuple[Block, ...] = outcome.blocks
        if outcome.adopted and (follow_ups := action_items.following(tx, group.id, poll.short, FOLLOWING)):
            blocks += (Paragraph(with_label(Text("What follows:"), join_lines(*map(_action, follow_ups)))),)
        button = make_button(Text("See the result"), "poll show", group.id, poll=poll.key)
        if row.decision is not None:
            button = make_button(
                Text("See the decision"), "decision show", group.id, decision=row.decision.key
            )
        yield EmailUpdate(
            key=f"result {poll.key}",
            at=row.decision.decided_at if row.decision else poll.ended_at or poll.closes_at,
            title=verbatim(poll.question),
            subject=outcome.headline(poll.question),
            gist=outcome.brief,
            blocks=blocks,
            button=button,
            group=group.id,
            short=outcome.decision or poll.short,
            poll=poll.short,
            is_public=is_public,
            brief=outcome.full,
            section=SummarySection.UNDECIDED if outcome.adopted is None else SummarySection.DECIDED,
        )


def _action(action: ActionView) -> LazyText:
    if action.due_at is None:
        return Text("{text} {owners}.", text=end_sentence(action.text), owners=action.owners)
    day = ShortDay(action.due_at, action.zone)
    return Text("{text} {owners}, by {day}.", text=end_sentence(action.text), owners=action.owners, day=day)
