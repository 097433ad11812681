"""The read models of the library."""

from pydantic import AwareDatetime

from bot.domain.schemas import Action, CursorPage, FilterText, Schema


class LibraryResource(Schema):
    """A link that a member of the group, of its parent or of a subgroup has shared."""

    title: str
    description: str
    link: str
    """An HTTPS URL, which Convenor has not checked."""
    group_name: str
    organisation: str | None
    """The contributor's organisation."""
    attribution: str
    """Who shared it, in words."""
    updated_at: AwareDatetime
    actions: list[Action]


class LibraryFilters(Schema):
    """The filters of the library."""

    cursor: FilterText | None = None
    q: FilterText = ""


class LibraryPage(CursorPage[LibraryResource]):
    """A page of resources in alphabetical order."""

    actions: list[Action]
