"""A fake mailing list that archives each post and forwards it to Convenor."""

import asyncio
from dataclasses import dataclass, field
from email import message_from_bytes
from email.message import EmailMessage
from email.policy import default
from email.utils import parseaddr

from tests.adapters.email.imap_server import BOT_ADDRESS, ReplyMailbox
from tests.support.harness import TIMEOUT_SECONDS

LIST_ADDRESS = "dnswg@example.org"


@dataclass(slots=True)
class FakeMailingList:
    """A mailing list with a public archive.

    Attributes:
        rewrites_from: Whether the list puts its own address in `From`, as many do because of DMARC.
        archive: All posts, oldest first.
    """

    mailbox: ReplyMailbox
    rewrites_from: bool = False
    archive: list[EmailMessage] = field(default_factory=list)
    _post_arrived: asyncio.Event = field(default_factory=asyncio.Event)

    def __post_init__(self) -> None:
        self.mailbox.site.mail_server.mailboxes[LIST_ADDRESS] = self.receive

    async def receive(self, raw: bytes) -> None:
        email = message_from_bytes(raw, policy=default)
        assert isinstance(email, EmailMessage)
        name, address = parseaddr(str(email["From"]))
        email["List-Id"], email["Precedence"] = "<dnswg.example.org>", "list"
        email["List-Post"] = f"<mailto:{LIST_ADDRESS}>"
        if self.rewrites_from:
            del email["Reply-To"]
            email["Reply-To"] = f"{LIST_ADDRESS}, {name} <{address}>"
            email.replace_header("From", f"{name} via Dnswg <{LIST_ADDRESS}>")
        self.archive.append(email)
        self._post_arrived.set()
        await self.mailbox.site.mail_server.mailboxes[BOT_ADDRESS](email.as_bytes())

    async def wait_for_post(self, number: int) -> EmailMessage:
        """Wait for the post with this 1-based number, and return it."""
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while len(self.archive) < number:
                self._post_arrived.clear()
                await self._post_arrived.wait()
        return self.archive[number - 1]

    async def send_post(self, sender: str, text: str, in_reply_to: EmailMessage | None = None) -> None:
        """Send a post to the list."""
        email = EmailMessage(default)
        email["From"], email["To"] = sender, LIST_ADDRESS
        email["Subject"] = f"Re: {in_reply_to['Subject']}" if in_reply_to else "Something else"
        if in_reply_to is not None:
            email["In-Reply-To"] = str(in_reply_to["Message-ID"])
        email["Message-ID"] = f"<{len(self.archive)}@people.example>"
        email.set_content(text)
        await self.mailbox.send_email(email, LIST_ADDRESS)
