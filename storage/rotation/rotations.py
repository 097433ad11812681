"""Rotations: the role, the recurrence, the participants, and public draws of their order."""

from collections.abc import Iterable
from datetime import datetime
from functools import lru_cache
from typing import NamedTuple

import sqlalchemy as sa
from sqlmodel import Field, col, select

from storage.db.base import KeptText, Model, moment, table
from storage.db.session import Session
from storage.engine.dead_letters import GIVEN_UP
from storage.engine.outbox import OUTBOX
from storage.groups.tables import COORDINATES, in_own_groups


class Rota(Model, table=True):
    """A rotation of a role. Lists of numbers are stored as text: see `numbers` and `joined`."""

    __tablename__ = "rota"
    __table_args__ = (sa.UniqueConstraint("group_id", "number"),)

    id: int = Field(default=None, primary_key=True)
    key: KeptText = Field(unique=True)
    group_id: int = Field(foreign_key="group.id")
    number: int
    role: KeptText
    rule: KeptText
    """The recurrence rule."""
    anchor: datetime = moment()
    """The first occurrence of the rule."""
    pool: KeptText
    """The ids of the stakeholder groups that take part, or empty for all."""
    share: KeptText
    holders: int
    seed: KeptText
    """The seed that breaks ties in the order."""
    created_at: datetime = moment()
    ended: bool = False
    badge: KeptText = Field(default="", sa_column_kwargs={"server_default": ""})
    """The address of a role or user group that moves with each turn, and `badge_name`: "@facilitator"."""
    badge_name: KeptText = Field(default="", sa_column_kwargs={"server_default": ""})
    people: KeptText = Field(default="", sa_column_kwargs={"server_default": ""})
    """The numbers of the participants, if they were named individually. Otherwise `pool` applies."""
    draw_pool: KeptText = ""
    """The participants of the latest draw, in their announced order."""
    draw_sources: KeptText = ""
    """The sources of randomness of the latest draw, one on each line."""
    draw_values: KeptText = ""
    """The numbers from those sources, or empty until they are known."""
    drawn: KeptText = ""
    """The order that resulted from the latest completed draw."""
    draw_limit: int = Field(default=0, sa_column_kwargs={"server_default": sa.text("0")})
    """How many people of one organisation may have a turn before everyone else has had one, or 0 for no limit."""
    draw_together: KeptText = Field(default="", sa_column_kwargs={"server_default": ""})
    """The participants of each organisation that exceeds `draw_limit`, one organisation on each line."""

    @property
    def short(self) -> str:
        """The id that people type."""
        return f"R-{self.number}"


ROTA = table(Rota)


@lru_cache(maxsize=64)  # It is called for each of thousands of members.
def numbers(joined: str) -> tuple[int, ...]:
    """Parse a comma-separated list of numbers."""
    return tuple(map(int, joined.split(","))) if joined else ()


def joined(values: Iterable[int]) -> str:
    """Format numbers as a comma-separated list."""
    return ",".join(map(str, values))


def by_number(session: Session, group_id: int, number: int) -> Rota | None:
    """Return the group's rotation with this number, or None."""
    return session.exec(select(Rota).where(Rota.group_id == group_id, Rota.number == number)).first()


def by_key(session: Session, key: str) -> Rota | None:
    """Return the rotation with this key in any group, or None."""
    return session.exec(select(Rota).where(Rota.key == key)).first()


def by_id(session: Session, rota_id: int) -> Rota:
    """Return the rotation with this id, which must exist."""
    return session.get_one(Rota, rota_id)


def listed(session: Session, group_id: int) -> list[Rota]:
    """List a group's rotations, oldest first."""
    return list(session.exec(select(Rota).where(Rota.group_id == group_id).order_by(col(Rota.number))))


def running(session: Session, group_id: int) -> list[Rota]:
    """List a group's rotations that have not ended, oldest first."""
    return [rota for rota in listed(session, group_id) if not rota.ended]


class Undelivered(NamedTuple):
    """A platform role that the bot was not allowed to assign."""

    group_id: int
    key: str
    address: str
    name: str


_IS_REFUSED = (OUTBOX.c.address == ROTA.c.badge) & GIVEN_UP & ~ROTA.c.ended
BADGE_REFUSED = in_own_groups(ROTA, COORDINATES).join(OUTBOX, _IS_REFUSED)
"""For `Overview.sought`."""


def refused_badges(session: Session, group_id: int) -> list[Undelivered]:
    """List the platform roles of a group's running rotations that could not be assigned."""
    query = sa.select(ROTA.c.group_id, ROTA.c.key, ROTA.c.badge, ROTA.c.badge_name).join(OUTBOX, _IS_REFUSED)
    statement = query.where(ROTA.c.group_id == group_id).order_by(ROTA.c.id)
    return [Undelivered(*row) for row in session.exec(statement).all()]
