"""Importing members from a pasted list, in one transaction.

Tables, invitations, terms and changes to existing members are previewed first.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import datetime
from operator import itemgetter

from bot.addresses import AccountRef, canonical_mailbox
from bot.dates import DayBoundary
from bot.errors import CommandError, ErrorCode, FieldError, invalid_argument
from bot.framework.context import CommandContext
from bot.framework.events import MembersChanged
from bot.framework.params import PersonRef
from bot.i18n import Code, LazyText, Plural, Text
from bot.models.interactions import Reply
from bot.models.members import JoinMethod, Role
from bot.parse.member_lists import MOST_LINES, ListedPerson, PastedList
from bot.parse.schedule import parse_datetime_argument
from bot.parse.values import ConversionError
from commands.general.members.commands import Import
from commands.general.members.handlers import changes, invitations
from commands.general.members.handlers.add import (
    coming,
    give_seat,
    has_all,
    is_changed,
    position_of,
    release_offer,
    update,
    why_not_account,
)
from commands.general.members.lookup import get_email_address, match, seat_before
from commands.general.members.models import MembershipRequest, Planned
from commands.general.members.views import invitations as invitation_views
from commands.general.members.views import members as views
from commands.general.members.views.invitations import TableReading
from storage.db.normalize import normalize_name
from storage.groups import groups
from storage.groups.groups import StakeholderGroup
from storage.members import memberships, offices, people, terms_of_office
from storage.members.memberships import Member
from storage.members.terms_of_office import Office
from storage.session import UnitOfWork

SHOWN = 15
"""The number of invalid lines that are described in one reply."""


def import_list(ctx: CommandContext[UnitOfWork], command: Import) -> Reply:
    """Add, invite or update the people on a pasted list, or show a preview if it needs confirmation."""
    pasted = PastedList(command.list_)
    if len(pasted.lines) > MOST_LINES:
        raise invalid_argument(
            "list", Text("The list has more than {most} lines. Please paste it in parts.", most=MOST_LINES)
        )
    term_ends_at = terms_of_office.wanted_end(command.until, Role.MEMBER, ctx.locale.zone, ctx.now)
    entries, left_out, errors = _planned(ctx, pasted, term_ends_at)
    changes.require_free_seats(ctx, coming((entry.seat, entry.wish) for entry in entries))
    changed = [entry for entry in entries if entry.seat and is_changed(entry.seat, entry.wish)]
    new = [entry for entry in entries if not _is_known(ctx, entry)]
    unchanged = [
        entry.seat.name for entry in entries if entry.seat and _is_known(ctx, entry) and entry not in changed
    ]
    is_one_name = not {*",|@\n"} & {*command.list_}  # Any text would be accepted as a name.
    needs_check = bool(changed) or any(entry.address or entry.wish.until for entry in new)
    needs_preview = is_one_name or pasted.is_table or needs_check
    if needs_preview and not command.send:
        arguments = {"list": command.list_, **({"until": f"{term_ends_at:%Y-%m-%d}"} if term_ends_at else {})}
        table = TableReading(pasted.unused, tuple(left_out)) if pasted.is_table else None
        return invitations.preview(ctx, arguments, new, changed, unchanged, errors, table)
    if errors and not (command.skip or needs_preview):
        one_line = len(pasted.lines) == 1 and command.list_.count("@") > 1
        raise _refusal(errors, together=one_line)
    return _seat(ctx, new, changed, unchanged, len(errors))


def _planned(
    ctx: CommandContext[UnitOfWork], pasted: PastedList, until: datetime | None
) -> tuple[list[Planned], list[ListedPerson], list[LazyText]]:
    """Return the entries to import, the people whom the list marks as inactive, and the errors by line."""
    person_ids_by_name: dict[str, list[int]] = {}
    for person_id, name in memberships.names(ctx.tx, ctx.group.id):
        person_ids_by_name.setdefault(name, []).append(person_id)
    stakeholders = groups.list_open_stakeholders(ctx.tx, ctx.group.id)
    entries: list[tuple[int, Planned]] = []
    errors: list[tuple[int, LazyText]] = []
    left_out: list[ListedPerson] = []
    first_lines: dict[object, int] = {}

    def is_stakeholder(name: str) -> bool:
        with suppress(CommandError):
            return bool(match(stakeholders, name))
        return False

    for line_number, line in pasted.lines:
        try:
            for person in pasted.people(line, is_stakeholder):
                if person.inactive:
                    left_out.append(person)
                    continue
                entry = _plan(ctx, person, person_ids_by_name, stakeholders, _term(ctx, person, until))
                _must_be_new(entry, line_number, first_lines)
                entries.append((line_number, entry))
        except CommandError as command_error:
            errors.append((line_number, command_error.text))
    if any(entry.address for _, entry in entries):
        # If other lines have addresses, a missing one is probably a mistake.
        without_address = [(line_number, entry) for line_number, entry in entries if entry.is_only_name]
        entries = [pair for pair in entries if pair not in without_address]
        errors += [
            (line_number, Text("{name} has no e-mail address.", name=entry.who.name))
            for line_number, entry in without_address
        ]
    messages = [
        Text("Line {line}: {fault}", line=line_number, fault=error)
        for line_number, error in sorted(errors, key=itemgetter(0))
    ]
    return [entry for _, entry in entries], left_out, [*messages]


def _term(ctx: CommandContext[UnitOfWork], read: ListedPerson, otherwise: datetime | None) -> datetime | None:
    """Return the end of a listed person's term, which may be in the past. A year alone means its last day.

    Raises:
        CommandError: The date cannot be parsed.
    """
    if read.role is Role.OBSERVER or not read.until:
        return None if read.role is Role.OBSERVER else otherwise
    text = f"{read.until}-12-31" if re.fullmatch("2[0-9]{3}", read.until) else read.until
    try:
        return terms_of_office.last_day(
            parse_datetime_argument(text, ctx.locale, ctx.now, DayBoundary.END), ctx.locale.zone
        )
    except ConversionError as error:
        raise CommandError(
            Text("“{typed}” is no clear day. Write it like 2028-12-31.", typed=read.until)
        ) from error


def _plan(
    ctx: CommandContext[UnitOfWork],
    read: ListedPerson,
    sitting: Mapping[str, Sequence[int]],
    offered: Sequence[StakeholderGroup],
    until: datetime | None,
) -> Planned:
    """Resolve a listed person to an account or member. `person_ids_by_name` is keyed by normalised name.

    Raises:
        CommandError: The person cannot be imported as listed.
    """
    stakeholder = match(offered, read.stakeholder) if read.stakeholder else None
    spec = MembershipRequest(stakeholder, read.role, read.region, read.affiliation, until=until)
    account = None
    if not read.address:
        account = ctx.request.known.mentions.get(read.who) or _known_account(ctx, read.who)
    if account is None and read.who.startswith(("@", "<")):
        raise CommandError(Text("I do not know {who} here.", who=read.who))
    if (reason := why_not_account(ctx, account, read.who)) is not None:
        raise CommandError(reason)
    person_id = invitations.person_with(ctx, read.address) if read.address else None
    if read.address and invitation_views.has_web_address(read.who):
        raise CommandError(Text("A name cannot have a web address: {name}", name=read.who))
    if account is not None:
        person_id = people.find_person_id(ctx.tx, account)
        name = ctx.request.known.called(account) if person_id is None else people.name_of(ctx.tx, person_id)
        person = PersonRef(name, account, person_id)
        member = seat_before(ctx, person)
    elif (
        person_id is not None
        and (member := memberships.find_latest(ctx.tx, ctx.group.id, person_id)) is not None
    ):
        # Anyone can register an address as a guest, under any name, by emailing a mailing list.
        person = PersonRef(read.who if member.arrival == JoinMethod.GUEST else member.name, None, person_id)
    else:
        member = _called(ctx, read, sitting.get(normalize_name(read.who), ()))
        person = PersonRef(read.who, None, person_id or (member.person_id if member else None))
    if (
        member
        and member.until is None
        and stakeholder
        and member.stakeholder_id not in (None, stakeholder.id)
    ):
        raise CommandError(
            Text(
                "{name} is already in this stakeholder group: {place}.",
                name=member.name,
                place=member.stakeholder,
            )
        )
    entry = Planned(person, spec, member, read.address, read.language)
    _require_permitted(ctx, entry)
    return entry


def _require_permitted(ctx: CommandContext[UnitOfWork], plan: Planned) -> None:
    """Check the rules for offices before anything is saved, so that the preview can name the line."""
    member, spec = plan.seat, plan.wish
    if member is None or member.until is not None:
        offices.require_can_appoint(ctx, spec.role, member)
        return
    if plan.address and invitations.lacks_address(ctx.tx, member):
        offices.require_can_hand_over(ctx, member)
    if is_changed(member, spec):
        changes.require_can_describe(ctx, member, changes.described(member, spec.region, spec.affiliation))
        if (office := position_of(member, spec)) != Office.of(member):
            offices.require_can_change(ctx, member, office)


def _called(ctx: CommandContext[UnitOfWork], read: ListedPerson, persons: Sequence[int]) -> Member | None:
    """Return the established member among the people with the listed name, if any.

    New members chose their own names, so a coordinator has to confirm whether one of them is meant.

    Raises:
        CommandError: Several members have the name.
    """
    latest = (memberships.find_latest(ctx.tx, ctx.group.id, person_id) for person_id in persons)
    matches = [member for member in latest if member and member.is_present and not member.is_new(ctx.now)]
    # The address matched no member, so a member who has an address is somebody else.
    if read.address:
        matches = [member for member in matches if not get_email_address(ctx.tx, ctx.web, member)]
    name = read.who
    if len(matches) > 1:
        raise CommandError(
            Text(
                "Several people here are called “{who}”. Add the e-mail address of the one you mean.",
                who=name,
            )
            if not ctx.tx.capabilities.get(ctx.account).has_mentions
            else Text("Several people here are called “{who}”. Mention the one you mean with @.", who=name)
        )
    return matches[0] if matches else None


def _known_account(ctx: CommandContext[UnitOfWork], typed: str) -> AccountRef | None:
    """Return the known account whose user id is exactly this text. Display names prove nothing."""
    caller = ctx.account
    for user in dict.fromkeys((typed, typed.casefold())):
        account = AccountRef(caller.platform, caller.space, user)
        if people.find_person_id(ctx.tx, account) is not None:
            return account
    return None


def _must_be_new(plan: Planned, number: int, first: dict[object, int]) -> None:
    """Check that no earlier line names the same person, and record this line in `first_lines`."""
    for identity in _marks(plan):
        earlier = first.setdefault(identity, number)
        if earlier != number and plan.is_only_name:
            raise CommandError(
                Text(
                    "The same name is in line {earlier}. Add a surname if this is somebody else.",
                    earlier=earlier,
                )
            )
        if earlier != number:
            raise CommandError(Text("The same person is in line {earlier}.", earlier=earlier))


def _marks(plan: Planned) -> Iterator[object]:
    """Yield the values that identify the entry's person uniquely."""
    if plan.address:
        yield canonical_mailbox(plan.address)
    yield plan.who.person_id or plan.who.account or (plan.address or normalize_name(plan.who.name))


def _refusal(faults: Sequence[LazyText], *, together: bool) -> CommandError:
    """Make the error that lists invalid lines. `is_single_line` means that several people seem to share a line."""
    texts = [*faults[:SHOWN]]
    if more := len(faults) - len(texts):
        texts.append(Plural("{n} more line does not fit.", "{n} more lines do not fit.", n=more))
    if together:
        hint = Text("Each person needs a line, or a {bar} before the next.", bar=Code("|"))
    else:
        hint = Text("Correct these lines, or delete them. Then send the list again.")
    return CommandError(
        hint, ErrorCode.MALFORMED, (*(FieldError("list", text) for text in texts), FieldError("", hint))
    )


def _is_known(ctx: CommandContext[UnitOfWork], plan: Planned) -> bool:
    """Return whether there is nothing to add. A member who is known only by name can still be given an address."""
    if plan.seat is None or (plan.address and invitations.lacks_address(ctx.tx, plan.seat)):
        return False
    return has_all(plan.seat, plan.wish)


def _seat(
    ctx: CommandContext[UnitOfWork],
    planned: Sequence[Planned],
    changed: Sequence[Planned],
    known: Sequence[str],
    skipped: int,
) -> Reply:
    updated: dict[int, str] = {}
    for entry in changed:
        assert entry.seat is not None, "only members change"
        update(ctx, entry.seat, entry.wish)
        updated[entry.seat.number] = entry.seat.name
    added: dict[int, str] = {}
    invited: list[str] = []
    for entry in planned:
        if entry.address and (
            entry.seat is None
            or entry.seat.until is not None
            or invitations.lacks_address(ctx.tx, entry.seat)
        ):
            added[invitations.invite(ctx, entry)] = entry.who.name
            invited.append(entry.who.name)
        else:
            added[give_seat(ctx, entry.who, entry.seat, entry.wish)] = entry.who.name
    ctx.emit(MembersChanged(tuple(added | updated)))
    expiry_offer = release_offer(ctx) if any(entry.wish.until for entry in (*planned, *changed)) else ()
    if invited:
        unsent_count, is_quota_spent = invitations.send_some(ctx, ctx.group)
        others = [name for name in added.values() if name not in invited]
        reply = invitation_views.sent(
            invited, others, known, unsent_count, invitations.CAME, is_spent=is_quota_spent
        )
        update_blocks = views.added((), (), changed=[*updated.values()]).blocks if updated else ()
        return Reply((*reply.blocks, *update_blocks, *expiry_offer))
    name_only_count = sum(entry.is_only_name and entry.who.person_id is None for entry in planned)
    return views.added(
        [*added.values()],
        known,
        expected=name_only_count,
        skipped=skipped,
        changed=[*updated.values()],
        release=expiry_offer,
    )
