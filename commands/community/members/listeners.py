"""Reactions to an added member's first command, a member's leaving, the end of a recall, and an Undo."""

from collections.abc import Iterator
from contextlib import contextmanager

from bot.framework.events import FirstCommandUsed, PollEndReason
from bot.i18n import LazyText
from commands.common.context import Context
from commands.common.undoing import Restoration
from commands.community.members import selectors
from commands.community.members.commands import DeclineInvitation
from commands.community.members.services import invitations, recall
from commands.community.members.views import joining as joining_views
from commands.polls.domain.events import BindingPollEnded
from storage.account import notifications
from storage.members import absences, memberships
from storage.members.absences import Absence
from storage.polls import office_votes


def greet_added_member(ctx: Context, event: FirstCommandUsed) -> LazyText | None:
    """Greet a member whom somebody else added when they use their first command, and accept their invitation.

    The result is None for a non-member, if the command declines the invitation, and if they have been sent the welcome.
    """
    tx = ctx.tx
    group = ctx.group
    member = ctx.membership_or_none
    if member is None or event.command_path == DeclineInvitation.path:
        return None
    invitations.accept_invitation(ctx, member.participant_number)
    memberships.get_membership_row(tx, member.id).added_by_number = None
    key = joining_views.make_welcome_key(group.id)
    if any(
        item.entity_key == key and item.is_delivered for item in notifications.list_notified_items(tx, ctx.person_id)
    ):
        return None
    inviter = memberships.find_inviter(tx, group.id, member)
    return joining_views.format_greeting(
        group, inviter, selectors.format_newcomer_guide_hint(tx, group.id, member.participant_number)
    )


def apply_passed_recall(ctx: Context, event: BindingPollEnded) -> None:
    """Change the office holder if the poll that has ended is a recall, and has passed."""
    if event.poll.purpose == office_votes.RECALL_BINDING_POLL_KIND and event.end_reason is PollEndReason.PASSED:
        recall.apply_recall(ctx, event.poll)


@contextmanager
def around_undo(ctx: Context, restoration: Restoration) -> Iterator[None]:
    """Name the members whose absences are deleted or brought back, and who could inherit their duties."""
    ids = restoration.change.list_row_keys(Absence, "id")
    former_ids = absences.list_person_ids(ctx.tx, ids)
    yield
    person_ids = {*former_ids, *absences.list_person_ids(ctx.tx, ids)}
    facilitator_ids = {each.person_id for each in memberships.list_facilitators(ctx.tx, ctx.group.id)} if ids else set()
    if not person_ids.isdisjoint(facilitator_ids):
        person_ids |= facilitator_ids
    restoration.confine(Absence, person_ids=person_ids)
