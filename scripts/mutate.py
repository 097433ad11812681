"""The pytest plugin of `make mutate`, which tests a random sample of Cosmic Ray's mutants.

Cosmic Ray's own runner changes files in place, and starts all tests anew for each mutant. This one collects them once,
replaces functions in a forked process, and runs only the tests that reach the changed statement.
It mutates only the bodies of functions, in memory, and the same seed draws the same mutants until their files change.
The score is a lower bound, because the tests of each mutant stop after `--seconds`. We do not use mutmut, because it
skips decorated functions, which include all handlers. See docs/development/testing.md.
"""

import ast
import gc
import json
import os
import re
from collections import Counter, defaultdict
from collections.abc import Iterator
from difflib import unified_diff
from hashlib import sha256
from importlib import import_module
from itertools import accumulate, cycle, islice, zip_longest
from multiprocessing import get_context
from pathlib import Path
from random import Random  # noqa: TID251 - seeded, so each draw can be repeated
from threading import Timer
from time import process_time
from types import CodeType, FunctionType
from typing import NamedTuple

import pytest
from cosmic_ray.ast import ast_nodes, get_ast_from_path
from cosmic_ray.mutating import mutate_code
from cosmic_ray.plugins import get_operator

AREAS = {
    "counting": {
        "bot/domain/polls": "houses results thresholds verdict",
        "commands/polls/domain": "ballots counting/[a-z]* scores",
        "commands/polls/selectors": "quorum",
        "commands/polls/tally": "instant_runoff pairwise scottish_stv ties transfers",
    },
    "permissions": {
        "bot/framework": "permissions",
        "commands": "*/permissions community/*/permissions governance/*/permissions",
        "commands/polls": "permissions/* selectors/closing_time",
    },
    "scheduling": {
        "bot": "dates/recurrence dates/series jobs/scheduler",
        "commands/action_items": "domain jobs services/due_dates",
        "commands/digests": "domain/[a-z]* jobs",
        "commands/polls": "jobs domain/periods selectors/delivery",
        "commands/reminders": "domain jobs",
    },
    "rotation": {
        "commands/rotation": "jobs handlers/edit handlers/turns",
        "commands/rotation/domain": "confirmation next_turn order/[a-z]* plan roster schedule",
        "commands/rotation/services": "answers participation planning swaps",
    },
    "disclosure": {
        "bot/framework": "visibility",
        "commands/polls": "domain/disclosure resources/results resources/votes selectors/counts selectors/details",
    },
    "notifications": {"bot/domain": "delivery_log", "commands/common/delivery": "[a-z]*"},
    "poll services": {"commands/polls/services": "**/[a-z]*"},
}
"""The files of each area: by folder, glob patterns without `.py`."""

OPERATORS = [
    *"AddNot ReplaceUnaryOperator_Delete_Not ReplaceAndWithOr ReplaceOrWithAnd".split(),
    *"ReplaceTrueWithFalse ReplaceFalseWithTrue NumberReplacer ReplaceUnaryOperator_Delete_USub".split(),
    *"ReplaceBreakWithContinue ReplaceContinueWithBreak ZeroIterationForLoop".split(),
    *(f"ReplaceComparisonOperator_{pair}" for pair in "Eq_NotEq NotEq_Eq Is_IsNot IsNot_Is".split()),
    *(f"ReplaceComparisonOperator_{pair}" for pair in "Lt_LtE LtE_Lt Gt_GtE GtE_Gt".split()),
    *(f"ReplaceBinaryOperator_{pair}" for pair in "Add_Sub Sub_Add Mul_Div Div_Mul FloorDiv_Mul".split()),
]
"""Mistakes that a person might make. Most of the other operators crash (`+` to `<<`) or do nothing (`is` to `==`)."""

BASELINES = Path("build/mutate")
BATCH_SIZE = 100
WARM_UP_FILE = "tests/commands/polls/test_everyday_polls.py"
"""Tests that run before processes are forked, so that no mutant has to compile the common queries again."""

Statement = tuple[str, int]
"""A statement's file and first line."""

# Forked processes inherit these, because tests and functions cannot be pickled.
_items: dict[str, pytest.Item] = {}
_functions: list[FunctionType] = []
_tests_by_statement: dict[Statement, list[str]] = defaultdict(list)
_seconds_by_test: dict[str, float] = {}
_reached: set[Statement] = set()
_failures: dict[str, str] = {}
_results = get_context("fork").SimpleQueue()


class Mutant(NamedTuple):
    """One occurrence of one of Cosmic Ray's operators."""

    path: Path
    line: int
    operator: str
    occurrence: int


class BaselineEntry(NamedTuple):
    """The processor time of a test that passes without a mutation, and the statements that it reaches."""

    test: str
    seconds: float
    statements: list[Statement]


def list_files(*areas: str) -> list[Path]:
    """List the source files of some areas.

    Raises:
        pytest.UsageError: If a pattern matches no file.
    """
    files = []
    for area in areas:
        for folder, patterns in AREAS[area].items():
            for pattern in patterns.split():
                matches = list(Path(folder).glob(f"{pattern}.py"))
                if not matches:
                    raise pytest.UsageError(f"No file matches {folder}/{pattern}.py. Correct AREAS in {__file__}.")
                files += matches
    return sorted(files)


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
    """Draw `count` mutants, in shares that differ by at most one between the areas."""
    drawn = []
    for area, share in Counter(islice(cycle(AREAS), count)).items():
        mutants = [mutant for path in list_files(area) for mutant in iter_mutants(path)]
        print(f"{area}: {len(mutants)} possible mutants", flush=True)
        drawn += Random(f"{seed} {area}").sample(mutants, share)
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


def iter_test_runs(tests: list[str]) -> Iterator[BaselineEntry]:
    """Run tests one by one, and yield what each did. `_failures` receives their errors."""
    items = [_items[test] for test in tests]
    for item, next_item in zip_longest(items, items[1:]):
        _reached.clear()
        start = process_time()
        item.config.hook.pytest_runtest_protocol(item=item, nextitem=next_item)
        yield BaselineEntry(item.nodeid, process_time() - start, sorted(_reached))


def run_tests(tests: list[str]) -> dict[str, str]:
    """Run tests until one fails, and return the error by test."""
    for _ in iter_test_runs(tests):
        if _failures:
            break
    return _failures


def measure_tests(tests: list[str]) -> list[BaselineEntry]:
    """Run tests without a mutation. Report those that fail, and leave them out, since they would kill any mutant."""
    _failures.clear()
    entries = [entry for entry in iter_test_runs(tests) if entry.test not in _failures]
    for test, error in _failures.items():
        print(f"Left out, because it fails without a mutation: {test}: {error:.1000}", flush=True)
    return entries


def load_baseline(workers: int | None) -> None:
    """Load the saved baseline of this version of the areas, and add the tests that it lacks."""
    version = sha256(repr([(path, path.read_text()) for path in list_files(*AREAS)]).encode()).hexdigest()
    BASELINES.mkdir(parents=True, exist_ok=True)
    with (BASELINES / f"{version:.16}.jsonl").open("a+", buffering=1) as file:
        file.seek(0)
        for line in file:
            _index_entry(BaselineEntry(*json.loads(line)))
        tests = [test for test in _items if test not in _seconds_by_test]
        batches = [tests[start : start + BATCH_SIZE] for start in range(0, len(tests), BATCH_SIZE)]
        with get_context("fork").Pool(workers, initializer=add_probes) as pool:
            for entries in pool.imap(measure_tests, batches):
                for entry in entries:
                    file.write(json.dumps(entry) + "\n")
                    _index_entry(entry)
                print(f"The baseline has {len(_seconds_by_test)} of {len(_items)} tests.", flush=True)


def _index_entry(entry: BaselineEntry) -> None:
    if entry.test in _items:
        _seconds_by_test[entry.test] = entry.seconds
        for path, line in entry.statements:
            _tests_by_statement[path, line].append(entry.test)


def list_tests(mutant: Mutant) -> list[str]:
    """List the tests that reach a mutant, beginning with quick ones that also reach rarely run statements nearby."""
    lines = [node.lineno for node in ast.walk(ast.parse(mutant.path.read_text())) if isinstance(node, ast.stmt)]
    tests_by_line = {line: _tests_by_statement[str(mutant.path), line] for line in lines}
    relevance: dict[str, float] = defaultdict(float)
    for line, tests in tests_by_line.items():
        for test in tests:
            relevance[test] += 1 / len(tests) / (1 + abs(line - mutant.line))
    first_line = max(line for line in lines if line <= mutant.line)
    return sorted(tests_by_line[first_line], key=lambda test: _seconds_by_test[test] / relevance[test])


def run_mutant(number: int, mutant: Mutant, seconds: float) -> None:
    """Apply a mutant to this process and test it. Queue its outcome, its description, and the error by test.

    No further test starts once the earlier ones add up to `seconds` in the baseline.
    """
    source = mutant.path.read_text()
    mutated = mutate_code(source, get_operator(mutant.operator)(), mutant.occurrence)
    replace_functions(mutant.path, mutated)
    tests = list_tests(mutant)
    starts = accumulate((_seconds_by_test[test] for test in tests), initial=0.0)
    selected = [test for test, start in zip(tests, starts, strict=False) if start < seconds]
    change = list(unified_diff(source.splitlines(), mutated.splitlines(), n=0))[3:]
    heading = (
        f"number {number}, {mutant.path}:{mutant.line}, with {len(selected)} of the {len(tests)} tests that reach it"
    )
    description = "\n".join([heading, *change])

    def give_up() -> None:
        _results.put(("timed out", description, {}))
        os._exit(1)  # The pool replaces this process.

    # A test's own timeout is an exception, which an endless loop may catch.
    timer = Timer(30 + 4 * seconds, give_up)
    timer.start()
    failures = run_tests(selected)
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
    parser.addoption("--only", type=int, nargs="+", help="test only the mutants with these numbers in the draw")
    parser.addoption("--seconds", type=float, default=30, help="the processor time for the tests of one mutant")
    parser.addoption("--workers", default="auto", help="the number of processes, or auto for one on each core")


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
    options = session.config.option
    workers = None if options.workers == "auto" else int(options.workers)
    load_baseline(workers)
    mutants = dict(enumerate(draw_mutants(options.draw, options.mutants), start=1))
    if options.only:
        mutants = {number: mutants[number] for number in options.only}
    if run_tests([test for test in _seconds_by_test if test.startswith(WARM_UP_FILE)]):
        pytest.exit(f"A test fails without any mutation: {_failures}")
    outcomes: Counter[str] = Counter()
    failed_tests: set[str] = set()
    with get_context("fork").Pool(workers, maxtasksperchild=1) as pool:
        for number, mutant in mutants.items():
            pool.apply_async(
                run_mutant,
                [number, mutant, options.seconds],
                error_callback=lambda error: _results.put(("not run", repr(error), {})),
            )
        for outcome, description, failures in (_results.get() for _ in mutants):
            for test, error in failures.items():
                description += f"\n{test}: {error:.200}"
                failed_tests.add(test)
            outcomes[outcome] += 1
            print(f"\n{outcome}: {description}", flush=True)
        failures = pool.apply(run_tests, [sorted(failed_tests)])
    if failures:
        pytest.exit(f"The results are void, because a test also fails without its mutant: {failures}")
    print(f"\nOf {len(mutants)} mutants:", ", ".join(f"{count} {outcome}" for outcome, count in outcomes.most_common()))
    return True
