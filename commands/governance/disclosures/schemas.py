"""The read models of disclosures."""

from __future__ import annotations

from pydantic import AwareDatetime

from bot.domain.disclosures import DisclosureChoice, DisclosureQuestion
from bot.domain.schemas import Action, PersonRef, Schema


class ProposerAnswer(Schema):
    """A question about a proposal. `choice` and `text` are both null if no answer was given."""

    question: DisclosureQuestion
    prompt: str
    """The wording of the question."""
    choice: DisclosureChoice | None
    choice_label: str | None
    text: str | None


class JurisdictionNote(Schema):
    """A member's assessment of whether a proposal is compatible with the law of a jurisdiction."""

    jurisdiction: str
    choice: DisclosureChoice
    choice_label: str
    text: str | None
    author: PersonRef | None
    """Null for viewers outside the group."""


class PollContact(Schema):
    """A member's record of who approached them about a poll."""

    author: PersonRef
    text: str
    recorded_at: AwareDatetime | None


class PollDisclosures(Schema):
    """The disclosures about a poll. The lists are empty in a group that asks no questions."""

    answers: list[ProposerAnswer]
    jurisdictions: list[JurisdictionNote]
    """By jurisdiction."""
    contacts: list[PollContact]
    """Newest first. Empty for observers and for viewers outside the group."""
    actions: list[Action]
