"""The read models of a search."""

from pydantic import AwareDatetime

from bot.domain.schemas import CursorPage, FilterText, Schema
from commands.polls.schemas import OutcomeTone
from storage.search import RecordKind


class SearchFilters(Schema):
    """What to search for."""

    q: FilterText = ""
    """The words. A result contains all of them."""
    kind: RecordKind | None = None
    cursor: FilterText | None = None
    """The `next_cursor` of the previous page."""


class TextSpan(Schema):
    """A part of a text, which either matches the search or does not."""

    text: str
    is_match: bool


class SearchSnippet(Schema):
    """An excerpt from a result's text or discussion."""

    spans: list[TextSpan]
    source_label: str | None
    """Such as "Comment by Ada". Null for the result's own text."""
    page: str
    """Where to read it, relative to the group's address."""


class SearchResult(Schema):
    """A poll, a decision, an action item or a meeting."""

    id: str
    kind: RecordKind
    title: list[TextSpan]
    dated_at: AwareDatetime
    """When it was opened, decided or created, or when a meeting starts."""
    state_label: str
    tone: OutcomeTone | None
    """Null if it has not ended."""
    snippets: list[SearchSnippet]


class SearchPage(CursorPage[SearchResult], use_attribute_docstrings=True):
    """One page of results."""

    counts: dict[RecordKind, int]
    """The numbers of all results by kind, whichever `kind` was requested."""
