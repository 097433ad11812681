"""A small mailing list: it sends what it gets to everybody on it, with or without the writer in `From`."""

from __future__ import annotations

import asyncio
from dataclasses import dataclass, field
from email import message_from_bytes
from email.message import EmailMessage
from email.policy import default
from email.utils import parseaddr

from tests.adapters.email.imap_server import US, PostOffice
from tests.support.harness import PATIENCE

LIST = "dnswg@example.org"


@dataclass(slots=True)
class MailingList:
    """`hides`: it puts its own address into `From`, as many do since DMARC. `archive`: all posts."""

    office: PostOffice
    hides: bool = False
    archive: list[EmailMessage] = field(default_factory=list)
    _news: asyncio.Event = field(default_factory=asyncio.Event)

    def __post_init__(self) -> None:
        self.office.site.letters.mailboxes[LIST] = self.takes

    async def takes(self, raw: bytes) -> None:
        mail = message_from_bytes(raw, policy=default)
        assert isinstance(mail, EmailMessage)
        name, address = parseaddr(str(mail["From"]))
        mail["List-Id"], mail["Precedence"] = "<dnswg.example.org>", "list"
        mail["List-Post"] = f"<mailto:{LIST}>"
        if self.hides:
            del mail["Reply-To"]
            mail["Reply-To"] = f"{LIST}, {name} <{address}>"
            mail.replace_header("From", f"{name} via Dnswg <{LIST}>")
        self.archive.append(mail)
        self._news.set()
        await self.office.site.letters.mailboxes[US](mail.as_bytes())

    async def post(self, number: int) -> EmailMessage:
        """The post with this number, once it is there."""
        async with asyncio.timeout(PATIENCE):
            while len(self.archive) < number:
                self._news.clear()
                await self._news.wait()
        return self.archive[number - 1]

    async def hears(self, who: str, text: str, to: EmailMessage | None = None) -> None:
        """Somebody writes to the list."""
        mail = EmailMessage(default)
        mail["From"], mail["To"] = who, LIST
        mail["Subject"] = f"Re: {to['Subject']}" if to else "Something else"
        if to is not None:
            mail["In-Reply-To"] = str(to["Message-ID"])
        mail["Message-ID"] = f"<{len(self.archive)}@people.example>"
        mail.set_content(text)
        await self.office.posts(mail, LIST)
