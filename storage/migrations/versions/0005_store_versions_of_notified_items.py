"""Store the version of each notified item, instead of a hash of its wording.

Only the features know an item's version. So this marks what is unknown, and schedules each person's planner, which
takes the current one. An item whose announcement was waiting keeps its hash, which matches no version.

Version 0005, after 0004.
"""

from __future__ import annotations

import re
from datetime import datetime

import sqlalchemy as sa
from alembic import op

revision = "0005"
down_revision = "0004"
branch_labels = None
depends_on = None

_HASH = "[0-9a-f]{16}"
_KEYS_BY_PLACEHOLDER = {"{channel}": "delivery failure", "{reason}": "removed", "{group}": "declined"}
"""An item without buttons had its English template as its key."""
_ITEMS = sa.table(
    "notified_item",
    *map(sa.column, ("person_id", "entity_key", "version")),
    sa.column("notified_at", sa.DateTime(timezone=True)),
)
_JOBS = sa.table(
    "job",
    *map(sa.column, ("kind", "subject", "priority")),
    *(sa.column(name, sa.DateTime(timezone=True)) for name in ("due_at", "available_at")),
)


def upgrade() -> None:
    op.execute("ALTER TABLE notified_item RENAME COLUMN text_hash TO version")
    connection = op.get_bind()
    held = "SELECT person_id, entity_key FROM notification WHERE state = 'held' AND kind IN ('new', 'result')"
    waiting = {(person_id, key) for person_id, key in connection.execute(sa.text(held))}
    # A queued message finds its items by key, so one whose key changes has to be planned again.
    queued = connection.execute(sa.text("SELECT person_id, entity_key FROM notification WHERE state = 'queued'"))
    waiting |= {(person_id, key) for person_id, key in queued if _convert_key(key) != key}
    waiting_stems = {(person_id, _convert_key(key)) for person_id, key in waiting}
    rows = connection.execute(sa.select(_ITEMS)).all()
    person_ids = {row.person_id for row in rows if (row.person_id, row.entity_key) in waiting}
    for index, (person_id, key, version, _) in enumerate(rows):
        stem = _convert_key(key)
        if stem != key and (person_id, stem) not in waiting_stems:
            new_key = f"{stem} ?{index}"
        elif stem == key and re.fullmatch(_HASH, version) and (person_id, key) not in waiting:
            new_key = key
        else:
            continue
        update = _ITEMS.update().where(_ITEMS.c.person_id == person_id, _ITEMS.c.entity_key == key)
        connection.execute(update.values(entity_key=new_key, version="?"))
        person_ids.add(person_id)
    if person_ids:
        # They come before all other jobs, whose changes would otherwise be taken for old news.
        due_at = max(row.notified_at for row in rows) - datetime.resolution
        job = {"kind": "notification plan", "due_at": due_at, "available_at": due_at, "priority": 0}
        op.bulk_insert(_JOBS, [{**job, "subject": str(person_id)} for person_id in sorted(person_ids)])


def _convert_key(key: str) -> str:
    """Return an item's own key, without the hash that set it apart from another item with the same one."""
    for placeholder, converted in _KEYS_BY_PLACEHOLDER.items():
        if placeholder in key:
            return converted
    if key.startswith("seats "):  # This hash is of a limit.
        return key
    stem = re.sub(f" {_HASH}$", "", key)
    return "facilitator" if stem == "elections" else stem
