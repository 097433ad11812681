"""Rendering of messages as plain text, for terminals, email, screen readers and search.

Nothing is truncated. Tables and buttons are laid out within `text_width.CONTENT_WIDTH`, and a longer word
or command overflows instead of being broken. Paragraphs are not wrapped here.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any, assert_never, cast

from bot.blocks import (
    Block,
    Breakdown,
    Button,
    ButtonRow,
    Divider,
    FieldList,
    Footnote,
    Heading,
    Paragraph,
    Quote,
    Select,
    StatusLine,
    Table,
    Written,
    to_chat_blocks,
)
from bot.errors import FieldError
from bot.frozen import frozen
from bot.i18n import Bold, Code, LazyText, Plural, Text, TextArg, TextList, join_and
from bot.models.arguments import format_line, join_list, quote
from bot.models.interactions import (
    Form,
    FormField,
    MessageContent,
    Reply,
    Suggestion,
    UserLocale,
    fields_to_arguments,
    list_field_params,
)
from bot.rendering.formatter import Markup, PlainMarkup, format_text, translate_parameters
from bot.rendering.text_width import (
    FIRM_BLANK,
    FIRST_WIDE,
    GAP,
    ROOM,
    display_width,
    filled,
    padded,
    shared,
    wrap_lines,
)

_BLANKS = re.compile(r"[ \t\n]+")
_PLAIN = PlainMarkup(distances=True)


class _OneLine:
    """A markup wrapper that collapses line breaks in user text and keeps commands from being wrapped."""

    def __init__(self, markup: Markup) -> None:
        self._markup = markup

    def __getattr__(self, name: str) -> Any:
        return getattr(self._markup, name)

    def typed(self, text: str) -> str:
        return self._markup.typed(_BLANKS.sub(" ", text).strip(" "))

    def code(self, text: str, reader: UserLocale) -> str:
        return self._markup.code(_BLANKS.sub(lambda match: FIRM_BLANK * len(match[0]), text), reader)


@frozen
class _Page:
    """A recipient's locale, with the markups for multi-line and single-line output."""

    reader: UserLocale
    markup: Markup
    on_one_line: Markup

    def whole(self, words: LazyText) -> str:
        return format_text(words, self.reader, self.markup)

    def line(self, words: LazyText) -> str:
        """Format a message on one line, with non-breaking spaces in commands."""
        return format_text(words, self.reader, self.on_one_line)


def _page(reader: UserLocale, markup: Markup) -> _Page:
    return _Page(reader, markup, cast(Markup, _OneLine(markup)))


def render_plain_text(
    blocks: Iterable[Block],
    reader: UserLocale,
    *,
    buttons: bool = True,
    number_from: int = 1,
    markup: Markup = _PLAIN,
) -> str:
    """Render blocks as plain text.

    Buttons and select options are numbered from `first_number`, in the order of `list_buttons`. Pass
    `buttons=False` to omit them where they cannot be clicked.
    """
    formatter = _page(reader, markup)
    lines: list[str] = []
    chat_blocks = to_chat_blocks(blocks)
    for block in chat_blocks:
        if isinstance(block, ButtonRow | Select):
            block_buttons = list_buttons((block,)) if buttons else ()
            if not block_buttons:
                continue
            if isinstance(block, Select) and block_buttons != (block.asking,):
                lines.append(formatter.line(Text("{label}:", label=block.label)))
            lines.append(_buttons(block_buttons, number_from, formatter))
            number_from += len(block_buttons)
            continue
        if isinstance(block, Heading) and lines and lines[-1]:
            lines.append("")
        lines.append(_block(block, formatter))
    # The short id comes first because users need to type it.
    ids = (block.id for block in chat_blocks if isinstance(block, Footnote) and block.id)
    return "  ".join((*ids, "\n".join(lines))).replace(FIRM_BLANK, " ")


def render_notification(view: MessageContent, markup: Markup) -> str:
    """Render the one-line text of a push notification: the message's own, or else its first block."""
    if view.push is not None:
        text = format_text(view.push, view.reader, markup)
    else:
        text = render_plain_text(view.blocks[:1], view.reader, buttons=False, markup=markup)
    return " ".join(text.split())


def list_buttons(blocks: Iterable[Block]) -> tuple[Button, ...]:
    """List a message's buttons, except links, in the order in which `render_plain_text` numbers them.

    A select has one button for each option, or a single button if it allows several choices.
    """
    buttons: list[Button] = []
    for block in to_chat_blocks(blocks):
        if isinstance(block, ButtonRow):
            buttons += (button for button in block.buttons if button.to is None)
        elif isinstance(block, Select):
            buttons += (block.asking,) if block.most > 1 else map(block.picking, block.options)
    return tuple(buttons)


def render_plain_reply(
    reply: Reply, reader: UserLocale, *, buttons: bool = True, number_from: int = 1, markup: Markup = _PLAIN
) -> str:
    """Render a reply as plain text, followed by any field errors that its blocks do not include."""
    formatter = _page(reader, markup)
    sentences = [block.text for block in reply.blocks if isinstance(block, Heading | Paragraph)]
    unmentioned = [
        error for error in reply.faults if not any(_tells(message, error.text) for message in sentences)
    ]
    body = render_plain_text(reply.blocks, reader, buttons=buttons, number_from=number_from, markup=markup)
    return "\n\n".join(part for part in (body, _faults(unmentioned, formatter)) if part)


def plain_form(form: Form, reader: UserLocale, *, markup: Markup = _PLAIN) -> str:
    """Render a form for a text-only client: the fields to fill in, and the equivalent command line."""
    formatter = _page(reader, markup)
    invalid_params = {
        param for field in form.fields if field.fault is not None for param in list_field_params(field.name)
    }
    unanswered = [field for field in form.fields if field.fault is not None or not field.value]
    # Fields with a value appear in the command line, so they are listed only if nothing is missing.
    is_incomplete = any(field.required or field.fault is not None for field in unanswered)
    shown = unanswered if is_incomplete else form.fields
    required = [field for field in shown if field.required or field.fault is not None]
    parts = [
        formatter.whole(form.question or form.title),
        _faults([error for error in form.faults if error.field not in invalid_params], formatter),
        _fields(Text("Please give:"), required, formatter),
        _fields(Text("You may add:"), [field for field in shown if field not in required], formatter),
        formatter.whole(Text("Type this, with your own words instead of the dots:"))
        + "\n"
        + translate_parameters(_to_type(form), reader.language),
    ]
    return "\n\n".join(part for part in parts if part).replace(FIRM_BLANK, " ")


# Blocks


def _block(block: Written, page: _Page) -> str:
    match block:
        case Heading():
            return page.line(block.text)
        case Paragraph():
            return page.whole(block.text)
        case Footnote():
            return page.line(block.text)
        case StatusLine():
            return page.whole(block.marked)
        case FieldList():
            return "\n".join(rows(block, page.line))
        case Breakdown():
            return _breakdown(block, page)
        case Table():
            return _table(block, page)
        case Quote(copied=True):
            return page.whole(block.text)
        case Quote():
            return "\n".join(f"{GAP}{line}".rstrip() for line in page.whole(quoted(block)).split("\n"))
        case Divider():
            return ""
        case _:
            assert_never(block)


def rows(block: FieldList | Breakdown | Table, line: Callable[[LazyText], str]) -> Iterator[str]:
    """Render tabular data as one line per row, for chats, where columns would not align on a phone.

    `render_line` renders a message on a single line.
    """
    match block:
        case FieldList():
            for label, value in block.rows:
                yield line(Text("{label} {value}", label=Bold(_with_colon(label)), value=value))
        case Breakdown():
            for label, numbers in block.rows:
                counts = ", ".join(_counted(block.parts, numbers, line))
                yield f"{line(_with_colon(label))} {counts}"
        case Table() if len(block.head) == 2:
            yield from rows(FieldList(tuple((label, value) for label, value in block.rows)), line)
        case Table():
            block = without_empty_columns(block, line)
            for first, *others in block.rows:
                cells = zip(block.head[1:], map(line, others), strict=True)
                labelled = (f"{line(_with_colon(title))} {cell}" for title, cell in cells if cell)
                yield ", ".join((line(Text("{cell}", cell=Bold(first))), *labelled))
        case _:
            assert_never(block)


def without_empty_columns(table: Table, line: Callable[[LazyText], str]) -> Table:
    """Remove the columns that are blank or only hold dashes, except the first, which labels the rows."""
    kept = [
        column
        for column in range(len(table.head))
        if not column or any(line(row[column]) not in ("", "–") for row in table.rows)
    ]
    head, *body = (tuple(row[column] for column in kept) for row in (table.head, *table.rows))
    return Table(head, tuple(body))


def _counted(parts: Sequence[LazyText], numbers: Sequence[int], line: Callable[[LazyText], str]) -> list[str]:
    """Format each count with its label. Zeros are omitted unless all counts are zero."""
    if len(parts) == 1:
        return [line(Text("{n}", n=numbers[0]))]
    return [
        line(Text("{n} {part}", n=number, part=part))
        for part, number in zip(parts, numbers, strict=True)
        if number or not any(numbers)
    ]


def quoted(quote: Quote) -> LazyText:
    """Return the text of a quote, prefixed with its author in bold if it has one."""
    if quote.by is None:
        return quote.text
    return Text("{who} {text}", who=Bold(_with_colon(quote.by)), text=quote.text)


def _with_colon(label: LazyText) -> Text:
    return Text("{label}:", label=label)


def _buttons(buttons: Sequence[Button], number_from: int, page: _Page) -> str:
    labels = [f"[{number}] {page.line(button.label)}" for number, button in enumerate(buttons, number_from)]
    return "\n".join(filled(labels, ROOM, GAP))


def _table(table: Table, page: _Page) -> str:
    cells = [[page.line(cell) for cell in row] for row in (table.head, *table.rows)]
    widths = shared(cells)
    head, *body = ["\n".join(_row(row, widths)) for row in cells]
    return "\n".join((head, GAP.join("-" * width for width in widths), *body))


def _breakdown(block: Breakdown, page: _Page) -> str:
    """Render counts in columns, with a header if there are several. Columns of zeros are omitted."""
    parts = range(len(block.parts))
    shown = [part for part in parts if any(numbers[part] for _, numbers in block.rows)] or parts
    cells = [["", *(page.line(block.parts[part]) for part in shown)]] if len(parts) > 1 else []
    for label, numbers in block.rows:
        cells.append([page.line(label), *(page.line(Text("{n}", n=numbers[part])) for part in shown)])
    widths = shared(cells) if cells else []
    return "\n".join(line for row in cells for line in _row(row, widths))


def _row(cells: Sequence[str], widths: Sequence[int]) -> list[str]:
    wrapped = [wrap_lines(cell, width) for cell, width in zip(cells, widths, strict=True)]
    lines = []
    for index in range(max(map(len, wrapped), default=0)):
        parts = [cell[index] if index < len(cell) else "" for cell in wrapped]
        line = GAP.join(padded(part, width) for part, width in zip(parts, widths, strict=True))
        lines.append(line.rstrip(" "))
    return lines


# Errors and forms


def _faults(faults: Iterable[FieldError], page: _Page) -> str:
    return "\n".join(
        page.whole(
            Text("{name} {fault}", name=Code(f"{error.field}:"), fault=error.text)
            if error.field
            else error.text
        )
        for error in faults
    )


def _tells(words: LazyText, wanted: LazyText) -> bool:
    """Return whether `target` is the message itself or is nested in its arguments."""
    return words == wanted or any(_holds(arg, wanted) for arg in words.args.values())


def _holds(arg: TextArg, wanted: LazyText) -> bool:
    if isinstance(arg, TextList):
        return any(_holds(item, wanted) for item in arg.items)
    return isinstance(arg, Text | Plural) and _tells(arg, wanted)


def _fields(title: Text, fields: Sequence[FormField], page: _Page) -> str:
    if not fields:
        return ""
    params = [list_field_params(field.name)[0] for field in fields]
    names = [page.line(Text("{name}", name=Code(f"{param}:"))) for param in params]
    widest = max(map(display_width, names))
    lines = [page.whole(title)]
    for name, param, field in zip(names, params, fields, strict=True):
        margin = " " * (len(GAP) + widest + 1)
        label = None if field.label == Text("{name}", name=Code(param)) else field.label
        question = "" if label is None else page.line(label)
        if field.hint is not None:
            stop, space = ("。", "") if question[-1:] > FIRST_WIDE else (".", " ")
            question += (stop if question[-1:].isalnum() else "") + space + page.line(field.hint)
        lines.append(f"{GAP}{padded(name, widest)} {question.lstrip()}".rstrip())
        if field.choices:
            choices = join_and(*(_choice(choice, page) for choice in field.choices))
            lines.append(margin + page.line(Text("Possible: {choices}", choices=choices)))
        if field.fault is not None:
            lines.append(margin + page.line(field.fault))
    return "\n".join(lines)


def _choice(choice: Suggestion, page: _Page) -> TextArg:
    value = Code(quote(choice.value))
    label = page.whole(choice.label)
    # A label that begins with the value is enough on its own: "P-1 Tea? (open)" for P-1.
    if label == choice.value:
        return value
    return (
        choice.label
        if label.startswith(choice.value)
        else Text("{value} ({label})", value=value, label=choice.label)
    )


def _to_type(form: Form) -> str:
    """Format the command that is equivalent to a form, with an ellipsis for each missing value."""
    arguments = dict(form.kept)
    needed = {
        list_field_params(field.name)[0]
        for field in form.fields
        if field.required or field.fault is not None or len(form.fields) == 1
    }
    for name, value in fields_to_arguments({field.name: field.value for field in form.fields}).items():
        if value or name in needed:
            # A form separates list items by line breaks, which a command line does not allow.
            arguments[name] = join_list(value.split("\n")) or "…"
    return format_line(form.path, arguments)
