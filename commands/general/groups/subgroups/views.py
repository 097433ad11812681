"""What the link between a larger group and its part looks like, from either end."""

from __future__ import annotations

from datetime import datetime

from bot import blocks
from bot.blocks import Button
from bot.i18n import Day, Text, Words, verbatim
from storage.groups.subgroups import Link, LinkState


def _and(first: Words, second: Words | None) -> Words:
    return Text("{said} {sentence}", said=first, sentence=second) if second else first


def mandate(link: Link, at: datetime) -> Words | None:
    if link.until is None:
        return None
    day = Day(link.until, link.zone)
    return (
        Text("The mandate ended {day}.", day=day)
        if link.has_ended(at)
        else Text("Mandate until {day}.", day=day)
    )


def stands(
    link: Link,
    at: datetime,
    *,
    with_reason: bool = True,
    part: Words | None = None,
    larger: Words | None = None,
) -> Words:
    """The same sentences for both groups. `part`, `larger`: their names as links."""
    part, larger = part or verbatim(link.part), larger or verbatim(link.larger)
    match LinkState(link.state):
        case LinkState.PROPOSED:
            return _and(
                Text("{part} asks to become part of {larger}.", part=part, larger=larger), mandate(link, at)
            )
        case LinkState.ENDED:
            return Text("{part} is not part of {larger}.", part=part, larger=larger)
        case LinkState.AGREED:
            text = _and(Text("{part} is part of {larger}.", part=part, larger=larger), mandate(link, at))
            return _and(
                text, Text("Reason: {reason}", reason=link.reason) if with_reason and link.reason else None
            )


def version(link: Link) -> str:
    """Of a proposal: the larger group agrees to the date that it has read."""
    return f"{link.until:%Y%m%d%H%M}" if link.until else "open"


def buttons(link: Link, group_id: int) -> tuple[Button, ...]:
    """For a coordinator of one of the two."""
    is_larger, is_proposed = group_id == link.larger_id, link.state == LinkState.PROPOSED
    if link.state == LinkState.ENDED:
        return ()
    end = Text("End link") if not is_proposed else Text("No") if is_larger else Text("Withdraw")
    ends = blocks.button(end, "family end", group_id, other=link.key)
    if not is_larger:
        return (ends,)
    if is_proposed:
        agree = blocks.button(Text("Agree"), "family accept", group_id, part=link.key, seen=version(link))
        return agree, ends
    return blocks.button(Text("Extend mandate"), "family extend", group_id, part=link.key), ends
