"""The tokens of workspaces and organisations that installed us by a link. They are in the vault."""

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
"""Sign-ins that were used."""
BOTS = "plain.slack.bots"
"""Organisations by the ids of our bot there. A card names only a workspace, which can be any of theirs."""
_AGAIN = 5.0
"""Seconds until we try again to store a renewed token."""
_FRESH = 60.0
"""Seconds that an answer of the vault is kept. Another instance may change it."""


class InstallationStore:
    def __init__(self, vault: Vault) -> None:
        self._vault = vault
        self._kept: dict[str, tuple[float, Installation | None]] = {}

    async def all(self) -> Sequence[Installation]:
        """Raises UnavailableError if our key does not fit."""
        return [Installation(**json.loads(stored)) for stored in (await self._vault.all(SPACE)).values()]

    async def find(self, team: str) -> Installation | None:
        """By the id of a workspace, an organisation, or our bot in an organisation. Raises UnavailableError."""
        kept = self._kept.get(team)
        if kept is not None and kept[0] > time.monotonic():
            return kept[1]
        installed = await self._read(team)
        if installed is None and (organisation := await self._vault.get(BOTS, team)) is not None:
            installed = await self._read(organisation)
        self._kept[team] = (time.monotonic() + _FRESH, installed)
        return installed

    async def _read(self, team: str) -> Installation | None:
        stored = await self._vault.get(SPACE, team)
        return Installation(**json.loads(stored)) if stored is not None else None

    async def save(self, installed: Installation, *, whole: bool) -> None:
        """`whole`: an organisation with all its workspaces."""
        await self._write(installed)
        if whole:
            await self._vault.put(BOTS, installed.user, installed.team)
        log.info("installed", extra={"action": "slack_installed"})

    async def _write(self, installed: Installation) -> None:
        await self._vault.put(SPACE, installed.team, json.dumps(asdict(installed)))
        self._kept.clear()

    async def renewed(self, old: Installation, new: Installation) -> None:
        """Stores a renewed token, unless we were installed or removed meanwhile. The old token is dead, so we
        try until it works."""
        while True:
            try:
                if await self._read(old.team) == old:
                    await self._write(new)
                return
            except UnavailableError as trouble:
                log.warning("a token is not kept yet: %s", trouble, extra={"action": "slack_token_unkept"})
                await asyncio.sleep(_AGAIN)

    async def forget(self, team: str, at: object) -> None:
        """We were uninstalled at this moment (Unix time), or our token was revoked. A later installation
        stays."""
        installed = await self.find(team)
        if installed is not None and isinstance(at, int) and at < installed.since:
            log.info("the end of an earlier installation", extra={"action": "slack_uninstalled_before"})
            return
        await self._vault.drop(SPACE, team)
        self._kept.clear()
        log.info("uninstalled", extra={"action": "slack_uninstalled"})

    async def spend(self, state: str, at: datetime, life: timedelta) -> bool:
        """Marks a sign-in as used. Returns False if it was used before."""
        spent = await self._vault.all(SPENT)
        if state in spent:
            return False
        await self._vault.put(SPENT, state, at.isoformat())
        for old, since in spent.items():
            if datetime.fromisoformat(since) < at - life:
                await self._vault.drop(SPENT, old)
        return True
