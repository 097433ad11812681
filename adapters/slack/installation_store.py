"""The stores behind Bolt's OAuth flow. The SDK's own would keep tokens in plain text, so these use the vault."""

import asyncio
import json
import logging
import time
from datetime import timedelta
from typing import override

from itsdangerous import BadData, TimestampSigner
from slack_sdk.oauth import OAuthStateUtils
from slack_sdk.oauth.installation_store import Bot
from slack_sdk.oauth.installation_store import Installation as OAuthInstallation
from slack_sdk.oauth.installation_store.async_installation_store import AsyncInstallationStore
from slack_sdk.oauth.state_store.async_state_store import AsyncOAuthStateStore

from adapters.slack.workspaces import Installation
from bot.ports.store import UnavailableError
from bot.ports.vault import EXPIRING_NAMESPACE_PREFIX, Vault
from bot.system import generate_key

log = logging.getLogger(__name__)

INSTALLATIONS_VAULT_NAMESPACE = "slack.workspaces"
ENTERPRISE_BY_BOT_USER_VAULT_NAMESPACE = "plain.slack.bots"
"""The vault namespace that maps bot user ids to enterprise ids.

A message names only a workspace, which can be any of the organisation's.
"""
_RETRY_SECONDS = 5.0
"""The delay between attempts to store a refreshed token."""
_CACHE_SECONDS = 60.0
"""The cache lifetime of a lookup. It is short because another instance may change the vault."""


class InstallationStore(AsyncInstallationStore):
    """The encrypted store of bot tokens. Its methods raise `UnavailableError` if the vault cannot be used."""

    def __init__(self, vault: Vault) -> None:
        self._vault = vault
        self._cache: dict[str, tuple[float, Installation | None]] = {}

    @override
    async def async_save(self, installation: OAuthInstallation) -> None:
        """Store a new installation, without the installer. An org-wide one is also indexed by its bot user id.

        Raises:
            ValueError: It has no bot token, because the installer asked only for user scopes.
        """
        if not installation.bot_token:  # Bolt would let it replace the workspace's working token.
            raise ValueError("the installation has no bot token")
        bot = installation.to_bot()
        await self.async_save_bot(bot)
        if bot.is_enterprise_install:
            await self._vault.put(ENTERPRISE_BY_BOT_USER_VAULT_NAMESPACE, bot.bot_user_id, _get_key(bot))
        log.info("installed", extra={"action": "slack_installed"})

    @override
    async def async_save_bot(self, bot: Bot) -> None:
        """Store the token of a workspace or organisation."""
        await self._vault.put(INSTALLATIONS_VAULT_NAMESPACE, _get_key(bot), json.dumps(vars(bot)))
        self._cache.clear()

    async def list_bots(self) -> list[Bot]:
        """List the tokens of all workspaces and organisations."""
        stored = await self._vault.get_all(INSTALLATIONS_VAULT_NAMESPACE)
        return [Bot(**json.loads(value)) for value in stored.values()]

    async def find_installation(self, team: str) -> Installation | None:
        """Return the installation for a workspace id, enterprise id or org-wide bot user id, or None."""
        cached = self._cache.get(team)
        if cached is not None and cached[0] > time.monotonic():
            return cached[1]
        bot = await self._find_bot(team)
        if bot is None and (enterprise_id := await self._vault.get(ENTERPRISE_BY_BOT_USER_VAULT_NAMESPACE, team)):
            bot = await self._find_bot(enterprise_id)
        installation = None
        if bot is not None:
            scopes = ",".join(scope.strip() for scope in bot.bot_scopes)
            installation = Installation(_get_key(bot), bot.bot_token, bot.bot_user_id, bot.bot_id, scopes=scopes)
        self._cache[team] = (time.monotonic() + _CACHE_SECONDS, installation)
        return installation

    async def _find_bot(self, team: str) -> Bot | None:
        stored = await self._vault.get(INSTALLATIONS_VAULT_NAMESPACE, team)
        return Bot(**json.loads(stored)) if stored is not None else None

    async def save_refreshed_token(self, old: Bot, new: Bot) -> None:
        """Store a refreshed token, unless the app was reinstalled or uninstalled in the meantime.

        The old token is no longer valid, so this retries until the vault is available.
        """
        while True:
            try:
                current = await self._find_bot(_get_key(old))
                if current is not None and current.bot_token == old.bot_token:
                    await self.async_save_bot(new)
                return
            except UnavailableError as error:
                log.warning("refreshed token not stored yet: %s", error, extra={"action": "slack_token_not_saved"})
                await asyncio.sleep(_RETRY_SECONDS)

    async def delete_installation(self, team: str, event_time: object) -> None:
        """Delete an installation after the app was uninstalled or its token revoked.

        An installation that is newer than `event_time` (Unix seconds) is kept. Bolt's listeners would delete it.
        """
        bot = await self._find_bot(team)
        if bot is not None and isinstance(event_time, int) and event_time < int(bot.installed_at):
            log.info("ignored the end of an earlier installation", extra={"action": "slack_stale_uninstall"})
            return
        await self._vault.delete(INSTALLATIONS_VAULT_NAMESPACE, team)
        self._cache.clear()
        log.info("uninstalled", extra={"action": "slack_uninstalled"})


class SignedStateStore(AsyncOAuthStateStore):
    """The store of OAuth `state` values. Anyone can ask for one, so they are signed, and stored only once used."""

    def __init__(self, vault: Vault, secret: str) -> None:
        self._vault = vault
        self._signer = TimestampSigner(secret, "slack install")

    @override
    async def async_issue(self, *args: object, **kwargs: object) -> str:
        """Return a new state."""
        return self._signer.sign(generate_key()).decode()

    @override
    async def async_consume(self, state: str) -> bool:
        """Mark a state as used, and return whether it was genuine, recent and unused."""
        try:
            nonce, issued_at = self._signer.unsign(
                state, OAuthStateUtils.default_expiration_seconds, return_timestamp=True
            )
        except BadData:
            return False
        namespace = f"{EXPIRING_NAMESPACE_PREFIX}{issued_at + timedelta(days=1):%Y%m%d} used slack states"
        if await self._vault.get(namespace, nonce.decode()) is not None:
            return False
        await self._vault.put(namespace, nonce.decode(), "used")
        return True


def _get_key(bot: Bot) -> str:
    return str(bot.enterprise_id if bot.is_enterprise_install else bot.team_id)
