"""List the queries in `storage` that do not name their models as docs/development/storage.md describes."""

import ast
import re
import sys
from pathlib import Path

WHOLE_DATABASE_PACKAGES = ("db", "services", "migrations")
CLASS_NAME = re.compile(r"(\w+\.)?[A-Z][a-z]\w+")


def find_problem(node: ast.AST) -> str | None:
    """Return advice if a node reads a table instead of its model, or selects a model without loading it."""
    match node:
        case (
            ast.Attribute(ast.Call(ast.Name("get_table")), "c" | "columns" | "alias")
            | ast.Assign(value=ast.Call(ast.Name("get_table")))
            | ast.AnnAssign(value=ast.Call(ast.Name("get_table")))
        ):
            return "name the model instead of its table"
        case ast.Call(ast.Attribute(ast.Name("sa"), "select"), columns) if any(
            CLASS_NAME.fullmatch(ast.unparse(column)) for column in columns
        ):
            return "sa.select loads no instances: use SQLModel's select, or list_columns"
        case _:
            return None


def list_problems(path: Path) -> list[str]:
    """List the problems of a file, each with its location."""
    return [
        f"{path}:{node.lineno}: {problem}"
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.expr | ast.stmt) and (problem := find_problem(node))
    ]


if __name__ == "__main__":
    paths = [path for path in sorted(Path("storage").rglob("*.py")) if path.parts[1] not in WHOLE_DATABASE_PACKAGES]
    if problems := [problem for path in paths for problem in list_problems(path)]:
        sys.exit("\n".join(problems))
