"""A role and a seat in words."""

from __future__ import annotations

from bot.people import Role
from bot.text import Arg, Text, Usual, Words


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
