"""Reading a poll's rules, roll and votes, and assembling what views may show."""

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
"""The maximum number of polls that a group can have open at once."""


def list_open_polls(tx: UnitOfWork, group_id: int) -> list[Poll]:
    """List a group's open polls in which members vote, leaving out calls to the public."""
    open_polls = polls.list_polls(tx, group_id, PollStatus.OPEN, None, MOST_OPEN)
    return [poll for poll in open_polls if not poll.asks_everybody]


def get_rules(poll: PollBase) -> PollRules:
    """Return the rules that are stored with a poll."""
    return load_rules(poll.rules)


def get_roll(poll: PollBase) -> tuple[RollSize, ...]:
    """Return the size of each stakeholder group on a poll's roll, in the group's order.

    It is empty before the poll opens. A fourth number in older rows is ignored.
    """
    return tuple(RollSize(*size[:3]) for size in json.loads(poll.roll))


def count_eligible(poll: PollBase) -> int:
    """Count the people who can vote in a poll."""
    return roll_total(get_roll(poll)).seats


def roll_as_json(roll: tuple[RollSize, ...]) -> str:
    """Serialise roll sizes in the form that `get_roll` reads."""
    return json.dumps([(size.stakeholder, size.seats, size.available) for size in roll], ensure_ascii=False)


def count(tx: UnitOfWork, poll: PollBase, raised: PollObjections) -> PollResult:
    """Count a poll's current votes and objections under its rules."""
    rules = get_rules(poll)
    if poll.parts:
        return _count_parts(tx, poll, rules, raised)
    counts = tuple(ballots_of(tx, poll, rules))
    if raised.holders and poll.visibility != Visibility.SECRET:
        rows = ballots.of_participants(tx, poll.id, raised.holders)
        counts = with_objectors(rules, counts, (BallotCount(*row) for row in rows))
    objection_counts = Objections(len(raised.standing), raised.resolved, len(raised.overruled))
    exclusions = apart(tx, poll, raised) if rules.turnout else NONE_APART
    result = tally(rules, poll.options, get_roll(poll), counts, objection_counts, exclusions)
    if poll.people and rules.counting is TallyMethod.SCHULZE and can_show_count(rules, result):
        result = replace(result, pairwise=compare_pairs(rules, poll.options, rankings(rules, counts)))
    return with_suggested_time(tx, poll, rules, result)


def _count_parts(tx: UnitOfWork, whole: PollBase, rules: PollRules, raised: PollObjections) -> PollResult:
    """Combine the final or interim results of the items that were not cancelled."""
    items = [item for item in polls.list_items(tx, whole.id) if item.state != PollStatus.WITHDRAWN]
    results = {
        item.part: result_json.load_result(item.result)
        if item.result
        else count(tx, item, raised.of(item.id))
        for item in items
    }
    voted = votes_by_stakeholder(tx, whole, raised)
    # The parent's turnout is never lower than that of an item.
    for row in (row for result in results.values() for row in result.lines):
        voted[row.stakeholder or ""] = max(voted.get(row.stakeholder or "", 0), row.voted)
    return sum_up(rules.method, get_roll(whole), voted, results, [item.question for item in items])


def votes_by_stakeholder(tx: UnitOfWork, poll: PollBase, raised: PollObjections) -> dict[str, int]:
    """Count the voters in each stakeholder group, including those who object without having voted."""
    secret = poll.visibility == Visibility.SECRET
    counts = parts.turnout(tx, poll.id) if poll.parts else ballots.turnout(tx, poll.id, secret=secret)
    if raised.holders and not secret:
        for stakeholder, choice, *_ in ballots.of_participants(tx, poll.id, raised.holders):
            counts[stakeholder] = counts.get(stakeholder, 0) + (not choice)
    return counts


def is_settled(tx: UnitOfWork, poll: Poll) -> bool:
    """Return whether the missing votes cannot change the result. Always false for a secret poll."""
    rules = get_rules(poll)
    # Saying that the result is certain would reveal how people voted.
    if poll.visibility == Visibility.SECRET:
        return False
    if poll.parts:
        return all(
            is_settled(tx, item) for item in polls.list_items(tx, poll.id) if item.state == PollStatus.OPEN
        )
    counts, exclusions = tuple(ballots_of(tx, poll, rules)), apart(tx, poll, PollObjections())
    return is_certain(rules, poll.options, get_roll(poll), counts, exclusions)


def needed(tx: UnitOfWork, poll: Poll, raised: PollObjections) -> int:
    """Count the votes that a poll currently needs, both for a decision and for its own quorum."""
    rules, roll = get_rules(poll), roll_total(get_roll(poll))
    decision_quorum = (
        votes_that_decide(rules.turnout, roll.seats, apart(tx, poll, raised)) if rules.turnout else 0
    )
    return max(decision_quorum, votes_needed(rules.quorum, roll.available))


def voted(tx: UnitOfWork, poll: Poll) -> int:
    """Count the people who have voted in a poll or object to it."""
    return sum(votes_by_stakeholder(tx, poll, objections.summarize_objections(tx, poll.id)).values())


def ballots_of(tx: UnitOfWork, poll: PollBase, rules: PollRules) -> Iterator[BallotCount]:
    """Iterate over the counted ballots, grouped by choice and stakeholder group, and by affiliation if capped.

    The ballots of a secret poll can be read only while it is open.
    """
    if poll.visibility == Visibility.SECRET:
        counts = Counter(secret_ballots.all_choices(tx, poll.id))
        return (BallotCount(*choice, number) for choice, number in counts.items())
    count_ballots = ballots.counts_by_affiliation if rules.cap else ballots.counts
    return (BallotCount(*row) for row in count_ballots(tx, poll.id))


def build_details(
    tx: UnitOfWork, poll: Poll, group: Group | None = None, *, public: bool = False
) -> PollDetails:
    """Collect what any member may currently see of a poll or, with `public`, what the public may see."""
    group = group or people.get_group(tx, poll.group_id)
    outcome = get_outcome(tx, poll, public=public) if is_over(poll) else None
    result = outcome.result if outcome else None
    objection_summary, poll_charter = (
        objections.summarize_objections(tx, poll.id),
        charters.of_poll(tx, poll.id),
    )
    if poll.state == PollStatus.OPEN and poll.visibility == Visibility.OPEN:
        result = visible_result(poll, count(tx, poll, objection_summary), public=public)
    turnout: dict[str, int] = {}
    if result is not None:
        turnout = {line.stakeholder or "": line.voted for line in result.lines}
    elif poll.state != PollStatus.SCHEDULED:
        turnout = votes_by_stakeholder(tx, poll, objection_summary)
    return PollDetails(
        poll=poll,
        rules=get_rules(poll),
        opener=polls.opener_name(tx, poll),
        roll=get_roll(poll),
        voted=turnout,
        needed=needed(tx, poll, objection_summary) if poll.state == PollStatus.OPEN else 0,
        result=result,
        raised=objection_summary,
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
    for previous in poll_series.earlier(tx, poll.id, 1) if poll.is_check_in and not is_over(poll) else ():
        if previous.state == PollStatus.CLOSED and result_json.load_result(previous.result).overall.voted:
            return get_outcome(tx, previous, public=public)
    return None


def shows_names(poll: Poll) -> bool:
    """Return whether members may currently see who voted for what."""
    if poll.visibility == Visibility.OPEN:
        return poll.state != PollStatus.SCHEDULED
    return poll.visibility == Visibility.AFTER and poll.state == PollStatus.CLOSED
