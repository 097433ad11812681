"""A reference is a foreign key, and an absent one is NULL."""

from typing import Any

import sqlalchemy as sa

from storage.db.registry import metadata

REFERENCE_SUFFIXES = ("_id", "_number", "participant", "_key")
WITHOUT_FOREIGN_KEY = {
    # A platform or a mail server gives these ids.
    "account.conversation_id",
    "account.platform_user_id",
    "membership.platform_role_id",
    "role_mapping.platform_role_id",
    "rotated_role.platform_role_id",
    "sent_email.message_id",
    # The subject of a notification or an event can be any entity, or several.
    "change_notice.entity_key",
    "notification.entity_key",
    "notification.short_id",
    "notified_item.entity_key",
    "sent_decision.decision_short_id",
    # Counters and positions.
    "candidate.option_number",
    "candidate.term_number",
    "meeting.newest_member_number",
    "poll.version_number",
    "short_id_counter.last_number",
    # A random value that tells one notice from the next.
    "roll_entry.replacement_key",
    "roll_entry.vacancy_key",
}
"""The columns that are named like references, but cannot have a foreign key."""


def list_references() -> list[sa.Column[Any]]:
    columns = (column for table in metadata.tables.values() if table.info["is_ours"] for column in table.c)
    return [column for column in columns if column.foreign_keys or column.name.endswith(REFERENCE_SUFFIXES)]


def test_every_reference_has_a_foreign_key() -> None:
    assert {str(column) for column in list_references() if not column.foreign_keys} == WITHOUT_FOREIGN_KEY


def test_no_reference_has_a_default_value() -> None:
    keys = (column for column in list_references() if column.foreign_keys)
    assert [str(column) for column in keys if column.default is not None or column.server_default is not None] == []


def test_foreign_keys_form_no_cycle() -> None:
    """Erasure, exports and copies work through the tables in this order."""
    earlier = set[sa.Table]()
    for table in metadata.sorted_tables:
        earlier.add(table)
        assert {key.column.table for key in table.foreign_keys} <= earlier, table.name
