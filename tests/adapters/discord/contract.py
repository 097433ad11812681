"""Discord's published contract: every request of ours is checked against it.

It lies beside the repository (`shared/contracts/discord`). Where it is absent, tests that need it are skipped and say
so. CONVENOR_CONTRACTS names another folder.
"""

from __future__ import annotations

import json
import os
import re
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from jsonschema_rs import Draft7Validator, Draft202012Validator

ROOT = Path(__file__).parents[3]
FOLDER = Path(os.environ.get("CONVENOR_CONTRACTS") or ROOT.parent / "shared" / "contracts") / "discord"
needs_contract = pytest.mark.skipif(
    not FOLDER.is_dir(), reason=f"Discord's published contract is not in {FOLDER}"
)


@cache
def _spec() -> dict[str, Any]:
    read: dict[str, Any] = json.loads((FOLDER / "openapi" / "openapi.json").read_text(encoding="utf-8"))
    # Its own description says that whole numbers and strings stand for each other there.
    for schema in read["components"]["schemas"].values():
        if schema.get("format") == "snowflake":
            schema["type"] = ["string", "integer"]
    return read


@cache
def _routes() -> list[tuple[re.Pattern[str], str]]:
    routes = [(re.compile(re.sub(r"\{[^}]+\}", "[^/]+", path)), path) for path in _spec()["paths"]]
    # A path with fewer parameters is meant first: /webhooks/…/messages/@original.
    return sorted(routes, key=lambda route: route[1].count("{"))


@cache
def _validator(method: str, path: str) -> Draft202012Validator | None:
    operation = _spec()["paths"][path].get(method.lower())
    if operation is None:
        raise AssertionError(f"Discord has no {method} {path}")
    content = operation.get("requestBody", {}).get("content", {})
    schema = content.get("application/json", {}).get("schema")
    return Draft202012Validator({"components": {"schemas": _used_by(schema)}, **schema}) if schema else None


def _used_by(schema: Any) -> dict[str, Any]:
    """The named schemas to which it refers. A validator would read all others, too."""
    used: dict[str, Any] = {}
    left = [schema]
    while left:
        for name in {*re.findall(r'"#/components/schemas/(\w+)"', json.dumps(left.pop()))} - {*used}:
            used[name] = _spec()["components"]["schemas"][name]
            left.append(used[name])
    return used


def faults(method: str, path: str, body: Any) -> list[str]:
    """What is wrong with a request, by the published specification. `path` without the version."""
    if not FOLDER.exists():
        return []
    template = next((template for pattern, template in _routes() if pattern.fullmatch(path)), None)
    if template is None:
        return [f"Discord has no {path}"]
    return list(_faults(method, template, json.dumps(body)))


@cache
def _faults(method: str, path: str, body: str) -> tuple[str, ...]:
    """Looking through all our commands takes seconds, and each start of the bot sends them."""
    validator = _validator(method, path)
    if validator is None:
        return () if body in ("null", "{}") else (f"{method} {path} takes no body",)
    errors = validator.iter_errors(json.loads(body))
    return tuple(f"{error.instance_path}: {error.message[:300]}" for error in errors)


@cache
def inbound(name: str) -> Draft7Validator:
    """The published schema of something that Discord sends; without the files anything fits."""
    if not FOLDER.exists():
        return Draft7Validator({})
    schema = json.loads((FOLDER / "inbound-schemas" / f"{name}.json").read_text("utf-8"))
    return Draft7Validator(schema, validate_formats=False)
