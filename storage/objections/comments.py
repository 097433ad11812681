"""Counts, lists and bulk changes of comments. A poll may have thousands."""

from collections.abc import Collection, Iterable
from datetime import datetime
from typing import NamedTuple

import sqlalchemy as sa
from sqlalchemy.orm import aliased
from sqlmodel import col, func, select

from bot.ids import ParticipantNumber, PersonId
from storage.audit_tables import AuditEntry, PersonalValue, make_personal_text_expression
from storage.db.base import format_short_id, make_short_id_expression
from storage.db.session import Session
from storage.groups.tables import ACTIVE_MEMBERSHIP_CONDITION, IS_FACILITATOR_CONDITION, Membership
from storage.members.memberships import make_participant_name_expression
from storage.objections.objections import (
    IS_ON_UNDECIDED_POLL_CONDITION,
    IS_REMOVED_CONDITION,
    OBJECTION_QUERY,
    CommentOpinion,
    Objection,
    ObjectionKind,
    ObjectionStatus,
    ResponseDisposition,
    select_public_comment_poll_ids,
    update_objections,
)
from storage.polls.polls import Poll
from storage.polls.states import PollCategory, PollStatus


class CommentCounts(NamedTuple):
    """The number of comments on a text, in total and by opinion."""

    comment_count: int
    unanswered_count: int
    good_count: int
    needs_changes_count: int
    not_good_count: int

    @property
    def answered_count(self) -> int:
        """The number of comments that have a response."""
        return self.comment_count - self.unanswered_count


_REMOVED_STATUSES = ObjectionStatus.WITHDRAWN, ObjectionStatus.HIDDEN
_IS_COMMENT = col(Objection.kind) != ObjectionKind.OBJECTION
_ARE_COMMENTS = _IS_COMMENT, col(Objection.state).not_in(_REMOVED_STATUSES)
_COMMENTED_POLL = aliased(Poll, name="commented_poll")
_IS_CANCELLED = sa.exists().where(
    col(_COMMENTED_POLL.id) == Objection.poll_id, col(_COMMENTED_POLL.state) == PollStatus.CANCELLED
)
AWAITS_RESPONSE_CONDITION = (
    (col(Objection.state) == ObjectionStatus.OPEN) & (col(Objection.response_seq).is_(None)) & ~_IS_CANCELLED
)
"""The condition that a comment awaits a response. Comments on a cancelled poll cannot be answered."""


def _count_where(condition: sa.ColumnElement[bool]) -> sa.ColumnElement[int]:
    return func.coalesce(func.sum(sa.case((condition, 1), else_=0)), 0)


_OPINION_COUNTS = (
    _count_where(col(Objection.opinion) == opinion)
    for opinion in (CommentOpinion.GOOD, CommentOpinion.CHANGES, CommentOpinion.NOT_GOOD)
)
_COUNTS = sa.select(func.count(), _count_where(AWAITS_RESPONSE_CONDITION), *_OPINION_COUNTS).where(
    *_ARE_COMMENTS, ~_IS_CANCELLED
)


_COUNTS_FOR_POLL = _COUNTS.where(col(Objection.poll_id) == sa.bindparam("poll_id"))


def count_comments(session: Session, poll_id: int) -> CommentCounts:
    """Count the comments on a poll, except withdrawn or hidden ones. A cancelled poll has none."""
    return CommentCounts(*session.exec(_COUNTS_FOR_POLL, params={"poll_id": poll_id}).one())


def count_comments_by_poll(session: Session, poll_ids: Collection[int]) -> dict[int, CommentCounts]:
    """Count the comments on each poll, as `count_comments` does."""
    rows = session.exec_each({poll_id: _COUNTS.where(col(Objection.poll_id) == poll_id) for poll_id in poll_ids})
    return {poll_id: CommentCounts(*row) for poll_id, [row] in rows.items()}


_GROUP_ID = sa.bindparam("group_id", type_=sa.Integer)
_COMMENT = aliased(Objection, name="comment")
_HAS_UNANSWERED = sa.exists().where(
    col(_COMMENT.poll_id) == Poll.id,
    col(_COMMENT.state) == ObjectionStatus.OPEN,
    col(_COMMENT.response_seq).is_(None),
)
_RUNNING = select(Poll.id).where(
    Poll.group_id == _GROUP_ID,
    Poll.category == PollCategory.COMMENT_PERIOD,
    (col(Poll.state) == "open") | ((col(Poll.state) == "closed") & _HAS_UNANSWERED),
)
_COUNTS_FOR_GROUP = _COUNTS.where(col(Objection.group_id) == _GROUP_ID, col(Objection.poll_id).in_(_RUNNING))


def count_group_comments(session: Session, group_id: int) -> CommentCounts:
    """Count the comments in a group's public comment polls that are open or still have unanswered comments."""
    return CommentCounts(*session.exec(_COUNTS_FOR_GROUP, params={"group_id": group_id}).one())


def list_newest(
    session: Session, poll_id: int, limit: int, offset: int = 0, before_number: int | None = None
) -> list[Objection]:
    """List a page of the comments on a poll, newest first, without their replies.

    A withdrawn or hidden one is listed only if it has replies.
    """
    has_replies = sa.exists().where(
        col(_COMMENT.parent_id) == Objection.id,
        col(_COMMENT.state) == ObjectionStatus.POSTED,
    )
    query = OBJECTION_QUERY.where(
        col(Objection.poll_id) == poll_id,
        _IS_COMMENT,
        col(Objection.parent_id).is_(None),
        col(Objection.state).not_in(_REMOVED_STATUSES) | has_replies,
    )
    if before_number is not None:
        query = query.where(col(Objection.number) < before_number)
    statement = query.order_by(col(Objection.number).desc()).limit(limit).offset(offset)
    return list(session.exec(statement))


def list_short_ids(session: Session, poll_id: int, parent_id: int | None = None) -> list[str]:
    """List the short ids of a poll's objections and comments, or only those of the replies to one comment."""
    query = select(Objection.number).where(Objection.poll_id == poll_id)
    numbers = session.exec(query.where(Objection.parent_id == parent_id) if parent_id else query)
    return [format_short_id("O", number) for number in numbers]


def list_replies(session: Session, parents: Collection[Objection]) -> list[Objection]:
    """List the visible replies to some comments, oldest first."""
    if not parents:
        return []
    is_reply = col(Objection.parent_id).in_([parent.id for parent in parents])
    query = OBJECTION_QUERY.where(is_reply, Objection.state == ObjectionStatus.POSTED)
    return list(session.exec(query.order_by(col(Objection.id))))


def list_oldest(
    session: Session, poll_id: int, limit: int, offset: int = 0, after_number: int | None = None
) -> list[Objection]:
    """List the comments that `count_comments` counts, oldest first."""
    query = OBJECTION_QUERY.where(col(Objection.poll_id) == poll_id, *_ARE_COMMENTS, ~_IS_CANCELLED)
    if after_number is not None:
        query = query.where(col(Objection.number) > after_number)
    statement = query.order_by(col(Objection.number)).limit(limit).offset(offset)
    return list(session.exec(statement))


def count_accepted(session: Session, poll_id: int) -> int:
    """Count the comments whose response changes the text."""
    return count_accepted_by_poll(session, [poll_id])[poll_id]


def count_accepted_by_poll(session: Session, poll_ids: Collection[int]) -> dict[int, int]:
    """Count the accepted comments on each poll."""
    changes = col(Objection.resolution) == ResponseDisposition.CHANGES
    query = select(func.count()).where(*_ARE_COMMENTS, ~_IS_CANCELLED, changes)
    rows = session.exec_each({poll_id: query.where(col(Objection.poll_id) == poll_id) for poll_id in poll_ids})
    return {poll_id: count for poll_id, [(count,)] in rows.items()}


def list_unanswered(session: Session, poll_id: int, limit: int) -> list[Objection]:
    """List the unanswered comments, oldest first."""
    query = OBJECTION_QUERY.where(col(Objection.poll_id) == poll_id, _IS_COMMENT, AWAITS_RESPONSE_CONDITION)
    statement = query.order_by(col(Objection.number)).limit(limit)
    return list(session.exec(statement))


# Queries for the inbox


class PollWithUnansweredComments(NamedTuple):
    """A public comment poll with the number of comments that await a response."""

    poll_id: int
    poll_key: str
    poll_number: int
    group_id: int
    question: str
    closes_at: datetime
    unanswered_count: int


_POLL_COLUMNS = (
    col(Poll.id),
    col(Poll.key),
    col(Poll.number),
    col(Poll.group_id),
    col(Poll.question),
    col(Poll.closes_at),
)
_UNANSWERED_POLLS = (
    sa.select(*_POLL_COLUMNS, func.count())
    .join(Objection, col(Objection.poll_id) == Poll.id)
    .where(
        col(Poll.category) == PollCategory.COMMENT_PERIOD,
        col(Poll.state) != PollStatus.CANCELLED,
        _IS_COMMENT,
        AWAITS_RESPONSE_CONDITION,
    )
    .group_by(*_POLL_COLUMNS)
    .order_by(col(Poll.closes_at), col(Poll.id))
)


_IS_RESPONDER = sa.exists().where(
    col(Membership.group_id) == Poll.group_id,
    col(Membership.person_id) == sa.bindparam("person_id"),
    ACTIVE_MEMBERSHIP_CONDITION,
    (col(Membership.number) == Poll.proposer_number) | IS_FACILITATOR_CONDITION,
)
_TO_ANSWER = _UNANSWERED_POLLS.where(
    col(Poll.id).in_(select_public_comment_poll_ids(sa.bindparam("person_id"), ObjectionStatus.OPEN)), _IS_RESPONDER
).limit(sa.bindparam("limit"))


def list_polls_to_answer(session: Session, person_id: PersonId, limit: int) -> list[PollWithUnansweredComments]:
    """List the polls with unanswered comments that a person proposed or facilitates, in all their groups."""
    rows = session.exec(_TO_ANSWER, params={"person_id": person_id, "limit": limit}).all()
    return [PollWithUnansweredComments(*row) for row in rows]


_OWN_LATEST_IN_THREAD = (
    select(func.max(_COMMENT.number))
    .where(
        _COMMENT.poll_id == Objection.poll_id,
        _COMMENT.author_number == Membership.number,
        _COMMENT.state == ObjectionStatus.POSTED,
        func.coalesce(_COMMENT.parent_id, _COMMENT.id) == func.coalesce(Objection.parent_id, Objection.id),
    )
    .correlate_except(_COMMENT)
    .scalar_subquery()
)
_IS_NEW_TO_PERSON = sa.exists().where(
    col(Membership.group_id) == Objection.group_id,
    col(Membership.person_id) == sa.bindparam("person_id"),
    ACTIVE_MEMBERSHIP_CONDITION,
    func.coalesce(col(Objection.number) > _OWN_LATEST_IN_THREAD, col(Membership.number) == Poll.proposer_number),
)
_NEW_IN_DISCUSSIONS = (
    OBJECTION_QUERY.where(IS_ON_UNDECIDED_POLL_CONDITION, col(Objection.state) == ObjectionStatus.POSTED)
    .where(col(Objection.raised_at) > sa.bindparam("since"), _IS_NEW_TO_PERSON)
    .order_by(col(Objection.raised_at).desc(), col(Objection.id).desc())
    .limit(sa.bindparam("limit"))
)


def list_new_in_discussions(session: Session, person_id: PersonId, since: datetime, limit: int) -> list[Objection]:
    """List the comments on a person's undecided polls and in their threads, newest first.

    In a thread in which they have written, only what follows their latest comment is new.
    """
    rows = session.exec(_NEW_IN_DISCUSSIONS, params={"person_id": person_id, "since": since, "limit": limit})
    return list(rows)


_WITH_OPEN_COMMENTS = select(_COMMENT.poll_id).where(
    _COMMENT.group_id == _GROUP_ID,
    _COMMENT.kind == ObjectionKind.PUBLIC_COMMENT,
    _COMMENT.state == ObjectionStatus.OPEN,
)
_OF_GROUP = _UNANSWERED_POLLS.where(col(Poll.id).in_(_WITH_OPEN_COMMENTS))


def list_polls_with_unanswered_comments(session: Session, group_id: int) -> list[PollWithUnansweredComments]:
    """List a group's public comment polls that have unanswered comments."""
    return [PollWithUnansweredComments(*row) for row in session.exec(_OF_GROUP, params={"group_id": group_id}).all()]


def list_answered_author_ids(session: Session, poll_id: int, response_seq: int) -> list[PersonId]:
    """List the person ids of the authors whose comments received the response in the audit entry `response_seq`."""
    is_author = (col(Membership.group_id) == Objection.group_id) & (col(Membership.number) == Objection.author_number)
    query = select(col(Membership.person_id)).distinct().join(Objection, is_author)
    return list(session.exec(query.where(col(Objection.poll_id) == poll_id, Objection.response_seq == response_seq)))


# Changes


def _match_identical(comment: Objection) -> sa.ColumnElement[bool]:
    """Build the condition for a comment and all unanswered comments with the same text."""
    matches = col(Objection.id) == comment.id
    if comment.text:  # Erased texts are all empty, but they were not identical.
        matches |= (col(Objection.text) == comment.text) & AWAITS_RESPONSE_CONDITION
    return (col(Objection.poll_id) == comment.poll_id) & _IS_COMMENT & matches


def list_identical_short_ids(session: Session, some_comments: Iterable[Objection]) -> list[str]:
    """List the short ids of some comments, and of all unanswered ones with the same texts."""
    query = select(col(Objection.number)).where(sa.or_(*map(_match_identical, some_comments)))
    return [format_short_id("O", number) for number in sorted(session.exec(query))]


def respond_to_identical_comments(
    session: Session,
    comment: Objection,
    resolution: ResponseDisposition,
    responded_by: ParticipantNumber,
    response_seq: int,
) -> int:
    """Give one response to a comment and all unanswered ones with the same text, and return their number."""
    return update_objections(
        session,
        _match_identical(comment),
        state=ObjectionStatus.ANSWERED,
        resolution=resolution,
        responder_number=responded_by,
        response_seq=response_seq,
    )


def list_identical_comment_statuses(session: Session, comment: Objection) -> list[tuple[int, ObjectionStatus]]:
    """List the id and status of each comment that `hide_identical_comments` would hide."""
    query = select(Objection.id, Objection.state).where(_match_identical(comment))
    return [(comment_id, state) for comment_id, state in session.exec(query).all()]


def hide_identical_comments(session: Session, comment: Objection, ruled_by: ParticipantNumber, ruling_seq: int) -> None:
    """Hide a comment and all unanswered ones with the same text."""
    update_objections(
        session,
        _match_identical(comment),
        state=ObjectionStatus.HIDDEN,
        ruled_by_number=ruled_by,
        ruling_seq=ruling_seq,
    )


_WAS_HIDDEN_AFTER_ENTRY = sa.and_(
    col(Objection.group_id) == AuditEntry.group_id,
    make_short_id_expression(Objection, "O") == AuditEntry.subject,
    col(Objection.kind) == ObjectionKind.PUBLIC_COMMENT,
    col(Objection.ruling_seq) > AuditEntry.seq,
)


def get_hidden_texts(session: Session, group_id: int, first_seq: int, last_seq: int) -> set[str]:
    """Return the wordings of public comments, and the responses to them, that were logged in a range and then hidden.

    What a comment said before it was hidden stays hidden when its author rewords it.
    """
    query = select(PersonalValue.value).join_from(PersonalValue, AuditEntry).join(Objection, _WAS_HIDDEN_AFTER_ENTRY)
    in_range = PersonalValue.group_id == group_id, col(PersonalValue.seq).between(first_seq, last_seq)
    return set(session.exec(query.where(*in_range)))


def list_hidden_acts(session: Session, group_id: int, first_seq: int, last_seq: int) -> list[tuple[Objection, str]]:
    """List the entries in a range about public comments that were then hidden, as the comment and the kind."""
    query = select(Objection, AuditEntry.kind).join_from(AuditEntry, Objection, _WAS_HIDDEN_AFTER_ENTRY)
    return list(
        session.exec(query.where(AuditEntry.group_id == group_id, col(AuditEntry.seq).between(first_seq, last_seq)))
    )


def get_removed_short_ids(session: Session, group_id: int) -> set[str]:
    """Return the short ids of the comments whose authors must not be shown. See `Objection.is_removed`."""
    query = select(Objection.number).where(Objection.group_id == group_id, IS_REMOVED_CONDITION)
    return {format_short_id("O", number) for number in session.exec(query)}


class HiddenComments(NamedTuple):
    """The number of comments that were hidden together, by whom and why."""

    comment_count: int
    hidden_by_name: str
    reason: str


def list_hiding_rulings(session: Session, poll_id: int) -> list[HiddenComments]:
    """List the rulings that hid comments on a poll, oldest first."""
    ruling = col(Objection.group_id), col(Objection.ruled_by_number), col(Objection.ruling_seq)
    reason = make_personal_text_expression(col(Objection.group_id), col(Objection.ruling_seq), "ruling")
    query = select(
        func.count(),
        make_participant_name_expression(col(Objection.group_id), col(Objection.ruled_by_number)),
        reason,
    )
    is_hidden = _IS_COMMENT, col(Objection.state) == ObjectionStatus.HIDDEN
    statement = (
        query.where(col(Objection.poll_id) == poll_id, *is_hidden).group_by(*ruling).order_by(col(Objection.ruling_seq))
    )
    return [HiddenComments(*row) for row in session.exec(statement).all()]
