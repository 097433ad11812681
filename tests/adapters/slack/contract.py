"""Slack's published contracts: schemas for blocks, views and manifests, and the API reference.

CONVENOR_CONTRACTS names the folder of these files. docs/development/testing.md says where they are published.
"""

from __future__ import annotations

import json
import os
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from jsonschema_rs import Draft7Validator

HAS_CONTRACTS = bool(os.environ.get("CONVENOR_CONTRACTS"))
CONTRACTS_DIR = Path(os.environ.get("CONVENOR_CONTRACTS", ""), "slack")
requires_contracts = pytest.mark.skipif(not HAS_CONTRACTS, reason="CONVENOR_CONTRACTS is not set")


def _load_json(name: str) -> Any:
    return json.loads((CONTRACTS_DIR / name).read_text(encoding="utf-8"))


@cache
def _load_validator(name: str) -> Draft7Validator:
    return Draft7Validator(_load_json(name), validate_formats=False)


def list_schema_errors(schema: str, instance: Any) -> list[str]:
    """List the schema violations of an instance, each with its JSON path."""
    return [
        f"{'/'.join(map(str, error.instance_path))}: {error.message[:300]}"
        for error in _load_validator(schema).iter_errors(instance)
    ]


def list_message_errors(blocks: Any) -> list[str]:
    return list_schema_errors("slack-types-schema/MessageBlocks.limits.schema.json", blocks)


def list_view_errors(view: Any) -> list[str]:
    name = {"modal": "Modal", "home": "Home"}[view["type"]]
    return list_schema_errors(f"slack-types-schema/{name}.limits.schema.json", view)


@cache
def get_event_spec(name: str) -> dict[str, Any]:
    """Return the API reference entry for an event."""
    return dict(_load_json(f"slack-api-ref/events/{name}.json"))


@cache
def find_method_spec(name: str) -> dict[str, Any] | None:
    """Return the API reference entry for a method, or None if there is none."""
    file = CONTRACTS_DIR / "slack-api-ref" / "docs.slack.dev" / "methods" / f"{name}.json"
    return _load_json(str(file.relative_to(CONTRACTS_DIR))) if file.is_file() else None
