"""People whom the pinned card of a group names, since they take no private messages."""

import sqlalchemy as sa
from sqlmodel import Field

from bot.text import Text
from storage.db.base import Model, personal, table
from storage.db.prepared import Statement, insert_absent
from storage.db.query import rows, writes
from storage.db.transaction import Transaction


class CalledRow(Model, table=True):
    __tablename__ = "called"

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    person_id: int = personal(Text("when the channel named you"), foreign_key="person.id", primary_key=True)


CALLED = table(CalledRow)
_ADD = insert_absent(CalledRow, "group_id", "person_id", on=("group_id", "person_id"))


def add(tx: Transaction, group_id: int, person_id: int) -> None:
    tx.write(_ADD, group_id=group_id, person_id=person_id)


@rows(int)
def persons(group_id: int) -> Statement:
    return sa.select(CALLED.c.person_id).where(CALLED.c.group_id == group_id).order_by(CALLED.c.person_id)


@writes
def forget(group_id: int, person_id: int) -> Statement:
    return sa.delete(CALLED).where(CALLED.c.group_id == group_id, CALLED.c.person_id == person_id)
