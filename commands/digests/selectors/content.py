"""Collection of a digest's content from the summary hooks of all features."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from datetime import datetime, timedelta

from bot.addresses import ChannelRef, MessageRef
from bot.domain.audit_export import AuditCheckpoint
from bot.domain.members import GroupProfile, PersonProfile
from bot.framework.inbox import InboxItem
from bot.framework.registry import Registry
from bot.framework.summaries import SummaryContext, SummaryItem, SummarySection
from bot.i18n import Bold, LazyText, Link, Text, TextArg
from bot.rendering.phrases import ensure_full_stop, with_label
from commands.common.context import Context
from commands.digests import domain
from commands.digests.domain import MAX_LINES_PER_SECTION, WEEK, DigestContent, DigestItem
from storage import audit
from storage.account import notifications
from storage.digests.schedules import DigestIssue, DigestSchedule
from storage.engine import outbox
from storage.session import UnitOfWork

POLL_RESULT_LOOKBACK_MARGIN = timedelta(minutes=1)
"""How far before its period a digest looks for results.

A poll that closes while a digest is being issued may be dated within that digest's period, yet be missing from it.
"""
_MAX_COUNTED_INBOX_ITEMS = 10_000
"""A bound on each kind of item that only guards memory. A digest counts the items that it does not show."""
_RESULT_SECTIONS = (SummarySection.DECIDED, SummarySection.UNDECIDED)


def make_caller_context(ctx: Context, schedule: DigestSchedule) -> SummaryContext[UnitOfWork]:
    """Build the context of a digest on request. It covers a week, or all that the next issue will if that is more."""
    since = ctx.now - WEEK
    return SummaryContext(
        registry=ctx.registry,
        tx=ctx.tx,
        now=ctx.now,
        group=ctx.group,
        since=min(since, schedule.period_end) if schedule.due_at else since,
        until=schedule.due_at or ctx.now,
        is_for_coordinator=ctx.is_coordinator,
        person_id=ctx.person.id,
    )


def collect_digest(
    context: SummaryContext[UnitOfWork],
    end: datetime,
    result_keys: Collection[str] | None = None,
    daily_items: Sequence[InboxItem] = (),
) -> DigestContent:
    """Collect what happened in a period, and what is pending now.

    Args:
        context: The reader and the start of the period. `until` is the time of the next issue. Without a
            `person_id`, the digest has no inbox and no warnings about turnout.
        end: The end of the period.
        result_keys: The results that an issue reports. None means all of the period.
        daily_items: What the reader's daily message asks of them, in any group.
    """
    ahead = replace(context, until=max(context.until, context.now + WEEK))

    def list_items(section: SummarySection) -> tuple[SummaryItem, ...]:
        return tuple(list_section_items(context.registry, ahead, section))

    decided, undecided = (_list_results(context, section, end, result_keys) for section in _RESULT_SECTIONS)
    overdue = list_items(SummarySection.OVERDUE)
    updates = tuple(item for item in list_items(SummarySection.STATUS) if item.timestamp <= end)
    finished = tuple(item for item in list_items(SummarySection.FINISHED) if item.timestamp <= end)
    due_soon = list_items(SummarySection.DUE_SOON)
    unconfirmed_turns = list_items(SummarySection.UNCONFIRMED_TURNS)
    key_dates = list_items(SummarySection.KEY_DATES)
    deadlines = [*list_items(SummarySection.OPEN), *list_items(SummarySection.UPCOMING)]
    urgent = [item for item in deadlines if item.is_urgent and context.is_for_coordinator]
    upcoming = sorted((item for item in deadlines if not item.is_urgent), key=lambda item: item.timestamp)
    candidates = (*overdue, *finished, *due_soon, *unconfirmed_turns, *updates, *key_dates, *urgent, *upcoming)
    has_news = bool(decided or undecided) or any(
        domain.is_news(item, context.since, end, context.until) for item in candidates
    )
    content = DigestContent(
        group=context.group,
        since=context.since,
        end=end,
        decided=decided,
        undecided=undecided,
        overdue=overdue,
        finished=finished,
        due_soon=due_soon,
        unconfirmed_turns=unconfirmed_turns,
        member_states=list_items(SummarySection.MEMBER_STATES),
        updates=updates,
        key_dates=key_dates,
        upcoming=tuple(upcoming),
        has_news=has_news,
    )
    if context.person_id is not None:
        content = replace(content, low_turnout=list_items(SummarySection.LOW_TURNOUT))
    return _add_needs_you(content, _list_inbox_items(context), daily_items, urgent)


def _add_needs_you(
    content: DigestContent, inbox: Sequence[InboxItem], daily_items: Sequence[InboxItem], urgent: Sequence[SummaryItem]
) -> DigestContent:
    """Put what needs the reader first, and remove from each later section what an earlier one shows."""
    daily_keys = {item.key for item in daily_items}
    others = [item for item in inbox if item.key not in daily_keys]
    pending = sorted((*daily_items, *others), key=lambda item: item.sort_key)
    shown = [item for item in (*pending[:MAX_LINES_PER_SECTION], *daily_items) if item.group_id == content.group.id]
    needs_you: list[DigestItem] = [*pending, *_drop_repeated(urgent, [*shown, *others])]
    unconfirmed_turns = _drop_repeated(content.unconfirmed_turns, shown)
    unconfirmed_ids = {item.short_id for item in unconfirmed_turns[:MAX_LINES_PER_SECTION]}
    return replace(
        content,
        needs_you=tuple(needs_you),
        daily_items=tuple(daily_items),
        due_soon=_drop_repeated(content.due_soon, shown),
        unconfirmed_turns=unconfirmed_turns,
        key_dates=tuple(item for item in content.key_dates if item.short_id not in unconfirmed_ids),
        upcoming=_drop_repeated(content.upcoming, shown),
    )


def collect_archived_issue(context: SummaryContext[UnitOfWork], issue: DigestIssue) -> DigestContent:
    """Collect the results of an old issue. What was pending at the time is not stored."""
    context = replace(context, since=issue.period_start)
    decided, undecided = (
        _list_results(context, section, issue.period_end, issue.result_poll_keys) for section in _RESULT_SECTIONS
    )
    return DigestContent(
        group=context.group,
        since=issue.period_start,
        end=issue.period_end,
        decided=decided,
        undecided=undecided,
        has_news=True,
    )


def _list_results(
    context: SummaryContext[UnitOfWork], section: SummarySection, end: datetime, keys: Collection[str] | None
) -> tuple[SummaryItem, ...]:
    if keys is None:
        return tuple(item for item in list_section_items(context.registry, context, section) if item.timestamp <= end)
    context = replace(context, since=context.since - POLL_RESULT_LOOKBACK_MARGIN)
    return tuple(item for item in list_section_items(context.registry, context, section) if _get_key(item) in keys)


def _list_inbox_items(context: SummaryContext[UnitOfWork]) -> list[InboxItem]:
    settings = None if context.person_id is None else notifications.find_settings(context.tx, context.person_id)
    if settings is None or settings.account is None:
        return []
    locale = replace(settings.locale, now=context.now)
    person = PersonProfile(settings.person_id, settings.name, locale.language, locale.timezone)
    items = context.registry.list_inbox_items_for_notification(
        context.tx,
        context.now,
        person,
        settings.account,
        locale,
        context.group,
        is_planning=False,
        limit=_MAX_COUNTED_INBOX_ITEMS,
    )
    return [item for item in items if item.group_id == context.group.id and not item.is_informational]


def _drop_repeated(items: Sequence[SummaryItem], inbox: Sequence[InboxItem]) -> tuple[SummaryItem, ...]:
    keys = {key for item in inbox for key in (item.key, item.short_id) if key}
    return tuple(item for item in items if keys.isdisjoint((_get_key(item), item.short_id)))


def select_unreported_poll_keys(
    registry: Registry[UnitOfWork],
    tx: UnitOfWork,
    group: GroupProfile,
    now: datetime,
    since: datetime,
    reported: Collection[str],
) -> tuple[str, ...]:
    """Return the keys of the polls for a new issue, so that each result is reported exactly once.

    Args:
        registry: The features whose summary hooks are called.
        tx: The transaction.
        group: The digest's group.
        now: The end of the new issue's period.
        since: The end of the previous issue's period.
        reported: The polls in the previous issue. They are repeated only if their outcome has changed.
    """

    def list_keys(start: datetime) -> set[str]:
        context = SummaryContext(
            registry=registry, tx=tx, now=now, group=group, since=start, until=now, is_for_coordinator=False
        )
        return {
            _get_key(item) for section in _RESULT_SECTIONS for item in list_section_items(registry, context, section)
        }

    keys = list_keys(since - POLL_RESULT_LOOKBACK_MARGIN)
    if not keys.isdisjoint(reported):
        keys = keys.difference(reported) | list_keys(since)
    return tuple(sorted(keys))


def _get_key(item: SummaryItem) -> str:
    return item.card_kind_and_key[1] or item.short_id or item.timestamp.isoformat()


def list_section_items(
    registry: Registry[UnitOfWork], context: SummaryContext[UnitOfWork], section: SummarySection
) -> list[SummaryItem]:
    """List the items that all features contribute to a summary section, earliest first."""
    return sorted(registry.list_summary_items(section, context), key=lambda item: item.timestamp)


def make_audit_log_url(registry: Registry[UnitOfWork], tx: UnitOfWork, group: GroupProfile) -> str:
    """Build the URL of the group's audit log with its latest hash, or return "" if it has no public page."""
    if registry.web is None or group.public_from is None:
        return ""
    return f"{registry.web.url}/{group.slug}/audit#{get_audit_checkpoint(tx, group)}"


def get_audit_checkpoint(tx: UnitOfWork, group: GroupProfile) -> AuditCheckpoint:
    """Return the number of entries and the latest hash of the group's audit log."""
    count, head = audit.get_chain_head(tx, group.id)
    return AuditCheckpoint(head, count)


def list_same_platform_channels(addresses: list[ChannelRef], channel: ChannelRef) -> list[ChannelRef]:
    """List the addresses that are on the same platform as `channel`, with that channel first."""
    on_platform = [address for address in addresses if address.platform == channel.platform]
    return sorted(on_platform, key=lambda address: address != channel)


def make_lines_with_card_links(
    tx: UnitOfWork, items: Sequence[SummaryItem], channels: list[ChannelRef]
) -> list[LazyText]:
    """Build digest lines whose titles link to the items' cards, in the first of `channels` that has one.

    A title stays plain if no channel has the card. An item without a title begins with its label, if any.
    """
    with_cards = [item.card_kind_and_key for item in items if item.title and item.card_kind_and_key[0]]
    cards = outbox.get_posted_cards(tx, with_cards, channels)
    return [_make_chat_line(item, cards.get(item.card_kind_and_key)) for item in items]


def _make_chat_line(item: SummaryItem, card: MessageRef | None) -> LazyText:
    if not item.title:
        return Text("{label}: {title}", label=item.label, title=item.text) if item.label else item.text
    question = ensure_full_stop(item.title)
    title: TextArg = Link(question, card) if card else question
    if not item.card_kind_and_key[0]:  # It never gets a link to set it apart.
        title = Bold(question)
    text = with_label(Text("{word}.", word=item.outcome.label), item.outcome.text) if item.outcome else item.text
    return Text("{title} {text}", title=title, text=text)
