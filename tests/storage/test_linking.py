"""Merging two people covers every table that refers to a person."""

from __future__ import annotations

from storage.account.merging import FORGOTTEN
from storage.db.registry import metadata
from storage.groups.tables import ACCOUNT, MEMBERSHIP


def test_every_table_that_names_a_person_is_decided_on() -> None:
    named = {
        table.name
        for table in metadata.tables.values()
        if any(key.column.table.name == "person" for key in table.foreign_keys)
    }
    assert named == {table.name for table in (ACCOUNT, MEMBERSHIP, *FORGOTTEN)}, (
        "say in storage/account/merging.py what becomes of its rows when two persons become one"
    )
