"""Slack's published contracts: schemas for blocks, views and manifests, and the API reference.

They are stored outside the repository, in `shared/contracts/slack` or under CONVENOR_CONTRACTS. Tests that
need them are skipped, with a reason, if they are absent.
"""

from __future__ import annotations

import json
import os
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from jsonschema_rs import Draft7Validator
from slack_sdk.models.blocks import DataVisualizationBlock

ROOT = Path(__file__).parent.parent.parent.parent
FOLDER = Path(os.environ.get("CONVENOR_CONTRACTS") or ROOT.parent / "shared" / "contracts") / "slack"

needed = pytest.mark.skipif(not FOLDER.is_dir(), reason=f"Slack's published contracts are not in {FOLDER}")


def _read(name: str) -> Any:
    return json.loads((FOLDER / name).read_text(encoding="utf-8"))


@cache
def _validator(name: str) -> Draft7Validator:
    return Draft7Validator(_read(name), validate_formats=False)


def faults(schema: str, given: Any) -> list[str]:
    """List the schema violations of an instance, each with its JSON path."""
    return [
        f"{'/'.join(map(str, error.instance_path))}: {error.message[:300]}"
        for error in _validator(schema).iter_errors(given)
    ]


def message_faults(blocks: Any) -> list[str]:
    """List the schema violations of message blocks. Charts have no schema yet, so the Slack SDK checks them."""
    charts = [block for block in blocks if block["type"] == "data_visualization"]
    for chart in charts:
        DataVisualizationBlock(**chart).to_dict()  # Raises if the block is invalid.
    rest = [block for block in blocks if block not in charts]
    return faults("slack-types-schema/MessageBlocks.limits.schema.json", rest) if rest else []


def view_faults(view: Any) -> list[str]:
    name = {"modal": "Modal", "home": "Home"}[view["type"]]
    return faults(f"slack-types-schema/{name}.limits.schema.json", view)


@cache
def event(name: str) -> dict[str, Any]:
    """Return the API reference entry for an event."""
    return dict(_read(f"slack-api-ref/events/{name}.json"))


@cache
def method(name: str) -> dict[str, Any] | None:
    """Return the API reference entry for a method, or None if there is none."""
    file = FOLDER / "slack-api-ref" / "docs.slack.dev" / "methods" / f"{name}.json"
    return _read(str(file.relative_to(FOLDER))) if file.is_file() else None
