"""The product's modules, each parsed once for all tests that scan them."""

import ast
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache, cached_property
from pathlib import Path
from typing import Any

ROOT = Path(__file__).parents[2]
PRODUCT_PACKAGES = ("bot", "adapters", "commands", "storage")


@dataclass(frozen=True)
class SourceFile:
    """A module, which is parsed on first use."""

    name: str
    """The path from the project's root."""
    text: str

    @cached_property
    def tree(self) -> ast.Module:
        return ast.parse(self.text)

    @cached_property
    def _nodes_by_type(self) -> Mapping[type[ast.AST], Sequence[Any]]:
        nodes = defaultdict(list)
        for node in ast.walk(self.tree):
            nodes[type(node)].append(node)
        return nodes

    @property
    def module(self) -> str:
        return self.name.removesuffix(".py").removesuffix("/__init__").replace("/", ".")

    def format_location(self, node: ast.AST) -> str:
        return f"{self.name}:{getattr(node, 'lineno', 1)}"

    def list_nodes[Node: ast.AST](self, kind: type[Node]) -> Sequence[Node]:
        return self._nodes_by_type.get(kind, ())

    def iter_calls(self, *names: str) -> Iterator[ast.Call]:
        """Yield the calls of functions, methods or classes with one of these names."""
        for node in self.list_nodes(ast.Call):
            called = node.func
            if (called.attr if isinstance(called, ast.Attribute) else getattr(called, "id", "")) in names:
                yield node


@cache
def list_sources() -> tuple[SourceFile, ...]:
    assert all((ROOT / top).is_dir() for top in PRODUCT_PACKAGES)
    paths = [path for top in PRODUCT_PACKAGES for path in sorted((ROOT / top).rglob("*.py"))]
    return tuple(SourceFile(str(path.relative_to(ROOT)), path.read_text("utf-8")) for path in paths)


def list_sources_under(*folders: str) -> list[SourceFile]:
    found = [source for source in list_sources() if source.name.startswith(folders)]
    assert found, f"There are no modules in {folders}."
    return found
