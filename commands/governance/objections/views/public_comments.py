"""Blocks, replies and inbox items for public comments."""

from __future__ import annotations

from collections.abc import Iterable
from urllib.parse import urlencode

from bot import blocks
from bot.addresses import ChannelRef, MessageRef
from bot.blocks import Block, Button, ButtonRow, Divider, Heading, ListItem, PageArea, Paragraph
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, LazyText, Link, Plural, Text, verbatim
from bot.models.members import Group
from bot.rendering.phrases import join_lines, name_or_erased, text_or_erased, with_badge, with_label
from commands.governance.objections.commands import ObjectionKind, Opinion, Resolution
from commands.governance.objections.views.cards import says
from commands.polls.api.voting import ask_members, author, poll_button
from storage.objections.comments import HiddenComments, WaitingText
from storage.objections.objections import Objection, ObjectionStatus
from storage.polls.polls import Poll

OPINIONS = {
    Opinion.GOOD: Text("Good as it is"),
    Opinion.CHANGES: Text("Good with changes"),
    Opinion.NOT_GOOD: Text("Not good"),
}


def comment_form(poll: Poll) -> tuple[Block, ...]:
    """Render the section of a poll's page in which anyone, even a visitor, can write a comment."""
    return Heading(Text("Write a comment"), PageArea.FORM), ButtonRow((comment_button(poll),)), Divider()


def comment_button(poll: Poll) -> Button:
    """Return the button that opens the comment form for a poll."""
    return poll_button(poll, Text("Comment"), "objection raise", kind=ObjectionKind.COMMENT.value)


def shown(comment: Objection, buttons: Iterable[Button]) -> tuple[Block, ...]:
    """Render a comment with its buttons and its response, unless the response is being withheld."""
    texts = [voiced(comment)]
    if comment.answer_seq and comment.state != ObjectionStatus.HELD:
        name, reply = name_or_erased(comment.answerer), text_or_erased(comment.answer)
        texts.append(Text("Answer from {name}: {reply}", name=name, reply=reply))
    if comment.state == ObjectionStatus.RESOLVED:
        texts.append(Text("Resolved."))
    row = tuple(buttons)
    return Paragraph(join_lines(*texts)), *((ButtonRow(row),) if row else ())


def voiced(comment: Objection) -> LazyText:
    """Format a comment with its author, item number, organisation and opinion."""
    name: LazyText = Text("{name}", name=Bold(author(comment)))
    if comment.poll_part:
        name = Text("{name} on part {part}", name=name, part=comment.poll_part)
    if comment.organisation:
        organization = with_badge(comment.organisation, Text("not confirmed"))
        name = Text("{name}, {organisation}", name=name, organisation=organization)
    if comment.opinion:
        opinion = OPINIONS[Opinion(comment.opinion)]
        return Text(
            "{name} ({opinion}): {reason}", name=name, opinion=opinion, reason=text_or_erased(comment.text)
        )
    return Text("{name}: {reason}", name=name, reason=text_or_erased(comment.text))


def in_menu(comment: Objection) -> LazyText:
    """Format a comment's id and text as a menu label."""
    return Text("{id} {text}", id=comment.short, text=text_or_erased(comment.text))


def is_hidden(comment: Objection) -> Paragraph:
    """Render the placeholder for a hidden comment, which says who hid it and why."""
    return Paragraph(
        Text(
            "Hidden by {name}: {why}", name=name_or_erased(comment.ruler), why=text_or_erased(comment.ruling)
        )
    )


def how_many_hidden(hidden: Iterable[HiddenComments]) -> Iterable[Block]:
    """Yield a paragraph for each batch of hidden comments, with its size, moderator and reason."""
    for batch in hidden:
        text = Plural(
            "{n} comment is hidden, by {name}: {why}",
            "{n} comments are hidden, by {name}: {why}",
            n=batch.comments,
            name=name_or_erased(batch.name),
            why=text_or_erased(batch.why),
        )
        yield Paragraph(text)


def more(group: Group, poll: Poll, page: int, *, is_page: bool) -> Block:
    """Render the way to a further page of comments: a link on the web, or a button in a chat."""
    if not is_page:
        return ButtonRow((poll_button(poll, Text("More comments"), "objection list", page=str(page)),))
    query = urlencode({"poll": poll.short, "page": page})
    target = MessageRef(ChannelRef.for_page(group.address), f"comments?{query}")
    return Paragraph(Text("{link}", link=Link(Text("More comments"), target)))


RESPONSES = Text("We asked, you said, we did")


def to_responses(group: Group, poll: Poll, sheet: int = 1, *, is_page: bool) -> Block:
    """Render the way to a page of the disposition of comments: a link on the web, or a button in a chat."""
    label = Text("More comments") if sheet > 1 else RESPONSES
    if not is_page:
        return ButtonRow((poll_button(poll, label, "objection table", sheet=str(sheet)),))
    query = urlencode({"poll": poll.short, **({"sheet": sheet} if sheet > 1 else {})})
    return Paragraph(
        Text("{link}", link=Link(label, MessageRef(ChannelRef.for_page(group.address), f"answers?{query}")))
    )


def response(comment: Objection) -> tuple[LazyText, LazyText, LazyText]:
    """Return a row of the disposition of comments: the question, the comment and the response."""
    asked = verbatim(comment.question)
    if comment.poll_part:
        asked = Text("{number} {title}", number=comment.poll_part, title=comment.question)
    disposition: LazyText = Text("No answer yet.")
    if comment.state == ObjectionStatus.HELD:
        disposition = Text("The answer is shown when all comments have one.")
    elif comment.answer_seq:
        changes = comment.resolution == Resolution.CHANGES
        disposition = with_label(
            Text("The text changes.") if changes else Text("The text stays."), text_or_erased(comment.answer)
        )
    return asked, voiced(comment), disposition


# Inbox items


def how_many_wait(number: int) -> LazyText:
    """Format the number of comments that are awaiting a response."""
    return Plural("{n} comment waits for an answer.", "{n} comments wait for an answer.", n=number)


def to_answer(text: WaitingText, first: Objection) -> InboxItem:
    """Render a single inbox item for all unanswered comments on a poll, offering to respond to `first`."""
    heading = Plural("{n} comment waits for an answer:", "{n} comments wait for an answer:", n=text.waiting)
    message = Text("{waits} {question}", waits=Bold(heading), question=text.question)
    read = blocks.make_button(Text("Read comments"), "objection list", text.group_id, poll=text.poll_key)
    return InboxItem(
        message,
        (_answer(first, Text("Answer")), read),
        due=text.closes_at,
        names=True,
        key=f"{text.poll_key} comments",
        page=f"P-{text.number}",
    )


def _answer(comment: Objection, label: Text) -> Button:
    return blocks.make_button(label, "objection answer", comment.group_id, objection=comment.key)


def to_resolve(comment: Objection) -> InboxItem:
    """Render the inbox item that asks a commenter whether the response resolves their comment.

    It quotes the comment, which its author may have forgotten. It has no due date, so no reminders are sent.
    """
    label = Text("{name} answered your comment:", name=name_or_erased(comment.answerer))
    prompt = Text("The text stays as it is. Does this resolve it?")
    if comment.resolution == Resolution.CHANGES:
        prompt = Text("The text changes. Does this resolve it?")
    wrote = Text(
        "You wrote on “{question}”: {text}", question=comment.question, text=text_or_erased(comment.text)
    )
    text = join_lines(with_label(label, text_or_erased(comment.answer)), prompt, wrote)
    push = Text("Your comment has an answer: {question}", question=comment.question)
    if comment.unconfirmed:
        text = join_lines(Text("This came by e-mail in your name. If it is not yours, withdraw it."), text)
    list_item = ListItem(comment.short, verbatim(comment.question), text, comment.closes_at)
    return InboxItem(text, says(comment), names=True, key=comment.key, push=push, page=list_item)


# Replies


def answered(
    poll: Poll, reply: str, number: int, left: int, following: Objection | None
) -> tuple[Block, ...]:
    """Render the confirmation of a response to `count` comments, and offer the next unanswered one."""
    texts: list[LazyText] = [Text("Answer sent: “{reply}”", reply=reply)]
    if number > 1:
        texts.append(Text("{n} comments have this answer.", n=number))
    if following is not None:
        return Paragraph(join_lines(*texts, how_many_wait(left))), ButtonRow(
            (_answer(following, Text("Answer next")),)
        )
    texts.append(Text("All comments have an answer."))
    buttons = (ask_members(poll),) if poll.state == "closed" else ()
    return Paragraph(join_lines(*texts)), *((ButtonRow(buttons),) if buttons else ())


def hidden(number: int, why: str) -> LazyText:
    """Format the confirmation that comments were hidden, with the reason."""
    return Plural("{n} comment is hidden: “{why}”", "{n} comments are hidden: “{why}”", n=number, why=why)
