"""Blocks, replies and inbox items for public comments."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import partial

from bot.blocks import Block, Button, ButtonRow, Footnote, Heading, Paragraph
from bot.contracts.interactions import Reply
from bot.framework.calls import button_for, unparsed
from bot.framework.inbox import InboxItem, make_version
from bot.i18n import Bold, LazyText, Plural, Text, verbatim_text
from bot.rendering.phrases import (
    format_comment_count,
    format_comment_response_counts,
    format_hiding_notice,
    format_name_or_placeholder,
    format_text_or_erased_placeholder,
    join_lines,
    join_sentences,
    with_badge,
    with_label,
)
from commands.common.delivery import policies
from commands.governance.objections.commands import (
    ListComments,
    ObjectionKindChoice,
    RaiseObjection,
    RespondToObjection,
    ShowCommentDisposition,
)
from commands.governance.objections.domain import CommentsAnswered
from commands.polls.views.labels import format_objection_author, make_consensus_call_button
from storage.objections.comments import CommentCounts, HiddenComments, PollWithUnansweredComments
from storage.objections.objections import CommentOpinion, Objection, ResponseDisposition
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

OPINION_LABELS = {
    CommentOpinion.GOOD: Text("Support as written"),
    CommentOpinion.CHANGES: Text("Support with changes"),
    CommentOpinion.NOT_GOOD: Text("Do not support"),
}


def make_comment_button(poll: Poll) -> Button:
    """Return the button that opens the comment form for a poll."""
    return button_for(
        Text("Comment"), partial(RaiseObjection, poll=poll, kind=ObjectionKindChoice.COMMENT), poll.group_id
    )


def format_comment(comment: Objection) -> LazyText:
    """Format a comment with its author, organisation and opinion."""
    name: LazyText = Text("{name}", name=Bold(format_objection_author(comment)))
    if comment.organization:
        organization = with_badge(comment.organization, Text("unverified"))
        name = Text("{name}, {organisation}", name=name, organisation=organization)
    if comment.opinion:
        opinion = OPINION_LABELS[comment.opinion]
        return Text(
            "{name} ({opinion}): {reason}",
            name=name,
            opinion=opinion,
            reason=format_text_or_erased_placeholder(comment.text),
        )
    return Text("{name}: {reason}", name=name, reason=format_text_or_erased_placeholder(comment.text))


def format_comment_label(comment: Objection) -> LazyText:
    """Format a comment's id and text as a menu label."""
    return Text("{id} {text}", id=comment.short_id, text=format_text_or_erased_placeholder(comment.text))


def render_hidden_comment(comment: Objection) -> Paragraph:
    """Render the placeholder for a hidden comment, which says who hid it and why."""
    assert comment.ruled_by is not None, "somebody has hidden it"
    return Paragraph(format_hiding_notice(comment.ruled_by.name, comment.ruling))


def render_hidden_comment_counts(batches: Iterable[HiddenComments]) -> Iterable[Block]:
    """Yield a paragraph for each batch of hidden comments, with its size, moderator and reason."""
    for batch in batches:
        text = Plural(
            "{n} comment was hidden by {name}: {reason}",
            "{n} comments were hidden by {name}: {reason}",
            n=batch.comment_count,
            name=format_name_or_placeholder(batch.hidden_by_name),
            reason=format_text_or_erased_placeholder(batch.reason),
        )
        yield Paragraph(text)


def render_more_comments_button(poll: Poll, page: int) -> Block:
    """Render the button that shows a page of comments."""
    return ButtonRow((button_for(Text("More comments"), partial(ListComments, poll=poll, page=page), poll.group_id),))


COMMENT_DISPOSITION_PAGE_TITLE = Text("Disposition of comments")


def render_disposition_button(poll: Poll, page: int = 1) -> Block:
    """Render the button that shows a page of the disposition of comments."""
    label = Text("More comments") if page > 1 else COMMENT_DISPOSITION_PAGE_TITLE
    return ButtonRow((button_for(label, partial(ShowCommentDisposition, poll=poll, page=page), poll.group_id),))


def _format_disposition(comment: Objection) -> LazyText:
    """Format a comment with its response."""
    disposition: LazyText = Text("No response yet.")
    if comment.response_seq:
        changes = comment.resolution == ResponseDisposition.CHANGES
        disposition = with_label(
            Text("The text will be changed.") if changes else Text("The text will not be changed."),
            format_text_or_erased_placeholder(comment.response),
        )
    return join_lines(format_comment(comment), disposition)


# Inbox items


def format_unanswered_count(count: int) -> LazyText:
    """Format the number of comments that are awaiting a response."""
    return Plural("{n} comment is awaiting a response.", "{n} comments are awaiting a response.", n=count)


def render_response_request(poll: PollWithUnansweredComments, first: Objection) -> InboxItem:
    """Render a single inbox item for all unanswered comments on a poll, offering to respond to `first`."""
    read = button_for(Text("View comments"), partial(ListComments, poll=unparsed(poll.poll_key)), poll.group_id)
    return InboxItem(
        verbatim_text(poll.question),
        (_make_respond_button(first, Text("Respond")), read),
        lead=Plural(
            "{n} comment is awaiting a response", "{n} comments are awaiting a response", n=poll.unanswered_count
        ),
        row_button=_make_respond_button(first, Text("Respond")),
        open_button=read,
        policy=policies.PUBLIC_REQUEST,
        key=f"{poll.poll_key} comments",
        group_id=poll.group_id,
        version=make_version(poll.unanswered_count),
        due_at=poll.closes_at if first.raised_at < poll.closes_at else None,
        short_id=f"P-{poll.poll_number}",
    )


def _make_respond_button(comment: Objection, label: Text) -> Button:
    return button_for(label, partial(RespondToObjection, objection=comment), comment.group_id)


def adapt_response_notice(item: InboxItem, comment: Objection) -> InboxItem:
    """Adapt the notice of a response for the author of a public comment.

    It quotes the comment, which they may have forgotten. It has no due date, so no reminders are sent.
    """
    return replace(
        item,
        detail=(Footnote(Text("Your comment: {text}", text=format_text_or_erased_placeholder(comment.text))),),
        version=make_version(comment.response_seq),
        policy=policies.REQUEST,
        due_at=None,
        sender_number=None,
    )


# Replies


def render_response_sent(answered: CommentsAnswered) -> Reply:
    """Confirm a response to one or more comments, and offer the next unanswered one."""
    lines: list[LazyText] = [Text("Response sent.")]
    if answered.answered_count > 1:
        lines.append(Text("This response applies to {n} comments.", n=answered.answered_count))
    button = None
    if answered.next_comment is not None:
        lines.append(format_unanswered_count(answered.unanswered_count))
        button = _make_respond_button(answered.next_comment, Text("Respond to next comment"))
    else:
        lines.append(Text("All comments have received a response."))
        if answered.poll.state == PollStatus.CLOSED:
            button = make_consensus_call_button(answered.poll)
    return Reply.from_text(join_sentences(*lines), button)


def render_comments_hidden(comment: Objection, count: int, undo: Iterable[Button]) -> Reply:
    """Confirm that a comment and those identical to it were hidden, `count` in all. Its text is not repeated."""
    hidden = Text("The comment from {name} has been hidden.", name=format_objection_author(comment))
    copies = Plural("{n} identical comment was also hidden.", "{n} identical comments were also hidden.", n=count - 1)
    return Reply.from_text(join_sentences(hidden, copies if count > 1 else None), *undo)


def render_disposition(poll: Poll, counts: CommentCounts, accepted_count: int, shown: Sequence[Objection]) -> Reply:
    """Render a summary of a poll's public comments, and some of them with their responses."""
    summary = [
        with_label(Text("Question:"), poll.question),
        with_label(Text("Comments received:"), format_comment_count(counts.comment_count)),
    ]
    if shown:
        responses = format_comment_response_counts(counts.answered_count, accepted_count, counts.unanswered_count)
        summary.append(with_label(Text("Responses:"), responses))
    rows = [_format_disposition(comment) for comment in shown]
    return Reply.from_parts(Heading(COMMENT_DISPOSITION_PAGE_TITLE), join_lines(*summary), rows)
