"""Buttons, blocks, inbox items and minutes lines for objections."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial

from bot.blocks import Block, Button, ButtonRow, ListItem, Paragraph, Select, to_blocks
from bot.contracts.interactions import Reply
from bot.framework.buttons import make_command_menu
from bot.framework.calls import SELECTED, button_for, select_for
from bot.framework.inbox import InboxItem, Privacy, make_version
from bot.i18n import Bold, Code, LazyText, Plural, ShortDateTime, StakeholderName, Text, join_and, verbatim_text
from bot.ids import ParticipantNumber
from bot.rendering.phrases import (
    ensure_full_stop,
    format_participant,
    format_text_or_erased_placeholder,
    join_lines,
    split_lines,
    with_label,
)
from commands.common.delivery import policies
from commands.governance.decisions.commands import RequestMediation
from commands.governance.objections.commands import (
    EscalateCommentToObjection,
    MaintainObjection,
    ObjectionKindChoice,
    RaiseObjection,
    ResolveObjection,
    RespondToObjection,
    ShowObjection,
    WithdrawObjection,
)
from commands.polls.commands.editing import EditPoll
from commands.polls.commands.viewing import PollSectionChoice, ShowPoll
from commands.polls.domain.versions import Amendment
from commands.polls.views import versions
from commands.polls.views.labels import format_objection_author
from storage.objections.objections import Objection, ObjectionStatus, ResponseDisposition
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
    kind = ObjectionKindChoice.COMMENT if objection.is_comment else ObjectionKindChoice.OBJECTION
    return button_for(Text("Edit"), partial(RaiseObjection, poll=objection.poll, kind=kind), objection.group_id)


def make_withdraw_button(objection: Objection) -> Button:
    """Return the button that withdraws an objection, or the support for it."""
    return button_for(Text("Withdraw"), partial(WithdrawObjection, objection=objection), objection.group_id)


def make_edit_poll_button(objection: Objection) -> Button:
    """Return the button that edits the proposal which an objection is about."""
    return button_for(Text("Edit proposal"), partial(EditPoll, poll=objection.poll), objection.group_id, open_form=True)


def make_add_comment_button(poll: Poll) -> Button:
    """Return the button that offers a comment to somebody who cannot object."""
    return button_for(
        Text("Add a comment"), partial(RaiseObjection, poll=poll, kind=ObjectionKindChoice.COMMENT), poll.group_id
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
    poll = Code(objection.poll.short_id)
    question = objection.poll.question
    title = Text("Objection to {poll}: {question}", poll=poll, question=question)
    if objection.is_comment:
        title = Text("Comment on {poll}: {question}", poll=poll, question=question)
    return ListItem(objection.short_id, title, STATUS_LABELS[objection.state], objection.raised_at)


def render_objection(
    objection: Objection, supporters: Sequence[str], buttons: Sequence[Button], *, show_item_number: bool
) -> tuple[Block, ...]:
    """Render an objection with its remedy, supporters, response, status and buttons.

    `show_item_number` is for lists that mix objections to different items.
    """
    texts = [_format_statement(objection, objection.poll.item_number if show_item_number else "")]
    if objection.remedy:
        texts.append(format_remedy(format_text_or_erased_placeholder(objection.remedy), objection.poll.item_number))
    if supporters:
        texts.append(Text("Supported by {names}.", names=join_and(*supporters)))
    if objection.response_seq:
        name = format_participant(objection.responder)
        reply = format_text_or_erased_placeholder(objection.response)
        texts.append(Text("Response from {name}: {reply}", name=name, reply=reply))
    match objection.state:
        case ObjectionStatus.OVERRULED:
            name = format_participant(objection.ruled_by)
            ruling = format_text_or_erased_placeholder(objection.ruling)
            texts.append(Text("Overruled by {name}: {reason}", name=name, reason=ruling))
        case ObjectionStatus.RESOLVED:
            texts.append(Text("Resolved."))
        case ObjectionStatus.WITHDRAWN:
            texts.append(Text("Withdrawn."))
        case _:
            pass
    return to_blocks([join_lines(*texts), ButtonRow(buttons)])


def format_remedy(remedy: LazyText, item_number: str) -> LazyText:
    """Format what would resolve an objection. For an item, that is an amendment."""
    return (
        Text("Proposed amendment: {amendment}", amendment=remedy)
        if item_number
        else Text("Proposed solution: {amendment}", amendment=remedy)
    )


def _format_statement(objection: Objection, item_number: str) -> LazyText:
    name = Bold(format_objection_author(objection))
    stakeholder = objection.stakeholder
    reason = format_text_or_erased_placeholder(objection.text)
    if objection.is_comment:
        return Text("{name} commented: {reason}", name=name, reason=reason)
    if item_number:
        return Text("{name} on item {item}: {reason}", name=name, item=item_number, reason=reason)
    if not stakeholder:
        return Text("{name}: {reason}", name=name, reason=reason)
    return Text("{name} ({stakeholder}): {reason}", name=name, stakeholder=StakeholderName(stakeholder), reason=reason)


def render_comment_with_response(objection: Objection) -> tuple[Block, ...]:
    """Render a comment followed by its response, for a mailing list."""
    name = format_participant(objection.responder)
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
    if item_number := objection.poll.item_number:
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


def render_proposal_menu(proposals: Sequence[Poll]) -> Reply:
    """Ask which proposal somebody wants to object to."""
    if not proposals:
        return Reply.from_text(Text("There are no open proposals to object to."))
    buttons = [
        button_for(verbatim_text(poll.question), partial(RaiseObjection, poll=poll), poll.group_id)
        for poll in proposals
    ]
    return Reply.from_parts(
        Text("Which proposal are you objecting to?"), make_command_menu(Text("Choose a proposal"), buttons)
    )


# Inbox items


def _make_inbox_item(
    objection: Objection, text: LazyText, *buttons: Button, sender: ParticipantNumber | None = None
) -> InboxItem:
    """Build an item that is sent at once. Its sender is the objection's author, unless another is given."""
    list_item = ListItem(objection.short_id, verbatim_text(objection.poll.question), text, objection.poll.closes_at)
    return InboxItem(
        join_lines(Text("{question}", question=Bold(objection.poll.question)), text),
        buttons,
        key=objection.key,
        group_id=objection.group_id,
        version=make_version(
            objection.kind, objection.state, objection.text_seq, objection.response_seq, objection.ruling_seq
        ),
        push_notification_text=Text(
            "{title} {text}", title=ensure_full_stop(objection.poll.question), text=split_lines(text)[0]
        ),
        due_at=objection.poll.closes_at,
        policy=policies.URGENT_REQUEST,
        sender_number=sender or (None if objection.is_anonymous else objection.author_number),
        web_link_target=list_item,
    )


def _make_details_button(objection: Objection) -> Button:
    return button_for(Text("Details"), partial(ShowPoll, poll=objection.poll), objection.group_id)


def render_multipart_poll_response_request(parent: Poll, count: int) -> InboxItem:
    """Render a single inbox item for several unanswered objections to the items of one poll."""
    text = Plural("{n} objection is awaiting a response:", "{n} objections are awaiting a response:", n=count)
    show = button_for(
        Text("View objections"), partial(ShowPoll, poll=parent, section=PollSectionChoice.OBJECTIONS), parent.group_id
    )
    return InboxItem(
        with_label(text, parent.question),
        (show,),
        key=f"{parent.key} objections",
        group_id=parent.group_id,
        version=make_version(count),
        due_at=parent.closes_at,
        policy=policies.URGENT_REQUEST,
        web_link_target=parent.short_id,
    )


def render_response_request(objection: Objection) -> InboxItem:
    """Render the inbox item that asks for a response to an objection or comment."""
    name = Bold(format_objection_author(objection))
    text = Text("{name} has objected.", name=name)
    if objection.is_comment:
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
            "{id} on “{question}” awaits your response.", id=objection.short_id, question=objection.poll.question
        ),
    )


def render_emailed_comment_response_request(comment: Objection, *, can_escalate: bool) -> InboxItem:
    """Render the inbox item that asks for a response to a comment from a mailing list.

    The poll's outcome cannot be determined until the comment has a response.
    """
    assert comment.mailing_list_post is not None
    list_name = comment.mailing_list_post.channel.channel.partition("@")[0]
    label = Text("{name} wrote on the {list} mailing list:", name=format_objection_author(comment), list=list_name)
    text = with_label(label, format_text_or_erased_placeholder(comment.text))
    escalate = button_for(
        Text("Treat as objection"), partial(EscalateCommentToObjection, objection=comment), comment.group_id
    )
    respond = button_for(Text("Respond"), partial(RespondToObjection, objection=comment), comment.group_id)
    buttons = [respond, escalate] if can_escalate else [respond]
    return _make_inbox_item(comment, text, *buttons)


def render_resolve_or_maintain_prompt(objection: Objection) -> InboxItem:
    """Render the inbox item that asks an author whether the response resolves their objection."""
    label = Text("{name} has responded to your objection:", name=format_participant(objection.responder))
    if objection.is_comment:
        label = Text("{name} has responded to your comment:", name=format_participant(objection.responder))
    if objection.is_unconfirmed:
        label = Text(
            "{name} has responded to a comment that was submitted by email under your name:",
            name=format_participant(objection.responder),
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
    return _make_inbox_item(objection, text, make_edit_poll_button(objection), _make_details_button(objection))


def render_changed_text_notice(objection: Objection, amendment: Amendment) -> InboxItem:
    """Render the inbox item that shows an author what has changed since they resolved their objection."""
    poll = objection.poll
    latest = amendment.edits[-1]
    difference = versions.format_difference(amendment.passages)
    details = _make_details_button(objection)
    if not versions.fits_in_notification(amendment.passages):
        difference = Text("Large parts of the text have changed.")
        details = versions.make_version_button(poll, poll.version_number)
    text = join_lines(
        Text("The text has changed since you resolved or withdrew your objection."),
        difference,
        Text("You can object again until {closes}.", closes=ShortDateTime(poll.closes_at)),
    )
    again = button_for(Text("Object again"), partial(RaiseObjection, poll=poll), objection.group_id)
    item = _make_inbox_item(objection, text, again, details, sender=latest.actor_number)
    return replace(
        item,
        policy=replace(
            policies.URGENT_NOTICE, privacy=Privacy.CONFIDENTIAL if objection.is_anonymous else Privacy.PRIVATE
        ),
        version=f"edit {latest.seq}",
    )


def render_overruled_notice(objection: Objection) -> InboxItem:
    """Render the inbox item that tells an author that their objection was overruled, and why."""
    label = Text("{name} has overruled your objection:", name=format_participant(objection.ruled_by))
    text = with_label(label, format_text_or_erased_placeholder(objection.ruling))
    item = _make_inbox_item(objection, text, _make_details_button(objection), sender=objection.ruled_by_number)
    return replace(item, policy=policies.URGENT_NOTICE)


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
        button_for(Text("Object"), partial(RaiseObjection, poll=objection.poll), objection.group_id),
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
    name = format_participant(objection.responder)
    reply = format_text_or_erased_placeholder(objection.response)
    return Text("{name} responded to an objection: {reply}", name=name, reply=reply)


def format_resolution_minutes_line(objection: Objection) -> LazyText:
    """Format the line in the minutes for a resolved objection."""
    return Text("{name} confirmed that their objection was resolved.", name=format_objection_author(objection))


def format_overruling_minutes_line(objection: Objection) -> LazyText:
    """Format the line in the minutes for an overruled objection."""
    return Text(
        "Overruled by {name}: {reason}",
        name=format_participant(objection.ruled_by),
        reason=format_text_or_erased_placeholder(objection.ruling),
    )
