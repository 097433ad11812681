"""List the statements that do several things at once. CONTRIBUTING.md gives the rules, and `make check` runs this.

Usage: `python -m scripts.plain_statements`, in the root of the repository.
"""

import ast
import sys
from collections.abc import Iterator
from pathlib import Path

ROOTS = ("bot", "adapters", "commands", "storage")
_ID_SUFFIXES = (".id", "_id", "_number")


def _is_splittable(targets: list[ast.expr], values: list[ast.expr]) -> bool:
    """Return whether `a, b = x, y` neither unpacks nor needs the old value of an earlier target, as a swap does."""
    if any(isinstance(part, ast.Starred) for part in (*targets, *values)):
        return False
    names = [ast.unparse(target) for target in targets]
    return not any(
        ast.unparse(part) in names[:position] for position, value in enumerate(values) for part in ast.walk(value)
    )


def _has_conditional(*nodes: ast.AST) -> bool:
    return any(isinstance(part, ast.IfExp) for node in nodes for part in ast.walk(node))


def list_violations(node: ast.AST) -> Iterator[tuple[int, str]]:
    """Yield the line and the remedy if a node breaks a rule. Its children are not checked."""
    match node:
        case ast.Assign([ast.Tuple(targets)], ast.Tuple(values)) if _is_splittable(targets, values):
            yield node.lineno, "Write one assignment in each statement."
        case ast.Assign([_, _, *_]):
            yield node.lineno, "Assign to one target in each statement."
        case ast.IfExp(test, body, orelse) if _has_conditional(test, body, orelse):
            yield node.lineno, "Replace the nested conditional expression with an `if` statement."
        case ast.If(test) | ast.While(test) if _has_conditional(test):
            yield node.lineno, "Move the conditional expression out of the condition."
        case ast.For(iter=ast.IfExp() as source) | ast.comprehension(iter=ast.IfExp() as source):
            yield source.lineno, "Test the condition before the loop."
        case ast.Compare(ast.Compare()) | ast.Compare(comparators=[ast.Compare()]):
            yield node.lineno, "Name the inner comparison."
        case ast.BoolOp(ast.Or(), [*_, value, ast.Constant(0)]) if ast.unparse(value).endswith(_ID_SUFFIXES):
            yield node.lineno, "Handle the missing id instead of replacing it with 0."


def check_source(source: str) -> list[tuple[int, str]]:
    """List the line and the remedy of each violation in a module."""
    return sorted(violation for node in ast.walk(ast.parse(source)) for violation in list_violations(node))


def main() -> int:
    """Print all violations, and return the exit status."""
    status = 0
    for root in ROOTS:
        for path in sorted(Path(root).rglob("*.py")):
            for line, remedy in check_source(path.read_text(encoding="utf-8")):
                print(f"{path}:{line}: {remedy}")
                status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
