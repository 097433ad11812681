"""The FastAPI application that has a route for each operation, and its OpenAPI description."""

import re
from collections.abc import Callable, Coroutine, Mapping
from functools import lru_cache
from inspect import Parameter, Signature, getdoc
from typing import Annotated, Any, Final, Literal, override
from urllib.parse import urlencode

from fastapi import APIRouter, Body, FastAPI, Header, Path, Request, Response
from fastapi import Query as QueryParam
from fastapi.routing import APIRoute
from pydantic import create_model
from starlette.exceptions import HTTPException
from starlette.routing import compile_path

from adapters.common.http import MAX_BODY_BYTES, get_path
from adapters.web.api.bodies import make_body_model
from adapters.web.api.operations import ACCOUNT_PREFIX, API_PREFIX, Operation, list_operations
from adapters.web.api.service import MAX_REQUESTS_PER_MINUTE, ApiService, make_json_response
from adapters.web.http.problems import (
    PROBLEM_CONTENT_TYPE,
    ApiError,
    FieldProblem,
    Problem,
    ProblemCode,
    convert_error,
    make_not_found_error,
)
from adapters.web.routing import GROUP_PATTERN
from bot.domain.schemas import CursorPage, RequestBody, WebhookEvent
from bot.framework.registry import Registry
from bot.framework.resources import Mutation, Query, WebhookEventType
from bot.framework.signature import get_signature
from bot.untrusted_json import MAX_JSON_DEPTH, JsonTooDeepError, parse_json

_Endpoint = Callable[..., Coroutine[Any, Any, Response]]
_DESCRIPTION: Final = (
    "Read and change your working groups. An API token acts as its owner. Without one, you can read what the"
    " public can read. [The API guide](/help/reference/api) explains tokens, errors, lists and webhooks."
    f" A body has at most {MAX_BODY_BYTES:,} bytes and {MAX_JSON_DEPTH} levels of nesting, and you can send"
    f" {MAX_REQUESTS_PER_MINUTE} requests a minute. [Other limits](/help/reference/limits) apply as in a chat."
)
_Group = Annotated[str, Path(pattern=f"^{GROUP_PATTERN}$", description="The group's `address`.")]
_Id = Annotated[str, Path(pattern=r"^[A-Za-z0-9.-]{1,40}$", description="The item's `id`.")]
_Cursor = Annotated[
    str, QueryParam(pattern=r"^[A-Za-z0-9_-]{1,40}$", description="The `next_cursor` of the previous page.")
]
_IdempotencyKey = Annotated[
    str,
    Header(
        alias="Idempotency-Key",
        max_length=255,
        description="A unique value that makes a retry safe. The request is executed at most once.",
    ),
]
_WEBHOOK_HEADERS: Final = {
    "webhook-id": "The same for every attempt to deliver an event.",
    "webhook-timestamp": "The Unix time of this attempt.",
    "webhook-signature": "The signature, as Standard Webhooks defines it.",
}


class _ApiRoute(APIRoute):
    """A route that authenticates before it parses the body, and answers every error with a problem."""

    @override
    def get_route_handler(self) -> Callable[[Request], Coroutine[Any, Any, Response]]:
        handler = super().get_route_handler()

        async def handle(request: Request) -> Response:
            try:
                request.state.caller = await _get_service(request).authenticate(request)
                if request.method == "POST" and (body := await request.body()):
                    _require_json(request.headers.get("content-type", ""), body)
                return await handler(request)
            except Exception as error:  # noqa: BLE001 - it is logged, and must end only this request
                return convert_error(error).to_response()

        return handle


def _require_json(content_type: str, body: bytes) -> None:
    """Raise ApiError for a body that FastAPI would refuse without saying why."""
    if content_type.partition(";")[0].strip().lower() != "application/json":
        detail = "Send the body as JSON, with “Content-Type: application/json”."
        raise ApiError(ProblemCode.UNSUPPORTED_MEDIA_TYPE, detail)
    try:
        parse_json(body)
    except JsonTooDeepError as error:
        detail = f"The body was not read, because {error}. Send only the fields that the schema describes."
        raise ApiError(ProblemCode.BAD_REQUEST, detail) from None
    except ValueError:
        raise ApiError(ProblemCode.BAD_REQUEST, "The body is not valid JSON.") from None


def _get_service(request: Request) -> ApiService[Any]:
    service: ApiService[Any] = request.state.api_service
    return service


def get_api_app(registry: Registry[Any]) -> FastAPI:
    """Return the application for a registry. It is stateless: a request brings `state.api_service`."""
    return _create_app(
        tuple(registry.queries.values()),
        tuple(registry.mutations.values()),
        tuple((kind, lookup.short_id_prefix) for kind, lookup in registry.entities.items()),
        tuple(registry.webhook_event_types.values()),
    )


@lru_cache(maxsize=4)
def _create_app(
    queries: tuple[Query, ...],
    mutations: tuple[Mutation, ...],
    id_prefixes: tuple[tuple[str, str], ...],
    event_types: tuple[WebhookEventType, ...],
) -> FastAPI:
    operations = list_operations(queries, mutations)
    patterns = [(compile_path(operation.path)[0], operation.method) for operation in operations]

    async def handle_unmatched(request: Request, error: Exception) -> Response:
        # Starlette's own Allow header names only the first route of a path.
        methods = sorted({method for pattern, method in patterns if pattern.match(get_path(request))})
        if not methods:
            return make_not_found_error().to_response()
        allow = ", ".join(methods)
        return ApiError(ProblemCode.METHOD_NOT_ALLOWED, f"Use {allow}.", (), {"Allow": allow}).to_response()

    app = FastAPI(
        title="Convenor API",
        version="1",
        description=_DESCRIPTION,
        openapi_url=None,
        redirect_slashes=False,
        exception_handlers={HTTPException: handle_unmatched},
        telemetry={"tracing": False, "metrics": False, "logs": False, "auto_configure": False},
    )
    app.router.route_class = _ApiRoute
    for operation in operations:
        _add_route(app.router, operation, dict(id_prefixes))
    for event_type in event_types:
        _add_webhook(app.webhooks, event_type)
    return app


def _add_route(router: APIRouter, operation: Operation, id_prefixes: Mapping[str, str]) -> None:
    query = operation.query
    responses = dict[int | str, dict[str, Any]]()
    success_status = 200 if query else 204
    segments = operation.path.removeprefix(API_PREFIX).removeprefix("/groups/{group}").split("/")
    is_public = operation.method == "GET" and not operation.path.startswith(ACCOUNT_PREFIX)
    if query and operation.method == "GET":
        endpoint = _make_read_endpoint(operation, query)
        name = query.read.__name__
        summary, _, description = (getdoc(query.read) or "").partition("\n\n")[0].partition(". ")
        if issubclass(query.schema, CursorPage):
            responses[200] = {"headers": _describe_header("Link", "The next page, if any (RFC 8288).")}
    else:
        endpoint = _make_write_endpoint(operation, id_prefixes)
        mutation = operation.mutation
        name = (mutation and mutation.operation_id) or _to_snake_case(operation.command.__name__)
        summary = (mutation and mutation.summary) or operation.command.description.source
        description = f"Runs `/{operation.command.path}`."
        if operation.creates:
            success_status = 201
            responses[201] = {"headers": _describe_header("Location", "The path of the new resource.")}
        responses[204] = {"description": "The request succeeded, but has no result that can be read."}
    for status in ("4XX", "5XX"):
        responses[status] = {
            "description": "The request was refused." if status == "4XX" else "The server failed or is busy.",
            "content": {PROBLEM_CONTENT_TYPE: {"schema": {"$ref": "#/components/schemas/Problem"}}},
        }
    router.add_api_route(
        operation.path,
        endpoint,
        methods=[operation.method],
        operation_id=name,
        summary=summary.removesuffix("."),
        description=description,
        tags=[segments[1] if segments[1:] else "groups"],
        status_code=success_status,
        response_model=query.schema if query else None,
        responses=responses,
        openapi_extra={"security": [{"token": []}, *([{}] if is_public else [])]},
    )


def _describe_header(name: str, description: str) -> dict[str, Any]:
    return {name: {"description": description, "schema": {"type": "string"}}}


def _to_snake_case(name: str) -> str:
    return re.sub(r"(?<!^)(?=[A-Z])", "_", name).lower()


def _make_read_endpoint(operation: Operation, query: Query) -> _Endpoint:
    fields = query.filters.model_fields if query.filters else {}
    filters = {name: field for name, field in fields.items() if name not in operation.path_params}

    async def read(http_request: Request, **_: object) -> Response:
        if unknown := [name for name in http_request.query_params if name not in filters]:
            error = FieldProblem(field=unknown[0][:100], detail="This parameter does not exist.")
            raise ApiError(ProblemCode.INVALID, "The request has an unknown query parameter.", [error])
        values = {**http_request.query_params, **http_request.path_params}
        model = await _get_service(http_request).read(http_request.state.caller, query, values)
        headers = {}
        if isinstance(model, CursorPage) and model.next_cursor:
            next_query = urlencode({**http_request.query_params, "cursor": model.next_cursor})
            headers["Link"] = f'<{get_path(http_request)}?{next_query}>; rel="next"'
        return make_json_response(model, headers=headers)

    params: dict[str, tuple[Any, Any]] = {}
    for name, field in filters.items():
        annotation = Annotated[field.rebuild_annotation(), QueryParam(description=field.description)]  # type: ignore[valid-type]
        default = Parameter.empty if field.is_required() else field.get_default(call_default_factory=True)
        params[name] = _Cursor if name == "cursor" else annotation, default
    return _declare_params(read, operation, params)


def _make_write_endpoint(operation: Operation, id_prefixes: Mapping[str, str]) -> _Endpoint:
    model = (operation.mutation and operation.mutation.body) or make_body_model(
        get_signature(operation.command), operation.path_params, id_prefixes
    )

    async def write(
        http_request: Request, body: RequestBody | None, idempotency_key: str | None, **_: object
    ) -> Response:
        return await _get_service(http_request).write(
            http_request.state.caller,
            operation,
            http_request.path_params,
            body or model.model_construct(),
            idempotency_key,
        )

    is_required = any(field.is_required() for field in model.model_fields.values())
    body = Annotated[model, Body()], Parameter.empty if is_required else None
    return _declare_params(write, operation, {"body": body, "idempotency_key": (_IdempotencyKey, None)})


def _declare_params(endpoint: _Endpoint, operation: Operation, others: Mapping[str, tuple[Any, Any]]) -> _Endpoint:
    """Set the signature from which FastAPI validates and describes a request. `others` has types and defaults."""
    params: dict[str, tuple[Any, Any]] = {
        "http_request": (Request, Parameter.empty),
        **{name: (_Group if name == "group" else _Id, Parameter.empty) for name in operation.path_params},
        **others,
    }
    vars(endpoint)["__signature__"] = Signature(
        [
            Parameter(name, Parameter.KEYWORD_ONLY, annotation=annotation, default=default)
            for name, (annotation, default) in params.items()
        ]
    )
    return endpoint


def _add_webhook(router: APIRouter, event_type: WebhookEventType) -> None:
    name = event_type.name.replace(".", "_")
    data: Any = event_type.data
    literal: Any = Literal  # Its value is known only at run time.
    model = create_model(
        f"{name.title().replace('_', '')}Event",
        __base__=WebhookEvent,
        __doc__=event_type.description,
        __cls_kwargs__={"defer_build": False},
        type=(literal[event_type.name], ...),
        data=(data, ...),
    )

    def receive(body: object) -> None:
        """Stand for the receiver's endpoint, which is only described."""

    vars(receive)["__signature__"] = Signature([Parameter("body", Parameter.KEYWORD_ONLY, annotation=model)])
    headers = [
        {"name": header, "in": "header", "required": True, "description": text, "schema": {"type": "string"}}
        for header, text in _WEBHOOK_HEADERS.items()
    ]
    router.add_api_route(
        event_type.name,
        receive,
        methods=["POST"],
        operation_id=name,
        summary=event_type.name,
        description=event_type.description,
        status_code=204,
        response_description="Any status from 200 to 299 acknowledges the event.",
        responses={"default": {"description": "The event is sent again later, unless the status is 410."}},
        openapi_extra={"parameters": headers},
    )


def describe_api(registry: Registry[Any]) -> dict[str, Any]:
    """Return the OpenAPI description of a registry's API."""
    document = get_api_app(registry).openapi()
    problem = Problem.model_json_schema(ref_template="#/components/schemas/{model}")
    schemas = {**document["components"]["schemas"], **problem.pop("$defs"), "Problem": problem}
    schemas["AuditEntry"]["properties"]["kind"]["description"] = _describe_audit_kinds(registry)
    token = {"type": "http", "scheme": "bearer", "description": "An API token, from `/token add`."}
    components = {"schemas": dict(sorted(schemas.items())), "securitySchemes": {"token": token}}
    return {**document, "components": components}


def _describe_audit_kinds(registry: Registry[Any]) -> str:
    """List the kinds in Markdown. They are no enum, because a generated client would then refuse a new one."""
    kinds = (f"- `{kind}`: {text.source}" for kind, text in sorted(registry.audit.descriptions.items()))
    return "\n".join(("What happened. More kinds may be added.", "", *kinds))
