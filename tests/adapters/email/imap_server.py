"""A loopback IMAP server for Convenor's mailbox, with helpers for replying to its emails."""

from __future__ import annotations

import asyncio
import re
from argparse import Namespace
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass
from email.message import EmailMessage
from email.policy import default
from email.utils import make_msgid
from functools import cache
from typing import Any

import pytest
from aiosmtplib import send
from pymap.backend.dict import DictBackend
from pymap.backend.dict.filter import FilterSet
from pymap.backend.dict.mailbox import MailboxData, MailboxSet, Message
from pymap.concurrent import Event
from pymap.imap import IMAPServer, IMAPService
from pymap.parsing.message import AppendMessage
from pymap.parsing.specials.flag import Flagged, Seen
from pymap.selected import SelectedMailbox
from pysasl import SASLAuth
from pysasl.hashing import Cleartext

from tests.support.harness import PATIENCE
from tests.support.program import free_port
from tests.support.site import Site, opened

US = "bot@example.org"
_WAYS_TO_SIGN_IN = SASLAuth.defaults()
_UPDATE_SELECTED = MailboxData.update_selected
_SERVE = IMAPServer.__call__
_CONNECTIONS: set[object] = set()


@dataclass(slots=True)
class PostOffice:
    """A loopback SMTP server and the IMAP mailbox to which it delivers Convenor's email."""

    site: Site
    url: str
    _inbox: MailboxData

    async def replies(self, to: EmailMessage, text: str, **headers: str) -> EmailMessage:
        """Compose a reply, send it by SMTP and return it."""
        email = self.reply(to, text, **headers)
        await self.posts(email)
        return email

    async def arrives(self, mail: EmailMessage) -> None:
        """Put an email directly into the mailbox, bypassing SMTP."""
        await self.site.letters.mailboxes[US](mail.as_bytes())

    def reply(self, to: EmailMessage, text: str, **headers: str) -> EmailMessage:
        """Compose a top-posted reply that quotes the original.

        `headers` overrides the default headers. Write `_` for `-` in a name, and pass an empty value to
        omit a header.
        """
        email = EmailMessage(default)
        all_headers = {
            "From": str(to["To"]),
            "To": US,
            "Subject": f"Re: {to['Subject']}",
            "Message-ID": make_msgid(domain="home.example"),
            "In-Reply-To": str(to["Message-ID"]),
            **{name.replace("_", "-"): value for name, value in headers.items()},
        }
        for name, value in all_headers.items():
            if value:
                email[name] = value
        quoted = "".join(f"> {line}\n" for line in str(to.get_body(("plain",))).splitlines())
        email.set_content(f"{text}\n\nOn Tue, Convenor <{US}> wrote:\n{quoted}")
        return email

    async def posts(self, mail: EmailMessage | bytes, to: str = US) -> None:
        port = self.site.letters.port
        await send(mail, sender="somebody@home.example", recipients=[to], hostname="127.0.0.1", port=port)

    async def answer(self) -> EmailMessage:
        """Wait for the next outgoing email, and return it."""
        async with asyncio.timeout(PATIENCE):
            async for _ in self._changes():
                await self.site.settles()
                if self.site.letters.interaction:
                    break
        return await self.site.letters.next()

    async def holds(self, *subjects: str) -> None:
        """Wait until the mailbox holds exactly these subjects and Convenor has sent its replies."""
        remaining: list[str] | None = None
        try:
            async with asyncio.timeout(PATIENCE):
                async for _ in self._changes():
                    remaining = [_subject(message) async for message in self._inbox.messages()]
                    if remaining == [*subjects]:
                        break
        except TimeoutError:
            raise AssertionError(f"in the mailbox: {remaining}") from None
        await self.site.settles()

    async def _changes(self) -> AsyncIterator[None]:
        """Yield once immediately, then after each change to the mailbox."""
        while True:
            changed = self._inbox._updated.or_event()
            yield
            await changed.wait()


def _subject(message: Message) -> str:
    suffixes = {Seen: " (read)", Flagged: " (set aside)"}
    assert message._content is not None
    subject = str(message._content.header.parsed.subject or "")
    return subject + "".join(suffixes.get(flag, "") for flag in message.permanent_flags)


async def _update_selected(
    box: MailboxData, selected: SelectedMailbox, *, wait_on: Event | None = None
) -> SelectedMailbox:
    """Report changes made just before IDLE at once, as real servers do. pymap waits for the next change."""
    has_changes = selected.mod_sequence != box._mod_sequences.highest
    return await _UPDATE_SELECTED(box, selected, wait_on=None if has_changes else wait_on)


async def _serve(server: IMAPServer, *connection: Any) -> None:
    """Keep a reference to the connection's task. pymap keeps none, so garbage collection could end the connection."""
    _CONNECTIONS.add(task := asyncio.current_task())
    try:
        await _SERVE(server, *connection)
    finally:
        _CONNECTIONS.discard(task)


@cache
def _port() -> int:
    """Return the same port on every call, so that site snapshots can be reused (see site_snapshot.py)."""
    return free_port()


@asynccontextmanager
async def opened_office(database: str) -> AsyncIterator[PostOffice]:
    port = _port()
    options = Namespace(
        host="127.0.0.1",
        port=port,
        debug=False,
        cert=None,
        key=None,
        tls=False,
        proxy_protocol=None,
        inherited_sockets=None,
        passlib_cfg=None,
        demo_data=False,
        demo_user="bot",
        demo_password="secret",
    )
    url = f"imap://bot:secret@127.0.0.1:{port}"
    backend, config = await DictBackend.init(options, hash_context=Cleartext())
    mailboxes = MailboxSet()
    config.set_cache["bot"] = mailboxes, FilterSet()
    inbox = await mailboxes.get_mailbox("INBOX")
    async with AsyncExitStack() as stack:
        patch = stack.enter_context(pytest.MonkeyPatch.context())
        # Otherwise pymap scans all installed packages on every connection.
        patch.setattr(type(config), "tls_auth", _WAYS_TO_SIGN_IN)
        patch.setattr(MailboxData, "update_selected", _update_selected)
        patch.setattr(IMAPServer, "__call__", _serve)
        await backend.start(stack)
        await IMAPService(backend, config).start(stack)
        site = await stack.enter_async_context(opened(database, CONVENOR_IMAP_URL=url))

        async def append_to_inbox(raw: bytes) -> None:
            lines = re.sub(rb"\r?\n", b"\r\n", raw)
            await inbox.append(AppendMessage(lines, site.world.now))

        site.letters.mailboxes[US] = append_to_inbox
        yield PostOffice(site, url, inbox)
