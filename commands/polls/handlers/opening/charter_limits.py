"""The charter that a poll is opened under: what it gives, and what it does not let a poll fall short of.

A binding poll takes a method of the charter, and its rules then bind it: its parameters may ask for more, never for
less. An advisory poll decides nothing, so it may use another method, with rules of its own.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import fields, replace
from datetime import datetime, timedelta
from typing import Any

from bot.errors import CommandError, FieldError
from bot.frozen import frozen
from bot.i18n import Code, LazyText, Text, join_and, verbatim
from bot.models.charter_values import format_duration
from bot.models.charters import OVERRIDE, Charter, PollPolicy, Ruled, load_charter
from commands.polls.commands import Open
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.poll_rules import PollRules, RollSize, TallyMethod, load_rules
from commands.polls.rules.strictness import loosened
from commands.polls.rules.thresholds import Threshold
from commands.polls.views.decision_rule import threshold_words
from storage.charters import charters
from storage.charters.charters import StoredCharter
from storage.polls.polls import Poll, PollBase
from storage.polls.states import Reasons, Visibility
from storage.session import UnitOfWork

_METHODS = frozenset(method.value for method in VotingMethod)
_KNOWN = frozenset(each.name for each in fields(PollRules))
_FITS: Mapping[str, Callable[[VotingMethod], bool]] = {
    "threshold": lambda method: method.takes_threshold,
    "group_threshold": lambda method: method.takes_threshold,
    "least": lambda method: method.takes_threshold,
    "cap": lambda method: method.traits.decides,
    "groups": lambda method: method.traits.decides,
    "most_against": lambda method: bool(method.traits.against),
}
"""The rules that only some methods can apply."""
TIME_TO_READ = timedelta(hours=24)
"""Before a new question closes, at least. The charter may ask for more. It is never more than half of the poll's
time."""


def lacks(ruled: Ruled) -> tuple[str, ...]:
    """The method and the rules that no poll can apply yet; empty where it can be held."""
    method = str(ruled["method"])
    if method not in _METHODS:
        return (method, *(name for name in ruled if name not in _KNOWN))
    poll_method = VotingMethod(method)
    unfit = {name for name, fits in _FITS.items() if not fits(poll_method)}
    if ruled.get("counting") != TallyMethod.DEBIAN:
        unfit.add("ratio")
    return tuple(name for name in ruled if name not in _KNOWN or name in unfit)


@frozen
class Bounds:
    """The charter in force, and its terms for polls of one kind."""

    kept: StoredCharter
    charter: Charter
    kind: str
    terms: PollPolicy

    def lasting(self, otherwise: timedelta) -> timedelta:
        """How long a poll is open unless somebody says so: what the charter calls usual, or `otherwise`, as
        far as that is not too short for it."""
        return self.terms.usual or max(self.terms.minimum or otherwise, otherwise)

    def method(self, options: Sequence[str], *, decides: bool = False) -> VotingMethod | None:
        """The usual method for a poll with, or without, options of its own; if it `decides`, one whose
        result people do not have to interpret."""
        fitting = [each for each in self.methods if each.has_options == bool(options)]
        return next((each for each in fitting if each.traits.decides or not decides), None)

    @property
    def methods(self) -> tuple[VotingMethod, ...]:
        """Those of the charter by which polls can be held."""
        return tuple(VotingMethod(name) for name in self.terms.methods if not lacks(self.terms.ruled(name)))

    def rules(self, method: VotingMethod) -> PollRules | None:
        """What the charter asks of a poll by this method; None where it does not have the method."""
        if method.value not in self.terms.methods or lacks(ruled := self.terms.ruled(method.value)):
            return None
        return PollRules.from_json(ruled)

    def source(self, name: str) -> LazyText:
        """Where the term comes from, in words."""
        return source(self.charter, name, self.kind)


def source(charter: Charter, name: str, kind: str) -> LazyText:
    text = charter.source(name, kind)
    if not text:  # What it leaves unsaid is the threshold of a vote.
        return Text("a majority")
    if text.startswith("our choice"):
        return Text("our choice")
    return Text("chosen by the group") if text == OVERRIDE else verbatim(text)


def terms_of(tx: UnitOfWork, poll: PollBase) -> PollPolicy:
    """What the charter of the poll says of polls of its kind."""
    poll_charter = charters.of_poll(tx, poll.id)
    return load_charter(poll_charter.rules).of(poll_charter.kind)


def bounds_of(
    tx: UnitOfWork, group_id: int, kind: str, faults: list[FieldError], stored: StoredCharter | None = None
) -> Bounds:
    """The charter in force, or the one that is `stored`. A kind of poll that it does not know is a fault."""
    stored = stored or charters.get_current(tx, group_id)
    charter = load_charter(stored.rules)
    if kind and kind not in charter.kinds:
        text = Text("Your rules know no kinds of polls. Leave it out.")
        if charter.kinds:
            kinds = join_and(*map(Code, charter.kinds))
            text = Text("Your rules know no kind “{kind}”. Choose one of {kinds}.", kind=kind, kinds=kinds)
        faults.append(FieldError("kind", text))
        kind = ""
    return Bounds(stored, charter, kind, charter.of(kind))


def binds(bounds: Bounds, method: VotingMethod, proposal: Open, faults: list[FieldError]) -> bool:
    """Whether a poll by this method would bind the group."""
    terms = bounds.terms
    within = method in bounds.methods
    if not within and (proposal.binding or bounds.kind):
        faults.append(FieldError("method", _other_method(bounds)))
    elif within and proposal.binding and terms.binding is False:
        text = Text(
            "Under your rules polls only advise ({source}). Leave out {binding}.",
            source=bounds.source("binding"),
            binding=Code("binding:yes"),
        )
        faults.append(FieldError("binding", text))
    return terms.binding is not False and within if proposal.binding is None else proposal.binding


def _other_method(bounds: Bounds) -> LazyText:
    methods = join_and(*map(Code, bounds.terms.methods))
    if not bounds.methods:
        return Text("Your rules ask for {methods}, which Convenor cannot do yet.", methods=methods)
    return Text(
        "Your rules decide this by {methods} ({source}). To ask for advice only, add {binding}.",
        methods=methods,
        source=bounds.source("methods"),
        binding=Code("binding:no"),
    )


def too_short(bounds: Bounds, at: datetime, opens_at: datetime, closes_at: datetime) -> Iterator[FieldError]:
    minimum, length = bounds.terms.minimum, closes_at - opens_at
    if minimum and length < minimum:
        needed = format_duration(minimum)
        text = Text(
            "The rules need {needed}. Your poll has {given}.", needed=needed, given=format_duration(length)
        )
        # What opens at once opens when the button is pressed.
        hours = int(minimum / timedelta(hours=1))
        enough = f"in {hours} hours" if opens_at == at else f"{opens_at + minimum:%Y-%m-%dT%H:%MZ}"
        yield FieldError("closes", text, ((Text("Use {needed}", needed=needed), enough),), edits=True)


def wrong_visibility(bounds: Bounds, visibility: Visibility) -> Iterator[FieldError]:
    required = bounds.terms.visibility
    if bounds.terms.cap and visibility is Visibility.SECRET:
        text = Text(
            "Your rules limit the votes of each organisation ({source}). That cannot be"
            " counted in secret. Leave out {secret}.",
            source=bounds.source("cap"),
            secret=Code("secret:yes"),
        )
        yield FieldError("secret", text)
    elif required and required != visibility:
        text = Text(
            "Your rules ask for {visibility} ({source}). Leave it out.",
            visibility=Code(f"visibility:{required}"),
            source=bounds.source("visibility"),
        )
        yield FieldError("visibility", text)


_PARAMETERS = {"counting": "rule", "houses": "threshold", "ratio": "threshold"}
"""Rules that are typed under other names than they are kept under."""


def tightened(bounds: Bounds, base: PollRules, typed: dict[str, Any], faults: list[FieldError]) -> PollRules:
    """The charter's rules with what was typed, which may ask for more."""
    rules = replace(base, **typed)
    faults += [
        FieldError(_PARAMETERS.get(name, name), _too_little(bounds, base, name))
        for name in _weaker(bounds, rules, base)
        if name in typed
    ]
    return rules


def _weaker(bounds: Bounds, rules: PollRules, base: PollRules) -> tuple[str, ...]:
    """In what the rules of a poll ask for less. How rankings are counted, and what carries a motion in the houses, is
    free where the charter does not say it."""
    if not bounds.terms.counting:
        base = replace(base, counting=rules.counting, places=rules.places)
    if not bounds.terms.houses:
        base = replace(base, houses=rules.houses)
    return loosened(rules, base)


def _too_little(bounds: Bounds, base: PollRules, name: str) -> LazyText:
    value = getattr(base, name)
    if isinstance(value, Threshold):
        words: LazyText = threshold_words(value)
    else:
        words = Text("{asked}", asked=Code(str(bounds.terms.ruled(base.method).get(name, value))))
    return Text(
        "Your rules ask for {asked} ({source}). A poll can ask for more, not for less.",
        asked=words,
        source=bounds.source(name),
    )


def check_roll(bounds: Bounds, roll: Sequence[RollSize]) -> None:
    """Raises CommandError for a roll on which the charter cannot be kept."""
    present, needed = _groups(roll), bounds.terms.represented or 0
    if present < needed:
        text = Text(
            "Your rules need members from {needed} stakeholder groups ({source}). You have"
            " {present}. Ask others to join: {join}",
            needed=needed,
            source=bounds.source("represented"),
            present=present,
            join=Code("/member join"),
        )
        raise CommandError(text)


def _groups(roll: Sequence[RollSize]) -> int:
    return sum(1 for size in roll if size.stakeholder and size.seats)


def bounds_now(tx: UnitOfWork, poll: Poll) -> Bounds:
    """The charter under which a planned poll opens: the one in force now."""
    stored = charters.get_current(tx, poll.group_id)
    charter, kind = load_charter(stored.rules), charters.of_poll(tx, poll.id).kind
    is_ruled = kind in ("", *charter.kinds) and not poll.is_check_in
    return Bounds(stored, charter, kind, charter.of(kind) if is_ruled else PollPolicy())


def still_fits(
    bounds: Bounds, poll: Poll, rules: PollRules, lasts: timedelta, roll: Sequence[RollSize]
) -> bool:
    """Whether a poll that was planned under another charter may open under this one."""
    terms = bounds.terms
    base = bounds.rules(rules.method)
    if base is None:
        return not poll.binding and not bounds.kind
    return (
        not _weaker(bounds, rules, base)
        and lasts >= (terms.minimum or timedelta(0))
        and terms.visibility in ("", poll.visibility)
        and (terms.reasons != Reasons.REQUIRED or poll.reasons == Reasons.REQUIRED)
        and not (poll.binding and terms.binding is False)
        and _groups(roll) >= (terms.represented or 0)
    )


def time_to_read(tx: UnitOfWork, poll: Poll) -> timedelta:
    """How long it stays open after an edit, at least. Where silence counts as agreement, half of the poll's time:
    nobody agrees by not having looked again."""
    lasting = poll.closes_at - poll.opens_at
    minimum = terms_of(tx, poll).minimum or timedelta()
    return lasting / 2 if load_rules(poll.rules).assents else min(max(TIME_TO_READ, minimum), lasting / 2)
