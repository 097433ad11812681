"""The revocation of signed sessions and links, which is stored because a signature cannot be taken back."""

from datetime import datetime
from typing import Final

from adapters.common.links.claims import (
    LinkClaims,
    PageClaims,
    SessionClaims,
    UserClaims,
)
from adapters.common.links.signing import LinkExpiredError
from bot.addresses import AccountRef
from bot.ports.store import AccessOperations, Store
from bot.ports.vault import EMAIL_ADDRESS_NAMESPACE, Vault

_REVOKED_NAMESPACE: Final = "plain.web ended"
"""The vault namespace for what signing out on one device has revoked. It holds no secrets."""
_REVOKED_KEY_PREFIX: Final = "single"
"""Prefix of the per-user entry that lists individually revoked session keys and link ids."""
_MAX_REVOKED: Final = 200


class Revocations:
    """The sessions and links that are no longer valid, although they have not expired."""

    def __init__(self, store: Store[AccessOperations], vault: Vault) -> None:
        self._store = store
        self._vault = vault

    async def require_not_revoked(self, claims: UserClaims, token_id: str | None, issued_at: datetime) -> None:
        """Raise LinkExpiredError if this token, or all that its account was issued by then, has been revoked."""
        accounts = [claims.account]
        link = claims if isinstance(claims, LinkClaims | PageClaims) else None
        # An unknown visitor's link signs in to any account that already has its address.
        if link and link.visitor_name and link.unconfirmed_email:
            keys = await self._vault.list_keys_by_email(EMAIL_ADDRESS_NAMESPACE, link.unconfirmed_email)
            accounts += map(AccountRef.parse, keys)

        def is_revoked(tx: AccessOperations, account: AccountRef) -> bool:
            ids = self._vault.get_in_transaction(tx, _REVOKED_NAMESPACE, f"{_REVOKED_KEY_PREFIX} {account.user}") or ""
            revoked_at = tx.find_access_revoked_at(account, is_link=link is not None)
            return token_id in ids.split() or (revoked_at is not None and issued_at <= revoked_at)

        if await self._store.read(lambda tx: any(is_revoked(tx, account) for account in accounts)):
            raise LinkExpiredError(claims)

    async def revoke_session(self, session: SessionClaims) -> None:
        """Revoke one session, and with it the link that started it, whose hash is the session's id."""
        key = f"{_REVOKED_KEY_PREFIX} {session.user_key}"
        revoked = [*(await self._vault.get(_REVOKED_NAMESPACE, key) or "").split(), session.token_id]
        await self._vault.put(_REVOKED_NAMESPACE, key, " ".join(revoked[-_MAX_REVOKED:]))
