"""Installing the app in a workspace through Slack's OAuth 2.0 flow.

An installation link is valid once, in one browser, for ten minutes. Rotating tokens are refreshed before
they expire.
"""

from __future__ import annotations
import asyncio
import logging
from dataclasses import replace
from datetime import timedelta
from html import escape
from http.cookies import CookieError
from http.cookies import SimpleCookie
from typing import Any
from urllib.parse import urlencode
from itsdangerous import BadData
from itsdangerous import URLSafeTimedSerializer
from adapters.slack.errors import API_ERRORS
from adapters.slack.errors import get_error_code
from adapters.slack.installation_store import InstallationStore
from adapters.slack.manifest import OPTIONAL
from adapters.slack.manifest import SCOPES
from adapters.slack.workspaces import Installation
from adapters.slack.workspaces import Workspaces
from bot.engine.platform import HttpRequest
from bot.engine.platform import HttpResponse
from bot.ports import Clock
from bot.ports import UnavailableError
from bot.system import generate_key

log = logging.getLogger(__name__)

INSTALL = "/slack/install"
REDIRECT = "/slack/oauth_redirect"
_AUTHORIZE = "https://slack.com/oauth/v2/authorize"
_COOKIE = "convenor_slack"
_LIFE = timedelta(minutes=10)
EARLY = timedelta(hours=2)
"""How long before its expiry a token is refreshed. Tokens are valid for twelve hours."""
_LOOKS = 300.0
"""The interval between checks for expiring tokens."""
_REFUSED = "Slack did not accept this. Please begin again at /slack/install."
_DONE = "Convenor is installed in {}. Type /wg in any channel there."
_DONE_WHOLE = (
    "Convenor is installed in {}. Now choose the workspaces that may use it, in Slack's administration of your"
    " organisation. Then type /wg in any channel there."
)


class OAuth:
    """The handlers for the OAuth installation flow, and the refreshing of rotating tokens."""

    def __init__(
        self,
        client_id: str,
        client_secret: str,
        url: str | None,
        workspaces: Workspaces,
        installs: InstallationStore,
        clock: Clock,
    ) -> None:
        self._client_id = client_id
        self._client_secret = client_secret
        self._states = URLSafeTimedSerializer(client_secret, "slack install")
        self._back = {"redirect_uri": url + REDIRECT} if url else {}
        self._secure = "; Secure" if url and url.startswith("https:") else ""
        self._workspaces = workspaces
        self.installs = installs
        self._clock = clock

    async def install(self, arrived: HttpRequest) -> HttpResponse:
        """Redirect the browser to Slack's consent page, with a `state` that is bound to a cookie."""
        nonce = generate_key()
        state = self._states.dumps(nonce)
        # The user can decline the optional scopes.
        scopes = ",".join((*SCOPES, *OPTIONAL))
        params = {"client_id": self._client_id, "scope": scopes, "state": state, **self._back}
        cookie = f"{_COOKIE}={nonce}; Path=/slack; Max-Age=600; HttpOnly; SameSite=Lax"
        cookie += self._secure
        return HttpResponse(
            302,
            headers={
                "Location": f"{_AUTHORIZE}?{urlencode(params)}",
                "Set-Cookie": cookie,
                "Cache-Control": "no-store",
            },
        )

    async def back(self, arrived: HttpRequest) -> HttpResponse:
        """Verify the `state` of Slack's redirect, exchange the code for a token and store the installation."""
        query = arrived.query
        if "error" in query:
            return _page(200, "Convenor was not installed. You can close this window.")
        state, code = query.get("state", ""), query.get("code", "")
        if not code or not self._ours(state, _mark_of(arrived)):
            return _page(
                401, "This link is too old, or of another browser. Please begin again at /slack/install."
            )
        arrived.next_begins()  # The token exchange may be slow, so it must not hold up other requests.
        try:
            if not await self.installs.spend(state, self._clock.now(), _LIFE):
                return _page(401, "This link was used already. Please begin again at /slack/install.")
            response = await self._granted(code=code, **self._back)
            installation = self._installed(response) if response is not None else None
            if response is None or installation is None:
                return _page(400, _REFUSED)
            is_org_wide = bool(response.get("is_enterprise_install"))
            await self.installs.save(installation, whole=is_org_wide)
        except UnavailableError:
            log.exception("not installed", extra={"action": "slack_install_failed"})
            return _page(
                503,
                "Convenor cannot keep the token of this workspace. Its operator finds the reason in the log.",
            )
        return _page(200, (_DONE_WHOLE if is_org_wide else _DONE).format(installation.name))

    async def _granted(self, **grant: str) -> Any:
        """Exchange a code or refresh token with `oauth.v2.access`. Return None if the call fails."""
        try:
            return await self._workspaces.client_of(None).oauth_v2_access(
                client_id=self._client_id, client_secret=self._client_secret, **grant
            )
        except API_ERRORS as error:
            reason = get_error_code(error) or type(error).__name__
            log.warning("no token: %s", reason, extra={"action": "slack_no_token"})
            return None

    def _installed(self, answer: Any) -> Installation | None:
        """Build an installation from an OAuth response, or return None if the response is incomplete."""
        team = answer.get("enterprise" if answer.get("is_enterprise_install") else "team")
        if not isinstance(team, dict) or not team.get("id"):
            return None
        installed_at = int(self._clock.now().timestamp())
        user, name = str(answer.get("bot_user_id") or ""), str(team.get("name") or "")
        return self._with_token(Installation(str(team["id"]), "", user, "", name, installed_at), answer)

    def _with_token(self, installed: Installation, answer: Any) -> Installation | None:
        """Return the installation with the response's token, or None if the response has no token."""
        token, expires_in = answer.get("access_token"), answer.get("expires_in")
        expires = int(self._clock.now().timestamp()) + int(expires_in) if expires_in else 0
        refresh = str(answer.get("refresh_token") or "")
        scopes = str(answer.get("scope") or "").replace(" ", "") or installed.scopes
        updated = replace(installed, token=str(token), refresh=refresh, expires=expires, scopes=scopes)
        return updated if token else None

    # Token rotation

    async def renew(self) -> None:
        """Refresh the tokens that expire within `REFRESH_MARGIN`.

        If several instances refresh the same token, Slack accepts only one of them.

        Raises:
            UnavailableError: The installations cannot be read.
        """
        threshold = (self._clock.now() + EARLY).timestamp()
        for old in await self.installs.all():
            if old.refresh and old.expires < threshold:
                response = await self._granted(grant_type="refresh_token", refresh_token=old.refresh)
                new = self._with_token(old, response) if response is not None else None
                if new is not None:
                    await self.installs.renewed(old, new)

    async def keep_fresh(self) -> None:
        """Refresh expiring tokens every five minutes until cancelled."""
        while True:
            await asyncio.sleep(_LOOKS)
            try:
                await self.renew()
            except UnavailableError as error:
                log.warning("tokens are not renewed: %s", error, extra={"action": "slack_not_renewed"})

    def _ours(self, state: str, mark: str) -> bool:
        """Return whether `state` was issued to this browser within the last ten minutes."""
        try:
            return bool(mark) and self._states.loads(state, max_age=int(_LIFE.total_seconds())) == mark
        except BadData:
            return False


def _mark_of(arrived: HttpRequest) -> str:
    try:
        cookie = SimpleCookie(arrived.headers.get("cookie", "")).get(_COOKIE)
    except CookieError:
        return ""
    return cookie.value if cookie else ""


def _page(status: int, text: str) -> HttpResponse:
    page = f'<!doctype html><html lang="en"><meta charset="utf-8"><title>Convenor</title><p>{escape(text)}</p></html>'
    headers = {"Cache-Control": "no-store", "Content-Security-Policy": "default-src 'none'"}
    return HttpResponse(status, page.encode(), "text/html; charset=utf-8", headers)
