"""How stakeholder groups and members are found by what people type."""

from __future__ import annotations

from collections.abc import Sequence

from bot.errors import CommandError, ErrorCode, FieldError, not_found
from bot.framework.buttons import undo_expired_error
from bot.framework.context import CommandContext
from bot.framework.feature import SuggestionFilter
from bot.framework.params import PersonRef
from bot.framework.undo import UNDO_PERIOD
from bot.i18n import Code, StakeholderName, Text, join_and, verbatim
from bot.i18n.input_words import meanings, read_also, to_english_keywords
from bot.models.interactions import Suggestion, SystemActor
from bot.models.members import OFFERED_STAKEHOLDERS, Group
from bot.ports import WebLinks
from bot.rendering.role_labels import capitalize_first, format_stakeholder
from commands.general.members.commands import STAKEHOLDER, Link
from commands.general.members.rules import fitting
from commands.general.members.views import accounts as account_views
from storage.account import linking
from storage.account.linking import LinkedAccount
from storage.db.normalize import normalize_name
from storage.groups import groups
from storage.groups.groups import StakeholderGroup
from storage.members import memberships, people
from storage.members.memberships import Member
from storage.session import UnitOfWork


def find_stakeholder(ctx: CommandContext[UnitOfWork], typed: str, by_key: bool) -> StakeholderGroup:
    """By name, without case and accents; the beginning is enough where only one begins so. A button
    carries the id."""
    offered = groups.list_open_stakeholders(ctx.tx, ctx.group.id)
    keyed = (each for each in offered if by_key and typed == str(each.id))
    return next(keyed, None) or match(offered, typed)


def match(offered: Sequence[StakeholderGroup], typed: str) -> StakeholderGroup:
    """Raises CommandError where none or several fit."""
    names = [each.folded for each in offered]
    # As one writes names of channels, too: `civil-society`.
    spaced = normalize_name(typed.replace("-", " ").replace("_", " "))
    places = (
        fitting(normalize_name(typed), names) or fitting(spaced, names) or _in_another_language(spaced, names)
    )
    # `as government`, `the government group`
    places = places or [place for place, name in enumerate(names) if f" {name} " in f" {spaced} "]
    if len(places) == 1:
        return offered[places[0]]
    if not offered:
        add = Code("/group set stakeholders:")
        raise not_found(
            Text("This group has no stakeholder groups yet. A coordinator adds them with {set}.", set=add)
        )
    possible = join_and(*(StakeholderName(offered[place].name) for place in places or range(len(offered))))
    if places:
        raise CommandError(Text("“{typed}” can be {names}. Write it in full.", typed=typed, names=possible))
    text = Text("There is no stakeholder group “{typed}”. There are: {names}.", typed=typed, names=possible)
    answers = tuple(
        (format_stakeholder(capitalize_first(each.name)), each.name) for each in offered[:_BUTTONS]
    )
    raise CommandError(text, ErrorCode.NOT_FOUND, (FieldError(STAKEHOLDER, text, answers, edits=True),))


def _in_another_language(typed: str, names: Sequence[str]) -> list[int]:
    """By its name in another language, or by an everyday word. `government` is understood in a group that calls it
    *pouvoirs publics*."""
    read_also(typed)
    for each in OFFERED_STAKEHOLDERS:
        called = meanings(each.source)
        everyday = {normalize_name(each.source), *_EVERYDAY.get(each.source, "").split()}
        if fitting(typed, [*called]) or not everyday.isdisjoint((typed, *to_english_keywords(typed))):
            places = [place for place, name in enumerate(names) if name in called]
            if places:
                return places
    return []


_EVERYDAY = {
    "Government": "governments state ministry",
    "Private sector": "business businesses company companies industry",
    "Civil society": "ngo ngos nonprofit",
    # Where there is no group for academia, it belongs to the technical community.
    "Technical community": "engineer engineers technologists academia",
    "Academia": "academic academics university universities researchers",
}
"""What people say instead, made comparable."""
_BUTTONS = 10
"""Stakeholder groups that have a button, where somebody typed one that there is not."""


def suggest_stakeholders(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> list[Suggestion]:
    offered = groups.list_open_stakeholders(ctx.tx, ctx.group.id) if ctx.group_or_none else ()
    fits = (each for each in offered if normalize_name(typed) in each.folded and suits(each))
    return [Suggestion(each.name, format_stakeholder(each.name)) for each in fits]


def get_email_address(tx: UnitOfWork, web: WebLinks | None, seat: Member) -> str:
    """The e-mail address of a member. Empty: none is known."""
    mailed = (each for each in linking.list_accounts(tx, seat.person_id) if each.is_email)
    return next((web.address_of(tx, account) for account in mailed), "") if web else ""


def get_member(ctx: CommandContext[UnitOfWork], who: PersonRef | None) -> Member:
    """The seat of somebody who was named, or one's own. Raises CommandError where they have none."""
    seat_id = ctx.membership.id if who is None else who.seat_id
    seat = None if seat_id is None else memberships.find_member(ctx.tx, seat_id)
    if seat is None:
        assert who is not None
        raise not_found(
            Text(
                "{name} is not a member of {group}. To see who is: {list}",
                name=who.name,
                group=ctx.group.name,
                list=Code("/member list"),
            )
        )
    return seat


def seat_before(ctx: CommandContext[UnitOfWork], who: PersonRef) -> Member | None:
    """The seat that they have, or had."""
    return None if who.person_id is None else memberships.find_latest(ctx.tx, ctx.group.id, who.person_id)


def find_own_membership(ctx: CommandContext[UnitOfWork]) -> Member | None:
    return None if ctx.person.id is None else memberships.find_latest(ctx.tx, ctx.group.id, ctx.person.id)


def listed_as(ctx: CommandContext[UnitOfWork], seat: Member) -> Member | None:
    """The seat on the list that has the same name, while nobody has come for it."""
    listed = memberships.find_by_number(ctx.tx, seat.group_id, seat.namesake) if seat.namesake else None
    return listed if listed is not None and listed.expected else None


def find_group(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Group:
    return people.get_group(ctx.tx, int(typed))


def find_removed(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Member:
    """Who was removed in the last hour: by number on a button, else by name. A timer names the seat. Raises CommandError."""
    if ctx.request.actor is SystemActor.CLOCK and (seat := memberships.find_member(ctx.tx, int(typed))):
        return seat
    lately = memberships.removed_since(ctx.tx, ctx.group.id, ctx.now - UNDO_PERIOD)
    account = ctx.request.known.mentions.get(typed)
    person = ctx.tx.find_named(None, typed, account)[0].person_id if account else None
    name = normalize_name(typed.removeprefix("@"))
    for seat in reversed(lately):
        is_named = normalize_name(seat.name) == name if person is None else seat.person_id == person
        if (typed == f"#{seat.number}" and is_key) or is_named:
            return seat
    if is_key:
        raise undo_expired_error(Text("An hour has passed."))
    raise not_found(Text("Nobody called {name} was removed in the last hour.", name=typed))


def suggest_removed(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> list[Suggestion]:
    lately = (
        memberships.removed_since(ctx.tx, ctx.group.id, ctx.now - UNDO_PERIOD) if ctx.group_or_none else ()
    )
    named = (seat for seat in lately if normalize_name(typed) in normalize_name(seat.name) and suits(seat))
    return [Suggestion(seat.name, verbatim(seat.name)) for seat in named]


def find_linked(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> LinkedAccount:
    """One of the caller's own linked accounts: by its address, or by a part of it that only one of them has."""
    mine, wanted = _mine(ctx), typed.strip().casefold()
    whole = [
        each
        for each in mine
        if wanted in (account_views.address(each.account).casefold(), str(each.account).casefold())
    ]
    parts = [
        each for each in mine if wanted in (each.account.platform.casefold(), each.account.user.casefold())
    ]
    if len(fitting := whole or parts) == 1:
        return fitting[0]
    raise unknown_account_error(ctx, typed)


def _mine(ctx: CommandContext[UnitOfWork]) -> list[LinkedAccount]:
    return [] if ctx.person.id is None else linking.linked(ctx.tx, ctx.person.id)


def unknown_account_error(ctx: CommandContext[UnitOfWork], typed: str) -> CommandError:
    mine = [each.account for each in _mine(ctx)]
    if not mine:
        link = Code(f"/{Link.path}")
        return not_found(
            Text("No other account is linked with your first one. To link one: {link}", link=link)
        )
    return not_found(
        Text(
            "“{typed}” is none of the accounts that you can take away, or not one alone. These are: {accounts}."
            " Your first one stays.",
            typed=typed,
            accounts=account_views.addresses(mine),
        )
    )


def suggest_linked(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    shown = (account_views.address(each.account) for each in _mine(ctx))
    return [Suggestion(each, verbatim(each)) for each in shown if typed.casefold() in each.casefold()]
