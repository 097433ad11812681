"""Gathers what every feature has to tell of a week."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime, timedelta

from bot.addresses import ChannelRef
from bot.blocks import Button
from bot.feature import Registry
from bot.frozen import frozen
from bot.news import linked
from bot.people import Group
from bot.record.published import Fingerprint
from bot.reports import Item, ReportContext, Section
from bot.text import Arg, Link, Text, Words
from bot.text.phrases import sentence
from storage import outbox, record
from storage.groups import groups
from storage.session import Session

WEEK = timedelta(days=7)
MOST = 3
"""Decisions, polls and things that need care that are shown at once."""


@frozen
class Line:
    text: Words
    buttons: tuple[Button, ...] = ()


@frozen
class Lines:
    """Those that are shown, and how many more there are."""

    shown: tuple[Line, ...] = ()
    more: int = 0

    @property
    def all(self) -> int:
        return len(self.shown) + self.more


@frozen
class Week:
    group: Group
    decided: Lines
    undecided: Lines
    open: Lines
    """What one can vote on."""
    standing: tuple[tuple[Words, Words], ...]
    """How things are, by what they are about. A digest has none of it."""
    care: Lines
    coming: Lines
    offers: Callable[[], Lines]
    """For coordinators."""
    turnout: Callable[[], Words | None]
    """Counted only where it is shown: that takes a while in a large group."""
    is_news: bool
    """Whether it is worth a message."""


def read_week(
    registry: Registry[Session],
    tx: Session,
    group: Group,
    at: datetime,
    *,
    since: datetime,
    until: datetime | None,
    coordinates: bool,
    person: int | None = None,
    read_in: ChannelRef | None = None,
    page: int = 0,
    by_mail: bool = False,
) -> Week:
    """What happened after `since`, and what comes before `until`. Titles lead to their cards in the channel that it is
    `read_in`, or near it. `by_mail` they lead to pages. `page` shows further decisions and polls."""
    context = ReportContext(
        registry=registry, tx=tx, at=at, group=group, since=since, until=until or at + WEEK,
        coordinates=coordinates, person=person,
    )  # fmt: skip
    channels = near(groups.homes(tx, group.id), read_in) if read_in else []

    def lines(items: list[Item], page: int = 0) -> Lines:
        shown = items[page * MOST :][:MOST]
        written = (_mailed(item, group) if by_mail else line_of(tx, item, channels) for item in shown)
        return Lines(tuple(written), len(items[page * MOST :]) - len(shown))

    decided, undecided, to_vote_on = (
        items_of(registry, context, section) for section in (Section.DECIDED, Section.UNDECIDED, Section.OPEN)
    )
    standing = [] if coordinates else items_of(registry, context, Section.STANDING)
    coming = items_of(registry, context, Section.COMING)
    care, ahead = [each for each in coming if each.urgent], [each for each in coming if not each.urgent]

    def turnout() -> Words | None:
        return next((item.text for item in items_of(registry, context, Section.PARTICIPATION)), None)

    return Week(
        group=group,
        decided=lines(decided, page),
        undecided=lines(undecided, page),
        open=lines(to_vote_on, page),
        # Only one's own e-mail can lead to the year of a private group. Chats have the pinned card for that.
        standing=tuple(
            (item.label, item.text) for item in standing if item.label and not item.short.isdecimal()
        ),
        care=lines(care),
        coming=lines(sorted([*to_vote_on, *ahead], key=lambda item: item.at)),
        offers=lambda: lines(items_of(registry, context, Section.OFFERS)),
        turnout=turnout,
        is_news=bool(decided or undecided or to_vote_on or care)
        or any(since < item.at <= at for item in standing),
    )


def items_of(registry: Registry[Session], context: ReportContext[Session], section: Section) -> list[Item]:
    """What the features tell, in its order."""
    reports = (feature.overview.lines.get(section) for feature in registry.features)
    return sorted(
        (item for report in reports if report for item in report(context)), key=lambda item: item.at
    )


def record_url(registry: Registry[Session], tx: Session, group: Group) -> str:
    """The group's record on the web, with its newest fingerprint. Empty without a public page."""
    if registry.web is None or group.public_from is None:
        return ""
    return f"{registry.web.url}/{group.address}/record#{fingerprint(tx, group)}"


def fingerprint(tx: Session, group: Group) -> str:
    """The newest one of the record, with all its signs."""
    count, head = record.head(tx, group.id)
    return str(Fingerprint(head, count))


def near(homes: list[str], read_in: ChannelRef) -> list[str]:
    """The channels of the group on this platform, the one where it is read first."""
    near = [home for home in homes if ChannelRef.parse(home).platform == read_in.platform]
    return sorted(near, key=lambda home: home != str(read_in))


def line_of(tx: Session, item: Item, channels: list[str]) -> Line:
    if not item.title:
        return Line(item.text, item.buttons)
    cards = (outbox.posted_card(tx, *item.card, channel) for channel in channels if item.card[0])
    card = next(filter(None, cards), None)
    question = sentence(item.title)
    title: Arg = Link(question, card) if card else question
    return Line(Text("{title} {text}", title=title, text=item.text), item.buttons)


def _mailed(item: Item, group: Group) -> Line:
    title = linked(sentence(item.title), group.id, item.short)
    return Line(
        Text("{title} {text}", title=title, text=item.text) if item.title else item.text, item.buttons
    )
