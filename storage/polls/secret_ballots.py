"""Secret ballots: who voted and what was voted, kept apart, linked by a key that is destroyed.

While the poll is open, a vote is kept under a tag that only the poll's secret can compute from the seat. So
it can be changed. Rows carry no moment, and their keys give no order. When the poll ends, the secret and all
votes are deleted. What is left is who took part, and the result. If rankings end in a tie, we also keep how
often each was cast (`storage.polls.ties`).

A PostgreSQL server writes a log of every change, which is kept for longer. So each vote is encrypted with the secret,
and the secret lies in a table without a log (UNLOGGED). What the log has can be read by nobody once the secret is gone.
A crash of the server empties that table, and storage/polls/secret_keys.py puts its content back.
"""

import base64
import hmac
from collections.abc import Iterator
from hashlib import sha256
from itertools import islice

import sqlalchemy as sa
from sqlmodel import Field

from bot.auth import AuthLevel
from bot.refusals import Refusal, Why
from bot.text import Text
from storage.db.base import KeptText, Model, table
from storage.db.prepared import Prepared, Statement, delete, insert, insert_absent, upsert
from storage.db.query import one, rows, writes
from storage.db.transaction import Transaction
from storage.polls.ballots import TURNOUT, TurnoutRow
from storage.polls.polls import POLL
from storage.polls.rolls import ROLL


class PollSecretRow(Model, table=True):
    """The secret of an open secret poll, from which tags are computed, and with which votes are encrypted."""

    __tablename__ = "poll_secret"

    poll_id: int = Field(foreign_key="poll.id", primary_key=True)
    secret: KeptText


class SecretBallotRow(Model, table=True):
    """An encrypted vote, under a tag that does not tell whose it is."""

    __tablename__ = "secret_ballot"
    __table_args__ = ({"sqlite_with_rowid": False},)

    poll_id: int = Field(foreign_key="poll.id", primary_key=True)
    tag: KeptText = Field(primary_key=True)
    choice: KeptText


SECRET = table(PollSecretRow)
SECRET_BALLOT = table(SecretBallotRow)
LENGTH = 160
"""Characters to which each vote is filled up, so that its length tells nothing. No choice is longer."""
NONCE = 12
CHUNK = 500
"""Ballots that are looked up at once; a bound on memory, and below every limit on bound values."""


@sa.event.listens_for(SECRET, "after_create")
def _without_log(_table: sa.Table, connection: sa.Connection, **_options: object) -> None:
    if connection.dialect.name == "postgresql":
        connection.execute(sa.text(f"ALTER TABLE {SECRET.name} SET UNLOGGED"))


_poll = sa.bindparam("poll", type_=sa.Integer)
_tag = sa.bindparam("tag", type_=sa.String)
_names = [f"tag{number}" for number in range(CHUNK)]

_KEEP_SECRET = insert(PollSecretRow, "poll_id", "secret")
_SECRET_OF = Prepared(sa.select(SECRET.c.secret).where(SECRET.c.poll_id == _poll), str)
_FILE = upsert(SecretBallotRow, ("poll_id", "tag"), "choice")
_TURN_OUT = insert_absent(TurnoutRow, "poll_id", "seat_id", "is_final", on=("poll_id", "seat_id"))
_TAKE_OUT, _EMPTY_BOX = delete(SECRET_BALLOT, "poll_id", "tag"), delete(SECRET_BALLOT, "poll_id")
_STAY_AWAY, _EMPTY_TURNOUT = delete(TURNOUT, "poll_id", "seat_id"), delete(TURNOUT, "poll_id")
_FORGET_SECRET = delete(SECRET, "poll_id")
_CHOICE = Prepared(
    sa.select(SECRET_BALLOT.c.choice).where(SECRET_BALLOT.c.poll_id == _poll, SECRET_BALLOT.c.tag == _tag),
    str,
)
_VOTERS = Prepared(
    sa.select(TURNOUT.c.seat_id, ROLL.c.stakeholder)
    .join_from(TURNOUT, ROLL, (ROLL.c.poll_id == TURNOUT.c.poll_id) & (ROLL.c.seat_id == TURNOUT.c.seat_id))
    .where(TURNOUT.c.poll_id == _poll)
    .order_by(TURNOUT.c.seat_id)
)
_CHOICES = Prepared(
    sa.select(SECRET_BALLOT.c.tag, SECRET_BALLOT.c.choice).where(
        SECRET_BALLOT.c.poll_id == _poll,
        SECRET_BALLOT.c.tag.in_([sa.bindparam(name, type_=sa.String) for name in _names]),
    )
)


def tag(secret: str, seat_id: int) -> str:
    """Under which tag a seat's ballot is filed: nobody can tell the seat from it without the secret."""
    return hmac.digest(secret.encode(), f"tag|{seat_id}".encode(), "sha256").hex()


class Cipher:
    """AES-GCM with a key from the poll's secret. A vote that is moved to another tag cannot be read."""

    def __init__(self, secret: str) -> None:
        from cryptography.hazmat.primitives.ciphers.aead import AESGCM  # It takes long to load.

        self._cipher = AESGCM(sha256(f"choice|{secret}".encode()).digest())

    def sealed(self, choice: str, tag: str, once: str) -> str:
        """`once` is never used again."""
        nonce = sha256(once.encode()).digest()[:NONCE]
        return base64.b64encode(
            nonce + self._cipher.encrypt(nonce, choice.ljust(LENGTH).encode(), tag.encode())
        ).decode()

    def opened(self, sealed: str, tag: str) -> str:
        raw = base64.b64decode(sealed)
        return self._cipher.decrypt(raw[:NONCE], raw[NONCE:], tag.encode()).decode().rstrip()


def keep_secret(tx: Transaction, poll_id: int, secret: str) -> None:
    tx.changes_secrets = True
    tx.write(_KEEP_SECRET, poll_id=poll_id, secret=secret)


def secret_of(tx: Transaction, poll_id: int) -> str | None:
    """The poll's secret; None when the poll is not secret, has not begun or has ended."""
    return tx.row(_SECRET_OF, poll=poll_id)


def cast(
    tx: Transaction, poll_id: int, seat_id: int, choice: str, once: str, *, is_final: bool = False
) -> None:
    """Store the seat's ballot. `once` is a new key. The caller checks that there is no final ballot yet."""
    secret = _secret(tx, poll_id)
    filed = tag(secret, seat_id)
    tx.write(_TURN_OUT, poll_id=poll_id, seat_id=seat_id, is_final=is_final)
    tx.write(_FILE, poll_id=poll_id, tag=filed, choice=Cipher(secret).sealed(choice, filed, once))


def remove(tx: Transaction, poll_id: int, seat_id: int) -> None:
    """The seat has no ballot any more, and took no part."""
    secret = _secret(tx, poll_id)
    tx.write(_STAY_AWAY, poll_id=poll_id, seat_id=seat_id)
    tx.write(_TAKE_OUT, poll_id=poll_id, tag=tag(secret, seat_id))


def move(tx: Transaction, poll_id: int, old_seat_id: int, new_seat_id: int, once: str) -> None:
    """Move a ballot to another seat. If that seat has a final ballot, the moved one is discarded."""
    choice, was_final = _decrypt(tx, poll_id, old_seat_id), is_final(tx, poll_id, old_seat_id)
    remove(tx, poll_id, old_seat_id)
    if not is_final(tx, poll_id, new_seat_id):
        remove(tx, poll_id, new_seat_id)
        cast(tx, poll_id, new_seat_id, choice, once, is_final=was_final)


@writes
def set_final(group: int, seat: int) -> Statement:
    """Make the seat's ballots in open polls final, because the seat passes to another person."""
    is_open = sa.select(POLL.c.id).where(POLL.c.group_id == group, POLL.c.ended_at.is_(None))
    return (
        sa.update(TURNOUT)
        .where(TURNOUT.c.poll_id.in_(is_open), TURNOUT.c.seat_id == seat)
        .values(is_final=sa.true())
    )


@one(bool)
def is_final(poll_id: int, seat_id: int) -> Statement:
    """Return whether the seat has a ballot that nobody can read or change."""
    return sa.select(
        sa.exists().where(TURNOUT.c.poll_id == poll_id, TURNOUT.c.seat_id == seat_id, TURNOUT.c.is_final)
    )


def read_own_choice(tx: Transaction, poll_id: int, seat_id: int, auth: AuthLevel) -> str:
    """Return a voter's own choice. This is the only way to read a single secret ballot.

    It is empty without a ballot, after the close, for a final ballot, and below `AuthLevel.REPORTED_SESSION`.
    """
    return (
        ""
        if auth < AuthLevel.REPORTED_SESSION or is_final(tx, poll_id, seat_id)
        else _decrypt(tx, poll_id, seat_id)
    )


def _decrypt(tx: Transaction, poll_id: int, seat_id: int) -> str:
    secret = secret_of(tx, poll_id)
    if secret is None:
        return ""
    filed = tag(secret, seat_id)
    sealed = tx.row(_CHOICE, poll=poll_id, tag=filed)
    return Cipher(secret).opened(sealed, filed) if sealed else ""


def all_choices(tx: Transaction, poll_id: int) -> Iterator[tuple[str, str]]:
    """(stakeholder group, choice) of every ballot: only for the count at the end.

    A chunk of the roll at a time is in memory. Raises RuntimeError when somebody took part whose
    ballot is not there: then nothing may be published.
    """
    secret = _secret(tx, poll_id)
    cipher = Cipher(secret)
    voters = tx.stream(_VOTERS, poll=poll_id)
    while chunk := list(islice(voters, CHUNK)):
        tags = [tag(secret, seat_id) for seat_id, _ in chunk]
        bound = dict(zip(_names, tags, strict=False))
        bound.update(dict.fromkeys(_names[len(tags) :], ""))
        choices = dict(tx.stream(_CHOICES, poll=poll_id, **bound))
        for (_, stakeholder), filed in zip(chunk, tags, strict=True):
            if filed not in choices:
                raise RuntimeError("a secret ballot is missing")
            yield stakeholder, cipher.opened(choices[filed], filed)


def empty(tx: Transaction, poll_id: int) -> None:
    """Everybody has to vote anew: the ballots asked another question."""
    tx.write(_EMPTY_BOX, poll_id=poll_id)
    tx.write(_EMPTY_TURNOUT, poll_id=poll_id)


def renew(tx: Transaction, poll_id: int, secret: str) -> None:
    """Everybody has to vote anew, under another secret: votes were lost, or the old secret was."""
    empty(tx, poll_id)
    tx.write(_FORGET_SECRET, poll_id=poll_id)
    keep_secret(tx, poll_id, secret)


def destroy(tx: Transaction, poll_id: int) -> None:
    """Deletes the secret and the ballots, also from the files. Who took part stays known; what they voted is gone."""
    tx.changes_secrets = True
    tx.write(_EMPTY_BOX, poll_id=poll_id)
    tx.write(_FORGET_SECRET, poll_id=poll_id)


def _secret(tx: Transaction, poll_id: int) -> str:
    """Raises Refusal while it is lost: soon it is put back, or everybody is asked to vote again (`lost`)."""
    secret = secret_of(tx, poll_id)
    if secret is None:
        raise Refusal(
            Text("This secret ballot cannot take votes right now. Try again in a minute."), Why.BUSY
        )
    return secret


@rows(str)
def lost() -> Statement:
    """The keys of open secret polls that have no secret any more."""
    is_open = POLL.c.state == sa.literal("open"), POLL.c.visibility == sa.literal("secret")
    return sa.select(POLL.c.key).where(*is_open, ~sa.exists().where(SECRET.c.poll_id == POLL.c.id))
