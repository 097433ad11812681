"""Finding and suggesting members, stakeholder groups and linked accounts."""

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
    """Return the open stakeholder group that a button's id or a typed name refers to.

    Raises:
        CommandError: No stakeholder group matches, or several do.
    """
    stakeholders = groups.list_open_stakeholders(ctx.tx, ctx.group.id)
    by_id = (stakeholder for stakeholder in stakeholders if by_key and typed == str(stakeholder.id))
    return next(by_id, None) or match(stakeholders, typed)


def match(offered: Sequence[StakeholderGroup], typed: str) -> StakeholderGroup:
    """Return the stakeholder group that a name refers to, ignoring case and accents.

    A unique prefix, a translation, an everyday synonym or a phrase that contains the name is enough.

    Raises:
        CommandError: No stakeholder group matches, or several do.
    """
    names = [stakeholder.folded for stakeholder in offered]
    # Accept the spelling of channel names too, such as `civil-society`.
    spaced = normalize_name(typed.replace("-", " ").replace("_", " "))
    indexes = (
        fitting(normalize_name(typed), names) or fitting(spaced, names) or _in_another_language(spaced, names)
    )
    # Accept a phrase that contains the name, such as `as government` or `the government group`.
    indexes = indexes or [index for index, name in enumerate(names) if f" {name} " in f" {spaced} "]
    if len(indexes) == 1:
        return offered[indexes[0]]
    if not offered:
        add_command = Code("/group set stakeholders:")
        raise not_found(
            Text(
                "This group has no stakeholder groups yet. A coordinator adds them with {set}.",
                set=add_command,
            )
        )
    candidates = join_and(*(StakeholderName(offered[index].name) for index in indexes or range(len(offered))))
    if indexes:
        raise CommandError(Text("“{typed}” can be {names}. Write it in full.", typed=typed, names=candidates))
    text = Text("There is no stakeholder group “{typed}”. There are: {names}.", typed=typed, names=candidates)
    choices = tuple(
        (format_stakeholder(capitalize_first(stakeholder.name)), stakeholder.name)
        for stakeholder in offered[:_BUTTONS]
    )
    raise CommandError(text, ErrorCode.NOT_FOUND, (FieldError(STAKEHOLDER, text, choices, edits=True),))


def _in_another_language(typed: str, names: Sequence[str]) -> list[int]:
    """Return the indexes of the names that the text is a translation or an everyday synonym of.

    For example, `government` is understood in a group that calls it *pouvoirs publics*.
    """
    read_also(typed)
    for standard_name in OFFERED_STAKEHOLDERS:
        translations = meanings(standard_name.source)
        synonyms = {normalize_name(standard_name.source), *_EVERYDAY.get(standard_name.source, "").split()}
        if fitting(typed, [*translations]) or not synonyms.isdisjoint((typed, *to_english_keywords(typed))):
            indexes = [index for index, name in enumerate(names) if name in translations]
            if indexes:
                return indexes
    return []


_EVERYDAY = {
    "Government": "governments state ministry",
    "Private sector": "business businesses company companies industry",
    "Civil society": "ngo ngos nonprofit",
    # Where there is no group for academia, it belongs to the technical community.
    "Technical community": "engineer engineers technologists academia",
    "Academia": "academic academics university universities researchers",
}
"""Normalised everyday words for each standard stakeholder group."""
_BUTTONS = 10
"""The number of stakeholder groups that are offered as buttons after an unknown name."""


def suggest_stakeholders(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> list[Suggestion]:
    """Suggest the open stakeholder groups whose names contain the text."""
    stakeholders = groups.list_open_stakeholders(ctx.tx, ctx.group.id) if ctx.group_or_none else ()
    matches = (
        stakeholder
        for stakeholder in stakeholders
        if normalize_name(typed) in stakeholder.folded and suits(stakeholder)
    )
    return [Suggestion(stakeholder.name, format_stakeholder(stakeholder.name)) for stakeholder in matches]


def get_email_address(tx: UnitOfWork, web: WebLinks | None, seat: Member) -> str:
    """Return a member's email address, or "" if none is known."""
    email_accounts = (account for account in linking.list_accounts(tx, seat.person_id) if account.is_email)
    return next((web.address_of(tx, account) for account in email_accounts), "") if web else ""


def get_member(ctx: CommandContext[UnitOfWork], who: PersonRef | None) -> Member:
    """Return the membership of the named person, or the caller's own if `person` is None.

    Raises:
        CommandError: The person is not a member of the group.
    """
    membership_id = ctx.membership.id if who is None else who.seat_id
    member = None if membership_id is None else memberships.find_member(ctx.tx, membership_id)
    if member is None:
        assert who is not None
        raise not_found(
            Text(
                "{name} is not a member of {group}. To see who is: {list}",
                name=who.name,
                group=ctx.group.name,
                list=Code("/member list"),
            )
        )
    return member


def seat_before(ctx: CommandContext[UnitOfWork], who: PersonRef) -> Member | None:
    """Return a person's current or most recent membership in the group, or None if they never had one."""
    return None if who.person_id is None else memberships.find_latest(ctx.tx, ctx.group.id, who.person_id)


def find_own_membership(ctx: CommandContext[UnitOfWork]) -> Member | None:
    """Return the caller's current or most recent membership in the group, or None if they never had one."""
    return None if ctx.person.id is None else memberships.find_latest(ctx.tx, ctx.group.id, ctx.person.id)


def listed_as(ctx: CommandContext[UnitOfWork], seat: Member) -> Member | None:
    """Return the unclaimed membership that was listed or invited under this member's name, if any."""
    listed = memberships.find_by_number(ctx.tx, seat.group_id, seat.namesake) if seat.namesake else None
    return listed if listed is not None and listed.expected else None


def find_group(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Group:
    """Return the group whose id is the subject of an invitation job."""
    return people.get_group(ctx.tx, int(typed))


def find_removed(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Member:
    """Return a member who was removed in the last hour, by name, mention or a button's participant number.

    A job gives the membership's id instead, and is not bound by the hour.

    Raises:
        CommandError: There is no such member, or the time to undo the removal has passed.
    """
    if ctx.request.actor is SystemActor.CLOCK and (member := memberships.find_member(ctx.tx, int(typed))):
        return member
    recently_removed = memberships.removed_since(ctx.tx, ctx.group.id, ctx.now - UNDO_PERIOD)
    account = ctx.request.known.mentions.get(typed)
    person_id = ctx.tx.find_named(None, typed, account)[0].person_id if account else None
    name = normalize_name(typed.removeprefix("@"))
    for member in reversed(recently_removed):
        is_named = normalize_name(member.name) == name if person_id is None else member.person_id == person_id
        if (typed == f"#{member.number}" and is_key) or is_named:
            return member
    if is_key:
        raise undo_expired_error(Text("An hour has passed."))
    raise not_found(Text("Nobody called {name} was removed in the last hour.", name=typed))


def suggest_removed(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> list[Suggestion]:
    """Suggest the members who were removed in the last hour and whose names contain the text."""
    recently_removed = (
        memberships.removed_since(ctx.tx, ctx.group.id, ctx.now - UNDO_PERIOD) if ctx.group_or_none else ()
    )
    matches = (
        member
        for member in recently_removed
        if normalize_name(typed) in normalize_name(member.name) and suits(member)
    )
    return [Suggestion(member.name, verbatim(member.name)) for member in matches]


def find_linked(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> LinkedAccount:
    """Return one of the caller's linked accounts by its address, or by a platform or user id that is unique.

    Raises:
        CommandError: No linked account matches, or several do.
    """
    own_accounts, wanted = _mine(ctx), typed.strip().casefold()
    exact_matches = [
        linked
        for linked in own_accounts
        if wanted in (account_views.address(linked.account).casefold(), str(linked.account).casefold())
    ]
    partial_matches = [
        linked
        for linked in own_accounts
        if wanted in (linked.account.platform.casefold(), linked.account.user.casefold())
    ]
    if len(matches := exact_matches or partial_matches) == 1:
        return matches[0]
    raise unknown_account_error(ctx, typed)


def _mine(ctx: CommandContext[UnitOfWork]) -> list[LinkedAccount]:
    return [] if ctx.person.id is None else linking.linked(ctx.tx, ctx.person.id)


def unknown_account_error(ctx: CommandContext[UnitOfWork], typed: str) -> CommandError:
    """Make the error for text that does not identify a linked account. It lists those that can be unlinked."""
    own_accounts = [linked.account for linked in _mine(ctx)]
    if not own_accounts:
        link = Code(f"/{Link.path}")
        return not_found(
            Text("No other account is linked with your first one. To link one: {link}", link=link)
        )
    return not_found(
        Text(
            "“{typed}” is none of the accounts that you can take away, or not one alone. These are: {accounts}."
            " Your first one stays.",
            typed=typed,
            accounts=account_views.addresses(own_accounts),
        )
    )


def suggest_linked(
    ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter
) -> Sequence[Suggestion]:
    """Suggest the caller's linked accounts whose addresses contain the text."""
    labels = (account_views.address(linked.account) for linked in _mine(ctx))
    return [Suggestion(label, verbatim(label)) for label in labels if typed.casefold() in label.casefold()]
