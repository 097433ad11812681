"""The three integers that identify somebody. Each has its own type, because they are easily confused."""

from typing import NewType

PersonId = NewType("PersonId", int)
"""The id of a person, which is the same in all groups."""

MembershipId = NewType("MembershipId", int)
"""The id of a person's membership of one group."""

ParticipantNumber = NewType("ParticipantNumber", int)
"""The number by which one group's records refer to a person. It remains when the person is erased."""

FOUNDER_NUMBER = ParticipantNumber(1)
"""The number of whoever created the group."""
