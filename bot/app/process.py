"""The process: its output, its log, its folder and its signals."""

from __future__ import annotations

import os
import signal
import sys
from collections.abc import Callable, Coroutine
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import logging


DELIVERY_LOGGERS = ("bot.jobs", "storage.account.delivery_log")
"""The loggers whose INFO lines record timers, notifications and messages."""


class Ended(Exception):
    """A signal asked us to end."""

    def __init__(self, number: int) -> None:
        self.number = number


class Unwritable(Exception):
    """The output cannot be written. `str()` says why."""


def settle_streams() -> None:
    """Writes UTF-8 in each locale. Replaces closed streams."""
    from io import TextIOWrapper

    void = Path(os.devnull)
    sys.stdin = sys.stdin or void.open(encoding="utf-8")
    sys.stdout = sys.stdout or void.open("w", encoding="utf-8")
    sys.stderr = sys.stderr or void.open("w", encoding="utf-8")
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors="backslashreplace")


def write(text: str) -> None:
    """Writes at once, since other programs may read along. Raises BrokenPipeError, Unwritable."""
    try:
        sys.stdout.write(text)
        sys.stdout.flush()
    except BrokenPipeError:
        raise
    except OSError as fault:
        raise Unwritable(f"The output cannot be written: {fault.strerror}.") from fault


def give_up_output() -> None:
    """Nobody reads our output any more. Throws the rest away."""
    os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())


def language() -> str:
    """The language that the terminal is set to."""
    variables = ("LC_ALL", "LC_MESSAGES", "LANG")
    written = next((value for name in variables if (value := os.environ.get(name))), "")
    code = written.partition(".")[0].partition("_")[0]
    return "en" if code in ("", "C", "POSIX") else code


def state_folder() -> Path | None:
    """The folder for our log. None: there can be none."""
    with suppress(OSError, RuntimeError):
        home = os.environ.get("XDG_STATE_HOME") or Path.home() / ".local" / "state"
        folder = Path(home) / "convenor"
        folder.mkdir(0o700, parents=True, exist_ok=True)
        return folder
    return None


def log(verbose: bool, file: Path | None = None, *, deliveries: bool = False) -> None:
    """Configure logging to standard error. What people type is never logged.

    Args:
        verbose: Log INFO lines of all modules and libraries.
        file: Log there instead, because the terminal is in use.
        deliveries: Log an INFO line for each timer, notification and new message.
    """
    import logging

    handler: logging.Handler = logging.StreamHandler()
    if file is not None:
        with suppress(OSError):
            file.touch(0o600)
            file.chmod(0o600)  # It may be older than this rule.
            handler = logging.FileHandler(file, encoding="utf-8")
    form = "%(asctime)s %(levelname)s %(name)s %(action)s: %(message)s"
    handler.addFilter(seldom())
    handler.setFormatter(logging.Formatter(form, defaults={"action": "-"}))
    logging.basicConfig(level=logging.INFO if verbose else logging.WARNING, handlers=[handler])
    # APScheduler reports every run, and warns whenever a job outlasts its interval. Both are normal here.
    logging.getLogger("apscheduler").setLevel(logging.ERROR)
    if deliveries:
        for name in DELIVERY_LOGGERS:
            logging.getLogger(name).setLevel(logging.INFO)


def seldom() -> Callable[[logging.LogRecord], bool]:
    """Lets the same line through five times a minute, so a flood cannot fill the disk. Delivery lines all pass."""
    seen: dict[object, tuple[float, int]] = {}

    def lets_through(record: logging.LogRecord) -> bool:
        if record.levelname == "INFO" and record.name.startswith(DELIVERY_LOGGERS):
            return True
        line = (record.name, record.msg)
        since, often = seen.get(line, (record.created, 0))
        if record.created - since >= 60:
            if often > 5:
                record.msg, record.args = f"{record.getMessage()} ({often - 5} more like this before)", None
            since, often = record.created, 0
        if len(seen) > 1000:
            seen.clear()
        seen[line] = since, often + 1
        return often < 5

    return lets_through


def run_to_the_end(work: Coroutine[Any, Any, None]) -> None:
    """Runs `work`. A signal cancels it, and it can clean up. Raises Ended, KeyboardInterrupt."""
    import asyncio

    ended: list[int] = []

    async def whole() -> None:
        loop, task = asyncio.get_running_loop(), asyncio.current_task()
        assert task is not None

        def end(number: int) -> None:
            if not ended:
                task.cancel()
            ended.append(number)

        for number in (signal.SIGTERM, signal.SIGHUP):
            loop.add_signal_handler(number, end, number)
        await work

    try:
        asyncio.run(whole())
    except asyncio.CancelledError:
        if ended:
            raise Ended(ended[0]) from None
        raise
