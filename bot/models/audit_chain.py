"""The form of the record: entries in a chain of hashes, which nobody can change unseen.

The body of an entry is canonical JSON: only strings, integers, lists and objects, keys sorted, no blanks (RFC 8785).
Its digest is the SHA-256 of that. The hash of an entry is the SHA-256 of the hash before it and its own digest, both
written in hexadecimal. So each link can be computed from digests alone: the public gets the body of some entries, and
only the digest of the others. A random salt in each body keeps these from being guessed.

Of what is personal an entry has only a hash with another salt. Value and salt are kept beside it. Both can be erased,
and the chain stays valid.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from datetime import UTC, datetime
from hashlib import sha256

from bot.frozen import frozen
from bot.system import generate_key

GENESIS_HASH = "0" * 64
"""The hash before the first entry."""

AuditValue = str | int | list["AuditValue"] | Mapping[str, "AuditValue"]
_encode = json.JSONEncoder(
    ensure_ascii=False, check_circular=False, allow_nan=False, sort_keys=True, separators=(",", ":")
).encode


def canonical(value: AuditValue) -> str:
    """Canonical JSON, as RFC 8785 has it for our values."""
    return _encode(value)


def format_actor(number: int | None) -> str:
    """Who did it, as entries say it: a participant, or time itself (None)."""
    return "time" if number is None else f"participant {number}"


def salted(content: Mapping[str, AuditValue]) -> str:
    """The body of a new entry."""
    return canonical({**content, "salt": generate_key()})


def hash_entry(body: str) -> str:
    """SHA-256 of an entry's canonical form, in hexadecimal."""
    return sha256(body.encode()).hexdigest()


def link(before: str, digest: str) -> str:
    """The hash of an entry, from the hash before it and its own digest."""
    return sha256(f"{before}{digest}".encode()).hexdigest()


def format_timestamp(at: datetime) -> str:
    """A moment as entries carry it: UTC to the microsecond."""
    return at.astimezone(UTC).isoformat(timespec="microseconds")[:26] + "Z"


def salted_hash(salt: str, field: str, value: str) -> str:
    """What an entry holds in place of a personal value: a hash of it with a salt."""
    return sha256(canonical([salt, field, value]).encode()).hexdigest()


@frozen
class ValidChain:
    """The entries lead to the hashes that stand beside them. `head` is the hash of the last."""

    count: int
    head: str


@frozen
class BrokenChain:
    """Entry number `seq` is the first that does not fit, or is missing."""

    seq: int


def verify(entries: Iterable[tuple[str, str]], after: ValidChain | None = None) -> ValidChain | BrokenChain:
    """Checks a chain, oldest first: (canonical body, hash) of each entry.

    `after`: these entries follow others that are intact.
    """
    before, count = (after.head, after.count) if after else (GENESIS_HASH, 0)
    for body, written in entries:
        count += 1
        before = link(before, hash_entry(body))
        if before != written:
            return BrokenChain(count)
    return ValidChain(count, before)
