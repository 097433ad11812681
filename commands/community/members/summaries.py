"""The members' states, and who joined, left or moved, for digests."""

from collections.abc import Iterator
from datetime import timedelta

from bot.domain.audit_chain import parse_facts
from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import LazyText, Plural, StakeholderName, Text
from bot.rendering.delivery_log import MAX_LISTED_NAMES
from bot.rendering.phrases import format_name_or_placeholder, join_with_overflow_count
from commands.community.members import selectors
from commands.community.members.views import moves as move_views
from storage import audit_queries
from storage.account.reach import list_person_ids_without_notifications
from storage.audit_kinds import MemberAudit
from storage.groups import groups
from storage.members import memberships
from storage.session import UnitOfWork

SETUP_PERIOD = timedelta(hours=1)
"""Whoever is added this soon after a group's creation is a founding member."""


def list_member_states(context: SummaryContext[UnitOfWork]) -> Iterator[SummaryItem]:
    """Yield everyone who is not notified. Unanswered invitations are only counted."""
    if not context.is_for_coordinator or context.person_id is None:
        return
    tx = context.tx
    group_id = context.group.id
    person_ids = set(list_person_ids_without_notifications(tx, group_id))
    if not person_ids:
        return
    members = [member for member in memberships.list_current(tx, group_id) if member.person_id in person_ids]
    rows = selectors.list_reach_rows(tx, context.registry.web, group_id, context.now, members)
    for row in rows:
        if row.state.is_invited:
            continue
        text = Text("{state} · {detail}", state=row.label, detail=row.detail) if row.detail else row.label
        yield SummaryItem(context.now, text, row.buttons, title=row.member.name)


def list_membership_changes(context: SummaryContext[UnitOfWork]) -> Iterator[SummaryItem]:
    """Yield who joined and who left in the period. Outsiders see none, and founding members are not news."""
    if context.is_for_outsider:
        return
    since = max(context.since, groups.get_group_row(context.tx, context.group.id).created_at + SETUP_PERIOD)
    entries = audit_queries.list_entries_since(context.tx, context.group.id, (MemberAudit.INVITATION_ACCEPTED,), since)
    accepted = [entry.actor_number for entry in entries if entry.actor_number and entry.created_at <= context.until]
    changed = memberships.list_joined_or_left_since(context.tx, context.group.id, since, accepted)
    latest = {member.participant_number: member for member in changed}.values()
    if joined := [member for member in latest if member.ended_at is None and member.joined_at <= context.until]:
        names = join_with_overflow_count([_format_newcomer(member) for member in joined], MAX_LISTED_NAMES)
        yield SummaryItem(context.until, Plural("{names} joined.", "{names} joined.", n=len(joined), names=names))
    if left := [member.name for member in latest if member.ended_at and member.ended_at <= context.until]:
        names = join_with_overflow_count([*map(format_name_or_placeholder, left)], MAX_LISTED_NAMES)
        yield SummaryItem(context.until, Plural("{names} left.", "{names} left.", n=len(left), names=names))


def _format_newcomer(member: memberships.Member) -> LazyText:
    name = format_name_or_placeholder(member.name)
    return (
        Text("{value} ({label})", value=name, label=StakeholderName(member.stakeholder)) if member.stakeholder else name
    )


def list_moves(context: SummaryContext[UnitOfWork]) -> Iterator[SummaryItem]:
    """Yield the moves that were made, announced or declined in the period. Outsiders see no names."""
    group_id = context.group.id
    kinds = (MemberAudit.MOVED, MemberAudit.MOVE_ANNOUNCED, MemberAudit.MOVE_DECLINED)
    for entry in audit_queries.list_entries_since(
        context.tx, group_id, kinds, max(context.since, context.visible_since)
    ):
        facts = parse_facts(entry.body)
        name: LazyText = Text("A member")
        if not context.is_for_outsider:
            name = format_name_or_placeholder(
                audit_queries.get_participant_name(context.tx, group_id, facts["participant"])
            )
        yield SummaryItem(entry.created_at, move_views.format_logged_move(entry.kind, name, facts["from"], facts["to"]))
