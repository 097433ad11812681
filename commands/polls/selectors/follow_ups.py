"""What the viewer can do about the voters who have not been heard."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from bot.blocks import Button
from bot.domain.notifications import MemberState
from commands.common.context import Context
from commands.polls.commands.managing import RemindVoters
from commands.polls.selectors.reach import LiveTurnout, RollReach
from commands.polls.selectors.voter_lists import can_name_non_voters
from commands.polls.views import heard
from storage.polls import participation
from storage.polls.polls import Poll

MAX_VOTERS_FOLLOWED_UP = 5
"""The member list has the others."""


def list_follow_ups(
    ctx: Context, poll: Poll, turnout: LiveTurnout, manage_buttons: Iterable[Button]
) -> list[heard.FollowUp]:
    """List the voters whom a coordinator can help, and the reminder if it is among the viewer's `manage_buttons`."""
    remind = next((button for button in manage_buttons if button.path == RemindVoters.path), None)
    if not remind and not (turnout.reach and ctx.is_coordinator):
        return []
    can_name = can_name_non_voters(ctx.tx, poll)
    follow_ups: list[heard.FollowUp] = []
    if turnout.reach and ctx.is_coordinator:
        personal = _iter_personal_follow_ups(poll, turnout.reach, omits_voted=can_name)
        follow_ups += sorted(personal, key=lambda entry: not entry.is_unreached)[:MAX_VOTERS_FOLLOWED_UP]
    if remind:
        names: list[str] = []
        if can_name:
            names = participation.list_non_voter_names(ctx.tx, poll.id, only_notified=turnout.reach is not None)
        if reminder := heard.make_reminder_follow_up(poll, turnout.rows, names, remind):
            follow_ups.append(reminder)
    return follow_ups


def _iter_personal_follow_ups(poll: Poll, reach: RollReach, *, omits_voted: bool) -> Iterator[heard.FollowUp]:
    for voter in reach.voters:
        member = reach.doubtful.get(voter.person_id)
        if member is None or (omits_voted and voter.has_taken_part):
            continue
        if member.state is MemberState.INVITED:
            yield heard.make_invitee_follow_up(poll, voter)
        elif not (voter.is_notified or member.state.is_notified):
            yield heard.make_unreached_follow_up(poll, voter, member.reason)
