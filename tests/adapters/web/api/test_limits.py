"""The API's schema states the limits of the commands, and a request past one is told which it is."""

import json
import re
from collections.abc import Iterator
from typing import Any

import pytest

from adapters.common.http import MAX_BODY_BYTES
from adapters.web.api.operations import API_PREFIX, Operation, list_operations
from bot.dates.results import MAX_PHRASE_LENGTH
from bot.framework.param_limits import MAX_REFERENCE_LENGTH, find_max_items
from bot.framework.params import (
    CustomParam,
    DurationParam,
    IntParam,
    ListParam,
    LongTextParam,
    ParamType,
    TextParam,
    ValueSyntax,
)
from bot.untrusted_json import MAX_JSON_DEPTH
from scripts.docs.api import OPENAPI_FILE
from tests.support.chat.parsing import REGISTRY, SIGNATURES
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.large_lists import create_large_group
from tests.support.web.api_client import create_api_client
from tests.support.web.site import Site

pytestmark = pytest.mark.sqlite

DESCRIPTION = json.loads(OPENAPI_FILE.read_text(encoding="utf-8"))
WRITES = [
    operation
    for operation in list_operations([*REGISTRY.queries.values()], [*REGISTRY.mutations.values()])
    if operation.method == "POST"
]


def iter_fields() -> Iterator[tuple[Operation, str, ParamType, dict[str, Any]]]:
    """Yield each field of each body, with its command's parameter and the keywords of all its alternatives."""
    for operation in WRITES:
        body = DESCRIPTION["paths"][operation.path]["post"]["requestBody"]["content"]["application/json"]["schema"]
        model = DESCRIPTION["components"]["schemas"][merge(body)["$ref"].rpartition("/")[2]]
        own_body = operation.mutation and operation.mutation.body
        param_names = {field: name for name, field in own_body.field_names.items()} if own_body else {}
        params = SIGNATURES[operation.command.path].params_by_name
        for name, schema in model["properties"].items():
            if name != "ballot":  # Its poll limits it.
                yield operation, name, params[param_names.get(name, name)].type, merge(schema)


def merge(schema: dict[str, Any]) -> dict[str, Any]:
    return {key: value for each in schema.get("anyOf", ()) for key, value in merge(each).items()} | schema


def get_expected_keywords(kind: ParamType) -> dict[str, int]:
    if isinstance(kind, TextParam | LongTextParam | CustomParam):
        return {"maxLength": kind.max_length}
    if isinstance(kind, IntParam | DurationParam):
        return {"minimum": kind.min_value, "maximum": kind.max_value}
    return {"maxItems": max_items} if (max_items := find_max_items(kind)) else {}


def test_schema_states_the_limit_of_every_parameter() -> None:
    for operation, name, kind, schema in iter_fields():
        if name == "when":
            continue  # It is one time, or an object with a rule. Several times have their own route.
        is_rule = kind.syntax is ValueSyntax.RECURRENCE  # Its first and last day have fields of their own.
        expected = {"maxLength": MAX_PHRASE_LENGTH} if is_rule else get_expected_keywords(kind)
        assert {keyword: schema.get(keyword) for keyword in expected} == expected, (operation.path, name)
        if isinstance(kind, ListParam):
            assert schema["items"]["maxLength"] == kind.max_length, (operation.path, name)


async def test_value_past_its_limit_is_refused_with_that_limit(unlimited_site: Site) -> None:
    ana, *_ = await create_group(unlimited_site.world)
    client = await create_api_client(unlimited_site, ana)
    makers = {"maxLength": lambda n: "x" * n, "maxItems": lambda n: [1] * n, "maximum": int}
    for operation, name, _, schema in iter_fields():
        path = re.sub(r"\{\w+\}", "1", operation.path.removeprefix(API_PREFIX).replace("{group}", "~1"))
        for keyword in makers.keys() & schema.keys():
            limit = int(schema[keyword])
            errors = (await client.post(path, {name: makers[keyword](limit + 1)}, expect="refusal"))["errors"]
            assert any(error["field"] == name and f" {limit}" in error["detail"] for error in errors), (path, errors)


@pytest.mark.slow
async def test_longest_lists_of_people_are_accepted(unlimited_site: Site) -> None:
    ana, names = await create_large_group(unlimited_site.world, 200)
    client = await create_api_client(unlimited_site, ana)
    ids = [*range(2, 202)]
    assert len((await client.post("actions", {"text": "Read it", "who": ids}))["assignees"]) == 200
    await client.post("reminders", {"text": "Read it", "when": "2026-12-09T10:00:00Z", "to": ids[:20]})
    await ana.send(f'/remind "Read it" friday to:"{", ".join(names[:20])}"')
    await client.post("meetings/M-1/write-up", {"who": names})
    assert names[-1] in (await client.get("meetings/M-1")).text
    refusal = await client.post("actions", {"text": "Tea", "who": "x" * (MAX_REFERENCE_LENGTH + 1)}, expect="refusal")
    assert "at most 200 characters" in refusal.text


async def test_deep_or_large_body_is_refused_with_its_limit(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    client = await create_api_client(site, ana)

    def nest(levels: int) -> bytes:
        return b'{"question":' * levels + b"1" + b"}" * levels

    assert (await client.post("polls", nest(MAX_JSON_DEPTH), expect="refusal")).problem == (422, "invalid", "question")
    for body in (nest(MAX_JSON_DEPTH + 1), nest(900), b"[" * MAX_BODY_BYTES):
        refusal = await client.post("polls", body, expect="refusal")
        assert refusal.problem == (400, "bad_request")
        assert "more than 64 levels" in refusal["detail"]
    await client.post("polls", b'{"question": "Tea?", "text": "%s"}' % (b"[" * 100))
    await client.post("polls", b'{"question": "More tea?"}'.ljust(MAX_BODY_BYTES))
    assert "more than 1 MiB" in (await client.post("polls", b" " * (MAX_BODY_BYTES + 1), expect="refusal"))["detail"]
