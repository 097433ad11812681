"""The guides as web pages, with a sidebar and a search. They are in English, and work without the database."""

import asyncio
from collections.abc import Mapping
from functools import cache
from typing import Final

from fastapi import Request, Response

from adapters.common.http import get_path
from adapters.web.dependencies import SiteDep
from adapters.web.routing import create_page_router, make_redirect
from adapters.web.views import guides
from adapters.web.views.guides import HELP_URL_PATH, INDEX_URL_PATH
from adapters.web.views.layout import PageContext, PageLayout
from bot.contracts.interactions import UserLocale

SERVER_SETUP_GUIDE_URL_PATH: Final = f"{HELP_URL_PATH}/how-to/server"
API_GUIDE_URL_PATH: Final = f"{HELP_URL_PATH}/reference/api"
HANDOVER_GUIDE_URL_PATH: Final = f"{HELP_URL_PATH}/how-to/handover"
_MAX_QUERY_LENGTH: Final = 100
_CACHE_HEADERS: Final = {"Cache-Control": "public, max-age=600"}
_ASSET_HEADERS: Final = {
    **_CACHE_HEADERS,
    "Content-Security-Policy": "default-src 'none'; style-src 'unsafe-inline'; sandbox",
}
_render_cached_guide = cache(guides.render_guide)


router = create_page_router()


def _render_page(layout: PageLayout, template: str, path: str, context: Mapping[str, object]) -> Response:
    sidebar = {"guide_contents": guides.get_table_of_contents(), "guide_path": path}
    headers = None if layout.demo else _CACHE_HEADERS
    return layout.render(template, PageContext(UserLocale()), {**context, **sidebar}, headers=headers)


@router.get(f"{HELP_URL_PATH}/search")
async def show_search_results(site: SiteDep, q: str = "") -> Response:
    """Search the guides."""
    query = q[:_MAX_QUERY_LENGTH].strip()
    results = await asyncio.to_thread(guides.search_guides, query)  # It may have to build the index.
    return _render_page(site.layout, "site/guide_search.html", "", {"query": query, "results": results})


@router.get(HELP_URL_PATH)
@router.get(HELP_URL_PATH + "/{path:path}")
async def show_guide(site: SiteDep, request: Request) -> Response:
    """Serve a guide or one of its assets. Unknown paths redirect to the index."""
    path = get_path(request)
    files = guides.index_files()
    if (file := files.get(path)) is None:
        candidates = (path.removesuffix(".md"), INDEX_URL_PATH)
        return make_redirect(next((candidate for candidate in candidates if candidate in files), "/"))
    if file.suffix != ".md":
        return Response(file.read_bytes(), 200, _ASSET_HEADERS, guides.ASSET_CONTENT_TYPES[file.suffix])
    context = {
        "title": guides.get_title(path),
        "body": _render_cached_guide(path),
        "is_standalone": False,
    }
    return _render_page(site.layout, "site/guide.html", path, context)
