"""The mark of the demo's database, and the invitees as whom its visitor can act."""

from __future__ import annotations

from contextlib import closing
from typing import Final

from sqlmodel import col, select

from bot.addresses import AccountRef
from bot.domain.members import JoinMethod
from storage.db.database import Database, translate_driver_errors
from storage.db.errors import StorageError, StorageErrorKind
from storage.db.session import Session
from storage.groups.tables import Account, Membership, Person

_APPLICATION_ID: Final = int.from_bytes(b"CnvD")


def mark_as_demo(database: Database) -> None:
    """Mark an SQLite file as the demo's. Its copies and backups keep the mark."""
    with translate_driver_errors(), closing(database.connect(writes=True)) as connection:
        connection.execute(f"PRAGMA application_id={_APPLICATION_ID}")


def require_not_demo(database: Database) -> None:
    """Check that a database is not the demo's, whose clock is fictional and in which anybody has acted as anybody.

    Raises:
        StorageError: It is.
    """
    if database.path is None:
        return
    with translate_driver_errors(), closing(database.connect(writes=False)) as connection:
        if connection.execute("PRAGMA application_id").fetchone()[0] == _APPLICATION_ID:
            raise StorageError(
                StorageErrorKind.FOREIGN_DATABASE,
                "This database belongs to the demo, where anybody can act as anybody."
                " Set CONVENOR_DATABASE_URL to a new file.",
            )


def get_invitee_names(session: Session) -> dict[AccountRef, str]:
    """Return the name of everybody who was invited to a group by email, whether or not they have accepted."""
    invited = select(Membership.person_id).where(Membership.join_method == JoinMethod.INVITED)
    query = select(col(Account.ref), col(Person.name)).where(
        Account.person_id == Person.id, col(Person.id).in_(invited)
    )
    return {account: name for account, name in session.exec(query.order_by(Person.name)) if account.is_email_account}
