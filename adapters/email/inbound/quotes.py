"""What the writer of an e-mail wrote, without what they quote. `quotequail` knows how mail programs begin a quote. For
languages that it lacks, we go by the shape of the lines."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from html.parser import HTMLParser
from itertools import takewhile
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
_ADDRESS: Final = re.compile(r"\w@\w")
_TIME: Final = re.compile(r"\d:\d\d")
_DATED: Final = re.compile(r"\d[ ,./-].{0,12}\b\d{4}\b|\d{4}[-/年]\d")
_WROTE: Final = re.compile(
    r"(?i)\b(?:wrote|writes|écrit|escribió|escreveu|schrieb|schreef|skrev|scritto|пишет|написал\w*|كتب\w*)\b|写道"
)
_HEADER: Final = re.compile(r"\*?[^\W\d]{1,20}(?: [^\W\d]{1,10})?\s?[:：]")
_DEVICE: Final = re.compile(
    r"(?i)(?:sent (?:from|with|via|using)|get(?= outlook)|envoyé|enviado|von meinem|gesendet|inviato"
    r"|verstuurd|verzonden|skickat|отправлено|أ\W?رسل|发自)"
    r".{0,25}(?:phone|ipad|android|galaxy|outlook|mobile|(?-i:Mail\b)).{0,80}"
)
"""The line that a phone adds. It need not be in the language of its owner's group."""
_SIGNED: Final = re.compile(r"\A\s*-----BEGIN PGP SIGNED MESSAGE-----\s+(?:Hash: .*\n)*")
_BREAKS: Final = frozenset("address blockquote br dd div dt h1 h2 h3 h4 h5 h6 hr li p pre table tr".split())
_HIDDEN: Final = frozenset(("head", "script", "style", "title"))


def own_words(text: str, us: str) -> str:
    """Without what is quoted, the lines that introduce it, and the signature. Each paragraph is one line. `us`: the
    address from which our e-mails come."""
    lines, own = [*_unquoted(_SIGNED.sub("", text))], list[str]()
    for number, line in enumerate(lines):
        below = [each for each in lines[number + 1 : number + 6] if each.strip()]
        if line.lstrip().startswith(">"):
            _drop_attribution(own)
        elif (_RULE.match(line) and any(map(str.strip, own))) or _are_headers([line, *below[:2]]):
            break
        elif us.casefold() in line.casefold() and not any(each.startswith(">") for each in below[:2]):
            break  # It names us, and what we wrote follows without any sign.
        elif not _DEVICE.fullmatch(line.strip()):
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
    """ "On Monday, Convenor wrote:" is not theirs, also where it was broken into two or three lines. "But not this:"
    is."""
    while own and not own[-1].strip():
        own.pop()
    if own and own[-1].rstrip().endswith((":", "：")):
        paragraph = [own[-1], *takewhile(_goes_on, reversed(own[-3:-1]))]
        ends = [" ".join(paragraph[:length]) for length in range(1, len(paragraph) + 1)]
        # The fewest lines that say who wrote, and when.
        lengths = (
            length
            for signs in ((_ADDRESS, _DATED), (_WROTE, _DATED), (_ADDRESS,), (_WROTE,), (_DATED, _TIME))
            for length, end in enumerate(ends, 1)
            if all(sign.search(end) for sign in signs)
        )
        del own[len(own) - next(lengths, 0) :]
    own.append("")


def _goes_on(line: str) -> bool:
    return bool(line.strip()) and not line.rstrip().endswith((".", "!", "?", "。"))


def _are_headers(lines: Sequence[str]) -> bool:
    """Whether these three are "From", "Sent" and "To" in some language: the sender's address, or a time below it."""
    if len(lines) < 3 or not all(map(_HEADER.match, lines)):
        return False
    return "@" in lines[0] or _TIME.search(lines[1]) is not None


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
