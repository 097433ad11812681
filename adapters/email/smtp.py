"""Submission by SMTP: the form of an email on the wire, and whose problem a refusal is."""

from __future__ import annotations

import re
from collections.abc import AsyncIterator, Iterable
from contextlib import asynccontextmanager
from email.header import Header
from email.message import EmailMessage
from email.policy import SMTP, EmailPolicy
from typing import Any, Final
from urllib.parse import unquote, urlsplit

import aiosmtplib

from adapters.common.errors import format_platform_explanation
from adapters.common.links.public_url import is_loopback_url
from bot.delivery_failures import DeliveryFailure
from bot.errors import DeliveryOutcome, GatewayError

TIMEOUT_SECONDS: Final = 20.0
_MAX_ENCODED_LINE_LENGTH: Final = 76
"""RFC 2045, section 6.7, and RFC 2047, section 2."""
BODY_POLICY: Final = SMTP.clone(cte_type="7bit", max_line_length=_MAX_ENCODED_LINE_LENGTH)
"""The policy with which to build an email, so that every server can pass on its parts unchanged."""

# The numbers are the status codes of RFC 3463. Many servers send only words.
_MAILBOX_STATUS: Final = re.compile(r"5\.(1\.([1-6]|10)|2\.[12])\b")
_QUOTA: Final = re.compile(r"(?i)^[45]\.4\.5|quota|limit|exceed|throttl|too (many|much) (e-?)?(mail|message|recipient)")
_SENDER_OR_RELAY: Final = re.compile(r"(?i)^5\.(7\.|1\.[78])|sender|relay|rcpthosts|auth|blocked|suspended")
_CONTENT: Final = re.compile(r"(?i)^5\.(6\.|3\.4|2\.3)|spam|virus|content|size|too (large|big)")
_ADDRESS: Final = re.compile(r"\S+@\S+")


class _HeaderPolicy(EmailPolicy):
    """A policy that keeps encoded headers short, whatever the length of other lines."""

    def fold_binary(self, name: str, value: Any) -> bytes:
        """Encode a header. The default folding can lose spaces, and the quotation marks of a display name."""
        if self.utf8 or value.isascii():
            return super().fold_binary(name, value)
        header = Header(maxlinelen=_MAX_ENCODED_LINE_LENGTH, header_name=name)
        if name in ("From", "Reply-To"):
            header.append(value.addresses[0].display_name)
            header.append(f"<{value.addresses[0].addr_spec}>")
        else:
            for word in value.split(" "):
                header.append(word)
        return f"{name}: {header.encode(linesep=self.linesep)}{self.linesep}".encode()


class RefusalError(GatewayError):
    """A server's refusal. Unless the mailbox or the content is at fault, the email waits and is retried.

    Attributes:
        reply: The server's own words. Unlike the error's message, they may include addresses.
        may_affect_everyone: Whether it may concern the sender or the relay, and not a quota or only this email.
    """

    def __init__(self, error: aiosmtplib.SMTPResponseException) -> None:
        words = _ADDRESS.sub("…", error.message)
        super().__init__(format_platform_explanation([f"{error.code} {words}"]))
        self.reply = f"{error.code} {error.message}"
        is_quota = bool(_QUOTA.search(words))
        if error.code >= 500 and isinstance(error, aiosmtplib.SMTPRecipientRefused):
            is_senders_problem = is_quota or _SENDER_OR_RELAY.search(words)
            self.permanent = bool(_MAILBOX_STATUS.match(words)) or not is_senders_problem
            self.failure = DeliveryFailure.RECIPIENT_REFUSED
        elif error.code >= 500 and isinstance(error, aiosmtplib.SMTPDataError):
            self.permanent = bool(_CONTENT.search(words))
        if not self.permanent:
            self.failure = DeliveryFailure.EMAIL_DEFERRED
        self.may_affect_everyone = not (self.permanent or is_quota)


def is_bounce_status(status: str) -> bool:
    """Return whether a delivery report's status is permanent, and not about the sender, the relay or a quota."""
    return status.startswith("5") and not (_QUOTA.search(status) or _SENDER_OR_RELAY.search(status))


@asynccontextmanager
async def connect(url: str) -> AsyncIterator[aiosmtplib.SMTP]:
    """Connect and log in to `smtps://user:password@host:465`, or to `smtp://` with STARTTLS.

    A password leaves this machine only with encryption. Otherwise, STARTTLS is used if the server offers it.

    Raises:
        GatewayError: The connection or a command has failed. It is a `RefusalError` if the server said why.
    """
    parts = urlsplit(url)
    use_tls = parts.scheme == "smtps"
    is_remote = not is_loopback_url(url)
    client = aiosmtplib.SMTP(
        hostname=parts.hostname,
        port=parts.port or (465 if use_tls else 587),
        use_tls=use_tls,
        start_tls=True if is_remote and parts.password and not use_tls else None,
        validate_certs=is_remote or use_tls,  # A local Postfix offers STARTTLS, but has no certificate for localhost.
        username=unquote(parts.username) if parts.username else None,
        password=unquote(parts.password) if parts.password else None,
        timeout=TIMEOUT_SECONDS,
    )
    try:
        async with client:
            yield client
    except aiosmtplib.SMTPRecipientsRefused as error:
        raise RefusalError(error.recipients[0]) from error
    except aiosmtplib.SMTPResponseException as error:
        raise RefusalError(error) from error
    except (aiosmtplib.SMTPException, OSError, UnicodeError) as error:
        raise make_outage_error(f"no mail server ({type(error).__name__})") from error


def make_outage_error(reason: str) -> GatewayError:
    """Build the error for a server that accepts email for nobody."""
    return GatewayError(reason, is_outage=True, failure=DeliveryFailure.EMAIL_DEFERRED)


async def submit_email(url: str, sender: str, recipient: str, message: EmailMessage) -> None:
    """Submit an email that was built with `BODY_POLICY`, or raise `GatewayError`."""
    # Long lines, because folding would encode the URL in List-Unsubscribe.
    policy = _HeaderPolicy(linesep="\r\n", max_line_length=900, utf8=not recipient.isascii())
    options = ("SMTPUTF8",) if policy.utf8 else ()
    async with connect(url) as server:
        try:
            await server.sendmail(sender, recipient, message.as_bytes(policy=policy), mail_options=options)
        except aiosmtplib.SMTPNotSupported as error:
            reason = "the server does not support non-ASCII addresses"
            raise GatewayError(reason, permanent=True, failure=DeliveryFailure.RECIPIENT_REFUSED) from error
        except aiosmtplib.SMTPReadTimeoutError as error:
            raise GatewayError("the mail server timed out", outcome=DeliveryOutcome.UNKNOWN) from error


async def find_general_refusal(url: str, sender: str, recipients: Iterable[str]) -> RefusalError | None:
    """Return the refusal if the sender or the relay is refused for all these recipients. No email is sent.

    Raises:
        GatewayError: The server cannot be reached.
    """
    refusal = None
    try:
        async with connect(url) as server:
            await server.mail(sender)
            for recipient in recipients:
                try:
                    await server.rcpt(recipient)
                    return None
                except aiosmtplib.SMTPRecipientRefused as error:
                    refusal = RefusalError(error)
    except RefusalError as error:
        refusal = error
    return refusal if refusal and refusal.may_affect_everyone else None
