"""What people read where a name that they typed means nobody, or several members. Only a chat has mentions."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

from bot.framework.context import CommandContext
from bot.i18n import Code, LazyText, Text
from bot.ports import NamedRow
from bot.rendering.phrases import join_commas

_SHOWN: Final = 5


def several_called(ctx: CommandContext[Any], typed: str, found: Sequence[NamedRow]) -> LazyText:
    """Members read whom they can mean. Two may have the same name, so each has a number."""
    if ctx.tx.capabilities.get(ctx.request.channel).has_mentions or ctx.membership_or_none is None:
        return Text("Several people are called “{typed}”. Mention the one you mean with @.", typed=typed)
    people = []
    for each in found[:_SHOWN]:
        note = join_commas([each.name, *filter(None, [each.stakeholder])])
        people.append(Text("{name} ({note})", name=Code(f"#{each.number}"), note=note))
    return Text(
        "Several people are called “{typed}”. Write the number of the one you mean: {people}",
        typed=typed,
        people=join_commas(people),
    )


def nobody_called(ctx: CommandContext[Any], typed: str, *, adds: bool = False) -> LazyText:
    """`adds`: the command takes people who are no members yet."""
    if not ctx.tx.capabilities.get(ctx.request.channel).has_mentions:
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
