"""The published audit log file, and its comparison with a hash or file that was saved earlier.

The file is JSON: the group's name, the latest hash and all entries. It has the body of each public entry and the
digest of every other one, which is enough to compute the chain (see `bot.models.audit_chain`). Anyone who
changes an
entry can also recompute all later hashes, so a file alone never proves that nothing was changed. An older
hash does.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from itertools import accumulate
from typing import Any, Final, NoReturn

from bot.frozen import frozen
from bot.models import audit_chain

_DIGEST: Final = re.compile(r"[0-9a-f]{64}")
_FINGERPRINT: Final = re.compile(r"(?:.*#)?(?:([1-9][0-9]{0,9})-)?([0-9a-f]{64})")


@frozen
class Fingerprint:
    """The hash of an audit entry, which people save in order to detect later changes."""

    hash: str
    seq: int | None = None
    """The number of the entry, or None if only the hash was saved."""

    def __str__(self) -> str:
        return self.hash if self.seq is None else f"{self.seq}-{self.hash}"


def read_fingerprint(typed: str) -> Fingerprint | None:
    """Parse a saved hash. A shortened one is rejected, because an operator could forge a log with that prefix.

    Args:
        text: `380-ee51…`, the 64 hexadecimal characters alone, or a link that ends with either.

    Returns:
        The checkpoint, or None if the text contains no complete hash.
    """
    match = _FINGERPRINT.fullmatch("".join(typed.lower().split()))
    return Fingerprint(match[2], int(match[1]) if match[1] else None) if match else None


@frozen
class PublishedRecord:
    """The content of an audit log file. `digests` and `hashes` have one value for each entry."""

    digests: Sequence[str]
    hashes: Sequence[str]
    moments: Mapping[int, datetime]
    """The time of each public entry, by its number."""

    @property
    def newest(self) -> Fingerprint:
        """The checkpoint of the last entry, or the genesis hash if the log is empty."""
        return (
            Fingerprint(self.hashes[-1], len(self.hashes))
            if self.hashes
            else Fingerprint(audit_chain.GENESIS_HASH)
        )

    def last_moment(self, until: int) -> datetime | None:
        """Find the time of the last public entry up to a given one.

        Args:
            max_seq: The number of the last entry to consider.

        Returns:
            The time, or None if none of these entries is public.
        """
        return next((self.moments[seq] for seq in range(until, 0, -1) if seq in self.moments), None)


class NoRecord(ValueError):
    """The file is not an audit log. The message says what is wrong with it."""


class Changed(Exception):
    """The audit log was changed. The message says where, as far as that can be determined."""


def write(group: str, head: str, bodies: Iterable[tuple[str, bool]]) -> str:
    """Format the file in which an audit log is published.

    Args:
        group_name: The name of the group.
        head: The hash of the last entry.
        bodies: The canonical body of each entry, and whether it is public. Of the others, only the digest
            is written.

    Returns:
        JSON with one entry on each line.
    """
    entries = ",\n".join(
        body if is_public else f'"{audit_chain.hash_entry(body)}"' for body, is_public in bodies
    )
    quoted_name = json.dumps(group, ensure_ascii=False)
    return f'{{"group": {quoted_name},\n"fingerprint": "{head}",\n"entries": [\n{entries}\n]}}\n'


def read(text: str) -> PublishedRecord:
    """Parse an audit log file and check that it is consistent.

    Args:
        text: The content of the file, which is not trusted.

    Returns:
        The digests, hashes and timestamps of its entries.

    Raises:
        InvalidAuditFileError: The text is not an audit log.
        AuditLogChangedError: The entries are misnumbered, or do not lead to the hash in the file.
    """
    try:
        content = json.loads(
            text, object_pairs_hook=_unique, parse_constant=_refuse_number, parse_float=_refuse_number
        )
        match content:
            case {"group": str(), "fingerprint": str(head), "entries": [*entries]}:
                digests = [_digest(entry) for entry in entries]
            case _:
                raise NoRecord("it has no group, fingerprint and entries")
    except RecursionError:
        raise NoRecord("its parts are nested too deeply") from None
    except NoRecord:
        raise
    except ValueError as error:
        raise NoRecord("it is not the JSON of a record") from error
    timestamps: dict[int, datetime] = {}
    for seq, entry in enumerate(entries, 1):
        if isinstance(entry, dict):
            if entry.get("seq") != seq:
                raise Changed(f"entry {seq}, or one before it")
            timestamps[seq] = _moment(entry.get("at"), seq)
    hashes = list(accumulate(digests, audit_chain.link, initial=audit_chain.GENESIS_HASH))
    if hashes[-1] != head:
        raise Changed("the entries do not lead to the fingerprint in the file")
    return PublishedRecord(digests, hashes[1:], timestamps)


def _digest(entry: Any) -> str:
    if isinstance(entry, str) and _DIGEST.fullmatch(entry):
        return entry
    if isinstance(entry, dict):
        return audit_chain.hash_entry(audit_chain.canonical(entry))
    raise NoRecord("its entries are neither objects nor fingerprints")


def _unique(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """Build a JSON object. A repeated key could show one value to people and another to programs."""
    values = dict(pairs)
    if len(values) != len(pairs):
        raise NoRecord("a name stands twice in one of its objects")
    return values


def _refuse_number(number: str) -> NoReturn:
    raise NoRecord("it has numbers that are not whole")


def _moment(written: Any, seq: int) -> datetime:
    try:
        timestamp = datetime.fromisoformat(written)
    except (TypeError, ValueError):
        timestamp = None
    if timestamp is None or timestamp.tzinfo is None:
        raise NoRecord(f"entry {seq} has no moment")
    return timestamp


def find_seen(record: PublishedRecord, seen: Fingerprint) -> int:
    """Check that an audit log still contains a saved hash.

    Args:
        log: The current log.
        checkpoint: The hash that was saved earlier.

    Returns:
        The number of entries that are proven to be unchanged.

    Raises:
        AuditLogChangedError: No entry has this hash.
    """
    if seen.hash in record.hashes:
        return record.hashes.index(seen.hash) + 1
    if seen.seq is None:
        raise Changed("no entry has this fingerprint")
    if seen.seq > len(record.hashes):
        raise Changed(f"entry {len(record.hashes) + 1} is missing")
    raise Changed(f"entry {seen.seq}, or one before it")


def compare(record: PublishedRecord, older: PublishedRecord) -> int:
    """Check that an audit log continues an older download of it.

    Args:
        log: The current log.
        older: The log as it was downloaded earlier.

    Returns:
        The number of entries that are proven to be unchanged.

    Raises:
        AuditLogChangedError: An entry differs, is missing, or is no longer public.
    """
    for seq, (digest, older_digest) in enumerate(zip(record.digests, older.digests, strict=False), 1):
        if digest != older_digest:
            raise Changed(f"entry {seq}")
        if seq in older.moments and seq not in record.moments:
            raise Changed(f"entry {seq} could be read, and is hidden now")
    if len(record.digests) < len(older.digests):
        raise Changed(f"entry {len(record.digests) + 1} is missing")
    return len(older.digests)
