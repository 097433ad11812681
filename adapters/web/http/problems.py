"""Error responses, as problem details (RFC 9457)."""

import logging
from collections.abc import Iterable, Mapping
from enum import StrEnum
from http import HTTPStatus
from typing import Final

from fastapi import Response
from fastapi.exceptions import RequestValidationError
from starlette.exceptions import HTTPException

from adapters.common.errors import log_error_with_reference
from bot.domain.schemas import Schema
from bot.ports.store import UnavailableError

log = logging.getLogger(__name__)

PROBLEM_CONTENT_TYPE: Final = "application/problem+json"
_MAX_FIELD_PROBLEMS: Final = 20
_MAX_FIELD_NAME_LENGTH: Final = 100


class ProblemCode(StrEnum):
    """The kind of an error. These values are stable."""

    BAD_REQUEST = "bad_request"
    UNAUTHENTICATED = "unauthenticated"
    INSUFFICIENT_SCOPE = "insufficient_scope"
    NOT_ALLOWED = "not_allowed"
    NOT_FOUND = "not_found"
    METHOD_NOT_ALLOWED = "method_not_allowed"
    REQUEST_TIMEOUT = "request_timeout"
    CONFLICT = "conflict"
    CONTENT_TOO_LARGE = "content_too_large"
    UNSUPPORTED_MEDIA_TYPE = "unsupported_media_type"
    INVALID = "invalid"
    IDEMPOTENCY_KEY_REUSED = "idempotency_key_reused"
    RATE_LIMITED = "rate_limited"
    INTERNAL_ERROR = "internal_error"
    UNAVAILABLE = "unavailable"


STATUS_BY_CODE: Final = {
    ProblemCode.BAD_REQUEST: 400,
    ProblemCode.UNAUTHENTICATED: 401,
    ProblemCode.NOT_ALLOWED: 403,
    ProblemCode.INSUFFICIENT_SCOPE: 403,
    ProblemCode.NOT_FOUND: 404,
    ProblemCode.METHOD_NOT_ALLOWED: 405,
    ProblemCode.REQUEST_TIMEOUT: 408,
    ProblemCode.CONFLICT: 409,
    ProblemCode.CONTENT_TOO_LARGE: 413,
    ProblemCode.UNSUPPORTED_MEDIA_TYPE: 415,
    ProblemCode.INVALID: 422,
    ProblemCode.IDEMPOTENCY_KEY_REUSED: 422,
    ProblemCode.RATE_LIMITED: 429,
    ProblemCode.INTERNAL_ERROR: 500,
    ProblemCode.UNAVAILABLE: 503,
}
"""The first code of a status is its default."""


class FieldProblem(Schema):
    """An error in one value of a request."""

    field: str
    """The name of a parameter, or a path in the body such as "ballot.choice"."""
    detail: str


class Problem(Schema):
    """Why a request was refused (RFC 9457)."""

    title: str
    """The name of the HTTP status."""
    status: int
    code: ProblemCode
    detail: str
    """An explanation for people. Its wording may change."""
    errors: list[FieldProblem]


class ApiError(Exception):
    """The error that ends an API request with a problem document."""

    def __init__(
        self,
        code: ProblemCode,
        detail: str,
        errors: Iterable[FieldProblem] = (),
        headers: Mapping[str, str] | None = None,
    ) -> None:
        super().__init__(detail)
        status = STATUS_BY_CODE[code]
        self.problem = Problem(
            title=HTTPStatus(status).phrase, status=status, code=code, detail=detail, errors=[*errors]
        )
        self.headers = {"Cache-Control": "no-store", **(headers or {})}

    @classmethod
    def from_http_error(cls, error: HTTPException) -> ApiError:
        """Convert an error of the HTTP layer. Unless it has its own explanation, it gets that of its status."""
        status = HTTPStatus(error.status_code)
        code = next(code for code, known in STATUS_BY_CODE.items() if known == status)
        return cls(code, f"{status.description}." if error.detail == status.phrase else error.detail, (), error.headers)

    def to_response(self) -> Response:
        """Render the problem document."""
        return Response(self.problem.model_dump_json(), self.problem.status, self.headers, PROBLEM_CONTENT_TYPE)


def make_not_found_error() -> ApiError:
    """Make the error for something that does not exist, or that the caller may not know of."""
    return ApiError(ProblemCode.NOT_FOUND, "This resource does not exist, or you do not have access to it.")


def convert_error(error: Exception) -> ApiError:
    """Convert any exception from a route. A bug is logged under a reference that the caller can quote."""
    match error:
        case ApiError():
            return error
        case RequestValidationError():
            return _convert_validation_error(error)
        case HTTPException():
            return ApiError.from_http_error(error)
        case UnavailableError():
            log.error("store unavailable: %s", error, extra={"action": "store_unavailable"})
            detail = "Convenor cannot connect to its database. Please try again shortly."
            return ApiError(ProblemCode.UNAVAILABLE, detail, headers={"Retry-After": "60"})
        case _:
            reference = log_error_with_reference(log, "internal error in the API", "fault", error)
            return ApiError(ProblemCode.INTERNAL_ERROR, f"Something went wrong. Reference: {reference}")


def _convert_validation_error(error: RequestValidationError) -> ApiError:
    problems = error.errors()
    if any(problem["loc"][0] == "path" for problem in problems):
        return make_not_found_error()
    errors = (
        FieldProblem(
            field=_replace_surrogates(".".join(map(str, problem["loc"][1:]))[:_MAX_FIELD_NAME_LENGTH]),
            detail=_replace_surrogates(problem["msg"]),
        )
        for problem in problems[:_MAX_FIELD_PROBLEMS]
    )
    return ApiError(ProblemCode.INVALID, "The request has missing or invalid values.", errors)


def _replace_surrogates(text: str) -> str:
    """Make text from a request encodable. JSON can contain lone surrogates, but UTF-8 cannot."""
    return text.encode(errors="replace").decode()
