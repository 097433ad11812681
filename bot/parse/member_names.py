"""Error messages for a name that matches no member or several. Only chat platforms can suggest a mention."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

from bot.framework.context import CommandContext
from bot.i18n import Code, LazyText, Text
from bot.ports import PersonMatch
from bot.rendering.phrases import join_commas

_MAX_CANDIDATES: Final = 5


def format_ambiguous_name(ctx: CommandContext[Any], text: str, candidates: Sequence[PersonMatch]) -> LazyText:
    """Explain that a name matches several people.

    Without mentions, a member is shown the candidates with their participant numbers, because names may be
    identical.
    """
    if ctx.tx.capabilities.get(ctx.request.channel).has_mentions or ctx.membership_or_none is None:
        return Text("Several people are called “{typed}”. Mention the one you mean with @.", typed=text)
    people = []
    for candidate in candidates[:_MAX_CANDIDATES]:
        note = join_commas([candidate.name, *filter(None, [candidate.stakeholder])])
        people.append(Text("{name} ({note})", name=Code(f"#{candidate.participant_number}"), note=note))
    return Text(
        "Several people are called “{typed}”. Write the number of the one you mean: {people}",
        typed=text,
        people=join_commas(people),
    )


def format_unknown_name(
    ctx: CommandContext[Any], text: str, *, accepts_new_members: bool = False
) -> LazyText:
    """Explain that a name matches nobody, and how to refer to the person instead.

    Args:
        ctx: The command context.
        text: The name as it was typed.
        accepts_new_members: Whether the command accepts people who are not members yet.
    """
    if not ctx.tx.capabilities.get(ctx.request.channel).has_mentions:
        return Text(
            "I know nobody called “{typed}” here. Write the name as it stands under Members.", typed=text
        )
    if accepts_new_members:
        return Text(
            "I know nobody called “{typed}” here. Mention one person with @. To add many at once: {list}",
            typed=text,
            list=Code("/member import"),
        )
    return Text(
        "I know nobody called “{typed}” here. Mention them with @, or see {list}.",
        typed=text,
        list=Code("/member list"),
    )
