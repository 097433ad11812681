"""Pagination of replies that are too long for one message.

Only the request is stored, in a draft. The read-only command is executed again for each page.
"""

from __future__ import annotations

from typing import Final

from bot.blocks import Button
from bot.i18n import Text
from bot.models.interactions import Request

MORE: Final = "more"
"""The path of the buttons that show another page."""


def wanted_page(request: Request) -> int:
    """Return the page number on a pagination button, counted from 1, or 1 for any other request."""
    page = request.given.get("page", "") if request.path == MORE else ""
    return max(int(page), 1) if page.isdecimal() and len(page) < 4 else 1


def page_buttons(draft: str, page: int, pages: int) -> tuple[Button, ...]:
    """Make the buttons for the previous and the next page, where those exist.

    Args:
        draft_key: The key of the draft that holds the request.
        page: The current page, counted from 1.
        page_count: The number of pages.
    """
    buttons = []
    if page > 1:
        buttons.append(_to_page(Text("Back"), draft, page - 1))
    if page < pages:
        label = Text("Show more ({page} of {pages})", page=page + 1, pages=pages)
        buttons.append(_to_page(label, draft, page + 1))
    return tuple(buttons)


def _to_page(label: Text, draft: str, page: int) -> Button:
    return Button(label, MORE, (("draft", draft), ("page", str(page))))
