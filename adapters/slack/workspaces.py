"""The workspaces that installed us, and a client for each."""

from __future__ import annotations

import asyncio
import logging
import os
import time
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Any

from aiohttp import ClientSession, ClientTimeout, TraceConfig
from slack_sdk.errors import SlackClientError
from slack_sdk.http_retry.async_handler import AsyncRetryHandler
from slack_sdk.http_retry.builtin_async_handlers import AsyncConnectionErrorRetryHandler
from slack_sdk.web.async_client import AsyncWebClient
from slack_sdk.web.async_slack_response import AsyncSlackResponse

from adapters.common.clock_skew import hear_dates
from adapters.slack.errors import API_ERRORS, UNSURE, get_error_code, retry_after
from adapters.slack.markup import SITES
from bot.frozen import frozen
from bot.ports import Clock, UnavailableError

OFFICIAL = "https://slack.com/api/"
PATIENCE = 20.0
"""Seconds for one call of the Web API."""
AT_START = 10.0
"""Seconds for checking a token."""
_BELIEVED = 30.0
"""Seconds until Slack is asked again whether it accepts our token."""
quiet = logging.getLogger("convenor.slack.library")
"""For the libraries. They would log what people typed, so it logs nothing."""
quiet.setLevel(logging.CRITICAL + 1)
quiet.propagate = False
quiet.addHandler(logging.NullHandler())


@frozen
class Installation:
    """Our installation in a workspace, or in an organisation with all its workspaces. `user` is the bot as
    people mention it. `since`: when it was installed. Times are Unix seconds."""

    team: str
    """The id of the workspace or organisation."""
    token: str
    user: str = ""
    bot: str = ""
    name: str = ""
    since: int = 0
    refresh: str = ""
    """The refresh token, if tokens expire."""
    expires: int = 0
    """When the token ends; 0: never."""
    scopes: str = ""
    """What the workspace allows us, with commas. Empty: we did not ask."""


Find = Callable[[str], Awaitable[Installation | None]]
"""Finds an installation by the id of the workspace, the organisation, or our bot there. None: not
installed."""


class NotInstalledError(Exception):
    """There is no token for this workspace."""


class _Client(AsyncWebClient):
    async def api_call(self, api_method: str, **given: Any) -> AsyncSlackResponse:
        try:
            return await super().api_call(api_method, **given)
        except AttributeError as unread:
            # The library expects JSON. A proxy may answer with something else.
            raise SlackClientError("not an answer of Slack") from unread


class Workspaces:
    """`token`: of the only workspace. `find`: for several workspaces."""

    def __init__(
        self, api_url: str | None, token: str | None, find: Find | None = None, clock: Clock | None = None
    ) -> None:
        """`clock` hears what time it is at Slack."""
        self.api_url = f"{api_url}/" if api_url else OFFICIAL
        self._clock = clock
        self._token = token
        self.find = find
        self._only: Installation | None = None
        self._session: ClientSession | None = None
        self._refused = ""
        self._asked_again = 0.0

    @property
    def session(self) -> ClientSession:
        """Shared by all calls, which is three times as fast."""
        if self._session is None:
            # Slack's library would use a proxy even for this machine.
            traces = [hear_dates(TraceConfig(), self._clock)] if self._clock is not None else []
            self._session = ClientSession(
                timeout=ClientTimeout(total=PATIENCE), trust_env=False, trace_configs=traces
            )
        return self._session

    async def open(self) -> None:
        """Checks the token of the only workspace. Raises UnavailableError."""
        if self._token is not None:
            self._only = await self.who_is(self._token)

    async def close(self) -> None:
        if self._session is not None:
            await self._session.close()
            self._session = None

    async def trouble(self) -> str:
        """Why Slack does not accept the token of the only workspace. Empty: all is well."""
        if self._token is not None and self._asked_again <= time.monotonic():
            try:
                self._only = await self.who_is(self._token)  # We may be allowed more now.
                self._refused = ""
            except UnavailableError as refused:
                self._refused = str(refused)
            self._asked_again = time.monotonic() + _BELIEVED
        return self._refused

    def client_of(self, token: str | None, *, retry: bool = False, workspace: str = "") -> AsyncWebClient:
        """`retry`: try again after a broken connection, if that does no harm. `workspace`: which one of an
        organisation."""
        handlers: list[AsyncRetryHandler] = [AsyncConnectionErrorRetryHandler()] if retry else []
        return _Client(
            token=token,
            base_url=self.api_url,
            session=self.session,
            retry_handlers=handlers,
            logger=quiet,
            timeout=int(PATIENCE),
            team_id=workspace or None,
        )

    async def who_is(self, token: str) -> Installation:
        """Where a bot token is installed. Raises UnavailableError with what an operator can do."""
        try:
            async with asyncio.timeout(AT_START):
                answer = await self.client_of(token, retry=True).auth_test()
        except API_ERRORS as fault:
            raise _unfit("SLACK_BOT_TOKEN", fault) from fault
        whole = answer.get("is_enterprise_install")
        team = str(answer.get("enterprise_id" if whole else "team_id") or "")
        if url := str(answer.get("url") or ""):
            SITES[team] = url
        return Installation(
            team=team,
            token=token,
            user=str(answer.get("user_id") or ""),
            bot=str(answer.get("bot_id") or ""),
            name=str(answer.get("team") or ""),
            scopes=str(answer.headers.get("x-oauth-scopes") or "").replace(" ", ""),
        )

    async def check_app_token(self, token: str) -> None:
        """Checks the app-level token. Raises UnavailableError."""
        try:
            async with asyncio.timeout(AT_START):
                await self.client_of(None, retry=True).apps_connections_open(app_token=token)
        except API_ERRORS as fault:
            raise _unfit("SLACK_APP_TOKEN", fault) from fault

    async def installed(self, team: str) -> Installation | None:
        """Raises UnavailableError."""
        if self._only is not None and (self.find is None or team == self._only.team):
            # There is only one workspace. In shared channels Slack names that of the author.
            return self._only
        if self.find is None and self._token is not None:
            raise UnavailableError("Slack was not reached yet.")
        return await self.find(team) if self.find is not None else None

    async def allows(self, team: str, scope: str) -> bool | None:
        """Whether the workspace gave us this permission. None: we cannot tell."""
        with suppress(UnavailableError):
            installed = await self.installed(team)
            if installed is not None and installed.scopes:
                return scope in installed.scopes.split(",")
        return None

    async def home(self, team: str, organisation: str) -> str:
        """The id under which we know the people of a workspace. If the organisation installed us, it is the
        organisation's: people are the same in all its workspaces."""
        installed = await self.installed(organisation) if organisation else None
        return organisation if installed is not None and installed.team == organisation else team

    async def learn_site(self, team: str) -> None:
        """Asks once where the workspace is, for links to its messages."""
        if team not in SITES and (installed := await self.installed(team)) is not None:
            with suppress(UnavailableError):
                await self.who_is(installed.token)
            SITES.setdefault(team, "https://slack.com")

    async def client(self, team: str, *, retry: bool = False, workspace: str = "") -> AsyncWebClient:
        """Raises NotInstalledError."""
        installed = await self.installed(team)
        if installed is None:
            raise NotInstalledError(team)
        return self.client_of(installed.token, retry=retry, workspace=workspace)


def _unfit(variable: str, fault: BaseException) -> UnavailableError:
    code = get_error_code(fault)
    kind = "xapp-" if variable == "SLACK_APP_TOKEN" else "xoxb-"
    if code == "missing_scope" and variable == "SLACK_APP_TOKEN":
        return UnavailableError(
            "SLACK_APP_TOKEN lacks the scope connections:write. Generate an app-level token with it."
        )
    if retry_after(fault) is not None:
        return UnavailableError("Slack has had too many calls from this app. Wait a minute, then try again.")
    if code and code not in UNSURE:
        return UnavailableError(
            f"Slack does not accept {variable} ({code}). Copy it again, whole, from the page of your app: it begins"
            f" with {kind}. Then start Convenor again."
        )
    return UnavailableError(
        f"Slack could not be asked about {variable} ({code or type(fault).__name__}). Check the connection of this"
        " machine, and CONVENOR_SLACK_API_URL if it is set."
    )


def forget_environment() -> None:
    """Bolt would read these by itself, and keep tokens in files."""
    for name in (
        "SLACK_BOT_TOKEN",
        "SLACK_APP_TOKEN",
        "SLACK_SIGNING_SECRET",
        "SLACK_CLIENT_ID",
        "SLACK_CLIENT_SECRET",
    ):
        os.environ.pop(name, None)
