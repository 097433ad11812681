"""The names and shapes that outlast an upgrade in rows, jobs, buttons and links, as lines of text.

A release saves its lines, and every later version must accept each of them:

    column poll.state is "open"
    undo poll cancel.poll_key is string
    command poll vote requires: choice poll
"""

from __future__ import annotations

import inspect
import json
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import fields
from enum import EnumType
from typing import Any, get_args, get_type_hints

import sqlalchemy as sa
from pydantic import TypeAdapter

from adapters.common.links import claims
from bot.domain.charters import PollPolicy
from bot.domain.polls.poll_rules import _PARSERS
from bot.engine.dispatcher import DRAFT_BUTTON_PATHS
from bot.framework.buttons import COMMAND_MENU_PARAM, COMMAND_MENU_PATH
from bot.framework.params import ChoiceParam
from bot.framework.registry import Registry
from bot.framework.signature import CONTROL_ARGUMENT_NAMES, get_signature
from bot.framework.undo import _get_state_adapter
from bot.ports.queues import QueuePriority
from bot.rendering.reply_json import _DECODERS_BY_TAG, _ENCODERS, _TYPES_BY_TAG
from commands import FEATURES
from storage.account.delivery_log import NotificationPlanningBatch
from storage.db.base import PydanticJson
from storage.db.registry import metadata

_REQUIRES = " requires:"


def list_formats() -> list[str]:
    """List what this version accepts."""
    return sorted(
        {*_describe_features(), *_describe_columns(), *_describe_rules(), *_describe_blocks(), *_describe_tokens()}
    )


def list_unsupported(released: Iterable[str], current: Collection[str]) -> list[str]:
    """List the released lines that are gone, or whose subject now requires a field that an old value may lack."""
    requirements = defaultdict[str, list[set[str]]](list)
    for line in current:
        subject, _, names = line.partition(_REQUIRES)
        requirements[subject].append(set(names.split()))

    def is_supported(line: str) -> bool:
        subject, _, names = line.partition(_REQUIRES)
        return any(required.issubset(names.split()) for required in requirements[subject])

    return [line for line in released if not is_supported(line)]


def describe_json(subject: str, adapter: TypeAdapter[Any]) -> Iterator[str]:
    """Describe the keys, types and enum values of a JSON value. The names of its classes do not matter."""
    schema = adapter.json_schema()
    return _describe_schema(subject, schema, schema.get("$defs", {}))


def _describe_schema(subject: str, schema: Mapping[str, Any], definitions: Mapping[str, Any]) -> Iterator[str]:
    if "$ref" in schema:
        remaining = dict(definitions)  # A recursive type is described once.
        yield from _describe_schema(subject, remaining.pop(schema["$ref"].rpartition("/")[2], {}), remaining)
    for variant in (*schema.get("anyOf", ()), *schema.get("oneOf", ())):
        yield from _describe_schema(subject, variant, definitions)
    values = [schema["const"]] if "const" in schema else schema.get("enum")
    if values:
        yield from (f"{subject} is {json.dumps(value)}" for value in values)
    elif "properties" in schema or "prefixItems" in schema:
        yield _format_requirement(subject, schema.get("required", map(str, range(schema.get("minItems", 0)))))
    elif "type" in schema:
        yield f"{subject} is {schema.get('format', schema['type'])}"
    parts = {
        **schema.get("properties", {}),
        **dict(enumerate(schema.get("prefixItems", ()))),
        "*": schema.get("items", schema.get("additionalProperties")),
        "(key)": schema.get("propertyNames"),
    }
    for name, part in parts.items():
        if isinstance(part, dict):
            yield from list(_describe_schema(f"{subject}.{name}", part, definitions)) or [f"{subject}.{name}"]


def _format_requirement(subject: str, names: Iterable[str]) -> str:
    return " ".join((subject + _REQUIRES, *sorted(names)))


def _describe_choices(subject: str, value_type: Any) -> Iterator[str]:
    """Describe a name, and its values if its type is an enum or an optional one."""
    yield subject
    for option in (value_type, *get_args(value_type)):
        if isinstance(option, EnumType):
            yield from describe_json(subject, TypeAdapter(option))


def _describe_features() -> Iterator[str]:
    registry = Registry(FEATURES)
    yield from (f"job {job.kind} is for {job.entity_kind or job.subject_table}" for job in registry.jobs.values())
    yield from describe_json("planning batch", TypeAdapter(NotificationPlanningBatch))
    yield from (f"message {kind}" for kind in registry.messages)
    yield from (f"module {name}" for name in registry.modules)
    yield from (f"audit kind {kind}" for kind in registry.audit.descriptions)
    yield from (f"button {path}" for path in (*DRAFT_BUTTON_PATHS, COMMAND_MENU_PATH))
    yield from (f"button argument {name}" for name in (*CONTROL_ARGUMENT_NAMES, COMMAND_MENU_PARAM))
    for path, handler in registry.commands.items():
        params = get_signature(handler.command).params
        yield _format_requirement(f"command {path}", (param.name for param in params if param.required))
        for param in params:
            choices = param.type.choices if isinstance(param.type, ChoiceParam) else None
            yield from _describe_choices(f"command {path}.{param.name}", choices)
        if handler.undo:
            yield from describe_json(f"undo {path}", _get_state_adapter(handler.undo))


def _describe_columns() -> Iterator[str]:
    yield from _describe_choices("priority", QueuePriority)
    for column in (column for table in metadata.tables.values() if table.info["is_ours"] for column in table.c):
        if isinstance(column.type, sa.Enum):
            yield from (f"column {column} is {json.dumps(value)}" for value in column.type.enums)
        elif isinstance(column.type, PydanticJson):
            yield from describe_json(f"column {column}", TypeAdapter(column.type.value_type))


def _describe_rules() -> Iterator[str]:
    for key, parser in _PARSERS.items():
        yield from _describe_choices(f"poll rule {key}", parser)
    for key, value_type in get_type_hints(PollPolicy).items():
        yield from _describe_choices(f"charter setting {key}", value_type)


def _describe_blocks() -> Iterator[str]:
    """Describe the parts of stored messages, such as approved minutes. Their fields are stored by position."""
    for tag, kind in _TYPES_BY_TAG.items():
        subject = f"block {tag!r}"
        if kind in _ENCODERS:
            yield from _describe_choices(subject, kind)
            continue
        params = inspect.signature(_DECODERS_BY_TAG[tag]).parameters.values()
        yield _format_requirement(subject, (param.name for param in params if param.default is param.empty))
        yield from (f"{subject}.{param.name} has position {position}" for position, param in enumerate(params))


def _describe_tokens() -> Iterator[str]:
    for _, kind in inspect.getmembers(claims, lambda member: hasattr(member, "purpose")):
        yield from describe_json(f"token {kind.purpose}", TypeAdapter(kind))
        for position, field in enumerate(fields(kind)):
            yield f"token {kind.purpose}.{field.name} has position {position}"
