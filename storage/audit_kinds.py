"""The kinds of audit entry of the core features. Their values are hashed into the log, so they never change.

The feature that writes a kind describes it in `Feature.audit_kinds`.
"""

from bot.domain.audit_chain import AuditKind


class ActionItemAudit(AuditKind):
    """Entries about action items."""

    ADDED = "action.added"
    EDITED = "action.edited"
    ASSIGNED = "action.assigned"
    TAKEN = "action.taken"
    NOTE_ADDED = "action.note_added"
    NOTE_EDITED = "action.note_edited"
    NOTE_DELETED = "action.note_deleted"
    NOTE_HIDDEN = "action.note_hidden"
    NOTE_RESTORED = "action.note_restored"
    DECLINED = "action.declined"
    RESCHEDULED = "action.rescheduled"
    PART_COMPLETED = "action.part_completed"
    COMPLETED = "action.completed"
    CANCELLED = "action.cancelled"
    REOPENED = "action.reopened"


class BallotAudit(AuditKind):
    """Entries about ballots."""

    CAST = "ballot.cast"
    ENTERED = "ballot.entered"
    WITHDRAWN = "ballot.withdrawn"
    VOIDED = "ballot.voided"
    REPLACED = "ballot.replaced"
    """A colleague has cast the organisation's ballot instead. The actor is the earlier voter."""
    ANSWER_DELETED = "ballot.answer_deleted"


class CharterAudit(AuditKind):
    """Entries about charters."""

    ADOPTED = "charter.adopted"
    PROPOSED = "charter.proposed"
    REJECTED = "charter.rejected"


class CommentAudit(AuditKind):
    """Entries about comments."""

    POSTED = "comment.posted"
    EDITED = "comment.edited"
    DELETED = "comment.deleted"
    RESTORED = "comment.restored"


class DecisionAudit(AuditKind):
    """Entries about decisions."""

    ADOPTED = "decision.adopted"
    REJECTED = "decision.rejected"
    DETERMINED = "decision.determined"
    UNOPPOSED = "decision.unopposed"
    CHALLENGED = "decision.challenged"
    CHALLENGE_ANSWERED = "decision.challenge_answered"
    RESPONSE_ACCEPTED = "decision.response_accepted"
    APPEALED = "decision.appealed"
    APPEAL_SUPPORTED = "decision.appeal_supported"
    APPEAL_DECIDED = "decision.appeal_decided"
    APPEAL_LAPSED = "decision.appeal_lapsed"
    SUPERSEDED = "decision.superseded"
    RESTORED = "decision.restored"
    MINORITY_VIEW_DELETED = "decision.minority_view_deleted"
    MINORITY_VIEW_ADDED = "decision.minority_view_added"


class DigestAudit(AuditKind):
    """Entries about digests."""

    SCHEDULED = "digest.scheduled"


class ElectionAudit(AuditKind):
    """Entries about elections."""

    NOMINATIONS_OPENED = "election.nominations_opened"
    CANDIDATE_ADDED = "election.candidate_added"
    CANDIDATE_WITHDRAWN = "election.candidate_withdrawn"
    SEAT_ASSIGNED = "election.seat_assigned"
    SEAT_FORFEITED = "election.seat_forfeited"
    SEAT_RESTORED = "election.seat_restored"
    TERM_ENDED = "election.term_ended"
    ANNULLED = "election.annulled"
    NOMINATED = "election.nominated"
    NOMINATION_DECLINED = "election.nomination_declined"


class GroupAudit(AuditKind):
    """Entries about groups."""

    CREATED = "group.created"
    SETTING_CHANGED = "group.setting_changed"
    STAKEHOLDER_RENAMED = "group.stakeholder_renamed"
    CHANNELS_CHANGED = "group.channels_changed"
    CHANNEL_RELEASED = "group.channel_released"
    MODULES_CHANGED = "group.modules_changed"
    CLOSED = "group.closed"
    EXPORTED = "group.exported"


class LogAudit(AuditKind):
    """Entries about the audit log itself."""

    ROWS_CHANGED = "audit.rows_changed"
    """It holds the changes to audited rows, if their transaction has no other entry for them."""
    BACKUP_RESTORED = "audit.backup_restored"
    """It says since when entries were lost."""
    UNDONE = "audit.undone"
    """Its fact `entries` has the numbers of the entries whose changes were taken back."""


class MemberAudit(AuditKind):
    """Entries about members."""

    ERASED = "member.erased"
    ANONYMIZED = "member.anonymized"
    JOINED = "member.joined"
    ADDED = "member.added"
    INVITATION_ACCEPTED = "member.invitation_accepted"
    ACCOUNT_ASSIGNED = "member.account_assigned"
    INVITED = "member.invited"
    INVITATION_DECLINED = "member.invitation_declined"
    APPROVED = "member.approved"
    CHANGE_REQUESTED = "member.change_requested"
    CHANGE_DECIDED = "member.change_decided"
    STAKEHOLDER_CHANGED = "member.stakeholder_changed"
    MOVE_ANNOUNCED = "member.move_announced"
    MOVE_DECLINED = "member.move_declined"
    MOVED = "member.moved"
    """A change of stakeholder group that took a coordinator's approval, proposal or announcement."""
    DETAILS_CHANGED = "member.details_changed"
    ROLE_CHANGED = "member.role_changed"
    APPOINTED = "member.appointed"
    ABSENCE_CHANGED = "member.absence_changed"
    REMOVED = "member.removed"
    REINSTATED = "member.reinstated"
    LEFT = "member.left"
    TERM_EXPIRED = "member.term_expired"
    TERM_RESTORED = "member.term_restored"


class ObjectionAudit(AuditKind):
    """Entries about objections."""

    RAISED = "objection.raised"
    EDITED = "objection.edited"
    SUPPORTED = "objection.supported"
    SUPPORT_WITHDRAWN = "objection.support_withdrawn"
    RESPONDED = "objection.responded"
    HIDDEN = "objection.hidden"
    RESOLVED = "objection.resolved"
    MAINTAINED = "objection.maintained"
    OVERRULED = "objection.overruled"
    RESTORED = "objection.restored"
    WITHDRAWN = "objection.withdrawn"


class OfficeAudit(AuditKind):
    """Entries about offices."""

    APPOINTED = "office.appointed"
    EXTENDED = "office.extended"
    CHANGED = "office.changed"
    REMOVED = "office.removed"
    RESIGNED = "office.resigned"
    CHANGED_BY_VOTE = "office.changed_by_vote"


class PollAudit(AuditKind):
    """Entries about polls."""

    DRAFTED = "poll.drafted"
    SCHEDULED = "poll.scheduled"
    OPENED = "poll.opened"
    OPENING_FAILED = "poll.opening_failed"
    SERIES_STOPPED = "poll.series_stopped"
    RESCHEDULED = "poll.rescheduled"
    RULES_CHANGED = "poll.rules_changed"
    EDITED = "poll.edited"
    CORRECTED = "poll.corrected"
    OPTIONS_ADDED = "poll.options_added"
    OPTION_HIDDEN = "poll.option_hidden"
    OPTION_UNHIDDEN = "poll.option_unhidden"
    REDACTED = "poll.redacted"
    UNREDACTED = "poll.unredacted"
    OPTIONS_REMOVED = "poll.options_removed"
    POSTPONED = "poll.postponed"
    LAST_CALL = "poll.last_call"
    REPLY_AWAITED = "poll.reply_awaited"
    SEAT_AWAITED = "poll.seat_awaited"
    TIME_RESTORED = "poll.time_restored"
    EMAIL_DELAYED = "poll.email_delayed"
    HOLIDAY_ADDED = "poll.holiday_added"
    DEADLINE_RESTORED = "poll.deadline_restored"
    EXTENDED = "poll.extended"
    RESTARTED = "poll.restarted"
    RESUMED = "poll.resumed"
    REMINDER_SENT = "poll.reminder_sent"
    VOTERS_ADMITTED = "poll.voters_admitted"
    VOTERS_MERGED = "poll.voters_merged"
    RECUSED = "poll.recused"
    RECUSAL_WITHDRAWN = "poll.recusal_withdrawn"
    STAKEHOLDER_CHANGED = "poll.stakeholder_changed"
    PUT_TO_VOTE = "poll.put_to_vote"
    ATTENDEES_REMOVED = "poll.attendees_removed"
    ATTENDEES_RESTORED = "poll.attendees_restored"
    VOTER_DEPARTED = "poll.voter_departed"
    VOTER_RETURNED = "poll.voter_returned"
    CANCELLED = "poll.cancelled"
    RESULT_WITHDRAWN = "poll.result_withdrawn"
    TIME_CHANGED = "poll.time_changed"
    TIME_WITHDRAWN = "poll.time_withdrawn"
    COUNTED = "poll.counted"
    REOPENED = "poll.reopened"
    CLOSED = "poll.closed"
    CANDIDATES_EXCLUDED = "poll.candidates_excluded"
    EXECUTION_FAILED = "poll.execution_failed"


class RecipientAudit(AuditKind):
    """Entries about webhooks and mailing lists that were paused."""

    RESUMED = "recipient.resumed"


class ReminderAudit(AuditKind):
    """Entries about reminders."""

    ADDED = "reminder.added"
    ADDRESSED = "reminder.addressed"
    EDITED = "reminder.edited"
    CANCELLED = "reminder.cancelled"


class RotationAudit(AuditKind):
    """Entries about rotations."""

    CREATED = "rotation.created"
    EDITED = "rotation.edited"
    OPTED_OUT = "rotation.opted_out"
    OPTED_IN = "rotation.opted_in"
    ENDED = "rotation.ended"
    RESUMED = "rotation.resumed"
    RESCHEDULED = "rotation.rescheduled"
    COINCIDED = "rotation.coincided"


class SyncAudit(AuditKind):
    """Entries about members' presence and roles on a chat platform."""

    MEMBER_DEACTIVATED = "sync.member_deactivated"
    MEMBER_SHUT_OUT = "sync.member_shut_out"
    MEMBER_REACTIVATED = "sync.member_reactivated"
    ROLE_MAPPING_ADDED = "sync.role_mapping_added"
    ROLE_MAPPING_REMOVED = "sync.role_mapping_removed"
    MEMBERSHIP_EXPIRED = "sync.membership_expired"


class TurnAudit(AuditKind):
    """Entries about turns of a rotation."""

    ASSIGNED = "turn.assigned"
    ACCEPTED = "turn.accepted"
    DECLINED = "turn.declined"
    SWAP_DECLINED = "turn.swap_declined"
    SWAP_LAPSED = "turn.swap_lapsed"
    SWAPPED = "turn.swapped"
    TAKEN_OVER = "turn.taken_over"
    OVERRIDDEN = "turn.overridden"
    STARTED = "turn.started"
    ENDED = "turn.ended"
    SKIPPED = "turn.skipped"


class WebhookAudit(AuditKind):
    """Entries about webhooks."""

    ADDED = "webhook.added"
    REMOVED = "webhook.removed"
    TESTED = "webhook.tested"
