"""Text versions. A ballot stores a digest of the texts that its voter read, and counts while its poll lists it.

An item is read with its poll's heading. The buttons of a multipart poll vote on all of its items, so they carry
a second digest, which covers the items too.
"""

from __future__ import annotations

import json
from base64 import urlsafe_b64encode
from hashlib import sha256
from typing import Any, Final

import sqlalchemy as sa
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement

from bot.frozen import frozen

_MAX_BUTTON_VERSIONS: Final = 20
"""The number of later edits after which a button expires, even if none of them changed its meaning."""
_as_json: Final = json.JSONEncoder(sort_keys=True, check_circular=False).encode


def compute_digest(*texts: object) -> str:
    """Hash texts to 16 characters (96 bits of SHA-256 over their JSON), which is all that fits on a button."""
    return urlsafe_b64encode(sha256(_as_json(texts).encode()).digest()[:12]).decode()


@frozen
class TextVersions:
    """The hashes ("digests") of a poll's wordings, which tell whether a ballot or a button is outdated."""

    ballot_digests: tuple[str, ...] = ()
    """The wordings on which ballots count, newest first. Earlier ones remain after an edit that keeps the votes."""
    button_digests: tuple[str, ...] = ()
    """The digests on the buttons, forms and emails that are still valid, newest first."""

    @property
    def ballot_digest(self) -> str:
        """The digest for a vote that is cast now."""
        return self.ballot_digests[0]

    def is_digest_counted(self, digest: str | None) -> bool:
        """Return whether a ballot with this digest counts."""
        return digest in self.ballot_digests

    def after_edit(self, ballot_digest: str, button_digest: str, *, keeps_votes: bool) -> TextVersions:
        """Return the digests after an edit, given those of the new texts.

        Each ballot digest covers the one before it, so a ballot that has stopped counting never counts again.
        """
        if self.ballot_digests:
            ballot_digest = compute_digest(ballot_digest, self.ballot_digest)
        if not keeps_votes:
            return TextVersions((ballot_digest,), (button_digest,))
        return TextVersions(
            tuple(dict.fromkeys((ballot_digest, *self.ballot_digests))),
            tuple(dict.fromkeys((button_digest, *self.button_digests[:_MAX_BUTTON_VERSIONS]))),
        )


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
