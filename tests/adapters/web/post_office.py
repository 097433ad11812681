"""A real mailbox on this machine, which Convenor reads, and people who answer its e-mails."""

from __future__ import annotations

import asyncio
from argparse import Namespace
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass
from email.message import EmailMessage
from email.utils import make_msgid

import pytest
from aiosmtplib import send
from imap_tools import MailMessageFlags
from pymap.backend.dict import DictBackend
from pymap.imap import IMAPService
from pysasl import SASLAuth
from pysasl.hashing import Cleartext

from adapters.web import mailbox
from tests.adapters.program import free_port
from tests.adapters.web.site import Site, opened
from tests.world import PATIENCE

US = "bot@example.org"
_WAYS_TO_SIGN_IN = SASLAuth.defaults()


@dataclass(slots=True)
class PostOffice:
    """Everybody's e-mails go to one SMTP server. What is for Convenor lies in its mailbox."""

    site: Site
    url: str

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
        mail = EmailMessage()
        given = {
            "From": str(to["To"]), "To": US, "Subject": f"Re: {to['Subject']}",
            "Message-ID": make_msgid(domain="home.example"),
            "In-Reply-To": str(to["Message-ID"]), **{name.replace("_", "-"): value for name, value in headers.items()},
        }  # fmt: skip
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
            while not self.site.letters.interaction:
                await self.subjects()  # It takes a moment, in which Convenor reads.
                await self.site.settles()
        return await self.site.letters.next()

    async def subjects(self) -> list[str]:
        """Of what lies in the mailbox."""
        flags = {MailMessageFlags.SEEN: " (read)", MailMessageFlags.FLAGGED: " (set aside)"}

        def look() -> list[str]:
            with mailbox.opened(self.url) as box:
                found = box.fetch(mark_seen=False, headers_only=True)
                return [each.subject + "".join(flags.get(flag, "") for flag in each.flags) for each in found]

        return await asyncio.to_thread(look)

    async def holds(self, *subjects: str) -> None:
        """Waits until just these lie in the mailbox, unread. Then what Convenor answers has gone."""
        left: list[str] | None = None
        try:
            async with asyncio.timeout(PATIENCE):
                while left != [*subjects]:
                    left = await self.subjects()
        except TimeoutError:
            raise AssertionError(f"in the mailbox: {left}") from None
        await self.site.settles()


@asynccontextmanager
async def opened_office(database: str) -> AsyncIterator[PostOffice]:
    port = free_port()
    given = Namespace(
        host="127.0.0.1", port=port, debug=False, cert=None, key=None, tls=False, proxy_protocol=None,
        inherited_sockets=None, passlib_cfg=None, demo_data=False, demo_user="bot", demo_password="secret",
    )  # fmt: skip
    url = f"imap://bot:secret@127.0.0.1:{port}"
    backend, config = await DictBackend.init(given, hash_context=Cleartext())
    async with AsyncExitStack() as stack:
        # For each connection pymap would look through all installed packages.
        stack.enter_context(pytest.MonkeyPatch.context()).setattr(type(config), "tls_auth", _WAYS_TO_SIGN_IN)
        await backend.start(stack)
        await IMAPService(backend, config).start(stack)
        site = await stack.enter_async_context(opened(database, CONVENOR_IMAP_URL=url))

        def deliver(raw: bytes) -> None:
            with mailbox.opened(url) as box:
                box.append(raw, "INBOX", dt=site.world.now)

        async def takes(raw: bytes) -> None:
            await asyncio.to_thread(deliver, raw)

        site.letters.mailboxes[US] = takes
        yield PostOffice(site, url)
