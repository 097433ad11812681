"""The surface book, and what Convenor shows written the way of the book, to hold one against the other.

The book is `expected_views.md`. In a test:

    as_in_book("poll-yesno", world.stage.post("P-1"), question="Send it?", closes="Tue 8 Dec, 12:00", n=7, ...)
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from functools import cache
from pathlib import Path
from typing import assert_never

from adapters.discord.modals import modal
from adapters.discord.rendering import posted
from adapters.slack.modals import Origin, form_view
from adapters.slack.rendering import render
from bot.addresses import AccountRef, ChannelRef
from bot.blocks import (
    Block,
    Breakdown,
    Button,
    ButtonRow,
    ButtonStyle,
    Divider,
    FieldList,
    Footnote,
    Heading,
    InChat,
    Paragraph,
    Quote,
    Select,
    StatusLine,
    Table,
    to_chat_blocks,
)
from bot.frozen import frozen
from bot.i18n import LazyText, ShortDate, verbatim
from bot.i18n.catalog import get_native_name, list_languages
from bot.models.interactions import FieldType, Form, FormField, MessageContent, Reply, UserLocale
from bot.rendering.formatter import PlainMarkup, format_short_date, format_text, spelt
from bot.rendering.plain_text import quoted, rows
from tests.adapters.discord.limit_checks import components_of
from tests.support.harness import START

BOOK = Path(__file__).with_name("expected_views.md")

THEIRS = frozenset(
    ("question", "proposal", "background", "reason", "cure", "reply", "text", "text2", "text3", "group")
)
THEIRS |= frozenset(("a1", "a2", "a3", "why", "cancelled"))
"""Placeholders for what people wrote: it does not count for the budget of words."""
_PLACEHOLDER = re.compile(r"\{(\w+)(?::\w+)?\}")
_WORD = re.compile(r"[^\W_][\w’'-]*")
_FEW = 3
"""Words more than 1.4 times as many, so that short texts have room."""
_DATE = re.compile(r"<!date\^[^>]*>|<t:\d+(?::\w)?>")


@frozen
class Surface:
    lines: tuple[str, ...]
    words: int
    """As many as it may have at most, without what people wrote."""


@cache
def surfaces() -> dict[str, Surface]:
    """All blocks of the book by name."""
    found: dict[str, Surface] = {}
    text = BOOK.read_text(encoding="utf-8")
    for name, options, body in re.findall(r"^```surface (\S+)(.*)\n((?:.*\n)*?)```$", text, re.MULTILINE):
        budget = re.search(r"words=(\d+)", options)
        lines = tuple(line for line in body.splitlines() if line)
        found[name] = Surface(lines, int(budget[1]) if budget else 10_000)
    return found


def menu_of_languages() -> str:
    """All that we speak, as a menu lists them: the book names two."""
    return "=" + "; ".join(
        format_text(verbatim(get_native_name(code)), UserLocale(), PlainMarkup()) for code in list_languages()
    )


def as_in_book(
    surface: str,
    shown: Sequence[Block] | Reply | MessageContent | Form,
    /,
    *,
    change: Mapping[str, str] = {},
    **values: object,
) -> None:
    """What is `shown` reads as the book has it, with these values in the place of its placeholders, and has no more
    words on Slack and Discord than it may. `change` has words of the book that are others here: {"7 yes": "2 yes"}."""
    book = surfaces()[surface]
    expected = [_filled(line, values) for line in book.lines]
    for old, new in change.items():
        assert any(old in line for line in expected), f"{old!r} does not stand in {surface}"
        expected = [changed for line in expected if (changed := line.replace(old, new))]
    assert written(shown) == expected
    theirs = [str(value) for key, value in values.items() if key in THEIRS]
    for platform, texts in payloads(shown).items():
        assert words(texts, theirs) <= book.words, f"too many words on {platform}"
    _is_short_in_each_language(shown)


def _is_short_in_each_language(shown: Sequence[Block] | Reply | MessageContent | Form) -> None:
    """Cards stay short: other languages have 1.4 times the words of English at most. Chinese has no blanks between
    words, and as many characters at most."""
    english = " ".join(written(shown))
    for language in list_languages()[1:]:
        said = " ".join(written(_in_language(shown, language)))
        if language == "zh":
            assert len(said) <= len(english), said
        else:
            most = 1.4 * len(_WORD.findall(english)) + _FEW
            assert len(_WORD.findall(said)) <= most, f"too many words in {language}: {said}"


def _in_language(
    shown: Sequence[Block] | Reply | MessageContent | Form, language: str
) -> Sequence[Block] | Reply | MessageContent | Form:
    if isinstance(shown, Reply | MessageContent | Form):
        return replace(shown, reader=replace(shown.reader, language=language))
    return Reply(tuple(shown), reader=UserLocale(language, now=START))


def _filled(line: str, values: dict[str, object]) -> str:
    return _PLACEHOLDER.sub(lambda found: str(values[found[1]]), line)


# What is shown, the way of the book


@frozen
class _Marks(PlainMarkup):
    """Bold words between stars, hints between ticks."""

    def bold(self, written: str) -> str:
        return f"**{written}**"

    def code(self, text: str, reader: UserLocale) -> str:
        return f"`{text}`"

    def mention(self, account: AccountRef) -> str:
        return f"@{account.user.capitalize()}"

    def channel(self, channel: ChannelRef, reader: UserLocale) -> str:
        return f"#{channel.channel}"

    def moment(self, at: datetime, reader: UserLocale) -> str:
        return spelt(at, reader)

    def date(self, date: ShortDate, reader: UserLocale) -> str:
        return format_short_date(date, reader)


_MARKS = _Marks()


def written(shown: Sequence[Block] | Reply | MessageContent | Form) -> list[str]:
    """In the notation of the book, a line each, without empty lines."""
    if isinstance(shown, Form):
        return [line for line in _form(shown) if line]
    blocks, reader = _parts(shown)
    lines = "\n".join(_block(block, reader) for block in to_chat_blocks(blocks))
    return [line for line in lines.splitlines() if line]


def _parts(shown: Sequence[Block] | Reply | MessageContent) -> tuple[Sequence[Block], UserLocale]:
    if isinstance(shown, Reply | MessageContent):
        return shown.blocks, shown.reader
    return shown, UserLocale(now=START)


def _block(block: InChat, reader: UserLocale) -> str:
    def line(words: LazyText) -> str:
        return format_text(words, reader, _MARKS)

    match block:
        case Heading():
            return f"# {line(block.text)}"
        case Paragraph():
            return line(block.text)
        case Footnote():
            return f"-# {' '.join(filter(None, (line(block.text), block.id)))}"
        case StatusLine():
            return line(block.marked)
        case FieldList() | Breakdown() | Table():
            return "\n".join(rows(block, line))
        case Quote(copied=True):
            return line(block.text)
        case Quote():
            return f"> {line(quoted(block))}"
        case Divider():
            return "---"
        case ButtonRow():
            return " ".join(f"[{_sign(button)}{line(button.label)}]" for button in block.buttons)
        case Select():
            options = "; ".join(line(option.label) for option in block.options)
            return f"[[{line(block.label)}|{options}]]"
        case _:
            assert_never(block)


def _sign(button: Button) -> str:
    return {ButtonStyle.PLAIN: "", ButtonStyle.PRIMARY: "+", ButtonStyle.DANGER: "!"}[button.style]


_INPUTS = {FieldType.SEVERAL: "menu+"}


def _form(form: Form) -> Iterator[str]:
    def line(words: LazyText) -> str:
        return format_text(words, form.reader, _MARKS)

    yield " | ".join(("= " + line(form.title), *((line(form.question),) if form.question else ())))
    for field in form.fields:
        yield f"{line(field.label)}{'*' if field.required else ''}: <{_input(field, line)}>"
        if field.hint is not None:
            yield f"? {line(field.hint)}"
    yield f"> {line(form.submit)}"


def _input(field: FormField, line: Callable[[LazyText], str]) -> str:
    name = _INPUTS.get(field.input, field.input.value)
    if not field.choices:
        return name
    single = field.input in (FieldType.MENU, FieldType.RADIO)
    choices = (
        ("=" if single and one.value == field.value else "") + line(one.label) for one in field.choices
    )
    return f"{name}: {'; '.join(choices)}"


# What is sent


def payloads(shown: Sequence[Block] | Reply | MessageContent | Form) -> dict[str, list[str]]:
    """All texts that people read in the message, by platform."""
    if isinstance(shown, Form):
        return {
            "slack": _texts(form_view(shown, Origin("slack:T1/C1"))),
            "discord": _texts(modal(shown).to_dict()),
        }
    blocks, reader = _parts(shown)
    view = MessageContent(tuple(blocks), reader, "n")
    return {
        "slack": _texts(render(blocks, reader).blocks),
        "discord": _texts(components_of(posted(view, 1).view())),
    }


_READ = ("text", "content", "label", "placeholder", "description", "title")
_UNCOUNTED = ("options", "close", "items", "series")
"""Menus that are closed, what describes a picture, and the points of a chart: its names are counted once."""


def _texts(part: object) -> list[str]:
    """Every string that is shown, without what stands in every window and in menus that are closed."""
    if isinstance(part, dict):
        if "categories" in part:
            return list(part["categories"])
        shown = [value for key, value in part.items() if key in _READ and isinstance(value, str)]
        return shown + [
            text for key, value in part.items() if key not in _UNCOUNTED for text in _texts(value)
        ]
    return [text for each in part for text in _texts(each)] if isinstance(part, list | tuple) else []


def words(texts: Sequence[str], theirs: Sequence[str] = ()) -> int:
    """How many words of our own these are."""
    text = _DATE.sub("8 Dec 12h", " ".join(texts).replace("\\", ""))
    for said in sorted(theirs, key=len, reverse=True):
        text = text.replace(said, " ")
    return len(_WORD.findall(text))
