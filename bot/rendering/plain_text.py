"""The complete plain text of a message: for terminals, e-mails, screen readers and search.

Nothing is cut. Tables and buttons are laid out for `columns.ROOM`; a word or a command that is longer sticks
out rather than being broken. Sentences are not folded here.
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
    """Writes what has to stay on one line: new lines that people typed become blanks, and commands
    are held together. All else is as the `markup` writes it."""

    def __init__(self, markup: Markup) -> None:
        self._markup = markup

    def __getattr__(self, name: str) -> Any:
        return getattr(self._markup, name)

    def typed(self, text: str) -> str:
        return self._markup.typed(_BLANKS.sub(" ", text).strip(" "))

    def code(self, text: str, reader: UserLocale) -> str:
        return self._markup.code(_BLANKS.sub(lambda blanks: FIRM_BLANK * len(blanks[0]), text), reader)


@frozen
class _Page:
    """Who reads, and how the parts of a sentence are written."""

    reader: UserLocale
    markup: Markup
    on_one_line: Markup

    def whole(self, words: LazyText) -> str:
        return format_text(words, self.reader, self.markup)

    def line(self, words: LazyText) -> str:
        """On one line; commands in it do not break."""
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
    """The message as text. Buttons, and what selects offer, are numbered from `number_from` in the order of
    `pressable`; where nobody can press them, `buttons=False` leaves them out."""
    page = _page(reader, markup)
    lines: list[str] = []
    shown = to_chat_blocks(blocks)
    for block in shown:
        if isinstance(block, ButtonRow | Select):
            offered = list_buttons((block,)) if buttons else ()
            if not offered:
                continue
            if isinstance(block, Select) and offered != (block.asking,):
                lines.append(page.line(Text("{label}:", label=block.label)))
            lines.append(_buttons(offered, number_from, page))
            number_from += len(offered)
            continue
        if isinstance(block, Heading) and lines and lines[-1]:
            lines.append("")
        lines.append(_block(block, page))
    # People type the short id, so it comes first.
    ids = (block.id for block in shown if isinstance(block, Footnote) and block.id)
    return "  ".join((*ids, "\n".join(lines))).replace(FIRM_BLANK, " ")


def render_notification(view: MessageContent, markup: Markup) -> str:
    """The one line for notifications."""
    if view.push is not None:
        text = format_text(view.push, view.reader, markup)
    else:
        text = render_plain_text(view.blocks[:1], view.reader, buttons=False, markup=markup)
    return " ".join(text.split())


def list_buttons(blocks: Iterable[Block]) -> tuple[Button, ...]:
    """The buttons of a message, in the order in which `plain` numbers them. A select has one for each option, or a
    single one that asks for several."""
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
    """An answer, with every fault that its blocks do not tell already."""
    page = _page(reader, markup)
    sentences = [block.text for block in reply.blocks if isinstance(block, Heading | Paragraph)]
    untold = [fault for fault in reply.faults if not any(_tells(words, fault.text) for words in sentences)]
    body = render_plain_text(reply.blocks, reader, buttons=buttons, number_from=number_from, markup=markup)
    return "\n\n".join(part for part in (body, _faults(untold, page)) if part)


def plain_form(form: Form, reader: UserLocale, *, markup: Markup = _PLAIN) -> str:
    """A window for people who can only type: what it asks for, and the line to type instead."""
    page = _page(reader, markup)
    faulty = {
        param for field in form.fields if field.fault is not None for param in list_field_params(field.name)
    }
    unanswered = [field for field in form.fields if field.fault is not None or not field.value]
    # What is given is in the line to type, unless there is nothing else to ask.
    wanted = any(field.required or field.fault is not None for field in unanswered)
    shown = unanswered if wanted else form.fields
    needed = [field for field in shown if field.required or field.fault is not None]
    parts = [
        page.whole(form.question or form.title),
        _faults([fault for fault in form.faults if fault.field not in faulty], page),
        _fields(Text("Please give:"), needed, page),
        _fields(Text("You may add:"), [field for field in shown if field not in needed], page),
        page.whole(Text("Type this, with your own words instead of the dots:"))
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
    """One line for each row, as chats show them: there, columns would not hold together on a phone. `line` writes
    words on one line."""
    match block:
        case FieldList():
            for label, value in block.rows:
                yield line(Text("{label} {value}", label=Bold(_with_colon(label)), value=value))
        case Breakdown():
            for label, numbers in block.rows:
                yield f"{line(_with_colon(label))} {', '.join(_counted(block.parts, numbers, line))}"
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
    """A phone has no room for a column of dashes. The first one stays: it names the rows."""
    kept = [
        column
        for column in range(len(table.head))
        if not column or any(line(row[column]) not in ("", "–") for row in table.rows)
    ]
    head, *rows = (tuple(row[column] for column in kept) for row in (table.head, *table.rows))
    return Table(head, tuple(rows))


def _counted(parts: Sequence[LazyText], numbers: Sequence[int], line: Callable[[LazyText], str]) -> list[str]:
    """Parts with 0 are left out, unless all are 0."""
    if len(parts) == 1:
        return [line(Text("{n}", n=numbers[0]))]
    return [
        line(Text("{n} {part}", n=number, part=part))
        for part, number in zip(parts, numbers, strict=True)
        if number or not any(numbers)
    ]


def quoted(quote: Quote) -> LazyText:
    """Who said it, and what."""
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
    """In columns, with a head if there are several parts. A part that nobody has is left out."""
    parts = range(len(block.parts))
    shown = [part for part in parts if any(numbers[part] for _, numbers in block.rows)] or parts
    cells = [["", *(page.line(block.parts[part]) for part in shown)]] if len(parts) > 1 else []
    for label, numbers in block.rows:
        cells.append([page.line(label), *(page.line(Text("{n}", n=numbers[part])) for part in shown)])
    widths = shared(cells) if cells else []
    return "\n".join(line for row in cells for line in _row(row, widths))


def _row(cells: Sequence[str], widths: Sequence[int]) -> list[str]:
    folded = [wrap_lines(cell, width) for cell, width in zip(cells, widths, strict=True)]
    lines = []
    for place in range(max(map(len, folded), default=0)):
        parts = [cell[place] if place < len(cell) else "" for cell in folded]
        line = GAP.join(padded(part, width) for part, width in zip(parts, widths, strict=True))
        lines.append(line.rstrip(" "))
    return lines


# Faults and forms


def _faults(faults: Iterable[FieldError], page: _Page) -> str:
    return "\n".join(
        page.whole(
            Text("{name} {fault}", name=Code(f"{fault.field}:"), fault=fault.text)
            if fault.field
            else fault.text
        )
        for fault in faults
    )


def _tells(words: LazyText, wanted: LazyText) -> bool:
    """Whether `words` contain `wanted`."""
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
            stop, blank = ("。", "") if question[-1:] > FIRST_WIDE else (".", " ")
            question += (stop if question[-1:].isalnum() else "") + blank + page.line(field.hint)
        lines.append(f"{GAP}{padded(name, widest)} {question.lstrip()}".rstrip())
        if field.choices:
            choices = join_and(*(_choice(choice, page) for choice in field.choices))
            lines.append(margin + page.line(Text("Possible: {choices}", choices=choices)))
        if field.fault is not None:
            lines.append(margin + page.line(field.fault))
    return "\n".join(lines)


def _choice(choice: Suggestion, page: _Page) -> TextArg:
    value = Code(quote(choice.value))
    shown = page.whole(choice.label)
    # A label that begins with the value says it already: P-1, and "P-1 Tea? (open)".
    if shown == choice.value:
        return value
    return (
        choice.label
        if shown.startswith(choice.value)
        else Text("{value} ({label})", value=value, label=choice.label)
    )


def _to_type(form: Form) -> str:
    """The line to type in place of the form: what is chosen and given already, and dots for what is missing."""
    arguments = dict(form.kept)
    needed = {
        list_field_params(field.name)[0]
        for field in form.fields
        if field.required or field.fault is not None or len(form.fields) == 1
    }
    for name, value in fields_to_arguments({field.name: field.value for field in form.fields}).items():
        if value or name in needed:
            arguments[name] = (
                join_list(value.split("\n")) or "…"
            )  # Only in a window lines part the items of a list.
    return format_line(form.path, arguments)
