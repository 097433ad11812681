"""A child process that behaves like `python -m bot`, with its own streams, signals and exit code.

A new interpreter takes about four seconds to load the program, so children come from the fork server of
`multiprocessing`, which starts on first use. macOS cannot fork safely, and spawns them instead.
Tests of the start itself, such as the order of imports or the locale, need `subprocess`.
"""

import asyncio
import ctypes
import fcntl
import multiprocessing
import os
import signal
import sys
import tempfile
import termios
from collections.abc import Mapping, Sequence
from contextlib import ExitStack
from multiprocessing.connection import Connection
from pathlib import Path
from threading import Thread

from bot.app.cli import main
from bot.system import generate_key
from tests.support.keys import derive_keys_from

DROP_CAPABILITIES = "TEST_DROP_CAPABILITIES"
"""An environment variable that makes a child on Linux obey file permissions even when it runs as root."""

if sys.platform == "darwin":
    _CONTEXT = multiprocessing.get_context("spawn")
else:
    _CONTEXT = multiprocessing.get_context("forkserver")
    _CONTEXT.set_forkserver_preload(["tests.support.processes.preload"])


class ChildProcess:
    """A running `convenor`, which does not outlive the process that started it."""

    def __init__(
        self, arguments: Sequence[str], folder: Path, environment: Mapping[str, str], streams: Sequence[int]
    ) -> None:
        """Start the program with the file descriptors in `streams` as stdin, stdout and stderr."""
        with ExitStack() as stack:
            # `multiprocessing` passes a descriptor to a child if it is wrapped in a connection.
            handles = [stack.enter_context(Connection(os.dup(stream))) for stream in streams]
            self._process = _CONTEXT.Process(
                target=_run_program, args=(arguments, folder, environment, handles, generate_key()), daemon=True
            )
            self._process.start()
        assert self._process.pid is not None
        self.pid = self._process.pid

    @property
    def returncode(self) -> int | None:
        """The exit code, which is negative for a signal, or None while the process runs."""
        return self._process.exitcode

    def wait_blocking(self, timeout_seconds: float) -> int:
        """Block until the process exits and return its exit code, or raise `TimeoutError`."""
        self._process.join(timeout_seconds)
        if self.returncode is None:
            raise TimeoutError
        return self.returncode

    async def wait(self) -> int:
        """Wait for the process to exit, and return its exit code."""
        while self.returncode is None:  # noqa: ASYNC110 - `multiprocessing` has nothing to await
            await asyncio.sleep(0.01)
        return self.returncode

    def send_signal(self, number: int) -> None:
        """Send a signal to the process."""
        os.kill(self.pid, number)

    def terminate(self) -> None:
        """Send SIGTERM to the process, if it is running."""
        self._process.terminate()

    def kill(self) -> None:
        """Send SIGKILL to the process, if it is running."""
        self._process.kill()


def _run_program(
    arguments: Sequence[str], folder: Path, environment: Mapping[str, str], streams: Sequence[Connection], seed: str
) -> None:
    Thread(target=_exit_with_parent, daemon=True).start()
    os.environ.clear()
    os.environ.update(environment)
    os.chdir(folder)
    tempfile.tempdir = None  # Look it up again in the new environment.
    if DROP_CAPABILITIES in environment and sys.platform == "linux":
        version, no_capabilities = (ctypes.c_uint32 * 2)(0x20080522), (ctypes.c_uint32 * 6)()
        assert ctypes.CDLL(None).capset(version, no_capabilities) == 0
    signal.signal(signal.SIGINT, signal.default_int_handler)  # Shells ignore SIGINT in background jobs.
    for number, stream in enumerate(streams):
        os.dup2(stream.fileno(), number)
        stream.close()
    if os.isatty(0):  # Ctrl-C and `getpass` use the controlling terminal, which must not be the developer's.
        os.setsid()
        fcntl.ioctl(0, termios.TIOCSCTTY, 0)
    # Python's stream objects cache the type of their file, so they must be recreated.
    sys.stdin = os.fdopen(0, encoding="utf-8", closefd=False)
    sys.stdout = os.fdopen(1, "w", encoding="utf-8", closefd=False)
    sys.stderr = os.fdopen(2, "w", buffering=1, encoding="utf-8", closefd=False)
    with derive_keys_from(seed):
        sys.exit(main(arguments))


def _exit_with_parent() -> None:
    parent = multiprocessing.parent_process()
    assert parent is not None
    parent.join()
    os._exit(1)
