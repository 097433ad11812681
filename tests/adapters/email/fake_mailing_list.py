"""A fake mailing list that archives each post and forwards it to Convenor."""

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
    """A mailing list with a public archive.

    Attributes:
        rewrites_from: Whether the list puts its own address in `From`, as many do because of DMARC.
        archive: All posts, oldest first.
    """

    office: PostOffice
    hides: bool = False
    archive: list[EmailMessage] = field(default_factory=list)
    _news: asyncio.Event = field(default_factory=asyncio.Event)

    def __post_init__(self) -> None:
        self.office.site.letters.mailboxes[LIST] = self.takes

    async def takes(self, raw: bytes) -> None:
        email = message_from_bytes(raw, policy=default)
        assert isinstance(email, EmailMessage)
        name, address = parseaddr(str(email["From"]))
        email["List-Id"], email["Precedence"] = "<dnswg.example.org>", "list"
        email["List-Post"] = f"<mailto:{LIST}>"
        if self.hides:
            del email["Reply-To"]
            email["Reply-To"] = f"{LIST}, {name} <{address}>"
            email.replace_header("From", f"{name} via Dnswg <{LIST}>")
        self.archive.append(email)
        self._news.set()
        await self.office.site.letters.mailboxes[US](email.as_bytes())

    async def post(self, number: int) -> EmailMessage:
        """Wait for the post with this 1-based number, and return it."""
        async with asyncio.timeout(PATIENCE):
            while len(self.archive) < number:
                self._news.clear()
                await self._news.wait()
        return self.archive[number - 1]

    async def hears(self, who: str, text: str, to: EmailMessage | None = None) -> None:
        """Send a post to the list."""
        email = EmailMessage(default)
        email["From"], email["To"] = who, LIST
        email["Subject"] = f"Re: {to['Subject']}" if to else "Something else"
        if to is not None:
            email["In-Reply-To"] = str(to["Message-ID"])
        email["Message-ID"] = f"<{len(self.archive)}@people.example>"
        email.set_content(text)
        await self.office.posts(email, LIST)
