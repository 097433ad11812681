"""The kinds of audit entry that polls write, with their labels and who can read them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from bot.framework.audit_kinds import AuditVisibility, OrdinaryAct, PrivilegedAct
from bot.i18n import Plural, Text

AUDIT_KINDS: Final[Mapping[str, OrdinaryAct | PrivilegedAct]] = {
    "poll.scheduled": OrdinaryAct(Text("Poll scheduled"), visibility=AuditVisibility.PUBLIC),
    "poll.opened": OrdinaryAct(Text("Poll opened"), visibility=AuditVisibility.PUBLIC),
    "poll.opening_failed": OrdinaryAct(Text("Scheduled poll could not be opened")),
    "poll.series_stopped": OrdinaryAct(
        Text("Recurring poll stopped after receiving no responses three times in a row")
    ),
    "poll.rescheduled": PrivilegedAct(
        Text("Poll rescheduled"),
        lambda n: Plural("{n} poll rescheduled", "{n} polls rescheduled", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.edited": PrivilegedAct(
        Text("Poll edited"),
        lambda n: Plural("{n} poll edited", "{n} polls edited", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.corrected": PrivilegedAct(
        Text("Poll’s spelling corrected (existing votes still count)"),
        lambda n: Plural("{n} poll corrected", "{n} polls corrected", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.options_added": OrdinaryAct(Text("Option added to a poll"), visibility=AuditVisibility.PUBLIC),
    "poll.option_hidden": PrivilegedAct(
        Text("Removed option hidden"),
        lambda n: Plural("{n} removed option hidden", "{n} removed options hidden", n=n),
        only_on_others=True,
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.option_unhidden": PrivilegedAct(
        Text("Removed option no longer hidden"),
        lambda n: Plural("{n} hidden option shown again", "{n} hidden options shown again", n=n),
        only_on_others=True,
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.options_removed": PrivilegedAct(
        Text("Option removed from a poll"),
        lambda n: Plural("{n} removal of poll options", "{n} removals of poll options", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.postponed": OrdinaryAct(Text("Poll extended after an objection"), visibility=AuditVisibility.PUBLIC),
    "poll.deadline_restored": PrivilegedAct(
        Text("Original poll deadline restored"),
        lambda n: Plural("{n} extension undone", "{n} extensions undone", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.extended": PrivilegedAct(
        Text("Poll extended"),
        lambda n: Plural("{n} poll extended", "{n} polls extended", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.restarted": OrdinaryAct(
        Text("Voting restarted because the stored votes were lost"), visibility=AuditVisibility.PUBLIC
    ),
    "poll.reminder_sent": OrdinaryAct(Text("Poll reminder sent")),
    "poll.voters_admitted": OrdinaryAct(Text("Poll opened to new members")),
    "poll.voters_merged": OrdinaryAct(Text("Duplicate entries merged in a list of eligible voters")),
    "poll.recounted": PrivilegedAct(
        Text("Votes of removed members excluded"),
        lambda n: Plural("{n} poll recounted", "{n} polls recounted", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.recused": OrdinaryAct(Text("Member recused from a poll")),
    "poll.stakeholder_changed": OrdinaryAct(Text("Voter’s stakeholder group changed during a poll")),
    "poll.voter_departed": OrdinaryAct(Text("Member left during a poll")),
    "poll.voter_returned": OrdinaryAct(Text("Member returned during a poll")),
    "poll.alternate_revoked": OrdinaryAct(Text("Member took back their voting rights from their alternate")),
    "poll.reassigned": PrivilegedAct(
        Text("Poll reassigned"), lambda n: Plural("{n} poll reassigned", "{n} polls reassigned", n=n)
    ),
    "poll.cancelled": PrivilegedAct(
        Text("Poll cancelled"),
        lambda n: Plural("{n} poll cancelled", "{n} polls cancelled", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.item_cancelled": PrivilegedAct(
        Text("Poll item cancelled"),
        lambda n: Plural("{n} poll item cancelled", "{n} poll items cancelled", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.time_withdrawn": OrdinaryAct(
        Text("Chosen time withdrawn, and poll reopened"), visibility=AuditVisibility.PUBLIC
    ),
    "poll.counted": OrdinaryAct(Text("Votes counted in a cancelled poll")),
    "poll.reopened": PrivilegedAct(
        Text("Cancelled poll reopened"),
        lambda n: Plural("{n} poll reopened", "{n} polls reopened", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.closed_early": PrivilegedAct(
        Text("Voting closed early"),
        lambda n: Plural("{n} multipart poll closed early", "{n} multipart polls closed early", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.closed": PrivilegedAct(
        Text("Poll closed"),
        lambda n: Plural("{n} poll closed early", "{n} polls closed early", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.candidates_excluded": OrdinaryAct(
        Text("Withdrawn candidates excluded from the count"), visibility=AuditVisibility.PUBLIC
    ),
    "poll.execution_failed": OrdinaryAct(
        Text("Poll result could not be put into effect"), visibility=AuditVisibility.PUBLIC
    ),
    "poll.draw_announced": PrivilegedAct(
        Text("Tie-breaking draw announced"),
        lambda n: Plural("{n} tie-breaking draw announced", "{n} tie-breaking draws announced", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    "poll.drawn": PrivilegedAct(
        Text("Tie broken by a random draw"),
        lambda n: Plural("{n} tie broken", "{n} ties broken", n=n),
        visibility=AuditVisibility.PUBLIC,
    ),
    "ballot.cast": OrdinaryAct(Text("Vote cast", context="record"), visibility=AuditVisibility.ANONYMOUS),
    "ballot.entered": PrivilegedAct(
        Text("Vote received by phone or email"),
        lambda n: Plural("{n} vote entered on behalf of a member", "{n} votes entered on behalf of members", n=n),
    ),
    "ballot.cast_by_proxy": OrdinaryAct(Text("Vote cast by proxy")),
    "ballot.withdrawn": OrdinaryAct(Text("Vote withdrawn"), visibility=AuditVisibility.ANONYMOUS),
    "ballot.voided": OrdinaryAct(Text("Vote voided"), visibility=AuditVisibility.ANONYMOUS),
}
