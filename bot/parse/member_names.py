"""Error messages for a name that matches no member or several. Only chat platforms can suggest a mention."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

from bot.framework.context import CommandContext
from bot.i18n import Code, LazyText, Text
from bot.ports import NamedRow
from bot.rendering.phrases import join_commas

_SHOWN: Final = 5


def several_called(ctx: CommandContext[Any], typed: str, found: Sequence[NamedRow]) -> LazyText:
    """Explain that a name matches several people.

    Without mentions, a member is shown the candidates with their participant numbers, because names may be
    identical.
    """
    if ctx.tx.capabilities.get(ctx.request.channel).has_mentions or ctx.membership_or_none is None:
        return Text("Several people are called “{typed}”. Mention the one you mean with @.", typed=typed)
    people = []
    for candidate in found[:_SHOWN]:
        note = join_commas([candidate.name, *filter(None, [candidate.stakeholder])])
        people.append(Text("{name} ({note})", name=Code(f"#{candidate.number}"), note=note))
    return Text(
        "Several people are called “{typed}”. Write the number of the one you mean: {people}",
        typed=typed,
        people=join_commas(people),
    )


def nobody_called(ctx: CommandContext[Any], typed: str, *, adds: bool = False) -> LazyText:
    """Explain that a name matches nobody, and how to refer to the person instead.

    Args:
        ctx: The command context.
        text: The name as it was typed.
        accepts_new_members: Whether the command accepts people who are not members yet.
    """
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
