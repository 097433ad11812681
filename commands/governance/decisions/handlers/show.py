"""Handlers that show and list decisions."""

from __future__ import annotations

from collections.abc import Iterable

from bot.blocks import Block, Button
from bot.framework.buttons import make_next_page_button, search_page
from bot.framework.context import CommandContext
from bot.framework.feature import RelatedDetails, passes_guard
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.models.members import Role
from commands.governance.decisions import permissions
from commands.governance.decisions.commands import List, Show, Status
from commands.governance.decisions.handlers import implementation, web_pages
from commands.governance.decisions.lookup import get_poll
from commands.governance.decisions.permissions import require_can_determine, require_can_supersede
from commands.governance.decisions.views import cards
from commands.polls.api import results, voting
from storage.db.normalize import has_words, normalize_name
from storage.decisions import appeals, decisions
from storage.decisions.decisions import Decision
from storage.polls import closed
from storage.polls.polls import Poll
from storage.session import UnitOfWork

LISTED, ON_PAGE = 10, 50
"""Decisions per page in a chat and on the web."""


# Poll details


def within(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """Return a decision's contribution to its poll's details: progress, disputes and the caller's buttons."""
    decision = decisions.of_poll(ctx.tx, poll.id)
    can_determine = (
        poll.state == "closed"
        and _acts_as(ctx, Role.FACILITATOR)
        and passes_guard(require_can_determine, ctx, poll)
    )
    determine = (
        (voting.poll_button(poll, Text("Declare outcome"), "decision determine"),) if can_determine else ()
    )
    if decision is None:
        return RelatedDetails(buttons=determine)
    # In a chat, the poll's details already have an "Add action" button.
    follow_up = (
        button
        for button in implementation.buttons(ctx, decision)
        if ctx.is_page or button.path == Status.path
    )
    buttons = *determine, *follow_up, *_buttons(ctx, decision)
    manage, progress = tuple(_manage(ctx, decision)), implementation.shown(ctx, decision)
    if ctx.is_page and not decision.part:
        return RelatedDetails(_after(ctx, decision), buttons, manage, first=progress)
    return RelatedDetails((*progress, *_after(ctx, decision)), buttons, manage)


def _after(ctx: CommandContext[UnitOfWork], decision: Decision) -> tuple[Block, ...]:
    cases, minority = appeals.list_for_decision(ctx.tx, decision.id), appeals.minority(ctx.tx, decision.id)
    return cards.on_page(cases, minority) if ctx.is_page else cards.details(decision, cases, minority)


def _acts_as(ctx: CommandContext[UnitOfWork], role: Role) -> bool:
    return ctx.membership_or_none is not None and ctx.membership_or_none.acts_as.rank >= role.rank


def _buttons(ctx: CommandContext[UnitOfWork], decision: Decision) -> Iterable[Button]:
    if not _acts_as(ctx, Role.MEMBER) or not decision.is_in_force:
        return
    offers = (
        (permissions.may_answer, cards.answers(decision)),
        (permissions.may_accept, (cards.button(decision, Text("Accept"), "decision accept"),)),
        (permissions.may_appeal, (cards.button(decision, Text("Appeal"), "decision appeal"),)),
        (permissions.may_support, (cards.button(decision, Text("Support"), "decision sign"),)),
        (permissions.may_rule, cards.rulings(decision)),
        (permissions.may_challenge, (cards.button(decision, Text("Challenge"), "decision challenge"),)),
    )
    for guard, buttons in offers if decision.is_declared else ():
        if passes_guard(guard, ctx, decision):
            yield from buttons
    yield cards.button(decision, Text("Add minority view"), "decision minority")


def _manage(ctx: CommandContext[UnitOfWork], decision: Decision) -> Iterable[Button]:
    if not _acts_as(ctx, Role.FACILITATOR) or not decision.is_in_force:
        return
    yield cards.button(decision, Text("Set review date"), "decision review")
    if passes_guard(require_can_supersede, ctx, decision):
        yield cards.button(decision, Text("Replace"), "decision supersede")


# Commands


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """Show a decision with its outcome, progress, disputes and the caller's buttons."""
    decision = command.decision
    if ctx.is_page:
        return web_pages.shown(ctx, decision)
    outcome = results.get_outcome(ctx.tx, get_poll(ctx.tx, decision), public=ctx.is_outside)
    buttons = *implementation.buttons(ctx, decision), *_buttons(ctx, decision)
    details = *implementation.shown(ctx, decision), *_after(ctx, decision)
    return Reply(cards.shown(decision, outcome, details, buttons))


def list_decisions(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    """List the group's decisions, optionally filtered by status or search words.

    Without a status filter, the web page also lists polls that ended without a decision.
    """
    limit, status, query = (
        ON_PAGE if ctx.is_page else LISTED,
        command.state or "",
        normalize_name(command.search),
    )
    offset = (command.page - 1) * limit
    end = offset + limit + 1
    candidates = closed.decided(
        ctx.tx, ctx.group.id, status, web_pages.SEARCHED if query else end, since=ctx.begins
    )
    matches = [row for row in candidates if row.decision and has_words(_searched(row.decision), query)]
    next_page = make_next_page_button(
        Text("Older"), List.path, ctx.group.id, command.page, state=status, search=command.search
    )
    if not ctx.is_page:
        page_rows = matches[offset:end]
        lines = [
            (
                row.decision,
                results.get_outcome(ctx.tx, row, public=ctx.is_outside),
                implementation.brief(ctx.tx, row.decision, ctx.now),
            )
            for row in page_rows[:limit]
            if row.decision
        ]
        return Reply(cards.listed(lines, ctx.group.name, next_page if len(page_rows) > limit else None))
    rows = (matches if status else web_pages.latest(ctx, matches[:end], end, query))[offset:end]
    entries = [*web_pages.entries(ctx, rows)]
    title, more = (
        Text("Decisions of {group}", group=ctx.group.name),
        next_page if len(entries) > limit else None,
    )
    return Reply(search_page(title, List.path, command.search, tuple(entries[:limit]), more))


def _searched(decision: Decision) -> str:
    return f"{decision.short} {decision.poll} {decision.question} {decision.text} {decision.rationale}"
