"""`POST /api/commands`: a program does what a person can, by that person's token. docs/guides/tools.md explains it.

To the engine it is that person, in a private conversation. The answer is that of `convenor play --json`, and says
besides what to send for each button and window.
"""

from __future__ import annotations

import json
from datetime import timedelta
from hashlib import sha256
from typing import Any, Final, Generic, Self

from pydantic import BaseModel, ConfigDict, ValidationError, model_validator

from adapters.common.links.signing import LinkClaims
from adapters.common.rate_limits import RateLimit
from adapters.console.simulation import Post, StepResult
from adapters.web.http.client_address import network
from adapters.web.routes.create_group import Starting
from adapters.web.views.feeds import JSON
from bot.addresses import ChannelRef
from bot.engine.platform import HttpRequest, HttpResponse, Services
from bot.errors import ErrorCode
from bot.i18n import LazyText
from bot.models.interactions import Form, PlatformInfo, Request, RequestSource, Response
from bot.ports import T, TokenGrant, UnavailableError
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.plain_text import list_buttons, plain_form, render_plain_reply, render_plain_text
from bot.system import generate_key

PATH: Final = "/api/commands"
LONGEST: Final = 256 * 1024
"""Bytes of a request."""
A_MINUTE: Final = 60
"""Requests of one account, and wrong tokens from one network."""
_STATUS: Final[dict[ErrorCode | None, int]] = {ErrorCode.BUSY: 503, ErrorCode.FAULT: 500}
"""Any other refusal is an answer, as it is for people."""
_SHAPE: Final = (
    'Send a JSON object with "line", or with "path" or "press" and "values". Each value is a string.'
)


class Sent(BaseModel):
    """What a program sends: a typed `line`, a `path` with values as one would type them, or the `press` of a button."""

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
            raise ValueError("a line has its values, and only a window has a draft")
        return self


class Api(Generic[T]):
    def __init__(self, services: Services[T], starting: Starting[T]) -> None:
        self._engine, self._clock, self._starting = services.engine, services.clock, starting
        self._requests = RateLimit(services.clock, A_MINUTE, timedelta(minutes=1))
        commands = [spec.command for spec in self._engine.specs.values()]
        self._paths = {
            name: each.path
            for each in commands
            for name in (each.get_slash_name(), *each.aliases)
            if name and name not in self._engine.specs
        }
        """By their other names: "vote" is "poll vote"."""
        services.serve("POST", PATH, self.answer)

    async def answer(self, arrived: HttpRequest) -> HttpResponse:
        scheme, _, secret = arrived.headers.get("authorization", "").partition(" ")
        try:
            grant = await self._authenticate(secret.strip()) if scheme.casefold() == "bearer" else None
        except UnavailableError:
            return self._refused(
                503, ErrorCode.BUSY, "The database cannot be reached. Try again in a minute."
            )
        who = str(grant.account) if grant else f"network {network(arrived.address)}"
        if self._requests.holds(who):
            text = f"These were {A_MINUTE} requests in a minute. Try again in a minute."
            return self._refused(429, ErrorCode.BUSY, text, {"Retry-After": "60"})
        self._requests.count(who)
        if grant is None:
            text = "Send a token: “Authorization: Bearer …”. This one is missing, wrong, expired or revoked."
            return self._refused(401, ErrorCode.NOT_ALLOWED, text, {"WWW-Authenticate": "Bearer"})
        if len(arrived.body) > LONGEST:
            return self._refused(413, ErrorCode.MALFORMED, f"A request has {LONGEST} bytes at most.")
        try:
            sent = Sent.model_validate_json(arrived.body)
        except ValidationError:
            return self._refused(400, ErrorCode.MALFORMED, _SHAPE)
        return await self._perform(grant, sent, arrived.headers.get("idempotency-key") or generate_key())

    async def _authenticate(self, secret: str) -> TokenGrant | None:
        """Look up a token and record its use, with at most one write a minute. Raises UnavailableError."""
        store, now = self._engine.store, self._clock.now()
        grant = await store.read(lambda tx: tx.find_token(secret, now))
        if grant and (grant.last_used_at is None or now - grant.last_used_at >= timedelta(minutes=1)):
            await store.write(lambda tx: tx.set_token_used(grant.key, now))
        return grant

    async def _perform(self, grant: TokenGrant, sent: Sent, once: str) -> HttpResponse:
        """The same request with the same `once` is done once."""
        account, name = grant.account, grant.name
        digest = sha256(f"{grant.key} {once} {sent.model_dump_json()}".encode()).hexdigest()
        door = RequestSource.LINE if sent.line else RequestSource.PRESS if sent.press else RequestSource.FORM
        path = sent.path.removeprefix("/") or sent.press
        # In a chat only the platform knows who may start a group in a channel.
        may_start = account.is_email and await self._starting.may_start(LinkClaims(account.user), "")
        request = Request(
            f"api {digest}",
            account,
            ChannelRef.private(account),
            door,
            line=sent.line,
            path=self._paths.get(path, path),
            given=sent.values,
            draft=sent.draft,
            known=PlatformInfo(auth=grant.auth, has_forms=False, may_start=may_start),
        )
        answer = await self._engine.handle(request)
        if isinstance(answer, Form):
            why: ErrorCode | None = ErrorCode.INCOMPLETE
            text, posts = plain_form(answer, answer.reader), []
        else:
            why, text = answer.why, render_plain_reply(answer, answer.reader)
            posts = [
                Post(
                    f"dm:{name}" if to.is_private else f"#{to.channel}",
                    render_plain_text(view.blocks, view.reader),
                    is_edit,
                )
                for to, view, is_edit in answer.posts
            ]
        step = StepResult(
            self._clock.now(), name, sent.line or request.path, why is None, why, text, tuple(posts)
        )
        return _json(_STATUS.get(why, 200), step.to_json() | _next_steps(answer))

    def _refused(
        self, status: int, why: ErrorCode, text: str, headers: dict[str, str] | None = None
    ) -> HttpResponse:
        return _json(status, StepResult(self._clock.now(), None, "", False, why, text, ()).to_json(), headers)


def _next_steps(answer: Response) -> dict[str, Any]:
    """The buttons, the window and the file of an answer. Each `send` is the body of a request that goes on."""

    def say(words: LazyText | None) -> str | None:
        return None if words is None else format_text(words, answer.reader, PlainMarkup())

    if not isinstance(answer, Form):
        buttons = [
            {"label": say(each.label), "send": {"press": each.path, "values": dict(each.values)}}
            for each in list_buttons(answer.blocks)
        ]
        file = answer.file and {"name": answer.file.name, "text": answer.file.text}
        return {"buttons": buttons, "window": None, "file": file}
    fields = [
        {
            "name": each.name,
            "label": say(each.label),
            "hint": say(each.hint),
            "input": each.input.value,
            "required": each.required,
            "choices": [{"value": choice.value, "label": say(choice.label)} for choice in each.choices],
        }
        for each in answer.fields
    ]
    values = {each.name: each.value for each in answer.fields}
    send = {"path": answer.path, "draft": answer.draft, "values": values}
    window = {"title": say(answer.question or answer.title), "fields": fields, "send": send}
    return {"buttons": [], "window": window, "file": None}


def _json(status: int, body: dict[str, Any], headers: dict[str, str] | None = None) -> HttpResponse:
    return HttpResponse(
        status, json.dumps(body).encode(), JSON, {"Cache-Control": "no-store", **(headers or {})}
    )
