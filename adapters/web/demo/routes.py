"""The demo's controls: the bar, the tour and the panel that the layout adds to every page.

The demo has one visitor, so its clock, tour and panel are shared by all browser windows.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextvars import ContextVar
from dataclasses import replace
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Annotated, Any, Final
from urllib.parse import parse_qsl, quote, urlencode

import fastapi
from fastapi import APIRouter, Depends, HTTPException
from fastapi.responses import HTMLResponse

from adapters.common.html.renderer import Html, HtmlRenderer, render_hidden_inputs
from adapters.common.http import get_body, get_path, get_query
from adapters.common.links.claims import SessionClaims
from adapters.common.links.sessions import SessionCookies, is_same_origin
from adapters.common.links.signing import LinkSigner
from adapters.console.simulation import advance_clock
from adapters.console.users import ConsoleUsers, make_console_account
from adapters.web.demo.chat import DemoChat
from adapters.web.demo.history import CHANNEL, COORDINATOR, FULL_NAMES, GROUP_ADDRESS, make_web_account
from adapters.web.demo.mailbox import DemoMailbox, StoredEmail
from adapters.web.demo.tour import GROUP_PATH, TOUR_POLL, TOUR_POLL_PATH, TOUR_STEPS, TourStep
from adapters.web.http.server import SECURITY_HEADERS
from adapters.web.routes.guides import API_GUIDE_URL_PATH, SERVER_SETUP_GUIDE_URL_PATH
from adapters.web.routing import LOCAL_PATH, create_page_router, make_redirect, parse_timezone_cookie
from adapters.web.views.forms import add_form_errors, parse_submission, render_html_form
from adapters.web.views.layout import PageLayout
from adapters.web.views.link_buttons import ButtonUrlResolver
from bot.addresses import ChannelRef, MessageRef
from bot.blocks import to_chat_blocks
from bot.engine.platform import PlatformServices
from bot.engine.queries import run_queries
from bot.framework.buttons import EDIT_DRAFT_PATH
from bot.frozen import frozen
from bot.jobs.scheduler import Scheduler
from bot.models.interactions import Form, Reply, Request, RequestSource, Response, UserLocale
from bot.models.members import MemberAccess
from bot.rendering.plain_text import list_numbered_buttons, render_plain_reply
from bot.rendering.role_labels import format_role
from bot.system import VirtualClock

MAX_CHAT_MESSAGES: Final = 15
_CHAT_PATH: Final = "/demo/chat"
_MAX_LOOKAHEAD: Final = timedelta(days=31)
"""How far "Next event" moves the clock at most."""
_TIME_PER_REQUEST: Final = timedelta(milliseconds=100)
"""Rate limits and signing out would never expire on a clock that stands still."""
_EMAIL_HEADERS: Final = {
    "Cache-Control": "no-store",
    "Content-Security-Policy": SECURITY_HEADERS["Content-Security-Policy"].replace(
        "style-src 'self'", "style-src 'unsafe-inline'"
    ),
}

_visit: ContextVar[tuple[str, str]] = ContextVar("demo_visit", default=("", GROUP_PATH))
"""The current request's user name, which is empty for the public, and the page to return to."""


class PanelTab(StrEnum):
    """A tab of the panel beside the page."""

    CHAT = "chat"
    EMAIL = "email"
    API = "api"


@frozen
class ChatEntry:
    """A message in the panel."""

    posted_at: datetime
    html: Html
    is_private: bool
    typed_line: str = ""
    """The command to which this is the reply."""


@frozen
class _Exchange:
    """A member's action in the chat, and the response that only they can see."""

    at: datetime
    line: str
    response: Response


async def _read_form(http_request: fastapi.Request) -> Sequence[tuple[str, str]]:
    return parse_qsl(get_body(http_request).decode(errors="replace"), keep_blank_values=True)


FormFields = Annotated[Sequence[tuple[str, str]], Depends(_read_form)]


class DemoPages:
    """The state and routes of the demo. Templates receive it as `layout.demo`."""

    tour_steps: Final[Sequence[TourStep]] = TOUR_STEPS
    server_guide_path: Final = SERVER_SETUP_GUIDE_URL_PATH
    api_guide_path: Final = API_GUIDE_URL_PATH
    group_address: Final = GROUP_ADDRESS
    full_names: Final[Mapping[str, str]] = FULL_NAMES
    api_token_owner: Final = FULL_NAMES[COORDINATOR]

    def __init__(
        self,
        services: PlatformServices[Any],
        scheduler: Scheduler[Any],
        clock: VirtualClock,
        links: LinkSigner,
        chat: DemoChat,
        mailbox: DemoMailbox[Any],
    ) -> None:
        self.layout = PageLayout(demo=self)
        self.clock = clock
        self.url = links.url
        self.tab = PanelTab.CHAT
        self.tour_position = 0
        """The index of the current step. After the last one, the tour is complete."""
        self.is_vote_requested = False
        """Whether the visitor has tried to leave a step without the vote that it waits for."""
        self.api_token = ""
        self.memberships: Mapping[str, MemberAccess | None] = {}
        self._engine = services.engine
        self._scheduler = scheduler
        self._chat = chat
        self._mailbox = mailbox
        self._sessions = SessionCookies(links, services.engine.store, services.vault, clock)
        self._users = ConsoleUsers(full_names=FULL_NAMES)
        self._link_buttons = ButtonUrlResolver(services.engine)
        self._last_exchanges: dict[str, _Exchange] = {}
        self._lock = asyncio.Lock()

    async def create_api_token(self) -> None:
        """Create the token that the API tab shows, with the command that members use."""
        reply = await self._engine.handle(
            self._make_command_request(COORDINATOR, '/token add "Demo" scope:write days:365')
        )
        assert isinstance(reply, Reply), "the command is complete"
        words = render_plain_reply(reply, reply.locale).split()
        now = self.clock.now()
        self.api_token = await self._engine.store.read(
            lambda tx: next(word for word in words if tx.find_token_grant(word, now))
        )

    def create_router(self, site: APIRouter, reset: Callable[[], Awaitable[None]]) -> APIRouter:
        """Add the demo's routes to those of the site, for an application with `is_localhost_only`."""

        async def reset_demo() -> fastapi.Response:
            await reset()
            return make_redirect("/")

        controls = create_page_router()
        controls.get("/")(self._start_visit)
        controls.get("/demo/emails/{key}")(self._show_email)
        for path, handler in (
            ("/demo/user", self._switch_user),
            ("/demo/clock", self._move_clock),
            ("/demo/tour", self._start_tour_step),
            ("/demo/tab", self._select_tab),
            (_CHAT_PATH, self._send_to_chat),
        ):
            controls.post(path)(handler)
        controls.post("/demo/reset")(reset_demo)
        router = APIRouter(dependencies=[Depends(self._prepare_request)])
        router.include_router(controls, dependencies=[Depends(_reject_cross_site_submissions)])
        router.include_router(site)
        return router

    async def _prepare_request(self, http_request: fastapi.Request) -> None:
        """Deliver pending messages, and load what the bar and the panel show."""
        path = get_path(http_request)
        if path.endswith((".css", ".js", ".svg", ".webp")):
            return
        async with self._lock:
            await advance_clock(self.clock, self._scheduler, _TIME_PER_REQUEST)
        session = await self._sessions.find_session(http_request.headers)
        names = (name for name in FULL_NAMES if session and session.account == make_web_account(name))
        query = urlencode({name: value for name, value in get_query(http_request).items() if name != "flash"})
        can_return = http_request.method == "GET" and not path.startswith("/in/")
        _visit.set((next(names, ""), f"{quote(path)}?{query}".rstrip("?") if can_return else GROUP_PATH))
        self.memberships = await self._engine.store.read(self._load_memberships)
        self.is_vote_requested = self.is_vote_requested and await self._is_vote_missing()

    async def _is_vote_missing(self) -> bool:
        """Return whether the tour's current step waits for a vote that can still be cast."""
        if self.tour_position == len(TOUR_STEPS) or not TOUR_STEPS[self.tour_position].waits_for_vote:
            return False
        request = self._make_command_request(TOUR_STEPS[self.tour_position].user_name, "")
        path = "polls/{poll}"
        _, models = await run_queries(self._engine, replace(request, arguments={"poll": TOUR_POLL}), [path], [path])
        poll: Any = models[path]  # An adapter cannot import a feature's read model.
        return poll is not None and poll.ballot_paper is not None and poll.own_vote.ballot is None

    def _load_memberships(self, tx: Any) -> dict[str, MemberAccess | None]:
        return {
            name: self._engine.make_context(tx, self._make_command_request(name, ""), {}).membership_or_none
            for name in FULL_NAMES
        }

    def _make_command_request(self, name: str, line: str) -> Request:
        return self._users.make_command_request(name, line, CHANNEL)

    # Values for the templates

    @property
    def user_name(self) -> str:
        """The member whom the visitor acts as, or "" for the public."""
        return _visit.get()[0]

    @property
    def return_path(self) -> str:
        """The page that is shown again after a control has been used."""
        return _visit.get()[1]

    @property
    def emails(self) -> list[StoredEmail]:
        """The latest emails to all members, newest first."""
        return list(reversed(self._mailbox.emails))

    format_role = staticmethod(format_role)

    def list_chat_entries(self, locale: UserLocale) -> list[ChatEntry]:
        """Render the latest messages that the current member can see, oldest first."""
        direct = ChannelRef.for_private_conversation(make_console_account(self.user_name))
        messages = [
            message
            for message in self._chat.messages.values()
            if message.blocks and message.ref.channel in (CHANNEL, direct)
        ]
        entries = [
            ChatEntry(
                message.posted_at,
                self._make_renderer(locale, card=str(message.ref)).render_blocks(to_chat_blocks(message.blocks)),
                message.ref.channel.is_private,
            )
            for message in messages[-MAX_CHAT_MESSAGES:]
        ]
        renderer = self._make_renderer(locale)
        if exchange := self._last_exchanges.get(self.user_name):
            html = (
                render_html_form(exchange.response, renderer, 2, _CHAT_PATH)
                if isinstance(exchange.response, Form)
                else renderer.render_blocks(to_chat_blocks(exchange.response.blocks))
            )
            entries.append(ChatEntry(exchange.at, html, is_private=True, typed_line=exchange.line))
        return sorted(entries, key=lambda entry: entry.posted_at)

    def _make_renderer(self, locale: UserLocale, **hidden: str) -> HtmlRenderer:
        return HtmlRenderer(
            locale=replace(locale, now=self.clock.now()),
            group_url_path=GROUP_PATH,
            form_url=_CHAT_PATH,
            hidden_inputs=render_hidden_inputs(next=self.return_path, **hidden),
            is_navigation_button=self._link_buttons.is_navigation_button,
        )

    # Handlers

    async def _start_visit(self) -> fastapi.Response:
        return self._redirect_as(self.user_name or COORDINATOR, GROUP_PATH)

    async def _show_email(self, key: str) -> fastapi.Response:
        email = next((email for email in self._mailbox.emails if email.key == key), None)
        return HTMLResponse(email.html, headers=_EMAIL_HEADERS) if email else make_redirect(GROUP_PATH)

    async def _switch_user(self, fields: FormFields) -> fastapi.Response:
        return self._redirect_as(dict(fields).get("user", ""), _get_next_path(fields))

    async def _select_tab(self, fields: FormFields) -> fastapi.Response:
        self.tab = next((tab for tab in PanelTab if tab == dict(fields).get("tab")), PanelTab.CHAT)
        return make_redirect(f"{_get_next_path(fields)}#panel")

    async def _move_clock(self, fields: FormFields) -> fastapi.Response:
        async with self._lock:
            if dict(fields).get("to") == "event":
                await self._advance_to_next_post()
            else:
                await advance_clock(self.clock, self._scheduler, timedelta(days=1))
        return self._redirect_as(self.user_name, _get_next_path(fields))  # This renews the session.

    async def _advance_to_next_post(self) -> None:
        """Run scheduled jobs until one of them posts in the channel."""
        limit = self.clock.now() + _MAX_LOOKAHEAD
        known = set(self._chat.messages)
        while (due_at := await self._scheduler.find_next_due_time()) is not None and due_at <= limit:
            await advance_clock(self.clock, self._scheduler, due_at - self.clock.now())
            if any(not ref.channel.is_private for ref in self._chat.messages.keys() - known):
                return

    async def _start_tour_step(self, fields: FormFields) -> fastapi.Response:
        self.is_vote_requested = await self._is_vote_missing()
        if self.is_vote_requested:
            return self._redirect_as(TOUR_STEPS[self.tour_position].user_name, TOUR_POLL_PATH)
        positions = {str(position): position for position in range(len(TOUR_STEPS))}
        self.tour_position = positions.get(dict(fields).get("step", ""), len(TOUR_STEPS))
        if self.tour_position == len(TOUR_STEPS):
            return make_redirect(_get_next_path(fields))
        step = TOUR_STEPS[self.tour_position]
        self.tab = PanelTab.CHAT
        async with self._lock:
            await advance_clock(self.clock, self._scheduler, max(step.starts_at - self.clock.now(), timedelta(0)))
        return self._redirect_as(step.user_name, step.path)

    async def _send_to_chat(self, http_request: fastapi.Request, fields: FormFields) -> fastapi.Response:
        """Execute a typed command, a button click or a form submission as the current member."""
        if name := self.user_name:
            try:
                request = self._parse_chat_request(name, fields)
            except ValueError:
                return fastapi.Response("No page of the demo sends this form.", 400)
            # The page shows the chat's times in the browser's zone, so the chat reports that zone, as Slack would.
            timezone = parse_timezone_cookie(http_request.headers)
            request = replace(request, platform_info=replace(request.platform_info, timezone=timezone))
            response = await self._reopen_form(name, await self._engine.handle(request), request.channel)
            await self._scheduler.run_until_idle()
            self._last_exchanges[name] = _Exchange(self.clock.now(), request.line, response)
        return make_redirect(f"{_get_next_path(fields)}#panel")

    def _parse_chat_request(self, name: str, fields: Sequence[tuple[str, str]]) -> Request:
        """Build the request that a chat platform would send. Raise ValueError if the fields are malformed."""
        values = dict(fields)
        blank = self._make_command_request(name, values.get("line", ""))
        if blank.line:
            return blank
        card = MessageRef.parse(values["card"]) if values.get("card") else None
        channel = card.channel if card else blank.channel
        request = parse_submission(fields, replace(blank, source=RequestSource.CLICK, channel=channel))
        info = self._users.make_platform_info(name, channel, " ".join(request.arguments.values()))
        return replace(request, platform_info=info)

    async def _reopen_form(self, name: str, response: Response, channel: ChannelRef) -> Response:
        """Turn a reply with field errors into the form, with its values and errors."""
        if isinstance(response, Reply) and response.field_errors:
            for button in list_numbered_buttons(response.blocks):
                if button.path == EDIT_DRAFT_PATH:
                    form = await self._engine.handle(self._users.make_click_request(name, button, channel))
                    if isinstance(form, Form):
                        return add_form_errors(form, response.field_errors)
        return response

    def _redirect_as(self, name: str, path: str) -> fastapi.Response:
        """Sign in as a member, or sign out for any other name, and redirect."""
        if name not in FULL_NAMES:
            return make_redirect(path, headers={"Set-Cookie": self._sessions.make_sign_out_headers()["Set-Cookie"]})
        claims = SessionClaims(make_web_account(name).user, is_verified_sign_in=True)
        return make_redirect(path, headers=self._sessions.make_sign_in_headers(claims))


def _get_next_path(fields: Sequence[tuple[str, str]]) -> str:
    path = dict(fields).get("next", "")
    return path if LOCAL_PATH.fullmatch(path) else GROUP_PATH


async def _reject_cross_site_submissions(http_request: fastapi.Request) -> None:
    if http_request.method == "POST" and not is_same_origin(http_request.headers):
        raise HTTPException(403, "Only pages of the demo can do this.")
