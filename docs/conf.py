"""The Sphinx configuration of `make site`.

The same Markdown is read in the repository and on Convenor's own pages, so it contains no directives. They are added
here.
"""

import os
import posixpath
import re

from sphinx.application import Sphinx

project = "Convenor"
root_doc = "README"
extensions = ["myst_parser"]
myst_heading_anchors = 4
myst_enable_extensions = ["attrs_inline"]
highlight_language = "text"
html_theme = "furo"
html_title = project
html_static_path = ["_static"]
html_css_files = ["site.css"]
html_copy_source = False
html_show_copyright = False

_REPOSITORY_URL = os.environ.get("REPOSITORY_URL")
_LISTED_PAGE = re.compile(r"^- \[(.+?)\]\((\w[^)]+)\.md\)", re.MULTILINE)
_PARENT_LINK = re.compile(r"\[([^\]]+)\]\((\.\./[^)]+)\)")
_TABLE_OF_CONTENTS = re.compile(r"^On this page:\n\n(?:- .+\n)+", re.MULTILINE)
_PICTURE = re.compile(
    r'<picture>\s*<source [^>]*srcset="(.+?)">\s*<img src="(.+?)"[^>]* alt="(.+?)"[^>]*>\s*</picture>'
)
_CONVERSATION_FENCE = re.compile(r"```play$", re.MULTILINE)


def setup(app: Sphinx) -> None:
    """Register the conversion of the pages."""
    app.connect("source-read", convert_page)


def convert_page(app: Sphinx, name: str, source: list[str]) -> None:
    """Convert a page from plain Markdown to MyST, in place."""
    text = _TABLE_OF_CONTENTS.sub("", source[0])  # The theme has its own.
    text = _PARENT_LINK.sub(lambda link: _resolve_link(link, name), text)
    text = _PICTURE.sub(r"![\3](\2){.only-light}![\3](\1){.only-dark}", text)
    text = _CONVERSATION_FENCE.sub("```text", text)
    if name == root_doc:
        text += "".join(map(_make_navigation, text.split("\n## ")[1:]))
    source[0] = text


def _resolve_link(link: re.Match[str], page: str) -> str:
    """Point a link that leaves `docs/` at the repository. If its address is unknown, keep only the text."""
    target = posixpath.normpath(posixpath.join("docs", posixpath.dirname(page), link[2]))
    if target.startswith("docs/"):
        return link[0]
    return f"[{link[1]}]({_REPOSITORY_URL}/blob/HEAD/{target})" if _REPOSITORY_URL else link[1]


def _make_navigation(section: str) -> str:
    """Turn a section of the first page into a section of the sidebar."""
    heading, _, body = section.partition("\n")
    entries = "\n".join(f"{title} <{path}>" for title, path in _LISTED_PAGE.findall(body))
    return f"\n```{{toctree}}\n:hidden:\n:caption: {heading}\n{entries}\n```\n"
