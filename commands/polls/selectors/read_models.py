"""The read models of a poll's summary, outcome and votes, which the pages of other features show too."""

from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import Literal

from bot.blocks import Quote, Tone
from bot.domain.polls.choices import (
    RATING_SCALES,
    UNANSWERED,
    Ranking,
    Ratings,
    format_option_key,
    list_option_keys,
    split_choice,
)
from bot.domain.polls.methods import ABSTAIN, NEUTRAL_CHOICES, NO, OBJECT, VotingMethod
from bot.domain.polls.results import ResultRow
from bot.domain.schemas import PersonRef
from bot.i18n import LazyText, Text, verbatim_text
from bot.rendering.role_labels import format_stakeholder
from commands.common.context import Context
from commands.polls import schemas
from commands.polls.domain.consensus import has_passed_in_silence, is_silence_agreement
from commands.polls.domain.counting.silence import list_silent_rows
from commands.polls.domain.details import has_ended
from commands.polls.domain.outcome import PollOutcome, Silence
from commands.polls.domain.versions import Passage
from commands.polls.permissions import is_offered_ballot
from commands.polls.schemas import Choice, OutcomeTone, PollState, PollSummary, Side
from commands.polls.selectors.counts import count_votes_by_poll, make_turnout_rows
from commands.polls.selectors.outcome import get_outcomes_by_poll_id
from commands.polls.selectors.own_vote import find_own_voter, get_own_voters, is_represented
from commands.polls.selectors.reach import LiveTurnout
from commands.polls.selectors.standing import get_standing
from commands.polls.views import labels
from commands.polls.views.elections import NONE_OF_THE_CANDIDATES_LABEL
from commands.polls.views.heard import format_last_call
from commands.polls.views.labels import METHOD_LABELS, format_non_binding_notice
from commands.polls.views.lists import format_entered_by, format_implied_reason
from commands.polls.views.standing import describe_standing
from commands.polls.views.turnout import format_turnout
from storage.members.references import StakeholderGroupIndex
from storage.objections.objections import summarize_objections_by_poll
from storage.polls.ballots import NamedVote
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.polls.voters import has_voted

STATES = {
    PollStatus.SCHEDULED: (PollState.SCHEDULED, Text("Scheduled")),
    PollStatus.OPEN: (PollState.OPEN, Text("Open")),
    PollStatus.CLOSED: (PollState.CLOSED, Text("Closed")),
    PollStatus.CANCELLED: (PollState.CANCELLED, Text("Cancelled")),
}
_METHOD_LABELS = METHOD_LABELS | {
    VotingMethod.COMMENTS: Text("Public comment"),
    VotingMethod.NOMINATIONS: Text("Nominations"),
}
_TONES = {
    Tone.SUCCESS: OutcomeTone.POSITIVE,
    Tone.FAILURE: OutcomeTone.NEGATIVE,
    Tone.WARNING: OutcomeTone.PENDING,
}

BALLOT_TYPES: dict[VotingMethod, Literal["approval", "ranking", "scores", "availability"]] = {
    VotingMethod.APPROVAL: "approval",
    VotingMethod.RANKED: "ranking",
    VotingMethod.SCORE: "scores",
    VotingMethod.AVAILABILITY: "availability",
}
"""The ballot of each method that does not take a single choice."""


def summarize_polls(ctx: Context, rows: list[Poll]) -> list[PollSummary]:
    """Convert polls for a list, without a statement for each."""
    groups = StakeholderGroupIndex(ctx)
    get_own_voters(ctx, rows)  # One statement for all summaries.
    outcomes = get_outcomes_by_poll_id(ctx.tx, rows, public=ctx.is_outsider)
    open_counts = count_votes_by_poll(
        ctx.tx, [poll for poll in rows if poll.state == PollStatus.OPEN and not poll.is_open_call]
    )

    def list_turnout_rows(poll: Poll) -> Sequence[ResultRow]:
        if (outcome := outcomes.get(poll.id)) and outcome.result:
            return outcome.result.stakeholder_rows
        return make_turnout_rows(poll, open_counts.get(poll.id, {}), public=ctx.is_outsider)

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
    state, state_label = STATES[poll.state]
    if poll.is_draft and state is PollState.SCHEDULED:
        state_label = Text("Draft")
    silent_rows = list_silent_rows(live.rows)
    rows = [
        schemas.GroupTurnout(
            stakeholder_group=groups.find(row.stakeholder_name),
            combined_groups=[*map(groups.find, row.combined_names)],
            voted=row.voted_count,
            eligible=row.eligible_count,
            otherwise_took_part=row.heard_count,
            is_silent=row in silent_rows,
            reach=_make_reach(poll, row),
        )
        for row in live.rows
        if row.eligible_count
    ]
    is_replaced = outcome and outcome.result and has_passed_in_silence(poll, outcome.result)
    turnout = schemas.Turnout(
        unit="organisations" if poll.rules.counts_organizations else "votes" if poll.rules.counts_seats else "people",
        summary=None if is_replaced else ctx.localize(format_turnout(poll, live.rows)),
        voted=sum(row.voted_count for row in live.rows),
        eligible=sum(row.eligible for row in rows),
        by_stakeholder_group=rows,
        is_silence_a_concern=_is_silence_a_concern(poll, live.rows, ctx.now),
        last_call_notice=ctx.localize_optional(format_last_call(poll, live.rows, live.last_call_until)),
        has_had_last_call=poll.last_call is not None,
    )
    # A cancelled poll keeps its count only if the votes were already visible.
    has_count = state is not PollState.CANCELLED or poll.has_result
    method_label = Text("dot voting") if poll.rules.budget else _METHOD_LABELS[poll.method]
    agreement = None
    if poll.is_record:
        method_label = Text("Already agreed")
        agreement = _make_agreement(ctx, poll)
    return PollSummary(
        id=poll.short_id,
        question=ctx.localize(verbatim_text(poll.question)),
        method=poll.method,
        method_label=ctx.localize(method_label),
        state=state,
        state_label=ctx.localize(state_label),
        visibility=poll.visibility,
        is_non_binding=bool(format_non_binding_notice(poll)),
        opens_at=poll.opens_at,
        is_draft=poll.is_draft,
        closes_at=None if poll.is_draft else poll.closes_at,
        ended_at=poll.ended_at,
        turnout=turnout if rows and has_count and not poll.is_record else None,
        agreement=agreement,
        outcome=make_outcome(ctx, outcome) if outcome else None,
        viewer_can_vote=is_offered_ballot(ctx, poll),
        viewer_has_voted=has_voted(find_own_voter(ctx, poll)),
        viewer_is_represented=is_represented(ctx, poll),
    )


def _make_agreement(ctx: Context, record: Poll) -> schemas.Agreement:
    standing = get_standing(ctx.tx, record, ctx.now, public=ctx.is_outsider)
    words = describe_standing(standing)
    return schemas.Agreement(
        agreed_on=record.get_agreement().agreed_on,
        statement=ctx.localize(words.statement),
        standing=standing.state,
        standing_label=ctx.localize(words.badge),
        standing_tone=_TONES.get(words.tone, OutcomeTone.NEUTRAL),
        summary=ctx.localize(words.text),
    )


def _is_silence_a_concern(poll: Poll, rows: Sequence[ResultRow], now: datetime) -> bool:
    if is_silence_agreement(poll):
        return False
    halfway = poll.opens_at + (poll.closes_at - poll.opens_at) / 2
    return has_ended(poll) or (now >= halfway and any(row.voted_count for row in rows))


def _make_reach(poll: Poll, row: ResultRow) -> schemas.Reach | None:
    reach = row.reach
    # Subtracting single voters from a secret ballot's reach would show who has voted.
    if reach is None or (poll.rules.is_secret and row.voted_count >= row.eligible_count):
        return None
    outdated_count = min(reach.outdated_count, reach.notified_count)  # The rest are reported as not reached.
    return schemas.Reach(
        to_confirm=0 if reach.heard_count else outdated_count,  # Those heard include them.
        notified=reach.notified_count - (reach.heard_count or outdated_count),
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

    def convert(quote: Quote) -> schemas.Quotation:
        author_name = ctx.localize(quote.author) if quote.author else None
        return schemas.Quotation(text=ctx.localize(quote.text), author_name=author_name)

    return schemas.Outcome(
        label=ctx.localize(outcome.label),
        badge=ctx.localize(outcome.badge),
        heading=ctx.localize(outcome.heading),
        summary=ctx.localize(outcome.summary),
        silence=_make_silence(ctx, outcome.silence) if outcome.silence else None,
        explanation=ctx.localize(outcome.explanation),
        tone=_TONES.get(outcome.tone, OutcomeTone.NEUTRAL),
        is_adopted=outcome.is_adopted,
        decision_id=outcome.decision_short_id or None,
        rationale=convert(outcome.rationale) if outcome.rationale else None,
        ruling=convert(outcome.ruling) if outcome.ruling else None,
    )


def make_vote(ctx: Context, groups: StakeholderGroupIndex, poll: Poll, vote: NamedVote) -> schemas.Vote:
    """Convert a vote that the viewer may see."""
    choice = make_choice(ctx, poll, vote.choice)
    return schemas.Vote(
        voter=PersonRef(
            id=vote.participant_number,
            name=ctx.localize_optional(vote.name),
            stakeholder_group=groups.find(vote.stakeholder),
        ),
        ballot=make_ballot(poll, vote.choice),
        label=choice.label,
        side=choice.side,
        reason=ctx.localize(verbatim_text(get_vote_reason(vote))) or None,
        entered_by_label=ctx.localize_optional(format_entered_by(vote)),
        implied_label=ctx.localize_optional(format_implied_reason(vote)),
        organisation=ctx.localize_optional(vote.organization),
    )


def get_vote_reason(vote: NamedVote) -> str:
    """Return a vote's reason, unless it is an objection, which is listed with its response instead."""
    return "" if vote.choice == OBJECT else vote.reason


def make_choice(ctx: Context, poll: Poll, stored: str) -> Choice:
    """Convert a stored choice."""
    traits = poll.method.traits
    side = None
    if stored in NEUTRAL_CHOICES:
        side = Side.NEUTRAL
    elif stored in traits.fixed_choices:
        side = Side.IN_FAVOUR if stored in traits.choices_in_favor else Side.AGAINST
    label: LazyText = labels.format_button_label(poll.options, stored)
    if stored == NO and poll.options:
        label = NONE_OF_THE_CANDIDATES_LABEL
    return Choice(key=stored, label=ctx.localize(label), side=side)


def make_ballot(poll: Poll, stored: str) -> schemas.Ballot | None:
    """Convert a stored choice to the ballot of the poll's method."""
    method = poll.method
    if not stored:
        return None
    if stored == ABSTAIN or method not in BALLOT_TYPES:
        return schemas.ChoiceBallot(choice=stored)
    if method is VotingMethod.APPROVAL:
        return schemas.ApprovalBallot(approved=[*split_choice(stored)])
    if method is VotingMethod.RANKED:
        return schemas.RankingBallot(
            ranking=[[format_option_key(index) for index in tier] for tier in Ranking.parse(stored).tiers]
        )
    points = Ratings.parse(stored).to_points(method)
    scores = {key: points.get(index, 0) for index, key in enumerate(list_option_keys(poll.options))}
    if method is VotingMethod.AVAILABILITY:
        scale = RATING_SCALES[method]
        unanswered = dict.fromkeys(map(format_option_key, Ratings.parse(stored).unanswered_indexes), UNANSWERED)
        return schemas.AvailabilityBallot(
            availability={key: scale[score] for key, score in scores.items()} | unanswered
        )
    return schemas.ScoresBallot(scores=scores)


def convert_passages(ctx: Context, passages: Iterable[Passage]) -> list[list[schemas.TextSegment]]:
    """Convert the changed lines of a text."""
    return [
        [schemas.TextSegment(kind=kind, text=ctx.localize(verbatim_text(text))) for kind, text in passage]
        for passage in passages
    ]


def summarize_open_polls(ctx: Context, rows: Sequence[Poll]) -> list[schemas.OpenPollSummary]:
    """Summarise open polls, each with the number of its open objections or disputes."""
    by_poll = summarize_objections_by_poll(ctx.tx, rows) if rows else {}
    return [
        schemas.OpenPollSummary(**dict(summary), open_objection_count=len(by_poll[poll.id].open_short_ids))
        for poll, summary in zip(rows, summarize_polls(ctx, list(rows)), strict=True)
    ]
