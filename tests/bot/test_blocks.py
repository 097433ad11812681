"""Building messages from names and optional parts."""

from bot.blocks import Button, ButtonRow, FieldList, Heading, Paragraph, Quote, StatusLine, Table
from bot.contracts.interactions import Reply
from bot.i18n import Bold, Text, verbatim_text
from bot.rendering.phrases import join_lines, split_lines
from bot.rendering.reply_json import deserialize_reply, serialize_reply

NAME = "<!channel> *{Ana}*"
LABEL = Text("Details")


def test_a_string_is_user_input_in_every_block() -> None:
    text = verbatim_text(NAME)
    assert Heading(NAME).text == Paragraph(NAME).text == StatusLine(None, NAME).text == text
    assert Quote(NAME).text == Quote(LABEL, NAME).author == text
    assert FieldList([(NAME, NAME)]).rows == Table([LABEL, LABEL], [(NAME, NAME)]).rows == ((text, text),)
    assert Reply.from_parts(NAME).blocks == (Paragraph(text),)


def test_absent_parts_are_left_out() -> None:
    assert Reply.from_parts(None, "", [None], ButtonRow([None]), FieldList([(LABEL, None)])).blocks == ()
    assert split_lines(join_lines(None, LABEL, None, NAME)) == [LABEL, verbatim_text(NAME)]


def test_zero_is_not_absent() -> None:
    assert len(FieldList([(LABEL, 0)]).rows) == 1


def test_a_reply_built_from_lists_can_be_stored() -> None:
    reply = Reply.from_parts(Bold(NAME), Table([LABEL], [[3]]), ButtonRow([None, Button(LABEL, "poll show")]))
    assert deserialize_reply(serialize_reply(reply)) == reply
