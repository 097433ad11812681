"""`POST /api/commands`, which runs commands as the owner of an API token (see docs/guides/tools.md).

The engine treats each request as that person's, in a private conversation. The response has the format of
`convenor play --json`, plus the request body to send for each button and form.
"""

from __future__ import annotations
import json
from datetime import timedelta
from hashlib import sha256
from typing import Any
from typing import Final
from typing import Generic
from typing import Self
from pydantic import BaseModel
from pydantic import ConfigDict
from pydantic import ValidationError
from pydantic import model_validator
from adapters.common.links.signing import LinkClaims
from adapters.common.rate_limits import RateLimit
from adapters.console.simulation import Post
from adapters.console.simulation import StepResult
from adapters.web.http.client_address import network
from adapters.web.routes.create_group import Starting
from adapters.web.views.feeds import JSON
from bot.addresses import ChannelRef
from bot.engine.platform import HttpRequest
from bot.engine.platform import HttpResponse
from bot.engine.platform import Services
from bot.errors import ErrorCode
from bot.i18n import LazyText
from bot.models.interactions import Form
from bot.models.interactions import PlatformInfo
from bot.models.interactions import Request
from bot.models.interactions import RequestSource
from bot.models.interactions import Response
from bot.ports import T
from bot.ports import TokenGrant
from bot.ports import UnavailableError
from bot.rendering.formatter import PlainMarkup
from bot.rendering.formatter import format_text
from bot.rendering.plain_text import list_buttons
from bot.rendering.plain_text import plain_form
from bot.rendering.plain_text import render_plain_reply
from bot.rendering.plain_text import render_plain_text
from bot.system import generate_key

PATH: Final = "/api/commands"
LONGEST: Final = 256 * 1024
A_MINUTE: Final = 60
"""The limit per account, and per network for requests without a valid token."""
_STATUS: Final[dict[ErrorCode | None, int]] = {ErrorCode.BUSY: 503, ErrorCode.FAULT: 500}
"""All other command errors are ordinary replies, with status 200."""
_SHAPE: Final = (
    'Send a JSON object with "line", or with "path" or "press" and "values". Each value is a string.'
)


class Sent(BaseModel):
    """The JSON body of an API request.

    It has exactly one of `line` (a typed command), `path` (with `values` as a user would type them) and
    `press` (a button click).
    """

    model_config = ConfigDict(extra="forbid", coerce_numbers_to_str=True, defer_build=True)

    line: str = ""
    path: str = ""
    press: str = ""
    values: dict[str, str] = {}
    draft: str = ""

    @model_validator(mode="after")
    def _is_one_thing(self) -> Self:
        if sum(map(bool, (self.line.strip(), self.path, self.press))) != 1:
            raise ValueError("not one of line, path and press")
        if (self.line and self.values) or (self.draft and not self.path):
            raise ValueError("a line has its values, and only a form has a draft")
        return self


class Api(Generic[T]):
    """The handler of the command API, which registers its route when it is created."""

    def __init__(self, services: Services[T], starting: Starting[T]) -> None:
        self._engine, self._clock, self._starting = services.engine, services.clock, starting
        self._requests = RateLimit(services.clock, A_MINUTE, timedelta(minutes=1))
        commands = [signature.command for signature in self._engine.specs.values()]
        self._paths = {
            name: command.path
            for command in commands
            for name in (command.get_slash_name(), *command.aliases)
            if name and name not in self._engine.specs
        }
        """Command paths by short name or alias, such as "poll vote" for "vote"."""
        services.serve("POST", PATH, self.answer)

    async def answer(self, arrived: HttpRequest) -> HttpResponse:
        """Authenticate, rate-limit and validate an API request, then execute its command."""
        scheme, _, secret = arrived.headers.get("authorization", "").partition(" ")
        try:
            grant = await self._authenticate(secret.strip()) if scheme.casefold() == "bearer" else None
        except UnavailableError:
            return self._refused(
                503, ErrorCode.BUSY, "The database cannot be reached. Try again in a minute."
            )
        rate_key = str(grant.account) if grant else f"network {network(arrived.address)}"
        if self._requests.holds(rate_key):
            text = f"These were {A_MINUTE} requests in a minute. Try again in a minute."
            return self._refused(429, ErrorCode.BUSY, text, {"Retry-After": "60"})
        self._requests.count(rate_key)
        if grant is None:
            text = "Send a token: “Authorization: Bearer …”. This one is missing, wrong, expired or revoked."
            return self._refused(401, ErrorCode.NOT_ALLOWED, text, {"WWW-Authenticate": "Bearer"})
        if len(arrived.body) > LONGEST:
            return self._refused(413, ErrorCode.MALFORMED, f"A request has {LONGEST} bytes at most.")
        try:
            body = Sent.model_validate_json(arrived.body)
        except ValidationError:
            return self._refused(400, ErrorCode.MALFORMED, _SHAPE)
        return await self._perform(grant, body, arrived.headers.get("idempotency-key") or generate_key())

    async def _authenticate(self, secret: str) -> TokenGrant | None:
        """Look up a token and record its use, with at most one write a minute.

        Raises:
            UnavailableError: The database is unavailable.
        """
        store, now = self._engine.store, self._clock.now()
        grant = await store.read(lambda tx: tx.find_token(secret, now))
        if grant and (grant.last_used_at is None or now - grant.last_used_at >= timedelta(minutes=1)):
            await store.write(lambda tx: tx.set_token_used(grant.key, now))
        return grant

    async def _perform(self, grant: TokenGrant, sent: Sent, once: str) -> HttpResponse:
        """Execute a command, at most once for the same token, body and idempotency key."""
        account, name = grant.account, grant.name
        digest = sha256(f"{grant.key} {once} {sent.model_dump_json()}".encode()).hexdigest()
        source = (
            RequestSource.LINE if sent.line else RequestSource.PRESS if sent.press else RequestSource.FORM
        )
        path = sent.path.removeprefix("/") or sent.press
        # For a chat account, only the platform knows who may create a group in a channel.
        can_create_group = account.is_email and await self._starting.may_start(LinkClaims(account.user), "")
        request = Request(
            f"api {digest}",
            account,
            ChannelRef.private(account),
            source,
            line=sent.line,
            path=self._paths.get(path, path),
            given=sent.values,
            draft=sent.draft,
            known=PlatformInfo(auth=grant.auth, has_forms=False, may_start=can_create_group),
        )
        response = await self._engine.handle(request)
        if isinstance(response, Form):
            code: ErrorCode | None = ErrorCode.INCOMPLETE
            text, posts = plain_form(response, response.reader), []
        else:
            code, text = response.why, render_plain_reply(response, response.reader)
            posts = [
                Post(
                    f"dm:{name}" if channel.is_private else f"#{channel.channel}",
                    render_plain_text(content.blocks, content.reader),
                    is_edit,
                )
                for channel, content, is_edit in response.posts
            ]
        step = StepResult(
            self._clock.now(), name, sent.line or request.path, code is None, code, text, tuple(posts)
        )
        return _json(_STATUS.get(code, 200), step.to_json() | _next_steps(response))

    def _refused(
        self, status: int, why: ErrorCode, text: str, headers: dict[str, str] | None = None
    ) -> HttpResponse:
        return _json(status, StepResult(self._clock.now(), None, "", False, why, text, ()).to_json(), headers)


def _next_steps(answer: Response) -> dict[str, Any]:
    """Serialise a response's buttons, form and file. Each `send` is the body of a follow-up request."""

    def format_plain(text: LazyText | None) -> str | None:
        return None if text is None else format_text(text, answer.reader, PlainMarkup())

    if not isinstance(answer, Form):
        buttons = [
            {
                "label": format_plain(button.label),
                "send": {"press": button.path, "values": dict(button.values)},
            }
            for button in list_buttons(answer.blocks)
        ]
        file = answer.file and {"name": answer.file.name, "text": answer.file.text}
        return {"buttons": buttons, "window": None, "file": file}
    fields = [
        {
            "name": field.name,
            "label": format_plain(field.label),
            "hint": format_plain(field.hint),
            "input": field.input.value,
            "required": field.required,
            "choices": [
                {"value": choice.value, "label": format_plain(choice.label)} for choice in field.choices
            ],
        }
        for field in answer.fields
    ]
    values = {field.name: field.value for field in answer.fields}
    send = {"path": answer.path, "draft": answer.draft, "values": values}
    form = {"title": format_plain(answer.question or answer.title), "fields": fields, "send": send}
    return {"buttons": [], "window": form, "file": None}


def _json(status: int, body: dict[str, Any], headers: dict[str, str] | None = None) -> HttpResponse:
    return HttpResponse(
        status, json.dumps(body).encode(), JSON, {"Cache-Control": "no-store", **(headers or {})}
    )
