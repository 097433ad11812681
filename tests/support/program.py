"""The program itself, as somebody else starts it: in a folder and with a home of its own."""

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
"""Seconds: only a program that hangs takes so long, however slow the machine is."""
_SOCKET = "TEST_PROGRAM_SOCKET"


def free_port() -> int:
    """A port of this machine that nobody listens on. No other process of the tests gets it, and it is not one of
    those that the system hands out for a while to whoever connects."""
    while True:
        port = next(_PORTS)
        with suppress(OSError), socket.socket() as probe:
            probe.bind(("127.0.0.1", port))
            return port


def _ports(first: int = 11_000) -> Iterator[int]:
    """A process that holds the first of two hundred ports has all of them, until it ends. Browsers refuse some ports
    below, such as 10080."""
    with socket.socket() as lock:
        with suppress(OSError):
            lock.bind(("127.0.0.1", first))
            yield from range(first + 1, first + 200)
        yield from _ports(first + 200)


_PORTS = _ports()


def environment(folder: Path, **more: str) -> dict[str, str]:
    """What the program sees of the world; nothing of ours leaks in."""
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
    """Starts it as a process of its own, quickly (tests/support/fork_server.py). It reads nothing."""
    with Path(os.devnull).open("r+b") as nothing:
        streams = (nothing.fileno(), (out or nothing).fileno(), err.fileno())
        return _loaded().start(words, folder, env, streams)


@frozen
class Piped:
    """A running program, and our ends of its streams."""

    process: Started
    stdin: IO[str]
    stdout: IO[str]
    stderr: IO[str]


@contextmanager
def piped(*words: str | Path, folder: Path, terminal: int | None = None, **more: str) -> Iterator[Piped]:
    """Starts it in `folder`, and kills it at the end if it still runs. `more` is environment. With `terminal`, that
    is each of its streams."""
    (reads, keys), (out, writes), (err, complains) = os.pipe(), os.pipe(), os.pipe()
    theirs = (reads, writes, complains)
    streams = theirs if terminal is None else (terminal,) * 3
    process = _loaded().start([*map(str, words)], folder, environment(folder, **more), streams)
    for end in theirs:
        os.close(end)
    text = partial(os.fdopen, encoding="utf-8", buffering=1)
    with text(keys, "w") as stdin, text(out) as stdout, text(err) as stderr:
        try:
            yield Piped(process, stdin, stdout, stderr)
        finally:
            if process.returncode is None:
                with suppress(ProcessLookupError):
                    process.kill()
                process.finish(LONGEST)


def share_loaded() -> None:
    """This process, and the workers that it starts from now on, copy the same loaded program."""
    folder = tempfile.TemporaryDirectory(prefix="convenor-")
    address = Path(folder.name, "door")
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
    """Runs it in `folder` until its end; `more` is environment."""
    stdin = typed.encode() if isinstance(typed, str) else typed
    arguments = [str(word) for word in words]
    env = environment(folder, **more)
    if not _loaded().can_be(env):
        done = subprocess.run(
            [*WORDS, *arguments],
            cwd=folder,
            env=env,
            input=stdin,
            capture_output=True,
            timeout=LONGEST,
            check=False,
        )
        return subprocess.CompletedProcess(
            done.args, done.returncode, done.stdout.decode("utf-8"), done.stderr.decode("utf-8")
        )
    with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
        typing, end = os.pipe()
        process = _loaded().start(arguments, folder, env, (typing, out.fileno(), err.fileno()))
        os.close(typing)
        with suppress(BrokenPipeError), os.fdopen(end, "wb") as keys:
            keys.write(stdin)
        try:
            code = process.finish(LONGEST)
        except TimeoutError:
            process.kill()
            raise
        for each in (out, err):
            each.seek(0)
        return subprocess.CompletedProcess(
            [*WORDS, *arguments], code, out.read().decode("utf-8"), err.read().decode("utf-8")
        )


def played(conversation: str, folder: Path, *words: str, **more: str) -> list[dict[str, Any]]:
    """What `convenor play --json` prints for a conversation."""
    start = () if "--start" in words else ("--start", "2026-12-01T09:00Z")
    done = convenor("play", "--json", *start, *words, "-", folder=folder, typed=conversation, **more)
    assert done.returncode == 0, done.stderr
    assert done.stderr == ""
    return [json.loads(line) for line in done.stdout.splitlines()]
