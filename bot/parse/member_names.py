"""The people whom a typed name means, and the errors for one that matches no member or several."""

from collections.abc import Sequence
from typing import Any, Final

from bot.framework.context import CommandContext
from bot.framework.param_limits import MAX_REFERENCE_LENGTH
from bot.i18n import Code, LazyText, Text, TextArg
from bot.parse.matchers import SELF_KEYWORDS
from bot.ports.store import PersonMatch, Transaction
from bot.rendering.phrases import join_commas
from bot.rendering.truncation import truncate_text

_MAX_CANDIDATES: Final = 5


def means_caller[T: Transaction](ctx: CommandContext[T], text: str) -> bool:
    """Return whether a name is "me" or `@me`.

    Somebody may really be called Me, or Yo. A real mention of them, or their capitalised name, still means them.
    """
    if text.casefold() not in SELF_KEYWORDS or text in ctx.request.platform_info.mentions.accounts:
        return False
    return not (text.istitle() and ctx.group_or_none and ctx.tx.list_matching_people(ctx.group.id, text, None))


def list_named_people[T: Transaction](
    ctx: CommandContext[T], text: str, *, members_only: bool = True
) -> Sequence[PersonMatch]:
    """List the people whom a name, a mention or "me" can mean. `members_only` is as in `list_matching_people`."""
    group_id = ctx.group.id if ctx.group_or_none else None
    mention = ctx.request.platform_info.mentions.accounts.get(text)
    if not means_caller(ctx, text):
        return ctx.tx.list_matching_people(group_id, text, mention, members_only=members_only)
    membership_id = ctx.membership.id if ctx.membership_or_none else None
    return [PersonMatch(ctx.person.name, ctx.account, ctx.person.id, membership_id)]


def format_ambiguous_name(ctx: CommandContext[Any], text: str, candidates: Sequence[PersonMatch]) -> LazyText:
    """Explain that a name matches several people.

    Without mentions, a member is shown the candidates' full names, or their participant numbers if those are the same.
    """
    if ctx.tx.capabilities.get(ctx.request.channel).has_mentions or ctx.membership_or_none is None:
        return Text("More than one person matches “{input}”. Use an @mention to specify who you mean.", input=text)
    are_namesakes = len({candidate.name for candidate in candidates}) < len(candidates)
    people: list[TextArg] = []
    for candidate in candidates[:_MAX_CANDIDATES]:
        name = Code(f"#{candidate.participant_number}") if are_namesakes else candidate.name
        people.append(Text("{name} ({note})", name=name, note=candidate.stakeholder) if candidate.stakeholder else name)
    return Text(
        "More than one person matches “{input}”. Enter the one you mean: {people}",
        input=text,
        people=join_commas(people),
    )


def format_unknown_name(ctx: CommandContext[Any], text: str, *, accepts_new_members: bool = False) -> LazyText:
    """Explain that a name matches nobody, and how to refer to the person instead.

    Args:
        text: The name as it was typed.
        accepts_new_members: Whether the command accepts people who are not members yet.
    """
    text = truncate_text(text, MAX_REFERENCE_LENGTH)  # One entry may fill a whole list.
    if not ctx.tx.capabilities.get(ctx.request.channel).has_mentions:
        return Text("No one called “{input}” was found. Enter the name as it appears in the member list.", input=text)
    if accepts_new_members:
        return Text(
            "No one called “{input}” was found. Use an @mention to add one person. To add several people"
            " at once, use {list}",
            input=text,
            list=Code("/member import"),
        )
    return Text(
        "No one called “{input}” was found. Use an @mention, or check the name with {list}.",
        input=text,
        list=Code("/member list"),
    )
