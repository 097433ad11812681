"""The query that serves the search to its page and to the API."""

from collections import Counter
from typing import Final

from bot.framework.resources import Query, list_after_cursor
from commands.common.context import Context
from commands.community.search.commands import Search
from commands.community.search.schemas import SearchFilters, SearchPage
from commands.community.search.selectors import matching, records
from storage.search import RecordKind

RESULTS_PER_PAGE: Final = 20


def search_group(ctx: Context, command: Search, filters: SearchFilters) -> SearchPage:
    """Search the group's polls, decisions, action items and meetings, with their discussions and notes."""
    words = matching.parse_words(filters.q)
    found = records.list_matching_records(ctx, words)
    counts = Counter(record.kind for record in found)
    selected = [record for record in found if filters.kind in (None, record.kind)]
    following = list_after_cursor(selected, filters.cursor, lambda record: record.short_id)
    return SearchPage(
        items=records.make_results(ctx, following[:RESULTS_PER_PAGE], words),
        next_cursor=following[RESULTS_PER_PAGE - 1].short_id if following[RESULTS_PER_PAGE:] else None,
        counts={kind: counts[kind] for kind in RecordKind},
    )


RESOURCES = (Query("search", Search, search_group, SearchFilters),)
