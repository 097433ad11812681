"""Rendering of the link between a parent group and a subgroup."""

from collections.abc import Iterable
from datetime import datetime
from functools import partial

from bot.blocks import Button, ButtonRow, StatusLine, Tone
from bot.contracts.interactions import Reply
from bot.framework.calls import button_for
from bot.i18n import LazyText, ShortDay, Text, verbatim_text
from bot.rendering.phrases import join_sentences
from commands.optional.subgroups.commands import ApplyToParentGroup, ApproveSubgroup, EndSubgroupLink, ExtendMandate
from storage.optional.subgroups import ParentLink, ParentLinkStatus


def _format_mandate(link: ParentLink, now: datetime) -> LazyText | None:
    """Return a sentence about the end of the mandate, or None if it has no end date."""
    if link.ends_at is None:
        return None
    day = ShortDay(link.ends_at, link.parent.timezone)
    return (
        Text("The mandate ended on {day}.", day=day)
        if link.has_ended(now)
        else Text("The mandate runs until {day}.", day=day)
    )


def format_link_status(link: ParentLink, now: datetime, *, with_reason: bool = True) -> LazyText:
    """Describe the status and mandate of a link, in the same words for both groups."""
    subgroup = verbatim_text(link.subgroup.name)
    parent = verbatim_text(link.parent.name)
    match ParentLinkStatus(link.state):
        case ParentLinkStatus.PROPOSED:
            return join_sentences(
                Text("{subgroup} has applied to become a subgroup of {parent}.", subgroup=subgroup, parent=parent),
                _format_mandate(link, now),
            )
        case ParentLinkStatus.ENDED:
            return Text("{subgroup} is not a subgroup of {parent}.", subgroup=subgroup, parent=parent)
        case ParentLinkStatus.AGREED:
            text = join_sentences(
                Text("{subgroup} is a subgroup of {parent}.", subgroup=subgroup, parent=parent),
                _format_mandate(link, now),
            )
            return join_sentences(
                text, Text("Reason: {reason}", reason=link.reason) if with_reason and link.reason else None
            )


def make_proposed_end_date_token(link: ParentLink) -> str:
    """Return a marker of the proposed end date, so that the parent approves only the date that it has read."""
    return f"{link.ends_at:%Y%m%d%H%M}" if link.ends_at else "open"


def make_link_buttons(link: ParentLink, group_id: int) -> tuple[Button, ...]:
    """Return the buttons that a coordinator of the group `group_id` gets for a link."""
    is_parent = group_id == link.parent_id
    is_proposed = link.state == ParentLinkStatus.PROPOSED
    if link.state == ParentLinkStatus.ENDED:
        return ()
    if not is_proposed:
        end_label = Text("Unlink groups")
    elif is_parent:
        end_label = Text("Decline")
    else:
        end_label = Text("Withdraw")
    end_button = button_for(end_label, partial(EndSubgroupLink, other=link), group_id)
    if not is_parent:
        return (end_button,)
    if is_proposed:
        approve_button = button_for(
            Text("Approve"),
            partial(ApproveSubgroup, subgroup=link, version=make_proposed_end_date_token(link)),
            group_id,
        )
        return approve_button, end_button
    return button_for(Text("Extend mandate"), partial(ExtendMandate, subgroup=link), group_id), end_button


def make_application_buttons(links: Iterable[ParentLink], group_id: int) -> tuple[Button, ...]:
    """Return the button that applies to a parent group, unless the group `group_id` has or has asked one."""
    if any(link.group_id == group_id for link in links):
        return ()
    return (button_for(Text("Become a subgroup"), ApplyToParentGroup, group_id),)


def render_application(link: ParentLink, *, can_approve: bool) -> Reply:
    """Render the confirmation of an application. `can_approve` says whether the applicant coordinates the parent."""
    approve = make_link_buttons(link, link.parent_id)[:1] if can_approve else ()
    buttons = (*approve, *make_link_buttons(link, link.group_id))
    sent = Text("Application sent to {parent}.", parent=link.parent.name)
    notice = Text("Once it is approved, its other subgroups can see your group’s name and send you liaison requests.")
    return Reply.from_parts(sent, StatusLine(None, notice, Tone.WARNING), ButtonRow(buttons))
