"""What the routers of all pages share: path convertors, error pages, redirects and the visitor's language."""

import logging
import re
from collections.abc import Callable, Coroutine, Mapping
from datetime import timedelta
from hashlib import sha256
from string import ascii_uppercase
from typing import Any, Final, override
from urllib.parse import quote, unquote, urlencode

from fastapi import APIRouter, HTTPException, Request, Response
from fastapi.routing import APIRoute
from starlette.convertors import StringConvertor, register_url_convertor
from starlette.requests import cookie_parser

from adapters.common.errors import log_error_with_reference
from adapters.common.http import get_path, get_query, is_multipart
from adapters.web.http.client_limits import ClientLimitError
from adapters.web.views.layout import FILE_TOO_LARGE, FORM_TOO_LARGE, PageLayout
from bot.contracts.interactions import UserLocale
from bot.dates.timezones import find_timezone
from bot.i18n import Text
from bot.i18n.languages import find_supported_language
from bot.ports.store import UnavailableError

log = logging.getLogger(__name__)

LANGUAGE_COOKIE: Final = "language"
_MAX_TIMEZONE_LENGTH: Final = 50
LOCAL_PATH: Final = re.compile(r"/(?![/\\])[!-~]*")
"""Matches a path on this server."""
_EXCLUDED_RETURN_PATH: Final = re.compile(r"^/(?:in|inbox)(?:[/#]|$)|/\.|\\")
"""Matches the default page, the sign-in pages, and paths that a browser might resolve to them."""
_MAX_RETURN_PATH_LENGTH: Final = 1000
"""The path must fit into a cookie."""
_FORM_TOKEN: Final = re.compile(rb'<input type="hidden" name="once" value="[^"]*">')
GROUP_PATTERN: Final = r"(?:[a-z0-9-]{2,40}|~[0-9]{1,9})"
PERIOD_PATTERN: Final = r"2[0-9]{3}(?:-q[1-4]|-[01][0-9])?"
SHORT_ID_NUMBER_PATTERN: Final = r"[1-9][0-9]{0,8}"


class _PatternConvertor(StringConvertor):
    def __init__(self, pattern: str) -> None:
        vars(self)["regex"] = pattern  # Starlette declares it as a class variable.


register_url_convertor("group", _PatternConvertor(GROUP_PATTERN))
register_url_convertor("any", _PatternConvertor(r"[\s\S]*"))  # Unlike "path", it matches line breaks.
register_url_convertor("period", _PatternConvertor(PERIOD_PATTERN))
for _letter in ascii_uppercase:
    register_url_convertor(_letter, _PatternConvertor(f"{_letter}-{SHORT_ID_NUMBER_PATTERN}"))


class PageError(Exception):
    """The error that ends a request early, with a redirect or a page that explains why."""

    def __init__(self, response: Response) -> None:
        self.response = response


class _PageRoute(APIRoute):
    @override
    def get_route_handler(self) -> Callable[[Request], Coroutine[Any, Any, Response]]:
        handler = super().get_route_handler()

        async def handle(request: Request) -> Response:
            try:
                return await handler(request)
            except PageError as error:
                return error.response
            except ClientLimitError:
                return _render_limit_error(request.state.site.layout, negotiate_locale(request.headers))
            except HTTPException:
                raise
            except Exception as error:  # noqa: BLE001 - it is logged, and must end only this request
                layout = request.state.site.layout if hasattr(request.state, "site") else PageLayout()
                return _render_error(layout, negotiate_locale(request.headers), error)

        return handle


def create_page_router() -> APIRouter:
    """Create a router whose routes answer errors with a page."""
    return APIRouter(route_class=_PageRoute, include_in_schema=False)


def _render_limit_error(layout: PageLayout, locale: UserLocale) -> Response:
    page = layout.render_message(
        locale, Text("There have been too many requests"), Text("Try again in a minute."), status=429
    )
    return with_retry_after(page, timedelta(minutes=1))


def render_form_too_large(request: Request) -> Response:
    """Render the refusal of a form that was not read. With its script, a page says the same without sending it."""
    reason = FILE_TOO_LARGE if is_multipart(request) else FORM_TOO_LARGE
    return PageLayout().render_message(
        negotiate_locale(request.headers), Text("This form is too large"), reason, status=413
    )


def _render_error(layout: PageLayout, locale: UserLocale, error: Exception) -> Response:
    if isinstance(error, UnavailableError):
        log.error("store unavailable: %s", error, extra={"action": "store_unavailable"})
        title = Text("Convenor is temporarily unavailable")
        return layout.render_message(locale, title, Text("Try again in a minute."), status=503)
    reference = log_error_with_reference(log, "internal error in a page", "fault", error)
    advice = Text("If the error continues, give the operator this reference: {reference}", reference=reference)
    return layout.render_message(locale, Text("An unexpected error occurred"), advice, status=500)


def make_redirect(path: str, status: int = 303, headers: Mapping[str, str] | None = None) -> Response:
    """Build a redirect to a path on this site. External URLs are not allowed."""
    assert LOCAL_PATH.fullmatch(path), path
    return Response(status_code=status, headers={"Location": path, **(headers or {})})


def get_return_path(request: Request) -> str:
    """Return the path and query of the page to open after signing in, or "" for the inbox.

    The sign-in pages pass it on as `next`. Any other page returns to itself. It is always on this site.
    """
    path = get_path(request)
    if path == "/in" or path.startswith("/in/"):
        target = get_query(request).get("next", "")
    elif request.method == "POST":
        return ""
    else:
        target = f"{quote(path)}?{urlencode(get_query(request))}".removesuffix("?")
    if len(target) > _MAX_RETURN_PATH_LENGTH or not LOCAL_PATH.fullmatch(target):
        return ""
    return "" if _EXCLUDED_RETURN_PATH.search(unquote(target.partition("?")[0])) else target


def with_status(response: Response, status: int) -> Response:
    """Set the status of a response, and return it."""
    response.status_code = status
    return response


def with_retry_after(response: Response, delay: timedelta) -> Response:
    """Turn a response into the refusal of a request that exceeds a limit, and return it."""
    response.headers["Retry-After"] = f"{delay.total_seconds():.0f}"
    return with_status(response, 429)


def make_etag(response: Response) -> str:
    """Make a weak ETag. It ignores the form token, which is new in every response."""
    return f'W/"{sha256(_FORM_TOKEN.sub(b"", response.body)).hexdigest()[:20]}"'


def make_conditional(request: Request, response: Response) -> Response:
    """Give a successful response an ETag, and replace it with a 304 if the client already has that version."""
    if response.status_code != 200:
        return response
    if "ETag" not in response.headers:
        response.headers["ETag"] = make_etag(response)
    if request.headers.get("if-none-match") != response.headers["ETag"]:
        return response
    headers = {name: value for name, value in response.headers.items() if not name.startswith("content-")}
    return Response(None, 304, headers)


def negotiate_locale(headers: Mapping[str, str]) -> UserLocale:
    """Return the locale for the visitor's language, or English if that is not supported."""
    return UserLocale(find_supported_language(parse_accept_language(headers)) or "en")


def parse_accept_language(headers: Mapping[str, str]) -> str:
    """Return the language that the visitor selected, or else the first one of Accept-Language, or ""."""
    selected = find_supported_language(cookie_parser(headers.get("cookie", "")).get(LANGUAGE_COOKIE, ""))
    return selected or headers.get("accept-language", "").partition(",")[0].partition(";")[0].strip()


def parse_timezone_cookie(headers: Mapping[str, str]) -> str:
    """Return the browser's time zone, which app.js puts in a cookie, or "" if it is missing or unknown."""
    name = cookie_parser(headers.get("cookie", "")).get("timezone", "")[:_MAX_TIMEZONE_LENGTH]
    return (name and find_timezone(name)) or ""
