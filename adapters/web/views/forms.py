"""Windows as HTML forms, and what a browser sends back: the fields of a form, or one button."""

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
"""Begins the name of what stands in a field of a window."""
IN_SIGHT = 4
"""Fields of a form that do not fold, besides those that ask who somebody is."""
_SHORT = 12
"""What was typed is worth showing again from this length on."""
_OWN = {"own_name": 'type="text" autocomplete="name"', "own_mail": 'type="email" autocomplete="email"'}
"""Fields that a browser can fill in."""


def with_errors(form: Form, faults: Sequence[FieldError]) -> Form:
    """The form, with what is wrong at each field."""

    def marked(field: FormField) -> FormField:
        texts = [fault.text for fault in faults if fault.field in list_field_params(field.name)]
        return replace(field, fault=join_lines(*texts)) if texts else field

    return replace(form.map_fields(marked), faults=tuple(faults))


def filled_before(form: Form, given: Mapping[str, str], *, ends: bool) -> Form:
    """What somebody wrote before we knew them stands there as they wrote it. `ends`: they only press the button, unless
    something is missing."""
    if not ends:
        return form.filled(given)
    lacking = (
        field
        for field in form.fields
        if field.required and not any(given.get(name) for name in list_field_params(field.name))
    )
    return replace(form, fields=tuple(lacking))


def render_form(form: Form, renderer: Renderer, level: int = 1, action: str = "/do") -> Html:
    """The same fields, labels and hints as in chat. What was typed before stands in them, and faults beside them.
    `level` is that of its heading; with 0 it has none."""
    say = renderer.say
    names = {name for field in form.fields for name in list_field_params(field.name)}
    faults = "".join(
        f'<p class="fault">{say(fault.text)}</p>' for fault in form.faults if fault.field not in names
    )
    fields = _fields(form, renderer)
    fields += hidden_inputs(**{_FIELD + name: value for name, value in form.carries})
    param, others = form.submits
    name = escape(_FIELD + param)
    more = "".join(
        f' <button name="{name}" value="{escape(each.value)}" formnovalidate>{say(each.label)}</button>'
        for each in others
    )
    row = ' class="row"' if others else ""
    title = f"<h{level}>{say(form.question or form.title)}</h{level}>" if level else ""
    return Html(
        f"{title}{faults}"
        f'<form method="post" action="{action}">{renderer.hidden}{hidden_inputs(path=form.path, draft=form.draft)}\n'
        f'{fields}\n<p{row}><button class="go">{say(form.submit)}</button>{more}</p></form>'
    )


def as_sent(given: Mapping[str, str]) -> tuple[tuple[str, str], ...]:
    """These values as a browser sends them."""
    return tuple((_FIELD + name, value) for name, value in given.items())


def what_was_written(sent: Iterable[tuple[str, str]], renderer: Renderer) -> Html:
    """The longer texts of a form that cannot be shown again. People can copy them."""
    typed = (value.strip() for name, value in sent if name.startswith(_FIELD) and name != f"{_FIELD}read")
    quotes = [Quote(verbatim(each), copied=True) for each in typed if len(each) >= _SHORT]
    return renderer.cards((Heading(Text("What you wrote")), *quotes)) if quotes else EMPTY_HTML


def _fields(form: Form, renderer: Renderer) -> str:
    """Those that lack a needed answer are in sight, and the first of the others fill the room that is left. One with a
    fault stands outside. Fields that fill one parameter, such as the places of a ranking, stay together."""
    faulty = {list_field_params(each.name) for each in form.fields if each.fault}
    asked = [each for each in form.fields if each.name not in _OWN]
    needed = dict.fromkeys(
        list_field_params(each.name) for each in asked if each.required and not each.value and not each.fault
    )
    ranked = [*(needed | dict.fromkeys(list_field_params(each.name) for each in asked))]
    later = {*ranked[max(IN_SIGHT, len(needed)) :]} - faulty
    folds = [each for each in form.fields if list_field_params(each.name) in later]
    written = "\n".join(field_html(field, renderer) for field in form.fields if field not in folds)
    if not folds:
        return written
    names = [
        label
        for each in folds
        for label in ([tick.label for tick in each.choices] if each.name[0] == "+" else [each.label])
    ]
    title = renderer.say(Text("More choices"))
    inside = "\n".join(field_html(field, renderer) for field in folds)
    opened = " open" if form.faults and any(each.value and not each.required for each in folds) else ""
    about = " · ".join(map(renderer.say, names))
    return f"{written}\n<details{opened}><summary>{title} <small>{about}</small></summary>{inside}</details>"


def field_html(field: FormField, renderer: Renderer) -> str:
    say, name = renderer.say, escape(_FIELD + field.name)
    if field.hint and field.label == Text("{name}", name=Code(field.name)):
        field = replace(field, label=field.hint, hint=None)  # Only who types it needs to know its name.
    if field.input is FieldType.DATE:
        field = replace(field, hint=on_the_clock(field.hint, renderer.reader.zone))
    label = say(field.label)
    hint = f'<small id="{name}-hint">{say(field.hint)}</small>' if field.hint else ""
    fault = f'<span class="fault" id="{name}-fault">{say(field.fault)}</span>' if field.fault else ""
    if field.input in (FieldType.RADIO, FieldType.TICKS, FieldType.SEVERAL):
        return f"<fieldset><legend>{label}</legend>{hint}{fault}{_picks(field, name, renderer)}</fieldset>"
    same = f'id="{name}" name="{name}"'
    if ids := " ".join(f"{name}-{part}" for part, there in (("fault", fault), ("hint", hint)) if there):
        same += f' aria-describedby="{ids}"'
    same += (" required" if field.required else "") + (' aria-invalid="true"' if fault else "")
    return f'<p><label class="q" for="{name}">{label}</label>{hint}{fault}{_input(field, same, renderer)}</p>'


def _input(field: FormField, same: str, renderer: Renderer) -> str:
    match field.input:
        case FieldType.LONG:
            # A browser leaves out the first line end of a text.
            return f'<textarea {same} rows="4" maxlength="{field.most}" dir="auto">\n{escape(field.value)}</textarea>'
        case FieldType.MENU:
            none = "" if field.required else '<option value=""></option>'
            options = (_option(choice, field.value, renderer) for choice in field.choices)
            return f"<select {same}>{none}{''.join(options)}</select>"
        case FieldType.DATE | FieldType.DAY if field.at or not field.value:
            kind, shape = (
                ("date", "%Y-%m-%d") if field.input is FieldType.DAY else ("datetime-local", "%Y-%m-%dT%H:%M")
            )
            value = f"{field.at.astimezone(get_timezone(renderer.reader.zone)):{shape}}" if field.at else ""
            return f'<input type="{kind}" {same} value="{value}">'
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
            kind = _OWN.get(field.name, 'type="text"')
            return f'<input {kind} {same} maxlength="{field.most}" value="{value}" dir="auto">'
        case FieldType.RADIO | FieldType.TICKS | FieldType.SEVERAL:
            raise ValueError(f"{field.input} has several inputs")
        case _:
            assert_never(field.input)


def _option(choice: Suggestion, chosen: str, renderer: Renderer) -> str:
    picked = " selected" if choice.value == chosen else ""
    return f'<option value="{escape(choice.value)}"{picked}>{renderer.say(choice.label)}</option>'


def _picks(field: FormField, name: str, renderer: Renderer) -> str:
    """A browser sends nothing for ticks that are not set, so an empty value stands before them."""
    kind = "radio" if field.input is FieldType.RADIO else "checkbox"
    required = " required" if field.required and kind == "radio" else ""
    chosen = (field.value, *split_list(field.value))
    picks = [f'<input type="hidden" name="{name}" value="">']
    for choice in field.choices:
        checked = " checked" if choice.value in chosen else ""
        about = f"<small>{renderer.say(choice.about)}</small>" if choice.about else ""
        picks.append(
            f'<label class="pick"><input type="{kind}" name="{name}" value="{escape(choice.value)}"{required}{checked}>'
            f"<span>{renderer.say(choice.label)}{about}</span></label>"
        )
    return "".join(picks)


def parse_submission(sent: Iterable[tuple[str, str]], request: Request) -> Request:
    """Adds what a browser sent to `request`, which has its id, who and where: a button that was pressed, what was
    picked from a menu, or the fields of a form. Raises ValueError for what no page of ours sends."""
    fields: dict[str, list[str]] = {}
    for name, value in sent:
        fields.setdefault(name, []).append(value.replace("\r\n", "\n"))

    def one(name: str) -> str:
        return fields.get(name, [""])[0]

    if "press" in fields:
        path, given = decode_payload(one("press"))
        return replace(request, source=RequestSource.PRESS, path=path, given=given)
    if "select" in fields:
        path, given = decode_selection(one("select"), _together(fields.get("pick", [])))
        return replace(request, source=RequestSource.PRESS, path=path, given=given)
    if "open" in fields:
        path, _, values = one("open").partition("?")
        return replace(request, source=RequestSource.SHORTCUT, path=path, given=dict(parse_qsl(values)))
    if "path" not in fields:
        raise ValueError("neither a button nor a form")
    given = {
        name.removeprefix(_FIELD): _together(values)
        for name, values in fields.items()
        if name.startswith(_FIELD)
    }
    if not one("draft"):
        given = fields_to_arguments(given)  # Otherwise the draft says what stood in the other fields.
    return replace(request, source=RequestSource.FORM, path=one("path"), given=given, draft=one("draft"))


def _together(values: Sequence[str]) -> str:
    return join_list(filter(None, values))
