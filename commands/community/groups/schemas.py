"""The read models of groups."""

from pydantic import AwareDatetime

from bot.domain.members import JoinPolicy
from bot.domain.schemas import (
    Action,
    Break,
    CursorPage,
    GroupRef,
    OverviewSection,
    Schema,
    Seats,
    StakeholderGroupRef,
)


class Group(GroupRef):
    """A working group."""

    description: str | None
    language: str
    modules: list[str]
    """The names of the modules that are switched on."""
    voter_count: int
    seats: Seats | None
    """Null if the decision rules give votes to people."""
    represented_stakeholder_group_count: int
    """The stakeholder groups that have a voting member, or a seat if votes belong to organisations."""
    facilitator_names: list[str]
    """Who has the current turn or, if no one has, the permanent facilitators."""
    holidays: list[Break]
    """The current and future breaks of all its series."""
    closed_at: AwareDatetime | None


class NewMenuEntry(Action):
    """Something that the viewer may create."""

    description: str
    section: str | None
    """The heading under which it is listed, if any."""


class SetupTask(Schema):
    """A task in a new group's checklist. The first unfinished one has the primary action."""

    title: str
    description: str
    is_done: bool
    action: Action


class SetupChecklist(Schema):
    """The tasks with which a coordinator sets up a new group."""

    introduction: str
    progress_label: str
    tasks: list[SetupTask]
    hide: Action


class GroupOverview(Schema):
    """What a group's overview page offers besides the read models of the features."""

    actions: list[NewMenuEntry]
    """The entries of the New menu, beginning with the core features."""
    sections: list[OverviewSection]
    """What features and plugins contribute."""
    checklist: SetupChecklist | None
    """Null if it is complete or hidden, or if the viewer is not a coordinator."""
    rules_title: str
    """The title of the decision rules in force."""
    facilitator_offices: dict[str, str]
    """The titles of those who can facilitate and have one, by name."""


class GroupSummary(Schema):
    """A group in a list."""

    address: str
    name: str
    description: str | None


class GroupList(CursorPage[GroupSummary], use_attribute_docstrings=True):
    """A page of public groups."""

    joined: list[GroupSummary]
    """The open groups in which the caller is an active member, without descriptions."""


class StakeholderGroupSize(StakeholderGroupRef):
    """A stakeholder group with its size."""

    voter_count: int
    seats: Seats | None
    """Null if it has none, or if votes belong to people."""


class Channel(Schema):
    """A channel or mailing list in which a group's polls and results are posted."""

    label: str
    actions: list[Action]


class CoordinatorSettings(Schema):
    """The settings that only coordinators see."""

    join_policy: JoinPolicy
    votes_need_approval: bool
    """Whether votes belong to organisations, so that nobody gets one by joining, whatever the policy."""
    channels: list[Channel]
    recipient_count: int
    """The mailing lists and webhooks that receive the group's data."""


class GroupModule(Schema):
    """An optional module, and its state in a group."""

    name: str
    title: str
    description: str
    is_on: bool
    obligation: str | None
    """Why it cannot be switched off, or null if nothing locks it."""
    actions: list[Action]
    """The action that switches it, if the viewer may."""


class GroupSettings(Schema):
    """A group's settings."""

    public_from: AwareDatetime | None
    """Null if the group is private."""
    stakeholder_groups: list[StakeholderGroupSize]
    coordinator_settings: CoordinatorSettings | None
    actions: dict[str, list[Action]]
    """What the viewer may do, by the section of the settings."""
