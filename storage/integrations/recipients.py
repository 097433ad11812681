"""Recipients outside a group: webhooks and mailing lists.

Each one has an owner, the coordinator who added or last resumed it. Being paused is derived from the owner's
membership, so no way of leaving a group can be overlooked.
"""

from datetime import datetime
from enum import StrEnum
from typing import Any, Final, NamedTuple

import sqlalchemy as sa
from sqlmodel import col

from bot.addresses import WEB_ADDRESS_PREFIX, ChannelRef
from bot.domain.members import GroupProfile
from bot.ids import ParticipantNumber
from storage.db.session import Session
from storage.groups import groups
from storage.groups.tables import (
    ACTIVE_MEMBERSHIP_CONDITION,
    IS_COORDINATOR_CONDITION,
    GroupChannel,
    Membership,
    select_rows_in_person_groups,
)
from storage.integrations.webhooks import Webhook


class RecipientKind(StrEnum):
    """What sends the data."""

    WEBHOOK = "webhook"
    MAILING_LIST = "list"


class ExternalRecipient(NamedTuple):
    """One recipient. `key` is unique within its kind. `name` is a host or an email address."""

    kind: str
    key: str
    name: str
    owner_number: ParticipantNumber | None
    """None after a restore, because the backup cannot tell whether the recipient was removed later."""
    is_owner_active_member: bool

    def is_paused(self, group: GroupProfile, now: datetime) -> bool:
        """Return whether nothing may be sent. The data of a public group needs no owner to vouch for it."""
        return self.owner_number is None or not (self.is_owner_active_member or group.was_public_at(now))


class _Source(NamedTuple):
    """Where the recipients of one kind are stored."""

    model: type[Webhook | GroupChannel]
    key: sa.SQLColumnExpression[str]
    name: sa.SQLColumnExpression[str]
    condition: sa.ColumnElement[bool]


# With `like()`, SQLite would compile the combined inbox queries again for each execution.
_IS_MAILING_LIST = col(GroupChannel.address).startswith(f"{WEB_ADDRESS_PREFIX}/") & col(GroupChannel.address).contains(
    "@"
)
_SOURCES: Final = {
    RecipientKind.WEBHOOK: _Source(Webhook, col(Webhook.key), col(Webhook.host), sa.true()),
    RecipientKind.MAILING_LIST: _Source(
        GroupChannel, sa.type_coerce(col(GroupChannel.address), sa.String), col(GroupChannel.name), _IS_MAILING_LIST
    ),
}
EXTERNAL_RECIPIENT_INBOX_QUERIES = tuple(
    select_rows_in_person_groups(source.model, IS_COORDINATOR_CONDITION, source.condition)
    for source in _SOURCES.values()
)
"""The inbox queries for recipients of the groups that the person coordinates."""


def list_recipients(session: Session, group_id: int) -> list[ExternalRecipient]:
    """List the recipients of a group, by kind and name."""

    def select_recipients(kind: RecipientKind, source: _Source) -> sa.Select[*tuple[Any, ...]]:
        owner = col(source.model.owner_number)
        is_present = sa.exists().where(
            col(Membership.group_id) == group_id, col(Membership.number) == owner, ACTIVE_MEMBERSHIP_CONDITION
        )
        columns: tuple[sa.SQLColumnExpression[Any], ...] = (
            sa.literal(kind.value).label("kind"),
            source.key,
            source.name.label("name"),
            owner,
            is_present,
        )
        return sa.select(*columns).where(col(source.model.group_id) == group_id, source.condition)

    query = sa.union_all(*(select_recipients(*item) for item in _SOURCES.items())).order_by("kind", "name")
    return [ExternalRecipient(*row) for row in session.exec(query).all()]


def list_paused(session: Session, group: GroupProfile, now: datetime) -> list[ExternalRecipient]:
    """List the recipients of a group that are paused."""
    return [recipient for recipient in list_recipients(session, group.id) if recipient.is_paused(group, now)]


def is_paused(session: Session, group: GroupProfile, key: str, now: datetime) -> bool:
    """Return whether the recipient with this key is paused."""
    return any(recipient.key == key for recipient in list_paused(session, group, now))


def is_mailing_list_paused(session: Session, address: ChannelRef, now: datetime) -> bool:
    """Return whether the mailing list with this outbox address is paused."""
    group = groups.find_by_channel(session, address)
    return group is not None and is_paused(session, group, str(address), now)


def set_owner(session: Session, kind: RecipientKind, key: str, owner_number: ParticipantNumber) -> None:
    """Make a participant responsible for a recipient, which resumes it."""
    source = _SOURCES[kind]
    session.exec(sa.update(source.model).where(source.key == key).values(owner_number=owner_number))


def pause_for_all_groups(session: Session) -> None:
    """Pause every recipient on this server."""
    for source in _SOURCES.values():
        session.exec(sa.update(source.model).values(owner_number=None))
