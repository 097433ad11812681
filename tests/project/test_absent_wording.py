"""A check that some wording is absent fails here once that wording no longer exists.

Otherwise `assert "Poll closed" not in text` would pass for ever after the message was reworded. A phrase exists if the
product's strings or templates have it, or if its test file or `tests/support` has it outside such checks, as input or
as expected output. Any number or date matches any placeholder.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterable, Iterator
from functools import cache

import pytest

from tests.support.source_tree import PRODUCT_PACKAGES, ROOT, SourceFile, list_sources

NOT_WORDING = {"Traceback", "Referer", "seat yes"}
"""What is not our wording: the output of Python or a browser, and a pair of CSS classes."""
SEARCHES = {"count", "startswith", "endswith", "has_message", "list_messages", "list_posts"}
"""The functions that look for their arguments in some text."""
PROSE = re.compile(r"[A-Z][a-z]{2,}|[a-z]{2,}:? \w|\w [a-z]{2,}|^[a-z]{3,}$")
REGEX_SYNTAX = re.compile(r"\\.|\[.*?\]|\(\?<?[:=!]|\{[\d,]+\}|[|()*+?.^$]")


def normalize(text: str) -> str:
    return re.sub(r"\{\w+\}|[A-Z][a-z]{2} \d+ [A-Z][a-z]{2}\b|\d+", "0", text).replace("*", "")


def join_strings(source: SourceFile, excluded: Iterable[ast.AST] = ()) -> str:
    """Join a module's string literals, except docstrings and the messages of assertions."""
    docstrings = [node.value for node in source.list_nodes(ast.Expr)]
    skipped = {*excluded, *docstrings, *(node.msg for node in source.list_nodes(ast.Assert))}
    return "\0".join(str(node.value) for node in source.list_nodes(ast.Constant) if node not in skipped)


@cache
def list_test_sources() -> list[SourceFile]:
    paths = sorted((ROOT / "tests").rglob("*.py"))
    return [SourceFile(str(path.relative_to(ROOT)), path.read_text("utf-8")) for path in paths]


@cache
def read_shared_text() -> str:
    texts = [join_strings(source) for source in list_sources()]
    helpers = [source for source in list_test_sources() if source.name.startswith("tests/support")]
    texts += [join_strings(source, collect_absent_phrases(source)) for source in helpers]
    for package in PRODUCT_PACKAGES:
        paths = (ROOT / package).rglob("*")
        texts += [path.read_text("utf-8") for path in paths if path.suffix in (".html", ".txt", ".toml")]
    return normalize("\0".join(texts))


def iter_sought(node: ast.AST, *, is_negated: bool = False) -> Iterator[tuple[ast.expr, bool]]:
    """Yield each expression that a condition requires to be absent, and whether it is a regular expression."""
    match node:
        case ast.UnaryOp(op=ast.Not()) | ast.Compare(ops=[ast.Eq()], comparators=[ast.List([]) | ast.Constant(0)]):
            is_negated = not is_negated
        case ast.Compare(ops=[ast.In() | ast.NotIn() as operator]) if isinstance(operator, ast.In) == is_negated:
            yield node.left, False
        case ast.Call(ast.Attribute(ast.Name("re")), [pattern, *_]) if is_negated:
            yield pattern, True
        case ast.Call(ast.Attribute(attr=name) | ast.Name(name)) if is_negated and name in SEARCHES:
            yield from ((argument, False) for argument in node.args)
    for child in ast.iter_child_nodes(node):
        yield from iter_sought(child, is_negated=is_negated)


def iter_literals(node: ast.expr, source: SourceFile) -> Iterator[ast.Constant]:
    """Yield the string literals of an expression, or those that a loop's variable takes."""
    match node:
        case ast.Constant(str()):
            yield node
        case ast.JoinedStr(parts) | ast.Tuple(parts) | ast.List(parts):
            for part in parts:
                yield from iter_literals(part, source)
        case ast.Name(name):
            loops: list[ast.For | ast.comprehension] = [
                *source.list_nodes(ast.For),
                *source.list_nodes(ast.comprehension),
            ]
            earlier = [loop for loop in loops if ast.unparse(loop.target) == name and loop.iter.lineno <= node.lineno]
            loop = max(earlier, key=lambda loop: loop.iter.lineno, default=None)
            if loop and not re.search(rf"send\(.*\{{{name}\}}", ast.unparse(loop)):  # That makes it the test's input.
                yield from iter_literals(loop.iter, source)
        case _:
            pass


def collect_absent_phrases(source: SourceFile) -> dict[ast.Constant, list[str]]:
    """Map each literal that a module asserts to be absent to its phrases. A regular expression can have several."""
    return {
        literal: REGEX_SYNTAX.split(str(literal.value)) if is_pattern else [str(literal.value)]
        for assertion in source.list_nodes(ast.Assert)
        for expression, is_pattern in iter_sought(assertion.test)
        for literal in iter_literals(expression, source)
    }


def has_vanished(phrase: str, *texts: str) -> bool:
    """Return whether a phrase is prose that no normalised text has, even if its first letter is in the other case."""
    if phrase in NOT_WORDING or not PROSE.search(phrase):
        return False
    words = normalize(phrase).strip(" \n.:✓")
    return not any(words in text or words[0].swapcase() + words[1:] in text for text in texts)


def list_vanished(source: SourceFile) -> list[str]:
    absent = collect_absent_phrases(source)
    own_text = normalize(join_strings(source, absent))
    return [
        f"{source.format_location(literal)}: {phrase!r}"
        for literal, phrases in absent.items()
        for phrase in phrases
        if has_vanished(phrase, own_text, read_shared_text())
    ]


def test_wording_that_tests_rule_out_exists() -> None:
    vanished = [line for source in list_test_sources() for line in list_vanished(source)]
    assert not vanished, "\n".join(["Name the present wording, or assert the stored state:", *vanished])


def test_wording_that_cases_rule_out_exists() -> None:
    vanished = []
    for path in sorted((ROOT / "tests/data/cases").glob("*.play")):
        script = path.read_text("utf-8")
        own_text = normalize(re.sub(r"(?m)^#(?! want:).*", "", script))
        phrases = REGEX_SYNTAX.split("|".join(re.findall(r"(?m)^# not: (.*)", script)))
        vanished += [f"{path.name}: {text!r}" for text in phrases if has_vanished(text, own_text, read_shared_text())]
    assert not vanished, "\n".join(["Name the present wording:", *vanished])


@pytest.mark.parametrize(
    "check",
    [
        'assert "Gong rung" not in text',
        'assert f"Gong rung{suffix}" not in text',
        'assert not any("Gong rung" in post for post in posts)',
        'assert [post for post in posts if "Gong rung" in post] == []',
        'assert not re.search("Yes|Gong rung", text)',
        'assert not simulation.has_message("Gong rung")',
        'for phrase in ("Yes", "Gong rung"): assert phrase not in text',
    ],
)
def test_vanished_wording_is_found(check: str) -> None:
    assert list_vanished(SourceFile("test.py", check)) == ["test.py:1: 'Gong rung'"]
    assert list_vanished(SourceFile("test.py", f'{check}\nsend("/remind Gong rung")')) == []
