"""The read models of related groups."""

from typing import Literal

from pydantic import AwareDatetime

from bot.domain.schemas import Action, Schema, SinglePage


class RelatedGroup(Schema):
    """A group's parent group, or one of its subgroups."""

    name: str
    address: str | None
    """Null unless that group is public."""
    relation: Literal["parent", "subgroup"]
    is_approved: bool
    """False for an application that the parent group has yet to approve."""
    mandate_ends_at: AwareDatetime | None
    summary: str
    """The relation, the mandate and the reason for its latest change, in words."""
    actions: list[Action]


class RelatedGroups(SinglePage[RelatedGroup]):
    """A group's parent group and subgroups. The public sees only approved links to other public groups."""

    actions: list[Action]
