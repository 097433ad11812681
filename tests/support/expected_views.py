"""Compare the bot's messages and forms with the reference views in `expected_views.md`.

Example:
    assert_matches_view("poll-yesno", world.get_message("P-1"), question="Send it?", n=7, ...)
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
"""Words that a translation may have beyond 1.4 times the English count, so that short texts are not too tight."""
_DATE = re.compile(r"<!date\^[^>]*>|<t:\d+(?::\w)?>")


@frozen
class Surface:
    """One reference view from `expected_views.md`."""

    lines: tuple[str, ...]
    words: int
    """The word limit, excluding text that users wrote."""


@cache
def surfaces() -> dict[str, Surface]:
    """Parse `expected_views.md` and return its views by name."""
    views: dict[str, Surface] = {}
    text = BOOK.read_text(encoding="utf-8")
    for name, options, body in re.findall(r"^```surface (\S+)(.*)\n((?:.*\n)*?)```$", text, re.MULTILINE):
        limit = re.search(r"words=(\d+)", options)
        lines = tuple(line for line in body.splitlines() if line)
        views[name] = Surface(lines, int(limit[1]) if limit else 10_000)
    return views


def menu_of_languages() -> str:
    """Format the options of a menu of all supported languages. The reference views list only two."""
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
    """Assert that content matches a reference view and respects its word limit on Slack and Discord.

    Args:
        name: The name of the view in `expected_views.md`.
        content: The blocks, reply, message or form to check.
        replacements: Text to replace in the reference view, such as `{"7 yes": "2 yes"}`.
        **values: Values for the view's placeholders.
    """
    view = surfaces()[surface]
    expected = [_filled(line, values) for line in view.lines]
    for old, new in change.items():
        assert any(old in line for line in expected), f"{old!r} is not in {surface}"
        expected = [changed for line in expected if (changed := line.replace(old, new))]
    assert written(shown) == expected
    user_texts = [str(value) for key, value in values.items() if key in THEIRS]
    for platform, texts in payloads(shown).items():
        assert words(texts, user_texts) <= view.words, f"too many words on {platform}"
    _is_short_in_each_language(shown)


def _is_short_in_each_language(shown: Sequence[Block] | Reply | MessageContent | Form) -> None:
    """Assert that no translation has more than about 1.4 times as many words as the English text.

    Chinese has no spaces between words, so it is limited to the number of characters in English.
    """
    english = " ".join(written(shown))
    for language in list_languages()[1:]:
        translated = " ".join(written(_in_language(shown, language)))
        if language == "zh":
            assert len(translated) <= len(english), translated
        else:
            max_words = 1.4 * len(_WORD.findall(english)) + _FEW
            assert len(_WORD.findall(translated)) <= max_words, f"too many words in {language}: {translated}"


def _in_language(
    shown: Sequence[Block] | Reply | MessageContent | Form, language: str
) -> Sequence[Block] | Reply | MessageContent | Form:
    if isinstance(shown, Reply | MessageContent | Form):
        return replace(shown, reader=replace(shown.reader, language=language))
    return Reply(tuple(shown), reader=UserLocale(language, now=START))


def _filled(line: str, values: dict[str, object]) -> str:
    return _PLACEHOLDER.sub(lambda match: str(values[match[1]]), line)


# Rendering in the notation of expected_views.md


@frozen
class _Marks(PlainMarkup):
    """Markup with bold text between asterisks and code between backticks."""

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
    """Render content in the notation of `expected_views.md`, as a list of non-empty lines."""
    if isinstance(shown, Form):
        return [line for line in _form(shown) if line]
    blocks, locale = _parts(shown)
    lines = "\n".join(_block(block, locale) for block in to_chat_blocks(blocks))
    return [line for line in lines.splitlines() if line]


def _parts(shown: Sequence[Block] | Reply | MessageContent) -> tuple[Sequence[Block], UserLocale]:
    if isinstance(shown, Reply | MessageContent):
        return shown.blocks, shown.reader
    return shown, UserLocale(now=START)


def _block(block: InChat, reader: UserLocale) -> str:
    def render_text(text: LazyText) -> str:
        return format_text(text, reader, _MARKS)

    match block:
        case Heading():
            return f"# {render_text(block.text)}"
        case Paragraph():
            return render_text(block.text)
        case Footnote():
            return f"-# {' '.join(filter(None, (render_text(block.text), block.id)))}"
        case StatusLine():
            return render_text(block.marked)
        case FieldList() | Breakdown() | Table():
            return "\n".join(rows(block, render_text))
        case Quote(copied=True):
            return render_text(block.text)
        case Quote():
            return f"> {render_text(quoted(block))}"
        case Divider():
            return "---"
        case ButtonRow():
            return " ".join(f"[{_sign(button)}{render_text(button.label)}]" for button in block.buttons)
        case Select():
            options = "; ".join(render_text(option.label) for option in block.options)
            return f"[[{render_text(block.label)}|{options}]]"
        case _:
            assert_never(block)


def _sign(button: Button) -> str:
    return {ButtonStyle.PLAIN: "", ButtonStyle.PRIMARY: "+", ButtonStyle.DANGER: "!"}[button.style]


_INPUTS = {FieldType.SEVERAL: "menu+"}


def _form(form: Form) -> Iterator[str]:
    def render_text(text: LazyText) -> str:
        return format_text(text, form.reader, _MARKS)

    yield " | ".join(
        ("= " + render_text(form.title), *((render_text(form.question),) if form.question else ()))
    )
    for field in form.fields:
        yield f"{render_text(field.label)}{'*' if field.required else ''}: <{_input(field, render_text)}>"
        if field.hint is not None:
            yield f"? {render_text(field.hint)}"
    yield f"> {render_text(form.submit)}"


def _input(field: FormField, line: Callable[[LazyText], str]) -> str:
    name = _INPUTS.get(field.input, field.input.value)
    if not field.choices:
        return name
    is_single_choice = field.input in (FieldType.MENU, FieldType.RADIO)
    choices = (
        ("=" if is_single_choice and choice.value == field.value else "") + line(choice.label)
        for choice in field.choices
    )
    return f"{name}: {'; '.join(choices)}"


# Platform payloads


def payloads(shown: Sequence[Block] | Reply | MessageContent | Form) -> dict[str, list[str]]:
    """Return the visible strings in the Slack and Discord payloads of content, by platform."""
    if isinstance(shown, Form):
        return {
            "slack": _texts(form_view(shown, Origin("slack:T1/C1"))),
            "discord": _texts(modal(shown).to_dict()),
        }
    blocks, locale = _parts(shown)
    message = MessageContent(tuple(blocks), locale, "n")
    return {
        "slack": _texts(render(blocks, locale).blocks),
        "discord": _texts(components_of(posted(message, 1).view())),
    }


_READ = ("text", "content", "label", "placeholder", "description", "title")
_UNCOUNTED = ("options", "close", "items", "series")
"""Keys of closed menus, the cancel button, image descriptions and chart data. Chart categories count once."""


def _texts(part: object) -> list[str]:
    """List the visible strings in part of a payload, except those under ignored keys."""
    if isinstance(part, dict):
        if "categories" in part:
            return list(part["categories"])
        visible = [value for key, value in part.items() if key in _READ and isinstance(value, str)]
        return visible + [
            text for key, value in part.items() if key not in _UNCOUNTED for text in _texts(value)
        ]
    return [text for item in part for text in _texts(item)] if isinstance(part, list | tuple) else []


def words(texts: Sequence[str], theirs: Sequence[str] = ()) -> int:
    """Count the words in texts, excluding those that users wrote."""
    text = _DATE.sub("8 Dec 12h", " ".join(texts).replace("\\", ""))
    for user_text in sorted(theirs, key=len, reverse=True):
        text = text.replace(user_text, " ")
    return len(_WORD.findall(text))
