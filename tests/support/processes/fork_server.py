"""A fork server that loads the program once and starts it many times.

Loading takes ten times as long as most of the commands that tests run. The server imports everything, warms
the caches and listens on a Unix socket. For each request it forks a child, which takes over the client's
arguments, working directory, environment and streams, and then behaves like `python -m bot`, with its own
signals and exit code.

Tests of interpreter start-up itself, such as import order or the locale, need a real subprocess.
"""

from __future__ import annotations

import asyncio
import atexit
import ctypes
import gc
import json
import os
import select
import signal
import socket
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from importlib import import_module
from pathlib import Path

from bot.system import generate_key
from tests.support.keys import derive_keys_from

_MAX_MESSAGE_BYTES = 1 << 20
DROP_CAPABILITIES = "TEST_NOT_ALMIGHTY"
"""An environment variable that makes a child obey file permissions even when it runs as root."""


class ForkedProcess:
    """A child of the fork server. Its exit code arrives on the connection that requested it."""

    def __init__(self, connection: socket.socket, pid: int) -> None:
        self.pid = pid
        self.returncode: int | None = None
        self._connection = connection

    def wait_blocking(self, timeout: float | None = None) -> int:
        """Block until the process exits and return its exit code, which is negative for a signal.

        Raises:
            TimeoutError: The process is still running after `timeout` seconds.
        """
        if self.returncode is None:
            self._connection.settimeout(timeout)
            self._record_exit(self._connection.recv(_MAX_MESSAGE_BYTES))
        assert self.returncode is not None
        return self.returncode

    async def wait(self) -> int:
        """Wait asynchronously for the process to exit and return its exit code."""
        if self.returncode is None:
            self._connection.settimeout(0)
            self._record_exit(await asyncio.get_running_loop().sock_recv(self._connection, _MAX_MESSAGE_BYTES))
        assert self.returncode is not None
        return self.returncode

    def send_signal(self, number: int) -> None:
        """Send a signal to the process."""
        os.kill(self.pid, number)

    def terminate(self) -> None:
        """Send SIGTERM to the process."""
        self.send_signal(signal.SIGTERM)

    def kill(self) -> None:
        """Send SIGKILL to the process."""
        self.send_signal(signal.SIGKILL)

    def _record_exit(self, code: bytes) -> None:
        self.returncode = json.loads(code)
        self._connection.close()


def start_fork_server(address: Path, environment: Mapping[str, str]) -> subprocess.Popen[bytes]:
    """Start a fork server on a socket. It loads the program on first use and exits when its stdin closes."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as listener:
        listener.bind(str(address))
        listener.listen()
        return subprocess.Popen(
            [sys.executable, "-m", "tests.support.processes.fork_server", str(listener.fileno())],
            cwd=address.parent,
            env=environment,
            stdin=subprocess.PIPE,
            pass_fds=[listener.fileno()],
            start_new_session=True,
        )


class ForkClient:
    """A client of the fork server that listens at `address` and was started with `environment`."""

    def __init__(self, address: Path, environment: Mapping[str, str]) -> None:
        self._address = str(address)
        self._environment = environment

    def supports_environment(self, environment: Mapping[str, str]) -> bool:
        """Return whether a new interpreter in an environment would have the server's locale and settings."""
        return environment.get("LANG", "").endswith(".UTF-8") and all(
            environment.get(name) == self._environment.get(name)
            for name in environment.keys() | self._environment.keys()
            if name in ("LC_ALL", "LC_CTYPE") or name.startswith("PYTHON")
        )

    def start(
        self, arguments: Sequence[str], folder: Path, environment: Mapping[str, str], streams: Sequence[int]
    ) -> ForkedProcess:
        """Start the program with the file descriptors in `streams` as stdin, stdout and stderr."""
        connection = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        connection.connect(self._address)
        message = json.dumps(
            {
                "words": arguments,
                "folder": str(folder),
                "environment": dict(environment),
                "seed": generate_key(),
            }
        )
        socket.send_fds(connection, [message.encode()], streams)
        return ForkedProcess(connection, json.loads(connection.recv(_MAX_MESSAGE_BYTES)))


# The server process


_PRELOADED_MODULES = (
    "bot.app.cli",
    "bot.app.check",
    "bot.app.export",
    "storage.services.health",
    "storage.services.migrate",
    "adapters.console.message_feed",
    "adapters.console.session",
    "adapters.console.terminal",
    "adapters.discord.platform",
    "adapters.slack.platform",
    "adapters.web.platform",
    "adapters.email.platform",
    "adapters.webhooks.gateway",
    "bot.app.demo",
    "bot.app.http",
    "uvicorn.protocols.http.h11_impl",
    "apscheduler.schedulers.asyncio",
    "alembic.command",
    "psycopg",
    "adapters.console.repl",
    "adapters.console.pipe",
    "adapters.console.interactive",
    "adapters.webhooks.alerts",
    "bot.rendering.icalendar",
    "apscheduler.executors.asyncio",
    "apscheduler.triggers.date",
    "apscheduler.triggers.interval",
    "getpass",
    "tests.support.plugins.statement_cache",
)


def _preload_program() -> None:
    """Import the modules, and run the demo to fill the lazy caches of statements, patterns and texts."""
    for module in _PRELOADED_MODULES:
        import_module(module)
    from adapters.console import demo
    from bot.app.bootstrap import build_app
    from bot.app.check import check_translation_catalogs
    from bot.system import VirtualClock

    with tempfile.TemporaryDirectory() as folder:
        url = f"sqlite:///{folder}/demo.db"
        asyncio.run(
            demo.run_demo(
                lambda gateways, clock: build_app(url, gateways, clock=clock, all_modules=True),
                VirtualClock(demo.DEMO_START_TIME),
                lambda text: None,
                pauses=False,
                bold=False,
            )
        )
    check_translation_catalogs()
    gc.freeze()  # Otherwise a child's first collection copies every page of this heap.


def _serve_requests(listener: socket.socket) -> tuple[list[str], str]:
    """Fork a child for each request until stdin closes.

    Only the children return, with their arguments and the seed of their keys.
    """
    wakeup_read, wakeup_write = os.pipe()
    for descriptor in (wakeup_read, wakeup_write):
        os.set_blocking(descriptor, False)
    previous_handler = signal.signal(signal.SIGCHLD, lambda number, frame: None)
    signal.set_wakeup_fd(wakeup_write, warn_on_full_buffer=False)
    connections: dict[int, socket.socket] = {}
    while True:
        ready, _, _ = select.select([0, listener.fileno(), wakeup_read], [], [])
        if wakeup_read in ready:
            os.read(wakeup_read, _MAX_MESSAGE_BYTES)
            _report_exit_codes(connections)
        if listener.fileno() in ready:
            connection, _ = listener.accept()
            message, streams, _, _ = socket.recv_fds(connection, _MAX_MESSAGE_BYTES, 3)
            if (pid := os.fork()) == 0:
                signal.set_wakeup_fd(-1)
                signal.signal(signal.SIGCHLD, previous_handler)
                for sock in (connection, listener, *connections.values()):
                    sock.close()
                for descriptor in (wakeup_read, wakeup_write):
                    os.close(descriptor)
                return _set_up_child(json.loads(message), streams)
            for stream in streams:
                os.close(stream)
            connections[pid] = connection
            connection.send(json.dumps(pid).encode())
        if 0 in ready:
            sys.exit()


def _report_exit_codes(connections: dict[int, socket.socket]) -> None:
    while connections:
        pid, status = os.waitpid(-1, os.WNOHANG)
        if pid == 0:
            return
        with connections.pop(pid) as connection:
            try:
                connection.send(json.dumps(os.waitstatus_to_exitcode(status)).encode())
            except OSError:  # The client has disconnected.
                continue


def _set_up_child(message: dict[str, object], streams: Sequence[int]) -> tuple[list[str], str]:
    arguments, environment = message["words"], message["environment"]
    assert isinstance(arguments, list)
    assert isinstance(environment, dict)
    os.environ.clear()
    os.environ.update(environment)
    os.chdir(str(message["folder"]))
    if DROP_CAPABILITIES in environment and os.geteuid() == 0:
        version, no_capabilities = (ctypes.c_uint32 * 2)(0x20080522), (ctypes.c_uint32 * 6)()
        assert ctypes.CDLL(None).capset(version, no_capabilities) == 0
    tempfile.tempdir = None  # Look it up again in the new environment.
    signal.signal(signal.SIGINT, signal.default_int_handler)  # Shells ignore SIGINT in background jobs.
    for number, stream in enumerate(streams):
        os.dup2(stream, number)
        os.close(stream)
    # Python's stream objects cache the type of their file, so they must be recreated.
    sys.stdin, sys.stdout, sys.stderr = (
        os.fdopen(number, mode, buffering, encoding="utf-8", closefd=False)
        for number, mode, buffering in ((0, "r", -1), (1, "w", -1), (2, "w", 1))
    )
    return arguments, str(message["seed"])


def _exit_quickly(codes: list[int]) -> None:
    """Exit without interpreter shutdown, because freeing every object takes longer than most commands."""
    if codes:
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(codes[0])


if __name__ == "__main__":
    _codes: list[int] = []
    atexit.register(_exit_quickly, _codes)
    with socket.socket(fileno=int(sys.argv[1])) as _listener:
        if 0 in select.select([0, _listener.fileno()], [], [])[0]:
            sys.exit()
        _preload_program()
        _arguments, _seed = _serve_requests(_listener)
    from bot.app.cli import main

    sys.argv = ["convenor", *_arguments]
    try:
        with derive_keys_from(_seed):
            _codes.append(main())
    except SystemExit as _exit:  # Raised by argparse.
        _codes += [_exit.code] if isinstance(_exit.code, int) else []
        raise
