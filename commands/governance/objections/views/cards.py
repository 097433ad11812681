"""Blocks, replies, inbox items and minutes lines for objections."""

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
"""Number of objections in a poll's details. A menu leads to the rest."""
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
    """Return a button that runs the command `path` on an objection."""
    return blocks.make_button(label, path, objection.group_id, objection=objection.key)


def _of_its_poll(objection: Objection, label: LazyText, path: str, **values: str) -> Button:
    return blocks.make_button(label, path, objection.group_id, poll=objection.poll_key, **values)


def mediator(objection: Objection) -> Button:
    """Return the button that asks for a mediator for an objection."""
    return button(objection, Text("Ask a mediator"), "action mediate")


def edit_own(objection: Objection) -> Button:
    """Return the button with which an author edits their objection or comment."""
    return _of_its_poll(objection, Text("Edit"), "objection raise", kind=objection.kind)


def says(objection: Objection) -> tuple[Button, ...]:
    """Return the buttons with which an author resolves or maintains an objection after a response."""
    resolve_button = button(objection, Text("Yes, resolved"), "objection accept")
    return resolve_button, button(objection, Text("No, keep it"), "objection keep")


# Details


def entry(objection: Objection) -> ListItem:
    """Return the entry that heads an objection's own page. Its title names the poll."""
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
    """Render an objection with its remedy, supporters, response, status and buttons.

    `show_item_number` is for lists that mix objections to different items.
    """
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
            name, ruling = name_or_erased(objection.ruler), text_or_erased(objection.ruling)
            texts.append(Text("Overruled by {name}: {why}", name=name, why=ruling))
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
    name, stakeholder, reason = Bold(author(objection)), objection.stakeholder, text_or_erased(objection.text)
    if objection.kind == ObjectionKind.COMMENT:
        return Text("{who} comments: {reason}", who=name, reason=reason)
    if part:
        return Text("{who} on part {part}: {reason}", who=name, part=part, reason=reason)
    if not stakeholder:
        return Text("{who}: {reason}", who=name, reason=reason)
    return Text("{who} ({seat}): {reason}", who=name, seat=StakeholderName(stakeholder), reason=reason)


def answer_on_list(objection: Objection) -> tuple[Block, ...]:
    """Render a comment followed by its response, for a mailing list."""
    name, reply = name_or_erased(objection.answerer), text_or_erased(objection.answer)
    wrote = Text("{who} wrote: {reason}", who=author(objection), reason=text_or_erased(objection.text))
    return Paragraph(wrote), Paragraph(Text("Answer from {name}: {reply}", name=name, reply=reply))


def menu(objections: Sequence[Objection]) -> Select:
    """Return a menu that opens any of the given objections, of which there must be at least one."""
    options = ((label(objection), objection.key) for objection in objections)
    return make_select(Text("All objections"), "objection show", objections[0].group_id, "objection", options)


def label(objection: Objection) -> LazyText:
    """Format an objection's item number, author and text as a menu label."""
    if item_number := objection.poll_part:
        return Text(
            "{part}, {who}: {reason}",
            part=item_number,
            who=author(objection),
            reason=text_or_erased(objection.text),
        )
    return Text("{who}: {reason}", who=author(objection), reason=text_or_erased(objection.text))


# Replies


def posted(
    poll: Poll, kind: ObjectionKind, key: str, reason: str, resolve: str, answerer: str, *, is_no: bool
) -> tuple[Block, ...]:
    """Render the confirmation of an objection or comment, with buttons to edit and withdraw it.

    `responder` is the name of the person who should respond, or "" for any facilitator. `counts_as_no` adds
    that the objection counts as a vote against the proposal.
    """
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
    """Render the confirmation of an anonymous objection, with the advice to vote as well."""
    saved = Text("Objection posted, without your name: “{reason}”", reason=reason)
    vote = Text("It is no vote. Vote, too: then nobody can guess who it was.")
    return Paragraph(join_lines(saved, vote)), ButtonRow((withdrawal(poll, key),))


def withdrawal(poll: Poll, key: str) -> Button:
    """Return the button that withdraws the objection with the given key."""
    return blocks.make_button(Text("Withdraw"), "objection withdraw", poll.group_id, objection=key)


def is_posted(reason: str, answerer: str, kind: ObjectionKind = ObjectionKind.OBJECTION) -> LazyText:
    """Format the confirmation of an objection or comment. An empty `responder` means any facilitator."""
    saved = Text("Objection posted: “{reason}”", reason=reason)
    if kind is ObjectionKind.COMMENT:
        saved = Text("Comment posted: “{reason}”", reason=reason)
    if not answerer:
        return join_lines(saved, Text("A facilitator is asked to answer."))
    return join_lines(saved, Text("{name} is asked to answer.", name=answerer))


def answered(objection: Objection, resolution: Resolution, reply: str) -> tuple[Block, ...]:
    """Render the confirmation of a response, with a button to edit the proposal if it is to change."""
    next_step = Text("{name} says if this resolves it.", name=author(objection))
    sent = Paragraph(join_lines(Text("Answer sent: “{reply}”", reply=reply), next_step))
    if resolution is Resolution.STAYS:
        return (sent,)
    return sent, ButtonRow((_edit(objection),))


def _edit(objection: Objection) -> Button:
    return _of_its_poll(objection, Text("Edit question"), "poll amend", window="yes")


def resolved(objection: Objection, answers: tuple[Button, ...]) -> tuple[Block, ...]:
    """Render the confirmation that an objection is resolved, with any vote and undo buttons."""
    can_vote = any(offered.path == VOTE for offered in answers)
    prompt = Text("Resolved. Thank you. Do you agree now?") if can_vote else Text("Resolved. Thank you.")
    return Paragraph(prompt), Paragraph(text_or_erased(objection.text)), *_vote(answers)


def withdrawn(objection: Objection, answers: tuple[Button, ...]) -> tuple[Block, ...]:
    """Render the confirmation that an objection is withdrawn, with any vote and undo buttons."""
    return Paragraph(Text("Withdrawn.")), Paragraph(text_or_erased(objection.text)), *_vote(answers)


def _vote(answers: tuple[Button, ...]) -> tuple[Block, ...]:
    return (ButtonRow(answers),) if answers else ()


# Inbox items


def _need(objection: Objection, text: LazyText, *buttons: Button) -> InboxItem:
    list_item = ListItem(objection.short, verbatim(objection.question), text, objection.closes_at)
    return InboxItem(text, buttons, due=objection.closes_at, names=True, key=objection.key, page=list_item)


def _details(objection: Objection) -> Button:
    return _of_its_poll(objection, Text("Details"), "poll show")


def several_to_answer(whole: Poll, number: int) -> InboxItem:
    """Render a single inbox item for several unanswered objections to the items of one poll."""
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
    """Render the inbox item that asks for a response to an objection or comment."""
    name, proposal = Bold(author(objection)), objection.question
    text = Text("{who} objects to “{proposal}”", who=name, proposal=proposal)
    if objection.kind == ObjectionKind.COMMENT:
        text = Text("{who} comments on “{proposal}”", who=name, proposal=proposal)
    elif objection.kept:
        text = Text("{who} still objects to “{proposal}”", who=name, proposal=proposal)
    answer = button(objection, Text("Answer"), "objection answer")
    return _need(objection, join_lines(text, text_or_erased(objection.text)), answer, _details(objection))


def from_list(comment: Objection, *, treats: bool) -> InboxItem:
    """Render the inbox item that asks for a response to a comment from a mailing list.

    The poll's outcome cannot be determined until the comment has a response.
    """
    list_name = MessageRef.parse(comment.heard_at).channel.channel.partition("@")[0]
    label = Text("{who}, on {list}:", who=author(comment), list=list_name)
    text = join_lines(with_label(label, text_or_erased(comment.text)), verbatim(comment.question))
    escalate = button(comment, Text("Treat as objection"), "objection treat")
    answer = button(comment, Text("Answer"), "objection answer")
    return _need(comment, text, answer, *((escalate,) if treats else ()))


def to_resolve(objection: Objection) -> InboxItem:
    """Render the inbox item that asks an author whether the response resolves their objection."""
    label = Text("{name} answered your objection:", name=name_or_erased(objection.answerer))
    if objection.kind == ObjectionKind.COMMENT:
        label = Text("{name} answered your comment:", name=name_or_erased(objection.answerer))
    if objection.unconfirmed:
        label = Text(
            "{name} answered what came by e-mail in your name:", name=name_or_erased(objection.answerer)
        )
    prompt = Text("The proposal stays as it is. Does this resolve it?")
    if objection.resolution == Resolution.CHANGES:
        prompt = Text("The proposal changes. Does this resolve it?")
    return _need(
        objection, join_lines(with_label(label, text_or_erased(objection.answer)), prompt), *says(objection)
    )


def to_change(objection: Objection) -> InboxItem:
    """Render the inbox item that reminds a responder to make the change that they promised."""
    label = Bold(Text("{name} agrees to your change.", name=author(objection)))
    text = Text("{word} Please edit the proposal: “{proposal}”", word=label, proposal=objection.question)
    return _need(objection, text, _edit(objection), _details(objection))


def overruled(objection: Objection) -> InboxItem:
    """Render the inbox item that tells an author that their objection was overruled, and why."""
    label = Text("{name} overruled your objection:", name=name_or_erased(objection.ruler))
    return _need(objection, with_label(label, text_or_erased(objection.ruling)), _details(objection))


def without_support(objection: Objection) -> InboxItem:
    """Render the inbox item that tells a supporter that an objection has ended, so they can raise their own."""
    label = Bold(Text("{name} no longer objects.", name=author(objection)))
    text = Text("{word} You supported this: {reason}", word=label, reason=text_or_erased(objection.text))
    return _need(
        objection, text, _of_its_poll(objection, Text("Object"), "objection raise"), _details(objection)
    )


def unanswered(question: str, names: Sequence[LazyText]) -> LazyText:
    """Format a line that names the authors of a proposal's unanswered objections."""
    return Plural(
        "{names} waits for an answer to an objection: {question}",
        "{names} wait for an answer to an objection: {question}",
        n=len(names),
        names=join_and(*names),
        question=question,
    )


# Agendas and minutes


def how_many_wait(number: int) -> LazyText:
    """Format the number of objections that are awaiting a response."""
    return Plural("{n} objection waits for an answer.", "{n} objections wait for an answer.", n=number)


def was_raised(objection: Objection) -> LazyText:
    """Format the line in the minutes for a new objection."""
    return Text("{name} objects: {reason}", name=author(objection), reason=text_or_erased(objection.text))


def was_answered(objection: Objection) -> LazyText:
    """Format the line in the minutes for a response to an objection."""
    name, reply = name_or_erased(objection.answerer), text_or_erased(objection.answer)
    return Text("{name} answered an objection: {reply}", name=name, reply=reply)


def was_resolved(objection: Objection) -> LazyText:
    """Format the line in the minutes for a resolved objection."""
    return Text("For {name}, that resolves it.", name=author(objection))


def was_overruled(objection: Objection) -> LazyText:
    """Format the line in the minutes for an overruled objection."""
    return Text(
        "Overruled by {name}: {why}",
        name=name_or_erased(objection.ruler),
        why=text_or_erased(objection.ruling),
    )
