"""What comments look like where everybody is asked for them."""

from __future__ import annotations

from collections.abc import Iterable
from urllib.parse import urlencode

from bot import blocks
from bot.addresses import ChannelRef, MessageRef
from bot.blocks import Area, Block, Button, Buttons, Divider, Entry, Heading, Paragraph
from bot.framework.commands import Need
from bot.i18n import Bold, Link, Plural, Text, Words, verbatim
from bot.models.members import Group
from bot.rendering.phrases import labelled, lines, marked, said, who
from commands.governance.objections.commands import Kind, Opinion, Resolution
from commands.governance.objections.views.cards import says
from commands.polls.api.voting import ask_members, author, poll_button
from storage.objections.comments import HiddenComments, WaitingText
from storage.objections.objections import Objection, State
from storage.polls.polls import Poll

OPINIONS = {
    Opinion.GOOD: Text("Good as it is"),
    Opinion.CHANGES: Text("Good with changes"),
    Opinion.NOT_GOOD: Text("Not good"),
}


def comment_form(poll: Poll) -> tuple[Block, ...]:
    """On the page of a text, also for somebody whom we do not know."""
    return Heading(Text("Write a comment"), Area.FORM), Buttons((comment_button(poll),)), Divider()


def comment_button(poll: Poll) -> Button:
    return poll_button(poll, Text("Comment"), "objection raise", kind=Kind.COMMENT.value)


def shown(comment: Objection, buttons: Iterable[Button]) -> tuple[Block, ...]:
    """One comment with its answer, and what this reader can do."""
    texts = [voiced(comment)]
    if comment.answer_seq and comment.state != State.HELD:
        name, reply = who(comment.answerer), said(comment.answer)
        texts.append(Text("Answer from {name}: {reply}", name=name, reply=reply))
    if comment.state == State.RESOLVED:
        texts.append(Text("Resolved."))
    row = tuple(buttons)
    return Paragraph(lines(*texts)), *((Buttons(row),) if row else ())


def voiced(comment: Objection) -> Words:
    """Who says it, for whom, and what they think of the text."""
    name: Words = Text("{name}", name=Bold(author(comment)))
    if comment.poll_part:
        name = Text("{name} on part {part}", name=name, part=comment.poll_part)
    if comment.organisation:
        speaks_for = marked(comment.organisation, Text("not confirmed"))
        name = Text("{name}, {organisation}", name=name, organisation=speaks_for)
    if comment.opinion:
        opinion = OPINIONS[Opinion(comment.opinion)]
        return Text("{name} ({opinion}): {reason}", name=name, opinion=opinion, reason=said(comment.text))
    return Text("{name}: {reason}", name=name, reason=said(comment.text))


def in_menu(comment: Objection) -> Words:
    return Text("{id} {text}", id=comment.short, text=said(comment.text))


def is_hidden(comment: Objection) -> Paragraph:
    return Paragraph(Text("Hidden by {name}: {why}", name=who(comment.ruler), why=said(comment.ruling)))


def how_many_hidden(hidden: Iterable[HiddenComments]) -> Iterable[Block]:
    for each in hidden:
        text = Plural(
            "{n} comment is hidden, by {name}: {why}",
            "{n} comments are hidden, by {name}: {why}",
            n=each.comments,
            name=who(each.name),
            why=said(each.why),
        )
        yield Paragraph(text)


def more(group: Group, poll: Poll, page: int, *, is_page: bool) -> Block:
    """Leads to the following ones. On the web that is an address."""
    if not is_page:
        return Buttons((poll_button(poll, Text("More comments"), "objection list", page=str(page)),))
    query = urlencode({"poll": poll.short, "page": page})
    there = MessageRef(ChannelRef("web", "", group.address), f"comments?{query}")
    return Paragraph(Text("{link}", link=Link(Text("More comments"), there)))


RESPONSES = Text("We asked, you said, we did")


def to_responses(group: Group, poll: Poll, sheet: int = 1, *, is_page: bool) -> Block:
    """Leads to the table of answers. On the web that is an address."""
    label = Text("More comments") if sheet > 1 else RESPONSES
    if not is_page:
        return Buttons((poll_button(poll, label, "objection table", sheet=str(sheet)),))
    query = urlencode({"poll": poll.short, **({"sheet": sheet} if sheet > 1 else {})})
    return Paragraph(
        Text("{link}", link=Link(label, MessageRef(ChannelRef("web", "", group.address), f"answers?{query}")))
    )


def response(comment: Objection) -> tuple[Words, Words, Words]:
    """A row of that table: what was asked, what was said, and what was done."""
    asked = verbatim(comment.question)
    if comment.poll_part:
        asked = Text("{number} {title}", number=comment.poll_part, title=comment.question)
    done: Words = Text("No answer yet.")
    if comment.state == State.HELD:
        done = Text("The answer is shown when all comments have one.")
    elif comment.answer_seq:
        changes = comment.resolution == Resolution.CHANGES
        done = labelled(
            Text("The text changes.") if changes else Text("The text stays."), said(comment.answer)
        )
    return asked, voiced(comment), done


# What waits for somebody


def how_many_wait(number: int) -> Words:
    return Plural("{n} comment waits for an answer.", "{n} comments wait for an answer.", n=number)


def to_answer(text: WaitingText, first: Objection) -> Need:
    """To who asked, and to facilitators: one thing, however many there are."""
    waits = Plural("{n} comment waits for an answer:", "{n} comments wait for an answer:", n=text.waiting)
    about = Text("{waits} {question}", waits=Bold(waits), question=text.question)
    read = blocks.button(Text("Read comments"), "objection list", text.group_id, poll=text.poll_key)
    return Need(
        about,
        (_answer(first, Text("Answer")), read),
        due=text.closes_at,
        names=True,
        key=f"{text.poll_key} comments",
        page=f"P-{text.number}",
    )


def _answer(comment: Objection, label: Text) -> Button:
    return blocks.button(label, "objection answer", comment.group_id, objection=comment.key)


def to_resolve(comment: Objection) -> Need:
    """To its author, who may have forgotten what it was about. Nobody is reminded of it."""
    word = Text("{name} answered your comment:", name=who(comment.answerer))
    asks = Text("The text stays as it is. Does this resolve it?")
    if comment.resolution == Resolution.CHANGES:
        asks = Text("The text changes. Does this resolve it?")
    wrote = Text("You wrote on “{question}”: {text}", question=comment.question, text=said(comment.text))
    text = lines(labelled(word, said(comment.answer)), asks, wrote)
    push = Text("Your comment has an answer: {question}", question=comment.question)
    if comment.unconfirmed:
        text = lines(Text("This came by e-mail in your name. If it is not yours, withdraw it."), text)
    listed = Entry(comment.short, verbatim(comment.question), text, comment.closes_at)
    return Need(text, says(comment), names=True, key=comment.key, push=push, page=listed)


# To the person who did it


def answered(
    poll: Poll, reply: str, number: int, left: int, following: Objection | None
) -> tuple[Block, ...]:
    """`number` comments have this answer; `left` wait, the `following` one first."""
    texts: list[Words] = [Text("Answer sent: “{reply}”", reply=reply)]
    if number > 1:
        texts.append(Text("{n} comments have this answer.", n=number))
    if following is not None:
        return Paragraph(lines(*texts, how_many_wait(left))), Buttons(
            (_answer(following, Text("Answer next")),)
        )
    texts.append(Text("All comments have an answer."))
    buttons = (ask_members(poll),) if poll.state == "closed" else ()
    return Paragraph(lines(*texts)), *((Buttons(buttons),) if buttons else ())


def hidden(number: int, why: str) -> Words:
    return Plural("{n} comment is hidden: “{why}”", "{n} comments are hidden: “{why}”", n=number, why=why)
