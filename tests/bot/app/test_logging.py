"""Log lines, their formats and their rate limit."""

import asyncio
import io
import json
import logging
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from aiohttp import ClientSession, CookieJar

from bot.app.logs import LogFormatter, make_log_rate_limit_filter
from tests.support.harness import World
from tests.support.processes.program import get_free_port, start_piped_program
from tests.support.scenarios.groups import create_group


@pytest.fixture
def json_log(caplog: pytest.LogCaptureFixture) -> Iterator[io.StringIO]:
    caplog.set_level(logging.INFO, "bot")
    handler = logging.StreamHandler(stream := io.StringIO())
    handler.setFormatter(LogFormatter(as_json=True))
    logging.root.addHandler(handler)
    yield stream
    logging.root.removeHandler(handler)


def list_lines(text: str, event: str) -> list[dict[str, Any]]:
    return [line for line in map(json.loads, text.splitlines()) if line["event"] == event]


async def test_each_command_has_one_line_without_its_input(world: World, json_log: io.StringIO) -> None:
    ana, *_ = await create_group(world)
    start = json_log.tell()
    requests = [ana.make_request(line) for line in ('/poll open "Oolong?"', "/vote P-9 yes", "/oolong")]
    await asyncio.gather(*map(world.dispatch, [*requests, replace(ana.make_request(""), path="oolong")]))
    text = json_log.getvalue()[start:]
    lines = list_lines(text, "command")
    assert [(line["command"], line["outcome"]) for line in lines] == [
        ("poll open", "ok"),
        ("poll vote", "not_found"),
        ("unknown", "unknown_command"),
        ("unknown", "unknown_command"),
    ]
    assert len({line["request_id"] for line in lines}) == 4
    assert all(line["duration_ms"] > 0 for line in lines)
    assert "oolong" not in text.lower()
    assert '"ana' not in text.lower()


@pytest.mark.parametrize("as_json", [True, False])
def test_traceback_shows_no_variables_and_unknown_fields_are_left_out(as_json: bool) -> None:
    def fail(token: str) -> None:
        raise RuntimeError

    token = "".join(reversed("personal"))  # A traceback could quote a literal.
    with pytest.raises(RuntimeError) as caught:
        fail(token)
    exc_info = (caught.type, caught.value, caught.tb)
    record = logging.makeLogRecord({"msg": "failed", "levelname": "ERROR", "exc_info": exc_info, "body": token})
    line = LogFormatter(as_json=as_json).format(record)
    assert "RuntimeError" in line
    assert token not in line


@pytest.mark.slow
@pytest.mark.parametrize(("level", "has_lines"), [("DEBUG", True), ("warning", False)])
async def test_level_and_format_come_from_the_environment(tmp_path: Path, level: str, has_lines: bool) -> None:
    port = get_free_port()
    with start_piped_program(
        "run",
        folder=tmp_path,
        CONVENOR_WEB_PORT=str(port),
        CONVENOR_WEB_URL=f"http://127.0.0.1:{port}",
        CONVENOR_SECRET_KEY="x7Kq" * 12,
        CONVENOR_SMTP_URL="smtp://127.0.0.1:1",
        CONVENOR_MAIL_FROM="bot@example.org",
        CONVENOR_LOG_LEVEL=level,
        CONVENOR_LOG_FORMAT="json",
    ) as running:
        greeting = await asyncio.to_thread(next, (line for line in running.stdout if "first group" in line), "")
        link = greeting.split()[-1]
        async with ClientSession(cookie_jar=CookieJar(unsafe=True)) as session, session.get(link) as form:
            assert form.ok
        running.process.terminate()
        log = await asyncio.to_thread(running.stderr.read)
    assert [line["command"] for line in list_lines(log, "command")] == ["group create"] * has_lines
    assert link.rpartition("/")[2] not in log
    assert "apscheduler" not in log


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


def test_lines_with_an_outcome_are_never_suppressed() -> None:
    log_filter = make_log_rate_limit_filter()
    assert all(log_filter(logging.makeLogRecord({"msg": "job", "outcome": "ok"})) for _ in range(100))
