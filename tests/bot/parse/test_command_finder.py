"""Finding the command that a line names, by its path, its slash name or the entity it refers to."""

from collections.abc import Iterator, Sequence
from contextlib import suppress

import pytest

from bot.addresses import AccountRef
from bot.contracts.form_fields import Suggestion
from bot.contracts.interactions import Request, RequestSource, UserLocale
from bot.engine.dispatcher import Engine
from bot.errors import CommandError, ErrorCode
from bot.framework.feature import EntityLookup, Feature
from bot.framework.registry import Registry
from bot.i18n import Text
from bot.parse.command_finder import UnknownNameError
from bot.parse.tokenizer import join_tokens_as_typed
from bot.rendering.formatter import PlainMarkup, format_text
from bot.system import SystemClock, generate_key
from commands import FEATURES
from storage.session import UnitOfWork
from tests.support.samples import sample_feature

ENGINE: Engine[UnitOfWork] = Engine(Registry(FEATURES), None, SystemClock(), generate_key)  # type: ignore[arg-type]
"""Parsing does not need a store."""


@pytest.mark.parametrize(
    ("text", "path", "rest"),
    [
        ("poll close P-1", "poll close", "P-1"),
        ("poll P-1 close", "poll close", "P-1"),
        ("P-1 close", "poll close", "P-1"),
        ("/wg poll p1 close", "poll close", "p1"),
        ("action A-3 to @ben", "action assign", "A-3 @ben"),
        ("action a3 until friday", "action edit", "a3 friday extend:yes"),
        ("rotation swap T-9 @fay", "rotation swap", "T-9 @fay"),
        ("N-5 cancel", "reminder cancel", "N-5"),
        # A question may begin with a verb.
        ("poll Add a second chair?", "poll open", "Add a second chair?"),
        ("poll Choose a venue? Rome, Lima", "poll open", "Choose a venue? Rome, Lima"),
        ("poll open Remove the fee?", "poll open", "Remove the fee?"),
        ('poll start "Tea?"', "poll open", '"Tea?"'),
        ("poll add P-1 Why not both?", "poll add", "P-1 Why not both?"),
        # An entity without a verb is shown.
        ("P-1", "poll show", "P-1"),
        ("poll P-1", "poll show", "P-1"),
        ("poll P-1 group:Tea", "poll show", "P-1 group:Tea"),
        ("action A-3", "action show", "A-3"),
        ("object O-1", "objection show", "O-1"),
        # An alias may be split by the id.
        ("outcome P-1 challenge why", "decision challenge", "P-1 why"),
        ("turn T-1 yes", "rotation accept", "T-1"),
        ('poll "P-1" close', "poll close", '"P-1"'),
        ('poll "Q4"', "poll open", '"Q4"'),
        # A slash name before an id selects its feature, unless the command itself takes that kind of entity.
        ("objection respond O-1 why", "objection respond", "O-1 why"),
        ("object respond O-1 why", "objection respond", "O-1 why"),
        ("object P-2 respond why", "objection raise", "P-2 respond why"),
        ("object withdraw", "objection withdraw", ""),
        ("object P-2 withdraw", "objection withdraw", "P-2"),
        ("object withdraw P-2", "objection withdraw", "P-2"),
        ("outcome P-1 consensus why", "decision determine", "P-1 consensus why"),
        ("outcome D-1 appeal what", "decision appeal", "D-1 what"),
        ("vote P-1 close", "poll vote", "P-1 close"),
        ("vote close P-1", "poll vote", "close P-1"),
        ("vote p1", "poll vote", "p1"),
        ("remind A-3 friday", "reminder add", "A-3 friday"),
        # Everyday verbs, on any word for the noun.
        ("todo complete A-1", "action done", "A-1"),
        ("todo update the website", "action add", "update the website"),
        ("rotation remove R-1", "rotation end", "R-1"),
        ("rotation remove 1 @dan", "rotation optout", "R-1 @dan"),
        ("rotation add @dan", "rotation optout", "@dan rejoin:yes"),
        ("rotation add scribe", "rotation create", "scribe"),
        ("poll delete 1 Lima", "poll remove", "P-1 Lima"),
        # A number is an id unless it means something else.
        ("action done 1, 2 and 3", "action done", "A-1 A-2 A-3"),
        ("vote 2", "poll vote", "2"),
        ("vote 2 1", "poll vote", "2 1"),
        ("poll add 2027 P-1", "poll add", "2027 P-1"),
        ("poll extend 1 week", "poll extend", "1 week"),
        ("rotation skip 21 dec", "rotation skip", "21 dec"),
        # Aliases.
        ("poll cancel P-1 late", "poll cancel", "P-1 late"),
        ("poll P-1 cancel late", "poll cancel", "P-1 late"),
        ("join none", "member leave", ""),
        ("join government", "member join", "government"),
        ("turn yes", "rotation accept", ""),
        ("volunteer T-4", "rotation accept", "T-4"),
        ("volunteer for T-4", "rotation accept", "for T-4"),
        ("volunteer for R-1", "rotation volunteer", "for R-1"),
        ("volunteer", "rotation volunteer", ""),
        ("I agree", "poll vote", "choice:yes"),
        ("manage people", "member list", ""),
        ("poll create Tea?", "poll open", "Tea?"),
        # A slash name that is also a noun.
        ("poll", "poll open", ""),
        ("poll closes:friday Tea?", "poll open", "closes:friday Tea?"),
        ("call Tea?", "call", "Tea?"),
        ("member", "member list", ""),
        ("rappelle-moi d'appeler", "reminder add", "d'appeler to:me"),
        ("wg", "inbox", ""),
    ],
)
def test_line_resolves_to_its_command(text: str, path: str, rest: str) -> None:
    match = ENGINE.parser.find_command(text)
    assert (match.signature.path, join_tokens_as_typed(match.argument_tokens)) == (path, rest)


def _describe_parse(line: str) -> str:
    """Return the parsed command and its arguments, or the error message."""
    try:
        parsed = ENGINE.parser.parse(
            Request(
                "1",
                AccountRef("console", "local", "ana"),
                sample_feature.make_channel(),
                RequestSource.LINE,
                line=line,
            )
        )
    except CommandError as raised:
        return format_text(raised.text, UserLocale(), PlainMarkup())
    return (
        f"{parsed.signature.path} {parsed.raw_arguments} {parsed.missing_param_names}"
        f" {parsed.is_unambiguous} {len(parsed.errors)}"
    )


def test_quoted_word_is_not_a_verb() -> None:
    match = ENGINE.parser.find_command('poll "list" group:Tea')
    assert (match.signature.path, match.argument_tokens[0].value) == ("poll open", "list")


@pytest.mark.parametrize(
    ("text", "nearest"),
    [
        ("poll shwo P-1", "/poll show"),
        ("poll P-1 colse", "/poll P-1 close"),
        ("P-1 shwo", "/P-1 show"),
        ("poll cnacel P-1", "/poll cancel"),
        ("action lsit", "/action list"),
        ("vot P-1 yes", "/vote P-1 yes"),
        ("shwo P-1", "/show P-1"),
        ("cnacel P-1", "/cancel P-1"),
        ("memebr list", "/member list"),
    ],
)
def test_mistyped_command_gets_a_suggestion(text: str, nearest: str) -> None:
    with pytest.raises(CommandError) as raised:
        ENGINE.parser.find_command(text)
    assert raised.value.code is ErrorCode.UNKNOWN_COMMAND
    assert nearest in format_text(raised.value.text, UserLocale(), PlainMarkup())


@pytest.mark.parametrize(
    ("line", "paths"),
    [
        ("member frobnicate", ["member list", "member add"]),
        ("poll P-1 frobnicate", ["poll list", "poll open"]),
        ("close the budget poll", ["poll list", "poll open"]),
        ("A-1 frobnicate", ["action list", "action add"]),
        ("where are my tasks?", ["action list", "action add"]),
        ("meeting I can't make it", ["meeting list", "meeting schedule"]),
        ("rotation when is mine", ["rotation show", "rotation create"]),
        ("pool our ideas for the launch", []),
    ],
)
def test_a_sentence_leads_to_its_noun_and_is_not_corrected(line: str, paths: list[str]) -> None:
    with pytest.raises(UnknownNameError) as raised:
        ENGINE.parser.find_command(line)
    assert raised.value.noun_paths == paths
    assert raised.value.correction is None


def iter_transpositions(word: str) -> Iterator[str]:
    """Yield each typo that swaps two adjacent letters, such as `shwo`."""
    for index in range(len(word) - 1):
        if word[index] != word[index + 1]:
            yield word[:index] + word[index + 1] + word[index] + word[index + 2 :]


@pytest.mark.parametrize("path", [path for path in ENGINE.signatures if path.count(" ") == 1])
def test_a_mistyped_verb_never_runs_and_its_suggestion_works(path: str) -> None:
    command = ENGINE.signatures[path].command
    example = command.example if isinstance(command.example, str) else command.example.source
    noun, verb = path.split()
    if not example.startswith(f"/{path} ") or not command.permission.is_requestable_by_users:
        return
    for typo in iter_transpositions(verb):
        line = example.replace(f"/{path}", f"/{noun} {typo}")
        outcome = _describe_parse(line)
        if suggested := outcome.partition("Do you mean ")[2].rpartition("?")[0]:
            assert ENGINE.parser.find_command(suggested).signature.path.startswith(noun), outcome
        else:  # The typo is too different, or it is the first word of an unquoted text or a search.
            assert (
                "does not recognise" in outcome
                or "'search'" in outcome
                or " False " in outcome
                or not outcome.endswith(" 0")
            ), line


def test_system_commands_cannot_be_typed() -> None:
    for path, spec in ENGINE.signatures.items():
        if not spec.command.permission.is_requestable_by_users:
            with suppress(CommandError):
                assert ENGINE.parser.find_command(path).signature is not spec


def test_only_everyday_commands_have_a_slash_name() -> None:
    names = {signature.command.get_slash_name() for signature in ENGINE.signatures.values()}
    assert sorted(names - {""}) == [
        "action",
        "agreed",
        "answer",
        "apologies",
        "ask",
        "away",
        "consensus",
        "help",
        "inbox",
        "join",
        "manage",
        "meet",
        "nominate",
        "object",
        "poll",
        "remind",
        "vote",
    ], "all others have no `short`: people type /wg before them"


def test_command_names_are_unique() -> None:
    user_commands = [
        spec.command for spec in ENGINE.signatures.values() if spec.command.permission.is_requestable_by_users
    ]
    names = [
        name for command in user_commands for name in {command.path, command.get_slash_name(), *command.aliases} - {""}
    ]
    assert len(set(names)) == len(names)


def test_two_features_cannot_share_a_short_id_prefix() -> None:
    cups = Feature[UnitOfWork](
        name="cup",
        description=Text("cups"),
        entity_lookups=(EntityLookup("cup", _find_nothing, _find_nothing, short_id_prefix="p"),),
    )
    with pytest.raises(ValueError, match="two features declare 'p'"):
        Registry((*FEATURES, cups))


def _find_nothing(*_: object, **__: object) -> Sequence[Suggestion]:
    return ()
