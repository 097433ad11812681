"""The authentication of an export with its transfer key.

An export is an SQLite database, followed by a trailer that SQLite ignores: a tag, a fingerprint of the transfer key,
and an HMAC of the database's SHA-256. The fingerprint tells a wrong key from a changed file. Editing the file
with SQL may overwrite the trailer, so the application id in SQLite's header also marks it as an export.
"""

import hmac
import os
import shutil
import sqlite3
from contextlib import closing
from hashlib import file_digest
from pathlib import Path
from typing import Final

from storage.db.errors import StorageError, StorageErrorKind

MAX_EXPORT_BYTES: Final = 8 * 2**30
"""An import copies the file to the temporary directory before it can trust any of it."""
_LIMIT: Final = f"{MAX_EXPORT_BYTES // 2**30} GiB"
_SQLITE_MAGIC: Final = b"SQLite format 3\0"
_APPLICATION_ID: Final = b"CnvX"
_APPLICATION_ID_OFFSET: Final = 68
"""See section 1.3 of https://www.sqlite.org/fileformat.html."""
_TRAILER_TAG: Final = b"Convenor export 1\n"
_MAC_BYTES: Final = 32
_TRAILER_BYTES: Final = len(_TRAILER_TAG) + 2 * _MAC_BYTES


def sign_export(file: Path, transfer_key: str) -> None:
    """Mark a finished database as an export, and append its trailer. No connection to it may be open.

    Raises:
        StorageError: An import would refuse it for its size.
    """
    if file.stat().st_size + _TRAILER_BYTES > MAX_EXPORT_BYTES:
        raise StorageError(
            StorageErrorKind.FOREIGN_DATABASE,
            f"This group has more than {_LIMIT}, which is the limit for an export, so nothing was exported."
            " To move a whole installation, use convenor copy-database.",
        )
    with closing(sqlite3.connect(file, isolation_level=None)) as connection:
        connection.execute("PRAGMA journal_mode=DELETE")  # An export must be a single file.
        connection.execute(f"PRAGMA application_id={int.from_bytes(_APPLICATION_ID)}")
    trailer = _TRAILER_TAG + _derive_key(transfer_key, b"fingerprint") + _compute_mac(file, transfer_key)
    with file.open("ab") as stream:
        stream.write(trailer)
        stream.flush()
        os.fsync(stream.fileno())


def require_export(file: Path) -> None:
    """Check that a file is marked as an export. Only its first bytes are read.

    Raises:
        OSError: It cannot be read.
        StorageError: It is something else, or has more than `MAX_EXPORT_BYTES`.
    """
    if not file.is_file() or file.stat().st_size > MAX_EXPORT_BYTES:
        raise StorageError(
            StorageErrorKind.FOREIGN_DATABASE,
            f"An export is an ordinary file of at most {_LIMIT}, and this is not, so nothing was imported."
            " Use the .db file that convenor export wrote.",
        )
    with file.open("rb") as stream:
        header = stream.read(_APPLICATION_ID_OFFSET + len(_APPLICATION_ID))
    if not header.startswith(_SQLITE_MAGIC):
        raise StorageError(
            StorageErrorKind.FOREIGN_DATABASE,
            "This file is not an export, or its beginning is damaged, so nothing was imported."
            " Use the .db file that convenor export wrote.",
        )
    if header[_APPLICATION_ID_OFFSET:] != _APPLICATION_ID:
        raise StorageError(
            StorageErrorKind.FOREIGN_DATABASE,
            "This database is not an export, so nothing was imported. Use the .db file that convenor export wrote."
            " For a backup, use convenor restore. To move a whole installation, use convenor copy-database.",
        )


def copy_authenticated(file: Path, destination: Path, transfer_key: str) -> None:
    """Copy the database of an export to a private place, and check that it is exactly what was signed.

    Reading only the copy ensures that SQLite parses no unauthenticated byte: neither a later change to the file, nor
    a journal that somebody has put beside it.

    Raises:
        OSError: The file cannot be read or copied.
        StorageError: It is not an export, it was changed or damaged, or the key is wrong.
    """
    require_export(file)
    with file.open("rb") as stream:  # The trailer comes first, so that a wrong file or key costs no copy.
        size = stream.seek(max(file.stat().st_size - _TRAILER_BYTES, 0))
        tag = stream.read(len(_TRAILER_TAG))
        fingerprint = stream.read(_MAC_BYTES)
        mac = stream.read(_MAC_BYTES)
    is_signed = tag == _TRAILER_TAG
    if is_signed and not hmac.compare_digest(fingerprint, _derive_key(transfer_key, b"fingerprint")):
        raise StorageError(
            StorageErrorKind.UNREACHABLE,
            "The transfer key does not match this file, so nothing was imported. Use the key that the export"
            " printed, or export the group again.",
        )
    if is_signed:
        shutil.copyfile(file, destination)
        os.truncate(destination, size)
    if not (is_signed and hmac.compare_digest(mac, _compute_mac(destination, transfer_key))):
        raise StorageError(
            StorageErrorKind.DAMAGED,
            "This file has been changed or damaged since it was exported, so nothing was imported."
            " Ask the sender for a new copy, or export the group again.",
        )


def _derive_key(transfer_key: str, purpose: bytes) -> bytes:
    return hmac.digest(transfer_key.encode(errors="replace"), b"convenor export " + purpose, "sha256")


def _compute_mac(file: Path, transfer_key: str) -> bytes:
    with file.open("rb") as stream:
        return hmac.digest(
            _derive_key(transfer_key, b"authentication"), file_digest(stream, "sha256").digest(), "sha256"
        )
