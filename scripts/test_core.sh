#!/bin/sh
# Check that the core needs no optional feature, by testing a copy without the optional/ folders.
#
# Usage: scripts/test_core.sh [PYTEST_ARGUMENT...]
set -eu

python=$PWD/.venv/bin/python
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT

tar -cf - --exclude optional --exclude node_modules pyproject.toml adapters bot commands docs scripts storage tests |
    tar -xf - -C "$copy"
cd "$copy"

"$python" - << 'END'
from importlib import import_module
from tests.support.source_tree import list_sources

for source in list_sources():
    if not source.module.endswith(("__main__", "migrations.env")):  # Importing these would run them.
        import_module(source.module)
END
CONVENOR_REQUIRE_POSTGRES= "$python" -m pytest tests/test_journeys.py -k "slack and not postgresql" "$@"
