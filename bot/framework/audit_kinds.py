"""The kinds of audit entry. Each is declared as an `OrdinaryAct` or as a `PrivilegedAct`, which reports list."""

from collections.abc import Callable, Collection, Mapping
from dataclasses import KW_ONLY
from enum import Enum, auto
from typing import Any

from bot.frozen import frozen
from bot.i18n import LazyText, Text


class AuditVisibility(Enum):
    """Who can read the entries of a kind."""

    MEMBERS = auto()
    PUBLIC = auto()
    """Anyone can, if an entry has only the facts that its kind declares public. See `AuditCatalog.is_public`."""
    ANONYMOUS = auto()
    """They are shown without their actor's name."""


@frozen
class OrdinaryAct:
    """A kind of audit entry for everyday activity, such as opening a poll. Compare `PrivilegedAct`."""

    description: Text
    _: KW_ONLY
    visibility: AuditVisibility = AuditVisibility.MEMBERS
    public_facts: tuple[str, ...] = ()
    """The names of the facts that anybody may read for ever."""
    public_texts: tuple[str, ...] = ()
    """The names of the facts that members wrote and can edit. They are public while the subject still has them."""


@frozen
class PrivilegedAct:
    """A kind of audit entry for a use of authority over a person or a procedure, such as overruling an objection.

    Reports count these, except those that Convenor made automatically. An entry of an anonymous kind that has no actor
    does count: a workspace administrator made it.
    """

    description: Text
    format_count: Callable[[int], LazyText]
    """`(count)`: the phrase for a report, such as "2 objections overruled"."""
    _: KW_ONLY
    only_on_others: bool = False
    """Whether the act is privileged only when it is done to somebody else.

    An entry then counts only if its fact `participant` or `participants` names somebody other than its actor.
    """
    visibility: AuditVisibility = AuditVisibility.MEMBERS
    public_facts: tuple[str, ...] = ()
    public_texts: tuple[str, ...] = ()
    """These two are as in `OrdinaryAct`."""


Act = OrdinaryAct | PrivilegedAct


class AuditCatalog:
    """The kinds of audit entry that the installed features declare."""

    def __init__(self, acts: Mapping[str, Act]) -> None:
        self.descriptions = {kind: act.description for kind, act in acts.items()}
        self.anonymous_kinds = frozenset(
            kind for kind, act in acts.items() if act.visibility is AuditVisibility.ANONYMOUS
        )
        """Those that are shown without their actor's name."""
        self.public_acts = {kind: act for kind, act in acts.items() if act.visibility is AuditVisibility.PUBLIC}
        """Those of which the public may know."""
        self.privileged_acts = {kind: act for kind, act in acts.items() if isinstance(act, PrivilegedAct)}
        """Those that record the use of a role's power."""

    def is_public(self, kind: str, facts: Mapping[str, Any], current_texts: Collection[str]) -> bool:
        """Return whether the public may read an entry in full. An empty fact counts as absent.

        Args:
            current_texts: What the entry's subject says now, from `current_texts_hook`.
        """
        act = self.public_acts.get(kind)
        if act is None:
            return False
        for name, value in facts.items():
            if name in act.public_facts or value in ("", []):
                continue
            texts = value if isinstance(value, list) else [value]
            if name not in act.public_texts or not all(text in current_texts for text in texts):
                return False
        return True
