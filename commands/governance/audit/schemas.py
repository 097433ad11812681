"""The read models of the audit log."""

from enum import StrEnum
from itertools import pairwise

from pydantic import AwareDatetime

from bot.domain.schemas import Filters, FilterText, Schema


class AuditEntry(Schema):
    """An entry of the audit log."""

    id: int
    """Its position in the log, from 1."""
    created_at: AwareDatetime
    kind: str
    """Such as "poll.opened"."""
    label: str
    actor_label: str
    """A name, or a placeholder for Convenor itself and for anonymous actions."""
    subject_id: str | None
    """The id of the entity that it concerns, if that still exists and has a page that the viewer may see."""
    subject_label: str | None
    subject_title: str | None
    """The title of that entity, if the viewer may see it."""
    is_anonymous: bool
    """Whether the log withholds who acted."""


class AuditFilters(Filters):
    """The filters of the audit log."""

    search: FilterText = ""
    """The id of an entity, such as P-1, or a participant number, such as #3."""


class HashStatus(StrEnum):
    """The result of looking up a hash."""

    FOUND = "found"
    NOT_FOUND = "not_found"
    INCOMPLETE = "incomplete"


class HashLookup(Schema):
    """Whether a hash that somebody saved is in the audit log."""

    status: HashStatus
    entry_id: int | None
    created_at: AwareDatetime | None


class VerificationFilters(Schema):
    """What to look for while verifying the audit log."""

    hash: FilterText = ""
    """A hash that was saved earlier."""
    wait: bool = True
    """Whether to wait if a long log has no result from the last hour. Otherwise it can be older, or missing."""


class CheckProgress(Schema):
    """How far a full check has come. After the last entry, it compares the tables."""

    checked_entry_count: int
    entry_count: int


class Verification(Schema):
    """The result of verifying the log and the tables. Only a hash that was saved earlier can rule out tampering."""

    has_result: bool
    """If false, nothing is known yet: the fields up to `last_full_check_at` are empty, and so is `lookup`."""
    first_damaged_entry_id: int | None
    """Null if the chain is intact. Otherwise the next two fields are null."""
    entry_count: int | None
    latest_hash: str | None
    difference_count: int
    """The number of differences between the tables and an intact log."""
    differences: list[str]
    """A sentence about each of the first differences. Empty for visitors."""
    last_full_check_at: AwareDatetime | None
    """When the tables and older entries of a large group were last verified. Null if that was just now."""
    progress: CheckProgress | None
    """The full check that is running in the background, if there is one. The other fields do not include it."""
    lookup: HashLookup | None
    """The result of looking for the given hash. Null without one, or if the log is damaged."""
    public_entries: list[AuditEntry] | None
    """The latest entries that anyone may see. Null for members, who can list all of them."""

    @property
    def is_in_progress(self) -> bool:
        """Whether a page that shows this is outdated at once."""
        return self.progress is not None

    @property
    def has_numbering_gaps(self) -> bool:
        """Whether entries that only members may see lie between the public ones."""
        return any(newer.id - older.id > 1 for newer, older in pairwise(self.public_entries or ()))
