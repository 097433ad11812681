"""Rendering of the privacy summary, the data export and the confirmation of an erasure."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from typing import Any

from bot.blocks import Block, Button, ButtonRow, ButtonStyle, Heading, Paragraph, StatusLine
from bot.i18n import Code, Plural, Text, join_and, verbatim
from bot.models.interactions import Attachment, Reply, UserLocale
from bot.rendering.formatter import PlainMarkup, format_text
from commands.general.account.privacy.rules import Row
from storage.account.personal_data import Holding

EXPORT, ERASE = "privacy export", "privacy erase"
COPIED = 380
"""The longest row that is shown as code, for exact copying. A longer one may be split across two messages,
which would break the code formatting.
"""


def nothing(*, erased: bool) -> Reply:
    """Render the reply to a person about whom nothing is stored, except perhaps a marker of their erasure."""
    return Reply(
        (Heading(Text("My data")), Paragraph(Text("Convenor keeps nothing about you.")), *_mark(erased))
    )


def kept(*, erased: bool, is_on_web: bool) -> Reply:
    """Render the summary of what is stored about a person, with buttons to export or erase it.

    On the web it also links to API tokens, because no menu leads to them there.
    """
    text = Text("Convenor keeps your name, accounts and settings, and what you wrote and voted.")
    buttons = ButtonRow(
        (
            Button(Text("Copy of my data"), EXPORT),
            Button(Text("Erase my data"), ERASE, style=ButtonStyle.DANGER),
        )
    )
    tokens = (ButtonRow((Button(Text("Tokens for other tools"), "token"),)),) if is_on_web else ()
    return Reply((Heading(Text("My data")), Paragraph(text), *_mark(erased), buttons, *tokens))


def _mark(erased: bool) -> tuple[Block, ...]:
    if not erased:
        return ()
    return (
        Paragraph(Text("You erased your data once. A mark of your account is left: no list adds you again.")),
    )


def _code(text: str) -> Text:
    return Text("{code}", code=Code(text))


# The export


def address(mail: str) -> Text:
    """Return the export's line about the email address. `email` is empty if it cannot be decrypted here."""
    if mail:
        return Text("Your e-mail address: {mail}", mail=Code(mail))
    return Text("Your e-mail address is kept encrypted. Your inbox in the browser shows it.")


def file(stored: Sequence[Holding], reader: UserLocale, address: Text | None) -> Attachment:
    """Return a JSON attachment with all of a person's records, grouped by title."""
    rows: dict[str, list[Any]] = {}
    for record in stored:
        rows.setdefault(format_text(record.title, reader, PlainMarkup()), []).append(json.loads(record.row))
    caption = (Heading(Text("Copy of my data")), *_about(len(stored), address))
    return Attachment("my-data.json", json.dumps(rows, ensure_ascii=False, indent=2), caption)


def _about(total: int, address: Text | None) -> Iterator[Block]:
    yield Paragraph(
        Plural(
            "{n} row. Your secret votes are not kept under your name.",
            "{n} rows. Your secret votes are not kept under your name.",
            n=total,
        )
    )
    if address:
        yield Paragraph(address)


def page(rows: Sequence[Row], number: int, pages: int, total: int, address: Text | None) -> tuple[Block, ...]:
    """Render one page of the export, with each row as JSON under its title."""
    blocks: list[Block] = [Heading(Text("Copy of my data, page {page} of {pages}", page=number, pages=pages))]
    if number == 1:
        blocks += _about(total, address)
    previous_title: Text | None = None
    for title, row in rows:
        if title != previous_title:
            blocks.append(Heading(title))
            previous_title = title
        blocks.append(Paragraph(_code(row) if len(row) <= COPIED else verbatim(row)))
    if number < pages:
        blocks.append(ButtonRow((Button(Text("Next page"), EXPORT, (("page", str(number + 1)),)),)))
    return tuple(blocks)


# Erasing


def done(left: Sequence[str]) -> Reply:
    """Render the confirmation of an erasure, with the groups that the person has left."""
    blocks: list[Block] = [
        StatusLine(
            Text("Erased."), Text("Nothing here leads to you now, except backups and what was posted.")
        )
    ]
    if left:
        blocks.append(Paragraph(Text("You have left {groups}.", groups=join_and(*left))))
    return Reply(tuple(blocks))
