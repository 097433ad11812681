"""The private message that previews a poll or an election, because a modal has only five fields and cannot be redrawn.

Its buttons post the draft, or open a modal with one of the `FormSpec.parts`, which leads back to the preview.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any, Final

from discord import ui

from adapters.common.previews import (
    PREVIEW_NOTICE,
    convert_choices_to_menu,
    find_field_problem,
    find_preview_card,
    render_preview_notes,
)
from adapters.discord.command_mentions import CommandMentions
from adapters.discord.limits import MAX_COMPONENTS_PER_MESSAGE, MAX_MODAL_FIELDS, MAX_TOTAL_COMPONENT_TEXT_LENGTH
from adapters.discord.rendering import make_action_row, render_blocks, render_card
from bot.blocks import Button, ButtonRow, ButtonStyle, Heading, Paragraph
from bot.contracts.form_fields import FormField, list_param_names_of_field
from bot.contracts.interactions import Form, Reply, Request, Response
from bot.engine.dispatcher import Engine
from bot.framework.buttons import CONTINUE_DRAFT_PATH
from bot.i18n import Text, verbatim_text
from bot.rendering.phrases import with_label

PREVIEW_BUTTON_PATH: Final = "preview"
"""The path of a preview's buttons, which names no command. Their values are `draft` and, except to post, `part`."""


def allow_full_form(request: Request) -> Request:
    """Mark a request as belonging to a preview, whose draft keeps values that its voting method does not use."""
    return replace(
        request,
        platform_info=replace(
            request.platform_info, display=replace(request.platform_info.display, can_refresh_forms=True)
        ),
    )


async def make_preview(engine: Engine[Any], request: Request) -> Response:
    """Save the values of a command or a modal in a draft, and return the full form without executing anything."""
    return await engine.refresh_form(allow_full_form(request), save_draft=True)


async def handle_preview_button(engine: Engine[Any], click: Request) -> Response:
    """Post a previewed draft, or return the short form for one of its parts, or else the preview again."""
    key = click.arguments.get("draft", "")
    request = replace(allow_full_form(click), path=CONTINUE_DRAFT_PATH, arguments={"draft": key})
    if "part" not in click.arguments:
        # With an id from the draft, a second click repeats the reply instead of the command.
        response = await engine.handle(replace(request, id=f"post {key}"))
        if isinstance(response, Reply) and not response.is_successful:  # The refusal replaces the preview.
            back = Button(Text("Back"), PREVIEW_BUTTON_PATH, (("draft", key), ("part", "")))
            return replace(response, blocks=(*response.blocks, ButtonRow((back,))))
        return response
    form = await engine.refresh_form(request)
    if isinstance(form, Form):
        for index, (title, names) in enumerate(form.parts):
            if str(index) == click.arguments["part"] and (fields := _list_part_fields(form, names)):
                return replace(form, title=title, fields=fields, field_errors=(), is_full=False)
    return form


def _list_part_fields(form: Form, names: Sequence[str]) -> tuple[FormField, ...]:
    """List as many of a part's fields as fit, preferring those that need correcting, and then those with a value."""
    fields = [field for name in names for field in form.fields if name in list_param_names_of_field(field.name)]
    shown = sorted(fields, key=lambda field: (find_field_problem(field) is None, not field.value))[:MAX_MODAL_FIELDS]
    return tuple(convert_choices_to_menu(field) for field in fields if field in shown)


def render_preview(form: Form, command_mentions: CommandMentions) -> ui.LayoutView:
    """Render a full form's card with disabled buttons, followed by its rule and by the preview's own buttons.

    The question replaces a card that cannot be built, or leaves no room for the rest. A form that never has a card
    lists its short values.
    """
    notes = [*render_preview_notes(form), PREVIEW_NOTICE]
    notes += (Paragraph(text) for text in (form.note, form.public_notice) if text is not None)
    draft = ("draft", form.draft_key)
    buttons = [Button(form.submit_label, PREVIEW_BUTTON_PATH, (draft,), ButtonStyle.PRIMARY)]
    buttons += (
        Button(title, PREVIEW_BUTTON_PATH, (draft, ("part", str(index))))
        for index, (title, names) in enumerate(form.parts)
        if _list_part_fields(form, names)
    )
    row = make_action_row(buttons, form.locale)
    if card := find_preview_card(form):
        rest = render_blocks(notes, form.locale, command_mentions, max_pages=1).make_view().add_item(row)
        view = render_card(card, 1, command_mentions, reserved_components=rest.total_children_count).make_view()
        if (
            view.total_children_count + rest.total_children_count <= MAX_COMPONENTS_PER_MESSAGE
            and view.content_length() + rest.content_length() <= MAX_TOTAL_COMPONENT_TEXT_LENGTH
        ):
            for item in view.walk_children():
                if isinstance(item, ui.Button | ui.Select):
                    item.disabled = True
            for item in rest.children:
                view.add_item(item)
            return view
    question = form.get_value("question")
    heading = Heading(verbatim_text(question) if question else form.title)
    blocks = (heading, *(_list_values(form) if form.preview is None else ()), *notes)
    return render_blocks(blocks, form.locale, command_mentions, max_pages=1).make_view().add_item(row)


def _list_values(form: Form) -> Iterator[Paragraph]:
    for field in form.fields:
        if field.value and field.name not in ("question", "text"):
            yield Paragraph(with_label(Text("{label}:", label=field.label), field.describe_value()))
