"""The check for compressed statements, which `make check` runs."""

import pytest

from scripts.plain_statements import check_source


@pytest.mark.parametrize(
    ("rejected", "accepted"),
    [
        ("a, b = x, y", "a, b = b, a"),
        ("row.a, row.b = 1, 2", "first, *rest = x, y"),
        ("a = b = 0", "a = b == 0"),
        ("a if b else c if d else e", "a if b else c"),
        ("if a if b else c: pass", "if a: x = b if c else d"),
        ("for a in b if c else (): pass", "for a in b or c: pass"),
        ("[a for a in (b if c else ())]", "[a for a in b if c]"),
        ("(a is None) != b", "a < b < c"),
        ("find(person.id or 0)", "count or 0"),
    ],
)
def test_only_the_compressed_statement_is_reported(rejected: str, accepted: str) -> None:
    assert [line for line, _ in check_source(f"{accepted}\n{rejected}")] == [2]
