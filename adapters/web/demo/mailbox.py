"""The demo's mailbox, which keeps the emails that the application sends."""

from collections import deque
from collections.abc import Iterable
from datetime import datetime
from email.message import EmailMessage
from email.utils import parseaddr
from typing import Final, override

from pydantic import BaseModel

from adapters.common.links.signing import LinkSigner
from adapters.email.gateway import EmailGateway
from bot.ports.clock import Clock
from bot.ports.store import Transaction
from bot.settings import Settings

MAX_EMAILS: Final = 20


class StoredEmail(BaseModel):
    """An email as its recipient would see it."""

    key: str
    """The local part of its Message-ID."""
    sent_at: datetime
    recipient: str
    subject: str
    html: str


class DemoMailbox[T: Transaction](EmailGateway[T]):
    """An email gateway that keeps the latest emails, and never connects to a server."""

    def __init__(
        self, settings: Settings, links: LinkSigner, clock: Clock, history: Iterable[StoredEmail] = ()
    ) -> None:
        super().__init__(settings, links, clock)
        self.emails = deque(history, MAX_EMAILS)

    @override
    async def can_send_to(self, address: str) -> bool:
        """Accept every address."""
        return True

    @override
    async def _submit(self, to: str, message: EmailMessage, sender: str | None = None) -> None:
        body = message.get_body(("html",))
        if isinstance(body, EmailMessage):  # Posts to mailing lists have no HTML part.
            self.emails.append(
                StoredEmail(
                    key=parseaddr(message["Message-ID"])[1].partition("@")[0],
                    sent_at=self._clock.now(),
                    recipient=to,
                    subject=str(message["Subject"]),
                    html=body.get_content(),
                )
            )
