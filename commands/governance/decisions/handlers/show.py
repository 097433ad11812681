"""What is shown of decisions: in the details of their poll, alone and in a list."""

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
"""Decisions in one answer, and on a page of the web."""


# In the details of the poll


def within(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """What came after the decision, and what this reader can do."""
    decision = decisions.of_poll(ctx.tx, poll.id)
    can_declare = (
        poll.state == "closed"
        and _acts_as(ctx, Role.FACILITATOR)
        and passes_guard(require_can_determine, ctx, poll)
    )
    declare = (
        (voting.poll_button(poll, Text("Declare outcome"), "decision determine"),) if can_declare else ()
    )
    if decision is None:
        return RelatedDetails(buttons=declare)
    # In a chat the details of a poll have **Add action** already.
    follow_up = (
        each for each in implementation.buttons(ctx, decision) if ctx.is_page or each.path == Status.path
    )
    buttons = *declare, *follow_up, *_buttons(ctx, decision)
    manage, follows = tuple(_manage(ctx, decision)), implementation.shown(ctx, decision)
    if ctx.is_page and not decision.part:
        return RelatedDetails(_after(ctx, decision), buttons, manage, first=follows)
    return RelatedDetails((*follows, *_after(ctx, decision)), buttons, manage)


def _after(ctx: CommandContext[UnitOfWork], decision: Decision) -> tuple[Block, ...]:
    rows, minority = appeals.list_for_decision(ctx.tx, decision.id), appeals.minority(ctx.tx, decision.id)
    return cards.on_page(rows, minority) if ctx.is_page else cards.details(decision, rows, minority)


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


# Alone, and in a list


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    decision = command.decision
    if ctx.is_page:
        return web_pages.shown(ctx, decision)
    outcome = results.get_outcome(ctx.tx, get_poll(ctx.tx, decision), public=ctx.is_outside)
    buttons = *implementation.buttons(ctx, decision), *_buttons(ctx, decision)
    after = *implementation.shown(ctx, decision), *_after(ctx, decision)
    return Reply(cards.shown(decision, outcome, after, buttons))


def list_decisions(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    """On a page of the web, what ended without a decision stands beside them."""
    most, state, wanted = (
        ON_PAGE if ctx.is_page else LISTED,
        command.state or "",
        normalize_name(command.search),
    )
    skip = (command.page - 1) * most
    end = skip + most + 1
    found = closed.decided(
        ctx.tx, ctx.group.id, state, web_pages.SEARCHED if wanted else end, since=ctx.begins
    )
    matches = [each for each in found if each.decision and has_words(_searched(each.decision), wanted)]
    following = make_next_page_button(
        Text("Older"), List.path, ctx.group.id, command.page, state=state, search=command.search
    )
    if not ctx.is_page:
        here = matches[skip:end]
        told = [
            (
                each.decision,
                results.get_outcome(ctx.tx, each, public=ctx.is_outside),
                implementation.brief(ctx.tx, each.decision, ctx.now),
            )
            for each in here[:most]
            if each.decision
        ]
        return Reply(cards.listed(told, ctx.group.name, following if len(here) > most else None))
    rows = (matches if state else web_pages.latest(ctx, matches[:end], end, wanted))[skip:end]
    entries = [*web_pages.entries(ctx, rows)]
    title, more = (
        Text("Decisions of {group}", group=ctx.group.name),
        following if len(entries) > most else None,
    )
    return Reply(search_page(title, List.path, command.search, tuple(entries[:most]), more))


def _searched(decision: Decision) -> str:
    """All that somebody may remember of it."""
    return f"{decision.short} {decision.poll} {decision.question} {decision.text} {decision.rationale}"
