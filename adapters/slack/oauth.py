"""Installing the app in a workspace with Bolt's OAuth flow, and refreshing rotating tokens.

An installation link is valid once, in one browser, for ten minutes.
"""

import asyncio
import logging
from collections.abc import Callable
from contextlib import suppress

from fastapi import APIRouter, Request, Response
from slack_bolt.adapter.starlette.async_handler import to_async_bolt_request, to_starlette_response
from slack_bolt.oauth.async_callback_options import AsyncCallbackOptions, AsyncFailureArgs, AsyncSuccessArgs
from slack_bolt.oauth.async_oauth_flow import AsyncOAuthFlow
from slack_bolt.oauth.async_oauth_settings import AsyncOAuthSettings
from slack_bolt.response import BoltResponse
from slack_sdk.oauth.token_rotation.async_rotator import AsyncTokenRotator
from slack_sdk.web.async_client import AsyncWebClient

from adapters.common.templating import create_environment
from adapters.slack.errors import API_EXCEPTION_TYPES
from adapters.slack.http_mode import BOLT_PAYLOAD_ERRORS
from adapters.slack.installation_store import InstallationStore, SignedStateStore
from adapters.slack.manifest import OPTIONAL_OAUTH_SCOPE_CONSEQUENCES, REQUIRED_OAUTH_SCOPES
from adapters.slack.workspaces import silent_logger
from bot.ports.store import UnavailableError
from bot.ports.vault import Vault

log = logging.getLogger(__name__)

INSTALL_PATH = "/slack/install"
REDIRECT_PATH = "/slack/oauth_redirect"
_REFRESH_INTERVAL_SECONDS = 300.0
"""The interval between checks for expiring tokens."""
_REJECTED = "Slack rejected the installation. Start again at /slack/install."
_FAILURES_BY_REASON = {
    "access_denied": "Convenor was not installed. You can close this window.",
    "invalid_browser": "This link has expired, or is for another browser. Start again at /slack/install.",
    "invalid_state": "This link has expired, or has already been used. Start again at /slack/install.",
}
_INSTALLED = "Convenor is installed in {}. Enter /wg in any channel there."
_INSTALLED_ORG_WIDE = (
    "Convenor is installed in {}. Now choose the workspaces that may use it, in Slack's administration of your"
    " organisation. Then enter /wg in any channel there."
)


class SlackOAuthFlow(AsyncOAuthFlow):
    """Bolt's OAuth flow, with stores in the vault.

    Bolt refreshes a token only when a request arrives. Reminders also need one, so a timer refreshes them instead.
    """

    def __init__(
        self, client_id: str, client_secret: str, public_url: str | None, client: AsyncWebClient, vault: Vault
    ) -> None:
        self.installation_store = InstallationStore(vault)
        self._rotator = AsyncTokenRotator(client_id=client_id, client_secret=client_secret, client=client)
        settings = AsyncOAuthSettings(
            client_id=client_id,
            client_secret=client_secret,
            scopes=[*REQUIRED_OAUTH_SCOPES, *OPTIONAL_OAUTH_SCOPE_CONSEQUENCES],
            user_scopes=[],
            redirect_uri=public_url + REDIRECT_PATH if public_url else None,
            install_page_rendering_enabled=False,
            callback_options=AsyncCallbackOptions(_render_success, _render_failure),
            installation_store=self.installation_store,
            state_store=SignedStateStore(vault, client_secret),
        )
        super().__init__(client=client, logger=silent_logger, settings=settings)

    async def refresh_expiring_tokens(self) -> None:
        """Refresh and store the tokens that expire within two hours. Tokens are valid for twelve.

        If several instances refresh the same token, Slack accepts only one of them.

        Raises:
            UnavailableError: The installations cannot be read.
        """
        for old in await self.installation_store.list_bots():
            with suppress(*API_EXCEPTION_TYPES):  # The client logs the reason, and the next check tries again.
                if new := await self._rotator.perform_bot_token_rotation(bot=old):
                    await self.installation_store.save_refreshed_token(old, new)

    async def run_refresh_loop(self) -> None:
        """Refresh expiring tokens every five minutes until cancelled."""
        while True:
            await asyncio.sleep(_REFRESH_INTERVAL_SECONDS)
            await self.refresh_expiring_tokens()


def create_oauth_router(get_flow: Callable[[], SlackOAuthFlow | None]) -> APIRouter:
    """Create the routes of the installation flow. They respond with 503 while `get_flow` returns None."""
    router = APIRouter(include_in_schema=False)

    @router.get(INSTALL_PATH)
    @router.get(REDIRECT_PATH)
    async def handle_oauth_request(request: Request) -> Response:
        if (flow := get_flow()) is None:
            return Response(status_code=503)
        handle = flow.handle_callback if request.url.path == REDIRECT_PATH else flow.handle_installation
        try:
            response = await handle(to_async_bolt_request(request, b""))
        except UnavailableError:
            log.exception("not installed", extra={"action": "slack_install_failed"})
            response = _render_page(
                503, "Convenor cannot store this workspace's token. Ask its operator to check the log."
            )
        except (*API_EXCEPTION_TYPES, *BOLT_PAYLOAD_ERRORS):
            response = _render_page(400, _REJECTED)
        response.headers["cache-control"] = ["no-store"]
        return to_starlette_response(response)

    return router


async def _render_success(args: AsyncSuccessArgs) -> BoltResponse:
    if args.installation.is_enterprise_install:
        return _render_page(200, _INSTALLED_ORG_WIDE.format(args.installation.enterprise_name))
    return _render_page(200, _INSTALLED.format(args.installation.team_name))


async def _render_failure(args: AsyncFailureArgs) -> BoltResponse:
    return _render_page(args.suggested_status_code, _FAILURES_BY_REASON.get(args.reason, _REJECTED))


def _render_page(status: int, text: str) -> BoltResponse:
    return BoltResponse(
        status=status,
        body=create_environment("adapters.slack").get_template("oauth_result.html").render(text=text),
        headers={
            "Content-Type": "text/html; charset=utf-8",
            "Content-Security-Policy": "default-src 'none'; style-src 'self'",
        },
    )
