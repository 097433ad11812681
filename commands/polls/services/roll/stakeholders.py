"""Moving a voter who has several platform roles to the stakeholder group that they choose."""

from __future__ import annotations

from bot.domain.audit_chain import AuditValue
from bot.domain.members import GroupStatus
from bot.domain.polls.poll_rules import add_voter_to_sizes, remove_voter_from_sizes
from bot.framework.member_events import StakeholderChosen
from bot.i18n import LazyText, StakeholderName, Text
from bot.rendering.phrases import join_lines
from commands.common.context import Context
from commands.polls.selectors.details import list_open_votable_polls
from commands.polls.services.audit_log import log_poll_event
from storage.audit_kinds import PollAudit
from storage.polls import voter_rolls


def move_voter_to_stakeholder(ctx: Context, event: StakeholderChosen) -> LazyText | None:
    """Count a member's votes in open polls for the stakeholder group that they have chosen.

    Return a notice about the polls that are unchanged because they opened before the member had the role.
    """
    tx = ctx.tx
    stakeholder = event.stakeholder
    unchanged = []
    for poll in list_open_votable_polls(tx, ctx.group.id):
        roll_entry = voter_rolls.find_by_number(tx, poll.id, event.participant_number)
        if roll_entry is None or voter_rolls.find_voting_membership_id(tx, poll.id, event.participant_number) is None:
            continue
        if roll_entry.stakeholder == stakeholder:
            continue
        is_fixed = poll.has_record_date or ctx.group.status is not GroupStatus.FORMING
        if is_fixed and event.platform_role_name not in roll_entry.platform_role_ids:
            unchanged.append(
                Text(
                    "In {poll}, your stakeholder group is still {stakeholder}, because that poll opened"
                    " before you were given this role.",
                    poll=poll.short_id,
                    stakeholder=StakeholderName(roll_entry.stakeholder),
                )
            )
            continue
        roll = remove_voter_from_sizes(poll.roll_sizes, roll_entry.stakeholder, available=roll_entry.is_available)
        roll = add_voter_to_sizes(roll, stakeholder, available=roll_entry.is_available)
        roll_entry.stakeholder = stakeholder
        poll.roll_sizes = roll
        facts: dict[str, AuditValue] = {"participant": event.participant_number, "stakeholder": stakeholder}
        log_poll_event(ctx, poll, PollAudit.STAKEHOLDER_CHANGED, None, facts)
    return join_lines(*unchanged) if unchanged else None
