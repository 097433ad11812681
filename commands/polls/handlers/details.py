"""What may be shown of a poll now, read from its rows."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterator
from dataclasses import replace

from bot.models.charters import load_charter
from bot.models.members import Group, GroupStatus
from commands.polls.handlers.closing import result_json
from commands.polls.handlers.closing.outcome import get_outcome, visible_result
from commands.polls.handlers.opening.method_options import with_suggested_time
from commands.polls.handlers.voting.quorum import apart
from commands.polls.models import PollDetails, PollOutcome, is_over
from commands.polls.rules.counting import tally, with_objectors
from commands.polls.rules.early_close import is_certain
from commands.polls.rules.elections import compare_pairs
from commands.polls.rules.item_results import sum_up
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.poll_rules import (
    PollRules,
    RollSize,
    TallyMethod,
    load_rules,
    roll_total,
    votes_needed,
)
from commands.polls.rules.quorum import NONE_APART, votes_that_decide
from commands.polls.rules.results import BallotCount, Objections, PollResult
from commands.polls.rules.secrecy import can_show_count
from commands.polls.rules.totals import rankings
from storage import elections
from storage.charters import charters
from storage.members import interests, people
from storage.objections import comments, objections
from storage.objections.objections import PollObjections
from storage.polls import alternates, ballots, parts, poll_series, polls, secret_ballots, signatures, ties
from storage.polls.polls import Poll, PollBase
from storage.polls.states import PollStatus, Visibility
from storage.session import UnitOfWork

MOST_OPEN = 100
"""Polls that a group has open at the same time."""


def list_open_polls(tx: UnitOfWork, group_id: int) -> list[Poll]:
    """Those on which members vote."""
    running = polls.list_polls(tx, group_id, PollStatus.OPEN, None, MOST_OPEN)
    return [poll for poll in running if not poll.asks_everybody]


def get_rules(poll: PollBase) -> PollRules:
    """The rules that were fixed at opening."""
    return load_rules(poll.rules)


def get_roll(poll: PollBase) -> tuple[RollSize, ...]:
    """The roll by stakeholder group, in the group's order; empty before the poll opens. Older rows have a fourth
    number."""
    return tuple(RollSize(*size[:3]) for size in json.loads(poll.roll))


def count_eligible(poll: PollBase) -> int:
    """How many can vote."""
    return roll_total(get_roll(poll)).seats


def roll_as_json(roll: tuple[RollSize, ...]) -> str:
    """What `get_roll` reads."""
    return json.dumps([(size.stakeholder, size.seats, size.available) for size in roll], ensure_ascii=False)


def count(tx: UnitOfWork, poll: PollBase, raised: PollObjections) -> PollResult:
    """How the votes that count stand against the rules, and the objections."""
    rules = get_rules(poll)
    if poll.parts:
        return _count_parts(tx, poll, rules, raised)
    counts = tuple(ballots_of(tx, poll, rules))
    if raised.holders and poll.visibility != Visibility.SECRET:
        rows = ballots.of_participants(tx, poll.id, raised.holders)
        counts = with_objectors(rules, counts, (BallotCount(*row) for row in rows))
    objections = Objections(len(raised.standing), raised.resolved, len(raised.overruled))
    votes_apart = apart(tx, poll, raised) if rules.turnout else NONE_APART
    result = tally(rules, poll.options, get_roll(poll), counts, objections, votes_apart)
    if poll.people and rules.counting is TallyMethod.SCHULZE and can_show_count(rules, result):
        result = replace(result, pairwise=compare_pairs(rules, poll.options, rankings(rules, counts)))
    return with_suggested_time(tx, poll, rules, result)


def _count_parts(tx: UnitOfWork, whole: PollBase, rules: PollRules, raised: PollObjections) -> PollResult:
    """What came of all parts, or how they stand."""
    every = [part for part in polls.list_items(tx, whole.id) if part.state != PollStatus.WITHDRAWN]
    counted = {
        part.part: result_json.load_result(part.result)
        if part.result
        else count(tx, part, raised.of(part.id))
        for part in every
    }
    voted = votes_by_stakeholder(tx, whole, raised)
    for line in (line for result in counted.values() for line in result.lines):  # Never fewer than on a part.
        voted[line.stakeholder or ""] = max(voted.get(line.stakeholder or "", 0), line.voted)
    return sum_up(rules.method, get_roll(whole), voted, counted, [part.question for part in every])


def votes_by_stakeholder(tx: UnitOfWork, poll: PollBase, raised: PollObjections) -> dict[str, int]:
    """How many of each stakeholder group have voted, or object without a vote."""
    secret = poll.visibility == Visibility.SECRET
    counts = parts.turnout(tx, poll.id) if poll.parts else ballots.turnout(tx, poll.id, secret=secret)
    if raised.holders and not secret:
        for stakeholder, choice, *_ in ballots.of_participants(tx, poll.id, raised.holders):
            counts[stakeholder] = counts.get(stakeholder, 0) + (not choice)
    return counts


def is_settled(tx: UnitOfWork, poll: Poll) -> bool:
    """Whether no missing vote can change the result."""
    rules = get_rules(poll)
    if poll.visibility == Visibility.SECRET:  # That it is certain would tell how people voted.
        return False
    if poll.parts:
        return all(
            is_settled(tx, part) for part in polls.list_items(tx, poll.id) if part.state == PollStatus.OPEN
        )
    counts, votes_apart = tuple(ballots_of(tx, poll, rules)), apart(tx, poll, PollObjections())
    return is_certain(rules, poll.options, get_roll(poll), counts, votes_apart)


def needed(tx: UnitOfWork, poll: Poll, raised: PollObjections) -> int:
    """How many must vote, as things stand: for a decision, and for the quorum that was asked for."""
    rules, roll = get_rules(poll), roll_total(get_roll(poll))
    deciding = votes_that_decide(rules.turnout, roll.seats, apart(tx, poll, raised)) if rules.turnout else 0
    return max(deciding, votes_needed(rules.quorum, roll.available))


def voted(tx: UnitOfWork, poll: Poll) -> int:
    return sum(votes_by_stakeholder(tx, poll, objections.summarize_objections(tx, poll.id)).values())


def ballots_of(tx: UnitOfWork, poll: PollBase, rules: PollRules) -> Iterator[BallotCount]:
    """The votes that count, added up as the rules ask. For a secret poll, this works only while it is open."""
    if poll.visibility == Visibility.SECRET:
        counts = Counter(secret_ballots.all_choices(tx, poll.id))
        return (BallotCount(*choice, number) for choice, number in counts.items())
    counted = ballots.counts_by_affiliation if rules.cap else ballots.counts
    return (BallotCount(*row) for row in counted(tx, poll.id))


def build_details(
    tx: UnitOfWork, poll: Poll, group: Group | None = None, *, public: bool = False
) -> PollDetails:
    """The poll as every member may see it now, or the `public`."""
    group = group or people.get_group(tx, poll.group_id)
    outcome = get_outcome(tx, poll, public=public) if is_over(poll) else None
    result = outcome.result if outcome else None
    raised, poll_charter = objections.summarize_objections(tx, poll.id), charters.of_poll(tx, poll.id)
    if poll.state == PollStatus.OPEN and poll.visibility == Visibility.OPEN:
        result = visible_result(poll, count(tx, poll, raised), public=public)
    turnout: dict[str, int] = {}
    if result is not None:
        turnout = {line.stakeholder or "": line.voted for line in result.lines}
    elif poll.state != PollStatus.SCHEDULED:
        turnout = votes_by_stakeholder(tx, poll, raised)
    return PollDetails(
        poll=poll,
        rules=get_rules(poll),
        opener=polls.opener_name(tx, poll),
        roll=get_roll(poll),
        voted=turnout,
        needed=needed(tx, poll, raised) if poll.state == PollStatus.OPEN else 0,
        result=result,
        raised=raised,
        is_forming=group.stage is GroupStatus.FORMING and not poll.people,
        is_translated=group.language in poll.translated,
        usually_binds=load_charter(poll_charter.rules).of(poll_charter.kind).binding is not False,
        outcome=outcome,
        last_time=_last_time(tx, poll, public=public),
        changes=tuple(polls.list_changes(tx, poll.id)),
        charter=poll_charter.version if poll_charter.applies else 0,
        tie=ties.of(tx, poll.id) if poll.state == PollStatus.CLOSED else None,
        declared=len(interests.declared(tx, poll.id)),
        recused=len(alternates.recusals(tx, poll.id)),
        left=alternates.how_many_left(tx, poll.id),
        heard=comments.heard(tx, poll.id) if poll.method == VotingMethod.COMMENTS else None,
        signed=signatures.signed(tx, poll.id) if poll.method == VotingMethod.SIGNATURES else None,
        candidates=tuple(elections.list_candidates_for_poll(tx, poll)),
        handed=tuple((giver, taker) for _, giver, _, taker in interests.handovers(tx, poll.id)),
    )


def _last_time(tx: UnitOfWork, poll: Poll, *, public: bool) -> PollOutcome | None:
    for before in poll_series.earlier(tx, poll.id, 1) if poll.is_check_in and not is_over(poll) else ():
        if before.state == PollStatus.CLOSED and result_json.load_result(before.result).overall.voted:
            return get_outcome(tx, before, public=public)
    return None


def shows_names(poll: Poll) -> bool:
    """Whether it may be told who voted what."""
    if poll.visibility == Visibility.OPEN:
        return poll.state != PollStatus.SCHEDULED
    return poll.visibility == Visibility.AFTER and poll.state == PollStatus.CLOSED
