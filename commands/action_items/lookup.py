"""Finding and suggesting action items and their assignees."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import chain

from bot.errors import CommandError, ErrorCode, invalid_argument, not_found
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter, accept_all
from bot.i18n import Code, Text, verbatim
from bot.i18n.input_words import compile_localized, keyword_set
from bot.models.arguments import split_list
from bot.models.interactions import Suggestion
from bot.parse.member_names import nobody_called, several_called
from bot.parse.tokenizer import parse_id_number
from commands.action_items import views
from commands.action_items.commands import Owners
from storage import action_items, liaisons
from storage.action_items import ActionView, Status
from storage.db.normalize import filter_matches, normalize_name
from storage.liaisons import Recipient
from storage.members import memberships, people
from storage.session import UnitOfWork

SUGGESTED = 25
_ME = keyword_set("me myself mine")
_EVERYBODY = keyword_set("everybody everyone all us @everyone @here @channel")
_MOST_TOGETHER = 200
"""The limit on assignees of one item. Each lengthens a write transaction that votes have to wait for."""
_MOST_AS_EVERYBODY = 20
"""The size of the largest group in which an item can be assigned to "everyone"."""
_AND = r"\s+(?:{and}|&)\s+"


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> ActionView:
    """Return the action item that a short id such as "A-1", or the key of a button or job, refers to.

    Raises:
        CommandError: It does not exist in the caller's group. Jobs find the items of all groups.
    """
    if is_key:
        item = action_items.find_anywhere(ctx.tx, typed)
    else:
        item = action_items.by_number(ctx.tx, ctx.group.id, parse_id_number(typed, "a"))
    if item is not None and (ctx.group_or_none is None or item.group_id == ctx.group.id):
        return item
    if (
        not is_key
        and typed[:1] in "qQ"
        and (request := liaisons.by_number(ctx.tx, ctx.group.id, parse_id_number(typed, "q")))
        and not ctx.is_outside
    ):
        command = Code(f"/request show {request.short}")
        raise not_found(
            Text("{id} is a request between groups. To see it: {line}", id=request.short, line=command)
        )
    reference = Text("this action") if is_key else Text("“{typed}”", typed=typed)
    raise not_found(
        Text("I cannot find {action} here. To see all: {list}", action=reference, list=Code("/action list"))
    )


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the action items whose id or text matches the input: open ones first, by due date."""
    if ctx.group_or_none is None:
        return ()
    by_status = (
        action_items.list_action_items(ctx.tx, ctx.group.id, state, 4 * SUGGESTED) for state in Status
    )
    matches = filter_matches(
        chain.from_iterable(by_status), typed, suits, lambda item: f"{item.short} {item.text}"
    )
    return [Suggestion(item.short, views.entry(item)) for item in matches[:SUGGESTED]]


# Assignees


def find_owners(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Owners:
    """Resolve a comma-separated list of names to members.

    A stakeholder group stands for all its members. Former members are found only by a mention.

    Raises:
        CommandError: A name is unknown or ambiguous, or the list has no members or too many.
    """
    assignees = {member.number: member for name in split_list(typed) for member in _named(ctx, name)}
    if not assignees:
        raise invalid_argument("who", Text("Nobody is in this stakeholder group. Name somebody."))
    if len(assignees) > _MOST_TOGETHER:
        raise invalid_argument(
            "who", Text("An action has {most} people at most. Name who does it.", most=_MOST_TOGETHER)
        )
    return tuple(assignees.values())


def find_owners_or_group(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Owners | Recipient:
    """Resolve the input to members or, if no member matches, to another group.

    Raises:
        CommandError: It matches neither, or is ambiguous.
    """
    try:
        return find_owners(ctx, typed, is_key)
    except CommandError as nobody:
        if nobody.why is not ErrorCode.NOT_FOUND or typed.startswith(("@", "#")):
            raise
        try:
            recipient: Recipient = ctx.registry.entities["receiver"].find(ctx, typed, is_key)
        except CommandError as no_group:
            if no_group.why is not ErrorCode.NOT_FOUND:
                raise
            hint = Text("A group without a public page is found only by people who are in it.")
            raise not_found(
                Text("{said} {sentence}", said=nobody.text, sentence=hint)
                if " " in typed and "," not in typed
                else nobody.text
            ) from no_group
        return recipient


def as_typed(who: Owners | Recipient) -> str:
    """Format assignees or a group as they would be typed in a command, such as "#3, #7"."""
    return who.typed if isinstance(who, Recipient) else ", ".join(f"#{member.number}" for member in who)


def suggest_owners_or_group(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    """Suggest assignees and, once the input is not empty, other groups."""
    other_groups = ctx.registry.entities["receiver"].suggest(ctx, typed, accept_all) if typed else ()
    return [*suggest_owners(ctx, typed, suits), *other_groups][:SUGGESTED]


def _named(ctx: CommandContext[UnitOfWork], name: str) -> Owners:
    tx, group = ctx.tx, ctx.group
    if normalize_name(name) in _ME and ctx.membership_or_none is not None:
        rows = ctx.tx.find_named(group.id, f"#{ctx.membership.number}", None)
    else:
        mention = ctx.request.known.mentions.get(name)
        rows = ctx.tx.find_named(group.id, name, mention, member=True)
    if len(rows) > 1:
        raise invalid_argument("who", several_called(ctx, name, rows))
    if not rows:
        return _members(ctx, name)
    (row,) = rows
    if row.seat_id is not None:
        member = memberships.find_member(tx, row.seat_id)
    else:
        member = memberships.find_latest(tx, group.id, row.person_id) if row.person_id else None
    if member is None:
        display_name = (
            ctx.request.known.called(row.account) if row.account and not row.person_id else row.name
        )
        raise not_found(Text("{name} is not a member of {group}.", name=display_name, group=group.name))
    return (member,)


def _members(ctx: CommandContext[UnitOfWork], name: str) -> Owners:
    """Resolve a name that is not one member's: a stakeholder group, "everyone", or "Ana and Ben"."""
    if normalize_name(name) in _EVERYBODY:
        raise _whether_everybody(ctx)
    try:
        stakeholder = ctx.registry.entities["stakeholder"].find(ctx, name, False)
    except CommandError as unknown:
        if len(names := compile_localized(_AND).split(name)) > 1:
            return tuple(member for part in names for member in _named(ctx, part))
        raise not_found(nobody_called(ctx, name)) from unknown
    return tuple(memberships.speaking_for(ctx.tx, ctx.group.id, stakeholder.id))


def _whether_everybody(ctx: CommandContext[UnitOfWork]) -> CommandError:
    """Build the error that asks whether all members are really meant, since such items tend to be neglected."""
    if memberships.count_members(ctx.tx, ctx.group.id) > _MOST_AS_EVERYBODY:
        return invalid_argument("who", Text("The group is too large to share one action. Name who does it."))
    members = [
        member.number for member in memberships.list_current(ctx.tx, ctx.group.id) if member.is_present
    ]
    everyone_choice = Text("All {n} members", n=len(members)), ", ".join(f"#{number}" for number in members)
    return invalid_argument(
        "who",
        Text("Do all {n} members do this together?", n=len(members)),
        everyone_choice,
        (Text("Only me"), "me"),
    )


def suggest_owners(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    """Suggest completions for the last name in a comma-separated list, keeping the earlier names."""
    if ctx.group_or_none is None:
        return ()
    before, comma, last = typed.rpartition(",")
    prefix = f"{before}, " if comma else ""
    names = ["me"] if normalize_name(last) in "me" else []
    names += people.find_like(ctx.tx, ctx.group.id, last.strip(), SUGGESTED)
    suggestions = [Suggestion(prefix + name, verbatim(prefix + name)) for name in names]
    if not comma:
        suggestions += ctx.registry.entities["stakeholder"].suggest(ctx, typed, accept_all)
    return [suggestion for suggestion in suggestions if len(suggestion.value) <= 100][:SUGGESTED]
