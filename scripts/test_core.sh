#!/bin/sh
# Check that the core needs no optional feature, by testing a copy without the optional/ folders.
#
# Usage: scripts/test_core.sh [PYTEST_ARGUMENT...]
set -eu

python=$PWD/.venv/bin/python
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT

tar -cf - --exclude optional pyproject.toml ./*.md adapters benchmarks bot commands docs scripts storage tests |
    tar -xf - -C "$copy"
cd "$copy"
CONVENOR_REQUIRE_POSTGRES= "$python" -m pytest -m "not optional" -k "not postgresql" @tests/suites/core.txt "$@"
