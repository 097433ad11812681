"""Databases with rows in every table, the saved data of releases, and trial migrations."""

import json
import shutil
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
import sqlalchemy as sa
from alembic import command

from adapters.console.play import run_script_line
from adapters.console.script import parse_script
from bot.addresses import WEB_PLATFORM, AccountRef
from bot.contracts.interactions import UserLocale
from bot.ids import ParticipantNumber, PersonId
from bot.ports.store import EmailQuota, TrackedEmail
from storage.account import email_changes, revocations
from storage.db.database import MIGRATIONS_DIR, Database, get_latest_schema_version
from storage.groups import mailing_lists
from storage.integrations import webhooks
from storage.members.invitations import InviteeEmail
from storage.services import outages, retention, sent_emails
from storage.services.copy import copy_database
from storage.services.database_vault import DatabaseVault
from storage.services.migrate import make_alembic_config
from tests.support.docs import new_features
from tests.support.harness import World
from tests.support.scenarios.linked_accounts import add_linked_account, request_link_code

FILLING_SCRIPT = Path(__file__).with_name("filled.play")
DATA_DIR = Path(__file__).parents[1] / "data"


async def fill_database(path: Path) -> datetime:
    """Fill a new SQLite file by playing `filled.play`, and return the time at which the history ends."""
    world = World(f"sqlite:///{path}")
    world.simulation.checks_limits = False
    await world.simulation.open()
    try:
        lines, faults = parse_script(FILLING_SCRIPT.read_text(encoding="utf-8"))
        assert not faults, faults
        for line in lines:
            step = await run_script_line(world.simulation, line)
            assert step.is_successful, f"{step.actor_name}: {step.input_line}\n{step.text}"
        for example in new_features.list_example_lines():
            await world.get_actor("ana").send(example, "#tea", expect="any")
        await _add_remaining_rows(world)
    finally:
        await world.simulation.close()
    return world.now


async def _add_remaining_rows(world: World) -> None:
    """Add the rows that no line of a script can create."""
    await add_linked_account(world, "hal", "harold")
    await request_link_code(world.get_actor("ana"))
    await world.get_actor("mia").send_dm("/account link AAAA-BBBB-CCCC", expect="refusal")
    await DatabaseVault(world.app.store, "secret").put("slack", "T1", "token")
    await world.app.store.write(lambda tx: outages.record_outage(tx, "slack:T1/", "no route", world.now, world.now))
    await world.app.store.write(
        lambda tx: mailing_lists.save_request(tx, "tea@example.org", "c0de", 1, ParticipantNumber(1), world.now)
    )
    hook = webhooks.Webhook(
        key="h00k", group_id=1, number=1, host="example.org", created_at=world.now, owner_number=ParticipantNumber(1)
    )
    await world.app.store.write(lambda tx: tx.add(hook))
    await world.app.store.write(lambda tx: webhooks.save_sent_decision(tx, hook.key, "D-1", "d1gest"))
    kept = retention.RetentionCountdown(
        person_id=PersonId(2), is_keep_requested=True, started_at=world.now, last_counted_at=world.now
    )
    await world.app.store.write(lambda tx: retention.save_countdown(tx, kept))
    reader, until = AccountRef(WEB_PLATFORM, "", "1da"), world.now + timedelta(days=30)
    letter = TrackedEmail("m4rk", reader, (), "", world.now, until)
    await world.app.store.write(lambda tx: sent_emails.save_sent_email(tx, letter))
    invitation = InviteeEmail(
        group_id=1,
        mailbox_digest="d1gest",
        message_subject="k3y",
        is_invitation=True,
        uses_reserve=False,
        queued_at=world.now,
    )
    await world.app.store.write(lambda tx: tx.add(invitation))
    answer = sent_emails.EmailResponse(key="k3y", account=reader, in_reply_to="", reply="", created_at=world.now)
    await world.app.store.write(lambda tx: sent_emails.enqueue_response(tx, answer))
    await world.app.store.write(
        lambda tx: tx.enqueue_receipt("r3ceipt", reader, UserLocale(), group_id=1, subject="", body="", now=world.now)
    )
    await world.app.store.write(
        lambda tx: sent_emails.spend_email_quota(tx, EmailQuota.REQUESTED_LINKS, world.now, 1, PersonId(1))
    )
    await world.app.store.write(lambda tx: email_changes.add_email_change(tx, "ch4nge", reader, world.now))
    await world.app.store.write(lambda tx: revocations.revoke_account_links_and_sessions(tx, reader, world.now))


def load_filled_file(path: Path, url: str) -> Database:
    """Copy a file from `fill_database` into an empty database of either kind."""
    database = Database(url)
    if database.path is None:
        copy_database(Database(f"sqlite:///{path}"), database, lambda done, total: None)
    else:
        shutil.copyfile(path, database.path)
    return database


# The data of releases


def load_saved_database(database: Database, folder: Path) -> None:
    """Give an empty database the schema and the rows of a release, without using today's models."""
    tables = json.loads((folder / "database.json").read_bytes())
    _, (version,) = tables.pop("alembic_version")
    with database.begin_schema_change() as connection:
        command.upgrade(make_alembic_config(connection), version)
        for table, _ in sa.inspect(connection).get_sorted_table_and_fkc_names():
            if table and table in tables:
                _insert_rows(connection, table, *tables[table])


def _insert_rows(connection: sa.Connection, table: str, columns: list[str], *rows: list[Any]) -> None:
    """Insert values as SQLite stored them. PostgreSQL reads each text as the type of its column."""
    is_sqlite = connection.dialect.name == "sqlite"
    names = ", ".join(f'"{column}"' for column in columns)
    marks = ", ".join(["?" if is_sqlite else "%s"] * len(columns))
    values = [tuple(value if is_sqlite or value is None else str(value) for value in row) for row in rows]
    connection.exec_driver_sql(f'INSERT INTO "{table}" ({names}) VALUES ({marks})', values)
    if not is_sqlite and "id" in columns and isinstance(rows[0][columns.index("id")], int):
        sequence = f"""pg_get_serial_sequence('"{table}"', 'id')"""
        connection.exec_driver_sql(f'SELECT setval({sequence}, max(id)) FROM "{table}"')


# Trial migrations

TRIAL_UPGRADE = """
    op.add_column("group", sa.Column("motto", sa.String(), server_default="More tea", nullable=False))
    op.execute('''UPDATE "group" SET description = 'About ' || name''')
    # To change a column's type, SQLite rebuilds its table. These are audited, secret or referred to by most others.
    for name in ("person.name", "poll.text", "ballot.choice", "poll_secret.secret", "secret_ballot.encrypted_choice"):
        table, column = name.split(".")
        with op.batch_alter_table(table) as batch:
            batch.alter_column(column, type_=sa.Text())
"""
_MIGRATION = """
import sqlalchemy as sa
from alembic import op

revision = "{number}"
down_revision = "{previous}"

def upgrade():{upgrade}
"""


def copy_migrations(folder: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Use a copy of the migrations for the rest of the test, and return its directory."""
    copy = shutil.copytree(MIGRATIONS_DIR.parent, folder / "migrations") / MIGRATIONS_DIR.name
    for module in ("storage.db.database", "storage.services.migrate", "storage.migrations.__main__"):
        monkeypatch.setattr(f"{module}.MIGRATIONS_DIR", copy)
    return copy


def add_migration(folder: Path, monkeypatch: pytest.MonkeyPatch, upgrade: str = TRIAL_UPGRADE) -> None:
    """Add a migration with this body after the newest, for the rest of the test."""
    previous = get_latest_schema_version()
    number = f"{int(previous) + 1:04}"
    file = copy_migrations(folder, monkeypatch) / f"{number}_trial.py"
    file.write_text(_MIGRATION.format(number=number, previous=previous, upgrade=upgrade))


# Comparing databases


def read_rows(database: Database) -> dict[str, list[dict[str, Any]]]:
    """Return all rows of all tables."""
    with database.engine.connect() as connection:
        return {
            name: sorted(map(dict, connection.exec_driver_sql(f'SELECT * FROM "{name}"').mappings()), key=repr)
            for name in sa.inspect(connection).get_table_names()
        }


def read_schema(database: Database) -> set[str]:
    """Describe each column, constraint, index and option of a table."""
    with database.engine.connect() as connection:
        inspector = sa.inspect(connection)
        parts = [f"{table}: {key}" for (_, table), key in inspector.get_multi_pk_constraint().items()]
        for tables in (
            inspector.get_multi_columns(),
            inspector.get_multi_foreign_keys(),
            inspector.get_multi_unique_constraints(),
            inspector.get_multi_check_constraints(),
            {} if database.is_sqlite else inspector.get_multi_indexes(),
        ):
            parts += [f"{table}: {part}" for (_, table), found in tables.items() for part in found]
        if database.is_sqlite:
            made = sa.text("SELECT type, name, sql FROM sqlite_master WHERE sql IS NOT NULL")
            for kind, name, sql in connection.execute(made):
                if kind != "table":
                    parts.append(sql)
                else:
                    parts += [f"{name}: {word}" for word in ("AUTOINCREMENT", "WITHOUT ROWID") if word in sql]
        else:
            parts += connection.scalars(
                sa.text("SELECT relname FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r'")
            )
    return set(parts)
