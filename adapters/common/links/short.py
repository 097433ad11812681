"""Short links: an invitation to somebody who does not know us has to look like a link, and not like a trick."""

from __future__ import annotations

from base64 import b32encode, urlsafe_b64decode
from datetime import datetime
from hashlib import sha256
from typing import Final

from bot.addresses import AccountRef
from bot.ports import ENDING, Vault
from bot.system import generate_key

OTHER: Final = "/no"
"""Behind a short link: the second one that it stands for."""


async def shorten(vault: Vault, account: AccountRef, *links: str, until: datetime | None = None) -> str:
    """26 letters that stand for these signed links. Only their hash is kept, and goes with the account. Who never
    follows the link has none: what they wrote is forgotten after the day `until`, which the letters name."""
    short = b32encode(urlsafe_b64decode(f"{generate_key()}==")).decode().rstrip("=").lower()
    short += f"-{until:%Y%m%d}" if until else ""
    await vault.put(_space(short), str(account), " ".join(links))
    return short


async def lengthen(vault: Vault, written: str) -> str:
    """What a link stands for; a long one for itself."""
    if "." in written:
        return written
    short = written.removesuffix(OTHER)
    links = "".join((await vault.all(_space(short))).values()).split()
    place = written.endswith(OTHER)
    return links[place] if place < len(links) else written


def _space(short: str) -> str:
    day, space = short.partition("-")[2], f"short link {sha256(short.encode()).hexdigest()}"
    return f"{ENDING}{day} {space}" if day.isdecimal() else space
