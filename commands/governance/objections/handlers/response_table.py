"""The table of answers to the public: "We asked, you said, we did". Each consultation has one."""

from __future__ import annotations

from bot.blocks import Block, Heading, Paragraph, Table
from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.i18n import Code, Text
from bot.models.interactions import Reply
from bot.rendering.phrases import answers_given, comments_received, end_sentence, join_lines, with_label
from commands.governance.objections.commands import Responses
from commands.governance.objections.permissions import must_ask_everybody
from commands.governance.objections.views import public_comments as views
from storage.objections import comments
from storage.session import UnitOfWork

LISTED, ON_PAGE = 10, 200
"""Rows in a chat, and on a page."""


def show(ctx: CommandContext[UnitOfWork], command: Responses) -> Reply:
    tx, poll, most = ctx.tx, command.poll, ON_PAGE if ctx.is_page else LISTED
    must_ask_everybody(ctx, poll)
    found, heard = (
        comments.in_order(tx, poll.id, most + 1, (command.sheet - 1) * most),
        comments.heard(tx, poll.id),
    )
    if not found and command.sheet > 1:
        raise not_found(Text("There is no page {page}.", page=command.sheet))
    asked = Text("{question} {poll}", question=end_sentence(poll.question), poll=Code(poll.short))
    said = comments_received(heard.comments)
    done = answers_given(heard.answered, comments.changing(tx, poll.id), heard.waiting)
    summary = [with_label(Text("We asked:"), asked), with_label(Text("You said:"), said)]
    blocks: list[Block] = [
        Heading(views.RESPONSES),
        Paragraph(join_lines(*summary, *((with_label(Text("We did:"), done),) if found else ()))),
    ]
    skip = 0 if poll.parts else 1  # Else each row would begin with the same question.
    rows = tuple(views.response(each)[skip:] for each in found[:most])
    if rows and ctx.is_page:
        blocks.append(Table((Text("We asked"), Text("You said"), Text("We did"))[skip:], rows, folds=True))
    else:
        blocks += (Paragraph(join_lines(*row)) for row in rows)
    blocks += views.how_many_hidden(comments.hidden(tx, poll.id))
    if len(found) > most:
        blocks.append(views.to_responses(ctx.group, poll, command.sheet + 1, is_page=ctx.is_page))
    return Reply(tuple(blocks))
