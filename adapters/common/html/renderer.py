"""Blocks as HTML. Nothing here knows a feature: what people can read in chat is a page."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from html import escape
from itertools import repeat
from typing import assert_never
from urllib.parse import urlencode

from markupsafe import Markup

from adapters.common.html.markup import HtmlMarkup, example
from bot.blocks import (
    Block,
    Breakdown,
    Button,
    ButtonRow,
    ButtonStyle,
    Divider,
    Expandable,
    FieldList,
    Footnote,
    Heading,
    ListItem,
    PageArea,
    Paragraph,
    Quote,
    Select,
    StatusLine,
    Table,
    Tone,
)
from bot.framework.buttons import PICK
from bot.framework.payloads import decode_payload, encode_payload
from bot.frozen import frozen
from bot.i18n import LazyText, ShortDay, Text
from bot.models.interactions import UserLocale
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.phrases import split_lines

LONG = 90
"""Characters from which a heading is set smaller."""
_FEW = 3
"""Columns that share the width of a phone."""
OPENS = "opens"
"""The form of the commands that stand in sentences."""
_PLAIN = PlainMarkup()


class Html(str):
    """What is written already: `Markup.format` takes it as it is."""

    __slots__ = ()

    def __html__(self) -> Html:
        return self


EMPTY_HTML = Html("")


def hidden_inputs(**values: str) -> Html:
    """Fields that nobody sees: `hidden(once="…")`."""
    return Html(
        "".join(
            f'<input type="hidden" name="{escape(name)}" value="{escape(value)}">'
            for name, value in values.items()
        )
    )


def without_links(html: str) -> Html:
    """For the inside of a link or a button."""
    return Html(re.sub(r"</?(?:a|button)\b[^>]*>", "", html))


def _as_it_is(line: str) -> None:
    return None


@frozen(kw_only=True)
class Renderer:
    """Draws for one reader.

    `at` is the address of the group, such as `/harmattan`; `here` is the short id of the thing that the page shows.
    `hidden` stands in every form (`hidden(once=…)`); without it nothing can be pressed, as for the public. `leads`
    gives the address of a button that only leads to another page; `opens` tells of one that has no address, but only
    opens something. `typed` says what stands on a page for something to
    type: a command, or words; None leaves it as it is. `form` is the one that stands on the page (`PageArea.FORM`)."""

    reader: UserLocale
    at: str = ""
    here: str = ""
    hidden: Html = EMPTY_HTML
    leads: Callable[[Button], str] = lambda button: ""
    opens: Callable[[Button], bool] = lambda button: False
    typed: Callable[[str], Button | LazyText | None] = _as_it_is
    form: Html = EMPTY_HTML

    def say(self, words: LazyText) -> str:
        return format_text(words, self.reader, HtmlMarkup(self.at, self.here, self._line)).replace(
            "\n", "<br>"
        )

    def _line(self, line: str) -> str:
        """A command in a sentence is a link, or a button of the form that every page has for it."""
        meant = self.typed(line)
        if meant is None:
            return example(line)
        if not isinstance(meant, Button):
            return f"<strong>{self.say(meant)}</strong>"
        label = self.say(meant.label)
        if to := self.leads(meant):
            return f'<a href="{escape(to)}">{label}</a>'
        if not self.hidden:
            return label
        opens = escape(f"{meant.path}?{urlencode(meant.values)}")
        return f'<button class="link" form="{OPENS}" name="open" value="{opens}">{label}</button>'

    def label(self, words: LazyText) -> str:
        """For an attribute: without tags."""
        return escape(format_text(words, self.reader, _PLAIN))

    def cards(self, blocks: Iterable[Block], level: int = 2) -> Html:
        """Blocks one below the other; `level` is that of their headings."""
        written: list[str] = []
        in_list = False
        previous: Block | None = None
        for block in blocks:
            if isinstance(block, ListItem) != in_list:
                in_list = not in_list
                written.append('<ul class="list">' if in_list else "</ul>")
            if (
                isinstance(block, ButtonRow)
                and isinstance(previous, Select)
                and previous.selected
                and self.hidden
            ):
                written[-1] = self._select(previous, block.buttons)
            elif drawn := self._block(block, level):
                written.append(drawn)
            previous = block
        return Html("\n".join((*written, "</ul>") if in_list else written))

    def page(
        self, blocks: Sequence[Block], beside: Html | Markup = EMPTY_HTML, cited: Html = EMPTY_HTML
    ) -> Html:
        """A whole page: the first heading names it. Beside the text stand what belongs to `PageArea.BESIDE` or else
        the first facts, and `beside`. `cited` comes first there, unless the thing is still open."""
        rest = list(blocks)
        top = [f'<p class="id"><bdi>{self.here}</bdi></p>'] if self.here else []
        if rest and isinstance(first := rest[0], Heading | Paragraph | StatusLine):
            top.append(self._title(first.line if isinstance(first, StatusLine) else first.text))
            rest = rest[1:]
        if rest and isinstance(rest[0], StatusLine):
            state = self._block(rest.pop(0), 2)
            if vote := next((each for each in rest if _area(each) is PageArea.VOTE), None):
                assert isinstance(vote, Heading)
                state = f'{state.removesuffix("</p>")} <a class="screen" href="#vote">{self.say(vote.text)}</a></p>'
            top.append(state)
        elif rest and isinstance(lead := rest[0], Paragraph):
            top.append(f'<p class="lead">{self.say(lead.text)}</p>')
            rest = rest[1:]
        short = _take_beside(rest)
        main = "\n".join(map(self._section, _sections(rest)))
        if short or beside:
            label = self.label(Text("In short"))
            is_open = any(isinstance(block, StatusLine) and block.tone is Tone.OPEN for block in blocks[:2])
            first_of_all = self.cards(short) + cited if is_open else cited + self.cards(short)
            column = f'<aside aria-label="{label}">{first_of_all}{beside}</aside>'
            main = f'<div class="two"><div>{main}</div>\n{column}</div>'
        return Html("\n".join((*top, main)))

    def _section(self, blocks: Sequence[Block]) -> str:
        match _area(blocks[0]):
            case PageArea.VOTE:
                return f'<section class="card screen" id="vote">{self.cards(blocks)}</section>'
            case PageArea.FORM if self.form:
                return f'<section class="screen">{self.cards(blocks[:1])}{self.form}</section>'
            case PageArea.FORM:
                return self.cards(blocks[1:])
            case _:
                return self.cards(blocks)

    def _title(self, words: LazyText) -> str:
        title = self.say(words)
        return f'<h1 class="long">{title}</h1>' if len(title) >= LONG else f"<h1>{title}</h1>"

    def _block(self, block: Block, level: int) -> str:
        say = self.say
        match block:
            case Heading():
                return f"<h{level}>{say(block.text)}</h{level}>"
            case Paragraph():
                return f"<p>{say(block.text)}</p>"
            case Footnote():
                prefix = f"<bdi>{escape(block.id)}</bdi> · " if block.id and block.id != self.here else ""
                return f'<p class="small">{prefix}{say(block.text)}</p>'
            case StatusLine():
                style = f"lead tone {block.tone}" if block.tone else "lead"
                word = f'<span class="state">{say(block.word)}</span> ' if block.word else ""
                return f'<p class="{style}">{word}{say(block.text)}</p>'
            case FieldList():
                rows = (
                    f"<div><dt>{say(label)}</dt><dd>{say(value)}</dd></div>" for label, value in block.rows
                )
                return f'<dl class="facts">{"".join(rows)}</dl>'
            case Breakdown():
                return self._breakdown(block)
            case Table():
                return self._table(block)
            case Quote(copied=True):  # For another place.
                return replace(self, typed=_as_it_is)._block(replace(block, copied=False), level)
            case Quote(text, None):
                return f'<blockquote class="text" dir="auto">{say(text)}</blockquote>'
            case Quote(text, by):
                assert by is not None
                return (
                    f'<div class="say"><p><strong>{say(by)}</strong></p><p dir="auto">{say(text)}</p></div>'
                )
            case Expandable():
                inside = self.cards(block.blocks, level + 1)
                return f"<details><summary>{say(block.button.label)}</summary>{inside}</details>"
            case Divider():
                return "<hr>"
            case ListItem():
                return self._entry(block)
            case ButtonRow():
                return self._buttons(block.buttons)
            case Select(path=path):
                return self._menu(block) if path == PICK else self._select(block)
            case _:
                assert_never(block)

    def _entry(self, entry: ListItem) -> str:
        """What waits has its buttons in place of a date."""
        title, at = self.say(entry.title), f"/{entry.address}" if entry.address else self.at
        to = escape(f"{at}/{entry.id}") if at and entry.id else ""
        if link := to or (entry.shown_by and escape(self.leads(entry.shown_by))):
            title = f'<a href="{link}">{without_links(title)}</a>'
        parts = [f'<p class="title">{title}</p>']
        if entry.id and not entry.buttons:
            day = self.say(Text("{day}", day=ShortDay(entry.on or entry.at)))
            parts.insert(0, f'<p class="id"><bdi>{escape(entry.id)}</bdi> · {day}</p>')
        if text := self.say(entry.text):
            parts.append(f"<p>{text}</p>")
        match entry.buttons:
            case (Button(style=ButtonStyle.PRIMARY) as only,) if to:
                parts.append(
                    f'<p><a class="go" href="{to}"{self._named(only)}>{self.say(only.label)}</a></p>'
                )
            case buttons:
                parts.append(self._buttons(buttons))
        return f"<li>{''.join(parts)}</li>"

    # Numbers

    def _breakdown(self, block: Breakdown) -> str:
        """A bar for each row, in the middle of its numbers. It is as long as all who could vote there."""
        seats = block.seats or (0,) * len(block.rows)
        lengths = [max(sum(numbers), all_) for (_, numbers), all_ in zip(block.rows, seats, strict=True)]
        most, against = max(lengths, default=0) or 1, len(block.parts) - block.neutral - 1
        rows = "".join(
            f'<tr><th scope="row">{self.say(label)}</th>'
            f'<td aria-hidden="true">{_bar(numbers, length, most, against)}</td>'
            f"<td>{self._counted(block.parts, numbers)}</td></tr>"
            for (label, numbers), length in zip(block.rows, lengths, strict=True)
        )
        key = self._key(block.parts, against) if block.seats else ""
        return f'<table class="fold"><tbody>{rows}</tbody></table>{key}'

    def _key(self, parts: Sequence[LazyText], against: int) -> str:
        """What the parts of a bar mean, and its empty end."""
        ones = ((*(int(place == part) for place in range(len(parts))),) for part in range(len(parts) + 1))
        shown = zip(ones, (*parts, Text("not voted")), strict=True)
        items = "".join(
            f"<li>{_bar(numbers, 1, 1, against)}{self.say(label)}</li>" for numbers, label in shown
        )
        return f'<ul class="key" aria-hidden="true">{items}</ul>'

    def _counted(self, parts: Sequence[LazyText], numbers: Sequence[int]) -> str:
        if len(parts) == 1:
            return self.say(Text("{n}", n=numbers[0]))
        counts = (
            self.say(Text("{n} {part}", n=number, part=part))
            for part, number in zip(parts, numbers, strict=True)
            if number or not any(numbers)
        )
        return ", ".join(counts)

    def _table(self, block: Table) -> str:
        head = "".join(f'<th scope="col">{self.say(cell)}</th>' for cell in block.head)
        tags = (
            [f'<td data-head="{self.label(cell)}">' for cell in block.head[1:]]
            if block.folds
            else repeat("<td>")
        )
        rows = ""
        for first, *others in block.rows:
            cells = "".join(f"{tag}{self.say(cell)}</td>" for tag, cell in zip(tags, others, strict=False))
            rows += f'<tr><th scope="row">{self.say(first)}</th>{cells}</tr>'
        opening = '<table class="fold">' if block.folds else "<table>"
        table = f"{opening}<thead><tr>{head}</tr></thead><tbody>{rows}</tbody></table>"
        label = ", ".join(map(self.label, block.head))
        style = "wide many" if len(block.head) > _FEW else "wide"
        return f'<div class="{style}" role="region" tabindex="0" aria-label="{label}">{table}</div>'

    # What can be pressed

    def _form(self, inside: str, style: str = "") -> str:
        if not self.hidden:
            return ""
        shown = f' class="{style}"' if style else ""
        return f'<form{shown} method="post" action="/do">{self.hidden}{inside}</form>'

    def _buttons(self, buttons: Sequence[Button]) -> str:
        """What only leads to another page is a link; where it lacks a value, there is a field for that."""
        links, fields, pressed = [], [], []
        for button in buttons:
            if button.to is not None:
                continue  # To a message in a chat.
            to = escape(self.leads(button))
            lacks = next((name for name, value in button.values if not value), "")
            if not to:
                pressed.append(self._button(button))
            elif lacks:
                fields.append(self._search(button, to, lacks))
            else:
                style = ' class="go"' if button.style is ButtonStyle.PRIMARY else ""
                links.append(f'<a{style} href="{to}">{self.say(button.label)}</a>')
        row = f"<p>{' · '.join(links)}</p>" if links else ""
        return "".join((*fields, row, self._form("".join(pressed), "row") if pressed else ""))

    def _search(self, button: Button, to: str, name: str) -> str:
        label, example = self.label(button.label), self.label(button.about or button.label)
        field = f'<input type="search" name="{name}" aria-label="{example}" placeholder="{example}" maxlength="100">'
        return f'<form class="row screen" role="search" action="{to}">{field}<button>{label}</button></form>'

    def _button(self, button: Button) -> str:
        """Answers to a question look alike; what only leads to them is filled, and what leads elsewhere is a link."""
        style = ' class="go"' if button.style is ButtonStyle.PRIMARY else ""
        if not style and self.opens(button):
            style = ' class="link"'
        token, about = escape(encode_payload(button.path, button.values)), self._named(button)
        return f'<button{style} name="press" value="{token}"{about}>{self.say(button.label)}</button>'

    def _named(self, button: Button) -> str:
        """For people who hear it alone."""
        if button.about is None:
            return ""
        whole = Text("{label}: {about}", label=button.label, about=button.about)
        return f' aria-label="{self.label(whole)}"'

    def _menu(self, menu: Select) -> str:
        """A menu of commands is a list: one press is enough."""
        items = []
        for option in menu.options:
            path, values = decode_payload(option.value)
            button = Button(option.label, path, tuple(values.items()))
            to = escape(self.leads(button))
            items.append(f'<a href="{to}">{self.say(button.label)}</a>' if to else self._button(button))
        listed = "".join(f"<li>{item}</li>" for item in items)
        return self._form(f'<p class="small">{self.say(menu.label)}</p><ul class="menu">{listed}</ul>')

    def _select(self, select: Select, actions: Sequence[Button] = ()) -> str:
        """Render all options as radio buttons, or as checkboxes where several may be picked.

        `actions` are further submit buttons of the same form, so they act on what the reader has selected.
        """
        kind = 'type="checkbox"' if select.most > 1 else 'type="radio" required'
        picks = "".join(
            f'<label class="pick"><input {kind} name="pick" value="{escape(option.value)}"'
            f"{' checked' if option.value == select.selected else ''}>"
            f"<span>{self.say(option.label)}{self._about(option.about)}</span></label>"
            for option in select.options
        )

        def submit(button: Button, style: str = "") -> str:
            values = tuple(value for value in button.values if value[0] != select.param)
            payload = escape(encode_payload(button.path, values, select.param))
            return f'<button{style} name="select" value="{payload}">{self.say(button.label)}</button>'

        label = Text("Show summary") if select.selected else Text("Send")
        buttons = " ".join(
            (submit(replace(select.asking, label=label), ' class="go"'), *map(submit, actions))
        )
        return self._form(
            f'<fieldset><legend>{self.say(select.label)}</legend>{picks}</fieldset><p class="row">{buttons}</p>'
        )

    def _about(self, words: LazyText | None) -> str:
        return f"<small>{self.say(words)}</small>" if words is not None else ""


def _area(block: Block) -> PageArea | None:
    return block.area if isinstance(block, Heading) else None


def _sections(blocks: Iterable[Block]) -> list[list[Block]]:
    """Each heading with what follows it. A divider that ends an area is left out."""
    sections: list[list[Block]] = [[]]
    for block in blocks:
        if isinstance(block, Divider) and sections[-1] and _area(sections[-1][0]):
            sections.append([])
        elif isinstance(block, Heading):
            sections.append([block])
        else:
            sections[-1].append(block)
    return [each for each in sections if each]


def _take_beside(blocks: list[Block]) -> list[Block]:
    """Takes what stands beside the text out of `blocks`."""
    start = next((place for place, block in enumerate(blocks) if _area(block) is PageArea.BESIDE), None)
    if start is not None:
        end = start + len(_sections(blocks[start:])[0])
    elif (
        facts := next((at for at, block in enumerate(blocks) if isinstance(block, FieldList)), None)
    ) is None:
        return []
    else:
        start, end = facts - (facts > 0 and isinstance(blocks[facts - 1], Heading)), facts + 1
    taken, blocks[start:end] = blocks[start:end], []
    return taken


def first_line(blocks: Iterable[Block]) -> LazyText:
    """What names a page, or says what was done."""
    for block in blocks:
        if isinstance(block, Heading | Paragraph):
            return block.text
        if isinstance(block, StatusLine):
            return block.line
        if isinstance(block, Quote):
            return split_lines(block.text)[0]
    return Text("Inbox")


def form_button(blocks: Iterable[Block]) -> Button | None:
    """The button whose form stands on a page."""
    for heading, *others in _sections(blocks):
        if _area(heading) is PageArea.FORM and others and isinstance(others[0], ButtonRow):
            return others[0].buttons[0]
    return None


def _bar(numbers: Sequence[int], length: int, most: int, against: int) -> str:
    """One part after the other, in a frame of its `length`; the longest of all rows is `most`. `against` is the
    place of the part that counts against."""

    def parts() -> Iterator[str]:
        start = 0
        for place, number in enumerate(numbers):
            if number:
                style = "for" if not place else "against" if place == against else "apart"
                size = 'y="2" height="6"' if style == "apart" else 'height="10"'
                yield f'<rect class="{style}" x="{start}" width="{number}" {size}/>'
            start += number

    return (
        f'<svg class="bar" viewBox="0 0 {most} 10" preserveAspectRatio="none">'
        f'<rect class="rest" width="{length}" height="10" vector-effect="non-scaling-stroke"/>{"".join(parts())}</svg>'
    )
