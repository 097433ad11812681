"""After a restore: each record has the gap, and each channel is told once what it means."""

from __future__ import annotations

import json
from datetime import datetime, timedelta

from bot.framework.context import CommandContext
from bot.framework.events import DatabaseRestored, EntityMissing
from bot.i18n import ShortDay, Text
from bot.models import audit_chain
from bot.models.members import GroupStatus
from storage import audit
from storage.account import delivery_log
from storage.db import short_ids
from storage.engine import outbox
from storage.groups import groups
from storage.integrations import recipients
from storage.session import UnitOfWork

NUMBERED = ("poll", "decision", "objection", "action", "rota", "turn", "reminder", "request")
"""What has short ids."""
MOST_CARDS = 100
"""In a channel, the newest: so many are brought up to date."""
REMEMBERED = timedelta(days=90)
"""So long a button of something that is not there says that it was lost."""


def restore(ctx: CommandContext[UnitOfWork], since: datetime) -> None:
    """Goes on with a group whose entries are lost `since` then. Doing it twice is doing it once."""
    tx, group = ctx.tx, ctx.group
    facts = {"since": audit_chain.format_timestamp(since)}
    last = audit.latest_of_kind(tx, group.id, "", audit.RESTORED)
    if last is not None and json.loads(last.body)["facts"] == facts:
        return
    audit.append_entry(tx, group.id, audit.RESTORED, ctx.now, by=None, facts=facts)
    for kind in NUMBERED:
        short_ids.skip(tx, group.id, kind)
    if group.stage is not GroupStatus.CLOSED:
        ctx.emit(DatabaseRestored(since))


def tell(ctx: CommandContext[UnitOfWork]) -> None:
    """Once in each channel."""
    tx, group = ctx.tx, ctx.group
    last = audit.latest_of_kind(tx, group.id, "", audit.RESTORED)
    if last is not None and group.stage is not GroupStatus.CLOSED:
        for home in groups.list_channel_addresses(tx, group.id):
            outbox.refresh_newest(tx, home, MOST_CARDS)  # They may show what is lost.
            outbox.enqueue_card(tx, audit.RESTORED, f"{group.id}/{last.seq}", home, last.at)
        if recipients.list_paused(tx, group, ctx.now):
            delivery_log.wake_coordinators(tx, group.id, ctx.now, urgent=True)


def why_missing(ctx: CommandContext[UnitOfWork], event: EntityMissing) -> Text | None:
    """A button may belong to something that was lost."""
    if ctx.group_or_none is None:
        return None
    last = audit.latest_of_kind(ctx.tx, ctx.group.id, "", audit.RESTORED)
    if last is None or ctx.now - last.at > REMEMBERED:
        return None
    return Text("This was lost on {day}.", day=ShortDay(last.at))
