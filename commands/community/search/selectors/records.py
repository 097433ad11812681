"""Finding the records that match a search, with their states and snippets."""

from collections.abc import Callable, Mapping, Sequence
from itertools import chain
from typing import Final

from bot.framework.hooks import ExtensionPoint
from bot.i18n import Text, verbatim_text
from bot.rendering.phrases import format_name_or_placeholder, format_participant
from commands.action_items.permissions import get_visible_item
from commands.action_items.views.standing import format_standing
from commands.common.context import Context
from commands.community.search.schemas import SearchResult, SearchSnippet, TextSpan
from commands.community.search.selectors import matching
from commands.polls.schemas import OutcomeTone
from commands.polls.selectors.details import NAMED_VOTE_STATES
from commands.polls.selectors.read_models import summarize_polls
from commands.polls.views.labels import format_objection_author
from storage import search
from storage.action_items import action_assignments
from storage.action_items.tables import ActionItemStatus
from storage.objections.objections import Objection
from storage.search import Passage, PassageKind, Record

search_records_hook: Final = ExtensionPoint[Callable[[Context], list[Record]]]()
"""`(ctx)`: the records of an optional feature, with only those texts that the caller may read."""

_ACTION_STATES: Final = {
    ActionItemStatus.OPEN: (Text("Open", context="action"), None),
    ActionItemStatus.DONE: (Text("Done", context="action"), OutcomeTone.POSITIVE),
    ActionItemStatus.CANCELLED: (Text("Cancelled", context="action"), OutcomeTone.NEUTRAL),
}


def list_matching_records(ctx: Context, words: Sequence[str]) -> list[Record]:
    """List the records that match, best first. Texts that the caller may not see are never read."""
    if not words:
        return []
    named_vote_states = NAMED_VOTE_STATES if ctx.membership_or_none else ()
    records = search.list_poll_records(ctx.tx, ctx.group.id, ctx.visible_since, named_vote_states)
    records += search.list_action_records(
        ctx.tx, ctx.group.id, ctx.visible_since, with_notes=not ctx.sees_only_public_content
    )
    for list_records in ctx.registry.get_hooks(search_records_hook):
        records += list_records(ctx)
    return matching.rank_records(records, words)


def make_results(ctx: Context, records: Sequence[Record], words: Sequence[str]) -> list[SearchResult]:
    """Give each record its status and its best passages, without a statement for each."""
    passages = [matching.choose_passages(record, words) for record in records]
    objections = search.get_objections(ctx.tx, ctx.group.id, chain.from_iterable(passages))
    return [
        SearchResult(
            id=record.short_id,
            kind=record.kind,
            title=_mark_matches(ctx, record.title, words),
            dated_at=record.dated_at,
            state_label=state_label,
            tone=tone,
            snippets=[_make_snippet(ctx, record, passage, objections, words) for passage in chosen],
        )
        for record, chosen, (state_label, tone) in zip(records, passages, _list_states(ctx, records), strict=True)
    ]


def _list_states(ctx: Context, records: Sequence[Record]) -> list[tuple[str, OutcomeTone | None]]:
    polls = search.list_polls(ctx.tx, records)
    summaries = {row.id: summary for row, summary in zip(polls, summarize_polls(ctx, polls), strict=True)}
    has_tasks = any(record.action_state is ActionItemStatus.OPEN for record in records)
    tasks = action_assignments.list_with_void_decision(ctx.tx, ctx.group.id) if has_tasks else ()
    standings = {task.short_id: format_standing(get_visible_item(ctx, task).decision_state) for task in tasks}
    states: list[tuple[str, OutcomeTone | None]] = []
    for record in records:
        if record.state_label:
            states.append((ctx.localize(record.state_label), None))
        elif record.action_state:
            label, tone = _ACTION_STATES[record.action_state]
            if standing := standings.get(record.short_id):
                label = Text("{label} · {text}", label=label, text=standing)
            states.append((ctx.localize(label), tone))
        elif record.poll_id:
            poll = summaries[record.poll_id]
            state = poll.agreement.summary.removesuffix(".") if poll.agreement else poll.state_label
            states.append((poll.outcome.summary, poll.outcome.tone) if poll.outcome else (state, None))
    return states


def _make_snippet(
    ctx: Context, record: Record, passage: Passage, objections: Mapping[int, Objection], words: Sequence[str]
) -> SearchSnippet:
    spans = _mark_matches(ctx, matching.make_excerpt(passage.text, words), words)
    if passage.kind is PassageKind.REASON:
        label = Text("Reason given by {name}", name=format_name_or_placeholder(passage.author_name))
        page = f"{passage.poll_short_id}/votes"
    elif passage.kind is PassageKind.ANSWER:
        label = Text("Answer from {name}", name=format_name_or_placeholder(passage.author_name))
        page = record.short_id
    elif passage.kind is PassageKind.AGENDA_ITEM:
        label, page = Text("Agenda item"), record.short_id
    elif passage.kind is PassageKind.MINUTE_NOTE:
        label, page = Text("Note by {name}", name=format_name_or_placeholder(passage.author_name)), record.short_id
    elif passage.number is None:
        return SearchSnippet(spans=spans, source_label=None, page=record.short_id)
    elif passage.kind is PassageKind.NOTE:
        label = Text("Note by {name}", name=format_name_or_placeholder(passage.author_name))
        page = f"{record.short_id}#note-{passage.number}"
    else:
        label = _format_source(objections[passage.number], passage.kind)
        page = objections[passage.number].short_id
    return SearchSnippet(spans=spans, source_label=ctx.localize(label), page=page)


def _format_source(objection: Objection, kind: PassageKind) -> Text:
    if kind is PassageKind.RESPONSE:
        return Text("Response by {name}", name=format_participant(objection.responder))
    if kind is PassageKind.COMMENT:
        return Text("Comment by {name}", name=format_objection_author(objection))
    return Text("Objection by {name}", name=format_objection_author(objection))


def _mark_matches(ctx: Context, text: str, words: Sequence[str]) -> list[TextSpan]:
    return matching.mark_matches(ctx.localize(verbatim_text(text)), words)
