"""Run the `convenor` program as a separate process, with its own working and home directory."""

from __future__ import annotations

import atexit
import json
import os
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from functools import cache, partial
from pathlib import Path
from typing import IO, Any

from bot.frozen import frozen
from tests.support.fork_server import Loaded, Started, serve

ROOT = Path(__file__).parent.parent.parent
WORDS = [sys.executable, "-m", "bot"]
LONGEST = 600
"""A limit that only a hanging program reaches, however slow the machine is."""
_SOCKET = "TEST_PROGRAM_SOCKET"


def free_port() -> int:
    """Return an unused local port that is outside the ephemeral range and reserved for this process."""
    while True:
        port = next(_PORTS)
        with suppress(OSError), socket.socket() as probe:
            probe.bind(("127.0.0.1", port))
            return port


def _ports(first: int = 11_000) -> Iterator[int]:
    """Yield ports from blocks of 200, each reserved by binding its first port until the process exits.

    The range starts above the ports that browsers block, such as 10080.
    """
    with socket.socket() as lock:
        with suppress(OSError):
            lock.bind(("127.0.0.1", first))
            yield from range(first + 1, first + 200)
        yield from _ports(first + 200)


_PORTS = _ports()


def environment(folder: Path, **more: str) -> dict[str, str]:
    """Build a minimal environment for the program, which inherits nothing but `PATH`."""
    return {
        "PATH": os.environ["PATH"],
        "HOME": str(folder),
        "TMPDIR": str(folder),
        "PYTHONPATH": str(ROOT),
        "LANG": "C.UTF-8",
        **more,
    }


def started(
    words: Sequence[str], folder: Path, env: Mapping[str, str], *, out: IO[bytes] | None, err: IO[bytes]
) -> Started:
    """Start the program through the fork server, with an empty stdin."""
    with Path(os.devnull).open("r+b") as devnull:
        streams = (devnull.fileno(), (out or devnull).fileno(), err.fileno())
        return _loaded().start(words, folder, env, streams)


@frozen
class Piped:
    """A running program and the test's ends of its standard streams."""

    process: Started
    stdin: IO[str]
    stdout: IO[str]
    stderr: IO[str]


@contextmanager
def piped(*words: str | Path, folder: Path, terminal: int | None = None, **more: str) -> Iterator[Piped]:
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
    process = _loaded().start([*map(str, words)], folder, environment(folder, **more), streams)
    for descriptor in child_fds:
        os.close(descriptor)
    open_text = partial(os.fdopen, encoding="utf-8", buffering=1)
    with open_text(stdin_fd, "w") as stdin, open_text(stdout_fd) as stdout, open_text(stderr_fd) as stderr:
        try:
            yield Piped(process, stdin, stdout, stderr)
        finally:
            if process.returncode is None:
                with suppress(ProcessLookupError):
                    process.kill()
                process.finish(LONGEST)


def share_loaded() -> None:
    """Start the fork server that this process and its future workers share."""
    folder = tempfile.TemporaryDirectory(prefix="convenor-")
    address = Path(folder.name, "socket")
    atexit.register(folder.cleanup)
    atexit.register(serve(address, environment(address.parent)).communicate)
    os.environ[_SOCKET] = str(address)


@cache
def _loaded() -> Loaded:
    if _SOCKET not in os.environ:
        share_loaded()
    address = Path(os.environ[_SOCKET])
    return Loaded(address, environment(address.parent))


def convenor(
    *words: str | Path, folder: Path, typed: str | bytes = "", **more: str
) -> subprocess.CompletedProcess[str]:
    """Run the program in `folder` until it exits, with `input_text` on its stdin.

    Further keyword arguments are environment variables. A real subprocess is used if the fork server cannot
    reproduce the environment.
    """
    stdin = typed.encode() if isinstance(typed, str) else typed
    arguments = [str(argument) for argument in words]
    env = environment(folder, **more)
    if not _loaded().can_be(env):
        completed = subprocess.run(
            [*WORDS, *arguments],
            cwd=folder,
            env=env,
            input=stdin,
            capture_output=True,
            timeout=LONGEST,
            check=False,
        )
        return subprocess.CompletedProcess(
            completed.args,
            completed.returncode,
            completed.stdout.decode("utf-8"),
            completed.stderr.decode("utf-8"),
        )
    with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
        child_stdin, stdin_fd = os.pipe()
        process = _loaded().start(arguments, folder, env, (child_stdin, out.fileno(), err.fileno()))
        os.close(child_stdin)
        with suppress(BrokenPipeError), os.fdopen(stdin_fd, "wb") as pipe:
            pipe.write(stdin)
        try:
            code = process.finish(LONGEST)
        except TimeoutError:
            process.kill()
            raise
        for file in (out, err):
            file.seek(0)
        return subprocess.CompletedProcess(
            [*WORDS, *arguments], code, out.read().decode("utf-8"), err.read().decode("utf-8")
        )


def played(conversation: str, folder: Path, *words: str, **more: str) -> list[dict[str, Any]]:
    """Run a script with `convenor play --json`, assert that it succeeds, and return its decoded steps."""
    start = () if "--start" in words else ("--start", "2026-12-01T09:00Z")
    completed = convenor("play", "--json", *start, *words, "-", folder=folder, typed=conversation, **more)
    assert completed.returncode == 0, completed.stderr
    assert completed.stderr == ""
    return [json.loads(line) for line in completed.stdout.splitlines()]
