"""A cache for what is compiled from the program's own files, such as templates and message catalogues.

Like Python's bytecode, it is kept in `__pycache__`, and the program also works if that folder is read-only.
"""

from collections.abc import Iterable
from contextlib import suppress
from hashlib import sha256
from pathlib import Path
from tempfile import TemporaryDirectory, TemporaryFile
from typing import Final

CACHE_DIR = Path(__file__).with_name("__pycache__")
_SUFFIX: Final = ".cache"


class CacheEntry:
    """A compiled file, which is valid for as long as the paths and contents of its sources are unchanged.

    Args:
        name: The name of the entry, which must be usable as a file name.
        sources: The files that it is compiled from, including the module that compiles them.
    """

    def __init__(self, name: str, sources: Iterable[Path]) -> None:
        self._path = CACHE_DIR / f"{name}{_SUFFIX}"
        digest = sha256()
        for source in sources:
            digest.update(bytes(source))
            digest.update(source.read_bytes())
        self._checksum = digest.digest()

    def read(self) -> bytes | None:
        """Return the entry's content, or None if it is missing, damaged or outdated."""
        try:
            signature, _, content = self._path.read_bytes().partition(b"\n")
        except OSError:
            return None
        return content if signature == self._sign(content) else None

    def write(self, content: bytes) -> None:
        """Replace the entry's content atomically. Nothing happens if the cache cannot be written."""
        with suppress(OSError), TemporaryDirectory(dir=CACHE_DIR) as folder:
            # A temporary file would be private, but the program may be installed by one user and run by another.
            file = Path(folder, self._path.name)
            file.write_bytes(self._sign(content) + b"\n" + content)
            file.replace(self._path)

    def _sign(self, content: bytes) -> bytes:
        return sha256(self._checksum + content).hexdigest().encode()


def create_cache_folder() -> bool:
    """Create the cache's folder if it is missing, and return whether it can be written."""
    try:
        CACHE_DIR.mkdir(exist_ok=True)
        TemporaryFile(dir=CACHE_DIR).close()
    except OSError:
        return False
    return True
