"""The digest's page, with its schedule and its archive."""

from adapters.web.pages import GROUP, Page

DIGEST_PAGE = Page(
    GROUP + "/digest",
    "digests/detail.html",
    {"digest": "digest", "schedules": "digest/schedules", "issues": "digest/issues"},
    command="digest show",
)
PAGES = (DIGEST_PAGE,)
