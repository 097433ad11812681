"""Everything that this feature registers with the engine."""

from bot.framework.audit_kinds import AuditVisibility, OrdinaryAct
from bot.framework.events import ClickedEntityNotFound, TypedEntityNotFound
from bot.framework.feature import Feature, OutboxMessageType, listen_for
from bot.framework.router import collect_handlers
from bot.i18n import Text
from commands.governance.audit import handlers, listeners, notifications, resources
from storage.audit_kinds import GroupAudit, LogAudit
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="audit",
    description=Text("Audit log: a verifiable history of the group’s activity"),
    commands=collect_handlers(handlers.router),
    resources=resources.RESOURCES,
    message_types=(OutboxMessageType(LogAudit.BACKUP_RESTORED, notifications.render_restore_notice),),
    audit_kinds={
        GroupAudit.EXPORTED: OrdinaryAct(
            Text("Group exported by the server’s operator"), visibility=AuditVisibility.PUBLIC
        ),
        LogAudit.ROWS_CHANGED: OrdinaryAct(Text("Records updated")),
        LogAudit.UNDONE: OrdinaryAct(Text("Change undone")),
        LogAudit.BACKUP_RESTORED: OrdinaryAct(
            Text("Restored from a backup (later changes were lost)"),
            visibility=AuditVisibility.PUBLIC,
            public_facts=("since",),
        ),
    },
    listeners=(
        listen_for(ClickedEntityNotFound, listeners.explain_entity_lost_in_restore),
        listen_for(TypedEntityNotFound, listeners.explain_undone_entity),
    ),
)
