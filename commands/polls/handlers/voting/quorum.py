"""How many must vote for a decision: fixed when a poll opens, and fewer once it gets more time."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta

from bot.models.charter_values import QuorumRule
from bot.models.members import NEW_MEMBER_PERIOD
from bot.parse.quorum import HALF
from commands.polls.handlers.opening.charter_limits import terms_of
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.poll_rules import PollRules, load_rules
from commands.polls.rules.quorum import Apart, Needed, after_workdays, needed
from storage.members import people, role_mappings
from storage.objections.objections import PollObjections
from storage.polls import participation, personnel, voter_rolls
from storage.polls.office_votes import Roll
from storage.polls.polls import Poll, PollBase
from storage.session import UnitOfWork


def apply_quorum(
    tx: UnitOfWork,
    poll: Poll,
    opens_at: datetime,
    closes_at: datetime,
    asked_at: datetime | None = None,
    office_roll: Roll | None = None,
) -> PollRules:
    """The rules of a poll with the number of votes that decides it, for the group as it is now. `asked_at`: when its
    question was changed last, if it was. A vote about an office gets its number once, from its `office_roll`."""
    rules, turnout = load_rules(poll.rules), HALF if poll.needs_half else terms_of(tx, poll).turnout
    if turnout is None or not poll.binding or (poll.people and office_roll is None):
        return rules
    if office_roll:
        number = needed(
            turnout, _count_office_voters(tx, poll.group_id, office_roll, closes_at), rules.method
        )
    else:
        number = needed_in(tx, poll.group_id, turnout, rules.method, opens_at, closes_at)
    later = number.later if number.later < number.at_once else 0
    return with_time(
        tx, poll, replace(rules, turnout=number.at_once, few=later), asked_at or opens_at, closes_at
    )


def _count_office_voters(tx: UnitOfWork, group_id: int, roll: Roll, closes_at: datetime) -> int:
    """Count the people on whom the turnout of a vote about an office is based.

    A coordinator could invite dead addresses. So an invitation from after the group's first poll counts only once it
    is accepted.
    """
    established_at = personnel.first_close(tx, group_id) or closes_at
    present = (voter for voter in roll.voters if not voter.is_gone)
    counted = sum(voter.invited_at is None or voter.invited_at < established_at for voter in present)
    return counted + roll.reserved.total()


def needed_in(
    tx: UnitOfWork, group_id: int, turnout: QuorumRule, method: str, opens_at: datetime, closes_at: datetime
) -> Needed:
    """How many would have to vote in such a poll of the group. Who was invited and has not come can vote, so they
    count."""
    voters = voter_rolls.electorate(tx, group_id, opens_at, closes_at, opens_at - NEW_MEMBER_PERIOD)
    return needed(
        turnout, voters + role_mappings.count_unseen_voters(tx, group_id).total(), VotingMethod(method)
    )


def asked_at(poll: PollBase) -> datetime:
    """Since when people can answer the question as it is now."""
    return max(poll.opens_at, poll.edited_at or poll.opens_at)


def with_time(
    tx: UnitOfWork, poll: PollBase, rules: PollRules, asked_at: datetime, closes_at: datetime
) -> PollRules:
    """The rules of a poll that closes then: with enough time, few votes decide."""
    if rules.few and closes_at >= enough_from(tx, poll, asked_at):
        return replace(rules, turnout=rules.few, few=0)
    return rules


def enough_from(tx: UnitOfWork, poll: PollBase, asked_at: datetime) -> datetime:
    """When a poll has to close at the earliest so that few votes decide it."""
    after = (terms_of(tx, poll).turnout or HALF).after or timedelta(0)
    return after_workdays(asked_at, after, people.get_group(tx, poll.group_id).zone)


def apart(tx: UnitOfWork, poll: PollBase, raised: PollObjections) -> Apart:
    """The votes that do not help to reach that number."""
    found = participation.apart(tx, poll, poll.opens_at - NEW_MEMBER_PERIOD, objections=bool(raised.holders))
    others = sum(each.number for each in found if not each.is_asker)
    return Apart(others, any(each.is_asker for each in found))
