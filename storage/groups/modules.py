"""The modules that a group has switched on."""

from collections.abc import Collection
from datetime import datetime
from typing import Final

import sqlalchemy as sa
from sqlalchemy.orm import Mapped

from bot.ids import ParticipantNumber
from storage import audit
from storage.audit_kinds import GroupAudit
from storage.db.session import Session
from storage.groups import groups

MODULES_CHANGED_MESSAGE_KIND: Final = "modules changed"
"""The notice that modules were switched. Its subject is "group id/audit entry number"."""


def switch_modules(
    session: Session,
    group_id: int,
    now: datetime,
    *,
    on: Collection[str] = (),
    off: Collection[str] = (),
    actor: ParticipantNumber | None = None,
) -> None:
    """Switch modules on and off by name. If that changes anything, log it and announce it in every channel.

    `actor` is the coordinator's participant number, or None if rules or an obligation need the module.
    """
    group = groups.get_group_row(session, group_id)
    before = set(group.module_names)
    after = before.union(on).difference(off)
    if after == before:
        return
    group.module_names = tuple(sorted(after))
    entry_number = audit.append_entry(
        session,
        group_id,
        GroupAudit.MODULES_CHANGED,
        now,
        actor=actor,
        facts={"on": [*sorted(after - before)], "off": [*sorted(before - after)]},
    )
    groups.broadcast_message(session, group_id, MODULES_CHANGED_MESSAGE_KIND, f"{group_id}/{entry_number}", now)


def select_records(group_column: Mapped[int], *conditions: sa.ColumnElement[bool]) -> sa.Select[int]:
    """Return a query for `Module.record_queries`: a group's rows that meet the conditions."""
    return sa.select(group_column).where(group_column == sa.bindparam("group_id"), *conditions)
