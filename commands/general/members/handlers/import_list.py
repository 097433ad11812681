"""`/member import`: adds people from a pasted list, all of them or nobody. Tables, invitations, terms and changes
to members are shown first."""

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
"""Faulty lines in one answer."""


def import_list(ctx: CommandContext[UnitOfWork], command: Import) -> Reply:
    pasted = PastedList(command.list_)
    if len(pasted.lines) > MOST_LINES:
        raise invalid_argument(
            "list", Text("The list has more than {most} lines. Please paste it in parts.", most=MOST_LINES)
        )
    until = terms_of_office.wanted_end(command.until, Role.MEMBER, ctx.locale.zone, ctx.now)
    planned, left_out, faults = _planned(ctx, pasted, until)
    changes.require_free_seats(ctx, coming((each.seat, each.wish) for each in planned))
    changed = [each for each in planned if each.seat and is_changed(each.seat, each.wish)]
    new = [each for each in planned if not _is_known(ctx, each)]
    known = [each.seat.name for each in planned if each.seat and _is_known(ctx, each) and each not in changed]
    is_one_name = not {*",|@\n"} & {*command.list_}  # Any words would pass for somebody's name.
    needs_check = bool(changed) or any(each.address or each.wish.until for each in new)
    is_shown_first = is_one_name or pasted.is_table or needs_check
    if is_shown_first and not command.send:
        given = {"list": command.list_, **({"until": f"{until:%Y-%m-%d}"} if until else {})}
        table = TableReading(pasted.unused, tuple(left_out)) if pasted.is_table else None
        return invitations.preview(ctx, given, new, changed, known, faults, table)
    if faults and not (command.skip or is_shown_first):
        one_line = len(pasted.lines) == 1 and command.list_.count("@") > 1
        raise _refusal(faults, together=one_line)
    return _seat(ctx, new, changed, known, len(faults))


def _planned(
    ctx: CommandContext[UnitOfWork], pasted: PastedList, until: datetime | None
) -> tuple[list[Planned], list[ListedPerson], list[LazyText]]:
    """Who stands in the list, whom it excludes, and what is wrong in it. `until`: for lines without a date."""
    sitting: dict[str, list[int]] = {}
    for person_id, name in memberships.names(ctx.tx, ctx.group.id):
        sitting.setdefault(name, []).append(person_id)
    offered = groups.list_open_stakeholders(ctx.tx, ctx.group.id)
    planned: list[tuple[int, Planned]] = []
    faults: list[tuple[int, LazyText]] = []
    left_out: list[ListedPerson] = []
    first: dict[object, int] = {}

    def is_stakeholder(name: str) -> bool:
        with suppress(CommandError):
            return bool(match(offered, name))
        return False

    for number, line in pasted.lines:
        try:
            for person in pasted.people(line, is_stakeholder):
                if person.inactive:
                    left_out.append(person)
                    continue
                plan = _plan(ctx, person, sitting, offered, _term(ctx, person, until))
                _must_be_new(plan, number, first)
                planned.append((number, plan))
        except CommandError as refusal:
            faults.append((number, refusal.text))
    if any(plan.address for _, plan in planned):
        # In a list of addresses, somebody without one was forgotten.
        lacking = [(number, plan) for number, plan in planned if plan.is_only_name]
        planned = [each for each in planned if each not in lacking]
        faults += [
            (number, Text("{name} has no e-mail address.", name=plan.who.name)) for number, plan in lacking
        ]
    told = [
        Text("Line {line}: {fault}", line=number, fault=fault)
        for number, fault in sorted(faults, key=itemgetter(0))
    ]
    return [plan for _, plan in planned], left_out, [*told]


def _term(ctx: CommandContext[UnitOfWork], read: ListedPerson, otherwise: datetime | None) -> datetime | None:
    """A list may tell of terms that are over. A year alone means its last day. Raises CommandError."""
    if read.role is Role.OBSERVER or not read.until:
        return None if read.role is Role.OBSERVER else otherwise
    typed = f"{read.until}-12-31" if re.fullmatch("2[0-9]{3}", read.until) else read.until
    try:
        return terms_of_office.last_day(
            parse_datetime_argument(typed, ctx.locale, ctx.now, DayBoundary.END), ctx.locale.zone
        )
    except ConversionError as bad:
        raise CommandError(
            Text("“{typed}” is no clear day. Write it like 2028-12-31.", typed=read.until)
        ) from bad


def _plan(
    ctx: CommandContext[UnitOfWork],
    read: ListedPerson,
    sitting: Mapping[str, Sequence[int]],
    offered: Sequence[StakeholderGroup],
    until: datetime | None,
) -> Planned:
    """`sitting`: the persons of the group, by their folded names. Raises CommandError."""
    stakeholder = match(offered, read.stakeholder) if read.stakeholder else None
    wish = MembershipRequest(stakeholder, read.role, read.region, read.affiliation, until=until)
    account = None
    if not read.address:
        account = ctx.request.known.mentions.get(read.who) or _known_account(ctx, read.who)
    if account is None and read.who.startswith(("@", "<")):
        raise CommandError(Text("I do not know {who} here.", who=read.who))
    if (why := why_not_account(ctx, account, read.who)) is not None:
        raise CommandError(why)
    person_id = invitations.person_with(ctx, read.address) if read.address else None
    if read.address and invitation_views.has_web_address(read.who):
        raise CommandError(Text("A name cannot have a web address: {name}", name=read.who))
    if account is not None:
        person_id = people.find_person_id(ctx.tx, account)
        known = ctx.request.known.called(account) if person_id is None else people.name_of(ctx.tx, person_id)
        who = PersonRef(known, account, person_id)
        seat = seat_before(ctx, who)
    elif (
        person_id is not None
        and (seat := memberships.find_latest(ctx.tx, ctx.group.id, person_id)) is not None
    ):
        # Anybody can make an address a guest, with any name, by an e-mail to a mailing list.
        who = PersonRef(read.who if seat.arrival == JoinMethod.GUEST else seat.name, None, person_id)
    else:
        seat = _called(ctx, read, sitting.get(normalize_name(read.who), ()))
        who = PersonRef(read.who, None, person_id or (seat.person_id if seat else None))
    if seat and seat.until is None and stakeholder and seat.stakeholder_id not in (None, stakeholder.id):
        raise CommandError(
            Text(
                "{name} is already in this stakeholder group: {place}.",
                name=seat.name,
                place=seat.stakeholder,
            )
        )
    plan = Planned(who, wish, seat, read.address, read.language)
    _require_permitted(ctx, plan)
    return plan


def _require_permitted(ctx: CommandContext[UnitOfWork], plan: Planned) -> None:
    """Check the rules for offices before anything is saved, so that the preview can name the line."""
    seat, wish = plan.seat, plan.wish
    if seat is None or seat.until is not None:
        offices.require_can_appoint(ctx, wish.role, seat)
        return
    if plan.address and invitations.lacks_address(ctx.tx, seat):
        offices.require_can_hand_over(ctx, seat)
    if is_changed(seat, wish):
        changes.require_can_describe(ctx, seat, changes.described(seat, wish.region, wish.affiliation))
        if (wanted := position_of(seat, wish)) != Office.of(seat):
            offices.require_can_change(ctx, seat, wanted)


def _called(ctx: CommandContext[UnitOfWork], read: ListedPerson, persons: Sequence[int]) -> Member | None:
    """The member among the `persons` with this name. Strangers choose their names: a coordinator says whether one of
    them is who is meant. Raises CommandError where there are several."""
    held = (memberships.find_latest(ctx.tx, ctx.group.id, person_id) for person_id in persons)
    same = [each for each in held if each and each.is_present and not each.is_new(ctx.now)]
    if read.address:  # It is not theirs, so a member who has an address is somebody else.
        same = [each for each in same if not get_email_address(ctx.tx, ctx.web, each)]
    name = read.who
    if len(same) > 1:
        raise CommandError(
            Text(
                "Several people here are called “{who}”. Add the e-mail address of the one you mean.",
                who=name,
            )
            if not ctx.tx.capabilities.get(ctx.account).has_mentions
            else Text("Several people here are called “{who}”. Mention the one you mean with @.", who=name)
        )
    return same[0] if same else None


def _known_account(ctx: CommandContext[UnitOfWork], typed: str) -> AccountRef | None:
    """A name without @ means an account only where it is exactly what the platform calls one that we
    have met; display names prove nothing."""
    asking = ctx.account
    for user in dict.fromkeys((typed, typed.casefold())):
        account = AccountRef(asking.platform, asking.space, user)
        if people.find_person_id(ctx.tx, account) is not None:
            return account
    return None


def _must_be_new(plan: Planned, number: int, first: dict[object, int]) -> None:
    """Raises CommandError about somebody whom an earlier line names already. `first` are the lines by whom they mean."""
    for whom in _marks(plan):
        earlier = first.setdefault(whom, number)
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
    """What nobody else has."""
    if plan.address:
        yield canonical_mailbox(plan.address)
    yield plan.who.person_id or plan.who.account or (plan.address or normalize_name(plan.who.name))


def _refusal(faults: Sequence[LazyText], *, together: bool) -> CommandError:
    """`together`: several people seem to stand in one line."""
    texts = [*faults[:SHOWN]]
    if rest := len(faults) - len(texts):
        texts.append(Plural("{n} more line does not fit.", "{n} more lines do not fit.", n=rest))
    if together:
        hint = Text("Each person needs a line, or a {bar} before the next.", bar=Code("|"))
    else:
        hint = Text("Correct these lines, or delete them. Then send the list again.")
    return CommandError(
        hint, ErrorCode.MALFORMED, (*(FieldError("list", each) for each in texts), FieldError("", hint))
    )


def _is_known(ctx: CommandContext[UnitOfWork], plan: Planned) -> bool:
    """Whether there is nothing to add. Somebody who is known by name only gets the address."""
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
    for each in changed:
        assert each.seat is not None, "only members change"
        update(ctx, each.seat, each.wish)
        updated[each.seat.number] = each.seat.name
    added: dict[int, str] = {}
    invited: list[str] = []
    for each in planned:
        if each.address and (
            each.seat is None or each.seat.until is not None or invitations.lacks_address(ctx.tx, each.seat)
        ):
            added[invitations.invite(ctx, each)] = each.who.name
            invited.append(each.who.name)
        else:
            added[give_seat(ctx, each.who, each.seat, each.wish)] = each.who.name
    ctx.emit(MembersChanged(tuple(added | updated)))
    release = release_offer(ctx) if any(each.wish.until for each in (*planned, *changed)) else ()
    if invited:
        waiting, is_spent = invitations.send_some(ctx, ctx.group)
        others = [name for name in added.values() if name not in invited]
        sent = invitation_views.sent(invited, others, known, waiting, invitations.CAME, is_spent=is_spent)
        more = views.added((), (), changed=[*updated.values()]).blocks if updated else ()
        return Reply((*sent.blocks, *more, *release))
    expected = sum(each.is_only_name and each.who.person_id is None for each in planned)
    return views.added(
        [*added.values()],
        known,
        expected=expected,
        skipped=skipped,
        changed=[*updated.values()],
        release=release,
    )
