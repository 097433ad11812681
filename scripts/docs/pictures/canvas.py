"""An SVG canvas for drawing Slack's messages and forms."""

import re
import textwrap
from collections.abc import Iterable, Iterator, Mapping, Sequence
from enum import StrEnum
from html import escape, unescape
from itertools import groupby

from adapters.web.views.layout import ICON_SVG
from bot.frozen import frozen
from scripts.docs.pictures import PICTURES_DIR

FONT = "'Lato', 'Noto Sans', 'Helvetica Neue', 'DejaVu Sans', system-ui, sans-serif"
MONOSPACE_FONT = "ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace"
WIDTH, PADDING, LINE_HEIGHT = 580, 16, 22
"""The picture's width, the space around its content, and the height of a line, in pixels."""
AVATAR_SIZE = 36
CHARS_PER_LINE = 64
"""The number of characters at which a line wraps."""
CHAR_WIDTH = 8
"""The width of an average character in the widest of the fonts, in pixels."""


@frozen
class Palette:
    """The colours of a chat platform in light or dark mode."""

    text: str
    muted_text: str
    background: str
    border: str
    button_background: str
    badge_background: str
    badge_text: str


@frozen
class ChatTheme:
    """The appearance of an app's messages on a chat platform."""

    light: Palette
    dark: Palette
    avatar_radius: int
    """The corner radius of the avatar, in pixels."""


SLACK_THEME = ChatTheme(
    Palette("#1d1c1d", "#616061", "#ffffff", "#bbbabb", "#ffffff", "#e8e8e8", "#454447"),
    Palette("#d1d2d3", "#ababad", "#1a1d21", "#565856", "#1a1d21", "#35373b", "#d1d2d3"),
    avatar_radius=6,
)


class TextStyle(StrEnum):
    """A text style, whose value is its SVG attributes."""

    PLAIN = ""
    BOLD = 'font-weight="700"'
    STRUCK = 'text-decoration="line-through"'
    CODE = f'font-family="{MONOSPACE_FONT}" font-size="13"'


TextSpan = tuple[TextStyle, str]


class ChatCanvas:
    """A canvas on which each element is drawn below the previous one."""

    def __init__(self, title: str, theme: ChatTheme, *, is_message: bool = True) -> None:
        """Start a picture. A message begins with the app's name and avatar; a form does not."""
        self._title, self._theme = title, theme
        self._parts: list[str] = []
        self._left, self._y = PADDING, PADDING + LINE_HEIGHT
        if is_message:
            self._draw_author()

    def _draw_author(self) -> None:
        icon = re.sub(r'rx="\d+"', f'rx="{self._theme.avatar_radius}"', ICON_SVG.decode())
        self._parts.append(
            icon.replace("<svg", f'<svg x="{PADDING}" y="{PADDING}" width="{AVATAR_SIZE}" height="{AVATAR_SIZE}"')
        )
        self._left += AVATAR_SIZE + 12
        self._draw_text(
            self._left,
            PADDING + 13,
            "Convenor",
            f'{TextStyle.BOLD} textLength="72" lengthAdjust="spacingAndGlyphs"',
        )
        badge_x = self._left + 79
        self._parts.append(f'<rect class="tag" x="{badge_x}" y="{PADDING}" width="31" height="16" rx="4"/>')
        self._draw_text(badge_x + 15, PADDING + 12, "APP", 'class="tagged" text-anchor="middle" font-size="10.5"')
        self._y = PADDING + 2 * LINE_HEIGHT - 4

    def add_gap(self, pixels: int = 8) -> None:
        """Leave vertical space before the next element."""
        self._y += pixels

    def draw_heading(self, text: str) -> None:
        """Draw a heading in large bold type."""
        for piece in textwrap.wrap(text, CHARS_PER_LINE - 12):
            self._draw_text(self._left, self._y, escape(piece), 'font-size="18" font-weight="700"')
            self._y += LINE_HEIGHT

    def draw_line(self, spans: Iterable[TextSpan], *, margin: int, is_quote: bool) -> None:
        """Draw a line of styled text, wrapped so that `margin` pixels stay free on the right."""
        indent = 14 if is_quote else 0
        for piece in _wrap_spans(spans, CHARS_PER_LINE - (margin + indent) // CHAR_WIDTH):
            if is_quote:
                self._parts.append(
                    f'<rect class="tag" x="{self._left}" y="{self._y - 16}" width="4" height="{LINE_HEIGHT}"/>'
                )
            self._draw_text(self._left + indent, self._y, piece)
            self._y += LINE_HEIGHT

    def draw_accessory(self, label: str) -> int:
        """Draw a button to the right of the next line, and return its width in pixels."""
        width = CHAR_WIDTH * len(label) + 24
        x = WIDTH - PADDING - width
        self._draw_box(x, self._y - 20, width, 'class="button"')
        self._draw_text(x + width // 2, self._y, escape(label), 'text-anchor="middle" font-size="14" font-weight="600"')
        return width

    def draw_footnote(self, text: str) -> None:
        """Draw wrapped text in small, muted type."""
        for piece in textwrap.wrap(text, CHARS_PER_LINE + 8):
            self._draw_text(self._left, self._y, escape(piece), 'class="quiet" font-size="12.5"')
            self._y += 18

    def draw_buttons(self, labels: Sequence[str], *, primary: str = "") -> None:
        """Draw a row of buttons. The one labelled `primary` is filled with colour."""
        x = self._left
        for label in labels:
            width = CHAR_WIDTH * len(label) + 26
            if x + width > WIDTH - PADDING:
                x = self._left
                self._y += LINE_HEIGHT + 14
            is_primary = label == primary
            self._draw_box(x, self._y - 20, width, 'fill="#00593c"' if is_primary else 'class="button"')
            fill = ' fill="#fff"' if is_primary else ""
            middle = x + width // 2
            attributes = f'text-anchor="middle" font-size="14" font-weight="600"{fill}'
            self._draw_text(middle, self._y, escape(label), attributes)
            x += width + 8
        self._y += LINE_HEIGHT + 14

    def draw_field(self, label: str, hint: str, value: str, *, is_select: bool = False) -> None:
        """Draw a form field with its label, value and hint. A select field gets a drop-down arrow."""
        self._draw_text(self._left, self._y, escape(label), TextStyle.BOLD)
        self._draw_box(self._left, self._y + 8, WIDTH - 2 * PADDING, 'class="button"')
        if value:
            self._draw_text(self._left + 12, self._y + 28, escape(value))
        if is_select:
            self._draw_text(WIDTH - 2 * PADDING, self._y + 28, "▾", 'class="quiet"')
        if hint:
            self._draw_text(self._left, self._y + 56, escape(hint), 'class="quiet" font-size="13"')
        self._y += 88 if hint else 68

    def draw_radio_buttons(self, label: str, options: Sequence[str], chosen: str) -> None:
        """Draw a labelled group of radio buttons."""
        self._draw_text(self._left, self._y, escape(label), TextStyle.BOLD)
        for option in options:
            self._y += LINE_HEIGHT + 4
            box = f'x="{self._left}" y="{self._y - 13}" width="16" height="16" rx="8"'
            style = 'fill="#1264a3"' if option == chosen else 'class="button"'
            self._parts.append(f"<rect {style} {box}/>")
            self._draw_text(self._left + 26, self._y, escape(option))
        self._y += LINE_HEIGHT + 12

    def render_svg(self) -> str:
        """Return the finished SVG, which follows the viewer's light or dark mode.

        Its title and full text are available to screen readers. Call this method only once.
        """
        description, y = "\n".join(extract_text_lines("".join(self._parts))), self._y
        size = f'width="{WIDTH}" height="{y}" viewBox="0 0 {WIDTH} {y}"'
        return (
            f'<svg xmlns="http://www.w3.org/2000/svg" {size} role="img">\n'
            f"<title>{escape(self._title)}</title>\n<desc>{escape(description)}</desc>\n"
            f"<style>{_render_css(self._theme.light)}\n"
            f"@media (prefers-color-scheme: dark) {{{_render_css(self._theme.dark)}}}</style>\n"
            f'<rect class="paper" x=".5" y=".5" width="{WIDTH - 1}" height="{y - 1}" rx="8"/>\n'
            f'<g font-family="{FONT}" font-size="15">\n' + "\n".join(self._parts) + "\n</g>\n</svg>\n"
        )

    def _draw_text(self, x: int, y: int, markup: str, attributes: str = "") -> None:
        suffix = f" {attributes}" if attributes else ""
        self._parts.append(f'<text x="{x}" y="{y}"{suffix}>{markup}</text>')

    def _draw_box(self, x: int, y: int, width: int, attributes: str) -> None:
        self._parts.append(f'<rect {attributes} x="{x}" y="{y}" width="{width}" height="30" rx="6"/>')


def _render_css(palette: Palette) -> str:
    stroke = f"stroke: {palette.border}"
    return (
        f"g {{fill: {palette.text}}} .quiet {{fill: {palette.muted_text}}}"
        f" .paper {{fill: {palette.background}; {stroke}}}"
        f" .button {{fill: {palette.button_background}; {stroke}}}"
        f" .tag {{fill: {palette.badge_background}}} .tagged {{fill: {palette.badge_text}}}"
    )


def write_pictures(pictures: Mapping[str, str]) -> None:
    """Write SVG pictures, keyed by file name, to `docs/pictures`."""
    for name, svg in pictures.items():
        (PICTURES_DIR / name).write_text(svg, encoding="utf-8")
        print(f"drawn: {name}")


def extract_text_lines(svg: str) -> list[str]:
    """Extract the lines of text from a picture, without their markup."""
    lines = re.findall(r"<text [^>]*>(.*?)</text>", svg)
    return [unescape(re.sub(r"<[^>]*>", "", line)) for line in lines]


def _wrap_spans(spans: Iterable[TextSpan], width: int) -> Iterator[str]:
    """Wrap styled spans into lines of SVG markup, each of at most `width` characters."""
    characters = [(style, character) for style, text in spans for character in text]
    plain = "".join(character for _, character in characters)
    bold_count = sum(style is TextStyle.BOLD for style, _ in characters)
    width -= min(bold_count, width) // 6  # Bold letters are wider.
    end = 0
    for piece in textwrap.wrap(plain, width) or [""]:
        start = plain.index(piece, end)
        end = start + len(piece)
        markup = ""
        for style, run in groupby(characters[start:end], key=lambda pair: pair[0]):
            text = escape("".join(character for _, character in run))
            markup += f"<tspan {style}>{text}</tspan>" if style else text
        yield markup
