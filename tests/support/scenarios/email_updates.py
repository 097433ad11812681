"""Six members without a chat platform who receive updates by email."""

import re
from dataclasses import dataclass, field
from datetime import UTC, datetime
from email.message import EmailMessage

from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import Reply, Request, RequestSource
from bot.contracts.platform_info import PlatformInfo
from bot.system import generate_key
from tests.support.harness import format_response
from tests.support.scenarios.web_sessions import sign_in
from tests.support.web.site import Site, WebClient, get_email_link, get_email_text

OTHERS = ("Ben", "Chloe", "Diego", "Efua", "Hana")
GROUP = "Coastal Data WG"


def in_december(day_of_month: int, hour: int, minute: int = 0) -> datetime:
    """Return a UTC time in December 2026, whose 7th is a Monday."""
    return datetime(2026, 12, day_of_month, hour, minute, tzinfo=UTC)


@dataclass
class EmailUpdatesGroup:
    """A group coordinated by Ana, with each member's web client and received emails."""

    site: Site
    emails: dict[str, list[EmailMessage]] = field(default_factory=dict)
    clients: dict[str, WebClient] = field(default_factory=dict)

    async def create(self) -> None:
        """Create the group, have everybody accept their invitation, and pass its first poll."""
        people = "\n".join(f"{name}, {name.lower()}@coast.example" for name in OTHERS)
        arguments = {"name": GROUP, "stakeholders": "none", "zone": "UTC", "people": people, "send": "yes"}
        await self.submit_as_ana("group create", **arguments, ask="Shall we begin?")
        await self.advance_to(in_december(1, 12))
        self.clients = {name: await sign_in(self.site, get_email_link(self.emails[name][0])) for name in OTHERS}
        await self.vote("P-1", "Shall we begin?")
        await self.submit_as_ana("poll close", poll="P-1")

    async def submit_as_ana(self, path: str, /, **arguments: str) -> str:
        """Submit a command as Ana, assert that it is accepted, and return the reply's text."""
        account, platform_info = AccountRef("web", "", "ana"), PlatformInfo("Ana", "ana@coast.example")
        channel = (
            ChannelRef.for_private_conversation(account)
            if path == "group create"
            else ChannelRef("web", "", "coastal-data-wg")
        )
        response = await self.site.world.dispatch(
            Request(
                generate_key(),
                account,
                channel,
                RequestSource.FORM,
                path=path,
                arguments=arguments,
                platform_info=platform_info,
            )
        )
        assert isinstance(response, Reply), response
        assert response.is_successful, format_response(response)
        return format_response(response)

    async def advance_to(self, target: datetime) -> None:
        """Advance the clock and file the emails that arrive under their recipients' names."""
        await self.site.world.advance_to(target)
        for email in self.site.mail_server.take_emails():
            self.emails.setdefault(str(email["To"]).partition("@")[0].title(), []).append(email)

    async def vote(self, poll: str, question: str, names: tuple[str, ...] = OTHERS) -> None:
        """Have the named members vote yes from the latest email that contains `question`, and Ana directly."""
        for name in names:
            client = self.clients[name]
            email = next(message for message in reversed(self.emails[name]) if question in get_email_text(message))
            # An invitation has its link above the question.
            below = get_email_text(email).partition(question)[2].partition("\n-- ")[0]
            link = next(iter(re.findall(r"http\S+/in/\S+", below)), get_email_link(email))
            assert "Your vote: Yes" in (await client.click("Yes", await client.get(link))).visible_text
        await self.submit_as_ana("poll vote", poll=poll, choice="yes")

    def get_email(self, name: str, text: str) -> EmailMessage:
        """Return a member's first email whose subject or body contains a text."""
        return next(
            message for message in self.emails[name] if text in f"{message['Subject']}\n{get_email_text(message)}"
        )
