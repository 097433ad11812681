"""Rendering of forms as HTML, and parsing of what a browser submits."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from html import escape
from typing import assert_never
from urllib.parse import parse_qsl

from adapters.common.html.renderer import EMPTY_HTML, Html, Renderer, hidden_inputs
from bot.blocks import Heading, Quote
from bot.dates.timezones import get_timezone
from bot.errors import FieldError
from bot.framework.payloads import decode_payload, decode_selection
from bot.i18n import Code, Text, verbatim
from bot.models.arguments import join_list, split_list
from bot.models.interactions import (
    FieldType,
    Form,
    FormField,
    Request,
    RequestSource,
    Suggestion,
    fields_to_arguments,
    list_field_params,
)
from bot.rendering.phrases import join_lines, on_the_clock

_FIELD = "f-"
"""The prefix of the input names that hold a form's field values."""
IN_SIGHT = 4
"""The number of fields outside the collapsed section, not counting the identity fields."""
_SHORT = 12
"""Shorter values are not worth showing again after a failed submission."""
_OWN = {"own_name": 'type="text" autocomplete="name"', "own_mail": 'type="email" autocomplete="email"'}
"""Input attributes that let a browser autofill the identity fields."""


def with_errors(form: Form, faults: Sequence[FieldError]) -> Form:
    """Return a copy of the form with each error attached to its field."""

    def add_errors(field: FormField) -> FormField:
        texts = [error.text for error in faults if error.field in list_field_params(field.name)]
        return replace(field, fault=join_lines(*texts)) if texts else field

    return replace(form.map_fields(add_errors), faults=tuple(faults))


def filled_before(form: Form, given: Mapping[str, str], *, ends: bool) -> Form:
    """Fill in a form with the values that a visitor entered before confirming their address.

    With `only_missing`, the form instead keeps only the required fields that have no value.
    """
    if not ends:
        return form.filled(given)
    missing = (
        field
        for field in form.fields
        if field.required and not any(given.get(name) for name in list_field_params(field.name))
    )
    return replace(form, fields=tuple(missing))


def render_form(form: Form, renderer: Renderer, level: int = 1, action: str = "/do") -> Html:
    """Render a form as HTML, with the same fields, labels and hints as in a chat.

    Entered values and errors are included. `level` is the level of the heading, or 0 for none.
    """
    render = renderer.say
    names = {name for field in form.fields for name in list_field_params(field.name)}
    general_errors = "".join(
        f'<p class="fault">{render(error.text)}</p>' for error in form.faults if error.field not in names
    )
    fields = _fields(form, renderer)
    fields += hidden_inputs(**{_FIELD + name: value for name, value in form.carries})
    param, others = form.submits
    name = escape(_FIELD + param)
    extra_buttons = "".join(
        f' <button name="{name}" value="{escape(option.value)}" formnovalidate>{render(option.label)}</button>'
        for option in others
    )
    row = ' class="row"' if others else ""
    title = f"<h{level}>{render(form.question or form.title)}</h{level}>" if level else ""
    return Html(
        f"{title}{general_errors}"
        f'<form method="post" action="{action}">{renderer.hidden}'
        f"{hidden_inputs(path=form.path, draft=form.draft)}\n"
        f'{fields}\n<p{row}><button class="go">{render(form.submit)}</button>{extra_buttons}</p></form>'
    )


def as_sent(given: Mapping[str, str]) -> tuple[tuple[str, str], ...]:
    """Convert arguments to the name and value pairs that a browser would submit."""
    return tuple((_FIELD + name, value) for name, value in given.items())


def what_was_written(sent: Iterable[tuple[str, str]], renderer: Renderer) -> Html:
    """Render the longer values of a form that cannot be shown again, so that the user can copy them."""
    texts = (value.strip() for name, value in sent if name.startswith(_FIELD) and name != f"{_FIELD}read")
    quotes = [Quote(verbatim(text), copied=True) for text in texts if len(text) >= _SHORT]
    return renderer.cards((Heading(Text("What you wrote")), *quotes)) if quotes else EMPTY_HTML


def _fields(form: Form, renderer: Renderer) -> str:
    """Render the fields, collapsing the less important ones.

    Required fields without a value are always visible, as are fields with an error. The first of the others
    fill the remaining room. Fields of one parameter, such as the ranks of a ballot, stay together.
    """
    invalid = {list_field_params(field.name) for field in form.fields if field.fault}
    regular = [field for field in form.fields if field.name not in _OWN]
    missing = dict.fromkeys(
        list_field_params(field.name)
        for field in regular
        if field.required and not field.value and not field.fault
    )
    ranked = [*(missing | dict.fromkeys(list_field_params(field.name) for field in regular))]
    collapsed_params = {*ranked[max(IN_SIGHT, len(missing)) :]} - invalid
    collapsed = [field for field in form.fields if list_field_params(field.name) in collapsed_params]
    visible_html = "\n".join(field_html(field, renderer) for field in form.fields if field not in collapsed)
    if not collapsed:
        return visible_html
    names = [
        label
        for field in collapsed
        for label in ([tick.label for tick in field.choices] if field.name[0] == "+" else [field.label])
    ]
    title = renderer.say(Text("More choices"))
    collapsed_html = "\n".join(field_html(field, renderer) for field in collapsed)
    open_attribute = (
        " open" if form.faults and any(field.value and not field.required for field in collapsed) else ""
    )
    summary = " · ".join(map(renderer.say, names))
    return (
        f"{visible_html}\n<details{open_attribute}>"
        f"<summary>{title} <small>{summary}</small></summary>{collapsed_html}</details>"
    )


def field_html(field: FormField, renderer: Renderer) -> str:
    """Render one field with its label, hint, error and input."""
    render, name = renderer.say, escape(_FIELD + field.name)
    if field.hint and field.label == Text("{name}", name=Code(field.name)):
        # The parameter's name matters only in typed commands.
        field = replace(field, label=field.hint, hint=None)
    if field.input is FieldType.DATE:
        field = replace(field, hint=on_the_clock(field.hint, renderer.reader.zone))
    label = render(field.label)
    hint = f'<small id="{name}-hint">{render(field.hint)}</small>' if field.hint else ""
    error = f'<span class="fault" id="{name}-fault">{render(field.fault)}</span>' if field.fault else ""
    if field.input in (FieldType.RADIO, FieldType.TICKS, FieldType.SEVERAL):
        return f"<fieldset><legend>{label}</legend>{hint}{error}{_picks(field, name, renderer)}</fieldset>"
    attributes = f'id="{name}" name="{name}"'
    if ids := " ".join(f"{name}-{part}" for part, html in (("fault", error), ("hint", hint)) if html):
        attributes += f' aria-describedby="{ids}"'
    attributes += (" required" if field.required else "") + (' aria-invalid="true"' if error else "")
    control = _input(field, attributes, renderer)
    return f'<p><label class="q" for="{name}">{label}</label>{hint}{error}{control}</p>'


def _input(field: FormField, same: str, renderer: Renderer) -> str:
    match field.input:
        case FieldType.LONG:
            # Browsers drop the first line break in a textarea.
            value = escape(field.value)
            return f'<textarea {same} rows="4" maxlength="{field.most}" dir="auto">\n{value}</textarea>'
        case FieldType.MENU:
            empty_option = "" if field.required else '<option value=""></option>'
            options = (_option(choice, field.value, renderer) for choice in field.choices)
            return f"<select {same}>{empty_option}{''.join(options)}</select>"
        case FieldType.DATE | FieldType.DAY if field.at or not field.value:
            input_type, date_format = (
                ("date", "%Y-%m-%d") if field.input is FieldType.DAY else ("datetime-local", "%Y-%m-%dT%H:%M")
            )
            value = (
                f"{field.at.astimezone(get_timezone(renderer.reader.zone)):{date_format}}" if field.at else ""
            )
            return f'<input type="{input_type}" {same} value="{value}">'
        case (
            FieldType.TEXT
            | FieldType.PERSON
            | FieldType.PEOPLE
            | FieldType.CHANNEL
            | FieldType.ROLES
            | FieldType.DATE
            | FieldType.DAY
        ):
            value = escape(field.value)
            input_type = _OWN.get(field.name, 'type="text"')
            return f'<input {input_type} {same} maxlength="{field.most}" value="{value}" dir="auto">'
        case FieldType.RADIO | FieldType.TICKS | FieldType.SEVERAL:
            raise ValueError(f"{field.input} has several inputs")
        case _:
            assert_never(field.input)


def _option(choice: Suggestion, chosen: str, renderer: Renderer) -> str:
    selected = " selected" if choice.value == chosen else ""
    return f'<option value="{escape(choice.value)}"{selected}>{renderer.say(choice.label)}</option>'


def _picks(field: FormField, name: str, renderer: Renderer) -> str:
    """Render radio buttons or checkboxes.

    An empty hidden input comes first, because browsers submit nothing for unchecked boxes.
    """
    input_type = "radio" if field.input is FieldType.RADIO else "checkbox"
    required = " required" if field.required and input_type == "radio" else ""
    selected = (field.value, *split_list(field.value))
    inputs = [f'<input type="hidden" name="{name}" value="">']
    for choice in field.choices:
        checked = " checked" if choice.value in selected else ""
        description = f"<small>{renderer.say(choice.about)}</small>" if choice.about else ""
        inputs.append(
            f'<label class="pick"><input type="{input_type}" name="{name}" '
            f'value="{escape(choice.value)}"{required}{checked}>'
            f"<span>{renderer.say(choice.label)}{description}</span></label>"
        )
    return "".join(inputs)


def parse_submission(sent: Iterable[tuple[str, str]], request: Request) -> Request:
    """Return the request with the path and arguments of a submitted button, menu or form.

    Raises:
        ValueError: The fields match nothing that this site's pages submit.
    """
    fields: dict[str, list[str]] = {}
    for name, value in sent:
        fields.setdefault(name, []).append(value.replace("\r\n", "\n"))

    def get_first(name: str) -> str:
        return fields.get(name, [""])[0]

    if "press" in fields:
        path, arguments = decode_payload(get_first("press"))
        return replace(request, source=RequestSource.PRESS, path=path, given=arguments)
    if "select" in fields:
        path, arguments = decode_selection(get_first("select"), _together(fields.get("pick", [])))
        return replace(request, source=RequestSource.PRESS, path=path, given=arguments)
    if "open" in fields:
        path, _, values = get_first("open").partition("?")
        return replace(request, source=RequestSource.SHORTCUT, path=path, given=dict(parse_qsl(values)))
    if "path" not in fields:
        raise ValueError("neither a button nor a form")
    arguments = {
        name.removeprefix(_FIELD): _together(values)
        for name, values in fields.items()
        if name.startswith(_FIELD)
    }
    if not get_first("draft"):
        # With a draft, the engine does this using the draft's other values.
        arguments = fields_to_arguments(arguments)
    return replace(
        request, source=RequestSource.FORM, path=get_first("path"), given=arguments, draft=get_first("draft")
    )


def _together(values: Sequence[str]) -> str:
    return join_list(filter(None, values))
