"""Rendering of the link between a parent group and a subgroup."""

from __future__ import annotations

from datetime import datetime

from bot import blocks
from bot.blocks import Button
from bot.i18n import LazyText, ShortDay, Text, verbatim
from storage.groups.subgroups import ParentLink, ParentLinkStatus


def _and(first: LazyText, second: LazyText | None) -> LazyText:
    return Text("{said} {sentence}", said=first, sentence=second) if second else first


def mandate(link: ParentLink, at: datetime) -> LazyText | None:
    """Return a sentence about the end of the mandate, or None if it has no end date."""
    if link.until is None:
        return None
    day = ShortDay(link.until, link.zone)
    return (
        Text("The mandate ended {day}.", day=day)
        if link.has_ended(at)
        else Text("Mandate until {day}.", day=day)
    )


def stands(
    link: ParentLink,
    at: datetime,
    *,
    with_reason: bool = True,
    part: LazyText | None = None,
    larger: LazyText | None = None,
) -> LazyText:
    """Describe the status and mandate of a link, in the same words for both groups.

    `subgroup` and `parent` replace the groups' plain names, for example by hyperlinks.
    """
    part, larger = part or verbatim(link.part), larger or verbatim(link.larger)
    match ParentLinkStatus(link.state):
        case ParentLinkStatus.PROPOSED:
            return _and(
                Text("{part} asks to become part of {larger}.", part=part, larger=larger), mandate(link, at)
            )
        case ParentLinkStatus.ENDED:
            return Text("{part} is not part of {larger}.", part=part, larger=larger)
        case ParentLinkStatus.AGREED:
            text = _and(Text("{part} is part of {larger}.", part=part, larger=larger), mandate(link, at))
            return _and(
                text, Text("Reason: {reason}", reason=link.reason) if with_reason and link.reason else None
            )


def version(link: ParentLink) -> str:
    """Return a marker of the proposed end date, so that the parent approves only the date that it has read."""
    return f"{link.until:%Y%m%d%H%M}" if link.until else "open"


def buttons(link: ParentLink, group_id: int) -> tuple[Button, ...]:
    """Return the buttons that a coordinator of the group `group_id` gets for a link."""
    is_parent, is_proposed = group_id == link.larger_id, link.state == ParentLinkStatus.PROPOSED
    if link.state == ParentLinkStatus.ENDED:
        return ()
    end_label = Text("End link") if not is_proposed else Text("No") if is_parent else Text("Withdraw")
    end_button = blocks.make_button(end_label, "family end", group_id, other=link.key)
    if not is_parent:
        return (end_button,)
    if is_proposed:
        approve_button = blocks.make_button(
            Text("Agree"), "family accept", group_id, part=link.key, seen=version(link)
        )
        return approve_button, end_button
    return blocks.make_button(Text("Extend mandate"), "family extend", group_id, part=link.key), end_button
