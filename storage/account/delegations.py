"""Delegated accounts: those whose link or code was handed to a coordinator.

They are for members with neither an email address nor a chat account. Such an account never gets an address, so every
session on it is known to be delegated.
"""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import col

from bot.addresses import AccountRef
from bot.i18n import Text
from bot.ids import PersonId
from storage.account import linking, revocations
from storage.db.base import Model, account_column
from storage.db.session import Session
from storage.groups.tables import HAS_ACCOUNT_CONDITION, Account, Membership


class Delegation(Model, table=True):
    """An account whose sign-in link or code was given to a coordinator to pass on, who could therefore use it."""

    __tablename__ = "delegation"

    account: AccountRef = account_column(Text("sign-in links created for you by a coordinator"), primary_key=True)


IS_DELEGATED_CONDITION = sa.exists().where(col(Delegation.account) == Account.ref).correlate_except(Delegation)
"""The condition that an `Account` row is delegated."""
HAS_UNDELEGATED_ACCOUNT_CONDITION = HAS_ACCOUNT_CONDITION.where(~IS_DELEGATED_CONDITION)
"""The condition that the holder of a `Membership` row has a chat account or an email address."""
IS_INDEPENDENT_MEMBER_CONDITION = HAS_UNDELEGATED_ACCOUNT_CONDITION & col(Membership.invitation_status).is_(None)
"""The condition that no coordinator controls the account behind a `Membership` row.

Thresholds of anonymity count only these members. A coordinator can make up any number of others, and act as them:
through a link for a member without an address, or by redirecting an invitation that has not been accepted.
For a secret vote that has been cast, use `SecretVoter.is_final` instead, because the membership can change hands later.
"""


def add_delegation(session: Session, account: AccountRef) -> None:
    """Mark an account as delegated."""
    session.add(Delegation(account=account))


def is_delegated(session: Session, account: AccountRef) -> bool:
    """Return whether the link or code for this account was handed to a coordinator."""
    # The identity map does not remember a missing row, and a list asks again for each of its items.
    return session.read_once((Delegation, account), lambda: session.get(Delegation, account)) is not None


def list_undelegated_accounts(session: Session, person_id: PersonId) -> list[AccountRef]:
    """List the accounts of a person that are not delegated."""
    return [account for account in linking.list_accounts(session, person_id) if not is_delegated(session, account)]


def revoke_delegations(session: Session, person_id: PersonId, now: datetime) -> None:
    """Revoke the links and sessions of a person's delegated accounts, and delete the person's link code."""
    for account in linking.list_accounts(session, person_id):
        if is_delegated(session, account):
            revocations.revoke_account_links_and_sessions(session, account, now)
            linking.delete_code(session, person_id)
