"""Removal of quoted text and signatures from email replies.

`quotequail` recognises how email clients introduce a quotation. For languages that it lacks, heuristics on
the shape of the lines are used.
"""

import re
from collections.abc import Iterator, Sequence
from html.parser import HTMLParser
from itertools import takewhile
from typing import Final, override
from urllib.parse import unquote

import quotequail

MAX_REPLY_TEXT_LENGTH: Final = 4000
"""The number of characters of a reply to keep. It exceeds what can be posted, so that a cut text never is."""
_MAX_LINES: Final = 1000
_MIN_WRAPPED_LENGTH: Final = 60
"""Lines of at least this many characters are assumed to continue on the next line."""
_INVISIBLE_CHARACTERS: Final = re.compile(r"[\x00-\x08\x0e-\x1f\x7f-\x9f\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]")
_SEPARATOR: Final = re.compile(r"\s*[-_]{5,}|-- ?$")
"""Matches the line above a signature or above the original message."""
_ADDRESS: Final = re.compile(r"\w@\w")
_TIME: Final = re.compile(r"\d:\d\d")
_DATE: Final = re.compile(r"\d[ ,./-].{0,12}\b\d{4}\b|\d{4}[-/年]\d")
_WROTE: Final = re.compile(
    r"(?i)\b(?:wrote|writes|écrit|escribió|escreveu|schrieb|schreef|skrev|scritto|пишет|написал\w*|كتب\w*)\b|写道"
)
_HEADER: Final = re.compile(r"\*?[^\W\d]{1,20}(?: [^\W\d]{1,10})?\s?[:：]")
_DEVICE_SIGNATURE: Final = re.compile(
    r"(?i)(?:sent (?:from|with|via|using)|get(?= outlook)|envoyé|enviado|von meinem|gesendet|inviato"
    r"|verstuurd|verzonden|skickat|отправлено|أ\W?رسل|发自)"
    r".{0,25}(?:phone|ipad|android|galaxy|outlook|mobile|(?-i:Mail\b)).{0,80}"
)
"""Matches the line that a phone appends, which need not be in the group's language."""
_PERSONAL_LINK: Final = re.compile(r"/in/(?:[a-z2-7]{26}\b|WyJ?[\w-]{10}|\.eJ)")
"""The beginning of a short code, or of a signed token, which is a JSON list in base64 and may be compressed."""
_PGP_HEADER: Final = re.compile(r"\A\s*-----BEGIN PGP SIGNED MESSAGE-----\s+(?:Hash: .*\n)*")
_BLOCK_TAGS: Final = frozenset("address blockquote br dd div dt h1 h2 h3 h4 h5 h6 hr li p pre table tr".split())
_HIDDEN_TAGS: Final = frozenset(("head", "script", "style", "title"))


def extract_reply_text(text: str, own_address: str) -> str:
    """Return a reply's text without quotations, attribution lines and signature.

    Each paragraph becomes one line, and the result is cut to `MAX_REPLY_TEXT_LENGTH` characters.
    `own_address` is the address from which Convenor sends.
    """
    lines = [*_iter_unquoted_lines(_PGP_HEADER.sub("", text))]
    kept = list[str]()
    for number, line in enumerate(lines):
        below = [following for following in lines[number + 1 : number + 6] if following.strip()]
        if line.lstrip().startswith(">"):
            _drop_attribution(kept)
        elif (_SEPARATOR.match(line) and any(map(str.strip, kept))) or _is_header_block([line, *below[:2]]):
            break
        elif own_address.casefold() in line.casefold() and not any(
            following.startswith(">") for following in below[:2]
        ):
            break  # The line names Convenor's address, and the original follows without quote marks.
        elif not _DEVICE_SIGNATURE.fullmatch(line.strip()):
            kept.append(line)
    return _unwrap_lines([*map(_remove_personal_links, kept)])[:MAX_REPLY_TEXT_LENGTH]


def _remove_personal_links(line: str) -> str:
    """Remove the personal links of a quotation that was not recognised. As a vote's reason, others would read them."""
    return re.sub(r"\S+", lambda word: "…" if _PERSONAL_LINK.search(unquote(word[0])) else word[0], line)


def _iter_unquoted_lines(text: str) -> Iterator[str]:
    """Yield the lines outside the quotations that `quotequail` finds.

    A lone `>` replaces each quotation whose attribution line the library did not recognise.
    """
    lines = [
        line[:MAX_REPLY_TEXT_LENGTH]
        for line in _INVISIBLE_CHARACTERS.sub("", text).replace("\xa0", " ").splitlines()[:_MAX_LINES]
    ]
    # quotequail would treat "On one condition" as the first half of a "wrote:" line directly below it.
    rest = "\n".join(f"\n{line}" if line.endswith(":") and quotequail.unwrap(line) else line for line in lines)
    while parts := quotequail.unwrap(rest):
        yield from parts.get("text_top", "").splitlines()
        yield ">" if parts["type"] == "quote" else ""
        rest = parts.get("text_bottom", "")
    yield from rest.splitlines()


def _drop_attribution(kept: list[str]) -> None:
    """Remove a trailing attribution such as "On Monday, Convenor wrote:", which may span three lines.

    Other lines that end in a colon, such as "But not this:", are kept.
    """
    while kept and not kept[-1].strip():
        kept.pop()
    if kept and kept[-1].rstrip().endswith((":", "：")):
        paragraph = [kept[-1], *takewhile(_is_continued, reversed(kept[-3:-1]))]
        candidates = [" ".join(paragraph[:length]) for length in range(1, len(paragraph) + 1)]
        # Remove the fewest lines that say who wrote and when.
        lengths = (
            length
            for patterns in ((_ADDRESS, _DATE), (_WROTE, _DATE), (_ADDRESS,), (_WROTE,), (_DATE, _TIME))
            for length, candidate in enumerate(candidates, 1)
            if all(pattern.search(candidate) for pattern in patterns)
        )
        del kept[len(kept) - next(lengths, 0) :]
    kept.append("")


def _is_continued(line: str) -> bool:
    return bool(line.strip()) and not line.rstrip().endswith((".", "!", "?", "。"))


def _is_header_block(lines: Sequence[str]) -> bool:
    """Return whether three lines look like quoted "From", "Sent" and "To" headers in any language."""
    if len(lines) < 3 or not all(map(_HEADER.match, lines)):
        return False
    return "@" in lines[0] or _TIME.search(lines[1]) is not None


def _unwrap_lines(lines: Sequence[str]) -> str:
    paragraphs: list[str] = []
    is_continued = False
    for line in lines:
        if is_continued and line.strip():
            paragraphs[-1] += f" {line.strip()}"
        else:
            paragraphs.append(line.strip())
        is_continued = bool(line.strip()) and (len(line) >= _MIN_WRAPPED_LENGTH or line.endswith(" "))
    return "\n".join(filter(None, paragraphs))


class _TextExtractor(HTMLParser):
    def __init__(self) -> None:
        super().__init__()
        self.lines: list[str] = [""]
        self._quote_depth = 0
        self._hidden_depth = 0

    @override
    def handle_starttag(self, tag: str, attrs: object) -> None:
        self._quote_depth += tag == "blockquote"
        self._hidden_depth += tag in _HIDDEN_TAGS
        if tag in _BLOCK_TAGS:
            self.lines.append("")

    @override
    def handle_endtag(self, tag: str) -> None:
        self._quote_depth = max(self._quote_depth - (tag == "blockquote"), 0)
        self._hidden_depth = max(self._hidden_depth - (tag in _HIDDEN_TAGS), 0)
        if tag in _BLOCK_TAGS and tag != "br":
            self.lines.append("")

    @override
    def handle_data(self, data: str) -> None:
        if self._hidden_depth or not (self.lines[-1] or data.strip()):
            return
        self.lines[-1] = (self.lines[-1] or ("> " if self._quote_depth else "")) + re.sub(r"\s+", " ", data)


def convert_html_to_text(html: str) -> str:
    """Convert an HTML email to plain text, with `>` before quoted lines."""
    extractor = _TextExtractor()
    extractor.feed(html)
    return "\n".join(line.strip() for line in extractor.lines)
