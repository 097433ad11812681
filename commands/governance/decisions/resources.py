"""The queries that serve decisions to pages and to the API."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from bot.blocks import ButtonStyle
from bot.domain.schemas import PAGE_SIZE, CursorPage
from bot.errors import not_found_error
from bot.framework.calls import button_for
from bot.framework.permissions import list_allowed_actions, list_unavailable_actions, make_button_filter
from bot.framework.resources import Mutation, Query, WebhookEventType, make_action
from bot.framework.visibility import is_short_id_visible
from bot.i18n import Text
from commands.common.context import Context
from commands.governance.decisions import commands, permissions, schemas
from commands.governance.decisions.domain.history import DecisionEvent, DecisionEventKind, replay
from commands.governance.decisions.schemas import DecisionFilters, DecisionListItem, DecisionWithHistory
from commands.governance.decisions.selectors import available_buttons, entities
from commands.governance.decisions.selectors.history import get_histories, get_visible_history, omit_private_events
from commands.governance.decisions.views.history import format_event_label
from commands.polls.commands.recording import RecordDecision
from commands.polls.commands.viewing import ShowPoll
from commands.polls.permissions.kept_votes import sees_only_ballot
from commands.polls.selectors.outcome import get_outcome, list_outcomes
from commands.polls.selectors.read_models import summarize_open_polls
from commands.polls.selectors.records import list_open_records
from storage.decisions import appeals, decisions
from storage.decisions.appeals import AppealStatus
from storage.decisions.decisions import Decision
from storage.members.references import get_person_refs
from storage.polls import closed
from storage.polls.closed import EndedPoll
from storage.polls.polls import Poll

RECENT_DECISION_COUNT: Final = 5
_APPEAL_STATE_LABELS: Final = {
    AppealStatus.GATHERING_SUPPORT: Text("Seeking support"),
    AppealStatus.OPEN: Text("Unanswered"),
    AppealStatus.MAINTAINED: Text("Outcome maintained"),
    AppealStatus.OUTCOME_CHANGED: Text("Outcome changed"),
    AppealStatus.LAPSED: Text("Lapsed"),
    AppealStatus.CONFIRMED: Text("Outcome confirmed"),
    AppealStatus.SET_ASIDE: Text("Set aside"),
}


def list_decisions(
    ctx: Context, command: commands.ListDecisions, filters: DecisionFilters
) -> CursorPage[DecisionWithHistory]:
    """List decisions, newest first."""
    # A search looks only so far from each cursor, so with longer pages it would end sooner.
    size = PAGE_SIZE if filters.search else ctx.page_size
    rows = entities.search_decisions(ctx, filters.state, filters.search, size + 1, before_number=filters.cursor)
    listed = [row.decision for row in rows if row.decision]
    histories = {key: omit_private_events(ctx, events) for key, events in get_histories(ctx.tx, listed).items()}
    items = [
        DecisionWithHistory(**dict(item), history=_convert_history(ctx, histories[decision.id]))
        for decision, item in zip(listed, _make_list_items(ctx, rows), strict=True)
    ]
    return CursorPage[DecisionWithHistory].from_items(items, lambda decision: decision.id.removeprefix("D-"), size)


def list_recent_decisions(ctx: Context, command: commands.ListDecisions) -> CursorPage[DecisionListItem]:
    """List the five newest decisions."""
    rows = entities.search_decisions(ctx, None, "", RECENT_DECISION_COUNT)
    return CursorPage[DecisionListItem](items=_make_list_items(ctx, rows), next_cursor=None)


def list_pending_decisions(ctx: Context, command: commands.ListDecisions) -> schemas.PendingDecisionList:
    """List the records of agreements that can still be disputed, newest first."""
    record = replace(button_for(Text("Record a decision"), RecordDecision, ctx.group.id), style=ButtonStyle.PRIMARY)
    return schemas.PendingDecisionList(
        items=summarize_open_polls(ctx, list_open_records(ctx)), actions=list_allowed_actions(ctx, [record])
    )


def get_decision(ctx: Context, command: commands.ShowDecision) -> schemas.Decision:
    """Get a decision, with its history, challenges, appeals and minority views."""
    return _make_decision(ctx, command.decision, command.decision.poll)


def _make_decision(ctx: Context, decision: Decision, poll: Poll) -> schemas.Decision:
    tx = ctx.tx
    minority_views = _list_minority_views(ctx, decision)
    buttons, manage_buttons = available_buttons.list_decision_buttons(ctx, poll, decision)
    buttons += available_buttons.list_minority_view_buttons(ctx, decision, [view.author.id for view in minority_views])
    buttons += available_buttons.list_add_action_buttons(ctx, decision)
    actions = [
        make_action(button, ctx.localize) for button in filter(make_button_filter(ctx), (*buttons, *manage_buttons))
    ]
    if decision.is_declared and decision.is_in_force:
        actions += list_unavailable_actions(ctx, decision, [commands.ChallengeOutcome], actions)
    row = closed.get_ended_poll(tx, decision.poll_id)
    outcome = get_outcome(tx, row, public=ctx.is_outsider)
    events = get_visible_history(ctx, decision)
    superseded = [event.other_decision_id for event in events if event.kind is DecisionEventKind.SUPERSEDES]
    later_id = f"D-{decision.replaced_by_number}"
    return schemas.Decision(
        **dict(entities.make_list_item(ctx, outcome, decision)),
        history=_convert_history(ctx, events),
        challenge_until=permissions.find_challenge_deadline(decision),
        appeal_until=permissions.find_appeal_deadline(tx, decision),
        superseded_by_id=later_id if decision.replaced_by_number and is_short_id_visible(ctx, later_id) else None,
        supersedes_ids=superseded,
        appeals=_list_appeals(ctx, decision),
        minority_views=minority_views,
        actions=actions,
    )


def get_decision_of_poll(ctx: Context, command: ShowPoll) -> schemas.Decision:
    """Get the decision that resulted from a poll.

    Raises:
        CommandError: The poll has not led to a decision, or the caller may see only its result.
    """
    decision = decisions.find_for_poll(ctx.tx, command.poll.id)
    if decision is None or sees_only_ballot(ctx, command.poll):
        raise not_found_error(Text("That decision was not found in this group."))
    return _make_decision(ctx, decision, command.poll)


def _convert_history(ctx: Context, events: Sequence[DecisionEvent]) -> list[schemas.DecisionEvent]:
    pending = replay(events).pending_cases

    def convert(event: DecisionEvent) -> schemas.DecisionEvent:
        case = event.opened_case if event.opened_case in pending else None
        return schemas.DecisionEvent(
            kind=event.kind,
            occurred_at=event.occurred_at,
            author_name=ctx.localize_optional(event.actor_name),
            label=ctx.localize(format_event_label(event)),
            has_reasons=event.has_reasons,
            text=ctx.localize_optional(event.text),
            pending_label=ctx.localize(_APPEAL_STATE_LABELS[case.state]) if case else None,
            due_at=case.due_at if case else None,
        )

    return [*map(convert, events)]


def _list_appeals(ctx: Context, decision: Decision) -> list[schemas.Appeal]:
    cases = appeals.list_for_decision(ctx.tx, decision.id)
    responder_numbers = {case.responder.number for case in cases if case.responder}
    people = get_person_refs(ctx, responder_numbers.union(case.appellant_number for case in cases))
    return [
        schemas.Appeal(
            level=case.level,
            state=case.state,
            state_label=ctx.localize(_APPEAL_STATE_LABELS[case.state]),
            appellant=people[case.appellant_number],
            reason=ctx.localize_optional(case.reason),
            due_at=case.due_at,
            responder=people[case.responder.number] if case.responder else None,
            response=ctx.localize_optional(case.response),
        )
        for case in cases
    ]


def _list_minority_views(ctx: Context, decision: Decision) -> list[schemas.MinorityView]:
    views = appeals.list_minority_views(ctx.tx, decision.id)
    people = get_person_refs(ctx, [view.author_number for view in views])
    return [
        schemas.MinorityView(author=people[view.author_number], text=ctx.localize_optional(view.text)) for view in views
    ]


def _make_list_items(ctx: Context, rows: Sequence[EndedPoll]) -> list[DecisionListItem]:
    listed = [(row, row.decision) for row in rows if row.decision]
    outcomes = list_outcomes(ctx.tx, rows, public=ctx.is_outsider)
    return [entities.make_list_item(ctx, outcomes[row.poll.id], decision) for row, decision in listed]


_DECISION: Final = "decisions/{decision}"
RESOURCES = (
    Query("decisions", commands.ListDecisions, list_decisions, DecisionFilters),
    Query("decisions/recent", commands.ListDecisions, list_recent_decisions),
    Query("decisions/pending", commands.ListDecisions, list_pending_decisions),
    Query(_DECISION, commands.ShowDecision, get_decision),
    Query("polls/{poll}/decision", ShowPoll, get_decision_of_poll),
    Mutation("polls/{poll}/decision", commands.DetermineOutcome, returns="polls/{poll}/decision", creates=True),
    Mutation(f"{_DECISION}/challenge", commands.ChallengeOutcome, returns=_DECISION),
    Mutation(f"{_DECISION}/appeal", commands.AppealOutcome, returns=_DECISION),
    Mutation(f"{_DECISION}/minority-views", commands.AddMinorityView, returns=_DECISION),
    Mutation(f"{_DECISION}/minority-views/delete", commands.DeleteMinorityView, returns=_DECISION),
    Mutation(f"{_DECISION}/supersede", commands.SupersedeDecision, returns=_DECISION),
    WebhookEventType(
        "decision.created",
        "A binding poll was passed or rejected, or its outcome was determined."
        " The field `data.outcome.is_adopted` says whether the proposal was adopted.",
        DecisionListItem,
    ),
    WebhookEventType(
        "decision.updated",
        "A decision was challenged, changed, set aside or superseded.",
        DecisionListItem,
    ),
    Mutation(f"{_DECISION}/appeal/decide", commands.DecideAppeal, returns=_DECISION),
    Mutation(f"{_DECISION}/appeal/support", commands.SupportAppeal, returns=_DECISION),
    Mutation(f"{_DECISION}/challenge/respond", commands.RespondToChallenge, returns=_DECISION),
    Mutation(f"{_DECISION}/challenge/accept", commands.AcceptChallengeResponse, returns=_DECISION),
)
