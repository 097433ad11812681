"""A group's participation policy: its terms, and the questions that it asks of each proposal and each member."""

from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import col, select

from bot.domain.disclosures import DisclosureQuestion
from storage.db.session import Session
from storage.groups.modules import select_records
from storage.groups.tables import Group


class ParticipationPolicy(NamedTuple):
    """A snapshot of the policy, which Undo keeps. Each text may be empty."""

    terms: str
    proposal_question: str
    member_question: str
    named_questions: tuple[DisclosureQuestion, ...]
    """The standard questions that are switched on."""

    def asks(self, question: DisclosureQuestion) -> bool:
        """Return whether the group asks a question, by its name or in its own words."""
        own = {
            DisclosureQuestion.PROPOSAL: self.proposal_question,
            DisclosureQuestion.INTEREST: self.member_question,
        }
        return bool(own.get(question)) or question in self.named_questions


_POLICY = select(Group.terms, Group.proposal_question, Group.member_question, Group.named_questions).where(
    Group.id == sa.bindparam("group_id")
)


def get_policy(session: Session, group_id: int) -> ParticipationPolicy:
    """Return a group's participation policy."""
    (row,) = session.read_all(_POLICY, group_id=group_id)
    return ParticipationPolicy(*row)


RECORD_QUERIES = (select_records(col(Group.id), col(Group.terms) != ""),)
"""A group's terms. Its questions need no query, because they lock the module on."""
