"""The disposition of comments, which is published as "We asked, you said, we did"."""

from __future__ import annotations

from bot.blocks import Block, Heading, Paragraph, Table
from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.i18n import Code, Text
from bot.models.interactions import Reply
from bot.rendering.phrases import answers_given, comments_received, end_sentence, join_lines, with_label
from commands.governance.objections.commands import Responses
from commands.governance.objections.permissions import must_ask_everybody
from commands.governance.objections.views import public_comments
from storage.objections import comments
from storage.session import UnitOfWork

LISTED, ON_PAGE = 10, 200
"""Rows per page in a chat and on the web."""


def show(ctx: CommandContext[UnitOfWork], command: Responses) -> Reply:
    """Show a summary of a poll's public comments, and a page of comments with their responses."""
    tx, poll, limit = ctx.tx, command.poll, ON_PAGE if ctx.is_page else LISTED
    must_ask_everybody(ctx, poll)
    page_comments, counts = (
        comments.in_order(tx, poll.id, limit + 1, (command.sheet - 1) * limit),
        comments.heard(tx, poll.id),
    )
    if not page_comments and command.sheet > 1:
        raise not_found(Text("There is no page {page}.", page=command.sheet))
    asked = Text("{question} {poll}", question=end_sentence(poll.question), poll=Code(poll.short))
    said = comments_received(counts.comments)
    done = answers_given(counts.answered, comments.changing(tx, poll.id), counts.waiting)
    summary = [with_label(Text("We asked:"), asked), with_label(Text("You said:"), said)]
    blocks: list[Block] = [
        Heading(public_comments.RESPONSES),
        Paragraph(join_lines(*summary, *((with_label(Text("We did:"), done),) if page_comments else ()))),
    ]
    first_column = 0 if poll.parts else 1  # Without items, every row would start with the same question.
    rows = tuple(public_comments.response(comment)[first_column:] for comment in page_comments[:limit])
    if rows and ctx.is_page:
        blocks.append(
            Table((Text("We asked"), Text("You said"), Text("We did"))[first_column:], rows, folds=True)
        )
    else:
        blocks += (Paragraph(join_lines(*row)) for row in rows)
    blocks += public_comments.how_many_hidden(comments.hidden(tx, poll.id))
    if len(page_comments) > limit:
        blocks.append(public_comments.to_responses(ctx.group, poll, command.sheet + 1, is_page=ctx.is_page))
    return Reply(tuple(blocks))
