"""A real mailbox on this machine, which Convenor reads, and people who answer its e-mails."""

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
    """Everybody's e-mails go to one SMTP server. What is for Convenor lies in its mailbox."""

    site: Site
    url: str
    _inbox: MailboxData

    async def replies(self, to: EmailMessage, text: str, **headers: str) -> EmailMessage:
        """Writes it, and sends it."""
        mail = self.reply(to, text, **headers)
        await self.posts(mail)
        return mail

    async def arrives(self, mail: EmailMessage) -> None:
        """In the mailbox, by another way than our mail server."""
        await self.site.letters.mailboxes[US](mail.as_bytes())

    def reply(self, to: EmailMessage, text: str, **headers: str) -> EmailMessage:
        """An answer as people write it. `headers`: others than usual, with `_` for `-`; empty for none."""
        mail = EmailMessage(default)
        given = {
            "From": str(to["To"]),
            "To": US,
            "Subject": f"Re: {to['Subject']}",
            "Message-ID": make_msgid(domain="home.example"),
            "In-Reply-To": str(to["Message-ID"]),
            **{name.replace("_", "-"): value for name, value in headers.items()},
        }
        for name, value in given.items():
            if value:
                mail[name] = value
        quoted = "".join(f"> {line}\n" for line in str(to.get_body(("plain",))).splitlines())
        mail.set_content(f"{text}\n\nOn Tue, Convenor <{US}> wrote:\n{quoted}")
        return mail

    async def posts(self, mail: EmailMessage | bytes, to: str = US) -> None:
        port = self.site.letters.port
        await send(mail, sender="somebody@home.example", recipients=[to], hostname="127.0.0.1", port=port)

    async def answer(self) -> EmailMessage:
        """The next e-mail that somebody gets."""
        async with asyncio.timeout(PATIENCE):
            async for _ in self._changes():
                await self.site.settles()
                if self.site.letters.interaction:
                    break
        return await self.site.letters.next()

    async def holds(self, *subjects: str) -> None:
        """Waits until just these lie in the mailbox, unread. Then what Convenor answers has gone."""
        left: list[str] | None = None
        try:
            async with asyncio.timeout(PATIENCE):
                async for _ in self._changes():
                    left = [_subject(each) async for each in self._inbox.messages()]
                    if left == [*subjects]:
                        break
        except TimeoutError:
            raise AssertionError(f"in the mailbox: {left}") from None
        await self.site.settles()

    async def _changes(self) -> AsyncIterator[None]:
        """Now, and after each change in the mailbox."""
        while True:
            changed = self._inbox._updated.or_event()
            yield
            await changed.wait()


def _subject(message: Message) -> str:
    marks = {Seen: " (read)", Flagged: " (set aside)"}
    assert message._content is not None
    subject = str(message._content.header.parsed.subject or "")
    return subject + "".join(marks.get(flag, "") for flag in message.permanent_flags)


async def _update_selected(
    box: MailboxData, selected: SelectedMailbox, *, wait_on: Event | None = None
) -> SelectedMailbox:
    """Real servers tell at once what came just before an IDLE. pymap would wait for the next change."""
    has_news = selected.mod_sequence != box._mod_sequences.highest
    return await _UPDATE_SELECTED(box, selected, wait_on=None if has_news else wait_on)


async def _serve(server: IMAPServer, *connection: Any) -> None:
    """Keep a reference to the connection's task. pymap keeps none, so garbage collection could end the connection."""
    _CONNECTIONS.add(task := asyncio.current_task())
    try:
        await _SERVE(server, *connection)
    finally:
        _CONNECTIONS.discard(task)


@cache
def _port() -> int:
    """Always the same: then a site can begin as the one before did (site_snapshot.py)."""
    return free_port()


@asynccontextmanager
async def opened_office(database: str) -> AsyncIterator[PostOffice]:
    port = _port()
    given = Namespace(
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
    backend, config = await DictBackend.init(given, hash_context=Cleartext())
    mailboxes = MailboxSet()
    config.set_cache["bot"] = mailboxes, FilterSet()
    inbox = await mailboxes.get_mailbox("INBOX")
    async with AsyncExitStack() as stack:
        patch = stack.enter_context(pytest.MonkeyPatch.context())
        # For each connection pymap would look through all installed packages.
        patch.setattr(type(config), "tls_auth", _WAYS_TO_SIGN_IN)
        patch.setattr(MailboxData, "update_selected", _update_selected)
        patch.setattr(IMAPServer, "__call__", _serve)
        await backend.start(stack)
        await IMAPService(backend, config).start(stack)
        site = await stack.enter_async_context(opened(database, CONVENOR_IMAP_URL=url))

        async def takes(raw: bytes) -> None:
            lines = re.sub(rb"\r?\n", b"\r\n", raw)
            await inbox.append(AppendMessage(lines, site.world.now))

        site.letters.mailboxes[US] = takes
        yield PostOffice(site, url, inbox)
