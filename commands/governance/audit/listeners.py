"""What happens when somebody clicks a button whose entity was lost in a restore."""

from datetime import timedelta

from bot.framework.events import ClickedEntityNotFound, TypedEntityNotFound
from bot.i18n import ShortDay, Text
from commands.common.context import Context
from storage import audit_queries
from storage.audit_kinds import LogAudit

LOST_ENTITY_NOTICE_PERIOD = timedelta(days=90)
"""How long after a restore a missing entity is reported as lost."""


def explain_entity_lost_in_restore(ctx: Context, event: ClickedEntityNotFound) -> Text | None:
    """Return a note that the entity was lost, if the group was recently restored from a backup."""
    if ctx.group_or_none is None:
        return None
    entry = audit_queries.find_latest_of_kind(ctx.tx, ctx.group.id, "", LogAudit.BACKUP_RESTORED)
    if entry is None or ctx.now - entry.created_at > LOST_ENTITY_NOTICE_PERIOD:
        return None
    return Text(
        "This item was lost when the server was restored from a backup on {day}.",
        day=ShortDay(entry.created_at),
    )


def explain_undone_entity(ctx: Context, event: TypedEntityNotFound) -> Text | None:
    """Return a note for a member that an id is unused because the command that gave it out was undone."""
    if ctx.membership_or_none is None or not event.short_id:
        return None
    is_logged = audit_queries.list_latest_entries(ctx.tx, ctx.group.id, event.short_id, limit=1)
    if not is_logged or audit_queries.list_standing_entries(ctx.tx, ctx.group.id, 0, [event.short_id]):
        return None
    return Text("This was undone, so {id} no longer exists.", id=event.short_id)
