"""Members' statements of interest. Earlier versions remain in the audit log."""

import sqlalchemy as sa
from sqlmodel import Field, col

from bot.i18n import Text
from bot.ids import ParticipantNumber
from storage.db.base import Model, OnUndo, participant_key, personal_column
from storage.db.session import Session
from storage.groups.modules import select_records


class InterestStatement(Model, table=True):
    """A participant's current statement of interest."""

    __tablename__ = "interest_statement"
    __undo__ = OnUndo.RESTORE
    __table_args__ = (participant_key("author_number"),)

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    author_number: ParticipantNumber = personal_column(
        Text("your statement of interest"), survives_erasure=True, primary_key=True, sa_type=sa.Integer
    )
    text: str = personal_column(default="")
    """It is empty once it has been removed or erased."""


def get_statement_text(session: Session, group_id: int, author: ParticipantNumber) -> str:
    """Return a participant's statement, or "" if they have none."""
    statement = session.get(InterestStatement, (group_id, author))
    return statement.text if statement else ""


RECORD_QUERIES = (select_records(col(InterestStatement.group_id), col(InterestStatement.text) != ""),)
"""A group's statements."""
