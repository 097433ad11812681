"""The columns of a poll that has a consequence."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field

from storage.db.base import KeptText, Model, moment


class Purpose(Model):
    purpose: KeptText = Field(default="", sa_column_kwargs={"server_default": ""})
    """Its consequence, by the name that a feature gave it. Empty: it has none."""
    subject: KeptText = Field(default="", index=True, sa_column_kwargs={"server_default": ""})
    """What that feature needs to carry it out, such as the key of a thing."""
    people: KeptText = Field(default="", sa_column_kwargs={"server_default": ""})
    """The numbers of the participants whom it is about, with blanks between. Of a ranking: one for each answer."""
    wording: KeptText = Field(default="", sa_column_kwargs={"server_default": ""})
    """Its question with "participant 3" for each name, as the record has it. Empty: the question names nobody."""
    needs_half: bool = Field(default=False, sa_column_kwargs={"server_default": sa.false()})
    """Half of all members must vote, however much time there is."""
    failure: KeptText = Field(default="", sa_column_kwargs={"server_default": ""})
    """Why its consequence could not be carried out, as a packed reply."""
    failed_at: datetime | None = moment(default=None, nullable=True)

    @property
    def participants(self) -> tuple[int, ...]:
        return tuple(map(int, self.people.split()))
