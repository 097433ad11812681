"""Tests of modal rendering and submission, including content that exceeds Discord's limits."""

from dataclasses import replace
from typing import Any

from adapters.discord import limits
from adapters.discord.modals import parse_modal_values, render_modal
from bot.contracts.form_fields import FieldType, FormField, Suggestion
from bot.contracts.interactions import Form, UserLocale
from bot.errors import FieldError
from bot.i18n import Text, verbatim_text
from tests.adapters import sample_forms
from tests.adapters.discord import request_schemas
from tests.adapters.discord.contract import list_contract_violations

QUESTION = FormField("question", Text("question"), required=True, hint=Text("the question"))
FORM = Form("poll open", Text("New poll"), (QUESTION,), "a" * 22, locale=UserLocale("en"))
_DEFAULT_VALUES = (("label", None), ("disabled", False))


def get_intro_text(form: Form) -> str:
    """Return the text above the modal's fields, after validating the modal."""
    body = render_modal(form).to_dict()
    assert request_schemas.validate_modal(body) == []
    return "\n".join(component["content"] for component in body["components"] if component["type"] == 10)


def get_modal_fields(form: Form) -> dict[str, Any]:
    return {
        component["component"]["custom_id"]: component
        for component in render_modal(form).to_dict()["components"]
        if component["type"] == 18
    }


def test_simple_form_has_no_intro_text() -> None:
    assert get_intro_text(FORM) == ""
    assert get_modal_fields(FORM)["question"]["label"] == "Question"


def test_labels_that_are_equal_after_truncation_are_numbered() -> None:
    form_fields = tuple(FormField(f"choice {end}", verbatim_text(f"{'The long way round ' * 3}{end}")) for end in "AB")
    labels = [field["label"][:5] for field in get_modal_fields(replace(FORM, fields=form_fields)).values()]
    assert labels == ["1. Th", "2. Th"]


def test_each_field_type_renders_its_prefilled_component() -> None:
    texts, choices = sample_forms.make_sample_forms("discord")
    assert (render_modal(texts).to_dict()["title"], render_modal(choices).to_dict()["title"]) == (
        "New poll",
        "Which days suit you?",
    )
    modal_fields = get_modal_fields(texts)
    assert (modal_fields["question"]["label"], modal_fields["question"]["description"]) == (
        "Question",
        "In a few words.",
    )
    assert "description" not in modal_fields["answers"]
    date = {"type": 4, "required": False, "style": 1, "max_length": 300}
    assert modal_fields["closes"]["description"] == "For example, “friday 15:00” or “in 3 days”."
    assert get_input_components(texts) == {
        "question": {"type": 4, "required": True, "style": 1, "max_length": 300, "value": "Tea?"},
        "answers": {"type": 4, "required": False, "style": 2, "max_length": 4000, "value": "Yes\nNo"},
        "closes": {**date, "value": "Sat 5 Dec 2026, 01:30"},
        "until": {**date, "value": "Sat 5 Dec 2026"},
        "who": {
            "type": 5,
            "required": False,
            "min_values": 0,
            "max_values": 1,
            "default_values": [make_default_user("111")],
        },
    }
    users = [make_default_user("111"), make_default_user("222")]
    optional = {"required": False, "min_values": 0}
    limit = "Choose up to 25. For more, mention them in the typed command."
    assert get_input_components(choices) == {
        "guests": {"type": 5, **optional, "max_values": 25, "default_values": users, "placeholder": limit},
        "first": {
            "type": 3,
            "required": True,
            "min_values": 1,
            "max_values": 1,
            "options": make_day_options("tue"),
        },
        "best": {"type": 21, "required": False, "options": make_day_options("tue")},
        "days": {"type": 22, **optional, "max_values": 3, "options": make_day_options("mon", "wed")},
        "others": {"type": 3, **optional, "max_values": 3, "options": make_day_options("mon", "wed")},
    }


def get_input_components(form: Form) -> dict[str, Any]:
    return {
        name: {
            key: value
            for key, value in label["component"].items()
            if key != "custom_id" and (key, value) not in _DEFAULT_VALUES
        }
        for name, label in get_modal_fields(form).items()
    }


def make_default_user(user_id: str) -> dict[str, Any]:
    return {"id": int(user_id), "type": "user"}


def make_day_options(*chosen: str) -> list[dict[str, Any]]:
    labels = {"mon": "Monday", "tue": "Tuesday", "wed": "Wednesday"}
    return [{"label": label, "value": value, "default": value in chosen} for value, label in labels.items()]


def test_long_field_error_is_shown_in_full_above_fields() -> None:
    error = Text("This cannot be: {reason}", reason="because of the tea " * 10)
    form = replace(FORM, fields=(replace(QUESTION, error=error),), field_errors=(FieldError("question", error),))
    assert len(get_modal_fields(form)["question"]["description"]) == limits.MAX_FIELD_DESCRIPTION_LENGTH
    assert get_intro_text(form).count("because of the tea") == 10


def test_short_field_error_is_shown_only_at_its_field() -> None:
    error = Text("Name it.")
    form = replace(FORM, fields=(replace(QUESTION, error=error),), field_errors=(FieldError("question", error),))
    assert get_modal_fields(form)["question"]["description"] == "Name it."
    assert get_intro_text(form) == ""


def test_form_level_error_is_shown_above_fields() -> None:
    assert get_intro_text(replace(FORM, field_errors=(FieldError("", Text("Not today.")),))) == "Not today."


def test_overlong_value_is_kept_in_draft() -> None:
    long = FormField("text", Text("text"), FieldType.LONG_TEXT, value="x" * 5000, max_length=9000)
    form = replace(FORM, fields=(QUESTION, long))
    assert list(get_modal_fields(form)) == ["question"], "a truncated value would overwrite the draft"
    assert "5,000 characters" in get_intro_text(form)
    invalid = replace(long, error=Text("Too long."))
    for field in (long, invalid):
        component = get_input_components(replace(form, fields=(field,)))["text"]
        assert (component.get("value"), component["required"]) == (None, True)
    linked = replace(long, browser_url="https://example.org/edit")
    assert "(<https://example.org/edit>)" in get_intro_text(replace(form, fields=(QUESTION, linked)))


def test_largest_form_is_valid() -> None:
    choices = tuple(Suggestion(str(number), verbatim_text("x" * 200)) for number in range(25))
    chosen = FormField("kind", Text("k" * 60), FieldType.SELECT, hint=Text("a" * 200), value="3", choices=choices)
    full = tuple(replace(field, name=f"n{n}") for n, field in enumerate((QUESTION, QUESTION, chosen, chosen, chosen)))
    for form in (
        replace(FORM, fields=full, title=Text("t" * 90)),
        replace(FORM, fields=full[:4], field_errors=(FieldError("", Text("f" * 9000)),)),
        *sample_forms.make_sample_forms("discord"),
        *sample_forms.make_sample_forms("slack"),
    ):
        body = render_modal(form).to_dict()
        assert request_schemas.validate_modal(body) == []
        assert list_contract_violations("POST", "/interactions/1/t/callback", {"type": 9, "data": body}) == []


def test_submitted_values_are_parsed_as_command_text() -> None:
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
    assert parse_modal_values(submitted_components) == {
        "due": "",
        "kind": "",
        "poll": "P-1",
        "best": "",
        "days": "mon | wed",
        "who": "<@111> | <@222>",
        "odd": "",
    }
    assert parse_modal_values("nothing") == {}


def test_only_a_required_note_takes_the_place_of_the_fifth_field() -> None:
    fields = tuple(FormField(name, verbatim_text(name)) for name in "abcde")
    form = replace(FORM, fields=fields, note=verbatim_text("This goes to Tea"))
    assert list(get_modal_fields(form)) == list("abcde")
    assert get_intro_text(replace(form, is_note_required=True)) == "This goes to Tea"
