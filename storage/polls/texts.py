"""The columns of a poll that say what it asks."""

from typing import Any

from sqlmodel import Field

from storage.db.base import KeptStrings, KeptText, Model, strings
from storage.polls import readings as digests
from storage.polls import translations as in_languages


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
    def digests(self) -> digests.Readings:
        return digests.read(self.readings)

    @property
    def digest(self) -> str:
        """Of all that it shows now, for buttons and the record. Empty until it opens."""
        return next(iter(self.digests.shown), "")
