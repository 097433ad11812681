"""Merging two people covers every table that refers to a person."""

from storage.db.base import get_table
from storage.db.registry import metadata
from storage.groups.tables import Account, Membership
from storage.services.merging import PER_PERSON_TABLES


def test_merging_handles_every_table_that_references_a_person() -> None:
    named = {
        table.name
        for table in metadata.tables.values()
        if any(key.column.table.name == "person" for key in table.foreign_keys)
    }
    assert named == {table.name for table in (get_table(Account), get_table(Membership), *PER_PERSON_TABLES)}, (
        "say in storage/services/merging.py what becomes of its rows when two persons become one"
    )
