"""The read models of liaison requests."""

from typing import override

from pydantic import AwareDatetime

from bot.domain.schemas import Action, CsvCell, CursorPage, FeedEntry, Filters, Listable, Schema
from storage.optional.liaisons import LiaisonEventKind, LiaisonStatus


class LiaisonRequestListItem(Listable):
    """A request that the group has sent or received."""

    id: str
    text: str
    is_offer_of_help: bool
    """Whether a member offers help, which can be requested until `due_at`."""
    state: LiaisonStatus | None
    """Null if it is no longer assigned to this group. So are `assignee_name` and `due_at`."""
    state_label: str
    summary: str
    """The status, the parties and the due date, in words."""
    sender_name: str
    """A placeholder if the viewer may not know the group."""
    assignee_name: str | None
    is_overdue: bool
    due_at: AwareDatetime | None
    created_at: AwareDatetime
    ended_at: AwareDatetime | None

    @override
    def to_feed_entry(self) -> FeedEntry:
        """Summarise it for feeds."""
        return FeedEntry(self.id, self.text, self.summary, self.created_at, self.ended_at)

    csv_columns = ("id", "title", "state", "sender", "recipient", "due_at", "summary", "created_at", "ended_at")

    @override
    def to_csv_row(self) -> tuple[CsvCell, ...]:
        """Return a value for each of `csv_columns`."""
        return (
            self.id,
            self.text,
            self.state_label,
            self.sender_name,
            self.assignee_name,
            self.due_at,
            self.summary,
            self.created_at,
            self.ended_at,
        )


class LiaisonRequestFilters(Filters):
    """The filters of a list of liaison requests."""

    closed: bool = False


class LiaisonRequestPage(CursorPage[LiaisonRequestListItem]):
    """A page of liaison requests."""

    open_count: int
    overdue_count: int
    actions: list[Action]


class LiaisonEvent(Schema):
    """Something that a group did with a request."""

    kind: LiaisonEventKind
    created_at: AwareDatetime
    description: str


class LiaisonRequest(LiaisonRequestListItem):
    """A liaison request with its history."""

    events: list[LiaisonEvent]
    actions: list[Action]
