"""Tests for rendering messages, replies and forms as plain text."""

import html
from dataclasses import replace
from datetime import UTC, datetime
from typing import override

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.blocks import Block, Button, ButtonRow, FieldList, Heading, Paragraph, Table
from bot.contracts.form_fields import FieldType, FormField, Suggestion
from bot.contracts.interactions import Form, Reply, UserLocale
from bot.errors import ErrorCode, FieldError
from bot.i18n import Code, LazyText, Text, join_and, verbatim_text
from bot.parse.tokenizer import tokenize_line
from bot.rendering.formatter import PlainMarkup
from bot.rendering.plain_text import (
    list_numbered_buttons,
    render_plain_form,
    render_plain_reply,
    render_plain_text,
)
from bot.rendering.text_width import CONTENT_WIDTH, display_width, wrap_lines

INSTANT = datetime(2026, 12, 1, 14, 0, tzinfo=UTC)
ENGLISH = UserLocale("en", "UTC")
FRENCH = UserLocale("fr", "Europe/Paris")


def render_blocks(*blocks: Block, locale: UserLocale = ENGLISH) -> str:
    return render_plain_text(blocks, locale)


MESSAGE = (
    Heading(Text("{poll}: {question}", poll=Code("P-1"), question="Adopt\nthe draft?")),
    Paragraph(Text("Open until {time}.\nVote with {vote}.", time=INSTANT, vote=Code("/poll vote P-1"))),
    FieldList(((Text("Method"), Text("consent")), (Text("Asked by"), verbatim_text("Ana\n of Oslo")))),
    ButtonRow((Button(Text("Agree"), "poll vote"), Button(Text("Object"), "poll vote"))),
    Paragraph(Text("That is all.")),
    ButtonRow((Button(Text("Show"), "poll show"),)),
)


def test_message_is_rendered_with_numbered_buttons() -> None:
    assert render_blocks(*MESSAGE) == (
        "P-1: Adopt the draft?\n"
        "Open until Tuesday 1 December 2026, 14:00 UTC.\nVote with /poll vote P-1.\n"
        "Method: consent\n"
        "Asked by: Ana of Oslo\n"
        "[1] Agree  [2] Object\n"
        "That is all.\n"
        "[3] Show"
    )


def test_buttons_are_listed_in_the_order_of_their_numbers() -> None:
    assert [button.path for button in list_numbered_buttons(MESSAGE)] == [
        "poll vote",
        "poll vote",
        "poll show",
    ]


def test_buttons_can_be_omitted() -> None:
    without = render_plain_text(MESSAGE, ENGLISH, buttons=False)
    assert without == render_plain_text([block for block in MESSAGE if not isinstance(block, ButtonRow)], ENGLISH)


def test_many_buttons_are_wrapped() -> None:
    lines = render_blocks(ButtonRow(tuple(Button(Text("Option {n}", n=n), "poll vote") for n in range(1, 13)))).split(
        "\n"
    )
    assert len(lines) == 3
    assert max(map(len, lines)) <= CONTENT_WIDTH


def test_french_has_a_space_before_a_colon() -> None:
    assert render_blocks(FieldList(((verbatim_text("a"), verbatim_text("b")),)), locale=FRENCH) == "a\u00a0: b"


def test_table_wraps_at_words_but_not_inside_commands() -> None:
    command = Code('/objection respond O-1 "Because we said so"')
    table = Table(
        (Text("Name"), Text("Stakeholder group"), Text("What to do")),
        (
            (
                verbatim_text("Ana María\nde la Concepción"),
                verbatim_text("civil society"),
                Text("Answer with {option} before it is too late for all of us", option=command),
            ),
            (verbatim_text("田中" * 16), verbatim_text("technical community"), verbatim_text("x" * 40)),
            (verbatim_text("Ben"), verbatim_text(""), Text("nothing")),
        ),
    )
    assert render_blocks(table).split("\n") == [
        "Name                       Stakeholder group    What to do",
        "-------------------------  -------------------  --------------------------",
        "Ana María de la            civil society        Answer with",
        'Concepción                                      /objection respond O-1 "Because we said so"',
        "                                                before it is too late for",
        "                                                all of us",
        "田中田中田中田中田中田中   technical community  xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx",
        "田中田中田中田中田中田中",
        "田中田中田中田中",
        "Ben                                             nothing",
    ]


CELL = st.text(st.characters(exclude_categories=["Cs", "Cc", "Cf", "Zl", "Zp", "Mn", "Me"]), max_size=60)


@given(st.integers(1, 5).flatmap(lambda n: st.lists(st.tuples(*[CELL] * n), min_size=1, max_size=4)))
def test_table_preserves_every_character(rows: list[tuple[str, ...]]) -> None:
    table = Table(tuple(map(verbatim_text, rows[0])), tuple(tuple(map(verbatim_text, row)) for row in rows[1:]))
    # Hyphens are ignored because the line under the header consists of them.
    kept = [character for character in render_blocks(table) if character not in "\n -\u2068\u2069"]
    expected = [character for row in rows for cell in row for character in cell if character not in " -"]
    assert sorted(kept) == sorted(expected)


def test_display_width_counts_terminal_columns() -> None:
    assert [display_width(text) for text in ("", "abc", "é", "e\u0301", "田中", "ｱ", "\u2068سلام\u2069", "👍")] == [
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


def make_error_reply(text: LazyText, *errors: FieldError) -> Reply:
    return Reply((Paragraph(text),), ErrorCode.MALFORMED, errors)


FIELD_ERROR = FieldError("closes", Text("This moment is over."))


@pytest.mark.parametrize(
    ("reply", "text"),
    [
        (Reply((Paragraph(Text("Done.")),)), "Done."),
        (
            make_error_reply(Text("Two faults."), FIELD_ERROR, FieldError("", Text("Too long."))),
            "Two faults.\n\ncloses: This moment is over.\nToo long.",
        ),
        (make_error_reply(FIELD_ERROR.text, FIELD_ERROR), "This moment is over."),
        (
            make_error_reply(Text("Mend {total}.", total=join_and(Text("{f}", f=FIELD_ERROR.text), 3)), FIELD_ERROR),
            "Mend This moment is over. and 3.",
        ),
        (Reply((), ErrorCode.MALFORMED, (FIELD_ERROR,)), "closes: This moment is over."),
    ],
)
def test_reply_shows_each_error_once(reply: Reply, text: str) -> None:
    assert render_plain_reply(reply, ENGLISH) == text


FORM = Form(
    "poll open",
    Text("New poll"),
    (
        FormField("question", Text("Question"), FieldType.LONG_TEXT, required=True, hint=Text("In a few words.")),
        FormField(
            "method",
            Text("Method"),
            FieldType.SELECT,
            value="votes",
            choices=(Suggestion("vote", Text("yes or no")), Suggestion("consent", Text("consent"))),
            error=Text("There is no such method."),
        ),
        FormField("closes", Text("Closes"), FieldType.DATETIME, value='in "7" days'),
        FormField("text", Text("{name}", name=Code("text")), FieldType.LONG_TEXT, hint=Text("a text to adopt")),
        FormField("+secret+binding", Text("Options"), FieldType.CHECKBOXES, value="secret"),
    ),
    "draft",
    field_errors=(
        FieldError("method", Text("There is no such method.")),
        FieldError("group", Text("Which group?")),
    ),
)


def test_form_lists_missing_fields_and_command_line() -> None:
    assert render_plain_form(FORM, ENGLISH) == (
        "New poll\n\n"
        "group: Which group?\n\n"
        "Required fields:\n"
        "  question: Question. In a few words.\n"
        "  method:   Method\n"
        "            Choices: vote (yes or no) and consent\n"
        "            There is no such method.\n\n"
        "Optional fields:\n"
        "  text: a text to adopt\n\n"
        "Enter this command, replacing the dots with your own text:\n"
        '/poll open question:… method:votes closes:"in \\"7\\" days" secret:yes binding:no'
    )


def test_complete_form_lists_its_fields() -> None:
    assert "closes: Closes" in render_plain_form(replace(FORM, fields=FORM.fields[2:3], field_errors=()), ENGLISH)


def test_form_command_line_round_trips() -> None:
    tokens = tokenize_line(render_plain_form(FORM, ENGLISH).split("\n")[-1])
    arguments = {token.name: token.value for token in tokens if token.name}
    assert arguments == {
        "question": "…",
        "method": "votes",
        "closes": 'in "7" days',
        "secret": "yes",
        "binding": "no",
    }


def test_form_escapes_the_values_in_its_command_line() -> None:
    class HtmlMarkup(PlainMarkup):
        @override
        def render_user_text(self, text: str) -> str:
            return html.escape(text)

    form = replace(FORM, fields=(FormField("question", Text("Question"), value="<b>"),))
    assert "&lt;b&gt;" in render_plain_form(form, ENGLISH, markup=HtmlMarkup())
