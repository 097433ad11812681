"""The process that `sandbox.py` starts. It loads only what reading an e-mail needs."""

from __future__ import annotations

import json
import os
import resource
import signal
import sys
from contextlib import suppress
from dataclasses import astuple
from typing import Final

from adapters.email.inbound import parser
from bot.addresses import normalize_email

MEMORY: Final = 512 * 1024 * 1024
"""Bytes for the whole process."""


def _serve(us: str, seconds: float) -> None:
    """Reads one e-mail after the other, until its input ends."""
    os.nice(10)
    with suppress(ValueError):  # macOS knows no such limit.
        resource.setrlimit(resource.RLIMIT_AS, (MEMORY, MEMORY))
    normalize_email("warm-up@example.org")  # Load the validator now, outside the first email's time limit.
    answer: object = "ready"
    while True:
        sys.stdout.write(f"{json.dumps(answer)}\n")
        sys.stdout.flush()
        if not (length := sys.stdin.buffer.read(4)):
            return
        raw = sys.stdin.buffer.read(int.from_bytes(length))
        signal.setitimer(signal.ITIMER_PROF, seconds)  # Its signal ends the process, also in the midst of C.
        answer = None
        with suppress(Exception):
            answer = astuple(parser.read(raw, us))
        signal.setitimer(signal.ITIMER_PROF, 0)


if __name__ == "__main__":
    _serve(sys.argv[1], float(sys.argv[2]))
