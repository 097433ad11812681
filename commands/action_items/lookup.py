"""How actions and their owners are found by what people type."""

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
"""People who have one action together. Each costs the writer's time, and all votes wait for it."""
_MOST_AS_EVERYBODY = 20
_AND = r"\s+(?:{and}|&)\s+"


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> ActionView:
    """An action of this group. A timer finds those of all groups."""
    if is_key:
        found = action_items.find_anywhere(ctx.tx, typed)
    else:
        found = action_items.by_number(ctx.tx, ctx.group.id, parse_id_number(typed, "a"))
    if found is not None and (ctx.group_or_none is None or found.group_id == ctx.group.id):
        return found
    if (
        not is_key
        and typed[:1] in "qQ"
        and (asked := liaisons.by_number(ctx.tx, ctx.group.id, parse_id_number(typed, "q")))
        and not ctx.is_outside
    ):
        line = Code(f"/request show {asked.short}")
        raise not_found(
            Text("{id} is a request between groups. To see it: {line}", id=asked.short, line=line)
        )
    named = Text("this action") if is_key else Text("“{typed}”", typed=typed)
    raise not_found(
        Text("I cannot find {action} here. To see all: {list}", action=named, list=Code("/action list"))
    )


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    """Open ones first, the next due of them first."""
    if ctx.group_or_none is None:
        return ()
    each_state = (
        action_items.list_action_items(ctx.tx, ctx.group.id, state, 4 * SUGGESTED) for state in Status
    )
    matches = filter_matches(
        chain.from_iterable(each_state), typed, suits, lambda each: f"{each.short} {each.text}"
    )
    return [Suggestion(each.short, views.entry(each)) for each in matches[:SUGGESTED]]


# Who has an action


def find_owners(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Owners:
    """People, parted by commas; a stakeholder group means all its members. Former members are found by a mention.
    Raises CommandError."""
    owners = {seat.number: seat for name in split_list(typed) for seat in _named(ctx, name)}
    if not owners:
        raise invalid_argument("who", Text("Nobody is in this stakeholder group. Name somebody."))
    if len(owners) > _MOST_TOGETHER:
        raise invalid_argument(
            "who", Text("An action has {most} people at most. Name who does it.", most=_MOST_TOGETHER)
        )
    return tuple(owners.values())


def find_owners_or_group(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Owners | Recipient:
    """People come first. Raises CommandError."""
    try:
        return find_owners(ctx, typed, is_key)
    except CommandError as nobody:
        if nobody.why is not ErrorCode.NOT_FOUND or typed.startswith(("@", "#")):
            raise
        try:
            receiver: Recipient = ctx.registry.entities["receiver"].find(ctx, typed, is_key)
        except CommandError as no_group:
            if no_group.why is not ErrorCode.NOT_FOUND:
                raise
            hint = Text("A group without a public page is found only by people who are in it.")
            raise not_found(
                Text("{said} {sentence}", said=nobody.text, sentence=hint)
                if " " in typed and "," not in typed
                else nobody.text
            ) from no_group
        return receiver


def as_typed(who: Owners | Recipient) -> str:
    return who.typed if isinstance(who, Recipient) else ", ".join(f"#{seat.number}" for seat in who)


def suggest_owners_or_group(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    """Groups once somebody has begun to type."""
    others = ctx.registry.entities["receiver"].suggest(ctx, typed, accept_all) if typed else ()
    return [*suggest_owners(ctx, typed, suits), *others][:SUGGESTED]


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
        seat = memberships.find_member(tx, row.seat_id)
    else:
        seat = memberships.find_latest(tx, group.id, row.person_id) if row.person_id else None
    if seat is None:
        known = ctx.request.known.called(row.account) if row.account and not row.person_id else row.name
        raise not_found(Text("{name} is not a member of {group}.", name=known, group=group.name))
    return (seat,)


def _members(ctx: CommandContext[UnitOfWork], name: str) -> Owners:
    if normalize_name(name) in _EVERYBODY:
        raise _whether_everybody(ctx)
    try:
        stakeholder = ctx.registry.entities["stakeholder"].find(ctx, name, False)
    except CommandError as unknown:
        if len(names := compile_localized(_AND).split(name)) > 1:
            return tuple(seat for each in names for seat in _named(ctx, each))
        raise not_found(nobody_called(ctx, name)) from unknown
    return tuple(memberships.speaking_for(ctx.tx, ctx.group.id, stakeholder.id))


def _whether_everybody(ctx: CommandContext[UnitOfWork]) -> CommandError:
    """What everybody has to do, nobody does. So it is asked whether that is meant."""
    if memberships.count_members(ctx.tx, ctx.group.id) > _MOST_AS_EVERYBODY:
        return invalid_argument("who", Text("The group is too large to share one action. Name who does it."))
    members = [seat.number for seat in memberships.list_current(ctx.tx, ctx.group.id) if seat.is_present]
    everybody = Text("All {n} members", n=len(members)), ", ".join(f"#{number}" for number in members)
    return invalid_argument(
        "who",
        Text("Do all {n} members do this together?", n=len(members)),
        everybody,
        (Text("Only me"), "me"),
    )


def suggest_owners(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    """For the last one of a list; what stands before it is kept."""
    if ctx.group_or_none is None:
        return ()
    before, comma, last = typed.rpartition(",")
    kept = f"{before}, " if comma else ""
    names = ["me"] if normalize_name(last) in "me" else []
    names += people.find_like(ctx.tx, ctx.group.id, last.strip(), SUGGESTED)
    suggestions = [Suggestion(kept + name, verbatim(kept + name)) for name in names]
    if not comma:
        suggestions += ctx.registry.entities["stakeholder"].suggest(ctx, typed, accept_all)
    return [each for each in suggestions if len(each.value) <= 100][:SUGGESTED]
