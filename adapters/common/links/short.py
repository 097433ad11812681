"""Codes that stand for a personal link's token, which is then kept in the vault.

A short link looks less suspicious than a signed one to a recipient who does not know Convenor. The key of an opened
link keeps the token out of a signed-in reader's address bar.
"""

from base64 import b32encode, urlsafe_b64decode
from datetime import datetime
from hashlib import sha256
from typing import Final

from adapters.common.links.claims import OpenedLink
from bot.addresses import AccountRef
from bot.ports.vault import EXPIRING_NAMESPACE_PREFIX, Vault
from bot.system import generate_key

DECLINE_INVITATION_SUFFIX: Final = "/no"
"""Appended to a short link to select its second token, which declines an invitation."""


async def add_short_link(vault: Vault, account: AccountRef, *tokens: str, until: datetime | None = None) -> str:
    """Store signed tokens under a random 26-character code, and return the code.

    Only the code's hash is stored. The entry is erased with the account. A visitor who never follows the
    link has no account, so their entry is deleted after the day `until`, which is appended to the code.
    """
    code = b32encode(urlsafe_b64decode(f"{generate_key()}==")).decode().rstrip("=").lower()
    code += f"-{until:%Y%m%d}" if until else ""
    await vault.put(_make_namespace(code), str(account), " ".join(tokens))
    return code


async def expand_short_link(vault: Vault, token: str) -> str:
    """Return the signed token for a short code. Signed tokens and unknown codes are returned unchanged."""
    if "." in token:
        return token
    code = token.removesuffix(DECLINE_INVITATION_SUFFIX)
    tokens = "".join((await vault.get_all(_make_namespace(code))).values()).split()
    index = token.endswith(DECLINE_INVITATION_SUFFIX)
    return tokens[index] if index < len(tokens) else token


async def save_opened_link(vault: Vault, account: AccountRef, token: str, link: OpenedLink) -> str:
    """Store a link's token for the account that has opened it, and return a key that is useless to anybody else."""
    key = f"{link.token_hash}-{link.expires_on:%Y%m%d}"
    await vault.put(_make_namespace(key, "opened link"), str(account), token)
    return key


async def find_opened_link(vault: Vault, account: AccountRef, key: str) -> str | None:
    """Return the token that `save_opened_link` has stored for this account, or None."""
    return await vault.get(_make_namespace(key, "opened link"), str(account))


def _make_namespace(code: str, kind: str = "short link") -> str:
    day = code.partition("-")[2]
    namespace = f"{kind} {sha256(code.encode()).hexdigest()}"
    return f"{EXPIRING_NAMESPACE_PREFIX}{day} {namespace}" if day.isdecimal() else namespace
