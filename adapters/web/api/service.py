"""Authentication and execution of API requests."""

import asyncio
import hmac
import json
from collections.abc import Awaitable, Callable, Collection, Mapping, Sequence
from dataclasses import field, replace
from itertools import takewhile
from typing import Final
from weakref import WeakValueDictionary

import fastapi

from adapters.common.http import get_client_ip, get_client_network, get_path
from adapters.common.rate_limits import SlidingWindowRateLimiter
from adapters.web.api.operations import ACCOUNT_PREFIX, Operation, make_url_path
from adapters.web.http.problems import ApiError, FieldProblem, ProblemCode, make_not_found_error
from adapters.web.routing import parse_accept_language
from bot.addresses import AccountRef, ChannelRef
from bot.blocks import ButtonRow, Select, Table, list_warnings
from bot.contracts.auth import AuthLevel
from bot.contracts.form_fields import FormField
from bot.contracts.interactions import Form, Reply, Request, RequestSource, Response, SystemActor, UserLocale
from bot.contracts.platform_info import PlatformInfo
from bot.dates.units import MINUTE
from bot.domain.schemas import RequestBody, Schema
from bot.engine.dispatcher import Engine
from bot.engine.queries import run_queries
from bot.errors import CommandError, ErrorCode, FieldError
from bot.framework.error_replies import render_command_error
from bot.framework.resources import Query
from bot.framework.signature import SKIP_CONFIRMATION_PARAM
from bot.frozen import frozen
from bot.i18n import Text, to_text
from bot.i18n.languages import find_supported_language
from bot.ports.clock import Clock
from bot.ports.store import TokenGrant, Transaction, UnavailableError
from bot.rendering.formatter import format_plain_text
from bot.rendering.phrases import join_sentences
from bot.rendering.plain_text import render_plain_text
from bot.system import generate_key

MAX_REQUESTS_PER_MINUTE: Final = 60
"""The limit per account, and per network for requests without a valid token."""
_PROBLEM_CODES: Final = {
    ErrorCode.NOT_ALLOWED: ProblemCode.NOT_ALLOWED,
    ErrorCode.NOT_FOUND: ProblemCode.NOT_FOUND,
    ErrorCode.UNKNOWN_COMMAND: ProblemCode.NOT_FOUND,
    ErrorCode.MALFORMED: ProblemCode.INVALID,
    ErrorCode.INCOMPLETE: ProblemCode.INVALID,
    ErrorCode.CONFLICT: ProblemCode.CONFLICT,
    ErrorCode.BUSY: ProblemCode.UNAVAILABLE,
    ErrorCode.INTERNAL_ERROR: ProblemCode.INTERNAL_ERROR,
}


@frozen
class Caller:
    """Who sent a request. Without a grant, it is the public."""

    grant: TokenGrant | None
    secret: str = field(repr=False)
    language: str

    def make_request(self, source: RequestSource, path_values: Mapping[str, str]) -> Request:
        """Make an engine request in the group that the URL names, or else in a private conversation."""
        actor = self.grant.account if self.grant else SystemActor.PUBLIC
        level = self.grant.auth_level if self.grant else AuthLevel.READ_TOKEN
        channel = (
            ChannelRef.for_private_conversation(actor)
            if isinstance(actor, AccountRef) and "group" not in path_values
            else ChannelRef.for_page(path_values.get("group", ""))
        )
        arguments = {name: value for name, value in path_values.items() if name != "group"}
        info = PlatformInfo(locale=self.language, auth_level=level, can_create_group=False)
        return Request("", actor, channel, source, arguments=arguments, platform_info=info)

    def make_digest(self, *parts: object) -> str:
        """Derive a request id. The database lacks the token, so the id cannot reveal a secret vote."""
        return f"api {hmac.digest(self.secret.encode(), json.dumps(parts).encode(), 'sha256').hex()}"


class ApiService[T: Transaction]:
    """What the API's routes do: authenticate, read and write.

    Args:
        can_create_group: Returns whether an account may create a group outside a chat.
    """

    def __init__(
        self, engine: Engine[T], clock: Clock, can_create_group: Callable[[AccountRef], Awaitable[bool]]
    ) -> None:
        self._engine = engine
        self._clock = clock
        self._can_create_group = can_create_group
        self._rate_limiter = SlidingWindowRateLimiter(clock, MAX_REQUESTS_PER_MINUTE, MINUTE)
        self._key_locks = WeakValueDictionary[str, asyncio.Lock]()

    async def authenticate(self, http_request: fastapi.Request) -> Caller:
        """Identify the caller by their bearer token, and count the request. Cookies are ignored.

        Raises:
            ApiError: The rate limit is exhausted, or the token is invalid, required or read-only.
        """
        header = http_request.headers.get("authorization", "")
        scheme, _, secret = header.partition(" ")
        secret = secret.strip()
        grant = await self._find_grant(secret) if scheme.casefold() == "bearer" else None
        key = str(grant.account) if grant else f"network {get_client_network(get_client_ip(http_request))}"
        if not self._rate_limiter.admit(key):
            detail = f"The limit is {MAX_REQUESTS_PER_MINUTE} requests a minute. Try again in a minute."
            raise ApiError(ProblemCode.RATE_LIMITED, detail, headers={"Retry-After": "60"})
        is_write = http_request.method == "POST"
        if grant is None and (header or is_write or get_path(http_request).startswith(ACCOUNT_PREFIX)):
            detail = "The API token is missing, incorrect, expired or revoked. Send “Authorization: Bearer TOKEN”."
            raise ApiError(ProblemCode.UNAUTHENTICATED, detail, headers={"WWW-Authenticate": "Bearer"})
        if grant and is_write and grant.auth_level < AuthLevel.WRITE_TOKEN:
            raise ApiError(
                ProblemCode.INSUFFICIENT_SCOPE,
                "This API token is read-only. To make changes, create a token with scope:write.",
                headers={"WWW-Authenticate": 'Bearer error="insufficient_scope", scope="write"'},
            )
        language = parse_accept_language({"accept-language": http_request.headers.get("accept-language", "")})
        return Caller(grant, secret, language)

    async def _find_grant(self, secret: str) -> TokenGrant | None:
        """Look up a token and record its use, with at most one write a minute."""
        store = self._engine.store
        now = self._clock.now()
        grant = await store.read(lambda tx: tx.find_token_grant(secret, now))
        if grant and (grant.last_used_at is None or now - grant.last_used_at >= MINUTE):
            await store.write(lambda tx: tx.set_token_used(grant.key, now))
        return grant

    async def read(self, caller: Caller, query: Query, values: Mapping[str, str]) -> Schema:
        """Run a query with the values of its path and its filters.

        Raises:
            ApiError: The caller may not read it, or a value is invalid.
        """
        try:
            _, models = await run_queries(self._engine, caller.make_request(RequestSource.PAGE, values), [query.path])
        except CommandError as error:
            locale = UserLocale(find_supported_language(caller.language) or "en")
            raise _convert_refusal(render_command_error(error, locale), query.path_params) from error
        model = models[query.path]
        assert model is not None, "the query is not optional"
        return model

    async def write(
        self,
        caller: Caller,
        operation: Operation,
        path_values: Mapping[str, str],
        body: RequestBody,
        idempotency_key: str | None,
    ) -> fastapi.Response:
        """Execute an operation's command, and respond with its result.

        Raises:
            ApiError: The command was refused, and nothing was changed.
        """
        request = await self._prepare_request(caller, operation, path_values, body)
        key = idempotency_key or generate_key()
        request = replace(request, id=caller.make_digest(key, operation.path, path_values, body.model_dump_json()))
        reply = await (
            self._handle_once(request, caller.make_digest(key)) if idempotency_key else self._engine.handle(request)
        )
        if isinstance(reply, Form):
            reply = _explain_form(reply, self._engine.parser.parse(request).missing_param_names)
        if not reply.is_successful:
            raise _convert_refusal(reply, operation.path_params, body.field_names)
        return await self._render_result(caller, operation, {**request.arguments, **path_values}, reply)

    async def _prepare_request(
        self, caller: Caller, operation: Operation, path_values: Mapping[str, str], body: RequestBody
    ) -> Request:
        """Check that the caller belongs to the group, and convert the body to arguments."""
        request = caller.make_request(RequestSource.FORM, path_values)
        viewer, _ = await run_queries(self._engine, request, ())
        # An address is not evidence of membership, as a chat channel is, so nobody joins through the API.
        if "group" in path_values and not viewer.is_member:
            if viewer.group is None:
                raise make_not_found_error()
            raise ApiError(ProblemCode.NOT_ALLOWED, "Only members can make changes in this group.")
        current = None
        if operation.query and operation.mutation and operation.mutation.body and not operation.creates:
            current = await self.read(caller, operation.query, path_values)
        try:
            arguments = {**body.to_arguments(current), **request.arguments}
        except CommandError as error:
            raise _convert_refusal(render_command_error(error, viewer.locale), ()) from error
        if SKIP_CONFIRMATION_PARAM in self._engine.signatures[operation.command.path].params_by_name:
            arguments.setdefault(SKIP_CONFIRMATION_PARAM, "yes")
        info = request.platform_info
        if caller.grant and "group" not in path_values:
            info = replace(info, can_create_group=await self._can_create_group(caller.grant.account))
        return replace(request, path=operation.command.path, arguments=arguments, platform_info=info)

    async def _handle_once(self, request: Request, key_id: str) -> Response:
        """Execute a request, unless its idempotency key has completed a different one."""
        store = self._engine.store

        def mark_used(tx: T) -> None:
            if tx.find_stored_reply(request.id) is not None and tx.find_stored_reply(key_id) is None:
                tx.store_reply(key_id, self._clock.now(), "")

        async with self._key_locks.setdefault(key_id, asyncio.Lock()):
            if await store.read(
                lambda tx: tx.find_stored_reply(key_id) is not None and tx.find_stored_reply(request.id) is None
            ):
                detail = "This Idempotency-Key has already been used for a different request. Use a new key."
                raise ApiError(ProblemCode.IDEMPOTENCY_KEY_REUSED, detail)
            response = await self._engine.handle(request)
            await store.write(mark_used)
            return response

    async def _render_result(
        self, caller: Caller, operation: Operation, arguments: Mapping[str, str], reply: Reply
    ) -> fastapi.Response:
        """Respond to a successful command. Its `arguments` include the values of the URL's path."""
        new_id = reply.list_item.short_id if reply.list_item else None
        query = operation.query
        if query is None:
            return fastapi.Response(status_code=204)
        # A filter that the command has too, such as the period of a report, selects the result.
        names = {*operation.path_params, *(query.filters.model_fields if query.filters else ())}
        values = {name: value for name, value in arguments.items() if name in names}
        if name := operation.created_param:
            if new_id is None:  # Nothing was new, or the stored reply to a repeated request has expired.
                return fastapi.Response(status_code=204)
            values[name] = new_id
        status = 200
        headers = {}
        if operation.creates:
            status = 201
            headers = {"Location": make_url_path(query.path).format_map(values)}
        try:
            return make_json_response(
                _add_doubtful_rows(await self.read(caller, query, values), reply), status, headers
            )
        except ApiError, UnavailableError:  # The change is committed, so the response must not be an error.
            return fastapi.Response(status_code=204)


def make_json_response(model: Schema, status: int = 200, headers: Mapping[str, str] | None = None) -> fastapi.Response:
    """Serialise a read model. It depends on the caller, so it must not be cached."""
    headers = {"Cache-Control": "no-store", **(headers or {})}
    return fastapi.Response(model.model_dump_json(), status, headers, "application/json")


def _add_doubtful_rows(result: Schema, reply: Reply) -> Schema:
    """Add the rows that a reply marks to the result of an import, because the API has no preview."""
    rows = [
        ": ".join(format_plain_text(to_text(cell), reply.locale) for cell in (title, *row[1:]))
        for block in reply.blocks
        if isinstance(block, Table) and "doubtful_rows" in type(result).model_fields
        for row in block.rows
        for title in list_warnings(row[0])
    ]
    return result.model_copy(update={"doubtful_rows": rows}) if rows else result


def _format_reply(reply: Reply) -> str:
    blocks = [block for block in reply.blocks if not isinstance(block, ButtonRow | Select)]
    return render_plain_text(blocks, reply.locale).strip()


def _explain_form(form: Form, missing_names: Sequence[str]) -> Reply:
    """Turn a request for more input into an error that names the fields."""
    names = missing_names or [field.name for field in form.fields if field.required and not field.value]
    required = tuple(FieldError(name, Text("This field is required.")) for name in names)
    columns = takewhile(lambda field: field.name.endswith("="), form.fields)  # The unanswered ones come first.
    errors = tuple(map(_explain_column, columns)) or form.field_errors or required
    error = CommandError(Text("More information is needed."), ErrorCode.INCOMPLETE, errors)
    return render_command_error(error, form.locale)


def _convert_refusal(
    reply: Reply, path_params: Collection[str], field_names: Mapping[str, str] | None = None
) -> ApiError:
    """Convert an error reply. `field_names` maps parameters to the fields of the body, if they differ."""
    assert reply.error_code is not None
    code = _PROBLEM_CODES[reply.error_code]
    errors = [
        FieldProblem(
            field=(field_names or {}).get(error.field, error.field),
            detail=format_plain_text(error.text, reply.locale),
        )
        for error in reply.field_errors
        if error.field not in path_params
    ]
    if code in (ProblemCode.NOT_FOUND, ProblemCode.INVALID):
        # Hidden and absent resources must look the same.
        if len(errors) < len(reply.field_errors) or (code is ProblemCode.NOT_FOUND and not errors):
            return make_not_found_error()
        code = ProblemCode.INVALID
    return ApiError(code, _format_reply(reply), errors)


def _explain_column(menu: FormField) -> FieldError:
    """Turn the menu of a table's column into an error that gives the values to send."""
    name, _, prefix = menu.name.partition(" ")
    answers = ", ".join(prefix + choice.value for choice in menu.choices)
    request = Text("Send one of these: {answers}.", answers=answers)
    return FieldError(name, join_sentences(menu.error or menu.hint, request))
