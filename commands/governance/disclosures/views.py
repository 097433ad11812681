"""Views of disclosures in a chat."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from bot.blocks import Block, Button, ButtonRow, Heading, Paragraph, StatusLine, Table, Tone, to_blocks
from bot.domain.disclosures import DisclosureQuestion
from bot.i18n import LazyText, Text, verbatim_text
from bot.rendering.disclosure_labels import QUESTION_LABELS, format_answer, render_contacts
from bot.rendering.phrases import format_name_or_placeholder, format_overflow_count, join_sentences, with_label
from commands.governance.disclosures.commands import make_disclose_button
from storage.disclosures import Disclosure
from storage.polls.polls import Poll

MAX_JURISDICTIONS_IN_CHAT: Final = 25
PROMPTS: Final = {
    DisclosureQuestion.IMPACT: Text("Who is affected and not represented?"),
    DisclosureQuestion.AI: Text("Was AI used to write this proposal?"),
    DisclosureQuestion.JURISDICTION: Text("Is the proposal compatible with its law?"),
    DisclosureQuestion.INTEREST: Text("Which interests do you have?"),
    DisclosureQuestion.CAPACITY: Text("In which capacity do you vote?"),
    DisclosureQuestion.CONTACT: Text("Who approached you, when, and about what?"),
    DisclosureQuestion.PROPOSAL: Text("Your response"),
}
"""The wording of each question. It is also the label of a form field, so it has at most 45 characters."""
_EVERYONE_NOTICE: Final = Text("Everyone who can view the poll can read your answer.")
AUDIENCE_NOTICES: Final = {
    DisclosureQuestion.IMPACT: _EVERYONE_NOTICE,
    DisclosureQuestion.AI: _EVERYONE_NOTICE,
    DisclosureQuestion.JURISDICTION: Text(
        "Everyone who can view the poll can read your answer. Only the group sees your name."
    ),
    DisclosureQuestion.INTEREST: Text("Members can read your statement."),
    DisclosureQuestion.CAPACITY: Text(
        "Your capacity is shown with the votes that you cast from now on, except in secret ballots."
    ),
    DisclosureQuestion.CONTACT: Text("Members can read the contacts that you record."),
    DisclosureQuestion.PROPOSAL: _EVERYONE_NOTICE,
}
"""Who can read each answer. Each is also the hint of a form field, so it has at most 100 characters."""

MAX_PENDING_QUESTIONS: Final = 10


def format_prompt(row: Disclosure) -> LazyText:
    """Format the question that a row answers, as it was asked."""
    return verbatim_text(row.prompt) if row.prompt else PROMPTS[row.question]


def render_saved(row: Disclosure) -> tuple[Block, ...]:
    """Render the confirmation of an answer."""
    return (Paragraph(join_sentences(Text("Answer saved."), AUDIENCE_NOTICES[row.question])),)


def render_proposer_answers(rows: Sequence[Disclosure]) -> Iterator[Block]:
    """Render each question about a proposal with its answer."""
    for row in rows:
        yield Paragraph(with_label(format_prompt(row), format_answer(row.choice, row.text)))


def render_jurisdictions(rows: Sequence[Disclosure], *, shows_authors: bool) -> Iterator[Block]:
    """Render a table of the assessments of jurisdictions, if there are any."""
    if not rows:
        return
    width = 3 if shows_authors else 2
    header = QUESTION_LABELS[DisclosureQuestion.JURISDICTION], Text("Assessment"), Text("Member")
    cells = (
        (
            verbatim_text(row.jurisdiction),
            format_answer(row.choice, row.text),
            format_name_or_placeholder(row.author.name),
        )
        for row in rows[:MAX_JURISDICTIONS_IN_CHAT]
    )
    yield Table(header[:width], tuple(row[:width] for row in cells), stacks_on_narrow_screens=width > 2)
    if hidden := rows[MAX_JURISDICTIONS_IN_CHAT:]:
        yield Paragraph(format_overflow_count(len(hidden)))


def render_poll_contacts(rows: Sequence[Disclosure]) -> Iterator[Block]:
    """Render the lobbying contacts about a poll, each with the member who was approached."""
    return render_contacts([(format_name_or_placeholder(row.author.name), row.answered_at, row.text) for row in rows])


def render_statement_saved(poll: Poll | None, *, is_barred: bool) -> tuple[Block, ...]:
    """Confirm a statement of interest. `is_barred` means that its author can no longer determine the outcome."""
    text = Text("Statement saved. Members can read your statement on your profile.")
    if poll is not None:
        text = Text("Statement saved. Members can read your statement in the poll.")
    warning = Text("Because you have declared an interest, someone else must determine the outcome.")
    return to_blocks((text, StatusLine(None, warning, Tone.WARNING) if is_barred else None))


def render_pending_questions(
    pending: Sequence[tuple[LazyText, tuple[Button, ...]]], general: Sequence[DisclosureQuestion], group_id: int
) -> tuple[Block, ...]:
    """Render each pending question with its buttons, and then a button for each other general question."""
    blocks: list[Block] = [Heading(Text("Disclosures"))]
    for prompt, buttons in pending[:MAX_PENDING_QUESTIONS]:
        blocks += Paragraph(prompt), ButtonRow(buttons)
    if not pending:
        blocks.append(Paragraph(Text("No questions need your answer.")))
    offered = {button.values for _, buttons in pending for button in buttons}
    others = (make_disclose_button(question, group_id) for question in general)
    if remaining := tuple(button for button in others if button.values not in offered):
        blocks.append(ButtonRow(remaining))
    return tuple(blocks)
