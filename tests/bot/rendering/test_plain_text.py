"""Tests for rendering messages, replies and forms as plain text."""

from __future__ import annotations

from dataclasses import replace
from datetime import UTC, datetime

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.blocks import Block, Button, ButtonRow, FieldList, Heading, Paragraph, Table
from bot.errors import ErrorCode, FieldError
from bot.i18n import Code, LazyText, Text, join_and, verbatim
from bot.models.interactions import FieldType, Form, FormField, Reply, Suggestion, UserLocale
from bot.parse.tokenizer import tokenize
from bot.rendering.plain_text import list_buttons, plain_form, render_plain_reply, render_plain_text
from bot.rendering.text_width import ROOM, display_width, wrap_lines

AT = datetime(2026, 12, 1, 14, 0, tzinfo=UTC)
ENGLISH = UserLocale("en", "UTC")
FRENCH = UserLocale("fr", "Europe/Paris")


def shown(*blocks: Block, reader: UserLocale = ENGLISH) -> str:
    return render_plain_text(blocks, reader)


MESSAGE = (
    Heading(Text("{poll}: {question}", poll=Code("P-1"), question="Adopt\nthe draft?")),
    Paragraph(Text("Open until {at}.\nVote with {vote}.", at=AT, vote=Code("/poll vote P-1"))),
    FieldList(((Text("Method"), Text("consent")), (Text("Asked by"), verbatim("Ana\n of Oslo")))),
    ButtonRow((Button(Text("Agree"), "poll vote"), Button(Text("Object"), "poll vote"))),
    Paragraph(Text("That is all.")),
    ButtonRow((Button(Text("Show"), "poll show"),)),
)


def test_a_message() -> None:
    assert shown(*MESSAGE) == (
        "P-1: Adopt the draft?\n"
        "Open until Tuesday 1 December 2026, 14:00 UTC.\nVote with /poll vote P-1.\n"
        "Method: consent\n"
        "Asked by: Ana of Oslo\n"
        "[1] Agree  [2] Object\n"
        "That is all.\n"
        "[3] Show"
    )


def test_buttons_are_numbered_on_from_those_shown_before() -> None:
    assert render_plain_text(MESSAGE, ENGLISH, number_from=9).endswith("[11] Show")
    assert [button.path for button in list_buttons(MESSAGE)] == ["poll vote", "poll vote", "poll show"]


def test_where_nobody_can_press_there_are_no_buttons() -> None:
    without = render_plain_text(MESSAGE, ENGLISH, buttons=False)
    assert without == render_plain_text(
        [block for block in MESSAGE if not isinstance(block, ButtonRow)], ENGLISH
    )


def test_many_buttons_take_several_lines() -> None:
    lines = shown(ButtonRow(tuple(Button(Text("Option {n}", n=n), "poll vote") for n in range(1, 13)))).split(
        "\n"
    )
    assert len(lines) == 3
    assert max(map(len, lines)) <= ROOM


def test_french_has_its_blank_before_a_colon() -> None:
    assert shown(FieldList(((verbatim("a"), verbatim("b")),)), reader=FRENCH) == "a\u00a0: b"


def test_a_table_breaks_between_words_and_never_in_a_command() -> None:
    command = Code('/objection answer O-1 "Because we said so"')
    table = Table(
        (Text("Name"), Text("Stakeholder group"), Text("What to do")),
        (
            (
                verbatim("Ana María\nde la Concepción"),
                verbatim("civil society"),
                Text("Answer with {answer} before it is too late for all of us", answer=command),
            ),
            (verbatim("田中" * 16), verbatim("technical community"), verbatim("x" * 40)),
            (verbatim("Ben"), verbatim(""), Text("nothing")),
        ),
    )
    assert shown(table).split("\n") == [
        "Name                       Stakeholder group    What to do",
        "-------------------------  -------------------  --------------------------",
        "Ana María de la            civil society        Answer with",
        'Concepción                                      /objection answer O-1 "Because we said so"',
        "                                                before it is too late for",
        "                                                all of us",
        "田中田中田中田中田中田中   technical community  xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx",
        "田中田中田中田中田中田中",
        "田中田中田中田中",
        "Ben                                             nothing",
    ]


CELL = st.text(st.characters(exclude_categories=["Cs", "Cc", "Cf", "Zl", "Zp", "Mn", "Me"]), max_size=60)


@given(st.integers(1, 5).flatmap(lambda n: st.lists(st.tuples(*[CELL] * n), min_size=1, max_size=4)))
def test_a_table_loses_no_letter(rows: list[tuple[str, ...]]) -> None:
    table = Table(tuple(map(verbatim, rows[0])), tuple(tuple(map(verbatim, row)) for row in rows[1:]))
    # Hyphens are ignored because the line under the header consists of them.
    kept = [character for character in shown(table) if character not in "\n -\u2068\u2069"]
    expected = [character for row in rows for cell in row for character in cell if character not in " -"]
    assert sorted(kept) == sorted(expected)


def test_columns() -> None:
    assert [
        display_width(text) for text in ("", "abc", "é", "e\u0301", "田中", "ｱ", "\u2068سلام\u2069", "👍")
    ] == [
        0,
        3,
        1,
        1,
        4,
        1,
        4,
        2,
    ]


@pytest.mark.parametrize("emoji", ["👩\u200d💻", "👍🏽", "🇬🇭", "❤\ufe0f"])
def test_an_emoji_sequence_takes_two_columns_and_is_never_split(emoji: str) -> None:
    assert display_width(emoji) == 2
    assert wrap_lines(emoji * 3, 4) == [emoji * 2, emoji]


# Replies and forms


def refusal(text: LazyText, *faults: FieldError) -> Reply:
    return Reply((Paragraph(text),), ErrorCode.MALFORMED, faults)


FAULT = FieldError("closes", Text("This moment is over."))


@pytest.mark.parametrize(
    ("reply", "text"),
    [
        (Reply((Paragraph(Text("Done.")),)), "Done."),
        (
            refusal(Text("Two faults."), FAULT, FieldError("", Text("Too long."))),
            "Two faults.\n\ncloses: This moment is over.\nToo long.",
        ),
        (refusal(FAULT.text, FAULT), "This moment is over."),
        (
            refusal(Text("Mend {all}.", all=join_and(Text("{f}", f=FAULT.text), 3)), FAULT),
            "Mend This moment is over. and 3.",
        ),
        (Reply((), ErrorCode.MALFORMED, (FAULT,)), "closes: This moment is over."),
    ],
)
def test_an_answer_tells_each_fault_once(reply: Reply, text: str) -> None:
    assert render_plain_reply(reply, ENGLISH) == text


FORM = Form(
    "poll open",
    Text("New poll"),
    (
        FormField("question", Text("Question"), FieldType.LONG, required=True, hint=Text("In a few words.")),
        FormField(
            "method",
            Text("Method"),
            FieldType.MENU,
            value="votes",
            choices=(Suggestion("vote", Text("yes or no")), Suggestion("consent", Text("consent"))),
            fault=Text("There is no such method."),
        ),
        FormField("closes", Text("Closes"), FieldType.DATE, value='in "7" days'),
        FormField("text", Text("{name}", name=Code("text")), FieldType.LONG, hint=Text("a text to adopt")),
        FormField("+secret+binding", Text("Options"), FieldType.TICKS, value="secret"),
    ),
    "draft",
    faults=(
        FieldError("method", Text("There is no such method.")),
        FieldError("group", Text("Which group?")),
    ),
)


def test_a_form_says_what_is_missing_and_what_to_type() -> None:
    assert plain_form(FORM, ENGLISH) == (
        "New poll\n\n"
        "group: Which group?\n\n"
        "Please give:\n"
        "  question: Question. In a few words.\n"
        "  method:   Method\n"
        "            Possible: vote (yes or no) and consent\n"
        "            There is no such method.\n\n"
        "You may add:\n"
        "  text: a text to adopt\n\n"
        "Type this, with your own words instead of the dots:\n"
        '/poll open question:… method:votes closes:"in \\"7\\" days" secret:yes binding:no'
    )


def test_a_form_with_nothing_left_to_ask_shows_what_was_given() -> None:
    assert "closes: Closes" in plain_form(replace(FORM, fields=FORM.fields[2:3], faults=()), ENGLISH)


def test_the_line_of_a_form_is_read_back_as_it_was() -> None:
    tokens = tokenize(plain_form(FORM, ENGLISH).split("\n")[-1])
    arguments = {token.name: token.value for token in tokens if token.name}
    assert arguments == {
        "question": "…",
        "method": "votes",
        "closes": 'in "7" days',
        "secret": "yes",
        "binding": "no",
    }
