"""The IMAP client for the mailbox in which replies arrive.

Headers are fetched first, and unrelated emails are left unread. Processed emails are deleted, because votes
should not remain in a mailbox. Unreadable emails are flagged, and are skipped while they have the flag.
"""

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
IDLE: Final = 300
"""How long to wait in IDLE before checking the mailbox anyway."""
WITHOUT_IDLE: Final = 60.0
"""The interval between checks if the server does not support IDLE."""
AGAIN: Final = 60.0
RECENT: Final = timedelta(days=60)
"""Older emails are ignored."""


class Handling(Enum):
    """The action to take on an email in the mailbox."""

    LEAVE = auto()
    """Leave it unread, for the people who read this mailbox."""
    READ = auto()
    """Fetch the whole email, because its headers are not enough."""
    DELETE = auto()
    SET_ASIDE = auto()
    """Flag it as unreadable."""


Take = Callable[[bytes, bool], Coroutine[None, None, Handling]]
"""A function that processes a raw email. Its second argument is false if only the headers were fetched."""


class Mailbox:
    """A watcher that reads an IMAP mailbox in a worker thread."""

    def __init__(self, url: str, clock: Clock) -> None:
        self._url, self._clock = url, clock
        self._open: BaseMailBox | None = None
        self._ends = Event()
        self.trouble = ""
        """The reason why the mailbox cannot be read. Empty while it can."""
        self.set_aside = 0
        """The number of emails that were flagged as unreadable since start-up."""

    async def run(self, take: Take) -> None:
        """Pass each new email to the handler until cancelled, reconnecting after errors."""
        loop = asyncio.get_running_loop()
        expected_errors: tuple[type[Exception], ...] = (*faults(), UnavailableError)

        def handle_in_loop(raw: bytes, has_body: bool) -> Handling:
            return asyncio.run_coroutine_threadsafe(take(raw, has_body), loop).result()

        try:
            while True:
                reading = asyncio.ensure_future(asyncio.to_thread(self._read, handle_in_loop))
                try:
                    await asyncio.shield(reading)
                except asyncio.CancelledError:
                    self._hang_up()
                    with suppress(Exception):
                        await reading
                    raise
                except expected_errors as error:
                    self.trouble = f"the mailbox cannot be read ({type(error).__name__})"
                    log.warning("%s: %s", self.trouble, error, extra={"action": "mailbox_failed"})
                except Exception:
                    self.trouble = "the mailbox cannot be read: see the log"
                    log.exception("the mailbox cannot be read", extra={"action": "mailbox_failed"})
                await asyncio.sleep(AGAIN)
        finally:
            self._hang_up()

    def _hang_up(self) -> None:
        """Stop the worker thread, shutting down the socket in case it is waiting for the server."""
        self._ends.set()
        if self._open is not None:
            with suppress(OSError):
                self._open.client.sock.shutdown(socket.SHUT_RDWR)

    def _read(self, taken: Callable[[bytes, bool], Handling]) -> None:
        with opened(self._url) as mailbox:
            self._open, last_uid = mailbox, 0
            # Servers list all capabilities only after login.
            supports_idle = b"IDLE" in mailbox.client.capability()[1][0].split()
            while not self._ends.is_set():
                mailbox.client.response("EXISTS")  # Discard earlier EXISTS responses.
                for uid in _new(mailbox, last_uid, self._clock.now()):
                    action = taken(_fetched(mailbox, uid, "HEADER"), False)
                    if action is Handling.READ:
                        action = taken(_fetched(mailbox, uid, ""), True)
                    if action is Handling.DELETE:
                        mailbox.delete(str(uid))
                    elif action is Handling.SET_ASIDE:
                        mailbox.flag(str(uid), "\\Flagged", True)
                        self.set_aside += 1
                    last_uid = uid
                self.trouble = ""
                if mailbox.client.response("EXISTS")[1] != [None]:
                    continue  # An email arrived meanwhile, and the server will not announce it again.
                if supports_idle:
                    _wait(mailbox)
                else:
                    self._ends.wait(WITHOUT_IDLE)


def faults() -> tuple[type[Exception], ...]:
    """List the exception types that an IMAP connection can raise."""
    from imap_tools import ImapToolsError

    return ImapToolsError, IMAP4.error, OSError


@contextmanager
def opened(url: str) -> Iterator[BaseMailBox]:
    """Log in to the inbox at `imaps://user:password@host`, and log out on exit."""
    from imap_tools import MailBox, MailBoxUnencrypted  # Imported late: only needed if replies are read.

    parts = urlsplit(url)
    mailbox_class, port = (MailBox, 993) if parts.scheme == "imaps" else (MailBoxUnencrypted, 143)
    mailbox = mailbox_class(parts.hostname or "", parts.port or port, timeout=PATIENCE)
    try:
        user, password = unquote(parts.username or ""), unquote(parts.password or "")
        (mailbox.login if f"{user}{password}".isascii() else mailbox.login_utf8)(user, password)
        yield mailbox
    finally:
        with suppress(*faults()):
            mailbox.logout()
        with suppress(OSError):
            mailbox.client.shutdown()


def awaited(url: str, message: str, patience: float) -> bool:
    """Wait for an email with this Message-ID, delete it, and return whether it arrived in time."""
    from imap_tools import AND, H

    deadline = monotonic() + patience
    with opened(url) as mailbox:
        while not (uids := mailbox.uids(AND(header=H("Message-ID", message)))):
            if monotonic() > deadline:
                return False
            sleep(1)
        mailbox.delete(uids)
    return True


def _wait(box: BaseMailBox) -> None:
    """Wait in IDLE until the server sends data.

    The library's `idle.wait` would lose a line that arrives in two pieces.
    """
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
    """List the UIDs of the recent, unflagged emails after `last_uid`."""
    from imap_tools import AND, U

    criteria = AND(date_gte=(now - RECENT).date(), uid=U(str(last + 1), "*"), flagged=False)
    # A range that ends in `*` always matches the newest email.
    return sorted(uid for uid in map(int, box.uids(criteria)) if uid > last)


def _fetched(box: BaseMailBox, uid: int, section: str) -> bytes:
    """Fetch a section up to the size limit, without marking the email as seen.

    The result is empty if another instance has already deleted the email.
    """
    _, response = box.client.uid("FETCH", str(uid), f"(BODY.PEEK[{section}]<0.{MOST + 1}>)")
    return next((bytes(part[1]) for part in response if isinstance(part, tuple)), b"")
