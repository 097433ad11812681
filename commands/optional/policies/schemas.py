"""The read model of the participation policy."""

from __future__ import annotations

from bot.domain.schemas import Action, Schema


class Policy(Schema):
    """A group's terms and standing questions. What it has not set is null."""

    terms: str | None
    proposal_question: str | None
    member_question: str | None
    disclosure_labels: list[str]
    """The disclosures that it asks for by name."""
    actions: list[Action]
