"""Blocks, replies, inbox items and minutes lines for objections."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial

from bot.addresses import MessageRef
from bot.blocks import Block, Button, ButtonRow, ListItem, Paragraph, Select, render_button_row
from bot.framework.calls import SELECTED, button_for, select_for, unparsed
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, Code, LazyText, Plural, StakeholderName, Text, join_and, verbatim_text
from bot.models.delivery_log import Speed
from bot.rendering.phrases import (
    ensure_full_stop,
    format_name_or_placeholder,
    format_text_or_erased_placeholder,
    join_lines,
    split_lines,
    with_label,
)
from commands.governance.decisions.commands import RequestMediation
from commands.governance.objections.commands import (
    EscalateCommentToObjection,
    MaintainObjection,
    ObjectionKind,
    RaiseObjection,
    ResolveObjection,
    RespondToObjection,
    ResponseDisposition,
    ShowObjection,
    WithdrawObjection,
)
from commands.polls.api.voting import format_objection_author
from commands.polls.commands import CastVote, EditPoll, PollSectionChoice, ShowPoll
from storage.objections.objections import Objection, ObjectionStatus
from storage.polls.polls import Poll

MAX_OBJECTIONS_SHOWN = 3
"""Number of objections in a poll's details. A menu leads to the rest."""
STATUS_LABELS: Mapping[ObjectionStatus, Text] = {
    ObjectionStatus.OPEN: Text("open", context="objection"),
    ObjectionStatus.ANSWERED: Text("answered"),
    ObjectionStatus.RESPONSE_WITHHELD: Text("answered"),
    ObjectionStatus.RESOLVED: Text("resolved"),
    ObjectionStatus.OVERRULED: Text("overruled"),
    ObjectionStatus.WITHDRAWN: Text("withdrawn", context="objection"),
    ObjectionStatus.HIDDEN: Text("hidden"),
    ObjectionStatus.POSTED: Text("posted"),
}


def make_mediator_button(objection: Objection) -> Button:
    """Return the button that asks for a mediator for an objection."""
    return button_for(Text("Request mediation"), partial(RequestMediation, objection=objection), objection.group_id)


def make_edit_objection_button(objection: Objection) -> Button:
    """Return the button with which an author edits their objection or comment."""
    return button_for(
        Text("Edit"),
        partial(RaiseObjection, poll=unparsed(objection.poll_key), kind=unparsed(objection.kind)),
        objection.group_id,
    )


def make_resolve_or_maintain_buttons(objection: Objection) -> tuple[Button, ...]:
    """Return the buttons with which an author resolves or maintains an objection after a response."""
    resolve_button = button_for(
        Text("Mark as resolved"), partial(ResolveObjection, objection=objection), objection.group_id
    )
    return resolve_button, button_for(
        Text("Keep open"), partial(MaintainObjection, objection=objection), objection.group_id
    )


# Details


def make_objection_list_item(objection: Objection) -> ListItem:
    """Return an objection as an item of a list. Its title names the poll."""
    poll = Code(objection.poll_short_id)
    question = objection.question
    title = Text("Objection to {poll}: {question}", poll=poll, question=question)
    if objection.kind == ObjectionKind.COMMENT:
        title = Text("Comment on {poll}: {question}", poll=poll, question=question)
    return ListItem(objection.short_id, title, STATUS_LABELS[ObjectionStatus(objection.state)], objection.raised_at)


def render_objection(
    objection: Objection, supporters: Sequence[str], buttons: Sequence[Button], *, show_item_number: bool
) -> tuple[Block, ...]:
    """Render an objection with its remedy, supporters, response, status and buttons.

    `show_item_number` is for lists that mix objections to different items.
    """
    texts = [_format_statement(objection, objection.poll_item_number if show_item_number else "")]
    if objection.remedy:
        texts.append(_format_remedy(format_text_or_erased_placeholder(objection.remedy), objection.poll_item_number))
    if supporters:
        texts.append(Text("Supported by {names}.", names=join_and(*supporters)))
    if objection.response_seq:
        name = format_name_or_placeholder(objection.responder_name)
        reply = format_text_or_erased_placeholder(objection.response)
        texts.append(Text("Response from {name}: {reply}", name=name, reply=reply))
    match ObjectionStatus(objection.state):
        case ObjectionStatus.OVERRULED:
            name = format_name_or_placeholder(objection.ruled_by_name)
            ruling = format_text_or_erased_placeholder(objection.ruling)
            texts.append(Text("Overruled by {name}: {reason}", name=name, reason=ruling))
        case ObjectionStatus.RESOLVED:
            texts.append(Text("Resolved."))
        case ObjectionStatus.WITHDRAWN:
            texts.append(Text("Withdrawn."))
        case _:
            pass
    return Paragraph(join_lines(*texts)), *render_button_row(buttons)


def _format_remedy(remedy: LazyText, item_number: str) -> LazyText:
    return (
        Text("Proposed amendment: {amendment}", amendment=remedy)
        if item_number
        else Text("Proposed solution: {amendment}", amendment=remedy)
    )


def _format_statement(objection: Objection, item_number: str) -> LazyText:
    name = Bold(format_objection_author(objection))
    stakeholder = objection.stakeholder
    reason = format_text_or_erased_placeholder(objection.text)
    if objection.kind == ObjectionKind.COMMENT:
        return Text("{name} commented: {reason}", name=name, reason=reason)
    if item_number:
        return Text("{name} on item {item}: {reason}", name=name, item=item_number, reason=reason)
    if not stakeholder:
        return Text("{name}: {reason}", name=name, reason=reason)
    return Text("{name} ({stakeholder}): {reason}", name=name, stakeholder=StakeholderName(stakeholder), reason=reason)


def render_comment_with_response(objection: Objection) -> tuple[Block, ...]:
    """Render a comment followed by its response, for a mailing list."""
    name = format_name_or_placeholder(objection.responder_name)
    reply = format_text_or_erased_placeholder(objection.response)
    wrote = Text(
        "{name} wrote: {reason}",
        name=format_objection_author(objection),
        reason=format_text_or_erased_placeholder(objection.text),
    )
    return Paragraph(wrote), Paragraph(Text("Response from {name}: {reply}", name=name, reply=reply))


def make_objection_menu(objections: Sequence[Objection]) -> Select:
    """Return a menu that opens any of the given objections, of which there must be at least one."""
    options = ((format_objection_label(objection), objection.key) for objection in objections)
    return select_for(
        Text("All objections"), partial(ShowObjection, objection=SELECTED), objections[0].group_id, options
    )


def format_objection_label(objection: Objection) -> LazyText:
    """Format an objection's item number, author and text as a menu label."""
    if objection.is_removed:
        return Text("This comment has been deleted or hidden.")
    if item_number := objection.poll_item_number:
        return Text(
            "Item {item}, {name}: {reason}",
            item=item_number,
            name=format_objection_author(objection),
            reason=format_text_or_erased_placeholder(objection.text),
        )
    return Text(
        "{name}: {reason}",
        name=format_objection_author(objection),
        reason=format_text_or_erased_placeholder(objection.text),
    )


# Replies


def render_posting_confirmation(
    poll: Poll,
    kind: ObjectionKind,
    key: str,
    reason: str,
    remedy: str,
    request: LazyText,
    *,
    vote_notice: LazyText | None,
    delays_outcome: bool = False,
) -> tuple[Block, ...]:
    """Render the confirmation of an objection or comment, with buttons to edit and withdraw it.

    `request` says who is asked to respond. `vote_notice` says
    what an objection means for its author's vote. `delays_outcome` says that the outcome is
    determined by a person, who has to wait for the response to a comment.
    """
    text = format_posting_confirmation(reason, request, kind)
    if kind is ObjectionKind.COMMENT and delays_outcome:
        text = join_lines(text, Text("At least one comment needs a response before the outcome is determined."))
    elif kind is ObjectionKind.COMMENT:
        text = text if poll.is_open_call else join_lines(text, Text("A comment does not block the proposal."))
    else:
        text = join_lines(text, vote_notice)
    if remedy:
        text = join_lines(text, _format_remedy(verbatim_text(remedy), poll.item_number))
    edit = button_for(Text("Edit"), partial(RaiseObjection, poll=poll, kind=kind), poll.group_id)
    return Paragraph(text), ButtonRow((edit, make_withdraw_button(poll, key)))


def render_anonymous_posting_confirmation(poll: Poll, key: str, reason: str) -> tuple[Block, ...]:
    """Render the confirmation of an anonymous objection, with the advice to vote as well."""
    saved = Text("Objection posted anonymously: “{reason}”", reason=reason)
    vote = Text(
        "An anonymous objection does not count as a vote. Please vote too, or others may guess from your"
        " missing vote that you objected."
    )
    return Paragraph(join_lines(saved, vote)), ButtonRow((make_withdraw_button(poll, key),))


def make_withdraw_button(poll: Poll, key: str) -> Button:
    """Return the button that withdraws the objection with the given key."""
    return button_for(Text("Withdraw"), partial(WithdrawObjection, objection=unparsed(key)), poll.group_id)


def format_posting_confirmation(
    reason: str, request: LazyText, kind: ObjectionKind = ObjectionKind.OBJECTION
) -> LazyText:
    """Format the confirmation of an objection or comment. `request` says who is asked to respond."""
    saved = Text("Objection posted: “{reason}”", reason=reason)
    if kind is ObjectionKind.COMMENT:
        saved = Text("Comment posted: “{reason}”", reason=reason)
    return join_lines(saved, request)


def format_response_request(responder: str) -> LazyText:
    """Say who is asked to respond to an objection. An empty `responder` means any facilitator."""
    if not responder:
        return Text("A facilitator has been asked to respond.")
    return Text("{name} has been asked to respond.", name=responder)


def render_response_sent(objection: Objection, resolution: ResponseDisposition, reply: str) -> tuple[Block, ...]:
    """Render the confirmation of a response, with a button to edit the proposal if it is to change."""
    next_step = Text(
        "{name} will be asked whether this resolves their concern.", name=format_objection_author(objection)
    )
    sent = Paragraph(join_lines(Text("Response sent: “{reply}”", reply=reply), next_step))
    if resolution is ResponseDisposition.UNCHANGED:
        return (sent,)
    return sent, ButtonRow((_make_edit_poll_button(objection),))


def _make_edit_poll_button(objection: Objection) -> Button:
    return button_for(
        Text("Edit proposal"), partial(EditPoll, poll=unparsed(objection.poll_key)), objection.group_id, open_form=True
    )


def render_resolution_confirmation(objection: Objection, buttons: tuple[Button, ...]) -> tuple[Block, ...]:
    """Render the confirmation that an objection is resolved, with any vote and undo buttons."""
    can_vote = any(offered.path == CastVote.path for offered in buttons)
    prompt = (
        Text("Marked as resolved. Do you now agree with the proposal?")
        if can_vote
        else Text("Marked as resolved. Thank you.")
    )
    return (
        Paragraph(prompt),
        Paragraph(format_text_or_erased_placeholder(objection.text)),
        *render_button_row(buttons),
    )


def render_withdrawal_confirmation(objection: Objection, buttons: tuple[Button, ...]) -> tuple[Block, ...]:
    """Render the confirmation that an objection is withdrawn, with any vote and undo buttons."""
    return (
        Paragraph(Text("Withdrawn.")),
        Paragraph(format_text_or_erased_placeholder(objection.text)),
        *render_button_row(buttons),
    )


# Inbox items


def _make_inbox_item(objection: Objection, text: LazyText, *buttons: Button, sender: int | None = None) -> InboxItem:
    """Build an item that is sent at once. Its sender is the objection's author, unless another is given."""
    list_item = ListItem(objection.short_id, verbatim_text(objection.question), text, objection.closes_at)
    return InboxItem(
        join_lines(Text("{question}", question=Bold(objection.question)), text),
        buttons,
        push_notification_text=Text(
            "{title} {text}", title=ensure_full_stop(objection.question), text=split_lines(text)[0]
        ),
        due_at=objection.closes_at,
        speed=Speed.AT_ONCE,
        sender_number=sender or (None if objection.is_anonymous else objection.author_number),
        entity_key_override=objection.key,
        web_link_target=list_item,
    )


def _make_details_button(objection: Objection) -> Button:
    return button_for(Text("Details"), partial(ShowPoll, poll=unparsed(objection.poll_key)), objection.group_id)


def render_multipart_poll_response_request(parent: Poll, count: int) -> InboxItem:
    """Render a single inbox item for several unanswered objections to the items of one poll."""
    text = Plural("{n} objection is awaiting a response:", "{n} objections are awaiting a response:", n=count)
    show = button_for(
        Text("View objections"), partial(ShowPoll, poll=parent, section=PollSectionChoice.OBJECTIONS), parent.group_id
    )
    return InboxItem(
        with_label(text, parent.question),
        (show,),
        due_at=parent.closes_at,
        speed=Speed.AT_ONCE,
        entity_key_override=f"{parent.key} objections",
        web_link_target=parent.short_id,
    )


def render_response_request(objection: Objection) -> InboxItem:
    """Render the inbox item that asks for a response to an objection or comment."""
    name = Bold(format_objection_author(objection))
    text = Text("{name} has objected.", name=name)
    if objection.kind == ObjectionKind.COMMENT:
        text = Text("{name} has commented.", name=name)
    elif objection.is_maintained:
        text = Text("{name} maintains their objection.", name=name)
    respond = button_for(Text("Respond"), partial(RespondToObjection, objection=objection), objection.group_id)
    item = _make_inbox_item(
        objection,
        join_lines(text, format_text_or_erased_placeholder(objection.text)),
        respond,
        _make_details_button(objection),
    )
    return replace(
        item,
        public_line=Text(
            "{id} on “{question}” awaits your response.", id=objection.short_id, question=objection.question
        ),
    )


def render_emailed_comment_response_request(comment: Objection, *, can_escalate: bool) -> InboxItem:
    """Render the inbox item that asks for a response to a comment from a mailing list.

    The poll's outcome cannot be determined until the comment has a response.
    """
    list_name = MessageRef.parse(comment.mailing_list_post).channel.channel.partition("@")[0]
    label = Text("{name} wrote on the {list} mailing list:", name=format_objection_author(comment), list=list_name)
    text = with_label(label, format_text_or_erased_placeholder(comment.text))
    escalate = button_for(
        Text("Treat as objection"), partial(EscalateCommentToObjection, objection=comment), comment.group_id
    )
    respond = button_for(Text("Respond"), partial(RespondToObjection, objection=comment), comment.group_id)
    return _make_inbox_item(comment, text, respond, *((escalate,) if can_escalate else ()))


def render_resolve_or_maintain_prompt(objection: Objection) -> InboxItem:
    """Render the inbox item that asks an author whether the response resolves their objection."""
    label = Text("{name} has responded to your objection:", name=format_name_or_placeholder(objection.responder_name))
    if objection.kind == ObjectionKind.COMMENT:
        label = Text("{name} has responded to your comment:", name=format_name_or_placeholder(objection.responder_name))
    if objection.is_unconfirmed:
        label = Text(
            "{name} has responded to a comment that was submitted by email under your name:",
            name=format_name_or_placeholder(objection.responder_name),
        )
    prompt = Text("The proposal will not be changed. Does the response resolve your concern?")
    if objection.resolution == ResponseDisposition.CHANGES:
        prompt = Text("The proposal will be changed. Does this resolve your concern?")
    return _make_inbox_item(
        objection,
        join_lines(with_label(label, format_text_or_erased_placeholder(objection.response)), prompt),
        *make_resolve_or_maintain_buttons(objection),
        sender=objection.responder_number,
    )


def render_promised_edit_reminder(objection: Objection) -> InboxItem:
    """Render the inbox item that reminds a responder to make the change that they promised."""
    label = Bold(Text("{name} has accepted your proposed change.", name=format_objection_author(objection)))
    text = Text("{word} Please edit the proposal.", word=label)
    return _make_inbox_item(objection, text, _make_edit_poll_button(objection), _make_details_button(objection))


def render_overruled_notice(objection: Objection) -> InboxItem:
    """Render the inbox item that tells an author that their objection was overruled, and why."""
    label = Text("{name} has overruled your objection:", name=format_name_or_placeholder(objection.ruled_by_name))
    text = with_label(label, format_text_or_erased_placeholder(objection.ruling))
    item = _make_inbox_item(objection, text, _make_details_button(objection), sender=objection.ruled_by_number)
    return replace(item, is_informational=True)


def render_objection_ended_notice_for_supporter(objection: Objection) -> InboxItem:
    """Render the inbox item that tells a supporter that an objection has ended, so they can raise their own."""
    label = Bold(Text("{name} no longer objects.", name=format_objection_author(objection)))
    text = Text(
        "{word} You had supported their objection: {reason}",
        word=label,
        reason=format_text_or_erased_placeholder(objection.text),
    )
    return _make_inbox_item(
        objection,
        text,
        button_for(Text("Object"), partial(RaiseObjection, poll=unparsed(objection.poll_key)), objection.group_id),
        _make_details_button(objection),
    )


def format_authors_awaiting_response(question: str, names: Sequence[LazyText]) -> LazyText:
    """Format a line that names the authors of a proposal's unanswered objections."""
    return Plural(
        "{names} is awaiting a response to their objection: {question}",
        "{names} are awaiting responses to their objections: {question}",
        n=len(names),
        names=join_and(*names),
        question=question,
    )


# Agendas and minutes


def format_unanswered_count(count: int) -> LazyText:
    """Format the number of objections that are awaiting a response."""
    return Plural("{n} objection is awaiting a response.", "{n} objections are awaiting a response.", n=count)


def format_objection_minutes_line(objection: Objection) -> LazyText:
    """Format the line in the minutes for a new objection."""
    return Text(
        "{name} objected: {reason}",
        name=format_objection_author(objection),
        reason=format_text_or_erased_placeholder(objection.text),
    )


def format_response_minutes_line(objection: Objection) -> LazyText:
    """Format the line in the minutes for a response to an objection."""
    name = format_name_or_placeholder(objection.responder_name)
    reply = format_text_or_erased_placeholder(objection.response)
    return Text("{name} responded to an objection: {reply}", name=name, reply=reply)


def format_resolution_minutes_line(objection: Objection) -> LazyText:
    """Format the line in the minutes for a resolved objection."""
    return Text("{name} confirmed that their objection was resolved.", name=format_objection_author(objection))


def format_overruling_minutes_line(objection: Objection) -> LazyText:
    """Format the line in the minutes for an overruled objection."""
    return Text(
        "Overruled by {name}: {reason}",
        name=format_name_or_placeholder(objection.ruled_by_name),
        reason=format_text_or_erased_placeholder(objection.ruling),
    )
