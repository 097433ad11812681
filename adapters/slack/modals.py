"""Rendering forms as Slack modals, and parsing their submitted values.

A modal carries its context in `private_metadata` (see `ModalOrigin`), so it survives a restart.
"""

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, replace
from datetime import UTC, datetime
from functools import partial
from typing import Any, Self
from zlib import crc32

from adapters.common import long_fields
from adapters.common.previews import (
    PREVIEW_NOTICE,
    convert_choices_to_menu,
    find_field_problem,
    find_preview_card,
    render_preview_notes,
)
from adapters.slack import limits
from adapters.slack.interaction import Payload, get_nested_object, normalize_user_input
from adapters.slack.markup import PLATFORM
from adapters.slack.pagination import render_post_pages
from adapters.slack.rendering import (
    PLAIN_MARKUP,
    Json,
    format_copyable_text,
    format_mrkdwn,
    format_option_label,
    make_mrkdwn_object,
    make_section_block,
    render_blocks,
    render_message,
    render_plain_text_object,
    split_into_section_blocks,
)
from bot.blocks import Block, ButtonRow, Divider, Footnote, Paragraph, Quote, disambiguate_labels
from bot.contracts.arguments import join_list, split_list
from bot.contracts.form_fields import FieldType, FormField, Suggestion, list_param_names_of_field
from bot.contracts.interactions import Form, Response, UserLocale
from bot.dates.timezones import get_timezone
from bot.errors import FieldError
from bot.framework.buttons import EDIT_DRAFT_PATH, list_buttons, make_edit_draft_button
from bot.frozen import frozen
from bot.i18n import Code, LazyText, Text
from bot.parse.values import DEFAULT_CHOICE_KEYWORD
from bot.rendering.formatter import format_text
from bot.rendering.phrases import join_sentences
from bot.rendering.truncation import truncate_text

FORM_MODAL_CALLBACK_ID = "form"
"""The callback id of a modal that shows a form."""
REPLY_MODAL_CALLBACK_ID = "reply"
"""The callback id of a modal that shows a reply."""
LOADING_MODAL_CALLBACK_ID = "loading"
"""The callback id of a modal whose content is not ready yet."""
INPUT_ACTION_ID = "value"
_EMPTY_PICKER_ACTION_ID = "empty"
"""Slack keeps an input's value for as long as its ids stay the same. This id lets a redrawn form clear a date."""
EXPAND_ACTION_ID = "expand"
PREVIEW_ACTION_ID = "preview"
INACTIVE_ACTION_ID_PREFIX = "inactive"
"""Marks the controls of a previewed card, because Slack cannot disable them."""
_MAX_SHORT_ERRORS_LENGTH = 1500
"""Characters in all of a form's errors that always fit into a frame of Socket Mode. An emoji takes 12 bytes there."""

_REQUIRED = Text("This field is required.")
_WORKING = Text("Your request is being processed. You can close this window, and you will receive a private reply.")


@frozen
class ModalOrigin:
    """The context in which a modal was opened, which determines where its reply goes.

    The field names are the JSON keys in the modal's `private_metadata`.
    """

    serialized_channel_ref: str
    response_url: str = ""
    draft_key: str = ""
    command_path: str = ""
    is_from_home_tab: bool = False
    """Whether the modal was opened from the Home tab."""
    channel_name: str = ""
    """The channel's name in Slack."""
    is_expanded: bool = False
    """Whether the form shows the fields under **More options**."""

    def to_metadata(self) -> str:
        """Serialise the origin as JSON, dropping the response URL if the result would be too long."""
        values = {name: value for name, value in asdict(self).items() if value}
        text = json.dumps(values, separators=(",", ":"))
        if len(text) > limits.MAX_PRIVATE_METADATA_LENGTH:
            text = json.dumps({**values, "response_url": ""}, separators=(",", ":"))
        return text

    @classmethod
    def from_metadata(cls, text: str) -> Self:
        """Parse a modal's `private_metadata`.

        Raises:
            ValueError: The text was not produced by `to_metadata`.
        """
        try:
            return cls(**json.loads(text))
        except (TypeError, ValueError) as error:
            raise ValueError("not an origin written by Convenor") from error


def render_form_modal(form: Form, origin: ModalOrigin, *, users_as_text: bool = False) -> Json:
    """Render a form as a modal view.

    With `users_as_text`, pre-filled user selects are replaced by text inputs. A full form is expanded if a field
    under **More options** has a value, so that nothing is submitted unseen.
    """
    locale = form.locale
    blocks: list[Json] = []
    if form.subtitle is not None:
        question = format_mrkdwn(form.subtitle, locale)
        blocks += split_into_section_blocks(question if set("*`") & set(question) else f"*{question}*")
    for error in form.general_errors:
        blocks += split_into_section_blocks(format_mrkdwn(error.text, locale))
    if form.typed_text:
        blocks += render_blocks((Footnote(Text("You wrote:")), Quote(form.typed_text)), locale)
    if any(field.is_advanced and (field.value or field.error) for field in form.fields):
        origin = replace(origin, is_expanded=True)
    fields = _list_shown_fields(form, is_expanded=origin.is_expanded)
    for field in fields:
        if field.field_type is FieldType.ROLES and not field.choices:
            continue  # The workspace has no user groups, or they could not be listed.
        blocks += _render_input(
            replace(field, field_type=FieldType.TEXT) if users_as_text and field.accounts else field,
            locale,
            is_redrawn=form.is_full,
            has_returned=bool(form.field_errors) and not form.is_full,
        )
    blocks += render_blocks([Footnote(text) for text in (form.note, form.public_notice) if text is not None], locale)
    blocks += _render_form_footer(form, can_expand=len(fields) < len(form.fields))
    return _make_form_view(form, origin, blocks)


def _list_shown_fields(form: Form, *, is_expanded: bool) -> list[FormField]:
    fields = [field for field in form.fields if not field.is_advanced]
    if is_expanded:
        fields += [field for field in form.fields if field.is_advanced]
    return [*map(convert_choices_to_menu, fields)] if form.is_full else fields


def _render_form_footer(form: Form, *, can_expand: bool) -> Iterator[Json]:
    """Yield the line that states a full form's effect, and its buttons."""
    labels = {EXPAND_ACTION_ID: Text("More options")} if can_expand else {}
    if form.preview is not None:
        labels[PREVIEW_ACTION_ID] = Text("Preview")
        summary = join_sentences(form.preview.rule, form.preview.summary) if form.preview.rule else form.preview.summary
        if line := form.preview.problem or summary:
            yield from render_blocks((Footnote(line),), form.locale)
    render_label = partial(
        render_plain_text_object, locale=form.locale, max_length=limits.MAX_BUTTON_OR_OPTION_LABEL_LENGTH
    )
    if buttons := [{"type": "button", "action_id": name, "text": render_label(text)} for name, text in labels.items()]:
        yield {"type": "actions", "elements": buttons}


def render_preview_modal(form: Form, origin: ModalOrigin) -> Json:
    """Render the card that a full form would post. The view has no inputs, so it submits the form's draft."""
    blocks = render_blocks((PREVIEW_NOTICE, Divider()), form.locale)
    if card := find_preview_card(form):
        blocks += [*render_post_pages(card, 1)[0].blocks, {"type": "divider"}]
    elements = (element for block in blocks for element in (*block.get("elements", ()), block.get("accessory", {})))
    for number, element in enumerate(elements):
        if "action_id" in element:
            element["action_id"] = f"{INACTIVE_ACTION_ID_PREFIX}:{number}"
    blocks += render_blocks(render_preview_notes(form), form.locale)
    view = _make_form_view(replace(form, title=Text("Preview")), origin, blocks)
    view["close"] = render_plain_text_object(Text("Back"), form.locale, limits.MAX_MODAL_TITLE_LENGTH)
    if any(map(find_field_problem, form.fields)):
        del view["submit"]
    return view


def _make_form_view(form: Form, origin: ModalOrigin, blocks: list[Json]) -> Json:
    locale = form.locale
    return {
        "type": "modal",
        "callback_id": FORM_MODAL_CALLBACK_ID,
        "title": render_plain_text_object(form.title, locale, limits.MAX_MODAL_TITLE_LENGTH),
        "submit": render_plain_text_object(form.submit_label, locale, limits.MAX_MODAL_TITLE_LENGTH),
        "close": render_plain_text_object(Text("Go back"), locale, limits.MAX_MODAL_TITLE_LENGTH),
        "private_metadata": origin.to_metadata(),
        "blocks": blocks,
    }


def render_reply_modal(
    blocks: Sequence[Block], locale: UserLocale, origin: ModalOrigin, title: LazyText | None = None
) -> Json:
    """Render a reply as a modal view.

    Text that is meant to be copied goes in an input, where one tap selects it.
    """
    quotes = [block for block in blocks if isinstance(block, Quote) and block.is_copyable]
    copy_texts = [
        text for block in quotes if len(text := format_copyable_text(block, locale)) <= limits.MAX_INPUT_LENGTH
    ]
    body = blocks if len(copy_texts) < len(quotes) else [block for block in blocks if block not in quotes]
    view: Json = {
        "type": "modal",
        "callback_id": REPLY_MODAL_CALLBACK_ID,
        "title": render_plain_text_object(title or Text("Convenor"), locale, limits.MAX_MODAL_TITLE_LENGTH),
        "close": render_plain_text_object(Text("Close"), locale, limits.MAX_MODAL_TITLE_LENGTH),
        "private_metadata": origin.to_metadata(),
        "blocks": render_message(body, locale, max_tables=0).blocks,
    }
    if body is blocks or not copy_texts:
        return view
    view["blocks"] += [_render_copy_input(text, number, locale) for number, text in enumerate(copy_texts)]
    # Slack requires a submit button in a modal that has an input block.
    return {**view, "submit": render_plain_text_object(Text("Done"), locale, limits.MAX_MODAL_TITLE_LENGTH)}


def _render_copy_input(text: str, number: int, locale: UserLocale) -> Json:
    field = {
        "type": "plain_text_input",
        "multiline": True,
        "initial_value": text,
        "action_id": INPUT_ACTION_ID,
    }
    label = render_plain_text_object(Text("Text to copy"), locale, limits.MAX_INPUT_LABEL_LENGTH)
    return {"type": "input", "block_id": f"copy{number}", "label": label, "optional": True, "element": field}


def render_progress_modal(locale: UserLocale, origin: ModalOrigin) -> Json:
    """Render the "Working on it" view that is shown while a slow submission is processed."""
    view = render_reply_modal((), locale, origin)
    return {**view, "blocks": [make_section_block(format_mrkdwn(_WORKING, locale))], "clear_on_close": True}


def render_loading_modal(locale: UserLocale, origin: ModalOrigin) -> Json:
    """Render the view with which a modal opens before its content is known."""
    return {
        **render_reply_modal((Footnote(Text("Loading…")),), locale, origin),
        "callback_id": LOADING_MODAL_CALLBACK_ID,
    }


def render_placeholder_modal(response: Response, origin: ModalOrigin, external_id: str) -> Json:
    """Render the small view that a modal shows until a large response arrives.

    In case it never does, the view has the button that reopens what was typed. It has no other, so that nothing is
    confirmed unseen.
    """
    if isinstance(response, Form):
        buttons = [make_edit_draft_button(Text("Open form"), response.draft_key)]
    else:
        offered = (button for block in response.blocks for button in list_buttons(block))
        buttons = [button for button in offered if button.path == EDIT_DRAFT_PATH]
    notice = Paragraph(Text("The reply is loading. If it does not appear here, look for a private message."))
    view = render_reply_modal((notice, ButtonRow(buttons)), response.locale, origin)
    is_finished = not isinstance(response, Form) and response.is_successful  # Otherwise a form below it stays open.
    return {**view, "external_id": external_id, "clear_on_close": is_finished}


# Inputs


def _render_input(field: FormField, locale: UserLocale, *, is_redrawn: bool, has_returned: bool) -> list[Json]:
    if long_fields.is_kept_without_input(field, limits.MAX_INPUT_LENGTH):
        return list(split_into_section_blocks(format_mrkdwn(long_fields.format_kept_notice(field), locale)))
    field = long_fields.fit_to_input(field, limits.MAX_INPUT_LENGTH)
    block: Json = {
        "type": "input",
        "block_id": field.name,
        "label": render_plain_text_object(field.label, locale, limits.MAX_INPUT_LABEL_LENGTH),
        "optional": not field.required,
        "element": {**_render_element(field, locale), "action_id": INPUT_ACTION_ID},
    }
    if is_redrawn and field.field_type in (FieldType.SELECT, FieldType.RADIO):
        block["dispatch_action"] = True
        # Slack keeps what an input shows while its id stays the same, but another choice may now be the default.
        values = [choice.value for choice in field.choices]
        if DEFAULT_CHOICE_KEYWORD in values[1:]:
            block["element"]["action_id"] = f"{INPUT_ACTION_ID}:{values.index(DEFAULT_CHOICE_KEYWORD)}"
    if is_redrawn and field.field_type is FieldType.DATETIME and field.initial_datetime is None:
        block["element"]["action_id"] = _EMPTY_PICKER_ACTION_ID
    if has_returned or field.error is not None:  # After a conflict, a value may not be the one that was entered.
        block["element"]["action_id"] = f"{INPUT_ACTION_ID}:{crc32(field.value.encode())}"
    if field.hint is not None:
        block["hint"] = render_plain_text_object(field.hint, locale, limits.MAX_INPUT_LABEL_LENGTH)
    blocks = [*render_blocks([Footnote(field.preface)], locale), block] if field.preface else [block]
    if field.error is None:
        return blocks
    error = truncate_text(format_mrkdwn(field.error, locale), limits.MAX_INPUT_LABEL_LENGTH)
    return [*blocks, {"type": "context", "elements": [make_mrkdwn_object(error)]}]


def _render_element(field: FormField, locale: UserLocale) -> Json:
    labels = disambiguate_labels(
        [choice.label for choice in field.choices], partial(format_option_label, locale=locale)
    )
    options = [_render_option(choice, label, locale) for choice, label in zip(field.choices, labels, strict=True)]
    selected = [option for option in options if option["value"] == field.value]
    all_selected = selected or [option for option in options if option["value"] in split_list(field.value)]
    users = [account.user for account in field.accounts if account.platform == PLATFORM]
    match field.field_type:
        case FieldType.SELECT:
            return {"type": "static_select", "options": options, **_initial_value("option", *selected)}
        case FieldType.RADIO:
            return {"type": "radio_buttons", "options": options, **_initial_value("option", *selected)}
        case FieldType.MULTI_SELECT | FieldType.ROLES:
            return {
                "type": "multi_static_select",
                "options": options,
                **_initial_value("options", all_selected),
            }
        case FieldType.CHECKBOXES:
            return {"type": "checkboxes", "options": options, **_initial_value("options", all_selected)}
        case FieldType.DATETIME:
            timestamp = int(field.initial_datetime.timestamp()) if field.initial_datetime else 0
            return {"type": "datetimepicker", **_initial_value("date_time", timestamp)}
        case FieldType.DAY:
            day = (
                f"{field.initial_datetime.astimezone(get_timezone(locale.timezone)):%Y-%m-%d}"
                if field.initial_datetime
                else ""
            )
            return {"type": "datepicker", **_initial_value("date", day)}
        case FieldType.CHANNEL:
            return {
                "type": "conversations_select",
                "filter": {"include": ["public", "private"], "exclude_bot_users": True},
                **_initial_value("conversation", field.value),
            }
        case FieldType.PERSON if users or not field.value:
            return {"type": "users_select", **_initial_value("user", *users)}
        case FieldType.PEOPLE if users or not field.value:
            return {"type": "multi_users_select", **_initial_value("users", users)}
        case _:
            return {
                "type": "plain_text_input",
                "multiline": field.field_type is FieldType.LONG_TEXT,
                "max_length": field.max_length,
                **_initial_value("value", field.value),
            }


def _initial_value(suffix: str, value: object = None) -> Json:
    """Return an element's `initial_*` property, or nothing for an empty value, which Slack rejects."""
    return {f"initial_{suffix}": value} if value else {}


def _render_option(choice: Suggestion, label: str, locale: UserLocale) -> Json:
    option = {"text": {"type": "plain_text", "text": label, "emoji": False}, "value": choice.value}
    if choice.description is not None:
        option["description"] = render_plain_text_object(
            choice.description, locale, limits.MAX_BUTTON_OR_OPTION_LABEL_LENGTH
        )
    return option


# Submissions


def parse_form_view(view: Payload) -> dict[str, str]:
    """Return the values that a form's modal shows, by field name, as text in command syntax.

    Slack may report a redrawn menu as empty although it shows a choice (slackapi/bolt-python#572). A required menu
    cannot be left empty, so it then has the value with which it was drawn from the draft.
    """
    values = parse_view_state(get_nested_object(get_nested_object(view, "state"), "values"))
    blocks = view.get("blocks")
    for block in blocks if isinstance(blocks, list) else ():
        match block:
            case {"optional": True}:
                continue
            case {"block_id": str(name), "element": {"initial_option": option}} if not values.get(name):
                values[name] = _parse_element_value({"selected_option": option})
            case {"block_id": str(name), "element": {"initial_options": options}} if not values.get(name):
                values[name] = _parse_element_value({"selected_options": options})
    return values


def parse_view_state(state: Mapping[str, Any]) -> dict[str, str]:
    """Return the submitted value of each input by field name, as text in command syntax."""
    return {
        name: _parse_element_value(element)
        for name, elements in state.items()
        if isinstance(elements, Mapping)
        for action_id, element in elements.items()
        if action_id.startswith((INPUT_ACTION_ID, _EMPTY_PICKER_ACTION_ID)) and isinstance(element, Mapping)
    }


def _parse_element_value(element: Mapping[str, Any]) -> str:
    match element:
        case {"selected_option": {"value": value}}:
            return normalize_user_input(value)
        case {"selected_options": [*options]}:
            return join_list(normalize_user_input(option["value"]) for option in options)
        case {"selected_date_time": int(timestamp)}:
            return f"{datetime.fromtimestamp(timestamp, UTC):%Y-%m-%d %H:%M} UTC"
        case {"selected_date": str(day)}:
            return day
        case {"selected_conversation": str(channel)}:
            return normalize_user_input(channel)
        case {"selected_user": str(user)}:
            return f"<@{normalize_user_input(user)}>"
        case {"selected_users": [*users]}:
            return join_list(f"<@{normalize_user_input(user)}>" for user in users)
        case _:
            return normalize_user_input(element.get("value"))


def format_input_errors(field_errors: Sequence[FieldError], names: Sequence[str], locale: UserLocale) -> dict[str, str]:
    """Return the error message for each input, by block id.

    Errors that match none of the inputs in `names` are shown below the last one.
    """
    by_name: dict[str, list[str]] = {}
    for error in field_errors:
        input_name = next((name for name in names if error.field in (name, *list_param_names_of_field(name))), None)
        text: LazyText = error.text
        if error.field and input_name is None:
            text = Text("{name} {error}", name=Code(f"{error.field}:"), error=error.text)
        by_name.setdefault(input_name or names[-1], []).append(format_text(text, locale, PLAIN_MARKUP))
    return {name: truncate_text(" ".join(texts), limits.MAX_INPUT_LABEL_LENGTH) for name, texts in by_name.items()}


def shorten_input_errors(errors_by_block_id: Mapping[str, str]) -> dict[str, str]:
    """Shorten a form's errors, so that together they fit into an acknowledgement in Socket Mode."""
    max_length = _MAX_SHORT_ERRORS_LENGTH // len(errors_by_block_id)
    return {name: truncate_text(text, max_length) for name, text in errors_by_block_id.items()}


def needs_suggestion_buttons(field_errors: Sequence[FieldError], names: Sequence[str]) -> bool:
    """Return whether an error has a remedy, or choices but no input, so that it must be shown with buttons."""
    params = {part for name in names for part in (name, *list_param_names_of_field(name))}
    return any(error.remedy or (error.suggestions and error.field not in params) for error in field_errors)


def list_missing_field_errors(form: Form, values: Mapping[str, str]) -> tuple[FieldError, ...]:
    """Return an error for each required field that was left blank."""
    return tuple(
        FieldError(field.name, field.error or _REQUIRED)
        for field in form.fields
        if field.required and not values.get(field.name, "").strip()
    )
