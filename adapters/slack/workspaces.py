"""The workspaces that have installed the app, and Web API clients for them."""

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
"""The timeout of one Web API call."""
AT_START = 10.0
_BELIEVED = 30.0
"""How long the readiness check reuses the result of `auth.test`."""
quiet = logging.getLogger("convenor.slack.library")
"""The logger for Bolt and the Slack SDK. It discards everything, because they would log user input."""
quiet.setLevel(logging.CRITICAL + 1)
quiet.propagate = False
quiet.addHandler(logging.NullHandler())


@frozen
class Installation:
    """An installation of the app in one workspace, or in a whole Enterprise Grid organisation.

    The field names are the JSON keys in the vault.
    """

    team: str
    """The id of the workspace or organisation."""
    token: str
    user: str = ""
    """The id of the bot user, which people mention."""
    bot: str = ""
    """The bot id."""
    name: str = ""
    since: int = 0
    """The installation time in Unix seconds."""
    refresh: str = ""
    """The refresh token, if token rotation is enabled."""
    expires: int = 0
    """The token's expiry in Unix seconds, or 0 if it does not expire."""
    scopes: str = ""
    """The granted scopes, separated by commas, or "" if they are unknown."""


Find = Callable[[str], Awaitable[Installation | None]]
"""A function that returns the installation for a workspace, enterprise or bot user id, or None."""


class NotInstalledError(Exception):
    """The error raised for a workspace that has not installed the app."""


class _Client(AsyncWebClient):
    async def api_call(self, api_method: str, **kwargs: Any) -> AsyncSlackResponse:
        try:
            return await super().api_call(api_method, **kwargs)
        except AttributeError as error:
            # The SDK expects JSON, but a proxy may respond with something else.
            raise SlackClientError("not an answer of Slack") from error


class Workspaces:
    """The source of installations and Web API clients, for one workspace or for many."""

    def __init__(
        self, api_url: str | None, token: str | None, find: Find | None = None, clock: Clock | None = None
    ) -> None:
        """Create the registry.

        Args:
            api_url: The base URL of the Web API, or None for Slack's own.
            token: The bot token of a single-workspace deployment.
            finder: The lookup for workspaces that installed the app through OAuth.
            clock: A clock to correct with the dates in Slack's responses.
        """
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
        """The HTTP session that all calls share, which makes them three times as fast."""
        if self._session is None:
            # The Slack SDK's own session would use a proxy even for localhost.
            traces = [hear_dates(TraceConfig(), self._clock)] if self._clock is not None else []
            self._session = ClientSession(
                timeout=ClientTimeout(total=PATIENCE), trust_env=False, trace_configs=traces
            )
        return self._session

    async def open(self) -> None:
        """Verify the configured bot token, if any, and load its installation.

        Raises:
            UnavailableError: Slack is unreachable or rejects the token.
        """
        if self._token is not None:
            self._only = await self.who_is(self._token)

    async def close(self) -> None:
        """Close the shared HTTP session."""
        if self._session is not None:
            await self._session.close()
            self._session = None

    async def trouble(self) -> str:
        """Return the reason why the configured bot token is unusable, or "" if there is no problem.

        Slack is asked at most once every 30 seconds.
        """
        if self._token is not None and self._asked_again <= time.monotonic():
            try:
                self._only = await self.who_is(self._token)  # More scopes may have been granted.
                self._refused = ""
            except UnavailableError as error:
                self._refused = str(error)
            self._asked_again = time.monotonic() + _BELIEVED
        return self._refused

    def client_of(self, token: str | None, *, retry: bool = False, workspace: str = "") -> AsyncWebClient:
        """Create a Web API client for a token.

        Args:
            token: The bot token, or None for methods that need none.
            retry: Whether to retry after a connection error. Use it only if a repeated call is harmless.
            workspace: The workspace to address, if the token belongs to an organisation.
        """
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
        """Call `auth.test`, record the workspace's URL and return the token's installation.

        Raises:
            UnavailableError: The call failed. The message tells the operator what to do.
        """
        try:
            async with asyncio.timeout(AT_START):
                response = await self.client_of(token, retry=True).auth_test()
        except API_ERRORS as error:
            raise _unfit("SLACK_BOT_TOKEN", error) from error
        is_org_wide = response.get("is_enterprise_install")
        team = str(response.get("enterprise_id" if is_org_wide else "team_id") or "")
        if url := str(response.get("url") or ""):
            SITES[team] = url
        return Installation(
            team=team,
            token=token,
            user=str(response.get("user_id") or ""),
            bot=str(response.get("bot_id") or ""),
            name=str(response.get("team") or ""),
            scopes=str(response.headers.get("x-oauth-scopes") or "").replace(" ", ""),
        )

    async def check_app_token(self, token: str) -> None:
        """Check that the app-level token can open a Socket Mode connection.

        Raises:
            UnavailableError: Slack is unreachable or rejects the token.
        """
        try:
            async with asyncio.timeout(AT_START):
                await self.client_of(None, retry=True).apps_connections_open(app_token=token)
        except API_ERRORS as error:
            raise _unfit("SLACK_APP_TOKEN", error) from error

    async def installed(self, team: str) -> Installation | None:
        """Return the installation for a workspace or organisation, or None if there is none.

        Raises:
            UnavailableError: The bot token has not been verified yet, or the lookup failed.
        """
        if self._only is not None and (self.find is None or team == self._only.team):
            # A single-workspace deployment ignores `team`, which is the author's workspace in a shared
            # channel.
            return self._only
        if self.find is None and self._token is not None:
            raise UnavailableError("Slack was not reached yet.")
        return await self.find(team) if self.find is not None else None

    async def allows(self, team: str, scope: str) -> bool | None:
        """Return whether a workspace granted an OAuth scope, or None if that is unknown."""
        with suppress(UnavailableError):
            installation = await self.installed(team)
            if installation is not None and installation.scopes:
                return scope in installation.scopes.split(",")
        return None

    async def home(self, team: str, organisation: str) -> str:
        """Return the id under which a workspace's users are stored.

        For an org-wide installation this is the enterprise id, because users are the same in all of the
        organisation's workspaces.
        """
        installation = await self.installed(organisation) if organisation else None
        return organisation if installation is not None and installation.team == organisation else team

    async def learn_site(self, team: str) -> None:
        """Fetch the workspace's URL for use in message links, unless it is already known."""
        if team not in SITES and (installation := await self.installed(team)) is not None:
            with suppress(UnavailableError):
                await self.who_is(installation.token)
            SITES.setdefault(team, "https://slack.com")

    async def client(self, team: str, *, retry: bool = False, workspace: str = "") -> AsyncWebClient:
        """Return a Web API client with the bot token of a workspace or organisation.

        Raises:
            NotInstalledError: The app is not installed there.
            UnavailableError: The installation cannot be looked up.
        """
        installation = await self.installed(team)
        if installation is None:
            raise NotInstalledError(team)
        return self.client_of(installation.token, retry=retry, workspace=workspace)


def _unfit(variable: str, fault: BaseException) -> UnavailableError:
    code = get_error_code(fault)
    prefix = "xapp-" if variable == "SLACK_APP_TOKEN" else "xoxb-"
    if code == "missing_scope" and variable == "SLACK_APP_TOKEN":
        return UnavailableError(
            "SLACK_APP_TOKEN lacks the scope connections:write. Generate an app-level token with it."
        )
    if retry_after(fault) is not None:
        return UnavailableError("Slack has had too many calls from this app. Wait a minute, then try again.")
    if code and code not in UNSURE:
        return UnavailableError(
            f"Slack does not accept {variable} ({code}). Copy it again, whole, from the page of your app: it begins"
            f" with {prefix}. Then start Convenor again."
        )
    return UnavailableError(
        f"Slack could not be asked about {variable} ({code or type(fault).__name__}). Check the connection of this"
        " machine, and CONVENOR_SLACK_API_URL if it is set."
    )


def forget_environment() -> None:
    """Remove the Slack credentials from the process environment.

    Bolt would otherwise read them itself, and store tokens in files.
    """
    for name in (
        "SLACK_BOT_TOKEN",
        "SLACK_APP_TOKEN",
        "SLACK_SIGNING_SECRET",
        "SLACK_CLIENT_ID",
        "SLACK_CLIENT_SECRET",
    ):
        os.environ.pop(name, None)
