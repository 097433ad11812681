"""Finding and suggesting members, stakeholder groups and linked accounts."""

from collections.abc import Iterable, Sequence
from datetime import datetime

from bot.blocks import Block
from bot.contracts.form_fields import Suggestion
from bot.contracts.interactions import SystemActor
from bot.contracts.platform_info import PlatformUserGroup, UserGroupLookupFailure
from bot.domain.delivery_log import DeliveryReason
from bot.domain.members import SELECTABLE_STAKEHOLDER_NAMES, Role
from bot.errors import CommandError, ErrorCode, FieldError, invalid_argument_error, not_found_error
from bot.framework import hooks
from bot.framework.feature import SuggestionFilter
from bot.framework.hooks import ProfileField
from bot.framework.params import PersonRef
from bot.framework.undo import UNDO_PERIOD, UNDO_PERIOD_PASSED
from bot.i18n import Code, LazyText, StakeholderName, Text, join_and, verbatim_text
from bot.i18n.catalog import list_languages, translate_text
from bot.i18n.input_words import extend_input_languages, get_folded_translations, to_english_keywords
from bot.i18n.languages import fold_case_and_accents
from bot.ids import MembershipId, ParticipantNumber, PersonId
from bot.normalize import normalize_name
from bot.ports.web import WebServices
from bot.rendering.phrases import join_sentences
from bot.rendering.role_labels import capitalize_first, format_stakeholder
from bot.rendering.user_groups import explain_lookup_failure
from commands.common.context import Context
from commands.community.members import domain
from commands.community.members.commands import STAKEHOLDER_ENTITY, LinkAccount, RemoveMembers
from commands.community.members.views import linked_accounts as linked_account_views
from commands.community.members.views import reach as reach_views
from commands.community.members.views.reach import ReachRow
from storage.account import erased_accounts, linking
from storage.account.linking import LinkedAccount
from storage.account.reach import get_member_reach
from storage.groups import groups
from storage.groups.tables import StakeholderGroup
from storage.members import memberships, people
from storage.members.memberships import Member
from storage.rotation import turns
from storage.rotation.turns import AssigneeStatus
from storage.session import UnitOfWork


def get_member(ctx: Context, person: PersonRef | None) -> Member:
    """Return the membership of the named person, or the caller's own if `person` is None.

    Raises:
        CommandError: The person is not a member of the group.
    """
    membership_id = ctx.membership.id if person is None else person.membership_id
    member = None if membership_id is None else memberships.find_member(ctx.tx, membership_id)
    if member is None:
        assert person is not None
        raise not_found_error(
            Text(
                "{name} is not a member of {group}. To view the members, use {list}",
                name=person.name,
                group=ctx.group.name,
                list=Code("/member list"),
            )
        )
    return member


def reload_member(ctx: Context, member: Member) -> Member:
    """Return a membership with the changes that the command has made to it."""
    return memberships.find_member(ctx.tx, member.id) or member


def find_latest_membership(ctx: Context, person: PersonRef) -> Member | None:
    """Return a person's current or most recent membership in the group, or None if they never had one."""
    return (
        None if person.person_id is None else memberships.find_latest_for_person(ctx.tx, ctx.group.id, person.person_id)
    )


def find_own_membership(ctx: Context) -> Member | None:
    """Return the caller's current or most recent membership in the group, or None if they never had one."""
    return None if ctx.person.id is None else memberships.find_latest_for_person(ctx.tx, ctx.group.id, ctx.person.id)


def list_members_by_id(ctx: Context, membership_ids: Sequence[MembershipId]) -> list[Member]:
    """Return the memberships with these ids, including those that have ended."""
    found = (memberships.find_member(ctx.tx, membership_id) for membership_id in membership_ids)
    return [member for member in found if member is not None]


def list_other_coordinators(ctx: Context, member: Member) -> list[Member]:
    """Return the coordinators who can review a member's request."""
    return [other for other in memberships.list_coordinators(ctx.tx, ctx.group.id) if other.id != member.id]


def find_unclaimed_membership_with_same_name(ctx: Context, member: Member) -> Member | None:
    """Return the unclaimed membership that was listed or invited under this member's name, if any."""
    listed = (
        memberships.find_by_number(ctx.tx, member.group_id, member.namesake_number) if member.namesake_number else None
    )
    return listed if listed is not None and listed.is_yet_to_join else None


def find_invited_namesake(ctx: Context, member: Member) -> Member | None:
    """Return the membership that was invited by email under the name of a caller who uses a chat, if any."""
    listed = find_unclaimed_membership_with_same_name(ctx, member) if not ctx.account.is_email_account else None
    return listed if listed is not None and listed.invitation_status else None


def resolve_user_group_members(ctx: Context, user_group: PlatformUserGroup, left_out: list[str]) -> list[PersonRef]:
    """Return the people in a user group, under their stored names or else their names on the platform.

    The names of bots and of people who erased their data are appended to `left_out` instead.

    Raises:
        CommandError: The platform did not say who is in the user group.
    """
    if failure := explain_lookup_failure(user_group):
        code = (
            ErrorCode.NOT_FOUND if user_group.lookup_failure is UserGroupLookupFailure.DELETED else ErrorCode.CONFLICT
        )
        raise CommandError(failure, code)
    left_out += user_group.bot_and_deactivated_names
    persons = []
    erased = erased_accounts.filter_erased_accounts(ctx.tx, user_group.accounts, ctx.group.id)
    for account, name in user_group.accounts.items():
        person_id = people.find_person_id(ctx.tx, account)
        known_name = "" if person_id is None else people.get_name_in_group(ctx.tx, ctx.group.id, person_id)
        person = PersonRef(known_name or name, account, person_id)
        if account in erased and find_latest_membership(ctx, person) is None:
            left_out.append(name)
        else:
            persons.append(person)
    return persons


def resolve_members_to_remove(ctx: Context, command: RemoveMembers) -> list[Member]:
    """Return the named members, or those people in a named user group who are members.

    Raises:
        CommandError: A named person is the caller or not a member, or the user group contains no member.
    """
    if isinstance(command.who, PlatformUserGroup):
        named = resolve_user_group_members(ctx, command.who, [])
        latest = [
            memberships.find_latest_for_person(ctx.tx, ctx.group.id, person.person_id)
            for person in named
            if person.person_id is not None
        ]
        current = [member for member in latest if member is not None and member.ended_at is None]
        if not current:
            raise not_found_error(
                Text("No one in {user_group} is a member of this group.", user_group=command.who.name)
            )
        return current
    persons = command.who if isinstance(command.who, tuple) else (command.who,)
    members_by_id = {member.id: member for member in (get_member(ctx, person) for person in persons)}
    if ctx.membership.id in members_by_id:
        raise invalid_argument_error("who", Text("You cannot remove yourself. Leave the group instead."))
    return [*members_by_id.values()]


def get_email_address(tx: UnitOfWork, web: WebServices | None, member: Member) -> str:
    """Return a member's email address, or "" if none is known."""
    email_accounts = (account for account in linking.list_accounts(tx, member.person_id) if account.is_email_account)
    return next((web.stored.read_email_address(tx, account) for account in email_accounts), "") if web else ""


def has_no_email_or_chat_account(tx: UnitOfWork, member: Member) -> bool:
    """Return whether a current member has neither an email address nor a chat account."""
    return member.ended_at is None and not linking.list_accounts(tx, member.person_id)


def list_reach_rows(
    tx: UnitOfWork, web: WebServices | None, group_id: int, now: datetime, members: Sequence[Member]
) -> list[ReachRow]:
    """Describe how some current members are notified. Only coordinators may see this, because it has addresses."""
    reach_by_person = get_member_reach(tx, group_id, now, [member.person_id for member in members])
    rows = []
    for member in members:
        reach = reach_by_person[member.person_id]
        address = get_email_address(tx, web, member) if reach.reason is DeliveryReason.BOUNCED else None
        rows.append(reach_views.make_row(member, reach, address))
    return rows


def list_profile_fields(ctx: Context, member: Member) -> list[ProfileField]:
    """List what other features add to a member's profile for the caller."""
    sources = ctx.registry.get_hooks(hooks.profile_fields_hook)
    return [field for list_fields in sources for field in list_fields(ctx, member.participant_number)]


def get_stakeholder(ctx: Context, text: str, *, is_key: bool) -> StakeholderGroup:
    """Return the open stakeholder group that a button's id or a typed name refers to.

    Raises:
        CommandError: No stakeholder group matches, or several do.
    """
    stakeholders = groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id)
    by_id = (stakeholder for stakeholder in stakeholders if is_key and text == str(stakeholder.id))
    return next(by_id, None) or match_stakeholder(stakeholders, text)


def match_stakeholder(stakeholders: Sequence[StakeholderGroup], raw: str) -> StakeholderGroup:
    """Return the stakeholder group that a name refers to, ignoring case and accents.

    A unique prefix, a translation, an everyday synonym or a phrase that contains the name is enough.

    Raises:
        CommandError: No stakeholder group matches, or several do.
    """
    names = [stakeholder.normalized_name for stakeholder in stakeholders]
    # Accept the spelling of channel names too, such as `civil-society`.
    spaced = normalize_name(raw.replace("-", " ").replace("_", " "))
    indexes = (
        domain.list_matching_name_indexes(normalize_name(raw), names)
        or domain.list_matching_name_indexes(spaced, names)
        or _match_synonyms(spaced, names)
    )
    # Accept a phrase that contains the name, such as `as government` or `the government group`.
    indexes = indexes or [index for index, name in enumerate(names) if f" {name} " in f" {spaced} "]
    if len(indexes) == 1:
        return stakeholders[indexes[0]]
    if not stakeholders:
        add_command = Code("/group settings stakeholders:")
        raise not_found_error(
            Text(
                "This group has no stakeholder groups yet. A coordinator can add them with {set}.",
                set=add_command,
            )
        )
    candidates = join_and(*(StakeholderName(stakeholders[index].name) for index in indexes or range(len(stakeholders))))
    if indexes:
        raise CommandError(Text("“{input}” matches {names}. Enter the full name.", input=raw, names=candidates))
    text = Text(
        "No stakeholder group called “{input}” was found. The options are {names}.",
        input=raw,
        names=candidates,
    )
    choices = tuple(
        (format_stakeholder(capitalize_first(stakeholder.name)), stakeholder.name)
        for stakeholder in stakeholders[:_MAX_CHOICES]
    )
    raise CommandError(
        text, ErrorCode.NOT_FOUND, (FieldError(STAKEHOLDER_ENTITY, text, choices, has_edit_button=True),)
    )


def _match_synonyms(text: str, names: Sequence[str]) -> list[int]:
    """Return the indexes of the names that the text is a translation or an everyday synonym of.

    For example, `government` is understood in a group that calls it *pouvoirs publics*.
    """
    extend_input_languages(text)
    for standard_name in SELECTABLE_STAKEHOLDER_NAMES:
        translations = get_folded_translations(standard_name.source)
        synonyms = {normalize_name(standard_name.source), *_SYNONYMS.get(standard_name.source, "").split()}
        if domain.list_matching_name_indexes(text, [*translations]) or not synonyms.isdisjoint(
            (text, *to_english_keywords(text))
        ):
            indexes = [index for index, name in enumerate(names) if name in translations]
            if indexes:
                return indexes
    return []


_SYNONYMS = {
    "Government": "governments state ministry",
    "Private sector": "business businesses company companies industry",
    "Civil society": "ngo ngos nonprofit",
    # Where there is no group for academia, it belongs to the technical community.
    "Technical community": "engineer engineers technologists academia",
    "Academia": "academic academics university universities researchers",
}
"""Normalised everyday words for each standard stakeholder group."""
_MAX_CHOICES = 10
"""The number of stakeholder groups that are offered as buttons after an unknown name."""


def suggest_stakeholders(ctx: Context, text: str, is_eligible: SuggestionFilter) -> list[Suggestion]:
    """Suggest the open stakeholder groups whose names contain the text."""
    stakeholders = groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id) if ctx.group_or_none else ()
    matches = (
        stakeholder
        for stakeholder in stakeholders
        if normalize_name(text) in stakeholder.normalized_name and is_eligible(stakeholder)
    )
    return [Suggestion(stakeholder.name, format_stakeholder(stakeholder.name)) for stakeholder in matches]


def list_notes_on_added(ctx: Context, numbers: Iterable[ParticipantNumber]) -> list[Block]:
    """List what other features say about new members or voters, such as that a rotation leaves them out."""
    added = frozenset(numbers)
    return [block for render in ctx.registry.get_hooks(hooks.added_members_hook) for block in render(ctx, added)]


def find_member_of_job(ctx: Context, subject: str, *, is_key: bool) -> Member | None:
    """Return the membership whose id is the subject of a job, or None if its group has been deleted."""
    return memberships.find_member(ctx.tx, MembershipId(int(subject)))


def get_removed_member(ctx: Context, text: str, *, is_key: bool) -> Member:
    """Return a member who was removed in the last hour, by name, mention or a button's participant number.

    A job gives the membership's id instead, and is not bound by the hour.

    Raises:
        CommandError: There is no such member, or the time to undo the removal has passed.
    """
    if ctx.request.actor is SystemActor.SCHEDULER and (
        member := memberships.find_member(ctx.tx, MembershipId(int(text)))
    ):
        return member
    recently_removed = memberships.list_removed_since(ctx.tx, ctx.group.id, ctx.now - UNDO_PERIOD)
    account = ctx.request.platform_info.mentions.accounts.get(text)
    person_id = ctx.tx.list_matching_people(None, text, account)[0].person_id if account else None
    name = normalize_name(text.removeprefix("@"))
    for member in reversed(recently_removed):
        is_named = normalize_name(member.name) == name if person_id is None else member.person_id == person_id
        if (text == f"#{member.participant_number}" and is_key) or is_named:
            return member
    if is_key:
        raise CommandError(UNDO_PERIOD_PASSED)
    raise not_found_error(
        join_sentences(
            Text("No one called {name} has been removed in the last hour, so there is no removal to undo.", name=text),
            Text("To bring back a former member, use {add}", add=Code("/member add")),
        )
    )


def suggest_removed_members(ctx: Context, text: str, is_eligible: SuggestionFilter) -> list[Suggestion]:
    """Suggest the members who were removed in the last hour and whose names contain the text."""
    recently_removed = (
        memberships.list_removed_since(ctx.tx, ctx.group.id, ctx.now - UNDO_PERIOD) if ctx.group_or_none else ()
    )
    matches = (
        member
        for member in recently_removed
        if normalize_name(text) in normalize_name(member.name) and is_eligible(member)
    )
    return [Suggestion(member.name, verbatim_text(member.name)) for member in matches]


def get_linked_account(ctx: Context, text: str, *, is_key: bool) -> LinkedAccount:
    """Return one of the caller's linked accounts by its address, or by a platform or user id that is unique.

    Raises:
        CommandError: No linked account matches, or several do.
    """
    own_accounts = _list_linked_accounts(ctx)
    wanted = text.strip().casefold()
    exact_matches = [
        linked
        for linked in own_accounts
        if wanted in (linked_account_views.format_account(linked.account).casefold(), str(linked.account).casefold())
    ]
    partial_matches = [
        linked
        for linked in own_accounts
        if wanted in (linked.account.platform.casefold(), linked.account.user.casefold())
    ]
    if len(matches := exact_matches or partial_matches) == 1:
        return matches[0]
    raise make_unknown_account_error(ctx, text)


def _list_linked_accounts(ctx: Context) -> list[LinkedAccount]:
    return [] if ctx.person.id is None else linking.list_linked_accounts(ctx.tx, ctx.person.id)


def make_unknown_account_error(ctx: Context, text: str) -> CommandError:
    """Make the error for text that does not identify a linked account. It lists those that can be unlinked."""
    own_accounts = [linked.account for linked in _list_linked_accounts(ctx)]
    if not own_accounts:
        link = Code(f"/{LinkAccount.path}")
        return not_found_error(Text("You have no linked accounts. To link one, use {link}", link=link))
    return not_found_error(
        Text(
            "“{input}” does not match exactly one of your linked accounts. You can unlink {accounts}."
            " Your original account cannot be unlinked.",
            input=text,
            accounts=linked_account_views.format_account_list(own_accounts),
        )
    )


def suggest_linked_accounts(ctx: Context, text: str, is_eligible: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the caller's linked accounts whose addresses contain the text."""
    labels = (linked_account_views.format_account(linked.account) for linked in _list_linked_accounts(ctx))
    return [Suggestion(label, verbatim_text(label)) for label in labels if text.casefold() in label.casefold()]


def list_group_names(ctx: Context, person_id: PersonId) -> list[str]:
    """Return the names of a person's groups."""
    return [group.group_name for group in groups.list_joined_groups(ctx.tx, person_id)]


def format_newcomer_guide_hint(tx: UnitOfWork, group_id: int, newcomer: int) -> LazyText | None:
    """Return a sentence that names whoever has the current turn as guide for newcomers.

    Returns:
        None if nobody has the turn, apart from the newcomer and people who are away.
    """
    names = [
        assignee.participant.name
        for turn in turns.list_running(tx, group_id)
        if _is_guide(turn.rotation.role)
        for assignee in turn.holders
        if assignee.participant_number != newcomer and assignee.state != AssigneeStatus.AWAY
    ]
    return Text("As a newcomer, you can contact {names} with any questions.", names=join_and(*names)) if names else None


_GUIDE = Text("guide", context="role")


def _is_guide(role: str) -> bool:
    """Return whether a rotation's role is "guide" in any supported language. Roles are stored as typed."""
    if role == Role.FACILITATOR.value:
        return False  # Most groups rotate only this role, and need not load every catalogue.
    return any(
        fold_case_and_accents(role) == fold_case_and_accents(translate_text(_GUIDE.source, language, _GUIDE.context))
        for language in list_languages()
    )
