"""The kinds of audit entry that action items write, with their labels and who can read them."""

from collections.abc import Mapping
from typing import Final

from bot.domain.audit_chain import AuditKind
from bot.framework.audit_kinds import AuditVisibility, OrdinaryAct, PrivilegedAct
from bot.i18n import Plural, Text
from storage.audit_kinds import ActionItemAudit

AUDIT_KINDS: Final[Mapping[AuditKind, OrdinaryAct | PrivilegedAct]] = {
    ActionItemAudit.ADDED: OrdinaryAct(
        Text("Action item added"),
        visibility=AuditVisibility.PUBLIC,
        public_facts=("assignees", "each", "poll", "participants"),
        public_texts=("text", "workstream"),
    ),
    ActionItemAudit.EDITED: PrivilegedAct(
        Text("Action item edited"),
        lambda n: Plural("{n} action item edited", "{n} action items edited", n=n),
        only_on_others=True,
        visibility=AuditVisibility.PUBLIC,
        public_facts=("each", "poll", "participants"),
        public_texts=("text", "workstream"),
    ),
    ActionItemAudit.ASSIGNED: PrivilegedAct(
        Text("Action item reassigned"),
        lambda n: Plural("{n} action item reassigned", "{n} action items reassigned", n=n),
        only_on_others=True,
        visibility=AuditVisibility.PUBLIC,
        public_facts=("from", "to", "participants"),
    ),
    ActionItemAudit.TAKEN: OrdinaryAct(
        Text("Action item taken"), visibility=AuditVisibility.PUBLIC, public_facts=("from", "to", "participants")
    ),
    ActionItemAudit.NOTE_ADDED: OrdinaryAct(Text("Progress note added")),
    ActionItemAudit.NOTE_EDITED: OrdinaryAct(Text("Progress note edited")),
    ActionItemAudit.NOTE_DELETED: OrdinaryAct(Text("Progress note deleted")),
    ActionItemAudit.NOTE_HIDDEN: PrivilegedAct(
        Text("Progress note hidden"),
        lambda n: Plural("{n} progress note hidden", "{n} progress notes hidden", n=n),
    ),
    ActionItemAudit.NOTE_RESTORED: PrivilegedAct(
        Text("Progress note restored"),
        lambda n: Plural("{n} progress note restored", "{n} progress notes restored", n=n),
        only_on_others=True,
    ),
    # This is also logged when an assignee leaves the group.
    ActionItemAudit.DECLINED: OrdinaryAct(
        Text("Action item lost an assignee"),
        visibility=AuditVisibility.PUBLIC,
        public_facts=("from", "to", "participants"),
    ),
    ActionItemAudit.RESCHEDULED: PrivilegedAct(
        Text("Action item due date changed"),
        lambda n: Plural("{n} action item rescheduled", "{n} action items rescheduled", n=n),
        only_on_others=True,
        visibility=AuditVisibility.PUBLIC,
    ),
    ActionItemAudit.PART_COMPLETED: OrdinaryAct(Text("Part of an action item completed")),
    ActionItemAudit.COMPLETED: PrivilegedAct(
        Text("Action item completed"),
        lambda n: Plural("{n} action item closed as done", "{n} action items closed as done", n=n),
        only_on_others=True,
        visibility=AuditVisibility.PUBLIC,
        public_facts=("participants",),
    ),
    ActionItemAudit.CANCELLED: PrivilegedAct(
        Text("Action item cancelled"),
        lambda n: Plural("{n} action item cancelled", "{n} action items cancelled", n=n),
        only_on_others=True,
        visibility=AuditVisibility.PUBLIC,
        public_facts=("participants",),
    ),
    ActionItemAudit.REOPENED: PrivilegedAct(
        Text("Action item reopened"),
        lambda n: Plural("{n} action item reopened", "{n} action items reopened", n=n),
        only_on_others=True,
        visibility=AuditVisibility.PUBLIC,
        public_facts=("participants",),
    ),
}
