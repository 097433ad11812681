"""Delegated accounts: those whose link or code was handed to a coordinator.

They are for members with neither an email address nor a chat account. Such an account never gets an address, so every
session on it is known to be delegated.
"""

from datetime import datetime

import sqlalchemy as sa

from bot.addresses import AccountRef
from bot.text import Text
from storage import revocations
from storage.db.base import Model, personal, table
from storage.db.prepared import Statement, insert
from storage.db.query import row
from storage.db.transaction import Transaction
from storage.groups import links
from storage.groups.tables import ACCOUNT, HAS_ACCOUNT


class DelegationRow(Model, table=True):
    """`issuer_number` is the participant number of the coordinator who received the link."""

    __tablename__ = "delegation"

    account: str = personal(Text("links that a coordinator made for you"), primary_key=True)
    issuer_number: int


DELEGATION = table(DelegationRow)
_ADD = insert(DelegationRow, "account", "issuer_number")
IS_DELEGATED = sa.exists().where(DELEGATION.c.account == ACCOUNT.c.ref).correlate_except(DELEGATION)
"""The condition that an `ACCOUNT` row is delegated."""
HAS_OWN_ACCOUNT = HAS_ACCOUNT.where(~IS_DELEGATED)
"""The condition that the holder of a `SEAT` row has a chat account or an email address."""


def add(tx: Transaction, account: AccountRef, issuer_number: int) -> None:
    """Mark an account as delegated."""
    tx.write(_ADD, account=str(account), issuer_number=issuer_number)


@row(int)
def _find_issuer(account: str) -> Statement:
    return sa.select(DELEGATION.c.issuer_number).where(DELEGATION.c.account == account)


def find_issuer(tx: Transaction, account: AccountRef) -> int | None:
    """Return the coordinator's participant number, or None if the account is not delegated."""
    return _find_issuer(tx, str(account))


def is_delegated(tx: Transaction, account: AccountRef) -> bool:
    """Return whether the link or code for this account was handed to a coordinator."""
    return find_issuer(tx, account) is not None


def list_own_accounts(tx: Transaction, person_id: int) -> list[AccountRef]:
    """List the accounts of a person that are not delegated."""
    return [account for account in links.accounts(tx, person_id) if not is_delegated(tx, account)]


def revoke(tx: Transaction, person_id: int, now: datetime) -> None:
    """End the links, codes and sessions that coordinators have issued for a person."""
    for account in links.accounts(tx, person_id):
        if is_delegated(tx, account):
            revocations.revoke(tx, account, now)
            links.delete_code(tx, person_id)
