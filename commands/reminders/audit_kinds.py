"""The kinds of audit entry that reminders write, with their labels and who can read them."""

from collections.abc import Mapping
from typing import Final

from bot.domain.audit_chain import AuditKind
from bot.framework.audit_kinds import OrdinaryAct, PrivilegedAct
from bot.i18n import Plural, Text
from storage.audit_kinds import ReminderAudit

AUDIT_KINDS: Final[Mapping[AuditKind, OrdinaryAct | PrivilegedAct]] = {
    ReminderAudit.ADDED: OrdinaryAct(Text("Reminder set")),
    ReminderAudit.ADDRESSED: OrdinaryAct(Text("Reminder set for other members")),
    ReminderAudit.EDITED: PrivilegedAct(
        Text("Reminder edited"),
        lambda n: Plural("{n} reminder edited", "{n} reminders edited", n=n),
        only_on_others=True,
    ),
    ReminderAudit.CANCELLED: PrivilegedAct(
        Text("Reminder cancelled"),
        lambda n: Plural("{n} reminder cancelled", "{n} reminders cancelled", n=n),
        only_on_others=True,
    ),
}
