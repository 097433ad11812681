"""Records of what a group has already agreed. Each is a consensus poll, with a day and a list of those present."""

from collections.abc import Iterable
from datetime import date

import sqlalchemy as sa
from sqlmodel import Field, col, select

from bot.i18n import Text
from bot.ids import ParticipantNumber
from storage.db.base import Model, OnUndo, get_table, participant_key, personal_column
from storage.db.row_changes import audit_table, delete_rows, insert_rows
from storage.db.session import Session


class Agreement(Model, table=True):
    """The details of a record: a poll that writes down what the group has already agreed, such as in a call.

    The member who wrote it down, called the recorder, is stored as the poll's proposer.
    """

    __tablename__ = "agreement"
    __undo__ = OnUndo.FORBID

    poll_id: int = Field(default=None, foreign_key="poll.id", primary_key=True)
    agreed_on: date
    needs_confirmation: bool
    """Whether the record can become a decision only if a facilitator or coordinator agrees to it.

    It is set on posting, if the recorder is an ordinary member and either is new or votes count by stakeholder group.
    """
    is_by_facilitator: bool
    """Whether the recorder was a facilitator or coordinator when they wrote it, whatever they are now."""
    replaced_poll_id: int | None = Field(default=None, foreign_key="poll.id", index=True)
    """The earlier record that this one replaces, if any. That one stays in force until this one becomes final."""
    meeting_seat_count: int | None = None
    """How many seats there were when its meeting ended. None without seats, or if no meeting had ended."""


class AgreementAttendee(Model, table=True):
    """A participant whom a record lists as present."""

    __tablename__ = "agreement_attendee"
    __undo__ = OnUndo.FORBID
    __table_args__ = (participant_key("participant_number"),)

    poll_id: int = Field(foreign_key="poll.id", primary_key=True)
    participant_number: ParticipantNumber = personal_column(
        Text("recorded decisions that list you as present"), survives_erasure=True, primary_key=True, sa_type=sa.Integer
    )
    group_id: int


audit_table(
    Agreement,
    lambda row: Text("Poll {poll}", poll=row.poll),
    columns=("agreed_on", "needs_confirmation", "is_by_facilitator", "replaced_poll_id"),
)
audit_table(AgreementAttendee, lambda row: Text("Attendance recorded in {poll}", poll=row.poll), columns=("group_id",))


def get_attendee_numbers(session: Session, poll_id: int) -> set[ParticipantNumber]:
    """Return the participants whom a record lists, including those who cannot vote or have left."""
    return set(
        session.exec(select(col(AgreementAttendee.participant_number)).where(AgreementAttendee.poll_id == poll_id))
    )


def find_presence(session: Session, poll_id: int, number: ParticipantNumber) -> bool | None:
    """Return whether a record lists a participant as present, or None if it lists nobody."""
    anybody = sa.exists().where(col(AgreementAttendee.poll_id) == poll_id)
    query = sa.select(anybody, anybody.where(col(AgreementAttendee.participant_number) == number))
    has_attendees, is_listed = session.exec(query).one()
    return is_listed if has_attendees else None


def set_attendees(session: Session, group_id: int, poll_id: int, numbers: Iterable[ParticipantNumber]) -> None:
    """Replace the list of those present."""
    delete_rows(session, AgreementAttendee, col(AgreementAttendee.poll_id) == poll_id)
    if rows := [{"poll_id": poll_id, "participant_number": number, "group_id": group_id} for number in sorted(numbers)]:
        insert_rows(session, sa.insert(get_table(AgreementAttendee)), rows)
