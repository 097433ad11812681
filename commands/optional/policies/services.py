"""Saving the participation policy, and asking members its new questions."""

from __future__ import annotations

from typing import Final

from bot.domain.disclosures import DisclosureQuestion
from commands.common.context import Context
from commands.optional.policies import views
from storage import audit, disclosures
from storage.account import delivery_log
from storage.audit_kinds import PolicyAudit
from storage.charters.policies import ParticipationPolicy
from storage.digests import pinned_card
from storage.groups import groups
from storage.optional.meetings import meetings

_MAX_MEETINGS_REFRESHED: Final = 20
"""Number of upcoming meetings whose cards are updated with new terms."""


def save_policy(ctx: Context, before: ParticipationPolicy, policy: ParticipationPolicy) -> None:
    """Store and log a policy, refresh the cards that show it, and ask members its new questions."""
    tx = ctx.tx
    group = ctx.group
    row = groups.get_group_row(tx, group.id)
    row.terms, row.proposal_question, row.member_question, row.named_questions = policy
    old = views.format_arguments(before)
    changed = {name: new for name, new in views.format_arguments(policy).items() if new != old[name]}
    audit.append_entry(
        tx, group.id, PolicyAudit.CHANGED, ctx.now, actor=ctx.membership.participant_number, facts=changed
    )
    if "terms" in changed:
        pinned_card.refresh_pinned_card(tx, group.id)
        for meeting in meetings.list_upcoming(tx, group.id, _MAX_MEETINGS_REFRESHED):
            meetings.refresh_card(tx, meeting)
    _ask_members(ctx, before, policy)


def _ask_members(ctx: Context, before: ParticipationPolicy, policy: ParticipationPolicy) -> None:
    """Put the questions that are new to the inbox of every member."""
    added = {question for question in DisclosureQuestion if policy.asks(question) and not before.asks(question)}
    if policy.member_question not in ("", before.member_question):
        added.add(DisclosureQuestion.INTEREST)
    if added.isdisjoint((DisclosureQuestion.INTEREST, DisclosureQuestion.CAPACITY)):
        return
    person_ids = delivery_log.list_member_person_ids(ctx.tx, ctx.group.id)
    if DisclosureQuestion.INTEREST in added:
        disclosures.request_statements_from_all_members(ctx.tx, ctx.group.id, ctx.now)
    delivery_log.schedule_bulk_notification_planning(ctx.tx, person_ids, ctx.now)
