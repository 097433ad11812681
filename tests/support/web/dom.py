"""Parsed HTML, so that no test depends on how a template is indented or in which order it writes attributes."""

from dataclasses import dataclass
from typing import override

from selectolax.lexbor import LexborHTMLParser, LexborNode

_INLINE_TAGS = frozenset({"a", "bdi", "code", "span", "strong", "time"})
"""The elements that continue a word. All others are read with a space on each side."""


@dataclass(frozen=True, slots=True)
class Element:
    """An HTML element, whose descendants are found by CSS selector.

    Example:
        assert page.dom.get("a", text="Inbox")["href"] == "/inbox"
    """

    node: LexborNode

    @override
    def __repr__(self) -> str:
        """Show the element's HTML in a failed assertion."""
        return " ".join((self.node.html or "").split())

    def __getitem__(self, name: str) -> str:
        """Return the value of an attribute, or raise `KeyError`."""
        return self.node.attributes[name] or ""

    @property
    def text(self) -> str:
        """The text that a reader sees, with whitespace collapsed and without the initials of avatars.

        Badges and quotations get the markers of plain text, so that a test can tell them from user text.
        """
        return " ".join(_read_content(self.node).split())

    @property
    def value(self) -> str:
        """The value of a form control, with its whitespace intact."""
        return self.node.text() if self.node.tag == "textarea" else self.node.attrs.sget("value")

    @property
    def field_values(self) -> list[str]:
        """The values of the visible inputs and text areas inside the element."""
        return [field.value for field in self.select("input:not([type=hidden]), textarea")]

    @property
    def selected_values(self) -> list[str]:
        """The values of the ticked boxes and selected options inside the element."""
        return self.list_attributes("[checked], [selected]", "value")

    @property
    def hrefs(self) -> list[str]:
        """The targets of the links inside the element."""
        return self.list_attributes("[href]", "href")

    def select(self, selector: str, *, text: str | None = None) -> list[Element]:
        """Return the elements that match a selector and, if `text` is given, have exactly that text."""
        elements = map(Element, self.node.css(selector))
        return [element for element in elements if text is None or element.text == text]

    def get(self, selector: str, *, text: str | None = None) -> Element:
        """Return the first element that `select` finds, or fail the test."""
        __tracebackhide__ = True
        elements = self.select(selector, text=text)
        assert elements, f"no {selector!r} ({text=}) in: {self!r}"
        return elements[0]

    def list_texts(self, selector: str) -> list[str]:
        """Return the text of each element that matches a selector."""
        return [element.text for element in self.select(selector)]

    def list_attributes(self, selector: str, name: str) -> list[str]:
        """Return the value of an attribute for each element that matches a selector and has the attribute."""
        return [element[name] for element in self.select(selector) if name in element.node.attrs]

    def copy_without(self, selector: str) -> Element:
        """Return a copy of the element that lacks the descendants which match a selector."""
        copy = self.node.clone()
        for node in reversed(copy.css(selector)):  # Children go before their parents.
            node.remove()
        return Element(copy)


def parse_html(html: str) -> Element:
    """Parse a document or a fragment as a browser does, and return its `<html>` element."""
    root = LexborHTMLParser(html).root
    assert root is not None
    return Element(root)


def _read_content(node: LexborNode, *, is_quoted: bool = False) -> str:
    is_quoted = is_quoted or node.tag == "q"
    return "".join([_read_node(child, is_quoted=is_quoted) for child in node.iter(include_text=True)])


def _read_node(node: LexborNode, *, is_quoted: bool) -> str:
    if node.is_text_node:
        return node.text_content or ""
    if not node.is_element_node or node.tag == "head":
        return ""
    content = _read_content(node, is_quoted=is_quoted)
    match node.tag, node.attrs.sget("class").split():
        case "span", ["avatar", *_]:
            return ""
        case "mark", ["badge"]:
            return f"⟦{content}⟧"
        case "small", ["remark"]:
            return f"⟦{content.removeprefix('(').removesuffix(')')}⟧"
        case "br", _ if is_quoted:
            return " > "
    return content if node.tag in _INLINE_TAGS else f" {content} "
