"""Rendering of the privacy summary, the data export and the confirmation of an erasure."""

import json
from collections.abc import Iterator, Sequence
from functools import partial
from itertools import groupby
from typing import Any

from bot.blocks import Block, ButtonRow, ButtonStyle, Footnote, Heading, Paragraph, StatusLine, Tone
from bot.contracts.auth import EMAIL_CHANGE_REVERT_PERIOD
from bot.contracts.interactions import Attachment, Reply, UserLocale
from bot.framework.calls import button_for
from bot.i18n import Code, Plural, Text, join_and, to_text, verbatim_text
from bot.rendering.formatter import format_plain_text
from bot.rendering.phrases import join_sentences
from commands.community.privacy.commands import ErasePersonalData, ExportPersonalData
from commands.community.privacy.domain import ExportRow
from commands.integrations.tokens.commands import ListTokens
from storage.services.personal_data import ExportedRow

MAX_MONOSPACE_ROW_LENGTH = 380
"""The longest row that is shown as code, for exact copying. A longer one may be split across two messages,
which would break the code formatting.
"""


def render_no_data(*, was_erased: bool) -> Reply:
    """Render the reply to a person about whom nothing is stored, except perhaps a marker of their erasure."""
    return Reply(
        (
            Heading(Text("My data")),
            Paragraph(Text("Convenor does not store any data about you.")),
            *_render_erasure_note(was_erased=was_erased),
        )
    )


def render_privacy_summary(*, was_erased: bool, is_on_web: bool) -> Reply:
    """Render the summary of what is stored about a person, with buttons to export or erase it.

    On the web it also links to API tokens, because no menu leads to them there.
    """
    text = Text("Convenor stores your name, linked accounts, settings, contributions and votes.")
    buttons = ButtonRow(
        (
            button_for(Text("Export my data"), ExportPersonalData),
            button_for(Text("Erase my data"), ErasePersonalData, style=ButtonStyle.DANGER),
        )
    )
    tokens = (ButtonRow((button_for(Text("API tokens"), ListTokens),)),) if is_on_web else ()
    return Reply(
        (Heading(Text("My data")), Paragraph(text), *_render_erasure_note(was_erased=was_erased), buttons, *tokens)
    )


def _render_erasure_note(*, was_erased: bool) -> tuple[Block, ...]:
    if not was_erased:
        return ()
    return (
        Paragraph(
            Text(
                "You previously erased your data. Convenor keeps only a marker for your account, so that"
                " importing a member list does not add you again."
            )
        ),
    )


# The export


def format_exported_email_address(email: str) -> Text:
    """Return the export's line about the email address. `email` is empty if it cannot be decrypted here."""
    if email:
        return Text("Your email address: {address}", address=Code(email))
    return Text("Your email address is stored in encrypted form. You can view it in your inbox on the website.")


def make_export_file(
    records: Sequence[ExportedRow], locale: UserLocale, email_line: Text | None, *, omits_forms: bool
) -> Attachment:
    """Return a JSON attachment with all of a person's records, grouped by title.

    It begins with the notes about the export, because a browser shows nothing beside the file.
    """
    header = tuple(_render_export_header(len(records), email_line))
    notes = [format_plain_text(block.text, locale) for block in header]
    if omits_forms:
        notes.append(format_plain_text(UNSENT_FORMS_OMITTED_NOTE.text, locale))
    rows: dict[str, list[Any]] = {format_plain_text(Text("About this export"), locale): notes}
    for title, alike in groupby(records, key=lambda record: record.title):
        rows.setdefault(format_plain_text(title, locale), []).extend(json.loads(row.values_json) for row in alike)
    caption: tuple[Block, ...] = (Heading(Text("Export my data")), *header)
    return Attachment("my-data.json", json.dumps(rows, ensure_ascii=False, indent=2), caption)


def _render_export_header(total: int, email_line: Text | None) -> Iterator[Paragraph]:
    yield Paragraph(
        Plural(
            "This export contains {n} record. Your votes in secret ballots are not stored under your name.",
            "This export contains {n} records. Your votes in secret ballots are not stored under your name.",
            n=total,
        )
    )
    if email_line:
        yield Paragraph(email_line)


UNSENT_FORMS_OMITTED_NOTE = Footnote(
    Text(
        "Unsent forms are left out, because they can hold a secret vote. They are included after you use a sign-in"
        " link, unless your email address has changed in the last {days} days.",
        days=EMAIL_CHANGE_REVERT_PERIOD.days,
    )
)


def render_export_page(
    rows: Sequence[ExportRow], page: int, page_count: int, total: int, email_line: Text | None
) -> tuple[Block, ...]:
    """Render one page of the export, with each row as JSON under its title."""
    blocks: list[Block] = [Heading(Text("Data export, page {page} of {pages}", page=page, pages=page_count))]
    if page == 1:
        blocks += _render_export_header(total, email_line)
    previous_title: Text | None = None
    for title, row in rows:
        if title != previous_title:
            blocks.append(Heading(title))
            previous_title = title
        blocks.append(Paragraph(to_text(Code(row)) if len(row) <= MAX_MONOSPACE_ROW_LENGTH else verbatim_text(row)))
    if page < page_count:
        blocks.append(ButtonRow((button_for(Text("Next page"), partial(ExportPersonalData, page=page + 1)),)))
    return tuple(blocks)


# Erasing


def render_erasure_confirmation(left_group_names: Sequence[str]) -> Reply:
    """Render the confirmation of an erasure, with the groups that the person has left."""
    left = Text("You have left {groups}.", groups=join_and(*left_group_names)) if left_group_names else None
    notice = Text(
        "You can no longer be identified in Convenor, except from backups and messages that have already been posted."
    )
    return Reply.from_parts(
        join_sentences(Text("Your data has been erased."), left), StatusLine(None, notice, Tone.WARNING)
    )
