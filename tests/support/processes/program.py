"""Run the `convenor` program in the test's process or in another, with its own working and home directory."""

import asyncio
import gc
import json
import logging
import os
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import chdir, contextmanager, suppress
from functools import partial
from io import StringIO
from pathlib import Path
from typing import IO, Any
from unittest.mock import patch

from bot.app.cli import main
from bot.frozen import frozen
from tests.support.processes.child import ChildProcess
from tests.support.source_tree import PRODUCT_PACKAGES

ROOT = Path(__file__).parents[3]
PROGRAM_COMMAND = [sys.executable, "-m", "bot"]
SECRET = "a-secret-of-more-than-thirty-two-letters"
PROGRAM_TIMEOUT_SECONDS = 600
"""A limit that only a hanging program reaches, however slow the machine is."""


def get_free_port() -> int:
    """Return an unused local port that is outside the ephemeral range and reserved for this process."""
    while True:
        port = next(_PORTS)
        with suppress(OSError), socket.socket() as probe:
            probe.bind(("127.0.0.1", port))
            return port


def _reserve_ports(first: int = 11_000) -> Iterator[int]:
    """Yield ports from blocks of 200, each reserved by binding its first port until the process exits.

    The range starts above the ports that browsers block, such as 10080.
    """
    with socket.socket() as lock:
        with suppress(OSError):
            lock.bind(("127.0.0.1", first))
            yield from range(first + 1, first + 200)
        yield from _reserve_ports(first + 200)


_PORTS = _reserve_ports()


def make_environment(folder: Path, **extra_env: str) -> dict[str, str]:
    """Build a minimal environment for the program, which inherits nothing but `PATH`.

    A chat platform's token comes with a secret key, which every server needs.
    """
    if extra_env.keys() & {"SLACK_BOT_TOKEN", "SLACK_CLIENT_ID", "DISCORD_TOKEN"}:
        extra_env.setdefault("CONVENOR_SECRET_KEY", SECRET)
    return {
        "PATH": os.environ["PATH"],
        "HOME": str(folder),
        "TMPDIR": str(folder),
        "PYTHONPATH": str(ROOT),
        "PYTHONHASHSEED": os.environ.get("PYTHONHASHSEED", "0"),
        "LANG": "C.UTF-8",
        **extra_env,
    }


def start_program(
    arguments: Sequence[str], folder: Path, env: Mapping[str, str], *, out: IO[bytes] | None, err: IO[bytes]
) -> ChildProcess:
    """Start the program in a child process, with an empty stdin."""
    with Path(os.devnull).open("r+b") as devnull:
        streams = (devnull.fileno(), (out or devnull).fileno(), err.fileno())
        return ChildProcess(arguments, folder, env, streams)


@frozen
class PipedProcess:
    """A running program and the test's ends of its standard streams."""

    process: ChildProcess
    stdin: IO[str]
    stdout: IO[str]
    stderr: IO[str]


@contextmanager
def start_piped_program(
    *arguments: str | Path, folder: Path, terminal: int | None = None, **extra_env: str
) -> Iterator[PipedProcess]:
    """Start the program with pipes, and kill it on leaving the context if it is still running.

    Args:
        *arguments: Command-line arguments.
        folder: The working and home directory.
        terminal: A pseudo-terminal's file descriptor to use for all three streams instead of the pipes.
        **extra_env: Additional environment variables.
    """
    (child_stdin, stdin_fd), (stdout_fd, child_stdout), (stderr_fd, child_stderr) = (
        os.pipe(),
        os.pipe(),
        os.pipe(),
    )
    child_fds = (child_stdin, child_stdout, child_stderr)
    streams = child_fds if terminal is None else (terminal,) * 3
    process = ChildProcess([*map(str, arguments)], folder, make_environment(folder, **extra_env), streams)
    for descriptor in child_fds:
        os.close(descriptor)
    open_text = partial(os.fdopen, encoding="utf-8", buffering=1)
    with open_text(stdin_fd, "w") as stdin, open_text(stdout_fd) as stdout, open_text(stderr_fd) as stderr:
        try:
            yield PipedProcess(process, stdin, stdout, stderr)
        finally:
            process.kill()
            process.wait_blocking(PROGRAM_TIMEOUT_SECONDS)


def run_convenor(
    *args: str | Path, folder: Path, input_text: str | bytes = "", **extra_env: str
) -> subprocess.CompletedProcess[str]:
    """Call the command line in this process, in `folder` and with `input_text` on its stdin.

    Further keyword arguments are environment variables. Asynchronous tests use `run_convenor_process`, because
    most subcommands run an event loop of their own.
    """
    arguments = [str(argument) for argument in args]
    stdout = StringIO()
    stderr = StringIO()
    with (
        tempfile.TemporaryFile("w+", encoding="utf-8") as stdin,
        chdir(folder),
        patch.dict(os.environ, make_environment(folder, **extra_env), clear=True),
        patch.multiple(sys, stdin=stdin, stdout=stdout, stderr=stderr),
        patch.object(tempfile, "tempdir", None),
        _isolate_logging(),
    ):
        stdin.buffer.write(input_text.encode() if isinstance(input_text, str) else input_text)
        stdin.seek(0)
        try:
            code = main(arguments)
        except SystemExit as error:  # Raised by argparse.
            code = int(error.code or 0)
        finally:
            gc.unfreeze()  # The program has frozen all objects, including the garbage of earlier tests.
    return subprocess.CompletedProcess(arguments, code, stdout.getvalue(), stderr.getvalue())


@contextmanager
def _isolate_logging() -> Iterator[None]:
    """Let the program configure logging from scratch, and restore pytest's configuration afterwards."""
    loggers = map(logging.getLogger, ("root", "apscheduler", *PRODUCT_PACKAGES))
    levels = {logger: logger.level for logger in loggers}
    try:
        with patch.object(logging.root, "handlers", []):
            yield
    finally:
        for logger, level in levels.items():
            logger.setLevel(level)


async def run_convenor_process(
    *args: str | Path, folder: Path, input_text: str = "", **extra_env: str
) -> subprocess.CompletedProcess[str]:
    """Do what `run_convenor` does in a child process, while the test's own servers keep answering."""
    with start_piped_program(*args, folder=folder, terminal=None, **extra_env) as running:
        running.stdin.write(input_text)
        running.stdin.close()
        output = await asyncio.gather(asyncio.to_thread(running.stdout.read), asyncio.to_thread(running.stderr.read))
        return subprocess.CompletedProcess(args, await running.process.wait(), *output)


def run_play_script(script: str, folder: Path, *arguments: str, **extra_env: str) -> list[dict[str, Any]]:
    """Run a script with `convenor play --json`, assert that it succeeds, and return its decoded steps."""
    start = () if "--start" in arguments else ("--start", "2026-12-01T09:00Z")
    completed = run_convenor("play", "--json", *start, *arguments, "-", folder=folder, input_text=script, **extra_env)
    assert completed.returncode == 0, completed.stderr
    assert completed.stderr == ""
    return [json.loads(line) for line in completed.stdout.splitlines()]
