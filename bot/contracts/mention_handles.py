"""The one-word handles that stand for mentioned accounts in the text of a request."""

import re
from collections.abc import Container

from bot.addresses import AccountRef


def format_mention_handle(name: str) -> str:
    """Format a display name as a one-word handle.

    Args:
        name: A name such as "Ana Diaz".

    Returns:
        A handle such as "@Ana-Diaz".
    """
    return "@" + _INVALID_IN_HANDLE.sub("-", name).strip("-.")


def assign_mention_handle(
    account: AccountRef, name: str, mentions: dict[str, AccountRef], taken: Container[str] = ()
) -> str:
    """Choose a unique handle for a mentioned account, and record it.

    Args:
        account: The mentioned account.
        name: Its display name.
        mentions: The handles assigned so far. The new one is added.
        taken: Further handles that must not be used.

    Returns:
        The handle, with a numeric suffix if another account has the same one.
    """
    base = format_mention_handle(name)
    if base == "@":
        base = f"@{account.user}"
    candidate = base
    number = 1
    while candidate in taken or mentions.get(candidate, account) != account:
        number += 1
        candidate = f"{base}-{number}"
    mentions[candidate] = account
    return candidate


_INVALID_IN_HANDLE = re.compile(r"[\s<>@&;:|,\"'“”„«»]+")
