"""What people see of what is stored about them, and before and after they erase it."""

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
"""Characters of a row that stands as code, from which it is copied as it is. A longer one may be parted between two
messages, where code would come apart."""


def nothing(*, erased: bool) -> Reply:
    """To somebody whom we do not know. `erased`: of whom everything was erased but a mark."""
    return Reply(
        (Heading(Text("My data")), Paragraph(Text("Convenor keeps nothing about you.")), *_mark(erased))
    )


def kept(*, erased: bool, is_on_web: bool) -> Reply:
    """`erased`: they have come back since. On the web no menu leads to tokens."""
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
    """`mail` is empty where it cannot be read."""
    if mail:
        return Text("Your e-mail address: {mail}", mail=Code(mail))
    return Text("Your e-mail address is kept encrypted. Your inbox in the browser shows it.")


def file(stored: Sequence[Holding], reader: UserLocale, address: Text | None) -> Attachment:
    """All rows as JSON, under their titles."""
    rows: dict[str, list[Any]] = {}
    for each in stored:
        rows.setdefault(format_text(each.title, reader, PlainMarkup()), []).append(json.loads(each.row))
    beside = (Heading(Text("Copy of my data")), *_about(len(stored), address))
    return Attachment("my-data.json", json.dumps(rows, ensure_ascii=False, indent=2), beside)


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
    """One page of all rows, each as JSON under its title."""
    blocks: list[Block] = [Heading(Text("Copy of my data, page {page} of {pages}", page=number, pages=pages))]
    if number == 1:
        blocks += _about(total, address)
    above: Text | None = None
    for title, row in rows:
        if title != above:
            blocks.append(Heading(title))
            above = title
        blocks.append(Paragraph(_code(row) if len(row) <= COPIED else verbatim(row)))
    if number < pages:
        blocks.append(ButtonRow((Button(Text("Next page"), EXPORT, (("page", str(number + 1)),)),)))
    return tuple(blocks)


# Erasing


def done(left: Sequence[str]) -> Reply:
    blocks: list[Block] = [
        StatusLine(
            Text("Erased."), Text("Nothing here leads to you now, except backups and what was posted.")
        )
    ]
    if left:
        blocks.append(Paragraph(Text("You have left {groups}.", groups=join_and(*left))))
    return Reply(tuple(blocks))
