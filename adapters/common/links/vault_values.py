"""The email addresses and secrets that features keep in the vault."""

from collections.abc import Sequence
from contextlib import suppress
from datetime import datetime
from typing import Any

from bot.addresses import AccountRef
from bot.ports.store import UnavailableError
from bot.ports.vault import COMMAND_SECRETS_NAMESPACE, EMAIL_ADDRESS_NAMESPACE, EXPIRING_NAMESPACE_PREFIX, Vault


class VaultValues:
    """The implementation of `StoredValues`."""

    def __init__(self) -> None:
        self.vault: Vault | None = None
        """The vault, which is set when the application starts."""

    def read_email_address(self, tx: Any, account: AccountRef) -> str:
        """Return the account's email address, or "" if it is unknown or cannot be decrypted."""
        return self._read_from_vault(tx, EMAIL_ADDRESS_NAMESPACE, str(account))

    def save_secret(self, tx: Any, key: str, value: str) -> None:
        """Store a command's secret in the vault."""
        self._get_vault().put_in_transaction(tx, COMMAND_SECRETS_NAMESPACE, key, value)

    def read_secret(self, tx: Any, key: str) -> str:
        """Return a command's secret, or "" if it is missing or cannot be decrypted."""
        return self._read_from_vault(tx, COMMAND_SECRETS_NAMESPACE, key)

    def list_accounts_by_email(self, tx: Any, address: str) -> Sequence[AccountRef]:
        """List the accounts that the vault finds under an email address."""
        return [
            AccountRef.parse(ref)
            for ref in self._get_vault().list_keys_by_email_in_transaction(tx, EMAIL_ADDRESS_NAMESPACE, address)
        ]

    def save_email_address(self, tx: Any, account: AccountRef, address: str) -> None:
        """Store the account's email address in the vault."""
        self._get_vault().put_in_transaction(tx, EMAIL_ADDRESS_NAMESPACE, str(account), address)

    def save_previous_email_address(
        self, tx: Any, account: AccountRef, key: str, address: str, until: datetime
    ) -> None:
        """Store a replaced email address until a given day, so that the change can be reversed."""
        self._get_vault().put_in_transaction(tx, _make_previous_namespace(key, until), str(account), address)

    def find_previous_email_address(self, tx: Any, account: AccountRef, key: str, until: datetime) -> str | None:
        """Return the email address that a change replaced, or None."""
        return self._get_vault().get_in_transaction(tx, _make_previous_namespace(key, until), str(account))

    def _get_vault(self) -> Vault:
        assert self.vault is not None, "the vault is set at start-up"
        return self.vault

    def _read_from_vault(self, tx: Any, namespace: str, key: str) -> str:
        with suppress(UnavailableError):  # The value was encrypted with another key.
            return (self.vault and self.vault.get_in_transaction(tx, namespace, key)) or ""
        return ""


def _make_previous_namespace(key: str, until: datetime) -> str:
    return f"{EXPIRING_NAMESPACE_PREFIX}{until:%Y%m%d} previous address {key}"
