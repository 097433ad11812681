"""How stakeholder groups and members are found by what people type."""

from __future__ import annotations

from collections.abc import Sequence

from bot.errors import Fault, Refusal, Why, not_found
from bot.framework.commands import Named
from bot.framework.feature import Call, Suits
from bot.i18n import Code, Text, Usual, listing
from bot.i18n.input_words import in_english, meanings, read_also
from bot.models.interactions import Suggestion
from bot.models.members import OFFERED_STAKEHOLDERS
from bot.models.notifications import MAILED
from bot.ports import Web
from bot.rendering.role_labels import capital, stakeholder_words
from commands.general.members.commands import STAKEHOLDER
from commands.general.members.rules import fitting
from storage.account import linking
from storage.db.normalize import folded
from storage.groups import groups
from storage.groups.groups import Stakeholder
from storage.members import memberships
from storage.members.memberships import MemberSeat
from storage.session import Session


def find_stakeholder(call: Call[Session], typed: str, by_key: bool) -> Stakeholder:
    """By name, without case and accents; the beginning is enough where only one begins so. A button
    carries the id."""
    offered = groups.open_stakeholders(call.tx, call.group.id)
    keyed = (each for each in offered if by_key and typed == str(each.id))
    return next(keyed, None) or match(offered, typed)


def match(offered: Sequence[Stakeholder], typed: str) -> Stakeholder:
    """Raises Refusal where none or several fit."""
    names = [each.folded for each in offered]
    # As one writes names of channels, too: `civil-society`.
    spaced = folded(typed.replace("-", " ").replace("_", " "))
    places = fitting(folded(typed), names) or fitting(spaced, names) or _in_another_language(spaced, names)
    # `as government`, `the government group`
    places = places or [place for place, name in enumerate(names) if f" {name} " in f" {spaced} "]
    if len(places) == 1:
        return offered[places[0]]
    if not offered:
        add = Code("/group set stakeholders:")
        raise not_found(
            Text("This group has no stakeholder groups yet. A coordinator adds them with {set}.", set=add)
        )
    possible = listing(*(Usual(offered[place].name) for place in places or range(len(offered))))
    if places:
        raise Refusal(Text("“{typed}” can be {names}. Write it in full.", typed=typed, names=possible))
    text = Text("There is no stakeholder group “{typed}”. There are: {names}.", typed=typed, names=possible)
    answers = tuple((stakeholder_words(capital(each.name)), each.name) for each in offered[:_BUTTONS])
    raise Refusal(text, Why.NOT_FOUND, (Fault(STAKEHOLDER, text, answers, edits=True),))


def _in_another_language(typed: str, names: Sequence[str]) -> list[int]:
    """By its name in another language, or by an everyday word. `government` is understood in a group that calls it
    *pouvoirs publics*."""
    read_also(typed)
    for each in OFFERED_STAKEHOLDERS:
        called = meanings(each.source)
        everyday = {folded(each.source), *_EVERYDAY.get(each.source, "").split()}
        if fitting(typed, [*called]) or not everyday.isdisjoint((typed, *in_english(typed))):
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


def suggest_stakeholders(call: Call[Session], typed: str, suits: Suits) -> list[Suggestion]:
    offered = groups.open_stakeholders(call.tx, call.group.id) if call.group_or_none else ()
    fits = (each for each in offered if folded(typed) in each.folded and suits(each))
    return [Suggestion(each.name, stakeholder_words(each.name)) for each in fits]


def address_of(tx: Session, web: Web | None, seat: MemberSeat) -> str:
    """The e-mail address of a member. Empty: none is known."""
    mailed = (each for each in linking.accounts(tx, seat.person_id) if each.platform == MAILED)
    return next((web.address_of(tx, account) for account in mailed), "") if web else ""


def seat_of(call: Call[Session], who: Named | None) -> MemberSeat:
    """The seat of somebody who was named, or one's own. Raises Refusal where they have none."""
    seat_id = call.seat.id if who is None else who.seat_id
    seat = None if seat_id is None else memberships.seat(call.tx, seat_id)
    if seat is None:
        assert who is not None
        raise not_found(
            Text(
                "{name} is not a member of {group}. To see who is: {list}",
                name=who.name,
                group=call.group.name,
                list=Code("/member list"),
            )
        )
    return seat
