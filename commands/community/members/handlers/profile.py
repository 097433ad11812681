"""The disclosures on a member's profile."""

from __future__ import annotations

from bot.domain.disclosures import DisclosureQuestion
from bot.domain.members import Role
from bot.rendering.disclosure_labels import format_answer
from commands.common.context import Context
from commands.community.members.models import ProfileDisclosures
from commands.governance.disclosures.buttons import make_disclose_button
from storage import disclosures
from storage.charters import policies
from storage.members.memberships import Member


def load_profile_disclosures(ctx: Context, member: Member) -> ProfileDisclosures:
    """Load a member's disclosures for the caller. Observers and outsiders can read only their own."""
    caller = ctx.membership_or_none
    is_own = caller is not None and caller.id == member.id
    is_observer = caller is None or caller.effective_role is Role.OBSERVER
    if is_observer and not is_own:
        return ProfileDisclosures()
    policy = policies.get_policy(ctx.tx, member.group_id)
    rows = disclosures.list_for_participant(ctx.tx, member.group_id, member.participant_number)
    general = {row.question: row for row in rows if row.poll_id is None}
    statement = general.get(DisclosureQuestion.INTEREST)
    capacity = general.get(DisclosureQuestion.CAPACITY)
    questions = [DisclosureQuestion.CAPACITY]
    if not is_observer:
        questions.append(DisclosureQuestion.CONTACT)
    capacity_choice = capacity.choice if capacity else ""
    return ProfileDisclosures(
        statement=statement.text if statement else "",
        asks_statement=policy.asks(DisclosureQuestion.INTEREST),
        capacity=format_answer(capacity_choice) if policy.asks(DisclosureQuestion.CAPACITY) else None,
        contacts=tuple(row for row in rows if row.question is DisclosureQuestion.CONTACT and row.is_answered),
        buttons=tuple(
            make_disclose_button(question, member.group_id)
            for question in questions
            if is_own and policy.asks(question)
        ),
    )
