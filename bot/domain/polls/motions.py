"""What a recall or a vote on amendments proposes, as it stood when the poll opened."""

from datetime import datetime

from bot.domain.members import Role
from bot.frozen import frozen
from bot.ids import ParticipantNumber


@frozen
class Recall:
    """A proposal to replace an office holder, or to add a coordinator."""

    holder_number: ParticipantNumber | None
    """The participant who would lose the office, or None if a coordinator would be added."""
    successor_number: ParticipantNumber
    role: Role
    term_ends_at: datetime | None
    """The end of the holder's term."""


@frozen
class AmendmentOption:
    """One amendment on a ballot."""

    objection_number: int
    text_seq: int
    """The audit entry with the wording that voters saw, even if its author has edited it since."""


@frozen
class AmendmentBallot:
    """The amendments to an item in the order of the poll's options, and a hash of the text that they would replace."""

    item_text_hash: str
    options: tuple[AmendmentOption, ...]
