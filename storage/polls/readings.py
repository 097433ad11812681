"""What a vote was given for. Each vote keeps a digest of the texts that its voter had before them, and counts while its
poll lists that digest.

Everybody reads the first text, and the card in the group's language. Who has a translation into their own language
reads that, too. So a poll lists one digest for each language. A part is read with the heading of its whole.

A button cannot know who will press it. So it carries one digest of all that the poll shows, in all languages.
"""

from __future__ import annotations

import json
from base64 import urlsafe_b64encode
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from hashlib import sha256
from itertools import islice
from typing import Any, Final

import sqlalchemy as sa
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement
from sqlmodel import Field

from bot.frozen import frozen
from storage.db.base import KeptStrings, KeptText, Model, strings
from storage.polls import translations as in_languages

EVERYBODY: Final = ""
"""In place of a language: the texts that all voters read."""
_MOST_SHOWN: Final = 20
"""After so many more changes a button is outdated, though none of them has changed what it asks."""
_as_json: Final = json.JSONEncoder(sort_keys=True, check_circular=False).encode
_as_stored: Final = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode


def digest_of(*texts: object) -> str:
    """96 bits of SHA-256 over their JSON, in 16 characters: a button has no room for more."""
    return urlsafe_b64encode(sha256(_as_json(texts).encode()).digest()[:12]).decode()


@frozen
class Readings:
    """The digests that a poll lists."""

    current: Mapping[str, str]
    """By language: the digest of a vote that is given now."""
    older: Mapping[str, str]
    """Digests that count, too, each with its language: only the spelling has changed, or a translation was added."""
    shown: Mapping[str, Sequence[str]]
    """The digests on buttons, the newest first. Each with the languages whose translation has changed since."""

    def counts(self, digest: str) -> bool:
        return digest in self.current.values() or digest in self.older

    def of_voter(self, languages: Iterable[str]) -> str:
        """The digest for somebody who reads these languages, the first one best."""
        for language in languages:
            if language in self.current:
                return self.current[language]
        return self.current[EVERYBODY]

    def is_current(self, shown: str, languages: Iterable[str]) -> bool:
        """Whether a button with this digest still asks the same of somebody who reads these languages."""
        return shown in self.shown and set(self.shown[shown]).isdisjoint(languages)

    def after(self, current: Mapping[str, str], shown: str, changed: str | None) -> Readings:
        """The digests after an edit. `changed`: the language whose readers are asked again, or EVERYBODY. None: nobody
        is."""
        if changed == EVERYBODY:
            return Readings(current, {}, {shown: ()})
        counted = {**self.older, **{digest: language for language, digest in self.current.items()}}
        older = {
            digest: language
            for digest, language in counted.items()
            if language != changed and digest not in current.values()
        }
        buttons = {
            digest: sorted({*since, changed}) if changed else since
            for digest, since in islice(self.shown.items(), _MOST_SHOWN)
            if digest != shown
        }
        return Readings(current, older, {shown: (), **buttons})


@lru_cache(maxsize=1024)  # Many people read the same poll, and its hundred parts.
def read(stored: str) -> Readings:
    """A poll that has not opened lists nothing."""
    return Readings(**json.loads(stored)) if stored else Readings({}, {}, {})


def write(readings: Readings) -> str:
    return _as_stored({"current": readings.current, "older": readings.older, "shown": readings.shown})


class Asked(Model):
    """What a poll is told besides its question, only to be kept and shown.

    To add a value, name it here and in `Asked` of `commands/poll/commands.py`. Then it can be asked and edited, and
    stands on the record, in Details and on the page.
    """

    text: KeptText = ""
    link: KeptText = ""

    @staticmethod
    def of(told: object) -> dict[str, Any]:
        """These values of a poll, or of a command."""
        return {name: getattr(told, name) for name in Asked.model_fields}


class Texts(Asked):
    """A poll without its rules and times. A hundred parts are read much faster like this."""

    id: int = Field(default=None, primary_key=True)
    key: KeptText = Field(unique=True)
    part: KeptText = Field(default="", sa_column_kwargs={"server_default": ""})
    """Which part of it, by the text's own number, such as "35.2"; empty for a whole."""
    state: KeptText
    question: KeptText
    options: KeptStrings = strings()
    """The answers, where the method does not give them."""
    translations: KeptText = Field(default="", sa_column_kwargs={"server_default": ""})
    """What it asks in other languages: see `translations.py`."""
    readings: KeptText = Field(default="", sa_column_kwargs={"server_default": ""})
    """The digests of the texts for which votes count: see `readings.py`."""

    @property
    def translated(self) -> in_languages.Translations:
        """What it asks in other languages."""
        return in_languages.read(self.translations)

    @property
    def digests(self) -> Readings:
        return read(self.readings)

    @property
    def digest(self) -> str:
        """Of all that it shows now, for buttons and the record. Empty until it opens."""
        return next(iter(self.digests.shown), "")


class _Position(FunctionElement[int]):
    """Where one text begins in another. LIKE would ignore capitals on SQLite."""

    type = sa.Integer()
    inherit_cache = True


@compiles(_Position)
def _position(element: _Position, compiler: SQLCompiler, **options: Any) -> str:
    name = "strpos" if compiler.dialect.name == "postgresql" else "instr"
    return f"{name}({compiler.process(element.clauses, **options)})"


def lists(stored: str | sa.ColumnElement[str], digest: sa.ColumnElement[str]) -> sa.ColumnElement[bool]:
    """`Readings.counts` for statements."""
    return _Position(sa.cast(stored, sa.String), digest) > sa.literal_column("0")
