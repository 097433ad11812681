"""What the link between a larger group and its part looks like, from either end."""

from __future__ import annotations

from datetime import datetime

from bot import blocks
from bot.blocks import Button
from bot.i18n import LazyText, ShortDay, Text, verbatim
from storage.groups.subgroups import ParentLink, ParentLinkStatus


def _and(first: LazyText, second: LazyText | None) -> LazyText:
    return Text("{said} {sentence}", said=first, sentence=second) if second else first


def mandate(link: ParentLink, at: datetime) -> LazyText | None:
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
    """The same sentences for both groups. `part`, `larger`: their names as links."""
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
    """Of a proposal: the larger group agrees to the date that it has read."""
    return f"{link.until:%Y%m%d%H%M}" if link.until else "open"


def buttons(link: ParentLink, group_id: int) -> tuple[Button, ...]:
    """For a coordinator of one of the two."""
    is_larger, is_proposed = group_id == link.larger_id, link.state == ParentLinkStatus.PROPOSED
    if link.state == ParentLinkStatus.ENDED:
        return ()
    end = Text("End link") if not is_proposed else Text("No") if is_larger else Text("Withdraw")
    ends = blocks.make_button(end, "family end", group_id, other=link.key)
    if not is_larger:
        return (ends,)
    if is_proposed:
        agree = blocks.make_button(
            Text("Agree"), "family accept", group_id, part=link.key, seen=version(link)
        )
        return agree, ends
    return blocks.make_button(Text("Extend mandate"), "family extend", group_id, part=link.key), ends
