"""The stylesheet, the script and the other files that are the same for everyone."""

from collections.abc import Mapping
from typing import Final

import fastapi

from adapters.common.http import get_path
from adapters.web.routing import create_page_router
from adapters.web.views.layout import ICON_SVG, SCRIPT, STYLESHEET

router = create_page_router()


_IMMUTABLE_HEADERS: Final = {"Cache-Control": "public, max-age=31536000, immutable"}
_PERSONAL_PATHS: Final = ("/in", "/inbox", "/account", "/do")
# A rule is a prefix (RFC 9309, section 2.2.2), so a bare `/in` would also hide a group at `/internet-governance`.
_ROBOTS: Final = "User-agent: *\n" + "".join(f"Disallow: {path}{end}\n" for path in _PERSONAL_PATHS for end in "$?/")
_STATIC_FILES: Final[Mapping[str, tuple[bytes, str, Mapping[str, str]]]] = {
    "/static/app.css": (STYLESHEET, "text/css", _IMMUTABLE_HEADERS),
    "/static/app.js": (SCRIPT, "text/javascript", _IMMUTABLE_HEADERS),
    "/icon.svg": (ICON_SVG, "image/svg+xml", _IMMUTABLE_HEADERS),
    "/robots.txt": (_ROBOTS.encode(), "text/plain", {}),
}


@router.get("/static/app.css")
@router.get("/static/app.js")
@router.get("/icon.svg")
@router.get("/robots.txt")
async def serve_static_file(http_request: fastapi.Request) -> fastapi.Response:
    """Serve a file from memory."""
    content, media_type, headers = _STATIC_FILES[get_path(http_request)]
    return fastapi.Response(content, 200, headers, media_type)
