"""The read models of elections."""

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
    is_waiting: bool
    """Whether they were elected, and are not in office yet."""
    has_withdrawn: bool


class Stage(Schema):
    """The nomination period or the vote."""

    poll_id: str
    is_vote: bool
    opens_at: AwareDatetime
    closes_at: AwareDatetime
    has_ended: bool


class OwnNomination(Schema):
    """A nomination that the viewer has yet to accept or decline."""

    text: str
    """Who made it, and by when they must answer."""
    reason: str | None


class Election(Schema):
    """The election to which a poll belongs."""

    role: Role
    role_label: str
    office: str | None
    """The title that the winners receive."""
    office_label: str
    """The title with any role above member, or else the role."""
    seats: int
    starts_at: AwareDatetime | None
    """When the winners take office. Null if they do so when the vote closes."""
    term_ends_at: AwareDatetime
    vote_minutes: int | None
    """The length of the vote. Null if the call has left it to the default."""
    vote_opens_at: AwareDatetime | None
    """The time that the call has set for the vote to open. Null if it opens when nominations close."""
    annulled_by: str | None
    """The id of the recall that has annulled the election."""
    voting_notice: str
    """When the vote opens."""
    own_nomination: OwnNomination | None
    outgoing: list[PersonRef]
    """The holders whose terms end with this election. Empty once the poll has ended."""
    candidates: list[Candidate]
    """The winners come first."""
    stages: list[Stage]
    actions: list[Action]
