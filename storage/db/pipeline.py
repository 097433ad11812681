"""PostgreSQL's pipeline mode, which lets several statements share one round trip.

A statement with the execution option `pipelined` is sent without waiting for its result. The next ordinary statement
waits for all results, and raises the first error among them. The server runs statements in the order in which they
were sent, so a query still sees every earlier change. See `storage.db.session.Session.send`.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import ExitStack, suppress
from functools import partial
from typing import Any

import sqlalchemy as sa

PIPELINED = {"pipelined": True}
"""The execution options of a statement whose result is not needed."""


class StatementPipeline:
    """The statements in flight on one psycopg connection, whose engine must be prepared with `enable_pipelines`."""

    def __init__(self, connection: sa.Connection) -> None:
        self._driver: Any = connection.connection.driver_connection
        self._block: ExitStack | None = None
        connection.execution_options(statement_pipeline=self)

    def run(self, execute: Callable[[], object], *, wait: bool) -> None:
        """Send a statement by calling `execute`. With `wait`, wait for it and for all earlier statements."""
        if not wait and self._block is None:
            block = ExitStack()
            block.enter_context(self._driver.pipeline())
            self._block = block
        try:
            execute()
        except BaseException:
            self.discard()
            raise
        if wait:
            self._wait()

    def discard(self) -> None:
        """Leave pipeline mode and ignore the outstanding results. The caller must then roll back."""
        import psycopg

        with suppress(psycopg.Error):
            self._wait()

    def _wait(self) -> None:
        block = self._block
        self._block = None
        if block is not None:
            block.close()


def enable_pipelines(engine: sa.Engine) -> None:
    """Make a PostgreSQL engine execute statements through the `StatementPipeline` of their connection, if any."""

    @sa.event.listens_for(engine, "do_execute")
    def execute(cursor: Any, sql: str, parameters: Any, context: Any) -> bool:
        # Plain SQL, such as BEGIN and COMMIT, has no plan that would be worth preparing.
        prepare = None if context.compiled else False
        return _run_statement(context, partial(cursor.execute, sql, parameters, prepare=prepare))

    @sa.event.listens_for(engine, "do_executemany")
    def execute_many(cursor: Any, sql: str, parameters: Any, context: Any) -> bool:
        return _run_statement(context, partial(cursor.executemany, sql, parameters))


def _run_statement(context: Any, execute: Callable[[], object]) -> bool:
    """Run a statement and return True, or return False to leave it to SQLAlchemy."""
    pipeline = context.execution_options.get("statement_pipeline")
    if pipeline is not None:
        pipeline.run(execute, wait=not context.execution_options.get("pipelined"))
    return pipeline is not None
