"""The pytest plugin of `make mutate`, which tests a random sample of Cosmic Ray's mutants.

Cosmic Ray's own runner changes files in place, and starts all tests anew for each mutant. This one collects them once,
replaces functions in a forked process, and runs only the tests that reach the changed statement.
See docs/development/mutation-testing.md.
"""

from __future__ import annotations

import ast
import gc
import os
import re
from collections import Counter, defaultdict
from collections.abc import Iterator
from difflib import unified_diff
from importlib import import_module
from itertools import zip_longest
from multiprocessing import get_context
from pathlib import Path
from random import Random  # noqa: TID251 - seeded, so each draw can be repeated
from threading import Timer
from types import CodeType, FunctionType
from typing import NamedTuple

import pytest
from cosmic_ray.ast import ast_nodes, get_ast_from_path
from cosmic_ray.mutating import mutate_code
from cosmic_ray.plugins import get_operator

AREAS = {
    "counting": r"""
        bot/models/polls/(houses|results|thresholds|verdict)
        | commands/polls/rules/(affiliation_caps|counting|early_close|elections|item_results|item_scores)
        | commands/polls/rules/(quorum|rankings|runoffs|scores|silence|totals)
        | commands/polls/tally/(instant_runoff|meek_stv|pairwise|scottish_stv|ties|totals|transfers)
        | commands/polls/(services/closing/(close|items|tie_breaking)|selectors/quorum)
    """,
    "permissions": r"(bot/framework|commands/(?!optional).*)/permissions | commands/.*/(eligibility|early_closing)",
    "scheduling": r"""
        bot/jobs/scheduler | bot/dates/(recurrence|series) | commands/delivery/planner
        | commands/(action_items|digests|polls|reminders)/(jobs|rules)
        | commands/(action_items/due_dates|polls/rules/working_time|polls/services/closing_jobs)
        | commands/polls/(services/opening/recurring|services/opening/scheduled|services/notices|selectors/forecasts)
    """,
    "rotation": r"""
        commands/rotation/(jobs | rules/(confirmation|next_turn|order|plan|roster|schedule))
        | commands/rotation/(handlers/(opt_out|turns) | services/(answers|participation|planning|swaps))
    """,
    "disclosure": r"""
        bot/framework/visibility | commands/governance/objections/services/anonymous
        | commands/polls/(rules/disclosure|rules/reach|selectors/details|queries/results|queries/votes)
    """,
}
"""The files of each area, as verbose regular expressions without `.py`."""

OPERATORS = [
    *"AddNot ReplaceUnaryOperator_Delete_Not ReplaceAndWithOr ReplaceOrWithAnd".split(),
    *"ReplaceTrueWithFalse ReplaceFalseWithTrue NumberReplacer ReplaceUnaryOperator_Delete_USub".split(),
    *"ReplaceBreakWithContinue ReplaceContinueWithBreak ZeroIterationForLoop".split(),
    *(f"ReplaceComparisonOperator_{pair}" for pair in "Eq_NotEq NotEq_Eq Is_IsNot IsNot_Is".split()),
    *(f"ReplaceComparisonOperator_{pair}" for pair in "Lt_LtE LtE_Lt Gt_GtE GtE_Gt".split()),
    *(f"ReplaceBinaryOperator_{pair}" for pair in "Add_Sub Sub_Add Mul_Div Div_Mul FloorDiv_Mul".split()),
]
"""Mistakes that a person might make. Most of the other operators crash (`+` to `<<`) or do nothing (`is` to `==`)."""

MAX_TESTS = 50
"""The most tests that are run against one mutant."""
MAX_SECONDS = 90
"""The time for all tests of one mutant. A test's own timeout is an exception, which an endless loop may catch."""
BATCH_SIZE = 100

Statement = tuple[str, int]
"""A statement's file and first line."""

# Forked processes inherit these, because tests and functions cannot be pickled.
_items: dict[str, pytest.Item] = {}
_functions: list[FunctionType] = []
_tests_by_statement: dict[Statement, list[str]] = defaultdict(list)
_reached: set[Statement] = set()
_failures: dict[str, str] = {}
_results = get_context("fork").SimpleQueue()


class Mutant(NamedTuple):
    """One occurrence of one of Cosmic Ray's operators."""

    path: Path
    line: int
    operator: str
    occurrence: int


def list_files(*areas: str) -> list[Path]:
    """List the source files of some areas."""
    pattern = re.compile("|".join(AREAS[area] for area in areas), re.VERBOSE)
    sources = sorted([*Path("bot").rglob("*.py"), *Path("commands").rglob("*.py")])
    return [path for path in sources if pattern.fullmatch(str(path.with_suffix("")))]


def iter_mutants(path: Path) -> Iterator[Mutant]:
    """Iterate over the mutants in the bodies of a file's functions, except those of assertions."""
    nodes = list(ast_nodes(get_ast_from_path(path)))
    for name in OPERATORS:
        operator = get_operator(f"core/{name}")()
        positions = [(node, line) for node in nodes for (line, _), _ in operator.mutation_positions(node)]
        for occurrence, (node, line) in enumerate(positions):
            if name == "AddNot" and node.children[1].type == "namedexpr_test":
                continue  # `if not x := y` does not compile.
            scope = node.get_first_leaf().search_ancestor("funcdef", "parameters", "assert_stmt")
            if scope is not None and scope.type == "funcdef":
                yield Mutant(path, line, f"core/{name}", occurrence)


def draw_mutants(seed: int, count: int) -> list[Mutant]:
    """Draw an equal share of `count` from each area."""
    drawn = []
    for area in AREAS:
        mutants = [mutant for path in list_files(area) for mutant in iter_mutants(path)]
        print(f"{area}: {len(mutants)} possible mutants", flush=True)
        drawn += Random(f"{seed} {area}").sample(mutants, count // len(AREAS))
    return drawn


def replace_functions(path: Path, source: str | ast.Module) -> None:
    """Give a file's loaded functions the code of another version, however they are decorated or imported."""
    filename = str(path.resolve())
    old, new = (_iter_definitions(compile(version, filename, "exec")) for version in (path.read_text(), source))
    replacements = dict(zip(old, new, strict=True))
    for function in _functions:
        if function.__code__.co_filename == filename and function.__code__.co_name != "<lambda>":
            function.__code__ = replacements[function.__code__]
            function.__globals__["_reached"] = _reached


def _iter_definitions(code: CodeType) -> Iterator[CodeType]:
    for constant in code.co_consts:
        if isinstance(constant, CodeType) and not constant.co_name.startswith("<"):
            yield constant
            yield from _iter_definitions(constant)


def add_probes() -> None:
    """Make each statement of the areas record that it ran. With coverage.py, the tests take three times as long."""
    for path in list_files(*AREAS):
        tree = ast.parse(path.read_text())
        nodes = [node for statement in tree.body for node in ast.walk(statement)]
        for block in (value for node in nodes for _, value in ast.iter_fields(node) if isinstance(value, list)):
            for index, node in reversed(list(enumerate(block))):
                if isinstance(node, ast.stmt):
                    block[index:index] = ast.parse(f"_reached.add({(str(path), node.lineno)})").body
        replace_functions(path, tree)


def run_tests(tests: list[str]) -> tuple[dict[str, set[Statement]], dict[str, str]]:
    """Run tests until one fails, and return the statements that each reached, and the error by test."""
    statements = {}
    items = [_items[test] for test in tests]
    for item, next_item in zip_longest(items, items[1:]):
        _reached.clear()
        item.config.hook.pytest_runtest_protocol(item=item, nextitem=next_item)
        statements[item.nodeid] = set(_reached)
        if _failures:
            break
    return statements, _failures


def run_baseline(tests: list[str]) -> Iterator[tuple[str, set[Statement]]]:
    """Run tests without a mutation, and yield each with the statements that it reaches. Exit if one fails."""
    batches = [tests[start : start + BATCH_SIZE] for start in range(0, len(tests), BATCH_SIZE)]
    with get_context("fork").Pool(initializer=add_probes) as pool:
        for number, (statements, failures) in enumerate(pool.imap(run_tests, batches), start=1):
            if failures:
                pytest.exit(f"A test fails without any mutation: {failures}")
            print(f"Batch {number} of {len(batches)} passes without mutations.", flush=True)
            yield from statements.items()


def list_tests(mutant: Mutant) -> list[str]:
    """List the tests that reach a mutant, beginning with those that also reach rarely run statements nearby."""
    lines = [node.lineno for node in ast.walk(ast.parse(mutant.path.read_text())) if isinstance(node, ast.stmt)]
    tests_by_line = {line: _tests_by_statement[str(mutant.path), line] for line in lines}
    relevance: dict[str, float] = defaultdict(float)
    for line, tests in tests_by_line.items():
        for test in tests:
            relevance[test] += 1 / len(tests) / (1 + abs(line - mutant.line))
    first_line = max(line for line in lines if line <= mutant.line)
    return sorted(tests_by_line[first_line], key=lambda test: -relevance[test])


def run_mutant(mutant: Mutant) -> None:
    """Apply a mutant to this process and test it. Queue its outcome, its description, and the error by test."""
    source = mutant.path.read_text()
    mutated = mutate_code(source, get_operator(mutant.operator)(), mutant.occurrence)
    replace_functions(mutant.path, mutated)
    tests = list_tests(mutant)
    change = list(unified_diff(source.splitlines(), mutated.splitlines(), n=0))[3:]
    description = "\n".join([f"{mutant.path}:{mutant.line}, which {len(tests)} tests reach", *change])

    def give_up() -> None:
        _results.put(("timed out", description, {}))
        os._exit(1)  # The pool replaces this process.

    timer = Timer(MAX_SECONDS, give_up)
    timer.start()
    _, failures = run_tests(tests[:MAX_TESTS])
    timer.cancel()
    outcome = "survived"
    for error in failures.values():
        # A timeout can mean an endless loop, but also a busy machine.
        outcome = "timed out" if "Timeout" in error else "killed"
    _results.put((outcome, description, failures))


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the options of a draw."""
    parser.addoption("--draw", type=int, default=1, help="the seed from which mutants are drawn")
    parser.addoption("--mutants", type=int, default=100, help="the number of mutants")


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    """Record a failure with its whole chain of errors, which may end in a timeout."""
    if report.failed:
        errors = re.findall(r"^E +(.*)", report.longreprtext, re.MULTILINE)
        _failures.setdefault(report.nodeid, " ".join(errors) or report.longreprtext)


@pytest.hookimpl(tryfirst=True)
def pytest_report_teststatus() -> tuple[str, str, str]:
    """Print nothing about single tests."""
    return "", "", ""


def pytest_runtestloop(session: pytest.Session) -> bool:
    """Run the baseline and then each mutant, in place of pytest's loop."""
    if session.testsfailed:
        raise session.Interrupted("Some tests could not be collected.")
    _items.update({item.nodeid: item for item in session.items})
    for path in list_files(*AREAS):
        import_module(".".join(path.with_suffix("").parts))
    gc.unfreeze()  # Frozen objects are not listed.
    _functions.extend(value for value in gc.get_objects() if type(value) is FunctionType)
    gc.freeze()
    for test, statements in run_baseline(list(_items)):
        for statement in statements:
            _tests_by_statement[statement].append(test)
    mutants = draw_mutants(session.config.option.draw, session.config.option.mutants)
    outcomes: Counter[str] = Counter()
    failed_tests: set[str] = set()
    with get_context("fork").Pool(maxtasksperchild=1) as pool:
        for mutant in mutants:
            pool.apply_async(
                run_mutant, [mutant], error_callback=lambda error: _results.put(("not run", repr(error), {}))
            )
        for outcome, description, failures in (_results.get() for _ in mutants):
            for test, error in failures.items():
                description += f"\n{test}: {error:.200}"
                failed_tests.add(test)
            outcomes[outcome] += 1
            print(f"\n{outcome}: {description}", flush=True)
        _, failures = pool.apply(run_tests, [sorted(failed_tests)])
    if failures:
        pytest.exit(f"The results are void, because a test also fails without its mutant: {failures}")
    print(f"\nOf {len(mutants)} mutants:", ", ".join(f"{count} {outcome}" for outcome, count in outcomes.most_common()))
    return True
