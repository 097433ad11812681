"""The read models of decision rules."""

from enum import StrEnum

from pydantic import AwareDatetime

from bot.domain.schemas import Action, FilterNumber, FilterText, Schema, SinglePage
from commands.governance.charters.commands import VoteHolderChoice


class PresetCategory(StrEnum):
    """The field in which a set of decision rules is used."""

    GENERAL = "general"
    INTERNET_GOVERNANCE = "internet_governance"
    OPEN_SOURCE = "open_source"
    INTERGOVERNMENTAL = "intergovernmental"
    MEETINGS = "meetings"


class Preset(Schema):
    """A set of decision rules that a group can adopt."""

    id: str
    title: str
    category: PresetCategory
    summary: str
    """What a proposal needs in order to pass."""


class PresetList(SinglePage[Preset]):
    """All presets."""


class Setting(Schema):
    """One rule."""

    name: str
    label: str
    value_label: str
    source: str | None
    """Where the rule comes from. Null for Convenor's own defaults."""


class Note(Schema):
    """A rule that Convenor does not enforce."""

    text: str
    source: str | None


class DecisionKind(Schema):
    """A kind of decision, which a proposer can choose by its name."""

    name: str
    summary: str
    """What a proposal of this kind needs in order to pass, and how long its vote lasts."""


class Version(Schema):
    """A version of a group's charter."""

    number: int
    title: str
    adopted_at: AwareDatetime


class Rules(Preset):
    """A group's decision rules, an earlier version of them, or a preset."""

    version: Version | None
    """Null for a preset or a proposal."""
    proposed_in: str | None
    """The id of the poll, if its proposal was asked for."""
    is_in_force: bool
    votes: VoteHolderChoice
    """Who has a vote in an ordinary decision."""
    source_document: str | None
    quorum_summary: str
    """Only the figures, such as "4 of 16"."""
    quorum_label: str
    """The quorum for the group's current size."""
    visibility_label: str
    settings: list[Setting]
    settings_by_poll_kind: dict[str, list[Setting]]
    kinds: list[DecisionKind]
    notes: list[Note]
    versions: list[Version]
    actions: list[Action]


class RulesFilters(Schema):
    """Which rules to read. The default is those in force."""

    preset: FilterText = ""
    version: FilterNumber | None = None
    proposal: FilterNumber | None = None
    """The number of a poll on the rules: 7 for P-7."""


class ComparisonFilters(Schema):
    """The rules to compare with those in force."""

    preset: FilterText = ""
    """The id of a preset."""
    votes: VoteHolderChoice | None = None
    """Who would have a vote. It is ignored if the preset itself gives votes to organisations."""


class Difference(Schema):
    """A rule that would change. A value is null if those rules have no such requirement."""

    label: str
    current: str | None
    proposed: str | None


class RulesComparison(Schema):
    """What would change if a group adopted a preset."""

    current: Preset
    proposed: Preset
    differences: list[Difference]
    is_unchanged: bool
    keeps_overrides: bool
    """Whether the proposal keeps settings of the group's own that the preset drops if `votes` is not given."""
    needs_vote: bool
    """False while the group is forming, when a coordinator can change the rules directly."""
    vote_label: str | None
    """How long the vote would last, and who must take part. Null if no vote is needed."""
    actions: list[Action]
