"""The program, loaded once and started often: loading it takes ten times as long as most of what tests
do with it.

A process that has imported everything, and has compiled what most starts need, waits at a socket.
Each start forks it: the new process gets the words, folder, environment and streams of whoever asked, and does
what `python -m bot` does from there. It is a process of its own, with its own signals and exit code. What a test
says of the interpreter's own start (what is imported when, the locale) needs a real start.
"""

from __future__ import annotations

import asyncio
import atexit
import ctypes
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

_LONGEST = 1 << 20
NOT_ALMIGHTY = "TEST_NOT_ALMIGHTY"
"""Root may write everywhere. With this in its environment, a process obeys permissions all the same."""


class Started:
    """A process that was asked for; its end is told on the line on which it was asked for."""

    def __init__(self, line: socket.socket, pid: int) -> None:
        self.pid = pid
        self.returncode: int | None = None
        self._line = line

    def finish(self, timeout: float | None = None) -> int:
        """Waits for the end; returns the exit code, below zero for a signal. Raises TimeoutError."""
        if self.returncode is None:
            self._line.settimeout(timeout)
            self._ended(self._line.recv(_LONGEST))
        assert self.returncode is not None
        return self.returncode

    async def wait(self) -> int:
        if self.returncode is None:
            self._line.setblocking(False)
            self._ended(await asyncio.get_running_loop().sock_recv(self._line, _LONGEST))
        assert self.returncode is not None
        return self.returncode

    def send_signal(self, number: int) -> None:
        os.kill(self.pid, number)

    def terminate(self) -> None:
        self.send_signal(signal.SIGTERM)

    def kill(self) -> None:
        self.send_signal(signal.SIGKILL)

    def _ended(self, code: bytes) -> None:
        self.returncode = json.loads(code)
        self._line.close()


def serve(address: Path, environment: Mapping[str, str]) -> subprocess.Popen[bytes]:
    """Starts the process that waits at this socket. It loads when it is first asked, and ends with its input."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as door:
        door.bind(str(address))
        door.listen()
        return subprocess.Popen(
            [sys.executable, "-m", "tests.support.fork_server", str(door.fileno())],
            cwd=address.parent,
            env=environment,
            stdin=subprocess.PIPE,
            pass_fds=[door.fileno()],
            start_new_session=True,
        )


class Loaded:
    """Starts the program through the process at this socket, which has this environment."""

    def __init__(self, address: Path, environment: Mapping[str, str]) -> None:
        self._address = str(address)
        self._environment = environment

    def can_be(self, environment: Mapping[str, str]) -> bool:
        """Whether an interpreter would start alike in this environment."""
        return environment.get("LANG", "").endswith(".UTF-8") and all(
            environment.get(name) == self._environment.get(name)
            for name in environment.keys() | self._environment.keys()
            if name in ("LC_ALL", "LC_CTYPE") or name.startswith("PYTHON")
        )

    def start(
        self, words: Sequence[str], folder: Path, environment: Mapping[str, str], streams: Sequence[int]
    ) -> Started:
        """`streams` are its standard input, output and error."""
        line = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        line.connect(self._address)
        message = json.dumps({"words": words, "folder": str(folder), "environment": dict(environment)})
        socket.send_fds(line, [message.encode()], streams)
        return Started(line, json.loads(line.recv(_LONGEST)))


# The process that waits


_NEEDED = (
    "bot.app.cli",
    "bot.app.check",
    "bot.app.export",
    "storage.db.health",
    "storage.db.migrate",
    "adapters.console.transcript",
    "adapters.console.session",
    "adapters.console.terminal",
    "adapters.discord.platform",
    "adapters.slack.platform",
    "adapters.web.platform",
    "adapters.email.platform",
    "adapters.webhooks.gateway",
    "adapters.web.playground.routes",
    "adapters.web.http.server",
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
    "tests.support.ddl_cache",
)


def _load() -> None:
    """Statements, patterns and texts are made when they are first used. The demo uses most of them."""
    for module in _NEEDED:
        import_module(module)
    from adapters.console import demo
    from bot.app.bootstrap import fresh
    from bot.app.check import of_languages
    from bot.system import VirtualClock

    with tempfile.TemporaryDirectory() as folder:
        build, clock = fresh(Path(folder)), VirtualClock(demo.START)
        asyncio.run(demo.show(build, clock, lambda shown: None, pauses=False, bold=False))
    of_languages()


def _serve(door: socket.socket) -> list[str]:
    """Returns in each process that it started, with the words; ends itself when nobody is there to ask."""
    waking, wake = os.pipe()
    for end in (waking, wake):
        os.set_blocking(end, False)
    usual = signal.signal(signal.SIGCHLD, lambda number, frame: None)
    signal.set_wakeup_fd(wake, warn_on_full_buffer=False)
    lines: dict[int, socket.socket] = {}
    while True:
        ready, _, _ = select.select([0, door.fileno(), waking], [], [])
        if waking in ready:
            os.read(waking, _LONGEST)
            _tell_of_ended(lines)
        if door.fileno() in ready:
            line, _ = door.accept()
            message, streams, _, _ = socket.recv_fds(line, _LONGEST, 3)
            if (pid := os.fork()) == 0:
                signal.set_wakeup_fd(-1)
                signal.signal(signal.SIGCHLD, usual)
                for each in (line, door, *lines.values()):
                    each.close()
                for end in (waking, wake):
                    os.close(end)
                return _become(json.loads(message), streams)
            for stream in streams:
                os.close(stream)
            lines[pid] = line
            line.send(json.dumps(pid).encode())
        if 0 in ready:
            sys.exit()


def _tell_of_ended(lines: dict[int, socket.socket]) -> None:
    while lines:
        pid, status = os.waitpid(-1, os.WNOHANG)
        if pid == 0:
            return
        with lines.pop(pid) as line:
            try:
                line.send(json.dumps(os.waitstatus_to_exitcode(status)).encode())
            except OSError:  # Nobody waits for it any more.
                continue


def _become(message: dict[str, object], streams: Sequence[int]) -> list[str]:
    words, environment = message["words"], message["environment"]
    assert isinstance(words, list)
    assert isinstance(environment, dict)
    os.environ.clear()
    os.environ.update(environment)
    os.chdir(str(message["folder"]))
    if NOT_ALMIGHTY in environment and os.geteuid() == 0:
        version, none = (ctypes.c_uint32 * 2)(0x20080522), (ctypes.c_uint32 * 6)()
        assert ctypes.CDLL(None).capset(version, none) == 0
    tempfile.tempdir = None  # It is looked up again, in this environment.
    signal.signal(signal.SIGINT, signal.default_int_handler)  # Shells have it ignored in the background.
    for number, stream in enumerate(streams):
        os.dup2(stream, number)
        os.close(stream)
    # Python remembers what kind of file each of its streams was.
    sys.stdin, sys.stdout, sys.stderr = (
        os.fdopen(number, mode, buffering, encoding="utf-8", closefd=False)
        for number, mode, buffering in ((0, "r", -1), (1, "w", -1), (2, "w", 1))
    )
    return words


def _leave(codes: list[int]) -> None:
    """The last thing at the end. Python would now free each object that was loaded, which takes longer than most
    commands."""
    if codes:
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(codes[0])


if __name__ == "__main__":
    _codes: list[int] = []
    atexit.register(_leave, _codes)
    with socket.socket(fileno=int(sys.argv[1])) as _door:
        if 0 in select.select([0, _door.fileno()], [], [])[0]:
            sys.exit()
        _load()
        _words = _serve(_door)
    from bot.app.cli import main

    sys.argv = ["convenor", *_words]
    try:
        _codes.append(main())
    except SystemExit as _ended:  # As argparse ends.
        _codes += [_ended.code] if isinstance(_ended.code, int) else []
        raise
