"""The questions that a group can ask its members and proposers, and their fixed answers."""

from __future__ import annotations

from collections.abc import Mapping
from enum import StrEnum
from typing import Final


class DisclosureQuestion(StrEnum):
    """A question that `/disclose` answers."""

    IMPACT = "impact"
    AI = "ai"
    JURISDICTION = "jurisdiction"
    INTEREST = "interest"
    """The statement of interest. It also answers the group's own question for members."""
    CAPACITY = "capacity"
    CONTACT = "contact"
    PROPOSAL = "proposal"
    """The group's own question for proposers."""


class DisclosureChoice(StrEnum):
    """A fixed answer. `CHOICES_BY_QUESTION` says which question it belongs to."""

    NONE = "none"
    ASSISTED = "assisted"
    GENERATED = "generated"
    COMPATIBLE = "compatible"
    CONFLICTS = "conflicts"
    UNKNOWN = "unknown"
    PERSONAL = "personal"
    ORGANISATION = "organisation"
    INSTRUCTED = "instructed"
    NOT_STATED = "not-stated"
    """The capacity on the ballot of a voter who has stated none."""
    UNCHANGED = "unchanged"
    """Confirms a statement of interest. It is never stored."""


PROPOSER_QUESTIONS: Final = (DisclosureQuestion.IMPACT, DisclosureQuestion.AI, DisclosureQuestion.PROPOSAL)
"""The questions that are asked once about each proposal."""
CHOICES_BY_QUESTION: Final[Mapping[DisclosureQuestion, tuple[DisclosureChoice, ...]]] = {
    DisclosureQuestion.AI: (DisclosureChoice.NONE, DisclosureChoice.ASSISTED, DisclosureChoice.GENERATED),
    DisclosureQuestion.JURISDICTION: (
        DisclosureChoice.COMPATIBLE,
        DisclosureChoice.CONFLICTS,
        DisclosureChoice.UNKNOWN,
    ),
    DisclosureQuestion.CAPACITY: (
        DisclosureChoice.PERSONAL,
        DisclosureChoice.ORGANISATION,
        DisclosureChoice.INSTRUCTED,
    ),
}
"""The other questions are answered in free text."""
