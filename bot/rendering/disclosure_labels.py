"""Labels and buttons for disclosures, which polls, decisions, profiles and reports all show."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from typing import Final

from bot.blocks import Block, Paragraph, Quote
from bot.domain.disclosures import DisclosureChoice, DisclosureQuestion
from bot.i18n import Bold, LazyText, Plural, ShortDay, Text, verbatim_text
from bot.rendering.phrases import format_overflow_count, join_commas

MAX_CONTACTS_IN_CHAT: Final = 10
NOT_STATED_LABEL: Final = Text("Not stated")
QUESTION_LABELS: Final = {
    DisclosureQuestion.IMPACT: Text("Affected parties"),
    DisclosureQuestion.AI: Text("Use of AI"),
    DisclosureQuestion.JURISDICTION: Text("Jurisdiction"),
    DisclosureQuestion.INTEREST: Text("Statement of interest"),
    DisclosureQuestion.CAPACITY: Text("Voting capacity"),
    DisclosureQuestion.CONTACT: Text("Lobbying contacts"),
    DisclosureQuestion.PROPOSAL: Text("Question for proposers"),
}
CHOICE_LABELS: Final = {
    DisclosureChoice.NONE: Text("No AI used"),
    DisclosureChoice.ASSISTED: Text("AI-assisted"),
    DisclosureChoice.GENERATED: Text("AI-generated"),
    DisclosureChoice.COMPATIBLE: Text("Compatible"),
    DisclosureChoice.CONFLICTS: Text("Conflicts", context="with the law"),
    DisclosureChoice.UNKNOWN: Text("Unknown", context="jurisdiction"),
    DisclosureChoice.PERSONAL: Text("Personal capacity"),
    DisclosureChoice.ORGANISATION: Text("For an organisation"),
    DisclosureChoice.INSTRUCTED: Text("Under instruction"),
}


def format_answer(choice: str | None, text: str = "") -> LazyText:
    """Format a stored choice, a text or both. An answer that is missing or erased reads "Not stated"."""
    if not choice:
        return verbatim_text(text) if text else NOT_STATED_LABEL
    label = CHOICE_LABELS[DisclosureChoice(choice)]
    return Text("{choice}: “{reason}”", choice=label, reason=text) if text else label


def format_capacity(capacity: str) -> LazyText:
    """Format the capacity that is stored with a ballot."""
    return Text("Capacity not stated") if capacity == DisclosureChoice.NOT_STATED else format_answer(capacity)


def with_capacity(name: LazyText, capacity: DisclosureChoice | None) -> LazyText:
    """Add a ballot's capacity to the voter's name, unless the group did not ask."""
    return Text("{name} ({notes})", name=name, notes=format_capacity(capacity)) if capacity else name


def format_ai_notices(ai_use: DisclosureChoice | None) -> tuple[LazyText, ...]:
    """Return the sentence that labels a proposal as written with AI, or no sentence for None."""
    return (Text("{label}.", label=CHOICE_LABELS[ai_use]),) if ai_use else ()


def format_jurisdiction_conflicts(counts: tuple[int, int] | None) -> LazyText | None:
    """Format the number of jurisdictions with a conflict and of all that were assessed, if any were."""
    if counts is None:
        return None
    return Plural(
        "Conflicts in {conflicts} of {n} jurisdiction.",
        "Conflicts in {conflicts} of {n} jurisdictions.",
        n=counts[1],
        conflicts=counts[0],
    )


def render_contacts(contacts: Sequence[tuple[LazyText | None, datetime | None, str]]) -> Iterator[Block]:
    """Render the first lobbying contacts of a list. Each has its member or poll, when it was recorded, and its text."""
    if not contacts:
        return
    yield Paragraph(Text("{title}", title=Bold(QUESTION_LABELS[DisclosureQuestion.CONTACT])))
    for subject, recorded_at, text in contacts[:MAX_CONTACTS_IN_CHAT]:
        label = join_commas(filter(None, (subject, recorded_at and ShortDay(recorded_at))))
        yield Quote(verbatim_text(text), label)
    if hidden := contacts[MAX_CONTACTS_IN_CHAT:]:
        yield Paragraph(format_overflow_count(len(hidden)))
