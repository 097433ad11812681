"""Group pages and feeds: the page table, and caching of public responses."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import replace
from functools import partial
from typing import Final, Generic
from urllib.parse import urlencode

import fastapi

from adapters.common.html.renderer import (
    EMPTY_HTML,
    Html,
    HtmlRenderer,
    get_title_from_blocks,
    render_hidden_inputs,
)
from adapters.common.http import get_address_key, get_path, get_query
from adapters.web.pages import GROUP, Page, find_entity_page
from adapters.web.routing import (
    get_return_path,
    make_conditional,
    make_etag,
    make_redirect,
    negotiate_locale,
    parse_accept_language,
    parse_timezone_cookie,
)
from adapters.web.views import feeds
from adapters.web.views.command_labels import CommandLabelResolver
from adapters.web.views.layout import (
    PageContext,
    PageLayout,
    make_site_links_absolute,
)
from adapters.web.views.link_buttons import ButtonUrlResolver
from bot.addresses import GROUP_ID_LINK_PREFIX, WEB_PLATFORM, AccountRef, ChannelRef
from bot.blocks import Button
from bot.engine.dispatcher import Engine
from bot.engine.queries import load_viewer, run_queries
from bot.engine.user_queue import PerUserQueue
from bot.errors import CommandError, ErrorCode
from bot.framework.buttons import format_sign_in_label
from bot.framework.permissions import find_readable_calendar
from bot.framework.resources import InvalidFiltersError
from bot.frozen import frozen
from bot.i18n import Text
from bot.i18n.catalog import find_supported_language
from bot.models.auth import AuthLevel
from bot.models.interactions import (
    PlatformInfo,
    Reply,
    Request,
    RequestSource,
    Response,
    SystemActor,
)
from bot.models.schemas import CursorPage, Listable, S, Schema, Viewer
from bot.ports import T

PAGE_CACHE_SECONDS: Final = 10.0
"""How long a public page is cached."""
MAX_CACHED_PAGES: Final = 2000
MAX_CACHED_BYTES: Final = 32 * 1024 * 1024
"""A visitor can have a large export cached once for every time zone and language."""
MAX_QUERY_VALUE_LENGTH: Final = 300
MAX_EXPORT_PAGES_PER_LIST: Final = 20
"""The number of pages of a list that a file includes. It then says where the list continues."""
_EXPORTED_LISTS: Final[tuple[tuple[str, Mapping[str, str]], ...]] = (
    ("decisions", {}),  # Before polls, so that a feed shows a decision instead of the end of its poll.
    ("polls", {}),
    *(("actions", {"state": state}) for state in ("open", "done", "cancelled")),
    ("meetings", {}),
    *(("requests", {"closed": closed}) for closed in ("no", "yes")),
)
"""The queries and filters that make up a group's export."""
_SERVER_ERROR_STATUS: Final = {ErrorCode.BUSY: 503, ErrorCode.INTERNAL_ERROR: 500}
CARD_PARAM: Final = "card"
"""The query parameter that selects one of a page's `live_cards` instead of the whole page."""
CALENDAR_TOKEN_PARAM: Final = "for"  # noqa: S105
"""The query parameter that authenticates a member's calendar client or feed reader."""


@frozen
class PageSession:
    """The identified user who requests a page."""

    account: AccountRef
    form_token: str = ""
    auth_level: AuthLevel = AuthLevel.LINK
    calendar_token: str = ""
    """The token for the user's calendar subscription."""
    toast: Html = EMPTY_HTML
    """The reply to the submission that led to this page."""


EmbeddedFormRenderer = Callable[[Request, PageContext], Awaitable[Html]]
"""A function that renders a request's form inside a group's page. The request names entities by short id."""


class PublicPages(Generic[T]):
    """The renderer of the page table's pages and files, for members and the public alike.

    Args:
        engine: Runs the commands that produce the pages.
        url: The site's public URL.
        cache_seconds: How long to cache pages for anonymous visitors.
        sends_email: Whether people can sign in by email.
        layout: The page layout.
        render_form: Renders the form that is embedded in an entity's page.
    """

    def __init__(
        self,
        engine: Engine[T],
        url: str,
        cache_seconds: float = PAGE_CACHE_SECONDS,
        *,
        sends_email: bool = False,
        layout: PageLayout | None = None,
        render_form: EmbeddedFormRenderer | None = None,
    ) -> None:
        self._engine = engine
        self.url = url
        self._cache_seconds = cache_seconds
        self._sends_email = sends_email
        self._layout = layout or PageLayout()
        self._render_form = render_form
        self._link_buttons = ButtonUrlResolver(engine)
        self._cache: dict[tuple[str, ...], tuple[float, fastapi.Response]] = {}
        self._cached_bytes = 0
        self._address_queue = PerUserQueue(pause_seconds=0)

    async def _serve(
        self,
        http_request: fastapi.Request,
        session: PageSession | None,
        query: Mapping[str, str],
        render: Callable[[], Awaitable[fastapi.Response]],
    ) -> fastapi.Response:
        """Render a page for its visitor. Anonymous visitors share a brief cache.

        Args:
            http_request: The request.
            session: The signed-in user, or None.
            query: The query parameters on which the page depends.
            render: Renders the page.
        """
        if session is not None or self._layout.demo:  # The demo's clock can jump, so nothing is cached.
            personal = await render()
            personal.headers["Cache-Control"] = "no-store"
            return make_conditional(http_request, personal)
        if http_request.path_params.get("group", "").startswith(GROUP_ID_LINK_PREFIX):
            # Only members are sent such links, so ask them to sign in.
            page = PageContext(negotiate_locale(http_request.headers), return_path=get_return_path(http_request))
            return make_redirect(page.make_sign_in_url())
        language = find_supported_language(parse_accept_language(http_request.headers)) or ""
        timezone = parse_timezone_cookie(http_request.headers)
        key = get_path(http_request), language, timezone, *map("=".join, sorted(query.items()))
        response = self._find_cached(key)
        if response is None:
            # The public has no account whose queue would stop one visitor from occupying every database reader.
            async with self._address_queue.acquire(get_address_key(http_request)):
                response = self._find_cached(key) or self._add_to_cache(key, await render())
        # Middleware changes the headers of a response in place, so each request gets a copy.
        return make_conditional(http_request, fastapi.Response(response.body, response.status_code, response.headers))

    def _find_cached(self, key: tuple[str, ...]) -> fastapi.Response | None:
        cached = self._cache.get(key)
        return cached[1] if cached and cached[0] > time.monotonic() else None

    def _add_to_cache(self, key: tuple[str, ...], response: fastapi.Response) -> fastapi.Response:
        if response.status_code >= 500:
            return response
        response.headers["Cache-Control"] = f"public, max-age={PAGE_CACHE_SECONDS:.0f}"
        response.headers["Vary"] = "Accept-Language, Cookie"
        response.headers["ETag"] = make_etag(response)
        if len(self._cache) >= MAX_CACHED_PAGES or self._cached_bytes >= MAX_CACHED_BYTES:
            self._cache.clear()
            self._cached_bytes = 0
        if response.status_code != 404:  # Its sign-in link repeats the whole query, which the key omits.
            self._cache[key] = time.monotonic() + self._cache_seconds, response
            self._cached_bytes += len(response.body)
        return response

    # Pages of the page table

    async def serve_page(
        self, http_request: fastapi.Request, session: PageSession | None, page: Page, extension: str = ""
    ) -> fastapi.Response:
        """Respond with a page of the page table, one of its files, or the live card that the query names."""
        given = get_query(http_request)
        if not extension:
            page = page.select_card(given.get(CARD_PARAM, ""))
        installed = self._engine.registry.queries
        queries = [installed[path] for path in {**page.queries, **page.optional_queries}.values() if path in installed]
        filters = [name for query in queries if query.filters for name in query.filters.model_fields]
        query = {name: given[name][:MAX_QUERY_VALUE_LENGTH] for name in filters if given.get(name)}
        render = partial(self._render_page, http_request, page, query, extension, session)
        return await self._serve(http_request, session, {**query, CARD_PARAM: page.template}, render)

    def list_file_extensions(self, page: Page) -> list[str]:
        """List the formats in which a page can be downloaded. Only pages that can be public have any."""
        query = self._engine.registry.queries[next(iter(page.queries.values()))]
        if not page.path.startswith(f"{GROUP}/") or not query.command.list_page_paths():
            return []
        return [*feeds.list_extensions(query.schema), *(["html"] if page.entity_param else [])]

    async def _render_page(
        self,
        http_request: fastapi.Request,
        page: Page,
        query: Mapping[str, str],
        extension: str,
        session: PageSession | None,
    ) -> fastapi.Response:
        address = http_request.path_params.get("group", "")
        paths = {**page.queries, **page.optional_queries}
        request = replace(
            self._make_request(http_request, session, address),
            arguments={**query, **http_request.path_params},
        )
        try:
            viewer, models = await run_queries(self._engine, request, [*paths.values()], page.optional_queries.values())
            main_path = next(iter(paths.values()))
            if extension == "csv" and isinstance(main := models[main_path], CursorPage):
                models[main_path] = await self._read_pages(request, main_path, main, MAX_EXPORT_PAGES_PER_LIST)
        except InvalidFiltersError as error:
            locale = negotiate_locale(http_request.headers)
            advice = Text("Go back, and change the filters.")
            return self._layout.render_message(locale, error.text, advice, status=400)
        except CommandError:
            return await self._render_not_found(http_request, address, session)
        if address and viewer.group and viewer.group.address != address:
            return _redirect_to_address(http_request, address, viewer.group.address)
        if extension == "html":
            page_context = _make_page_context(http_request, viewer, None)
            context = self._make_template_context(page, page_context, models) | {"is_standalone": True}
            html = bytes(self._layout.render(page.template, page_context, context).body).decode()
            filename = get_path(http_request).rpartition("/")[2]
            headers = {"Content-Disposition": f'attachment; filename="{filename}"'}
            return fastapi.Response(make_site_links_absolute(html, self.url), 200, headers, "text/html")
        if extension:
            continuations = self._list_continuation_urls(get_path(http_request), query, models[main_path])
            source = self._make_feed_source(http_request, viewer, continuations)
            named = {name: models[path] for name, path in paths.items()}
            if extension == "csv" and (table := named.get(page.csv_source)):
                named = {page.csv_source: table}
            return await asyncio.to_thread(feeds.render_page_file, extension, named, source)
        page_context = _make_page_context(http_request, viewer, session, query)
        context = self._make_template_context(page, page_context, models)
        await self._add_embedded_form(page, request, page_context, context)
        return self._layout.render(page.template, page_context, context)

    async def _add_embedded_form(
        self, page: Page, request: Request, page_context: PageContext, context: dict[str, object]
    ) -> None:
        action = getattr(context.get(page.form_source), "form", None)
        if self._render_form and action and page_context.path:
            form_request = replace(request, source=RequestSource.FORM, path=action.command, arguments=action.arguments)
            context["embedded_form"] = await self._render_form(form_request, page_context)

    def _make_template_context(
        self, page: Page, page_context: PageContext, models: Mapping[str, Schema | None]
    ) -> dict[str, object]:
        """Name the read models as the template does, and add what any page of the table can use."""
        group = page_context.viewer.group if page_context.viewer else None
        group_path = f"/{group.address}" if group and not page_context.is_restricted else ""
        renderer = self._make_renderer(page_context, group_path)
        return {
            **{name: models[path] for name, path in {**page.queries, **page.optional_queries}.items()},
            "site_url": self.url,
            "sign_in_label": format_sign_in_label(can_send_email=self._sends_email),
            "render_blocks": renderer.render_blocks,
            "embedded_form": EMPTY_HTML,
        }

    async def render_entity_page(
        self, request: Request, reply: Reply, page_context: PageContext, card_id: str = "", **extra: object
    ) -> fastapi.Response | None:
        """Render the page or a live card of the entity that a reply shows, at the address of a personal link.

        Returns:
            The page, or None if the entity has none in the page table, or the caller cannot read it there.
        """
        found = find_entity_page(reply.list_item.short_id) if reply.list_item and reply.group_slug else None
        if found is None:
            return None
        page, arguments = found
        request = replace(request, channel=ChannelRef(WEB_PLATFORM, "", reply.group_slug), arguments=arguments)
        return await self.render_page_elsewhere(page.select_card(card_id), request, page_context, **extra)

    async def render_page_elsewhere(
        self, page: Page, request: Request, page_context: PageContext, **extra: object
    ) -> fastapi.Response | None:
        """Render a page of the page table at another address, or return None if the caller cannot read it."""
        paths = [*{**page.queries, **page.optional_queries}.values()]
        try:
            viewer, models = await run_queries(self._engine, request, paths, page.optional_queries.values())
        except CommandError:
            return None
        page_context = replace(page_context, locale=viewer.locale, viewer=viewer)
        context = self._make_template_context(page, page_context, models) | extra
        await self._add_embedded_form(page, request, page_context, context)
        return self._layout.render(page.template, page_context, context)

    # Other pages

    async def serve_about_page(self, http_request: fastapi.Request, session: PageSession | None) -> fastapi.Response:
        """Respond with the page about Convenor."""

        async def render() -> fastapi.Response:
            page = PageContext(negotiate_locale(http_request.headers), path="/convenor")
            return self._layout.render("site/about.html", page)

        return await self._serve(http_request, session, {}, render)

    async def _respond_without_content(
        self, http_request: fastapi.Request, reply: Response, group: str, session: PageSession | None
    ) -> fastapi.Response:
        """Respond to a command that failed, or that was requested at a group's former address."""
        if isinstance(reply, Reply) and reply.error_code in _SERVER_ERROR_STATUS:
            status = _SERVER_ERROR_STATUS[reply.error_code]
            return self._layout.render_message(reply.locale, get_title_from_blocks(reply.blocks), status=status)
        if isinstance(reply, Reply) and reply.is_successful and reply.group_slug:
            return _redirect_to_address(http_request, group, reply.group_slug)
        return await self._render_not_found(http_request, group, session)

    def _make_request(self, http_request: fastapi.Request, session: PageSession | None, group: str) -> Request:
        actor = session.account if session else SystemActor.PUBLIC
        auth = session.auth_level if session else AuthLevel.LINK
        info = PlatformInfo(
            locale=parse_accept_language(http_request.headers),
            timezone=parse_timezone_cookie(http_request.headers),
            auth_level=auth,
        )
        channel = (
            ChannelRef.for_private_conversation(session.account)
            if session and not group
            else ChannelRef(WEB_PLATFORM, "", group)
        )
        return Request("", actor, channel, RequestSource.PAGE, platform_info=info)

    def _make_renderer(self, page: PageContext, group_path: str) -> HtmlRenderer:
        def get_button_url(button: Button) -> str:
            if not page.path:  # A visitor who arrived by link has no session, and must submit every button.
                return ""
            return self._link_buttons.get_list_page_url(button, group_path) or (
                self._link_buttons.get_command_url(button) if page.form_token else ""
            )

        return HtmlRenderer(
            locale=page.locale,
            group_url_path=group_path,
            hidden_inputs=render_hidden_inputs(once=page.form_token) if page.form_token else EMPTY_HTML,
            get_button_url=get_button_url,
            resolve_command=CommandLabelResolver(self._engine).resolve,
        )

    # Errors

    async def serve_not_found(self, http_request: fastapi.Request, session: PageSession | None) -> fastapi.Response:
        """Respond with the 404 page."""
        render = partial(self._render_not_found, http_request, http_request.path_params.get("group", ""), session)
        return await self._serve(http_request, session, {}, render)

    async def _render_not_found(
        self, http_request: fastapi.Request, group: str = "", session: PageSession | None = None
    ) -> fastapi.Response:
        """Render a 404 page that reveals nothing about a group that the visitor may not read."""
        viewer = await load_viewer(self._engine, self._make_request(http_request, session, group)) if group else None
        page = PageContext(negotiate_locale(http_request.headers))
        if viewer is not None and viewer.group is not None:
            page = PageContext(viewer.locale, viewer)
        page = replace(page, return_path=get_return_path(http_request))
        if session and session.toast:  # The command has removed the page on which it was started.
            page = replace(page, form_token=session.form_token, toast=session.toast)
        context = {
            "sign_in_label": format_sign_in_label(can_send_email=self._sends_email),
            "needs_sign_in": bool(group) and session is None,
        }
        return self._layout.render("site/not_found.html", page, context, status=404)

    # Files

    async def serve_audit_log(
        self, http_request: fastapi.Request, session: PageSession | None, group: str
    ) -> fastapi.Response:
        """Respond with a group's audit log, as JSON."""

        async def render() -> fastapi.Response:
            request = self._make_request(http_request, session, group)
            reply = await self._engine.handle(replace(request, path="audit verify", arguments={"file": "yes"}))
            if isinstance(reply, Reply) and reply.attachment and reply.group_slug == group:
                return fastapi.Response(reply.attachment.text, media_type=feeds.JSON_CONTENT_TYPE)
            return await self._respond_without_content(http_request, reply, group, session)

        return await self._serve(http_request, session, {}, render)

    async def serve_group_file(
        self, http_request: fastapi.Request, session: PageSession | None, group: str, extension: str
    ) -> fastapi.Response:
        """Respond with a group's calendar, feed or export."""

        async def render() -> fastapi.Response:
            request = self._make_request(http_request, session, group)
            if extension == "ics":
                return await self._serve_calendar(http_request, request)
            if extension in ("atom", "json", "csv"):
                return await self._serve_export(http_request, request, group, extension)
            return await self._render_not_found(http_request, group, session)

        return await self._serve(http_request, session, {}, render)

    async def _read_pages(self, request: Request, path: str, first: CursorPage[S], max_pages: int) -> CursorPage[S]:
        """Extend a list's first page with those that follow, up to `max_pages` in total."""
        items = [*first.items]
        cursor = first.next_cursor
        for _page in range(max_pages - 1):
            if cursor is None:
                break
            arguments = {**request.arguments, "cursor": cursor}
            _, models = await run_queries(self._engine, replace(request, arguments=arguments), [path])
            following = models[path]
            assert isinstance(following, CursorPage)
            items += following.items
            cursor = following.next_cursor
        return first.model_copy(update={"items": items, "next_cursor": cursor})

    async def _serve_calendar(self, http_request: fastapi.Request, request: Request) -> fastapi.Response:
        calendar = await self._engine.store.read(
            lambda tx: find_readable_calendar(self._engine.make_context(tx, request, {}))
        )
        if calendar is None:
            return await self._render_not_found(http_request)
        group, events = calendar

        def render() -> bytes:
            # Imported late: it is slow to load and rarely needed.
            from bot.rendering.icalendar import render_calendar

            return render_calendar(events, group.name, group.locale, f"{self.url}/{group.address}")

        # A whole calendar is slow to render, so use a thread and keep serving other requests.
        return fastapi.Response(await asyncio.to_thread(render), media_type="text/calendar; charset=utf-8")

    async def _serve_export(
        self, http_request: fastapi.Request, request: Request, address: str, extension: str
    ) -> fastapi.Response:
        """Export a group's lists as one file, up to the page limit. A feed has the first page of each."""
        lists: dict[str, list[Listable]] = {}
        continuations: list[str] = []
        try:
            viewer, _ = await run_queries(self._engine, request, [])
            for path, filters in _EXPORTED_LISTS:
                if path not in self._engine.registry.queries:
                    continue
                filtered = replace(request, arguments=filters)
                first = (await run_queries(self._engine, filtered, [path]))[1][path]
                assert isinstance(first, CursorPage)
                max_pages = 1 if extension == "atom" else MAX_EXPORT_PAGES_PER_LIST
                pages = await self._read_pages(filtered, path, first, max_pages)
                lists.setdefault(path, []).extend(pages.items)
                continuations += self._list_continuation_urls(f"/{address}/{path}.{extension}", filters, pages)
        except CommandError:
            return await self._render_not_found(http_request)
        if viewer.group and viewer.group.address != address:
            return _redirect_to_address(http_request, address, viewer.group.address)
        source = self._make_feed_source(http_request, viewer, continuations)
        return await asyncio.to_thread(feeds.render_group_file, extension, lists, source)

    def _list_continuation_urls(self, path: str, filters: Mapping[str, str], model: Schema | None) -> list[str]:
        """List the address of the file that continues a list, or nothing if the read model is complete."""
        if not isinstance(model, CursorPage) or model.next_cursor is None:
            return []
        return [f"{self.url}{path}?{urlencode({**filters, 'cursor': model.next_cursor})}"]

    def _make_feed_source(
        self, http_request: fastapi.Request, viewer: Viewer, continuations: list[str]
    ) -> feeds.FeedSource:
        assert viewer.group is not None, "the queries of a group were answered"
        group_path = f"/{viewer.group.address}"
        path = get_path(http_request).removeprefix(group_path).rpartition(".")[0]
        # A feed reader may replace its subscription with the feed's own link, so a member's keeps the token.
        token = get_query(http_request).get(CALENDAR_TOKEN_PARAM) if viewer.is_member else None
        query = f"?{urlencode({CALENDAR_TOKEN_PARAM: token})}" if token else ""
        return feeds.FeedSource(
            viewer.group.name, self.url + group_path, path, viewer.locale, query, tuple(continuations)
        )


def _make_page_context(
    http_request: fastapi.Request,
    viewer: Viewer,
    session: PageSession | None,
    query: Mapping[str, str] | None = None,
) -> PageContext:
    page = PageContext(viewer.locale, viewer, get_path(http_request), query or {})
    return (
        replace(page, form_token=session.form_token, toast=session.toast, calendar_token=session.calendar_token)
        if session
        else page
    )


def _redirect_to_address(http_request: fastapi.Request, old: str, new: str) -> fastapi.Response:
    """Redirect from a group's former address, or from its id, to the same page at its current address."""
    path = get_path(http_request).replace(old, new, 1)
    query = urlencode(get_query(http_request))
    return make_redirect(f"{path}?{query}" if query else path, 301)
