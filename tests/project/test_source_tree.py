"""The source tree itself: who imports whom, where things stand, and that what is declared holds together."""

from __future__ import annotations

import ast
import builtins
import gc
import re
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from graphlib import TopologicalSorter
from importlib import import_module
from pathlib import Path
from string import Formatter
from typing import Any, TypeVar

import pytest

from bot.addresses import AccountRef
from bot.blocks import LINK
from bot.engine.dispatcher import ENGINE_PATHS, Engine
from bot.framework.commands import Command, Permission, Scope
from bot.framework.params import ChoiceParam, EntityParam
from bot.framework.registry import Registry
from bot.framework.signature import WINDOW
from bot.frozen import frozen
from bot.i18n import Code, Text
from bot.i18n.catalog import list_languages
from bot.i18n.input_words import reading_in
from bot.models.interactions import Request, RequestSource, UserLocale
from bot.ports import MISSED
from bot.rendering.formatter import PlainMarkup, format_text, sanitize
from bot.system import SystemClock, generate_key
from commands import FEATURES
from storage.session import UnitOfWork
from tests.support import sample_feature
from tests.support.parsing import parse
from tests.support.table_cases import each_row

ROOT = Path(__file__).parents[2]
PRODUCT = ("bot", "adapters", "commands", "storage")
REGISTRY = Registry(FEATURES)
ENGINE: Engine[UnitOfWork] = Engine(REGISTRY, None, SystemClock(), generate_key)  # type: ignore[arg-type]
"""Reading needs no store."""
Node = TypeVar("Node", bound=ast.AST)


@frozen
class Source:
    """One file of the product."""

    path: Path
    name: str
    text: str
    tree: ast.Module
    by_kind: Mapping[type[ast.AST], Sequence[Any]]
    """All nodes of the tree."""

    @property
    def module(self) -> str:
        return self.name.removesuffix(".py").removesuffix("/__init__").replace("/", ".")

    def at(self, node: ast.AST) -> str:
        return f"{self.name}:{getattr(node, 'lineno', 1)}"

    def nodes(self, kind: type[Node]) -> Sequence[Node]:
        return self.by_kind.get(kind, ())

    def calls(self, *names: str) -> Iterator[ast.Call]:
        """Calls of functions, methods or classes with one of these names."""
        for node in self.nodes(ast.Call):
            called = node.func
            if (called.attr if isinstance(called, ast.Attribute) else getattr(called, "id", "")) in names:
                yield node


@cache
def sources() -> tuple[Source, ...]:
    found = [path for top in PRODUCT for path in sorted((ROOT / top).rglob("*.py"))]
    # Python 3.11's parser fails if a finalizer formats a traceback while it runs, so run pending finalizers first.
    gc.collect()
    return tuple(map(_read, found))


def _read(path: Path) -> Source:
    text = path.read_text(encoding="utf-8")
    tree, by_kind = ast.parse(text), defaultdict(list)
    for node in ast.walk(tree):
        by_kind[type(node)].append(node)
    return Source(path, str(path.relative_to(ROOT)), text, tree, by_kind)


def under(*folders: str) -> list[Source]:
    found = [source for source in sources() if source.name.startswith(folders)]
    assert found, f"There are no modules in {folders}."
    return found


def test_the_house_is_found() -> None:
    assert len(sources()) > 50
    assert {source.name.partition("/")[0] for source in sources()} == set(PRODUCT)


# Who may import whom. More about it: the contracts in pyproject.toml, which `make check` looks at


def imported(source: Source) -> set[str]:
    whole = {alias.name for node in source.nodes(ast.Import) for alias in node.names}
    return whole | {node.module or "" for node in source.nodes(ast.ImportFrom)}


@cache
def imports() -> dict[str, set[str]]:
    """For each of our modules, those of ours that it imports."""
    known = {source.module: source for source in sources()}
    graph: dict[str, set[str]] = {}
    for module, source in known.items():
        froms = source.nodes(ast.ImportFrom)
        names = [(node.module or "", alias.name) for node in froms for alias in node.names]
        found = {f"{package}.{name}" if f"{package}.{name}" in known else package for package, name in names}
        graph[module] = (found & known.keys()) - {module}
    return graph


def test_no_circle_of_imports() -> None:
    """Not even for types, or inside functions.

    The one exception is inherent: a context holds the registry, whose functions take a context.
    """
    graph = dict(imports())
    for module in ("bot.framework.context", "bot.framework.summaries"):
        graph[module] = graph[module] - {"bot.framework.registry"}  # Imported under TYPE_CHECKING only.
    TopologicalSorter(graph).prepare()  # raises CycleError, which names the circle


def test_rules_and_views_are_pure() -> None:
    """Values in, values out. They may know the values that storage gives, and nothing else of it."""
    pure = [source for source in under("commands/") if re.search(r"/(rules|views|tally)\b", source.name)]
    assert len(pure) > 8
    for source in pure:
        known = {name.partition(".")[0] for name in imported(source)}
        wrong = known & {"adapters", "sqlalchemy", "sqlmodel", "asyncio", "os", "pathlib"}
        assert not wrong, f"{source.name} imports {wrong}"
        for node in source.nodes(ast.ImportFrom):
            if (node.module or "").startswith("storage"):
                others = [alias.name for alias in node.names if not re.match(r"[A-Z]\w*[a-z]", alias.name)]
                assert not others, f"{source.at(node)} takes {others} out of storage"


def test_starting_imports_nothing_heavy() -> None:
    code = "import bot.app.cli, sys; print(*sys.modules)"
    ran = subprocess.run([sys.executable, "-c", code], cwd=ROOT, capture_output=True, text=True, check=True)
    heavy = {"sqlalchemy", "sqlmodel", "alembic", "discord", "slack_bolt", "slack_sdk", "aiohttp", "psycopg"}
    assert not heavy & set(ran.stdout.split())


# Where things stand


def test_no_name_says_nothing() -> None:
    empty = re.compile(r"(?i)managers?$|helpers?$|utils?$|^misc")
    for source in sources():
        assert not empty.search(source.path.stem), source.name
        for kind in (ast.ClassDef, ast.FunctionDef, ast.AsyncFunctionDef):
            for node in source.by_kind.get(kind, ()):
                assert not empty.search(node.name), f"{source.at(node)} {node.name}"


def test_every_module_says_what_it_is() -> None:
    for source in sources():
        if source.text.strip():
            assert ast.get_docstring(source.tree), f"{source.name} has no docstring"


def docstrings(source: Source) -> Iterator[tuple[ast.AST, str]]:
    """Each with its place, on one line."""
    for node in source.nodes(ast.Expr):
        if isinstance(node.value, ast.Constant) and isinstance(node.value.value, str):
            yield node, " ".join(node.value.value.split())


_RAISED = re.compile(r"\b[Rr]aises\b:?[^.:]*")
_CLASS = re.compile(r"(?<![\w\"“])[A-Z][a-z]\w*")
_QUOTED = re.compile(r"`(\w+(?:\.\w+)*)(?:\(\))?`")
_CODE = re.compile(r"^[A-Za-z_]\w+\.[A-Za-z_]|[a-z]_[a-z]|^_[a-z]|^[A-Z][a-z]+[A-Z]")
_FILE = re.compile(r"\b(?:bot|adapters|commands|storage|tests|docs)/[\w/.-]+\.(?:py|md|toml)\b")


def test_docstrings_name_exceptions_that_can_be_raised_there() -> None:
    """Such an exception is built in, or a module that is imported on the way raises, catches or defines it."""
    graph = imports()
    exceptions = {source.module: _exceptions(source) for source in sources()}
    anywhere = set().union(*exceptions.values())
    proper_names = {"Slack", "Discord", "PostgreSQL", "Ctrl"}
    wrong, named = [], 0
    for source in sources():
        said = [(node, name) for node, text in docstrings(source) for name in _list_raised(text)]
        if not said:
            continue
        named += len(said)
        reached, waiting = set[str](), [source.module]
        while waiting:
            reached.add(module := waiting.pop())
            waiting += graph[module] - reached
        known = set(dir(builtins)).union(proper_names, *(exceptions[module] for module in reached))
        for node, name in said:
            if name not in known:
                why = "which nothing here imports" if name in anywhere else "which is gone"
                wrong.append(f"{source.at(node)} names {name}, {why}")
    assert not wrong, "\n".join(wrong)
    assert named > 100


def _list_raised(docstring: str) -> list[str]:
    """List the exceptions that a docstring names, in a "Raises:" section or in a sentence."""
    prose, _, section = docstring.partition("Raises:")
    in_prose = _CLASS.findall(" ".join(found[6:] for found in _RAISED.findall(prose)))
    return [*in_prose, *re.findall(r"(?:^|\.) ([A-Z]\w+):", section)]


def _exceptions(source: Source) -> set[str]:
    found = set[str]()
    for node in (*source.nodes(ast.ClassDef), *source.nodes(ast.Raise), *source.nodes(ast.ExceptHandler)):
        match node:
            case ast.ClassDef(name=name, bases=[_, *_]):
                if issubclass(getattr(import_module(source.module), name, object), BaseException):
                    found.add(name)
            case ast.Raise(exc=ast.Call(func=named)) | ast.ExceptHandler(type=ast.expr() as named):
                found.update(re.findall(r"\w+", ast.unparse(named)))
            case _:
                pass
    return found


def test_docstrings_name_functions_and_files_that_are_there() -> None:
    """Names such as `post_card`, `Feature.overview` and `outbox.post`. A plain word may be one that people type."""
    words = set(dir(builtins))
    within: dict[str, set[str]] = defaultdict(set)
    for source in sources():
        own = {name for kind, nodes in source.by_kind.items() for name in _names(kind, nodes)}
        words |= own | {*source.module.split(".")}
        within[source.path.stem] |= own
        for made in source.nodes(ast.ClassDef):
            if not made.bases:
                within[made.name] |= {name for each in ast.walk(made) for name in _names(type(each), [each])}
    wrong = []
    for source in sources():
        for node, text in docstrings(source):
            gone = [path for path in _FILE.findall(text) if not (ROOT / path).exists()]
            for name in filter(_CODE.search, _QUOTED.findall(text)):
                owner, _, last = name.removesuffix(".py").rpartition(".")
                first = owner.partition(".")[0]
                if last not in within.get(owner, words) or (first[:1].isupper() and first not in words):
                    gone.append(name)
            wrong += [f"{source.at(node)} names {name}, which is gone" for name in gone]
    assert not wrong, "\n".join(wrong)


def _names(kind: type[ast.AST], nodes: Sequence[Any]) -> list[str]:
    """What nodes of one kind are called, or the one word that each says."""
    if kind is ast.Constant:
        words = (node.value for node in nodes if isinstance(node.value, str) and " " not in node.value)
        return [name for word in words for name in word.split(".")]
    parts = {"id", "attr", "name", "arg"}.intersection(kind._fields)
    return [name for part in parts for node in nodes if isinstance(name := getattr(node, part), str)]


def test_handlers_do_not_read_the_line() -> None:
    assert [source.name for source in under("commands/") if "request.line" in source.text] == []


@pytest.mark.parametrize("language", list_languages())
def test_every_line_that_a_message_suggests_is_exact(language: str) -> None:
    for source in under("bot/", "commands/"):
        for call in source.calls("Code", "Text"):
            line = known(source, call, 0) or ""
            if re.fullmatch(r"/(?!invite )[a-z]+ [^{…]*[^:…]", line):  # /invite is Slack's own.
                example = Code(Text(line) if ast.unparse(call.func) == "Text" else line)
                line = sanitize(
                    format_text(Text("{line}", line=example), UserLocale(language), PlainMarkup())
                )
                prepared = parse(line, language)
                assert (prepared.errors, prepared.is_exact) == ((), True), f"{source.at(call)}: {line}"


def test_nothing_is_left_for_later() -> None:
    for source in sources():
        found = re.findall(r"\b(?:TODO|FIXME|XXX|HACK|NotImplemented\w*)\b", source.text)
        assert not found, f"{source.name}: {found}"


TRANSACTIONS = ("storage/db/store.py", "storage/db/database.py", "storage/migrations/")
"""Where transactions begin and end: the store's; and a whole schema's, when there is no store yet."""


def test_transactions_begin_and_end_in_one_place() -> None:
    for source in sources():
        if source.name.startswith(TRANSACTIONS):
            continue
        for call in source.calls("commit", "rollback", "begin_nested"):
            pytest.fail(f"{source.at(call)} begins or ends a transaction")
        words = re.search(r"[\"'](BEGIN|COMMIT|ROLLBACK|SAVEPOINT)\b", source.text)
        assert not words, f"{source.name} begins or ends a transaction"


BOUNDARIES = (
    "bot/engine/dispatcher.py",
    "bot/engine/adapter_support.py",
    "bot/jobs/scheduler.py",
    "bot/jobs/outbox_dispatcher.py",
    "bot/jobs/member_sync.py",
    "storage/db/store.py",
)
"""A fault ends one request, timer, message or look, and nothing else. The store hands on what its threads meet."""


def test_nobody_else_swallows_everything() -> None:
    for source in under("bot/", "commands/", "storage/"):
        for node in source.nodes(ast.ExceptHandler):
            if source.name not in BOUNDARIES:
                caught = ast.unparse(node.type) if node.type else "everything"
                swallows = not isinstance(node.body[-1], ast.Raise)
                assert caught not in ("Exception", "BaseException", "everything") or not swallows, (
                    f"{source.at(node)} catches {caught}"
                )


def test_exemptions_name_existing_files() -> None:
    assert [name for name in (*TRANSACTIONS, *BOUNDARIES) if not (ROOT / name).exists()] == []


def test_core_tables_and_sql_constants_stay_in_storage() -> None:
    """Other packages may import the SQLModel table classes."""
    for source in under("commands/", "bot/", "adapters/"):
        for node in source.nodes(ast.ImportFrom):
            if (node.module or "").startswith("storage"):
                constants = [alias.name for alias in node.names if alias.name.isupper()]
                assert not constants, f"{source.at(node)} takes {constants} out of storage"


# Words


def test_every_text_can_be_translated_and_has_its_arguments() -> None:
    """Babel finds literals only, and a placeholder without an argument is a fault when it is shown."""
    seen = 0
    for source in sources():
        for call in source.calls("Text", "Plural"):
            name = ast.unparse(call.func)
            literals = call.args
            if name not in ("Text", "Plural") or source.name in (
                "bot/i18n/__init__.py",
                "bot/rendering/reply_json.py",
            ):
                continue  # where they are made, and read back
            if not literals and not call.keywords:
                continue  # a pattern of `match`
            assert len(literals) == (1 if name == "Text" else 2), source.at(call)
            given = {keyword.arg for keyword in call.keywords} - {"context"}
            for literal in literals:
                assert isinstance(literal, ast.Constant), f"{source.at(call)}: {name} needs a literal"
                asked = {
                    field for _, field, _, _ in Formatter().parse(str(literal.value)) if field is not None
                }
                assert None in given or asked <= given, f"{source.at(call)}: {asked - given} is not given"
                if name == "Text":
                    assert None in given or asked == given, f"{source.at(call)}: {given - asked} is not used"
                seen += 1
    assert seen > 300


LONGEST = 25
"""Words in one sentence."""
_SENTENCE = re.compile(r"(?<=[.!?:])[\"”’)]*\s+|\n")


def test_sentences_are_short_and_plain() -> None:
    """People read them in a third language, on a phone."""
    twisted = []
    for source in sources():
        for call in source.calls("Text", "Plural"):
            commands = {each.arg for each in call.keywords if _is_command(each.value)}
            for literal in call.args:
                if not isinstance(literal, ast.Constant) or not isinstance(literal.value, str):
                    continue
                for sentence in _SENTENCE.split(literal.value):
                    subject = re.match(r"\{(\w+)\} \w", sentence)
                    if len(re.findall(r"[^\s–—·|>=]+", sentence)) > LONGEST or (
                        subject and subject[1] in commands
                    ):
                        twisted.append(f"{source.at(literal)}: {sentence}")
    assert not twisted, "\n".join(twisted)


def _is_command(value: ast.expr) -> bool:
    """Whether this is something to type, as `Code("/help")`."""
    return (
        isinstance(value, ast.Call)
        and ast.unparse(value.func) == "Code"
        and ast.unparse(value.args[0]).lstrip("f")[1:].startswith("/")
    )


def test_shared_helpers_are_in_the_support_package() -> None:
    """Nothing imports from a test module or a conftest.py, except within the folders listed here."""
    exempt = ("tests/adapters/discord", "tests/adapters/slack")
    pattern = re.compile(r"^ *from (tests[\w.]*)\.(?:test_\w+|conftest) import", re.MULTILINE)
    wrong = []
    for path in own("*.py"):
        for package in pattern.findall(path.read_text(encoding="utf-8")):
            folder = package.replace(".", "/")
            if folder not in exempt or path.parent != ROOT / folder:
                wrong.append(str(path.relative_to(ROOT)))
    assert wrong == []


def test_nothing_names_where_it_was_made() -> None:
    """No path of a workplace, no host of a package index: not even in the locks."""
    places = [
        "/" + "work/",
        "/" + "root/",
        "/" + "home/",
        "pyp" + "i.org",
        "python" + "hosted",
        "--index" + "-url",
    ]
    names = ["*.py", "*.md", "*.toml", "*.txt", "*.po", "*.play", "Makefile"]
    for path in {path for name in names for path in (*ROOT.glob(name), *own(name))}:
        text = path.read_text(encoding="utf-8")
        found = [place for place in places if place in text]
        assert not found, f"{path.relative_to(ROOT)} names {found}"


def own(pattern: str) -> Iterator[Path]:
    """Files of ours below the top."""
    for top in (*PRODUCT, "tests", "docs", ".ci"):
        yield from (ROOT / top).rglob(pattern)


# What is declared

COMMANDS = [handles.command for handles in REGISTRY.commands.values()]
commands = each_row("command", COMMANDS)
typed = each_row("command", [command for command in COMMANDS if command.permission.of_people])
MOST_OPTIONS = 25
LONGEST_ABOUT = 100
"""Discord's limits for a command."""
LONGEST_TITLE, LONGEST_LABEL = 24, 45
"""Of a window on Slack, and of its fields on Discord."""


@commands
def test_a_command_fits_every_platform(command: type[Command]) -> None:
    assert re.fullmatch(r"[a-z]{1,32}( [a-z]{1,32}){0,2}", command.path)
    assert 0 < len(command.description.source) <= LONGEST_ABOUT
    assert not command.description.source.endswith("."), "it stands in lists"
    spec = ENGINE.specs[command.path]
    assert len(spec.params) <= MOST_OPTIONS
    for param in spec.params:
        assert re.fullmatch(r"[a-z_]{1,32}", param.name), param
        assert 0 < len(param.kind.description.source) <= LONGEST_ABOUT, param
        if isinstance(param.kind, ChoiceParam):
            assert 0 < len(param.kind.choices) <= MOST_OPTIONS
            assert all(re.fullmatch(r"[a-z0-9][a-z0-9_-]*", member.value) for member in param.kind.choices), (
                param
            )
            assert {member for member, _ in param.kind.labels} <= set(param.kind.choices)
        if isinstance(param.kind, EntityParam):
            assert param.kind.kind in REGISTRY.entities, f"nobody finds {param.kind.kind}"
    assert set(command.form.fields) <= set(spec.by_name)


@commands
def test_the_words_of_a_window_fit_every_platform(command: type[Command]) -> None:
    for words in (command.title, command.form.submit):
        assert words is None or len(words.source) <= LONGEST_TITLE
    for param in ENGINE.specs[command.path].params:
        label, hint = param.kind.label, param.kind.hint
        assert label is None or len(label.source) <= LONGEST_LABEL
        assert label is None or hint is None or len(hint.source) <= LONGEST_ABOUT


@commands
def test_a_command_without_a_group_is_for_anyone(command: type[Command]) -> None:
    """Rights are those of a seat: where there is no group the engine has nothing to check."""
    if command.scope in (Scope.MAYBE, Scope.NONE):
        assert command.permission is Permission.ANYONE or not command.permission.of_people


@commands
def test_a_platform_command_has_no_group_and_writes(command: type[Command]) -> None:
    if not command.permission.of_people:
        assert command.scope is Scope.NONE
        assert not command.read_only


def test_a_job_names_a_known_entity_and_is_no_command() -> None:
    for job in REGISTRY.jobs.values():
        assert job.entity is None or job.entity in REGISTRY.entities, job.kind
        assert job.kind not in REGISTRY.commands
        assert job.run.__module__.endswith(".jobs"), job.kind


@typed
def test_the_example_of_a_command_works(command: type[Command]) -> None:
    who = AccountRef("console", "local", "ana")
    for language in list_languages():
        line = sanitize(
            format_text(Text("{line}", line=Code(command.example)), UserLocale(language), PlainMarkup())
        )
        assert line.startswith("/"), "it has no example"
        with reading_in(language):
            ready = ENGINE.parser.parse(
                Request("1", who, sample_feature.channel(), RequestSource.LINE, line=line)
            )
        assert ready.signature.command is command, line
        assert (ready.errors, ready.missing) == ((), ()), line


def test_a_command_of_several_words_names_its_feature() -> None:
    for feature in FEATURES:
        for handles in feature.commands:
            words = handles.command.path.split()  # "poll open", and "group charter show" of the charters
            assert len(words) == 1 or feature.name in words[:2], handles.command.path


# What is named in one place and stands in another


def known(source: Source, call: ast.Call, place: int) -> str | None:
    """The text that stands as an argument, if it can be known: a literal, or a constant of a module."""
    node = call.args[place] if len(call.args) > place else None
    if not isinstance(node, ast.Constant | ast.Name | ast.Attribute):
        return None
    try:
        found = eval(ast.unparse(node), vars(import_module(source.module)))
    except (NameError, AttributeError):
        return None  # a variable of the function
    return found if isinstance(found, str) else None


def test_every_timer_and_message_is_of_a_known_kind() -> None:
    timers = set(REGISTRY.jobs)
    done: set[str] = set()
    said: set[str] = set()
    for source in under("commands/", "storage/"):
        for call in source.calls("schedule_job", "cancel_jobs"):
            if (kind := known(source, call, 1)) is not None:
                assert kind in timers, f"{source.at(call)} sets {kind!r}"
                done.add(kind)
        for call in source.calls("MessageContent"):  # The dispatcher sets these.
            then = (each.value for each in call.keywords if each.arg == "once_posted")
            done |= {known(source, ast.Call(call.func, [each], []), 0) or "" for each in then} - {""}
        for call in source.calls("enqueue_message", "enqueue_card", "refresh_cards"):
            if (kind := known(source, call, 1)) not in (None, MISSED):
                assert kind in REGISTRY.messages, f"{source.at(call)} posts {kind!r}"
                said.add(kind)
    assert done == timers, "some timer is never set, or this test looks in the wrong place"
    assert said


def test_every_button_names_a_command_that_takes_what_it_gives() -> None:
    """Check the literal paths. tests/support/platform_limits.py checks each button that a scenario shows."""
    seen = 0
    for source in sources():
        for call in source.calls("Button"):
            path = known(source, call, 1)
            if path is None or path in (*ENGINE_PATHS, LINK):
                continue
            assert path in REGISTRY.commands, f"{source.at(call)} names {path!r}"
            values = call.args[2] if len(call.args) > 2 else None
            for pair in values.elts if isinstance(values, ast.Tuple) else ():
                if isinstance(pair, ast.Tuple) and isinstance(pair.elts[0], ast.Constant):
                    name = pair.elts[0].value
                    assert name == WINDOW or name in ENGINE.specs[path].by_name, (
                        f"{source.at(call)}: /{path} takes no {name!r}"
                    )
            seen += 1
    assert seen > 10
