"""A record as outsiders have it: read from a file, and compared with what somebody kept.

The file is JSON: the name of the group, the newest fingerprint, and all entries. Of an entry that everybody may read it
has the body, of another one the digest. That is enough to compute every link (bot/models/audit_chain.py). But whoever changed
an entry can compute all that follow, too. So a file alone never proves that nothing was changed: an older fingerprint
does.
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
    """The hash of an entry, as people keep it. `seq`: the number of the entry, where they have kept that, too."""

    hash: str
    seq: int | None = None

    def __str__(self) -> str:
        return self.hash if self.seq is None else f"{self.seq}-{self.hash}"


def read_fingerprint(typed: str) -> Fingerprint | None:
    """Reads `380-ee51…`, the 64 signs alone, or the whole link in which they stand. None for anything shorter: whoever
    runs a server could find two records that begin alike."""
    found = _FINGERPRINT.fullmatch("".join(typed.lower().split()))
    return Fingerprint(found[2], int(found[1]) if found[1] else None) if found else None


@frozen
class PublishedRecord:
    """What a file says. `digests` and `hashes` have a value for each entry, `moments` one for each that can be read,
    by its number."""

    digests: Sequence[str]
    hashes: Sequence[str]
    moments: Mapping[int, datetime]

    @property
    def newest(self) -> Fingerprint:
        return (
            Fingerprint(self.hashes[-1], len(self.hashes))
            if self.hashes
            else Fingerprint(audit_chain.GENESIS_HASH)
        )

    def last_moment(self, until: int) -> datetime | None:
        """When the last entry up to number `until` was written that can be read."""
        return next((self.moments[seq] for seq in range(until, 0, -1) if seq in self.moments), None)


class NoRecord(ValueError):
    """The file is no record. `str()` says what is wrong with it."""


class Changed(Exception):
    """The record was changed. `str()` says where, as far as that can be known."""


def write(group: str, head: str, bodies: Iterable[tuple[str, bool]]) -> str:
    """The file. `bodies` are the canonical bodies of all entries, and whether everybody may read them."""
    entries = ",\n".join(body if shown else f'"{audit_chain.hash_entry(body)}"' for body, shown in bodies)
    named = json.dumps(group, ensure_ascii=False)
    return f'{{"group": {named},\n"fingerprint": "{head}",\n"entries": [\n{entries}\n]}}\n'


def read(text: str) -> PublishedRecord:
    """Reads a file that anybody may have written. Raises NoRecord, and Changed if its parts do not fit together."""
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
    except ValueError as odd:
        raise NoRecord("it is not the JSON of a record") from odd
    moments: dict[int, datetime] = {}
    for seq, entry in enumerate(entries, 1):
        if isinstance(entry, dict):
            if entry.get("seq") != seq:
                raise Changed(f"entry {seq}, or one before it")
            moments[seq] = _moment(entry.get("at"), seq)
    hashes = list(accumulate(digests, audit_chain.link, initial=audit_chain.GENESIS_HASH))
    if hashes[-1] != head:
        raise Changed("the entries do not lead to the fingerprint in the file")
    return PublishedRecord(digests, hashes[1:], moments)


def _digest(entry: Any) -> str:
    if isinstance(entry, str) and _DIGEST.fullmatch(entry):
        return entry
    if isinstance(entry, dict):
        return audit_chain.hash_entry(audit_chain.canonical(entry))
    raise NoRecord("its entries are neither objects nor fingerprints")


def _unique(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """A name that stands there twice would show one value to people, and another one to programs."""
    values = dict(pairs)
    if len(values) != len(pairs):
        raise NoRecord("a name stands twice in one of its objects")
    return values


def _refuse_number(number: str) -> NoReturn:
    raise NoRecord("it has numbers that are not whole")


def _moment(written: Any, seq: int) -> datetime:
    try:
        moment = datetime.fromisoformat(written)
    except (TypeError, ValueError):
        moment = None
    if moment is None or moment.tzinfo is None:
        raise NoRecord(f"entry {seq} has no moment")
    return moment


def find_seen(record: PublishedRecord, seen: Fingerprint) -> int:
    """How many entries are the same as when somebody saw this fingerprint. Raises Changed."""
    if seen.hash in record.hashes:
        return record.hashes.index(seen.hash) + 1
    if seen.seq is None:
        raise Changed("no entry has this fingerprint")
    if seen.seq > len(record.hashes):
        raise Changed(f"entry {len(record.hashes) + 1} is missing")
    raise Changed(f"entry {seen.seq}, or one before it")


def compare(record: PublishedRecord, older: PublishedRecord) -> int:
    """How many entries are the same as in an older file. Raises Changed."""
    for seq, (now, then) in enumerate(zip(record.digests, older.digests, strict=False), 1):
        if now != then:
            raise Changed(f"entry {seq}")
        if seq in older.moments and seq not in record.moments:
            raise Changed(f"entry {seq} could be read, and is hidden now")
    if len(record.digests) < len(older.digests):
        raise Changed(f"entry {len(record.digests) + 1} is missing")
    return len(older.digests)
