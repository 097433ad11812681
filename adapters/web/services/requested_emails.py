"""Sending the links that somebody has just asked for, and retrying them through a short outage.

They bypass the outbox, because they sign in and their addresses may be strangers'. For each account, the vault keeps
the last one that has failed, so that it outlives a restart. An instance that starts during an outage may therefore
send a link that another sends too.
"""

import logging
from collections import deque
from datetime import datetime, timedelta
from typing import Final

from pydantic import BaseModel

from adapters.common.rate_limits import MAX_QUEUED_EMAILS
from adapters.email.gateway import EmailGateway
from adapters.email.rendering import OutgoingEmail
from bot.contracts.interactions import UserLocale
from bot.errors import GatewayError
from bot.i18n import Text, verbatim_text
from bot.ports.clock import Clock
from bot.ports.store import Transaction
from bot.ports.vault import EXPIRING_NAMESPACE_PREFIX, Vault
from bot.rendering.reply_json import deserialize_reply

log = logging.getLogger(__name__)

RETRY_PERIOD: Final = timedelta(hours=1)
"""After this time, whoever asked has given up or has asked again."""
MIN_RETRY_DELAY: Final = timedelta(seconds=10)
_MAX_RETRY_DELAY: Final = timedelta(minutes=2)


class LinkEmail(BaseModel, frozen=True):
    """An email with a requested link, in a form that can be stored."""

    account: str
    """The account that the link signs in. Its erasure deletes the stored email."""
    address: str
    language: str
    subject: str
    body: str
    """The result of `serialize_reply`."""
    button_label: str
    url: str
    message_key: str
    expires_at: datetime
    """When it is no longer tried."""

    def to_outgoing(self) -> OutgoingEmail:
        """Return what the gateway sends."""
        return OutgoingEmail(
            recipient_address=self.address,
            subject=self.subject,
            locale=UserLocale(self.language),
            button_label=verbatim_text(self.button_label),
            blocks=deserialize_reply(self.body).blocks,
            button_url=self.url,
            footer=Text("This link signs you in, so do not forward this email."),
        )


class RequestedEmailSender[T: Transaction]:
    """A sender that keeps failed emails until `retry` delivers them or they expire."""

    def __init__(self, gateway: EmailGateway[T], vault: Vault, clock: Clock) -> None:
        self._gateway = gateway
        self._vault = vault
        self._clock = clock
        self._waiting: deque[tuple[datetime, LinkEmail]] = deque(maxlen=MAX_QUEUED_EMAILS)
        """The emails that have failed, each with the time of its next attempt."""
        self._has_loaded = False

    async def send(self, email: LinkEmail) -> None:
        """Send an email. A failure is logged instead of raised."""
        if (error := await self._attempt(email)) and not error.permanent:
            await self._vault.put(_make_namespace(email.expires_at), email.account, email.model_dump_json())

    async def retry(self, *, only_due: bool = True) -> None:
        """Try each waiting email once, but stop as soon as the server turns out to be down."""
        if not self._has_loaded:
            await self._load()
        for _ in range(len(self._waiting)):
            if not self._waiting:  # Another call has taken the rest.
                return
            due_at, email = self._waiting.popleft()
            if self._clock.now() > email.expires_at:
                log.warning("gave up a requested email", extra={"action": "email_failed"})
                await self._forget(email)
            elif only_due and due_at > self._clock.now():
                self._waiting.append((due_at, email))
            elif (error := await self._attempt(email)) is None or error.permanent:
                await self._forget(email)
            elif error.is_outage:
                return

    async def _load(self) -> None:
        """Take over the emails that were waiting when the server stopped."""
        now = self._clock.now()
        for namespace in {_make_namespace(now), _make_namespace(now + RETRY_PERIOD)}:
            stored = map(LinkEmail.model_validate_json, (await self._vault.get_all(namespace)).values())
            known = {email for _, email in self._waiting}
            self._waiting.extend((now, email) for email in stored if email not in known)
        self._has_loaded = True

    async def _forget(self, email: LinkEmail) -> None:
        namespace = _make_namespace(email.expires_at)
        if await self._vault.get(namespace, email.account) == email.model_dump_json():
            await self._vault.delete(namespace, email.account)

    async def _attempt(self, email: LinkEmail) -> GatewayError | None:
        try:
            await self._gateway.send(email.to_outgoing(), email.message_key)
        except GatewayError as error:
            log.warning("cannot send email: %s", error, extra={"action": "email_failed"})
            if not error.permanent:
                now = self._clock.now()
                waited = now - (email.expires_at - RETRY_PERIOD)
                self._waiting.append((now + min(max(waited, MIN_RETRY_DELAY), _MAX_RETRY_DELAY), email))
            return error
        return None


def _make_namespace(expires_at: datetime) -> str:
    return f"{EXPIRING_NAMESPACE_PREFIX}{expires_at:%Y%m%d} waiting links"
