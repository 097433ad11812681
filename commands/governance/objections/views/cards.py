"""Buttons, list items and inbox items for objections."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial

from bot.blocks import Block, Button, ButtonStyle, Footnote, ListItem, Quote, Select, to_blocks
from bot.contracts.interactions import Reply
from bot.framework.buttons import make_command_menu
from bot.framework.calls import SELECTED, button_for, select_for
from bot.framework.inbox import InboxItem, Privacy, Rank, make_version
from bot.i18n import Code, LazyText, Plural, ShortDateTime, Text, verbatim_text
from bot.ids import ParticipantNumber
from bot.rendering.phrases import (
    format_participant,
    format_text_or_erased_placeholder,
    join_sentences,
)
from commands.common.delivery import policies
from commands.governance.objections.commands import (
    MaintainObjection,
    ObjectionKindChoice,
    RaiseObjection,
    ResolveObjection,
    RespondToObjection,
    ShowObjection,
    SupportObjection,
    WithdrawObjection,
)
from commands.polls.commands.editing import EditPoll
from commands.polls.domain.versions import Passage, TextChange
from commands.polls.views import versions
from commands.polls.views.consensus import list_vote_buttons, list_ways_forward
from commands.polls.views.edit_notices import LARGE_CHANGE_NOTICE
from commands.polls.views.labels import format_objection_author, make_details_button
from commands.polls.views.records import make_edit_record_button
from storage.objections.objections import Objection, ObjectionStatus, ResponseDisposition
from storage.polls.polls import Poll

MAX_OBJECTIONS_SHOWN = 3
"""Number of objections in a poll's details. A menu leads to the rest."""
STATUS_LABELS: Mapping[ObjectionStatus, Text] = {
    ObjectionStatus.OPEN: Text("open", context="objection"),
    ObjectionStatus.ANSWERED: Text("answered"),
    ObjectionStatus.RESOLVED: Text("resolved"),
    ObjectionStatus.OVERRULED: Text("overruled"),
    ObjectionStatus.WITHDRAWN: Text("withdrawn", context="objection"),
    ObjectionStatus.HIDDEN: Text("hidden"),
    ObjectionStatus.POSTED: Text("posted"),
}


def make_edit_objection_button(objection: Objection) -> Button:
    """Return the button with which an author edits their objection or comment."""
    kind = ObjectionKindChoice.COMMENT if objection.is_comment else ObjectionKindChoice.OBJECTION
    return button_for(Text("Edit"), partial(RaiseObjection, poll=objection.poll, kind=kind), objection.group_id)


def make_withdraw_button(objection: Objection) -> Button:
    """Return the button that withdraws an objection, or the support for it."""
    return button_for(Text("Withdraw"), partial(WithdrawObjection, objection=objection), objection.group_id)


def make_support_button(objection: Objection) -> Button:
    """Return the button that joins someone else's objection."""
    label = Text("I also dispute it") if objection.is_about_record else Text("I also object")
    return button_for(label, partial(SupportObjection, objection=objection), objection.group_id)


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
    digest = "" if objection.is_comment else objection.poll.current_text_digest
    resolve_button = button_for(
        Text("Mark as resolved"), partial(ResolveObjection, objection=objection, hash=digest), objection.group_id
    )
    return resolve_button, button_for(
        Text("Keep open"), partial(MaintainObjection, objection=objection), objection.group_id
    )


# Details


def make_objection_list_item(objection: Objection) -> ListItem:
    """Return an objection as an item of a list. Its title names the poll."""
    poll = Code(objection.poll.short_id)
    question = objection.poll.question
    title = (
        Text("Dispute of {poll}: {question}", poll=poll, question=question)
        if objection.is_dispute
        else Text("Objection to {poll}: {question}", poll=poll, question=question)
    )
    if objection.is_comment:
        title = Text("Comment on {poll}: {question}", poll=poll, question=question)
    return ListItem(objection.short_id, title, STATUS_LABELS[objection.state], objection.raised_at)


def format_remedy(remedy: LazyText) -> LazyText:
    """Format what would resolve an objection."""
    return Text("Proposed solution: {amendment}", amendment=remedy)


def make_objection_menu(objections: Sequence[Objection]) -> Select:
    """Return a menu that opens any of the given objections, of which there must be at least one."""
    options = ((format_objection_label(objection), objection.key) for objection in objections)
    return select_for(
        Text("All objections"), partial(ShowObjection, objection=SELECTED), objections[0].group_id, options
    )


def format_objection_label(objection: Objection) -> LazyText:
    """Format an objection's author and text as a menu label."""
    if objection.is_removed:
        return Text("This comment has been deleted or hidden.")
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
    objection: Objection, lead: LazyText, news: LazyText, *buttons: Button, quote: str | None = None
) -> InboxItem:
    """Build an item that the objection's author sends at once. A comment stays private."""
    return InboxItem(
        verbatim_text(objection.poll.question),
        buttons,
        lead=lead,
        news=news,
        note=None if quote is None else Quote(format_text_or_erased_placeholder(quote, standalone=True)),
        row_button=buttons[0],
        open_button=make_details_button(objection.poll),
        short_id=objection.short_id,
        poll_short_id=objection.poll.short_id,
        key=objection.key,
        group_id=objection.group_id,
        version=make_version(
            objection.kind, objection.state, objection.text_seq, objection.response_seq, objection.ruling_seq
        ),
        due_at=objection.poll.closes_at if objection.raised_at < objection.poll.closes_at else None,
        policy=policies.PRIVATE_OBJECTION if objection.is_comment else policies.OBJECTION,
        sender_number=objection.author_number,
    )


def _format_response_deadline(poll: Poll) -> Text:
    if poll.is_draft or poll.ended_at:
        return Text("Please respond")
    return Text("Respond by {closes}", closes=ShortDateTime(poll.closes_at))


def render_response_request(objection: Objection) -> InboxItem:
    """Render the inbox item that asks for a response to an objection."""
    name = format_objection_author(objection)
    news = Text("{name} has objected.", name=name)
    if objection.is_maintained:
        news = Text("{name} maintains their objection.", name=name)
    respond = button_for(Text("Respond"), partial(RespondToObjection, objection=objection), objection.group_id)
    lead = _format_response_deadline(objection.poll)
    subject_lead = Text("Respond to an objection")
    buttons = (respond, *(list_ways_forward(objection.poll) or (make_details_button(objection.poll),)))
    # The row may also have the button for the reader's own response to the proposal.
    row_button: Button | None = replace(respond, label=Text("Respond to {name}", name=name))
    if objection.is_dispute:
        news = Text("{name} disputes this record.", name=name)
        subject_lead = Text("Disputed")
        buttons = (make_edit_record_button(objection.poll), respond, *list_vote_buttons(objection.poll))
        row_button = None
    item = _make_inbox_item(objection, lead, news, *buttons, quote=objection.text)
    remedy = format_remedy(verbatim_text(objection.remedy)) if objection.remedy else None
    detail = to_blocks([Quote(remedy) if remedy else None])
    return replace(item, subject_lead=subject_lead, detail=detail, row_button=row_button)


def render_resolve_or_maintain_prompt(objection: Objection, changes: Sequence[Passage]) -> InboxItem:
    """Render the inbox item that asks an author whether the response resolves their objection or comment.

    `changes` are those since they raised it. The item offers an answer only where it shows them all.
    """
    name = format_participant(objection.responder)
    lead = Text("{name} has responded to your comment", name=name)
    news: LazyText = Text("The text will not be changed. Does the response resolve your concern?")
    if changes:
        news = Text("The text has been changed. Does this resolve your concern?")
    elif objection.resolution == ResponseDisposition.CHANGES:
        news = Text("The text will be changed. Does this resolve your concern?")
    item = _make_inbox_item(
        objection, lead, news, *make_resolve_or_maintain_buttons(objection), quote=objection.response
    )
    due_at = None if objection.poll.ended_at else item.due_at  # The response itself may have come after the deadline.
    item = replace(item, row_button=None, sender_number=objection.responder_number, due_at=due_at)
    if objection.is_comment:
        return item
    poll = objection.poll
    response = Quote(format_text_or_erased_placeholder(objection.response, standalone=True), author=name)
    deadline = None if poll.is_draft or poll.ended_at else Text("{text}.", text=_format_response_deadline(poll))
    lead = Text("Response to your dispute") if objection.is_about_record else Text("Response to your objection")
    item = replace(item, lead=lead, note=response, detail=to_blocks([deadline]))
    if objection.is_dispute:  # Silence would end the record without a decision.
        item = replace(item, policy=replace(item.policy, needs_deadline_reminder=True))
    if not changes:
        return item
    if poll.rules.has_fallback_vote or poll.rules.silence_quorum:  # An edit after the response is news too.
        item = replace(item, version=make_version(item.version, poll.version_number))
    read = make_read_and_answer_button(objection)
    if not versions.fits_in_notification(changes):
        return replace(item, buttons=(read,))
    return replace(item, row_button=read, detail=(*render_changes_since_objection(changes), *item.detail))


def make_read_and_answer_button(objection: Objection) -> Button:
    """Build the button that shows an author their objection, with what has changed since."""
    show = partial(ShowObjection, objection=objection)
    return button_for(Text("Read and answer"), show, objection.group_id, style=ButtonStyle.PRIMARY)


def render_changes_since_objection(changes: Sequence[Passage]) -> tuple[Block, ...]:
    """Show an objector how the text has changed. The result is empty if it has not."""
    if not changes:
        return ()
    return to_blocks([Footnote(Text("Changed since you objected")), versions.format_difference(changes)])


def render_promised_edit_reminder(objection: Objection) -> InboxItem:
    """Render the inbox item that reminds a responder to make the change that they promised."""
    news = Text("{name} has accepted your proposed change.", name=format_objection_author(objection))
    return _make_inbox_item(
        objection,
        Text("Please edit the proposal"),
        news,
        make_edit_poll_button(objection),
        make_details_button(objection.poll),
    )


def render_changed_text_notice(objection: Objection, text_change: TextChange) -> InboxItem:
    """Render the inbox item that shows an author what has changed since they resolved their objection."""
    poll = objection.poll
    latest = text_change.edits[-1]
    difference = versions.format_difference(text_change.passages)
    details = make_details_button(objection.poll)
    if not versions.fits_in_notification(text_change.passages):
        difference = LARGE_CHANGE_NOTICE
        details = versions.make_version_button(poll, poll.version_number)
    lead = Text("You can object again until {closes}", closes=ShortDateTime(poll.closes_at))
    news = (
        Text("The text has changed since you resolved or withdrew your dispute.")
        if objection.is_dispute
        else Text("The text has changed since you resolved or withdrew your objection.")
    )
    again = button_for(Text("Object again"), partial(RaiseObjection, poll=poll), objection.group_id)
    return replace(
        _make_inbox_item(objection, lead, news, again, details),
        note=Quote(difference) if difference else None,
        row_button=None,
        sender_number=latest.actor_number,
        policy=replace(policies.URGENT_NOTICE, privacy=Privacy.PUBLIC),
        version=f"edit {latest.seq}",
    )


def render_edit_prompt(objection: Objection, text_change: TextChange) -> InboxItem:
    """Render the inbox item that asks an author whether an edit resolves an objection that has no response."""
    notice = render_changed_text_notice(objection, text_change)
    resolve, _ = make_resolve_or_maintain_buttons(objection)
    return replace(
        notice,
        buttons=(resolve, *notice.buttons[1:]),
        lead=_format_response_deadline(objection.poll),
        news=Text("The text has been changed. Does this resolve your concern?"),
        policy=replace(policies.OBJECTION, privacy=Privacy.PUBLIC),
    )


def render_attendance_prompt(
    objection: Objection, seq: int, editor: ParticipantNumber | None, *, is_listed: bool
) -> InboxItem:
    """Render the inbox item that asks whether a dispute stands after the entry `seq` has shortened a record's list.

    `is_listed` says whether the record still lists its author. They are reminded, because silence blocks the record.
    """
    resolve, _ = make_resolve_or_maintain_buttons(objection)
    question = (
        Text("Somebody has been taken off the list of those present. Does this resolve your dispute?")
        if is_listed
        else Text("The list of those present has been corrected, and you are not on it. Does your dispute still stand?")
    )
    effect = Text("Unless you mark it as resolved, the record ends without a decision.")
    lead = _format_response_deadline(objection.poll)
    return replace(
        _make_inbox_item(
            objection, lead, join_sentences(question, effect), resolve, make_details_button(objection.poll)
        ),
        row_button=None,
        sender_number=editor,
        policy=replace(policies.OBJECTION, privacy=Privacy.PUBLIC, needs_deadline_reminder=True),
        version=f"edit {seq}",
    )


def render_overruled_notice(objection: Objection) -> InboxItem:
    """Render the inbox item that tells an author that their objection was overruled, and why."""
    news = Text("{name} has overruled your objection.", name=format_participant(objection.ruled_by))
    item = _make_inbox_item(
        objection, Text("Objection overruled"), news, make_details_button(objection.poll), quote=objection.ruling
    )
    return replace(item, policy=replace(item.policy, rank=Rank.NOTICE), sender_number=objection.ruled_by_number)


def render_objection_ended_notice_for_supporter(objection: Objection) -> InboxItem:
    """Render the inbox item that tells a supporter that an objection has ended, so they can raise their own."""
    item = _make_inbox_item(
        objection,
        Text("{name} no longer objects", name=format_objection_author(objection)),
        Text("You had supported their objection."),
        button_for(Text("Object"), partial(RaiseObjection, poll=objection.poll), objection.group_id),
        make_details_button(objection.poll),
        quote=objection.text,
    )
    return replace(item, policy=policies.PRIVATE_OBJECTION, is_optional=True)


# Agendas


def format_unanswered_count(count: int) -> LazyText:
    """Format the number of objections that are awaiting a response."""
    return Plural("{n} objection is awaiting a response.", "{n} objections are awaiting a response.", n=count)
