"""Storing OAuth installations and their tokens in the vault."""

from __future__ import annotations

import asyncio
import json
import logging
import time
from collections.abc import Sequence
from dataclasses import asdict
from datetime import datetime, timedelta

from adapters.slack.workspaces import Installation
from bot.ports import UnavailableError, Vault

log = logging.getLogger(__name__)

SPACE = "slack.workspaces"
SPENT = "plain.slack.spent"
"""The vault namespace of OAuth `state` values that have been used."""
BOTS = "plain.slack.bots"
"""The vault namespace that maps bot user ids to enterprise ids.

A message names only a workspace, which can be any of the organisation's.
"""
_AGAIN = 5.0
"""The delay between attempts to store a refreshed token."""
_FRESH = 60.0
"""The cache lifetime of a lookup. It is short because another instance may change the vault."""


class InstallationStore:
    """The vault-backed store of the workspaces and organisations that installed the app through OAuth."""

    def __init__(self, vault: Vault) -> None:
        self._vault = vault
        self._kept: dict[str, tuple[float, Installation | None]] = {}

    async def all(self) -> Sequence[Installation]:
        """List all installations.

        Raises:
            UnavailableError: The vault cannot be decrypted with the configured key.
        """
        return [Installation(**json.loads(stored)) for stored in (await self._vault.all(SPACE)).values()]

    async def find(self, team: str) -> Installation | None:
        """Return the installation for a workspace id, enterprise id or org-wide bot user id, or None.

        Raises:
            UnavailableError: The vault cannot be read.
        """
        cached = self._kept.get(team)
        if cached is not None and cached[0] > time.monotonic():
            return cached[1]
        installation = await self._read(team)
        if installation is None and (enterprise_id := await self._vault.get(BOTS, team)) is not None:
            installation = await self._read(enterprise_id)
        self._kept[team] = (time.monotonic() + _FRESH, installation)
        return installation

    async def _read(self, team: str) -> Installation | None:
        stored = await self._vault.get(SPACE, team)
        return Installation(**json.loads(stored)) if stored is not None else None

    async def save(self, installed: Installation, *, whole: bool) -> None:
        """Store an installation. An org-wide one is also indexed by its bot user id."""
        await self._write(installed)
        if whole:
            await self._vault.put(BOTS, installed.user, installed.team)
        log.info("installed", extra={"action": "slack_installed"})

    async def _write(self, installed: Installation) -> None:
        await self._vault.put(SPACE, installed.team, json.dumps(asdict(installed)))
        self._kept.clear()

    async def renewed(self, old: Installation, new: Installation) -> None:
        """Store a refreshed token, unless the app was reinstalled or uninstalled in the meantime.

        The old token is no longer valid, so this retries until the vault is available.
        """
        while True:
            try:
                if await self._read(old.team) == old:
                    await self._write(new)
                return
            except UnavailableError as error:
                log.warning("a token is not kept yet: %s", error, extra={"action": "slack_token_unkept"})
                await asyncio.sleep(_AGAIN)

    async def forget(self, team: str, at: object) -> None:
        """Delete an installation after the app was uninstalled or its token revoked.

        An installation that is newer than `event_time` (Unix seconds) is kept.
        """
        installation = await self.find(team)
        if installation is not None and isinstance(at, int) and at < installation.since:
            log.info("the end of an earlier installation", extra={"action": "slack_uninstalled_before"})
            return
        await self._vault.drop(SPACE, team)
        self._kept.clear()
        log.info("uninstalled", extra={"action": "slack_uninstalled"})

    async def spend(self, state: str, at: datetime, life: timedelta) -> bool:
        """Mark an OAuth `state` as used, and return False if it had been used before.

        Records that are older than `lifetime` are deleted.
        """
        used = await self._vault.all(SPENT)
        if state in used:
            return False
        await self._vault.put(SPENT, state, at.isoformat())
        for old_state, used_at in used.items():
            if datetime.fromisoformat(used_at) < at - life:
                await self._vault.drop(SPENT, old_state)
        return True
