"""What the writer of an e-mail wrote, without what they quote. `quotequail` knows how mail programs begin a quote. For
languages that it lacks, we go by the shape of the lines."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from html.parser import HTMLParser
from typing import Final

import quotequail

LONGEST: Final = 2000
"""Characters of a text that are read."""
_LINES: Final = 1000
"""Lines that are looked at."""
_WRAPPED: Final = 60
"""Characters of a line that goes on in the next one."""
_UNSEEN: Final = re.compile(r"[\x00-\x08\x0e-\x1f\x7f-\x9f\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]")
_RULE: Final = re.compile(r"\s*[-_]{5,}|-- ?$")
"""Above a signature, or above what was answered."""
_DATED: Final = re.compile(r"\d[:.]\d\d|\b\d{4}(?!\d)|\w@\w")
"""In a line that says who wrote something, and when."""
_HEADER: Final = re.compile(r"\*?\w{1,20}(?: \w{1,10})?\s?[:：]")
_BREAKS: Final = frozenset("address blockquote br dd div dt h1 h2 h3 h4 h5 h6 hr li p pre table tr".split())
_HIDDEN: Final = frozenset(("head", "script", "style", "title"))


def own_words(text: str, us: str) -> str:
    """Without what is quoted, the lines that introduce it, and the signature. Each paragraph is one line. `us`: the
    address from which our e-mails come."""
    lines, own = [*_unquoted(text)], list[str]()
    for number, line in enumerate(lines):
        below = [each for each in lines[number + 1 : number + 6] if each.strip()]
        if line.lstrip().startswith(">"):
            _drop_attribution(own)
        elif (_RULE.match(line) and any(map(str.strip, own))) or _are_headers([line, *below[:2]]):
            break
        elif us.casefold() in line.casefold() and not any(each.startswith(">") for each in below[:2]):
            break  # It names us, and what we wrote follows without any sign.
        else:
            own.append(line)
    return _unwrapped(own)[:LONGEST]


def _unquoted(text: str) -> Iterator[str]:
    """The lines above, between and below the quotes that the library finds. A lone `>` stands for a quote whose
    introduction it does not know."""
    lines = [line[:LONGEST] for line in _UNSEEN.sub("", text).replace("\xa0", " ").splitlines()[:_LINES]]
    # The library would take "On one condition" for the first half of a "wrote:" line right below it.
    rest = "\n".join(
        f"\n{line}" if line.endswith(":") and quotequail.unwrap(line) else line for line in lines
    )
    while parts := quotequail.unwrap(rest):
        yield from parts.get("text_top", "").splitlines()
        yield ">" if parts["type"] == "quote" else ""
        rest = parts.get("text_bottom", "")
    yield from rest.splitlines()


def _drop_attribution(own: list[str]) -> None:
    """ "On Monday, Convenor wrote:" is not theirs, also where it was broken into two or three lines."""
    while own and not own[-1].strip():
        own.pop()
    if own and own[-1].rstrip().endswith((":", "：")):
        own.pop()
        for _ in range(2):
            if own and _DATED.search(own[-1]) and not own[-1].rstrip().endswith((".", "!", "?", "。")):
                own.pop()
    own.append("")


def _are_headers(lines: Sequence[str]) -> bool:
    """Whether these three are "From", "Sent" and "To" in some language: the sender's address, or a time below it."""
    if len(lines) < 3 or not all(map(_HEADER.match, lines)):
        return False
    return "@" in lines[0] or re.search(r"\d:\d\d", lines[1]) is not None


def _unwrapped(lines: Sequence[str]) -> str:
    whole: list[str] = []
    goes_on = False
    for line in lines:
        if goes_on and line.strip():
            whole[-1] += f" {line.strip()}"
        else:
            whole.append(line.strip())
        goes_on = bool(line.strip()) and (len(line) >= _WRAPPED or line.endswith(" "))
    return "\n".join(filter(None, whole))


class _Page(HTMLParser):
    def __init__(self) -> None:
        super().__init__()
        self.lines: list[str] = [""]
        self._quoted = self._hidden = 0

    def handle_starttag(self, tag: str, attrs: object) -> None:
        self._quoted += tag == "blockquote"
        self._hidden += tag in _HIDDEN
        if tag in _BREAKS:
            self.lines.append("")

    def handle_endtag(self, tag: str) -> None:
        self._quoted = max(self._quoted - (tag == "blockquote"), 0)
        self._hidden = max(self._hidden - (tag in _HIDDEN), 0)
        if tag in _BREAKS and tag != "br":
            self.lines.append("")

    def handle_data(self, data: str) -> None:
        if self._hidden or not (self.lines[-1] or data.strip()):
            return
        self.lines[-1] = (self.lines[-1] or ("> " if self._quoted else "")) + re.sub(r"\s+", " ", data)


def html_as_text(html: str) -> str:
    """An e-mail that is a page, as a mail program would write it in plain text."""
    page = _Page()
    page.feed(html)
    return "\n".join(line.strip() for line in page.lines)
