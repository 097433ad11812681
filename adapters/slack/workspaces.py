"""The workspaces that have installed the app, and Web API clients for them."""

import asyncio
import logging
import os
import time
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Any, override

from aiohttp import ClientSession, ClientTimeout, TraceConfig
from slack_sdk.errors import SlackClientError
from slack_sdk.http_retry.async_handler import AsyncRetryHandler
from slack_sdk.http_retry.builtin_async_handlers import AsyncConnectionErrorRetryHandler
from slack_sdk.web.async_client import AsyncWebClient
from slack_sdk.web.async_slack_response import AsyncSlackResponse

from adapters.common.clock_skew import add_clock_skew_tracing
from adapters.common.errors import find_certificate_remedy
from adapters.common.proxy import find_proxy
from adapters.slack.errors import (
    API_EXCEPTION_TYPES,
    SERVER_ERROR_CODES,
    describe_error,
    find_retry_after,
    get_error_code,
)
from adapters.slack.markup import WORKSPACE_URLS_BY_TEAM_ID
from bot.frozen import frozen
from bot.ports.clock import Clock
from bot.ports.store import UnavailableError

log = logging.getLogger(__name__)

DEFAULT_API_URL = "https://slack.com/api/"
API_TIMEOUT_SECONDS = 20.0
"""The timeout of one Web API call."""
TOKEN_CHECK_TIMEOUT_SECONDS = 10.0
_TOKEN_CHECK_INTERVAL_SECONDS = 30.0
"""How long the readiness check reuses the result of `auth.test`."""
silent_logger = logging.getLogger("convenor.slack.library")
"""The logger for Bolt and the Slack SDK. It discards everything, because they would log user input."""
silent_logger.setLevel(logging.CRITICAL + 1)
silent_logger.propagate = False
silent_logger.addHandler(logging.NullHandler())


@frozen
class Installation:
    """An installation of the app in one workspace, or in a whole Enterprise Grid organisation."""

    team_id: str
    """The id of the workspace or organisation."""
    bot_token: str
    bot_user_id: str = ""
    """The id of the bot user, which people mention."""
    bot_id: str = ""
    team_name: str = ""
    scopes: str = ""
    """The granted scopes, separated by commas, or "" if they are unknown."""


InstallationFinder = Callable[[str], Awaitable[Installation | None]]
"""A function that returns the installation for a workspace, enterprise or bot user id, or None."""


class NotInstalledError(Exception):
    """The error raised for a workspace that has not installed the app."""


class _Client(AsyncWebClient):
    @override
    async def api_call(self, api_method: str, **kwargs: Any) -> AsyncSlackResponse:
        try:
            return await super().api_call(api_method, **kwargs)
        except AttributeError as error:
            # The SDK expects JSON, but a proxy may respond with something else.
            raise SlackClientError("the response is not from Slack") from error
        except API_EXCEPTION_TYPES as error:
            if api_method == "oauth.v2.access":  # Bolt discards the reason, such as a wrong client secret.
                log.warning("token request failed: %s", describe_error(error), extra={"action": "slack_no_token"})
            raise


class WorkspaceRegistry:
    """The source of installations and Web API clients, for one workspace or for many."""

    def __init__(
        self,
        api_url: str | None,
        token: str | None,
        finder: InstallationFinder | None = None,
        clock: Clock | None = None,
    ) -> None:
        """Create the registry.

        Args:
            api_url: The base URL of the Web API, or None for Slack's own.
            token: The bot token of a single-workspace deployment.
            finder: The lookup for workspaces that installed the app through OAuth.
            clock: A clock to correct with the dates in Slack's responses.
        """
        self.api_url = f"{api_url}/" if api_url else DEFAULT_API_URL
        self._proxy = find_proxy(self.api_url)
        self._clock = clock
        self._token = token
        self.installation_finder = finder
        self.default_installation: Installation | None = None
        self._session: ClientSession | None = None
        self._token_error = ""
        self._next_token_check = 0.0

    @property
    def http_session(self) -> ClientSession:
        """The HTTP session that all calls share, which makes them three times as fast."""
        if self._session is None:
            traces = [add_clock_skew_tracing(TraceConfig(), self._clock)] if self._clock is not None else []
            self._session = ClientSession(timeout=ClientTimeout(total=API_TIMEOUT_SECONDS), trace_configs=traces)
        return self._session

    async def open(self) -> None:
        """Verify the configured bot token, if any, and load its installation.

        Raises:
            UnavailableError: Slack is unreachable or rejects the token.
        """
        if self._token is not None:
            self.default_installation = await self.verify_bot_token(self._token)

    async def close(self) -> None:
        """Close the shared HTTP session."""
        if self._session is not None:
            await self._session.close()
            self._session = None

    async def check_readiness(self) -> str:
        """Return the reason why the configured bot token is unusable, or "" if there is no problem.

        Slack is asked at most once every 30 seconds.
        """
        if self._token is not None and self._next_token_check <= time.monotonic():
            try:
                # More scopes may have been granted.
                self.default_installation = await self.verify_bot_token(self._token)
                self._token_error = ""
            except UnavailableError as error:
                self._token_error = str(error)
            self._next_token_check = time.monotonic() + _TOKEN_CHECK_INTERVAL_SECONDS
        return self._token_error

    def make_client(self, token: str | None, *, retry: bool = False, workspace: str = "") -> AsyncWebClient:
        """Create a Web API client for a token.

        Args:
            token: The bot token, or None for methods that need none.
            retry: Whether to retry after a connection error. Use it only if a repeated call is harmless.
            workspace: The workspace to address, if the token belongs to an organisation.
        """
        handlers: list[AsyncRetryHandler] = [AsyncConnectionErrorRetryHandler()] if retry else []
        client = _Client(
            token=token,
            base_url=self.api_url,
            session=self.http_session,
            retry_handlers=handlers,
            logger=silent_logger,
            timeout=int(API_TIMEOUT_SECONDS),
            team_id=workspace or None,
        )
        client.proxy = self._proxy  # The SDK ignores NO_PROXY, and would use a proxy for localhost.
        return client

    async def verify_bot_token(self, token: str) -> Installation:
        """Call `auth.test`, record the workspace's URL and return the token's installation.

        Raises:
            UnavailableError: The call failed. The message tells the operator what to do.
        """
        try:
            async with asyncio.timeout(TOKEN_CHECK_TIMEOUT_SECONDS):
                response = await self.make_client(token, retry=True).auth_test()
        except API_EXCEPTION_TYPES as error:
            raise _make_token_error("SLACK_BOT_TOKEN", error) from error
        is_org_wide = response.get("is_enterprise_install")
        team = str(response.get("enterprise_id" if is_org_wide else "team_id") or "")
        if url := str(response.get("url") or ""):
            WORKSPACE_URLS_BY_TEAM_ID[team] = url
        return Installation(
            team_id=team,
            bot_token=token,
            bot_user_id=str(response.get("user_id") or ""),
            bot_id=str(response.get("bot_id") or ""),
            team_name=str(response.get("team") or ""),
            scopes=str(response.headers.get("x-oauth-scopes") or "").replace(" ", ""),
        )

    async def verify_app_token(self, token: str) -> None:
        """Check that the app-level token can open a Socket Mode connection.

        Raises:
            UnavailableError: Slack is unreachable or rejects the token.
        """
        try:
            async with asyncio.timeout(TOKEN_CHECK_TIMEOUT_SECONDS):
                await self.make_client(None, retry=True).apps_connections_open(app_token=token)
        except API_EXCEPTION_TYPES as error:
            raise _make_token_error("SLACK_APP_TOKEN", error) from error

    async def find_installation(self, team: str) -> Installation | None:
        """Return the installation for a workspace or organisation, or None if there is none.

        Without OAuth, the configured bot token's installation is returned for any id.

        Raises:
            UnavailableError: The bot token has not been verified yet, or the lookup failed.
        """
        if self.default_installation is not None and (
            self.installation_finder is None or team == self.default_installation.team_id
        ):
            # A single-workspace deployment ignores `team`, which is the author's workspace in a shared
            # channel.
            return self.default_installation
        if self.installation_finder is None and self._token is not None:
            raise UnavailableError("Slack was not reached yet.")
        return await self.installation_finder(team) if self.installation_finder is not None else None

    async def has_oauth_scope(self, team: str, scope: str) -> bool | None:
        """Return whether a workspace granted an OAuth scope, or None if that is unknown."""
        with suppress(UnavailableError):
            installation = await self.find_installation(team)
            if installation is not None and installation.scopes:
                return scope in installation.scopes.split(",")
        return None

    async def resolve_team_or_enterprise_id(self, team: str, enterprise_id: str) -> str:
        """Return the id under which a workspace's users are stored.

        For an org-wide installation this is the enterprise id, because users are the same in all of the
        organisation's workspaces.
        """
        installation = await self.find_installation(enterprise_id) if enterprise_id else None
        return enterprise_id if installation is not None and installation.team_id == enterprise_id else team

    async def load_workspace_url(self, team: str) -> None:
        """Fetch the workspace's URL for use in message links, unless it is already known."""
        if team not in WORKSPACE_URLS_BY_TEAM_ID and (installation := await self.find_installation(team)) is not None:
            with suppress(UnavailableError):
                await self.verify_bot_token(installation.bot_token)
            WORKSPACE_URLS_BY_TEAM_ID.setdefault(team, "https://slack.com")

    async def get_client(self, team: str, *, retry: bool = False, workspace: str = "") -> AsyncWebClient:
        """Return a Web API client with the bot token of a workspace or organisation.

        Raises:
            NotInstalledError: The app is not installed there.
            UnavailableError: The installation cannot be looked up.
        """
        installation = await self.find_installation(team)
        if installation is None:
            if self._token is not None and self.default_installation is None:  # It may be that token's workspace.
                raise UnavailableError("Slack does not accept SLACK_BOT_TOKEN.")
            raise NotInstalledError(team)
        return self.make_client(installation.bot_token, retry=retry, workspace=workspace)


def _make_token_error(variable: str, error: BaseException) -> UnavailableError:
    code = get_error_code(error)
    prefix = "xapp-" if variable == "SLACK_APP_TOKEN" else "xoxb-"
    if code == "missing_scope" and variable == "SLACK_APP_TOKEN":
        return UnavailableError(
            "SLACK_APP_TOKEN lacks the scope connections:write. Generate an app-level token with it."
        )
    if find_retry_after(error) is not None:
        return UnavailableError("Slack has had too many calls from this app. Wait a minute, then try again.")
    if code and code not in SERVER_ERROR_CODES:
        return UnavailableError(
            f"Slack does not accept {variable} ({code}). Copy the whole token from your app's settings. It begins"
            f" with {prefix}."
        )
    return UnavailableError(
        find_certificate_remedy(error)
        or f"Slack could not verify {variable} ({code or type(error).__name__}). Check the connection of this"
        " machine, and HTTPS_PROXY and CONVENOR_SLACK_API_URL if they are set."
    )


def remove_slack_credentials_from_environment() -> None:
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
