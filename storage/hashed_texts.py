"""Stored texts of optional modules whose hashes are facts in the audit log. The verifier compares them too."""

from collections.abc import Callable, Iterable
from typing import Final

import sqlalchemy as sa

from bot.i18n import Text

HASHED_TEXT_CHECKS: Final[list[Callable[[sa.Connection, int], Iterable[Text | None]]]] = []
"""`(connection, group_id)`: for each text of a group, None if it matches its intact log, or else the difference.

The list is complete once `storage.db.registry` has been imported.
"""
