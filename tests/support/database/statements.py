"""Recording of the SQL statements that the application sends."""

from collections.abc import Iterator
from contextlib import contextmanager

import pytest
import sqlalchemy as sa

_EVENTS = ("do_execute", "do_executemany")


@contextmanager
def record_statements() -> Iterator[list[str]]:
    """Yield a list that receives the SQL of each statement in the block. One with many parameter sets counts once."""
    statements: list[str] = []

    def record(cursor: object, sql: str, *_: object) -> None:
        statements.append(sql)

    # These are events of the dialect, which also reach the connections that are already open.
    for event in _EVENTS:
        sa.event.listen(sa.Engine, event, record)
    try:
        with pytest.MonkeyPatch.context() as patch:
            patch.delenv("CONVENOR_CHECK_WAKE_UPS", raising=False)  # Its statements would be counted.
            yield statements
    finally:
        for event in _EVENTS:
            sa.event.remove(sa.Engine, event, record)
