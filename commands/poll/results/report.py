"""The report on a poll in parts is its page: complete at every moment, so nobody compiles it."""

from __future__ import annotations

from bot.blocks import Block
from bot.feature import Call
from bot.text import Words, verbatim
from commands.poll.results import result_json
from commands.poll.rules.grades import Grade, grade
from commands.poll.rules.methods import Method
from commands.poll.rules.results import Result
from commands.poll.rules.secrecy import without_small_numbers
from commands.poll.values import State
from commands.poll.views import grades, report
from commands.poll.views import parts as views
from commands.poll.views.outcomes import outcome_name
from commands.poll.views.report import PartReport
from commands.poll.views.result import outcome
from storage.polls import ballots, contests, decisions, objections, parts, polls
from storage.polls.polls import Poll
from storage.session import Session


def on_parts(call: Call[Session], whole: Poll, decided: bool) -> tuple[Block, ...]:
    """One table, then each part with its outcome, and what people said of it. `decided`: the page says already why it
    was decided so."""
    tx = call.tx
    raised = objections.against(tx, whole.id)
    declared = {each.poll_id: each for each in decisions.of_parts(tx, whole.id) if each.is_declared}
    told = {each.poll_id for each in objections.of_poll(tx, whole.id)} | {*contests.parts(tx, whole.id)}
    reports = []
    for part in polls.parts(tx, whole.id, call.person.id):
        result = _public(call, result_json.read(part.result)) if part.result else None
        decision = declared.get(part.id)
        reports.append(
            PartReport(
                part,
                result,
                outcome_name(decision.outcome) if decision else None,
                raised.of(part.id),
                call.registry.within(call, "poll", part).blocks if part.id in told else (),
            )
        )
    if whole.method == Method.SCORE and whole.state == State.CLOSED:
        return (*_grades(call, whole), *report.each_part(reports))
    decision = None if decided else decisions.of_poll(tx, whole.id)
    return *(report.why(decision) if decision and decision.is_declared else ()), *report.shown(reports)


def _in_a_word(tx: Session, part: Poll) -> Words:
    """What came of a part that is closed."""
    if part.method != Method.SCORE:
        return outcome(part, result_json.read(part.result)).word
    given = (grade(vote.choice, vote.ballots) for vote in ballots.counts(tx, part.id))
    return verbatim(str(sum(given, Grade())))


def _grades(call: Call[Session], whole: Poll) -> tuple[Block, ...]:
    every, overall = polls.parts(call.tx, whole.id), dict[str, Grade]()
    by_group: dict[str, dict[str, Grade]] = {}
    by_region: dict[str, dict[str, Grade]] = {}
    for part in every:
        for vote in ballots.counts(call.tx, part.id):
            given, group = grade(vote.choice, vote.ballots), by_group.setdefault(vote.stakeholder, {})
            overall[part.part] = overall.get(part.part, Grade()) + given
            group[part.part] = group.get(part.part, Grade()) + given
    for number, region, choice, people in parts.votes_by_region(call.tx, whole.id):
        there = by_region.setdefault(region, {})
        there[number] = there.get(number, Grade()) + grade(choice, people)
    return grades.shown(every, overall, by_group, by_region, public=call.is_public)


def _public(call: Call[Session], result: Result) -> Result:
    return without_small_numbers(result) if call.is_public else result


def listed(call: Call[Session], whole: Poll, page: int) -> tuple[Block, ...]:
    """The parts in a chat, some at a time."""
    tx, start = call.tx, (page - 1) * views.ON_PAGE
    declared = {each.poll_id: each.outcome for each in decisions.of_parts(tx, whole.id) if each.is_declared}
    every = polls.parts(tx, whole.id, call.person.id)
    shown: list[tuple[Poll, Words | None]] = []
    for part in every[start : start + views.ON_PAGE]:
        state = _in_a_word(tx, part) if part.result else None
        shown.append((part, outcome_name(declared[part.id]) if part.id in declared else state))
    return views.listed(whole, shown, page, len(every) > start + views.ON_PAGE) if shown else ()
