"""The parts of a full form and of its preview that are the same in every chat."""

from dataclasses import replace
from typing import Final

from bot.blocks import Block, Footnote, Paragraph
from bot.contracts.form_fields import FieldType, FormField
from bot.contracts.form_previews import FormPreview
from bot.contracts.interactions import Form, MessageContent
from bot.i18n import LazyText, Text

PREVIEW_NOTICE: Final = Footnote(Text("This is a preview. Nothing has been posted yet."))


def convert_choices_to_menu(field: FormField) -> FormField:
    """Show a single choice as a menu. A chat cannot disable an option, so its description says why it is refused."""
    if field.field_type not in (FieldType.RADIO, FieldType.SELECT):
        return field
    if field.field_type is FieldType.RADIO and all(choice.description for choice in field.choices):
        return field  # A menu would hide the explanations.
    choices = tuple(replace(choice, description=choice.unavailable_reason) for choice in field.choices)
    return replace(field, field_type=FieldType.SELECT, choices=choices)


def find_field_problem(field: FormField) -> LazyText | None:
    """Return a sentence that names an invalid or missing value, or None if the field is in order."""
    if field.error:
        return Text("{name}: {error}", name=field.label, error=field.error)
    if field.required and not field.value.strip():
        return Text("Please fill in “{name}”.", name=field.label)
    return None


def find_preview_card(form: Form) -> MessageContent | None:
    """Return the card that a form would post, or None if it has no preview or would be refused."""
    if form.preview is None or not form.preview.card:
        return None
    return MessageContent(form.preview.card, form.locale, is_card=True)


def render_preview_notes(form: Form) -> list[Block]:
    """Render what follows the card: whatever must be corrected, or else where it is posted."""
    preview = form.preview or FormPreview()
    if problems := [*filter(None, (*map(find_field_problem, form.fields), preview.problem))]:
        return [*map(Paragraph, problems)]
    return [*map(Footnote, filter(None, (preview.warning, preview.summary)))]
