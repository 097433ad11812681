"""The words that a group has explained for itself."""

from datetime import datetime

import sqlalchemy as sa
from sqlmodel import Field

from bot.text import Text
from storage.db.base import KeptText, Model, moment, personal, table
from storage.db.normalize import folded
from storage.db.prepared import Statement, upsert
from storage.db.query import one, row, rows, writes
from storage.db.transaction import Transaction
from storage.groups.seats import named


class WordBase(Model):
    """Word and meaning are the group's, as the question of a poll is."""

    group_id: int = Field(foreign_key="group.id", primary_key=True)
    folded: KeptText = Field(primary_key=True)
    key: KeptText = Field(unique=True)
    word: KeptText
    meaning: KeptText
    author: int = personal(Text("words that you explained"), kept=True)
    """Who wrote the meaning as it is now."""
    at: datetime = moment()


class WordRow(WordBase, table=True):
    __tablename__ = "glossary_word"


class Word(WordBase):
    name: str
    """Of the author."""


WORD = table(WordRow)
_WORDS = sa.select(WORD, named(WORD.c.group_id, WORD.c.author).label("name"))
_KEEP = upsert(WordRow, ("group_id", "folded"), "key", "word", "meaning", "author", "at")


def as_sought(word: str) -> str:
    """A word as it is compared: "EPDP?" finds "epdp"."""
    return folded(word).strip("?!.,:;¿¡？！。\"'“”«» ")


def keep(
    tx: Transaction, group_id: int, key: str, word: str, meaning: str, author: int, at: datetime
) -> None:
    """Adds a word, or gives it another meaning."""
    values = {"key": key, "word": word, "meaning": meaning, "author": author, "at": at}
    tx.write(_KEEP, group_id=group_id, folded=as_sought(word), **values)


@writes
def remove(key: str) -> Statement:
    return sa.delete(WORD).where(WORD.c.key == key)


@row(Word)
def by_key(group_id: int, key: str) -> Statement:
    return _WORDS.where(WORD.c.group_id == group_id, WORD.c.key == key)


def find(tx: Transaction, group_id: int, typed: str) -> Word | None:
    return _by_word(tx, group_id, as_sought(typed))


@row(Word)
def _by_word(group_id: int, sought: str) -> Statement:
    return _WORDS.where(WORD.c.group_id == group_id, WORD.c.folded == sought)


@rows(Word)
def of_group(group_id: int, since: datetime) -> Statement:
    """What was written `since` then, from A to Z."""
    return _WORDS.where(WORD.c.group_id == group_id, WORD.c.at >= since).order_by(WORD.c.folded)


@one(int)
def count(group_id: int) -> Statement:
    return sa.select(sa.func.count()).select_from(WORD).where(WORD.c.group_id == group_id)


@row(str)
def any_word(group_id: int, since: datetime) -> Statement:
    return sa.select(WORD.c.key).where(WORD.c.group_id == group_id, WORD.c.at >= since).limit(1)
