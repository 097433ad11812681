"""A role and a seat in words."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from bot.i18n import Arg, Day, Plural, Text, Usual, Words
from bot.models.members import Role


def role_words(role: Role) -> Text:
    match role:
        case Role.OBSERVER:
            return Text("observer")
        case Role.MEMBER:
            return Text("member")
        case Role.FACILITATOR:
            return Text("facilitator")
        case Role.COORDINATOR:
            return Text("coordinator")


def seat_words(stakeholder: str, role: Role, *, pending: bool = False) -> Words:
    """ "member for government", or the role alone for who has not chosen a stakeholder group."""
    words = role_words(role)
    match bool(stakeholder), pending:
        case True, True:
            return Text(
                "{role}, {stakeholder}, waiting to be confirmed",
                role=words,
                stakeholder=Usual(stakeholder),
            )
        case True, False:
            return Text("{role}, {stakeholder}", role=words, stakeholder=Usual(stakeholder))
        case False, True:
            return Text("{role}, waiting to be confirmed", role=words)
        case _:
            return words


def stakeholder_words(name: str) -> Words:
    return Text("{name}", name=Usual(name))


def capital(name: str) -> str:
    """A name where it begins a line: "Civil society"."""
    return name[:1].upper() + name[1:]


def gone_words(group: Arg, *, lost_role: bool) -> Words:
    """All that somebody who is gone reads of their group."""
    if lost_role:
        return Text("You no longer have your role in {group}.", group=group)
    return Text("You are no longer in the channel of {group}.", group=group)


def term_day(until: datetime) -> Day:
    """The last day of a term. It is the same for all readers."""
    return Day(until, "UTC")


def with_term(role: Words, until: datetime | None) -> Words:
    return role if until is None else Text("{role} until {day}", role=role, day=term_day(until))


def terms_ended(days: Iterable[datetime | None]) -> Words:
    """Of terms that are over, by the last day of each."""
    ended = [day for day in days if day is not None]
    if len({*ended}) > 1:
        return Plural("{n} term has ended.", "{n} terms have ended.", n=len(ended))
    return Plural("{n} term ended {day}.", "{n} terms ended {day}.", n=len(ended), day=term_day(ended[0]))


def in_a_row(number: int) -> Words:
    """Which term it is, from the second on."""
    named = {2: Text("second term"), 3: Text("third term"), 4: Text("fourth term")}
    return named.get(number) or Text("term number {n}", n=number)
