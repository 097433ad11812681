"""Forms on the console: one prompt per field, and numbered choices."""

from __future__ import annotations

from dataclasses import replace

from adapters.console.forms import fill
from bot.i18n import Text
from tests.adapters import sample_forms
from tests.support.fake_terminal import Paper

TEXTS, CHOICES = sample_forms.forms("console")


async def test_texts_dates_and_people_are_typed() -> None:
    paper = Paper(["Coffee?", "", "friday 15:00", "", "@cleo"])
    assert await fill(paper, TEXTS) == {
        "question": "Coffee?",
        "answers": "Yes\nNo",
        "closes": "friday 15:00",
        "until": "friday",
        "who": "@cleo",
    }
    assert paper.said[0] == "New poll"
    assert "(In a few words.)" in paper.said
    assert "Such as friday 15:00." in paper.said
    assert paper.asked[0] == "Question? Tea?"
    assert paper.asked[-1] == "Who does it (optional)? @ana"


async def test_choices_have_numbers() -> None:
    paper = Paper(["@ana, @ben", "3", "Monday", "1 3", "tue, Wednesday"])
    assert await fill(paper, CHOICES) == {
        "guests": "@ana, @ben",
        "first": "wed",
        "best": "mon",
        "days": "mon | wed",
        "others": "tue | wed",
    }
    assert paper.said[0] == "Which days suit you?"
    assert "  [3] Wednesday" in paper.said


async def test_the_beginning_of_a_label_counts_before_a_number() -> None:
    points = tuple(replace(day, label=Text("{n} points", n=n)) for n, day in enumerate(sample_forms.DAYS))
    form = replace(CHOICES, fields=(replace(CHOICES.fields[1], choices=points),))
    assert await fill(Paper(["2"]), form) == {"first": "wed"}
    assert await fill(Paper(["3"]), form) == {"first": "wed"}, "no label begins so"
