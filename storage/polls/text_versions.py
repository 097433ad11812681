"""Text versions. A ballot or a button has a digest of the texts shown, and is valid while its poll lists it."""

import json
from base64 import urlsafe_b64encode
from hashlib import sha256
from typing import Any, Final

import sqlalchemy as sa
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement

from bot.frozen import frozen

_as_json: Final = json.JSONEncoder(sort_keys=True, check_circular=False).encode


def compute_digest(*texts: object) -> str:
    """Hash texts to 16 characters (96 bits of SHA-256 over their JSON), which is all that fits on a button."""
    return urlsafe_b64encode(sha256(_as_json(texts).encode()).digest()[:12]).decode()


@frozen
class TextVersions:
    """The hashes ("digests") of a poll's wordings, which tell whether a ballot or a button is outdated."""

    digests: tuple[str, ...] = ()
    """The wordings on which ballots count, newest first. Earlier ones remain after an edit that keeps the votes."""

    def is_digest_counted(self, digest: str | None) -> bool:
        """Return whether a ballot with this digest counts."""
        return digest in self.digests

    def after_edit(self, digest: str, *, keeps_votes: bool) -> TextVersions:
        """Return the digests after an edit, given that of the new texts.

        Each digest covers the one before it, so an outdated ballot or button stays so even if its text is restored.
        """
        if self.digests:
            digest = compute_digest(digest, self.digests[0])
        return TextVersions((digest, *self.digests) if keeps_votes else (digest,))


class _Position(FunctionElement[int]):
    """The position of one string in another. LIKE is no substitute, because it ignores case on SQLite."""

    type = sa.Integer()
    inherit_cache = True


@compiles(_Position)
def _compile_position(element: _Position, compiler: SQLCompiler, **options: Any) -> str:
    name = "strpos" if compiler.dialect.name == "postgresql" else "instr"
    return f"{name}({compiler.process(element.clauses, **options)})"


def contains_digest_condition(
    stored: sa.SQLColumnExpression[TextVersions], digest: sa.SQLColumnExpression[str]
) -> sa.ColumnElement[bool]:
    """Build the SQL equivalent of `TextVersions.is_digest_counted`."""
    return _Position(stored, digest) > 0
