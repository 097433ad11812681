"""The glossary: terms that a group has defined for itself."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field, col, delete, func, select

from bot.i18n import Text
from storage.db.base import Model, ReadModel, StoredText, datetime_column, personal_column, table
from storage.db.normalize import normalize_name
from storage.db.session import Session
from storage.members.memberships import name_column


class WordBase(Model):
    """The columns of a glossary entry. Its texts belong to the group, and stay when the author is erased."""

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    folded: StoredText = Field(primary_key=True)
    key: StoredText = Field(unique=True)
    word: StoredText
    meaning: StoredText
    author: int = personal_column(Text("words that you explained"), kept=True)
    """The participant who wrote the current meaning."""
    at: datetime = datetime_column()


class WordRow(WordBase, table=True):
    """A term and its meaning."""

    __tablename__ = "glossary_entry"


class Word(WordBase, ReadModel):
    """A glossary entry with its author's name."""

    name: str


WORD = table(WordRow)
_WORDS = sa.select(WORD, name_column(WORD.c.group_id, WORD.c.author).label("author_name"))


def as_sought(word: str) -> str:
    """Normalize a term for comparison, so that "EPDP?" finds "epdp"."""
    return normalize_name(word).strip("?!.,:;¿¡？！。\"'“”«» ")


def keep(
    session: Session, group_id: int, key: str, word: str, meaning: str, author: int, at: datetime
) -> None:
    """Add a term, or replace its meaning. The caller must hold the group's lock."""
    session.merge(
        WordRow(
            group_id=group_id,
            folded=as_sought(word),
            key=key,
            word=word,
            meaning=meaning,
            author=author,
            at=at,
        )
    )


def remove(session: Session, key: str) -> None:
    """Delete a glossary entry."""
    session.exec(delete(WordRow).where(col(WordRow.key) == key))


def by_key(session: Session, group_id: int, key: str) -> Word | None:
    """Return the group's entry with this key."""
    row = session.exec(_WORDS.where(WORD.c.group_id == group_id, WORD.c.key == key)).first()
    return Word.model_validate(row) if row else None


def find(session: Session, group_id: int, typed: str) -> Word | None:
    """Return the group's entry for a term, ignoring case and surrounding punctuation."""
    row = session.exec(_WORDS.where(WORD.c.group_id == group_id, WORD.c.folded == as_sought(typed))).first()
    return Word.model_validate(row) if row else None


def of_group(session: Session, group_id: int, since: datetime) -> list[Word]:
    """List the entries written at or after a given time, alphabetically."""
    query = _WORDS.where(WORD.c.group_id == group_id, WORD.c.at >= since).order_by(WORD.c.folded)
    return [Word.model_validate(row) for row in session.exec(query).all()]


def count(session: Session, group_id: int) -> int:
    """Count a group's entries."""
    return session.exec(select(func.count()).where(WordRow.group_id == group_id)).one()


def any_word(session: Session, group_id: int, since: datetime) -> bool:
    """Return whether the group has an entry written at or after a given time."""
    query = select(WordRow.key).where(WordRow.group_id == group_id, WordRow.at >= since)
    return session.exec(query.limit(1)).first() is not None
