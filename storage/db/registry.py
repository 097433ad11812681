"""The metadata of all tables. Import it before creating or changing the schema."""

from importlib import import_module
from pkgutil import walk_packages

import storage
from storage.db.base import metadata

__all__ = ["copy_partial_index_conditions_to_postgresql", "metadata"]

# Alembic runs the migrations. `session` and the modules in `db` and `services` may import this one, so those with
# tables are named.
for _name in (
    "db.short_ids",
    "services.outages",
    "services.retention",
    "services.sent_emails",
):
    import_module(f"storage.{_name}")
for _module in walk_packages(storage.__path__, "storage."):
    if not _module.name.startswith(("storage.migrations", "storage.db.", "storage.services.", "storage.session")):
        import_module(_module.name)


def copy_partial_index_conditions_to_postgresql() -> None:
    """Copy the conditions of partial indexes from SQLite to PostgreSQL.

    If each index declared `postgresql_where`, SQLAlchemy's PostgreSQL dialect would be imported at every start.
    """
    for table in metadata.tables.values():
        for index in table.indexes:
            if (condition := index.dialect_options["sqlite"]["where"]) is not None:
                index.dialect_options["postgresql"]["where"] = condition
