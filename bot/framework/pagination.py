"""Pagination of replies that are too long for one message.

Only the request is stored, in a draft. The read-only command is executed again for each page.
"""

from collections.abc import Sized
from typing import Final

from bot.blocks import Button
from bot.contracts.interactions import Request
from bot.errors import not_found_error
from bot.i18n import Text

SHOW_MORE_PATH: Final = "more"
"""The path of the buttons that show another page."""


def get_requested_page(request: Request) -> int:
    """Return the page number on a pagination button, counted from 1, or 1 for any other request."""
    page = request.arguments.get("page", "") if request.path == SHOW_MORE_PATH else ""
    return max(int(page), 1) if page.isdecimal() and len(page) < 4 else 1


def require_page_exists(page: int, rows: Sized) -> None:
    """Refuse a page beyond the end of a list, which would look like an empty list.

    Args:
        page: The page number, counted from 1.
        rows: The rows on that page.

    Raises:
        CommandError: The page is empty, and is not the first.
    """
    if page > 1 and not rows:
        raise not_found_error(Text("There is no page {page}.", page=page))


def make_pagination_buttons(draft_key: str, page: int, page_count: int) -> tuple[Button, ...]:
    """Make the buttons for the previous and the next page, where those exist.

    Args:
        draft_key: The key of the draft that holds the request.
        page: The current page, counted from 1.
    """
    buttons = []
    if page > 1:
        buttons.append(_make_page_button(Text("Back"), draft_key, page - 1))
    if page < page_count:
        label = Text("Show more ({page} of {pages})", page=page + 1, pages=page_count)
        buttons.append(_make_page_button(label, draft_key, page + 1))
    return tuple(buttons)


def _make_page_button(label: Text, draft_key: str, page: int) -> Button:
    return Button(label, SHOW_MORE_PATH, (("draft", draft_key), ("page", str(page))))
