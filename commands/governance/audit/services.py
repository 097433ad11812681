"""Recording the gap in each group's audit log after a backup was restored, and announcing it."""

from datetime import datetime

from bot.domain import audit_chain
from bot.domain.audit_chain import parse_facts
from bot.domain.members import GroupStatus
from bot.framework.events import DatabaseRestored
from commands.common.context import Context
from storage import audit, audit_queries
from storage.account import planner_jobs
from storage.audit_kinds import LogAudit
from storage.db import short_ids
from storage.engine import outbox
from storage.groups import groups
from storage.integrations import recipients

SHORT_ID_ENTITY_KINDS = ("poll", "decision", "objection", "action", "rotation", "turn", "reminder", "liaison")
"""The kinds of entity that have short ids."""
MAX_REFRESHED_CARDS = 100
"""The number of newest cards that are refreshed in each channel."""


def record_backup_restore(ctx: Context, since: datetime) -> None:
    """Log that a group's changes after `since` are lost, and let the features react.

    Short ids skip ahead, so that those of lost entities are not reused. Repeating the call has no effect.
    """
    tx = ctx.tx
    group = ctx.group
    facts = {"since": audit_chain.format_timestamp(since)}
    entry = audit_queries.find_latest_of_kind(tx, group.id, "", LogAudit.BACKUP_RESTORED)
    if entry is not None and parse_facts(entry.body) == facts:
        return
    audit.append_entry(tx, group.id, LogAudit.BACKUP_RESTORED, ctx.now, actor=None, facts=facts)
    for kind in SHORT_ID_ENTITY_KINDS:
        short_ids.skip_numbers_after_restore(tx, group.id, kind)
    if group.status is not GroupStatus.CLOSED:
        ctx.emit_event(DatabaseRestored(backup_made_at=since))


def announce_backup_restore(ctx: Context) -> None:
    """Queue the restore notice for each of the group's channels, and refresh their newest cards.

    Coordinators are notified if outside recipients are paused. A closed group is not told.
    """
    tx = ctx.tx
    group = ctx.group
    entry = audit_queries.find_latest_of_kind(tx, group.id, "", LogAudit.BACKUP_RESTORED)
    if entry is not None and group.status is not GroupStatus.CLOSED:
        for channel in groups.list_channel_addresses(tx, group.id):
            # The cards may show lost changes.
            outbox.refresh_newest_cards(tx, channel, MAX_REFRESHED_CARDS)
            outbox.enqueue_card(tx, LogAudit.BACKUP_RESTORED, f"{group.id}/{entry.seq}", channel, entry.created_at)
        if recipients.list_paused(tx, group, ctx.now):
            planner_jobs.schedule_coordinator_notification_planning(tx, group.id, ctx.now)
