"""The read models of elections."""

from __future__ import annotations

from pydantic import AwareDatetime

from bot.domain.members import Role
from bot.domain.schemas import Action, PersonRef, Schema


class Candidate(Schema):
    """A person who is standing, or who was on the ballot."""

    person: PersonRef
    option: str | None
    """Their key on the ballot, such as "#2"."""
    organisation: str | None
    term_number: int
    """Which consecutive term it would be."""
    statement: str | None
    """Null for viewers outside the group."""
    is_elected: bool
    has_withdrawn: bool


class Stage(Schema):
    """The nomination period or the vote."""

    poll_id: str
    is_vote: bool
    opens_at: AwareDatetime
    closes_at: AwareDatetime
    has_ended: bool


class Election(Schema):
    """The election to which a poll belongs."""

    role: Role
    role_label: str
    seats: int
    term_ends_at: AwareDatetime
    outgoing: list[PersonRef]
    """The holders whose terms end with this election. Empty once the poll has ended."""
    candidates: list[Candidate]
    """The winners come first."""
    stages: list[Stage]
    actions: list[Action]
