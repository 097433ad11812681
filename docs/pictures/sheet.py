"""An SVG canvas for drawing a chat platform's messages and forms."""  # noqa: INP001 - docs is not a package

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterable, Iterator, Mapping, Sequence
from enum import StrEnum
from html import escape, unescape
from pathlib import Path

from bot.frozen import frozen

FONT = "'Lato', 'Noto Sans', 'Helvetica Neue', 'DejaVu Sans', system-ui, sans-serif"
MONO = "ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace"
WIDTH, EDGE, LINE = 500, 16, 22
"""The picture's width, the space around its content, and the height of a line, in pixels."""
AVATAR = 36
LETTERS = 52
"""The number of characters at which a line wraps."""
_END = chr(0xE000)


@frozen
class Colours:
    """The colours of a chat platform in light or dark mode."""

    ink: str
    quiet: str
    paper: str
    card: str
    frame: str
    button: str
    tag: str
    tagged: str


@frozen
class Look:
    """The appearance of an app's messages on a chat platform."""

    light: Colours
    dark: Colours
    framed: bool
    """Whether a message is drawn inside a box."""
    round: int
    """The corner radius of the avatar, in pixels."""


SLACK = Look(
    Colours("#1d1c1d", "#616061", "#ffffff", "#ffffff", "#bbbabb", "#ffffff", "#e8e8e8", "#454447"),
    Colours("#d1d2d3", "#ababad", "#1a1d21", "#1a1d21", "#565856", "#1a1d21", "#35373b", "#d1d2d3"),
    framed=False,
    round=6,
)
DISCORD = Look(
    Colours("#2f3035", "#5a5b63", "#ffffff", "#fbfbfb", "#dcdce0", "#e6e6e9", "#5865f2", "#ffffff"),
    Colours("#dbdee1", "#a5a7ae", "#313338", "#2b2d31", "#42444a", "#45474d", "#5865f2", "#ffffff"),
    framed=True,
    round=18,
)


class Style(StrEnum):
    """A text style, whose value is its SVG attributes."""

    PLAIN = ""
    BOLD = 'font-weight="700"'
    CODE = f'font-family="{MONO}" font-size="13"'


Words = tuple[Style, str]


class Sheet:
    """A canvas on which each element is drawn below the previous one."""

    def __init__(self, title: str, look: Look, *, says: bool = True) -> None:
        """Start a picture. A message begins with the app's name and avatar; a form does not."""
        self._title, self._look = title, look
        self._parts: list[str] = []
        self._left, self._y = EDGE, EDGE + LINE
        self._top = 0
        if says:
            self._author()

    def _author(self) -> None:
        middle = EDGE + AVATAR // 2
        self._parts.append(
            f'<rect x="{EDGE}" y="{EDGE}" width="{AVATAR}" height="{AVATAR}" rx="{self._look.round}"'
            ' fill="#00593c"/>'
        )
        self._text(
            middle, middle + 7, "C", 'text-anchor="middle" font-size="19" font-weight="700" fill="#fff"'
        )
        self._left += AVATAR + 12
        self._text(
            self._left, EDGE + 13, "Convenor", f'{Style.BOLD} textLength="72" lengthAdjust="spacingAndGlyphs"'
        )
        badge_x = self._left + 79
        self._parts.append(f'<rect class="tag" x="{badge_x}" y="{EDGE}" width="31" height="16" rx="4"/>')
        self._text(badge_x + 15, EDGE + 12, "APP", 'class="tagged" text-anchor="middle" font-size="10.5"')
        self._text(badge_x + 39, EDGE + 12, "09:00", 'class="quiet" font-size="12"')
        self._y = EDGE + 2 * LINE - 4
        if self._look.framed:
            self._top = self._y - 12
            self._left += 14
            self._y += 16

    def gap(self, pixels: int = 8) -> None:
        """Leave vertical space before the next element."""
        self._y += pixels

    def heading(self, text: str) -> None:
        """Draw a heading in large bold type."""
        self._text(self._left, self._y, escape(text), 'font-size="18" font-weight="700"')
        self._y += LINE + 6

    def line(self, words: Iterable[Words]) -> None:
        """Draw a line of styled text, wrapping it if it is too long."""
        for piece in _folded(words):
            self._text(self._left, self._y, piece)
            self._y += LINE

    def small(self, text: str) -> None:
        """Draw wrapped text in small, muted type."""
        for piece in textwrap.wrap(text, LETTERS + 8):
            self._text(self._left, self._y, escape(piece), 'class="quiet" font-size="12.5"')
            self._y += 18

    def buttons(self, labels: Sequence[str], *, primary: str = "") -> None:
        """Draw a row of buttons. The one labelled `primary` is filled with colour."""
        x = self._left
        for label in labels:
            width = 8 * len(label) + 26
            is_primary = label == primary
            self._box(x, self._y - 20, width, 'fill="#00593c"' if is_primary else 'class="button"')
            fill = ' fill="#fff"' if is_primary else ""
            middle = x + width // 2
            attributes = f'text-anchor="middle" font-size="14" font-weight="600"{fill}'
            self._text(middle, self._y, escape(label), attributes)
            x += width + 8
        self._y += LINE + 14

    def field(self, label: str, hint: str, filled: str, *, picks: bool = False) -> None:
        """Draw a form field with its label, value and hint. A select field gets a drop-down arrow."""
        self._text(self._left, self._y, escape(label), Style.BOLD)
        self._box(self._left, self._y + 8, WIDTH - 2 * EDGE, 'class="button"')
        if filled:
            self._text(self._left + 12, self._y + 28, escape(filled))
        if picks:
            self._text(WIDTH - 2 * EDGE, self._y + 28, "▾", 'class="quiet"')
        if hint:
            self._text(self._left, self._y + 56, escape(hint), 'class="quiet" font-size="13"')
        self._y += 88 if hint else 68

    def ticks(self, label: str, options: Sequence[str]) -> None:
        """Draw a labelled group of empty checkboxes."""
        self._text(self._left, self._y, escape(label), Style.BOLD)
        for option in options:
            self._y += LINE + 4
            box = f'x="{self._left}" y="{self._y - 13}" width="16" height="16" rx="3"'
            self._parts.append(f'<rect class="button" {box}/>')
            self._text(self._left + 26, self._y, escape(option))
        self._y += LINE

    def drawn(self, accent: int | None = None) -> str:
        """Return the finished SVG, which follows the viewer's light or dark mode.

        Its title and full text are available to screen readers. `accent` is the RGB colour of a stripe
        along the side of the frame. Call this method only once.
        """
        description, y = "\n".join(text_of("".join(self._parts))), self._y
        if self._top:
            frame = f'<rect class="card" x="{EDGE + AVATAR + 12}" y="{self._top}" rx="8"'
            frame += f' width="{WIDTH - 2 * EDGE - AVATAR - 12}" height="{y - self._top - 4}"/>'
            self._parts.insert(0, frame)
            if accent is not None:
                position = f'x="{EDGE + AVATAR + 12}" y="{self._top}" width="4" height="{y - self._top - 4}"'
                self._parts.append(f'<rect {position} rx="2" fill="#{accent:06x}"/>')
            y += 12
        size = f'width="{WIDTH}" height="{y}" viewBox="0 0 {WIDTH} {y}"'
        return (
            f'<svg xmlns="http://www.w3.org/2000/svg" {size} role="img">\n'
            f"<title>{escape(self._title)}</title>\n<desc>{escape(description)}</desc>\n"
            f"<style>{_style(self._look.light)}\n"
            f"@media (prefers-color-scheme: dark) {{{_style(self._look.dark)}}}</style>\n"
            f'<rect class="paper" x=".5" y=".5" width="{WIDTH - 1}" height="{y - 1}" rx="8"/>\n'
            f'<g font-family="{FONT}" font-size="15">\n' + "\n".join(self._parts) + "\n</g>\n</svg>\n"
        )

    def _text(self, x: int, y: int, drawn: str, attributes: str = "") -> None:
        suffix = f" {attributes}" if attributes else ""
        self._parts.append(f'<text x="{x}" y="{y}"{suffix}>{drawn}</text>')

    def _box(self, x: int, y: int, width: int, attributes: str) -> None:
        self._parts.append(f'<rect {attributes} x="{x}" y="{y}" width="{width}" height="30" rx="6"/>')


def _style(colours: Colours) -> str:
    stroke = f"stroke: {colours.frame}"
    return (
        f"g {{fill: {colours.ink}}} .quiet {{fill: {colours.quiet}}} .paper {{fill: {colours.paper}; {stroke}}}"
        f" .card {{fill: {colours.card}; {stroke}}} .button {{fill: {colours.button}; {stroke}}}"
        f" .tag {{fill: {colours.tag}}} .tagged {{fill: {colours.tagged}}}"
    )


def written(pictures: Mapping[str, str]) -> None:
    """Write SVG pictures, keyed by file name, to this module's directory."""
    for name, svg in pictures.items():
        (Path(__file__).parent / name).write_text(svg, encoding="utf-8")
        print(f"drawn: {name}")


def text_of(picture: str) -> list[str]:
    """Extract the lines of text from a picture, without their markup."""
    lines = re.findall(r"<text [^>]*>(.*?)</text>", picture)
    return [unescape(re.sub(r"<[^>]*>", "", line)) for line in lines]


def _folded(words: Iterable[Words]) -> Iterator[str]:
    """Wrap styled spans into lines of SVG markup.

    During wrapping, a private-use character stands in for each style.
    """
    styles = list(Style)
    plain = "".join(
        text if style is Style.PLAIN else f"{chr(ord(_END) + styles.index(style))}{text}{_END}"
        for style, text in words
    )
    for piece in textwrap.wrap(plain, LETTERS) or [""]:
        markup = escape(piece)
        for number, style in enumerate(styles):
            if style is not Style.PLAIN:
                styled = re.compile(f"{chr(ord(_END) + number)}([^{_END}]*)({_END}|$)")
                markup = styled.sub(rf"<tspan {style}>\1</tspan>", markup)
        yield markup.replace(_END, "")
