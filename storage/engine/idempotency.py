"""Stored replies, which make requests idempotent, and the drafts behind open forms."""

import json
from datetime import datetime, timedelta

import sqlalchemy as sa
from sqlmodel import Field, col, delete, update

from bot.i18n import Text
from bot.ports import Draft
from storage.db.base import Model, StoredText, datetime_column, personal_column, table
from storage.db.session import Session
from storage.db.upsert import upsert

DRAFTS_LIVE = timedelta(hours=24)
DONE_LIVES = timedelta(days=7)
"""How long a repeated request is recognised. Platforms redeliver within minutes; a week covers a long downtime."""
WORDS_LIVE = timedelta(hours=1)
"""How long the reply itself is kept. It may contain names and votes."""


class RequestRow(Model, table=True):
    """A request that changed something, and must not be executed again."""

    __tablename__ = "handled_request"

    id: StoredText = Field(primary_key=True)
    at: datetime = datetime_column(index=True)
    answer: StoredText
    """The packed reply. Empty once it has expired."""


class DraftRow(Model, table=True):
    """What was typed before a form was opened. Only `account` may continue it."""

    __tablename__ = "draft"

    key: str = Field(primary_key=True)
    account: str = personal_column(Text("forms that you have not sent, and how to undo your last steps"))
    path: str
    given: str
    """The arguments, as a JSON object."""
    at: datetime = datetime_column(index=True)


REQUEST, DRAFT = table(RequestRow), table(DraftRow)

# Every command runs these statements, so they are built once.
_INSERT_REQUEST = sa.insert(REQUEST)
_RECALL = sa.select(REQUEST.c.answer).where(REQUEST.c.id == sa.bindparam("request"))
ANSWER = _RECALL.scalar_subquery()
"""The stored reply to the request with the id `:request`, as a column of another query."""


def recall(session: Session, request_id: str) -> str | None:
    """Return the stored reply to a request, which may be earlier in the same batch.

    Returns:
        None if the request is new, and an empty string if it was executed but its reply has expired.
    """
    known: dict[str, str | None] = session.shared.setdefault(recall, {})
    return known[request_id] if request_id in known else session.scalar(_RECALL, {"request": request_id})


def looked_up(session: Session, request_id: str, answer: str | None) -> None:
    """Cache what another query has read through `STORED_REPLY`, which saves `find_stored_reply` a statement."""
    session.shared.setdefault(recall, {}).setdefault(request_id, answer)


def remember(session: Session, request_id: str, at: datetime, answer: str) -> None:
    """Store the reply to a request at the end of the batch."""
    session.shared.setdefault(recall, {})[request_id] = answer
    session.defer(_INSERT_REQUEST, {"id": request_id, "created_at": at, "reply": answer})


def keep_draft(session: Session, key: str, draft: Draft, at: datetime) -> None:
    """Store a draft at the end of the batch, replacing any with the same key."""
    arguments = json.dumps(dict(draft.given), ensure_ascii=False)
    session.defer(
        upsert(session, DraftRow),
        {"key": key, "account": draft.account, "path": draft.path, "arguments": arguments, "created_at": at},
    )


def draft(session: Session, key: str, account: str, at: datetime) -> Draft | None:
    """Return a draft, or None if it has expired or belongs to another account."""
    if session.writes:
        session.write_deferred()
    row = session.get(DraftRow, key, populate_existing=True)
    if row is None or row.account != account or row.at <= at - DRAFTS_LIVE:
        return None
    return Draft(row.account, row.path, json.loads(row.given), row.at)


def forget_words(session: Session, since: datetime, before: datetime) -> None:
    """Clear the stored replies to the requests of a time range."""
    in_range = col(RequestRow.at) >= since, col(RequestRow.at) < before
    session.exec(update(RequestRow).where(*in_range, col(RequestRow.answer) != "").values(reply=""))


def forget(session: Session, at: datetime, since: datetime) -> None:
    """Purge expired replies, requests and drafts. `since` is the time of the previous purge."""
    forget_words(session, since - WORDS_LIVE, at - WORDS_LIVE)
    session.exec(delete(RequestRow).where(col(RequestRow.at) < at - DONE_LIVES))
    session.exec(delete(DraftRow).where(col(DraftRow.at) < at - DRAFTS_LIVE))
