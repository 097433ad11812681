"""Short links, which look less suspicious than signed ones to a recipient who does not know Convenor."""

from __future__ import annotations

from base64 import b32encode, urlsafe_b64decode
from datetime import datetime
from hashlib import sha256
from typing import Final

from bot.addresses import AccountRef
from bot.ports import ENDING, Vault
from bot.system import generate_key

OTHER: Final = "/no"
"""Appended to a short link to select its second token, which declines an invitation."""


async def shorten(vault: Vault, account: AccountRef, *links: str, until: datetime | None = None) -> str:
    """Store signed tokens under a random 26-character code, and return the code.

    Only the code's hash is stored. The entry is erased with the account. A visitor who never follows the
    link has no account, so their entry is deleted after the day `until`, which is appended to the code.
    """
    code = b32encode(urlsafe_b64decode(f"{generate_key()}==")).decode().rstrip("=").lower()
    code += f"-{until:%Y%m%d}" if until else ""
    await vault.put(_space(code), str(account), " ".join(links))
    return code


async def lengthen(vault: Vault, written: str) -> str:
    """Return the signed token for a short code. Signed tokens and unknown codes are returned unchanged."""
    if "." in written:
        return written
    code = written.removesuffix(OTHER)
    tokens = "".join((await vault.all(_space(code))).values()).split()
    index = written.endswith(OTHER)
    return tokens[index] if index < len(tokens) else written


def _space(short: str) -> str:
    day, namespace = short.partition("-")[2], f"short link {sha256(short.encode()).hexdigest()}"
    return f"{ENDING}{day} {namespace}" if day.isdecimal() else namespace
