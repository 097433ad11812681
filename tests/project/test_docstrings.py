"""A public function's docstring names the errors that it raises.

Ruff's DOC501 cannot check this, because it takes a factory such as `not_found_error` for the error's class.
"""

import ast
import re
from collections.abc import Iterator, Mapping, Sequence

import pytest

from tests.support.source_tree import SourceFile, list_sources

UNDOCUMENTED_ERRORS = {"AssertionError", "NotImplementedError", "Exception"}
"""A broken invariant, an abstract method, and the return type of a factory that makes several classes."""


def iter_public_functions(scope: ast.Module | ast.ClassDef) -> Iterator[ast.FunctionDef | ast.AsyncFunctionDef]:
    for node in scope.body:
        if isinstance(node, ast.ClassDef) and not node.name.startswith("_"):
            yield from iter_public_functions(node)
        elif isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef) and not node.name.startswith("_"):
            yield node


def get_return_types(*sources: SourceFile) -> dict[str, str]:
    functions = (function for source in sources for function in source.list_nodes(ast.FunctionDef))
    return {function.name: function.returns.id for function in functions if isinstance(function.returns, ast.Name)}


def collect_errors(node: ast.AST, return_types: Mapping[str, str]) -> set[str]:
    """Return the classes that a node's `raise` statements let escape. The class of a variable is not known."""
    if isinstance(node, ast.Raise) and node.exc:
        name = ast.unparse(node.exc).partition("(")[0].rpartition(".")[2]
        if isinstance(node.exc, ast.Call):
            name = return_types.get(name, name)
        return {name} if name[:1].isupper() else set()
    errors = set()
    for child in ast.iter_child_nodes(node):
        if not isinstance(child, ast.expr | ast.FunctionDef | ast.AsyncFunctionDef):
            handlers = node.handlers if isinstance(node, ast.Try) and child in node.body else []
            caught = " ".join(ast.unparse(handler.type) for handler in handlers if handler.type)
            errors |= collect_errors(child, return_types) - split_words(caught)
    return errors


def split_words(text: str) -> set[str]:
    return set(re.findall(r"\w+", text))


def list_missing_errors(sources: Sequence[SourceFile]) -> list[str]:
    all_return_types = get_return_types(*sources)
    found = []
    for source in sources:
        return_types = all_return_types | get_return_types(source)  # Private factories may share a name.
        for function in iter_public_functions(source.tree):
            documented = split_words(ast.get_docstring(function) or "")
            missing = collect_errors(function, return_types) - documented - UNDOCUMENTED_ERRORS
            found += [f"{source.format_location(function)} {error}" for error in sorted(missing)]
    return found


def test_public_functions_name_the_errors_that_they_raise() -> None:
    missing = list_missing_errors(list_sources())
    assert not missing, "Say under `Raises:` when these are raised:\n" + "\n".join(missing)


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ("raise KeyError", ["example.py:1 KeyError"]),
        ("raise errors.make_error()", ["example.py:1 KeyError"]),
        ("'Raises: KeyError'; raise make_error()", []),
        ("try: raise KeyError\n except KeyError: raise ValueError", ["example.py:1 ValueError"]),
    ],
)
def test_check_finds_the_errors_that_escape_undocumented(body: str, expected: list[str]) -> None:
    source = SourceFile("example.py", f"def get_poll():\n {body}\ndef make_error() -> KeyError: ...")
    assert list_missing_errors([source]) == expected
