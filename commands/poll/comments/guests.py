"""People from outside who take part by a public page: they have a number in the group, and no right."""

from __future__ import annotations

from bot.feature import Call
from bot.refusals import not_allowed
from bot.text import Text
from storage.groups import links, seats
from storage.person import erased_accounts
from storage.session import Session

JOINER = "\u2060"
"""Nobody sees it. An address with it is no link, in a browser, a chat or an e-mail."""


def without_links(call: Call[Session], typed: str) -> str:
    """What somebody from outside wrote leads nowhere. Members can link."""
    return typed if call.seat_or_none is not None else typed.replace("://", f":{JOINER}//")


def own_number(call: Call[Session]) -> int | None:
    """The caller's number in the group, also after they left it. None for people who were never members, or were
    removed."""
    if call.seat_or_none is not None:
        return call.seat_or_none.number
    if call.person.id is None:
        return None
    seat = seats.latest(call.tx, call.group.id, call.person.id)
    return None if seat is None or seat.removed else seat.number


def must_be_welcome(call: Call[Session]) -> None:
    """Everybody who reads it can take part. Raises Refusal for who was removed."""
    person_id, tx, group = call.person.id, call.tx, call.group
    seat = None if person_id is None else seats.latest(tx, group.id, person_id)
    known = [] if person_id is None else links.accounts(tx, person_id)
    if (seat is not None and seat.removed) or erased_accounts.was_removed(
        tx, known or [call.account], group.id
    ):
        raise not_allowed(
            Text("A coordinator removed you from {group}, so you cannot comment.", group=group.name)
        )


def add(call: Call[Session]) -> int:
    """The caller is a guest from now on. Returns their number."""
    name = without_links(call, call.request.known.name or call.person.name or call.account.user)
    person_id = call.tx.person_of(call.account, name, call.at)
    return seats.add_guest(call.tx, call.group.id, person_id, name, call.at)
