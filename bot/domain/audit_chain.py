"""The hash chain that makes the audit log tamper-evident.

The body of an entry is canonical JSON (RFC 8785): only strings, integers, lists and objects, with sorted
keys and no whitespace. Its digest is the SHA-256 of the body.

The hash of an entry is the SHA-256 of the previous hash followed
by its own digest, both in hexadecimal. The chain can therefore be verified from digests alone: the public gets the
body of some entries and only the digest of the others. A random salt in each body stops those from being guessed.

For a personal value, an entry contains only a hash with a separate salt. The value and its salt are stored outside
the chain, so both can be erased without breaking it.
"""

import json
from collections.abc import Iterable, Mapping
from datetime import UTC, datetime
from enum import StrEnum
from hashlib import sha256
from typing import Any

from bot.frozen import frozen
from bot.ids import ParticipantNumber
from bot.system import generate_key

GENESIS_HASH = "0" * 64
"""The hash before the first entry."""

AuditValue = str | int | list["AuditValue"] | Mapping[str, "AuditValue"]
_encode = json.JSONEncoder(
    ensure_ascii=False, check_circular=False, allow_nan=False, sort_keys=True, separators=(",", ":")
).encode


class AuditKind(StrEnum):
    """The base of the enums that name the kinds of audit entry, such as `PollAudit.OPENED` for "poll.opened"."""


def to_canonical_json(value: AuditValue) -> str:
    """Serialise a value as canonical JSON (RFC 8785).

    Args:
        value: Nested strings, integers, lists and mappings.

    Returns:
        JSON with sorted keys and no whitespace.
    """
    return _encode(value)


def format_actor(number: ParticipantNumber | None) -> str:
    """Format the actor of an audit entry.

    Args:
        number: The participant number, or None for the scheduler.

    Returns:
        Text such as "participant 7", or "time" for the scheduler.
    """
    return "time" if number is None else f"participant {number}"


def make_salted_entry_body(content: Mapping[str, AuditValue]) -> str:
    """Build the body of a new entry by adding a random salt.

    Args:
        content: The entry's fields.

    Returns:
        Canonical JSON.
    """
    return to_canonical_json({**content, "salt": generate_key()})


def parse_facts(body: str) -> dict[str, Any]:
    """Return the facts in an entry's body, by name. An entry may have none."""
    return dict(json.loads(body).get("facts", {}))


def hash_entry(body: str) -> str:
    """Compute the digest of an entry.

    Args:
        body: The entry as canonical JSON.

    Returns:
        Its SHA-256, in hexadecimal.
    """
    return sha256(body.encode()).hexdigest()


def compute_chain_hash(previous_hash: str, digest: str) -> str:
    """Compute the hash that links an entry to its predecessor.

    Args:
        previous_hash: The hash of the previous entry, or `GENESIS_HASH`.
        digest: The entry's own digest.

    Returns:
        The SHA-256 of both, in hexadecimal.
    """
    return sha256(f"{previous_hash}{digest}".encode()).hexdigest()


def format_timestamp(value: datetime) -> str:
    """Format a time for an audit entry.

    Args:
        value: A timezone-aware time.

    Returns:
        ISO 8601 in UTC, with microseconds and a final "Z".
    """
    return value.astimezone(UTC).isoformat(timespec="microseconds")[:26] + "Z"


def hash_personal_value(salt: str, field: str, value: str) -> str:
    """Compute the hash that an entry contains in place of a personal value.

    Args:
        salt: The random salt that is stored with the value.
        field: The name of the value in the entry.

    Returns:
        A SHA-256, in hexadecimal.
    """
    return sha256(to_canonical_json([salt, field, value]).encode()).hexdigest()


@frozen
class ValidChain:
    """The result for an intact chain: the number of entries, and the hash of the last one."""

    entry_count: int
    head_hash: str


@frozen
class BrokenChain:
    """The result for a broken chain: the number of the first entry that was changed or is missing."""

    first_broken_seq: int


def verify_chain(entries: Iterable[tuple[str, str]], after: ValidChain | None = None) -> ValidChain | BrokenChain:
    """Check that each entry leads to its stored hash.

    Args:
        entries: The canonical body and the stored hash of each entry, oldest first.
        after: The result for the preceding entries. None if these begin the chain.

    Returns:
        The length and head of the chain, or the position at which it is broken.
    """
    if after:
        previous_hash = after.head_hash
        count = after.entry_count
    else:
        previous_hash = GENESIS_HASH
        count = 0
    for body, stored_hash in entries:
        count += 1
        previous_hash = compute_chain_hash(previous_hash, hash_entry(body))
        if previous_hash != stored_hash:
            return BrokenChain(count)
    return ValidChain(count, previous_hash)
