"""The routes that lead to the API, its description and its reference page."""

import asyncio
import json
from functools import cached_property
from importlib.resources import files
from typing import Final

from fastapi import FastAPI, Request, Response
from fastapi.responses import FileResponse
from starlette.routing import Route
from starlette.types import Receive, Scope, Send

from adapters.common.http import get_path
from adapters.web.api.application import describe_api, get_api_app
from adapters.web.api.service import ApiService
from adapters.web.routing import create_page_router
from adapters.web.views.guides import DOCS_DIR
from adapters.web.views.layout import STATIC_DIR
from bot.framework.registry import Registry
from bot.ports.store import Transaction

REFERENCE_PATH: Final = "/api/docs"
_BUILT_IN_DESCRIPTION_FILE: Final = DOCS_DIR / "reference" / "openapi.json"
_SWAGGER_DIR: Final = files("fastapi_swagger") / "resources"
_REFERENCE_FILES: Final = {
    REFERENCE_PATH: STATIC_DIR / "api-reference.html",
    f"{REFERENCE_PATH}/start.js": STATIC_DIR / "api-reference.js",
    f"{REFERENCE_PATH}/swagger-ui-bundle.js": _SWAGGER_DIR / "swagger-ui-bundle.js",
    f"{REFERENCE_PATH}/swagger-ui.css": _SWAGGER_DIR / "swagger-ui.css",
}
_REFERENCE_HEADERS: Final = {
    "Content-Security-Policy": "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
    " img-src 'self' data:; form-action 'none'; frame-ancestors 'none'; base-uri 'none'",
    "Cache-Control": "public, max-age=600",
}


class Api[T: Transaction]:
    """The entry to the API, and the `router` that serves it.

    Generating the routes takes about a second, so it happens on first use, in a thread.

    Args:
        registry: The features, which declare the operations.
        service: Runs the operations.
        has_plugins: Whether plugins add features. Without them, the description that `make docs` wrote is served.
    """

    def __init__(self, registry: Registry[T], service: ApiService[T], *, has_plugins: bool) -> None:
        self._registry = registry
        self._service = service
        self._has_plugins = has_plugins
        self._app: FastAPI | None = None
        self._lock = asyncio.Lock()
        self.router = create_page_router()
        self.router.get("/openapi.json")(self._show_description)
        for path in _REFERENCE_FILES:
            self.router.get(path)(_serve_reference_file)
        self.router.routes.append(Route("/api/{path:any}", self))

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass a request to the generated application."""
        if self._app is None:
            async with self._lock:
                self._app = await asyncio.to_thread(get_api_app, self._registry)
        state = {**scope["state"], "api_service": self._service}
        await self._app({**scope, "path_params": {}, "state": state}, receive, send)

    @cached_property
    def _description(self) -> str:
        return json.dumps(describe_api(self._registry))

    async def _show_description(self) -> Response:
        if not self._has_plugins:
            return FileResponse(_BUILT_IN_DESCRIPTION_FILE, headers={"Cache-Control": "no-cache"})
        async with self._lock:
            description = await asyncio.to_thread(lambda: self._description)
        return Response(description, media_type="application/json")


async def _serve_reference_file(request: Request) -> Response:
    return FileResponse(str(_REFERENCE_FILES[get_path(request)]), headers=_REFERENCE_HEADERS)
