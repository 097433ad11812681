"""Changes of account ids on a platform. Each person keeps their identity and has one vote."""

from bot.addresses import AccountRef
from bot.framework.events import MemberLeft, MembersChanged, PlaceholderMembershipClaimed
from bot.ids import PersonId
from commands.common.context import Context
from commands.common.offices import office_changes
from commands.community.member_sync.services import presence
from storage.account import planner_jobs
from storage.members import membership_changes, memberships, people
from storage.services import address_changes, merging


def change_account_id(ctx: Context, old: AccountRef, new: AccountRef) -> None:
    """Move an account to its new id, if it is known."""
    old_person_id = people.find_person_id(ctx.tx, old)
    new_person_id = people.find_person_id(ctx.tx, new)
    if old_person_id is None:
        return
    # They used the new id before the platform reported the change.
    if new_person_id is not None:
        _merge_people(ctx, old_person_id, new_person_id)
    address_changes.change_account_id(ctx.tx, old, new)


def _merge_people(ctx: Context, old_person_id: PersonId, new_person_id: PersonId) -> None:
    """Merge the person with the new id into the original one. Of two memberships in a group, the original stays."""
    tx = ctx.tx
    merging.lock_people(tx, old_person_id, new_person_id)
    for duplicate in merging.list_duplicate_memberships(tx, old_person_id, new_person_id):
        new_member = memberships.get_member(tx, duplicate.membership_id)
        old_member = memberships.find_latest_for_person(tx, new_member.group_id, old_person_id)
        assert old_member is not None, "both people have a membership in this group"
        group_ctx = presence.make_context_for_group(ctx, new_member.group_id)
        membership_changes.end_membership(tx, new_member.id, group_ctx.now)
        office_changes.merge_offices(group_ctx, new_member, old_member)
        if old_member.is_non_voting_member:  # A vote can only move to somebody who is on the roll.
            group_ctx.emit_event(MembersChanged((old_member.participant_number,)))
        group_ctx.emit_event(PlaceholderMembershipClaimed(new_member.participant_number, old_member.participant_number))
        group_ctx.emit_event(MemberLeft(new_member.participant_number))
    merging.merge_and_delete_person(tx, old_person_id, new_person_id)
    planner_jobs.schedule_notification_planning(tx, old_person_id, ctx.now)
