"""The form of `/disclose`, which has only the fields of the question that is being answered."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any

from bot.contracts.interactions import FieldType, Form, FormField, Suggestion
from bot.domain.disclosures import CHOICES_BY_QUESTION, DisclosureChoice, DisclosureQuestion
from bot.errors import CommandError
from bot.i18n import Text, verbatim_text
from bot.rendering.disclosure_labels import CHOICE_LABELS, QUESTION_LABELS
from commands.common.context import Context
from commands.governance.disclosures import domain, permissions, selectors, views
from commands.governance.disclosures.domain import Answer
from storage.charters import policies
from storage.polls.polls import Poll


def customize_disclosure_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Adapt the form to the question, and fill in the current answer.

    Raises:
        CommandError: The caller may not answer the question, or has typed a choice that it does not have.
    """
    policy = policies.get_policy(ctx.tx, ctx.group.id)
    question: DisclosureQuestion | None = arguments.get("question")
    poll: Poll | None = arguments.get("poll")
    if question is None:
        in_use = permissions.list_questions_in_use(policy)
        choices = tuple(Suggestion(question.value, QUESTION_LABELS[question]) for question in in_use)
        fields = (
            replace(field, choices=choices) if field.name == "question" else field
            for field in form.fields
            if field.name in ("question", "answer", "poll")
        )
        return replace(form, fields=tuple(fields))
    permissions.require_can_answer(ctx, policy, question, poll)
    previous = selectors.find_previous_answer(ctx, question, poll)
    answer = Answer(jurisdiction=arguments.get("jurisdiction", ""), text=arguments.get("note", ""))
    if "answer" in arguments:
        answer = _parse_entered_answer(ctx, question, arguments["answer"], answer)
    elif previous is not None:
        answer = Answer(choice=previous.choice, text=answer.text or previous.text)
    own_question = policy.member_question if question is DisclosureQuestion.INTEREST and not poll else ""
    subtitle = (previous.prompt if previous else "") or own_question or (poll.question if poll else "")
    return replace(
        form,
        title=QUESTION_LABELS[question],
        subtitle=verbatim_text(subtitle) if subtitle else None,
        fields=tuple(_iter_fields(ctx, form, question, poll, answer)),
        draft_values=tuple((dict(form.draft_values) | {"question": question.value}).items()),
        hidden_values=(("question", question.value),),
    )


def _parse_entered_answer(ctx: Context, question: DisclosureQuestion, raw: str, entered: Answer) -> Answer:
    """Parse `raw` with the jurisdiction and note in `entered`. A form keeps an invalid answer as it was entered."""
    if question not in CHOICES_BY_QUESTION:
        return Answer(text=raw)
    if ctx.is_typed_command:
        return domain.parse_answer(question, raw, entered.jurisdiction, entered.text)
    with suppress(CommandError):  # The form has been refused, and shows that error itself.
        return domain.parse_answer(question, raw, entered.jurisdiction, entered.text)
    return (
        entered._replace(choice=DisclosureChoice(raw))
        if raw in CHOICES_BY_QUESTION[question]
        else entered._replace(text=entered.text or raw)
    )


def _iter_fields(
    ctx: Context, form: Form, question: DisclosureQuestion, poll: Poll | None, answer: Answer
) -> Iterator[FormField]:
    generated = {field.name: field for field in form.fields}
    errors = {error.field: error.text for error in form.field_errors}
    needs_poll = question in permissions.POLL_QUESTIONS
    if (field := generated.get("poll")) and (field.value or needs_poll or question is DisclosureQuestion.CONTACT):
        yield replace(field, required=field.required or needs_poll)
    if question is DisclosureQuestion.JURISDICTION:
        yield FormField(
            "jurisdiction",
            QUESTION_LABELS[question],
            required=True,
            hint=Text("For example: Kenya"),
            value=answer.jurisdiction,
            error=errors.get("jurisdiction"),
            max_length=domain.MAX_JURISDICTION_LENGTH,
        )
    if field := generated.get("answer"):
        yield _customize_answer_field(field, question, answer)
    if (field := generated.get("note")) and (domain.takes_note(question) or field.value):
        yield replace(field, value=answer.text) if domain.takes_note(question) else field
    if (
        (field := generated.get("+recuse"))
        and question is DisclosureQuestion.INTEREST
        and poll
        and selectors.has_vote(ctx, poll)
    ):
        yield field


def _customize_answer_field(field: FormField, question: DisclosureQuestion, answer: Answer) -> FormField:
    label = QUESTION_LABELS[question] if question is DisclosureQuestion.INTEREST else views.PROMPTS[question]
    choices = tuple(Suggestion(choice.value, CHOICE_LABELS[choice]) for choice in CHOICES_BY_QUESTION.get(question, ()))
    field = replace(field, label=label, hint=views.AUDIENCE_NOTICES[question], choices=choices)
    if choices:
        return replace(field, field_type=FieldType.RADIO, value=answer.choice or "")
    return replace(field, value=answer.text or field.value)
