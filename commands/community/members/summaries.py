"""The members' states and their moves between stakeholder groups, for digests."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterator

from bot.domain.notifications import MemberState
from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import LazyText, Text
from bot.rendering.phrases import format_name_or_placeholder, join_commas
from commands.common.delivery.labels import format_state
from commands.community.members import selectors
from commands.community.members.views import moves as move_views
from storage import audit
from storage.account.reach import get_member_reach
from storage.audit_kinds import MemberAudit
from storage.members import memberships
from storage.session import UnitOfWork

_LISTED_STATES = (MemberState.UNREACHABLE, MemberState.OFF, MemberState.INVITED)
"""The states whose members are named, most serious first."""


def list_member_states(context: SummaryContext[UnitOfWork]) -> Iterator[SummaryItem]:
    """Yield the number of members in each state, and then everyone who is not notified or has not accepted.

    Nothing is listed while private messages reach all members.
    """
    if not context.is_for_coordinator or context.person_id is None:
        return
    tx = context.tx
    reach_by_person = get_member_reach(tx, context.group.id, context.now)
    if all(reach.state is MemberState.DIRECT for reach in reach_by_person.values()):
        return
    counts = Counter(map(format_state, reach_by_person.values()))
    figures = [Text("{label}: {count}", label=label, count=count) for label, count in counts.most_common()]
    yield SummaryItem(context.now, join_commas(figures))
    listed_ids = {person_id for person_id, reach in reach_by_person.items() if reach.state in _LISTED_STATES}
    members = [member for member in memberships.list_current(tx, context.group.id) if member.person_id in listed_ids]
    rows = selectors.list_reach_rows(tx, context.registry.web, context.group.id, context.now, members)
    for row in sorted(rows, key=lambda row: _LISTED_STATES.index(row.state)):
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
            name = format_name_or_placeholder(
                audit.find_participant_name(context.tx, group_id, facts["participant"]) or ""
            )
        yield SummaryItem(entry.created_at, move_views.format_logged_move(entry.kind, name, facts["from"], facts["to"]))
