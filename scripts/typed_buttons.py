"""The check that features name commands by their declarations, never by a path. `make check` runs it.

Ruff's banned-api cannot do this, because features still need `Button` and `Select` as types.
"""

import ast
import sys
from pathlib import Path

UNTYPED_CONSTRUCTORS = {"Button", "Select", "make_remedy_buttons", "make_undo_buttons_for_path"}


def list_untyped_lines(source: str) -> list[int]:
    """List the lines of a module that make a button or a menu from a path."""
    lines = []
    for node in ast.walk(ast.parse(source)):
        match node:
            case ast.Call(ast.Name(name) | ast.Attribute(attr=name)) if name in UNTYPED_CONSTRUCTORS:
                lines.append(node.lineno)
            case ast.keyword("path", ast.Constant()):
                lines.append(node.lineno)
            case _:
                pass
    return sorted(lines)


def main() -> int:
    """Print all violations, and return the exit status."""
    status = 0
    for path in sorted(Path("commands").rglob("*.py")):
        for line in list_untyped_lines(path.read_text(encoding="utf-8")):
            print(f"{path}:{line}: Name the command by its class, with bot.framework.calls.")
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
