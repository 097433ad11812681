"""People from outside who take part by a public page: they have a number in the group, and no right."""

from __future__ import annotations

from bot.errors import permission_denied
from bot.framework.feature import CommandContext
from bot.i18n import Text
from bot.models.members import JoinMethod
from bot.rendering.phrases import disable_links
from storage.account import erased_accounts, linking
from storage.members import memberships
from storage.session import UnitOfWork


def without_links(call: CommandContext[UnitOfWork], typed: str) -> str:
    """What somebody from outside wrote leads nowhere. Members can link."""
    return typed if call.seat_or_none is not None else disable_links(typed)


def own_number(call: CommandContext[UnitOfWork]) -> int | None:
    """The caller's number in the group, also after they left it. None for people who were never members, or were
    removed."""
    if call.seat_or_none is not None:
        return call.seat_or_none.number
    if call.person.id is None:
        return None
    seat = memberships.find_latest(call.tx, call.group.id, call.person.id)
    return None if seat is None or seat.removed else seat.number


def must_be_welcome(call: CommandContext[UnitOfWork]) -> None:
    """Everybody who reads it can take part. Raises CommandError for who was removed."""
    person_id, tx, group = call.person.id, call.tx, call.group
    seat = None if person_id is None else memberships.find_latest(tx, group.id, person_id)
    known = [] if person_id is None else linking.list_accounts(tx, person_id)
    if (seat is not None and seat.removed) or erased_accounts.was_removed(
        tx, known or [call.account], group.id
    ):
        raise permission_denied(
            Text("A coordinator removed you from {group}, so you cannot comment.", group=group.name)
        )


def take_part(call: CommandContext[UnitOfWork]) -> int:
    """The caller's number. Who has none is a guest from now on. A guest who proves their address is called as they say:
    a forged e-mail may have given them another name."""
    tx, known = call.tx, call.request.known
    if call.seat_or_none is not None:
        return call.seat.number
    name = disable_links(known.name or call.person.name or call.account.user)
    person_id = tx.person_of(call.account, disable_links(call.person.name) or name, call.at)
    seat = memberships.find_latest(tx, call.group.id, person_id)
    if seat is None or seat.removed:
        return memberships.add_guest(tx, call.group.id, person_id, name, call.at)
    if known.mail and known.name and seat.arrival == JoinMethod.GUEST:
        memberships.set_name(tx, seat.id, seat.group_id, person_id, seat.number, name)
    return seat.number
