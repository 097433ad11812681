"""The email platform: sends by SMTP, and reads replies by IMAP."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from time import monotonic
from typing import Final, Generic

from adapters.common.links.public_url import PublicAddress, is_trial
from adapters.common.links.signing import LinkSigner
from adapters.common.links.start import WhoStarts, first_link
from adapters.email.gateway import EmailGateway, OutgoingEmail
from adapters.email.inbound.imap import Mailbox, awaited, faults
from adapters.email.inbound.replies import Replies
from adapters.email.inbound.sandbox import MailReader
from bot.addresses import WEB_PLATFORM, ChannelRef, mail_address
from bot.blocks import Paragraph
from bot.engine.platform import Services
from bot.errors import GatewayError
from bot.i18n import Text
from bot.models.interactions import UserLocale
from bot.ports import CheckResult, Clock, T
from bot.settings import Settings
from bot.system import generate_key

ROUND_TRIP_SECONDS: Final = 60
"""How long `convenor check` waits for the email that it sends to itself."""


class EmailPlatform(Generic[T]):
    """The `Platform` for people without a chat account, and for mailing lists.

    A person has one account for email and the browser, so this platform delivers the messages to web addresses.

    Args:
        settings: The SMTP and IMAP settings. Without them nothing is sent, and people read their inbox on the web.
        links: Signs the links in emails.
        address: Knows whether those links open from outside.
        clock: The application's clock.
    """

    name = WEB_PLATFORM

    def __init__(self, settings: Settings, links: LinkSigner, address: PublicAddress, clock: Clock) -> None:
        self._settings = settings
        self._links = links
        self._address = address
        self.gateway: EmailGateway[T] = EmailGateway(settings, links, clock)
        self.mailbox: Mailbox | None = None
        """The mailbox in which replies arrive. None if replies are not read."""
        if settings.reads_mail and settings.imap_url:
            self.mailbox = Mailbox(settings.imap_url.get_secret_value(), clock)

    async def check(self, homes: Sequence[ChannelRef]) -> Sequence[CheckResult]:
        """Check the public address, the SMTP server and the mailbox, as far as they are configured."""
        settings = self._settings
        if settings.smtp_url is None and settings.mail_from is None:
            return [
                CheckResult(
                    "e-mail", "is not set, so people need Slack, Discord or a link from a coordinator"
                )
            ]
        results = [await self._address.check()] if settings.mails else []
        results += await self.gateway.check()
        if settings.reads_mail:
            results.append(await self._mails_itself())
        return results

    async def send_test(self, typed: str) -> CheckResult:
        """An e-mail whose button opens our pages: who presses it proves the whole way, and can start a group."""
        try:
            to = mail_address(typed)
        except ValueError:
            return CheckResult(
                "test e-mail", f"{typed[:80]!r} is no e-mail address", "Write it as in --mail ana@example.org"
            )
        if not self._settings.mails or not (self._address.can_work or is_trial(self._settings)):
            return CheckResult("test e-mail", "was not sent", "Set the mail server and the address first.")
        starts = self._settings.start != WhoStarts.NOBODY
        said = Text("E-mail from Convenor reaches you. Now press the button, best on a phone without Wi-Fi.")
        letter = OutgoingEmail(
            to=to,
            subject="Convenor is ready to try",
            said=(Paragraph(said),),
            reader=UserLocale(),
            label=Text("Start a group") if starts else Text("Open Convenor"),
            link=first_link(self._links) if starts else self._links.url,
        )
        try:
            await self.gateway.send(letter, generate_key())
        except GatewayError as fault:
            return CheckResult(
                "test e-mail", f"was not sent: {fault}", "Check the address, and CONVENOR_SMTP_URL."
            )
        return CheckResult("test e-mail", f"went to {to}: press its button. Look into the spam folder, too")

    async def _mails_itself(self) -> CheckResult:
        """Whether an e-mail that we send arrives in the mailbox that we read."""
        url, us, mark = self._settings.imap_url, self.gateway.address, generate_key()
        assert url is not None, "we read it"
        said = Paragraph(Text("With this e-mail, “convenor check” looks if answers arrive."))
        letter = OutgoingEmail(
            to=us,
            subject="convenor check",
            said=(said,),
            reader=UserLocale(),
            label=Text("Open my inbox"),
            link=self._links.way_in(),
        )
        began, mend = monotonic(), "Set CONVENOR_IMAP_URL to the mailbox of CONVENOR_MAIL_FROM."
        wrong: tuple[type[Exception], ...] = (*faults(), GatewayError)
        try:
            await self.gateway.send(letter, mark)
            message = f"<{mark}@{us.rpartition('@')[2]}>"
            if await asyncio.to_thread(awaited, url.get_secret_value(), message, ROUND_TRIP_SECONDS):
                took = round(monotonic() - began)
                return CheckResult("answers", f"an e-mail came back after {took} seconds: they are read")
            return CheckResult("answers", f"no e-mail came back within {ROUND_TRIP_SECONDS} seconds", mend)
        except wrong as fault:
            return CheckResult("answers", f"the mailbox cannot be read ({type(fault).__name__})", mend)

    async def run(self, services: Services[T]) -> None:
        """Enable the gateway, and read replies until cancelled."""
        self.gateway.services = services
        if self.mailbox is None:
            await asyncio.Event().wait()
            return
        services.report("mailbox", self._reads)
        reader = MailReader(self.gateway.address)
        try:
            await self.mailbox.run(Replies(services, reader).take)
        finally:
            await reader.aclose()

    def set_aside(self) -> int:
        """How many e-mails could not be read, since we started."""
        return self.mailbox.set_aside if self.mailbox else 0

    async def _reads(self) -> str:
        """What is wrong with the mailbox. Empty: nothing."""
        return self.mailbox.trouble if self.mailbox else ""
