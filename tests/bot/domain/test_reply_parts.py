"""Building a reply from parts, some of which are absent."""

from bot.blocks import Button, ButtonRow, Footnote, Paragraph
from bot.contracts.interactions import Reply
from bot.i18n import Text

SAVED = Text("Saved.")


def test_texts_become_paragraphs_and_absent_parts_are_left_out() -> None:
    reply = Reply.from_parts(None, SAVED, ButtonRow(()), [None, (Footnote(SAVED),)])
    assert reply.blocks == (Paragraph(SAVED), Footnote(SAVED))


def test_a_row_with_only_overflow_buttons_is_kept() -> None:
    row = ButtonRow((), overflow_buttons=(Button(Text("Help"), "help"),))
    assert Reply.from_parts(row).blocks == (row,)


def test_adding_parts_keeps_the_rest_of_a_reply() -> None:
    reply = Reply.from_parts(SAVED, summary_line=SAVED)
    assert reply.followed_by(None) is reply
    assert reply.followed_by(Footnote(SAVED)) == Reply((Paragraph(SAVED), Footnote(SAVED)), summary_line=SAVED)
