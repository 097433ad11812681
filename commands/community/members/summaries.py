"""The members' states and their moves between stakeholder groups, for digests."""

from __future__ import annotations

import json
from collections.abc import Iterator

from bot.domain.notifications import MemberState
from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import LazyText, Text
from bot.rendering.phrases import format_name_or_placeholder
from commands.community.members import selectors
from commands.community.members.views import moves as move_views
from storage import audit
from storage.account.reach import list_person_ids_without_notifications
from storage.audit_kinds import MemberAudit
from storage.members import memberships
from storage.session import UnitOfWork


def list_member_states(context: SummaryContext[UnitOfWork]) -> Iterator[SummaryItem]:
    """Yield everyone who is not notified or has not accepted."""
    if not context.is_for_coordinator or context.person_id is None:
        return
    tx = context.tx
    group_id = context.group.id
    person_ids = set(list_person_ids_without_notifications(tx, group_id))
    if not person_ids:
        return
    members = [member for member in memberships.list_current(tx, group_id) if member.person_id in person_ids]
    rows = selectors.list_reach_rows(tx, context.registry.web, group_id, context.now, members)
    for row in sorted(rows, key=lambda row: row.state is MemberState.INVITED):
        text = Text("{state} · {detail}", state=row.label, detail=row.detail) if row.detail else row.label
        yield SummaryItem(context.now, text, row.buttons, title=row.member.name)


def list_moves(context: SummaryContext[UnitOfWork]) -> Iterator[SummaryItem]:
    """Yield the moves that were made, announced or declined in the period. Outsiders see no names."""
    group_id = context.group.id
    kinds = (MemberAudit.MOVED, MemberAudit.MOVE_ANNOUNCED, MemberAudit.MOVE_DECLINED)
    for entry in audit.list_entries_since(context.tx, group_id, kinds, max(context.since, context.visible_since)):
        facts = json.loads(entry.body)["facts"]
        name: LazyText = Text("A member")
        if not context.is_for_outsider:
            name = format_name_or_placeholder(audit.get_participant_name(context.tx, group_id, facts["participant"]))
        yield SummaryItem(entry.created_at, move_views.format_logged_move(entry.kind, name, facts["from"], facts["to"]))
