"""Inbox items about objections."""

from collections.abc import Iterable

from bot.domain.delivery_log import NEW_ITEM_NOTIFICATION_WINDOW
from bot.framework.inbox import InboxItem
from commands.common.context import Context
from commands.governance.objections.views import cards, discussion, public_comments
from commands.polls.domain.consensus import CONSENSUS_METHODS
from commands.polls.selectors import versions
from storage import audit_queries
from storage.account import change_notices
from storage.audit_kinds import PollAudit
from storage.objections import comments, objections
from storage.objections.objections import Objection, ObjectionStatus, ResponseDisposition
from storage.polls import agreements
from storage.session import UnitOfWork

MAX_OBJECTIONS_READ = 200
"""The limit on a person's own objections that are checked for a changed text."""


def list_unanswered_comment_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield an inbox item for each poll with public comments that the caller should respond to."""
    tx = ctx.tx
    person_id = ctx.person_id
    for unanswered_poll in comments.list_polls_to_answer(tx, person_id, ctx.inbox_limit):
        yield public_comments.render_response_request(
            unanswered_poll, comments.list_unanswered(tx, unanswered_poll.poll_id, 1)[0]
        )


def list_unanswered_objection_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield inbox items for the objections that the caller should respond to."""
    return map(cards.render_response_request, objections.list_to_answer(ctx.tx, ctx.person_id, ctx.inbox_limit))


def list_objection_follow_up_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield the caller's inbox items about objections and comments that have been dealt with.

    These are responses and rulings on their own objections, edits since they resolved one, edits that they
    promised, and the end of objections that they supported.
    """
    tx = ctx.tx
    person_id = ctx.person_id
    for objection in objections.list_by_author(tx, person_id, ObjectionStatus.ANSWERED, ctx.inbox_limit):
        item = cards.render_resolve_or_maintain_prompt(objection, versions.list_changes_since_objection(tx, objection))
        yield public_comments.adapt_response_notice(item, objection) if objection.is_public_comment else item
    yield from map(
        cards.render_overruled_notice,
        objections.list_by_author(tx, person_id, ObjectionStatus.OVERRULED, ctx.inbox_limit),
    )
    for objection in objections.list_resolved_own(tx, person_id, MAX_OBJECTIONS_READ):
        if text_change := versions.find_change_since_resolution(tx, objection):
            yield cards.render_changed_text_notice(objection, text_change)
    for objection in objections.list_resolved_by(tx, person_id, ResponseDisposition.CHANGES, ctx.inbox_limit):
        if not _is_edited_since(tx, objection):
            yield cards.render_promised_edit_reminder(objection)
    yield from map(
        cards.render_objection_ended_notice_for_supporter,
        objections.list_settled_for_supporter(tx, person_id, ctx.inbox_limit),
    )


def list_edited_proposal_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Ask the caller whether an edit resolves their objection to a consensus poll, which it blocks until they say."""
    for objection in objections.list_open_on_edited_polls(ctx.tx, ctx.person_id, MAX_OBJECTIONS_READ):
        if objection.poll.method in CONSENSUS_METHODS and (
            text_change := versions.find_change_since_last_word(ctx.tx, objection)
        ):
            yield cards.render_edit_prompt(objection, text_change)
        elif entry := versions.find_list_change_since_last_word(ctx.tx, objection):
            is_listed = objection.author_number in agreements.get_attendee_numbers(ctx.tx, objection.poll.id)
            yield cards.render_attendance_prompt(objection, entry.seq, entry.actor_number, is_listed=is_listed)


def _is_edited_since(tx: UnitOfWork, objection: Objection) -> bool:
    """Return whether the poll has been edited since the objection was raised."""
    edited = audit_queries.find_latest_of_kind(tx, objection.group_id, objection.poll.short_id, PollAudit.EDITED)
    return edited is not None and edited.seq > objection.text_seq


def list_discussion_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield a notice of each recent comment on the caller's polls and in their threads."""
    period = NEW_ITEM_NOTIFICATION_WINDOW if ctx.is_planning_notifications else change_notices.INBOX_DISPLAY_PERIOD
    recent = comments.list_new_in_discussions(ctx.tx, ctx.person_id, ctx.now - period, ctx.inbox_limit)
    return map(discussion.make_inbox_item, recent)
