"""The read models of rotations."""

from collections import Counter
from enum import StrEnum
from typing import override

from pydantic import AwareDatetime

from bot.domain.schemas import (
    Action,
    CsvCell,
    Exportable,
    PersonRef,
    Schema,
    SeriesDetails,
    SinglePage,
    StakeholderGroupRef,
)
from commands.rotation.domain.standing import TurnStanding
from storage.rotation.rotations import TurnSharingRule


class TurnState(StrEnum):
    """The status of a turn."""

    PLANNED = "planned"
    CONFIRMED = "confirmed"
    """It has not started, and all its holders have accepted it."""
    CURRENT = "current"
    ENDED = "ended"
    SKIPPED = "skipped"
    CANCELLED = "cancelled"


class Turn(Exportable):
    """A turn in a rotation."""

    id: str
    rotation_id: str
    role_label: str
    is_facilitation: bool
    state: TurnState
    standing: TurnStanding
    standing_label: str | None
    """The standing in two words. Null if it is settled."""
    standing_note: str | None
    """The same in sentences, with the reason."""
    starts_at: AwareDatetime
    ends_at: AwareDatetime
    last_day: AwareDatetime
    """An instant on its last day: a day before it ends, or its start."""
    holders: list[PersonRef]
    """With the stakeholder group for which they serve, which is public."""
    backup: PersonRef | None
    explanation: str
    """How its holders were chosen."""
    swap_request: str | None
    """The pending request to swap it or hand it over. Only the member who asked and the one who is asked get it."""
    actions: list[Action]

    csv_columns = (
        "id",
        "role",
        "state",
        "starts_at",
        "ends_at",
        "holders",
        "stakeholder_groups",
        "backup",
        "explanation",
    )

    @override
    def to_csv_row(self) -> tuple[CsvCell, ...]:
        """Return a value for each of `csv_columns`."""
        return (
            self.id,
            self.role_label,
            self.state,
            self.starts_at,
            self.ends_at,
            [person.name for person in self.holders],
            [person.stakeholder_group.name for person in self.holders if person.stakeholder_group],
            self.backup.name if self.backup else None,
            self.explanation,
        )

    @property
    def is_upcoming(self) -> bool:
        """Whether it is still to start."""
        return self.state in (TurnState.PLANNED, TurnState.CONFIRMED)

    @property
    def is_remaining(self) -> bool:
        """Whether it is current or upcoming."""
        return self.state is TurnState.CURRENT or self.is_upcoming


class TurnShare(Schema):
    """The number of turns that a stakeholder group has had."""

    stakeholder_group: StakeholderGroupRef
    turn_count: int


class Rotation(Schema):
    """A rotation of a role."""

    id: str
    title: str
    has_ended: bool
    series: SeriesDetails
    follows_meetings: bool
    """Whether a turn starts with each meeting. The series then only says on which days meetings count."""
    has_chosen_order: bool
    """Whether people or stakeholder groups serve in the order of a coordinator's list."""
    own_next_turn_at: AwareDatetime | None
    """When the caller's next turn is planned to start, which may be after all of `turns`, or an estimate."""
    own_next_turn_label: str | None
    recurrence_label: str
    """The rules that decide the order and, for members, who is left out for now."""
    announces_handovers: bool
    sharing: TurnSharingRule
    turns: list[Turn]
    """The latest turns that have started, and the next ones, earliest first."""
    selected_turn: Turn | None
    """The turn whose id was given instead of the rotation's."""
    shares: list[TurnShare]
    """Empty while fewer than two stakeholder groups have participants."""
    turn_count_without_stakeholder_group: int | None
    """The turns of the members without a stakeholder group, if they count as one more group."""
    double_role_warning: str | None
    """Who has a turn in another rotation at the same time, if anybody."""
    double_role_actions: list[Action]
    """What the caller can do about that."""
    actions: list[Action]

    @property
    def stakeholder_groups(self) -> list[StakeholderGroupRef | None]:
        """Those that have a share, and then those of other holders. None stands for holders who have none."""
        sharing = (share.stakeholder_group for share in self.shares)
        serving = (holder.stakeholder_group for turn in self.turns for holder in turn.holders)
        return list(dict.fromkeys((*sharing, *serving)))

    @property
    def turn_counts(self) -> Counter[StakeholderGroupRef | None]:
        """The turns so far by stakeholder group. None stands for members without one, if they count as a group."""
        counts: Counter[StakeholderGroupRef | None] = Counter(
            {share.stakeholder_group: share.turn_count for share in self.shares}
        )
        if self.turn_count_without_stakeholder_group is not None:
            counts[None] = self.turn_count_without_stakeholder_group
        return counts

    @property
    def equal_share(self) -> float:
        """The number of turns that each stakeholder group would have had if all had the same, or 0 without any."""
        counts = self.turn_counts
        return counts.total() / len(counts) if counts else 0

    @property
    def share_scale(self) -> float:
        """The number of turns that fills a bar. An equal share is half of it, unless a count would not fit."""
        return max([2 * self.equal_share, *self.turn_counts.values()])


class RotationList(SinglePage[Rotation]):
    """A group's rotations that have not ended."""

    actions: list[Action]


class TurnKey(Schema):
    """The path parameter of a turn."""

    turn: str


class TurnList(SinglePage[Turn]):
    """The current turn and the next turn of each rotation."""
