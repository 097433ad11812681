"""Showing and verifying the audit log."""

from __future__ import annotations

from bot.framework.events import EntityMissing
from bot.framework.feature import Feature, Handler, MessageType, PublicAuditText
from bot.i18n import Text
from commands.general.audit import notifications
from commands.general.audit.commands import Show, Verify
from commands.general.audit.handlers import after_restore
from commands.general.audit.handlers.show import show, verify
from storage import audit
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="record",
    description=Text("the record: what happened, in order, and that nobody rewrote it"),
    commands=(Handler(Show, show), Handler(Verify, verify)),
    messages=(MessageType(audit.RESTORED, notifications.message),),
    audit={
        "record.renewed": PublicAuditText(Text("All fingerprints computed anew")),
        audit.RESTORED: PublicAuditText(Text("Restored from a copy: later changes are lost")),
    },
    listeners={EntityMissing: after_restore.why_missing},
)
