"""Charters: a group's rules for polls and decisions, each with its source.

A charter is a named preset plus the group's overrides. It passes its counting rules to polls as `PollRuleValues`, which
only the polls feature interprets.
"""

from collections.abc import Iterable, Mapping
from dataclasses import field, fields, replace
from datetime import timedelta
from fractions import Fraction
from typing import Any, Final, get_type_hints, override

from bot.domain.charter_values import (
    SETTING_PARSERS_BY_TYPE,
    SPECIAL_SETTING_PARSERS_BY_NAME,
    AppealStage,
    QuorumRule,
    serialize_charter_value,
)
from bot.domain.polls.houses import NamedHouse, parse_house_thresholds
from bot.frozen import frozen
from bot.i18n.languages import fold_case_and_accents

PollRuleValues = Mapping[str, str | int]
"""The rules of a poll by name: {"method": "vote", "threshold": ">=2/3 of voting"}."""

DEFAULT_CITATION_PREFIX: Final = "Convenor’s default"
"""The beginning of a citation for a setting that no published document specifies."""
GROUP_OVERRIDE_CITATION: Final = "override"
"""The source of a value that the group chose itself."""
NOT_INHERITED: Final = "none"
"""The value by which a kind of poll does without a threshold, houses or a quorum of the roll."""
CHARTER_CHANGE_POLL_KIND: Final = "charter"
ELECTION_POLL_KIND: Final = "election"
RESERVED_POLL_KINDS: Final = (CHARTER_CHANGE_POLL_KIND, ELECTION_POLL_KIND)
"""The kinds that govern changes of the rules and elections, if a charter defines them."""
MAX_KIND_NAME_LENGTH: Final = 30


class InvalidCharterError(ValueError):
    """A charter is invalid. The error names the `file`, the `key` in it and the `problem`."""

    def __init__(self, file: str, key: str, problem: str) -> None:
        super().__init__(f"{file}: {key}: {problem}")
        self.file = file
        self.key = key


@frozen(kw_only=True)
class PollPolicy:
    """A charter's settings for all polls, or for one kind of poll.

    None or an empty value means that the setting is unspecified. The field names are the keys in charter files.
    """

    # Voting
    methods: tuple[str, ...] = ()
    """The voting methods that a binding poll may use. The first is the default."""
    binding: bool | None = None
    """Whether a poll decides. Otherwise it informs the facilitator, who declares the outcome."""
    quick_polls: bool | None = None
    """Whether a poll with the proposer's own options is a quick poll, unless the proposer asks for a decision."""
    secret_quick_polls: bool | None = None
    """Whether a quick poll is a secret ballot by default. Otherwise its votes are shown live."""
    default_duration: timedelta | None = None
    """How long a poll is open by default."""
    min_duration: timedelta | None = None
    """The shortest time for which a poll may be open."""
    fixed_deadline: bool | None = None
    """Whether the deadline stays fixed after an objection in the last 24 hours. Otherwise it is extended once."""
    last_call: bool | None = None
    """Whether a binding poll is extended once, by three working days, if a stakeholder group has not voted."""
    visibility: str = ""
    """When individual votes become visible: "open" (immediately), "after" the close, or "secret" (never)."""
    proposer_role: str = ""
    """The lowest role that may open a poll: "member" or "facilitator"."""

    # Counting
    threshold: str = ""
    quorum: str = ""
    """How many must vote for there to be any result, as `parse_quorums` reads it."""
    decision_quorum: QuorumRule | None = None
    """The quorum for a decision. A result with fewer voters is non-binding."""
    group_threshold: str = ""
    group_quorum: Fraction | None = None
    groups: int | None = None
    """How many stakeholder groups must vote, or all if there are fewer."""
    represented_groups: int | None = None
    """How many stakeholder groups must have an eligible voter."""
    affiliation_cap: int | None = None
    """The affiliation cap: the maximum number of votes that count for one organisation."""
    tally_method: str = ""
    """The counting rule for ranked ballots."""
    min_votes_for: int | None = None
    """The minimum number of votes in favour."""
    max_share_abstaining: Fraction | None = None
    """The maximum share of abstentions among all votes. Above it, the question is postponed."""
    roll_quorum: str = ""
    """A quorum of the whole membership, including absent members, written like a threshold: ">1/2"."""
    houses: str = ""
    """The thresholds by which the houses pass a motion, as `parse_house_thresholds` reads them."""

    # Outcome
    designations: tuple[str, ...] = ()
    """The consensus levels that a facilitator can declare."""
    proposer_determines: bool | None = None
    """Whether a facilitator may declare the outcome of their own poll."""
    challenge_period: timedelta | None = None
    """How long an outcome can be challenged."""
    appeal_stages: tuple[AppealStage, ...] = ()
    """The appeal stages: who responds to a challenge, and then who decides each appeal."""

    @property
    def is_binding(self) -> bool:
        """Whether polls decide, as they do unless the charter says otherwise."""
        return self.binding is not False

    @property
    def lowest_opening_role(self) -> str:
        """The lowest role that may open a poll, which is "facilitator" unless the charter says otherwise."""
        return self.proposer_role or "facilitator"

    def to_rule_values(self, method: str) -> PollRuleValues:
        """Convert the counting settings to the rules of a poll.

        A flag is added for a policy that lets a facilitator declare the outcome.

        Args:
            method: The poll's voting method, such as "vote".

        Returns:
            The method and the specified counting rules, by name.
        """
        values = {name: getattr(self, name) for name in VOTE_COUNTING_SETTING_NAMES}
        rules = {name: value if isinstance(value, int) else str(value) for name, value in values.items() if value}
        if self.designations:
            rules["is_determined_by_facilitator"] = 1
        return frozendict({"method": method, **rules})

    def get_specified_settings(self) -> dict[str, Any]:
        """Return the settings that are specified, by name."""
        values = {setting.name: getattr(self, setting.name) for setting in fields(self)}
        return {name: value for name, value in values.items() if value not in (None, "", ())}

    def without_counting_rules(self) -> PollPolicy:
        """Return a copy in which the counting settings are unspecified, except for who has a vote."""
        return PollPolicy(
            **{
                name: value
                for name, value in self.get_specified_settings().items()
                if name not in VOTE_COUNTING_SETTING_NAMES or name == "affiliation_cap"
            }
        )

    def with_defaults(self, base: PollPolicy) -> PollPolicy:
        """Fill in the unspecified settings from another policy.

        Args:
            base: The policy that supplies the defaults.

        Returns:
            The combined policy.
        """
        settings = self.get_specified_settings()
        settings |= {name: "" for name, value in settings.items() if value == NOT_INHERITED}
        return replace(base, **settings)


SETTING_PARSERS: Final = {
    name: SPECIAL_SETTING_PARSERS_BY_NAME.get(name) or SETTING_PARSERS_BY_TYPE[kind]
    for name, kind in get_type_hints(PollPolicy).items()
}
"""The parser for each charter setting, by name. Each raises ValueError for an invalid value."""
VOTE_COUNTING_SETTING_NAMES: Final = (
    "threshold",
    "quorum",
    "group_threshold",
    "group_quorum",
    "groups",
    "affiliation_cap",
    "tally_method",
    "min_votes_for",
    "max_share_abstaining",
    "roll_quorum",
    "houses",
)
"""The settings that affect how votes are counted."""


@frozen
class CharterOverride:
    """A setting and its unparsed value, for all polls ("min_duration") or for one kind ("policy.min_duration")."""

    setting_path: str
    raw_value: str

    @property
    def kind(self) -> str:
        """The kind of poll as it was typed, or "" for all polls."""
        return self.setting_path.rpartition(".")[0]

    @property
    def name(self) -> str:
        """The name of the setting."""
        return self.setting_path.rpartition(".")[2]

    @override
    def __str__(self) -> str:
        return f"{self.setting_path}={self.raw_value}"


ONE_VOTE_PER_ORGANIZATION: Final = CharterOverride("affiliation_cap", "1")


@frozen
class CharterNote:
    """A rule that members apply themselves, in the words of its source."""

    text: str
    source: str


@frozen(kw_only=True)
class Charter:
    """The rules of a group: a preset, possibly with overrides."""

    preset: str
    title: str
    source_document: str
    default_poll_policy: PollPolicy
    """The settings for all polls."""
    policies_by_poll_kind: Mapping[str, PollPolicy] = field(default_factory=dict)
    """The settings that differ for each kind of poll."""
    notes: tuple[CharterNote, ...] = ()
    citations_by_setting: Mapping[str, str] = field(default_factory=dict)
    """The source of each setting, by key: "min_duration", or "policy.min_duration" for polls of the kind "policy"."""
    modules: tuple[str, ...] = field(default=(), compare=False)
    """The modules that a preset switches on. They are not rules, so a stored charter has none."""

    @property
    def is_modified(self) -> bool:
        """Whether the group has overridden a setting, other than the decision quorum, which is its own choice."""
        return any(
            source == GROUP_OVERRIDE_CITATION
            for key, source in self.citations_by_setting.items()
            if key != "decision_quorum"
        )

    @property
    def counts_by_stakeholder(self) -> bool:
        """Whether any kind of poll has a threshold or a quorum that depends on stakeholder groups."""
        return any(
            policy.group_threshold or policy.group_quorum or policy.groups or policy.represented_groups or policy.houses
            for policy in (self.default_poll_policy, *self.policies_by_poll_kind.values())
        )

    @property
    def has_seats(self) -> bool:
        """Whether any kind of poll gives votes to organisations."""
        return any(
            policy.affiliation_cap for policy in (self.default_poll_policy, *self.policies_by_poll_kind.values())
        )

    @property
    def listed_kinds(self) -> list[str]:
        """The kinds of poll from which a proposer chooses."""
        return [kind for kind in self.policies_by_poll_kind if kind not in RESERVED_POLL_KINDS]

    def is_kind_modified(self, kind: str) -> bool:
        """Return whether the group has defined a kind of poll, or overridden one of its settings."""
        sources = (source for key, source in self.citations_by_setting.items() if key.startswith(f"{kind}."))
        return GROUP_OVERRIDE_CITATION in sources

    def list_named_houses(self) -> list[NamedHouse]:
        """List the stakeholder groups to which any kind of poll gives a threshold by name."""
        policies = map(self.get_policy, ("", *self.policies_by_poll_kind))
        return [house for policy in policies if policy.houses for house in parse_house_thresholds(policy.houses).named]

    def get_kind_or_default(self, kind: str) -> str:
        """Return a kind of poll if the charter defines it, and otherwise "", which stands for ordinary polls."""
        return kind if kind in self.policies_by_poll_kind else ""

    def get_policy(self, kind: str | None) -> PollPolicy:
        """Return the effective settings for a kind of poll.

        A kind inherits its unspecified settings from the charter. If it has its own voting methods, it does
        not inherit the counting settings, except for the affiliation cap.

        Args:
            kind: The name of the kind, or None for ordinary polls.

        Raises:
            KeyError: The charter has no such kind.
        """
        if not kind:
            return self.default_poll_policy
        kind_policy = self.policies_by_poll_kind[kind]
        return kind_policy.with_defaults(
            self.default_poll_policy.without_counting_rules() if kind_policy.methods else self.default_poll_policy
        )

    def get_setting_citation(self, name: str, kind: str | None = None) -> str:
        """Return the source of the setting that applies to a kind of poll.

        Args:
            name: The name of the setting.
            kind: The name of the kind, or None for ordinary polls.

        Returns:
            The citation, or "" if the setting is unspecified.
        """
        of_kind = self.citations_by_setting.get(f"{kind}.{name}") if kind else None
        return of_kind or self.citations_by_setting.get(name, "")

    def with_setting(self, kind: str, name: str, value: Any, source: str) -> Charter:
        """Return a copy in which one setting has a new value.

        Args:
            kind: The kind of poll that it applies to, which may be a new one, or "" for all polls.
            name: The name of the setting.
            value: The parsed value.
            source: The citation for the new value.
        """
        key = f"{kind}.{name}" if kind else name
        sources = {**self.citations_by_setting, key: source}
        if not kind:
            return replace(
                self,
                default_poll_policy=replace(self.default_poll_policy, **{name: value}),
                citations_by_setting=sources,
            )
        kinds = {
            **self.policies_by_poll_kind,
            kind: replace(self.policies_by_poll_kind.get(kind, PollPolicy()), **{name: value}),
        }
        return replace(self, policies_by_poll_kind=kinds, citations_by_setting=sources)

    def to_json(self) -> dict[str, Any]:
        """Convert the charter to JSON-compatible data. `from_json` is the exact inverse."""
        data: dict[str, Any] = {
            "preset": self.preset,
            "title": self.title,
            "document": self.source_document,
            **self._serialize_policy(self.default_poll_policy, ""),
        }
        if self.policies_by_poll_kind:
            data["kinds"] = {
                kind: self._serialize_policy(policy, f"{kind}.") for kind, policy in self.policies_by_poll_kind.items()
            }
        if self.notes:
            data["notes"] = [{"text": note.text, "from": note.source} for note in self.notes]
        return data

    def _serialize_policy(self, policy: PollPolicy, prefix: str) -> dict[str, Any]:
        return {
            name: {"is": serialize_charter_value(value), "from": self.citations_by_setting[f"{prefix}{name}"]}
            for name, value in policy.get_specified_settings().items()
        }

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Charter:
        """Build a charter from the output of `to_json`.

        Args:
            data: The decoded JSON.

        Raises:
            InvalidCharterError: The data is not a valid charter.
        """
        return parse_charter(data, str(data.get("preset", "")))


def parse_charter(data: Mapping[str, Any], file: str) -> Charter:
    """Build a charter from the content of a preset file, or from the output of `Charter.to_json`.

    Args:
        data: The decoded TOML or JSON.
        file: The name to use in error messages.

    Returns:
        The validated charter.

    Raises:
        InvalidCharterError: A setting is missing, unknown or invalid, or has no source.
    """
    sources: dict[str, str] = {}

    def get_text(key: str) -> str:
        value = data.get(key)
        if not isinstance(value, str) or not value.strip():
            raise InvalidCharterError(file, key, "is needed, and must be text")
        return value

    def unwrap_value(entry: Any, key: str, name: str = "is") -> Any:
        """Return the value of a `{is, from}` table, after checking that it has a source."""
        if not isinstance(entry, Mapping) or entry.keys() != {name, "from"}:
            raise InvalidCharterError(file, key, f'is written {{ {name} = …, from = "source and section" }}')
        if not isinstance(entry["from"], str) or not entry["from"].strip():
            raise InvalidCharterError(file, key, "needs its source")
        return entry[name]

    def parse_setting(entry: Any, name: str, key: str) -> Any:
        raw = unwrap_value(entry, key)
        try:
            value = SETTING_PARSERS[name](raw)
        except ValueError as error:
            raise InvalidCharterError(file, key, str(error)) from None
        sources[key] = entry["from"]
        return value

    def parse_policy(table: Mapping[str, Any], prefix: str) -> PollPolicy:
        if unknown := table.keys() - SETTING_PARSERS.keys():
            raise InvalidCharterError(file, prefix + min(unknown), "is not known")
        return PollPolicy(**{name: parse_setting(entry, name, prefix + name) for name, entry in table.items()})

    kinds = data.get("kinds", {})
    if not isinstance(kinds, Mapping) or not all(isinstance(table, Mapping) for table in kinds.values()):
        raise InvalidCharterError(file, "kinds", "is a table of tables")
    if wrong := [kind for kind in kinds if not is_valid_kind_name(kind)]:
        raise InvalidCharterError(file, f"kinds.{wrong[0]}", "must be a short name without . | or =")
    charter = Charter(
        preset=get_text("preset"),
        title=get_text("title"),
        source_document=get_text("document"),
        default_poll_policy=parse_policy(
            {name: value for name, value in data.items() if name not in _METADATA_KEYS}, ""
        ),
        policies_by_poll_kind={kind: parse_policy(table, f"{kind}.") for kind, table in kinds.items()},
        notes=tuple(
            CharterNote(str(unwrap_value(note, "notes", "text")), note["from"]) for note in data.get("notes", ())
        ),
        citations_by_setting=sources,
    )
    _validate_charter(charter, file)
    return charter


def fold_kind_name(name: str) -> str:
    """Return the form in which the names of kinds are compared: without case, accents or extra spaces."""
    return " ".join(fold_case_and_accents(name).split())


def find_kind(kinds: Iterable[str], name: str) -> str | None:
    """Return the kind of poll with a name, however it is spelled, or None."""
    return next((kind for kind in kinds if fold_kind_name(kind) == fold_kind_name(name)), None)


def is_valid_kind_name(name: str) -> bool:
    """Return whether a kind of poll can have a name. The excluded characters are the separators of overrides."""
    return 0 < len(name) <= MAX_KIND_NAME_LENGTH and {*name}.isdisjoint(".|=")


def _validate_charter(charter: Charter, file: str) -> None:
    """Raise InvalidCharterError if the methods are missing or the durations contradict each other."""
    if not charter.default_poll_policy.methods:
        raise InvalidCharterError(file, "methods", "is needed")
    for kind in ("", *charter.policies_by_poll_kind):
        policy = charter.get_policy(kind)
        key = f"{kind}.default_duration" if kind else "default_duration"
        if policy.min_duration and policy.default_duration and policy.default_duration < policy.min_duration:
            raise InvalidCharterError(file, key, "is shorter than the minimum")


_METADATA_KEYS: Final = ("preset", "title", "document", "kinds", "notes")
