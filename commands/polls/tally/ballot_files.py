"""Ballot files: the text of a file, and which of the four kinds it is."""

from __future__ import annotations

import codecs
import unicodedata
from typing import Final

from bot.errors import invalid_argument
from bot.i18n import Text
from commands.polls.tally.blt import read_blt
from commands.polls.tally.debian_sheets import is_sheet, read_sheet
from commands.polls.tally.elections import BallotSet
from commands.polls.tally.json_ballots import read_export
from commands.polls.tally.score_csv import is_table, read_points

LARGEST: Final = 8 * 2**20
"""Bytes of the largest file that is read."""


def decode(content: bytes) -> str:
    """The text of a file: UTF-8, UTF-16 with its mark, or Windows-1252, as old tally sheets have it. Raises `CommandError`
    for a file that is too large or no text."""
    if len(content) > LARGEST:
        raise invalid_argument(
            "file", Text("The file has more than {size} MB, and is not read.", size=LARGEST // 2**20)
        )
    marked = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    for encoding in ("utf-16",) if marked else ("utf-8-sig", "cp1252"):
        try:
            text = content.decode(encoding)
        except UnicodeDecodeError:
            continue
        if any(unicodedata.category(sign) == "Cc" and sign not in "\t\n\r\f" for sign in set(text)):
            break
        return text.replace("\r\n", "\n").replace("\r", "\n")
    raise invalid_argument("file", Text("This is no text file. Save it as UTF-8, then try again."))


def read(text: str) -> BallotSet:
    """The election in the text of a ballot file. Raises `CommandError` that names the line, and for another text."""
    if text.lstrip().startswith("{"):
        return read_export(text)
    if is_sheet(text):
        return read_sheet(text)
    if is_table(text):
        return read_points(text)
    significant = (line for line in text.split("\n") if line.strip() and not line.lstrip().startswith("#"))
    if next(significant, "").lstrip()[:1].isdecimal():
        return read_blt(text)
    raise invalid_argument(
        "file", Text("This is no ballot file. It should be BLT, CSV, a Debian tally sheet, or our own JSON.")
    )
