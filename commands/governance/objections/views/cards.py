"""What objections look like: in the details of their poll, in the inbox, and to the person who did something."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from bot import blocks
from bot.addresses import MessageRef
from bot.blocks import Block, Button, ButtonRow, ListItem, Paragraph, Select, make_select
from bot.framework.buttons import VOTE
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, Code, LazyText, Plural, StakeholderName, Text, join_and, verbatim
from bot.rendering.phrases import join_lines, name_or_erased, text_or_erased, with_label
from commands.governance.objections.commands import ObjectionKind, Resolution
from commands.polls.api.voting import author, poll_button
from storage.objections.objections import Objection, ObjectionStatus
from storage.polls.polls import Poll

SHOWN = 3
"""Objections in the details of a poll; a menu opens any of them."""
STATES: Mapping[ObjectionStatus, Text] = {
    ObjectionStatus.OPEN: Text("open", context="objection"),
    ObjectionStatus.ANSWERED: Text("answered"),
    ObjectionStatus.HELD: Text("answered"),
    ObjectionStatus.RESOLVED: Text("resolved"),
    ObjectionStatus.OVERRULED: Text("overruled"),
    ObjectionStatus.WITHDRAWN: Text("withdrawn", context="objection"),
    ObjectionStatus.HIDDEN: Text("hidden"),
}


def button(objection: Objection, label: LazyText, path: str) -> Button:
    """A button of this very objection."""
    return blocks.make_button(label, path, objection.group_id, objection=objection.key)


def _of_its_poll(objection: Objection, label: LazyText, path: str, **values: str) -> Button:
    return blocks.make_button(label, path, objection.group_id, poll=objection.poll_key, **values)


def mediator(objection: Objection) -> Button:
    return button(objection, Text("Ask a mediator"), "action mediate")


def edit_own(objection: Objection) -> Button:
    return _of_its_poll(objection, Text("Edit"), "objection raise", kind=objection.kind)


def says(objection: Objection) -> tuple[Button, ...]:
    """What the person who raised it says to an answer."""
    yes = button(objection, Text("Yes, resolved"), "objection accept")
    return yes, button(objection, Text("No, keep it"), "objection keep")


# In the details of the poll


def entry(objection: Objection) -> ListItem:
    """For a page of its own, where nothing else says what it is about."""
    poll, question = Code(objection.poll), objection.question
    title, kind = Text("Objection to {poll}: {question}", poll=poll, question=question), Text("Objection")
    if objection.kind == ObjectionKind.COMMENT:
        title = Text("Comment on {poll}: {question}", poll=poll, question=question)
        kind = Text("Comment")
    return ListItem(
        objection.short, title, STATES[ObjectionStatus(objection.state)], objection.raised_at, kind=kind
    )


def shown(
    objection: Objection, supporters: Sequence[str], buttons: Sequence[Button], *, of_whole: bool
) -> tuple[Block, ...]:
    """One objection with all that was said to it, and what this reader can do. `of_whole`: it stands among those to
    other parts."""
    texts = [_voiced(objection, objection.poll_part if of_whole else "")]
    if objection.resolve:
        texts.append(_cure(text_or_erased(objection.resolve), objection.poll_part))
    if supporters:
        texts.append(Text("Supported by {names}.", names=join_and(*supporters)))
    if objection.answer_seq:
        name, reply = name_or_erased(objection.answerer), text_or_erased(objection.answer)
        texts.append(Text("Answer from {name}: {reply}", name=name, reply=reply))
    match ObjectionStatus(objection.state):
        case ObjectionStatus.OVERRULED:
            name, why = name_or_erased(objection.ruler), text_or_erased(objection.ruling)
            texts.append(Text("Overruled by {name}: {why}", name=name, why=why))
        case ObjectionStatus.RESOLVED:
            texts.append(Text("Resolved."))
        case ObjectionStatus.WITHDRAWN:
            texts.append(Text("Withdrawn."))
        case _:
            pass
    return Paragraph(join_lines(*texts)), *((ButtonRow(tuple(buttons)),) if buttons else ())


def _cure(cure: LazyText, part: str) -> LazyText:
    return Text("It should say: {cure}", cure=cure) if part else Text("Would resolve it: {cure}", cure=cure)


def _voiced(objection: Objection, part: str) -> LazyText:
    name, seat, reason = Bold(author(objection)), objection.stakeholder, text_or_erased(objection.text)
    if objection.kind == ObjectionKind.COMMENT:
        return Text("{who} comments: {reason}", who=name, reason=reason)
    if part:
        return Text("{who} on part {part}: {reason}", who=name, part=part, reason=reason)
    if not seat:
        return Text("{who}: {reason}", who=name, reason=reason)
    return Text("{who} ({seat}): {reason}", who=name, seat=StakeholderName(seat), reason=reason)


def answer_on_list(objection: Objection) -> tuple[Block, ...]:
    name, reply = name_or_erased(objection.answerer), text_or_erased(objection.answer)
    wrote = Text("{who} wrote: {reason}", who=author(objection), reason=text_or_erased(objection.text))
    return Paragraph(wrote), Paragraph(Text("Answer from {name}: {reply}", name=name, reply=reply))


def menu(objections: Sequence[Objection]) -> Select:
    """Opens any of them."""
    options = ((label(each), each.key) for each in objections)
    return make_select(Text("All objections"), "objection show", objections[0].group_id, "objection", options)


def label(objection: Objection) -> LazyText:
    if part := objection.poll_part:
        return Text(
            "{part}, {who}: {reason}", part=part, who=author(objection), reason=text_or_erased(objection.text)
        )
    return Text("{who}: {reason}", who=author(objection), reason=text_or_erased(objection.text))


# To the person who did it


def posted(
    poll: Poll, kind: ObjectionKind, key: str, reason: str, resolve: str, answerer: str, *, is_no: bool
) -> tuple[Block, ...]:
    """`answerer` is who is to answer it, if that is one person. `is_no`: it counts as a vote against the proposal."""
    text = is_posted(reason, answerer, kind)
    if kind is ObjectionKind.COMMENT:
        text = text if poll.asks_everybody else join_lines(text, Text("It does not block."))
    elif is_no:
        text = join_lines(text, Text("It counts as no, unless you vote."))
    if resolve:
        text = join_lines(text, _cure(verbatim(resolve), poll.part))
    edit = poll_button(poll, Text("Edit"), "objection raise", kind=kind.value)
    return Paragraph(text), ButtonRow((edit, withdrawal(poll, key)))


def posted_without_name(poll: Poll, key: str, reason: str) -> tuple[Block, ...]:
    saved = Text("Objection posted, without your name: “{reason}”", reason=reason)
    vote = Text("It is no vote. Vote, too: then nobody can guess who it was.")
    return Paragraph(join_lines(saved, vote)), ButtonRow((withdrawal(poll, key),))


def withdrawal(poll: Poll, key: str) -> Button:
    return blocks.make_button(Text("Withdraw"), "objection withdraw", poll.group_id, objection=key)


def is_posted(reason: str, answerer: str, kind: ObjectionKind = ObjectionKind.OBJECTION) -> LazyText:
    saved = Text("Objection posted: “{reason}”", reason=reason)
    if kind is ObjectionKind.COMMENT:
        saved = Text("Comment posted: “{reason}”", reason=reason)
    if not answerer:
        return join_lines(saved, Text("A facilitator is asked to answer."))
    return join_lines(saved, Text("{name} is asked to answer.", name=answerer))


def answered(objection: Objection, resolution: Resolution, reply: str) -> tuple[Block, ...]:
    """A proposal that changes is changed next."""
    next_step = Text("{name} says if this resolves it.", name=author(objection))
    sent = Paragraph(join_lines(Text("Answer sent: “{reply}”", reply=reply), next_step))
    if resolution is Resolution.STAYS:
        return (sent,)
    return sent, ButtonRow((_edit(objection),))


def _edit(objection: Objection) -> Button:
    return _of_its_poll(objection, Text("Edit question"), "poll amend", window="yes")


def resolved(objection: Objection, answers: tuple[Button, ...]) -> tuple[Block, ...]:
    """`answers`: the buttons with which the person can vote now, and Undo."""
    can_vote = any(each.path == VOTE for each in answers)
    asks = Text("Resolved. Thank you. Do you agree now?") if can_vote else Text("Resolved. Thank you.")
    return Paragraph(asks), Paragraph(text_or_erased(objection.text)), *_vote(answers)


def withdrawn(objection: Objection, answers: tuple[Button, ...]) -> tuple[Block, ...]:
    return Paragraph(Text("Withdrawn.")), Paragraph(text_or_erased(objection.text)), *_vote(answers)


def _vote(answers: tuple[Button, ...]) -> tuple[Block, ...]:
    return (ButtonRow(answers),) if answers else ()


# What waits for somebody


def _need(objection: Objection, text: LazyText, *buttons: Button) -> InboxItem:
    listed = ListItem(objection.short, verbatim(objection.question), text, objection.closes_at)
    return InboxItem(text, buttons, due=objection.closes_at, names=True, key=objection.key, page=listed)


def _details(objection: Objection) -> Button:
    return _of_its_poll(objection, Text("Details"), "poll show")


def several_to_answer(whole: Poll, number: int) -> InboxItem:
    """Objections to parts of one text are one thing."""
    text = Plural("{n} objection waits for an answer:", "{n} objections wait for an answer:", n=number)
    show = poll_button(whole, Text("Show objections"), "poll show", part="objections")
    return InboxItem(
        with_label(text, whole.question),
        (show,),
        due=whole.closes_at,
        key=f"{whole.key} objections",
        page=whole.short,
    )


def to_answer(objection: Objection) -> InboxItem:
    name, proposal = Bold(author(objection)), objection.question
    text = Text("{who} objects to “{proposal}”", who=name, proposal=proposal)
    if objection.kind == ObjectionKind.COMMENT:
        text = Text("{who} comments on “{proposal}”", who=name, proposal=proposal)
    elif objection.kept:
        text = Text("{who} still objects to “{proposal}”", who=name, proposal=proposal)
    answer = button(objection, Text("Answer"), "objection answer")
    return _need(objection, join_lines(text, text_or_erased(objection.text)), answer, _details(objection))


def from_list(comment: Objection, *, treats: bool) -> InboxItem:
    """A comment from a mailing list. It keeps the outcome waiting."""
    where = MessageRef.parse(comment.heard_at).channel.channel.partition("@")[0]
    word = Text("{who}, on {list}:", who=author(comment), list=where)
    text = join_lines(with_label(word, text_or_erased(comment.text)), verbatim(comment.question))
    treat = button(comment, Text("Treat as objection"), "objection treat")
    answer = button(comment, Text("Answer"), "objection answer")
    return _need(comment, text, answer, *((treat,) if treats else ()))


def to_resolve(objection: Objection) -> InboxItem:
    word = Text("{name} answered your objection:", name=name_or_erased(objection.answerer))
    if objection.kind == ObjectionKind.COMMENT:
        word = Text("{name} answered your comment:", name=name_or_erased(objection.answerer))
    if objection.unconfirmed:
        word = Text(
            "{name} answered what came by e-mail in your name:", name=name_or_erased(objection.answerer)
        )
    asks = Text("The proposal stays as it is. Does this resolve it?")
    if objection.resolution == Resolution.CHANGES:
        asks = Text("The proposal changes. Does this resolve it?")
    return _need(
        objection, join_lines(with_label(word, text_or_erased(objection.answer)), asks), *says(objection)
    )


def to_change(objection: Objection) -> InboxItem:
    """To the person who promised that the proposal changes, and has not edited it yet."""
    word = Bold(Text("{name} agrees to your change.", name=author(objection)))
    text = Text("{word} Please edit the proposal: “{proposal}”", word=word, proposal=objection.question)
    return _need(objection, text, _edit(objection), _details(objection))


def overruled(objection: Objection) -> InboxItem:
    """To the person who raised it."""
    word = Text("{name} overruled your objection:", name=name_or_erased(objection.ruler))
    return _need(objection, with_label(word, text_or_erased(objection.ruling)), _details(objection))


def without_support(objection: Objection) -> InboxItem:
    """To somebody who supports an objection that is not open any more."""
    word = Bold(Text("{name} no longer objects.", name=author(objection)))
    text = Text("{word} You supported this: {reason}", word=word, reason=text_or_erased(objection.text))
    return _need(
        objection, text, _of_its_poll(objection, Text("Object"), "objection raise"), _details(objection)
    )


def unanswered(question: str, names: Sequence[LazyText]) -> LazyText:
    """To coordinators, about the objections to one proposal."""
    return Plural(
        "{names} waits for an answer to an objection: {question}",
        "{names} wait for an answer to an objection: {question}",
        n=len(names),
        names=join_and(*names),
        question=question,
    )


# For meetings


def how_many_wait(number: int) -> LazyText:
    return Plural("{n} objection waits for an answer.", "{n} objections wait for an answer.", n=number)


def was_raised(objection: Objection) -> LazyText:
    return Text("{name} objects: {reason}", name=author(objection), reason=text_or_erased(objection.text))


def was_answered(objection: Objection) -> LazyText:
    name, reply = name_or_erased(objection.answerer), text_or_erased(objection.answer)
    return Text("{name} answered an objection: {reply}", name=name, reply=reply)


def was_resolved(objection: Objection) -> LazyText:
    return Text("For {name}, that resolves it.", name=author(objection))


def was_overruled(objection: Objection) -> LazyText:
    return Text(
        "Overruled by {name}: {why}",
        name=name_or_erased(objection.ruler),
        why=text_or_erased(objection.ruling),
    )
