"""The list of polls."""

from __future__ import annotations

from collections.abc import Sequence

from bot.blocks import ButtonStyle, Tone
from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.results import Reach, ResultRow
from bot.domain.schemas import PAGE_SIZE, CursorPage
from bot.framework.calls import button_for
from bot.framework.permissions import can_use_command
from bot.framework.resources import make_action
from bot.framework.signature import get_signature
from bot.i18n import Text, verbatim_text
from bot.rendering.role_labels import format_stakeholder
from commands.common.context import Context
from commands.polls import commands, schemas
from commands.polls.domain.silence import list_silent_rows
from commands.polls.models import PollOutcome, Silence, has_ended
from commands.polls.permissions import can_vote
from commands.polls.schemas import OutcomeTone, PollState, PollSummary
from commands.polls.selectors.details import count_votes_by_poll, make_turnout_rows
from commands.polls.selectors.outcome import list_outcomes
from commands.polls.selectors.own_voter import find_own_voter, get_own_voters
from commands.polls.selectors.reach import LiveTurnout
from commands.polls.views.heard import format_last_call
from commands.polls.views.labels import METHOD_LABELS, format_non_binding_notice
from storage.members.references import StakeholderGroupIndex
from storage.polls import closed, polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.polls.voters import has_voted

_STATES = {
    PollStatus.SCHEDULED: (PollState.SCHEDULED, Text("Scheduled")),
    PollStatus.OPEN: (PollState.OPEN, Text("Open")),
    PollStatus.CLOSED: (PollState.CLOSED, Text("Closed")),
    PollStatus.CANCELLED: (PollState.CANCELLED, Text("Cancelled")),
}
_METHOD_LABELS = METHOD_LABELS | {
    VotingMethod.COMMENTS: Text("Public comment"),
    VotingMethod.SIGNATURES: Text("Sign-on letter"),
    VotingMethod.NOMINATIONS: Text("Nominations"),
}
_TONES = {
    Tone.SUCCESS: OutcomeTone.POSITIVE,
    Tone.FAILURE: OutcomeTone.NEGATIVE,
    Tone.WARNING: OutcomeTone.PENDING,
}


def list_polls(ctx: Context, command: commands.ListPolls, filters: schemas.PollFilters) -> CursorPage[PollSummary]:
    """List polls, newest first."""
    status = next((status for status, (state, _) in _STATES.items() if state is filters.state), None)
    rows = polls.list_polls(
        ctx.tx,
        ctx.group.id,
        status,
        PAGE_SIZE + 1,
        search=filters.search,
        since=ctx.visible_since,
        before_number=filters.cursor,
    )
    return CursorPage[PollSummary].from_items(summarize_polls(ctx, rows), lambda poll: poll.id.removeprefix("P-"))


def list_open_polls(ctx: Context, command: commands.ListPolls) -> CursorPage[PollSummary]:
    """List the newest open polls on a single page, earliest deadline first."""
    rows = polls.list_polls(ctx.tx, ctx.group.id, PollStatus.OPEN, PAGE_SIZE, since=ctx.visible_since)
    rows.sort(key=lambda poll: (poll.closes_at, poll.number))
    return CursorPage[PollSummary](items=summarize_polls(ctx, rows), next_cursor=None)


def count_polls(ctx: Context, command: commands.ListPolls) -> schemas.PollCounts:
    """Count polls by status."""
    counts = polls.count_by_state(ctx.tx, ctx.group.id, ctx.visible_since)
    actions = []
    if ctx.membership_or_none is not None and can_use_command(ctx, get_signature(commands.OpenPoll)):
        add = button_for(Text("New poll"), commands.OpenPoll, ctx.group.id)
        actions.append(make_action(add, ctx.localize, ButtonStyle.PRIMARY))
    return schemas.PollCounts(
        scheduled=counts.get(PollStatus.SCHEDULED, 0),
        open=counts.get(PollStatus.OPEN, 0),
        closed=counts.get(PollStatus.CLOSED, 0),
        cancelled=counts.get(PollStatus.CANCELLED, 0),
        actions=actions,
    )


def get_poll_summary(ctx: Context, command: commands.ShowPoll) -> PollSummary:
    """Get only a poll's status and turnout, which is quick enough to repeat while it is open."""
    return summarize_polls(ctx, [command.poll])[0]


def summarize_polls(ctx: Context, rows: list[Poll]) -> list[PollSummary]:
    """Convert polls for a list, without a statement for each."""
    groups = StakeholderGroupIndex(ctx)
    get_own_voters(ctx, rows)  # One statement for all summaries.
    ended = closed.list_by_ids(ctx.tx, [poll.id for poll in rows if has_ended(poll)])
    outcomes = list_outcomes(ctx.tx, ended, public=ctx.is_outsider)
    open_counts = count_votes_by_poll(
        ctx.tx, [poll for poll in rows if poll.state == PollStatus.OPEN and not poll.is_open_call]
    )

    def list_turnout_rows(poll: Poll) -> Sequence[ResultRow]:
        if (outcome := outcomes.get(poll.id)) and outcome.result:
            return outcome.result.stakeholder_rows
        return make_turnout_rows(poll, open_counts.get(poll.id, {}), {}, public=ctx.is_outsider)

    return [
        make_summary(ctx, groups, poll, outcomes.get(poll.id), LiveTurnout(list_turnout_rows(poll))) for poll in rows
    ]


def make_summary(
    ctx: Context,
    groups: StakeholderGroupIndex,
    poll: Poll,
    outcome: PollOutcome | None,
    live: LiveTurnout,
) -> PollSummary:
    """Convert a poll, with the turnout as the viewer may see it."""
    state, state_label = _STATES[poll.state]
    if poll.is_draft and state is PollState.SCHEDULED:
        state_label = Text("Draft")
    silent_rows = list_silent_rows(live.rows)
    rows = [
        schemas.GroupTurnout(
            stakeholder_group=groups.find(row.stakeholder_name),
            combined_groups=[*map(groups.find, row.combined_names)],
            voted=row.voted_count,
            eligible=row.eligible_count,
            is_silent=row in silent_rows,
            reach=_make_reach(row.reach) if row.reach else None,
        )
        for row in live.rows
        if row.eligible_count
    ]
    turnout = schemas.Turnout(
        voted=sum(row.voted_count for row in live.rows),
        eligible=sum(row.eligible for row in rows),
        by_stakeholder_group=rows,
        last_call_notice=ctx.localize_optional(format_last_call(poll, live.rows, live.last_call_until)),
    )
    # A cancelled poll keeps its count only if the votes were already visible.
    has_count = state is not PollState.CANCELLED or poll.has_result
    return PollSummary(
        id=poll.short_id,
        question=ctx.localize(verbatim_text(poll.question)),
        method=poll.method,
        method_label=ctx.localize(_METHOD_LABELS[VotingMethod.DOTS if poll.rules.budget else poll.method]),
        state=state,
        state_label=ctx.localize(state_label),
        visibility=poll.visibility,
        is_non_binding=bool(format_non_binding_notice(poll)),
        opens_at=poll.opens_at,
        is_draft=poll.is_draft,
        closes_at=None if poll.is_draft else poll.closes_at,
        ended_at=poll.ended_at,
        turnout=turnout if rows and has_count else None,
        outcome=make_outcome(ctx, outcome) if outcome else None,
        viewer_can_vote=can_vote(ctx, poll),
        viewer_has_voted=has_voted(find_own_voter(ctx, poll)),
    )


def _make_reach(reach: Reach) -> schemas.Reach:
    outdated_count = min(reach.outdated_count, reach.notified_count)  # The rest are reported as not reached.
    return schemas.Reach(
        to_confirm=outdated_count,
        notified=reach.notified_count - outdated_count,
        to_be_notified=reach.pending_count,
        not_reached=reach.unreached_count,
    )


def _make_silence(ctx: Context, silence: Silence) -> schemas.Silence:
    return schemas.Silence(
        stakeholder_groups=[ctx.localize(format_stakeholder(name)) for name in silence.stakeholder_names],
        title=ctx.localize(silence.title),
        explanation=ctx.localize_optional(silence.explanation),
    )


def make_outcome(ctx: Context, outcome: PollOutcome) -> schemas.Outcome:
    """Convert an outcome to the viewer's language."""
    rationale = None
    if quote := outcome.rationale:
        author_name = ctx.localize(quote.author) if quote.author else None
        rationale = schemas.Quotation(text=ctx.localize(quote.text), author_name=author_name)
    return schemas.Outcome(
        label=ctx.localize(outcome.label),
        heading=ctx.localize(outcome.heading),
        silence=_make_silence(ctx, outcome.silence) if outcome.silence else None,
        explanation=ctx.localize(outcome.explanation),
        tone=_TONES.get(outcome.tone, OutcomeTone.NEUTRAL),
        is_adopted=outcome.is_adopted,
        decision_id=outcome.decision_short_id or None,
        rationale=rationale,
    )
