"""The kinds of audit entry that polls write, with their labels and who can read them."""

from collections.abc import Mapping
from typing import Final

from bot.domain.audit_chain import AuditKind
from bot.framework.audit_kinds import AuditVisibility, OrdinaryAct, PrivilegedAct
from bot.i18n import Plural, Text
from storage.audit_kinds import BallotAudit, PollAudit

# OLDER DATA: Never add `link`, which older entries have: it may let anybody into a call. Audit entries are permanent,
# so this holds for good.
_WORDING: Final = ("question", "text", "options")
_DEADLINE_FACTS: Final = ("from", "closes", "rules")
_EDIT_FACTS: Final = (*_DEADLINE_FACTS, "digest", "agreed_on")
_POLL_FACTS: Final = (
    *("method", "binding", "rules", "visibility", "charter", "kind", "digest"),
    *("opens", "closes", "agreed_on", "meeting", "present_at_least"),
)

AUDIT_KINDS: Final[Mapping[AuditKind, OrdinaryAct | PrivilegedAct]] = {
    PollAudit.DRAFTED: OrdinaryAct(
        Text("Draft shared"), visibility=AuditVisibility.PUBLIC, public_facts=_POLL_FACTS, public_texts=_WORDING
    ),
    PollAudit.SCHEDULED: OrdinaryAct(
        Text("Poll scheduled"), visibility=AuditVisibility.PUBLIC, public_facts=_POLL_FACTS, public_texts=_WORDING
    ),
    PollAudit.OPENED: OrdinaryAct(
        Text("Poll opened"), visibility=AuditVisibility.PUBLIC, public_facts=_POLL_FACTS, public_texts=_WORDING
    ),
    PollAudit.RULES_CHANGED: OrdinaryAct(
        Text("Decision rules changed before a poll opened"),
        visibility=AuditVisibility.PUBLIC,
        public_facts=_POLL_FACTS,
        public_texts=_WORDING,
    ),
    PollAudit.OPENING_FAILED: OrdinaryAct(Text("Scheduled poll could not be opened")),
    PollAudit.SERIES_STOPPED: OrdinaryAct(
        Text("Recurring poll stopped after receiving no responses three times in a row")
    ),
    PollAudit.RESCHEDULED: PrivilegedAct(
        Text("Poll rescheduled"),
        lambda n: Plural("{n} poll rescheduled", "{n} polls rescheduled", n=n),
        visibility=AuditVisibility.PUBLIC,
        public_facts=("opens", "closes", "series"),
    ),
    PollAudit.EDITED: PrivilegedAct(
        Text("Poll edited"),
        lambda n: Plural("{n} poll edited", "{n} polls edited", n=n),
        visibility=AuditVisibility.PUBLIC,
        public_facts=_EDIT_FACTS,
        public_texts=_WORDING,
    ),
    PollAudit.CORRECTED: PrivilegedAct(
        Text("Poll’s spelling corrected (existing votes still count)"),
        lambda n: Plural("{n} poll corrected", "{n} polls corrected", n=n),
        visibility=AuditVisibility.PUBLIC,
        public_facts=_EDIT_FACTS,
        public_texts=_WORDING,
    ),
    PollAudit.OPTIONS_ADDED: OrdinaryAct(
        Text("Option added to a poll"), visibility=AuditVisibility.PUBLIC, public_facts=("digest",)
    ),
    PollAudit.OPTION_HIDDEN: PrivilegedAct(
        Text("Removed option hidden"),
        lambda n: Plural("{n} removed option hidden", "{n} removed options hidden", n=n),
        only_on_others=True,
        visibility=AuditVisibility.PUBLIC,
        public_facts=("participants",),
    ),
    PollAudit.REDACTED: PrivilegedAct(
        Text("Wording hidden from the public"),
        lambda n: Plural("{n} cancelled poll hidden", "{n} cancelled polls hidden", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    PollAudit.UNREDACTED: PrivilegedAct(
        Text("Wording no longer hidden from the public"),
        lambda n: Plural("{n} hidden poll shown again", "{n} hidden polls shown again", n=n),
        visibility=AuditVisibility.PUBLIC,
        public_facts=("participants",),
    ),
    PollAudit.OPTION_UNHIDDEN: PrivilegedAct(
        Text("Removed option no longer hidden"),
        lambda n: Plural("{n} hidden option shown again", "{n} hidden options shown again", n=n),
        only_on_others=True,
        visibility=AuditVisibility.PUBLIC,
        public_facts=("participants",),
    ),
    PollAudit.OPTIONS_REMOVED: PrivilegedAct(
        Text("Option removed from a poll"),
        lambda n: Plural("{n} removal of poll options", "{n} removals of poll options", n=n),
        visibility=AuditVisibility.PUBLIC,
        public_facts=("digest",),
    ),
    PollAudit.POSTPONED: OrdinaryAct(
        Text("Poll extended after an objection"), visibility=AuditVisibility.PUBLIC, public_facts=_DEADLINE_FACTS
    ),
    PollAudit.LAST_CALL: OrdinaryAct(
        Text("Poll extended for a last call"), visibility=AuditVisibility.PUBLIC, public_facts=_DEADLINE_FACTS
    ),
    PollAudit.REPLY_AWAITED: OrdinaryAct(
        Text("Poll extended after a reply that could not be counted"),
        visibility=AuditVisibility.PUBLIC,
        public_facts=_DEADLINE_FACTS,
    ),
    PollAudit.SEAT_AWAITED: OrdinaryAct(
        Text("Poll extended after a delegate’s recusal"),
        visibility=AuditVisibility.PUBLIC,
        public_facts=_DEADLINE_FACTS,
    ),
    PollAudit.TIME_RESTORED: OrdinaryAct(
        Text("Poll extended after an outage"), visibility=AuditVisibility.PUBLIC, public_facts=_DEADLINE_FACTS
    ),
    PollAudit.EMAIL_DELAYED: OrdinaryAct(
        Text("Poll extended because its emails were delayed"),
        visibility=AuditVisibility.PUBLIC,
        public_facts=_DEADLINE_FACTS,
    ),
    PollAudit.HOLIDAY_ADDED: OrdinaryAct(
        Text("Poll extended for a holiday"), visibility=AuditVisibility.PUBLIC, public_facts=_DEADLINE_FACTS
    ),
    PollAudit.DEADLINE_RESTORED: PrivilegedAct(
        Text("Original poll deadline restored"),
        lambda n: Plural("{n} poll deadline restored", "{n} poll deadlines restored", n=n),
        visibility=AuditVisibility.PUBLIC,
        public_facts=_DEADLINE_FACTS,
    ),
    PollAudit.EXTENDED: PrivilegedAct(
        Text("Poll deadline changed"),
        lambda n: Plural("{n} poll deadline changed", "{n} poll deadlines changed", n=n),
        visibility=AuditVisibility.PUBLIC,
        public_facts=_DEADLINE_FACTS,
    ),
    PollAudit.RESTARTED: OrdinaryAct(
        Text("Voting restarted because the stored votes were lost"),
        visibility=AuditVisibility.PUBLIC,
        public_facts=_DEADLINE_FACTS,
    ),
    PollAudit.RESUMED: OrdinaryAct(
        Text("Poll resumed from a backup"), visibility=AuditVisibility.PUBLIC, public_facts=_DEADLINE_FACTS
    ),
    PollAudit.REMINDER_SENT: OrdinaryAct(Text("Poll reminder requested")),
    PollAudit.VOTERS_ADMITTED: OrdinaryAct(Text("Poll opened to new members")),
    PollAudit.VOTERS_MERGED: OrdinaryAct(Text("Duplicate entries merged in a list of eligible voters")),
    PollAudit.RECUSAL_WITHDRAWN: OrdinaryAct(Text("Recusal withdrawn")),
    PollAudit.RECUSED: OrdinaryAct(Text("Member recused from a poll")),
    PollAudit.PUT_TO_VOTE: OrdinaryAct(Text("Record put to a vote")),
    PollAudit.ATTENDEES_REMOVED: OrdinaryAct(Text("Record’s attendance corrected")),
    PollAudit.ATTENDEES_RESTORED: OrdinaryAct(Text("Record’s attendance restored")),
    PollAudit.STAKEHOLDER_CHANGED: OrdinaryAct(Text("Voter’s stakeholder group changed during a poll")),
    PollAudit.VOTER_DEPARTED: OrdinaryAct(Text("Member left during a poll")),
    PollAudit.VOTER_RETURNED: OrdinaryAct(Text("Member returned during a poll")),
    PollAudit.CANCELLED: PrivilegedAct(
        Text("Poll cancelled"),
        lambda n: Plural("{n} poll cancelled", "{n} polls cancelled", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    PollAudit.RESULT_WITHDRAWN: OrdinaryAct(
        Text("Closed poll reopened"), visibility=AuditVisibility.PUBLIC, public_facts=("closes",)
    ),
    PollAudit.TIME_CHANGED: OrdinaryAct(
        Text("Time chosen"), visibility=AuditVisibility.PUBLIC, public_facts=("chosen",)
    ),
    PollAudit.TIME_WITHDRAWN: OrdinaryAct(
        Text("Chosen time withdrawn, and poll reopened"), visibility=AuditVisibility.PUBLIC, public_facts=("closes",)
    ),
    PollAudit.COUNTED: OrdinaryAct(Text("Votes counted in a cancelled poll")),
    PollAudit.REOPENED: PrivilegedAct(
        Text("Cancelled poll reopened"),
        lambda n: Plural("{n} poll reopened", "{n} polls reopened", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    PollAudit.CLOSED: PrivilegedAct(
        Text("Poll closed"),
        lambda n: Plural("{n} poll closed early", "{n} polls closed early", n=n),
        visibility=AuditVisibility.PUBLIC,
        public_facts=("chosen", "outcome", "objections"),
        public_texts=("options",),
    ),
    PollAudit.CANDIDATES_EXCLUDED: OrdinaryAct(
        Text("Withdrawn candidates excluded from the count"), visibility=AuditVisibility.PUBLIC, public_facts=("rules",)
    ),
    PollAudit.EXECUTION_FAILED: OrdinaryAct(
        Text("Poll result could not be put into effect"), visibility=AuditVisibility.PUBLIC
    ),
    BallotAudit.CAST: OrdinaryAct(Text("Vote cast", context="record"), visibility=AuditVisibility.ANONYMOUS),
    BallotAudit.ENTERED: PrivilegedAct(
        Text("Vote received by phone or email"),
        lambda n: Plural("{n} vote entered on behalf of a member", "{n} votes entered on behalf of members", n=n),
    ),
    BallotAudit.WITHDRAWN: OrdinaryAct(Text("Vote withdrawn"), visibility=AuditVisibility.ANONYMOUS),
    BallotAudit.ANSWER_DELETED: PrivilegedAct(
        Text("Answer deleted"), lambda n: Plural("{n} answer deleted", "{n} answers deleted", n=n), only_on_others=True
    ),
    BallotAudit.REPLACED: OrdinaryAct(Text("Vote replaced by a colleague"), visibility=AuditVisibility.ANONYMOUS),
    BallotAudit.VOIDED: OrdinaryAct(Text("Vote voided"), visibility=AuditVisibility.ANONYMOUS),
}
