"""Tests of modal rendering and submission, including content that exceeds Discord's limits."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from adapters.discord import limits
from adapters.discord.modals import modal, submitted
from bot.errors import FieldError
from bot.i18n import Text, verbatim
from bot.models.interactions import FieldType, Form, FormField, Suggestion, UserLocale
from tests.adapters import sample_forms
from tests.adapters.discord import request_schemas
from tests.adapters.discord.contract import faults, needs_contract

QUESTION = FormField("question", Text("question"), required=True, hint=Text("what is asked"))
FORM = Form("poll open", Text("New poll"), (QUESTION,), "a" * 22, reader=UserLocale("en"))
_ASSUMED = (("label", None), ("disabled", False))


def above(form: Form) -> str:
    """Return the text above the modal's fields, after validating the modal."""
    body = modal(form).to_dict()
    assert request_schemas.modal(body) == []
    return "\n".join(component["content"] for component in body["components"] if component["type"] == 10)


def fields(form: Form) -> dict[str, Any]:
    return {
        component["component"]["custom_id"]: component
        for component in modal(form).to_dict()["components"]
        if component["type"] == 18
    }


def test_a_form_alone_has_nothing_above() -> None:
    assert above(FORM) == ""
    assert fields(FORM)["question"]["label"] == "Question"


def test_fields_with_long_labels_that_differ_at_their_end_are_numbered() -> None:
    form_fields = tuple(
        FormField(f"choice {end}", verbatim(f"{'The long way round ' * 3}{end}")) for end in "AB"
    )
    labels = [field["label"][:5] for field in fields(replace(FORM, fields=form_fields)).values()]
    assert labels == ["1. Th", "2. Th"]


def test_each_sort_of_field_has_its_component_filled_in() -> None:
    texts, choices = sample_forms.forms("discord")
    assert (modal(texts).to_dict()["title"], modal(choices).to_dict()["title"]) == (
        "New poll",
        "Which days suit you?",
    )
    modal_fields = fields(texts)
    assert (modal_fields["question"]["label"], modal_fields["question"]["description"]) == (
        "Question",
        "In a few words.",
    )
    assert "description" not in modal_fields["answers"]
    date = {"type": 4, "required": False, "style": 1, "max_length": 300}
    assert modal_fields["closes"]["description"] == "Such as friday 15:00, or in 3 days."
    assert components(texts) == {
        "question": {"type": 4, "required": True, "style": 1, "max_length": 300, "value": "Tea?"},
        "answers": {"type": 4, "required": False, "style": 2, "max_length": 4000, "value": "Yes\nNo"},
        "closes": {**date, "value": "Sat 5 Dec 2026, 01:30"},
        "until": {**date, "value": "Sat 5 Dec 2026"},
        "who": {
            "type": 5,
            "required": False,
            "min_values": 0,
            "max_values": 1,
            "default_values": [user("111")],
        },
    }
    users = [user("111"), user("222")]
    optional = {"required": False, "min_values": 0}
    assert components(choices) == {
        "guests": {"type": 5, **optional, "max_values": 25, "default_values": users},
        "first": {"type": 3, "required": True, "min_values": 1, "max_values": 1, "options": days("tue")},
        "best": {"type": 21, "required": False, "options": days("tue")},
        "days": {"type": 22, **optional, "max_values": 3, "options": days("mon", "wed")},
        "others": {"type": 3, **optional, "max_values": 3, "options": days("mon", "wed")},
    }


def components(form: Form) -> dict[str, Any]:
    return {
        name: {
            key: value
            for key, value in label["component"].items()
            if key != "custom_id" and (key, value) not in _ASSUMED
        }
        for name, label in fields(form).items()
    }


def user(number: str) -> dict[str, Any]:
    return {"id": int(number), "type": "user"}


def days(*chosen: str) -> list[dict[str, Any]]:
    labels = {"mon": "Monday", "tue": "Tuesday", "wed": "Wednesday"}
    return [{"label": label, "value": value, "default": value in chosen} for value, label in labels.items()]


def test_a_long_fault_is_said_in_full() -> None:
    error = Text("This cannot be: {why}", why="because of the tea " * 10)
    form = replace(FORM, fields=(replace(QUESTION, fault=error),), faults=(FieldError("question", error),))
    assert len(fields(form)["question"]["description"]) == limits.FIELD_ABOUT
    assert above(form).count("because of the tea") == 10


def test_a_short_fault_stands_at_its_field_alone() -> None:
    error = Text("Name it.")
    form = replace(FORM, fields=(replace(QUESTION, fault=error),), faults=(FieldError("question", error),))
    assert fields(form)["question"]["description"] == "Name it."
    assert above(form) == ""


def test_a_fault_of_no_field_is_said() -> None:
    assert above(replace(FORM, faults=(FieldError("", Text("Not today.")),))) == "Not today."


def test_what_is_longer_than_a_field_takes_stays_in_the_draft() -> None:
    long = FormField("text", Text("text"), FieldType.LONG, value="x" * 5000, most=9000)
    form = replace(FORM, fields=(QUESTION, long))
    assert list(fields(form)) == ["question"], "a truncated value would overwrite the draft"
    assert "5,000 characters" in above(form)
    invalid = replace(long, fault=Text("Too long."))
    assert list(fields(replace(form, fields=(invalid,)))) == ["text"]


@needs_contract
def test_the_fullest_form_is_taken() -> None:
    choices = tuple(Suggestion(str(number), verbatim("x" * 200)) for number in range(25))
    chosen = FormField(
        "kind", Text("k" * 60), FieldType.MENU, hint=Text("a" * 200), value="3", choices=choices
    )
    full = tuple(
        replace(field, name=f"n{n}") for n, field in enumerate((QUESTION, QUESTION, chosen, chosen, chosen))
    )
    for form in (
        replace(FORM, fields=full, title=Text("t" * 90)),
        replace(FORM, fields=full[:4], faults=(FieldError("", Text("f" * 9000)),)),
        *sample_forms.forms("discord"),
        *sample_forms.forms("slack"),
    ):
        body = modal(form).to_dict()
        assert request_schemas.modal(body) == []
        assert faults("POST", "/interactions/1/t/callback", {"type": 9, "data": body}) == []


def test_what_comes_back_is_what_would_be_typed() -> None:
    def make_label(**component: Any) -> dict[str, Any]:
        return {"type": 18, "component": component}

    submitted_components = [
        {"type": 10},
        make_label(type=4, custom_id="due", value=""),
        make_label(type=3, custom_id="kind", values=[]),
        make_label(type=3, custom_id="poll", values=["P-1"]),
        make_label(type=21, custom_id="best", value=None),
        make_label(type=22, custom_id="days", values=["mon", "wed"]),
        make_label(type=5, custom_id="who", values=["111", "222"]),
        make_label(type=4, custom_id="odd", value=7),
        make_label(type=4, value="nobody's"),
        "not a component",
    ]
    assert submitted(submitted_components) == {
        "due": "",
        "kind": "",
        "poll": "P-1",
        "best": "",
        "days": "mon | wed",
        "who": "<@111> | <@222>",
        "odd": "",
    }
    assert submitted("nothing") == {}
