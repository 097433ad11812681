"""Each table says whether **Undo** may save its rows."""

import re

from storage.db.base import OnUndo, get_model_for_table
from storage.db.registry import metadata
from storage.db.row_changes import AUDITED_TABLES

TABLES = [table for table in metadata.tables.values() if table.info["is_ours"]]
SAVED = [table for table in TABLES if table.info["undo"] in (OnUndo.RESTORE, OnUndo.RESTORE_IF_UNCHANGED)]


def test_every_table_declares_what_undo_does_with_it() -> None:
    missing = [table.name for table in TABLES if "__undo__" not in vars(get_model_for_table(table))]
    assert not missing, "Add a line such as `__undo__ = OnUndo.RESTORE` below `__tablename__`."


def test_no_table_with_a_secret_or_an_account_is_saved() -> None:
    columns = [str(column) for table in SAVED for column in table.columns]
    assert not [name for name in columns if re.search("secret|encrypted|token|_code|account", name)]


def test_only_polls_and_memberships_are_saved_although_they_are_audited() -> None:
    """`saved_rows` examines each change to these two."""
    assert {table.name for table in SAVED} & AUDITED_TABLES.keys() == {"poll", "membership"}
