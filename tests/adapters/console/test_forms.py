"""Forms on the console: one prompt per field, and numbered choices."""

from __future__ import annotations

from dataclasses import replace

from adapters.console.forms import prompt_form
from bot.i18n import Text
from tests.adapters import sample_forms
from tests.support.processes.fake_terminal import FakeTerminal

TEXT_FORM, CHOICE_FORM = sample_forms.make_sample_forms("console")


async def test_text_date_and_person_fields_are_prompted() -> None:
    paper = FakeTerminal(["Coffee?", "", "friday 15:00", "", "@cleo"])
    assert await prompt_form(paper, TEXT_FORM) == {
        "question": "Coffee?",
        "answers": "Yes\nNo",
        "closes": "friday 15:00",
        "until": "friday",
        "who": "@cleo",
    }
    assert paper.output[0] == "New poll"
    assert "(In a few words.)" in paper.output
    assert "For example: friday 15:00." in paper.output
    assert paper.prompts[0] == "Question? Tea?"
    assert paper.prompts[-1] == "Assignee (optional)? @ana"


async def test_choices_can_be_selected_by_number_or_label() -> None:
    paper = FakeTerminal(["@ana, @ben", "3", "Monday", "1 3", "tue, Wednesday"])
    assert await prompt_form(paper, CHOICE_FORM) == {
        "guests": "@ana, @ben",
        "first": "wed",
        "best": "mon",
        "days": "mon | wed",
        "others": "tue | wed",
    }
    assert paper.output[0] == "Which days suit you?"
    assert "  [3] Wednesday" in paper.output


async def test_label_prefix_takes_precedence_over_number() -> None:
    points = tuple(replace(day, label=Text("{n} points", n=n)) for n, day in enumerate(sample_forms.DAYS))
    form = replace(CHOICE_FORM, fields=(replace(CHOICE_FORM.fields[1], choices=points),))
    assert await prompt_form(FakeTerminal(["2"]), form) == {"first": "wed"}
    assert await prompt_form(FakeTerminal(["3"]), form) == {"first": "wed"}, "no label begins so"
