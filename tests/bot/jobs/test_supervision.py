"""Tests of the supervision of background tasks."""

import pytest

from bot.jobs.supervision import start_supervised_task


@pytest.mark.logs_errors("task_failed")
async def test_failed_task_is_logged_and_restarted(caplog: pytest.LogCaptureFixture) -> None:
    outcomes = [None, KeyError("id")]

    async def work() -> None:
        if error := outcomes.pop():
            raise error

    await start_supervised_task("tea timer", work)
    assert outcomes == []
    assert "tea timer failed" in caplog.text
