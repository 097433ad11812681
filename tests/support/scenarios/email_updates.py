"""Six members without a chat platform who receive updates by email."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import UTC, datetime
from email.message import EmailMessage

from bot.addresses import AccountRef, ChannelRef
from bot.models.interactions import PlatformInfo, Reply, Request, RequestSource
from bot.system import generate_key
from tests.support.harness import text_of as said
from tests.support.site import Site, Visitor, link_in, text_of

OTHERS = ("Ben", "Chloe", "Diego", "Efua", "Hana")
GROUP = "Coastal Data WG"


def day(number: int, hour: int, minute: int = 0) -> datetime:
    """In December 2026, whose 7th is a Monday."""
    return datetime(2026, 12, number, hour, minute, tzinfo=UTC)


@dataclass
class Six:
    """A group without a chat. Ana coordinates it. Everybody has one browser, and keeps all e-mails."""

    site: Site
    mails: dict[str, list[EmailMessage]] = field(default_factory=dict)
    browsers: dict[str, Visitor] = field(default_factory=dict)

    async def begins(self) -> None:
        people = "\n".join(f"{name}, {name.lower()}@coast.example" for name in OTHERS)
        given = {"name": GROUP, "rules": "majority", "zone": "UTC", "people": people, "send": "yes"}
        await self.ana("group create", **given, ask="Shall we begin?")
        await self.until(day(1, 12))
        await self.vote("P-1", "Shall we begin?")
        await self.ana("poll close", poll="P-1")

    async def ana(self, path: str, /, **given: str) -> str:
        """Sends a form."""
        who, known = AccountRef("web", "", "ana"), PlatformInfo("Ana", "ana@coast.example")
        where = (
            ChannelRef.private(who) if path == "group create" else ChannelRef("web", "", "coastal-data-wg")
        )
        answer = await self.site.world.sends(
            Request(generate_key(), who, where, RequestSource.FORM, path=path, given=given, known=known)
        )
        assert isinstance(answer, Reply), answer
        assert answer.accepted, said(answer)
        return said(answer)

    async def until(self, moment: datetime) -> None:
        await self.site.world.passes_until(moment)
        for mail in self.site.letters.take():
            self.mails.setdefault(str(mail["To"]).partition("@")[0].title(), []).append(mail)

    async def vote(self, poll: str, question: str, names: tuple[str, ...] = OTHERS) -> None:
        for name in names:
            browser = self.browsers.setdefault(name, self.site.visitor())
            mail = next(each for each in reversed(self.mails[name]) if question in text_of(each))
            assert "You voted yes" in (await browser.presses("Yes", await browser.reads(link_in(mail)))).said
        await self.ana("poll vote", poll=poll, choice="yes")

    def about(self, name: str, words: str) -> EmailMessage:
        """The first e-mail that says so."""
        return next(each for each in self.mails[name] if words in f"{each['Subject']}\n{text_of(each)}")
