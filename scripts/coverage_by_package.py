"""The table of `make coverage`, from the output of `coverage json` on standard input."""

import json
import sys
from collections import Counter, defaultdict
from pathlib import PurePath
from typing import Any

COUNTS = ("covered_lines", "num_statements", "covered_branches", "num_branches")


def format_table(report: dict[str, Any]) -> str:
    """Sum up line and branch coverage for each top-level package and its direct subpackages."""
    packages: dict[tuple[str, ...], Counter[str]] = defaultdict(Counter)
    for path, file in report["files"].items():
        folders = PurePath(path).parent.parts
        for package in {folders[:1], folders[:2]}:
            packages[package].update({count: file["summary"][count] for count in COUNTS})
    rows = [_format_row("  " * (len(name) - 1) + name[-1], packages[name]) for name in sorted(packages)]
    return "\n".join([f"{'package':16}{'lines':>8}{'branches':>10}", *rows, _format_row("total", report["totals"])])


def _format_row(name: str, counts: dict[str, int]) -> str:
    lines, branches = (
        f"{counts[covered] / counts[total]:.1%}" if counts[total] else "-"
        for covered, total in (COUNTS[:2], COUNTS[2:])
    )
    return f"{name:16}{lines:>8}{branches:>10}"


if __name__ == "__main__":
    print(format_table(json.load(sys.stdin)))
