"""The mailbox in which answers arrive, read by IMAP. Headers come first: what answers none of our e-mails stays there,
unread. What was dealt with is deleted, since votes should not lie in a mailbox. What could not be read
gets a flag, and is not tried again while it has it."""

from __future__ import annotations

import asyncio
import logging
import socket
from collections.abc import Callable, Coroutine, Iterator
from contextlib import contextmanager, suppress
from datetime import datetime, timedelta
from enum import Enum, auto
from imaplib import IMAP4
from threading import Event
from time import monotonic, sleep
from typing import TYPE_CHECKING, Final
from urllib.parse import unquote, urlsplit

from adapters.email.inbound.parser import MOST
from bot.ports import Clock, UnavailableError

if TYPE_CHECKING:
    from imap_tools import BaseMailBox

log = logging.getLogger(__name__)

PATIENCE: Final = 30.0
"""Seconds that we wait for an answer of the server."""
IDLE: Final = 300
"""Seconds after which we look, also where the server said nothing."""
WITHOUT_IDLE: Final = 60.0
"""The same for a server that never says anything by itself."""
AGAIN: Final = 60.0
"""Seconds until we try again, after a fault."""
RECENT: Final = timedelta(days=60)
"""Older e-mails are not looked at."""


class Handling(Enum):
    """What becomes of an e-mail."""

    LEAVE = auto()
    """It is for people who read that mailbox."""
    READ = auto()
    """Its headers do not say enough."""
    DELETE = auto()
    SET_ASIDE = auto()


Take = Callable[[bytes, bool], Coroutine[None, None, Handling]]
"""(e-mail, whether it is more than its headers): deals with it."""


class Mailbox:
    """Reads in a thread of its own."""

    def __init__(self, url: str, clock: Clock) -> None:
        self._url, self._clock = url, clock
        self._open: BaseMailBox | None = None
        self._ends = Event()
        self.trouble = ""
        """Why nothing is read now."""
        self.set_aside = 0
        """How many e-mails, since we started."""

    async def run(self, take: Take) -> None:
        """Until it is cancelled. What goes wrong is tried again."""
        loop = asyncio.get_running_loop()
        expected: tuple[type[Exception], ...] = (*faults(), UnavailableError)

        def taken(raw: bytes, is_whole: bool) -> Handling:
            return asyncio.run_coroutine_threadsafe(take(raw, is_whole), loop).result()

        try:
            while True:
                reading = asyncio.ensure_future(asyncio.to_thread(self._read, taken))
                try:
                    await asyncio.shield(reading)
                except asyncio.CancelledError:
                    self._hang_up()
                    with suppress(Exception):
                        await reading
                    raise
                except expected as fault:
                    self.trouble = f"the mailbox cannot be read ({type(fault).__name__})"
                    log.warning("%s: %s", self.trouble, fault, extra={"action": "mailbox_failed"})
                except Exception:
                    self.trouble = "the mailbox cannot be read: see the log"
                    log.exception("the mailbox cannot be read", extra={"action": "mailbox_failed"})
                await asyncio.sleep(AGAIN)
        finally:
            self._hang_up()

    def _hang_up(self) -> None:
        """The thread may wait for the server: it hears of the end by this."""
        self._ends.set()
        if self._open is not None:
            with suppress(OSError):
                self._open.client.sock.shutdown(socket.SHUT_RDWR)

    def _read(self, taken: Callable[[bytes, bool], Handling]) -> None:
        with opened(self._url) as box:
            self._open, last = box, 0
            idles = b"IDLE" in box.client.capability()[1][0].split()  # Only now it says all.
            while not self._ends.is_set():
                box.client.response("EXISTS")  # What was told until now.
                for uid in _new(box, last, self._clock.now()):
                    handling = taken(_fetched(box, uid, "HEADER"), False)
                    if handling is Handling.READ:
                        handling = taken(_fetched(box, uid, ""), True)
                    if handling is Handling.DELETE:
                        box.delete(str(uid))
                    elif handling is Handling.SET_ASIDE:
                        box.flag(str(uid), "\\Flagged", True)
                        self.set_aside += 1
                    last = uid
                self.trouble = ""
                if box.client.response("EXISTS")[1] != [None]:
                    continue  # Something came meanwhile: the server does not tell that again.
                if idles:
                    _wait(box)
                else:
                    self._ends.wait(WITHOUT_IDLE)


def faults() -> tuple[type[Exception], ...]:
    """What a connection to a mailbox may raise."""
    from imap_tools import ImapToolsError

    return ImapToolsError, IMAP4.error, OSError


@contextmanager
def opened(url: str) -> Iterator[BaseMailBox]:
    """The inbox at `imaps://user:password@host`."""
    from imap_tools import MailBox, MailBoxUnencrypted  # Only who reads answers needs it.

    parts = urlsplit(url)
    kind, port = (MailBox, 993) if parts.scheme == "imaps" else (MailBoxUnencrypted, 143)
    box = kind(parts.hostname or "", parts.port or port, timeout=PATIENCE)
    try:
        user, password = unquote(parts.username or ""), unquote(parts.password or "")
        (box.login if f"{user}{password}".isascii() else box.login_utf8)(user, password)
        yield box
    finally:
        with suppress(*faults()):
            box.logout()
        with suppress(OSError):
            box.client.shutdown()


def awaited(url: str, message: str, patience: float) -> bool:
    """Whether an e-mail with this Message-ID arrives within so many seconds. It is deleted there."""
    from imap_tools import AND, H

    ends = monotonic() + patience
    with opened(url) as box:
        while not (found := box.uids(AND(header=H("Message-ID", message)))):
            if monotonic() > ends:
                return False
            sleep(1)
        box.delete(found)
    return True


def _wait(box: BaseMailBox) -> None:
    """Until the server tells that something came. `idle.wait` of the library would lose a line that comes in two
    pieces."""
    from imap_tools.idle import get_socket_poller

    box.idle.start()  # type: ignore[no-untyped-call]
    if not _has_buffered_input(box.client):
        get_socket_poller(box.client.sock, IDLE)
    box.idle.stop()  # type: ignore[no-untyped-call]


def _has_buffered_input(client: IMAP4) -> bool:
    """Check for data that arrived with the previous line. Polling the socket would miss it."""
    if "_readbuf" in vars(client):  # From Python 3.14, imaplib has its own buffer instead of a buffered file.
        return any(vars(client)["_readbuf"])
    timeout = client.sock.gettimeout()
    client.sock.settimeout(0)
    try:
        return bool(vars(client)["file"].peek(1))
    except OSError:
        return False
    finally:
        client.sock.settimeout(timeout)


def _new(box: BaseMailBox, last: int, now: datetime) -> list[int]:
    """The numbers of the e-mails that came after the one with the number `last`."""
    from imap_tools import AND, U

    new = AND(date_gte=(now - RECENT).date(), uid=U(str(last + 1), "*"), flagged=False)
    return sorted(uid for uid in map(int, box.uids(new)) if uid > last)  # The last one is always among them.


def _fetched(box: BaseMailBox, uid: int, section: str) -> bytes:
    """As much of it as we read. Nothing is marked as read. Empty: another instance has dealt with it."""
    _, answer = box.client.uid("FETCH", str(uid), f"(BODY.PEEK[{section}]<0.{MOST + 1}>)")
    return next((bytes(each[1]) for each in answer if isinstance(each, tuple)), b"")
