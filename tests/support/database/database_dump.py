"""Read every cell of the database, to check what is stored and what is not."""

from functools import cache
from typing import Any

import sqlalchemy as sa

from bot.frozen import frozen
from storage.db.registry import metadata
from storage.session import UnitOfWork
from tests.support.harness import World


@frozen
class Cell:
    """One value in the database, with its table, column and row."""

    table: str
    column: str
    row: dict[str, Any]
    value: Any


@cache
def _make_select(table: sa.Table) -> Any:
    return sa.select(table)


def dump_cells(tx: UnitOfWork) -> list[Cell]:
    """Return every cell of every table."""
    cells: list[Cell] = []
    for table in metadata.tables.values():
        names = [column.name for column in table.columns]
        for values in list(tx.exec(_make_select(table))):
            row = dict(zip(names, values, strict=True))
            cells += [Cell(table.name, name, row, value) for name, value in row.items()]
    return cells


def list_columns_containing(cells: list[Cell], text: str) -> set[tuple[str, str]]:
    """Return the (table, column) pairs in which a lower-case text occurs, ignoring the cells' case."""
    return {(cell.table, cell.column) for cell in cells if text in str(cell.value).casefold()}


async def dump_database(world: World) -> list[Cell]:
    """Return every cell of a world's database."""
    return await world.read_db(dump_cells)
