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
from tests.support.processes.fork_server import ForkClient, ForkedProcess, start_fork_server

ROOT = Path(__file__).parents[3]
PROGRAM_COMMAND = [sys.executable, "-m", "bot"]
PROGRAM_TIMEOUT_SECONDS = 600
"""A limit that only a hanging program reaches, however slow the machine is."""
_SOCKET_VARIABLE = "TEST_PROGRAM_SOCKET"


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
    """Build a minimal environment for the program, which inherits nothing but `PATH`."""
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
) -> ForkedProcess:
    """Start the program through the fork server, with an empty stdin."""
    with Path(os.devnull).open("r+b") as devnull:
        streams = (devnull.fileno(), (out or devnull).fileno(), err.fileno())
        return _get_fork_client().start(arguments, folder, env, streams)


@frozen
class PipedProcess:
    """A running program and the test's ends of its standard streams."""

    process: ForkedProcess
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
    process = _get_fork_client().start([*map(str, arguments)], folder, make_environment(folder, **extra_env), streams)
    for descriptor in child_fds:
        os.close(descriptor)
    open_text = partial(os.fdopen, encoding="utf-8", buffering=1)
    with open_text(stdin_fd, "w") as stdin, open_text(stdout_fd) as stdout, open_text(stderr_fd) as stderr:
        try:
            yield PipedProcess(process, stdin, stdout, stderr)
        finally:
            if process.returncode is None:
                with suppress(ProcessLookupError):
                    process.kill()
                process.wait_blocking(PROGRAM_TIMEOUT_SECONDS)


def start_shared_fork_server() -> None:
    """Start the fork server that this process and its future workers share."""
    folder = tempfile.TemporaryDirectory(prefix="convenor-")
    address = Path(folder.name, "socket")
    atexit.register(folder.cleanup)
    atexit.register(start_fork_server(address, make_environment(address.parent)).communicate)
    os.environ[_SOCKET_VARIABLE] = str(address)


@cache
def _get_fork_client() -> ForkClient:
    if _SOCKET_VARIABLE not in os.environ:
        start_shared_fork_server()
    address = Path(os.environ[_SOCKET_VARIABLE])
    return ForkClient(address, make_environment(address.parent))


def run_convenor(
    *args: str | Path, folder: Path, input_text: str | bytes = "", **extra_env: str
) -> subprocess.CompletedProcess[str]:
    """Run the program in `folder` until it exits, with `input_text` on its stdin.

    Further keyword arguments are environment variables. A real subprocess is used if the fork server cannot
    reproduce the environment.
    """
    stdin = input_text.encode() if isinstance(input_text, str) else input_text
    arguments = [str(argument) for argument in args]
    env = make_environment(folder, **extra_env)
    if not _get_fork_client().supports_environment(env):
        completed = subprocess.run(
            [*PROGRAM_COMMAND, *arguments],
            cwd=folder,
            env=env,
            input=stdin,
            capture_output=True,
            timeout=PROGRAM_TIMEOUT_SECONDS,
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
        process = _get_fork_client().start(arguments, folder, env, (child_stdin, out.fileno(), err.fileno()))
        os.close(child_stdin)
        with suppress(BrokenPipeError), os.fdopen(stdin_fd, "wb") as pipe:
            pipe.write(stdin)
        try:
            code = process.wait_blocking(PROGRAM_TIMEOUT_SECONDS)
        except TimeoutError:
            process.kill()
            raise
        for file in (out, err):
            file.seek(0)
        return subprocess.CompletedProcess(
            [*PROGRAM_COMMAND, *arguments], code, out.read().decode("utf-8"), err.read().decode("utf-8")
        )


def run_play_script(script: str, folder: Path, *arguments: str, **extra_env: str) -> list[dict[str, Any]]:
    """Run a script with `convenor play --json`, assert that it succeeds, and return its decoded steps."""
    start = () if "--start" in arguments else ("--start", "2026-12-01T09:00Z")
    completed = run_convenor("play", "--json", *start, *arguments, "-", folder=folder, input_text=script, **extra_env)
    assert completed.returncode == 0, completed.stderr
    assert completed.stderr == ""
    return [json.loads(line) for line in completed.stdout.splitlines()]
