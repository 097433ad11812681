"""Rate limiting of repeated log lines."""

from __future__ import annotations

import logging

from bot.app.process import make_log_rate_limit_filter


def test_repeated_line_is_logged_five_times_a_minute_and_then_counted() -> None:
    log_filter, written = make_log_rate_limit_filter(), list[str]()
    for second in range(90):
        for text in ("no room for %s", "all is well for %s"):
            if text.startswith("all") and second % 20:
                continue
            record = logging.LogRecord("web", logging.WARNING, "", 0, text, ("you",), None)
            record.created = float(second)
            if log_filter(record):
                written.append(record.getMessage())
    repeated = [line for line in written if line.startswith("no room")]
    assert repeated[:5] == ["no room for you"] * 5
    assert repeated[5] == "no room for you (55 more like this before)"
    assert len(repeated) == 10
    assert sum(line.startswith("all is well") for line in written) == 5


def test_delivery_lines_are_never_suppressed() -> None:
    log_filter = make_log_rate_limit_filter()
    for name in ("bot.jobs.runner", "storage.account.delivery_log"):
        records = (logging.LogRecord(name, logging.INFO, "", 0, "it ran", (), None) for _ in range(100))
        assert all(map(log_filter, records))
