"""Importing members from a pasted list.

Tables, invitations, terms and changes to existing members are previewed first. A long list is checked as a whole, and
then saved in batches, so that other commands need not wait. If that is interrupted, sending the list again resumes it.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from functools import partial
from operator import itemgetter
from typing import Any

from bot.addresses import AccountRef, to_canonical_mailbox
from bot.contracts.arguments import join_list, split_list
from bot.contracts.interactions import Form, Reply
from bot.dates import DayBoundary
from bot.domain.invitations import MIN_ACCEPTANCES_FOR_TRUST
from bot.domain.members import JoinMethod, Role
from bot.errors import CommandError, ErrorCode, FieldError, FormRequired, invalid_argument_error
from bot.framework.events import MembersChanged
from bot.framework.form_limits import MAX_FORM_FIELDS
from bot.framework.params import PersonRef
from bot.framework.router import CommandRouter
from bot.framework.steps import INTERRUPTION_DELAY, StepRunner, StepsRequired
from bot.frozen import frozen
from bot.i18n import Code, LazyText, Plural, Text
from bot.ids import ParticipantNumber, PersonId
from bot.parse.dates import parse_datetime_argument
from bot.parse.member_lists import MAX_LIST_LINES, ListedPerson, PastedMemberList, make_column_field
from bot.parse.values import ArgumentConversionError
from commands.common.context import Context
from commands.common.offices import office_guards, terms_of_office
from commands.common.offices.terms_of_office import Office
from commands.community.members.commands import SEND_INVITATIONS_JOB, ImportMembers
from commands.community.members.handlers import batches, changes, invitations
from commands.community.members.handlers.add import (
    add_member,
    explain_unusable_account,
    get_office_after_update,
    is_already_added,
    list_memberships_needing_seats,
    needs_membership_update,
    render_offer_to_end_expired_terms,
    update_member,
)
from commands.community.members.models import ImportEntry, PlannedMembership
from commands.community.members.selectors import find_latest_membership, get_email_address, match_stakeholder
from commands.community.members.views import invitations as invitation_views
from commands.community.members.views import members as views
from commands.community.members.views.invitations import IgnoredTableContent
from storage.db.normalize import normalize_name
from storage.groups import groups
from storage.groups.tables import StakeholderGroup
from storage.members import memberships, people
from storage.members.memberships import Member
from storage.session import UnitOfWork

router = CommandRouter()


MAX_LISTED_ERRORS = 15
"""The number of invalid lines that are described in one reply."""
MAX_UNBATCHED_PEOPLE = 10
"""The longest list that is saved in one transaction. Each person takes about 16 statements."""


@frozen
class _ImportPlan:
    """What importing a list would do."""

    new: Sequence[ImportEntry]
    changed: Sequence[ImportEntry]
    unchanged: Sequence[str]
    """The names of the members who need no change."""
    errors: Sequence[LazyText] = ()
    left_out: Sequence[ListedPerson] = ()
    """The people whom the list marks as inactive."""


@frozen
class _ImportResult:
    """The names of the people whom an import has saved."""

    added: tuple[str, ...] = ()
    invited: tuple[str, ...] = ()
    updated: tuple[str, ...] = ()
    unchanged: tuple[str, ...] = ()
    name_only_count: int = 0
    skipped_count: int = 0

    def __add__(self, other: _ImportResult) -> _ImportResult:
        return _ImportResult(
            self.added + other.added,
            self.invited + other.invited,
            self.updated + other.updated,
            self.unchanged + other.unchanged,
            self.name_only_count + other.name_only_count,
            self.skipped_count + other.skipped_count,
        )


def _parse_list(text: str, earlier_columns: str, columns: str) -> PastedMemberList:
    return PastedMemberList(text, join_list((*split_list(earlier_columns), *split_list(columns))))


def _format_column_answers(pasted: PastedMemberList) -> str:
    return join_list(f"{column.key}={column.meaning}" for column in pasted.unknown_columns if column.meaning)


def customize_form(ctx: Context, values: Mapping[str, Any], form: Form) -> Form:
    """Add a menu for each unknown column. The unanswered ones come first, and the draft keeps what does not fit."""
    form = invitations.customize_import_form(ctx, values, form)
    pasted = _parse_list(values.get("list_", ""), values.get("earlier_columns", ""), values.get("columns", ""))
    if not pasted.unknown_columns:
        return form
    fields = (
        *map(make_column_field, pasted.unanswered_columns),
        *form.remove_fields("columns").fields,
        *(make_column_field(column) for column in pasted.unknown_columns if column.meaning),
    )
    return replace(
        form,
        fields=fields if form.is_full else fields[:MAX_FORM_FIELDS],
        hidden_values=(("earlier_columns", _format_column_answers(pasted)),),
    )


@router.command(customize_form=customize_form)
def import_members(ctx: Context, command: ImportMembers) -> Reply:
    """Add, invite or update the people on a pasted list, or show a preview if it needs confirmation.

    Raises:
        FormRequired: The list has a column whose meaning is unknown.
    """
    pasted = _parse_list(command.list_, command.earlier_columns, command.columns)
    if len(pasted.lines) > MAX_LIST_LINES:
        raise invalid_argument_error(
            "list",
            Text("The list has more than {maximum} lines. Split it into smaller lists.", maximum=MAX_LIST_LINES),
        )
    term_ends_at = terms_of_office.validate_term_end(command.until, Role.MEMBER, ctx.locale.timezone, ctx.now)
    command = replace(command, until=term_ends_at)
    invitations.require_valid_note(ctx, command.note)
    if pasted.unanswered_columns:
        raise FormRequired(ImportMembers.path)
    # One line can have many addresses.
    if ctx.can_run_in_steps and max(len(pasted.lines), command.list_.count("@")) > MAX_UNBATCHED_PEOPLE:
        raise StepsRequired(partial(_import_in_batches, command, pasted))
    plan = _plan_import(ctx, pasted, term_ends_at)
    if _needs_preview(command, pasted, plan):
        return _preview_import(ctx, command, pasted, plan)
    return _finish_import(ctx, plan, _save_entries(ctx, plan, command.note))


async def _import_in_batches(
    command: ImportMembers, pasted: PastedMemberList, steps: StepRunner[UnitOfWork]
) -> batches.LastStep:
    """Check a long list, save it in batches, and return the step that makes the reply."""
    plan = await steps.read(lambda ctx: _plan_import(ctx, pasted, command.until))
    if _needs_preview(command, pasted, plan):
        return lambda ctx: _preview_import(ctx, command, pasted, plan)
    # Changes come first, because they may free the seats of new members. An entry can be in both lists.
    entries = list({id(entry): entry for entry in (*plan.changed, *plan.new)}.values())
    unsaved = _ImportResult(unchanged=tuple(plan.unchanged), skipped_count=len(plan.errors))
    return await batches.save_in_batches(
        steps,
        entries,
        lambda ctx, batch, is_first: _save_batch(ctx, batch, command.note),
        lambda ctx, results: _finish_import(ctx, plan, sum(results, unsaved)),
        lambda count, reason: Text(
            "The import stopped after {count} people. {reason} Send the list again to add the others.",
            count=count,
            reason=reason,
        ),
    )


def _save_batch(ctx: Context, entries: Sequence[ImportEntry], note: str) -> _ImportResult:
    """Check entries again, because the group may have changed since they were planned, and save them."""
    person_ids_by_name = _get_person_ids_by_name(ctx, tuple(normalize_name(entry.listed.name) for entry in entries))
    stakeholders = groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id)
    current = [
        _make_entry(ctx, entry.listed, person_ids_by_name, stakeholders, entry.planned_membership.term_ends_at)
        for entry in entries
    ]
    result = _save_entries(ctx, _classify_entries(ctx, current), note)
    if result.invited:
        # The last step sends the invitations at once. This applies only after an interruption.
        later = ctx.now + INTERRUPTION_DELAY
        SEND_INVITATIONS_JOB.schedule(ctx.tx, ctx.group, later)
    return result


def _needs_preview(command: ImportMembers, pasted: PastedMemberList, plan: _ImportPlan) -> bool:
    """Return whether an import must be confirmed before it is saved.

    Raises:
        CommandError: It needs no confirmation, but has invalid lines that the caller has not chosen to skip.
    """
    is_one_name = not {*",|@\n"} & {*command.list_}  # Any text would be accepted as a name.
    needs_check = bool(plan.changed) or any(
        entry.email_address or entry.planned_membership.term_ends_at for entry in plan.new
    )
    if is_one_name or pasted.is_table or needs_check:
        return not command.send
    if plan.errors and not command.skip:
        one_line = len(pasted.lines) == 1 and command.list_.count("@") > 1
        raise _invalid_lines_error(plan.errors, is_single_line=one_line)
    return False


def _preview_import(ctx: Context, command: ImportMembers, pasted: PastedMemberList, plan: _ImportPlan) -> Reply:
    arguments = {"list": command.list_, **({"until": f"{command.until:%Y-%m-%d}"} if command.until else {})}
    if command.note:
        arguments["note"] = command.note
    if pasted.unknown_columns:
        arguments["earlier_columns"] = _format_column_answers(pasted)
    table = IgnoredTableContent(pasted.ignored_headings, tuple(plan.left_out)) if pasted.is_table else None
    return invitations.preview_import(ctx, arguments, plan.new, plan.changed, plan.unchanged, plan.errors, table)


def _classify_entries(ctx: Context, entries: Sequence[ImportEntry]) -> _ImportPlan:
    """Sort entries into new, changed and unchanged ones.

    Raises:
        CommandError: They need more seats than are free.
    """
    changes.require_free_seats(
        ctx,
        list_memberships_needing_seats((entry.existing_member, entry.planned_membership) for entry in entries),
    )
    new = []
    changed = []
    unchanged = []
    for entry in entries:
        member = entry.existing_member
        is_changed = member is not None and needs_membership_update(member, entry.planned_membership)
        if is_changed:
            changed.append(entry)
        if member is None or not _is_existing_member(ctx, entry):
            new.append(entry)
        elif not is_changed:
            unchanged.append(member.name)
    return _ImportPlan(new, changed, unchanged)


def _get_person_ids_by_name(ctx: Context, among: tuple[str, ...] | None = None) -> dict[str, list[PersonId]]:
    person_ids_by_name: dict[str, list[PersonId]] = {}
    for person_id, name in memberships.list_normalized_names(ctx.tx, ctx.group.id, among):
        person_ids_by_name.setdefault(name, []).append(person_id)
    return person_ids_by_name


def _plan_import(ctx: Context, pasted: PastedMemberList, default_term_end: datetime | None) -> _ImportPlan:
    """Check every line of a list, without saving anything."""
    person_ids_by_name = _get_person_ids_by_name(ctx)
    stakeholders = groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id)
    entries: list[tuple[int, ImportEntry]] = []
    errors: list[tuple[int, LazyText]] = []
    left_out: list[ListedPerson] = []
    first_lines: dict[object, int] = {}

    def is_stakeholder(name: str) -> bool:
        with suppress(CommandError):
            return bool(match_stakeholder(stakeholders, name))
        return False

    for line_number, line in pasted.lines:
        try:
            for person in pasted.parse_line(line, is_stakeholder):
                if person.exclusion_reason:
                    left_out.append(person)
                    continue
                entry = _make_entry(
                    ctx,
                    person,
                    person_ids_by_name,
                    stakeholders,
                    _parse_term_end(ctx, person, default_term_end),
                )
                _require_not_duplicate(entry, line_number, first_lines)
                entries.append((line_number, entry))
        except CommandError as command_error:
            errors.append((line_number, command_error.text))
    if any(entry.email_address for _, entry in entries):
        # If other lines have addresses, a missing one is probably a mistake.
        without_address = [(line_number, entry) for line_number, entry in entries if entry.is_name_only]
        entries = [pair for pair in entries if not pair[1].is_name_only]
        errors += [
            (line_number, Text("{name} has no email address.", name=entry.person.name))
            for line_number, entry in without_address
        ]
    messages = [
        Text("Line {line}: {error}", line=line_number, error=error)
        for line_number, error in sorted(errors, key=itemgetter(0))
    ]
    return replace(_classify_entries(ctx, [entry for _, entry in entries]), errors=messages, left_out=left_out)


def _parse_term_end(ctx: Context, listed: ListedPerson, default: datetime | None) -> datetime | None:
    """Return the end of a listed person's term, which may be in the past. A year alone means its last day.

    Raises:
        CommandError: The date cannot be parsed.
    """
    if listed.role is Role.OBSERVER or not listed.term_end_text:
        return None if listed.role is Role.OBSERVER else default
    text = f"{listed.term_end_text}-12-31" if re.fullmatch("2[0-9]{3}", listed.term_end_text) else listed.term_end_text
    try:
        return terms_of_office.normalize_term_end(
            parse_datetime_argument(text, ctx.locale, ctx.now, DayBoundary.END), ctx.locale.timezone
        )
    except ArgumentConversionError as error:
        raise CommandError(
            Text("“{input}” is not a valid date. Use the format 2028-12-31.", input=listed.term_end_text)
        ) from error


def _make_entry(
    ctx: Context,
    listed: ListedPerson,
    person_ids_by_name: Mapping[str, Sequence[PersonId]],
    stakeholders: Sequence[StakeholderGroup],
    term_ends_at: datetime | None,
) -> ImportEntry:
    """Resolve a listed person to an account or member. `person_ids_by_name` is keyed by normalised name.

    Raises:
        CommandError: The person cannot be imported as listed.
    """
    stakeholder = match_stakeholder(stakeholders, listed.stakeholder) if listed.stakeholder else None
    planned = PlannedMembership(stakeholder, listed.role, listed.region, listed.affiliation, term_ends_at=term_ends_at)
    account = None
    if not listed.email:
        account = ctx.request.platform_info.mentions.get(listed.name) or _find_known_account(ctx, listed.name)
    if account is None and listed.name.startswith(("@", "<")):
        raise CommandError(Text("{name} was not found.", name=listed.name))
    if (reason := explain_unusable_account(ctx, account, listed.name)) is not None:
        raise CommandError(reason)
    person_id = invitations.find_person_id_by_email(ctx, listed.email) if listed.email else None
    if listed.email and invitation_views.contains_web_address(listed.name):
        raise CommandError(Text("A name cannot contain a web address: {name}", name=listed.name))
    if account is not None:
        person_id = people.find_person_id(ctx.tx, account)
        name = (
            ctx.request.platform_info.get_display_name(account)
            if person_id is None
            else people.get_person_name(ctx.tx, person_id)
        )
        person = PersonRef(name, account, person_id)
        member = find_latest_membership(ctx, person)
    elif (
        person_id is not None
        and (member := memberships.find_latest_for_person(ctx.tx, ctx.group.id, person_id)) is not None
    ):
        # Anyone can register an address as a guest, under any name, by emailing a mailing list.
        person = PersonRef(listed.name if member.join_method == JoinMethod.GUEST else member.name, None, person_id)
    else:
        member = _find_member_by_name(ctx, listed, person_ids_by_name.get(normalize_name(listed.name), ()))
        person = PersonRef(listed.name, None, person_id or (member.person_id if member else None))
    if member and member.ended_at is None and stakeholder and member.stakeholder_id not in (None, stakeholder.id):
        raise CommandError(
            Text(
                "{name} already belongs to a different stakeholder group: {stakeholder}.",
                name=member.name,
                stakeholder=member.stakeholder,
            )
        )
    entry = ImportEntry(person, planned, member, listed)
    _require_permitted(ctx, entry)
    return entry


def _require_permitted(ctx: Context, entry: ImportEntry) -> None:
    """Check the rules for offices before anything is saved, so that the preview can name the line."""
    member = entry.existing_member
    planned = entry.planned_membership
    if member is None or member.ended_at is not None:
        office_guards.require_can_appoint(ctx, planned.role, member)
        if entry.email_address:
            invitations.require_can_invite_address(ctx, entry.email_address)
        return
    if entry.email_address and invitations.has_no_email_or_chat_account(ctx.tx, member):
        office_guards.require_can_reassign_membership(ctx, member)
    if needs_membership_update(member, planned):
        changes.require_can_edit_affiliation(
            ctx,
            member,
            changes.get_changed_region_and_affiliation(member, planned.region, planned.affiliation),
        )
        if (office := get_office_after_update(member, planned)) != Office.from_member(member):
            office_guards.require_can_change_office(ctx, member, office)


def _find_member_by_name(ctx: Context, listed: ListedPerson, person_ids: Sequence[PersonId]) -> Member | None:
    """Return the established member among the people with the listed name, if any.

    New members chose their own names, so a coordinator has to confirm whether one of them is meant.

    Raises:
        CommandError: Several members have the name.
    """
    latest = (memberships.find_latest_for_person(ctx.tx, ctx.group.id, person_id) for person_id in person_ids)
    matches = [member for member in latest if member and member.is_active and not member.is_new(ctx.now)]
    # The address matched no member, so a member who has an address is somebody else.
    if listed.email:
        matches = [member for member in matches if not get_email_address(ctx.tx, ctx.web_links, member)]
    name = listed.name
    if len(matches) > 1:
        raise CommandError(
            Text(
                "Several members are called “{name}”. Add the email address of the one you mean.",
                name=name,
            )
            if not ctx.tx.capabilities.get(ctx.account).has_mentions
            else Text("Several members are called “{name}”. Use an @mention to identify the one you mean.", name=name)
        )
    return matches[0] if matches else None


def _find_known_account(ctx: Context, text: str) -> AccountRef | None:
    """Return the known account whose user id is exactly this text. Display names prove nothing."""
    caller = ctx.account
    for user in dict.fromkeys((text, text.casefold())):
        account = AccountRef(caller.platform, caller.workspace, user)
        if people.find_person_id(ctx.tx, account) is not None:
            return account
    return None


def _require_not_duplicate(entry: ImportEntry, line_number: int, first_lines: dict[object, int]) -> None:
    """Check that no earlier line names the same person, and record this line in `first_lines`."""
    for identity in _iter_identities(entry):
        earlier = first_lines.setdefault(identity, line_number)
        if earlier != line_number and entry.is_name_only:
            raise CommandError(
                Text(
                    "The same name appears on line {earlier}. Add a surname if this is a different person.",
                    earlier=earlier,
                )
            )
        if earlier != line_number:
            raise CommandError(Text("This person is already listed on line {earlier}.", earlier=earlier))


def _iter_identities(entry: ImportEntry) -> Iterator[object]:
    """Yield the values that identify the entry's person uniquely."""
    if entry.email_address:
        yield to_canonical_mailbox(entry.email_address)
    yield (entry.person.person_id or entry.person.account or (entry.email_address or normalize_name(entry.person.name)))


def _invalid_lines_error(errors: Sequence[LazyText], *, is_single_line: bool) -> CommandError:
    """Make the error that lists invalid lines. `is_single_line` means that several people seem to share a line."""
    texts = [*errors[:MAX_LISTED_ERRORS]]
    if more := len(errors) - len(texts):
        texts.append(Plural("{n} more line is invalid.", "{n} more lines are invalid.", n=more))
    if is_single_line:
        hint = Text("Put each person on a separate line, or separate them with {bar}.", bar=Code("|"))
    else:
        hint = Text("Correct or delete these lines, then submit the list again.")
    return CommandError(
        hint, ErrorCode.MALFORMED, (*(FieldError("list", text) for text in texts), FieldError("", hint))
    )


def _is_existing_member(ctx: Context, entry: ImportEntry) -> bool:
    """Return whether there is nothing to add. A member who is known only by name can still be given an address."""
    if entry.existing_member is None or (
        entry.email_address and invitations.has_no_email_or_chat_account(ctx.tx, entry.existing_member)
    ):
        return False
    return is_already_added(entry.existing_member, entry.planned_membership)


def _save_entries(ctx: Context, plan: _ImportPlan, note: str) -> _ImportResult:
    updated: dict[ParticipantNumber, str] = {}
    for entry in plan.changed:
        assert entry.existing_member is not None, "only existing members are updated"
        update_member(ctx, entry.existing_member, entry.planned_membership)
        updated[entry.existing_member.participant_number] = entry.existing_member.name
    added: dict[ParticipantNumber, str] = {}
    invited: list[str] = []
    for entry in plan.new:
        if entry.email_address and (
            entry.existing_member is None
            or entry.existing_member.ended_at is not None
            or invitations.has_no_email_or_chat_account(ctx.tx, entry.existing_member)
        ):
            added[invitations.invite_person(ctx, entry, note)] = entry.person.name
            invited.append(entry.person.name)
        else:
            added[add_member(ctx, entry.person, entry.existing_member, entry.planned_membership)] = entry.person.name
    ctx.emit_event(MembersChanged(tuple(added | updated)))
    return _ImportResult(
        tuple(name for name in added.values() if name not in invited),
        tuple(invited),
        tuple(updated.values()),
        tuple(plan.unchanged),
        name_only_count=sum(entry.is_name_only and entry.person.person_id is None for entry in plan.new),
        skipped_count=len(plan.errors),
    )


def _finish_import(ctx: Context, plan: _ImportPlan, result: _ImportResult) -> Reply:
    """Send the first invitations, and render the reply."""
    expiry_offer = (
        render_offer_to_end_expired_terms(ctx)
        if any(entry.planned_membership.term_ends_at for entry in (*plan.new, *plan.changed))
        else ()
    )
    if result.invited:
        unsent_count, is_quota_spent = invitations.send_invitation_batch(ctx, ctx.group)
        reply = invitation_views.render_invitations_sent(
            result.invited,
            result.added,
            result.unchanged,
            unsent_count,
            MIN_ACCEPTANCES_FOR_TRUST,
            is_quota_spent=is_quota_spent,
        )
        update_blocks = views.render_members_added((), (), changed=result.updated).blocks if result.updated else ()
        return Reply((*reply.blocks, *update_blocks, *expiry_offer))
    return views.render_members_added(
        result.added,
        result.unchanged,
        name_only_count=result.name_only_count,
        skipped_count=result.skipped_count,
        changed=result.updated,
        expiry_offer=expiry_offer,
    )
