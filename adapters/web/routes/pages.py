"""The routes of the page table, of a group's files, and of addresses that do not exist."""

import re
from collections.abc import Awaitable, Callable
from typing import Annotated, Final
from urllib.parse import parse_qsl

import fastapi
from fastapi import APIRouter, Depends

from adapters.common.http import get_body, get_path
from adapters.common.links.submitted_forms import is_same_origin
from adapters.web.pages import GROUP, Page, list_pages
from adapters.web.routing import (
    GROUP_PATTERN,
    LANGUAGE_COOKIE,
    LOCAL_PATH,
    PERIOD_PATTERN,
    SHORT_ID_NUMBER_PATTERN,
    create_page_router,
    make_redirect,
)
from adapters.web.services.page_requests import PageSession
from adapters.web.services.pages import PublicPages
from bot.i18n.languages import find_supported_language
from bot.ports.store import Transaction

_GROUP_URL: Final = re.compile(
    rf"/({GROUP_PATTERN})(?:/([A-Z]-{SHORT_ID_NUMBER_PATTERN}|[a-z]+|{PERIOD_PATTERN}))?(\.[a-z]+)?"
)
_LANGUAGE_COOKIE_SECONDS: Final = 365 * 24 * 3600


def create_router[T: Transaction](
    pages: PublicPages[T], find_reader: Callable[..., Awaitable[PageSession | None]]
) -> APIRouter:
    """Create the routes for the installed features. They match every path, so include them last.

    Args:
        find_reader: The dependency that returns the signed-in user, or None for the public.
    """
    router = create_page_router()
    type Reader = Annotated[PageSession | None, Depends(find_reader)]

    @router.post("/language")
    async def select_language(http_request: fastapi.Request) -> fastapi.Response:
        """Remember a visitor's language in a cookie, and return to the page."""
        fields = dict(parse_qsl(get_body(http_request)[:1000].decode(errors="replace")))
        target = fields.get("next", "")
        language = find_supported_language(fields.get("language", ""))
        if language is None or not is_same_origin(http_request.headers):
            return make_redirect("/")
        response = make_redirect(target if LOCAL_PATH.fullmatch(target) else "/")
        is_https = pages.url.startswith("https://")
        response.set_cookie(LANGUAGE_COOKIE, language, _LANGUAGE_COOKIE_SECONDS, secure=is_https, httponly=True)
        return response

    @router.get("/convenor")  # It would otherwise be taken for a group.
    async def show_about_page(http_request: fastapi.Request, reader: Reader) -> fastapi.Response:
        return await pages.serve(http_request, reader, pages.render_about_page)

    @router.get(GROUP + "/record.json")
    async def download_audit_log(http_request: fastapi.Request, reader: Reader) -> fastapi.Response:
        return await pages.serve(http_request, reader, pages.files.render_audit_log)

    @router.get(GROUP + ".{extension}")
    async def download_group_file(http_request: fastapi.Request, reader: Reader, extension: str) -> fastapi.Response:
        if extension not in ("ics", "atom", "json", "csv"):
            return await pages.serve_not_found(http_request, reader)
        return await pages.serve(
            http_request, reader, pages.files.render_calendar if extension == "ics" else pages.files.render_export
        )

    def add_page(page: Page, extension: str) -> None:
        suffix = f".{extension}" if extension else ""

        @router.get(page.path + suffix)
        async def show_page(http_request: fastapi.Request, reader: Reader) -> fastapi.Response:
            return await pages.serve_page(http_request, reader, page, extension)

    for page in list_pages():
        if page.csv_query:
            add_page(Page(page.path, page.template, {"rows": page.csv_query}), "csv")
        for extension in ("", *pages.list_file_extensions(page)):
            add_page(page, extension)

    @router.get("/{path:path}")
    @router.get(GROUP + "/{path:path}")
    async def show_not_found(http_request: fastapi.Request, reader: Reader) -> fastapi.Response:
        """Correct a mistyped address, or else show the 404 page."""
        path = get_path(http_request)
        if not _GROUP_URL.fullmatch(path) and _GROUP_URL.fullmatch(normalized := _normalize_path(path)):
            return make_redirect(normalized, 301)
        return await pages.serve_not_found(http_request, reader)

    return router


def _normalize_path(path: str) -> str:
    """Normalise letter case and trailing punctuation, so that `/Harmattan/p-3/` becomes `/harmattan/P-3`."""
    group, _, page_name = path.strip("/").rstrip(".,;:)").partition("/")
    page_name = page_name.upper() if page_name[1:2] == "-" else page_name.lower()
    return f"/{group.lower()}/{page_name}" if page_name else f"/{group.lower()}"
