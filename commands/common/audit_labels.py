"""The labels of audit entries.

Several things share a kind of entry: a record is logged as a poll, and a guest's comment as an objection.
Kinds are part of the hash chain, so the difference is made when an entry is read.
"""

from collections.abc import Mapping
from typing import Final

from bot.domain.audit_chain import parse_facts
from bot.domain.polls.methods import VotingMethod
from bot.i18n import Code, Text
from bot.parse.tokenizer import parse_short_id_number
from commands.common.context import Context
from storage import audit_queries, audit_tables
from storage.audit_kinds import BallotAudit, MemberAudit, ObjectionAudit, PollAudit
from storage.objections import objections
from storage.polls import polls
from storage.session import UnitOfWork

_COMMENT_LABELS: Final[Mapping[str, Text]] = {
    ObjectionAudit.RAISED: Text("Comment posted"),
    ObjectionAudit.EDITED: Text("Comment edited"),
    ObjectionAudit.SUPPORTED: Text("Comment supported"),
    ObjectionAudit.SUPPORT_WITHDRAWN: Text("Support for a comment withdrawn"),
    ObjectionAudit.RESPONDED: Text("Response to a comment posted"),
    ObjectionAudit.RESOLVED: Text("Response to a comment accepted"),
    ObjectionAudit.MAINTAINED: Text("Comment maintained"),
    ObjectionAudit.RESTORED: Text("Comment restored"),
    ObjectionAudit.WITHDRAWN: Text("Comment withdrawn"),
}
RECORD_LABELS: Final[Mapping[str, Text]] = {
    PollAudit.OPENED: Text("Agreement recorded"),
    PollAudit.EDITED: Text("Record edited"),
    PollAudit.CORRECTED: Text("Record’s spelling corrected"),
    PollAudit.CANCELLED: Text("Record withdrawn"),
    PollAudit.REOPENED: Text("Record restored"),
    PollAudit.EXTENDED: Text("Deadline for disputes changed"),
    PollAudit.POSTPONED: Text("Deadline for disputes changed"),
    PollAudit.REPLY_AWAITED: Text("Deadline for disputes changed"),
    PollAudit.SEAT_AWAITED: Text("Deadline for disputes changed"),
    PollAudit.LAST_CALL: Text("Record extended for a last call"),
    PollAudit.CLOSED: Text("Time for disputes ended"),
    BallotAudit.CAST: Text("Response to a record given"),
    BallotAudit.WITHDRAWN: Text("Response to a record withdrawn"),
    ObjectionAudit.RAISED: Text("Record disputed"),
    ObjectionAudit.EDITED: Text("Dispute edited"),
    ObjectionAudit.SUPPORTED: Text("Dispute supported"),
    ObjectionAudit.RESPONDED: Text("Response to a dispute posted"),
    ObjectionAudit.RESOLVED: Text("Dispute resolved"),
    ObjectionAudit.MAINTAINED: Text("Dispute maintained"),
    ObjectionAudit.WITHDRAWN: Text("Dispute withdrawn"),
}
_DRAFT_LABELS: Final[Mapping[str, Text]] = {
    PollAudit.EDITED: Text("Draft edited"),
    PollAudit.CORRECTED: Text("Draft edited"),
    PollAudit.CANCELLED: Text("Draft withdrawn"),
    PollAudit.REOPENED: Text("Draft restored"),
}
_LABELS_BY_METHOD: Final[Mapping[VotingMethod, Mapping[str, Text]]] = {
    VotingMethod.ANSWERS: {
        PollAudit.SCHEDULED: Text("Question scheduled"),
        PollAudit.OPENED: Text("Question asked"),
        PollAudit.EDITED: Text("Question edited"),
        PollAudit.CORRECTED: Text("Question edited"),
        PollAudit.CLOSED: Text("Question closed"),
        PollAudit.CANCELLED: Text("Question cancelled"),
        BallotAudit.CAST: Text("Question answered"),
        BallotAudit.WITHDRAWN: Text("Answer withdrawn"),
    },
    VotingMethod.COMMENTS: {
        PollAudit.OPENED: Text("Public comment period opened"),
        PollAudit.CLOSED: Text("Public comment period closed"),
        PollAudit.CANCELLED: Text("Public comment period cancelled"),
    },
}


def get_entry_label(ctx: Context, entry: audit_tables.AuditEntry) -> Text:
    """Return what an entry says has happened, in the terms of what its subject was at the time."""
    general = ctx.registry.audit.descriptions.get(entry.kind, Text("{kind}", kind=Code(entry.kind)))
    if entry.kind == MemberAudit.JOINED and parse_facts(entry.body).get("state") == "pending":
        return Text("Request to join submitted")
    if entry.subject.startswith("O-"):
        return _get_objection_labels(ctx.tx, entry).get(entry.kind, general)
    if entry.subject.startswith("P-"):
        return _get_poll_labels(ctx.tx, entry).get(entry.kind, general)
    return general


def _get_objection_labels(tx: UnitOfWork, entry: audit_tables.AuditEntry) -> Mapping[str, Text]:
    objection = objections.find_by_number(tx, entry.group_id, parse_short_id_number(entry.subject, "o"))
    if objection and objection.is_comment:
        return _COMMENT_LABELS
    return RECORD_LABELS if objection and objection.is_about_record else {}


def _get_poll_labels(tx: UnitOfWork, entry: audit_tables.AuditEntry) -> Mapping[str, Text]:
    key = (entry.group_id, parse_short_id_number(entry.subject, "p"))
    poll = tx.read_once((polls.find_by_number, key), lambda: polls.find_by_number(tx, *key))
    if poll is None:
        return {}
    if poll.shared_at and entry.kind in _DRAFT_LABELS:
        opening = audit_queries.find_latest_of_kind(tx, entry.group_id, entry.subject, PollAudit.OPENED)
        if opening is None or entry.seq < opening.seq:
            return _DRAFT_LABELS
    return RECORD_LABELS if poll.is_record else _LABELS_BY_METHOD.get(poll.method, {})
