"""The properties of the grammar in `bot.parse`, for all real commands in all languages."""

import re
from collections.abc import Sequence
from html import unescape

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from adapters.common.html.markup import HtmlMarkup
from bot.contracts.arguments import LIST_SEPARATORS, format_command_line
from bot.contracts.interactions import UserLocale
from bot.errors import CommandError
from bot.framework.commands import SentenceSyntax
from bot.framework.params import CustomParam, EntityParam, LongTextParam, TextParam, ValueSyntax
from bot.framework.signature import CommandSignature, Param
from bot.i18n import Code, Text
from bot.i18n.catalog import list_languages
from bot.i18n.input_words import (
    list_keyword_spellings,
    list_sentence_keyword_spellings,
    load_vocabulary,
    use_input_languages,
)
from bot.parse.lists import parse_list
from bot.parse.parser import PreparedCommand
from bot.parse.tokenizer import tokenize_line
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.translations import translate_parameter_names
from bot.rendering.user_input import sanitize_text
from storage.session import UnitOfWork
from tests.support.chat.parsing import PARSER, REGISTRY, parse_line
from tests.support.table_cases import mark_slow

SIGNATURES = [
    signature for signature in PARSER.signatures.values() if signature.command.permission.is_requestable_by_users
]
CHARACTERS = st.characters(categories=("L", "N", "P", "S", "Zs"))
TEXTS = st.text(CHARACTERS, min_size=1, max_size=12)
TRICKY_TEXTS = ('"', 'say "no"', "&#34;", "C:\\", "“a” «b»", "due:friday", "'tis", "Р-1", "a;", "，")
COMMON_WORDS = (
    "P-1",
    "A-2",
    "M-1",
    '"P-3"',
    "@ben",
    "@cleo,",
    "15:00",
    "2",
    "Rome,",
    "Lima",
    "budget",
    '"Tea?"',
    "“Cake”",
    "reason:late",
    'text:"Why"',
    "size:big",
    'size:"big"',
    "confirmed:yes",
    "https://example.org/a",
)
LOCAL_WORDS = {
    "en": "me, and, or, to, by, friday, tomorrow, every monday, 90 min, secret, ranked, yes, no wait, close, due",
    "fr": "moi, et, ou, de, pour, vendredi, demain, chaque lundi, 90 minutes, oui, non merci, fermer, d'abord",
    "es": "yo, y, o, que, para, viernes, mañana, cada lunes, 90 minutos, sí, no gracias, cerrar",
    "pt": "eu, e, ou, de, até, sexta, amanhã, toda segunda, 90 minutos, sim, não obrigado, fechar",
    "ru": "мне, и, или, что, к, пятница, завтра, каждый понедельник, 90 минут, да, нет спасибо, закрыть",
    "ar": "أنا, و, أو, أن, بحلول, الجمعة, غدا, كل اثنين, 90 دقيقة, نعم, لا شكرا, إغلاق",
    "zh": "我, 和, 或, 要, 截止, 周五, 明天, 每周一, 90分钟, 是, 不用 谢谢, 关闭",
}
in_each_language = pytest.mark.parametrize("language", list_languages())
in_sample_languages = pytest.mark.parametrize("language", mark_slow(list_languages(), except_for=("en", "fr")))


def draw_line(data: st.DataObject, signature: CommandSignature, language: str) -> str:
    """Draw the arguments of a line from everyday words and the command's own parameter names."""
    names = [translate_parameter_names(f"{param.name}:", language) for param in signature.declared_params]
    words = (*COMMON_WORDS, *LOCAL_WORDS.get(language, LOCAL_WORDS["en"]).split(", "), *names[:4])
    return " ".join(data.draw(st.lists(st.sampled_from(words), max_size=5, unique=True)))


def find_parsed(signature: CommandSignature, arguments: str, language: str) -> PreparedCommand[UnitOfWork] | None:
    try:
        prepared = parse_line(f"{signature.path} {arguments}", language)
    except CommandError:
        return None
    return prepared if prepared.signature is signature else None


@in_each_language
@settings(max_examples=3)
@given(data=st.data())
def test_a_printed_command_is_parsed_back(language: str, data: st.DataObject) -> None:
    texts = data.draw(st.permutations((*TRICKY_TEXTS, *data.draw(st.lists(TEXTS, min_size=5, max_size=5)))))
    for signature in SIGNATURES:
        arguments = {name: texts[index % len(texts)] for index, name in enumerate(signature.params_by_name)}
        prepared = parse_line(
            translate_parameter_names(format_command_line(signature.path, arguments), language), language
        )
        assert (prepared.signature, prepared.raw_arguments, prepared.is_unambiguous) == (
            signature,
            arguments,
            True,
        )


@in_each_language
@pytest.mark.parametrize("first", TRICKY_TEXTS)
def test_a_value_that_resembles_a_parameter_is_not_translated(language: str, first: str) -> None:
    arguments = {"question": first, "text": "&#34; due:friday", "link": "due:friday"}
    line = translate_parameter_names(format_command_line("poll open", arguments), language)
    assert parse_line(line, language).raw_arguments == arguments


def test_parameters_are_translated_before_markup_escapes_the_quotes() -> None:
    line = Text("{line}", line=Code(r'/action add text:"\" due:now" “due:then” due:friday'))
    written = unescape(format_text(line, UserLocale("fr"), HtmlMarkup()))
    assert r'texte:"\" due:now" “due:then” échéance:friday' in written


@pytest.mark.slow
@in_sample_languages
@settings(max_examples=500)
@given(data=st.data())
def test_no_word_is_lost(language: str, data: st.DataObject) -> None:
    """Every word is in an argument or is part of the syntax. Otherwise the line is a usage error that keeps it."""
    signature = data.draw(st.sampled_from(SIGNATURES))
    line = draw_line(data, signature, language)
    if (prepared := find_parsed(signature, line, language)) is None:
        return
    assert prepared.errors or not prepared.unbound_words
    commands = (prepared, *prepared.batched_commands)
    kept = " ".join((prepared.unbound_words, *(value for each in commands for value in each.raw_arguments.values())))
    with use_input_languages(language):
        keywords = {
            *list_keyword_spellings("and"),
            *("to", "by"),  # Small words, as in `assign A-1 to @ben`.
            *(list_sentence_keyword_spellings("to") if signature.command.list_entry_points(SentenceSyntax) else ()),
        }
        keywords |= (
            {*list_sentence_keyword_spellings("by")} if signature.command.list_entry_points(SentenceSyntax) else set()
        )
        for token in tokenize_line(line):
            is_name = (param := signature.find_param(token.raw)) and param.name in prepared.raw_arguments
            word = token.value.strip(LIST_SEPARATORS).removeprefix("d'")
            assert word in kept or is_name or token.raw in keywords or is_range(prepared), (line, token.raw)


def is_range(prepared: PreparedCommand[UnitOfWork]) -> bool:
    """A date range is stored as two dates, without the word that joins them."""
    return {"since", "until"} <= prepared.raw_arguments.keys()


@pytest.mark.slow
@in_sample_languages
@settings(max_examples=500)
@given(data=st.data())
def test_no_text_is_saved_whose_ends_were_not_marked(language: str, data: st.DataObject) -> None:
    signature = data.draw(st.sampled_from([each for each in SIGNATURES if list_saved_texts(each)]))
    line = draw_line(data, signature, language)
    prepared = find_parsed(signature, line, language)
    if prepared is None or prepared.errors or prepared.needs_form:
        return
    with use_input_languages(language):
        for param in list_saved_texts(signature):
            if value := prepared.raw_arguments.get(param.name):
                is_bare_word = isinstance(param.type, CustomParam) and param.type.allow_bare_word and " " not in value
                assert is_bare_word or is_marked(value, line) or is_sentence(prepared, param, line), line


def list_saved_texts(signature: CommandSignature) -> Sequence[Param]:
    return [param for param in signature.params if param.needs_quotes and not signature.command.read_only]


def is_marked(value: str, line: str) -> bool:
    tokens = tokenize_line(line)
    marked = {token.value for token in tokens if token.is_quoted or token.name}
    items = parse_list(value)
    is_list = len(items) > 1 and all(item in marked or " " not in item for item in items)
    is_person = value.startswith("@") or value in list_keyword_spellings("me")
    return value in marked or value.rstrip(LIST_SEPARATORS) in marked or is_list or is_person


def is_sentence(prepared: PreparedCommand[UnitOfWork], param: Param, line: str) -> bool:
    """In a sentence, the recipient comes first and a keyword stands next to the text."""
    keywords = "|".join(
        map(re.escape, (*list_sentence_keyword_spellings("to"), *list_sentence_keyword_spellings("by")))
    )
    text = re.escape(prepared.raw_arguments[param.name])
    has_keyword = re.search(rf"(?:{keywords}) ?{text}|{text}(?: \S+:\S*)* (?:{keywords})", line)
    return bool(prepared.signature.command.list_entry_points(SentenceSyntax) and has_keyword)


def test_only_checked_texts_and_the_name_of_a_new_group_need_no_quotes() -> None:
    bare = {
        f"{signature.path} {param.name}"
        for signature in SIGNATURES
        for param in signature.params
        if isinstance(param.type, TextParam | LongTextParam) and param.type.bare
    }
    assert bare == {
        *("poll add option", "poll remove option", "poll hide option", "poll choose time"),
        "group create name",
        "group allow code",
        "account link code",
        "member import list",
        *("action import items", "action edit skip", "action edit unskip", "action edit pause"),
        "member reinvite address",
        "poll vote choice",
        "email reply choice",
        "agenda remove item",
        "agenda edit item",
        "agenda postpone item",
        "agenda next item",
        "glossary add term",
        "webhook add url",
        "digest pause days",
        "digest resume days",
        "group pause days",
        "group resume days",
        *(
            f"{path} {name}"
            for path in ("reminder edit", "rotation edit", "poll series", "meeting series")
            for name in ("skip", "unskip", "pause")
        ),
    }


def test_every_entity_without_a_short_id_is_declared_bare() -> None:
    for signature in SIGNATURES:
        for param in signature.positional_params:
            if isinstance(param.type, EntityParam) and param.syntax is ValueSyntax.ID:
                assert REGISTRY.entities[param.type.kind].short_id_prefix, f"{signature.path} {param.name}"


@in_each_language
def test_every_example_is_exact(language: str) -> None:
    for signature in SIGNATURES:
        example = Text("{line}", line=Code(signature.command.example))
        line = sanitize_text(format_text(example, UserLocale(language), PlainMarkup()))
        prepared = parse_line(line, language)
        assert (prepared.signature, prepared.errors, prepared.needs_form) == (signature, (), False), line


def test_every_language_has_a_vocabulary_for_these_tests() -> None:
    assert {*LOCAL_WORDS} == {
        language for language in list_languages() if language == "en" or load_vocabulary(language).parsed_toml
    }


@pytest.mark.parametrize(
    ("line", "printed"),
    [
        ("/vote yes", "/poll vote choice:yes"),
        ("/poll P-1 close", "/poll close poll:P-1"),
        ('/poll close "P-1"', "/poll close poll:P-1"),
        ("/vote P-1 close", "/poll vote poll:P-1 choice:close"),
        ("/object P-1 withdraw", "/objection withdraw objection:P-1"),
        ("/poll “Adopt?” friday secret", "/poll open closes:friday votes:never question:Adopt?"),
        ('/poll "Where?" Rome, Lima', '/poll open question:Where? options:"Rome | Lima"'),
        ('/poll "When?" Monday, Tuesday', '/poll open question:When? options:"Monday | Tuesday"'),
        (
            '/poll "Who?" Al, "No one" "in 9 days"',
            '/poll open closes:"in 9 days" question:Who? options:"Al | No one"',
        ),
        (
            '/poll "Who?" "Ann, Bo" "in 9 days"',
            '/poll open closes:"in 9 days" question:Who? options:"Ann, Bo"',
        ),
        ('/poll "Tea?" opens monday', "/poll open opens:monday question:Tea?"),
        ('/comment P-1 "Typo"', "/objection raise kind:comment poll:P-1 text:Typo"),
        ("/member add @ana civil society", '/member add who:@ana stakeholder:"civil society"'),
        ("/decision supersede D-1 D-2", "/decision supersede decision:D-1 by:D-2"),
        ("/group create Tea", "/group create name:Tea"),
        ("/group create Public Policy zone:UTC", '/group create zone:UTC name:"Public Policy"'),
        (
            "/rotation create facilitator every monday",
            '/rotation create role:facilitator every:"every monday"',
        ),
        ('/meet "Budget" friday noon', '/meeting schedule when:"friday noon" about:Budget'),
        (
            '/meet "Monthly" "every first monday 2pm"',
            '/meeting schedule when:"every first monday 2pm" about:Monthly',
        ),
        ("/away 10-20 dec", '/member away since:"10 dec" until:"20 dec"'),
        (
            "/remind me to call Ben tomorrow at 3pm",
            '/reminder add to:me when:"tomorrow at 3pm" text:"call Ben"',
        ),
        ("/consensus close 1", "/poll close poll:P-1"),
        ("/consensus P-1 remind", "/poll remind poll:P-1"),
        ("/ask list", "/poll list"),
        ("/agreed list", "/decision list"),
        ("/agreed show P-2", "/poll show poll:P-2"),
        ("/agreed P-2", "/poll show poll:P-2"),
        ("/agreed P-2 remind", "/poll remind poll:P-2"),
        ("/agreed show D-2", "/decision show decision:D-2"),
        ("/agreed challenge P-2", "/decision challenge decision:P-2"),
        ("/wg volunteer", "/rotation volunteer"),
        ("/wg agree P-1", "/poll vote choice:yes poll:P-1"),
        ("/remind me to pay 15 dec", '/reminder add to:me when:"15 dec" text:pay'),
        ("/remind me to follow up in 2 hours", '/reminder add to:me when:"in 2 hours" text:"follow up"'),
        ('/remind me friday to "call"', "/reminder add to:me when:friday text:call"),
        ("/action @ben draft the text by friday", '/action add who:@ben due:friday text:"draft the text"'),
    ],
)
def test_exact_lines(line: str, printed: str) -> None:
    prepared = parse_line(line)
    assert format_command_line(prepared.signature.path, prepared.raw_arguments) == printed
    assert (prepared.errors, prepared.is_unambiguous) == ((), True)


@pytest.mark.parametrize(
    ("line", "arguments"),
    [
        ("/consensus close the list", {"question": "close the list"}),
        ("/wg consensus Move the call to Thursday", {"question": "Move the call to Thursday"}),
        ("/consensus Call a meeting on Friday", {"question": "Call a meeting on Friday"}),
        ('/consensus closes:friday Name it "Monday"', {"question": 'Name it "Monday"', "closes": "friday"}),
        ("/consensus Friday or Monday? tomorrow", {"question": "Friday or Monday?", "closes": "tomorrow"}),
        ("/agreed the report goes to @ben", {"decision": "the report goes to @ben"}),
        ("/agreed P-1 closes on Friday", {"decision": "P-1 closes on Friday"}),
        ("/agreed P-1 stands", {"decision": "P-1 stands"}),
        ("/agreed D-1 stays in force", {"decision": "D-1 stays in force"}),
        ("/ask List 3 priorities", {"question": "List 3 priorities"}),
        ("/ask Review P-1 by Friday", {"question": "Review P-1 by Friday", "closes": "by Friday"}),
        (
            "/consensus Meet on Monday, by next Friday.",
            {"question": "Meet on Monday, by next Friday.", "closes": "by next Friday"},
        ),
        ("/poll Pay the dues by 31 March", {"question": "Pay the dues by 31 March", "closes": "by 31 March"}),
        ("/poll Shut the office 10-20 dec", {"question": "Shut the office 10-20 dec"}),
        ("/poll Pay the dues? friday", {"question": "Pay the dues?", "closes": "friday"}),
        ("/poll Friday calls are dropped", {"question": "Friday calls are dropped", "closes": "Friday"}),
        ("/add an action item Print it @ben", {"text": "Print it", "who": "@ben"}),
        ("/action item for @ben print it", {"text": "print it", "who": "@ben"}),
        ("/action item for @ben: print it", {"text": "print it", "who": "@ben"}),
        ("/action item for Rome, print it", {"text": "for Rome, print it"}),
        ("/Action item: Print it @ben", {"text": "Print it", "who": "@ben"}),
        ("/consensus Action items need owners", {"question": "Action items need owners"}),
        ("/consensus Sign by Friday closes:monday", {"question": "Sign by Friday", "closes": "monday"}),
        *(
            (f"/consensus Move it {ending}", {"question": f"Move it {ending}"})
            for ending in ("by two weeks", "by 2.5", "by Jan", "by 2030", "by Friday?", "until Friday")
        ),
        ("/agreed Sign by Friday", {"decision": "Sign by Friday"}),
        ("/meeting decide M-1 Meet on Monday", {"text": "Meet on Monday", "meeting": "M-1"}),
        ("/agenda add Venue for next meeting", {"text": "Venue for next meeting"}),
        ("/agenda add Plan the next meeting", {"text": "Plan the next meeting"}),
        ("/minutes add Ben reports by next meeting", {"text": "Ben reports by next meeting"}),
        ("/action Draft it @ben next meeting", {"text": "Draft it", "who": "@ben", "due": "next meeting"}),
        ("/poll Adopt the plan friday", {"question": "Adopt the plan friday", "closes": "friday"}),
        ('/poll Keep the "new" plan secret', {"question": 'Keep the "new" plan secret'}),
        ("/poll cancel my vote confirmed:yes", {"reason": "my vote", "confirmed": "yes"}),
        ("/action edit A-1 Draft it", {"action": "A-1", "text": "Draft it"}),
        ("/action edit A-1 text:call Ben", {"action": "A-1", "text": "call Ben"}),
        ("/action @ben never mind", {"who": "@ben", "text": "never mind"}),
        ("/action @ben ask @cleo by friday", {"who": "@ben", "text": "ask @cleo", "due": "friday"}),
        ("/remind everyone vote friday", {"to": "everyone", "text": "vote", "when": "friday"}),
        ("/remind me friday to call, no, monday", {"to": "me", "text": "call, no, monday", "when": "friday"}),
        ("/remind me to prepare for friday", {"to": "me", "text": "prepare", "when": "for friday"}),
        ("/remind me to call Tom at 3pm", {"to": "me", "text": "call Tom", "when": "at 3pm"}),
        ("/remind me to call tomorow 3pm", {"to": "me", "text": "call tomorow", "when": "3pm"}),
        ('/poll "Tea?" New York, Lima', {"question": "Tea?", "options": "New York | Lima"}),
        # Words that fit two parameters
        ('/poll "Tea?" monday to friday', {"question": "Tea?", "every": "monday to friday"}),
        ('/comment P-1 "Nice" "good"', {"poll": "P-1", "kind": "comment", "text": "Nice", "opinion": "good"}),
        ('/poll "Tea?" friday, secret', {"question": "Tea?", "options": "friday | secret"}),
        ('/poll "Tea?" Public, Top secret', {"question": "Tea?", "options": "Public | Top", "votes": "never"}),
        ('/poll "Tea?" "Online" "Monday"', {"question": "Tea?", "options": "Online", "closes": "Monday"}),
        ('/meet "next friday" "monday 9:00"', {"about": "next friday", "when": "monday 9:00"}),
        (
            '/meeting edit M-1 friday "Ana is ill"',
            {"meeting": "M-1", "when": "friday", "about": "Ana is ill"},
        ),
        ("/meeting edit 90 minutes", {"when": "90 minutes"}),
    ],
)
def test_inexact_lines(line: str, arguments: dict[str, str]) -> None:
    prepared = parse_line(line)
    assert (prepared.raw_arguments, prepared.errors, prepared.is_unambiguous) == (arguments, (), False)


@pytest.mark.parametrize(
    ("language", "line"),
    [
        ("en", "/remind me to call not friday"),
        ("en", "/remind me to call between 3 and 5pm"),
        ("en", "/remind me to call in a fortnight from friday"),
        ("en", "/remind me to read chapter 3 friday"),
        ("en", "/remind me to buy two tomorrow"),
        ("en", "/remind me to wait a minute"),
        ("en", "/remind me tomorrow to call about: fees"),
        ("en", "/action @ben draft the text not by friday"),
        ("en", "/action @ben and Cleo draft the text by friday"),
        ("en", "/action @ben shorten the talk by 10 minutes"),
        ("es", "/recuérdame que llame no el viernes"),
        ("pt", "/lembre-me de ligar não sexta"),
        ("ru", "/напомни мне что позвонить не в пятницу"),
        ("ar", "/ذكرني أن أتصل ليس غدا"),
        ("zh", "/提醒我 要 打电话 不是 周五"),
    ],
)
def test_a_sentence_is_inexact_if_a_word_may_belong_to_its_neighbor(language: str, line: str) -> None:
    prepared = parse_line(line, language)
    assert (prepared.missing_param_names, prepared.errors, prepared.is_unambiguous) == ((), (), False)


@pytest.mark.parametrize(
    ("line", "unbound"),
    [
        ("/back now", "now"),
        ("/poll close P-1 on friday", "on friday"),
        ('/poll "Tea?" deadline:friday', "deadline:friday"),
        ('/poll "Tea?" from monday closes:friday closes:monday', "closes:monday"),
        ('/action done A-1 "Sent" thanks', "thanks"),
    ],
)
def test_usage_errors(line: str, unbound: str) -> None:
    prepared = parse_line(line)
    assert (prepared.unbound_words, len(prepared.errors)) == (unbound, 1)
