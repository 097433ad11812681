"""The subprocess that `sandbox.py` starts. It imports only what parsing an email requires."""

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

MAX_MEMORY_BYTES: Final = 512 * 1024 * 1024
"""The address space limit of the whole process."""


def _parse_emails(own_address: str, cpu_seconds: float) -> None:
    """Parse emails from standard input until it ends."""
    os.nice(10)
    with suppress(ValueError):  # macOS does not support this limit.
        resource.setrlimit(resource.RLIMIT_AS, (MAX_MEMORY_BYTES, MAX_MEMORY_BYTES))
    normalize_email("warm-up@example.org")  # Load the validator now, outside the first email's time limit.
    response: object = "ready"
    while True:
        sys.stdout.write(f"{json.dumps(response)}\n")
        sys.stdout.flush()
        if not (length := sys.stdin.buffer.read(4)):
            return
        raw = sys.stdin.buffer.read(int.from_bytes(length))
        # SIGPROF terminates the process, even inside C code.
        signal.setitimer(signal.ITIMER_PROF, cpu_seconds)
        response = None
        with suppress(Exception):
            response = astuple(parser.parse_email(raw, own_address))
        signal.setitimer(signal.ITIMER_PROF, 0)


if __name__ == "__main__":
    _parse_emails(sys.argv[1], float(sys.argv[2]))
