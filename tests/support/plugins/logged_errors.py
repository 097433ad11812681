"""Fail tests that log unexpected errors."""

import logging
from collections.abc import Iterator
from typing import override

import pytest


class _ErrorCollector(logging.Handler):
    def __init__(self) -> None:
        super().__init__(logging.ERROR)
        self.records: list[logging.LogRecord] = []

    @override
    def emit(self, record: logging.LogRecord) -> None:
        self.records.append(record)


@pytest.fixture(autouse=True)
def fail_on_logged_error(request: pytest.FixtureRequest) -> Iterator[None]:
    """Fail a test during which any logger, ours or a library's, logs an unexpected error.

    The engine and the scheduler log an exception and carry on, so a broken job would otherwise go unnoticed. A test
    that provokes an error names it with `@pytest.mark.logs_errors("scheduled_job_failed")`: by the record's
    `action`, or by its logger if it has none.
    """
    collector = _ErrorCollector()
    logging.root.addHandler(collector)
    yield
    logging.root.removeHandler(collector)
    expected = {name for marker in request.node.iter_markers("logs_errors") for name in marker.args}
    logged = {getattr(record, "action", record.name): record for record in collector.records}
    if unexpected := sorted(logged.keys() - expected):
        details = "\n".join(collector.format(logged[name]) for name in unexpected)
        pytest.fail(f"Unexpected logged errors: {', '.join(unexpected)}\n{details}", pytrace=False)
