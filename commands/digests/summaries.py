"""Gathers what every feature has to tell of a week."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from datetime import datetime, timedelta

from bot.addresses import ChannelRef
from bot.framework.email_updates import link_title
from bot.framework.registry import Registry
from bot.framework.summaries import SummaryContext, SummaryItem, SummarySection
from bot.i18n import LazyText, Link, Text, TextArg
from bot.models.audit_export import Fingerprint
from bot.models.members import Group
from bot.rendering.phrases import end_sentence
from commands.digests.models import Line, Lines, Week
from commands.digests.rules import WEEK
from storage import audit
from storage.engine import outbox
from storage.groups import groups
from storage.session import UnitOfWork

MOST = 3
"""Open polls, coming events and things that need care that are shown at once."""
MAX_RESULTS = 10
"""Results that are named under one heading. More are counted."""
OVERLAP = timedelta(minutes=1)
"""A poll that ends as a digest is issued may have a time just before the end of its period, yet not be in it."""
_RESULT_SECTIONS = (SummarySection.DECIDED, SummarySection.UNDECIDED)


def read_week(
    registry: Registry[UnitOfWork],
    tx: UnitOfWork,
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
    results: Collection[str] | None = None,
) -> Week:
    """What happened after `since`, and what comes before `until`. Titles lead to their cards in the channel that it is
    `read_in`, or near it. `by_mail` they lead to pages. `page` shows further decisions and polls. `results` are
    the polls to report, from `select_results`. None means all that ended after `since`."""
    context = SummaryContext(
        registry=registry,
        tx=tx,
        now=at,
        group=group,
        since=since,
        until=until or at + WEEK,
        coordinates=coordinates,
        person=person,
    )
    channels = near(groups.list_channel_addresses(tx, group.id), read_in) if read_in else []

    def lines(items: list[SummaryItem], page: int = 0, limit: int = MOST) -> Lines:
        shown = items[page * limit :][:limit]
        written = (_mailed(item, group) if by_mail else line_of(tx, item, channels) for item in shown)
        return Lines(tuple(written), len(items[page * limit :]) - len(shown))

    def list_results(section: SummarySection) -> list[SummaryItem]:
        if results is None:
            return items_of(registry, context, section)
        candidates = items_of(registry, replace(context, since=since - OVERLAP), section)
        return [item for item in candidates if _get_key(item) in results]

    decided, undecided = map(list_results, _RESULT_SECTIONS)
    to_vote_on = items_of(registry, context, SummarySection.OPEN)
    standing = [] if coordinates else items_of(registry, context, SummarySection.STANDING)
    coming = items_of(registry, context, SummarySection.COMING)
    care, ahead = [each for each in coming if each.urgent], [each for each in coming if not each.urgent]

    def turnout() -> LazyText | None:
        return next((item.text for item in items_of(registry, context, SummarySection.PARTICIPATION)), None)

    return Week(
        group=group,
        period=(since, at),
        oldest_result_at=min((item.at for item in (*decided, *undecided)), default=None),
        decided=lines(decided, page, MAX_RESULTS),
        undecided=lines([item for item in undecided if not item.urgent], page, MAX_RESULTS),
        without_result=lines([item for item in undecided if item.urgent], page, MAX_RESULTS),
        open=lines(to_vote_on, page),
        # Only one's own e-mail can lead to the year of a private group. Chats have the pinned card for that.
        standing=tuple(
            (item.label, item.text) for item in standing if item.label and not item.short.isdecimal()
        ),
        care=lines(care),
        coming=lines(sorted([*to_vote_on, *ahead], key=lambda item: item.at)),
        offers=lambda: lines(items_of(registry, context, SummarySection.OFFERS)),
        turnout=turnout,
        is_news=bool(decided or undecided or to_vote_on or care)
        or any(since < item.at <= at for item in standing),
    )


def select_results(
    registry: Registry[UnitOfWork],
    tx: UnitOfWork,
    group: Group,
    now: datetime,
    since: datetime,
    reported: Collection[str],
) -> tuple[str, ...]:
    """Return the keys of the polls for a new digest, so that each result is in exactly one.

    Args:
        registry: All features.
        tx: The transaction.
        group: The digest's group.
        now: The end of its period.
        since: The end of the previous digest's period.
        reported: The polls in the previous digest. They are repeated only if their outcome has changed since.
    """

    def list_keys(start: datetime) -> set[str]:
        context = SummaryContext(
            registry=registry, tx=tx, now=now, group=group, since=start, until=now, coordinates=False
        )
        return {
            _get_key(item) for section in _RESULT_SECTIONS for item in items_of(registry, context, section)
        }

    keys = list_keys(since - OVERLAP)
    if not keys.isdisjoint(reported):
        keys = keys.difference(reported) | list_keys(since)
    return tuple(sorted(keys))


def _get_key(item: SummaryItem) -> str:
    return item.card[1] or item.short


def items_of(
    registry: Registry[UnitOfWork], context: SummaryContext[UnitOfWork], section: SummarySection
) -> list[SummaryItem]:
    """What the features tell, in its order."""
    return sorted(registry.list_summary_items(section, context), key=lambda item: item.at)


def record_url(registry: Registry[UnitOfWork], tx: UnitOfWork, group: Group) -> str:
    """The group's record on the web, with its newest fingerprint. Empty without a public page."""
    if registry.web is None or group.public_from is None:
        return ""
    return f"{registry.web.url}/{group.address}/record#{fingerprint(tx, group)}"


def fingerprint(tx: UnitOfWork, group: Group) -> str:
    """The newest one of the record, with all its signs."""
    count, head = audit.get_head(tx, group.id)
    return str(Fingerprint(head, count))


def near(homes: list[str], read_in: ChannelRef) -> list[str]:
    """The channels of the group on this platform, the one where it is read first."""
    near = [home for home in homes if ChannelRef.parse(home).platform == read_in.platform]
    return sorted(near, key=lambda home: home != str(read_in))


def line_of(tx: UnitOfWork, item: SummaryItem, channels: list[str]) -> Line:
    if not item.title:
        return Line(item.text, item.buttons)
    cards = (outbox.find_posted_card(tx, *item.card, channel) for channel in channels if item.card[0])
    card = next(filter(None, cards), None)
    question = end_sentence(item.title)
    title: TextArg = Link(question, card) if card else question
    return Line(Text("{title} {text}", title=title, text=item.text), item.buttons)


def _mailed(item: SummaryItem, group: Group) -> Line:
    title = link_title(end_sentence(item.title), group.id, item.short)
    return Line(
        Text("{title} {text}", title=title, text=item.text) if item.title else item.text, item.buttons
    )


def format_audit_reference(registry: Registry[UnitOfWork], tx: UnitOfWork, group: Group) -> str:
    """Return the audit log's latest hash, as a link if the group is public. In a mailbox no operator can change it."""
    return record_url(registry, tx, group) or fingerprint(tx, group)
