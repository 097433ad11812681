"""The defaults and minimum requirements that a charter sets for a poll.

A binding poll uses one of the charter's methods and is bound by its rules: the proposer may make them
stricter, never weaker. A non-binding poll decides nothing, so it may use another method with rules of its
own.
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
_KNOWN = frozenset(field.name for field in fields(PollRules))
_FITS: Mapping[str, Callable[[VotingMethod], bool]] = {
    "threshold": lambda method: method.takes_threshold,
    "group_threshold": lambda method: method.takes_threshold,
    "least": lambda method: method.takes_threshold,
    "cap": lambda method: method.traits.decides,
    "groups": lambda method: method.traits.decides,
    "most_against": lambda method: bool(method.traits.against),
}
"""The rules that only some methods support, each with the test for such a method."""
TIME_TO_READ = timedelta(hours=24)
"""The usual minimum time between an edit and the deadline. See `get_time_to_read`."""


def lacks(ruled: Ruled) -> tuple[str, ...]:
    """List the method and rules of a charter that polls cannot apply.

    Args:
        rule_values: The rules for one method, by name.

    Returns:
        Their names. Empty if a poll can be held under these rules.
    """
    method = str(ruled["method"])
    if method not in _METHODS:
        return (method, *(name for name in ruled if name not in _KNOWN))
    poll_method = VotingMethod(method)
    unsupported = {name for name, fits in _FITS.items() if not fits(poll_method)}
    if ruled.get("counting") != TallyMethod.DEBIAN:
        unsupported.add("ratio")
    return tuple(name for name in ruled if name not in _KNOWN or name in unsupported)


@frozen
class Bounds:
    """A charter, with its policy for one kind of poll."""

    kept: StoredCharter
    charter: Charter
    kind: str
    terms: PollPolicy

    def lasting(self, otherwise: timedelta) -> timedelta:
        """Return the charter's usual duration or, without one, `fallback` raised to the charter's minimum."""
        return self.terms.usual or max(self.terms.minimum or otherwise, otherwise)

    def method(self, options: Sequence[str], *, decides: bool = False) -> VotingMethod | None:
        """Return the charter's first method that suits a poll with, or without, options of its own.

        With `must_decide`, methods whose result needs interpretation are skipped.
        """
        candidates = [method for method in self.methods if method.has_options == bool(options)]
        return next((method for method in candidates if method.traits.decides or not decides), None)

    @property
    def methods(self) -> tuple[VotingMethod, ...]:
        """The charter's methods under which polls can be held."""
        return tuple(VotingMethod(name) for name in self.terms.methods if not lacks(self.terms.ruled(name)))

    def rules(self, method: VotingMethod) -> PollRules | None:
        """Return the charter's rules for a method, or None if it lacks the method or they are unsupported."""
        if method.value not in self.terms.methods or lacks(rule_values := self.terms.ruled(method.value)):
            return None
        return PollRules.from_json(rule_values)

    def source(self, name: str) -> LazyText:
        """Format the source of the named rule, for citing in a message."""
        return source(self.charter, name, self.kind)


def source(charter: Charter, name: str, kind: str) -> LazyText:
    """Format the source that a charter gives for one of its rules, for citing in a message."""
    text = charter.source(name, kind)
    if not text:  # The only rule without a source is the default threshold of a vote.
        return Text("a majority")
    if text.startswith("our choice"):
        return Text("our choice")
    return Text("chosen by the group") if text == OVERRIDE else verbatim(text)


def terms_of(tx: UnitOfWork, poll: PollBase) -> PollPolicy:
    """Return the policy that a poll's charter sets for polls of its kind.

    Args:
        tx: The unit of work.
        poll: The poll. Its own charter applies, even if the group has adopted another since.
    """
    poll_charter = charters.of_poll(tx, poll.id)
    return load_charter(poll_charter.rules).of(poll_charter.kind)


def bounds_of(
    tx: UnitOfWork, group_id: int, kind: str, faults: list[FieldError], stored: StoredCharter | None = None
) -> Bounds:
    """Return the limits of the charter in force, or of `stored`, for a kind of poll.

    An unknown kind adds to `errors`, and the default policy is used.
    """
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
    """Return whether a poll by this method would bind the group. Conflicts with the charter add to `errors`."""
    policy = bounds.terms
    is_charter_method = method in bounds.methods
    if not is_charter_method and (proposal.binding or bounds.kind):
        faults.append(FieldError("method", _other_method(bounds)))
    elif is_charter_method and proposal.binding and policy.binding is False:
        text = Text(
            "Under your rules polls only advise ({source}). Leave out {binding}.",
            source=bounds.source("binding"),
            binding=Code("binding:yes"),
        )
        faults.append(FieldError("binding", text))
    return policy.binding is not False and is_charter_method if proposal.binding is None else proposal.binding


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
    """Yield an error, with a suggested deadline, if a poll is shorter than the charter's minimum."""
    minimum, duration = bounds.terms.minimum, closes_at - opens_at
    if minimum and duration < minimum:
        needed = format_duration(minimum)
        text = Text(
            "The rules need {needed}. Your poll has {given}.", needed=needed, given=format_duration(duration)
        )
        # A poll that opens at once does so when the button is clicked, so its deadline is relative.
        hours = int(minimum / timedelta(hours=1))
        suggestion = f"in {hours} hours" if opens_at == at else f"{opens_at + minimum:%Y-%m-%dT%H:%MZ}"
        yield FieldError("closes", text, ((Text("Use {needed}", needed=needed), suggestion),), edits=True)


def wrong_visibility(bounds: Bounds, visibility: Visibility) -> Iterator[FieldError]:
    """Yield an error if the charter does not allow this visibility of votes."""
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
"""The command parameters that are named differently from the rules that they set."""


def tightened(bounds: Bounds, base: PollRules, typed: dict[str, Any], faults: list[FieldError]) -> PollRules:
    """Return the charter's rules with the requested changes. Each one that weakens them adds to `errors`."""
    rules = replace(base, **typed)
    faults += [
        FieldError(_PARAMETERS.get(name, name), _too_little(bounds, base, name))
        for name in _weaker(bounds, rules, base)
        if name in typed
    ]
    return rules


def _weaker(bounds: Bounds, rules: PollRules, base: PollRules) -> tuple[str, ...]:
    """List the rules in which a poll is weaker than the charter.

    The tally method and the thresholds of houses are free unless the charter sets them.
    """
    if not bounds.terms.counting:
        base = replace(base, counting=rules.counting, places=rules.places)
    if not bounds.terms.houses:
        base = replace(base, houses=rules.houses)
    return loosened(rules, base)


def _too_little(bounds: Bounds, base: PollRules, name: str) -> LazyText:
    value = getattr(base, name)
    if isinstance(value, Threshold):
        required: LazyText = threshold_words(value)
    else:
        required = Text("{asked}", asked=Code(str(bounds.terms.ruled(base.method).get(name, value))))
    return Text(
        "Your rules ask for {asked} ({source}). A poll can ask for more, not for less.",
        asked=required,
        source=bounds.source(name),
    )


def check_roll(bounds: Bounds, roll: Sequence[RollSize]) -> None:
    """Check that a roll has members from as many stakeholder groups as the charter requires."""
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
    """Return the limits under which a scheduled poll opens, which are those of the charter now in force."""
    stored = charters.get_current(tx, poll.group_id)
    charter, kind = load_charter(stored.rules), charters.of_poll(tx, poll.id).kind
    is_governed = kind in ("", *charter.kinds) and not poll.is_check_in
    return Bounds(stored, charter, kind, charter.of(kind) if is_governed else PollPolicy())


def still_fits(
    bounds: Bounds, poll: Poll, rules: PollRules, lasts: timedelta, roll: Sequence[RollSize]
) -> bool:
    """Return whether a poll that was scheduled under an earlier charter may open under these limits."""
    policy = bounds.terms
    base = bounds.rules(rules.method)
    if base is None:
        return not poll.binding and not bounds.kind
    return (
        not _weaker(bounds, rules, base)
        and lasts >= (policy.minimum or timedelta(0))
        and policy.visibility in ("", poll.visibility)
        and (policy.reasons != Reasons.REQUIRED or poll.reasons == Reasons.REQUIRED)
        and not (poll.binding and policy.binding is False)
        and _groups(roll) >= (policy.represented or 0)
    )


def time_to_read(tx: UnitOfWork, poll: Poll) -> timedelta:
    """Return how long a poll must stay open after an edit.

    It is a day or the charter's minimum, whichever is longer, but at most half of the poll's duration.
    Where silence is consent it is always half, so that nobody agrees merely by not looking again.
    """
    duration = poll.closes_at - poll.opens_at
    minimum = terms_of(tx, poll).minimum or timedelta()
    return duration / 2 if load_rules(poll.rules).assents else min(max(TIME_TO_READ, minimum), duration / 2)
