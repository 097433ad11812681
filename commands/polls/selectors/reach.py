"""Who has been heard in a poll, and whom its notifications have missed."""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import field, replace
from datetime import datetime

from bot.domain.delivery_log import Speed
from bot.domain.notifications import MemberState
from bot.domain.polls.results import PollResult, ResultRow
from bot.domain.polls.verdict import ResultReason
from bot.frozen import frozen
from bot.ids import ParticipantNumber, PersonId
from commands.common.context import Context
from commands.common.delivery import timing
from commands.polls.domain.counting.silence import LAST_CALL_PERIOD, UnnotifiedVoter, add_reach, list_silent_rows
from commands.polls.domain.details import is_informal
from commands.polls.selectors.delivery import get_opening_policy
from commands.polls.selectors.working_days import get_poll_calendar
from commands.polls.views.charts import list_charted_groups
from storage.account.reach import MemberReach, get_member_reach
from storage.members import people
from storage.polls import participation, polls, seats
from storage.polls.participation import RollContact
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.session import UnitOfWork


@frozen
class RollReach:
    """The voters of a poll who have yet to be notified, to join or to confirm a vote, and how messages get to them."""

    voters: Sequence[RollContact]
    doubtful: Mapping[PersonId, MemberReach]
    """By person id, the current members among them for whom a private message may not work, or may come too late."""
    spare_counts: Mapping[int, int] = field(default_factory=dict)
    """By seat, how many delegates an organisation has beyond its votes."""

    def can_notify(self, voter: RollContact) -> bool:
        """Return whether a message can reach a voter before the poll closes."""
        reach = self.doubtful.get(voter.person_id)
        return voter.is_member and not voter.is_away and (reach is None or reach.state.is_notified)

    def list_unnotified(self, *, is_final: bool) -> list[UnnotifiedVoter]:
        """List those who have not been notified. In the final count, it is too late for all of them.

        Until then, those with an outdated vote are counted as having to confirm it.
        """
        unnotified = [
            voter for voter in self.voters if not voter.is_notified and (is_final or not voter.has_outdated_vote)
        ]
        return [
            UnnotifiedVoter(
                voter.stakeholder, voter.has_taken_part, not is_final and self.can_notify(voter), voter.is_removed
            )
            for voter in self._without_spare_delegates(unnotified)
        ]

    def _without_spare_delegates(self, unnotified: Sequence[RollContact]) -> Iterator[RollContact]:
        """Yield one voter for each seat that none of its delegates can fill, preferring those who can be reached."""
        skipped = Counter[int]()
        for voter in sorted(unnotified, key=lambda voter: (self.can_notify(voter), not voter.is_removed)):
            if voter.seat and not voter.has_taken_part and skipped[voter.seat] < self.spare_counts.get(voter.seat, 0):
                skipped[voter.seat] += 1
            else:
                yield voter

    def with_pending_notified(self) -> RollReach:
        """Return the reach at the deadline, if every message that can still arrive does."""
        voters = [voter._replace(is_notified=voter.is_notified or self.can_notify(voter)) for voter in self.voters]
        return replace(self, voters=voters)

    def with_taken_part(self, numbers: Collection[ParticipantNumber]) -> RollReach:
        """Return the reach if some voters are not silent, because a record lists them as present."""
        if not numbers:
            return self
        voters = [voter._replace(has_taken_part=True) if voter.number in numbers else voter for voter in self.voters]
        return replace(self, voters=voters)

    def add_outdated_votes(self, row: ResultRow) -> ResultRow:
        """Return a row whose reach counts the votes that an edit has invalidated."""
        if row.reach is None:
            return row
        count = sum(
            row.stakeholder_name in (None, voter.stakeholder) for voter in self.voters if voter.has_outdated_vote
        )
        return replace(row, reach=replace(row.reach, outdated_count=count)) if count else row

    def is_cut_off(self, row: ResultRow) -> bool:
        """Return whether nobody in a stakeholder group was notified, and none chose that by being off or away."""
        members = [voter for voter in self.voters if voter.stakeholder == row.stakeholder_name and voter.is_member]
        off_ids = {person_id for person_id, reach in self.doubtful.items() if reach.state is MemberState.OFF}
        if not members or row.reach is None or row.reach.notified_count:
            return False
        return not any(voter.is_away or voter.person_id in off_ids for voter in members)


def find_roll_reach(tx: UnitOfWork, poll: Poll, now: datetime) -> RollReach | None:
    """Read whom a poll has not reached, or return None if it is not of a kind that is sent to its voters."""
    if is_informal(poll) or poll.is_check_in_or_question or poll.is_open_call:
        return None
    voters = participation.list_roll_contacts(tx, poll, now)
    looked_up = [voter.person_id for voter in voters if voter.is_in_doubt or (voter.away_from and not voter.is_away)]
    members = get_member_reach(tx, poll.group_id, now, looked_up) if looked_up else {}
    contacts = [_note_departure(tx, poll, voter, members, now) for voter in voters]
    return RollReach(contacts, members, seats.count_spare_delegates(tx, poll) if contacts else {})


def _note_departure(
    tx: UnitOfWork, poll: Poll, voter: RollContact, members: Mapping[PersonId, MemberReach], now: datetime
) -> RollContact:
    """Mark a voter as away if their absence begins before their notice is due, and lasts until the poll closes."""
    if voter.away_from is None or voter.is_notified or voter.person_id not in members:
        return voter
    settings = members[voter.person_id].settings
    policy = get_opening_policy(poll)
    schedule = timing.get_schedule(settings, None, people.get_group(tx, poll.group_id).holidays, policy)
    speed = Speed.AT_ONCE if poll.edited_at else policy.get_speed(has_chat=not settings.is_email_only)
    send_at, _ = timing.get_send_time(schedule, speed, now, poll.closes_at)
    return voter._replace(is_away=voter.is_away or voter.away_from <= send_at)


def list_groups_preventing_decision(tx: UnitOfWork, poll: Poll, result: PollResult, reach: RollReach) -> list[str]:
    """List the silent stakeholder groups that were cut off, unless this question has already waited for a new vote."""
    names = [row.stakeholder_names[0] for row in list_silent_rows(result.stakeholder_rows) if reach.is_cut_off(row)]
    if not names:
        return []
    for earlier in polls.list_earlier_results(tx, poll):
        if earlier.verdict.reason is ResultReason.GROUPS_NOT_REACHED:
            return []
        if earlier.has_passed:  # The question is being asked afresh.
            break
    return names


@frozen
class LiveTurnout:
    """A poll's turnout as the viewer may see it, with its reach and any last call."""

    rows: Sequence[ResultRow]
    reach: RollReach | None = None
    last_call_until: datetime | None = None
    """The deadline that a last call has set, or would set."""


def get_live_turnout(ctx: Context, poll: Poll, rows: Sequence[ResultRow]) -> LiveTurnout:
    """Add the reach of an open poll to its turnout, for a member. A closed poll's rows have it from the count."""
    if poll.state != PollStatus.OPEN or ctx.is_outsider or (reach := find_roll_reach(ctx.tx, poll, ctx.now)) is None:
        return LiveTurnout(rows)
    unnotified = reach.list_unnotified(is_final=False)
    until = None
    if poll.last_call:
        until = poll.closes_at
    elif poll.rules.has_last_call:
        until = get_poll_calendar(ctx.group, poll).add(poll.closes_at, LAST_CALL_PERIOD)
    rows = [reach.add_outdated_votes(add_reach(row, unnotified, is_secret=poll.rules.is_secret)) for row in rows]
    return LiveTurnout(rows, reach, until)


def list_last_call_groups(tx: UnitOfWork, poll: Poll) -> tuple[str, ...]:
    """List the stakeholder groups that a last call is for, or none if naming them could expose somebody.

    That is so in a secret ballot, and where the card hides a group's turnout.
    """
    if poll.last_call is None or poll.rules.is_secret:
        return ()
    names = poll.last_call.stakeholder_names
    return names if set(names).issubset(list_charted_groups(poll)) else ()
