"""The page table. Each module of this package lists its pages in `PAGES` (see docs/development/web-pages.md)."""

import re
from collections.abc import Mapping
from dataclasses import field, replace
from functools import cache
from importlib import import_module
from importlib.metadata import entry_points
from pkgutil import iter_modules
from typing import Final

from bot.frozen import frozen

PAGE_ENTRY_POINT_GROUP: Final = "convenor.pages"
GROUP: Final = "/{group:group}"
"""The start of the path of a group's page."""


@frozen
class LiveCard:
    """A part of a page that can be fetched alone: a template without the layout, and only the queries that it needs."""

    template: str
    queries: Mapping[str, str]


@frozen
class Page:
    """A template, and the read models that it shows. They are read in one transaction.

    The page is not cached while a read model has a true `is_in_progress`.
    """

    path: str
    """A FastAPI path. `{poll:P}` matches a short id such as P-1, and `{period:period}` a year, quarter or month."""
    template: str
    queries: Mapping[str, str]
    """The `Query.path` for each variable of the template. If one is refused, the page is not found."""
    optional_queries: Mapping[str, str] = field(default_factory=dict)
    """Likewise, but the variable is None if the viewer may not read it, or if its feature is not installed."""
    fixed_filters: Mapping[str, str] = field(default_factory=dict)
    """Filters that apply to the page itself, but not to its files."""
    command: str = ""
    """The path of a read-only command. Its button leads here, unless it has further arguments."""
    csv_query: str = ""
    """The list behind its `.csv` address, if the page is private or its first query has no such file."""
    csv_source: str = ""
    """An optional variable that takes the place of the first one in the `.csv` file, unless it is None."""
    row_prefix: str = ""
    """The letter of the short ids that it shows as rows, such as "O". Creating such an entity leads here."""
    row_query: str = ""
    """The query for one such row, if it has no page of its own. A sheet shows its text."""
    form_source: str = ""
    """The variable whose `form` is an `Action` or None. Its generated form becomes the variable `embedded_form`."""
    live_cards: Mapping[str, LiveCard] = field(default_factory=dict)
    """The parts that app.js keeps up to date, by the id of their element."""

    def select_card(self, card_id: str) -> Page:
        """Return a page that consists of one live card, or the whole page if it has no such card."""
        card = self.live_cards.get(card_id)
        return replace(self, template=card.template, queries=card.queries, optional_queries={}) if card else self

    @property
    def entity_param(self) -> tuple[str, str] | None:
        """For an entity's own page, the name and the kind of its path parameter, such as `("poll", "P")`."""
        match = re.fullmatch(rf"{re.escape(GROUP)}/\{{(\w+):(\w+)\}}", self.path)
        return (match[1], match[2]) if match else None


def list_plugin_packages() -> list[str]:
    """List the packages in which plugins have their `PAGES` and their `templates` folder."""
    return sorted(entry.module for entry in entry_points(group=PAGE_ENTRY_POINT_GROUP))


@cache
def list_pages() -> tuple[Page, ...]:
    """List the pages of all modules in this package, followed by those of plugins."""
    names = [f"{__name__}.{module.name}" for module in iter_modules(__path__)]
    return tuple(page for name in (*names, *list_plugin_packages()) for page in import_module(name).PAGES)


def find_entity_page(short_id: str) -> tuple[Page, dict[str, str]] | None:
    """Return the page of the entity with a short id such as P-1, and the parameter of its path.

    The short id of a report is its period.
    """
    kind = "period" if short_id[:1].isdigit() else short_id[:1]
    for page in list_pages():
        if page.entity_param and page.entity_param[1] == kind:
            return page, {page.entity_param[0]: short_id}
    return None


def has_group_page(name: str) -> bool:
    """Return whether a page of a group, such as "reports", is installed."""
    return any(page.path == f"{GROUP}/{name}" for page in list_pages())
