"""The adapters use only the documented API of discord.py and the Slack libraries, except in one module."""

import ast
import inspect
import re
from collections.abc import Iterator
from importlib import import_module

from tests.support.source_tree import SourceFile, list_sources_under

ADAPTERS = ("adapters/discord/", "adapters/slack/")
INTERNALS_MODULE = "adapters.discord.internals"
LIBRARIES = ("discord", "slack_bolt", "slack_sdk")
_UNDOCUMENTED_MODULE = re.compile(r"discord\.(?!(ui|abc|app_commands|utils)$)|slack_\w+\..*(internal|\._)")
_UNDOCUMENTED_ATTRIBUTES = frozenset(("http", "ws", "parsers", "dispatch"))
"""Attributes of discord.py's client that are undocumented although they have no underscore."""


def find_private_uses(source: SourceFile) -> Iterator[str]:
    for node in ast.walk(source.tree):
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


def test_only_one_module_uses_library_internals() -> None:
    uses_by_module = {
        source.module: uses for source in list_sources_under(*ADAPTERS) if (uses := [*find_private_uses(source)])
    }
    assert uses_by_module.pop(INTERNALS_MODULE), "else this test sees nothing"
    assert uses_by_module == {}


def test_subclasses_neither_use_nor_override_private_names() -> None:
    """In a subclass, a name such as `self._connection` would be the library's attribute."""
    checked = 0
    for name in {source.module for source in list_sources_under(*ADAPTERS)} - {INTERNALS_MODULE}:
        module = import_module(name)
        for _, subclass in inspect.getmembers(module, inspect.isclass):
            bases = [base for base in subclass.__mro__ if base.__module__.startswith(LIBRARIES)]
            if subclass.__module__ == module.__name__ and bases:
                checked += 1
                assert not collect_private_names(subclass) & {
                    name for base in bases for name in collect_private_names(base)
                }, subclass
    assert checked >= 4
