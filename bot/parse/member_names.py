"""What people read where a name that they typed means nobody, or several members. Only a chat has mentions."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

from bot.framework.feature import Call
from bot.i18n import Code, Text, Words
from bot.models.notifications import MAILED
from bot.ports import NamedRow
from bot.rendering.phrases import with_commas

_SHOWN: Final = 5


def several_called(call: Call[Any], typed: str, found: Sequence[NamedRow]) -> Words:
    """Members read whom they can mean. Two may have the same name, so each has a number."""
    if call.request.where.platform != MAILED or call.seat_or_none is None:
        return Text("Several people are called “{typed}”. Mention the one you mean with @.", typed=typed)
    people = []
    for each in found[:_SHOWN]:
        note = with_commas([each.name, *filter(None, [each.stakeholder])])
        people.append(Text("{name} ({note})", name=Code(f"#{each.number}"), note=note))
    return Text(
        "Several people are called “{typed}”. Write the number of the one you mean: {people}",
        typed=typed,
        people=with_commas(people),
    )


def nobody_called(call: Call[Any], typed: str, *, adds: bool = False) -> Words:
    """`adds`: the command takes people who are no members yet."""
    if call.request.where.platform == MAILED:
        return Text(
            "I know nobody called “{typed}” here. Write the name as it stands under Members.", typed=typed
        )
    if adds:
        return Text(
            "I know nobody called “{typed}” here. Mention one person with @. To add many at once: {list}",
            typed=typed,
            list=Code("/member import"),
        )
    return Text(
        "I know nobody called “{typed}” here. Mention them with @, or see {list}.",
        typed=typed,
        list=Code("/member list"),
    )
