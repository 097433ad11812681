"""Handlers that determine an outcome, and that show and list decisions."""

from collections.abc import Iterator, Mapping
from functools import partial

from bot.blocks import Block, ButtonRow, StatusLine, Tone, to_blocks
from bot.contracts.interactions import Reply
from bot.framework.calls import page_button_for
from bot.framework.feature import RelatedDetails
from bot.framework.inbox import InboxItem
from bot.framework.pagination import require_page_exists
from bot.framework.permissions import can_use_command
from bot.framework.router import CommandRouter
from bot.framework.signature import get_signature
from bot.i18n import Text
from commands.common.context import Context
from commands.governance.decisions import forms, permissions
from commands.governance.decisions.commands import DetermineOutcome, ListDecisions, ShowDecision
from commands.governance.decisions.selectors import available_buttons, entities
from commands.governance.decisions.selectors.history import get_visible_history
from commands.governance.decisions.services import determining
from commands.governance.decisions.views import cards, history
from commands.governance.objections.handlers.show import render_objection_steps
from commands.polls.selectors import determination
from commands.polls.selectors.attendees import find_caveat
from commands.polls.selectors.outcome import get_outcome, list_outcomes
from commands.polls.selectors.records import list_open_records
from commands.polls.selectors.standing import get_standings
from storage.decisions import appeals, decisions
from storage.decisions.decisions import Decision
from storage.polls import closed, pending_outcomes
from storage.polls.polls import Poll

router = CommandRouter(Poll)

MAX_RECENT_OUTCOMES = 5
"""Number of recent outcomes that `/outcome` shows."""


DECISIONS_PER_PAGE = 10


def show_outcome_overview(ctx: Context) -> Reply | None:
    """Reply to a bare `/outcome` with pending and recent outcomes, or return None outside a group."""
    if ctx.group_or_none is None:
        return None
    latest = closed.list_decided_polls(ctx.tx, ctx.group.id, "", MAX_RECENT_OUTCOMES * 4)
    determined = [row for row in latest if row.decision and row.decision.is_declared][:MAX_RECENT_OUTCOMES]
    outcomes = list_outcomes(ctx.tx, determined, public=False)
    recent = [(row.decision, outcomes[row.poll.id]) for row in determined if row.decision]
    return Reply(cards.render_outcome_overview([*_render_pending_outcomes(ctx)], recent, ctx.now))


def _render_pending_outcomes(ctx: Context) -> Iterator[InboxItem]:
    """Yield a request for each outcome that the caller may determine. For any other, say who will."""
    all_pending = pending_outcomes.list_for_group(ctx.tx, ctx.group.id)
    pending_polls = [pending.poll for pending in all_pending]
    neutrality = determination.Neutrality(ctx.tx, pending_polls)
    can_determine = can_use_command(ctx, get_signature(DetermineOutcome))
    requested = [
        poll
        for poll in pending_polls
        if can_determine and neutrality.find_determiner_conflict(poll, ctx.membership) is None
    ]
    evidence = determination.collect_evidence_by_poll(ctx.tx, requested)
    for pending in all_pending:
        poll = pending.poll
        if poll.id in evidence:
            yield cards.render_determination_request(pending, evidence[poll.id], None)
        else:
            names = [member.name for member in neutrality.list_determiners(poll)]
            yield cards.render_pending_determination(poll, names)


@router.command(
    guards={"poll": permissions.require_can_determine_outcome},
    customize_form=forms.customize_determination_form,
    render_overview_without_arguments=show_outcome_overview,
)
def determine_outcome(ctx: Context, command: DetermineOutcome) -> Reply:
    """Determine the outcome of a poll."""
    poll = command.poll
    challenge_until = determining.determine_outcome(ctx, command)
    return Reply.from_text(cards.format_determination_confirmation(get_outcome(ctx.tx, poll).label, challenge_until))


@router.command()
def show_decision(ctx: Context, command: ShowDecision) -> Reply:
    """Show a decision with its outcome, its poll's objections, its history and the caller's buttons."""
    decision = command.decision
    poll = decision.poll
    outcome = get_outcome(ctx.tx, poll, public=ctx.is_outsider)
    buttons = (
        *available_buttons.list_add_action_buttons(ctx, decision),
        *available_buttons.list_member_buttons(ctx, decision),
    )
    details = _render_history_and_minority_views(ctx, decision, render_objection_steps(ctx, poll))
    if caveat := find_caveat(ctx, decision.poll):
        details = (StatusLine(None, caveat, Tone.WARNING), *details)
    return Reply(
        cards.render_decision(decision, outcome, details, buttons),
        list_item=cards.make_list_item(decision, outcome),
    )


@router.command()
def show_decision_list(ctx: Context, command: ListDecisions) -> Reply:
    """Show a page of the group's decisions, optionally filtered by status or search words."""
    offset = (command.page - 1) * DECISIONS_PER_PAGE
    rows = entities.search_decisions(ctx, command.state, command.search, offset + DECISIONS_PER_PAGE + 1)[offset:]
    require_page_exists(command.page, rows)
    next_page = page_button_for(
        Text("Older decisions"),
        partial(ListDecisions, state=command.state, search=command.search, page=command.page + 1),
        ctx.group.id,
    )
    shown = rows[:DECISIONS_PER_PAGE]
    outcomes = list_outcomes(ctx.tx, shown, public=ctx.is_outsider)
    lines = [(row.decision, outcomes[row.poll.id]) for row in shown if row.decision]
    open_records = () if offset or command.state else list_open_records(ctx, command.search)
    pending = get_standings(ctx.tx, open_records, ctx.now, public=ctx.is_outsider).values()
    return Reply(
        cards.render_decision_list(lines, pending, ctx.group.name, next_page if rows[DECISIONS_PER_PAGE:] else None)
    )


def render_decision_details_for_poll(ctx: Context, poll: Poll) -> RelatedDetails:
    """Return a decision's contribution to its poll's details: its history and the caller's buttons.

    If the poll has no decision yet, there is at most a button to determine its outcome.
    """
    decision = decisions.find_for_poll(ctx.tx, poll.id)
    buttons, manage = available_buttons.list_decision_buttons(ctx, poll, decision)
    if decision is None:
        return RelatedDetails(buttons=buttons)
    return RelatedDetails(_render_history_and_minority_views(ctx, decision, {}), buttons, manage)


def _render_history_and_minority_views(
    ctx: Context, decision: Decision, objection_steps: Mapping[int, Block]
) -> tuple[Block, ...]:
    events = history.render_history(get_visible_history(ctx, decision), objection_steps)
    minority = appeals.list_minority_views(ctx.tx, decision.id)
    buttons = available_buttons.list_minority_view_buttons(ctx, decision, [view.author_number for view in minority])
    return to_blocks([events, cards.render_minority_views(minority), ButtonRow(buttons)])
