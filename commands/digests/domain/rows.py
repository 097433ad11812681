"""The merging of what the inbox and several sections say about one thing into one row."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from bot.framework.inbox import InboxItem, merge_by_topic
from bot.framework.summaries import SummaryItem
from bot.i18n import LazyText, Plural, Text
from bot.rendering.phrases import join_lines, join_sentences
from commands.digests.domain.sections import DigestContent, is_meeting


def merge_inbox_rows(content: DigestContent, counts: Mapping[str, LazyText]) -> DigestContent:
    """Make one row of all that the reader's inbox has about a thing, and add what the sections know of it."""
    merged = merge_by_topic([*content.requests, *content.meetings, *_fold_comments(content.notices)])
    rows = [_add_news(row, content, counts) if content.is_from_group(row) else row for row in merged]
    news = [row for row in rows if row.is_informational]
    return replace(
        content,
        requests=tuple(row for row in rows if not row.is_informational),
        meetings=tuple(row for row in news if is_meeting(row)),
        notices=tuple(row for row in news if not is_meeting(row)),
    )


def _fold_comments(notices: Sequence[InboxItem]) -> Iterator[InboxItem]:
    """Replace several comments on one poll with their count, and a button that shows them."""
    by_poll: dict[tuple[int | None, str], list[InboxItem]] = {}
    for item in notices:
        if item.comments_button:
            by_poll.setdefault((item.group_id, item.poll_short_id), []).append(item)
        else:
            yield item
    for first, *others in by_poll.values():
        count = Plural("{n} new comment", "{n} new comments", n=1 + len(others))
        yield replace(first, lead=count, note=None, row_button=first.comments_button) if others else first


def _add_news(row: InboxItem, content: DigestContent, counts: Mapping[str, LazyText]) -> InboxItem:
    """Add to an inbox row its poll's result or else any objection, count and written answers."""
    result = _find_item(content.undecided, row.short_id)
    if result and not row.policy.is_result:
        request = Text("{text}.", text=row.lead) if row.lead else row.news
        return replace(row, lead=None, news=join_lines(result.text, request))
    sentences = row.news, _format_open_objection(row, content), counts.get(row.topic_id)
    news = join_sentences(*sentences) if any(sentences) else None
    if answers := _find_item(content.answers, row.short_id):
        news = join_lines(news, answers.text)
    return replace(row, news=news)


def _format_open_objection(row: InboxItem, content: DigestContent) -> Text | None:
    poll = _find_item(content.polls_at_risk, row.short_id)
    # The request to respond already mentions an objection that blocks its poll.
    if poll is None or poll.is_blocked or poll.is_record:
        return None
    return Text("An objection is open.") if poll.is_urgent else None


def _find_item(items: Iterable[SummaryItem], short_id: str) -> SummaryItem | None:
    return next((item for item in items if item.short_id == short_id), None)


def add_counts_and_notes(content: DigestContent, counts: Mapping[str, LazyText]) -> DigestContent:
    """Add to each open poll and task how far it has got, and to each dated task its latest progress note."""
    notes = {item.short_id: item.text for item in content.progress}

    def add_count(item: SummaryItem) -> SummaryItem:
        count = counts.get(item.short_id)
        return replace(item, text=Text("{label} · {text}", label=item.text, text=count)) if count else item

    def add_count_and_note(item: SummaryItem) -> SummaryItem:
        counted, note = add_count(item), notes.get(item.short_id)
        return counted if note is None else replace(counted, text=join_lines(counted.text, note))

    return replace(
        content,
        polls_at_risk=tuple(
            replace(poll, text=join_sentences(poll.text, counts.get(poll.short_id))) for poll in content.polls_at_risk
        ),
        overdue=tuple(map(add_count_and_note, content.overdue)),
        due_soon=tuple(map(add_count_and_note, content.due_soon)),
        progress=tuple(map(add_count, content.progress)),
        upcoming=tuple(map(add_count, content.upcoming)),
        undated=tuple(map(add_count, content.undated)),
    )
