"""The three integers that identify somebody. Each has its own type, because they are easily confused."""

from typing import NamedTuple, NewType

PersonId = NewType("PersonId", int)
"""The id of a person, which is the same in all groups."""

MembershipId = NewType("MembershipId", int)
"""The id of a person's membership of one group."""

ParticipantNumber = NewType("ParticipantNumber", int)
"""The number by which one group's records refer to a person. It remains when the person is erased."""

FOUNDER_NUMBER = ParticipantNumber(1)
"""The number of whoever created the group."""


class EntityTitle(NamedTuple):
    """The title by which people can name an entity in place of its short id."""

    short_id: str
    text: str
    is_open: bool
    """Whether the entity is unfinished, and so takes precedence over others with its title."""
