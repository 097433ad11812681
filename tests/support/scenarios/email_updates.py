"""Six members without a chat platform who receive updates by email."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import UTC, datetime
from email.message import EmailMessage

from bot.addresses import AccountRef, ChannelRef
from bot.models.interactions import PlatformInfo, Reply, Request, RequestSource
from bot.system import generate_key
from tests.support.harness import format_response
from tests.support.site import Site, Visitor, link_in, text_of

OTHERS = ("Ben", "Chloe", "Diego", "Efua", "Hana")
GROUP = "Coastal Data WG"


def day(number: int, hour: int, minute: int = 0) -> datetime:
    """Return a UTC time in December 2026, whose 7th is a Monday."""
    return datetime(2026, 12, number, hour, minute, tzinfo=UTC)


@dataclass
class Six:
    """A group coordinated by Ana, with each member's web client and received emails."""

    site: Site
    mails: dict[str, list[EmailMessage]] = field(default_factory=dict)
    browsers: dict[str, Visitor] = field(default_factory=dict)

    async def begins(self) -> None:
        """Create the group, and pass its first poll so that every invitation is accepted."""
        people = "\n".join(f"{name}, {name.lower()}@coast.example" for name in OTHERS)
        arguments = {"name": GROUP, "rules": "majority", "zone": "UTC", "people": people, "send": "yes"}
        await self.ana("group create", **arguments, ask="Shall we begin?")
        await self.until(day(1, 12))
        await self.vote("P-1", "Shall we begin?")
        await self.ana("poll close", poll="P-1")

    async def ana(self, path: str, /, **given: str) -> str:
        """Submit a command as Ana, assert that it is accepted, and return the reply's text."""
        account, platform_info = AccountRef("web", "", "ana"), PlatformInfo("Ana", "ana@coast.example")
        channel = (
            ChannelRef.private(account)
            if path == "group create"
            else ChannelRef("web", "", "coastal-data-wg")
        )
        response = await self.site.world.sends(
            Request(
                generate_key(),
                account,
                channel,
                RequestSource.FORM,
                path=path,
                given=given,
                known=platform_info,
            )
        )
        assert isinstance(response, Reply), response
        assert response.accepted, format_response(response)
        return format_response(response)

    async def until(self, moment: datetime) -> None:
        """Advance the clock and file the emails that arrive under their recipients' names."""
        await self.site.world.passes_until(moment)
        for email in self.site.letters.take():
            self.mails.setdefault(str(email["To"]).partition("@")[0].title(), []).append(email)

    async def vote(self, poll: str, question: str, names: tuple[str, ...] = OTHERS) -> None:
        """Have the named members vote yes from the latest email that contains `question`, and Ana directly."""
        for name in names:
            client = self.browsers.setdefault(name, self.site.visitor())
            email = next(message for message in reversed(self.mails[name]) if question in text_of(message))
            assert "You voted yes" in (await client.presses("Yes", await client.reads(link_in(email)))).said
        await self.ana("poll vote", poll=poll, choice="yes")

    def about(self, name: str, words: str) -> EmailMessage:
        """Return a member's first email whose subject or body contains a text."""
        return next(
            message for message in self.mails[name] if words in f"{message['Subject']}\n{text_of(message)}"
        )
