"""Mailing lists that were asked whether a group may post to them. One that agrees becomes a channel of the group."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field, col, select

from bot.i18n import Text
from storage.db.base import Model, StoredText, datetime_column, personal_column, table
from storage.db.session import Session
from storage.db.upsert import upsert


class AskedList(Model, table=True):
    """The latest request to a mailing list, made by the participant `requested_by`."""

    __tablename__ = "mailing_list_request"

    address: StoredText = Field(primary_key=True)
    code: StoredText = Field(unique=True)
    """The confirmation code, which only readers of the list receive."""
    group_id: int = Field(foreign_key="group.id")
    by: int = personal_column(Text("mailing lists that you asked"), kept=True)
    at: datetime = datetime_column()


ASKED = table(AskedList)


def ask(session: Session, address: str, code: str, group_id: int, by: int, at: datetime) -> None:
    """Store a request to a mailing list, replacing any earlier one."""
    # Two groups can ask at once, and they share no lock.
    request = {"address": address, "code": code, "group_id": group_id, "requested_by": by, "requested_at": at}
    session.exec(upsert(session, AskedList), params=request)


def at_address(session: Session, address: str) -> AskedList | None:
    """Return the latest request to a mailing list."""
    return session.get(AskedList, address, populate_existing=True)


def by_code(session: Session, code: str) -> AskedList | None:
    """Return the request with this confirmation code."""
    query = select(AskedList).where(AskedList.code == code)
    return session.exec(query.execution_options(populate_existing=True)).first()


def forget(session: Session, address: str) -> None:
    """Delete the request to a mailing list."""
    session.exec(sa.delete(AskedList).where(col(AskedList.address) == address))
