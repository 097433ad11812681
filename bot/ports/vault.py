"""The encrypted store of secrets and email addresses."""

from collections.abc import Mapping, Sequence
from typing import Any, Final, Protocol


class Vault(Protocol):
    """Encrypted storage for the adapters' secrets, by namespace and key.

    Coroutines use a transaction of their own, and the other methods use the one given. Without
    CONVENOR_SECRET_KEY they raise `UnavailableError`.
    """

    async def get(self, namespace: str, key: str) -> str | None:
        """Return a value, or None if there is none."""

    def get_in_transaction(self, tx: Any, namespace: str, key: str) -> str | None:
        """Return a value within an existing transaction, or None if there is none."""

    async def get_all(self, namespace: str) -> Mapping[str, str]:
        """Return all readable values in a namespace, by key."""

    async def list_keys_by_email(self, namespace: str, value: str) -> Sequence[str]:
        """List the keys whose value is this email address, or another address of the same mailbox.

        The time that it takes does not depend on how many addresses are stored.
        """

    def list_keys_by_email_in_transaction(self, tx: Any, namespace: str, value: str) -> Sequence[str]:
        """List the keys for an email address as `list_keys_by_email` does, within an existing transaction."""

    async def put(self, namespace: str, key: str, value: str) -> None:
        """Store a value, replacing any previous one."""

    def put_in_transaction(self, tx: Any, namespace: str, key: str, value: str) -> None:
        """Store a value within an existing transaction, replacing any previous one."""

    async def delete(self, namespace: str, key: str) -> None:
        """Delete a value if it exists."""


EMAIL_ADDRESS_NAMESPACE: Final = "mail"
"""The vault namespace for the addresses of email accounts, keyed by `str(account)`."""
COMMAND_SECRETS_NAMESPACE: Final = "secrets of commands"
"""The vault namespace of `StoredValues.save_secret`, keyed by the key of an entity."""
EXPIRING_NAMESPACE_PREFIX: Final = "until "
"""A vault namespace that consists of this prefix and a day, such as 20270120, is deleted after that day."""
