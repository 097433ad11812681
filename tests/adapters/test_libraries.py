"""The adapters use only the documented API of discord.py and the Slack libraries, except in one module."""

from __future__ import annotations

import ast
import inspect
import re
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path

ROOT = Path(__file__).parents[2]
INTERNALS_MODULE = ROOT / "adapters" / "discord" / "internals.py"
LIBRARIES = ("discord", "slack_bolt", "slack_sdk")
_UNDOCUMENTED_MODULE = re.compile(r"discord\.(?!(ui|abc|app_commands|utils)$)|slack_\w+\..*(internal|\._)")
_UNDOCUMENTED_ATTRIBUTES = frozenset(("http", "ws", "parsers", "dispatch"))
"""Attributes of discord.py's client that are undocumented although they have no underscore."""


def find_private_uses(source: str) -> Iterator[str]:
    for node in ast.walk(ast.parse(source)):
        match node:
            case ast.Attribute(attr=name, value=owner):
                is_own = isinstance(owner, ast.Name) and owner.id in ("self", "cls")
                if name in _UNDOCUMENTED_ATTRIBUTES or (re.match(r"_(?!_\w+__$)", name) and not is_own):
                    yield ast.unparse(node)
            case ast.ImportFrom(module=str(module), names=names) if module.startswith(LIBRARIES):
                if _UNDOCUMENTED_MODULE.match(module) or any(alias.name.startswith("_") for alias in names):
                    yield module
            case ast.Import(names=names):
                yield from (alias.name for alias in names if _UNDOCUMENTED_MODULE.match(alias.name))
            case ast.Call(func=ast.Name(id="getattr" | "setattr"), args=[_, ast.Constant(value=str(name)), *_]):
                if name.startswith("_"):
                    yield name
            case _:
                pass


def collect_private_names(cls: type) -> set[str]:
    """Return the private names that a class's own source defines or accesses on `self`."""
    return set(re.findall(r"(?:self\.|def )(_[a-z]\w*)", inspect.getsource(cls)))


def list_adapter_files() -> list[Path]:
    return [path for folder in ("discord", "slack") for path in sorted((ROOT / "adapters" / folder).glob("*.py"))]


def test_only_one_module_uses_library_internals() -> None:
    uses_by_path = {
        path: uses for path in list_adapter_files() if (uses := [*find_private_uses(path.read_text("utf-8"))])
    }
    assert uses_by_path.pop(INTERNALS_MODULE), "else this test sees nothing"
    assert uses_by_path == {}


def test_subclasses_neither_use_nor_override_private_names() -> None:
    """In a subclass, a name such as `self._connection` would be the library's attribute."""
    checked = 0
    for path in {*list_adapter_files()} - {INTERNALS_MODULE}:
        module = import_module(f"adapters.{path.parent.name}.{path.stem}")
        for _, subclass in inspect.getmembers(module, inspect.isclass):
            bases = [base for base in subclass.__mro__ if base.__module__.startswith(LIBRARIES)]
            if subclass.__module__ == module.__name__ and bases:
                checked += 1
                assert not collect_private_names(subclass) & {
                    name for base in bases for name in collect_private_names(base)
                }, subclass
    assert checked >= 4


def test_slack_and_discord_adapters_share_module_names() -> None:
    shared = (
        "platform listeners interaction dispatch responses gateway rendering modals markup errors http_mode manifest"
    )
    for platform in ("discord", "slack"):
        assert {*shared.split()} <= {path.stem for path in list_adapter_files() if path.parent.name == platform}
