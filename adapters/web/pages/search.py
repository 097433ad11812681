"""The search page."""

from adapters.web.pages import GROUP, Page

PAGES = (Page(GROUP + "/search", "group/search.html", {"results": "search"}, command="search"),)
