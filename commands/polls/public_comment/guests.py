"""People from outside who take part by a public page: they have a number in the group, and no right."""

from __future__ import annotations

from bot.errors import permission_denied
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.members import JoinMethod
from bot.rendering.phrases import disable_links
from storage.account import erased_accounts, linking
from storage.members import memberships
from storage.session import UnitOfWork


def without_links(ctx: CommandContext[UnitOfWork], typed: str) -> str:
    """What somebody from outside wrote leads nowhere. Members can link."""
    return typed if ctx.membership_or_none is not None else disable_links(typed)


def own_number(ctx: CommandContext[UnitOfWork]) -> int | None:
    """The caller's number in the group, also after they left it. None for people who were never members, or were
    removed."""
    if ctx.membership_or_none is not None:
        return ctx.membership_or_none.number
    if ctx.person.id is None:
        return None
    seat = memberships.find_latest(ctx.tx, ctx.group.id, ctx.person.id)
    return None if seat is None or seat.removed else seat.number


def must_be_welcome(ctx: CommandContext[UnitOfWork]) -> None:
    """Everybody who reads it can take part. Raises CommandError for who was removed."""
    person_id, tx, group = ctx.person.id, ctx.tx, ctx.group
    seat = None if person_id is None else memberships.find_latest(tx, group.id, person_id)
    known = [] if person_id is None else linking.list_accounts(tx, person_id)
    if (seat is not None and seat.removed) or erased_accounts.was_removed(
        tx, known or [ctx.account], group.id
    ):
        raise permission_denied(
            Text("A coordinator removed you from {group}, so you cannot comment.", group=group.name)
        )


def take_part(ctx: CommandContext[UnitOfWork]) -> int:
    """The caller's number. Who has none is a guest from now on. A guest who proves their address is called as they say:
    a forged e-mail may have given them another name."""
    tx, known = ctx.tx, ctx.request.known
    if ctx.membership_or_none is not None:
        return ctx.membership.number
    name = disable_links(known.name or ctx.person.name or ctx.account.user)
    person_id = tx.person_of(ctx.account, disable_links(ctx.person.name) or name, ctx.now)
    seat = memberships.find_latest(tx, ctx.group.id, person_id)
    if seat is None or seat.removed:
        return memberships.add_guest(tx, ctx.group.id, person_id, name, ctx.now)
    if known.mail and known.name and seat.arrival == JoinMethod.GUEST:
        memberships.set_name(tx, seat.id, seat.group_id, person_id, seat.number, name)
    return seat.number
