"""A role and a seat in words."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from bot.i18n import LazyText, Plural, ShortDay, StakeholderName, Text, TextArg
from bot.models.members import Role


def format_role(role: Role) -> Text:
    match role:
        case Role.OBSERVER:
            return Text("observer")
        case Role.MEMBER:
            return Text("member")
        case Role.FACILITATOR:
            return Text("facilitator")
        case Role.COORDINATOR:
            return Text("coordinator")


def seat_words(stakeholder: str, role: Role, *, pending: bool = False) -> LazyText:
    """ "member for government", or the role alone for who has not chosen a stakeholder group."""
    words = format_role(role)
    match bool(stakeholder), pending:
        case True, True:
            return Text(
                "{role}, {stakeholder}, waiting to be confirmed",
                role=words,
                stakeholder=StakeholderName(stakeholder),
            )
        case True, False:
            return Text("{role}, {stakeholder}", role=words, stakeholder=StakeholderName(stakeholder))
        case False, True:
            return Text("{role}, waiting to be confirmed", role=words)
        case _:
            return words


def format_stakeholder(name: str) -> LazyText:
    return Text("{name}", name=StakeholderName(name))


def capitalize_first(name: str) -> str:
    """A name where it begins a line: "Civil society"."""
    return name[:1].upper() + name[1:]


def gone_words(group: TextArg, *, lost_role: bool) -> LazyText:
    """All that somebody who is gone reads of their group."""
    if lost_role:
        return Text("You no longer have your role in {group}.", group=group)
    return Text("You are no longer in the channel of {group}.", group=group)


def term_day(until: datetime) -> ShortDay:
    """The last day of a term. It is the same for all readers."""
    return ShortDay(until, "UTC")


def with_term(role: LazyText, until: datetime | None) -> LazyText:
    return role if until is None else Text("{role} until {day}", role=role, day=term_day(until))


def terms_ended(days: Iterable[datetime | None]) -> LazyText:
    """Of terms that are over, by the last day of each."""
    ended = [day for day in days if day is not None]
    if len({*ended}) > 1:
        return Plural("{n} term has ended.", "{n} terms have ended.", n=len(ended))
    return Plural("{n} term ended {day}.", "{n} terms ended {day}.", n=len(ended), day=term_day(ended[0]))


def in_a_row(number: int) -> LazyText:
    """Which term it is, from the second on."""
    named = {2: Text("second term"), 3: Text("third term"), 4: Text("fourth term")}
    return named.get(number) or Text("term number {n}", n=number)
