"""Workspaces install Convenor by a link (Slack's OAuth, version 2).

A link works once, in one browser, for ten minutes. Tokens are renewed before they expire.
"""

from __future__ import annotations

import asyncio
import logging
from dataclasses import replace
from datetime import timedelta
from html import escape
from http.cookies import CookieError, SimpleCookie
from typing import Any
from urllib.parse import urlencode

from itsdangerous import BadData, URLSafeTimedSerializer

from adapters.slack.errors import API_ERRORS, get_error_code
from adapters.slack.installation_store import InstallationStore
from adapters.slack.manifest import OPTIONAL, SCOPES
from adapters.slack.workspaces import Installation, Workspaces
from bot.engine.platform import HttpRequest, HttpResponse
from bot.ports import Clock, UnavailableError
from bot.system import generate_key

log = logging.getLogger(__name__)

INSTALL = "/slack/install"
REDIRECT = "/slack/oauth_redirect"
_AUTHORIZE = "https://slack.com/oauth/v2/authorize"
_COOKIE = "convenor_slack"
_LIFE = timedelta(minutes=10)
EARLY = timedelta(hours=2)
"""How long before its end a token is renewed. It lives twelve hours."""
_LOOKS = 300.0
"""Seconds between two looks for tokens that end soon."""
_REFUSED = "Slack did not accept this. Please begin again at /slack/install."
_DONE = "Convenor is installed in {}. Type /wg in any channel there."
_DONE_WHOLE = (
    "Convenor is installed in {}. Now choose the workspaces that may use it, in Slack's administration of your"
    " organisation. Then type /wg in any channel there."
)


class OAuth:
    """`url` is our public address."""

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
        """Sends the browser to Slack, where somebody says yes."""
        mark = generate_key()
        state = self._states.dumps(mark)
        # People can leave out the optional ones.
        scopes = ",".join((*SCOPES, *OPTIONAL))
        params = {"client_id": self._client_id, "scope": scopes, "state": state, **self._back}
        return HttpResponse(
            302,
            headers={
                "Location": f"{_AUTHORIZE}?{urlencode(params)}",
                "Set-Cookie": f"{_COOKIE}={mark}; Path=/slack; Max-Age=600; HttpOnly; SameSite=Lax{self._secure}",
                "Cache-Control": "no-store",
            },
        )

    async def back(self, arrived: HttpRequest) -> HttpResponse:
        """Slack sends the browser back, with a code for a token."""
        query = arrived.query
        if "error" in query:
            return _page(200, "Convenor was not installed. You can close this window.")
        state, code = query.get("state", ""), query.get("code", "")
        if not code or not self._ours(state, _mark_of(arrived)):
            return _page(
                401, "This link is too old, or of another browser. Please begin again at /slack/install."
            )
        arrived.next_begins()  # Slack may take its time.
        try:
            if not await self.installs.spend(state, self._clock.now(), _LIFE):
                return _page(401, "This link was used already. Please begin again at /slack/install.")
            answer = await self._granted(code=code, **self._back)
            installed = self._installed(answer) if answer is not None else None
            if answer is None or installed is None:
                return _page(400, _REFUSED)
            whole = bool(answer.get("is_enterprise_install"))
            await self.installs.save(installed, whole=whole)
        except UnavailableError:
            log.exception("not installed", extra={"action": "slack_install_failed"})
            return _page(
                503,
                "Convenor cannot keep the token of this workspace. Its operator finds the reason in the log.",
            )
        return _page(200, (_DONE_WHOLE if whole else _DONE).format(installed.name))

    async def _granted(self, **grant: str) -> Any:
        """Gets a token for a code or for a refresh token. None: Slack refused."""
        try:
            return await self._workspaces.client_of(None).oauth_v2_access(
                client_id=self._client_id, client_secret=self._client_secret, **grant
            )
        except API_ERRORS as fault:
            why = get_error_code(fault) or type(fault).__name__
            log.warning("no token: %s", why, extra={"action": "slack_no_token"})
            return None

    def _installed(self, answer: Any) -> Installation | None:
        """The installation. None: Slack's answer has none."""
        where = answer.get("enterprise" if answer.get("is_enterprise_install") else "team")
        if not isinstance(where, dict) or not where.get("id"):
            return None
        since = int(self._clock.now().timestamp())
        user, name = str(answer.get("bot_user_id") or ""), str(where.get("name") or "")
        return self._with_token(Installation(str(where["id"]), "", user, "", name, since), answer)

    def _with_token(self, installed: Installation, answer: Any) -> Installation | None:
        """Adds the token. None: Slack's answer has none."""
        token, lasts = answer.get("access_token"), answer.get("expires_in")
        expires = int(self._clock.now().timestamp()) + int(lasts) if lasts else 0
        refresh = str(answer.get("refresh_token") or "")
        scopes = str(answer.get("scope") or "").replace(" ", "") or installed.scopes
        new = replace(installed, token=str(token), refresh=refresh, expires=expires, scopes=scopes)
        return new if token else None

    # Renewing

    async def renew(self) -> None:
        """Renews the tokens that end soon. If several instances do it, Slack accepts one. Raises
        UnavailableError."""
        soon = (self._clock.now() + EARLY).timestamp()
        for old in await self.installs.all():
            if old.refresh and old.expires < soon:
                answer = await self._granted(grant_type="refresh_token", refresh_token=old.refresh)
                new = self._with_token(old, answer) if answer is not None else None
                if new is not None:
                    await self.installs.renewed(old, new)

    async def keep_fresh(self) -> None:
        """Renews tokens for as long as we run."""
        while True:
            await asyncio.sleep(_LOOKS)
            try:
                await self.renew()
            except UnavailableError as trouble:
                log.warning("tokens are not renewed: %s", trouble, extra={"action": "slack_not_renewed"})

    def _ours(self, state: str, mark: str) -> bool:
        """Whether this browser came from us within the last ten minutes."""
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
