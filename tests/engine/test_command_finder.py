"""Which command a line names: in either order, by its path, its short name, or the thing that it is about."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress

import pytest

from bot.addresses import AccountRef
from bot.boundary import Door, Reader, Request, Suggestion
from bot.commands import Record
from bot.engine import Engine
from bot.feature import Feature, Lookup, Registry
from bot.offers import short_names
from bot.refusals import Refusal, Why
from bot.system import SystemClock, new_key
from bot.text import Text
from bot.text.writer import PlainMarkup, write
from commands import FEATURES
from storage.session import Session
from tests import lines as table
from tests.engine import tea
from tests.tables import each_row

ENGINE: Engine[Session] = Engine(Registry(FEATURES), None, SystemClock(), new_key)  # type: ignore[arg-type]
"""Reading needs no store."""


@each_row(
    ("typed", "path", "rest"),
    [
        ("poll close P-1", "poll close", "P-1"),
        ("poll P-1 close", "poll close", "P-1"),
        ("P-1 close", "poll close", "P-1"),
        ("/wg poll p1 close", "poll close", "p1"),
        ("poll 1 close", "poll close", "1"),
        ("action A-3 to @ben", "action assign", "A-3 @ben"),
        ("action a3 until friday", "action due", "a3 friday"),
        ("rota T-9 swap @fay", "rota swap", "T-9 @fay"),
        ("N-5 cancel", "reminder cancel", "N-5"),
        # A thing without a verb is shown.
        ("P-1", "poll show", "P-1"),
        ("poll P-1", "poll show", "P-1"),
        ("poll P-1 group:Tea", "poll show", "P-1 group:Tea"),
        ("action A-3", "action show", "A-3"),
        ("object O-1", "objection show", "O-1"),
        # What a button says.
        ("A-3 not me", "action decline", "A-3"),
        ("action A-3 more time friday", "action due", "A-3 friday"),
        ("A-3 pas moi", "action decline", "A-3"),
        ("poll P-1 more time friday", "poll extend", "P-1 friday"),
        ("P-1 cancel poll", "poll withdraw", "P-1"),
        ("outcome P-1 keep why", "decision answer", "P-1 why"),
        ("outcome P-1 confirm why", "decision rule", "P-1 confirm why"),
        # A short name before a thing stands for its feature, unless the thing is what it asks for.
        ("object O-1 answer why", "objection answer", "O-1 why"),
        ("object answer O-1 why", "objection answer", "O-1 why"),
        ("object P-2 answer why", "objection raise", "P-2 answer why"),
        ("object withdraw", "objection withdraw", ""),
        ("object P-2 withdraw", "objection withdraw", "P-2"),
        ("object withdraw P-2", "objection withdraw", "P-2"),
        ("object withdraw part 3", "objection raise", "withdraw part 3"),
        ("outcome P-1 consensus why", "decision determine", "P-1 consensus why"),
        ("outcome D-1 appeal what", "decision appeal", "D-1 what"),
        ("vote P-1 close", "poll vote", "P-1 close"),
        ("vote close P-1", "poll vote", "P-1 close"),
        ("vote p1", "poll vote", "p1"),
        ("remind A-3 friday", "reminder add", "A-3 friday"),
        # Other words for some commands.
        ("poll cancel P-1 late", "poll withdraw", "P-1 late"),
        ("poll P-1 cancel late", "poll withdraw", "P-1 late"),
        ("join none", "member leave", ""),
        ("join government", "member join", "government"),
        ("turn yes", "rota confirm", ""),
        ("manage people", "member list", ""),
        ("poll create Tea?", "poll open", "Tea?"),
        # A short name that is a noun, too.
        ("poll", "poll open", ""),
        ("poll closes:friday Tea?", "poll open", "closes:friday Tea?"),
        ("call Tea?", "call", "Tea?"),
        ("member", "help", "member"),
        ("how do I vote", "help", "how do I vote"),
        ("rappelle-moi d'appeler", "reminder add", "me d'appeler"),
        ("wg", "me", ""),
    ],
)
def test_the_command_that_a_line_names(typed: str, path: str, rest: str) -> None:
    found = ENGINE.find(typed)
    assert (found.spec.path, " ".join(word.text for word in found.words)) == (path, rest)
    assert not found.unsure


def _reading(line: str) -> str:
    """What we make of a line: the command with its values, or what we say."""
    try:
        ready = ENGINE.prepare(
            Request("1", AccountRef("console", "local", "ana"), tea.channel(), Door.LINE, line=line)
        )
    except Refusal as refused:
        return write(refused.text, Reader(), PlainMarkup())
    return f"{ready.spec.path} {ready.given} {ready.missing} {ready.unsure} {len(ready.faults)}"


def test_a_part_is_named_wherever_a_poll_or_a_decision_is() -> None:
    """In each line that we know: `P-1.35.2` reads as `P-1` does."""
    examples = [spec.command.example for spec in ENGINE.specs.values() if spec.command.example]
    lines = [each if isinstance(each, str) else write(each, Reader(), PlainMarkup()) for each in examples]
    lines += [row.text for row in table.read().lines]
    named = re.compile(r"\b([PpDd]-?[0-9]+)\b(?!\.)")
    read = {line: _reading(line) for line in lines if named.search(line)}
    for line, whole in read.items():
        assert _reading(named.sub(r"\1.35.2", line)) == named.sub(r"\1.35.2", whole), line
    about = {
        spec.path
        for spec in ENGINE.specs.values()
        for param in spec.positional
        if isinstance(param.kind, Record) and param.kind.kind in ("poll", "decision")
    }
    seen = {path for path in about for reading in read.values() if reading.startswith(f"{path} {{")}
    assert seen == {path for path in about if ENGINE.specs[path].command.right.of_people}


def test_what_stands_in_quotes_is_no_verb() -> None:
    found = ENGINE.find('poll "list" group:Tea')
    assert (found.spec.path, found.words[0].text, found.unsure) == ("poll open", "list", False)


@pytest.mark.parametrize(
    "typed",
    [
        "poll Shall we meet?",
        "poll Tea?",
        "poll Lisa for president?",
        "action 3 chairs for the room",
        "action Lisa calls",
        "action check the doors",
    ],
)
def test_a_text_without_quotes_opens_the_window(typed: str) -> None:
    found = ENGINE.find(typed)
    assert found.unsure
    assert " ".join(word.text for word in found.words) == typed.partition(" ")[2]


@pytest.mark.parametrize(
    ("typed", "near"),
    [
        ("poll shwo P-1", "/poll show"),
        ("poll P-1 colse", "/poll close"),
        ("P-1 shwo", "/poll show"),
        ("poll opne Tea?", "/poll open"),
        ("poll wihdraw P-1", "/poll withdraw"),
        ("action lsit", "/action list"),
        ("vot P-1 yes", "/vote P-1 yes"),
        ("shwo P-1", "/poll show P-1"),
        ("wihdraw P-1", "/poll withdraw P-1"),
        ("memebr list", "/member list"),
    ],
)
def test_a_slip_is_no_text(typed: str, near: str) -> None:
    with pytest.raises(Refusal) as refused:
        ENGINE.find(typed)
    assert refused.value.why is Why.UNKNOWN_COMMAND
    assert near in write(refused.value.text, Reader(), PlainMarkup())


def swapped(word: str) -> Iterator[str]:
    """A word with two neighbouring letters in the wrong order: `shwo`."""
    for place in range(len(word) - 1):
        if word[place] != word[place + 1]:
            yield word[:place] + word[place + 1] + word[place] + word[place + 2 :]


@each_row("path", [path for path in ENGINE.specs if path.count(" ") == 1])
def test_a_slip_is_answered_with_a_line_that_works(path: str) -> None:
    command = ENGINE.specs[path].command
    example = command.example if isinstance(command.example, str) else command.example.source
    noun, verb = path.split()
    if not example.startswith(f"/{path} ") or not command.right.of_people:
        return
    for slip in swapped(verb):
        with pytest.raises(Refusal) as refused:
            ENGINE.find(example.replace(verb, slip, 1))
        told = write(refused.value.text, Reader(), PlainMarkup())
        meant = told.partition("Do you mean ")[2].rpartition("?")[0]
        assert ENGINE.find(meant).spec.path == path, f"{noun} {slip}: {told}"


def test_nobody_types_what_only_the_clock_does() -> None:
    for path, spec in ENGINE.specs.items():
        if not spec.command.right.of_people:
            with suppress(Refusal):
                assert ENGINE.find(path).spec is not spec


def test_the_twelve_short_names() -> None:
    assert sorted(short_names(ENGINE.specs.values())) == [
        "action", "away", "call", "help", "inbox", "join", "manage", "meet", "object", "poll", "remind", "vote",
    ], "all others have no `short`: people type /wg before them"  # fmt: skip


def test_no_name_means_two_commands() -> None:
    typed = [spec.command for spec in ENGINE.specs.values() if spec.command.right.of_people]
    names = [name for command in typed for name in {command.path, command.short, *command.also} - {""}]
    assert len(set(names)) == len(names)


def test_a_letter_of_short_ids_belongs_to_one_feature() -> None:
    cups = Feature[Session](
        name="cup", about=Text("cups"), records=(Lookup("cup", _nothing, _nothing, letter="p"),)
    )
    with pytest.raises(ValueError, match="two features claim 'p'"):
        Registry((*FEATURES, cups))


def _nothing(*_: object) -> Sequence[Suggestion]:
    return ()
