"""How decisions and outcomes are found by what people type, and the windows that ask for them."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from bot.errors import CommandError, not_found
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter
from bot.framework.payloads import KEY_MARK
from bot.i18n import Text
from bot.models.charter_values import AppealStage
from bot.models.interactions import Suggestion, SystemActor
from bot.parse.tokenizer import parse_item_id
from bot.parse.values import uses_keys
from commands.governance.decisions.models import WHOLE, History
from commands.governance.decisions.rules import OUTCOMES, bodies, why_excluded
from commands.governance.decisions.views import cards
from commands.polls.api import results
from commands.polls.api.opening import group_rules
from commands.polls.api.results import determination
from storage.action_items import ActionItemEvent
from storage.db.normalize import filter_matches, normalize_name
from storage.decisions import appeals, decisions, implementation
from storage.decisions.appeals import AppealCase, AppealStatus
from storage.decisions.decisions import Decision, DecisionStatus
from storage.members import people
from storage.polls import closed, polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

SUGGESTED = 25


ADOPTED, NOT_ADOPTED = "adopted", "not adopted"
"""What an outcome means where its word leaves that open."""


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Decision:
    """A decision of this group, by its own id or by that of its poll. A timer finds those of all groups, and locks the
    group before it reads."""
    by_clock = ctx.request.actor is SystemActor.CLOCK
    if is_key or by_clock:
        found = decisions.by_key(ctx.tx, typed)
    elif typed.strip()[:1] in "pP":
        found = decisions.of_poll_number(ctx.tx, ctx.group.id, *parse_item_id(typed, "p"))
    else:
        found = decisions.find_by_number(ctx.tx, ctx.group.id, *parse_item_id(typed, "d"))
    if found is None or not (by_clock or found.group_id == ctx.group.id):
        raise not_found(Text("There is no such decision here."))
    if by_clock:
        people.lock_group(ctx.tx, found.group_id)
        found = decisions.by_key(ctx.tx, typed) or found
    return found


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    """The newest first."""
    if ctx.group_or_none is None:
        return ()
    newest = closed.decided(ctx.tx, ctx.group.id, "", 4 * SUGGESTED)
    rows = {row.decision.id: row for row in newest if row.decision}
    decided = [row.decision for row in newest if row.decision]
    matches = filter_matches(decided, typed, suits, lambda each: f"{each.short} {each.question}")
    return [
        Suggestion(
            each.short, cards.line(each, results.get_outcome(ctx.tx, rows[each.id], public=ctx.is_outside))
        )
        for each in matches[:SUGGESTED]
    ]


def suggest_outcomes(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    """Outcomes that the votes on the poll do not contradict."""
    poll = _poll_given(ctx)
    known = possible_outcomes(ctx.tx, poll) if poll is not None and poll.result else OUTCOMES
    wanted = normalize_name(typed)
    return [
        Suggestion(each, results.outcome_name(each))
        for each in known
        if wanted in normalize_name(each) and suits(each)
    ]


def suggest_meanings(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    """What the outcomes of the poll can mean, where their words leave it open."""
    poll, wanted = _poll_given(ctx), normalize_name(typed)
    known = _open_meanings(ctx, poll) if poll is not None and poll.result else (ADOPTED, NOT_ADOPTED)
    return [
        Suggestion(each, results.outcome_name(each))
        for each in known
        if wanted in normalize_name(each) and suits(each)
    ]


def _open_meanings(ctx: CommandContext[UnitOfWork], poll: Poll) -> tuple[str, ...]:
    every = (determination.meanings(poll, outcome) for outcome in possible_outcomes(ctx.tx, poll))
    return tuple(dict.fromkeys(each for choices in every for each in choices))


def _poll_given(ctx: CommandContext[UnitOfWork]) -> Poll | None:
    """The poll that the command names, or whose decision it names."""
    given = ctx.request.given
    for name in ("poll", "decision"):
        if ctx.group_or_none is not None and (typed := given.get(name)):
            is_key = uses_keys(ctx.request) or typed.startswith(KEY_MARK)
            try:
                thing = ctx.registry.entities[name].find(ctx, typed.removeprefix(KEY_MARK), is_key)
            except CommandError:
                return None
            return get_poll(ctx.tx, thing) if isinstance(thing, Decision) else thing
    return None


def get_poll(tx: UnitOfWork, decision: Decision) -> Poll:
    poll = polls.find_in_any_group(tx, decision.poll_key)
    assert poll is not None, "a poll is never deleted"
    return poll


def known_outcomes(tx: UnitOfWork, poll: Poll) -> tuple[str, ...]:
    """The outcomes that the rules of the poll name. After a tie, these are the answers that tied."""
    return determination.tied_answers(poll) or group_rules.terms_of(tx, poll).designations or OUTCOMES


def possible_outcomes(tx: UnitOfWork, poll: Poll) -> Sequence[str]:
    """The outcomes that votes and objections do not contradict."""
    known, evidence = known_outcomes(tx, poll), determination.evidence(tx, poll)
    return [each for each in known if why_excluded(each, known, evidence) is None]


def list_current_appeals(tx: UnitOfWork, decision: Decision) -> list[AppealCase]:
    return appeals.current(appeals.list_for_decision(tx, decision.id))


def list_own_appeals(ctx: CommandContext[UnitOfWork], decision: Decision) -> list[AppealCase]:
    """What the caller has raised against it."""
    return [
        each for each in list_current_appeals(ctx.tx, decision) if each.raised_by == ctx.membership.number
    ]


def is_awaiting_acceptance(contest: AppealCase) -> bool:
    """Whether a challenge was answered, and the person who challenged has not said what they think of it."""
    return contest.state in (AppealStatus.KEPT, AppealStatus.CHANGED) and not contest.settled


def filter_open_appeals(rows: Iterable[AppealCase]) -> list[AppealCase]:
    return [each for each in rows if each.state == AppealStatus.OPEN and not each.settled]


def find_next_appeal_stage(tx: UnitOfWork, decision: Decision) -> tuple[int, AppealStage] | None:
    """Who would decide the next appeal, with the number of that step. None where the rules have nobody else. Nobody is
    asked twice."""
    ladder = bodies(group_rules.terms_of(tx, get_poll(tx, decision)).ladder)
    steps = [
        each.step
        for each in list_current_appeals(tx, decision)
        if each.state in (AppealStatus.CONFIRMED, AppealStatus.OPEN)
    ]
    step = max(steps, default=0)
    return (step + 1, ladder[step]) if step < len(ladder) else None


def can_appeal_further(tx: UnitOfWork, decision: Decision) -> bool:
    """Whether the rules have another body to appeal to."""
    return find_next_appeal_stage(tx, decision) is not None


def whole_of(tx: UnitOfWork, decision: Decision) -> Decision | None:
    """None while other parts wait for their outcome."""
    return decisions.find_by_number(tx, decision.group_id, decision.number) if decision.part else decision


def history_of(tx: UnitOfWork, whole: Decision) -> History:
    actions = {action.number: action for action in implementation.actions(tx, whole.group_id, whole.poll_id)}
    steps: list[implementation.Update | ActionItemEvent] = [
        *implementation.updates(tx, whole.group_id, whole.number),
        *(implementation.action_steps(tx, whole.group_id, whole.poll_id) if actions else ()),
    ]
    parts = decisions.of_parts(tx, whole.poll_id)
    titles = implementation.part_titles(tx, whole.poll_id) if parts else {}
    adopted = {
        each.part for each in parts or (whole,) if each.adopted and each.state != DecisionStatus.SET_ASIDE
    }
    in_order = [number for number in titles or (WHOLE,) if number in adopted]
    replaced = {  # What is replaced as a whole keeps its history.
        each.part: each.changed_at
        for each in parts
        if each.replaced_by and (whole.is_in_force or each.changed_seq != whole.changed_seq)
    }
    return History(titles, in_order, replaced, sorted(steps, key=lambda step: step.seq), actions)
